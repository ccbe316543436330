#include "node/venue/venue_audit.hpp"

#include <boost/json.hpp>
#include <set>

#include "messages/json_codec.hpp"

namespace tally {
namespace {

using Orders = std::map<ClientOrderId, AuditedOrder>;

void take_order(const OrderCommanded& command, Orders& orders) {
  const auto [it, added] = orders.try_emplace(command.order);
  if (!added) return;
  AuditedOrder& order = it->second;
  order.order = command.order;
  order.account = command.account;
  order.product = command.batch.product;
  order.side = command.side;
  order.quantity = command.quantity;
}

using Known = std::set<std::pair<ClientOrderId, ExecutionId>>;   // a venue may number the trades of each product by itself

void take_report(const ExecutionReported& report, Orders& orders, Known& known, VenueAudit& audit) {
  const auto it = orders.find(report.order);
  if (it == orders.end()) return;
  AuditedOrder& order = it->second;
  if (report.type == ExecutionType::accepted || report.type == ExecutionType::rejected)
    order.answer = boost::describe::enum_to_string(report.type, "?");
  if (report.type == ExecutionType::rejected || report.type == ExecutionType::canceled || report.type == ExecutionType::expired)
    order.closed = true;
  if (report.type != ExecutionType::trade || !known.emplace(report.order, report.execution).second) return;
  order.filled += report.last_quantity;
  if (order.filled >= order.quantity) order.closed = true;
  audit.executions.push_back({report.execution, report.order, report.account, report.product, report.side, report.last_quantity,
                              report.last_price, report.fee, report.at});
}

// A trade that never was.
void take_bust(const TradeRevisionReported& revision, Orders& orders, VenueAudit& audit) {
  const auto trade = std::ranges::find_if(audit.executions, [&](const AuditedExecution& one) {
    return one.order == revision.order && one.execution == revision.execution;
  });
  if (revision.price || trade == audit.executions.end()) return;
  orders[trade->order].filled -= trade->quantity;
  audit.executions.erase(trade);
}

void take_history(const VenueHistoryLine& line, Orders& orders, VenueAudit& audit) {
  switch (line.what) {
    case VenueSight::login: ++audit.logins; return;
    case VenueSight::kicked: ++audit.kicks; return;
    case VenueSight::bad_line: ++audit.bad_lines; return;
    case VenueSight::cut_off: ++audit.cut_off; return;
    case VenueSight::order: break;
    case VenueSight::started:
    case VenueSight::logout:
    case VenueSight::cancel:
    case VenueSight::change:
    case VenueSight::ask: return;
  }
  const ClientOrderId id(line.order);
  AuditedOrder& order = orders[id];
  order.order = id;
  if (order.account.empty()) order.account = AccountId(line.account);
  ++(line.fenced ? order.fenced : order.arrivals);
  order.senders.push_back(line.node + '/' + std::to_string(line.term) + '/' + std::to_string(line.session));
}

}  // namespace

VenueAudit audit_venue(const Journal& journal, Symbol shard, const std::vector<VenueHistoryLine>& history) {
  VenueAudit audit;
  Orders orders;
  Known known;
  std::map<std::pair<ClientOrderId, ExecutionId>, Quantity> kept;
  for_each_entry(journal, shard, 1, journal.committed(shard), [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      const bool input = event.stream.kind == EntityKind::none;
      if (const auto* order = get_if<OrderCommanded>(&event.body); order && input) take_order(*order, orders);
      if (const auto* report = get_if<ExecutionReported>(&event.body)) take_report(*report, orders, known, audit);
      if (const auto* trade = get_if<TradeReported>(&event.body)) {
        take_report(trade->trade, orders, known, audit);
        kept[{trade->trade.order, trade->trade.execution}] = trade->kept;
      }
      if (const auto* revision = get_if<TradeRevisionReported>(&event.body)) take_bust(*revision, orders, audit);
    }
  });
  for (const VenueHistoryLine& line : history) take_history(line, orders, audit);
  std::map<std::pair<AccountId, ProductId>, Quantity> positions;
  for (const AuditedExecution& one : audit.executions) {
    Quantity& position = positions[{one.account, one.product}];
    position += one.side == Side::buy ? one.quantity : -one.quantity;
    if (const auto fee = kept.find({one.order, one.execution}); fee != kept.end()) position -= fee->second;
  }
  for (const auto& [place, quantity] : positions)
    if (quantity != Quantity{}) audit.positions.push_back({place.first, place.second, quantity});
  for (auto& [id, order] : orders) {
    if (order.arrivals > 1) audit.arrived_again.push_back(id);
    audit.orders.push_back(std::move(order));
  }
  return audit;
}

std::string to_json_text(const VenueAudit& audit) { return boost::json::serialize(json_codec::write(audit)); }

VenueAudit venue_audit_of(const std::string& text) {
  VenueAudit audit;
  json_codec::read(boost::json::parse(text), JsonPath(), audit);
  return audit;
}

}  // namespace tally
