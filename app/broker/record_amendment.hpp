// An operator's corrections to the record of a stopped broker process. They are JSON, because the request may travel to the
// leader.
//
//   action    fields, beside `by` and `reason`                  result
//   resolve   order                                             resolved, status, filled
//   trade     order, execution, quantity, price, fee, at (ns)   entered
//   repair    next_in, next_out (both optional), drop_copy      repaired
#pragma once

#include <boost/json/object.hpp>

#include "app/broker/adapters.hpp"

namespace tally {

// Throws Failure.
boost::json::object amend_record(const boost::json::object& request, const BrokerConfig& config, BrokerAdapter& adapter,
                                 BrokerDesk& desk);

}  // namespace tally
