// Prints a command's rows as a table, or streams them as one JSON array. Each row is built only in the format that is printed.
#pragma once

#include <boost/json.hpp>
#include <iostream>

#include "app/commands/command_line.hpp"

namespace tally {

// Adds `--last N`. Without it, `count` stays 0.
inline void add_last(Command command, std::size_t& count, const std::string& what) {
  command.add_option("--last", count, what).within(1, INT64_MAX);
}

class Listing {
 public:
  Listing(const CommandLine& line, std::vector<Column> columns) : json_(line.json), table_(std::move(columns)) {}

  // Adds a row. It calls json() with --json, and cells() otherwise.
  template <class Json, class Cells>
  void row(Json json, Cells cells) {
    if (!json_) return table_.row(cells());
    std::cout << (any_ ? ',' : '[') << boost::json::serialize(json());
    any_ = true;
  }
  void end() const {
    if (!json_) return table_.print(std::cout, on_terminal());
    std::cout << (any_ ? "]" : "[]") << '\n';
  }

 private:
  const bool json_;
  Table table_;
  bool any_ = false;
};

}  // namespace tally
