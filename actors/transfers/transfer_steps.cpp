// The steps that the transfers entity's decisions share: creating, submitting, approving and closing a transfer. A transfer is a
// deposit, a withdrawal, or a change that may need a second operator's approval.
#include "actors/transfers/transfer_steps.hpp"

#include <algorithm>

#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// Whether the request only refers to a change that its requester keeps.
bool is_request_by_reference(const Transfer& transfer) {
  return transfer.kind >= TransferKind::reversal || (transfer.kind == TransferKind::policy && !transfer.command.policy);
}

// An alert is sent through other companies' services.
Transfer without_bank_details(Transfer transfer) {
  transfer.payee.clear();
  if (transfer.kind == TransferKind::policy) transfer.reference = "a change of the configuration";
  return transfer;
}

}  // namespace

std::string policy_text(const TransferPolicy& policy) {
  if (!policy.enabled) return "transfer workflows off";
  if (!policy.approval_above) return "transfer workflows on, no second approval";
  return "second approval above " + recorded_money_text(*policy.approval_above) + " in 24 hours, requests expire after " +
         std::to_string(policy.approval_expiry_ms / 1'000) + " s";
}

std::string transfer_text(const Transfer& transfer) {
  const std::string investor(transfer.investor.text());
  const GuardedCommand& command = transfer.command;
  if (is_request_by_reference(transfer)) return transfer.reference;
  if (command.ceiling)
    return "a leverage ceiling of " + command.ceiling->leverage_max.value_or(Ratio{}).text() + " for " + investor;
  if (command.drift) return "the assignment of drift " + std::to_string(command.drift->drift);
  if (command.policy) return "the transfer policy (" + policy_text(command.policy->policy) + ")";
  if (command.fees) return "a change of fee terms";
  const std::string amount = recorded_money_text(transfer.amount) + " by " + investor;
  if (transfer.kind == TransferKind::deposit) return "a deposit of " + amount;
  return "a withdrawal of " + amount + (transfer.payee.empty() ? "" : " to " + transfer.payee);
}

// Starts handling a command. Returns false if it is a retry, or is denied for a reused key or a missing operator.
bool TransferSteps::begin(InvestorId scope, const IdempotencyKey& key, OperatorId by, const std::string& content,
                          bool needs_operator) {
  key_ = key;
  by_ = by;
  digest_ = fingerprint_of(content);
  if (const auto stored_digest = state_.answered.find(transfer_key_fingerprint(scope, key))) {
    if (*stored_digest != static_cast<std::uint32_t>(digest_))
      deny(Code::KEY_REUSED, "this idempotency key was already used for a different command");
    return false;
  }
  if (!by.empty() || !needs_operator) return true;
  deny(Code::OPERATOR_MISSING, "the command names no operator");
  return false;
}

void TransferSteps::deny(Code rule, std::string reason) { out_(CommandDenied{key_, rule, std::move(reason)}); }

bool TransferSteps::has_room(InvestorId investor) {
  const auto waits = [investor](const auto& open) {
    return open.second.investor == investor && open.second.status <= TransferStatus::requested;
  };
  const auto waiting = static_cast<std::size_t>(std::ranges::count_if(state_.open, waits));
  if (state_.open.size() < Transfers::open_max && waiting < Transfers::waiting_per_investor_max) return true;
  deny(Code::TOO_MANY_TRANSFERS, "too many transfers are open. Confirm or cancel some first (see `tally transfer list`)");
  return false;
}

Transfer TransferSteps::create(TransferKind kind, InvestorId investor, bool is_automatic) {
  Transfer transfer;
  transfer.number = state_.transfers + 1;
  if (is_automatic || transfer.is_automatic()) transfer.number = first_automatic_transfer + automatic_++;
  transfer.kind = kind;
  transfer.key = key_;
  transfer.investor = investor;
  transfer.requested_by = by_;
  transfer.requested_at = moment_.now;
  return transfer;
}

void TransferSteps::record(const Transfer& transfer) {
  out_(TransferUpdated{++step_, key_, by_, transfer.investor, transfer, digest_, moment_.now});
}

void TransferSteps::close(Transfer transfer, TransferStatus status, std::string note) {
  transfer.status = status;
  transfer.note = std::move(note);
  transfer.expires_at.reset();
  record(transfer);
}

void TransferSteps::submit(Transfer transfer) {
  if (!transfer.awaits_approval()) return release(std::move(transfer));
  if (transfer.requested_by.empty())
    return deny(Code::OPERATOR_MISSING, "the request needs a second operator, so it must name the first one");
  transfer.status = TransferStatus::requested;
  transfer.expires_at = moment_.now + state_.policy.approval_expiry_ms * ns_per_ms;
  record(transfer);
  out_(DeadlineSet{{Transfers::kind, moment_.self}, "expiry:" + std::to_string(transfer.number), *transfer.expires_at});
  alert(Code::APPROVAL_NEEDED, Severity::warning, transfer,
        "was requested by " + std::string(transfer.requested_by.text()) +
            " and needs a second operator: " + transfer.approval_reason);
}

void TransferSteps::release(Transfer transfer) {
  transfer.status = TransferStatus::approved;
  transfer.expires_at.reset();
  record(transfer);
  if (is_request_by_reference(transfer)) return;  // the record itself is the approval
  if (const auto& change = transfer.command.policy)
    return out_(TransferPolicyApplied{
        state_.policies_applied + 1, change->policy, {state_.investors.begin(), state_.investors.end()}, moment_.now});
  out_(CommandApproved{transfer.number, transfer.investor, std::move(transfer.command), moment_.now});
}

void TransferSteps::alert(Code rule, Severity severity, const Transfer& transfer, const std::string& text) {
  const std::string name = "Transfer " + std::to_string(transfer.number);
  const std::string description = transfer_text(without_bank_details(transfer));
  out_(AlertTriggered{
      rule, severity,
      transfer.investor.empty() ? "transfer-" + std::to_string(transfer.number) : std::string(transfer.investor.text()),
      name + ", " + description + ", " + text + ".", moment_.now});
}

}  // namespace tally
