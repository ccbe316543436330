// The exception for an invalid input file, with the kind of problem and its line.
#pragma once

#include "files/text_lines.hpp"

namespace tally {

enum class InputProblem {
  unreadable,  // the file is missing, damaged or not text
  no_header,   // the file is empty or lacks a header
  missing_column,
  repeated_column,
  wrong_width,  // a row with more or fewer cells than the header
  broken_quotes,
  no_number,  // a cell is not an exact decimal, or overflows
  no_time,
  no_value,       // a cell is empty, or not one of the allowed values
  out_of_range,   // a number outside its valid range, such as a quantity of zero
  out_of_order,   // time runs backwards
  contradiction,  // a row conflicts with an earlier row
  doubt,          // ambiguous input (the message names the option that resolves it)
};

// what() returns "FILE:LINE: CAUSE", or "FILE: CAUSE" if the error concerns the whole file.
struct InputError : TextFileError {
  InputError(InputProblem kind, const std::string& file, std::size_t line_number, const std::string& reason)
      : TextFileError(file + (line_number == 0 ? "" : ":" + std::to_string(line_number)) + ": " + reason),
        problem(kind),
        line(line_number),
        cause(reason) {}

  InputProblem problem;
  std::size_t line;  // one-based, or 0 for the whole file
  std::string cause;
};

}  // namespace tally
