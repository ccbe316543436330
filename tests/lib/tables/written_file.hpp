// A temporary file with given contents, and helpers that read it as a table of bars.
#pragma once

#include <fstream>

#include "files/bar_rows.hpp"
#include "files/tables/table_file.hpp"
#include "files/time_text.hpp"
#include "tests/support/temporary_directory.hpp"

namespace tally {

class WrittenFile {
 public:
  explicit WrittenFile(const std::string& bytes, const std::string& name = "table.csv") : path_(directory_.path() / name) {
    std::ofstream(path_, std::ios::binary) << bytes;
  }
  const std::filesystem::path& path() const { return path_; }

 private:
  TemporaryDirectory directory_;
  std::filesystem::path path_;
};

// Returns one string per row, such as "2024-01-02T14:30:00Z 1 3 0.5 2 10", with "-" for a row without prices. `note` receives the
// reader's note on how it interpreted the file.
inline std::vector<std::string> bars_in(const std::string& bytes, TableOptions options = {}, std::string* note = nullptr) {
  const WrittenFile file(bytes);
  options.say = [&](const std::string& sentence) {
    if (note) *note = sentence;
  };
  BarRows rows(file.path(), std::nullopt, options);
  std::vector<std::string> all;
  for (BarRow row; rows.next(row);) {
    all.push_back(exact_iso_time(row.at) + (row.priced ? "" : " -"));
    if (!row.priced) continue;
    for (const WrittenDecimal& price : row.prices) all.back() += ' ' + price.value.text();
    all.back() += ' ' + row.volume.value.text();
  }
  return all;
}

// Returns the error message with which the file is refused.
inline std::string refusal_of(const std::string& bytes, const TableOptions& options = {}) {
  try {
    bars_in(bytes, options);
  } catch (const TextFileError& error) {
    return error.what();
  }
  return "it was read";
}

}  // namespace tally
