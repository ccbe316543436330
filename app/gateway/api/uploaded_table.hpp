// A table in a request: its content, and the answers to the questions that an earlier request has raised.
#pragma once

#include "app/gateway/wire/problem.hpp"
#include "files/tables/column_mapping.hpp"
#include "files/tables/table_options.hpp"
#include "node/account/bundle/bundle.hpp"
#include "node/account/bundle/upload_limits.hpp"

namespace tally {

struct TableAnswer {
  std::string name;  // of the TableQuestion
  std::string choice;
};
BOOST_DESCRIBE_STRUCT(TableAnswer, (), (name, choice))

// Throws OpenQuestion if an answer would help, and otherwise BadRequest.
[[noreturn]] void refuse_uploaded_table(const InputError& error);

// `body` has the text in `csv` or any file in `base64`, and may have `answers` and `day_first`. Calls `read` with a path and
// TableOptions. Throws BadRequest.
template <class Body, class Read>
auto read_uploaded_table(const Body& body, const Read& read) try {
  if (body.csv.has_value() == body.base64.has_value()) throw BadRequest("$: specify either csv or base64");
  const TemporaryUpload file(body.csv ? *body.csv : from_base64(body.base64.value_or("")));
  check_unpacked_size("the table", file.path());
  TableOptions options;
  for (const TableAnswer& answer : body.answers.value_or(std::vector<TableAnswer>{}))
    add_to_mapping(options.columns, answer.name, answer.choice);
  if constexpr (requires { body.day_first; })
    if (body.day_first) options.time = *body.day_first ? "day-first" : "month-first";
  return read(file.path(), options);
} catch (const InputError& error) {
  refuse_uploaded_table(error);
}

}  // namespace tally
