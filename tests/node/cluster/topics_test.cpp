// Topics over a cluster: any node serves them, and a cursor goes on where it stood, at whichever node.
#include <spdlog/spdlog.h>

#include "node/core/failure.hpp"
#include "node/views/topics/topic_reader.hpp"
#include "tests/node/cluster/fleet.hpp"

using namespace tally;

namespace {

struct Consumer {
  std::vector<std::pair<Offset, std::uint64_t>> seen;   // offset, event
  std::vector<std::string> keys;                        // of deposits, each once
  TopicEnd end = TopicEnd::all;

  // As one process that reads, and is gone.
  void read(const FleetNode& node, std::uint64_t count, bool until_end = true) {
    // A fleet's nodes have no control socket; a server of its own stands for tallyd's.
    const ControlServer control(node.data().socket(), node.operations());
    const auto access = open_topics({node.data().path, std::nullopt, "one"});
    TopicWanted wanted;
    wanted.topics = "pnl.ledger";
    wanted.cursor = "books";
    wanted.shard = "one";
    wanted.until_end = until_end;
    const TopicStart start = topic_start(*access, wanted, "start");
    std::map<Symbol, Offset> done;
    std::uint64_t shown = 0;
    TopicSink sink;
    sink.show = [&](const std::string&, const json::object& row) {
      const Offset offset = row.at("offset").to_number<Offset>();
      const std::uint64_t event = row.at("event").to_number<std::uint64_t>();
      const bool fresh = seen.empty() || std::pair(offset, event) > seen.back();   // as a consumer dedupes
      if (fresh) seen.emplace_back(offset, event);
      if (fresh && row.at("body").at("message").as_string() == "DepositFunds")
        keys.emplace_back(row.at("body").at("key").as_string());
      return count == 0 || ++shown < count;
    };
    sink.flush = [] { return true; };
    end = read_topics(*access, wanted, start, sink, done);
  }
};

Offset cursor_at(const FleetNode& node) {
  const json::object said = node.ask({{"op", "topic_cursors"}});
  for (const json::value& row : said.at("cursors").as_array())
    if (row.at("name").as_string() == "books") return row.at("offset").to_number<Offset>();
  return 0;
}

}  // namespace

TEST_CASE("A consumer goes on at another node where it stood, when the node that it followed has fallen") {
  spdlog::set_level(spdlog::level::warn);
  Fleet fleet({"one"});
  fleet.await_host("one");
  std::vector<std::string> expected;
  const auto deposit = [&](const std::string& key) {
    fleet[1].ask(Fleet::deposit("one", key));
    expected.push_back(key);
  };
  for (int i = 0; i < 6; ++i) deposit("d" + std::to_string(i));
  for (const auto& node : fleet.nodes()) REQUIRE(eventually([&] { return Fleet::deposits(*node, "one") == expected; }));

  Consumer consumer;
  consumer.read(fleet[0], 3);
  CHECK(consumer.end == TopicEnd::enough);
  const Offset stood = cursor_at(fleet[0]);
  CHECK(stood >= consumer.seen.back().first);
  for (std::size_t at : {1u, 2u}) CHECK(cursor_at(fleet[at]) == stood);   // told before the consumer was answered

  fleet[0].fall();
  fleet.await_host("one");
  deposit("after-the-fall");
  CHECK(cursor_at(fleet[1]) == stood);
  consumer.read(fleet[1], 2);
  consumer.read(fleet[2], 0);
  CHECK(consumer.end == TopicEnd::all);
  CHECK(eventually([&] {
    consumer.read(fleet[2], 0);
    return consumer.keys == expected;
  }));
  const Offset last = cursor_at(fleet[2]);

  fleet[0].start();   // with what was on its disk, and then with what the others know
  CHECK(eventually([&] { return cursor_at(fleet[0]) == last; }));
  fleet[0].ask({{"op", "topic_drop"}, {"name", "books"}, {"shard", "one"}});
  for (std::size_t at : {1u, 2u}) CHECK(eventually([&] { return cursor_at(fleet[at]) == 0; }));
}

TEST_CASE("Which account is meant need be said only where its log is read") {
  spdlog::set_level(spdlog::level::warn);
  Fleet fleet({"one", "two"});
  const ControlServer control(fleet[1].data().socket(), fleet[1].operations());
  const Where where{fleet[1].data().path, std::nullopt};
  REQUIRE(eventually([&] { return std::ranges::contains(open_topics(where)->journal().shards(), Symbol("system")); }));
  const auto access = open_topics(where);
  TopicWanted wanted;
  wanted.topics = "system.link";
  CHECK_THROWS_AS(topic_start(*access, wanted, "start"), Failure);
  wanted.shard = "system";
  CHECK(topic_start(*access, wanted, "start").places.size() == 1);
}

TEST_CASE("A cursor is of the topics it was made for, and stands on entries that are there") {
  spdlog::set_level(spdlog::level::warn);
  Fleet fleet({"one"});
  fleet[0].ask(Fleet::deposit("one", "d"));
  REQUIRE(eventually([&] { return !Fleet::deposits(fleet[0], "one").empty(); }));
  const auto open = [&](const char* topics, Offset offset) {
    return fleet[0].refusal({{"op", "topic_open"}, {"name", "books"}, {"shard", "one"}, {"topics", topics}, {"offset", offset}});
  };
  CHECK(open("pnl.*", 1'000'000).starts_with("one ends at offset "));
  CHECK(open("pnl.*", 1).starts_with("{"));
  CHECK(open("pnl.*", 0).starts_with("{"));
  CHECK(open("order.*", 0) ==
        "cursor 'books' follows the topics pnl.*. Request the same topics, or remove it with tally topic delete");
  CHECK(fleet[0].refusal({{"op", "topic_open"}, {"name", "a/b"}, {"shard", "one"}, {"topics", "*"}, {"offset", 0}}) ==
        "a cursor name must be at most 64 letters, digits, '-', '_' or '.'");
  CHECK(fleet[0]
            .refusal({{"op", "topic_ack"}, {"name", "books"}, {"shard", "one"}, {"epoch", 1}, {"offset", 1'000'000}})
            .starts_with("one ends at offset "));
}
