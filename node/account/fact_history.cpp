#include "node/account/fact_history.hpp"

#include <set>
#include <utility>

#include "market/lots/ledger_changes.hpp"
#include "actors/entity.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {
namespace {

// A cached index of facts (corporate actions and non-trade payments), so that looking one up does not scan the whole journal. It
// takes a few dozen bytes per fact.
struct FactIndex {
  std::map<std::uint64_t, std::set<Offset>> bookings{};          // by fact number
  std::map<std::string, std::optional<Time>> effective_times{};  // by idempotency key
};
BOOST_DESCRIBE_STRUCT(FactIndex, (), (bookings, effective_times))

FactIndex fact_index(const Journal& journal, Symbol account) {
  return folded<FactIndex>(journal, account, "fact-index/1", [](FactIndex& index, const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const std::uint64_t fact = fact_number_of(event.body); fact != 0) index.bookings[fact].insert(entry.offset);
      if (const auto* command = get_if<BookFact>(&event.body); command && command->undated)
        index.effective_times.try_emplace(std::string(command->key.text()), std::nullopt);
      if (const auto* recorded = get_if<FactRecorded>(&event.body))
        index.effective_times.try_emplace(std::string(recorded->key.text()), recorded->fact->effective_at);
    }
  });
}

}  // namespace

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
    // Daily accruals have no fact number and are not seen here. Their payment therefore counts in full, instead of netting
    // against them.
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
  if (const auto* cash = get_if<CashAttributed>(&event)) return cash->fact;
  if (const auto* converted = get_if<PositionsConverted>(&event)) return converted->fact;
  const auto* settled = get_if<PositionsSettled>(&event);
  return settled ? settled->fact : 0;
}

FactShares fact_shares(const Journal& journal, Symbol account, std::uint64_t fact) {
  FactShares shares;
  FactIndex index = fact_index(journal, account);
  for (const Offset offset : index.bookings[fact])
    for_each_entry(journal, account, offset, offset, [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (fact_number_of(event.body) == fact) shares.take(event.body);
    });
  return shares;
}

std::optional<Time> recorded_fact_time(const Journal& journal, Symbol account, const std::string& key) {
  const FactIndex index = fact_index(journal, account);
  const auto found = index.effective_times.find(key);
  return found == index.effective_times.end() ? std::nullopt : found->second;
}

}  // namespace tally
