#include "node/account/lot_keeper.hpp"

#include "actors/rules/tables/lot_ledger.hpp"
#include "actors/subscription/subscription.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/storage/observed_journal.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/storage/effective_order.hpp"

namespace tally {
namespace {

constexpr int lot_replays_max = 3;                   // in a row, if trades keep changing the lots. The next start tries again
constexpr const char* replayed_lots_row = "lots/1";  // a cache row without a state, at the last entry that was replayed

struct LotKeeperStopped : std::exception {};

bool restates_lots(const EntryPtr& entry) {
  return std::ranges::any_of(entry->events, [](const Event& event) { return get_if<LotsRestated>(&event.body) != nullptr; });
}

Offset last_split_entry(const Journal& journal, Symbol account) {
  return folded<Offset>(journal, account, "last-split/1", [](Offset& last, const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* split = get_if<PositionsConverted>(&event.body); split && split->kind == FactKind::split)
        last = entry.offset;
  });
}

}  // namespace

std::vector<LotsReplayed> replayed_lots(const Journal& journal, Symbol account) {
  LotLedger ledger(LotMatching::subscription, [](const LedgerChange&) {});
  std::set<ProductId> split_products;
  const auto fold_in_order = [&](const Message& event) {
    const auto* booked = get_if<PositionsConverted>(&event);
    if (!booked || booked->kind != FactKind::split) return ledger.fold(event);
    PositionsConverted split = *booked;
    for (ConvertedRow& row : split.rows) {
      const Quantity held = position_of(ledger.lots(split.product, row.subscription));
      row.after += held - std::exchange(row.before, held);
    }
    ledger.fold(split);
  };
  const Offset end = journal.committed(account);
  EffectiveOrder order(journal, account, end);
  const auto fold_entry = [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const auto* split = get_if<PositionsConverted>(&event.body); split && split->kind == FactKind::split)
        split_products.insert(split->product);
      order.take(entry, event.body, std::cref(fold_in_order));
    }
  };
  for_each_entry(journal, account, 1, end, fold_entry);
  ShardReading reading(journal, account);
  for_each_entry(journal, account, end + 1, journal.committed(account), fold_entry);  // trading has continued meanwhile

  std::vector<LotsReplayed> differing;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (!split_products.contains(state.product) || state.lots.empty()) return;
    auto lots = transferred_lots(ledger.lots(state.product, SubscriptionId(name)), state.multiplier);
    if (lots != transferred_lots(state.lots, state.multiplier))
      differing.push_back({SubscriptionId(name), state.product, cost_basis(state.lots, state.multiplier), std::move(lots)});
  });
  return differing;
}

void LotKeeper::take(const Entry& committed) {
  for (const Event& event : committed.events) {
    const auto* split = get_if<PositionsConverted>(&event.body);
    if (!split || split->kind != FactKind::split || split->at <= split->effective_at) continue;
    late_split_ = committed.offset;
    if (node_runs_) wake();
  }
}

void LotKeeper::start(bool has_splits) {
  node_runs_ = true;
  if (has_splits || late_split_ != 0) wake();
}

void LotKeeper::wake() {
  if (started_.exchange(true)) return worker_.wake();
  worker_.start({.name = "lots",
                 .account = std::string(account_.text()),
                 .step = [this] { step(); },
                 .consequence = "after a late split, statements may divide the P&L wrongly between realized and unrealized"});
}

void LotKeeper::await_idle() {
  if (started_) worker_.flush(std::chrono::minutes(1));
}

void LotKeeper::step() try {
  const ObservedJournal journal(journal_, [this](std::size_t) {
    if (worker_.stopping()) throw LotKeeperStopped();
    worker_.beat();
  });
  const Offset newest_split = std::max(late_split_.load(), last_split_entry(journal, account_));
  if (const auto row = kept_fold::find(journal, account_, replayed_lots_row); row && row->offset >= newest_split) return;
  for (int replay = 0; replay < lot_replays_max; ++replay)
    if (const Offset end = journal.committed(account_); restate(journal))
      return kept_fold::keep(journal, account_, replayed_lots_row, {end, {}});
} catch (const LotKeeperStopped&) {
  return;
}

// Returns false if a subscription has declined its lots.
bool LotKeeper::restate(const Journal& journal) {
  bool complete = true;
  for (LotsReplayed& lots : replayed_lots(journal, account_)) {
    if (worker_.stopping()) throw LotKeeperStopped();
    worker_.beat();
    complete = std::ranges::any_of(node_.submit_for(account_, std::move(lots), "lots").get().cascade, restates_lots) && complete;
  }
  return complete;
}

}  // namespace tally
