// A mock FIX 4.4 broker for adapter tests. It responds to new orders (D), cancels (F), amendments (G), and requests for order
// status (H, AF), positions (AN) and trades (AD). Fields are written as {FIX tag, value}.
#include "tests/lib/fix/test_broker.hpp"

#include <algorithm>

#include "venues/fix/fix_values.hpp"

namespace tally {

std::map<std::string, TestBroker::Order>::iterator TestBroker::find(const std::string& name) {
  return std::ranges::find_if(orders_, [&](const auto& one) { return one.first == name || one.second.name == name; });
}

// Builds an ExecutionReport with ExecType `type`. The open statuses are New (0), PartiallyFilled (1) and PendingReplace (E).
FixMessage TestBroker::report_of(const Order& order, char type) {
  const Quantity leaves =
      order.status == '0' || order.status == '1' || order.status == 'E' ? order.quantity - order.filled : Quantity{};
  FixMessage report{"8",
                    {{37, order.venue_order},
                     {11, order.name},
                     {17, next_execution()},
                     {150, std::string(1, type)},
                     {39, std::string(1, order.status)},
                     {55, order.symbol},
                     {54, order.side},
                     {38, order.quantity.text()},
                     {14, order.filled.text()},
                     {151, leaves.text()},
                     {60, fix_time({std::chrono::system_clock::now().time_since_epoch().count()})}}};
  return report;
}

void TestBroker::on_message(const FixMessage& message) {
  const std::lock_guard lock(mutex_);
  received_.push_back(message);
  if (message.type == "F") return cancel(message);
  if (message.type == "G") return change(message);
  if (message.type == "AF") return send_mass_status(message);
  if (message.type == "H") return send_order_status(message);
  if (message.type == "AN" && reports_positions) return report_positions(message);
  if (message.type == "AD" && sends_trade_captures) return send_trade_reports(message);
  if (message.type != "D" || !processes_orders) return;
  const std::string id = message.text(11);
  orders_[id] = {id, "V-" + id, message.text(54), message.text(55), read_fix_decimal<Quantity>(message.text(38)), {}, '0'};
  if (acknowledges_orders) line.send(report_of(orders_[id], '0'));
}

void TestBroker::cancel(const FixMessage& message) {
  if (!responds_to_cancels) return;
  const auto found = find(message.text(41));
  const bool open = found != orders_.end() && (found->second.status == '0' || found->second.status == '1');
  if (!open) {
    return line.send({"9",
                      {{37, found == orders_.end() ? "NONE" : found->second.venue_order},
                       {11, message.text(11)},
                       {41, message.text(41)},
                       {39, found == orders_.end() ? "8" : std::string(1, found->second.status)},
                       {434, "1"},
                       {102, found == orders_.end() ? "1" : "0"},
                       {58, "too late"}}});
  }
  found->second.status = '4';
  FixMessage report = report_of(found->second, '4');
  report.fields[1].value = message.text(11);  // ClOrdID (11) is the cancel's id, and OrigClOrdID (41) is the order's
  report.fields.push_back({41, message.text(41)});
  line.send(report);
}

void TestBroker::change(const FixMessage& message) {
  const auto found = find(message.text(41));
  if (found == orders_.end()) return;
  found->second.name = message.text(11);
  FixMessage report = report_of(found->second, '5');
  report.fields.push_back({41, message.text(41)});
  line.send(report);
}

void TestBroker::send_mass_status(const FixMessage& message) {
  if (!responds_to_status_requests) return;
  std::vector<FixMessage> reports;
  for (const auto& [id, order] : orders_)
    if (order.status == '0' || order.status == '1') reports.push_back(report_of(order, 'I'));
  if (reports.empty())
    reports.push_back({"8", {{37, "NONE"}, {17, "0"}, {150, "I"}, {39, "8"}, {54, "1"}, {14, "0"}, {151, "0"}, {6, "0"}}});
  for (std::size_t i = 0; i < reports.size(); ++i) {
    reports[i].fields.push_back({584, message.text(584)});
    reports[i].fields.push_back({911, std::to_string(reports.size())});
    line.send(reports[i]);
  }
}

void TestBroker::send_order_status(const FixMessage& message) {
  if (!responds_to_status_requests) return;
  const auto found = find(message.text(11));
  if (found != orders_.end()) return line.send(report_of(found->second, 'I'));
  line.send({"8",
             {{37, "NONE"},
              {11, message.text(11)},
              {17, "0"},
              {150, "I"},
              {39, "8"},
              {103, "5"},
              {54, "1"},
              {14, "0"},
              {151, "0"},
              {58, "unknown order"}}});
}

void TestBroker::report_positions(const FixMessage& message) {
  const Quantity held = position();
  const bool flat = held == Quantity{};
  line.send({"AO", {{721, "A"}, {710, message.text(710)}, {727, flat ? "0" : "1"}, {728, flat ? "2" : "0"}, {729, "0"}}});
  if (flat) return;
  line.send({"AP", {{721, "P"}, {710, message.text(710)}, {727, "1"}, {728, "0"}, {55, "SPY US"}}}, 702,
            {{703, "TOT"}, {held > Quantity{} ? 704 : 705, abs(held).text()}});
}

void TestBroker::send_trade_reports(const FixMessage& message) {
  for (const FixMessage& fill : fills_) {
    if (fill.text(37) != message.text(37)) continue;
    FixMessage captured{"AE", {}};
    captured.fields = {{571, "C" + fill.text(17)}, {568, message.text(568)}, {17, fill.text(17)}, {55, fill.text(55)},
                       {32, fill.text(32)},        {31, fill.text(31)},      {60, fill.text(60)}};
    line.send(captured, 552, {{54, fill.text(54)}, {37, fill.text(37)}, {11, fill.text(11)}});
  }
}

}  // namespace tally
