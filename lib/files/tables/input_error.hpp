// What is wrong with a file, and where.
#pragma once

#include "files/text_lines.hpp"

namespace tally {

enum class InputProblem {
  unreadable,  // no such file, damaged, no text
  no_header,   // empty
  missing_column,
  repeated_column,
  wrong_width,  // a row with more or fewer cells than the header
  broken_quotes,
  no_number,  // a cell that is no exact decimal, or does not fit
  no_time,
  no_value,       // a cell that is empty, or none of the words it may be
  out_of_range,   // a number where it must not be, such as a quantity of zero
  out_of_order,   // time runs backwards
  contradiction,  // with what earlier lines said
  doubt,          // it may mean two things; the text names the option that settles it
};

// what() reads "FILE:LINE: CAUSE", or "FILE: CAUSE" where no line is to blame.
struct InputError : TextFileError {
  InputError(InputProblem its_problem, const std::string& file, std::size_t its_line, const std::string& its_cause)
      : TextFileError(file + (its_line == 0 ? "" : ":" + std::to_string(its_line)) + ": " + its_cause),
        problem(its_problem),
        line(its_line),
        cause(its_cause) {}

  InputProblem problem;
  std::size_t line;  // from 1; 0: the file itself
  std::string cause;
};

}  // namespace tally
