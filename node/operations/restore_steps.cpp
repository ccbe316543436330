#include "node/operations/restore_steps.hpp"

#include <fmt/format.h>

#include "actors/broker_session/resting_stops.hpp"
#include "actors/netting_book/held_exits.hpp"
#include "actors/netting_book/protection.hpp"
#include "actors/reconciliation/restore.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/treasury.hpp"
#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"
#include "messages/stop_order_id.hpp"
#include "node/core/remedies.hpp"
#include "node/operations/account_condition.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

constexpr std::int64_t listed_payments_ns = 7 * ns_per_day;  // a bank statement may date a payment this much later

std::string unrecorded_cash_text(const ReconciliationState& state) {
  if (!state.balance) return "The broker reports no balance, so a forgotten payment is not noticed.";
  const std::optional<Money> excess = reconciling::unrecorded_cash(state);
  if (!excess) return "The cash is compared when all trades are known.";
  if (abs(*excess) < state.minimum_unit) return "The cash agrees now, so only payments that cancel out can be missing.";
  return fmt::format("Apart from trades, the broker has {} {} {} than the books.", money_text(abs(*excess), state.minimum_unit),
                     state.currency, *excess > Money{} ? "more" : "less");
}

std::string unfunded_text(const ReconciliationState& state) {
  std::string text;
  for (const InvestorId investor : state.restore->unfunded)
    text += fmt::format(" The money of {} cannot have paid for the positions that were assigned to them.", investor.text());
  return text;
}

RestoreStep payments_step(const ReconciliationState& state, const TreasuryState& treasury) {
  const Time since = state.restore->since;
  RestoreStep step{fmt::format("Record the new investors and the payments since {}, with the dates in the bank statement. {}",
                               since == Time{} ? "the backup" : local_date_text(treasury, since), unrecorded_cash_text(state)),
                   {"`tally investor add NAME AMOUNT --date DATE`", "`tally investor deposit INVESTOR AMOUNT --date DATE`",
                    "`tally investor deposit --file BANK_EXPORT`", "`tally investor withdraw INVESTOR AMOUNT --date DATE`"}};
  for (const auto& [serial, booking] : treasury.bookings.kept) {
    if (!is_flow(booking.id.kind) || booking.reversed_by || (!booking.pending && since - booking.at > listed_payments_ns))
      continue;
    for (const auto& [owner, row] : booking.rows)
      step.lines.push_back(fmt::format(
          "In the books already: {}, {} {} {}", local_date_text(treasury, booking.value_at.value_or(booking.at)),
          owner.first.text(), row.amount > Money{} ? "deposited" : "withdrew", money_text(abs(row.amount), state.minimum_unit)));
  }
  for (const auto& [investor, payout] : treasury.payouts)
    step.lines.push_back(fmt::format("Still under way: {} withdraws {}. If it was paid, record it after its sales are assigned.",
                                     investor.text(), money_text(payout.request.amount, state.minimum_unit)));
  return step;
}

// A fee below the currency's unit is left out, because it is usually the broker's rounding of the amount.
std::string lost_fill_line(const ReconciliationState& state, const LostFill& fill) {
  const std::string foreign = reconciling::currency_of(state, fill.product);
  const std::string& currency = foreign.empty() ? state.currency : foreign;
  const Money unit = foreign.empty() ? state.minimum_unit : one_cent;
  return fmt::format("Fill {}: {} {} UTC, {}{} {} {} at {} {}{}", fill.number, iso_time(fill.at).substr(0, 10),
                     iso_time(fill.at).substr(11, 5), is_stop_id(fill.order.text()) ? "a protective stop " : "",
                     fill.quantity > Quantity{} ? "bought" : "sold", abs(fill.quantity).text(), fill.product.text(),
                     fill.price.text(), currency,
                     abs(fill.fee) < unit ? "" : ", fee " + money_text(fill.fee, unit) + ' ' + currency);
}

RestoreStep fills_step(const ReconciliationState& state) {
  RestoreStep step{"Run `tally drift assign`. It proposes the owners of these fills in one table, which you confirm or edit."};
  for (const LostFill& fill : state.restore->fills)
    if (fill.open) step.lines.push_back(lost_fill_line(state, fill));
  return step;
}

RestoreStep orders_step(const ReconciliationState& state) {
  RestoreStep step{"The lost node left these orders open. Cancel them at the broker, or wait until they fill."};
  for (const LostFill& order : state.restore->orders)
    step.lines.push_back(fmt::format("{}: {} {} {}", order.order.text(), order.quantity > Quantity{} ? "buy" : "sell",
                                     abs(order.quantity).text(), order.product.text()));
  return step;
}

// The products with open fills in which the lost node's stops rest, and the others in which no exit can close a part of the
// broker's position, because it may stem from lost entries.
struct LostProtection {
  std::vector<ProductId> kept;
  std::map<ProductId, std::string> exposed;  // such as "17 of 201 SPY"
};

LostProtection lost_protection(ShardReading& reading, Symbol account) {
  const ReconciliationState& state = reading.state<Reconciliation>(account);
  LostProtection protection;
  for (const auto& [product, trades] : state.restore->counted) {
    if (!reconciling::oldest_open_fill(state, product)) continue;
    if (resting_stops::keeps_lost_stop(reading.state<BrokerSession>(account), product)) {
      protection.kept.push_back(product);
      continue;
    }
    const NettingBook::State& book = reading.state<NettingBook>(product.symbol());
    const Quantity held = book.position + book.drift;
    const Quantity unprotected = abs(held) - netting::net_position(book, {static_cast<std::int8_t>(sign(held))});
    if (held != Quantity{} && unprotected > Quantity{})
      protection.exposed[product] = fmt::format("{} of {} {}", unprotected.text(), abs(held).text(), product.text());
  }
  return protection;
}

std::string exposure_text(const std::string& quantities) {
  return "No stop protects " + quantities + " at the broker, even while the node runs, until the fills are assigned.";
}

std::string protection_text(const LostProtection& protection) {
  std::string kept, exposed;
  for (const ProductId product : protection.kept) kept.append(kept.empty() ? "" : ", ").append(product.text());
  for (const auto& [product, quantity] : protection.exposed) exposed.append(exposed.empty() ? "" : ", ").append(quantity);
  return (kept.empty() ? "" : " The lost node's stops in " + kept + " keep resting at the broker.") +
         (exposed.empty() ? "" : ' ' + exposure_text(exposed));
}

// A problem of its own reaches the phone also if the protection is lost during the hold, and silences the dead man's switch.
void add_missing_stops(const TreasuryState& treasury, const LostProtection& protection, const Phrase& remedy,
                       AccountCondition& condition) {
  std::set<ProductId> instructed;
  for (const SubscriptionBook& book : treasury.subscriptions)
    if (treasury.instructions.in_force.stop_of(book.source)) instructed.insert(book.product);
  for (const auto& [product, quantity] : protection.exposed)
    if (instructed.contains(product))
      condition.problems.push_back(
          problem_of(Code::STOP_NOT_RESTING, exposure_text(quantity), std::string(product.text()), remedy));
}

bool is_among(const HealthProblem& row, std::initializer_list<Code> codes) {
  return std::ranges::any_of(codes, [&](Code code) { return row.code == code; });
}

// Once the fills have their owners, the usual advice on cash applies again.
void withdraw_advice(bool has_open_fills, const Phrase& remedy, AccountCondition& condition) {
  using enum Code;
  std::erase_if(condition.tasks, [&](const HealthProblem& task) {
    return is_among(task, {MONEY_TO_SEND, LEAVER_TO_PAY, CASH_OVERDRAWN, POSITIONS_DIFFER, DEPOSIT_IDLE, FEES_UNPAID,
                           PLAN_DIFFERS, HELD_PART_IDLE}) ||
           (has_open_fills && is_among(task, {CASH_UNASSIGNED, NEGATIVE_EQUITY}));
  });
  for (HealthProblem& task : condition.tasks)
    if (has_open_fills && is_among(task, {CASH_MISSING, TRANSFER_OPEN})) task.set_remedy(remedy);
  std::erase_if(condition.gaps, [](const PositionGap& gap) { return gap.kind != GapKind::exit; });
  condition.resizes.clear();
}

// The remedy must not tempt anyone to confirm on the wrong machine.
Phrase second_copy_remedy() {
  return phrase(
      "If this machine was replaced, stop its node for good. If it is the one to keep, replace the keys at the broker, "
      "which stops the other, and then {}.",
      suggest(ActionKind::CONFIRM_TAKEOVER, "other copy stopped"));
}

HealthProblem second_copy_problem(const SecondCopyFound& found) {
  return problem_of(
      Code::SECOND_COPY,
      fmt::format("A second copy of this account trades at the broker, such as on a restored or a replaced machine. "
                  "This copy sends and cancels nothing, not even exits. It found the order {} in {}, which it never sent.",
                  found.order.text(), found.product.text()),
      "", second_copy_remedy());
}

}  // namespace

std::vector<RestoreStep> restore_steps(ShardReading& reading, Symbol account) {
  const ReconciliationState& state = reading.state<Reconciliation>(account);
  if (!state.is_restoring()) return {};
  if (state.restore->has_second_copy) return {{"A second copy of this account trades. " + second_copy_remedy().terminal}};
  if (state.restore->phase != RestorePhase::differs) return {{"Connect the broker, and run `tally reconcile`."}};
  std::vector<RestoreStep> steps{payments_step(state, reading.state<Treasury>(account)),
                                 {"Repeat any later changes to plans and subscriptions. These changes have no date, so first "
                                  "assign any listed fills that preceded each one. If a signal provider has changed its "
                                  "direction, send its last signal again. Strategies catch up by themselves."}};
  steps.front().text += protection_text(lost_protection(reading, account));
  if (reconciling::oldest_open_fill(state))
    steps.push_back(fills_step(state));
  else if (!state.restore->unfunded.empty())
    steps.push_back(
        {"Record a missing deposit, or take back a wrong assignment with `tally undo`. If a deposit was invested twice, close "
         "the surplus with `tally flatten`." +
         unfunded_text(state)});
  if (const auto& doubt = reading.state<Treasury>(account).proof.doubt; doubt && doubt->range.match == BalanceMatch::several)
    steps.push_back(
        {"The balance does not show which payments have moved. Confirm those in `tally transfer list` that are on "
         "your bank statement."});
  if (!state.restore->orders.empty()) steps.push_back(orders_step(state));
  steps.push_back({"Run `tally reconcile`. The account resumes when nothing differs. Otherwise `tally status` shows the rest."});
  steps.push_back({"When it has resumed, close each investor again who had left: `tally investor close INVESTOR`"});
  return steps;
}

void hide_effects_of_second_copy(std::vector<HealthProblem>& problems) {
  using enum Code;
  if (std::ranges::none_of(problems, [](const HealthProblem& problem) { return problem.code == SECOND_COPY; })) return;
  std::erase_if(problems, [](const HealthProblem& problem) {
    return is_among(problem, {NOT_RECONCILED, DRIFT_OPEN, PRODUCT_STUCK, EXIT_OVERDUE, EXIT_HELD, EXIT_NEEDS_NODE, ENTRY_MISSED,
                              ENTRY_DELAYED, SESSION_MISSED, POSITION_UNPROTECTED, STOP_NOT_RESTING});
  });
}

void add_restore_problem(ShardReading& reading, Symbol account, Time now, AccountCondition& condition) {
  const ReconciliationState& state = reading.state<Reconciliation>(account);
  if (!state.is_restoring()) return;
  const auto fills = std::ranges::count(state.restore->fills, true, &LostFill::open);
  const Phrase remedy = remedy_for(text_of(Code::RESTORE_INCOMPLETE), "");
  withdraw_advice(fills > 0, remedy, condition);
  std::erase_if(condition.unprotected, [&](const std::string& name) {
    return reconciling::oldest_open_fill(state, reading.state<Subscription>(Symbol(name)).product) != nullptr;
  });
  if (const auto& found = reading.state<BrokerSession>(account).copies.found)
    return void(condition.problems.insert(condition.problems.begin(), second_copy_problem(*found)));
  if (state.restore->phase != RestorePhase::differs) return;
  std::erase_if(condition.problems, [](const HealthProblem& problem) { return problem.code == Code::NOT_RECONCILED; });
  const LostProtection protection = lost_protection(reading, account);
  add_missing_stops(reading.state<Treasury>(account), protection, remedy, condition);
  std::string text =
      "The restored books differ from the broker, so the account invests and pays nothing. " + unrecorded_cash_text(state);
  if (fills > 0)
    text += fmt::format(" {} {} no owner.{}", fills, fills == 1 ? "fill has" : "fills have", protection_text(protection));
  if (fills == 0) text += unfunded_text(state);
  for (const auto& [product, trades] : state.restore->counted) {
    if (trades == LostTrades{} || netting::held_exits(reading.state<NettingBook>(product.symbol()), now).empty()) continue;
    text += fmt::format(" An exit in {} waits, because it may have been made already.", product.text());
    condition.failed_exits.erase(product);
    for (PositionGap& gap : condition.gaps)
      if (gap.row.product == product) gap.remedy = remedy;
  }
  condition.problems.insert(condition.problems.begin(), problem_of(Code::RESTORE_INCOMPLETE, std::move(text)));
}

}  // namespace tally
