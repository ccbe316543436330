// Submitting a command that books a payment, together with its flags (messages/payments.hpp).
#pragma once

#include "node/client/command_result.hpp"

namespace tally {

struct PaymentFlags {
  PaymentOrigin origin = PaymentOrigin::script;
  bool another = false;
  bool keep_cash = false;
};

// The payment that a DepositFunds, an AmendBooks or an AdvanceTransfer books. None for any other command.
std::optional<Payment> payment_in(const Message& command);

// As submit_once(). A payment is declared first if it has flags, or if it may repeat an earlier one. If that is denied, the
// result is the denial. `command` gets the key under which it is recorded.
CommandResult submit_payment(NodeAccess& node, Message& command, PaymentFlags flags, const std::string& producer);

}  // namespace tally
