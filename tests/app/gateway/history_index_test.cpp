// The history index gives the same pages however it was built, and whatever happened to its file.
#include "node/views/history/history_index.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <fstream>
#include <future>

#include "messages/json_codec.hpp"
#include "messages/stored_codec.hpp"
#include "node/core/failure.hpp"
#include "tests/actors/account/history.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

constexpr std::size_t unlimited = 1'000'000;

// A random account with a data directory for its index.
struct IndexedAccount {
  IndexedAccount(std::uint64_t seed, Offset entries, account::HistoryOptions options = {.stops = true, .odd_facts = true})
      : history(seed, options) {
    while (end() < entries) history.step();
    std::filesystem::create_directories(data.journal());
  }

  const Journal& journal() { return history.rig.journal(); }
  Offset end() { return journal().end(history.rig.shard()); }
  HistoryIndex stored() { return {journal(), history.rig.shard(), data}; }
  HistoryIndex temporary() { return {journal(), history.rig.shard(), std::nullopt}; }
  std::filesystem::path file() const {
    return std::filesystem::directory_iterator(data.journal() / "cache/history")->path() / "index.sqlite";
  }

  account::History history;
  TemporaryDirectory directory;
  DataDirectory data{directory.path()};
};

template <class... Row>
Bytes lists_of(HistoryIndex& index, Offset upto) {
  Bytes all;
  for (const Bytes& list : {store_state(index.page<Row>({.upto = upto, .limit = unlimited}).rows)...})
    all.insert(all.end(), list.begin(), list.end());
  return all;
}

// A hash, because a failed comparison would print every byte.
std::size_t contents(HistoryIndex& index, Offset upto) {
  const Bytes all =
      lists_of<FillRow, BookingRow, IntentRow, SignalRow, AlertRow, PaymentRow, IndexedOrder, IndexedEvent, LedgerChangeRow>(
          index, upto);
  return std::hash<std::string_view>()({reinterpret_cast<const char*>(all.data()), all.size()});
}

std::size_t fresh_contents(IndexedAccount& account, Offset upto) {
  HistoryIndex fresh = account.temporary();
  return contents(fresh, upto);
}

std::vector<std::string> paged_fills(HistoryIndex& index, HistoryQuery query) {
  std::vector<std::string> cursors;
  do {
    const HistoryPage<FillRow> page = index.page<FillRow>(query);
    REQUIRE((page.rows.size() == query.limit || page.next.empty()));
    REQUIRE((!page.rows.empty() || query.cursor.empty()));
    for (const FillRow& fill : page.rows) cursors.push_back(fill.cursor);
    query.cursor = page.next;
  } while (!query.cursor.empty());
  return cursors;
}

}  // namespace

TEST_CASE("A complete index shows each past offset exactly like an index that was built only up to that offset") {
  IndexedAccount account(1, 1'500);
  HistoryIndex complete = account.stored(), growing = account.temporary();
  contents(complete, account.end());
  for (Offset moment = 1; moment <= account.end(); moment += 37) {
    CAPTURE(moment);
    REQUIRE(contents(complete, moment) == contents(growing, moment));
  }
}

TEST_CASE("Pages of filtered fills have every matching row once, also across segments") {
  // Some random accounts hit a loss limit early, and stop trading.
  std::optional<IndexedAccount> account;
  std::vector<FillRow> all;
  for (std::uint64_t seed = 1; all.size() < 50 || all.front().offset < 4'096 || all.back().offset >= 4'096; ++seed) {
    REQUIRE(seed <= 20);
    account.emplace(seed, 6'000, account::HistoryOptions{.drifts = false, .operators = false});
    all = account->stored().page<FillRow>({.upto = account->end(), .limit = unlimited}).rows;
  }
  HistoryIndex index = account->stored();
  const HistoryQuery base{.upto = account->end(), .limit = 7};
  const FillRow& sample = all[all.size() / 2];
  const Time from = all[all.size() * 3 / 4].at, to = std::max(all[all.size() / 4].at, sample.at + 1);
  for (unsigned filters = 0; filters < 64; ++filters) {
    CAPTURE(filters);
    HistoryQuery query = base;
    std::vector<FillRow> expected = all;
    const auto apply = [&](unsigned bit, auto& parameter, const auto& value, auto matches) {
      if ((filters >> bit & 1U) == 0) return;
      parameter = value;
      std::erase_if(expected, std::not_fn(matches));
    };
    apply(0, query.investor, sample.investor.text(), [&](const FillRow& row) { return row.investor == sample.investor; });
    apply(1, query.subscription, sample.subscription.text(),
          [&](const FillRow& row) { return row.subscription == sample.subscription; });
    apply(2, query.source, sample.source.text(), [&](const FillRow& row) { return row.source == sample.source; });
    apply(3, query.product, sample.product.text(), [&](const FillRow& row) { return row.product == sample.product; });
    apply(4, query.from, from, [&](const FillRow& row) { return row.at >= from; });
    apply(5, query.to, to, [&](const FillRow& row) { return row.at < to; });
    std::vector<std::string> cursors;
    for (const FillRow& row : expected) cursors.push_back(row.cursor);
    REQUIRE_FALSE(cursors.empty());
    CHECK(paged_fills(index, query) == cursors);
  }
  CHECK(index.page<FillRow>({.upto = base.upto, .investor = "nobody"}).rows.empty());
  for (const char* cursor : {"x", "1", "1.", "-1.0", "1.2.3", "1.16777216", "18446744073709551615.0"})
    CHECK_THROWS_AS(index.page<FillRow>({.upto = base.upto, .cursor = cursor}), BadRequest);
}

TEST_CASE("Indexed orders equal the fold of the whole journal") {
  std::size_t compared = 0;
  for (std::uint64_t seed = 1; compared < 60; ++seed) {
    REQUIRE(seed <= 20);
    IndexedAccount account(seed, 1'500);
    const std::vector<OrderView> folded = orders(account.journal(), account.history.rig.shard());
    const auto indexed = account.stored().page<IndexedOrder>({.upto = account.end(), .limit = unlimited}).rows;
    REQUIRE(indexed.size() == folded.size());
    for (std::size_t i = 0; i < folded.size(); ++i)
      CHECK(state_json(indexed[folded.size() - 1 - i].view) == state_json(folded[i]));
    compared += folded.size();
  }
}

TEST_CASE("A damaged index file is rebuilt, and never changes a result") {
  IndexedAccount account(4, 600);
  const std::size_t expected = fresh_contents(account, account.end());
  const auto rebuilds_of_a_read = [&] {
    HistoryIndex index = account.stored();
    REQUIRE(contents(index, account.end()) == expected);
    return index.rebuilds();
  };
  REQUIRE(rebuilds_of_a_read() == 0);
  REQUIRE(rebuilds_of_a_read() == 0);
  const std::uintmax_t size = std::filesystem::file_size(account.file());
  std::uint64_t rebuilds = 0;
  for (std::uintmax_t part = 0; part < 24; ++part) {
    CAPTURE(part);
    {
      std::fstream file(account.file(), std::ios::in | std::ios::out | std::ios::binary);
      const auto place = static_cast<std::streamoff>(size * part / 24 + 17);
      const int byte = file.seekg(place).get();
      file.seekp(place).put(static_cast<char>(byte ^ 4));
    }
    rebuilds += rebuilds_of_a_read();
  }
  CHECK(rebuilds >= 6);  // these reads do not touch every page
  std::filesystem::resize_file(account.file(), size / 2);
  CHECK(rebuilds_of_a_read() == 1);
}

TEST_CASE("The index of another journal is not used, whether it is longer or shorter") {
  IndexedAccount longer(5, 900), shorter(6, 500);
  for (IndexedAccount* account : {&longer, &shorter, &longer}) {
    HistoryIndex index(account->journal(), account->history.rig.shard(), longer.data);
    CHECK(contents(index, account->end()) == fresh_contents(*account, account->end()));
  }
}

TEST_CASE("Several users of one index file build it together") {
  IndexedAccount account(7, 3'000);
  const Offset end = account.end();
  const auto read_in_steps = [&](Offset step) {
    HistoryIndex index = account.stored();
    for (Offset upto = 1; upto < end; upto += step) index.page<FillRow>({.upto = upto, .limit = 1});
    return std::pair(contents(index, end), index.rebuilds());
  };
  auto first = std::async(std::launch::async, read_in_steps, 53), second = std::async(std::launch::async, read_in_steps, 700);
  const std::pair<std::size_t, std::uint64_t> expected{fresh_contents(account, end), 0};
  CHECK(first.get() == expected);
  CHECK(second.get() == expected);
}

TEST_CASE("A reader that cannot wait for the index is told to try again, and gets no partial history") {
  IndexedAccount account(8, 3'000);
  HistoryIndex index = account.stored();
  CHECK_THROWS_AS(index.page<FillRow>({.upto = account.end(), .timeout = {}}), TryAgain);
  CHECK(contents(index, account.end()) == fresh_contents(account, account.end()));
}

TEST_CASE("An index whose directory cannot be created works from a temporary one") {
  IndexedAccount account(9, 300);
  std::ofstream(account.data.journal() / "cache") << "a file";
  HistoryIndex index = account.stored();
  CHECK(contents(index, account.end()) == fresh_contents(account, account.end()));
}
