// The recorder's part that books the venue's liquidations.
#include <algorithm>

#include "app/backtest/record.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"

namespace tally::backtest {
namespace {

// Divides a fee by quantity. The last part gets the rounding remainder.
class FeeParts {
 public:
  FeeParts(Money fee, const std::vector<Quantity>& parts) : remaining_fee_(fee) {
    for (const Quantity part : parts) remaining_quantity_ += abs(part);
  }
  Money next(Quantity part) {
    if (remaining_quantity_ == Quantity{}) return {};
    const Money share = part == Quantity{}
                            ? Money{}
                            : Money::from_units(remaining_fee_.units() / remaining_quantity_.units() * abs(part).units());
    const Money taken = abs(part) == remaining_quantity_ ? remaining_fee_ : share;
    remaining_fee_ -= taken;
    remaining_quantity_ -= abs(part);
    return taken;
  }

 private:
  Money remaining_fee_;
  Quantity remaining_quantity_;
};

}  // namespace

// The account leaves a liquidation unassigned. The backtest closes every holder's position at its price, to show their losses.
void Recorder::take(const VenueFactReported& closed) {
  if (closed.quantity == Quantity{}) return;
  ++happened_.liquidations;
  const ProductDefined& defined = product(closed.product);
  if (!defined.base_currency.empty()) return;  // foreign cash stays, and is valued at its rate
  const Multiplier multiplier = multiplier_of(defined);
  const Money fee = -closed.amount;
  if (liquidations_.empty() || liquidations_.back().at != closed.at) liquidations_.push_back({closed.at, {}, {}});
  std::string& what = liquidations_.back().what;
  what += (what.empty() ? "" : ", ") + std::string(closed.quantity > Quantity{} ? "bought " : "sold ") +
          abs(closed.quantity).text() + ' ' + std::string(closed.product.text()) + " at " + closed.price.text();
  const Money paid = notional(closed.price, closed.quantity, multiplier);
  post_to_account(
      {.product = closed.product, .currency = defined.currency, .quantity = closed.quantity, .cash = -paid - fee, .fee = fee});
  turnover_ += in_account(abs(paid), defined.currency);
  last_fill_ = closed.at;
  liquidations_.back().left = value_of(cash_, other_, {});  // only cash remains after the last product is liquidated

  std::vector<Quantity> parts;
  for (const auto& [name, investor] : investors_)
    if (const auto held = investor.position.find(closed.product); held != investor.position.end()) parts.push_back(held->second);
  FeeParts investor_fees(fee, parts);
  for (auto& [name, investor] : investors_) {
    const auto held = investor.position.find(closed.product);
    if (held == investor.position.end()) continue;
    const Money part = investor_fees.next(held->second);
    const Money proceeds = notional(closed.price, held->second, multiplier) - part;
    post_to_investor({.investor = name,
                      .product = closed.product,
                      .currency = defined.currency,
                      .quantity = -held->second,
                      .cash = proceeds,
                      .fee = part});
  }

  std::map<std::string, Book*> open;  // by strategy
  for (auto& [names, book] : books_)
    if (book.trade.key.symbol == closed.product.text() && book.lots.total().position.value != Quantity{})
      open.emplace(book.trade.key.strategy, &book);
  parts.clear();
  for (const auto& [strategy, strategy_book] : open) parts.push_back(strategy_book->lots.total().position.value);
  FeeParts strategy_fees(fee, parts);
  for (const auto& [strategy, strategy_book] : open) {
    const Quantity position = strategy_book->lots.total().position.value;
    traded(SignalSourceId(strategy), closed.product, {-position, closed.price, multiplier, closed.execution, closed.at},
           "liquidation");
    strategy_book->trade.fee.value = strategy_fees.next(position);
    book(*strategy_book);
  }
}

std::vector<TradingStop> Recorder::stops() const {
  std::vector<TradingStop> stops = denials_.stops();
  if (!liquidations_.empty())  // the account's books still value the liquidated positions, so later loss halts are false
    std::erase_if(stops, [&](const TradingStop& stop) { return stop.at > liquidations_.front().at && stop.by.empty(); });
  for (const Liquidation& one : liquidations_)
    stops.push_back({one.at,
                     Code::LIQUIDATED,
                     "Equity fell below the liquidation threshold, so the venue " + one.what +
                         ". Remaining equity: " + money_text(one.left, config_.profile.account.minimum_unit) + '.',
                     {},
                     {},
                     {}});
  std::ranges::stable_sort(stops, {}, &TradingStop::at);
  return stops;
}

}  // namespace tally::backtest
