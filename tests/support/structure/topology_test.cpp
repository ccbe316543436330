// The topology as a graph: what can follow from what within one cascade.
#include <map>
#include <set>
#include <string>

#include "actors/topology.hpp"
#include "messages/catalog.hpp"
#include "messages/shape.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

template <class M>
std::string name_of() {
  return std::string(shape::type_name<M>());
}

// entity -> what it can decide
template <class Topology>
std::map<EntityKind, std::set<std::string>> decided() {
  std::map<EntityKind, std::set<std::string>> all;
  Topology::for_each_entity([&]<class E>() {
    [&]<class... Es>(events<Es...>) { (all[E::kind].insert(name_of<Es>()), ...); }(typename E::Events{});
  });
  return all;
}

struct Edge {
  EntityKind from, to;
  std::string event;
  auto operator<=>(const Edge&) const = default;
};

// from decides an event on which `to` decides, with no port and no deadline between.
template <class Topology>
std::set<Edge> edges() {
  std::set<Edge> all;
  for (const auto& [from, names] : decided<Topology>())
    Topology::for_each_route([&, f = from, &ns = names]<class R>() {
      const std::string event = name_of<typename R::event>();
      if (R::decides && ns.contains(event)) all.insert({f, R::entity::kind, event});
    });
  return all;
}

}  // namespace

TEST_CASE("Every input that an entity declares is routed to it") {
  std::map<EntityKind, std::set<std::string>> routed, declared;
  const auto collect = [&]<class Topology>() {
    Topology::for_each_route([&]<class R>() { routed[R::entity::kind].insert(name_of<typename R::event>()); });
    Topology::for_each_entity([&]<class E>() {
      [&]<class... Is>(inputs<Is...>) { (declared[E::kind].insert(name_of<Is>()), ...); }(typename E::Inputs{});
    });
  };
  collect.operator()<AccountTopology>();
  collect.operator()<VenueTopology>();
  CHECK(routed == declared);
}

TEST_CASE("A cascade ends: every cycle of deciders is one of those that spend something finite") {
  // What each of these edges spends, so that going round again is not possible for ever:
  //  - IntentCreated, IntentCancelRequested: a subscription has one working intent and one pending signal; a returned
  //    intent is acted on once.
  //  - IntentsReturned, RiskRejected: give back an intent that existed; each intent is given back once.
  //  - NettingBatchFormed, RiskApproved: a batch is judged once, and only for the intents that formed it.
  //  - WithdrawalRequested, CapitalReleased: a withdrawal asks each subscription a bounded number of times.
  //  - NetOrderRequested, OrderRejected: one refusal (NOT_APPROVED) for one request, and one request for one approval.
  //  - CancelRequested, OrderCanceled, OrderFilled: follow one order's life cycle, which has no cycle.
  //  - PayoutCleared: answers one PayoutRequested, and leads to a payment or to one of the withdrawal's bounded rounds.
  //  - PayoutHeld: ends the cascade for its withdrawal. It may query the broker, whose response is a new input.
  //  - ClosedMarketsNoted: follows once from one PayoutCleared.
  //  - LeaverPayoutDue: pays out a leaver's free money. If it pays nothing, the next one needs new income or a new day.
  //  - WithdrawalCancelled: follows once from one command.
  //  - LossLimitReached, LossLimitClosed: spend the loss limit, which only a command can set again.
  //  - CashAttributed, PositionsConverted, PositionsSettled, FactMismatched: book a fact once, or correct it once for a late fill.
  //    Fees are assessed once per flow of capital, and a second assessment at the same prices changes nothing.
  //  - BalancesImported, SubscriptionExited: follow once from one command.
  //  - MarginUpdated: follows only from a price, which is a new input.
  //  - InstructionsApplied: follows once from a command, a new product or a new subscription.
  //  - BookingReversed: a booking is reversed once.
  //  - TransferUpdated: the treasury acts on it only for a held booking, which that releases.
  //  - LotsTransferred: hands over one delivery, which is only folded afterwards.
  //  - SlotUpdated: leads only to a deadline. Slots are assigned when that arrives.
  //  - CommandApproved: passes on one request of an operator or an investor, once.
  //  - EntryDeferred, EntryExpired, EntriesUnblocked: lead only to a deadline or an alert. A retry begins with a new input.
  //  - EntriesCancelled: ends the waiting entries of one halt or withdrawal.
  //  - LateEntryRequested: passes on one command, once.
  //  - ReconciliationCompleted, SelftestSettled: spend one response of the broker.
  //  - StopLevelCrossed: the book asks again only after a back-off, whose deadline is a new input.
  //  - BooksAmended, DepositsChecked, ShortfallWrittenOff: follow once from one command.
  //  - PlanFollowed, InvestmentDue: follow once from one command or deadline.
  //  - ResizeDeferred, ResizeEnded: lead only to a deadline.
  //  - LotMoveAccepted, LotsMoved: follow at most twice from one proposal of the investor.
  //  - LostFillAssigned, LostEntryMatched: follow once from one command.
  //  - SecondCopyFound, SecondCopyStopped: alternate, and the second needs an operator's confirmation.
  //  - RestoreEnded: spends one response of the broker.
  //  - FindingsAccepted: follows once from one command.
  static const std::set<std::string> spend = {
      "IntentCreated",   "IntentCancelRequested", "IntentsReturned", "RiskRejected",      "NettingBatchFormed",
      "RiskApproved",    "WithdrawalRequested",   "CapitalReleased", "NetOrderRequested", "OrderRejected",
      "CancelRequested", "OrderCanceled",         "OrderFilled",     "PayoutCleared",     "PayoutHeld",
      "BalancesImported", "SubscriptionExited", "BookingReversed", "TransferUpdated", "MarginUpdated", "InstructionsApplied",
      "LossLimitReached", "LossLimitClosed",      "CashAttributed",  "PositionsConverted", "PositionsSettled",
      "FactMismatched",  "LotsTransferred",       "SlotUpdated",     "CommandApproved",
      "EntryDeferred",   "EntryExpired",          "EntriesUnblocked", "EntriesCancelled", "LateEntryRequested",
      "SelftestSettled",
      "ReconciliationCompleted", "StopLevelCrossed", "BooksAmended", "ShortfallWrittenOff", "WithdrawalCancelled",
      "ClosedMarketsNoted", "LeaverPayoutDue", "PlanFollowed", "InvestmentDue", "ResizeDeferred", "ResizeEnded",
      "DepositsChecked", "LotMoveAccepted", "LotsMoved", "LostFillAssigned", "LostEntryMatched", "RestoreEnded",
      "FindingsAccepted", "SecondCopyFound", "SecondCopyStopped"};
  std::set<Edge> rest;
  for (const Edge& edge : edges<AccountTopology>())
    if (!spend.contains(edge.event)) rest.insert(edge);
  // What is left must have an order: take away who has nobody left to cause it, until nobody is left.
  std::set<EntityKind> open;
  for (const Edge& edge : rest) open.insert({edge.from, edge.to});
  for (bool moved = true; moved;) {
    moved = false;
    for (auto it = open.begin(); it != open.end();) {
      const bool caused =
          std::any_of(rest.begin(), rest.end(), [&](const Edge& e) { return e.to == *it && open.contains(e.from); });
      it = caused ? std::next(it) : (moved = true, open.erase(it));
    }
  }
  for (const Edge& edge : rest)
    if (open.contains(edge.from) && open.contains(edge.to))
      UNSCOPED_INFO(static_cast<int>(edge.from) << " -" << edge.event << "-> " << static_cast<int>(edge.to));
  CHECK(open.empty());
  CHECK(edges<VenueTopology>().empty());
}
