// Processes each bar of an account on a simulated venue in the same order as a backtest:
// 1. Advance the clock through the deadlines before the bar's close.
// 2. Defer prices and timers while the venue matches orders.
// 3. Release the timers and prices, and then the corporate actions that are due at the close.
#include "node/account/time_steps.hpp"

#include <boost/json.hpp>
#include <ranges>

#include "actors/host/backtest/time_step.hpp"
#include "actors/investor/groups.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "messages/json_codec.hpp"

namespace tally {
namespace {

// Limits how often the simulated clock stops for retry timers within one bar. Retries can be due every minute of a daily bar, and
// each stop costs a disk sync. Further retries fire at the close.
constexpr int retry_stops_max = 128;

// Timers that only supervise the venue do not affect trades. The clock does not stop for them, and they fire once it has passed
// them.
bool stops_clock(const Deadline& deadline, int stops) {
  const EntityKind kind = deadline.target.kind;
  if (kind == EntityKind::reconciliation || kind == EntityKind::broker_session) return false;
  return stops < retry_stops_max || kind == EntityKind::netting_book || kind == EntityKind::investor ||
         kind == EntityKind::treasury;
}

// The part of a running investor's state that awaits_open() reads.
Investor::State slots_of_investor(Node& node, Symbol account, Symbol investor) {
  Investor::State state;
  boost::json::value state_json;
  try {
    state_json = node.state_of(account, {Investor::kind, investor});
  } catch (const std::future_error&) {  // the shard is restarting
    return state;
  }
  if (!state_json.is_object()) return state;
  for (const auto& [name, group] : state_json.at("groups").as_object())
    json_codec::read(group, JsonPath(), state.groups[GroupId(std::string_view(name))]);
  for (const auto& [name, holding] : state_json.at("holdings").as_object())
    json_codec::read(holding, JsonPath(), state.holdings[SubscriptionId(std::string_view(name))]);
  return state;
}

}  // namespace

std::optional<Time> TimeSteps::advance_to_bars(std::span<const BarObserved> bars) {
  if (bars.empty() || phase_ == Phase::matching) return std::nullopt;
  const std::optional<Time> open_time =
      advance_through_deadlines(bars.front().closed_at, phase_ == Phase::idle ? bars : bars.first(0));
  if (!open_time) return std::nullopt;
  set_phase(Phase::opening);
  {
    const std::lock_guard lock(mutex_);
    open_products_ = bars | std::views::transform(&BarObserved::product) | std::ranges::to<std::set>();
  }
  node_.hold_prices(account_);
  node_.time().set(*open_time);
  for (const BarObserved& bar : bars) ports_.set_price(backtest::opening_price(bar, *open_time));
  settle();
  return open_time;
}

// Advances the clock through the deadlines before `close_time`. If the venue must first trade at the open of `unopened_bars`,
// stops early and returns that time.
std::optional<Time> TimeSteps::advance_through_deadlines(Time close_time, std::span<const BarObserved> unopened_bars) {
  TimeAuthority& time = node_.time();
  const bool had_bars = time.now().ns >= ns_per_day;  // otherwise the clock jumps to the first one
  if (time.mode() == TimeAuthority::Mode::live || !had_bars || close_time <= time.now()) return std::nullopt;
  moves_clock_ = true;
  settle();
  if (phase_ == Phase::idle)
    ports_.settle_strategies();
  else
    set_phase(Phase::open);
  const auto state_of = [this](Symbol investor) { return slots_of_investor(node_, account_, investor); };
  for (int stops = 0; !stopping_; ++stops) {
    fire_due_deadlines();
    const Time now = time.now();
    const std::vector<Deadline> deadlines = node_.deadlines(account_);
    const auto next = std::ranges::find_if(deadlines, [&](const Deadline& deadline) {
      return deadline.at > now && stops_clock(deadline, stops) && !postpones(deadline);
    });
    const std::optional<Time> period_end = period_end_before(unopened_bars);
    const Time stop = std::min(next == deadlines.end() ? close_time : next->at, period_end.value_or(close_time));
    const std::optional<Time> open_time = backtest::opening_time(unopened_bars, now);
    const bool has_cross = std::ranges::any_of(deadlines, [this](const Deadline& one) { return waits_for_open(one); });
    if (open_time && *open_time < stop && (has_cross || wants_opening(deadlines, state_of))) return open_time;
    if (stop >= close_time) break;
    if (stop == period_end)
      close_periods(stop);
    else
      time.set(stop);
  }
  return std::nullopt;
}

// A bar belongs to the week or month that contains its midpoint.
std::optional<Time> TimeSteps::period_end_before(std::span<const BarObserved> bars) const {
  const std::optional<Time> end = bars.empty() ? std::nullopt : ports_.next_period_end();
  const auto is_later = [&](const BarObserved& bar) { return end <= bar.opened_at + (bar.closed_at - bar.opened_at) / 2; };
  return end >= node_.time().now() && std::ranges::all_of(bars, is_later) ? end : std::nullopt;
}

void TimeSteps::close_periods(Time end) {
  actions_deferred_at_ = end.ns;
  node_.time().set(end);
  fire_due_deadlines();
  ports_.close_periods(end);
  release_corporate_actions();
}

// Releases the corporate actions that were deferred at this instant. Signals come first, because they are based on the closed
// bar's pre-split prices.
void TimeSteps::release_corporate_actions() {
  const bool is_due = has_deferred_action_;
  if (is_due) {
    ports_.settle_strategies();
    settle();
  }
  actions_deferred_at_ = INT64_MIN;
  has_deferred_action_ = false;
  if (is_due) fire_due_deadlines();
}

void TimeSteps::begin_matching(std::span<const BarObserved> bars) {
  node_.hold_prices(account_);
  settle();
  set_phase(Phase::matching);
  if (!bars.empty()) actions_deferred_at_ = bars.front().closed_at.ns;
  const std::lock_guard lock(mutex_);
  for (const BarObserved& bar : bars) matched_through_[bar.product] = std::max(matched_through_[bar.product], bar.closed_at);
}

void TimeSteps::finish_step() {
  if (phase_ == Phase::idle) return;
  settle();
  {
    const std::lock_guard lock(mutex_);
    std::vector<MarkCaptured> marks;
    for (auto& [product, mark] : std::exchange(held_marks_, {})) marks.push_back(std::move(mark));
    phase_ = Phase::closing;
    node_.see_prices(account_, std::move(marks));
  }
  settle();
  set_phase(Phase::idle);
  release_corporate_actions();
}

void TimeSteps::publish(std::vector<MarkCaptured> marks) {
  const std::lock_guard lock(mutex_);
  if (phase_ == Phase::idle || phase_ == Phase::closing) return node_.see_prices(account_, std::move(marks));
  for (const MarkCaptured& mark : marks) held_marks_[mark.product] = mark;
}

bool TimeSteps::waits_for_open(const Deadline& deadline) const {
  if (!crosses_at_open() || !backtest::is_mid_check(deadline)) return false;
  const std::lock_guard lock(mutex_);
  return phase_ != Phase::open || !open_products_.contains(ProductId(deadline.target.key));
}

bool TimeSteps::postpones(const Deadline& deadline) const {
  if (phase_ == Phase::opening || phase_ == Phase::matching || waits_for_open(deadline)) return true;
  if (deadline.at.ns == actions_deferred_at_ && deadline.target.kind == EntityKind::treasury &&
      deadline.name.starts_with(treasury_deadline::fact))
    return has_deferred_action_ = true;
  if (!moves_clock_ || !backtest::is_entry_timeout(deadline)) return false;
  const std::lock_guard lock(mutex_);
  const auto matched = matched_through_.find(ProductId(deadline.target.key));
  return matched == matched_through_.end() || matched->second < deadline.at;
}

void TimeSteps::await_close() {
  std::unique_lock lock(mutex_);
  closed_.wait_for(lock, std::chrono::seconds(10), [this] { return phase_ == Phase::idle; });
}

void TimeSteps::set_phase(Phase phase) {
  const std::lock_guard lock(mutex_);
  phase_ = phase;
  closed_.notify_all();
}

// Uses see_prices() or hold_prices() instead of Node::clock_moved(), because settle() waits for these messages and for the
// deadlines before them.
void TimeSteps::fire_due_deadlines() {
  if (phase_ == Phase::idle)
    node_.see_prices(account_, {});
  else
    node_.hold_prices(account_);
  settle();
}

// Waits until the node is idle. The wait is bounded, because a node that lost its leadership or is flooded with commands may
// never be idle.
void TimeSteps::settle() {
  const int tries_max = node_.time().mode() == TimeAuthority::Mode::live ? 50 : 600;
  for (int tries = 0; tries < tries_max && !stopping_; ++tries)
    if (node_.settle_within(std::chrono::milliseconds(100))) return;
}

}  // namespace tally
