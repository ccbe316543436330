// The topics of single kinds of indicators, such as indicator.rsi.v1.
#include <boost/json.hpp>
#include <set>
#include <sstream>

#include "node/views/topics/topic_stream.hpp"
#include "persistence/memory_journal.hpp"
#include "strategy/indicators/spec.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"

using namespace tally;

namespace {

// "TOPIC INDICATOR ROW" of each row for the last of four bars.
std::vector<std::string> rows_of_last_bar(const std::string& patterns) {
  const Symbol venue("venue/paper");
  const ProductId product("BTC-USD");
  MemoryJournal journal;
  for (std::int64_t minute = 1; minute <= 4; ++minute) {
    const Price price = Price::whole(10 * minute);
    Entry entry = samples::entry_at(venue, static_cast<Offset>(minute));
    entry.events.front().body = BarObserved{product,
                                            price,
                                            price,
                                            price,
                                            price,
                                            Quantity::whole(1),
                                            Time{minute * 60 * ns_per_s},
                                            Time{(minute + 1) * 60 * ns_per_s}};
    journal.append(venue, entry);
  }
  TopicStreamSettings settings;
  settings.indicators = {{product, "1m", {"ema(2)", "rsi(2)"}}};
  TopicStream stream(topic_filter_of(patterns), {{venue, 3, 0}}, true, settings, {});
  while (stream.fill(journal, {})) continue;
  std::vector<std::string> rows;
  std::istringstream lines{std::string(stream.waiting())};
  for (std::string line; std::getline(lines, line);)
    if (const boost::json::value row = boost::json::parse(line); row.as_object().contains("topic"))
      rows.push_back(std::string(row.at("topic").as_string()) + ' ' + std::string(row.at("body").at("indicator").as_string()) +
                     ' ' + boost::json::serialize(row.at("row")));
  return rows;
}

}  // namespace

TEST_CASE("Every kind of indicator has a topic that names its version") {
  std::set<std::string> ids;
  for (const indicators::Kind& kind : indicators::kinds()) ids.insert(kind.id());
  CHECK(std::set<std::string>(indicator_topics().begin(), indicator_topics().end()) == ids);
}

TEST_CASE("An indicator's topic carries only its own values, and row numbers do not depend on the filter") {
  using Rows = std::vector<std::string>;
  CHECK(rows_of_last_bar("indicator.rsi.v1") == Rows{"indicator.rsi.v1 rsi_2 3"});
  CHECK(rows_of_last_bar("indicator.update") == Rows{"indicator.update ema_2 0", "indicator.update rsi_2 1"});
  CHECK(rows_of_last_bar("indicator.*") == rows_of_last_bar("indicator.update"));
  CHECK(rows_of_last_bar("indicator.*.v1") == Rows{"indicator.ema.v1 ema_2 2", "indicator.rsi.v1 rsi_2 3"});
  CHECK(rows_of_last_bar("indicator.adx.v1").empty());
}
