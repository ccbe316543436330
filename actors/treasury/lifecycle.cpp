// The treasury's part in opening balances, and in closing an investor.
//
//   ImportBalances --> BalancesImported --each investor--> deposit, allotments, InvestorOpened --> lots, high-water mark
//
// Under second approval, BookingHeld comes first, and the table is valued when it is approved (held_bookings.cpp).
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/payouts/leavers.hpp"
#include "actors/treasury/bookings/opening_balances.hpp"
#include "actors/treasury/payouts/reserves.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "actors/rules/wording.hpp"

namespace tally {
namespace {

constexpr std::size_t opening_title_investors_max = 10;

// The description shown to the operator who must approve the import.
std::string opening_title(const ImportBalances& command, const std::vector<OpeningBalance>& balances) {
  const std::size_t listed = std::min(balances.size(), opening_title_investors_max);
  std::string title = "the import of opening balances (";
  for (std::size_t i = 0; i < listed; ++i)
    title += (i == 0 ? "" : ", ") + recorded_money_text(balances[i].equity) + " for " + std::string(balances[i].investor.text());
  Money rest;
  for (std::size_t i = listed; i < balances.size(); ++i) rest += balances[i].equity;
  if (listed < balances.size())
    title += ", " + recorded_money_text(rest) + " for " + std::to_string(balances.size() - listed) + " more";
  return title + (command.allow_difference ? ", allowed to differ from the broker)" : ")");
}

void book_opening_holding(const TreasuryState& state, InvestorId investor, const OpeningHolding& holding, TreasuryDraft& draft) {
  const auto conversion_leg = [&](const std::string& currency, Money amount) {
    const CashRow row{investor, holding.subscription, {}, amount};
    draft(CashAttributed{draft.next_sequence(), 0, FactKind::conversion, {}, currency, draft.now(), amount, {row}, draft.now()});
  };
  if (holding.foreign_value != Money{}) {
    conversion_leg({}, -in_account_currency(holding.foreign_value, rate_of(state, holding.currency)));
    conversion_leg(holding.currency, holding.foreign_value);
  }
  if (holding.lots.empty()) return;
  PositionsConverted opened;
  opened.sequence = draft.next_sequence();
  opened.kind = FactKind::opening_balance;
  opened.product = holding.product;
  opened.currency = holding.currency;
  opened.price = holding.price;
  opened.mark = recent_price(state, holding.product, draft.now()).value_or(holding.price);
  opened.effective_at = opened.at = draft.now();
  opened.broker_cash = -holding.market_value;
  const Quantity before = stake_of(state, state.book_of(holding.subscription)).position;
  opened.rows = {{investor, holding.subscription, before, before + opening_position(holding), {}, {}, opened.broker_cash}};
  opened.lots = holding.lots;
  draft(std::move(opened));
}

// If there is no performance fee yet, a zero-rate balance stores the high-water mark for later fee terms.
void carry_loss_forward(const TreasuryState& state, const OpeningBalance& opening, TreasuryDraft& draft) {
  if (opening.high_water_mark == opening.equity) return;
  FeeBalance balance{opening.investor, FactKind::performance_fee, {}, {}, {}};
  if (const auto fees = state.fees.balances.find(opening.investor); fees != state.fees.balances.end())
    for (const FeeLine& line : fees->second.lines)
      if (line.balance.kind == balance.kind) balance = line.balance;
  balance.high_water_mark = opening.high_water_mark;
  balance.charged = {};
  draft(FeesAssessed{draft.next_sequence(), FeeOccasion::terms, {}, {}, draft.now(), false, {balance}, draft.now()});
}

}  // namespace

void Treasury::decide(const State& state, const ImportBalances& command, const Moment& moment, Out<Events>& out) {
  const std::uint32_t digest = opening_digest(command.rows);
  TreasuryDraft draft(state, moment, out);
  IdempotencyStatus standing = standing_in(state.imports, command.key, digest);
  if (standing == IdempotencyStatus::fresh) standing = standing_in(state.bookings.keys, command.key, digest);
  if (!passes_command_checks(TreasuryCommand::other, standing, command.key, command.by, draft, "for another table")) return;
  OpeningPlan plan = plan_opening(state, command.rows, moment.now);
  if (plan.refusal) return out(CommandDenied{command.key, plan.refusal->rule, plan.refusal->reason});
  if (state.second_approval) {
    BookingHeld held{command.key, command.by, opening_title(command, plan.balances), {}, moment.now};
    held.opening = command;
    return hold_booking(state, std::move(held), draft);
  }

  out(BalancesImported{command.key, command.by, digest, std::move(plan.balances), moment.now});
}

void Treasury::decide(const State& state, const InvestorOpened& opened, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  for (const OpeningHolding& holding : opened.balance.holdings) book_opening_holding(state, opened.investor, holding, draft);
  carry_loss_forward(state, opened.balance, draft);
}

// Charges the remaining fees. The final withdrawal charges only its pro-rata part of them if it leaves a receivable behind.
void Treasury::decide(const State& state, const InvestorClosed& closed, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (reserves_of(state, moment.now).contains(closed.investor))
    draft.set_deadline(std::string(reserve_deadline_prefix) + std::string(closed.investor.text()),
                       moment.now + reserve_days * ns_per_day);
  if (state.fees.terms.empty() || closed.paid == Money{}) return;
  FeeAssessment fees(state, {FeeOccasion::flow, moment.now, true, [](const FeeBalance&) { return true; }});
  fees.add(closed.investor);
  fees.emit(draft);
}

void Treasury::evolve(State& state, const BalancesImported& imported) {
  state.imports.add(fingerprint_of(imported.key.text()), static_cast<std::uint32_t>(imported.digest));
  for (const OpeningBalance& balance : imported.rows) state.opening.insert(balance.investor);
}

void Treasury::evolve(State& state, const InvestorOpened& opened) {
  update_booking_register(state, opened);
  state.opening.erase(opened.investor);
}

}  // namespace tally
