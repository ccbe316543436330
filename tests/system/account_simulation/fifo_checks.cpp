// A separate FIFO calculation of the realized gains, for the account simulation. It has one queue of lots for each investor and
// product, and knows nothing of subscriptions or of the lots that move between them. The whole account has a queue too,
// under an empty investor.
#include <cmath>
#include <deque>

#include "node/views/statements/reports.hpp"
#include "tests/system/account_simulation/report_checks.hpp"

namespace tally::account_simulation {
namespace {

class FifoQueue {
 public:
  long double gain = 0;
  bool is_modelled = true;  // corporate actions and corrections are left to the oracle
  bool has_moved = false;

  // `cost` includes the fee, and is negative for a sale.
  void trade(Quantity quantity, Money cost) {
    if (quantity == Quantity{}) return void(is_modelled = is_modelled && cost == Money{});
    const long double price = as_long_double(cost) / as_long_double(quantity);
    while (!lots_.empty() && sign(lots_.front().first) == -sign(quantity)) {
      auto& [open, open_price] = lots_.front();
      const Quantity closed = abs(open) < abs(quantity) ? open : -quantity;
      gain += as_long_double(closed) * (price - open_price);
      quantity += closed;
      open -= closed;
      if (open == Quantity{}) lots_.pop_front();
    }
    if (quantity != Quantity{}) lots_.emplace_back(quantity, price);
  }

 private:
  std::deque<std::pair<Quantity, long double>> lots_;
};

using FifoQueues = std::map<std::pair<InvestorId, ProductId>, FifoQueue>;

void book_in_queues(FifoQueues& queues, const Message& event) {
  const auto trade = [&](const auto* traded) {
    if (!traded || !traded->base_currency.empty() || traded->batch.kind == BatchKind::move) return;
    std::map<InvestorId, std::pair<Quantity, Money>> sums;
    for (const SplitRow& row : traded->rows) {
      for (const InvestorId owner : {row.investor, InvestorId{}}) {
        sums[owner].first += row.quantity;
        sums[owner].second -= row.cash + row.residual;
      }
    }
    for (const auto& [investor, sum] : sums) queues[{investor, traded->batch.product}].trade(sum.first, sum.second);
  };
  const auto leave_out = [&](const auto* changed) {
    if (!changed) return;
    queues[{{}, changed->product}].is_modelled = false;
    for (const auto& row : changed->rows) queues[{row.investor, changed->product}].is_modelled = false;
  };
  trade(get_if<FillSplit>(&event));
  trade(get_if<InternalNettingSettled>(&event));
  leave_out(get_if<FillCorrected>(&event));
  leave_out(get_if<PositionsSettled>(&event));
  if (const auto* cash = get_if<CashAttributed>(&event); cash && cash->kind == FactKind::return_of_capital) leave_out(cash);
  if (const auto* moved = get_if<LotsMoved>(&event)) queues[{moved->move->investor, moved->move->product}].has_moved = true;
  const auto* converted = get_if<PositionsConverted>(&event);
  if (!converted) return;
  const bool imports = converted->kind == FactKind::opening_balance && !converted->reversal && !converted->corrected_lot;
  if (!imports) leave_out(converted);
  for (const ProductId product : {converted->product, converted->into}) queues[{{}, product}].is_modelled = false;
  for (const ConvertedRow& row : converted->rows) queues[{row.investor, converted->into}].is_modelled = false;
  std::vector<OpeningLot> lots = converted->lots;
  std::ranges::stable_sort(lots, {}, &OpeningLot::opened_at);
  for (const OpeningLot& lot : lots) queues[{converted->rows.front().investor, converted->product}].trade(lot.quantity, lot.cost);
}

}  // namespace

void check_gains_by_fifo(const Journal& journal, HistoryLog& log) {
  const ReportSource source{&journal, universe().account.symbol()};
  FifoQueues queues;
  for_each_entry(journal, source.account, 1, journal.end(source.account), [&](const Entry& entry) {
    for (const Event& event : entry.events) book_in_queues(queues, event.body);
  });
  for (const auto& gains : {yearly_export(source, std::nullopt, "2024").gains, account_gains(source, "2024").gains})
    for (const RealizedGain& gain : gains) queues[{gain.investor, gain.product}].gain -= as_long_double(gain.gain);
  for (const auto& [holder, queue] : queues) {
    if (!queue.is_modelled) continue;
    if (std::abs(queue.gain) > 1e-6L)
      violate("the yearly export equals a separate FIFO calculation", holder.first, holder.second, std::to_string(queue.gain));
    if (queue.has_moved) log.coverage.count("gains of moved lots checked");
  }
}

}  // namespace tally::account_simulation
