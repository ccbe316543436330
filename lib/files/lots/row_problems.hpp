// A collector of a table's row errors, so that one run reports them all. The combined error has the kind and line of the first.
#pragma once

#include <vector>

#include "files/tables/table_reading.hpp"

namespace tally {

class RowProblems {
 public:
  static constexpr std::size_t listed_max = 50;

  // Calls `read_row` until it returns false, the file cannot be read further, or the list is full.
  template <class ReadRow>
  void read_rows(const ReadRow& read_row) {
    for (bool more = true; more && errors_.size() < listed_max;) {
      try {
        more = read_row();
      } catch (const UnclearTable&) {
        throw;  // the answer may apply to many rows
      } catch (const InputError& error) {
        errors_.push_back(error);
        more = error.problem != InputProblem::unreadable && error.line != 0;
      }
    }
  }

  static std::string line_text(std::size_t line, const std::string& cause) {
    return (line == 0 ? "\n" : "\nline " + std::to_string(line) + ": ") + cause;
  }

  void throw_if_any(const std::string& further_lines = {}) const {
    if (errors_.empty()) return;
    const InputError& first = errors_.front();
    std::string all = first.cause, file = first.what();
    file.resize(file.size() - std::string_view(InputError(first.problem, "", first.line, first.cause).what()).size());
    for (std::size_t i = 1; i < errors_.size(); ++i) all += line_text(errors_[i].line, errors_[i].cause);
    all += further_lines;
    if (errors_.size() == listed_max) all += "\nLater rows were not checked";
    throw InputError(first.problem, file, first.line, all);
  }

 private:
  std::vector<InputError> errors_;
};

}  // namespace tally
