// Orders, bars and restarts around a stock split.
#include "node/broker/external/split_guard.hpp"
#include "node/storage/starting_point.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const ProductId share("SPY");
constexpr Time ex_date{19'723 * ns_per_day};

}  // namespace

TEST_CASE("A split waits for the bar that it ends, and no order in old shares follows it") {
  adapter_wire::WireFact split, cash_in_lieu;
  split.kind = "split";
  cash_in_lieu.kind = "cash_in_lieu";
  split.fact.effective_at = ex_date;
  SplitGuard guard;
  OrderCommanded order;
  order.batch.product = share;
  order.commanded_at = ex_date + ns_per_s;
  CHECK_FALSE(guard.is_in_old_shares(order, {}));

  CHECK_FALSE(guard.admit(share, split, ex_date));
  CHECK(guard.is_in_old_shares(order, {}));
  CHECK_FALSE(guard.admit(share, cash_in_lieu, ex_date));
  CHECK(guard.take_due(ex_date + ns_per_s).empty());
  const Time reported = ex_date + SplitGuard::last_bar_wait_ns;
  CHECK(guard.take_due(reported).size() == 2);
  CHECK(guard.admit(share, split, reported));

  order.commanded_at = reported + ns_per_ms;  // while the report is on its way
  CHECK(guard.is_in_old_shares(order, {}));
  CHECK_FALSE(guard.is_in_old_shares(order, {.last_split = ex_date}));
  order.commanded_at = reported + SplitGuard::booking_wait_ns;
  CHECK_FALSE(guard.is_in_old_shares(order, {}));
}

TEST_CASE("A restart does not take a price that was converted for a split as the market's") {
  const Symbol account("demo");
  MemoryJournal journal;
  const auto price_after = [&](Message message) {
    Entry entry;
    entry.offset = journal.end(account) + 1;
    entry.events.push_back({{}, 0, std::move(message)});
    journal.append(account, entry);
    starting_point(journal, account);  // the second call reads its cache
    return starting_point(journal, account).marks.at(share).price.text();
  };
  PositionsConverted split;
  split.kind = FactKind::split;
  split.product = share;
  split.new_shares = 4;
  split.effective_at = ex_date;
  CHECK(price_after(MarkCaptured{share, Price::whole(100), "bar", ex_date, {}}) == "100");
  CHECK(price_after(split) == "100");
  CHECK(price_after(MarkCaptured{share, Price::whole(25), "bar", ex_date, {}}) == "100");
  CHECK(price_after(MarkCaptured{share, Price::whole(26), "bar", ex_date + ns_per_day, {}}) == "26");
}
