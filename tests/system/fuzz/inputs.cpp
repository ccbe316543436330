// Helpers for the fuzz targets: an input as an in-memory file, a scratch directory, multi-part inputs and sample files.
#include "tests/system/fuzz/inputs.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <set>

#include "persistence/atomic_file.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

namespace tally::fuzz {

InMemoryFile::InMemoryFile(std::string_view input) : file_(::memfd_create("input", MFD_CLOEXEC)) {
  if (file_ < 0 || ::write(file_, input.data(), input.size()) != static_cast<ssize_t>(input.size()))
    throw std::runtime_error("cannot create a file in memory");
}

InMemoryFile::~InMemoryFile() { ::close(file_); }

const std::filesystem::path& scratch_directory() {
  static const TemporaryDirectory directory(
      (std::filesystem::is_directory("/dev/shm") ? "/dev/shm" : std::filesystem::temp_directory_path()) /
      ("tally-fuzz-" + std::to_string(::getpid())));
  return directory.path();
}

std::vector<std::string> input_parts(std::string_view input, std::string_view separator) {
  std::vector<std::string> parts;
  for (;;) {
    const std::size_t end = input.find(separator);
    parts.emplace_back(input.substr(0, end));
    if (end == std::string_view::npos) return parts;
    input.remove_prefix(end + separator.size());
  }
}

std::vector<std::string> files_under(const std::filesystem::path& directory, std::string_view extension) {
  std::set<std::string> names;
  for (const auto& file : std::filesystem::recursive_directory_iterator(TALLY_SOURCE_DIR / directory))
    if (extension.empty() || file.path().extension() == extension) names.insert(file.path().string());
  std::vector<std::string> texts;
  for (const std::string& name : names) texts.push_back(read_file(name));
  return texts;
}

}  // namespace tally::fuzz
