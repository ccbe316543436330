#include "actors/simulated_exchange/reports.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "actors/simulated_exchange/draw.hpp"

namespace tally::reports {
namespace {

// Parts in a row, without a string for each: there are two ids a report.
template <class Id>
Id joined(std::string_view first, std::string_view second, std::string_view third = {}) {
  std::array<char, 128> text;
  TALLY_ASSERT(first.size() + second.size() + third.size() <= text.size());
  char* end = text.data();
  for (const std::string_view part : {first, second, third}) end = std::ranges::copy(part, end).out;
  return Id({text.data(), end});
}

}  // namespace

ExecutionReported report_of(const VenueOrder& order, ExecutionType type, std::string_view suffix, Time at) {
  const std::string_view id = order.command.order.text();
  ExecutionReported report;
  report.order = order.command.order;
  report.venue_order = joined<VenueOrderId>("v-", id);
  report.execution = joined<ExecutionId>(id, "-", suffix);
  report.type = type;
  report.product = order.command.batch.product;
  report.side = order.command.side;
  report.cumulative_quantity = order.filled;
  report.leaves_quantity = order.leaves();
  report.at = at;
  report.account = order.command.account;
  return report;
}

ExecutionReported acceptance_of(const VenueOrder& order) {
  ExecutionReported report = report_of(order, ExecutionType::accepted, "a", order.arrives_at);
  report.cumulative_quantity = {};
  report.leaves_quantity = order.command.quantity;
  return report;
}

ExecutionReported rejection_of(const VenueOrder& order, std::string text) {
  ExecutionReported report = report_of(order, ExecutionType::rejected, "r", order.arrives_at);
  report.leaves_quantity = {};
  report.text = std::move(text);
  return report;
}

ExecutionReported cancellation_of(const VenueOrder& order, Quantity filled, Time at, std::string text) {
  ExecutionReported report = report_of(order, ExecutionType::canceled, "c", at);
  report.cumulative_quantity = filled;
  report.leaves_quantity = {};
  report.text = std::move(text);
  return report;
}

ExecutionReported expiry_of(const VenueOrder& order, Time at) {
  ExecutionReported report = cancellation_of(order, order.filled, at, "the day order expired");
  report.type = ExecutionType::expired;
  return report;
}

ExecutionReported trade_of(const VenueOrder& order, std::size_t n, const VenueTrade& trade) {
  ExecutionReported report = report_of(order, ExecutionType::trade, std::to_string(n), trade.at);
  report.last_quantity = trade.quantity;
  report.last_price = trade.price;
  report.fee = trade.fee;
  report.cumulative_quantity = trade.cumulative;
  report.leaves_quantity = order.command.quantity - trade.cumulative;
  return report;
}

void send(const VenueConfigured& settings, const ExecutionReported& report, Out<SimulatedExchange::Events>& out) {
  out(report);
  if (draw::chance(settings.seed, report.order, report.execution.text(), settings.duplicate_probability)) out(report);
}

}  // namespace tally::reports
