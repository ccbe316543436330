// Paper accounts: the same signals over the same bars as the live account, uncapped, each strategy by itself.
#include <random>

#include "actors/rules/tables/row_text.hpp"
#include "files/time_text.hpp"
#include "messages/formats.hpp"
#include "messages/stored_codec.hpp"
#include "node/views/paper/paper_book.hpp"
#include "tests/node/paper/paper_story.hpp"

using namespace tally;

namespace {

const SignalSourceId trend("trend"), turn("turn");

// Of all entries, merged; `between` is asked after each one.
std::vector<tables::Change> rows_of(PaperBook& book, const MemoryJournal& journal, const std::function<void()>& between = {}) {
  std::vector<tables::Change> out;
  Offset venue = 1, account = 1;
  const Symbol venue_shard("venue/paper"), account_shard("demo");
  for (;;) {
    const auto bar = journal.read(venue_shard, venue, 1), said = journal.read(account_shard, account, 1);
    if (bar.empty() && said.empty()) return out;
    if (!bar.empty() && (said.empty() || bar[0]->at <= said[0]->at)) {
      book.take_venue(*bar[0], out);
      ++venue;
    } else {
      book.take_account(*said[0], out);
      ++account;
    }
    if (between) between();
  }
}

}  // namespace

TEST_CASE("Each strategy trades on paper by itself, net of fees, whatever the live account lets pass") {
  const PaperStory story(0);   // live, nobody may open
  for_each_entry(*story.journal, Symbol("demo"), 1, story.journal->end(Symbol("demo")), [](const Entry& entry) {
    for (const Event& event : entry.events) CHECK_FALSE(std::holds_alternative<OrderCommanded>(event.body));
  });
  PaperBook book({});
  const auto rows = rows_of(book, *story.journal);
  REQUIRE(book.accounts().size() == 2);
  const PaperAccount& one = *book.accounts().at(trend);
  const PaperAccount& two = *book.accounts().at(turn);
  CHECK(one.account().text() == "paper:trend");
  CHECK(one.paid_in() == Money::whole(100'000));
  CHECK(two.paid_in() == Money::whole(200'000));   // of two products
  CHECK(one.fills() > 10);
  CHECK(one.fees() > Money{});
  CHECK(one.equity() != one.paid_in());
  std::size_t perf = 0, weights = 0;
  for (const tables::Change& row : rows) {
    perf += std::holds_alternative<tables::StrategyPerfLatest>(row.row);
    weights += std::holds_alternative<tables::StrategyWeightsLatest>(row.row);
  }
  CHECK(perf == weights);
  CHECK(perf == 2 * 3);   // three whole days of Oslo
}

TEST_CASE("What an account on paper closed stands in a table of its own, numbered, and nowhere among the live one's") {
  const PaperStory story(0);
  PaperBook book({});
  std::map<AccountId, std::uint64_t> numbers;
  for (const tables::Change& change : rows_of(book, *story.journal)) {
    CHECK_FALSE(std::holds_alternative<tables::TradeMatchHistory>(change.row));
    const auto* row = std::get_if<tables::PaperTradeMatchHistory>(&change.row);
    if (!row) continue;
    CHECK(change.what == tables::Change::What::appended);
    CHECK(row->runTag == "PAPER_LIVE");
    CHECK(row->accountId.text() == "paper:" + std::string(row->strategyId.text()));
    CHECK(row->matchId == ++numbers[row->accountId]);
    CHECK(row->realizedPnl == notional(row->sellPrice - row->buyPrice, row->matchedQty, 1));
    CHECK(row->buyFillId.text().starts_with(std::string(row->buyOrderId.text()) + '-'));
    CHECK(row->sellFillId.text().starts_with(std::string(row->sellOrderId.text()) + '-'));
  }
  CHECK(numbers.size() == 2);
}

TEST_CASE("A restart of the live account does not reach a paper account") {
  const PaperStory story(0);
  PaperBook book({});
  rows_of(book, *story.journal);
  const auto before = store_state(book.known().accounts.at(trend).pair);
  Entry entry;
  entry.at = story.node->time().now();
  entry.events.push_back({{}, 0, ShardStarted{"node", "test", entry.at, 0, newest_rules}});
  std::vector<tables::Change> rows;
  book.take_account(entry, rows);
  CHECK(store_state(book.known().accounts.at(trend).pair) == before);
}

TEST_CASE("Paper results follow today's rules, whichever release recorded the journal") {
  const PaperStory story(0);
  MemoryJournal recorded_earlier;
  for (const Symbol shard : {Symbol("demo"), Symbol("venue/paper")}) {
    for_each_entry(*story.journal, shard, 1, story.journal->end(shard), [&](const Entry& recorded) {
      auto entry = std::make_shared<Entry>(recorded);
      for (Event& event : entry->events)
        if (auto* started = get_if<ShardStarted>(&event.body)) started->rules = 2;
      const EntryPtr appended = entry;
      recorded_earlier.append(shard, entry->offset, {&appended, 1}, Commit::now);
    });
  }
  const auto matches_in = [](const MemoryJournal& journal) {
    PaperBook book({});
    std::vector<std::vector<std::string>> matches;
    for (const tables::Change& change : rows_of(book, journal))
      if (std::holds_alternative<tables::PaperTradeMatchHistory>(change.row))
        matches.push_back(tables::cells_of(change.row, exact_iso_time));
    return matches;
  };
  const auto matches = matches_in(*story.journal);
  CHECK(matches.size() > 5);
  CHECK(matches_in(recorded_earlier) == matches);
}

TEST_CASE("What live lets pass changes nothing on paper, and the same journal gives the same rows") {
  const PaperStory closed(0), open(3);
  PaperBook first({}), second({}), third({});
  const auto rows = rows_of(first, *closed.journal), same = rows_of(second, *closed.journal),
             live = rows_of(third, *open.journal);
  REQUIRE(rows.size() == same.size());
  REQUIRE(rows.size() == live.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto* perf = std::get_if<tables::StrategyPerfLatest>(&rows[i].row);
    if (!perf) continue;
    for (const auto* other : {&same[i], &live[i]}) {
      const auto& row = std::get<tables::StrategyPerfLatest>(other->row);
      CHECK(row.equity == perf->equity);
      CHECK(row.fees == perf->fees);
      CHECK(row.tStat == perf->tStat);
    }
  }
}

TEST_CASE("A book that goes on from where another one stood tells the same from there on") {
  const PaperStory story(3);
  PaperBook whole({});
  const auto rows = rows_of(whole, *story.journal);
  std::mt19937 random(1);
  PaperBook handed_on({});
  int times = 0;
  const auto again = rows_of(handed_on, *story.journal, [&] {
    if (random() % 400 != 0) return;
    const auto stored = store_state(handed_on.known());
    handed_on = PaperBook({});
    handed_on.know(read_state<PaperBook::Known>(stored));
    REQUIRE(store_state(handed_on.known()) == stored);
    ++times;
  });
  CHECK(times > 10);
  REQUIRE(again.size() == rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    CAPTURE(i);
    REQUIRE(tables::cells_of(again[i].row, exact_iso_time) == tables::cells_of(rows[i].row, exact_iso_time));
  }
  CHECK(store_state(handed_on.known()) == store_state(whole.known()));
}
