// The raw bytes of an input file, which several readers can share.
//
// Any number of regular files can be in use at once. Only the first descriptors_max stay open. The others are opened for each
// read.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "files/tables/table_options.hpp"

namespace tally {

class FileBytes {
 public:
  static constexpr int descriptors_max = 128;

  explicit FileBytes(std::filesystem::path file);  // throws TextFileError
  virtual ~FileBytes();
  FileBytes(const FileBytes&) = delete;
  FileBytes& operator=(const FileBytes&) = delete;

  const std::filesystem::path& path() const { return path_; }
  std::optional<std::uint64_t> size() const { return size_; }  // as of opening the file, or nullopt for a pipe

  // Fills `out` unless the file ends, and returns the number of bytes. A pipe ignores `offset`. Throws TextFileError.
  virtual std::size_t read(std::uint64_t offset, std::span<char> out);

  // If the file is a workbook, these two choose its sheet (workbook.hpp).
  std::vector<std::string> sheets;
  std::string product;

 private:
  std::filesystem::path path_;
  int descriptor_ = -1;
  std::optional<std::uint64_t> size_;
  std::pair<std::uint64_t, std::uint64_t> identity_;  // device and inode
};

// Opens `file` unless `bytes` is given, and selects the sheets that `options` names. Throws TextFileError.
std::shared_ptr<FileBytes> open_table_bytes(const std::filesystem::path& file, const TableOptions& options,
                                            std::shared_ptr<FileBytes> bytes = nullptr);

}  // namespace tally
