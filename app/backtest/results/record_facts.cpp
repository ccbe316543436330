// The part of the backtest's Recorder that applies facts (dividends, fees, splits, deliveries and settlements) to the lots and
// round trips of each strategy. A Book is one strategy's position in one product.
#include <algorithm>

#include "app/backtest/results/record.hpp"
#include "market/lots/conversion.hpp"

namespace tally::backtest {
namespace {

// Returns the running total for a signal source, and appends an empty one if the source is new.
template <class Row>
Row& row_of_source(std::vector<std::pair<SignalSourceId, Row>>& sums, SignalSourceId source) {
  const auto found = std::ranges::find(sums, source, &std::pair<SignalSourceId, Row>::first);
  return found != sums.end() ? found->second : sums.emplace_back(source, Row{}).second;
}

}  // namespace

void Recorder::take(const CashAttributed& fact) {
  std::vector<std::pair<SignalSourceId, CashRow>> sums;
  for (const CashRow& row : fact.rows) {
    if (!counts(row) || fact.product.empty() || row.subscription.empty()) continue;
    CashRow& sum = row_of_source(sums, source_of(row.subscription));
    sum.cash += row.amount();
    sum.position += row.position;
  }
  for (const auto& [source, sum] : sums) {
    const auto found = books_.find(pair_of(source, fact.product));
    if (found == books_.end() || sum.cash == Money{}) continue;
    Book& book = found->second;
    if (book.trips) trips_.adjust(*book.trips, {fact.at, sum.cash});
    if (fact.kind != FactKind::return_of_capital && fact.kind != FactKind::cash_in_lieu) continue;
    Lots lots = book.lots.lots();
    const Money realized = adjust_cost_basis(lots, fact, sum, multiplier_of(*book.product));
    book.lots.restate({std::move(lots), realized, multiplier_of(*book.product), book.trade.currency}, booked_);
  }
}

void Recorder::take(const PositionsConverted& fact) {
  std::vector<std::pair<SignalSourceId, ConvertedRow>> sums;
  for (const ConvertedRow& row : fact.rows) {
    if (row.before == Quantity{} && row.after == Quantity{}) continue;
    const SignalSourceId source = source_of(row.subscription);
    if (!row.receiver.empty()) source_of_[row.receiver] = source;  // delivered shares count for the original position's strategy
    ConvertedRow& sum = row_of_source(sums, source);
    sum.before += row.before;
    sum.after += row.after;
    sum.delivered += row.delivered;
    sum.cash += row.cash + row.residual;
    sum.fee += row.fee;
    if (!row.receiver.empty()) sum.receiver = row.receiver;
  }
  for (const auto& [source, sum] : sums)
    if (sum.before != Quantity{} || sum.after != Quantity{}) convert_book(source, fact, sum);
}

// A round trip ends or continues with the market value of the delivered shares, which open a trip of their own.
void Recorder::convert_book(SignalSourceId source, const PositionsConverted& fact, const ConvertedRow& sum) {
  const Multiplier multiplier = multiplier_of(product(fact.product));
  const Multiplier delivered_multiplier = fact.into.empty() ? Multiplier() : multiplier_of(product(fact.into));
  const bool split = fact.kind == FactKind::split;
  const double rate = rate_of(fact.currency);
  Book& book = book_of(source, fact.product, multiplier);
  Lots lots = book.lots.lots();
  const LotConversion conversion = convert_lots(lots, fact, sum, multiplier, delivered_multiplier);
  book.lots.restate({std::move(lots), conversion.realized, multiplier, book.trade.currency,
                     Quantity::whole(split ? fact.new_shares : 1), Quantity::whole(split ? fact.old_shares : 1)},
                    booked_);
  book.position = sum.after;
  const Money proceeds = sum.cash + sum.fee + notional(fact.price, sum.delivered, delivered_multiplier);
  const double price_factor = split ? static_cast<double>(fact.old_shares) / static_cast<double>(fact.new_shares) : 1;
  if (book.trips)
    trips_.adjust(*book.trips,
                  {fact.at, {}, sum.after - sum.before, proceeds, sum.fee, split ? fact.price : fact.mark, price_factor}, rate);
  if (sum.delivered == Quantity{}) return;

  Book& receiver =
      traded(source, fact.into, {sum.delivered, fact.price, delivered_multiplier, fact_execution(fact.fact), fact.at},
             "corporate_action");
  lots = receiver.lots.lots();
  const Money realized = receive_lots(lots, conversion.delivered, delivered_multiplier);
  receiver.lots.restate({std::move(lots), realized, delivered_multiplier, receiver.trade.currency}, booked_);
  receiver.position += sum.delivered;
  if (receiver.trips) trips_.add(*receiver.trips, receiver.trade, 0, rate);
}

void Recorder::take(const PositionsSettled& fact) {
  std::vector<std::pair<SignalSourceId, SettledRow>> sums;
  for (const SettledRow& row : fact.rows) {
    if (row.quantity == Quantity{}) continue;
    SettledRow& sum = row_of_source(sums, source_of(row.subscription));
    sum.quantity += row.quantity;
    sum.fee += row.fee;
  }
  for (const auto& [source, sum] : sums) {
    if (sum.quantity == Quantity{}) continue;
    Book& settled_book = traded(source, fact.product, settlement_fill(fact, sum), "settlement");
    settled_book.trade.fee.value = sum.fee;
    book(settled_book);
  }
}

}  // namespace tally::backtest
