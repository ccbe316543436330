// Books a table of dated deposits. Every row is validated before the first is booked, and all are in one journal entry.
// The payers that such tables name are assigned to investors here too.
#include "actors/rules/denial.hpp"
#include "actors/rules/wording.hpp"
#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/display_text.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/periods/calendar.hpp"

namespace tally {
namespace {

constexpr std::size_t reference_bytes_max = 200, payer_bytes_max = 500;

struct PlannedDeposit {
  BooksAmended event;
  bool keep_cash = false;
};

std::string deposit_row_text(const Payment& row) {
  return recorded_money_text(row.amount) + " by " + std::string(row.investor.text()) + " on " + row.date;
}

std::uint32_t payer_digest(const auto& assignment) {
  return static_cast<std::uint32_t>(
      fingerprint_of(assignment.payer + (assignment.forget ? '\t' : '\n') + std::string(assignment.investor.text())));
}

// Skips a row that another request has booked while this one waited for its approval.
std::optional<FactRefusal> plan_deposits(const TreasuryState& state, const DepositsChecked& table, Time now,
                                         std::vector<PlannedDeposit>& deposits) {
  std::set<IdempotencyKey> keys{table.key};
  for (const Payment& row : table.rows) {
    const AmendBooks command{row.key, table.by, BookingKind::deposit, row.investor, row.amount, row.date, 0, row.reference};
    const IdempotencyStatus standing = standing_in(state.bookings.keys, row.key, amendment_digest(command));
    if (state.bookings.keys.find(fingerprint_of(row.key.text())) == amendment_digest(command)) continue;
    AmendmentPlan plan;
    std::optional<FactRefusal> refused;
    if (standing != IdempotencyStatus::fresh || row.key.empty() || !keys.insert(row.key).second)
      refused = {Code::KEY_REUSED, "each row needs an unused idempotency key of its own"};
    else if (row.kind != PaymentType::deposit)
      refused = invalid_amendment("a table holds only deposits");
    else if (!state.account_index.contains(row.investor))
      refused = {Code::UNKNOWN_INVESTOR, "there is no such investor. Check the name, or use `tally investor add` first"};
    else if (!is_display_text(row.reference, reference_bytes_max))
      refused = {Code::TEXT_INVALID, display_text_rule("a reference", reference_bytes_max)};
    else
      refused = plan_amendment(state, command, now, plan);
    if (refused)
      return FactRefusal{refused->rule,
                         "nothing is booked because of the deposit of " + deposit_row_text(row) + ": " + refused->reason};
    deposits.push_back({std::move(plan.event), row.keep_cash});
  }
  return std::nullopt;
}

}  // namespace

std::uint32_t deposits_digest(const std::vector<Payment>& rows) {
  std::string text;
  for (const Payment& row : rows) text.append(row.key.text()).append(deposit_row_text(row));
  return static_cast<std::uint32_t>(fingerprint_of(text));
}

std::optional<FactRefusal> book_deposits(const DepositsChecked& table, TreasuryDraft& draft) {
  std::vector<PlannedDeposit> deposits;
  if (auto refused = plan_deposits(draft.base(), table, draft.now(), deposits)) return refused;
  Time earliest = draft.now();
  std::set<InvestorId> investors;
  for (auto& [event, keep_cash] : deposits) {
    earliest = std::min(earliest, *event.value_at);
    investors.insert(event.investor);
    if (event.value_at == event.at) event.value_at.reset();
    event.reason.clear();  // a statement would list a bank reference as the reason for a correction
    if (keep_cash)
      draft(CashKept{event.key, table.by, event.investor, event.key, static_cast<std::uint32_t>(event.digest), draft.now()});
    draft(event);
  }
  if (earliest < draft.now() && !draft.base().fees.terms.empty()) {  // as for one dated deposit
    add_missing_fee_days(end_of_day(draft.base(), earliest), {}, draft);
    for (const InvestorId investor : investors) assess_fees_now(investor, draft);
  }
  draft.review();
  return std::nullopt;
}

void Treasury::decide(const State& state, const DepositsChecked& table, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  const IdempotencyStatus standing = standing_in(state.bookings.keys, table.key, deposits_digest(table.rows));
  if (!passes_command_checks(TreasuryCommand::other, standing, table.key, table.by, draft)) return;
  std::vector<PlannedDeposit> deposits;
  if (const auto refused =
          state.second_approval ? plan_deposits(state, table, moment.now, deposits) : book_deposits(table, draft))
    return out(CommandDenied{table.key, refused->rule, refused->reason});
  if (!state.second_approval) return;
  BookingHeld held{table.key, table.by, "the deposits of ", {}, moment.now};
  for (const Payment& row : table.rows) held.title += (&row == table.rows.data() ? "" : ", ") + deposit_row_text(row);
  held.deposits = table.rows;
  hold_booking(state, std::move(held), draft);
}

void Treasury::decide(const State& state, const AssignPayer& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  const IdempotencyStatus standing = standing_in(state.bookings.keys, command.key, payer_digest(command));
  if (!passes_command_checks(TreasuryCommand::setting, standing, command.key, command.by, draft)) return;
  if (command.payer.empty() || !is_display_text(command.payer, payer_bytes_max))
    return deny(command.key, Code::TEXT_INVALID, display_text_rule("a payer's name", payer_bytes_max) + ", and not empty", out);
  if (!command.investor.empty() && !state.account_index.contains(command.investor))
    return deny(command.key, Code::UNKNOWN_INVESTOR,
                "there is no investor '" + std::string(command.investor.text()) + "'. Check the name, or add the investor first",
                out);
  out(PayerAssigned{command.key, command.by, command.payer, command.investor, command.forget, moment.now});
}

void Treasury::evolve(State& state, const PayerAssigned& assigned) {
  state.bookings.keys.add(fingerprint_of(assigned.key.text()), payer_digest(assigned));
}

}  // namespace tally
