// Reversals, large charges and imports that wait for a second operator. Each is validated when it is requested, and again when
// it is approved.
#include <algorithm>
#include <ranges>

#include "actors/rules/denial.hpp"
#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/facts/fact_validation.hpp"
#include "actors/treasury/protection/instructions.hpp"
#include "actors/treasury/bookings/opening_balances.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "actors/treasury/payouts/write_off.hpp"
#include "actors/rules/wording.hpp"
#include "market/boundary/possible.hpp"

namespace tally {
namespace {

constexpr bool is_charge(FactKind kind) {
  return kind == FactKind::account_charge || kind == FactKind::broker_fee || kind == FactKind::borrow_fee ||
         kind == FactKind::withholding_tax || kind == FactKind::interest || is_holding_income(kind);
}

// The charge's size in the account's currency. Without an exchange rate, it exceeds every limit.
Money charge_value(const TreasuryState& state, const AccountFact& fact) {
  const Money amount = abs(fact.broker_amount.value_or(Money{}));
  if (cash_currency(state, fact).empty()) return amount;
  const Price rate = rate_of(state, fact.currency);
  return rate == Price{} ? boundary::amount_max : in_account_currency(amount, rate);
}

// Sums the small charges of the last 24 hours, so that a large charge cannot avoid approval by being split up.
Money small_charges_today(const TreasuryState& state, FactKind kind, Time now) {
  Money sum;
  for (const auto& [serial, booking] : std::views::reverse(state.bookings.kept)) {
    if (now - booking.at >= ns_per_day) break;
    const auto record =
        booking.id.kind == BookingKind::fact ? state.facts.records.find(booking.id.number) : state.facts.records.end();
    if (booking.reversed_by || record == state.facts.records.end() || record->second.fact.kind != kind) continue;
    if (const Money value = charge_value(state, record->second.fact); value <= *state.bookings.approval_above) sum += value;
  }
  return sum;
}

TreasuryState without_second_approval(TreasuryState state) {
  state.bookings.approval_above.reset();
  state.bookings.keys = {};  // so that the request is not treated as a retry of itself
  return state;
}

// The result of a dry run of a charge.
struct ChargeTrial {
  std::optional<CommandDenied> denied{};
  std::optional<AccountFact> recorded{};
};

ChargeTrial try_charge(const TreasuryState& unguarded, const BookFact& command, const Moment& moment) {
  std::uint64_t sequence = 0;
  std::vector<Event> decided;
  Out<Treasury::Events> out({}, sequence, decided);
  Treasury::decide(unguarded, command, moment, out);
  ChargeTrial trial;
  for (const Event& event : decided) {
    if (const auto* denied = get_if<CommandDenied>(&event.body)) trial.denied = *denied;
    if (const auto* recorded = get_if<FactRecorded>(&event.body); recorded && !trial.recorded) trial.recorded = *recorded->fact;
  }
  return trial;
}

std::optional<FactRefusal> book_approved_import(const ImportBalances& command, TreasuryDraft& draft) {
  OpeningPlan plan = plan_opening(draft.state(), command.rows, draft.now());
  if (!plan.refusal)
    draft(BalancesImported{command.key, command.by, opening_digest(command.rows), std::move(plan.balances), draft.now()});
  return plan.refusal;
}

std::optional<FactRefusal> book_import_or_reversal(const BookingHeld& held, TreasuryDraft& draft) {
  if (auto refused = check_stopped_entities(TreasuryCommand::other, draft)) return refused;
  if (held.plan || held.following) return apply_approved_plan(held, draft);
  if (!held.deposits.empty()) return book_deposits({held.key, held.by, held.deposits}, draft);
  if (held.amendment) return amend_books(*held.amendment, draft);
  if (held.write_off) return book_approved_write_off(held, draft);
  if (!held.reverses) return book_approved_import(*held.opening, draft);
  return reverse_booking({held.key, held.by, held.reverses->kind, held.reverses->number, held.reason}, draft);
}

}  // namespace

void hold_booking(const TreasuryState& state, BookingHeld held, TreasuryDraft& draft) {
  if (state.bookings.held.size() >= bookings_held_max)
    return deny(held.key, Code::TOO_MANY_TRANSFERS,
                "too many requests wait for approval. Approve or cancel some first (see `tally transfer list`)", draft);
  draft(std::move(held));
}

bool hold_large_charge(const TreasuryState& state, const BookFact& command, TreasuryDraft& draft) {
  const AccountFact& fact = *command.fact;
  if (!state.bookings.approval_above || command.from_broker || !is_charge(fact.kind)) return false;
  if (fact.kind == FactKind::interest && fact.broker_amount > Money{} && !fact.investor) return false;
  const IdempotencyStatus standing = standing_in(state.bookings.keys, command.key, charge_digest(fact));
  if (!passes_command_checks(TreasuryCommand::fact, standing, command.key, command.by, draft, "for another booking")) return true;
  std::optional<AccountFact> recorded = try_charge(without_second_approval(state), command, draft.moment()).recorded;
  if (!recorded) return false;
  if (recorded->kind != fact.kind) recorded->broker_amount = fact.broker_amount;  // a tax that was merged into its dividend
  const Money value = charge_value(state, *recorded);
  if (value + small_charges_today(state, fact.kind, draft.now()) <= *state.bookings.approval_above) return false;
  const std::string title = "the " + fact_title(fact) + " (" + recorded_money_text(-recorded->broker_amount.value_or(Money{})) +
                            (recorded->currency.empty() ? "" : ' ' + recorded->currency) +
                            (fact.investor ? ", borne by " + std::string(fact.investor->text()) : ", shared") + ')';
  hold_booking(
      state, {command.key, command.by, title, value, draft.now(), {}, {}, fact, command.holders, command.period, command.undated},
      draft);
  return true;
}

void Treasury::decide(const State& state, const TransferUpdated& updated, const Moment& moment, Out<Events>& out) {
  const Transfer& transfer = updated.transfer;
  if (transfer.kind < TransferKind::reversal || transfer.command.deposit || transfer.status == TransferStatus::requested) return;
  const auto held = std::ranges::find(state.bookings.held, transfer.key, &BookingHeld::key);
  if (held == state.bookings.held.end()) return;
  BookingReleased released{held->key, transfer.number, {}};
  if (transfer.status == TransferStatus::approved && held->instructions) {
    released.denial = apply_instructions(state, *held->instructions, out);
  } else if (transfer.status == TransferStatus::approved && !held->charge) {
    TreasuryDraft draft(state, moment, out);
    if (const auto refused = book_import_or_reversal(*held, draft)) {
      out(CommandDenied{held->key, refused->rule, refused->reason});
      released.denial = refused->reason;
    }
  } else if (transfer.status == TransferStatus::approved) {
    const TreasuryState unguarded = without_second_approval(state);
    const BookFact command{held->key, held->by, *held->charge, held->holders, false, {}, held->period, held->undated};
    if (const auto denied = try_charge(unguarded, command, moment).denied) released.denial = denied->reason;
    decide(unguarded, command, moment, out);
  }
  out(std::move(released));
}

}  // namespace tally
