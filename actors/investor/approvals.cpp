// The investor's commands that need a second operator, before and after their approval.
#include "actors/investor/approvals.hpp"

#include <algorithm>

#include "actors/rules/payments/paper_funding.hpp"
#include "actors/rules/denial.hpp"

namespace tally {
namespace {

Ratio approved_leverage(const Investor::State& state) { return state.leverage_ceiling.value_or(Ratio::whole(1)); }

// The denial that the withdrawal would get now.
std::optional<CommandDenied> withdrawal_denial(const Investor::State& state, const WithdrawFunds& command, const Moment& moment) {
  std::uint64_t sequence = 0;
  std::vector<Event> decided;
  Out<Investor::Events> trial({}, sequence, decided);
  Investor::decide(state, command, moment, trial);
  for (const Event& event : decided)
    if (const auto* denied = get_if<CommandDenied>(&event.body)) return *denied;
  return std::nullopt;
}

}  // namespace

bool ceiling_needs_approval(const Investor::State& state, const SetInvestorCeiling& command) {
  if (state.transfer_control != TransferControl::second_approval || !command.leverage_max) return false;
  return *command.leverage_max > approved_leverage(state);
}

bool deny_unapproved_leverage(const Investor::State& state, const IdempotencyKey& key, Ratio leverage, Ratio current,
                              Out<Investor::Events>& out) {
  const Ratio approved = std::max(current, approved_leverage(state));
  if (state.transfer_control != TransferControl::second_approval || leverage <= approved) return false;
  deny(key, Code::APPROVAL_REQUIRED,
       "leverage above " + approved.text() +
           " needs a second operator. Raise the ceiling with `tally investor ceiling`, have it approved, then retry",
       out);
  return true;
}

void Investor::decide(const State& state, const CommandApproved& approved, const Moment& moment, Out<Events>& out) {
  const GuardedCommand& command = approved.command;
  if (const auto& deposit = command.deposit)
    return out(InvestorLedgerUpdated{deposit->key, deposit->investor, {}, LedgerReason::deposit, deposit->amount, moment.now});

  State unguarded = state;
  unguarded.transfer_control = TransferControl::off;
  if (command.ceiling) decide(unguarded, *command.ceiling, moment, out);
  if (!command.withdrawal) return;
  WithdrawFunds withdrawal = *command.withdrawal;
  withdrawal.by = {};                                          // an investor's own request would start another transfer
  if (is_paper_funding(withdrawal)) withdrawal.payee.clear();  // so would this payee
  if (const auto denied = withdrawal_denial(unguarded, withdrawal, moment))
    out(ApprovedWithdrawalDenied{approved.transfer, denied->reason});
  decide(unguarded, withdrawal, moment, out);
}

}  // namespace tally
