#include "node/operations/answers/lost_sources.hpp"

#include <algorithm>

#include "node/account/admission/position_history.hpp"
#include "node/operations/answers/lost_signal.hpp"

namespace tally::restoring {
namespace {

// The position of a plan's followers in one source and product, before the order.
struct PlanPosition {
  SignalSourceId source;
  ProductId product;
  std::vector<std::pair<InvestorId, SubscriptionId>> owners{};
  Quantity net{};
};

struct PossibleRatio {
  Ratio ratio;
  bool is_estimate = false;
};

PlanPosition plan_position(const LostOrder& order, const PlanHolders& planned, SignalSourceId source, ProductId product) {
  PlanPosition position{source, product};
  for (const PlannedHolder& holder : planned.holders)
    for (const auto& [name, holding] : order.past.investors.at(holder.investor).holdings) {
      if (holding.source != source || holding.product != product) continue;
      position.owners.emplace_back(holder.investor, name);
      position.net += holding.stake.position;
    }
  return position;
}

// A source without a position is open only if the same decision enters it.
Direction direction_at_order(const LostOrder& order, const PlanPosition& position) {
  Quantity net = position.net;
  for (const LostFill& other : order.fills)
    if (net == Quantity{} && other.product == position.product && order.is_nearby(other) && other.open) net = other.quantity;
  return {static_cast<std::int8_t>(sign(net))};
}

// Null if no lost fill has opened the position.
const LostFill* opening_fill(const LostOrder& order, const PlanPosition& position) {
  if (position.net == Quantity{}) return nullptr;
  Quantity before = position.net;
  for (auto other = order.fills.rbegin(); other != order.fills.rend(); ++other) {
    const Booking* booking = order.assignment_of(*other);
    if (!booking || other->product != position.product || other->at > order.at || order.is_own(*other)) continue;
    for (const auto& owner : position.owners)
      if (const auto row = booking->rows.find(owner); row != booking->rows.end()) before -= row->second.quantity;
    if (sign(before) != sign(position.net)) return &*other;
  }
  return nullptr;
}

// The last signal that the journal has from before the order. It is flat if there is none.
SourceDirection last_known_signal(const LostOrder& order, const PlanPosition& position) {
  std::optional<SourceDirection> last;
  if (!order.past.books.plans.sources.contains({position.source, position.product})) return {};
  for_each_entry_backwards(order.context, [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* signal = std::get_if<SignalReceived>(&event.body);
          signal && entry.at <= order.at && signal->source == position.source && signal->product == position.product)
        last = signalled_direction(*signal);
    return !last;
  });
  return last.value_or(SourceDirection{});
}

// The stop ratios of that signal and of all later ones, whatever their direction.
std::set<Ratio> recorded_stop_ratios(const LostOrder& order, const PlanPosition& position, const SourceDirection& last) {
  std::set<Ratio> ratios;
  if (last.direction.value != 0) ratios.insert(last.stop_ratio_min);
  for (const SourceDirection& later : order.past.later_signals)
    if (later.source == position.source && later.product == position.product && later.direction.value != 0)
      ratios.insert(later.stop_ratio_min);
  return ratios;
}

// The recorded ratio that explains the entry's size best, if any does, and then the ratio that the size implies.
std::vector<PossibleRatio> ratios_of_lost_entry(const LostOrder& entry, SignalSourceId source, const std::set<Ratio>& recorded) {
  SourceFollowers followers = followers_of(entry, source);
  std::erase_if(followers, [](const SourceFollower& follower) { return follower.kept > 0; });
  const auto gap = [&](Ratio ratio) { return std::abs(lots_of_signal(entry, followers, ratio) - entry.size); };
  const std::int64_t entered = entry.size - sum_over(followers, &SourceFollower::exits);
  std::vector<PossibleRatio> ratios;
  if (const auto best = std::ranges::min_element(recorded, {}, gap);
      best != recorded.end() && gap(*best) <= explained_gap(followers.size(), entered, 0))
    ratios.push_back({*best});
  ratios.push_back({closest_stop_ratio(entry, followers, source), true});
  return ratios;
}

// The source's stop ratios since it last took this direction, until it left it.
const SourceDirection* newest_record(const PlanRegister& plans, const PlanPosition& position, Direction direction) {
  for (const auto* records : {&plans.sources, &plans.ended_longs, &plans.ended_shorts})
    if (const auto found = records->find({position.source, position.product});
        found != records->end() && found->second.direction == direction)
      return &found->second;
  return nullptr;
}

std::vector<PossibleRatio> possible_ratios(const LostOrder& order, const PlanPosition& position, Direction direction) {
  if (position.source == holding_source()) return {{Ratio::whole(1)}};
  const SourceDirection last = last_known_signal(order, position);
  const SourceDirection* newest = newest_record(order.past.books.plans, position, direction);
  std::vector<PossibleRatio> ratios;
  bool is_newest_possible = true;
  if (const LostFill* opening = opening_fill(order, position)) {
    ratios = ratios_of_lost_entry({*opening, order.context}, position.source, recorded_stop_ratios(order, position, last));
    is_newest_possible = !order.past.has_left(position.source, position.product, direction);
  } else if (last.direction == direction) {
    ratios.push_back({last.stop_ratio_min});
    is_newest_possible = newest && newest->stop_ratio_min <= last.stop_ratio_min && last.stop_ratio_min <= newest->stop_ratio_max;
  }
  if (newest && is_newest_possible)  // a position keeps the ratio of its entry, while later signals may have others
    for (const Ratio ratio : {newest->stop_ratio_min, newest->stop_ratio_max})
      if (std::ranges::count(ratios, ratio, &PossibleRatio::ratio) == 0) ratios.push_back({ratio});
  if (ratios.empty()) ratios.push_back({tightest_stop, true});
  return ratios;
}

}  // namespace

std::vector<PastSources> possible_sources(const LostOrder& order, const PlanHolders& planned) {
  std::vector<SourceDirection> open;
  std::vector<PossibleRatio> own_ratios(1);
  for (const PlanPart& part : planned.plan.parts)
    for (const ProductId product : part.products) {
      const PlanPosition position = plan_position(order, planned, part.source, product);
      const Direction direction = direction_at_order(order, position);
      if (direction.value == 0) continue;
      const std::vector<PossibleRatio> ratios = possible_ratios(order, position, direction);
      open.push_back({part.source, product, direction, ratios.front().ratio, ratios.front().ratio});
      if (product == order.fill.product) own_ratios = ratios;
    }
  std::ranges::sort(open, {}, [](const SourceDirection& source) { return std::pair(source.source, source.product); });
  std::vector<PastSources> possible;
  for (const auto& [ratio, is_estimate] : own_ratios) {
    for (SourceDirection& source : open)
      if (source.product == order.fill.product) source.stop_ratio_min = source.stop_ratio_max = ratio;
    possible.push_back({open, is_estimate});
  }
  return possible;
}

}  // namespace tally::restoring
