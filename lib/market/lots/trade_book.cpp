#include "market/lots/trade_book.hpp"

#include <algorithm>
#include <utility>

#include "messages/assert.hpp"

namespace tally {
namespace {

void check_terms(const Rollup& total, const Trade& trade) {
  if (total.trades == 0) return;
  if (trade.currency != total.currency)
    throw TradeRefused(TradeRefusal::currency_changed, trade.key.symbol + " was previously traded in " + total.currency +
                                                           ", but this trade is in " + trade.currency);
  if (trade.multiplier != total.multiplier)
    throw TradeRefused(TradeRefusal::multiplier_changed, trade.key.symbol + " was previously traded with multiplier " +
                                                             total.multiplier.text() + ", but this trade has " +
                                                             trade.multiplier.text());
}

void count(Rollup& total, Money realized) {
  ++total.matches;
  ++(realized > Money{} ? total.winning : realized < Money{} ? total.losing : total.zero);
}

}  // namespace

void TradeBook::close(const Trade& trade, const LotFill& fill) {
  int left_decimals = trade.quantity.decimals;
  Quantity left = trade.quantity.value;
  std::size_t lot = 0;
  for (const TradeMatch& match : matches_of(lots_, fill)) {
    Opening& opening = openings_[lot];
    const Quantity part = abs(match.quantity);
    const bool whole_lot = match.quantity == lots_[lot].quantity;
    // A segment is written as the lot is where it takes all of it, else as what is left of the trade.
    const Written<Quantity> quantity{part, whole_lot ? opening.quantity_decimals : left_decimals};
    const Written<Price> opened{match.opened, opening.price_decimals};
    const Written<Money> realized{match.realized,
                                  std::max(opening.price_decimals, trade.price.decimals) + quantity.decimals};
    booked_.segments.push_back({match, quantity, opened, trade.price, realized,
                                {opening.fee, part, opening.whole}, {trade.fee.value, part, trade.quantity.value}});
    booked_.closed += quantity;
    booked_.realized += realized;
    total_.cost -= {match.cost, opened.decimals + quantity.decimals};
    count(total_, match.realized);
    left -= part;
    left_decimals = std::max(left_decimals, quantity.decimals);
    opening.quantity_decimals = std::max(opening.quantity_decimals, quantity.decimals);
    ++lot;
  }
  booked_.opened = {left, left_decimals};
}

Booked& TradeBook::book(const Trade& trade, std::uint64_t number) {
  TALLY_ASSERT(trade.quantity.value > Quantity{});
  const Written<Quantity> signed_quantity = trade.side == Side::buy ? trade.quantity : -trade.quantity;
  const LotFill fill{signed_quantity.value, trade.price.value, trade.multiplier, trade.id, trade.at, trade.cost};
  booked_.segments.clear();
  booked_.closed = {};
  booked_.realized = {};
  close(trade, fill);
  const bool opens = booked_.opened.value != Quantity{};
  const Money realized = take(lots_, fill);
  TALLY_ASSERT(realized == booked_.realized.value);
  while (openings_.size() > lots_.size() - (opens ? 1 : 0)) openings_.pop_front();
  if (opens) {
    const int decimals = booked_.opened.decimals;
    openings_.push_back({number, trade.fee.value, trade.quantity.value, decimals, trade.price.decimals});
    total_.cost += {cost_basis(lots_.back(), trade.multiplier), trade.price.decimals + decimals};
  }
  if (total_.trades++ == 0) {
    total_.currency = trade.currency;
    total_.multiplier = trade.multiplier;
  }
  total_.realized += booked_.realized;
  total_.fees += trade.fee;
  total_.position += signed_quantity;
  total_.last_price = trade.price;
  booked_.flip = opens && !booked_.segments.empty();
  booked_.after = &total_;
  return booked_;
}

void TradeBook::restate(Restatement change, std::uint64_t& number) {
  if (total_.trades == 0) {
    total_.currency = change.currency;
    total_.multiplier = change.multiplier;
  }
  std::deque<Opening> openings;
  auto next = lots_.begin();
  Quantity left_over;
  for (const Lot& lot : change.lots) {
    if (lot.quantity == std::exchange(left_over, {}) && lot.execution == (next - 1)->execution &&
        position_of(change.lots) == total_.position.value) {
      openings.push_back(openings.back());  // the rest of a lot whose first part is about to be closed
      continue;
    }
    const auto known = std::ranges::find(next, lots_.end(), lot.execution, &Lot::execution);
    if (known == lots_.end()) {
      openings.push_back({++number, {}, abs(lot.quantity), 0, 0});
      continue;
    }
    Opening& opening = openings.emplace_back(openings_[static_cast<std::size_t>(known - lots_.begin())]);
    opening.whole = std::max(prorated(opening.whole, change.new_shares, change.old_shares), abs(lot.quantity));
    next = known + 1;
    left_over = known->quantity - lot.quantity;
  }
  openings_ = std::move(openings);
  lots_ = std::move(change.lots);
  Price& last = total_.last_price.value;
  const Int128 converted = prorated_units(last.units(), change.old_shares.units(), change.new_shares.units());
  if (converted != static_cast<std::int64_t>(converted)) decimal_text::overflow("a price after a split");
  last = total_.trades == 0 && !lots_.empty() ? lots_.back().price : Price::from_units(static_cast<std::int64_t>(converted));
  total_.realized.value += change.realized;
  total_.position.value = position_of(lots_);
  total_.cost.value = cost_basis(lots_, total_.multiplier);
}

void TradeBook::list_open(const BookKey& key, std::map<std::uint64_t, OpenLot>& open) const {
  for (std::size_t i = 0; i < lots_.size(); ++i) {
    const Opening& opening = openings_[i];
    open.emplace(opening.number, OpenLot{key,
                                         lots_[i],
                                         {abs(lots_[i].quantity), opening.quantity_decimals},
                                         {lots_[i].price, opening.price_decimals}});
  }
}

std::optional<Booked> TradeBooks::book(const Trade& trade) {
  Named& named = books_[trade.key];
  check_terms(named.book.total(), trade);
  const Quantity quantity = trade.side == Side::buy ? trade.quantity.value : -trade.quantity.value;
  switch (named.seen.see(trade.order, trade.fill, {quantity, trade.price.value, trade.fee.value, trade.at})) {
    case FillMemory::Seen::again: return std::nullopt;
    case FillMemory::Seen::changed:
      throw TradeRefused(TradeRefusal::fill_changed, "fill '" + trade.fill + "' was already booked with different values");
    case FillMemory::Seen::first: break;
  }
  return std::move(named.book.book(trade, ++trades_));
}

const TradeBook& TradeBooks::at(const BookKey& key) const {
  static const TradeBook empty;
  const auto found = books_.find(key);
  return found == books_.end() ? empty : found->second.book;
}

std::vector<std::pair<BookKey, Rollup>> TradeBooks::rollups() const {
  std::vector<std::pair<BookKey, Rollup>> all;
  for (const auto& [key, named] : books_) all.emplace_back(key, named.book.total());
  return all;
}

std::vector<OpenLot> TradeBooks::open_lots() const {
  std::map<std::uint64_t, OpenLot> by_number;
  for (const auto& [key, named] : books_) named.book.list_open(key, by_number);
  std::vector<OpenLot> all;
  for (auto& [number, lot] : by_number) all.push_back(std::move(lot));
  return all;
}

}  // namespace tally
