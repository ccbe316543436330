// The core of a broker process. It passes requests from the account's node to the adapter, passes reports back, and records both.
//
// Invariants
//  - The record is a journal with one writer. It holds only inputs, and no decisions.
//  - An order is sent without waiting for the disk, because it is already durable in the account's journal. If a crash loses it
//    from the record, it is recovered from the server's history (`arrived`) and is not sent again.
//  - An order is sent only before its journaled deadline, and only if the journal names this process as its sender.
//  - A repeated order is not sent. Its reports are repeated instead.
//  - Each refusal is recorded, such as DRY_RUN, NOT_CONNECTED, or DISK_RESERVE for an entry. Cancels and state requests reach the
//    adapter even without a connection, because it may have another way to send them.
//  - A dry run cancels no protective stop, because it could neither sell the position nor place the stop again.
//  - A report is durable before say() returns.
//  - The record belongs to the account that sent its first order. Another account of the same name cannot log in.
//  - After each reconnection to the broker, the account is requested to reconcile.
//  - Some reports do not fit in a state snapshot. If the account may have missed them, they are repeated before the snapshot.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "actors/host/live/time_authority.hpp"
#include "node/broker/broker_record.hpp"
#include "node/broker/broker_status.hpp"
#include "node/venue/served_venue.hpp"

namespace tally {

class BrokerNode final : public ServedVenue, public BrokerDesk {
 public:
  struct Options {
    VenueId venue;
    AccountId account;
    std::vector<ProductDefined> products;
    std::vector<OrderCommanded> arrived;  // the last orders that the server received, which the record may lack
    std::function<bool()> has_room;       // whether the disk has room for entry orders; null: always
    std::function<void(const OrderCommanded&, const std::string& request_text)> would_send;  // receives each order of a dry run
    VenueTraits traits{};
    std::string sender{};                                                         // this process's name in the account's journal
    std::function<void(std::span<const BarObserved>)> bars_shown{};               // receives the bars that arrive from a feed
    std::function<std::optional<HistoryReply>(const BarQuery&)> other_history{};  // fallback source of historical bars
  };

  // Reads the record. `adapter` must outlive this object, and the caller starts and stops it. Throws ProfileError if the journal
  // belongs to another venue or account.
  BrokerNode(Options options, std::shared_ptr<Journal> journal, BrokerAdapter& adapter);
  ~BrokerNode() override;
  BrokerNode(const BrokerNode&) = delete;
  BrokerNode& operator=(const BrokerNode&) = delete;

  // Ends the dry run, and records the operator and the reason. Both may be empty if the record has an earlier authorization.
  // Throws Denied if they are empty and it has none.
  void go_live(const std::string& by, const std::string& reason);
  BrokerStatus standing_now() const;  // the current status

  // ---- called by the VenueServer ----
  std::string refusal(AccountId account) const override;
  std::string log_in(AccountId account, Time created) override;
  void take(Message message, const std::string& producer, Done done) override;                  // queues a request
  void show(std::span<const BarObserved> bars, const std::string& source, Done done) override;  // records bars
  std::vector<BarObserved> newest_bars() const override;
  std::vector<Message> standing_reports() const override;  // the current instrument definitions
  std::vector<OrderCommanded> working_orders(AccountId account) override;
  bool is_report(const Event& event) const override;
  Offset end() const override { return journal_->committed(shard_); }
  const Journal& journal() const override { return *journal_; }
  Symbol shard() const override { return shard_; }
  Time now() const override { return time_.now(); }
  bool simulated() const override { return options_.traits.simulated; }
  VenueTraits traits() const override { return options_.traits; }
  std::optional<BrokerTermsReported> terms() const override;
  std::string standing() const override;       // the status as JSON
  void settle() override;                      // waits until all requests are handled and durable
  void ring(VenueListener listener) override;  // registers the listener
  HistoryReply history(const BarQuery& query) override;
  QuoteReply quote(ProductId product) override { return adapter_.quote(product); }
  HoursReply hours() override { return adapter_.hours(); }
  BarProgress bar_progress() const override;

  // ---- called by the adapter ----
  void say(std::vector<Message> reports) override;  // records the broker's reports
  std::optional<DeskOrder> find(const std::string& name) const override;
  std::vector<DeskOrder> open_orders() const override;
  void name(const ClientOrderId& order, const std::string& name) override;
  std::vector<VenuePosition> positions() const override;
  std::vector<ExecutionReported> executions(Time from) const override;
  void connected(bool is_connected, const std::string& why) override;
  void note(std::string_view rule, Severity severity, std::string subject, std::string text) override;
  void show(std::vector<BarObserved> bars) override;
  void report_bars(const BarProgress& progress) override;
  std::optional<Quantity> expected_position(ProductId product) const override;
  OrderFlags flags(const OrderCommanded& order) const override;
  std::optional<DeskOrder> find_by_venue_order(ProductId product, const VenueOrderId& venue_order) const override;
  RecordCoverage coverage() const override;
  Time account_created() const override { return session_created_; }
  void request_reconciliation() override;
  void report_catch_up(const CatchUpStep& step) override;
  AccountId account() const override { return options_.account; }
  const std::vector<ProductDefined>& products() const override { return options_.products; }

 private:
  struct QueuedRequest {
    Message message;
    std::string producer;
    Done done;
  };
  enum class Filter : std::uint8_t { drop_duplicates, none };

  void recover();
  Offset record(std::vector<Message> messages, const std::string& producer, Filter filter = Filter::drop_duplicates);
  Offset record_note(RuleId rule, Severity severity, std::string subject, std::string text);
  void serve_account();
  void notify_commits();
  Outcome handle(const QueuedRequest& queued);
  Outcome handle(const OrderCommanded& order, const std::string& producer);
  Outcome handle(const OrderCancelCommanded& cancel, const std::string& producer);
  Outcome handle(const OrderChangeCommanded& change, const std::string& producer);
  Outcome handle(const VenueStateRequested& state_request, const std::string& producer);
  Outcome handle(PlacementDecided decided, const std::string& producer);
  Outcome handle(const JournalExtracted& page, const std::string& producer);
  std::string placement_refusal(const Placement& placement) const;
  Outcome refuse_stop(const ClientOrderId& stop);
  void adopt_orphan(const ClientOrderId& stop, const std::string& producer);
  Outcome preview_order(const OrderCommanded& order);
  Outcome refuse(const ClientOrderId& order, const std::string& why);
  std::string disconnected_reason() const;

  const Options options_;
  const Symbol shard_;
  const std::string producer_name_;  // the producer name of its reports
  const std::shared_ptr<Journal> journal_;
  BrokerAdapter& adapter_;
  mutable TimeAuthority time_{TimeAuthority::Mode::live};
  std::atomic<bool> live_{false};
  std::atomic<Time> session_created_{};  // creation time of the account that logged in last

  mutable std::mutex mutex_;  // guards the members below; never held while the adapter or the server is called
  BrokerRecord record_;
  std::uint64_t term_ = 0;
  Time recorded_at_;
  std::vector<ExecutionReported> listed_orders_;  // the open orders of the last complete state
  CatchUpStep catch_up_;
  std::string key_expires_;
  std::string low_margin_;  // not recovered, because the adapter reports it again after a start
  bool connected_ = false;
  std::string disconnect_cause_ = "no connection has been made yet";
  Time connection_changed_at_;
  BarProgress bar_progress_;
  Offset bars_end_ = 0;  // the last journal entry that holds bars from the adapter

  // These belong to the thread that serves the account.
  PlacementDecided first_placement_;  // arrives just before its order, and is recorded with it
  JournalExtracted extract_;          // the pages so far
  bool account_reconnected_ = false;

  std::mutex listener_mutex_;
  VenueListener listener_;

  std::mutex queue_mutex_;  // guards the work queue below
  std::condition_variable wake_;
  std::deque<QueuedRequest> requests_;
  bool handling_ = false;
  Offset appended_ = 0;
  bool stopping_ = false;
  std::thread server_;
  std::thread notifier_;
};

}  // namespace tally
