// What the broker says of orders, said to the desk: durable when a call returns. Any thread may call.
//
// An order that is not the account's (a person's, another program's) is left alone and noted once; what it trades is a fact of
// the account's, which its node keeps as drift until somebody owns it.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <set>

#include "venues/fix/fix_orders.hpp"
#include "venues/fix/fix_report.hpp"

namespace tally {

class FixReportHandler {
 public:
  static constexpr std::size_t remembered_max = 10'000;  // orders of others, and corrections

  FixReportHandler(const FixSettings& settings, const FixOrders& words, BrokerDesk& desk)
      : settings_(settings), words_(words), desk_(desk) {}

  // `copied`: by the drop copy, whose word of an order's life is taken only where the first session's is missing.
  void report(const FixReport& report, bool copied);
  void cancel_refused(const FixMessage& message);  // 9
  std::optional<DeskOrder> find(const FixReport& report) const;

  // Something was said that only a question can clear.
  bool take_doubt() { return doubt_.exchange(false); }
  void doubt() { doubt_ = true; }

  // ---- changes: the name that the broker has accepted last, and what became of the newest ----
  std::string current_name(const DeskOrder& order) const;
  void now_goes_by(const ClientOrderId& order, const std::string& name);
  void expect_change(const ClientOrderId& order, std::uint32_t number, std::uint64_t logon);
  bool repeat_answer(const ClientOrderId& order, std::uint32_t number);  // false: there was none
  void changed(const ClientOrderId& order, std::uint32_t number, bool yes, const std::string& text, Time at);
  // The change that was sent before this logon and never answered; 0: none.
  std::uint32_t open_change(const ClientOrderId& order, std::uint64_t logon) const;

  // The order's end as a question has brought it out.
  void ended(const FixReport& report, const DeskOrder& order);
  void stranger(const FixReport& report);

 private:
  struct Change {
    std::uint32_t number = 0;
    std::uint64_t logon = 0;
    std::optional<OrderChangeReported> answer;
  };
  void say(ExecutionReported report) { desk_.say({Message(std::move(report))}); }
  void traded(const FixReport& report, const DeskOrder& order);
  void revised(const FixReport& report, const DeskOrder& order);
  void rejected(const FixReport& report, const DeskOrder& order);
  void restated(const FixReport& report, const DeskOrder& order);
  std::optional<ExecutionReported> trade_of(const FixReport& revision, const DeskOrder& order) const;
  void forget(const ClientOrderId& order);

  const FixSettings& settings_;
  const FixOrders& words_;
  BrokerDesk& desk_;
  std::atomic<bool> doubt_{false};
  mutable std::mutex mutex_;  // of what follows; never held while anybody else is called
  std::map<ClientOrderId, std::string> current_;
  std::map<ClientOrderId, Change> changes_;
  std::map<std::string, ExecutionId> corrected_;  // a correction's id: the trade's
  std::set<std::string> strangers_;
};
using FixHearing = FixReportHandler;  // released name

}  // namespace tally
