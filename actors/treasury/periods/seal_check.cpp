// The reconciliation check before a period's statements are sealed (made final): whether open breaks prevent the seal, and what
// the statements must disclose.
#include "actors/treasury/periods/seal_check.hpp"

#include <algorithm>

#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/display_text.hpp"
#include "actors/treasury/legacy/legacy_cash_holds.hpp"
#include "actors/rules/wording.hpp"
#include "actors/treasury/plans/restore_hold.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::size_t sealed_breaks_max = 8;

// Describes the open reconciliation breaks, or returns an empty string. Transfers in transit and surplus cash at the broker do
// not count as breaks.
std::string open_breaks_text(const TreasuryState& state) {
  std::vector<std::string> breaks;
  const auto add_cash_break = [&](Money amount, const std::string& currency, const char* what) {
    if (abs(amount) >= state.minimum_unit) breaks.push_back(recorded_money_text(amount) + ' ' + currency + what);
  };
  add_cash_break(missing_cash(state), state.currency, " is missing at the broker");
  add_cash_break(hidden_deficit(state), state.currency,
                 " may be missing, because the transfers in transit do not match the balance");
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::position)
      breaks.push_back("the broker's position in " + std::string(drift.product.text()) + " differs by " + drift.quantity.text());
    else if (drift.quantity != Quantity{})
      breaks.push_back("the P&L of the broker's trades in " + std::string(drift.product.text()) + " is unknown");
    else if (drift.amount > (drift.currency.empty() ? drift.origin.unexplained : Money{}))
      continue;
    else if (drift.currency.empty())
      add_cash_break(drift.amount - drift.origin.unexplained, state.currency, " is not assigned to an investor");
    else
      breaks.push_back(drift.amount.text() + ' ' +
                       (is_display_text(drift.currency, 32) ? drift.currency : "in another currency") +
                       " is not assigned to an investor");
  std::string text;
  for (std::size_t i = 0; i < std::min(breaks.size(), sealed_breaks_max); ++i) text += (i == 0 ? "" : "; ") + breaks[i];
  return breaks.size() > sealed_breaks_max ? text + "; and " + std::to_string(breaks.size() - sealed_breaks_max) + " more" : text;
}

Money deposits_pending_before(const TreasuryState& state, Time end) {
  if (!state.proof.doubt) return awaited_deposits(state);
  Money total;
  for (const PendingTransfer& transfer : state.proof.doubt->range.pending)
    if (transfer.kind == PendingKind::deposit && transfer.at < end) total += transfer.amount;
  return total;
}

}  // namespace

std::optional<FactRefusal> check_seal(const TreasuryState& state, const SealCheck& check) {
  if (state.restore.active) return restore_refusal();
  if (!is_display_text(check.reason, period_note_bytes_max))
    return FactRefusal{Code::TEXT_INVALID, display_text_rule("the reason", period_note_bytes_max)};
  if (!check.unreachable && awaited_cash_check(state, check.requested_after))
    return FactRefusal{Code::RECONCILIATION_PENDING,
                       "the books changed while they were compared with the broker's cash. Close the period again"};
  const std::string breaks = open_breaks_text(state);
  if (breaks.empty() || check.reason.find_first_not_of(' ') != std::string::npos) return std::nullopt;
  return FactRefusal{RuleId(missing_cash(state) + hidden_deficit(state) > Money{} ? Code::CASH_MISSING : Code::DRIFT_OPEN),
                     breaks +
                         ". Resolve this first (see `tally drift list`), or give a reason with --reason. Every statement then "
                         "shows the break and your reason"};
}

std::string seal_remark(const TreasuryState& state, const SealCheck& check, Time period_end) {
  std::string remark;
  if (check.unreachable)
    remark += " The broker was unreachable when this period was closed, so the account's cash was not verified.";
  const bool is_certain = !state.proof.doubt || state.proof.doubt->range.match == BalanceMatch::one;
  if (const Money deposits = deposits_pending_before(state, period_end); deposits > Money{})
    remark += " Deposits of " + recorded_money_text(deposits) + ' ' + state.currency +
              (is_certain ? " had not reached the broker" : " were not confirmed yet") + " when this period was closed.";
  if (const std::string breaks = open_breaks_text(state); !breaks.empty())
    remark += " This period was closed with an open reconciliation break: " + breaks + ". Reason: " + check.reason;
  return remark.erase(0, 1);
}

}  // namespace tally
