// The message routes of the subscription tests. Each function lists the keys of the entities that receive a message, optionally
// with the index of the row that concerns each. The treasury receives no ledger events here, so it approves every payout.
#include "actors/host/shard/router.hpp"
#include "actors/programs.hpp"
#include "actors/treasury/treasury.hpp"
#include "tests/actors/subscription/world.hpp"

namespace tally::world {
namespace {

template <class E>
void of_product(const E& e, Keys& out) {
  out(e.product);
}
template <class E>
void of_investor(const E& e, Keys& out) {
  out(e.investor);
}
template <class E>
void of_subscription(const E& e, Keys& out) {
  out(e.subscription);
}
template <class E>
void rows_to_subscriptions(const E& e, Keys& out) {
  for (std::uint32_t i = 0; i < e.rows.size(); ++i) out(e.rows[i].intent.subscription, i);
}
template <class E>
void rows_to_investors(const E& e, Keys& out) {
  for (std::uint32_t i = 0; i < e.rows.size(); ++i) out(e.rows[i].investor, i);
}
void to_subscribers(const SignalReceived& e, Keys& out) {
  for (std::uint32_t i = 0; i < e.subscriptions.size(); ++i) out(e.subscriptions[i], i);
}
void to_rejected(const RiskRejected& e, Keys& out) {
  for (std::uint32_t i = 0; i < e.intents.size(); ++i) out(e.intents[i].subscription, i);
}
void to_withdrawing_subscriptions(const WithdrawalRequested& e, Keys& out) {
  for (std::uint32_t i = 0; i < e.rows.size(); ++i) out(e.rows[i].subscription, i);
}
void to_mark_requester(const MarkCaptured& e, Keys& out) {
  if (e.asked_by) out(*e.asked_by);
}
void shares_to_subscriptions(const BufferAdjusted& e, Keys& out) {
  for (std::uint32_t i = 0; i < e.shares.size(); ++i) out(e.shares[i].subscription, i);
}
void to_assigned(const DriftResolved& e, Keys& out) {
  if (e.subscription) out(*e.subscription);
}
void to_converted(const PositionsConverted& e, Keys& out) {
  for (std::uint32_t i = 0; i < e.rows.size(); ++i) out(e.rows[i].subscription, i);
}
void to_flattened(const FlattenPositions& e, Keys& out) {
  for (std::uint32_t i = 0; i < e.subscriptions.size(); ++i) out(e.subscriptions[i], i);
}
void to_watching_subscription(const PriceReached& e, Keys& out) {
  if (e.target.kind == EntityKind::subscription) out(e.target.key);
}
void to_target(const DeadlineReached& e, Keys& out) {
  if (e.target.kind == EntityKind::subscription) out(e.target.key);
}

template <class E>
void of_account(const E&, Keys& out) {
  out(out.shard());
}

// Each route is <message, entity type, key function>. With `decides`, the entity may emit events in response. With `folds`, it
// only updates its state.
using Routes = route_list<
    decides<SendSignal, Signal, of_product>, folds<MarkCaptured, Signal, of_product>, folds<ProductDefined, Signal, of_product>,
    folds<SubscriptionUpdated, Signal, of_product>, decides<DepositFunds, Investor, of_investor>,
    decides<WithdrawFunds, Investor, of_investor>, decides<AddSubscription, Investor, of_investor>,
    decides<ChangeSubscription, Investor, of_investor>, decides<AllotCapital, Investor, of_investor>,
    decides<CapitalReleased, Investor, of_investor>, folds<MarkCaptured, Investor, to_mark_requester>,
    folds<FillSplit, Investor, rows_to_investors>, folds<InternalNettingSettled, Investor, rows_to_investors>,
    decides<SubscriptionUpdated, Subscription, of_subscription>, decides<CapitalAllotted, Subscription, of_subscription>,
    decides<SignalReceived, Subscription, to_subscribers>, folds<FillSplit, Subscription, rows_to_subscriptions>,
    folds<InternalNettingSettled, Subscription, rows_to_subscriptions>, decides<RiskRejected, Subscription, to_rejected>,
    decides<IntentsReturned, Subscription, rows_to_subscriptions>, decides<ReleaseCapital, Subscription, of_subscription>,
    decides<WithdrawalRequested, Subscription, to_withdrawing_subscriptions>,
    folds<BufferAdjusted, Subscription, shares_to_subscriptions>, decides<DriftResolved, Subscription, to_assigned>,
    decides<DeadlineReached, Subscription, to_target>, decides<FlattenPositions, Subscription, to_flattened>,
    decides<PriceReached, Subscription, to_watching_subscription>, decides<PayoutRequested, Treasury, of_account>,
    decides<PayoutCleared, Investor, of_investor>, decides<PayoutHeld, Investor, of_investor>,
    folds<WithdrawalSettled, Treasury, of_account>, decides<PositionsConverted, Subscription, to_converted>,
    folds<ShardStarted, Treasury, of_account>>;
struct WorldTopology : Topology<entity_list<Signal, Investor, Subscription, Treasury>, Routes> {};

// Reuses the account program's cells (type-erased entity wrappers). ProgramOf would instantiate them again.
class WorldProgram final : public Program {
 public:
  std::unique_ptr<AnyCell> make_cell(const EntityRef& entity) const override {
    const bool is_in_topology = WorldTopology::index_of_kind(entity.kind) < WorldTopology::entity_count;
    return is_in_topology ? account_program().make_cell(entity) : nullptr;
  }
  std::unique_ptr<Routing> routing(Symbol shard) const override { return std::make_unique<Router<WorldTopology>>(shard); }
  std::uint32_t routes_version() const override { return 1; }
};

}  // namespace

const Program& program() {
  static const WorldProgram world;
  return world;
}

}  // namespace tally::world
