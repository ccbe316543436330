// A batch, summed up for the ladder.
#include <algorithm>
#include <boost/container/small_vector.hpp>

#include "actors/risk_authority/rules.hpp"

namespace tally {

namespace {

using Place = std::pair<std::uint32_t, std::size_t>;

}  // namespace

BatchCase::BatchCase(const RiskState& state_, const NettingBatchFormed& batch_, Time now_)
    : state(state_), product(state_.products.at(batch_.batch.product)), batch(batch_), now(now_) {
  if (!asks_by_source(state)) {
    SideQuantities sum;  // a local stays in registers
    for (const BatchRow& row : batch.rows) sum.count(row);
    asked = sum;
    return;
  }
  constexpr std::size_t usual_sources_max = 16;
  boost::container::small_vector<SignalSourceId, usual_sources_max> names;
  places_.reserve(usual_sources_max);
  for (const BatchRow& row : batch.rows) {
    if (!names.empty() && names.back() == row.source) continue;
    const std::pair wanted{row.source.symbol().index(), std::size_t{}};
    const auto place = std::ranges::lower_bound(places_, wanted);
    if (place != places_.end() && place->first == wanted.first) continue;
    places_.insert(place, wanted);
    names.push_back(row.source);
  }
  std::ranges::sort(names);
  sources.reserve(names.size());
  for (const SignalSourceId name : names) {
    std::ranges::lower_bound(places_, name.symbol().index(), {}, &Place::first)->second = sources.size();
    sources.push_back({part_of(product, name), {}});
  }
  std::size_t place = 0;
  for (const BatchRow& row : batch.rows) {
    if (sources[place].part.source != row.source) place = place_of(row.source);
    sources[place].asked.count(row);
  }
  for (const SourceCase& source : sources) asked.add(source.asked);
}

std::size_t BatchCase::place_of(SignalSourceId source) const {
  return std::ranges::lower_bound(places_, source.symbol().index(), {}, &Place::first)->second;
}

void BatchCase::deny(Sides sides) {
  asked.deny(sides);
  for (SourceCase& source : sources) source.asked.deny(sides);
}

void BatchCase::deny(std::size_t source, Sides sides) {
  SideQuantities& own = sources[source].asked;
  if (sides.buy) asked.buy_open -= own.buy_open;
  if (sides.sell) asked.sell_open -= own.sell_open;
  own.deny(sides);
}

}  // namespace tally
