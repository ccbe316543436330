// A file of a test's own, and what readers make of it.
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

// "2024-01-02T14:30:00Z 1 3 0.5 2 10", a row each; "-" where it has no price. `said` gets the sentence of what was taken for
// what.
inline std::vector<std::string> bars_in(const std::string& bytes, TableOptions words = {}, std::string* said = nullptr) {
  const WrittenFile file(bytes);
  words.say = [&](const std::string& sentence) {
    if (said) *said = sentence;
  };
  BarRows rows(file.path(), std::nullopt, words);
  std::vector<std::string> all;
  for (BarRow row; rows.next(row);) {
    all.push_back(exact_iso_time(row.at) + (row.priced ? "" : " -"));
    if (!row.priced) continue;
    for (const WrittenDecimal& price : row.prices) all.back() += ' ' + price.value.text();
    all.back() += ' ' + row.volume.value.text();
  }
  return all;
}

// What is said instead of reading.
inline std::string refusal_of(const std::string& bytes, const TableOptions& words = {}) {
  try {
    bars_in(bytes, words);
  } catch (const TextFileError& error) {
    return error.what();
  }
  return "it was read";
}

}  // namespace tally
