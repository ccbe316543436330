#include "node/core/market_view.hpp"

#include <algorithm>

#include "actors/rules/epoch.hpp"
#include "actors/host/live/process_clock.hpp"
#include "market/boundary/possible.hpp"
#include "market/market_data/book_hash.hpp"

namespace tally {
namespace {

// A price of midnight is the last one of the day that ends.
std::int64_t day_of(Time at) { return utc_day_number(at + -1); }

constexpr Time end_of_time{INT64_MAX};
constexpr std::size_t closures_kept = 16;

// A price that a wrong clock has stamped must not keep the later ones out.
bool is_superseded(Time at, Time known) {
  if (at >= known || (is_after_hours_stamp(known) && known - at <= ns_per_s)) return false;  // the close replaces that quote
  const Time now = latest_possible_time();
  return !boundary::is_future(known, now) || boundary::is_future(at, now);
}

template <class M>
concept UserCommand = (M::about.speaker == Speaker::person);

template <class M>
NeededPrices prices_declared_by(const M&) {
  return {};
}

// A compiler error here means that the command does not declare `needs` beside its About, or lacks the field that they refer to.
template <UserCommand M>
NeededPrices prices_declared_by([[maybe_unused]] const M& command) {
  NeededPrices needed{M::needs};
  if constexpr (std::same_as<M, AdvanceTransfer>)
    needed.investor = command.prices_for;
  else if constexpr (M::needs.prices == PriceScope::investor)
    needed.investor = command.investor;
  else if constexpr (M::needs.prices == PriceScope::product && !std::same_as<M, EnterLate> && !std::same_as<M, ConvertCash>)
    needed.product = command.product;
  return needed;
}

}  // namespace

Price exchange_rate_of(Price quote, bool inverted) {
  if (!inverted) return quote;
  constexpr std::int64_t one_squared = Price::whole(1).units() * Price::whole(1).units();
  return Price::from_units((one_squared + quote.units() / 2) / quote.units());
}

NeededPrices needed_prices(const Message& input) {
  return visit_message([](const auto& message) { return prices_declared_by(message); }, input);
}

void MarketView::define(const ProductDefined& product) {
  std::lock_guard lock(mutex_);
  if (!product.base_currency.empty()) pairs_.insert(product.product);
  if (!product.rate_product.empty())
    rates_[product.product] = {product.rate_product, product.rate_inverted, product.conversion_pair};
}

void MarketView::expect_fees() {
  std::lock_guard lock(mutex_);
  expects_fees_ = true;
}

MarketView::Seen& MarketView::find_or_add(ProductId product) {
  const auto [it, is_new] = seen_.try_emplace(product);
  if (is_new) products_.insert(std::ranges::lower_bound(products_, product), product);
  return it->second;
}

void MarketView::set(const MarkCaptured& mark) {
  std::lock_guard lock(mutex_);
  Seen& seen = find_or_add(mark.product);
  if (seen.mark && is_superseded(mark.at, seen.mark->at)) return;
  if (seen.mark && day_of(seen.mark->at) < day_of(mark.at)) seen.of_day_before = seen.mark;
  if (seen.mark && seen.mark->at < mark.at) seen.previous = std::move(seen.mark);
  seen.mark = mark;
  seen.mark->asked_by.reset();
}

void MarketView::set(const MidPriceCaptured& top) {
  std::lock_guard lock(mutex_);
  auto& known = find_or_add(top.product).top;
  if (!known || !is_superseded(top.at, known->at)) known = top;
}

void MarketView::show(const BarObserved& bar, Price half_spread, const std::string& source) {
  set(MarkCaptured{bar.product, bar.close, source, bar.closed_at, {}});
  MidPriceCaptured top;
  top.product = bar.product;
  top.state = half_spread == Price{} ? BookState::locked : BookState::two_sided;
  top.bid = bar.close - half_spread;
  top.ask = bar.close + half_spread;
  top.mid = bar.close;
  top.source = source;
  top.book_hash = book_hash_of(top.bid, top.ask);
  top.at = bar.closed_at;
  std::lock_guard lock(mutex_);
  Seen& seen = find_or_add(bar.product);
  if (!seen.top || !is_superseded(top.at, seen.top->at)) seen.top = std::move(top);
  if (newest_of(seen.last_bar.closed_at, bar.closed_at) == bar.closed_at)
    seen.last_bar = {bar.closed_at, bar.closed_at - bar.opened_at};
}

void MarketView::set(const MarketHoursReported& hours) {
  std::lock_guard lock(mutex_);
  auto& closures = find_or_add(hours.product).closures;
  std::erase_if(closures, [&](const MarketClosure& known) { return known.opens_at > hours.closure.closed_at; });
  if (closures.size() == closures_kept) closures.erase(closures.begin());
  closures.push_back(hours.closure);
}

std::vector<MarketClosure> MarketView::closures(ProductId product) const {
  std::lock_guard lock(mutex_);
  const auto it = seen_.find(product);
  return it == seen_.end() ? std::vector<MarketClosure>() : it->second.closures;
}

LastBar MarketView::last_bar(ProductId product) const {
  std::lock_guard lock(mutex_);
  const auto it = seen_.find(product);
  return it == seen_.end() ? LastBar{} : it->second.last_bar;
}

std::optional<MarkCaptured> MarketView::mark(ProductId product) const {
  std::lock_guard lock(mutex_);
  const auto it = seen_.find(product);
  if (it == seen_.end() || !it->second.mark) return std::nullopt;
  return with_rate(*it->second.mark, end_of_time);
}

std::vector<MarkCaptured> MarketView::marks() const {
  std::lock_guard lock(mutex_);
  std::vector<MarkCaptured> all;
  for (const ProductId product : products_)
    if (const auto& mark = seen_.at(product).mark) all.push_back(with_rate(*mark, end_of_time));
  return all;
}

std::optional<MidPriceCaptured> MarketView::top(ProductId product) const {
  std::lock_guard lock(mutex_);
  const auto it = seen_.find(product);
  return it == seen_.end() ? std::nullopt : it->second.top;
}

std::optional<ExchangeRate> MarketView::rate(ProductId product) const {
  std::lock_guard lock(mutex_);
  return rate_as_of(product, end_of_time);
}

void MarketView::attach_rates(std::vector<MarkCaptured>& marks) const {
  std::lock_guard lock(mutex_);
  if (rates_.empty()) return;
  std::set<ProductId> moved;
  for (MarkCaptured& mark : marks) {
    moved.insert(mark.product);
    mark = with_rate(std::move(mark), end_of_time);
  }
  for (const auto& [product, source] : rates_)
    if (moved.contains(source.product) && !moved.contains(product))
      if (const MarkCaptured* mark = mark_as_of(product, end_of_time)) marks.push_back(with_rate(*mark, end_of_time));
}

// The newest one that is not later than `at`. If all are later, the oldest one that is still known.
const MarkCaptured* MarketView::mark_as_of(ProductId product, Time at) const {
  const auto it = seen_.find(product);
  if (it == seen_.end()) return nullptr;
  const MarkCaptured* found = nullptr;
  for (const auto* mark : {&it->second.mark, &it->second.previous, &it->second.of_day_before})
    if (*mark && (!found || found->at > at)) found = &**mark;
  return found;
}

// After a restart, the rate that was recorded with the product's last mark may be the only one.
std::optional<ExchangeRate> MarketView::rate_as_of(ProductId product, Time at) const {
  const auto source = rates_.find(product);
  if (source == rates_.end()) return std::nullopt;
  const MarkCaptured* own = mark_as_of(product, at);
  const MarkCaptured* quote = mark_as_of(source->second.product, at);
  auto recorded = own ? own->rate : std::nullopt;
  if (!quote || quote->price <= Price{} || (recorded && recorded->at > quote->at)) return recorded;
  return ExchangeRate{exchange_rate_of(quote->price, source->second.inverted), quote->source, quote->at};
}

MarkCaptured MarketView::with_rate(MarkCaptured mark, Time at) const {
  if (!rates_.empty()) mark.rate = rate_as_of(mark.product, at);
  return mark;
}

template <class Visit>
void MarketView::for_each_seen(Selection only, Visit visit) const {
  for (const ProductId product : only ? *only : products_)
    if (const auto it = seen_.find(product); it != seen_.end()) visit(product, it->second);
}

void MarketView::capture(const Message& input, std::vector<Message>& captured) const {
  capture_selected(input, nullptr, captured);
}

void MarketView::capture_only(const Message& input, const std::vector<ProductId>& products,
                              std::vector<Message>& captured) const {
  capture_selected(input, &products, captured);
}

void MarketView::capture_selected(const Message& input, Selection only, std::vector<Message>& captured) const {
  std::lock_guard lock(mutex_);
  if (const auto* deadline = get_if<DeadlineReached>(&input)) return capture_at_deadline(*deadline, only, captured);
  if (const auto* trade = get_if<TradeReported>(&input); trade && !trade->fee_product.empty())
    return capture_marks({}, only, captured);

  // These two need prices only in some cases.
  if (std::holds_alternative<ReleaseCapital>(input) && !expects_fees_) return;
  if (const auto* change = get_if<ChangeSubscription>(&input)) {
    if (change->loss_limit) capture_marks(change->investor, only, captured);
    return;
  }
  // These two name a subscription instead of their product.
  if (std::holds_alternative<EnterLate>(input))
    return for_each_seen(only, [&](ProductId product, const Seen&) { capture_one(product, captured); });
  if (std::holds_alternative<ConvertCash>(input)) {
    for (const ProductId pair : pairs_) capture_one(pair, captured);
    return;
  }

  const auto [needs, named_product, investor] = needed_prices(input);
  if (needs.prices == PriceScope::none) return;
  if (needs.prices == PriceScope::product) return capture_for_entry(named_product, captured);
  if (!investor.empty()) return capture_for_investor(investor, only, captured);
  capture_marks({}, only, captured);
}

void MarketView::capture_at_deadline(const DeadlineReached& deadline, Selection only, std::vector<Message>& captured) const {
  const EntityRef& target = deadline.target;
  if (target.kind == EntityKind::signal) capture_for_entry(ProductId(target.key), captured);
  if (target.kind == EntityKind::netting_book) capture_one(ProductId(target.key), captured);
  if (target.kind == EntityKind::risk_authority) capture_marks_of_day(deadline.at, only, captured);
  if (target.kind == EntityKind::investor) capture_for_investor(InvestorId(target.key), only, captured);
  if (target.kind == EntityKind::subscription)
    for_each_seen(only, [&](ProductId product, const Seen&) { capture_one(product, captured); });
  if (target.kind == EntityKind::treasury)
    for_each_seen(only, [&](ProductId product, const Seen&) {
      if (const MarkCaptured* mark = mark_as_of(product, deadline.at)) captured.emplace_back(with_rate(*mark, deadline.at));
    });
}

void MarketView::capture_for_entry(ProductId product, std::vector<Message>& captured) const {
  if (const auto source = rates_.find(product); source != rates_.end()) capture_one(source->second.pair, captured);
  capture_one(product, captured);
}

void MarketView::capture_for_investor(InvestorId investor, Selection only, std::vector<Message>& captured) const {
  capture_marks(investor, only, captured);
  for (const ProductId pair : pairs_)
    if (const auto it = seen_.find(pair); it != seen_.end() && it->second.top) captured.emplace_back(*it->second.top);
}

void MarketView::capture_one(ProductId product, std::vector<Message>& captured) const {
  const auto it = seen_.find(product);
  if (it == seen_.end()) return;
  if (it->second.mark) captured.emplace_back(with_rate(*it->second.mark, end_of_time));
  if (it->second.top) captured.emplace_back(*it->second.top);
}

void MarketView::capture_marks(const std::optional<InvestorId>& asked_by, Selection only, std::vector<Message>& captured) const {
  for_each_seen(only, [&](ProductId, const Seen& seen) {
    if (!seen.mark) return;
    MarkCaptured mark = with_rate(*seen.mark, end_of_time);
    mark.asked_by = asked_by;
    captured.emplace_back(std::move(mark));
  });
}

// On a clock of bars a deadline is heard of with the first bar after it: where a market was closed, with one of the next day.
void MarketView::capture_marks_of_day(Time at, Selection only, std::vector<Message>& captured) const {
  for_each_seen(only, [&](ProductId, const Seen& seen) {
    const bool over = seen.mark && day_of(at) < day_of(seen.mark->at);
    if (const auto& mark = over ? seen.of_day_before : seen.mark) captured.emplace_back(with_rate(*mark, over ? at : end_of_time));
  });
}

}  // namespace tally
