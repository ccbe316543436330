// The part of the backtest's Recorder that books forced liquidations by the simulated exchange.
#include <algorithm>

#include "app/backtest/results/record.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"

namespace tally::backtest {
namespace {

// Allocates a fee to positions in proportion to their sizes. The last position gets the rounding remainder.
class LiquidationFeeAllocator {
 public:
  LiquidationFeeAllocator(Money fee, const std::vector<Quantity>& positions) : remaining_fee_(fee) {
    for (const Quantity part : positions) remaining_quantity_ += abs(part);
  }
  Money next(Quantity part) {
    if (remaining_quantity_ == Quantity{}) return {};
    const Money share = part == Quantity{}
                            ? Money{}
                            : Money::from_units(remaining_fee_.units() / remaining_quantity_.units() * abs(part).units());
    const Money allocated = abs(part) == remaining_quantity_ ? remaining_fee_ : share;
    remaining_fee_ -= allocated;
    remaining_quantity_ -= abs(part);
    return allocated;
  }

 private:
  Money remaining_fee_;
  Quantity remaining_quantity_;
};

}  // namespace

// Books a liquidation. The account's own ledger leaves it unassigned, so the recorder closes each investor's and each strategy's
// position at the liquidation price to show their losses.
void Recorder::take(const VenueFactReported& liquidation) {
  if (liquidation.quantity == Quantity{}) return;
  ++happened_.liquidations;
  const ProductDefined& defined = product(liquidation.product);
  if (!defined.base_currency.empty()) return;  // foreign cash stays, and is valued at its rate
  const Multiplier multiplier = multiplier_of(defined);
  const Money fee = -liquidation.amount;
  if (liquidations_.empty() || liquidations_.back().at != liquidation.at) liquidations_.push_back({liquidation.at, {}, {}});
  std::string& description = liquidations_.back().what;
  description += (description.empty() ? "" : ", ") + std::string(liquidation.quantity > Quantity{} ? "bought " : "sold ") +
                 abs(liquidation.quantity).text() + ' ' + std::string(liquidation.product.text()) + " at " +
                 liquidation.price.text();
  const Money paid = notional(liquidation.price, liquidation.quantity, multiplier);
  post_to_account({.product = liquidation.product,
                   .currency = defined.currency,
                   .quantity = liquidation.quantity,
                   .cash = -paid - fee,
                   .fee = fee});
  turnover_ += in_account(abs(paid), defined.currency);
  last_fill_ = liquidation.at;
  liquidations_.back().left = value_of(cash_, other_, {});  // only cash remains after the last product is liquidated

  std::vector<Quantity> positions;
  for (const auto& [name, investor] : investors_)
    if (const auto held = investor.position.find(liquidation.product); held != investor.position.end())
      positions.push_back(held->second);
  LiquidationFeeAllocator investor_fees(fee, positions);
  for (auto& [name, investor] : investors_) {
    const auto held = investor.position.find(liquidation.product);
    if (held == investor.position.end()) continue;
    const Money part = investor_fees.next(held->second);
    const Money proceeds = notional(liquidation.price, held->second, multiplier) - part;
    post_to_investor({.investor = name,
                      .product = liquidation.product,
                      .currency = defined.currency,
                      .quantity = -held->second,
                      .cash = proceeds,
                      .fee = part});
  }

  std::map<std::string, Book*> open_books;  // by strategy
  for (auto& [names, book] : books_)
    if (book.trade.key.symbol == liquidation.product.text() && book.lots.total().position.value != Quantity{})
      open_books.emplace(book.trade.key.strategy, &book);
  positions.clear();
  for (const auto& [strategy, strategy_book] : open_books) positions.push_back(strategy_book->lots.total().position.value);
  LiquidationFeeAllocator strategy_fees(fee, positions);
  for (const auto& [strategy, strategy_book] : open_books) {
    const Quantity position = strategy_book->lots.total().position.value;
    traded(SignalSourceId(strategy), liquidation.product,
           {-position, liquidation.price, multiplier, liquidation.execution, liquidation.at}, "liquidation");
    strategy_book->trade.fee.value = strategy_fees.next(position);
    book(*strategy_book);
  }
}

// Returns the trading halts and the liquidations, sorted by time.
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
