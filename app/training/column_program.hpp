// An imported column: a program that is shown bars and says what it makes of them.
//
//   standard input    closed_at,open,high,low,close,volume     times as 2024-01-02T03:04:00Z
//   standard output   known_at,value                           in order of time; no value: from then on there is none
//
// A program and not a file, so that it can be shown fewer bars (look_ahead.hpp). One that needs no bars is `cat FILE`.
#pragma once

#include <string>

#include "app/training/look_ahead.hpp"

namespace tally::training {

struct ColumnError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// `command` as one types it in a shell. Throws ColumnError where it fails or says something else.
std::vector<Known> run_column_program(const std::string& command, std::span<const AnchorBar> bars);

}  // namespace tally::training
