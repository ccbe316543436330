// The part of BrokerRecord that synchronizes it with the account's journal. An extract lists the orders and fills in that
// journal. A placement is one attempt to send an order.
#include <algorithm>

#include "messages/order_obstacle.hpp"
#include "node/broker/broker_record.hpp"

namespace tally {
namespace {

// Whether the account may lack trades that are older than a record keeps them, as after a restored backup.
bool has_long_gap(const JournalExtracted& extract) {
  return extract.reconciled_at != Time{} && extract.at - extract.reconciled_at > dedupe_window_ns;
}

}  // namespace

std::vector<const BrokerRecord::Trade*> BrokerRecord::unbooked_trades(const ExtractedOrder& order) const {
  std::set<ExecutionId> booked;
  for (const ExtractedFill& fill : order.fills) booked.insert(fill.execution);
  std::vector<const Trade*> unbooked;
  for (auto trade = trades_.lower_bound({order.order, {}}); trade != trades_.end() && trade->first.first == order.order; ++trade)
    if (!trade->second.busted && !booked.contains(trade->first.second)) unbooked.push_back(&trade->second);
  return unbooked;
}

// Returns the part of the extract that this record lacks.
JournalExtracted BrokerRecord::missing_from_record(const JournalExtracted& extract) const {
  JournalExtracted missing = extract;
  std::erase_if(missing.orders, [&](const ExtractedOrder& order) {
    const DeskOrder* tracked = find(std::string(order.order.text()));
    if (!tracked) return was_refused(order.order);
    const auto is_recorded = [&](const ExtractedFill& fill) { return trades_.contains({order.order, fill.execution}); };
    return order.placements.size() <= tracked->placements.size() && order.changes <= tracked->changes &&
           (order.venue_order.empty() || !tracked->venue_order.empty()) && std::ranges::all_of(order.fills, is_recorded);
  });
  if (missing.orders.empty() && coverage_.reconciled >= extract.reconciled_at && !has_long_gap(extract))
    missing.positions.reset();
  if (!missing.positions) return missing;
  for (const ExtractedOrder& order : extract.orders)
    for (const Trade* trade : unbooked_trades(order)) {
      const Quantity traded = order.side == Side::buy ? trade->report.last_quantity : -trade->report.last_quantity;
      missing.positions->push_back({order.batch.product, traded - trade->kept});
    }
  return missing;
}

// Returns the reports that the account lacks, according to its extract.
std::vector<Message> BrokerRecord::missing_from_account(const JournalExtracted& extract) const {
  std::vector<Message> missed;
  for (const ExtractedOrder& order : extract.orders) {
    if (order.closed) continue;
    const DeskOrder* tracked = find(std::string(order.order.text()));
    if (tracked && (tracked->closed || !unbooked_trades(order).empty()))
      std::ranges::move(report_history_of(order.order), std::back_inserter(missed));
    if (tracked || !was_refused(order.order)) continue;
    ExecutionReported refusal;
    refusal.order = order.order;
    refusal.type = ExecutionType::rejected;
    refusal.product = order.batch.product;
    refusal.side = order.side;
    refusal.text = order_obstacle::text(order_obstacle::not_at_venue, "the broker process did not send the order");
    missed.emplace_back(std::move(refusal));
  }
  if (extract.reconciled_at == Time{}) return missed;
  for (const auto& [at, fact] : booked_facts_)  // repeat these first, because this session's orders may predate a stock split
    if (at >= extract.reconciled_at) missed.emplace_back(fact);
  return missed;
}

void BrokerRecord::add_placement(Known& tracked, const Placement& placement) {
  DeskOrder& order = tracked.order;
  order.placements.push_back(placement);
  if (placement.deadline == Time{}) return;
  if (placement.client_id != order.command.order.text()) add_name(tracked, placement.client_id);
  order.sent_elsewhere = std::ranges::any_of(order.placements, [&](const Placement& other) {
    return other.client_id == placement.client_id && other.deadline != Time{} && other.sender != sender_;
  });
}

void BrokerRecord::apply(const PlacementDecided& decided) {
  const auto tracked = orders_.find(decided.order);
  if (tracked != orders_.end() && decided.number == tracked->second.order.placements.size() + 1)
    add_placement(tracked->second, decided.placement);
}

void BrokerRecord::apply(const JournalExtracted& extract, Time at) {
  for (const ExtractedOrder& order : extract.orders) restore(order, at);
  if (has_long_gap(extract)) {
    coverage_.reconciled = std::min(coverage_.reconciled, extract.reconciled_at);
    for (auto& [id, tracked] : orders_)  // the early fills of an order that ended later must be listed again
      std::erase_if(tracked.old_trades, [&](const TradeKey& key) {
        const bool is_in_gap = trades_.contains(key) && trades_.at(key).report.at > extract.reconciled_at;
        if (is_in_gap) traded_.emplace_back(at, key);
        return is_in_gap;
      });
  }
  if (!extract.positions) return;
  held_.clear();
  for (const VenuePosition& position : *extract.positions) held_[position.product] += position.quantity;
}

void BrokerRecord::restore(const ExtractedOrder& extracted, Time at) {
  const ClientOrderId& id = extracted.order;
  const auto [place, added] = orders_.try_emplace(id);
  Known& tracked = place->second;
  DeskOrder& order = tracked.order;
  // If another process has continued the order, the end that this record saw was only the end of one placement.
  const bool continued = !extracted.closed && extracted.placements.size() > std::max<std::size_t>(order.placements.size(), 1);
  const bool lacks_terms = order.command.batch.number == 0;  // see arrived_orders()
  if (added || continued || lacks_terms)
    order.command = {id,
                     extracted.batch,
                     extracted.side,
                     extracted.type,
                     extracted.quantity,
                     extracted.limit,
                     extracted.commanded_at,
                     account_,
                     extracted.stop,
                     extracted.time_in_force};
  if (added || continued) {
    order.restored = true;
    order.sent_elsewhere =
        order.sent_elsewhere || (added && extracted.commanded_at < coverage_.began);  // add_placement() may override this
    order.closed = false;
    tracked.end.reset();
    tracked.restored_after = last_request_;
    open_.insert(id);
  }
  order.changes = std::max(order.changes, extracted.changes);
  if (order.venue_order.empty()) note_venue_order(tracked, extracted.venue_order);
  while (order.placements.size() < extracted.placements.size())
    add_placement(tracked, extracted.placements[order.placements.size()]);

  const auto count = [&](const TradeKey& key, const Trade& trade) {
    tracked.trades.push_back(key);
    order.filled += trade.report.last_quantity;
  };
  for (auto trade = trades_.lower_bound({id, {}}); added && trade != trades_.end() && trade->first.first == id; ++trade)
    if (!trade->second.busted) count(trade->first, trade->second);  // it was reported before its order was known
  for (const ExtractedFill& fill : extracted.fills) {
    const auto [trade, is_new] = trades_.try_emplace({id, fill.execution});
    if (!is_new) continue;
    trade->second.restored = true;
    ExecutionReported& report = trade->second.report;
    report.order = id;
    if (extracted.closed) report.venue_order = extracted.venue_order;
    report.execution = fill.execution;
    report.type = ExecutionType::trade;
    report.product = extracted.batch.product;
    report.side = extracted.side;
    report.last_quantity = fill.quantity;
    report.last_price = fill.price;
    report.fee = fill.fee;
    report.at = extracted.commanded_at;
    report.account = account_;
    traded_.emplace_back(at, trade->first);
    count(trade->first, trade->second);
  }
  if (added && !extracted.closed)  // the account may lack these splits
    for (const auto& [recorded_at, reported] : booked_facts_) convert_stop(order, reported);
  if ((added && extracted.closed) || order.leaves() <= Quantity{}) close(tracked, at);
}

}  // namespace tally
