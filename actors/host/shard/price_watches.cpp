// Finds the entities (actors) that must be notified of a new price. Each entity's "watch" bounds the market value of its
// holdings. The headroom to these bounds gives each product a "quiet" price range, in which nothing has to be computed.
#include "actors/host/shard/price_watches.hpp"

#include <algorithm>
#include <bit>
#include <boost/container/flat_map.hpp>
#include <map>

#include "actors/rules/capital.hpp"
#include "messages/after_hours.hpp"

namespace tally {
namespace {

constexpr int fraction_bits = 20;
constexpr Int128 fixed_point_one = Int128{1} << fraction_bits;
constexpr Int128 unbounded_fraction = fixed_point_one << 40;

struct HoldingsValue {
  Money net;
  Money gross;
};

// The price and the exchange rate of a holding. They come from `mark` if there is one, and otherwise from the entity's watch.
Price price_with(const Watched& held, const MarkCaptured* mark) { return mark ? mark->price : held.mark; }
Price rate_with(const Watched& held, const MarkCaptured* mark) {
  return held.rate != Price{} && mark && mark->rate ? mark->rate->price : held.rate;
}
bool moved_between(const Watched& held, const MarkCaptured* before, const MarkCaptured* after) {
  return price_with(held, before) != price_with(held, after) || rate_with(held, before) != rate_with(held, after);
}

HoldingsValue value_with(const Watched& held, const MarkCaptured* mark) {
  const Money value = notional(price_with(held, mark), held.quantity, held.multiplier);
  if (held.rate == Price{}) return {value, abs(value)};
  const Price rate = rate_with(held, mark);
  return {in_account_currency(value, rate) + in_account_currency(held.foreign_cash, rate), in_account_currency(abs(value), rate)};
}

const MarkCaptured* pointer_to(const std::optional<MarkCaptured>& mark) { return mark ? &*mark : nullptr; }

// An empty range, so that every price triggers an evaluation.
constexpr PriceWatches::Quiet never_quiet{Price::from_units(INT64_MAX), Price::from_units(INT64_MIN)};

// Returns amount x leverage, rounded towards zero. Saturates on overflow.
Int128 times_leverage(Int128 amount, Ratio leverage) {
  constexpr Int128 int128_max = static_cast<Int128>(~static_cast<unsigned __int128>(0) >> 1);
  constexpr Int128 one = Ratio::whole(1).units();
  Int128 wholes{}, sum{};
  if (leverage.units() % Ratio::whole(1).units() == 0 &&
      !__builtin_mul_overflow(amount, Int128{leverage.units() / Ratio::whole(1).units()}, &sum))
    return sum;  // a whole-number leverage needs no 128-bit division
  if (__builtin_mul_overflow(amount / one, Int128{leverage.units()}, &wholes) ||
      __builtin_add_overflow(wholes, amount % one * leverage.units() / one, &sum))
    return amount < 0 ? -int128_max : int128_max;
  return sum;
}

bool is_within_watch_bounds(const PriceWatch& watch, const HoldingsValue& valuation) {
  if (watch.worth_least && valuation.net < *watch.worth_least) return false;
  if (watch.worth_most && valuation.net > *watch.worth_most) return false;
  if (watch.gross_most && valuation.gross > *watch.gross_most) return false;
  const auto holds = [&](const LeverageBound& bound) {
    return valuation.gross.units() <= times_leverage((bound.cash + valuation.net).units(), bound.most);
  };
  if (watch.gross_fraction_most && !holds(*watch.gross_fraction_most)) return false;
  return !watch.leverage_most || holds({*watch.leverage_most, watch.cash});
}

// The relative price change that uses up `headroom`, as a fixed-point number with `fraction_bits`, rounded down.
Int128 allowed_relative_move(Int128 headroom, Int128 gross) {
  if (headroom <= 0) return 0;
  if (gross == 0) return unbounded_fraction;
  // The low bits are dropped in the safe direction, so that 64-bit division is enough.
  const auto width = [](Int128 value) {
    return value >> 64 != 0 ? 64 + std::bit_width(static_cast<std::uint64_t>(value >> 64))
                            : std::bit_width(static_cast<std::uint64_t>(value));
  };
  const int dropped = std::max(0, static_cast<int>(width(std::max(headroom, gross))) - (63 - fraction_bits));
  const auto top = static_cast<std::uint64_t>(headroom >> dropped) << fraction_bits;
  return std::min<Int128>(top / static_cast<std::uint64_t>((gross >> dropped) + (dropped > 0 ? 1 : 0)), unbounded_fraction);
}

// The relative price changes that are allowed in the directions that lower and raise the market value.
struct Headroom {
  Int128 falls = unbounded_fraction;
  Int128 rises = unbounded_fraction;
};

Headroom headroom_of(const PriceWatch& watch, const HoldingsValue& valuation) {
  Headroom headroom;
  const Int128 gross = valuation.gross.units();
  if (watch.worth_least) headroom.falls = allowed_relative_move((valuation.net - *watch.worth_least).units(), gross);
  if (watch.worth_most) headroom.rises = allowed_relative_move((*watch.worth_most - valuation.net).units(), gross);
  Int128 both = unbounded_fraction;
  if (watch.gross_most) both = std::min(both, allowed_relative_move((*watch.gross_most - valuation.gross).units(), gross));
  const auto narrow_by = [&](const LeverageBound& bound) {
    // Solves gross * (1 + f) <= leverage * (equity - f * gross) for the relative move f.
    const Int128 most = times_leverage((bound.cash + valuation.net).units(), bound.most);
    const Int128 moved = times_leverage(gross, bound.most);
    both = std::min(
        both, allowed_relative_move(most - gross, gross / 2 + moved / 2 + 1) / 2);  // halved, because the sum could overflow
  };
  if (watch.leverage_most) narrow_by({*watch.leverage_most, watch.cash});
  if (watch.gross_fraction_most) narrow_by(*watch.gross_fraction_most);
  return {std::min(headroom.falls, both), std::min(headroom.rises, both)};
}

PriceWatches::Quiet quiet_around(Price price, Quantity quantity, const Headroom& headroom) {
  const Int128 size = abs(Int128{price.units()});
  const bool is_long = quantity > Quantity{};
  const Int128 down = is_long ? headroom.falls : headroom.rises;
  const Int128 up = is_long ? headroom.rises : headroom.falls;
  const auto moved = [&](Int128 relative_move, int direction) {
    if (relative_move == unbounded_fraction) return direction < 0 ? INT64_MIN : INT64_MAX;
    const Int128 to = price.units() + direction * (size * relative_move >> fraction_bits);
    return static_cast<std::int64_t>(std::clamp<Int128>(to, INT64_MIN, INT64_MAX));
  };
  return {Price::from_units(moved(down, -1)), Price::from_units(moved(up, 1))};
}

PriceWatches::Quiet band_around(Price price, Ratio move_most) {
  const Int128 part = move_most.units() * fixed_point_one / Ratio::whole(1).units();
  return quiet_around(price, {}, {part, part});
}

bool moved_beyond(const Watched& held, const MarkCaptured* mark, Ratio move_most) {
  return !band_around(held.mark, move_most).holds(price_with(held, mark)) ||
         !band_around(held.rate, move_most).holds(rate_with(held, mark));
}

bool same_but_for_marks(const PriceWatch& a, const PriceWatch& b) {
  if (a.move_most || b.move_most) return a == b;  // these bounds depend on the marks
  const auto same_holding = [](const Watched& x, const Watched& y) {
    return x.quantity == y.quantity && x.product == y.product && x.multiplier == y.multiplier && x.rate == y.rate &&
           x.foreign_cash == y.foreign_cash;
  };
  return a.worth_least == b.worth_least && a.worth_most == b.worth_most && a.gross_most == b.gross_most &&
         a.leverage_most == b.leverage_most && a.cash == b.cash && a.stale_most == b.stale_most && a.newest_at == b.newest_at &&
         a.gross_fraction_most == b.gross_fraction_most && std::ranges::equal(a.held, b.held, same_holding);
}

void narrow(PriceWatches::Quiet& quiet, const PriceWatches::Quiet& other) {
  quiet.from = std::max(quiet.from, other.from);
  quiet.to = std::min(quiet.to, other.to);
}

}  // namespace

void PriceWatches::set(const EntityRef& entity, PriceWatch&& watch, bool was_evaluated, bool same_prices) {
  if (!same_prices) ++price_epoch_;
  if (!watch.splits.empty()) record_splits(std::exchange(watch.splits, {}));
  std::uint32_t& number = watcher_numbers_.at(static_cast<std::size_t>(entity.kind))[entity.key];
  if (number == 0) {
    if (watch.held.empty()) return;
    watchers_.emplace_back().entity = entity;
    number = static_cast<std::uint32_t>(watchers_.size());
  }
  const std::uint32_t index = number - 1;
  Watcher& watcher = watchers_[index];
  if (same_but_for_marks(watcher.watch, watch)) {
    if (std::ranges::equal(watcher.watch.held, watch.held, {}, &Watched::mark, &Watched::mark)) {
      if (watcher.notified) evaluate(index, watcher.trigger_product);
      return;
    }
    if (!was_evaluated && update_marks_if_quiet(watcher, watch)) return;
  }
  if (std::exchange(watcher.breached, false)) std::erase(breached_watchers_, index);
  watcher.notified.reset();
  const bool same_products = std::ranges::equal(watcher.watch.held, watch.held, {}, &Watched::product, &Watched::product);
  if (!same_products) unindex_holdings(watcher);
  if (watcher.watch.stale_most) std::erase(mark_recipients_, index);
  watcher.watch = std::move(watch);
  if (watcher.watch.stale_most) mark_recipients_.push_back(index);
  if (watcher.watch.held.empty()) return;
  if (!same_products) index_holdings(index);
  for (const HoldingLocation& held : watcher.locations) {
    products_[held.product].holdings[held.index].quiet = {};
    products_[held.product].dirty = true;
  }
  ++changes_;
  if (was_evaluated)
    evaluate_at_next_price(watcher);
  else
    evaluate(index, watcher.watch.held.front().product);
}

// Most inputs change only the marks that an entity knows. If the present prices are still quiet, nothing needs to be computed.
bool PriceWatches::update_marks_if_quiet(Watcher& watcher, const PriceWatch& watch) {
  if (watcher.breached || watcher.notified) return false;
  for (const HoldingLocation& location : watcher.locations) {
    Product& product = products_[location.product];
    refresh_mark(product);
    const Holding& holding = product.holdings[location.index];
    if (!product.mark || !holding.quiet.holds(product.mark->price)) return false;
  }
  for (std::size_t i = 0; i < watch.held.size(); ++i) watcher.watch.held[i].mark = watch.held[i].mark;
  return true;
}

void PriceWatches::forget_after(Time now) {
  for (Product& product : products_)
    if (product.mark) product.mark->at = std::min(product.mark->at, now);
}

// Stores all prices before evaluating any watcher, because a mix of old and new prices gives a value that never existed.
void PriceWatches::see(std::span<const MarkCaptured> marks) {
  ++price_epoch_;
  for (const MarkCaptured& mark : marks) {
    std::optional<MarkCaptured>& stored = products_[index_of(mark.product)].mark;
    if ((stored && mark.at < stored->at) || is_after_hours_stamp(mark.at)) continue;
    stored = mark;
    stored->asked_by.reset();
    adjust_for_split(*stored);
  }
  for (const MarkCaptured& mark : marks) {
    Product& product = products_[index_of(mark.product)];
    if (!product.mark) continue;
    std::vector<Holding>& holdings = product.holdings;
    const Price price = product.mark->price;
    if (holdings.empty() || quiet(mark.product).holds(price)) continue;
    for (std::size_t i = 0; i < holdings.size(); ++i)  // evaluate() does not reorder the holdings
      if (!holdings[i].quiet.holds(price)) evaluate(holdings[i].watcher, mark.product);
  }
}

PriceWatches::Quiet PriceWatches::quiet(ProductId id) {
  const std::uint32_t number = product_numbers_.value_or_default(id.symbol());
  if (number == 0) return {};
  Product& product = products_[number - 1];
  if (product.dirty) {
    product.quiet = {};
    for (const Holding& holding : product.holdings) narrow(product.quiet, holding.quiet);
    product.dirty = false;
  }
  return product.quiet;
}

void PriceWatches::unindex_holdings(Watcher& watcher) {
  if (watcher.watch.held.empty()) return;
  --active_watcher_count_;
  for (std::size_t i = 0; i < watcher.locations.size(); ++i) {
    Product& product = products_[watcher.locations[i].product];
    Holding& removed = product.holdings[watcher.locations[i].index];
    removed = product.holdings.back();
    watchers_[removed.watcher].locations[removed.held_index].index = watcher.locations[i].index;
    product.holdings.pop_back();
    product.dirty = true;
  }
  watcher.locations.clear();
  ++changes_;
}

void PriceWatches::index_holdings(std::uint32_t index) {
  Watcher& watcher = watchers_[index];
  ++active_watcher_count_;
  for (std::uint32_t held_index = 0; held_index < watcher.watch.held.size(); ++held_index) {
    const std::uint32_t product = index_of(watcher.watch.held[held_index].product);
    std::vector<Holding>& holdings = products_[product].holdings;
    watcher.locations.push_back({product, static_cast<std::uint32_t>(holdings.size())});
    holdings.push_back({index, held_index, {}});
  }
}

std::uint32_t PriceWatches::index_of(ProductId product) {
  std::uint32_t& number = product_numbers_[product.symbol()];
  if (number == 0) [[unlikely]] {
    products_.emplace_back().id = product;
    number = static_cast<std::uint32_t>(products_.size());
  }
  return number - 1;
}

inline void PriceWatches::refresh_mark(Product& product) {
  if (newest_mark_ && std::exchange(product.fetched_in_epoch, price_epoch_) != price_epoch_) fetch_newest(product);
}

void PriceWatches::fetch_newest(Product& product) {
  std::optional<MarkCaptured> mark = newest_mark_(product.id);
  if (!mark) return;
  if (!splits_.empty()) adjust_for_split(*mark);
  product.mark = std::move(mark);
}

void PriceWatches::record_splits(const std::vector<RecentSplit>& splits) {
  for (const RecentSplit& split : splits) {
    const RecentSplit before = std::exchange(splits_[split.product], split);
    if (before == split) continue;
    ++price_epoch_;
    Product& product = products_[index_of(split.product)];
    if (product.mark && before.effective_at == split.effective_at && product.mark->at <= split.effective_at)  // a reversed split
      product.mark->price = price_after_split(product.mark->price, before.old_shares, before.new_shares);
    if (product.mark) adjust_for_split(*product.mark);
    // A holder's watch may have been set just before the split was noted, and evaluated at the unconverted price.
    for (const Holding& holding : product.holdings) evaluate_at_next_price(watchers_[holding.watcher]);
  }
}

void PriceWatches::adjust_for_split(MarkCaptured& mark) const {
  const auto split = splits_.find(mark.product);
  if (split == splits_.end() || mark.at > split->second.effective_at) return;
  mark.price = price_after_split(mark.price, split->second.new_shares, split->second.old_shares);
}

void PriceWatches::adjust_for_split(MidPriceCaptured& mid) const {
  const auto split = splits_.find(mid.product);
  if (split == splits_.end() || mid.at > split->second.effective_at) return;
  for (Price* price : {&mid.bid, &mid.ask, &mid.mid})
    *price = price_after_split(*price, split->second.new_shares, split->second.old_shares);
}

const MarkCaptured* PriceWatches::mark_of(const Watched& held) const {
  const std::uint32_t number = product_numbers_.value_or_default(held.product.symbol());
  return number == 0 ? nullptr : pointer_to(products_[number - 1].mark);
}

// Computes the watcher's exact market value. If it is out of bounds, queues the watcher for notification. Otherwise divides the
// remaining headroom into new quiet ranges for its products.
void PriceWatches::evaluate(std::uint32_t index, ProductId trigger_product) {
  Watcher& watcher = watchers_[index];
  if (watcher.breached) return;
  if (watcher.watch.newest_at) {
    Product& product = products_[watcher.locations.front().product];
    refresh_mark(product);
    if (!product.mark || product.mark->at <= *watcher.watch.newest_at) return evaluate_at_next_price(watcher);
    watcher.breached = true;
    return breached_watchers_.push_back(index);
  }
  Headroom headroom;
  bool already_notified = false;
  try {
    bool moved = false;
    HoldingsValue valuation;
    for (std::size_t i = 0; i < watcher.locations.size(); ++i) {
      Product& product = products_[watcher.locations[i].product];
      refresh_mark(product);
      const HoldingsValue holding_value = value_with(watcher.watch.held[i], pointer_to(product.mark));
      valuation.net += holding_value.net;
      valuation.gross += holding_value.gross;
      if (const auto& most = watcher.watch.move_most)
        moved = moved || moved_beyond(watcher.watch.held[i], pointer_to(product.mark), *most);
    }
    already_notified = watcher.notified == valuation.net;
    if ((moved || !is_within_watch_bounds(watcher.watch, valuation)) && !already_notified) {
      watcher.breached = true;
      watcher.trigger_product = trigger_product;
      watcher.notified = valuation.net;
      breached_watchers_.push_back(index);
      return;
    }
    if (!already_notified) watcher.notified.reset();
    headroom = headroom_of(watcher.watch, valuation);
  } catch (const DecimalError&) {  // the market value overflows, so the entity could not evaluate it either
  }
  if (already_notified) return evaluate_at_next_price(watcher);
  for (std::size_t i = 0; i < watcher.locations.size(); ++i) {
    const Watched& held = watcher.watch.held[i];
    Product& product = products_[watcher.locations[i].product];
    // A foreign holding is evaluated at every price, because the exchange rate may move even if the price does not.
    product.holdings[watcher.locations[i].index].quiet =
        held.rate != Price{} ? never_quiet : quiet_around(price_with(held, pointer_to(product.mark)), held.quantity, headroom);
    if (const auto& most = watcher.watch.move_most)
      narrow(product.holdings[watcher.locations[i].index].quiet, band_around(held.mark, *most));
    product.dirty = true;
  }
  ++changes_;
}

// Empties the watcher's quiet ranges, so that the next price triggers an evaluation.
void PriceWatches::evaluate_at_next_price(const Watcher& watcher) {
  for (std::size_t i = 0; i < watcher.locations.size(); ++i) {
    Product& product = products_[watcher.locations[i].product];
    product.holdings[watcher.locations[i].index].quiet = never_quiet;
    product.dirty = true;
  }
  ++changes_;
}

PriceReached PriceWatches::notification_for(const Watcher& watcher, const Watched& held) const {
  const MarkCaptured* mark = mark_of(held);
  if (!mark) return {watcher.entity, held.product, held.mark, "", {}};
  return {watcher.entity, held.product, mark->price, mark->source, mark->at, mark->rate};
}

// Returns the input that notifies the entities whose bounds are breached: the marks, then one PriceReached per entity.
std::vector<Message> PriceWatches::reached(const std::function<bool(const EntityRef&)>& stopped) {
  std::vector<Message> input;
  // A stopped entity stays on the list, because it may resume with the same bounds at the same price.
  const auto running_end = std::partition(breached_watchers_.begin(), breached_watchers_.end(),
                                          [&](std::uint32_t index) { return !stopped(watchers_[index].entity); });
  if (running_end == breached_watchers_.begin()) return input;
  std::sort(breached_watchers_.begin(), running_end,
            [this](std::uint32_t a, std::uint32_t b) { return watchers_[a].entity < watchers_[b].entity; });
  const std::size_t count = std::min(static_cast<std::size_t>(running_end - breached_watchers_.begin()), told_max);
  std::map<ProductId, const MarkCaptured*> marks;
  std::vector<Message> notified;
  for (std::size_t i = 0; i < count; ++i) {
    Watcher& watcher = watchers_[breached_watchers_[i]];
    watcher.breached = false;
    evaluate_at_next_price(watcher);  // its bounds may stay the same if another entity handles the price
    // The treasury values an investor at its own prices, which the fills of other investors change too. So it also needs the
    // marks that the investor already knows. The notification itself carries only one price.
    const bool needs_all_marks = watcher.entity.kind == EntityKind::investor && watcher.watch.held.size() > 1;
    // The notification names the first holding whose price moved, so that it does not depend on the order of evaluation.
    const Watched* trigger = nullptr;
    for (const Watched& held : watcher.watch.held) {
      const MarkCaptured* mark = mark_of(held);
      const bool has_moved = moved_between(held, nullptr, mark);
      if (has_moved || (mark && needs_all_marks)) marks[held.product] = mark;
      if (has_moved && !trigger) trigger = &held;
    }
    notified.emplace_back(notification_for(watcher, trigger ? *trigger : watcher.watch.held.front()));
  }
  breached_watchers_.erase(breached_watchers_.begin(), breached_watchers_.begin() + static_cast<std::ptrdiff_t>(count));
  for (const auto& [product, mark] : marks) input.emplace_back(*mark);
  add_marks(input);
  std::move(notified.begin(), notified.end(), std::back_inserter(input));
  return input;
}

void PriceWatches::add_current_prices(const EntityRef& entity, std::vector<Message>& out) const {
  const std::uint32_t number = watcher_numbers_.at(static_cast<std::size_t>(entity.kind)).value_or_default(entity.key);
  if (number == 0) return;
  const Watcher& watcher = watchers_[number - 1];
  for (const Watched& held : watcher.watch.held)
    if (PriceReached present = notification_for(watcher, held); present.at != Time{}) out.emplace_back(std::move(present));
}

// Adds the prices that `input` needs to `market_data`, the market data that is recorded with it.
void PriceWatches::complete(const Message& input, std::vector<Message>& market_data) {
  if (!splits_.empty())
    for (Message& fact : market_data) {
      if (auto* mark = get_if<MarkCaptured>(&fact)) adjust_for_split(*mark);
      if (auto* mid = get_if<MidPriceCaptured>(&fact)) adjust_for_split(*mid);
    }
  if (const auto* release = get_if<ReleaseCapital>(&input))
    add_current_prices({EntityKind::subscription, release->subscription.symbol()}, market_data);
  const auto is_mark = [](const Message& message) { return std::holds_alternative<MarkCaptured>(message); };
  if (std::holds_alternative<DepositFunds>(input) || std::any_of(market_data.begin(), market_data.end(), is_mark))
    add_marks(market_data);
}

void PriceWatches::add_marks(std::vector<Message>& market_data) {
  for (const std::uint32_t recipient : mark_recipients_) add_marks(watchers_[recipient], market_data);
}

void PriceWatches::add_marks(const Watcher& recipient, std::vector<Message>& market_data) {
  ++price_epoch_;
  boost::container::small_flat_map<ProductId, const MarkCaptured*, 4> input_marks;
  for (const Message& message : market_data)
    if (const auto* mark = get_if<MarkCaptured>(&message)) input_marks[mark->product] = mark;
  const auto input_mark = [&](const Watched& held) -> const MarkCaptured* {
    const auto mark = input_marks.find(held.product);
    return mark == input_marks.end() ? nullptr : mark->second;
  };
  // Returns the holding's newest mark if the input lacks it. A mark captured with the input may be newer than any seen here.
  const auto undelivered = [&](const Watched& held) -> const MarkCaptured* {
    const MarkCaptured *newest = mark_of(held), *captured = input_mark(held);
    return newest && (!captured || captured->at < newest->at) ? newest : nullptr;
  };
  for (const HoldingLocation& location : recipient.locations) refresh_mark(products_[location.product]);
  if (std::ranges::none_of(recipient.watch.held, undelivered)) return;
  bool within_tolerance = false;
  try {
    Money marked_value, mark_error;
    for (const Watched& held : recipient.watch.held) {
      const Money valuation = value_with(held, input_mark(held)).net;
      marked_value += valuation;
      if (const MarkCaptured* mark = undelivered(held)) mark_error += value_with(held, mark).net - valuation;
    }
    within_tolerance = abs(mark_error) <= *recipient.watch.stale_most &&
                       (mark_error == Money{} || is_within_watch_bounds(recipient.watch, {marked_value, {}}));
  } catch (const DecimalError&) {  // on overflow, deliver every mark that moved
  }
  if (within_tolerance) return;
  std::vector<MarkCaptured> missing_marks;
  for (const Watched& held : recipient.watch.held)
    if (const MarkCaptured* mark = undelivered(held); mark && moved_between(held, input_mark(held), mark))
      missing_marks.push_back(*mark);
  for (MarkCaptured& mark : missing_marks) market_data.emplace_back(std::move(mark));
}

}  // namespace tally
