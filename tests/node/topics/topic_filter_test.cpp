#include <algorithm>
#include <set>

#include "messages/catalog.hpp"
#include "messages/topics.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("Every message is published under exactly one topic of the table") {
  std::set<std::string_view> named;
  for (const TopicRow& row : topics())
    for (const std::string_view message : row.messages) {
      INFO(message);
      if (std::ranges::count(indicator_topics(), row.topic) != 0) continue;  // second topics of IndicatorUpdated
      CHECK(named.insert(message).second);
      if (message != "Opaque") CHECK(find_type(message)->about.topic == row.topic);
    }
  CHECK(named.size() == catalog().size() + 1);
  for (std::size_t i = 1; i < topics().size(); ++i) CHECK(topics()[i - 1].topic < topics()[i].topic);
}

TEST_CASE("A pattern matches whole topics, and its stars anything") {
  const auto row = [](const char* pattern, const char* topic, bool matches) {
    INFO(pattern << " " << topic);
    CHECK(topic_matches(pattern, topic) == matches);
  };
  row("order.fill", "order.fill", true);
  row("order.fill", "order.fills", false);
  row("order", "order.fill", false);
  row("order.*", "order.fill", true);
  row("order.*", "order", false);
  row("order.>", "order.fill", true);
  row("order.>", "md.option.tick", false);
  row("md.*", "md.option.chain.snapshot", true);
  row("*", "risk.halt", true);
  row("*.halt", "risk.halt", true);
  row("m*tick", "md.option.tick", true);
  row("m*tick", "md.option.ticks", false);
  row("*o*o*", "md.option.tick", true);
  row("", "risk.halt", false);
  row("***************************************************b", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
      false);
}

TEST_CASE("A filter takes what one of its patterns matches, and its text says which it is, in whatever order they came") {
  const TopicFilter filter = topic_filter_of("risk.*,order.fill,risk.*");
  CHECK(filter.text() == "order.fill,risk.*");
  CHECK(filter.takes(OrderFilled{}));
  CHECK(filter.takes(RiskApproved{}));
  CHECK_FALSE(filter.takes(OrderAccepted{}));
  CHECK_FALSE(filter.takes(Opaque{}));
  CHECK(topic_filter_of("system.*").takes(Opaque{}));
  CHECK(topic_filter_of("*").takes(MarkCaptured{}));
}

TEST_CASE("A filter that can take nothing is refused") {
  CHECK_THROWS_WITH(topic_filter_of("ordr.*"), "unknown topic 'ordr.*'. Run `tally topic list` to see all topics");
  CHECK_THROWS_WITH(topic_filter_of(""), "specify a topic, or a pattern such as 'order.*'");
  CHECK_THROWS_WITH(topic_filter_of("a,b,c,d,e,f,g,h,i"), "at most 8 topic patterns are allowed");
  CHECK_THROWS(topic_filter_of(std::string(65, '*')));
}
