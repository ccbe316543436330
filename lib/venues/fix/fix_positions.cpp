// Collects the response to a FIX RequestForPositions: its acknowledgement (AO) and position reports (AP).
//
// Tags: 703 PosType, 704 LongQty, 705 ShortQty, 710 PosReqID, 727 TotalNumPosReports, 728 PosReqResult, 729 PosReqStatus, 912
// LastRptRequested.
#include "venues/fix/fix_positions.hpp"

#include <algorithm>
#include <cstdlib>

#include "venues/fix/fix_values.hpp"

namespace tally {
namespace {

// The net quantity of the current position. A report may list it beside others, such as the one at the start of the day.
std::optional<Quantity> current_position(const FixMessage& report) {
  std::map<std::string, Quantity> by_type;  // PosType; empty if the broker omits it
  std::string type;
  for (const FixField& field : report.fields) {
    if (field.tag == 703) by_type.try_emplace(type = field.value);
    if (field.tag == 704 && !field.value.empty()) by_type[type] += read_fix_decimal<Quantity>(field.value);
    if (field.tag == 705 && !field.value.empty()) by_type[type] -= abs(read_fix_decimal<Quantity>(field.value));
  }
  for (const char* current : {"TOT", "FIN", ""})
    if (const auto found = by_type.find(current); found != by_type.end()) return found->second;
  return std::nullopt;
}

}  // namespace

void FixPositionRequest::on_message(const FixMessage& message, const FixOrders& orders, Time now) {
  if (message.text(710) != id_) return;
  last_activity_ = now;
  const std::string result = message.text(728);
  if (result == "2") {  // no positions found
    complete_ = true;
    return;
  }
  if ((!result.empty() && result != "0") || message.text(729) == "2")
    return refuse("the broker refused the request (728=" + result + ") " + message.text(58));
  if (const std::string* total = message.find(727)) total_ = std::atoi(total->c_str());
  if (message.type == "AP" && total_ != 0) {
    ++received_;
    add(message, orders);
  }
  complete_ = complete_ || message.text(912) == "Y" || (total_ >= 0 && received_ >= total_);
}

void FixPositionRequest::add(const FixMessage& report, const FixOrders& orders) {
  if (!report.find(55) && !report.find(48)) return refuse("a position report names no instrument (tag 55 or 48)");
  const ProductId product = orders.product_in(report);
  if (product.empty()) return;
  try {
    const std::optional<Quantity> quantity = current_position(report);
    if (!quantity) return refuse("a position report has no current quantity (703=TOT or FIN)");
    positions_[product] += *quantity;
  } catch (const std::runtime_error& error) {
    refuse(std::string("a position report is unreadable: ") + error.what());
  }
}

FixPositionRequest::State FixPositionRequest::state(Time now) const {
  if (!refusal_.empty()) return State::refused;
  if (complete_ || (total_ < 0 && received_ > 0 && now - last_activity_ >= std::min(timeout_ns_, ns_per_s)))
    return State::reported;
  return now - last_activity_ >= timeout_ns_ ? State::timed_out : State::waiting;
}

std::vector<VenuePosition> FixPositionRequest::positions() const {
  std::vector<VenuePosition> positions;
  for (const auto& [product, quantity] : positions_)
    if (quantity != Quantity{}) positions.push_back({product, quantity});
  return positions;
}

}  // namespace tally
