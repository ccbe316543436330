// Tests of the cache for tables that are derived from bars. A later query reads only new entries, and gives the same result.
#include <fstream>

#include "actors/rules/tables/row_text.hpp"
#include "files/time_text.hpp"
#include "node/views/table_source.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/node/paper/paper_story.hpp"
#include "tests/node/starts/counted_reads.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

const Symbol account("demo"), venue("venue/paper");

// Appends the entries that `to` lacks and that are older than `before`.
void copy(const Journal& from, Journal& to, Time before) {
  for (const Symbol shard : {account, venue})
    for_each_entry(from, shard, to.end(shard) + 1, from.end(shard), [&](const Entry& entry) {
      if (entry.at < before && entry.offset == to.end(shard) + 1) to.append(shard, entry);
    });
}

struct BarTableResult {
  std::map<std::string, std::string> rows;  // by key
  std::vector<std::string> history;         // in order
  std::uint64_t read = 0;                   // the number of journal entries read
};

BarTableResult query_bar_table(const std::shared_ptr<Journal>& journal, const Where& where, std::string_view table,
                               std::size_t last = 0) {
  std::size_t index = 0;
  while (tables::all_tables()[index].about.name != table) ++index;
  const auto counted = std::make_shared<CountedReads>(journal);
  BarTableResult queried;
  table_source(index, where, {.count = last})->catch_up({counted, account, venue, false}, [&](const tables::Change& change) {
    if (change.row.index() != index) return;
    const auto cells = tables::cells_of(change.row, exact_iso_time);
    std::string key, row;
    for (std::size_t i = 0; i < cells.size(); ++i) (i < tables::all_tables()[index].about.keys ? key : row) += cells[i] + ' ';
    queried.rows[key] = row;
    queried.history.push_back(row);
  });
  queried.read = counted->entries();
  return queried;
}

}  // namespace

TEST_CASE("The latest values are the same from a full read, from the cache, and from the cache plus new bars") {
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
    const BarTableResult early = query_bar_table(journal, where, table);
    const BarTableResult from_cache = query_bar_table(journal, where, table);
    REQUIRE_FALSE(early.rows.empty());
    CHECK(from_cache.rows == early.rows);
    CHECK(early.read > 2'000);
    CHECK(from_cache.read < early.read / 4);  // reads at most the entries since the last full day

    copy(*story.journal, *journal, Time{INT64_MAX});
    const BarTableResult later = query_bar_table(journal, where, table);
    const auto fresh = std::make_shared<MemoryJournal>();
    copy(*story.journal, *fresh, Time{INT64_MAX});
    std::filesystem::remove_all(directory.path() / "journal");
    const BarTableResult full_read = query_bar_table(fresh, where, table);
    CHECK(later.rows == full_read.rows);
    CHECK(later.rows != early.rows);
    CHECK(later.read < full_read.read);
  }
}

TEST_CASE("A cache from other bars or other settings is not used") {
  const PaperStory one(3), other(0);
  const TemporaryDirectory directory;
  const Where where{directory.path(), TALLY_SOURCE_DIR "/cfg/default.yaml"};
  const auto journal = std::make_shared<MemoryJournal>();
  copy(*one.journal, *journal, Time{INT64_MAX});
  const BarTableResult right = query_bar_table(journal, where, "strategy_perf_latest");

  std::string text = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
  std::ofstream(directory.path() / "profile.yaml")
      << text
      << "\npaper: {capital: 5000, riskFraction: 0.02, leverageMax: 1, zone: Europe/Oslo, periodsPerYear: 365, priorDays: 60, "
         "weightFloor: 0.02, weightCap: 0.4, weightChange: 0.1}\n";
  const Where with_less{directory.path(), directory.path() / "profile.yaml"};
  const BarTableResult less = query_bar_table(journal, with_less, "strategy_perf_latest");
  CHECK(less.rows != right.rows);
  CHECK(less.read > right.read / 2);
  CHECK(query_bar_table(journal, where, "strategy_perf_latest").rows == right.rows);

  const auto elsewhere = std::make_shared<MemoryJournal>(), alone = std::make_shared<MemoryJournal>();
  copy(*other.journal, *elsewhere, Time{INT64_MAX});
  copy(*other.journal, *alone, Time{INT64_MAX});
  const BarTableResult beside_other_cache = query_bar_table(elsewhere, where, "strategy_perf_latest");
  REQUIRE(std::filesystem::remove_all(directory.path() / "journal") > 0);
  CHECK(beside_other_cache.rows == query_bar_table(alone, where, "strategy_perf_latest").rows);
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
    const BarTableResult early = query_bar_table(journal, where, table);
    copy(*story.journal, *journal, Time{INT64_MAX});
    const BarTableResult later = query_bar_table(journal, where, table);
    const BarTableResult newest = query_bar_table(journal, where, table, 2);
    std::filesystem::remove_all(directory.path() / "journal");
    const BarTableResult full_read = query_bar_table(journal, where, table);
    REQUIRE_FALSE(early.history.empty());
    REQUIRE(full_read.history.size() > early.history.size());
    CHECK(later.history == full_read.history);
    CHECK(later.read < full_read.read);
    CHECK(newest.history == std::vector(full_read.history.end() - 2, full_read.history.end()));
    CHECK(newest.read < full_read.read / 4);
  }
}
