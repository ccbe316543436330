// The control operations of service_operation_names (docs/internals/formats/control-socket.md).
#pragma once

#include "app/service/broker_supervisor.hpp"

namespace tally {

void add_service_operations(ControlServer::Operations& operations, AccountNode& node, BrokerSupervisor& broker);

}  // namespace tally
