// The correction of an imported high-water mark, or of the cost of an imported lot. Both are possible after later trades.
#include <algorithm>

#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/fees/fee_restatement.hpp"
#include "actors/rules/wording.hpp"
#include "market/boundary/possible.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// If there is no performance fee yet, a zero-rate balance stores the high-water mark for later fee terms.
void book_opening_high_water_mark(const BooksAmended& event, TreasuryDraft& draft) {
  const Booking& opening = *current_opening_balance(draft.base().bookings, event.investor);
  draft(event);
  assess_fees_now(event.investor, draft);
  const TreasuryState& state = draft.state();
  if (fee_balance_of(state.fees, {event.investor, FactKind::performance_fee, {}})) {
    const Money change = *event.high_water_mark - opening.high_water_mark;
    return book_restated_fees(replay_fees(state, {.revision = opening_mark_revision(state, opening, change)}), nullptr, draft);
  }
  const Money high_water_mark =
      high_water_mark_from_flows(state, event.investor, {0, FeeOccasion::terms, draft.now(), state.bookings.count});
  const FeeBalance balance{event.investor, FactKind::performance_fee, {}, {}, {}, high_water_mark};
  draft(FeesAssessed{draft.next_sequence(), FeeOccasion::terms, {}, {}, draft.now(), false, {balance}, draft.now()});
}

std::optional<FactRefusal> plan_opening_high_water_mark(const TreasuryState& state, const Booking& opening, Money high_water_mark,
                                                        AmendmentPlan& plan) {
  if (high_water_mark < Money{} || high_water_mark > boundary::amount_max)
    return invalid_amendment("the high-water mark is out of range. Give the highest equity on which a fee was paid");
  if (state.fees.history.dropped > opening.at)
    return FactRefusal{Code::BOOKING_TOO_OLD,
                       "the fees since the import are too old to be computed again. Book the difference as a charge"};
  high_water_mark = std::max(high_water_mark, opening.rows.begin()->second.amount);
  if (high_water_mark == opening.high_water_mark)
    return invalid_amendment("the imported high-water mark is " + recorded_money_text(high_water_mark) +
                             " already. It is never below the opening equity");
  plan.event.high_water_mark = high_water_mark;
  plan.event.title +=
      "high-water mark from " + recorded_money_text(opening.high_water_mark) + " to " + recorded_money_text(high_water_mark);
  plan.book = book_opening_high_water_mark;
  return std::nullopt;
}

void book_opening_cost(const ImportedLot& imported, Money cost, const BooksAmended& amended, TreasuryDraft& draft) {
  const HeldMarket& market = draft.base().markets.at(imported.product);
  const Quantity position = market.holders.at(imported.subscription).position;
  const OpeningLot& lot = imported.lot;
  PositionsConverted event;
  event.sequence = draft.next_sequence();
  event.kind = FactKind::opening_balance;
  event.product = imported.product;
  event.currency = market.terms.currency;
  event.price = event.mark = market.price.value_or(Price{});
  event.effective_at = event.at = draft.now();
  event.rows = {{amended.investor, imported.subscription, position, position}};
  for (const auto& [name, holder] : market.holders)  // the lot may have moved to one of these
    if (name != imported.subscription && holder.position != Quantity{} &&
        draft.base().accounts[holder.investor].investor == amended.investor)
      event.rows.push_back({amended.investor, name, holder.position, holder.position});
  event.lots = {{-lot.quantity, -lot.cost, lot.opened_at}, {lot.quantity, cost, lot.opened_at}};
  event.corrected_lot = imported.name;
  draft(amended);
  draft(std::move(event));
}

std::optional<FactRefusal> plan_opening_cost(const TreasuryState& state, const Booking& opening, const AmendBooks& command,
                                             AmendmentPlan& plan) {
  const std::string name(command.product.text());
  const auto lot_text = [&](const OpeningLot& lot) {
    return lot.quantity.text() + ' ' + name + " of " + local_date_text(state, lot.opened_at);
  };
  std::vector<ImportedLot> lots;
  std::string listed;
  for (const ImportedLot& imported : opening.lots) {
    if (imported.product != command.product) continue;
    lots.push_back(imported);
    listed += (listed.empty() ? "" : ", ") + std::to_string(lots.size()) + " is " + lot_text(imported.lot);
  }
  if (lots.empty()) return invalid_amendment("the import has no lot of '" + name + "' for this investor. Check the product");
  if (command.lot > lots.size() || (command.lot == 0 && lots.size() > 1))
    return invalid_amendment("give the number of the lot: " + listed);
  const ImportedLot& imported = lots[std::max(command.lot, 1U) - 1];
  const HeldMarket& market = state.markets.at(command.product);
  const auto cost = [&] { return notional(*command.cost, imported.lot.quantity, market.multiplier); };
  if ((*command.cost < Price{} && !market.terms.negative_prices) || boundary::beyond_measure(cost))
    return invalid_amendment("the cost is negative or out of range. Give the purchase price of one unit");
  // The lot's cost is corrected by scaling it. That is impossible if a corporate action has since moved or reduced the cost, or
  // if the cost was zero before a split.
  const std::uint64_t later_action = find_fact(state.facts, command.product, [&](const FactRecord& record) {
    const FactKind kind = record.fact.kind;
    const bool moves_cost =
        kind == FactKind::return_of_capital || (kind >= FactKind::share_exchange && kind <= FactKind::assignment);
    return record.status != FactStatus::scheduled && record.fact.effective_at >= opening.at &&
           (moves_cost || (kind == FactKind::split && imported.lot.cost == Money{}));
  });
  if (later_action != 0)
    return FactRefusal{Code::LATER_BOOKING,
                       "fact " + std::to_string(later_action) +
                           " has changed the lot's cost since. Reverse it first, and book it again afterwards"};
  plan.event.title += "cost of " + lot_text(imported.lot) + " from " + recorded_money_text(abs(imported.lot.cost)) + " to " +
                      recorded_money_text(abs(cost()));
  plan.book = std::bind_front(book_opening_cost, imported, cost());
  return std::nullopt;
}

}  // namespace

std::optional<FactRefusal> plan_opening_correction(const TreasuryState& state, const AmendBooks& command, AmendmentPlan& plan) {
  const std::string name(command.investor.text());
  const Booking* opening = current_opening_balance(state.bookings, command.investor);
  if (!opening)
    return FactRefusal{Code::UNKNOWN_BOOKING, "'" + name + "' has no recent opening balance. `tally undo opening` lists them"};
  if (command.high_water_mark.has_value() == command.cost.has_value() || command.product.empty() == command.cost.has_value())
    return invalid_amendment("give either a high-water mark, or a product and its cost");
  plan.event.value_at.reset();
  plan.event.title = "the correction of " + name + "'s opening ";
  return command.cost ? plan_opening_cost(state, *opening, command, plan)
                      : plan_opening_high_water_mark(state, *opening, *command.high_water_mark, plan);
}

}  // namespace tally
