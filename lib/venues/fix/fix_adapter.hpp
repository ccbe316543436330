// The adapter for brokers that speak FIX 4.4.
//
// After each logon it waits until everything that was missed has come (an answer to a test request is in line behind it), asks
// what the orders are, and only then takes orders. What it asked is compared with the desk's record: an order that the broker
// never got is rejected, one that ended meanwhile ends, and executions that are missing are waited for where a drop copy or a
// trade capture can bring them. What is missing then is for a person: the venue's state is not complete, and the operator is told
// which order. An order whose state the broker does not report stays in doubt, and holds back only its own product.
//
// An order that the broker does not know is rejected only after the grace time, and only if the position has not moved.
//
// Positions come from the broker (AN, AP). If it reports none, the state is marked as unverified.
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

// An operator's word about the numbers of a session that the other side refuses.
struct SequenceRepair {
  std::optional<int> in;   // the broker's next number, as it is expected here; none: stays
  std::optional<int> out;  // our next number
  bool drop_copy = false;  // of that session
  std::string by;
  std::string why;
};

class FixAdapter final : public BrokerAdapter {
 public:
  static constexpr std::size_t remembered_orders_max = 100'000;

  // `directory` is this broker's own: numbers of the sessions lie there. Throws NameError where a setting cannot be.
  FixAdapter(FixSettings settings, std::vector<FixSymbol> symbols, std::filesystem::path directory);
  ~FixAdapter() override;

  void start(BrokerDesk& desk) override;
  void stop() override;
  std::string preview(const OrderCommanded& order) const override;
  std::optional<std::string> place(const OrderCommanded& order) override;
  void cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) override;
  void change(const OrderChangeCommanded& change, const DeskOrder& order) override;
  void restore(const JournalExtracted& extract) override;
  void ask(const VenueStateRequested& question) override;
  std::vector<BrokerCheck> check() override;

  // While the session is not logged on, before start() or after. Noted with its author. Nothing: done; else why not.
  std::optional<std::string> repair(const SequenceRepair& repair, BrokerDesk& desk);
  FixNumbers numbers(bool drop_copy = false);

 private:
  enum class Phase : std::uint8_t { down, recovering, asking, ready };
  struct Found;  // what an inquiry has brought out

  std::filesystem::path directory_of(bool drop_copy) const;
  const FixLineSettings& line_settings(bool drop_copy) const;
  std::optional<bool> remember(const ClientOrderId& order, bool left);
  bool is_short_sale(const OrderCommanded& order) const;
  void hear(const FixMessage& message, bool copied);
  void hear_report(const FixReport& report, bool copied);
  void hear_refusal(const FixMessage& message);

  // The worker's: it alone asks, and moves from phase to phase.
  void work();
  void step();
  void go_down(const std::string& why);
  void recover();
  void begin_inquiry();
  void drive_inquiry();
  Found look_through(const FixInquiry& inquiry);
  void judge(const FixInquiry::Asked& asked, Found& found);
  void conclude(Found found);
  void end_absent_orders(Found& found, const std::optional<std::vector<VenuePosition>>& positions);
  void keep_in_doubt(const DeskOrder& order, Time until);
  bool awaits_positions(Time now) const;  // under mutex_
  // Returns false if the request must be repeated. `positions` stays empty if the broker cannot report them.
  bool settle_positions(std::optional<std::vector<VenuePosition>>& positions);
  void answer(const VenueStateRequested& question, bool complete,
              const std::optional<std::vector<VenuePosition>>& positions = {});
  void tell_complaints(FixLine& line, const std::string& session);
  void hear_prices(const FixMessage& message);
  void follow_prices();

  bool ready() const { return phase_ == Phase::ready && orders_->logons() == logon_; }

  const FixSettings settings_;
  const std::vector<FixSymbol> symbols_;
  const FixOrders words_;
  const std::filesystem::path directory_;
  BrokerDesk* desk_ = nullptr;
  std::unique_ptr<FixReportHandler> hearing_;
  std::unique_ptr<FixLine> orders_;
  std::unique_ptr<FixLine> copy_;
  std::unique_ptr<FixLine> prices_;
  std::atomic<Phase> phase_{Phase::down};
  std::atomic<std::uint64_t> logon_{0};  // that the phase is about
  std::thread worker_;

  std::mutex mutex_;  // of what follows; never held while the desk or a session is called
  std::condition_variable wake_;
  bool stopping_ = false;
  std::string fence_;  // of the test request that stands behind all that was missed
  bool fence_passed_ = false;
  std::optional<FixInquiry> inquiry_;
  std::optional<FixPositionRequest> position_request_;
  enum class PositionSupport : std::uint8_t { unknown, responds, ignores };
  PositionSupport position_support_ = PositionSupport::unknown;
  std::optional<FixMarket> market_;
  std::vector<VenueStateRequested> questions_;
  std::map<ClientOrderId, bool> placed_;  // whether it may have left
  std::deque<ClientOrderId> placed_in_order_;

  // The worker's own
  std::uint64_t inquiries_ = 0;
  std::uint64_t prices_logon_ = 0;          // that was subscribed on
  std::vector<VenueStateRequested> asked_;  // answered when the inquiry is over
  bool traded_asked_ = false;               // AD was sent for what is missing
  Time heal_until_;
  std::set<ClientOrderId> told_missing_;
  std::string unverified_reason_;  // the last one that was noted
  Time inquired_at_;
  std::set<ClientOrderId> unlisted_;  // in the last inquiry, and still in doubt
  std::optional<Time> inquiry_due_;   // for them
};

}  // namespace tally
