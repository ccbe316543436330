// Applies ledger changes to the account tables: trades, stock splits, share deliveries and reversals.
#include "actors/rules/tables/account_tables.hpp"
#include "actors/rules/tables/income_lines.hpp"
#include "market/lots/conversion.hpp"

namespace tally::tables {
namespace {

bool is_table_trade(const LedgerChange& change) {
  return !change.row && !change.converted && !change.reversal && !change.restates;
}

// A currency exchange only moves cash, so it opens no lot.
bool may_change_lots(const LedgerChange& change) {
  if (change.row) return changes_trading_pnl(line_of_row(change.kind, {}));
  return change.base_currency.empty() && change.cause != ChangeCause::cash_drift && change.cause != ChangeCause::transfer;
}

ClientOrderId order_filled_in(const Message& event) {
  if (const auto* fill = get_if<FillSplit>(&event)) return fill->order;
  const auto* corrected = get_if<FillCorrected>(&event);
  return corrected ? corrected->order : ClientOrderId{};
}

Time booking_time(const Message& event, const LedgerChange& change) {
  if (change.row) return std::get<CashAttributed>(event).at;
  return change.converted ? std::get<PositionsConverted>(event).at : change.at;
}

}  // namespace

void AccountTables::take_ledger_changes(const Message& event) {
  std::map<std::pair<ProductId, SubscriptionId>, Lots> before;
  const auto note_lots = [&](const LedgerChange& change) {
    if (!is_table_trade(change) && may_change_lots(change))
      before[{change.product, change.subscription}] = ledger_.lots(change.product, change.subscription);
  };
  for_each_ledger_change(event, std::cref(note_lots));
  if (const auto* restated = get_if<LotsRestated>(&event))
    note_lots({.subscription = restated->subscription, .product = restated->product, .restates = true});

  Segments segments;
  LotFill last{};
  ProductId priced;
  const auto add_change = [&](const LedgerChange& change) {
    if (!may_change_lots(change)) return;
    if (is_table_trade(change)) {
      last = {{}, change.price, change.multiplier, change.execution, change.at};
      if (change.cause != ChangeCause::correction && change.cause != ChangeCause::position_fact) priced = change.product;
    }
    if (change.delivery) followers_.try_emplace(change.subscription, Follower{delivery_source()});
    const auto follower = followers_.find(change.subscription);
    if (follower == followers_.end()) return;
    const BookKey key{follower->second.source, change.product};
    if (is_table_trade(change)) return trade(key, change, segments);
    Lots& previous_lots = before[{change.product, change.subscription}];
    restate(key, previous_lots, change, booking_time(event, change));
    previous_lots = ledger_.lots(change.product, change.subscription);
  };
  ledger_.fold(event, std::cref(add_change));
  finish(last, order_filled_in(event), segments);
  if (!priced.empty()) see_first(priced, last.price, last.at);
}

// Updates a strategy's totals by replacing one subscription's old lots with its current lots.
void AccountTables::restate(const BookKey& key, const Lots& before, const LedgerChange& change, Time at) {
  const Lots& after = ledger_.lots(change.product, change.subscription);
  if (before == after && change.realized == Money{}) return;
  Book& book = books_[key];
  book.multiplier = ledger_.multiplier(change.product);
  book.at = at;
  book.realized += change.realized;
  if (change.restates && change.realized != Money{})
    appended(TradeMatchHistory{++matches_, account_, key.first, key.second, {}, {}, {}, {}, {}, change.realized, at});
  book.net += position_of(after) - position_of(before);
  book.cost += cost_basis(after, book.multiplier) - cost_basis(before, book.multiplier);
  std::set<ExecutionId>& touched = touched_[key];
  const auto add = [&](const Lot& lot, Quantity quantity) {
    const OpenPositionsLots fresh{account_, key.first, key.second, lot.execution, {}, {}, {}, {}, lot.opened_at, at};
    OpenPositionsLots& row = book.lots.try_emplace(lot.execution, fresh).first->second;
    row.qtyOpen += quantity;
    row.qtyRem += quantity;
    row.avgPrice = lot.price;
    row.tsUpdated = at;
    touched.insert(lot.execution);
  };
  for (const Lot& lot : before) add(lot, -lot.quantity);
  for (const Lot& lot : after) add(lot, lot.quantity);
}

// Queued trades were booked before this payment or corporate action, so they are applied first.
void AccountTables::take(const CashAttributed& event) {
  if (changes_trading_pnl(line_of_row(event.kind, {}))) take_waiting(at_);
}

void AccountTables::take(const PositionsConverted& event) {
  take_waiting(at_);
  note_split(splits_, event);
  if (const auto seen = prices_.find(event.product); seen != prices_.end())
    seen->second.price = price_after_conversion(event, seen->second.price, seen->second.at);
  if (!event.into.empty()) see_first(event.into, event.price, event.effective_at);
}

void AccountTables::take(const PositionsSettled&) { take_waiting(at_); }

// Its lots include every trade that was booked, whatever the venue's time.
void AccountTables::take(const LotsRestated&) { take_waiting(Time{INT64_MAX}); }

}  // namespace tally::tables
