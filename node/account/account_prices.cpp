// The part of AccountNode that receives bars and prices.
#include "node/account/account_node.hpp"
#include "node/venue/bar_tape.hpp"

namespace tally {

template <class Said>
bool AccountNode::admits(const Said& said) {
  const auto why = boundary::refusal(said, ground());
  if (why) refuse(*why);
  return !why;
}

void AccountNode::see_venue_bars(std::span<const BarObserved> told) {
  std::vector<BarObserved> bars(told.begin(), told.end());
  std::erase_if(bars, [this](const BarObserved& bar) { return !admits(bar); });
  node_->port_work_begun();  // who sees the price and then settles has the deadlines that it brought behind them
  see(bars, "venue:bar-close");
  node_->clock_moved();
  node_->port_work_finished();
}

// What prices are and, on a clock of bars, what time it is.
void AccountNode::see(std::span<const BarObserved> bars, const std::string& source) {
  std::vector<MarkCaptured> marks;
  for (const BarObserved& bar : bars) {
    market_.show(bar, half_spread_of(bar.product), source);
    marks.push_back({bar.product, bar.close, source, bar.closed_at, {}});
  }
  if (time_->mode() != TimeAuthority::Mode::live)
    for (const BarObserved& bar : bars) time_->set(bar.closed_at);
  tell_marks(std::move(marks));
}

void AccountNode::see(std::span<const MarkCaptured> marks, std::span<const MidPriceCaptured> tops) {
  std::vector<MarkCaptured> possible;
  for (const MarkCaptured& mark : marks) {
    if (!admits(mark)) continue;
    market_.set(mark);
    possible.push_back(mark);
  }
  for (const MidPriceCaptured& top : tops)
    if (admits(top)) market_.set(top);
  tell_marks(std::move(possible));
}

// Entities that wait for a price are told in the order in which prices come.
void AccountNode::tell_marks(std::vector<MarkCaptured> marks) {
  market_.attach_rates(marks);
  if (!marks.empty()) node_->see_prices(account(), std::move(marks));
}

void AccountNode::show(std::span<const BarObserved> bars, const std::string& source, Node::Done done) {
  if (venue_is_remote()) throw std::logic_error("the venue runs as a separate process. Send it the bars with tally venue bars");
  std::vector<BarObserved> possible;
  for (const BarObserved& bar : bars) {
    const auto why = boundary::refusal(bar, ground());
    if (why) refuse(*why);
    if (why && done) done(refused_with(why->rule.text(), why->text()));
    if (!why) possible.push_back(bar);
  }
  // A split before the bars must cancel open orders before they trade, and a later one must wait for the bars' fills.
  while (const auto due = possible.empty() ? std::nullopt : deadline_by(EntityKind::treasury, possible.front().opened_at))
    advance_to(*due);
  if (const auto due = possible.empty() ? std::nullopt : deadline_by(EntityKind::treasury, possible.front().closed_at)) {
    advance_to(*due + -1);
    for (const BarObserved& bar : possible) market_.show(bar, half_spread_of(bar.product), source);
    for (const BarObserved& bar : possible) node_->submit(venue(), {bar}, source, done);
    node_->settle();
    see(possible, source);
    node_->clock_moved();
    return tape_->more();  // only now, so that strategies send their signals at the bars' close
  }
  const auto held = link_->hold();  // an order that these bars trigger must not reach the venue before them
  see(possible, source);
  const auto taped = [tape = tape_, done = std::move(done)](const Outcome& outcome) {
    tape->more();
    if (done) done(outcome);
  };
  for (const BarObserved& bar : possible) node_->submit(venue(), {bar}, source, taped);
  node_->clock_moved();
}

void AccountNode::advance_to(Time time) {
  settle();
  time_->set(time);
  node_->see_prices(account(), {});  // unlike clock_moved(), settle() waits for this and the deadlines before it
  settle();
}

std::optional<Time> AccountNode::deadline_by(EntityKind kind, Time time) {
  if (time_->mode() == TimeAuthority::Mode::live) return std::nullopt;
  if (time_->now().ns < ns_per_day) return std::nullopt;  // no bar so far: the clock jumps to the first one
  std::lock_guard lock(outlook_mutex_);
  const std::set<Time>* deadlines = outlook_.deadlines_of(kind);
  if (!deadlines || deadlines->empty()) return std::nullopt;
  const auto next = deadlines->upper_bound(time_->now());
  return next != deadlines->end() && *next <= time ? std::optional(*next) : std::nullopt;
}

Price AccountNode::half_spread_of(ProductId product) const {
  for (const ProductDefined& known : profile_.products)
    if (known.product == product) return Price::from_units(known.tick.units() * profile_.venue.half_spread_ticks);
  return {};
}

}  // namespace tally
