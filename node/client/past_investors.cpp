#include "node/client/past_investors.hpp"

#include <algorithm>

#include "actors/reconciliation/reconciliation.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "actors/treasury/fees/fee_history.hpp"
#include "actors/treasury/treasury.hpp"
#include "market/lots/ledger_changes.hpp"
#include "node/account/admission/position_history.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

void take_out_of(Investor::State& owner, SubscriptionId subscription, std::string_view currency, Money cash, Quantity quantity) {
  const auto holding = owner.holdings.find(subscription);
  if (holding == owner.holdings.end()) return void(owner.unallotted -= cash);
  Stake& stake = holding->second.stake;
  (stake.foreign && currency == holding->second.currency ? stake.foreign->cash : stake.cash) -= cash;
  stake.position -= quantity;
}

// The ledger dates a fee's correction by its booking. Only the fee history has the corrected fee of each day.
void take_out_later_fees(PastInvestors& past, Time at) {
  const Money unit = past.books.minimum_unit;
  std::map<FeeScope, Money> payables;
  for (const FeeBasisRecorded* basis : assessments_in_order(past.books.fees.history))
    for (const FeeBasis& row : basis->rows) {
      const FeeResult fee = compute_fee(row, basis->occasion, unit);
      const Money payable = whole_units(fee.accrued, unit).whole;
      const Money cost = fee.charged + payable - std::exchange(payables[{row.investor, row.kind, row.source}], payable);
      if (basis->effective_at <= at) continue;
      past.investors[row.investor].unallotted += cost;
      past.investors[row.recipient].unallotted -= cost;
    }
}

void note_later_change(PastInvestors& past, const Message& event) {
  if (const auto* updated = get_if<SubscriptionUpdated>(&event)) past.changed_later.try_emplace(updated->subscription);
  if (const auto* allotted = get_if<CapitalAllotted>(&event)) past.changed_later[allotted->subscription] += allotted->amount;
  if (const auto* released = get_if<CapitalReleased>(&event)) past.changed_later[released->subscription] -= released->amount;
  if (const auto* signal = get_if<SignalReceived>(&event)) past.later_signals.push_back(signalled_direction(*signal));
}

}  // namespace

void PastInvestors::take_out(const Booking& booking) {
  for (const auto& [owner, row] : booking.rows)
    take_out_of(investors[owner.first], owner.second, booking.currency, row.amount, row.quantity);
}

bool PastInvestors::has_left(SignalSourceId source, ProductId product, Direction direction) const {
  return std::ranges::any_of(later_signals, [&](const SourceDirection& later) {
    return later.source == source && later.product == product && later.direction != direction;
  });
}

SourceDirection signalled_direction(const SignalReceived& signal) {
  const Ratio ratio = signal.stop_loss_ratio.value_or(Ratio::whole(1));
  return {signal.source, signal.product, signal.direction, ratio, ratio};
}

PastInvestors past_investors(Time at, AdmissionContext& context) {
  ShardReading& reading = context.reading();
  // A lost fill followed the backup's last reconciliation, even if the broker's clock dates it earlier.
  at = std::max(at, reading.state<Reconciliation>(context.account).restore->since);
  PastInvestors past{reading.state<Treasury>(context.account), {}};
  for (const InvestorAccount& account : past.books.accounts)
    past.investors[account.investor] = reading.state<Investor>(account.investor.symbol());
  const auto see = [&](const PeriodMark& mark) {
    HeldMarket& market = past.books.markets[mark.product];
    const auto distance = [&](Time time) { return std::pair(std::abs(time - at), time < at); };
    if (mark.price == Price{} || distance(mark.at) > distance(market.priced_at)) return;
    market.price = mark.price;
    market.priced_at = mark.at;
  };
  for_each_entry_backwards(context, [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      for_each_mark(event.body, std::cref(see));
      if (entry.at > at) note_later_change(past, event.body);
      const auto* drift = get_if<DriftResolved>(&event.body);
      for_each_ledger_change(event.body, [&](const LedgerChange& change) {
        const Time effective_at = drift ? drift->trade_time() : change.effective_at == Time{} ? entry.at : change.effective_at;
        if (effective_at <= at || !change.base_currency.empty() || (change.row && is_fee(change.kind))) return;
        take_out_of(past.investors[change.investor], change.subscription, change.currency, change.cash + change.unpaid,
                    change.moves_position() ? change.quantity : Quantity{});
      });
    }
    return entry.at >= at;
  });
  for (const LostFill& fill : reading.state<Reconciliation>(context.account).restore->fills)
    see({fill.product, fill.at, fill.price, {}});
  take_out_later_fees(past, at);
  for (auto& [name, investor] : past.investors)
    for (const auto& [product, market] : past.books.markets)
      if (market.price) investor.marks[product] = *market.price;
  return past;
}

}  // namespace tally
