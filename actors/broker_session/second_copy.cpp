#include "actors/broker_session/second_copy.hpp"

#include <algorithm>

#include "actors/broker_session/broker_session.hpp"
#include "actors/broker_session/client_order_id.hpp"
#include "messages/stop_order_id.hpp"

namespace tally::second_copy {
namespace {

constexpr std::int64_t clocks_apart_ns = 60 * ns_per_s;  // the broker dates a fill, and this machine dates a report
constexpr std::size_t inherited_orders_max = 4'096;      // besides those of the last report

// A broker process that has lost its record reports a leg of our own under the leg's id. Earlier releases listed an unknown leg
// under the broker's id.
bool is_unknown_leg(const BrokerSessionState& state, const ExecutionReported& report) {
  const std::string_view start = order_of_leg_id(report.order.text());
  const auto is_its_order = [&](const auto& known) { return known.first.text().starts_with(start); };
  return !start.empty() && std::ranges::none_of(state.open, is_its_order) && std::ranges::none_of(state.closed, is_its_order) &&
         !state.copies.inherited.contains(ClientOrderId(report.venue_order.text().substr(0, ClientOrderId::length_max)));
}

}  // namespace

// A journal without a generation has its venue in the same process, where no copy can reach it.
bool is_evidence(const BrokerSessionState& state, Symbol account, const ExecutionReported& report) {
  const CopyWatch& watch = state.copies;
  const ClientOrderId& id = report.order;
  if (state.generation == 0 || !watch.since || state.restored_since) return false;
  if (is_stop_id(id.text()) && !is_stop_of(account, id)) return false;
  if (!is_order_id(id.text()) && !is_unknown_leg(state, report)) return false;
  if (state.find(id) || state.orphan_stops.contains(id) || watch.inherited.contains(id)) return false;
  return report.type != ExecutionType::trade || report.at > std::max(*watch.since, state.forgotten_to) + clocks_apart_ns;
}

void note_report(BrokerSessionState& state, const VenueStateReported& complete) {
  CopyWatch& watch = state.copies;
  watch.answered = complete.request;
  watch.doubts_stops = false;
  if (watch.since && !state.restored_since) return;
  watch.since = complete.at;
  if (watch.inherited.size() > inherited_orders_max) watch.inherited.clear();
  for (const ExecutionReported& listed : complete.open_orders)
    if (!state.open.contains(listed.order)) watch.inherited.insert(listed.order);
}

}  // namespace tally::second_copy
