// The part of AccountNode that receives bars and prices. ground() returns the context for validating them.
#include "actors/host/backtest/time_step.hpp"
#include "node/account/account_node.hpp"
#include "node/account/marks/live_marks.hpp"
#include "node/account/step_follower.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "node/venue/bar_tape.hpp"
#include "node/venue/clock_poller.hpp"

namespace tally {

template <class MarketInput>
bool AccountNode::admits(const MarketInput& input, const boundary::Context& context) {
  const auto why = boundary::refusal(input, context);
  if (why) refuse(*why);
  return !why;
}

void AccountNode::see_venue_bars(std::span<const BarObserved> received) {
  if (clock_poller_) clock_poller_->sync_if_unverified();  // the deadline of a subsequent exit depends on a verified clock
  std::vector<BarObserved> bars(received.begin(), received.end());
  const boundary::Context context = ground();
  std::erase_if(bars, [&](const BarObserved& bar) { return !admits(bar, context); });
  node_->port_work_begun();  // so that settle() also waits for the deadlines that the new time makes due
  see(bars, "venue:bar-close");
  node_->clock_moved();
  node_->port_work_finished();
}

// Updates the prices. If the clock is driven by bars, also advances the time.
void AccountNode::see(std::span<const BarObserved> bars, const std::string& source) {
  // The netting book recognizes a bar's price by its source. That of a feed names only the tape.
  const std::string mid_source = steps_->crosses_at_open() && !source.contains("bar") ? source + ":bar-close" : source;
  std::vector<MarkCaptured> marks;
  for (const BarObserved& bar : bars) {
    market_.show(bar, half_spread_of(bar.product), mid_source);
    marks.push_back({bar.product, bar.close, source, bar.closed_at, {}});
    if (mid_source != source) market_.set(marks.back());
  }
  if (time_->mode() != TimeAuthority::Mode::live)
    for (const BarObserved& bar : bars) time_->set(bar.closed_at);
  tell_marks(std::move(marks));
}

void AccountNode::see(std::span<const MarkCaptured> marks, std::span<const MidPriceCaptured> tops) {
  const boundary::Context context = ground();
  std::vector<MarkCaptured> valid_marks;
  for (const MarkCaptured& mark : marks) {
    if (!admits(mark, context)) continue;
    market_.set(mark);
    valid_marks.push_back(mark);
  }
  for (const MidPriceCaptured& top : tops)
    if (admits(top, context)) market_.set(top);
  tell_marks(std::move(valid_marks));
}

// Adds the exchange rates to the marks and publishes them.
void AccountNode::tell_marks(std::vector<MarkCaptured> marks) {
  market_.attach_rates(marks);
  if (!marks.empty()) steps_->publish(std::move(marks));
}

void AccountNode::make_time_steps() {
  TimeSteps::Ports ports;
  ports.settle_strategies = [this] {
    if (strategies_) strategies_->settle();
  };
  ports.set_price = [this](const BarObserved& bar) { market_.show(bar, half_spread_of(bar.product), "venue:bar-open"); };
  ports.next_period_end = [this] { return strategies_ ? strategies_->next_period_end() : std::nullopt; };
  ports.close_periods = [this](Time end) {
    std::vector<Message> closures;  // reporting the market as closed keeps the last closes valid as marks
    for (const MarkCaptured& mark : market_.marks())
      if (mark.at < end) closures.emplace_back(MarketHoursReported{mark.product, {mark.at, end}, end});
    if (!closures.empty()) node_->submit(account(), std::move(closures), name_);
    strategies_->close_periods(end);
  };
  ports.fills_at_open = backtest::fills_at_open(profile_.venue.fills);
  steps_ = std::make_unique<TimeSteps>(*node_, account(), std::move(ports));
  step_follower_ = std::make_unique<StepFollower>(*steps_);
}

// Before the signals, the wait is bounded in case the node fails meanwhile. After them, it lasts until the investors' groups
// have assigned their slots.
void AccountNode::await_signals(ProductId product, bool are_complete) try {
  constexpr std::int64_t wait_ns_max = 5 * ns_per_s;
  const Time now = time_->now();
  SignalsAwaited awaited{product, are_complete ? now : now + wait_ns_max};
  if (are_complete)
    for (const Deadline& deadline : node_->deadlines(account()))
      if (deadline.target.kind == EntityKind::investor && deadline.at <= now + wait_ns_max)
        awaited.until = std::max(*awaited.until, deadline.at);
  if (steps_->crosses_at_open()) awaited.priced_after = now;
  if (live_marks_ && live_marks_->quotes().is_supported()) awaited.priced_after = market_.last_bar(product).closed_at;
  node_->submit(account(), {awaited}, name_);
} catch (const std::invalid_argument&) {  // the account has left this node, so its signals are refused too
}

// Feeds one time step of bars to the built-in venue, including the bars' opens if the step needs them.
void AccountNode::play(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source,
                       const Node::Done& done) {
  const std::lock_guard lock(step_mutex_);
  const std::vector<BarObserved> valid = valid_bars(bars, done);
  while (steps_->advance_to_bars(valid)) {
    for (const BarObserved& bar : valid)
      node_->submit(venue(), backtest::venue_input({&bar, 1}, quotes, backtest::BarEdge::opened), "bars:bar-open");
  }
  match(valid, quotes, source, done);
}

// Feeds closed bars to the built-in venue, after running the treasury's deadlines that are due by their open.
void AccountNode::show(std::span<const BarObserved> bars, const std::string& source, const Node::Done& done) {
  const std::lock_guard lock(step_mutex_);
  const std::vector<BarObserved> valid = valid_bars(bars, done);
  while (const auto due = valid.empty() ? std::nullopt : deadline_by(EntityKind::treasury, valid.front().opened_at))
    advance_to(*due);
  match(valid, {}, source, done);
}

std::vector<BarObserved> AccountNode::valid_bars(std::span<const BarObserved> bars, const Node::Done& done) {
  if (venue_is_remote()) throw std::logic_error("the venue runs as a separate process. Send it the bars with tally venue bars");
  const boundary::Context context = ground();
  std::vector<BarObserved> valid;
  for (const BarObserved& bar : bars) {
    const auto why = boundary::refusal(bar, context);
    if (why) refuse(*why);
    if (why && done) done(refused_with(why->rule.text(), why->text()));
    if (!why) valid.push_back(bar);
  }
  return valid;
}

void AccountNode::match(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source,
                        const Node::Done& done) {
  if (bars.empty()) return;
  steps_->begin_matching(bars);
  {
    const auto held = link_->hold();  // an order that these bars trigger must not reach the venue before them
    see(bars, source);
    for (const BarObserved& bar : bars)
      node_->submit(venue(), backtest::venue_input({&bar, 1}, quotes, backtest::BarEdge::closed), source, done);
  }
  node_->clock_moved();
  steps_->finish_step();
  tape_->more();
}

void AccountNode::advance_to(Time time) {
  settle();
  time_->set(time);
  node_->see_prices(account(), {});  // unlike clock_moved(), settle() waits for this and the deadlines before it
  settle();
}

std::optional<Time> AccountNode::deadline_by(EntityKind kind, Time time) {
  if (time_->mode() == TimeAuthority::Mode::live) return std::nullopt;
  if (time_->now().ns < ns_per_day) return std::nullopt;  // before the first bar, to which the clock will jump
  std::lock_guard lock(outlook_mutex_);
  const std::set<Time>* deadlines = outlook_.deadlines_of(kind);
  if (!deadlines || deadlines->empty()) return std::nullopt;
  const auto next = deadlines->upper_bound(time_->now());
  return next != deadlines->end() && *next <= time ? std::optional(*next) : std::nullopt;
}

Price AccountNode::half_spread_of(ProductId product) const {
  for (const ProductDefined& definition : profile_.products)
    if (definition.product == product) return Price::from_units(definition.tick.units() * profile_.venue.half_spread_ticks);
  return {};
}

}  // namespace tally
