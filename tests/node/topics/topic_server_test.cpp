// The server over real sockets: followers that read, one that does not, and who asks for nonsense.
#include "node/views/topics/topic_server.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <future>
#include <list>

#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

namespace json = boost::json;
const Symbol demo("demo");

class Serving {
 public:
  explicit Serving(TopicStreamSettings settings = {})
      : keeper(directory.path() / "cursors.json"), server(socket(), journal, keeper, settings) {}

  std::filesystem::path socket() const { return directory.path() / "topics.sock"; }
  LineSocket connect() const {
    auto connection = LineSocket::connect(socket());
    REQUIRE(connection);
    connection->give_up_after(20);
    return std::move(*connection);
  }
  LineSocket follow(const char* topics, Offset from = 0, bool until_end = false) const {
    LineSocket connection = connect();
    connection.write_line(
        json::serialize(json::object{{"topics", topics},
                                     {"places", json::array{json::object{{"shard", "demo"}, {"offset", from}, {"mark", 0}}}},
                                     {"until_end", until_end}}));
    return connection;
  }

  TemporaryDirectory directory;
  MemoryJournal journal;
  CursorKeeper keeper;
  TopicServer server;
};

json::object line_of(LineSocket& socket) {
  const auto line = socket.read_line(LineSocket::line_max);
  REQUIRE(line);
  return json::parse(*line).as_object();
}

// All events up to a "reached" that names `last`, or up to the end; the last line is not counted.
std::size_t events_up_to(LineSocket& socket, Offset last, json::object* end = nullptr) {
  std::size_t events = 0;
  for (;;) {
    const json::object line = line_of(socket);
    if (line.contains("topic")) {
      ++events;
      continue;
    }
    const json::value* reached = line.if_contains("reached");
    if (reached && reached->at("demo").to_number<Offset>() < last) continue;
    if (end) *end = line;
    return events;
  }
}

std::string refusal(const Serving& serving, const std::string& request) {
  LineSocket socket = serving.connect();
  socket.write_line(request);
  const std::string why(line_of(socket).at("error").as_string());
  CHECK_FALSE(socket.read_line(100));
  return why;
}

}  // namespace

TEST_CASE("Followers get what is committed before and while they follow") {
  Serving serving;
  samples::append_up_to(serving.journal, demo, 600);
  LineSocket all = serving.follow("*");
  LineSocket fills = serving.follow("order.*", 300);
  CHECK(events_up_to(all, 600) == 600);
  CHECK(events_up_to(fills, 600) == 100);
  samples::append_up_to(serving.journal, demo, 603);
  CHECK(events_up_to(all, 603) == 3);
  CHECK(events_up_to(fills, 603) == 1);
  LineSocket past = serving.follow("*", 0, true);
  json::object last;
  CHECK(events_up_to(past, 604, &last) == 603);
  CHECK(last.contains("end"));
  CHECK_FALSE(past.read_line(100));
}

TEST_CASE("A follower that does not read is cut off with a marker, and nobody waits for it") {
  spdlog::set_level(spdlog::level::off);
  TopicStreamSettings settings;
  settings.waiting_max = 20'000;
  settings.patience = std::chrono::seconds(1);
  Serving serving(settings);
  LineSocket deaf = serving.follow("*");
  LineSocket other = serving.follow("*");
  constexpr Offset last = 6'000;   // some 2.5 MB: more than any socket holds
  samples::append_up_to(serving.journal, demo, last);
  CHECK(events_up_to(other, last) == last);
  std::this_thread::sleep_for(settings.patience * 3);
  samples::append_up_to(serving.journal, demo, last + 1);
  CHECK(events_up_to(other, last + 1) == 1);

  json::object end;
  const std::size_t got = events_up_to(deaf, last + 2, &end);
  REQUIRE(end.contains("gap"));
  CHECK(end.at("gap").at("from").to_number<Offset>() == got + 1);
  CHECK(end.at("gap").at("to").to_number<Offset>() >= last);
  CHECK(got < last);
  CHECK_FALSE(deaf.read_line(100));
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("What a follower acknowledges is kept, with the mark of that entry; what is nonsense is not") {
  Serving serving;
  samples::append_up_to(serving.journal, demo, 10);
  serving.keeper.make({"books", "demo", 1, false, 0, 0, "*", Time{1}});
  LineSocket socket = serving.follow("*");
  CHECK(events_up_to(socket, 10) == 10);
  const auto acknowledge = [&](Offset offset, std::uint64_t epoch) {
    socket.write_line(json::serialize(
        json::object{{"ack", json::object{{"name", "books"}, {"shard", "demo"}, {"epoch", epoch}, {"offset", offset}}}}));
  };
  acknowledge(1'000, 1);   // not there
  acknowledge(9, 2);    // of another epoch
  acknowledge(7, 1);
  acknowledge(3, 1);
  samples::append_up_to(serving.journal, demo, 11);
  CHECK(events_up_to(socket, 11) == 1);
  bool kept = false;
  for (int tries = 0; tries < 4'000 && !kept; ++tries) {
    kept = serving.keeper.find("books", "demo")->offset == 7;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  CHECK(kept);
  CHECK(serving.keeper.find("books", "demo")->mark == entry_mark(serving.journal, demo, 7));
}

TEST_CASE("Whoever asks for what is not served is told why, in one line") {
  Serving serving;
  samples::append_up_to(serving.journal, demo, 3);
  CHECK(refusal(serving, R"({"topics":"ordr","places":[{"shard":"demo","offset":0,"mark":0}],"until_end":true})") ==
        "unknown topic 'ordr'. Run `tally topic list` to see all topics");
  CHECK(refusal(serving, R"({"topics":"*","places":[],"until_end":true})") ==
        "specify between 1 and 64 shards (journals of accounts or venues) to follow");
  CHECK_FALSE(refusal(serving, R"({"topics":"*","places":[{"shard":"demo"}],"until_end":true})").empty());
  CHECK_FALSE(refusal(serving, "nonsense").empty());
  CHECK_FALSE(refusal(serving, "[]").empty());
  LineSocket endless = serving.connect();
  const std::string piece(4'096, 'x');
  try {
    for (int i = 0; i < 1'000; ++i) endless.write_line(piece + "\r");
  } catch (const SocketError&) {
  }
  LineSocket after = serving.follow("*", 0, true);
  CHECK(events_up_to(after, 4) == 3);
}

TEST_CASE("One follower too many is told so, and the place of one that went is free again") {
  Serving serving;
  samples::append_up_to(serving.journal, demo, 1);
  std::list<LineSocket> followers;
  for (std::size_t i = 0; i < TopicServer::followers_max; ++i) {
    followers.push_back(serving.follow("*"));
    CHECK(events_up_to(followers.back(), 1) == 1);
  }
  LineSocket refused = serving.connect();
  CHECK(line_of(refused).at("error").as_string() == "BUSY: too many topic consumers are connected. Try again");
  followers.pop_front();
  bool served = false;
  for (int tries = 0; tries < 1'000 && !served; ++tries) {
    LineSocket again = serving.follow("*");
    served = line_of(again).contains("topic");
  }
  CHECK(served);
}

TEST_CASE("A server ends while followers are there, and they hear the end") {
  LineSocket follower;
  {
    Serving serving;
    samples::append_up_to(serving.journal, demo, 1);
    follower = serving.follow("*");
    CHECK(events_up_to(follower, 1) == 1);
  }
  CHECK_FALSE(follower.read_line(100));
}
