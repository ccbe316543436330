// One round of order status queries. It sends an OrderMassStatusRequest (AF), then an OrderStatusRequest (H) for each order that
// was not reported, trying each ClOrdID that the order may have. Pure: the time is an input.
#pragma once

#include <string>
#include <vector>

#include "venues/fix/fix_orders.hpp"
#include "venues/fix/fix_report.hpp"

namespace tally {

class FixInquiry {
 public:
  enum class Outcome : std::uint8_t {
    pending,
    reported,
    unknown,     // the broker does not know the order
    unanswered,  // the request timed out or was rejected
  };
  // The progress of the query for one order.
  struct OrderQuery {
    DeskOrder order;                 // as of the start of the inquiry
    std::vector<std::string> names;  // ClOrdIDs not yet tried
    Outcome word = Outcome::pending;
    FixReport report;   // set if the outcome is `reported` or `unknown`
    std::string under;  // ClOrdID of the outstanding request, or empty
    Time asked_at;
  };
  static constexpr std::size_t open_questions_max = 10;
  static constexpr std::int64_t quiet_ns = ns_per_s;  // the mass status is considered complete after this much silence

  FixInquiry(std::string request, std::vector<DeskOrder> open, std::int64_t timeout_ns, Time now);

  std::vector<FixMessage> next(const FixOrders& encoder, Time now);  // the requests to send now
  // Handles a status report. `order` is empty for an external order.
  void on_report(const ClientOrderId& order, const FixReport& report, Time now);
  void on_reject(const std::string& type, const std::string& cl_ord_id);  // `type` is the rejected request's MsgType
  bool is_complete() const;                                               // whether every order has a result
  const std::vector<OrderQuery>& orders() const { return orders_; }

 private:
  std::string request_;
  std::int64_t timeout_ns_;
  std::vector<OrderQuery> orders_;
  bool begun_ = false;
  bool awaits_mass_status_ = true;       // more responses to AF may arrive
  bool supports_status_request_ = true;  // false once the broker has rejected H as a message type
  int mass_reports_ = 0;
  Time last_activity_;
};

}  // namespace tally
