#include "node/account/fact_history.hpp"

#include <utility>

#include "market/lots/ledger_changes.hpp"
#include "actors/entity.hpp"

namespace tally {

FactShare& FactShares::row(InvestorId investor, SubscriptionId subscription, Quantity position) {
  return rows_.try_emplace({investor, subscription}, FactShare{investor, subscription, position}).first->second;
}

void FactShares::take(const Message& event) {
  visit_one_of(events<CashAttributed, PositionsConverted, PositionsSettled>{}, event, [this](const auto& booked) {
    broker_cash_ += booked.broker_cash;
    currency_ = booked.currency;
  });
  for_each_ledger_change(event, [this](const LedgerChange& change) {
    if (change.cause != ChangeCause::cash_fact && change.cause != ChangeCause::position_fact) return;
    FactShare& share = change.converted
                           ? row(change.investor, change.converted->subscription, change.converted->before)
                           : row(change.investor, change.subscription, change.row ? change.row->position : -change.quantity);
    share.amount += change.cash + change.unpaid;
    share.unpaid += change.unpaid;
    share.fee += change.fee;
    (change.delivery ? share.delivered : share.position_change) += change.quantity;
    if (change.delivery) share.receiver = change.subscription;
    if (change.row) share.tax += change.row->tax;
    // Daily accruals belong to no fact, so their payment is the first that is seen of them.
    const bool accrues_daily = change.kind == FactKind::interest || change.kind == FactKind::borrow_fee;
    if (accrues_daily && change.cash != Money{}) share.amount -= std::exchange(share.unpaid, {});
  });
}

std::vector<FactShare> FactShares::rows() const {
  std::vector<FactShare> all;
  all.reserve(rows_.size());
  for (const auto& [holder, share] : rows_) all.push_back(share);
  return all;
}

std::uint64_t fact_number_of(const Message& event) {
  if (const auto* cash = std::get_if<CashAttributed>(&event)) return cash->fact;
  if (const auto* converted = std::get_if<PositionsConverted>(&event)) return converted->fact;
  const auto* settled = std::get_if<PositionsSettled>(&event);
  return settled ? settled->fact : 0;
}

FactShares fact_shares(const Journal& journal, Symbol account, std::uint64_t fact) {
  FactShares shares;
  for_each_entry(journal, account, 1, journal.committed(account), [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (fact_number_of(event.body) == fact) shares.take(event.body);
  });
  return shares;
}

}  // namespace tally
