// The check that a generated page in the repository is up to date. With TALLY_WRITE_DOCS=1 (tools/regenerate) it is rewritten
// first.
#pragma once

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"

namespace tally {

inline void check_generated_page(const std::string& page, const std::string& expected) {
  const std::string path = TALLY_SOURCE_DIR "/" + page;
  if (const char* write = std::getenv("TALLY_WRITE_DOCS"); write && *write == '1') std::ofstream(path) << expected;
  std::ostringstream stored;
  stored << std::ifstream(path).rdbuf();
  INFO("Run tools/regenerate to update " << page);
  CHECK(stored.str() == expected);
}

}  // namespace tally
