// How a table was read, for its preview, and the questions that a reader asks instead of guessing.
#pragma once

#include <boost/describe/class.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "files/tables/input_error.hpp"

namespace tally {

struct UsedColumn {
  std::string name;     // the standard name, such as "amount"
  std::string heading;  // as written in the file
};
BOOST_DESCRIBE_STRUCT(UsedColumn, (), (name, heading))

struct SkippedRow {
  std::uint32_t line = 0;
  std::string text;  // the cells by which a person recognizes the row
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(SkippedRow, (), (line, text, reason))

struct TableReading {
  std::vector<UsedColumn> columns{};
  std::vector<SkippedRow> skipped{};

  void skip(std::size_t line, std::string text, std::string reason) {
    skipped.push_back({static_cast<std::uint32_t>(line), std::move(text), std::move(reason)});
  }
};
BOOST_DESCRIBE_STRUCT(TableReading, (), (columns, skipped))

// The answer is an entry NAME=CHOICE of --columns. If `about_payer` is set, `name` is a payer and the answer is an investor.
struct TableQuestion {
  std::string text;
  std::string name;
  std::vector<std::string> choices{};
  bool about_payer = false;
};
BOOST_DESCRIBE_STRUCT(TableQuestion, (), (text, name, choices, about_payer))

// The message gives the remedy for a script. A person can be asked the questions instead.
struct UnclearTable : InputError {
  UnclearTable(const std::string& file, std::size_t line_number, const std::string& reason, std::vector<TableQuestion> open)
      : InputError(InputProblem::doubt, file, line_number, reason), questions(std::move(open)) {}

  std::vector<TableQuestion> questions;
};

// Throws UnclearTable, because each of these headings could be the column `name`.
[[noreturn]] void ask_for_column(const std::string& file, std::size_t line, const std::string& name,
                                 const std::vector<std::string>& headings);

std::string quoted_names(const std::vector<std::string>& names);  // such as "'A', 'B' and 'C'"

}  // namespace tally
