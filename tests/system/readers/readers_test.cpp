// Every parser accepts an input or refuses it with its documented exception. tests/system/fuzz/found/READER holds the inputs on
// which a parser once failed. Each must be refused, unless its name starts with `accepted_`.
#include <algorithm>
#include <array>
#include <filesystem>
#include <set>

#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/system/fuzz/readers.hpp"
#include "tests/messages/random_value.hpp"
#include "tests/support/places.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;

namespace {

// Applies one to four small mutations: a flipped bit, a changed byte, a truncation, or a removed or duplicated range.
std::string damaged(std::string sample, test::RandomValues& random) {
  for (auto damages = 1 + random.below(4); damages > 0 && !sample.empty(); --damages) {
    const auto at = random.below(sample.size());
    switch (random.below(5)) {
      case 0:
        sample[at] = static_cast<char>(sample[at] ^ (1 << random.below(8)));
        break;
      case 1:
        sample[at] = static_cast<char>(random.bits());
        break;
      case 2:
        sample.resize(at);
        break;
      case 3:
        sample.erase(at, 1 + random.below(8));
        break;
      default:
        sample.insert(at, sample.substr(at, 1 + random.below(16)));
    }
  }
  return sample;
}

// The sample with one of its numbers replaced by an extreme one, which small damage almost never produces.
std::string with_extreme_number(std::string sample, test::RandomValues& random) {
  constexpr std::array extremes{"0",    "-1",         "0.000000001",         "1678",
                                "2261", "9223372036", "9223372036854775807", "170141183460469231731.687303715884105727"};
  constexpr std::string_view digits = "0123456789.";
  std::vector<std::size_t> starts;
  for (std::size_t at = 0; (at = sample.find_first_of(digits, at)) != std::string::npos;
       at = sample.find_first_not_of(digits, at))
    starts.push_back(at);
  if (starts.empty()) return sample;
  const std::size_t at = starts[random.below(starts.size())];
  sample.replace(at, sample.find_first_not_of(digits, at) - at, extremes[random.below(extremes.size())]);
  return sample;
}

}  // namespace

TEST_CASE("Every reader accepts its samples") {
  // Some of their samples are refused: a message that no venue takes, a program without its file, a table that has no fills.
  const std::set<std::string_view> partly_valid{"line_to_venue", "strategy", "tables"};
  for (const fuzz::Reader& reader : fuzz::readers()) {
    CAPTURE(reader.name);
    bool any = false;
    for (const std::string& sample : reader.samples()) {
      CAPTURE(sample);
      const bool accepted = reader.read(sample);
      CHECK((accepted || partly_valid.contains(reader.name)));
      any |= accepted;
    }
    CHECK(any);
  }
}

TEST_CASE("Every reader accepts or refuses damaged samples, and its invariants hold") {
  for (const fuzz::Reader& reader : fuzz::readers()) {
    const std::vector<std::string> samples = reader.samples();
    test::RandomValues random(17);
    for (std::size_t run = 0; run < 2'500; ++run) {
      CAPTURE(reader.name, run);
      const std::string sample = (run < 2'000 ? damaged : with_extreme_number)(samples[run % samples.size()], random);
      if (!seed_rotation::includes(run / samples.size())) continue;
      CAPTURE(sample);
      REQUIRE_NOTHROW(reader.read(sample));
    }
  }
}

TEST_CASE("Every input on which a reader once failed has its expected outcome") {
  const auto readers = fuzz::readers();
  for (const auto& folder : std::filesystem::directory_iterator(TALLY_SOURCE_DIR "/tests/system/fuzz/found")) {
    const std::string name = folder.path().filename().string();
    CAPTURE(name);
    const auto reader = std::ranges::find(readers, name, &fuzz::Reader::name);
    REQUIRE(reader != readers.end());
    for (const auto& file : std::filesystem::directory_iterator(folder)) {
      CAPTURE(file.path());
      CHECK(reader->read(read_file(file.path())) == file.path().filename().string().starts_with("accepted_"));
    }
  }
}
