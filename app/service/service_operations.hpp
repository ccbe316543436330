// The control-socket operations for the broker process and service alerts, as listed in service_operation_names. See
// docs/internals/formats/control-socket.md.
#pragma once

#include "app/service/broker_supervisor.hpp"

namespace tally {

void add_service_operations(ControlServer::Operations& operations, AccountNode& node, BrokerSupervisor& broker);

}  // namespace tally
