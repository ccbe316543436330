#include "actors/host/backtest/account_pair.hpp"

#include <algorithm>

#include "actors/host/backtest/fast_path/coverage.hpp"
#include "actors/host/backtest/time_step.hpp"
#include "actors/host/shard/effect_gate.hpp"
#include "actors/programs.hpp"
#include "actors/simulated_exchange/liquidation.hpp"
#include "actors/simulated_exchange/simulated_exchange.hpp"
#include "messages/order_obstacle.hpp"

namespace tally::backtest {

AccountPair::AccountPair(Symbol account, Symbol venue, Hooks hooks)
    : account_name_(account), venue_name_(venue), hooks_(std::move(hooks)),
      account_(account_program(), account, [this](const Entry& entry) { appended(false, entry); }),
      venue_(venue_program(), venue, [this](const Entry& entry) { appended(true, entry); }) {
  exchange_ = &venue_.state<SimulatedExchange>(venue.text());
  const auto newest = [this](ProductId product) { return newest_mark(product); };
  account_.watch_prices(newest);
  if (hooks_.liquidation) solvency_.emplace(*hooks_.liquidation, newest);
}

MarkCaptured AccountPair::mark_of(const BarObserved& bar) const {
  return {bar.product, bar.close, hooks_.price_source, bar.closed_at, {},
          hooks_.rate_of ? hooks_.rate_of(bar.product) : std::nullopt};
}

void AccountPair::see(std::span<const BarObserved* const> bars, Time now) {
  if (way_ && !way_->tell(now, true)) by_entities();
  holds_prices_ = false;
  if (way_) return;
  marks_.clear();
  skipped_openings_.clear();
  for (const BarObserved* bar : bars)
    if (!is_idle(bar->product)) marks_.push_back(mark_of(*bar));
  account_.watches().see(marks_);
  if (solvency_) solvency_->watches().see(marks_);
  tell_reached(now);
  deliver(now);
}

bool AccountPair::awaits_prices() {
  if (way_) return way_->account().awaits_prices();
  return account_.watches().any() || (solvency_ && solvency_->watches().any());
}

PriceWatches::Quiet AccountPair::quiet(std::size_t series) {
  if (way_) return way_->account().quiet(series);
  const ProductId product = hooks_.products[series];
  PriceWatches::Quiet quiet = account_.watches().quiet(product);
  if (!solvency_) return quiet;
  const PriceWatches::Quiet paid = solvency_->watches().quiet(product);
  return {std::max(quiet.from, paid.from), std::min(quiet.to, paid.to)};
}

PriceWatches::Quiet AccountPair::solvent(std::size_t series) {
  if (way_) return way_->account().solvent(series);
  return solvency_ ? solvency_->watches().quiet(hooks_.products[series]) : PriceWatches::Quiet{};
}

std::uint64_t AccountPair::quiet_changes() {
  const std::uint64_t changes =
      way_ ? way_->account().changes() : account_.watches().changes() + (solvency_ ? solvency_->watches().changes() : 0);
  return (ways_ << 40) + changes;
}

void AccountPair::call_in(Time now) {
  if (!way_ && !holds_prices_ && solvency_ && solvency_->lost()) liquidate(now, now);
}

void AccountPair::call_in_within_bars(Time now) {
  if (!solvency_ || (way_ && way_->stays_solvent(now))) return;
  by_entities(now);
  if (const auto at = solvency_->lost_within(now, hooks_.last_bar)) liquidate(*at, now);
}

// Closes all positions at the prices of `at`. The account receives the facts first, so that it does not replace cancelled orders.
void AccountPair::liquidate(Time at, Time now) {
  const Time next_second = at + (ns_per_s - at.ns % ns_per_s) % ns_per_s;  // the path within a bar is only assumed
  const Time reported_at = std::min(std::max(next_second, solvency_->last_fill()), now);
  std::vector<VenueFactReported> facts;
  for (const auto& [product, market] : exchange_->markets) {
    const BarObserved* bar = hooks_.last_bar(product);
    if (!bar) continue;
    const matching::Point point{reported_at, solvency_->price_at(*bar, at)};
    if (auto fact = liquidation_of(*exchange_, AccountId(account_name_.text()), *bar, quotes_of(*bar), point))
      facts.push_back(std::move(*fact));
  }
  for (const VenueFactReported& fact : facts) hops_.emplace_back(false, fact);
  for (VenueFactReported& fact : facts) venue_.submit(std::move(fact), now);
  deliver(now);
  if (hooks_.liquidated) hooks_.liquidated(now);
}

// As a node does it: after each cascade, before the next input.
void AccountPair::tell_reached(Time now) {
  if (recalls_ || holds_prices_ || !account_.watches().any_reached()) return;
  for (std::vector<Message> reached; !(reached = account_.reached()).empty();) account_.submit(reached, now, "prices");
}

void AccountPair::to_account(std::span<Message> messages, Time now, const char* producer) {
  account_.submit(messages, now, producer);
  tell_reached(now);
}

void AccountPair::submit(Message message, Time now, const char* producer) {
  by_entities(now);
  input_.clear();
  hooks_.capture(message, input_);
  if (trusted_at_ != now || !std::holds_alternative<DeadlineReached>(message)) account_.watches().complete(message, input_);
  input_.push_back(std::move(message));
  to_account(input_, now, producer);
  deliver(now);
}

void AccountPair::submit_prices(std::vector<Message> marks, Time now) {
  by_entities(now);
  account_.watches().complete(Message(), marks);  // converts those from before a stock split
  to_account(marks, now, "prices");
  deliver(now);
}

void AccountPair::configure_venue(Message message, Time now) {
  by_entities(now);
  venue_.submit(std::move(message), now);
}

void AccountPair::show(const BarObserved& bar, std::size_t series) {
  if (way_ && fast_path::covers(bar) && way_->trade(series, bar)) {
    if (!holds_prices_ && !way_->tell(bar.closed_at, true)) by_entities(bar.closed_at);
    return;
  }
  show(bar);
}

void AccountPair::show(const BarObserved& bar) {
  by_entities(bar.closed_at);
  bar_to_venue(bar, quotes_of(bar));
  deliver(bar.closed_at);
}

void AccountPair::bar_to_venue(const BarObserved& bar, const BarQuoted* quotes) {
  if (!quotes) return void(venue_.submit(Message(bar), bar.closed_at));
  std::vector<Message> input = venue_input({&bar, 1}, {quotes, 1}, BarEdge::closed);
  venue_.submit(std::span<Message>(input), bar.closed_at, "");
}

bool AccountPair::wants_opening() {
  if (way_ || holds_prices_) return false;
  return tally::wants_opening(account_) ||
         std::ranges::any_of(account_.core().state().deadlines, [this](const Deadline& one) { return waits_for_open(one); });
}

void AccountPair::retry_at_open(ProductId product, Time now) {
  if (awaiting_open_.erase(product) != 0) submit(EntriesUnblocked{product, 0}, now, "bars");
}

bool AccountPair::fills_at_open(ProductId product) const {
  return !exchange_->book(product) && backtest::fills_at_open(exchange_->settings->fills);
}

void AccountPair::open(const BarObserved& bar, const BarQuoted* quotes, Time now) {
  const Opening opening{bar, quotes ? std::optional(*quotes) : std::nullopt};
  open_products_.push_back(bar.product);
  if (is_idle(bar.product)) return skipped_openings_.push_back(opening);
  open_at_venue(opening, now);
  deliver(now);
}

void AccountPair::open_at_venue(const Opening& opening, Time now) {
  const auto quotes = opening.quotes ? std::span(&*opening.quotes, 1) : std::span<const BarQuoted>();
  venue_.submit(venue_input({&opening.bar, 1}, quotes, BarEdge::opened), now, "");
}

// A product may become active while its bar is open.
void AccountPair::open_if_skipped(ProductId product, Time now) {
  const auto skipped = std::ranges::find(skipped_openings_, product, [](const Opening& one) { return one.bar.product; });
  if (skipped == skipped_openings_.end()) return;
  open_at_venue(*skipped, now);
  skipped_openings_.erase(skipped);
}

const BarQuoted* AccountPair::quotes_of(const BarObserved& bar) const {
  if (!hooks_.newest || hooks_.newest->quotes.empty()) return nullptr;
  const auto series = std::ranges::find(hooks_.products, bar.product) - hooks_.products.begin();
  const BarQuoted* quotes = hooks_.newest->quotes_of(static_cast<std::size_t>(series));
  return quotes && quotes->closed_at == bar.closed_at ? quotes : nullptr;
}

void AccountPair::show(Message said, Time now) {
  by_entities(now);
  venue_.submit(std::move(said), now);
  deliver(now);
}

Time AccountPair::next_deadline_at() const {
  constexpr Time never{INT64_MAX};
  if (way_) return way_->account().next_deadline() == Time{} ? never : way_->account().next_deadline();
  const Deadline* next = first_deadline();
  return next ? next->at : never;
}

std::optional<Deadline> AccountPair::next_deadline() const {
  if (way_ && way_->account().next_deadline() == Time{}) return std::nullopt;
  if (way_) return way_->deadline_of(way_->account().next_is_day(), way_->account().next_deadline());
  const Deadline* first = first_deadline();
  return first ? std::optional(*first) : std::nullopt;
}

const Deadline* AccountPair::first_deadline() const {
  const std::set<Deadline>& all = account_.core().state().deadlines;
  // A liquidated position is a drift that nobody resolves here, so an exit would be retried every minute until the run ends.
  const auto is_futile = [liquidated = solvency_ && solvency_->liquidated()](const Deadline& deadline) {
    return liquidated && deadline.target.kind == EntityKind::subscription && deadline.name.starts_with("flat:");
  };
  const auto first =
      std::ranges::find_if(all, [&](const Deadline& deadline) { return !is_futile(deadline) && !waits_for_bar(deadline); });
  const Deadline* of_account = first == all.end() ? nullptr : &*first;
  const std::set<Deadline>& of_venue = venue_.core().state().deadlines;
  if (exchange_->books.empty() || of_venue.empty()) return of_account;
  return of_account && of_account->at <= of_venue.begin()->at ? of_account : &*of_venue.begin();
}

bool AccountPair::waits_for_open(const Deadline& deadline) const {
  if (!is_mid_check(deadline)) return false;
  const ProductId product(deadline.target.key);
  return fills_at_open(product) && !std::ranges::contains(open_products_, product);
}

bool AccountPair::waits_for_bar(const Deadline& deadline) const {
  if (!is_entry_timeout(deadline)) return waits_for_open(deadline);
  const ProductId product(deadline.target.key);
  if (!needs_bars(product)) return false;
  const std::optional<BarObserved>& bar = exchange_->market(product)->bar;
  return !bar || bar->closed_at < deadline.at;
}

bool AccountPair::take_deadline_in_fast_path(Time now) {
  if (!way_ || !way_->deadline(holds_prices_)) return false;
  if (!holds_prices_ && !way_->tell(now, false)) by_entities(now);
  return true;
}

void AccountPair::take_next_deadline(Time now) {
  if (!take_deadline_in_fast_path(now)) take(*next_deadline(), now);
}

void AccountPair::take(const Deadline& deadline, Time now) {
  if (take_deadline_in_fast_path(now)) return;
  by_entities(now);
  Message reached(DeadlineReached{deadline.target, deadline.name, deadline.at});
  if (deadline.target.kind == EntityKind::simulated_exchange) return show(std::move(reached), now);
  submit(std::move(reached), now, "timer");
}

bool AccountPair::needs_bars() const {
  if (way_) return way_->account().waits_for_bars();
  if (active_) return std::ranges::any_of(active_->all(), [this](ProductId product) { return needs_bars(product); });
  for (const auto& [product, market] : exchange_->markets)
    if (!market.working.empty() && !exchange_->book(product)) return true;
  return false;
}

bool AccountPair::needs_bars(std::size_t series) const {
  return way_ ? way_->account().places()[series].order.has_value() : needs_bars(hooks_.products[series]);
}

bool AccountPair::needs_bars(ProductId product) const { return !is_idle(product) && tally::needs_bars(*exchange_, product); }

void AccountPair::appended(bool by_venue, const Entry& entry) {
  if (!recalls_) hooks_.sink(by_venue ? venue_name_ : account_name_, entry);
  for (const Event& event : entry.events) {
    same_close_.take(event.body);
    const auto* deferred = get_if<EntryDeferred>(&event.body);
    if (deferred && deferred->obstacle.text() == order_obstacle::market_closed) awaiting_open_.insert(deferred->product);
  }
  for (const Event& event : entry.events)
    if (const Port port = port_of(event); port != Port::none) hops_.emplace_back(port == Port::venue, event.body);
  if (!by_venue && solvency_)
    for (const Event& event : entry.events) solvency_->hear(event);
  if (!by_venue && active_)
    for (const Event& event : entry.events) active_->take(event);
}

void AccountPair::deliver(Time now) {
  while (hops_taken_ < hops_.size()) {
    Hop hop = std::move(hops_[hops_taken_++]);
    if (hop.to_venue) to_venue(std::move(hop.message), now);
    else to_account({&hop.message, 1}, now, "venue");
  }
  hops_.clear();
  hops_taken_ = 0;
}

// As a node's link does it: what the venue's shard commits is released before its inlet answers that it took the order, so the
// account hears what the venue says of it first.
void AccountPair::to_venue(Message message, Time now) {
  const auto* command = get_if<OrderCommanded>(&message);
  std::optional<OrderSendReported> sent;
  if (command) {
    open_if_skipped(command->batch.product, now);
    if (exchange_->settings && exchange_->settings->fills == FillModel::same_close) show_last_bar(command->batch.product);
    sent = OrderSendReported{command->order, SendOutcome::sent, ""};
  }
  const bool is_stop = command && command->batch.kind == BatchKind::stop;  // it may meet the closed bar, too
  if (is_stop || (exchange_->settings && exchange_->settings->fills == FillModel::same_close)) same_close_.delay(message);
  venue_.submit(std::move(message), now);
  if (sent) hops_.emplace_back(false, std::move(*sent));
}

// Only an order that trades at a close that was already seen needs a bar that nobody waited for.
void AccountPair::show_last_bar(ProductId product) {
  const BarObserved* bar = hooks_.last_bar(product);
  const VenueMarket* market = exchange_->market(product);
  if (bar && market && (!market->bar || market->bar->closed_at < bar->closed_at)) bar_to_venue(*bar, quotes_of(*bar));
}

}  // namespace tally::backtest
