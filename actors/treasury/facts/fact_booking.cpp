// Books a fact (a corporate action or non-trade payment) by emitting the difference between its effect before and after a change.
// Any amount that cannot be allocated to investors becomes a drift (reconciliation break).
#include "actors/treasury/facts/fact_booking.hpp"

#include <algorithm>

#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/facts/fact_announcements.hpp"
#include "actors/treasury/facts/fact_transfer_fees.hpp"
#include "actors/treasury/facts/lost_fill_fees.hpp"
#include "actors/treasury/interest/postings.hpp"
#include "actors/treasury/facts/restatement.hpp"
#include "market/boundary/possible.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// The cash and position changes that one fact record has booked.
struct FactEffect {
  std::vector<CashRow> cash;
  accounting::PositionAllocation positions;
  Money unexplained;
};

FactEffect effect_of(const TreasuryState& state, const FactRecord& record, bool paid) {
  const AccountFact& fact = record.fact;
  FactEffect effect;
  if (!is_booked(record) || fact.kind == FactKind::ticker_change) return effect;
  const accounting::AllocationTerms terms = allocation_terms(state, fact);
  if (is_cash_fact(fact.kind)) {
    accounting::CashAllocation cash = accounting::allocate_cash(fact, *record.holders, record.accrued, paid, terms);
    return {std::move(cash.rows), {}, cash.unexplained};
  }
  const ProductDefined& product = state.markets.at(fact.product).terms;
  if (has_share_ratio(fact.kind))
    effect.positions = accounting::allocate_ratio(fact, *record.holders, terms);
  else if (is_settlement(fact.kind))
    effect.positions = accounting::allocate_settlement(fact, *record.holders, product.margin || product.contract, terms);
  else
    effect.positions = accounting::allocate_exercise(fact, *record.holders, *product.contract, terms);
  effect.unexplained = effect.positions.unexplained;
  return effect;
}

// A new fact that takes over accruals starts from the receivables and payables that they booked.
FactEffect effect_before(const TreasuryState& state, const FactChange& change) {
  if (change.before) return effect_of(state, *change.before, change.before->paid);
  FactEffect effect;
  if (change.after.accrued)
    for (const FactHolder& holder : *change.after.holders) effect.cash.push_back(accounting::unpaid_row(holder, holder.weight));
  return effect;
}

bool is_out_of_range(const FactEffect& effect) {
  const auto large_cash = [](const CashRow& row) { return abs(row.amount()) > boundary::amount_max; };
  const auto large_position = [](const ConvertedRow& row) {
    return abs(row.cash) > boundary::amount_max || std::max(abs(row.after), abs(row.delivered)) > boundary::quantity_max;
  };
  return std::ranges::any_of(effect.cash, large_cash) || std::ranges::any_of(effect.positions.rows, large_position);
}

std::string mismatch_text(const FactRecord& record, const FactEffect& effect) {
  const std::string position = accounting::net_position(*record.holders).text();
  if (effect.unexplained == Money{})
    return "the broker's position after the " + fact_title(record.fact) + " differs by " +
           effect.positions.unexplained_quantity.text() + " from what the account's position of " + position + " gives";
  if (record.holders->empty()) return "nobody held anything to which the " + fact_title(record.fact) + " could be allocated";
  return "the broker's amount for the " + fact_title(record.fact) + " differs by " + effect.unexplained.text() +
         " from what can be allocated" + (record.fact.product.empty() ? "" : " to the account's position of " + position);
}

bool has_mismatch(const FactEffect& effect) {
  return effect.unexplained != Money{} || effect.positions.unexplained_quantity != Quantity{};
}

std::optional<FactRefusal> check_effect(const TreasuryState& state, const FactChange& change) {
  const FactRecord& record = change.after;
  if (auto refused = is_booked(record) ? check_payment_currency(state, record) : std::nullopt) return refused;
  const FactEffect effect = effect_of(state, record, true);
  if (is_out_of_range(effect)) decimal_text::overflow("a fact");
  if (!change.denies_mismatch || !is_booked(record)) return std::nullopt;
  const AccountFact& fact = record.fact;
  if (has_mismatch(effect))
    return FactRefusal{Code::FACT_MISMATCH, mismatch_text(record, effect) + ". Check the rate, the amount and the date"};
  Money gross;
  for (const CashRow& row : effect.cash) gross += row.amount() - row.tax;
  if (fact.broker_tax && *fact.broker_tax > std::max(gross, Money{}))
    return FactRefusal{Code::FACT_MISMATCH, "the tax on the " + fact_title(fact) + " exceeds what the broker pays"};
  return std::nullopt;
}

// The name of a fact's deadline. Simultaneous deadlines fire in name order, so the digit sets the priority: dividends per old
// share, then splits, then other facts, and last those that end the product.
std::string fact_deadline(const AccountFact& fact, std::uint64_t number) {
  const char order = fact.per_old_share ? '0' : fact.kind == FactKind::split ? '1' : ends_product(fact) ? '3' : '2';
  return std::string(treasury_deadline::fact) + order + ':' + std::to_string(number);
}

void emit_record(std::uint64_t number, const FactChange& change, TreasuryDraft& draft) {
  const FactRecord& after = change.after;
  const FactRecord* before = change.before ? &*change.before : nullptr;
  if (!before || before->status != after.status || before->fact != after.fact)
    draft(FactRecorded{change.key.empty() ? after.key : change.key, change.by, number, after.status, after.fact, draft.now(),
                       change.digest});
  if (after.period && !(before && before->period)) draft(PeriodLedgerRecorded{number, *after.period, draft.now()});
  const bool was_booked = before && is_booked(*before);
  if (is_booked(after)) {
    const bool holders_changed = !was_booked || before->holders != after.holders;
    if (holders_changed || before->paid != after.paid || before->accrued != after.accrued)
      draft(FactAllocated{number, holders_changed ? after.holders : std::nullopt, after.accrued, after.paid, draft.now()});
  }
  if (after.status == FactStatus::scheduled && (!before || before->fact.effective_at != after.fact.effective_at))
    draft.set_deadline(fact_deadline(after.fact, number), after.fact.effective_at);
  if (is_booked(after) && !after.paid && after.fact.pay_at && (!was_booked || before->fact.pay_at != after.fact.pay_at))
    draft.set_deadline(fact_deadline(after.fact, number), *after.fact.pay_at);
}

void emit_mismatch(const FactChange& change, const FactEffect& before, const FactEffect& after, TreasuryDraft& draft) {
  const Money amount = after.unexplained - before.unexplained;
  const Quantity quantity = after.positions.unexplained_quantity - before.positions.unexplained_quantity;
  if (amount == Money{} && quantity == Quantity{}) return;
  const AccountFact& fact = change.after.fact;
  const ProductId product = quantity != Quantity{} && !fact.into.empty() ? fact.into : fact.product;
  draft(FactMismatched{change.key.empty() ? change.after.key : change.key, product, quantity, amount,
                       cash_currency(draft.base(), fact), fact_title(fact), fact.effective_at});
  // The restore's hold lasts until the lost fills explain the difference.
  if (fact.kind == FactKind::split && draft.base().restore.active) return;
  if (has_mismatch(after) && is_transfer_fee(fact))
    draft.alert(Code::FACT_MISMATCH, Severity::warning, "transfer fee",
                "The broker's transfer fee of " + (-amount).text() + " on " + local_date_text(draft.base(), fact.effective_at) +
                    " matches no single investor's deposit or withdrawal. Assign it to that investor as a drift (see `tally "
                    "drift list`).");
  else if (has_mismatch(after) && !belongs_to_lost_fill(fact))
    draft.alert(Code::FACT_MISMATCH, Severity::critical, fact.product.text(),
                "The books and the broker disagree: " + mismatch_text(change.after, after) +
                    ". The difference is a drift (see `tally drift list`).");
}

bool has_withdrawn_everything(const TreasuryState& state, InvestorIndex investor) {
  const Money equity = equity_of(state, investor);
  return state.accounts[investor].positions.empty() && equity >= Money{} && equity < state.minimum_unit;
}

}  // namespace

bool is_booked(const FactRecord& record) { return record.status == FactStatus::booked || record.status == FactStatus::confirmed; }

bool follows_positions(const FactRecord& record) {
  const FactKind kind = record.fact.kind;
  return is_booked(record) && is_cash_fact(kind) && !record.accrued && kind != FactKind::broker_fee &&
         !belongs_to_fill(record.fact);
}

void emit_cash(const TreasuryState& state, std::uint64_t number, const AccountFact& fact, std::vector<CashRow> rows,
               TreasuryDraft& draft) {
  move_to_payment_currency(state, fact, rows);
  if (rows.empty()) return;
  Money broker_cash;
  std::map<InvestorId, Money> amounts;
  for (const CashRow& row : rows) {
    broker_cash += row.cash + row.residual;
    amounts[row.investor] += row.amount();
  }
  draft(CashAttributed{draft.next_sequence(), number, fact.kind, fact.product, cash_currency(state, fact), fact.effective_at,
                       broker_cash, std::move(rows), draft.now()});
  for (const auto& [investor, amount] : amounts) {
    const auto index = state.account_index.find(investor);
    if (index == state.account_index.end()) continue;
    if (amount < Money{} && (!fact.currency.empty() || equity_of(state, index->second) < -amount))
      draft.may_cause_shortfall = true;
    // Only informational for a closed investor: a credit is paid out automatically, and a debt has its own alert.
    const bool is_routine = state.leavers.contains(investor);
    if (number != 0 && amount != Money{} && has_withdrawn_everything(state, index->second))
      draft.alert(Code::FORMER_INVESTOR, is_routine ? Severity::info : Severity::warning, investor.text(),
                  std::string(investor.text()) + " has withdrawn everything, and now " +
                      (amount > Money{} ? "receives " : "owes ") + abs(amount).text() + " from the " + fact_title(fact) + ".");
  }
}

std::optional<FactRefusal> book_change(const TreasuryState& state, const FactChange& change, TreasuryDraft& draft) {
  const AccountFact& fact = change.after.fact;
  FactEffect before, after;
  try {
    if (auto refused = check_effect(state, change)) return refused;
    before = effect_before(state, change);
    after = effect_of(state, change.after, change.after.paid);
  } catch (const DecimalError&) {
    return FactRefusal{Code::FACT_INVALID, "the " + fact_title(fact) + " gives amounts that are out of range. Check its numbers"};
  }
  const std::uint64_t number = change.number != 0 ? change.number : draft.next_fact();
  const bool is_first = is_booked(change.after) && !(change.before && is_booked(*change.before));
  emit_record(number, change, draft);
  if (is_cash_fact(fact.kind)) {
    if (is_first && fact.quantity) emit_fee_asset_sale(state, number, fact, draft);
    emit_cash(state, number, fact, accounting::row_differences(before.cash, after.cash, allocation_terms(state, fact).unit),
              draft);
  } else if (is_first && fact.kind != FactKind::ticker_change) {
    emit_positions(state, number, fact, after.positions, draft);
  } else if (is_booked(change.after)) {
    emit_position_correction(state, number, fact, before.positions, after.positions, draft);
  }
  emit_mismatch(change, before, after, draft);
  if (is_first && change.after.period && change.after.period->assumed)
    draft.alert(Code::PERIOD_ASSUMED, Severity::info, "fact " + std::to_string(number),
                "The " + fact_title(fact) + " names no period, so it is shared by the daily balances since " +
                    local_date_text(state, *fact.period_from) + ". If that is wrong, reverse it and book it again with --from.");
  return std::nullopt;
}

std::optional<FactRefusal> book_due_fact(const TreasuryState& state, FactChange change, TreasuryDraft& draft) {
  FactRecord& record = change.after;
  if (const auto span = span_of_posting(state, record.fact)) return book_posting(std::move(change), *span, draft);
  if (auto refused = check_no_later_conversion(state, record)) return refused;
  try {
    if (auto refused = complete_fact(state, record)) return refused;
  } catch (const DecimalError&) {
    return FactRefusal{Code::FACT_INVALID, "the " + fact_title(record.fact) + " gives a price that is out of range"};
  }
  if (!is_period_cost(record.fact)) record.period.reset();  // the period only served to supply a past mark price
  record.status = FactStatus::booked;
  record.paid = !is_cash_fact(record.fact.kind) || !record.fact.pay_at ||
                (*record.fact.pay_at <= draft.now() && !is_announced_dividend(record.fact));
  return book_change(state, change, draft);
}

void book_fee_asset(const FillSplit& fill, std::vector<FactHolder> owners, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  FactRecord record{IdempotencyKey("fee:" + std::string(fill.execution.text())),
                    {.kind = FactKind::broker_fee,
                     .effective_at = std::max(fill.at, Time{1}),
                     .product = fill.batch.product,
                     .into = fill.fee_product,
                     .quantity = fill.fee_quantity,
                     .trade = fill.execution}};
  record.holders = std::move(owners);
  auto refused = validate_fact(state, record.fact);
  if (!refused) refused = validate_holders(state, record.fact, *record.holders);
  if (!refused) refused = book_due_fact(state, {0, std::nullopt, record}, draft);
  if (!refused) return;
  draft(FactMismatched{record.key, fill.fee_product, -fill.fee_quantity, {}, {}, "fee in a third asset", fill.at});
  draft.alert(Code::FACT_NOT_BOOKED, Severity::critical, fill.fee_product.text(),
              "A fee became a drift (see `tally drift list`): " + refused->reason + ".");
}

void move_accruals_to_record(const OpenAccrual& accrual, FactRecord& record) {
  record.accrued = true;
  record.period.reset();  // restate_accruals adds it
  record.fact.period_from = std::min(accrual.from, record.fact.effective_at);
  record.holders.emplace();
  for (const auto& [holder, amount] : accrual.amounts) record.holders->push_back({holder.first, holder.second, {}, amount});
}

}  // namespace tally
