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
  // The result for one order. none: pending. told: status received. unknown: the broker does not know the order. silent: the
  // request timed out or was rejected.
  enum class Word : std::uint8_t { none, told, unknown, silent };
  // The progress of the query for one order.
  struct Asked {
    DeskOrder order;                 // as of the start of the inquiry
    std::vector<std::string> names;  // ClOrdIDs not yet tried
    Word word = Word::none;
    FixReport report;   // set if `word` is told or unknown
    std::string under;  // ClOrdID of the outstanding request, or empty
    Time asked_at;
  };
  static constexpr std::size_t open_questions_max = 10;
  static constexpr std::int64_t quiet_ns = ns_per_s;  // the mass status is considered complete after this much silence

  FixInquiry(std::string request, std::vector<DeskOrder> open, std::int64_t timeout_ns, Time now);

  std::vector<FixMessage> next(const FixOrders& encoder, Time now);  // the requests to send now
  // Handles a status report. `order` is empty for an external order.
  void heard(const ClientOrderId& order, const FixReport& report, Time now);
  void refused(const std::string& type, const std::string& name);  // the broker rejected a request of this MsgType
  bool over() const;                                               // whether every order has a result
  const std::vector<Asked>& orders() const { return orders_; }

 private:
  std::string request_;
  std::int64_t timeout_ns_;
  std::vector<Asked> orders_;
  bool begun_ = false;
  bool awaits_mass_status_ = true;       // more responses to AF may arrive
  bool supports_status_request_ = true;  // false once the broker has rejected H as a message type
  int mass_reports_ = 0;
  Time last_activity_;
};

}  // namespace tally
