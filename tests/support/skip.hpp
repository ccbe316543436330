// Skipping a test, or a part of one, because this machine lacks a tool, a permission or recorded data.
#pragma once

#include <string>

namespace tally {

// Marks the running test as skipped; the caller then leaves out what it cannot check. ./test counts the test and prints the
// reason. An assertion that fails before or afterwards still fails the test.
void skip_test(const std::string& reason);

}  // namespace tally
