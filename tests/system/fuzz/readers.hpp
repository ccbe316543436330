// The parsers of external input, behind one interface. tests/system/readers runs them on damaged samples, and tools/fuzz under
// libFuzzer.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace tally::fuzz {

struct Reader {
  std::string_view name;
  // Whether `input` was accepted. Throws std::logic_error if an invariant fails. Any other exception is a finding too.
  bool (*read)(std::string_view input);
  std::vector<std::string> (*samples)();
};

std::span<const Reader> readers();

}  // namespace tally::fuzz
