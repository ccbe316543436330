// One RequestForPositions (AN), with its acknowledgement (AO) and position reports (AP). Pure: the time is an input.
//
// The positions are used only once the list is complete. The broker signals that by a total (727), a last-report flag (912) or
// the result "no positions" (728). Without any of these, the list is complete after a second of silence.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "venues/fix/fix_orders.hpp"

namespace tally {

class FixPositionRequest {
 public:
  enum class State : std::uint8_t { waiting, reported, refused, timed_out };

  FixPositionRequest(std::string id, std::int64_t timeout_ns, Time now)
      : id_(std::move(id)), timeout_ns_(timeout_ns), last_activity_(now) {}

  // Handles an AO or AP. A response to another request is ignored.
  void on_message(const FixMessage& message, const FixOrders& orders, Time now);
  void refuse(std::string reason) { refusal_ = std::move(reason); }

  const std::string& id() const { return id_; }
  State state(Time now) const;
  const std::string& refusal() const { return refusal_; }
  std::vector<VenuePosition> positions() const;

 private:
  void add(const FixMessage& report, const FixOrders& orders);

  std::string id_;
  std::int64_t timeout_ns_;
  Time last_activity_;  // time of the request or the latest response
  std::string refusal_;
  int total_ = -1;  // -1: not announced
  int received_ = 0;
  bool complete_ = false;
  std::map<ProductId, Quantity> positions_;
};

}  // namespace tally
