// What a follower is sent, with a follower and a clock that do as the test says.
#include "node/views/topics/topic_stream.hpp"

#include <boost/json.hpp>

#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"

using namespace tally;

namespace {

namespace json = boost::json;
using namespace std::chrono_literals;

const Symbol demo("demo");
const Symbol paper("venue/paper");

// order.fill at offsets 2, 5, 8 ...; strategy.signal at 3, 6, 9 ...; md.mark or the like at 1, 4, 7 ...
class Following {
 public:
  Following(const Journal& journal, std::string topics, std::vector<TopicPlace> places, bool until_end = false,
            TopicStreamSettings settings = {})
      : journal_(journal), stream_(topic_filter_of(topics), std::move(places), until_end, settings, now) {}

  void fill() {
    while (stream_.fill(journal_, now)) continue;
  }
  // As a follower does that reads all that there is.
  std::vector<json::object> read() {
    std::string text;
    for (;;) {
      const bool more = stream_.fill(journal_, now);
      if (!more && stream_.waiting().empty()) break;
      text += stream_.waiting();
      stream_.took(stream_.waiting().size(), now);
    }
    return lines_of(text);
  }
  std::string take(std::size_t bytes) {
    const std::string text(stream_.waiting().substr(0, bytes));
    stream_.took(text.size(), now);
    return text;
  }
  static std::vector<json::object> lines_of(const std::string& text) {
    std::vector<json::object> lines;
    for (std::size_t from = 0, end; (end = text.find('\n', from)) != std::string::npos; from = end + 1)
      lines.push_back(json::parse(text.substr(from, end - from)).as_object());
    return lines;
  }
  static std::vector<Offset> offsets(const std::vector<json::object>& lines, Symbol shard = demo) {
    std::vector<Offset> found;
    for (const json::object& line : lines)
      if (line.contains("offset") && line.at("shard").as_string() == shard.text())
        found.push_back(line.at("offset").to_number<Offset>());
    return found;
  }
  TopicStream& stream() { return stream_; }

  TopicStream::Clock::time_point now{};

 private:
  const Journal& journal_;
  TopicStream stream_;
};

json::value parsed(const char* text) { return json::parse(text); }

}  // namespace

TEST_CASE("A follower gets the events it asked for, in order, and how far that was") {
  MemoryJournal journal;
  samples::append_up_to(journal, demo, 10);
  Following follower(journal, "order.fill", {{demo, 0, 0}});
  const auto first = follower.read();
  CHECK(Following::offsets(first) == std::vector<Offset>{2, 5, 8});
  CHECK(json::value(first.back()) == parsed(R"({"reached":{"demo":10}})"));
  CHECK(first.front().at("topic").as_string() == "order.fill");
  CHECK(first.front().at("event").to_number<int>() == 0);
  CHECK(first.front().at("body").at("message").as_string() == "OrderFilled");
  CHECK(follower.read().empty());

  samples::append_up_to(journal, demo, 12);
  const auto later = follower.read();
  CHECK(Following::offsets(later) == std::vector<Offset>{11});
  CHECK(json::value(later.back()) == parsed(R"({"reached":{"demo":12}})"));
  CHECK_FALSE(follower.stream().over(follower.now));
}

TEST_CASE("A stream that ends with what is there ends, and leaves later entries to another") {
  MemoryJournal journal;
  samples::append_up_to(journal, demo, 9);
  samples::append_up_to(journal, paper, 4);
  Following follower(journal, "order.fill,strategy.signal", {{demo, 4, 0}, {paper, 0, 0}}, true);
  const auto lines = follower.read();
  CHECK(Following::offsets(lines) == std::vector<Offset>{5, 6, 8, 9});
  CHECK(Following::offsets(lines, paper) == std::vector<Offset>{2, 3});
  CHECK(json::value(lines.back()) == parsed(R"({"end":true})"));
  CHECK(follower.stream().over(follower.now));
  samples::append_up_to(journal, demo, 12);
  CHECK(follower.read().empty());
}

TEST_CASE("What waits for a follower is bounded, however much there is, and nothing is left out") {
  MemoryJournal journal;
  samples::append_up_to(journal, demo, 3'000);
  TopicStreamSettings settings;
  settings.waiting_max = 10'000;
  settings.piece = 50;
  Following follower(journal, "*", {{demo, 0, 0}}, true, settings);
  std::string text;
  while (!follower.stream().over(follower.now)) {
    follower.fill();
    REQUIRE(follower.stream().waiting().size() < settings.waiting_max + 3'000);
    text += follower.take(4'321);
  }
  const auto offsets = Following::offsets(Following::lines_of(text));
  REQUIRE(offsets.size() == 3'000);
  for (Offset offset = 1; offset <= 3'000; ++offset) CHECK(offsets[offset - 1] == offset);
}

TEST_CASE("A follower that takes nothing is cut off: a line that was begun ends, and a marker names what was not sent") {
  MemoryJournal journal;
  samples::append_up_to(journal, demo, 100, 2);
  TopicStreamSettings settings;
  settings.waiting_max = 5'000;
  Following follower(journal, "*", {{demo, 0, 0}}, false, settings);
  follower.fill();
  std::string text;
  while (Following::offsets(Following::lines_of(text)).size() < 3) text += follower.take(100);   // both of 1, one of 2, and a bit
  CHECK(text.back() != '\n');
  follower.now += settings.patience;
  follower.fill();
  CHECK_FALSE(follower.stream().cut_off());
  follower.now += 1ms;
  samples::append_up_to(journal, demo, 120, 2);
  follower.fill();
  CHECK(follower.stream().cut_off());
  CHECK_FALSE(follower.stream().over(follower.now));
  CHECK(follower.stream().waiting().size() < 2'000);

  text += follower.take(SIZE_MAX);
  const auto lines = Following::lines_of(text);
  CHECK(Following::offsets(lines) == std::vector<Offset>{1, 1, 2, 2});
  CHECK(lines.back().at("gap").at("shard").as_string() == "demo");
  CHECK(lines.back().at("gap").at("from").to_number<Offset>() == 3);
  CHECK(lines.back().at("gap").at("to").to_number<Offset>() == 120);
  CHECK(follower.stream().over(follower.now));
}

TEST_CASE("An entry of which some events were not sent is in the gap as a whole") {
  MemoryJournal journal;
  samples::append_up_to(journal, demo, 3, 8);
  Following follower(journal, "*", {{demo, 0, 0}}, false);
  follower.fill();
  std::string text;
  while (Following::offsets(Following::lines_of(text)).size() < 10) text += follower.take(50);   // two of the second's eight
  follower.now += 11s;
  follower.fill();
  text += follower.take(SIZE_MAX);
  const auto lines = Following::lines_of(text);
  CHECK(lines.back().at("gap").at("from").to_number<Offset>() == 2);
  CHECK(lines.back().at("gap").at("to").to_number<Offset>() == 3);
}

TEST_CASE("Who was cut off may come for the marker for a while, and no longer") {
  MemoryJournal journal;
  samples::append_up_to(journal, demo, 10);
  TopicStreamSettings settings;
  Following follower(journal, "*", {{demo, 0, 0}}, false, settings);
  follower.fill();
  follower.now += settings.patience + 1ms;
  follower.fill();
  REQUIRE(follower.stream().cut_off());
  follower.now += settings.linger;
  CHECK_FALSE(follower.stream().over(follower.now));
  follower.now += 1ms;
  CHECK(follower.stream().over(follower.now));
}

TEST_CASE("A follower that takes a little now and then is slow, and is sent everything") {
  MemoryJournal journal;
  samples::append_up_to(journal, demo, 200);
  TopicStreamSettings settings;
  Following follower(journal, "*", {{demo, 0, 0}}, true, settings);
  std::string text;
  while (!follower.stream().over(follower.now)) {
    follower.fill();
    follower.now += settings.patience;
    text += follower.take(1'000);
  }
  CHECK_FALSE(follower.stream().cut_off());
  CHECK(Following::offsets(Following::lines_of(text)).size() == 200);
}

TEST_CASE("A silent log is no slow follower") {
  MemoryJournal journal;
  samples::append_up_to(journal, demo, 3);
  Following follower(journal, "*", {{demo, 0, 0}});
  CHECK(follower.read().size() == 4);
  for (int hours = 0; hours < 3; ++hours) {
    follower.now += 1h;
    CHECK(follower.read().empty());
  }
  samples::append_up_to(journal, demo, 4);
  follower.now += 1h;
  CHECK(Following::offsets(follower.read()) == std::vector<Offset>{4});
}

TEST_CASE("A log that is behind the cursor is waited for, and one of another history is said to be one") {
  MemoryJournal journal;
  samples::append_up_to(journal, demo, 5);
  MemoryJournal ahead;
  samples::append_up_to(ahead, demo, 20);
  const std::uint64_t mark = entry_mark(ahead, demo, 8);
  REQUIRE(mark != 0);
  CHECK(entry_mark(journal, demo, 8) == 0);

  Following follower(journal, "*", {{demo, 8, mark}});
  CHECK(follower.read().empty());
  samples::append_up_to(journal, demo, 10);
  CHECK(Following::offsets(follower.read()) == std::vector<Offset>{9, 10});

  Following stranger(journal, "*", {{demo, 8, mark + 1}});
  const auto lines = stranger.read();
  REQUIRE(lines.size() == 1);
  CHECK(lines.front().at("gap").at("from").to_number<Offset>() == 8);
  CHECK(lines.front().at("gap").at("why").as_string().starts_with("another history"));
  CHECK(stranger.stream().over(stranger.now));
}
