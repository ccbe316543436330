#include "node/account/fact_history.hpp"

#include <utility>

namespace tally {

FactShare& FactShares::row(InvestorId investor, SubscriptionId subscription, Quantity position) {
  return rows_.try_emplace({investor, subscription}, FactShare{investor, subscription, position}).first->second;
}

void FactShares::take(const Message& event) {
  const auto take_totals = [this](const auto& booked) {
    broker_cash_ += booked.broker_cash;
    currency_ = booked.currency;
  };
  if (const auto* cash = std::get_if<CashAttributed>(&event)) {
    take_totals(*cash);
    for (const CashRow& change : cash->rows) {
      FactShare& share = row(change.investor, change.subscription, change.position);
      share.amount += change.amount();
      share.unpaid += change.receivable - change.payable;
      share.tax += change.tax;
      // Daily accruals belong to no fact, so their payment is the first that is seen of them.
      const bool accrues_daily = cash->kind == FactKind::interest || cash->kind == FactKind::borrow_fee;
      if (accrues_daily && change.cash + change.residual != Money{}) share.amount -= std::exchange(share.unpaid, {});
    }
  } else if (const auto* converted = std::get_if<PositionsConverted>(&event)) {
    take_totals(*converted);
    for (const ConvertedRow& change : converted->rows) {
      FactShare& share = row(change.investor, change.subscription, change.before);
      share.amount += change.cash + change.residual;
      share.fee += change.fee;
      share.position_change += change.after - change.before;
      share.delivered += change.delivered;
      if (!change.receiver.empty()) share.receiver = change.receiver;
    }
  } else if (const auto* settled = std::get_if<PositionsSettled>(&event)) {
    take_totals(*settled);
    for (const SettledRow& change : settled->rows) {
      FactShare& share = row(change.investor, change.subscription, -change.quantity);
      share.amount += change.cash + change.residual;
      share.fee += change.fee;
      share.position_change += change.quantity;
    }
  }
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

std::map<std::uint64_t, FactHistory> fact_histories(const Journal& journal, Symbol account) {
  std::map<std::uint64_t, FactHistory> facts;
  for_each_entry(journal, account, 1, journal.committed(account), [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const auto* recorded = std::get_if<FactRecorded>(&event.body)) {
        FactHistory& history = facts[recorded->number];
        if (history.first_key.empty()) history.first_key = recorded->key;
        history.newest = *recorded;
      }
      if (const std::uint64_t number = fact_number_of(event.body); number != 0) {
        FactShares shares;
        shares.take(event.body);
        facts[number].broker_cash += shares.broker_cash();
      }
    }
  });
  return facts;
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
