// What a file holds, unpacked where it begins as gzip, zstd or zip does. A zip must hold one file.
#pragma once

#include <filesystem>
#include <memory>
#include <string_view>

namespace tally {

class FileBytes;

class UnpackedBytes {
 public:
  // Throws TextFileError where the file cannot be opened, is a zip of several files, or one that only other programs read.
  explicit UnpackedBytes(const std::filesystem::path& file);
  explicit UnpackedBytes(const std::shared_ptr<FileBytes>& file);
  ~UnpackedBytes();
  UnpackedBytes(UnpackedBytes&&) noexcept;

  // The next piece, valid until the one after it; empty at the end. Throws TextFileError where the file is damaged or cut off.
  std::string_view more();

  class Unpacker;  // one for each way of packing

 private:
  std::unique_ptr<Unpacker> unpacker_;
};

}  // namespace tally
