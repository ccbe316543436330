// Many rows for programs to read: a CSV file, CSV on standard output, or one JSON object there.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "files/staged_file.hpp"

namespace tally {

struct RowCell {
  std::string text;     // empty: there is no value
  bool number = false;  // JSON without quotes
};

class RowsOut {
 public:
  enum class Form { csv, json };

  // To `file`, once it is finished, or to standard output where it is empty. Throws std::runtime_error where it cannot be written.
  RowsOut(const std::filesystem::path& file, Form form, const std::vector<std::string>& columns);
  RowsOut(const RowsOut&) = delete;

  void row(const std::vector<RowCell>& cells);  // as many as there are columns
  void finish();                                // throws std::runtime_error where not all could be written

 private:
  std::ostream& out();
  void put(const RowCell& cell);

  std::optional<StagedFile> file_;
  Form form_;
  bool first_ = true;
};

}  // namespace tally
