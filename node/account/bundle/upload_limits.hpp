// Limits on the decompressed size of an uploaded file. They bound the memory needed to parse it, and do not apply to the command
// line.
#pragma once

#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "files/tables/input_error.hpp"

namespace tally {

inline constexpr const char* upload_too_large = "UPLOAD_TOO_LARGE: ";  // prefix of the error message

// Unpacks `file` without keeping it, and throws BadRequest at the first limit. A corrupt file is left for its reader to report.
void check_unpacked_size(const std::string& name, const std::filesystem::path& file);

// An upload in memory, for readers that need a path.
class TemporaryUpload {
 public:
  explicit TemporaryUpload(std::string_view content);  // throws Failure
  std::filesystem::path path() const;

 private:
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_;
};

// The error's text without the path of the TemporaryUpload.
inline std::string uploaded_table_error(const InputError& error) {
  return (error.line == 0 ? "the table: " : "line " + std::to_string(error.line) + ": ") + error.cause;
}

}  // namespace tally
