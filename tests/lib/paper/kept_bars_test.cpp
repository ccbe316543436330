// Tables of the newest values of a venue's bars: who asks later reads what is new alone, and has the same answer.
#include <fstream>

#include "actors/tables/row_text.hpp"
#include "files/time_text.hpp"
#include "node/views/table_source.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/lib/paper/paper_story.hpp"
#include "tests/lib/starts/counted_reads.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

const Symbol account("demo"), venue("venue/paper");

// Entries of before that time, behind those that are there.
void copy(const Journal& from, Journal& to, Time before) {
  for (const Symbol shard : {account, venue})
    for_each_entry(from, shard, to.end(shard) + 1, from.end(shard), [&](const Entry& entry) {
      if (entry.at < before && entry.offset == to.end(shard) + 1) to.append(shard, entry);
    });
}

struct Asked {
  std::map<std::string, std::string> rows;  // by key
  std::vector<std::string> history;         // in order
  std::uint64_t read = 0;                   // entries
};

Asked ask(const std::shared_ptr<Journal>& journal, const Where& where, std::string_view table, std::size_t last = 0) {
  std::size_t index = 0;
  while (tables::all_tables()[index].about.name != table) ++index;
  const auto counted = std::make_shared<CountedReads>(journal);
  Asked asked;
  table_source(index, where, {.count = last})->catch_up({counted, account, venue, false}, [&](const tables::Change& change) {
    if (change.row.index() != index) return;
    const auto cells = tables::cells_of(change.row, exact_iso_time);
    std::string key, row;
    for (std::size_t i = 0; i < cells.size(); ++i) (i < tables::all_tables()[index].about.keys ? key : row) += cells[i] + ' ';
    asked.rows[key] = row;
    asked.history.push_back(row);
  });
  asked.read = counted->entries();
  return asked;
}

}  // namespace

TEST_CASE("The newest values of bars are the same from the first bar, from what was kept, and from there on") {
  const PaperStory story(3);
  const TemporaryDirectory directory;
  const std::string profile = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
  std::ofstream(directory.path() / "profile.yaml")
      << profile << "\nindicators:\n  - {product: BTC-USD, bars: 5m, specs: [ema(30), \"macd(12,26,9)\"]}\n";
  const Where where{directory.path(), directory.path() / "profile.yaml"};
  const Time first = story.journal->read(venue, story.journal->end(venue), 1).front()->at + -36 * 3'600 * ns_per_s;

  for (const std::string_view table : {"indicator_latest", "strategy_perf_latest", "strategy_weights_latest"}) {
    CAPTURE(table);
    const auto journal = std::make_shared<MemoryJournal>();
    copy(*story.journal, *journal, first);
    const Asked early = ask(journal, where, table);
    const Asked again = ask(journal, where, table);
    REQUIRE_FALSE(early.rows.empty());
    CHECK(again.rows == early.rows);
    CHECK(early.read > 2'000);
    CHECK(again.read < early.read / 4);  // since the last whole day, or nothing

    copy(*story.journal, *journal, Time{INT64_MAX});
    const Asked later = ask(journal, where, table);
    const auto fresh = std::make_shared<MemoryJournal>();
    copy(*story.journal, *fresh, Time{INT64_MAX});
    std::filesystem::remove_all(directory.path() / "journal");
    const Asked whole = ask(fresh, where, table);
    CHECK(later.rows == whole.rows);
    CHECK(later.rows != early.rows);
    CHECK(later.read < whole.read);
  }
}

TEST_CASE("What was kept of other bars, or by other settings, is not believed") {
  const PaperStory one(3), other(0);
  const TemporaryDirectory directory;
  const Where where{directory.path(), TALLY_SOURCE_DIR "/cfg/default.yaml"};
  const auto journal = std::make_shared<MemoryJournal>();
  copy(*one.journal, *journal, Time{INT64_MAX});
  const Asked right = ask(journal, where, "strategy_perf_latest");

  std::string text = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
  std::ofstream(directory.path() / "profile.yaml")
      << text
      << "\npaper: {capital: 5000, riskFraction: 0.02, leverageMax: 1, zone: Europe/Oslo, periodsPerYear: 365, priorDays: 60, "
         "weightFloor: 0.02, weightCap: 0.4, weightChange: 0.1}\n";
  const Where with_less{directory.path(), directory.path() / "profile.yaml"};
  const Asked less = ask(journal, with_less, "strategy_perf_latest");
  CHECK(less.rows != right.rows);
  CHECK(less.read > right.read / 2);
  CHECK(ask(journal, where, "strategy_perf_latest").rows == right.rows);

  const auto elsewhere = std::make_shared<MemoryJournal>(), alone = std::make_shared<MemoryJournal>();
  copy(*other.journal, *elsewhere, Time{INT64_MAX});
  copy(*other.journal, *alone, Time{INT64_MAX});
  const Asked beside_other_cache = ask(elsewhere, where, "strategy_perf_latest");
  REQUIRE(std::filesystem::remove_all(directory.path() / "journal") > 0);
  CHECK(beside_other_cache.rows == ask(alone, where, "strategy_perf_latest").rows);
}

TEST_CASE("A history of bars continues from its cache, also within a merged bar") {
  const PaperStory story(3);
  const TemporaryDirectory directory;
  std::ofstream(directory.path() / "profile.yaml")
      << read_file(TALLY_SOURCE_DIR "/cfg/default.yaml")
      << "\nprices: {timeframe: 1h}\nindicators:\n  - {product: BTC-USD, bars: 1h, specs: [ema(5)]}\n";
  const Where where{directory.path(), directory.path() / "profile.yaml"};
  const Time middle = story.journal->read(venue, story.journal->end(venue), 1).front()->at + -(36 * 3'600 + 1'200) * ns_per_s;

  for (const std::string_view table : {"price_1m_history", "indicator_history", "paper_trade_match_history"}) {
    CAPTURE(table);
    const auto journal = std::make_shared<MemoryJournal>();
    copy(*story.journal, *journal, middle);
    const Asked early = ask(journal, where, table);
    copy(*story.journal, *journal, Time{INT64_MAX});
    const Asked later = ask(journal, where, table);
    const Asked newest = ask(journal, where, table, 2);
    std::filesystem::remove_all(directory.path() / "journal");
    const Asked whole = ask(journal, where, table);
    REQUIRE_FALSE(early.history.empty());
    REQUIRE(whole.history.size() > early.history.size());
    CHECK(later.history == whole.history);
    CHECK(later.read < whole.read);
    CHECK(newest.history == std::vector(whole.history.end() - 2, whole.history.end()));
    CHECK(newest.read < whole.read / 4);
  }
}
