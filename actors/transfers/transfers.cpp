// The transfers entity's decisions on operators' commands for deposits, withdrawals and approvals. A withdrawal is "collected"
// once it is debited from the investor, and is then sent and confirmed.
#include "actors/transfers/transfers.hpp"

#include <algorithm>

#include "actors/rules/keys/transfer_keys.hpp"
#include "actors/transfers/duplicates.hpp"
#include "actors/transfers/transfer_steps.hpp"
#include "actors/rules/wording.hpp"
#include "market/boundary/possible.hpp"
#include "messages/codes.hpp"
#include "messages/shape.hpp"

namespace tally {
namespace {

std::string transfer_state_text(const Transfer& transfer) {
  return "transfer " + std::to_string(transfer.number) + " (" + transfer_text(transfer) + ") is " +
         std::string(shape::enumerator_name(transfer.status));
}

bool accepts_amount(Money amount, Money unit, TransferSteps& steps) {
  if (amount <= Money{})
    steps.deny(Code::AMOUNT_NOT_POSITIVE, "the amount must be above zero");
  else if (amount > boundary::amount_max)
    steps.deny(Code::AMOUNT_TOO_LARGE, "the amount must not exceed 1,000,000,000,000,000");
  else if (unit <= Money{} || whole_units(amount, unit).residual != Money{})
    steps.deny(Code::AMOUNT_NOT_WHOLE_UNITS, "the amount is not a whole number of the currency's minimum units");
  else
    return true;
  return false;
}

// The workflows cannot be turned off while transfers are open, because a transfer must finish under the policy it started with.
bool accepts_policy(const TransfersState& state, const TransferPolicy& policy, TransferSteps& steps) {
  const auto moves_money = [](const auto& open) {
    return open.second.kind <= TransferKind::withdrawal && (!open.second.is_automatic() || open.second.awaits_approval());
  };
  if (policy.enabled || !state.policy.enabled || std::ranges::none_of(state.open, moves_money)) return true;
  steps.deny(Code::TRANSFERS_OPEN, "deposits or withdrawals are open. Confirm or cancel them first (see `tally transfer list`)");
  return false;
}

const Transfer* known_transfer(const TransfersState& state, std::uint64_t number, InvestorId only, TransferSteps& steps) {
  const Transfer* transfer = state.find(number);
  if (transfer && (only.empty() || (transfer->investor == only && transfer->kind <= TransferKind::withdrawal))) return transfer;
  steps.deny(Code::TRANSFER_UNKNOWN, "there is no transfer " + std::to_string(number) + ". See `tally transfer list --all`");
  return nullptr;
}

// A recorded deposit is credited before it is confirmed.
bool is_credited(const Transfer& deposit) {
  return deposit.status == TransferStatus::confirmed || deposit.status == TransferStatus::sent;
}

bool accepts_confirmed_amount(const Transfer& transfer, const AdvanceTransfer& command, TransferSteps& steps) {
  if (!command.amount || *command.amount == transfer.amount) return true;
  const std::string amount = recorded_money_text(transfer.amount);
  if (transfer.kind == TransferKind::withdrawal)
    steps.deny(Code::AMOUNT_MISMATCH,
               "the withdrawal is for " + amount + ". Book a bank charge with `tally fact charge --investor`");
  else
    steps.deny(Code::AMOUNT_MISMATCH,
               "the deposit is credited with " + amount +
                   ". If that was a mistake, reverse it with `tally undo`, and record it again" +
                   (*command.amount > transfer.amount
                        ? ""
                        : ". If the bank took a fee, run `tally fact charge " + (transfer.amount - *command.amount).text() +
                              " --investor " + std::string(transfer.investor.text()) + '`'));
  return false;
}

void book_deposit(Transfer transfer, const DepositFunds& deposit, OperatorId by, const Moment& moment, TransferSteps& steps,
                  Out<Transfers::Events>& out) {
  const bool reverses = deposit.amount < Money{};
  transfer.status = reverses ? TransferStatus::reversed : TransferStatus::confirmed;
  steps.record(transfer);
  out(CommandApproved{transfer.number, transfer.investor, {.deposit = deposit}, moment.now});
  if (reverses) steps.alert(Code::DEPOSIT_REVERSED, Severity::warning, transfer, "was reversed by " + std::string(by.text()));
}

void approve_transfer(const TransfersState& state, Transfer transfer, const AdvanceTransfer& command, const Moment& moment,
                      TransferSteps& steps, Out<Transfers::Events>& out) {
  if (!transfer.is_open() || !transfer.awaits_approval())
    return steps.deny(Code::TRANSFER_STATE, transfer_state_text(transfer) + ", and does not wait for approval");
  if (transfer.expires_at && moment.now >= *transfer.expires_at)
    return steps.deny(Code::APPROVAL_EXPIRED, "the request has expired. Request it again");
  if (command.by == transfer.requested_by)
    return steps.deny(Code::SAME_OPERATOR,
                      std::string(command.by.text()) + " made this request, so another operator must approve it");
  if (transfer.kind == TransferKind::withdrawal && (command.amount != transfer.amount || command.payee != transfer.payee))
    return steps.deny(Code::APPROVAL_MISMATCH, "the approval must state the amount and payee of " + transfer_text(transfer));
  if (const auto earlier = booked_since_request(state, transfer, moment.now)) return steps.deny(earlier->rule, earlier->reason);
  if (transfer.command.policy && !accepts_policy(state, transfer.command.policy->policy, steps)) return;
  if (const auto& reversal = transfer.command.deposit) {
    const Transfer* deposit = state.find(transfer_of_deposit_key(reversal->key));
    if (!deposit || !is_credited(*deposit))
      return steps.deny(Code::TRANSFER_STATE, "the deposit can no longer be reversed. Cancel this request");
    book_deposit(*deposit, *reversal, transfer.requested_by, moment, steps, out);
  }

  transfer.approved_by = command.by;
  if (transfer.status == TransferStatus::collected) return steps.record(transfer);
  steps.release(std::move(transfer));
}

void advance_withdrawal(Transfer transfer, const AdvanceTransfer& command, TransferSteps& steps) {
  const bool sends = command.action == TransferAction::send;
  if (transfer.status != TransferStatus::collected && (sends || transfer.status != TransferStatus::sent))
    return steps.deny(Code::TRANSFER_STATE,
                      transfer_state_text(transfer) + ". Only a collected withdrawal can be " + (sends ? "sent" : "confirmed"));
  if (transfer.awaits_approval())
    return steps.deny(Code::APPROVAL_REQUIRED, "the withdrawal must be approved first: " + transfer.approval_reason);
  // A loss limit's withdrawal has no requester, so its sender is the second operator.
  if (transfer.status == TransferStatus::collected && transfer.requested_by.empty() && command.by == transfer.approved_by)
    return steps.deny(Code::SAME_OPERATOR, "no operator requested this withdrawal, and " + std::string(command.by.text()) +
                                               " approved it, so another operator must send it");
  if (!accepts_confirmed_amount(transfer, command, steps)) return;
  transfer.status = sends ? TransferStatus::sent : TransferStatus::confirmed;
  steps.record(transfer);
}

// Books an announced deposit, or reverses a confirmed deposit.
void advance_deposit(const TransfersState& state, Transfer transfer, const AdvanceTransfer& command, const Moment& moment,
                     TransferSteps& steps, Out<Transfers::Events>& out) {
  const bool reverses = command.action == TransferAction::reverse;
  if (reverses ? !is_credited(transfer) : transfer.status != TransferStatus::announced)
    return steps.deny(Code::TRANSFER_STATE,
                      transfer_state_text(transfer) + (reverses ? ". Only a confirmed deposit can be reversed"
                                                                : ". Only an announced deposit can be confirmed"));
  if (reverses && command.note.empty()) return steps.deny(Code::REASON_MISSING, "specify why the deposit is reversed");
  if (!reverses) transfer.amount = command.amount.value_or(transfer.amount);
  if (!accepts_amount(transfer.amount, command.minimum_unit, steps)) return;
  const bool is_separate =
      is_another_payment(command.key) || is_declared_separate(state, transfer.investor, deposit_key_of(transfer.number, false));
  const bool resembles =
      !reverses && !is_separate && (may_be_recorded(state, *state.find(transfer.number)) || may_be_recorded(state, transfer));
  // With a policy enabled, operators confirm what they see at the broker, so an equal payment may be genuine and only gets a
  // warning.
  if (resembles && !state.policy.enabled) return steps.deny(Code::DEPOSIT_DUPLICATE, recorded_already_text(transfer));
  if (resembles)
    steps.alert(Code::DEPOSIT_DUPLICATE, Severity::warning, transfer,
                "resembles a deposit that is recorded already. If they are one payment, reverse one with `tally undo`");

  const DepositFunds deposit{deposit_key_of(transfer.number, reverses), transfer.investor,
                             reverses ? -transfer.amount : transfer.amount, command.minimum_unit};
  if (!reverses || state.policy.control() != TransferControl::second_approval)
    return book_deposit(std::move(transfer), deposit, command.by, moment, steps, out);
  if (!steps.has_room({})) return;
  Transfer request = steps.create(TransferKind::reversal, {});
  request.reference = "the reversal of transfer " + std::to_string(transfer.number) + " (" + transfer_text(transfer) +
                      "; reason: " + command.note + ')';
  request.approval_reason = "it reverses a booking";
  request.command.deposit = deposit;
  steps.submit(std::move(request));
}

}  // namespace

void Transfers::decide(const State& state, const SetTransferPolicy& command, const Moment& moment, Out<Events>& out) {
  TransferSteps steps(state, moment, out);
  const TransferPolicy& policy = command.policy;
  if (!steps.begin({}, command.key, command.by, policy_text(policy))) return;
  if (policy.approval_above && (*policy.approval_above < Money{} || !policy.enabled))
    return steps.deny(Code::POLICY_OUT_OF_RANGE,
                      "the approval limit must be at least zero, and needs the workflows to be enabled");
  if (policy.approval_expiry_ms < 1'000 || policy.approval_expiry_ms > expiry_ms_max)
    return steps.deny(Code::POLICY_OUT_OF_RANGE, "a request must expire after one second to 30 days");
  if (!accepts_policy(state, policy, steps)) return;

  Transfer transfer = steps.create(TransferKind::policy, {});
  transfer.command.policy = command;
  if (state.policy.control() == TransferControl::second_approval && policy != state.policy) {
    if (!steps.has_room({})) return;
    transfer.approval_reason = "it changes the approval limit";
  }
  steps.submit(std::move(transfer));
}

// The request carries no command. The node applies the configuration version when it sees the approval.
void Transfers::decide(const State& state, const PaymentInstructionsProposed& proposed, const Moment& moment, Out<Events>& out) {
  TransferSteps steps(state, moment, out);
  if (!steps.begin({}, proposed.key, proposed.by, proposed.description) || !steps.has_room({})) return;
  Transfer request = steps.create(TransferKind::policy, {});
  request.reference = proposed.description;
  request.approval_reason = "it changes where deposits or alerts are sent";
  steps.submit(std::move(request));
}

void Transfers::decide(const State& state, const AnnounceDeposit& command, const Moment& moment, Out<Events>& out) {
  TransferSteps steps(state, moment, out);
  if (!steps.begin(command.investor, command.key, command.by, "deposit " + command.amount.text() + ' ' + command.reference))
    return;
  // An investor's own announcement is tracked even without a policy, because no operator would know of it otherwise.
  const bool is_own = command.by.text() == command.investor.text();
  if (!state.policy.enabled && !is_own)
    return steps.deny(Code::TRANSFERS_OFF,
                      "transfer workflows are off. Turn them on with `tally transfer policy --on`, or book "
                      "the deposit at once with `tally investor deposit`");
  if (command.investor.empty()) return steps.deny(Code::NAME_MISSING, "a deposit requires an investor");
  if (!accepts_amount(command.amount, command.minimum_unit, steps) || !steps.has_room(command.investor)) return;

  Transfer transfer = steps.create(TransferKind::deposit, command.investor);
  transfer.amount = command.amount;
  transfer.reference = command.reference;
  steps.record(transfer);
  steps.alert(Code::DEPOSIT_ANNOUNCED, Severity::info, transfer, "is announced. Confirm it when the broker shows it");
}

void Transfers::decide(const State& state, const AdvanceTransfer& command, const Moment& moment, Out<Events>& out) {
  TransferSteps steps(state, moment, out);
  const std::string action(shape::enumerator_name(command.action));
  const std::string amount = command.amount ? command.amount->text() : "-";
  if (!steps.begin({}, command.key, command.by, action + ' ' + std::to_string(command.transfer) + ' ' + amount)) return;
  if (state.answered.find(transfer_key_fingerprint({}, another_payment_key(command.key))))
    return;  // a retry of a confirmation that was accepted as another payment
  const Transfer* existing = known_transfer(state, command.transfer, {}, steps);
  if (!existing) return;
  Transfer transfer = *existing;
  transfer.note = command.note;
  if (command.action == TransferAction::approve) return approve_transfer(state, std::move(transfer), command, moment, steps, out);
  // Reconciliation may already have confirmed the transfer from the broker's balance. The operator's step is then only recorded.
  const bool is_matched = state.matched.contains(transfer.number) && transfer.status == TransferStatus::confirmed;
  if ((is_matched || (transfer.is_recorded_deposit() && transfer.is_open())) && command.action != TransferAction::reverse) {
    if (command.action == TransferAction::confirm) transfer.status = TransferStatus::confirmed;
    if (accepts_confirmed_amount(transfer, command, steps)) steps.record(transfer);
    return;
  }
  if (transfer.kind == TransferKind::withdrawal && command.action != TransferAction::reverse)
    return advance_withdrawal(std::move(transfer), command, steps);
  if (transfer.kind == TransferKind::withdrawal && transfer.status == TransferStatus::sent)
    return steps.close(transfer, TransferStatus::collected, command.note);  // the bank refused the payment, so it is still owed
  if (transfer.kind == TransferKind::deposit && command.action != TransferAction::send)
    return advance_deposit(state, std::move(transfer), command, moment, steps, out);
  steps.deny(Code::TRANSFER_STATE, "'" + action + "' does not apply to " + transfer_text(transfer));
}

void Transfers::decide(const State& state, const CancelTransfer& command, const Moment& moment, Out<Events>& out) {
  TransferSteps steps(state, moment, out);
  if (!steps.begin({}, command.key, command.by, "cancel " + std::to_string(command.transfer))) return;
  const Transfer* transfer = known_transfer(state, command.transfer, command.investor, steps);
  if (!transfer) return;
  if (transfer->is_recorded_deposit() && transfer->is_open())
    return steps.deny(Code::TRANSFER_STATE,
                      "the deposit is credited already. If it will not arrive, run `tally transfer reverse " +
                          std::to_string(transfer->number) + " --reason 'never arrived'`");
  if (transfer->status > TransferStatus::requested) {
    const bool collecting = transfer->is_open() && transfer->status == TransferStatus::approved;
    const bool is_booked = (transfer->kind == TransferKind::deposit || transfer->kind == TransferKind::withdrawal) &&
                           transfer->status >= TransferStatus::collected && transfer->status <= TransferStatus::confirmed;
    std::string reason = transfer_state_text(*transfer);
    reason += collecting ? ". Use `tally investor cancel-withdrawal` while its payout waits" : ", and can no longer be cancelled";
    if (is_booked) reason += ". If it is a mistake, find its booking with `tally undo`";
    return steps.deny(Code::TRANSFER_STATE, reason);
  }
  steps.close(*transfer, TransferStatus::cancelled, command.note);
}

}  // namespace tally
