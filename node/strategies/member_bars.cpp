// The part of StrategyMember (one running strategy) that passes bars to the strategy, and tracks whether each product has usable
// ones. An anchor bar has the strategy's base timeframe, and a moment is one time step. Damping is the suppression of entries by
// a model.
#include "node/strategies/strategy_member.hpp"

namespace tally {
namespace {

std::int64_t length_of_interval(const std::string& interval) {
  try {
    return interval.empty() ? 0 : bars::bar_length_of(interval);
  } catch (const bars::TimeframeError&) {
    return 0;
  }
}

}  // namespace

// Processes one bar and returns the resulting intents. `learn` supplies warm-up bars, and `record` writes to the journal.
std::vector<StrategyIntent> StrategyMember::take(const BarObserved& bar, const Learn& learn, const Record& record) {
  std::vector<StrategyIntent> emitted;
  std::vector<AnchorBar> anchors;
  // Complete a pending anchor (base timeframe) bar before applying any journal event recorded after its close.
  if (builder_.combines(bar)) builder_.advance_to(bar.opened_at, anchors);
  for (const AnchorBar& anchor : anchors) take_anchor(anchor, emitted);
  const bool is_warm_up = bar.closed_at <= began_after_;
  if (!is_warm_up) {
    end_passed_moment(emitted);
    take_due(bar.closed_at.ns, learn);
    if (!live_ && emitted.empty())
      between_bars(learn, record);  // a new version is recorded after the intents of the previous one
    if (strategy_.damping()) missed_.record_close(bar);
  }
  anchors.clear();
  const bool has_usable_length = builder_.add_bar(bar, anchors);
  if (!has_usable_length && !is_warm_up) ++other_bars;
  bool was_evaluated = true;
  for (const AnchorBar& anchor : anchors) was_evaluated = take_anchor(anchor, emitted);
  note_supply(bar, has_usable_length, was_evaluated);
  follow_damping();
  return emitted;
}

std::vector<StrategyIntent> StrategyMember::close_steps(Time time) {
  std::vector<StrategyIntent> emitted;
  std::vector<AnchorBar> anchors;
  builder_.advance_to(time, anchors);
  for (const AnchorBar& anchor : anchors) take_anchor(anchor, emitted);
  if (strategy_.moment() <= time.ns) end_passed_moment(emitted);
  follow_damping();
  return emitted;
}

void StrategyMember::end_passed_moment(std::vector<StrategyIntent>& emitted) {
  if (strategy_.between_moments() || strategy_.moment() > builder_.passed().ns) return;
  strategy_.end_moment();
  emitted.insert(emitted.end(), strategy_.intents().begin(), strategy_.intents().end());
}

// Returns false if the bar came too late for the rules.
bool StrategyMember::take_anchor(const AnchorBar& anchor, std::vector<StrategyIntent>& emitted) {
  const bool is_late = strategy_.is_late(anchor);
  if (is_late && anchor.closed_at <= std::max(began_after_, repeats_until_).ns) return true;
  if (is_late && live_) {
    const bool was_evaluated = strategy_.take_late(anchor);
    emitted.insert(emitted.end(), strategy_.intents().begin(), strategy_.intents().end());
    return was_evaluated;
  }
  if (anchor.closed_at > strategy_.moment()) ++state_.steps;
  for (std::span<const AnchorBar> remaining(&anchor, 1); !remaining.empty();) {
    remaining = remaining.subspan(strategy_.advance(remaining));
    emitted.insert(emitted.end(), strategy_.intents().begin(), strategy_.intents().end());
    if (strategy_.intents().empty()) break;
  }
  return !is_late;
}

void StrategyMember::follow_damping() {
  strategy::Damping* const damping = strategy_.damping();
  if (!damping) return;
  missed_.apply(damping->missed());
  damping->forget_missed();
}

// A feed may send several bar lengths, so a single unusable bar after usable ones does not count as a stall.
void StrategyMember::note_supply(const BarObserved& bar, bool has_usable_length, bool was_evaluated) {
  const auto found = supply_.find(bar.product);
  if (found == supply_.end()) return;
  BarSupply& supply = found->second;
  const std::int64_t length = bar.closed_at - bar.opened_at;
  if (!has_usable_length) {
    supply.is_unusable = supply.is_unusable || supply.usable_ns == 0 || supply.unusable_ns == length;
    supply.unusable_ns = length;
  } else if (was_evaluated) {
    supply = {std::max(supply.last_usable, bar.closed_at), length};
    state_.last_bar = std::max(state_.last_bar, bar.closed_at);
  }
}

std::vector<StrategyProgress::Product> StrategyMember::products() const {
  std::vector<StrategyProgress::Product> all;
  for (const auto& [product, supply] : supply_)
    all.push_back({product, supply.last_usable, supply.usable_ns > 0 ? supply.usable_ns : anchor_ns()});
  return all;
}

std::string StrategyMember::unusable_bars(const std::string& interval) const {
  const std::int64_t coming_ns = length_of_interval(interval);
  const bool will_stall = coming_ns > 0 && !builder_.can_use(coming_ns);
  for (const auto& [product, supply] : supply_)
    if (supply.is_unusable || will_stall)
      return "the bars of " + std::string(product.text()) + " are " +
             std::to_string((will_stall ? coming_ns : supply.unusable_ns) / ns_per_s) +
             " s long and cannot be combined into bars of " + running_->definition.anchor +
             ", so no rule or exit is evaluated. Change the bar length of the broker or feed, or the strategy's anchor";
  return {};
}

}  // namespace tally
