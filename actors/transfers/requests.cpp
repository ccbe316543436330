// The transfers entity's decisions on other entities' events: requests for approval, and the outcome of withdrawals. A withdrawal
// is "collected" once it is debited from the investor, and "unattended" if no operator is waiting for its result.
#include <algorithm>
#include <charconv>

#include "actors/transfers/paper_deposits.hpp"
#include "actors/transfers/transfer_steps.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// Returns why the withdrawal needs a second operator's approval, or an empty string if it needs none.
std::string withdrawal_approval_reason(const TransfersState& state, const Transfer& transfer) {
  if (state.policy.control() != TransferControl::second_approval) return "";
  const Money limit = *state.policy.approval_above;
  if (transfer.amount > limit) return "the amount is above " + recorded_money_text(limit);
  static const TransferHistory none;
  const auto found = state.histories.find(transfer.investor);
  const TransferHistory& history = found == state.histories.end() ? none : found->second;
  Money sum = transfer.amount;
  std::size_t count = 0;
  for (const auto& [number, recent] : history.recent) {
    if (transfer.requested_at - recent.at >= ns_per_day) continue;
    sum += recent.amount;
    ++count;
  }
  if (sum > limit)
    return "the investor's requests of the last 24 hours add up to " + recorded_money_text(sum) + ", which is above " +
           recorded_money_text(limit);
  if (count >= Transfers::recent_max) return "the investor made too many requests in the last 24 hours";
  const bool known_payee = transfer.payee.empty() || std::ranges::find(history.payees, transfer.payee) != history.payees.end();
  return known_payee ? "" : "the payee is new";
}

void request_withdrawal(const TransfersState& state, const ApprovalRequested& request, TransferSteps& steps) {
  const WithdrawFunds& withdrawal = *request.command.withdrawal;
  const std::string content =
      "withdrawal " + withdrawal.amount.text() + (withdrawal.immediate ? " ! " : " - ") + withdrawal.payee;
  if (!steps.begin(withdrawal.investor, request.key, request.by, content, false) || !steps.has_room(withdrawal.investor)) return;
  Transfer transfer = steps.create(TransferKind::withdrawal, withdrawal.investor);
  transfer.amount = withdrawal.amount;
  transfer.payee = withdrawal.payee;
  transfer.command = request.command;
  if (is_paper_funding(withdrawal) && !accepts_paper_funding(state, transfer, steps)) return;
  transfer.approval_reason = withdrawal_approval_reason(state, transfer);
  steps.submit(std::move(transfer));
}

// The command's content as text, which distinguishes a retry from a different command with the same key. The allocation of a
// drift (reconciliation break) is omitted, because the command queue recomputes it.
std::string guarded_change_content(const GuardedCommand& command) {
  if (command.fees) {
    std::string text = "fees";
    for (const FeeTerms& terms : command.fees->terms)
      text += fill_placeholders(" {} {} {} {} {} {}", {std::to_string(static_cast<int>(terms.kind)), terms.rate.text(),
                                                       std::string(terms.recipient.text()), std::string(terms.investor.text()),
                                                       std::string(terms.source.text()), std::to_string(terms.period_months)}) +
              (terms.hurdle ? " hurdle " + terms.hurdle->text() : "");
    return text;
  }
  if (command.ceiling) return "leverage " + command.ceiling->leverage_max.value_or(Ratio{}).text();
  return "drift " + std::to_string(command.drift->drift);
}

void request_change(const ApprovalRequested& request, TransferSteps& steps) {
  const GuardedCommand& command = request.command;
  const InvestorId investor = command.ceiling ? command.ceiling->investor : InvestorId{};
  if (!steps.begin(investor, request.key, request.by, guarded_change_content(command)) || !steps.has_room(investor)) return;
  const TransferKind kind = command.ceiling ? TransferKind::leverage
                            : command.fees  ? TransferKind::fee_terms
                                            : TransferKind::drift_assignment;
  Transfer transfer = steps.create(kind, investor);
  transfer.command = command;
  transfer.approval_reason = command.ceiling ? "it raises leverage"
                             : command.fees  ? "it raises a fee or changes its recipient"
                                             : "it assigns money or a position";
  steps.submit(std::move(transfer));
}

const Transfer* withdrawal_in_collection(const TransfersState& state, InvestorId investor, const IdempotencyKey& key) {
  const Transfer* transfer = state.open_under(investor, key, TransferKind::withdrawal);
  return transfer && transfer->status == TransferStatus::approved ? transfer : nullptr;
}

bool closes_its_investor(const TransfersState& state, InvestorId investor, const IdempotencyKey& key) {
  const auto closing = state.closings.find(investor);
  return closing != state.closings.end() && closing->second.first == key;
}

// Creates a transfer for a withdrawal that is already in progress. Withdrawals skipped here get their transfer when they are
// paid.
void track_open_withdrawal(const TransfersState& state, const WithdrawFunds& withdrawal, TransferSteps& steps) {
  if (state.policy.enabled || is_loss_limit_withdrawal(withdrawal.key) || is_supplementary_payout(withdrawal.key) ||
      closes_its_investor(state, withdrawal.investor, withdrawal.key) ||
      withdrawal_in_collection(state, withdrawal.investor, withdrawal.key))
    return;
  Transfer transfer = steps.create(TransferKind::withdrawal, withdrawal.investor);
  transfer.key = withdrawal.key;
  transfer.amount = withdrawal.amount;
  transfer.payee = withdrawal.payee;
  transfer.status = TransferStatus::approved;
  transfer.command.withdrawal = withdrawal;
  steps.record(transfer);
}

}  // namespace

void Transfers::decide(const State& state, const ApprovalRequested& request, const Moment& moment, Out<Events>& out) {
  TransferSteps steps(state, moment, out);
  if (request.command.withdrawal && is_left_unattended(*request.command.withdrawal))
    return track_open_withdrawal(state, *request.command.withdrawal, steps);
  if (request.command.withdrawal) return request_withdrawal(state, request, steps);
  request_change(request, steps);
}

void Transfers::decide(const State& state, const ApprovedWithdrawalDenied& denied, const Moment& moment, Out<Events>& out) {
  if (const auto found = state.open.find(denied.transfer); found != state.open.end())
    TransferSteps(state, moment, out).close(found->second, TransferStatus::failed, denied.reason);
}

void Transfers::decide(const State& state, const PayoutHeld& held, const Moment& moment, Out<Events>& out) {
  if (held.action != PayoutHoldAction::deny) return;
  if (const Transfer* transfer = withdrawal_in_collection(state, held.investor, held.key))
    TransferSteps(state, moment, out).close(*transfer, TransferStatus::failed, held.reason);
}

// A loss limit or the closure of an investor's account withdraws money without a request. The money is collected at once. If
// approval is required, it must be given before the money is sent.
void Transfers::decide(const State& state, const WithdrawalSettled& settled, const Moment& moment, Out<Events>& out) {
  if (state.last_dated == std::pair{settled.investor, settled.key}) return;
  const bool is_supplement = is_supplementary_payout(settled.key);
  const Transfer* requested = withdrawal_in_collection(state, settled.investor, settled.key);
  const bool closes_investor = closes_its_investor(state, settled.investor, settled.key);
  const bool was_left_unattended = requested && is_left_unattended(*requested->command.withdrawal);
  // Closing an investor's account may finish days after the command.
  const bool unattended = requested ? was_left_unattended || is_own_withdrawal(*requested->command.withdrawal)
                                    : closes_investor || is_loss_limit_withdrawal(settled.key);
  const bool is_announced = requested || state.policy.enabled || unattended || is_supplement;
  if (!requested && (!(is_announced || settled.delayed || state.has_balance) || settled.paid == Money{})) return;
  TransferSteps steps(state, moment, out);
  if (settled.paid == Money{}) return steps.close(*requested, TransferStatus::cancelled, "nothing was paid");
  Transfer transfer =
      requested ? *requested : steps.create(TransferKind::withdrawal, settled.investor, !is_announced || is_supplement);
  transfer.key = settled.key;
  transfer.amount = settled.paid;
  if (closes_investor) transfer.requested_by = state.closings.at(settled.investor).second;
  transfer.status = TransferStatus::collected;
  if (!requested || was_left_unattended) transfer.approval_reason = withdrawal_approval_reason(state, transfer);
  if (is_supplement) transfer.reference = "supplement to the final payout";
  steps.record(transfer);
  if (!is_announced || complete_paper_funding(state, transfer, steps)) return;
  if (transfer.awaits_approval())
    return steps.alert(Code::APPROVAL_NEEDED, Severity::warning, transfer,
                       "is collected and needs approval before it is sent: " + transfer.approval_reason);
  steps.alert(Code::WITHDRAWAL_COLLECTED, unattended || is_supplement ? Severity::warning : Severity::info, transfer,
              "is collected and can be sent");
}

// Caps the leverage of a new investor, which had not received the transfer policy yet and so could not enforce it.
void Transfers::decide(const State& state, const SubscriptionUpdated& updated, const Moment& moment, Out<Events>& out) {
  if (state.policy.control() != TransferControl::second_approval || !state.uninformed.contains(updated.investor) ||
      updated.terms.leverage_max <= Ratio::whole(1))
    return;
  GuardedCommand lowering;
  lowering.ceiling = SetInvestorCeiling{
      IdempotencyKey("transfer-policy:leverage"), OperatorId("transfer-policy"), updated.investor, Ratio::whole(1), {}};
  out(CommandApproved{0, updated.investor, std::move(lowering), moment.now});
}

void Transfers::decide(const State& state, const DeadlineReached& deadline, const Moment& moment, Out<Events>& out) {
  const std::string_view digits = std::string_view(deadline.name).substr(deadline.name.find(':') + 1);
  std::uint64_t number = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  const auto found = state.open.find(number);
  if (found == state.open.end() || found->second.status != TransferStatus::requested) return;
  TransferSteps steps(state, moment, out);
  steps.close(found->second, TransferStatus::expired, "no second operator approved it in time");
  steps.alert(Code::APPROVAL_EXPIRED, Severity::warning, found->second, "has expired without approval");
}

// No retry or capacity check is needed: the treasury handles retries and limits the number of these requests.
void Transfers::decide(const State& state, const BookingHeld& held, const Moment& moment, Out<Events>& out) {
  TransferSteps steps(state, moment, out);
  Transfer transfer = steps.create(held.reverses ? TransferKind::reversal : TransferKind::charge, {});
  transfer.key = held.key;
  transfer.requested_by = held.by;
  transfer.reference = held.title;
  transfer.approval_reason =
      held.reverses
          ? "it reverses a booking"
          : "such charges exceed " + recorded_money_text(state.policy.approval_above.value_or(Money{})) + " in 24 hours";
  if (held.write_off) transfer.approval_reason = "it moves money between investors";
  if (held.instructions) {
    transfer.kind = TransferKind::instruction;
    transfer.approval_reason = "it removes or weakens a protection";
  }
  if (held.amendment || !held.deposits.empty()) {
    transfer.kind = TransferKind::amendment;
    transfer.approval_reason = "it changes past interest, fees or balances";
  }
  if (held.plan || held.following) {
    transfer.kind = TransferKind::plan;
    transfer.approval_reason = "it decides how investors' money is invested";
  }
  if (held.opening) {
    transfer.kind = TransferKind::opening;
    transfer.approval_reason = "it assigns money and positions";
  }
  steps.submit(std::move(transfer));
}

void Transfers::decide(const State& state, const BookingReleased& released, const Moment& moment, Out<Events>& out) {
  if (const Transfer* transfer = state.find(released.transfer); transfer && !released.denial.empty())
    TransferSteps(state, moment, out).close(*transfer, TransferStatus::failed, released.denial);
}

void Transfers::decide(const State& state, const BookingReversed& reversed, const Moment& moment, Out<Events>& out) {
  const Transfer* transfer = state.find(reversed.transfer);
  if (!transfer || transfer->investor != reversed.investor || transfer->amount != abs(reversed.amount)) return;
  TransferSteps steps(state, moment, out);
  if (!reversed.rebooked_to.empty()) {
    Transfer moved = *transfer;
    moved.note = "booked to " + std::string(reversed.rebooked_to.text()) + " without a new payment: " + reversed.reason;
    if (moved.kind == TransferKind::deposit) return steps.close(moved, TransferStatus::reversed, moved.note);
    moved.investor = reversed.rebooked_to;  // it may still await its confirmation
    return steps.record(moved);
  }
  const bool is_deposit = transfer->kind == TransferKind::deposit;
  const bool is_unposted = transfer->status == TransferStatus::sent && (is_deposit || reversed.value_at);
  if (!is_unposted && transfer->status != (is_deposit ? TransferStatus::confirmed : TransferStatus::collected))
    steps.alert(Code::REVERSAL_CONFLICT, Severity::critical, *transfer,
                "changed while it was being reversed. Compare it with the broker's statement");
  steps.close(*transfer, TransferStatus::reversed, reversed.reason);
}

// Sends the transfer policy to the investors that have not received it yet.
void Transfers::conclude(const State& state, const Moment& moment, Out<Events>& out) {
  if (state.uninformed.empty()) return;
  out(TransferPolicyApplied{
      state.policies_applied + 1, state.policy, {state.uninformed.begin(), state.uninformed.end()}, moment.now});
}

}  // namespace tally
