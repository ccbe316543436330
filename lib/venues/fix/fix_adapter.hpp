// Broker adapter for FIX 4.4.
//
// After each logon, it recovers before it accepts orders. It sends a TestRequest, whose Heartbeat arrives after all resent
// messages. It then queries the status of all orders (an "inquiry") and compares the result with the BrokerDesk's record:
// - An order that closed in the meantime is reported as closed.
// - An order that the broker does not know is rejected, but only after the grace period and only if the position has not moved.
// - If fills are missing, it waits for a drop copy or trade capture to supply them, if one is configured. If they stay missing,
//   the account state is reported as incomplete and an alert names the order.
// - An order whose status the broker does not report stays in doubt, and blocks only its own product.
//
// Positions come from RequestForPositions (AN) and PositionReport (AP). If the broker reports none, the state is marked as
// unverified.
#pragma once

#include <deque>
#include <filesystem>
#include <thread>

#include "venues/fix/fix_report_handler.hpp"
#include "venues/fix/fix_inquiry.hpp"
#include "venues/fix/fix_line.hpp"
#include "venues/fix/fix_market.hpp"
#include "venues/fix/fix_positions.hpp"

namespace tally {

// An operator's request to set a session's sequence numbers after a mismatch.
struct SequenceRepair {
  std::optional<int> in;   // next expected incoming number, or empty to keep it
  std::optional<int> out;  // next outgoing number, or empty to keep it
  bool drop_copy = false;  // applies to the drop copy session instead of the order session
  std::string by;
  std::string why;
};

class FixAdapter final : public BrokerAdapter {
 public:
  static constexpr std::size_t remembered_orders_max = 100'000;

  // `directory` stores the sessions' sequence numbers and must not be shared with another broker. Throws NameError if a setting
  // is invalid.
  FixAdapter(FixSettings settings, std::vector<FixSymbol> symbols, std::filesystem::path directory);
  ~FixAdapter() override;

  void start(BrokerDesk& desk) override;
  void stop() override;
  std::string preview(const OrderCommanded& order) const override;
  std::optional<std::string> place(const OrderCommanded& order) override;
  void cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) override;
  void change(const OrderChangeCommanded& change, const DeskOrder& order) override;
  void restore(const JournalExtracted& extract) override;
  void ask(const VenueStateRequested& query) override;
  std::vector<BrokerCheck> check() override;

  // Sets the sequence numbers and records who did it. It works before or after start(), but only while the session is logged out.
  // Returns an error, or nullopt on success.
  std::optional<std::string> repair(const SequenceRepair& repair, BrokerDesk& desk);
  FixNumbers numbers(bool drop_copy = false);

 private:
  enum class Phase : std::uint8_t { down, recovering, querying, ready };
  struct Discrepancies;  // the discrepancies found by an inquiry

  std::filesystem::path directory_of(bool drop_copy) const;
  const FixLineSettings& line_settings(bool drop_copy) const;
  std::optional<bool> record_send_attempt(const ClientOrderId& order, bool was_sent);
  bool is_short_sale(const OrderCommanded& order) const;
  void on_message(const FixMessage& message, bool from_drop_copy);
  void on_report(const FixReport& report, bool from_drop_copy);
  void on_reject(const FixMessage& message);

  // The worker thread runs all inquiries and phase transitions.
  void run_worker();
  void step();
  void on_disconnected(const std::string& why);
  void recover();
  void begin_inquiry();
  void drive_inquiry();
  Discrepancies reconcile_orders(const FixInquiry& inquiry);
  void reconcile_order(const FixInquiry::OrderQuery& queried, Discrepancies& found);
  void finish_inquiry(Discrepancies found);
  void reject_absent_orders(Discrepancies& found, const std::optional<std::vector<VenuePosition>>& positions);
  void keep_in_doubt(const DeskOrder& order, Time until);
  bool awaits_positions(Time now) const;  // under mutex_
  // Returns false if the request must be repeated. `positions` stays empty if the broker cannot report them.
  bool collect_positions(std::optional<std::vector<VenuePosition>>& positions);
  void report_state(const VenueStateRequested& query, bool complete,
                    const std::optional<std::vector<VenuePosition>>& positions = {});
  void report_session_errors(FixLine& line, const std::string& session);
  void on_market_data(const FixMessage& message);
  void poll_market_data();

  bool ready() const { return phase_ == Phase::ready && order_line_->logons() == logon_; }

  const FixSettings settings_;
  const std::vector<FixSymbol> symbols_;
  const FixOrders encoder_;
  const std::filesystem::path directory_;
  BrokerDesk* desk_ = nullptr;
  std::unique_ptr<FixReportHandler> handler_;
  std::unique_ptr<FixLine> order_line_;
  std::unique_ptr<FixLine> drop_copy_;
  std::unique_ptr<FixLine> market_data_line_;
  std::atomic<Phase> phase_{Phase::down};
  std::atomic<std::uint64_t> logon_{0};  // the logon count to which phase_ applies
  std::thread worker_;

  std::mutex mutex_;  // guards the members below. Never held during calls to the desk or a session
  std::condition_variable wake_;
  bool stopping_ = false;
  std::string fence_;  // TestReqID whose Heartbeat marks the end of the resent messages
  bool fence_passed_ = false;
  std::optional<FixInquiry> inquiry_;
  std::optional<FixPositionRequest> position_request_;
  enum class PositionSupport : std::uint8_t { unknown, responds, ignores };
  PositionSupport position_support_ = PositionSupport::unknown;
  std::optional<FixMarket> market_;
  std::vector<VenueStateRequested> state_requests_;
  std::map<ClientOrderId, bool> placed_;  // whether the order may have been sent
  std::deque<ClientOrderId> placed_in_order_;

  // Used only by the worker thread.
  std::uint64_t inquiries_ = 0;
  std::uint64_t prices_logon_ = 0;                    // logon count at the last market data subscription
  std::vector<VenueStateRequested> active_requests_;  // requests that the running inquiry will serve
  bool trades_requested_ = false;                     // TradeCaptureReportRequest (AD) was sent for the missing fills
  Time await_fills_until_;
  std::set<ClientOrderId> alerted_orders_;
  std::string unverified_reason_;  // the last reason alerted, to avoid repeating it
  Time inquired_at_;
  std::set<ClientOrderId> unlisted_;  // in-doubt orders that the last inquiry did not find
  std::optional<Time> inquiry_due_;   // when to query the unlisted orders again
};

}  // namespace tally
