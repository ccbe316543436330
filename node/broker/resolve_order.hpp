// An operator's decision about an order whose state the broker does not report.
#pragma once

#include "venues/broker.hpp"

namespace tally {

// Records that the order is not open at the broker, and has no fills beyond the recorded ones. Returns the report that ends it.
// Throws NotFound and BadRequest.
ExecutionReported resolve_order(BrokerDesk& desk, const std::string& order, const std::string& by, const std::string& reason);

}  // namespace tally
