// Resamples each product's incoming bars into a strategy's base timeframe (its anchor).
#include "node/strategies/anchor_builder.hpp"

#include <algorithm>

#include "strategy/engine/anchor_bars.hpp"

namespace tally {

void AnchorBuilder::adopt(const StrategyVersionAdopted& version) {
  const StrategyDefinition& definition = version.definition;
  if (definition.anchor != anchor_ || definition.zone != zone_) sources_.clear();
  anchor_ = definition.anchor;
  zone_ = definition.zone;
  anchor_ns_ = bars::bar_length_of(anchor_);
  const Source fresh{{}, BarResampler(bars::Timeframe::of_strategy(anchor_, zone_))};
  for (auto& [product, source] : sources_) source.roles.clear();
  for (const StrategyBinding& bound : version.bindings)
    if (const auto role = std::ranges::find(definition.roles, bound.role); role != definition.roles.end())
      sources_.try_emplace(bound.product, fresh)
          .first->second.roles.push_back(static_cast<std::uint32_t>(role - definition.roles.begin()));
  std::erase_if(sources_, [](const auto& entry) { return entry.second.roles.empty(); });
}

void AnchorBuilder::schedule(const strategy::CorporateAction& action, bool withdrawn) {
  if (!action.is_split() || action.ends_product()) return;
  std::erase_if(splits_, [&](const strategy::CorporateAction& known) { return known.is_same(action); });
  if (!withdrawn) splits_.push_back(action);
}

// As in the strategy engine, a bar's midpoint decides whether it is before or after a split.
void AnchorBuilder::apply_splits(Source& source, const BarObserved& bar) const {
  const std::int64_t length = bar.closed_at - bar.opened_at;
  const Time midpoint = bar.opened_at + length / 2, previous = source.last_midpoint.value_or(midpoint + -length);
  source.last_midpoint = std::max(previous, midpoint);
  for (const strategy::CorporateAction& split : splits_)
    if (split.product == bar.product && previous < split.at && split.at <= midpoint)
      source.resampler.convert(
          [&](Price price) { return price_after_split(price, split.new_shares, split.old_shares); },
          [&](Quantity volume) { return Quantity::from_units(volume.units() * split.new_shares / split.old_shares); });
}

// Local days differ by an hour when the clocks change, and months by three days.
bool AnchorBuilder::is_anchor_length(std::int64_t length) const {
  const std::int64_t hour = anchor_ns_ < ns_per_day ? 0 : ns_per_day / 24;
  return length >= anchor_ns_ - hour && length <= anchor_ns_ + hour + (anchor_ == "1mo" ? 3 * ns_per_day : 0);
}

void AnchorBuilder::append(const Source& source, const std::optional<BarResampler::Coarser>& bar,
                           std::vector<AnchorBar>& complete) {
  if (!bar) return;
  const BarObserved whole{{}, bar->open, bar->high, bar->low, bar->close, bar->volume, {bar->bucket.start}, {bar->bucket.end}};
  for (const std::uint32_t role : source.roles) complete.push_back(strategy::anchor_bar_of(whole, role));
}

bool AnchorBuilder::combines(const BarObserved& bar) const {
  const std::int64_t length = bar.closed_at - bar.opened_at;
  return can_use(length) && !is_anchor_length(length) && sources_.contains(bar.product);
}

bool AnchorBuilder::can_use(std::int64_t length) const {
  const bool is_day = std::abs(length - ns_per_day) <= ns_per_day / 24;
  return is_anchor_length(length) || (length > 0 && anchor_ns_ % (is_day ? ns_per_day : length) == 0);
}

// A full-length bar supersedes the shorter bars of its period. Closing the period makes the resampler ignore them.
void AnchorBuilder::replace_period(Source& source, Time midpoint, std::vector<AnchorBar>& complete) {
  const auto& open = source.resampler.open();
  if (open && open->bucket.end <= midpoint.ns) advance_to(Time{open->bucket.end}, complete);
  source.has_anchor_bars = true;
  if (open && open->bucket.start > midpoint.ns) return;
  source.resampler.add({midpoint.ns});
  source.resampler.pass(INT64_MAX);
}

void AnchorBuilder::end_history() {
  for (auto& [product, source] : sources_) source.has_anchor_bars = false;
}

bool AnchorBuilder::add_bar(const BarObserved& bar, std::vector<AnchorBar>& complete) {
  const auto found = sources_.find(bar.product);
  if (found == sources_.end()) return true;
  Source& source = found->second;
  const std::int64_t length = bar.closed_at - bar.opened_at;
  if (is_anchor_length(length)) {
    replace_period(source, bar.opened_at + length / 2, complete);
    for (const std::uint32_t role : source.roles) complete.push_back(strategy::anchor_bar_of(bar, role));
    return true;
  }
  if (!combines(bar)) return false;
  advance_to(bar.opened_at, complete);
  const std::int64_t midpoint = bar.opened_at.ns + length / 2;
  append(source, source.resampler.pass(midpoint), complete);
  apply_splits(source, bar);
  source.resampler.add({midpoint, bar.open, bar.high, bar.low, bar.close, bar.volume});
  if (!source.has_anchor_bars) append(source, source.resampler.pass(bar.closed_at.ns), complete);
  return true;
}

void AnchorBuilder::advance_to(Time time, std::vector<AnchorBar>& complete) {
  if (time <= completed_through_) return;
  completed_through_ = time;
  for (auto& [product, source] : sources_)
    if (const auto bar = source.resampler.pass(time.ns)) {
      source.has_anchor_bars = false;
      append(source, bar, complete);
    }
}

std::optional<Time> AnchorBuilder::period_end() const {
  std::optional<Time> end;
  if (anchor_ns_ <= ns_per_day) return end;
  for (const auto& [product, source] : sources_)
    if (const auto& open = source.resampler.open(); open && !source.has_anchor_bars)
      end = std::min(end.value_or(Time{INT64_MAX}), Time{open->bucket.end});
  return end;
}

std::string AnchorBuilder::checkpoint() const {
  indicators::StateWriter state;
  state(completed_through_.ns);
  for (const auto& [product, source] : sources_) state(source.has_anchor_bars, source.resampler);
  return state.take();
}

void AnchorBuilder::resume(std::string_view bytes) {
  if (bytes.empty()) return;  // a checkpoint of an earlier release
  indicators::StateReader state(bytes);
  state(completed_through_.ns);
  for (auto& [product, source] : sources_) state(source.has_anchor_bars, source.resampler);
  state.finish();
}

}  // namespace tally
