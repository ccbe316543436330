// How splits, deliveries, returns of capital and settlements change the tables.
#include "market/lots/ledger_changes.hpp"
#include "actors/tables/account_tables.hpp"
#include "actors/tables/income_lines.hpp"
#include "market/lots/conversion.hpp"

namespace tally::tables {

void AccountTables::take(const ProductDefined& product) { multipliers_[product.product] = multiplier_of(product); }

Multiplier AccountTables::multiplier(ProductId product) const {
  const auto found = multipliers_.find(product);
  return found == multipliers_.end() ? Multiplier(1) : found->second;
}

Lots AccountTables::lots_of(SubscriptionId subscription, ProductId product) const {
  const auto follower = followers_.find(subscription);
  if (follower == followers_.end()) return {};
  const auto lots = follower->second.lots.find(product);
  return lots == follower->second.lots.end() ? Lots{} : lots->second;
}

// Replaces a subscription's lots in the sums of its strategy.
void AccountTables::restate(SubscriptionId subscription, ProductId product, Lots after, Money realized, Time at) {
  const auto follower = followers_.find(subscription);
  const Lots before = lots_of(subscription, product);
  if (follower == followers_.end() || (before == after && realized == Money{})) return;
  const BookKey key{follower->second.source, product};
  Book& book = books_[key];
  book.multiplier = multiplier(product);
  book.at = at;
  book.realized += realized;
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
  if (after.empty())
    follower->second.lots.erase(product);
  else
    follower->second.lots[product] = std::move(after);
}

// Call it before the subscription's lots become `after`.
void AccountTables::keep(SubscriptionId subscription, ProductId product, const ExecutionId& booking, const Lots& after,
                         Money proceeds) {
  if (const auto follower = followers_.find(subscription); follower != followers_.end())
    keep_lots(follower->second.checkpoints[product], booking, lots_of(subscription, product), after, proceeds,
              multiplier(product));
}

void AccountTables::trade_and_keep(SubscriptionId subscription, ProductId product, const LotFill& fill, Segments& segments) {
  const auto follower = followers_.find(subscription);
  if (follower == followers_.end() || fill.quantity == Quantity{}) return;
  Lots lots = lots_of(subscription, product);
  take_and_keep(follower->second.checkpoints[product], lots, fill);
  trade(subscription, product, fill, segments);
}

void AccountTables::reverse(const Message& event, Time at) {
  for_each_ledger_change(event, [&](const LedgerChange& change) {
    const auto follower = followers_.find(change.subscription);
    if (follower == followers_.end()) return;
    Lots lots = lots_of(change.subscription, change.product);
    const LotFill fill{change.quantity,  change.price, multiplier(change.product),
                       change.execution, change.at,    -change.cash - change.fee};
    const Money realized = restore_lots(follower->second.checkpoints[change.product], lots, fill);
    restate(change.subscription, change.product, std::move(lots), realized, at);
  });
  finish({}, {}, {});
}

// Trades that still wait for their turn were booked before a fact, so each fact takes them first.
void AccountTables::take(const CashAttributed& event) {
  if (!changes_trading_pnl(line_of_row(event.kind, {}))) return;
  take_waiting(at_);
  for (const CashRow& row : event.rows) {
    Lots lots = lots_of(row.subscription, event.product);
    const Money realized = trading_pnl_of(lots, event, row, multiplier(event.product));
    restate(row.subscription, event.product, std::move(lots), realized, event.at);
  }
  finish({}, {}, {});
}

void AccountTables::take(const PositionsConverted& event) {
  take_waiting(at_);
  note_split(splits_, event);
  if (const auto seen = prices_.find(event.product); seen != prices_.end())
    seen->second.price = price_after_conversion(event, seen->second.price, seen->second.at);
  if (!event.into.empty()) see_first(event.into, event.price, event.effective_at);
  if (event.reversal) return reverse(event, event.at);
  const ExecutionId booking = fact_execution(event.fact);
  for (const ConvertedRow& row : event.rows) {
    Lots lots = lots_of(row.subscription, event.product);
    const LotConversion conversion = convert_lots(lots, event, row, multiplier(event.product), multiplier(event.into));
    const Money cash = row.cash + row.residual + row.fee;
    keep(row.subscription, event.product, booking, lots, row.receiver.empty() ? cash - conversion.realized : Money{});
    restate(row.subscription, event.product, std::move(lots), row.receiver.empty() ? conversion.realized : Money{}, event.at);
    if (row.receiver.empty()) continue;
    followers_.try_emplace(row.receiver, Follower{delivery_source(), {}});
    Lots received = lots_of(row.receiver, event.into);
    const Money realized = conversion.realized + receive_lots(received, conversion.delivered, multiplier(event.into));
    keep(row.receiver, event.into, booking, received, cash - realized);
    restate(row.receiver, event.into, std::move(received), realized, event.at);
  }
  finish({}, {}, {});
}

void AccountTables::take(const PositionsSettled& event) {
  take_waiting(at_);
  Segments segments;
  for (const SettledRow& row : event.rows) trade_and_keep(row.subscription, event.product, settlement_fill(event, row), segments);
  finish(settlement_fill(event, {}), {}, segments);
}

}  // namespace tally::tables
