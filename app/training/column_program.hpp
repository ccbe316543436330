// An imported feature column, which an external program computes from bars.
//
//   standard input    closed_at,open,high,low,close,volume     times as 2024-01-02T03:04:00Z
//   standard output   known_at,value                           in time order; an empty value means missing from then on
//
// The source is a program and not a file, so that the look-ahead test can rerun it on fewer bars (look_ahead.hpp). For static
// data, use `cat FILE`.
#pragma once

#include <string>

#include "app/training/look_ahead.hpp"

namespace tally::training {

struct ColumnError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Runs `command` in a shell. Throws ColumnError if it fails or its output is malformed.
std::vector<TimedValue> run_column_program(const std::string& command, std::span<const AnchorBar> bars);

}  // namespace tally::training
