// A file reader that decompresses gzip, zstd and zip, detected by their magic bytes. A zip archive must contain exactly one file,
// unless it is an .xlsx workbook. Its sheet is then returned as CSV (workbook.hpp).
#pragma once

#include <filesystem>
#include <memory>
#include <string_view>

namespace tally {

class FileBytes;

class UnpackedBytes {
 public:
  // Throws TextFileError if the file cannot be opened, or is a zip archive with several files or an unsupported feature.
  explicit UnpackedBytes(const std::filesystem::path& file);
  explicit UnpackedBytes(const std::shared_ptr<FileBytes>& file);
  ~UnpackedBytes();
  UnpackedBytes(UnpackedBytes&&) noexcept;

  // Returns the next chunk, which is valid until the next call, or an empty view at the end. Throws TextFileError if the file is
  // corrupt or truncated.
  std::string_view more();

  class Unpacker;  // has one subclass per compression format

 private:
  std::unique_ptr<Unpacker> unpacker_;
};

}  // namespace tally
