// One round of FIX order status queries: an OrderMassStatusRequest (AF), then an OrderStatusRequest (H) for each unreported
// order.
//
// Asked tracks one order. `names` are its untried ClOrdIDs, and `under` is the one being queried. Its result `word` is none
// (pending), told (status received), unknown (the broker does not know the order) or silent (no response).
#include "venues/fix/fix_inquiry.hpp"

#include <algorithm>

namespace tally {

FixInquiry::FixInquiry(std::string request, std::vector<DeskOrder> open, std::int64_t timeout_ns, Time now)
    : request_(std::move(request)), timeout_ns_(timeout_ns), last_activity_(now) {
  for (DeskOrder& order : open) {
    std::vector<std::string> names = order_names(order);
    orders_.push_back({std::move(order), std::move(names), Word::none, {}, {}, {}});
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
  for (Asked& query : orders_) {
    if (query.word != Word::none) continue;
    if (!supports_status_request_ || (!query.under.empty() && now - query.asked_at >= timeout_ns_))
      query.word = Word::silent;
    else if (++outstanding > open_questions_max)
      break;
    else if (query.under.empty()) {
      query.under = query.names.front();
      query.names.erase(query.names.begin());
      query.asked_at = now;
      requests.push_back(encoder.status(query.order, query.under));
    }
  }
  return requests;
}

// Handles a status report. OrdStatus 8 (rejected) is taken to mean that the broker does not know the ClOrdID.
void FixInquiry::heard(const ClientOrderId& order, const FixReport& report, Time now) {
  last_activity_ = now;
  if (report.request == request_) {
    ++mass_reports_;
    if (report.last || (report.total >= 0 && mass_reports_ >= report.total)) awaits_mass_status_ = false;
  }
  const auto query = std::ranges::find(orders_, order, [](const Asked& one) { return one.order.command.order; });
  if (order.empty() || query == orders_.end() || query->word == Word::told) return;
  query->report = report;
  if (report.status != '8')
    query->word = Word::told;
  else if (!query->under.empty() && query->names.empty())
    query->word = Word::unknown;
  else
    query->under.clear();  // try the order's next ClOrdID
}

void FixInquiry::refused(const std::string& type, const std::string& name) {
  if (type == "AF") awaits_mass_status_ = false;
  if (type != "H") return;
  const auto query = std::ranges::find(orders_, name, &Asked::under);
  if (!name.empty() && query != orders_.end())
    query->word = Word::silent;
  else
    supports_status_request_ = false;
}

bool FixInquiry::over() const {
  return begun_ && !awaits_mass_status_ && std::ranges::none_of(orders_, [](const Asked& one) { return one.word == Word::none; });
}

}  // namespace tally
