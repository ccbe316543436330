// Builds the sparse journal index for tracing an intent. For each block of journal entries, it records the oldest intents and
// netting batches that the block refers to, so that a trace can skip the other blocks.
#include "node/views/trace_index.hpp"

#include <algorithm>

#include "node/storage/cached_rows.hpp"

namespace tally {
namespace {

constexpr std::size_t blocks_per_chunk = 16;

struct BlockFoldState {
  TraceBlock block;                                                         // the block being filled
  std::map<std::pair<ProductId, BatchKind>, OrderCommanded> newest_orders;  // to find the batch of a changed order
};
BOOST_DESCRIBE_STRUCT(BlockFoldState, (), (block, newest_orders))

class TraceBlockBuilder {
 public:
  explicit TraceBlockBuilder(Offset entries_per_block) : entries_per_block_(entries_per_block) {}

  // Restore and read the state. The history cache (tell_history) requires these two names.
  void know(BlockFoldState state) { state_ = std::move(state); }
  const BlockFoldState& known() const { return state_; }

  void fold(const Entry& entry, std::vector<TraceBlock>& finished_blocks) {
    for (const Event& event : entry.events) visit_message([&](const auto& body) { index_event(body); }, event.body);
    add_traced_deposits(entry, state_.block.deposits);
    state_.block.last = entry.offset;
    if (entry.offset % entries_per_block_ != 0) return;
    finished_blocks.push_back(std::exchange(state_.block, {}));
    state_.block.first = entry.offset + 1;
    state_.block.venue = finished_blocks.back().venue;
  }

 private:
  void add_reference(const IntentId& intent) {
    std::uint64_t& oldest = state_.block.subscriptions[intent.subscription].oldest_named;
    if (intent.number != 0) oldest = std::min(oldest, intent.number);  // a stop's rows have no intent
  }
  void add_reference(const BatchId& batch) {
    std::uint64_t& oldest =
        state_.block.oldest_batches.try_emplace({batch.product, batch.kind}, TraceBlock::unnumbered).first->second;
    if (batch.number != 0) oldest = std::min(oldest, batch.number);  // batch numbers start at 1
  }
  void add_reference(const SubscriptionId& subscription) { state_.block.subscriptions.try_emplace(subscription); }
  void add_reference(const ProductId& product) { add_reference(BatchId{product, BatchKind::shared, 0}); }

  // Detects intent and batch ids by member name, so that event types added to traces later are indexed too.
  template <class T>
  void add_member_references(const T& value) {
    if constexpr (requires { IntentId{value.intent}; }) add_reference(IntentId{value.intent});
    if constexpr (requires { BatchId{value.batch}; }) add_reference(BatchId{value.batch});
    if constexpr (requires { IntentId{value.intents.front()}; })
      for (const auto& intent : value.intents) add_reference(IntentId{intent});
    if constexpr (requires { value.rows.front(); })
      for (const auto& row : value.rows) add_member_references(row);
  }

  template <class M>
  void index_event(const M& event) {
    add_member_references(event);
  }
  void index_event(const IntentCreated& created) {
    add_reference(created.intent);
    add_reference(created.product);
    std::uint64_t& newest = state_.block.subscriptions[created.intent.subscription].newest_created;
    newest = std::max(newest, created.intent.number);
  }
  void index_event(const OrderCommanded& order) {
    add_reference(order.batch);
    state_.newest_orders[{order.batch.product, order.batch.kind}] = order;
  }
  // This event has only an order id. Unless that matches one of the newest orders, it may belong to any batch.
  void index_event(const OrderChangeCommanded& change) {
    for (const auto& [key, order] : state_.newest_orders)
      if (order.order == change.order) return add_reference(order.batch);
    for (const BatchKind kind : {BatchKind::shared, BatchKind::withdrawal}) add_reference(BatchId{change.product, kind, 1});
  }
  void index_event(const PositionsConverted& converted) {
    for (const ConvertedRow& row : converted.rows) add_reference(row.subscription);
  }
  void index_event(const PositionsSettled& settled) {
    for (const SettledRow& row : settled.rows) add_reference(row.subscription);
  }
  void index_event(const StopTriggered& stop) {
    for (const SubscriptionId subscription : stop.subscriptions) add_reference(subscription);
  }
  void index_event(const AlertTriggered& alert) {
    const auto at = std::ranges::lower_bound(state_.block.alert_subjects, alert.subject);
    if (at == state_.block.alert_subjects.end() || *at != alert.subject) state_.block.alert_subjects.insert(at, alert.subject);
  }
  void index_event(const DriftDetected& drift) { add_reference(drift.product); }
  void index_event(const DriftResolved& /*resolved*/) { state_.block.resolves_drift = true; }
  void index_event(const ReconciliationCompleted& /*completed*/) { state_.block.completes_reconciliation = true; }
  void index_event(const AccountConfigured& configured) { state_.block.venue = configured.venue; }

  const Offset entries_per_block_;
  BlockFoldState state_;
};

}  // namespace

void TraceIndex::for_each_block(const Journal& journal, Symbol account,
                                const std::function<void(const TraceBlock&)>& visit) const {
  TraceBlockBuilder builder(entries_per_block);
  tell_history<BlockFoldState, TraceBlock>(journal, journal_directory, account,
                                           "trace_index/2/" + std::to_string(entries_per_block), builder, visit, {},
                                           blocks_per_chunk);
  visit(builder.known().block);
}

}  // namespace tally
