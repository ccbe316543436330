// Declares a payment before the command that books it.
#include "node/client/payment_declaration.hpp"

#include "actors/transfers/duplicates.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/account/admission/opaque_keys.hpp"
#include "node/client/second_payment.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/failure.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

// Returns the declaration's result if it was denied.
std::optional<CommandAnswer> declare(NodeAccess& node, const Message& command, DeclarePayment declared,
                                     const std::string& producer) {
  Payment& payment = declared.payment;
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const TransfersState& transfers = reading.state<Transfers>(node.account());
  // A dated withdrawal that has completed a waiting one is booked under that one's key.
  if (payment.kind == PaymentType::withdrawal &&
      reading.state<Treasury>(node.account()).bookings.keys.find(fingerprint_of(payment.key.text())))
    return std::nullopt;
  if (earlier_payment(transfers, payment, reading.core().now))
    payment.another = payment.kind != PaymentType::withdrawal && balance_shows_second_payment(node, command, producer);
  else if (!payment.another && !payment.keep_cash)
    return std::nullopt;
  CommandAnswer answer = node.submit(declared, producer);
  if (denial_in(answer.cascade, declared.key)) return answer;
  if (!waits_in(answer).empty())
    throw TryAgain(
        "a part of the account is stopped, so the payment was not submitted. Resume it (see `tally tree`), and repeat the "
        "command");
  return std::nullopt;
}

}  // namespace

std::optional<Payment> payment_in(const Message& command) {
  if (const auto* deposit = get_if<DepositFunds>(&command)) return Payment{deposit->key, deposit->investor, deposit->amount};
  if (const auto* step = get_if<AdvanceTransfer>(&command); step && step->action == TransferAction::confirm)
    return Payment{.key = step->key,
                   .investor = {},
                   .amount = step->amount.value_or(Money{}),
                   .kind = PaymentType::confirmation,
                   .transfer = step->transfer};
  const auto* dated = get_if<AmendBooks>(&command);
  return dated ? dated_payment(*dated) : std::nullopt;
}

CommandResult submit_payment(NodeAccess& node, Message& command, PaymentFlags flags, const std::string& producer) {
  make_keys_opaque(command);
  std::optional<Payment> payment = payment_in(command);
  if (payment && (flags.origin == PaymentOrigin::person || flags.another || flags.keep_cash)) {
    payment->another = flags.another;
    payment->keep_cash = flags.keep_cash;
    if (auto denial = declare(node, command, {payment->key, *payment, flags.origin}, producer)) return {*std::move(denial)};
  }
  return submit_once(node, command, producer);
}

}  // namespace tally
