// Rebuilds the account's books for one period, for comparison with a broker statement. Late bookings count at their effective
// date. A fact is a corporate action or a payment that is not a trade.
#include "node/views/compared_books.hpp"

#include <algorithm>

#include "actors/rules/accounting/drift_dates.hpp"
#include "actors/rules/venue_operator.hpp"
#include "node/account/admission/ledger_summary.hpp"
#include "node/views/account_books.hpp"

namespace tally {
namespace {

// The time at which the broker saw an event. A corporate action or payment that is booked today may belong to a past period.
Time broker_time_of(const Message& event, const Entry& entry, const AccountBooks& current_books) {
  if (const auto* moved = get_if<InvestorLedgerUpdated>(&event))
    return moved->value_at.value_or(moved->reverses.value_or(entry.at));
  if (const auto* converted = get_if<PositionsConverted>(&event)) return converted->effective_at;
  if (const auto* settled = get_if<PositionsSettled>(&event)) return settled->effective_at;
  if (const auto* cash = get_if<CashAttributed>(&event)) {
    const auto known = current_books.facts.find(cash->fact);
    if (known != current_books.facts.end()) return known->second.fact->pay_at.value_or(cash->effective_at);
  }
  return entry.at;
}

// The account's trades as the broker lists them. Fills include later corrections, and an assigned reconciliation break (drift) is
// dated when it was reported.
class BrokerTrades {
 public:
  explicit BrokerTrades(const AccountBooks& current_books) : current_books_(current_books) {}

  // Returns whether the event is a trade or changes one.
  bool apply(const Message& event) {
    if (const auto* found = get_if<DriftDetected>(&event)) accounting::record_drift(dates_, *found);
    if (const auto* fill = get_if<OrderFilled>(&event)) {
      fills_[{fill->order, fill->execution}] = *fill;
    } else if (const auto* corrected = get_if<FillCorrected>(&event)) {
      correct(*corrected);
    } else if (const auto* drift = get_if<DriftResolved>(&event)) {
      assign(*drift);
    } else {
      return false;
    }
    return true;
  }

  void add_to(const ComparedPeriod& period, AccountBooks& at_period_end, ComparedBooks& books) const {
    const auto add = [&](ProductId product, Quantity quantity, Price price, Money fee) {
      books.trades[product].add(quantity, notional(price, quantity, multiplier_of(current_books_.products.at(product))), fee);
    };
    for (const auto& [id, fill] : fills_) {
      books.histories[fill.batch.product].fills.push_back({fill.execution, fill.at, fill.change()});
      if (fill.at < period.to) at_period_end.fold(Message(fill));
      if (period.contains(fill.at)) add(fill.batch.product, fill.change(), fill.last_price, fill.fee);
    }
    for (const auto& [number, drift] : drifts_) {
      if (drift.at < period.to) at_period_end.fold(Message(drift));
      const bool is_trade = drift.kind == DriftKind::position && drift.price != Price{};
      if (is_trade && period.contains(drift.at)) add(drift.product, drift.quantity, drift.price, {});
    }
  }

 private:
  void correct(const FillCorrected& corrected) {
    auto fill = fills_.extract({corrected.order, corrected.execution});
    if (!fill || !corrected.price) return;
    fill.mapped().last_price = *corrected.price;
    fill.mapped().fee += corrected.fee;
    fills_.insert(std::move(fill));
  }

  void assign(const DriftResolved& drift) {
    accounting::record_drift(dates_, drift);
    if (drift.reverses != 0) drifts_.erase(drift.reverses);
    if (drift.reverses != 0 || drift.resolution != DriftResolution::assigned) return;
    for (const accounting::DriftStep& step : accounting::steps_of(dates_, drift)) {
      DriftResolved& part = drifts_.emplace(drift.drift, drift)->second;
      std::tie(part.at, part.quantity, part.amount) = std::tie(step.at, step.quantity, step.amount);
    }
  }

  const AccountBooks& current_books_;
  accounting::DriftDates dates_;
  std::map<std::pair<ClientOrderId, ExecutionId>, OrderFilled> fills_;
  std::multimap<std::uint64_t, DriftResolved> drifts_;
};

LedgerVisitor history_recorder(ComparedBooks& books) {
  const auto add = [&books](const accounting::DatedChange& change, Time) {
    if (change.quantity != Quantity{}) books.histories[change.product].changes[change.at] += change.quantity;
  };
  const auto record_mark = [&books](const PeriodMark& mark) {
    if (mark.price != Price{})
      books.histories[mark.product].marks[Time{(mark.at.ns + ns_per_day - 1) / ns_per_day * ns_per_day}] = mark.price;
  };
  return {add, record_mark};
}

void record_transfer(const InvestorLedgerUpdated& moved, Time at, std::vector<BookedTransfer>& transfers) {
  if (moved.reason != LedgerReason::deposit && moved.reason != LedgerReason::withdrawal) return;
  if (!moved.reverses) return transfers.push_back({moved.investor, moved.amount, at});
  const auto reversed = std::ranges::find(transfers, BookedTransfer{moved.investor, -moved.amount, at});
  if (reversed != transfers.end()) transfers.erase(reversed);
}

}  // namespace

ComparedBooks books_for_period(const Journal& journal, Symbol account, const ComparedPeriod& period) {
  const AccountBooks current_books = account_books(journal, account, {});
  ComparedBooks books{current_books.account.currency, current_books.account.minimum_unit, current_books.products, {}, {}, {}, {}};
  AccountBooks at_period_end;
  at_period_end.account = current_books.account;
  at_period_end.products = current_books.products;
  std::map<std::uint64_t, Money> broker_cash;
  BrokerTrades trades(current_books);
  DatedLedger ledger;
  const LedgerVisitor record = history_recorder(books);
  for_each_entry(journal, account, 1, current_books.offset, [&](const Entry& entry) {
    ledger.apply(entry, record);
    for (const Event& event : entry.events) {
      if (!trades.apply(event.body) && broker_time_of(event.body, entry, current_books) < period.to)
        at_period_end.fold(event.body);
      if (const auto* cash = get_if<CashAttributed>(&event.body)) broker_cash[cash->fact] += cash->broker_cash;
      if (const auto* moved = get_if<InvestorLedgerUpdated>(&event.body))
        record_transfer(*moved, broker_time_of(event.body, entry, current_books), books.transfers);
    }
  });
  trades.add_to(period, at_period_end, books);
  books.positions = at_period_end.positions;
  std::erase_if(books.positions, [&](const auto& position) { return !books.products.contains(position.first); });
  books.cash = at_period_end.foreign_cash;
  books.cash[books.currency] = at_period_end.cash;
  for (const auto& [number, recorded] : current_books.facts)
    books.facts.push_back(
        {*recorded.fact, recorded.status == FactStatus::reversed, broker_cash[number], number, recorded.by == venue_as_operator});
  return books;
}

}  // namespace tally
