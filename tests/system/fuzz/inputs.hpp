// Samples for the fuzz targets, and ways to pass an input to a parser.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace tally::fuzz {

// An input as a file that exists only in memory.
class InMemoryFile {
 public:
  explicit InMemoryFile(std::string_view input);
  ~InMemoryFile();
  InMemoryFile(const InMemoryFile&) = delete;
  InMemoryFile& operator=(const InMemoryFile&) = delete;
  std::filesystem::path path() const { return "/proc/self/fd/" + std::to_string(file_); }

 private:
  int file_;
};

// A directory for parsers that need named files. It is in memory if possible, and is removed when the process exits.
const std::filesystem::path& scratch_directory();

// False if `read` throws a `Refusal`. Any other exception is a finding.
template <class Refusal, class Read>
bool accepts(Read read) {
  try {
    read();
    return true;
  } catch (const Refusal&) {
    return false;
  }
}

// Separates the parts of an input that stands for several files or records.
inline constexpr std::string_view part_separator = "\n====\n";
std::vector<std::string> input_parts(std::string_view input, std::string_view separator = part_separator);  // at least one

// The contents of the files in a folder of the sources, in the order of their names. An empty extension selects all of them.
std::vector<std::string> files_under(const std::filesystem::path& directory, std::string_view extension = {});
inline std::vector<std::string> sample_files(const std::string& reader) {
  return files_under("tests/system/fuzz/samples/" + reader);
}

}  // namespace tally::fuzz
