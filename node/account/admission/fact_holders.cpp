// Completes a BookFact command, which books a corporate action or a non-trade payment (a "fact"), with the subscriptions that
// held the product at its effective time.
#include "node/account/admission/fact_holders.hpp"

#include <algorithm>
#include <ranges>

#include "actors/reconciliation/reconciliation.hpp"
#include "actors/treasury/facts/lost_fill_fees.hpp"
#include "actors/treasury/interest/cost_shares.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/account/admission/cost_period.hpp"
#include "node/account/admission/position_history.hpp"
#include "node/account/admission/trade_index.hpp"

namespace tally {
namespace {

constexpr std::int64_t funding_tolerance_ns = 60 * ns_per_s;
constexpr std::size_t nearby_sets_max = 16;

// Returns the time at which holders are entitled to the corporate action or payment. Returns nullopt if the treasury takes the
// holders from an earlier booking.
std::optional<Time> holding_time_of(const AccountFact& fact) {
  if (fact.kind == FactKind::withholding_tax) return fact.period_from;
  if (fact.kind == FactKind::cash_in_lieu || fact.kind == FactKind::ticker_change || fact.product.empty()) return std::nullopt;
  return fact.effective_at;
}

bool awaits_owners(const ReportMismatched& fill, AdmissionContext& context) {
  const auto& restore = context.reading().state<Reconciliation>(context.account).restore;
  return restore && std::ranges::any_of(restore->fills, [&](const LostFill& lost) {
           return lost.open && lost.product == fill.product && lost.at == fill.at;
         });
}

// If a restored journal had lost the fill that `reported` mentions, stores its owners so far, and its time as the period.
void write_lost_fill_owners(BookFact& command, const Entry& reported, AdmissionContext& context) {
  const AccountFact& fact = *command.fact;
  for (const Event& report : reported.events) {
    const auto* fill = get_if<ReportMismatched>(&report.body);
    if (!fill || fill->execution != fact.trade || fill->product != fact.product || fill->at > context.now) continue;
    const auto add_owners_from = [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* share = lost_fill_share_in(event.body);
            share && share->product == fill->product && share->traded_at == fill->at)
          command.holders->push_back({*share->investor, *share->subscription, share->quantity});
    };
    for_each_entry(*context.journal, context.account, reported.offset + 1, context.history_end(), add_owners_from);
    std::ranges::for_each(context.unrecorded, add_owners_from);
    if (command.holders->empty() && !awaits_owners(*fill, context)) continue;
    command.period = CostPeriod{.from = fill->at, .to = fill->at};
    return;
  }
}

void write_trade_holders(BookFact& command, AdmissionContext& context) {
  std::vector<FactHolder>& holders = command.holders.emplace();
  const AccountFact& fact = *command.fact;
  const auto add_holders_from = [&](const Entry& entry) {
    if (!holders.empty()) return;
    for (const Event& event : entry.events)
      for_each_ledger_change(event.body, [&](const LedgerChange& change) {
        if (change.cause == ChangeCause::fill && change.product == fact.product && change.execution == fact.trade)
          holders.push_back({change.investor, change.subscription, change.quantity});
      });
  };
  std::for_each(context.unrecorded.rbegin(), context.unrecorded.rend(), add_holders_from);
  const std::vector<EntryPtr> entries = entries_with_trade(*context.journal, context.account, fact.trade, context.history_end());
  for (const EntryPtr& entry : entries) add_holders_from(*entry);
  for (const EntryPtr& entry : entries | std::views::reverse)
    if (holders.empty() && !command.period) write_lost_fill_owners(command, *entry, context);
  sort_holders(holders);
}

// Stores the holders at `at`. For funding, also stores each other set of holders that existed within a minute of `at`.
void write_past_holders(BookFact& command, Time at, AdmissionContext& context) {
  const AccountFact& fact = *command.fact;
  const PositionHistory history = position_history(context, fact.product, at);
  command.holders = history.holders_at(at);
  if (history.mark && needs_historical_price(fact)) command.period = CostPeriod{.from = at, .to = at, .marks = {*history.mark}};
  if (fact.kind != FactKind::funding) return;
  for (const PositionChange& change : history.changes) {
    const Time changed = change.when.first;
    if (changed + funding_tolerance_ns < at || command.nearby_holders.size() == nearby_sets_max) return;
    if (changed <= at + funding_tolerance_ns)
      command.nearby_holders.push_back(history.holders_at(changed < at ? changed : changed + 1));
  }
}

}  // namespace

void complete_fact(BookFact& command, AdmissionContext& context) {
  AccountFact& fact = *command.fact;
  command.holders.reset();
  command.nearby_holders.clear();
  command.period.reset();
  const bool undated = command.undated || fact.effective_at == Time{};
  if (undated) fact.effective_at = context.now;
  command.undated = undated;
  if (is_period_cost(fact) && context.journal) {
    const bool is_for_one_instant = fact.kind == FactKind::account_charge && !fact.period_from;
    if (!is_for_one_instant || (!undated && fact.effective_at <= context.now)) write_cost_period(command, undated, context);
    return;
  }
  if (fact.effective_at > context.now || (!context.journal && !context.positions)) return;
  if (belongs_to_fill(fact) && context.journal) return write_trade_holders(command, context);
  if (const std::optional<Time> at = holding_time_of(fact); at && !(undated && *at == context.now))
    write_past_holders(command, *at, context);
}

bool has_past_changed(const BookFact& command, const AdmissionContext& context) {
  const AccountFact& fact = *command.fact;
  const std::int64_t tolerance = fact.kind == FactKind::funding ? funding_tolerance_ns : 0;
  bool changed = false;
  for_each_entry(*context.journal, context.account, command.read_through + 1, context.journal->end(context.account),
                 [&](const Entry& entry) {
                   for (const Event& event : entry.events)
                     if (const auto* unknown = get_if<ReportMismatched>(&event.body))
                       changed = changed || (belongs_to_fill(fact) && unknown->execution == fact.trade);
                   for (const Event& event : entry.events)
                     for_each_ledger_change(event.body, [&](const LedgerChange& change) {
                       const Time at = change.cause == ChangeCause::cross
                                           ? entry.at
                                           : change.effective_at;  // zero for a drift, which may be old
                       const bool matters = is_period_cost(fact) || (change.product == fact.product && change.moves_position());
                       changed = changed || (matters && (at + -tolerance <= fact.effective_at || !fact.trade.empty()));
                     });
                 });
  return changed;
}

}  // namespace tally
