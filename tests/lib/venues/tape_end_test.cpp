// Tests of the point at which a feed resumes its bars on a tape (a recording of market data).
#include "node/account/feeds/tape_end.hpp"

#include "persistence/tape/tape_writer.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

TEST_CASE("A feed resumes each product after its newest final bar, however far back on the tape that is") {
  const TemporaryDirectory directory;
  const auto path = directory.path() / "tape";
  TapeOptions options;
  options.disk_reserve_bytes = 0;
  TapeWriter tape(path, options);
  const auto minute = [](std::int64_t count) { return Time{count * 60 * ns_per_s}; };
  const auto record = [&](const char* product, std::int64_t opened, bool final) {
    MarketBar bar;
    bar.product = ProductId(product);
    bar.opened_at = minute(opened);
    bar.closed_at = minute(opened + 1);
    bar.final = final;
    REQUIRE(tape.append(bar, minute(opened)));
  };
  record("OLD", 1, true);
  record("NEW", 1, true);
  for (int i = 0; i < 25'000; ++i) tape.append(FeedReported{}, minute(2));
  record("NEW", 5, true);
  record("NEW", 9, false);
  record("OPEN", 9, false);
  tape.close();

  const std::map<ProductId, Time> expected{
      {ProductId("OLD"), minute(2)}, {ProductId("NEW"), minute(6)}, {ProductId("OPEN"), minute(9)}};
  CHECK((bars_recorded_until(path, tape.end(), {ProductId("OLD"), ProductId("NEW"), ProductId("OPEN"), ProductId("NONE")}) ==
         expected));
}
