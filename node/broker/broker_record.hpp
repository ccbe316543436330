// The state of a broker process's journal: the account's orders, their client ids, fills and positions. It uses no clock, thread
// or file. A fact is a corporate action or a payment that is not a trade. A placement is one attempt to send an order.
//
// Invariants
//  - Duplicates change nothing. Orders, revisions and facts are identified by their ids, and a fill by its order and execution
//    id. A report without an id is identified by its time.
//  - If a fill is repeated with another quantity or price, it counts as new once, so that the account sees the conflict.
//  - A position is the sum of all recorded fills, fees in kind, facts and busts.
//  - Closed orders and fills are dropped after kept_ns, which exceeds the account's window (actors/rules/keys/dedupe_window.hpp).
//    A fill is kept as long as its order, and until it is reconciled. An older, reconciled fill of an unknown order is ignored,
//    because it could count twice.
//  - If a complete state omits an order, the order is closed, unless it may still be in flight or is left in doubt.
//  - The record is a cache. An extract of the account's journal supplies the orders, placements and fills that it lacks.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/rules/keys/dedupe_window.hpp"
#include "messages/codes.hpp"
#include "venues/broker.hpp"
#include "persistence/journal.hpp"

namespace tally {

// The codes of the notes that a broker process records as AlertTriggered.
namespace desk_note {
inline const RuleId order_named{Code::ORDER_NAMED};        // subject: the order; text: a client id
inline const RuleId order_refused{Code::ORDER_REFUSED};    // subject: the order; text: why it was not sent
inline const RuleId dry_run{Code::DRY_RUN};                // subject: the order; text: the request that was not sent
inline const RuleId go_live{Code::GO_LIVE};                // subject: the operator; text: the reason
inline const RuleId account_bound{Code::ACCOUNT_BOUND};    // subject: when the account was created
inline const RuleId order_resolved{Code::ORDER_RESOLVED};  // subject: the order; text: the operator and the reason
inline const RuleId connected{Code::BROKER_CONNECTED};
inline const RuleId lost{Code::BROKER_LOST};
}  // namespace desk_note

class BrokerRecord {
 public:
  static constexpr std::int64_t kept_ns = teller_knows_ns;
  static constexpr std::size_t refusals_max = 4'096;
  static constexpr std::size_t notes_max = 32;
  static constexpr std::size_t facts_kept_max = 4'096;

  BrokerRecord() = default;
  explicit BrokerRecord(std::string sender) : sender_(std::move(sender)) {}  // as in BrokerTermsReported

  // Both apply recorded messages to the state.
  void apply(const Entry& entry);
  void apply(const Message& message, Time recorded_at);

  // Adds the fields that an adapter may omit: the order id, account, product, quantities and time.
  void complete(Message& report, Time now) const;
  // Returns false for a duplicate.
  bool is_new_report(const Message& report) const;

  const DeskOrder* find(const std::string& name) const;
  const DeskOrder* find(ProductId product, const VenueOrderId& venue_order) const;
  std::vector<DeskOrder> open_orders() const;
  std::vector<VenuePosition> positions() const;                // omits flat positions
  std::vector<ExecutionReported> executions(Time from) const;  // `from` is broker time; sorted as recorded
  // The reports of an order's acceptance, fills and end.
  std::vector<Message> report_history_of(const ClientOrderId& order) const;
  std::optional<OrderChangeReported> response_to(const OrderChangeCommanded& change) const;
  // The reports that a list of executions cannot express: fills with a fee in kind, revisions and facts. It omits those that are
  // too old for the account to recognize as duplicates.
  std::vector<Message> supplementary_reports(Time recorded_from, Time now) const;
  // Whether the order can only reduce the position, even if the other open orders fill first.
  bool only_closes(const OrderCommanded& order) const { return flags(order).reduce_only; }
  Quantity expected_position(ProductId product) const;
  OrderFlags flags(const OrderCommanded& order) const;
  RecordCoverage coverage() const { return coverage_; }

  // The part of an extract that this record lacks, to be recorded. It has positions only if the record's own are out of date.
  JournalExtracted missing_from_record(const JournalExtracted& extract) const;
  // The reverse: the reports that the account lacks according to its extract.
  std::vector<Message> missing_from_account(const JournalExtracted& extract) const;
  // The products of open orders that have raised a critical alert since the broker last reported on them.
  std::vector<StuckProduct> stuck_products() const;

  bool was_refused(const ClientOrderId& order) const;
  AccountId account() const { return account_; }                       // empty in a new record
  const std::string& owner_created() const { return owner_created_; }  // subject of the ACCOUNT_BOUND note; empty: none yet
  Time last_order() const { return last_order_; }                      // when it was recorded; ns 0: there was none
  const std::optional<AlertTriggered>& go_live() const { return go_live_; }
  const std::deque<AlertTriggered>& notes() const { return notes_; }  // the newest, oldest first
  const std::map<ProductId, InstrumentReported>& instruments() const { return instruments_; }
  const std::map<ProductId, BarObserved>& newest_bars() const { return bars_; }
  Time last_report() const { return last_report_; }  // when it was recorded; ns 0: there was none
  Time newest() const { return newest_; }            // when the newest entry was recorded

 private:
  using TradeKey = std::pair<ClientOrderId, ExecutionId>;
  struct Trade {
    ExecutionReported report;
    std::optional<TradeReported> whole;  // set if a fee was paid in kind or in a third asset
    Quantity kept;                       // the fee paid in kind
    bool busted = false;
    bool told_otherwise = false;  // a duplicate or a revision had other values
    bool restored = false;        // from an extract, which lacks the fill's time and broker order id
    BOOST_DESCRIBE_CLASS(Trade, (), (report, whole, kept, busted, told_otherwise, restored), (), ())
  };
  // An order with the reports received for it.
  struct Known {
    DeskOrder order;
    std::optional<ExecutionReported> acceptance;
    std::optional<ExecutionReported> end;
    std::map<std::uint32_t, OrderChangeCommanded> changes;  // pending
    std::optional<OrderChangeReported> changed;             // the newest response
    std::vector<TradeKey> trades;
    std::vector<TradeKey> old_trades;  // older than kept_ns
    std::vector<VenueOrderId> venue_orders;
    std::uint64_t restored_after = 0;  // state reports up to this request number predate the restore
    std::string alert{};
    BOOST_DESCRIBE_CLASS(Known, (),
                         (order, acceptance, end, changes, changed, trades, old_trades, venue_orders, restored_after, alert), (),
                         ())
  };

  void apply(const OrderCommanded& command);
  void apply(const OrderChangeCommanded& change);
  void apply(const OrderChangeReported& report);
  void apply(const ExecutionReported& report, Time at);
  void apply_trade(const Trade& trade, Time at);
  void apply(const TradeRevisionReported& revision, Time at);
  void apply(const VenueFactReported& fact, Time at);
  void apply(const FactReported& reported, Time at);
  void apply(const VenueStateReported& state, Time at);
  void apply(const AlertTriggered& note);
  void apply(const PlacementDecided& decided);
  void apply(const JournalExtracted& extract, Time at);
  void restore(const ExtractedOrder& order, Time at);
  bool repeats_split(const FactReported& reported) const;
  void convert_stop(DeskOrder& order, const FactReported& split) const;
  void add_placement(Known& tracked, const Placement& placement);
  void add_name(Known& tracked, const std::string& name);
  std::vector<const Trade*> unbooked_trades(const ExtractedOrder& order) const;
  void note_venue_order(Known& tracked, const VenueOrderId& venue_order);
  void close(Known& tracked, Time at);
  void prune(Time now);
  void fill_in(ExecutionReported& report) const;
  void add_to_position(const ExecutionReported& trade, Quantity kept, int sign);
  void change_position(ProductId product, Quantity change);
  ClientOrderId id_of(const std::string& name) const;  // empty if the order is unknown
  void add_supplementary_report(Time at, Message message);

  std::string sender_;
  std::uint64_t last_request_ = 0;
  AccountId account_;
  std::string owner_created_;
  Time last_order_;
  std::map<ClientOrderId, Known> orders_;
  std::set<ClientOrderId> open_;                // so that sending or polling an order does not visit a week of closed ones
  std::map<std::string, ClientOrderId> names_;  // client ids other than the order id
  std::map<std::pair<ProductId, VenueOrderId>, ClientOrderId> venue_orders_;
  RecordCoverage coverage_;
  std::map<TradeKey, Trade> trades_;
  std::set<ExecutionId> revisions_;  // these two are small, and are never pruned
  std::set<IdempotencyKey> facts_;
  std::map<ProductId, Quantity> positions_;
  std::map<ProductId, Quantity> held_;  // the last complete state, plus later fills and facts
  std::map<ProductId, InstrumentReported> instruments_;
  std::map<ProductId, BarObserved> bars_;
  std::deque<std::string> refused_;  // the newest order ids
  std::deque<AlertTriggered> notes_;
  std::optional<AlertTriggered> go_live_;
  Time last_report_;
  Time newest_;
  std::deque<std::pair<Time, ClientOrderId>> closed_;  // this queue and the next two are sorted oldest first
  std::deque<std::pair<Time, TradeKey>> traded_;
  std::deque<std::pair<Time, Message>> beside_;             // the reports for supplementary_reports()
  std::deque<std::pair<Time, FactReported>> booked_facts_;  // accounts deduplicate these at any age

  // Every member, for the cache.
  BOOST_DESCRIBE_CLASS(BrokerRecord, (), (), (),
                       (sender_, last_request_, account_, owner_created_, last_order_, orders_, open_, names_, venue_orders_,
                        coverage_, trades_, revisions_, facts_, positions_, held_, instruments_, bars_, refused_, notes_,
                        go_live_, last_report_, newest_, closed_, traded_, beside_, booked_facts_))
};

// Builds the record from the committed entries. It uses and updates the journal's cache.
BrokerRecord read_broker_record(const Journal& journal, Symbol shard, const std::string& sender);

}  // namespace tally
