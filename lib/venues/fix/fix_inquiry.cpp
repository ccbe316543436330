// One round of FIX order status queries: an OrderMassStatusRequest (AF), then an OrderStatusRequest (H) for each unreported
// order. An amended order has several ClOrdIDs, which are tried in turn.
#include "venues/fix/fix_inquiry.hpp"

#include <algorithm>

namespace tally {

FixInquiry::FixInquiry(std::string request, std::vector<DeskOrder> open, std::int64_t timeout_ns, Time now)
    : request_(std::move(request)), timeout_ns_(timeout_ns), last_activity_(now) {
  for (DeskOrder& order : open) {
    std::vector<std::string> names = order_names(order);
    orders_.push_back({std::move(order), std::move(names), Outcome::pending, {}, {}, {}});
  }
}

std::vector<FixMessage> FixInquiry::next(const FixOrders& encoder, Time now) {
  if (!begun_) {
    begun_ = true;
    last_activity_ = now;
    return {encoder.all_statuses(request_)};
  }
  if (awaits_mass_status_ && now - last_activity_ >= std::min(timeout_ns_, quiet_ns)) awaits_mass_status_ = false;
  if (awaits_mass_status_) return {};
  std::vector<FixMessage> requests;
  std::size_t outstanding = 0;
  for (auto& [order, untried_ids, outcome, last_report, pending_id, sent_at] : orders_) {
    if (outcome != Outcome::pending) continue;
    if (!supports_status_request_ || (!pending_id.empty() && now - sent_at >= timeout_ns_))
      outcome = Outcome::unanswered;
    else if (++outstanding > open_questions_max)
      break;
    else if (pending_id.empty()) {
      pending_id = untried_ids.front();
      untried_ids.erase(untried_ids.begin());
      sent_at = now;
      requests.push_back(encoder.status(order, pending_id));
    }
  }
  return requests;
}

// OrdStatus 8 (rejected) is taken to mean that the broker does not know the ClOrdID.
void FixInquiry::on_report(const ClientOrderId& order, const FixReport& report, Time now) {
  last_activity_ = now;
  if (report.request == request_) {
    ++mass_reports_;
    if (report.last || (report.total >= 0 && mass_reports_ >= report.total)) awaits_mass_status_ = false;
  }
  const auto query = std::ranges::find(orders_, order, [](const OrderQuery& one) { return one.order.command.order; });
  if (order.empty() || query == orders_.end()) return;
  auto& [queried_order, untried_ids, outcome, last_report, pending_id, sent_at] = *query;
  if (outcome == Outcome::reported) return;
  last_report = report;
  if (report.status != '8')
    outcome = Outcome::reported;
  else if (!pending_id.empty() && untried_ids.empty())
    outcome = Outcome::unknown;
  else
    pending_id.clear();  // try the order's next ClOrdID
}

void FixInquiry::on_reject(const std::string& type, const std::string& cl_ord_id) {
  if (type == "AF") awaits_mass_status_ = false;
  if (type != "H") return;
  const auto query = std::ranges::find(orders_, cl_ord_id, &OrderQuery::under);
  if (!cl_ord_id.empty() && query != orders_.end())
    query->word = Outcome::unanswered;
  else
    supports_status_request_ = false;
}

bool FixInquiry::is_complete() const {
  return begun_ && !awaits_mass_status_ &&
         std::ranges::none_of(orders_, [](const OrderQuery& one) { return one.word == Outcome::pending; });
}

}  // namespace tally
