// Flawed bars in a broker's history.
#include <boost/json.hpp>

#include "node/broker/external/history_client.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

using BarFields = std::array<const char*, 6>;  // day of January 2024, open, high, low, close, volume

BarHistoryPage page_with(const std::vector<BarFields>& rows) {
  boost::json::array bars;
  for (const auto& [day, open, high, low, close, volume] : rows)
    bars.push_back(boost::json::object{{"time", std::string("2024-01-") + day + "T00:00:00Z"},
                                       {"open", open},
                                       {"high", high},
                                       {"low", low},
                                       {"close", close},
                                       {"volume", volume}});
  return read_history_page({{}, "1d", {}, {INT64_MAX}}, {{"bars", bars}});
}

}  // namespace

TEST_CASE("A broker's flawed bar is repaired or skipped with a notice, and the other bars are kept") {
  const BarFields first{"01", "100", "101", "99", "100", "5"}, last{"03", "100", "101", "99", "100", "5"};
  CHECK(page_with({first, {"02", "1", "2", "-3", "0", "5"}, last}).flaws.empty());
  const std::vector<std::pair<BarFields, std::string>> rows{{{"02", "101.01", "101", "99", "100", "5"}, "101.01 101.01 99 100 5"},
                                                            {{"02", "100", "99", "101", "100", "-5"}, "100 101 99 100 0"},
                                                            {{"02", "100.5", "101", "0", "100", "5"}, "100.5 101 100 100 5"},
                                                            {{"02", "100", "101", "99", "1000", "5"}, ""},
                                                            {{"02", "0", "0", "0", "0", "0"}, ""},
                                                            {{"02", "NaN", "101", "99", "100", "5"}, ""},
                                                            {first, ""}};
  for (const auto& [flawed, repaired] : rows) {
    CAPTURE(flawed);
    const BarHistoryPage page = page_with({first, flawed, last});
    CHECK(page.flaws.starts_with(repaired.empty() ? "skipped" : "repaired the flawed bar of 2024-01-02"));
    REQUIRE(page.bars.size() == (repaired.empty() ? 2U : 3U));
    const BarObserved& bar = page.bars[1];
    if (!repaired.empty())
      CHECK(bar.open.text() + ' ' + bar.high.text() + ' ' + bar.low.text() + ' ' + bar.close.text() + ' ' + bar.volume.text() ==
            repaired);
  }
  CHECK(page_with({last, first}).bars.front().opened_at == page_with({first}).bars.front().opened_at);
  CHECK_THROWS_AS(page_with({BarFields{"02", "NaN", "101", "99", "100", "5"}}), AdapterError);
}
