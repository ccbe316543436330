// The control operations for the models that filter an account's signals: models, model_adopt, model_switch, model_rollback.
#pragma once

#include "node/core/control/control_server.hpp"

namespace tally {

class AccountNode;

void add_model_operations(ControlServer::Operations& operations, AccountNode& node);

}  // namespace tally
