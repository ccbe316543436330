// Signals, investors and subscriptions wired together as in the topology, under a market that does what it is told: the
// test fills, returns, denies and crosses intents as netting book, risk and session would, one outside input at a time.
#pragma once

#include <algorithm>
#include <map>

#include "actors/host/deterministic/deterministic_host.hpp"
#include "actors/investor/investor.hpp"
#include "actors/signal/signal.hpp"
#include "actors/subscription/subscription.hpp"
#include "messages/formats.hpp"
#include "messages/json.hpp"
#include "messages/json_codec.hpp"
#include "messages/stored_codec.hpp"

namespace tally::world {

const Program& program();

inline const ProductId product("BTC-USD");
inline const SignalSourceId source("trend");
inline constexpr Money cent = one_cent;

inline SubscriptionTerms usual_terms() {
  SubscriptionTerms terms;
  terms.risk_fraction = Ratio::parse("0.1");
  terms.leverage_max = Ratio::whole(2);
  terms.stop_required = false;
  return terms;
}

// An intent as the market sees it.
struct Order {
  IntentCreated intent;
  Quantity left;             // signed, still to trade
  bool cancelling = false;
};

class World {
 public:
  explicit World(Quantity lot = Quantity::parse("0.1"), std::int64_t multiplier = 1) : multiplier_(multiplier) {
    ProductDefined defined;
    defined.product = product;
    defined.lot = lot;
    defined.multiplier = multiplier;
    submit({ShardStarted{"node", "test", now, 0, newest_rules}});
    submit({defined});
  }
  World(const World&) = delete;

  // ---- commands; each returns what its whole cascade decided ----
  std::vector<Message> submit(std::vector<Message> input) {
    const std::size_t before = log.size();
    now = now + ns_per_s;
    host.submit(std::move(input), now);
    std::vector<Message> decided;
    for (std::size_t i = before + 1; i < log.size(); ++i)
      for (const Event& event : log[i].events) decided.push_back(event.body);
    return decided;
  }
  std::vector<Message> deposit(const char* investor, Money amount, const std::string& key) {
    return submit({DepositFunds{IdempotencyKey(key), InvestorId(investor), amount, cent}});
  }
  std::vector<Message> add(const char* name, const char* investor, Money capital, SubscriptionTerms terms = usual_terms()) {
    return submit({AddSubscription{IdempotencyKey(std::string("add-") + name + "-" + investor), SubscriptionId(name),
                                   InvestorId(investor), source, product, capital, terms, cent}});
  }
  std::vector<Message> signal(int direction, const std::string& key, Price mark, std::optional<Ratio> stop = {}) {
    const SendSignal ask{IdempotencyKey(key), source, product, Direction{static_cast<std::int8_t>(direction)}, stop};
    return submit({MarkCaptured{product, mark, "sim", now, {}}, ask});
  }
  std::vector<Message> withdraw(const char* investor, Money amount, const std::string& key, Price mark, bool immediate = true) {
    const InvestorId id(investor);
    return submit({MarkCaptured{product, mark, "sim", now, id}, WithdrawFunds{IdempotencyKey(key), id, amount, immediate, cent}});
  }
  std::vector<Message> release(const char* name, const char* investor, Money amount, const std::string& key) {
    return submit({ReleaseCapital{IdempotencyKey(key), InvestorId(investor), SubscriptionId(name), amount, cent}});
  }

  // ---- the market ----
  // A row of a split as the netting book writes it; also counts the trade's exact effect on cash.
  SplitRow row_of(const IntentCreated& intent, Quantity quantity, Price price, Money fee) {
    const Money exact = -notional(price, quantity, multiplier_) - fee;
    const WholeUnits change = whole_units(exact, cent);
    traded = traded + exact;
    return {intent.intent, intent.investor, quantity, change.whole, fee, change.residual};
  }
  FillSplit fill_of(const IntentCreated& intent, Quantity quantity, Price price, Money fee) {
    FillSplit split;
    split.batch = {product, BatchKind::shared, intent.intent.number};
    split.execution = ExecutionId("x" + std::to_string(++executions_));
    split.price = price;
    split.quantity = quantity;
    split.fee = fee;
    split.multiplier = multiplier_;
    split.rows = {row_of(intent, quantity, price, fee)};
    split.at = now;
    return split;
  }
  IntentsReturned return_of(const IntentId& intent, Quantity unfilled, const char* rule) {
    IntentsReturned returned;
    returned.batch = {product, BatchKind::shared, intent.number};
    returned.rule = RuleId(rule);
    returned.reason = "as the test wanted";
    returned.rows = {{intent, unfilled}};
    return returned;
  }

  // Trades `quantity` of an order. Where nothing is left, the return that the book owes comes in the same entry.
  std::vector<Message> fill(IntentId intent, Quantity quantity, Price price, Money fee = {}) {
    Order order = orders.at(intent);
    order.left -= quantity;
    std::vector<Message> input{fill_of(order.intent, quantity, price, fee)};
    if (order.left == Quantity{}) {
      const bool owed = order.cancelling || order.intent.reason == IntentReason::withdrawal;
      if (owed) input.push_back(return_of(intent, {}, "FILLED"));
      orders.erase(intent);
    } else {
      orders.at(intent) = order;
    }
    return submit(std::move(input));
  }
  std::vector<Message> fill_all(Price price, Money fee = {}) {
    std::vector<Message> decided;
    while (!orders.empty()) {
      const Order order = orders.begin()->second;
      for (Message& message : fill(order.intent.intent, order.left, price, fee)) decided.push_back(std::move(message));
    }
    return decided;
  }
  // What is left of an order is not traded.
  std::vector<Message> give_back(IntentId intent, const char* rule = "ORDER_REJECTED") {
    const Order order = orders.at(intent);
    orders.erase(intent);
    given_back.emplace_back(order.intent, order.left);
    return submit({return_of(intent, order.left, rule)});
  }
  // Risk denies what an order opens.
  std::vector<Message> deny(IntentId intent) {
    Order& order = orders.at(intent);
    order.left -= order.intent.open;
    if (order.left == Quantity{}) orders.erase(intent);
    return submit(
        {RiskRejected{{product, BatchKind::shared, intent.number}, RuleId("POSITION_LIMIT_EXCEEDED"), "denied", {intent}}});
  }
  // Two orders meet at one mid, fee-free.
  std::vector<Message> cross(IntentId buyer, IntentId seller, Quantity quantity, Price mid) {
    InternalNettingSettled cross;
    cross.batch = {product, BatchKind::shared, buyer.number};
    cross.execution = ExecutionId("cross:" + std::to_string(++executions_));
    cross.mid = mid;
    cross.mid_source = "sim";
    cross.mid_at = now;
    cross.crossed = quantity;
    cross.multiplier = multiplier_;
    std::vector<ReturnedRow> over;
    for (const auto& [id, signed_quantity] : {std::pair(buyer, quantity), std::pair(seller, -quantity)}) {
      Order& order = orders.at(id);
      cross.rows.push_back(row_of(order.intent, signed_quantity, mid, {}));
      order.left -= signed_quantity;
      if (order.left != Quantity{}) continue;
      if (order.cancelling) over.push_back({id, {}});
      orders.erase(id);
    }
    const auto before = [](const auto& a, const auto& b) { return a.intent < b.intent; };
    std::sort(cross.rows.begin(), cross.rows.end(), before);
    std::sort(over.begin(), over.end(), before);
    std::vector<Message> input{cross};
    IntentsReturned returned = return_of(buyer, {}, "FILLED");
    returned.rows = over;
    if (!over.empty()) input.push_back(returned);
    return submit(std::move(input));
  }
  // The venue reports, late, a trade of an intent that was given back.
  std::vector<Message> fill_late(const IntentCreated& intent, Quantity quantity, Price price) {
    return submit({fill_of(intent, quantity, price, {}), return_of(intent.intent, {}, "LATE_FILL")});
  }

  // ---- looking ----
  const Subscription::State& subscription(std::string_view name) { return host.state<Subscription>(name); }
  const Investor::State& investor(std::string_view name) { return host.state<Investor>(name); }

  // Every unit of cash, wherever it lies.
  Money cash_everywhere() {
    Money sum;
    host.for_each_cell([&](const AnyCell& cell) {
      if (cell.ref().kind == EntityKind::investor)
        sum += cell.state_of<Investor>().unallotted + cell.state_of<Investor>().buffer;
      if (cell.ref().kind == EntityKind::subscription) sum += cell.state_of<Subscription>().cash;
    });
    return sum;
  }

  std::vector<Entry> log;
  std::map<IntentId, Order> orders;      // that work
  std::vector<std::pair<IntentCreated, Quantity>> given_back;  // with what of them was not traded
  Money moved_in;                        // deposits less paid withdrawals
  Money traded;                          // exact change of cash by trades
  Time now{1'000'000 * ns_per_s};
  DeterministicHost host{program(), Symbol("account"), [this](const Entry& entry) { take_in(entry); }};

 private:
  void take_in(const Entry& entry) {
    log.push_back(entry);
    for (const Event& event : entry.events) {
      if (const auto* created = get_if<IntentCreated>(&event.body)) {
        const Quantity wanted = created->close + created->open;
        if (wanted != Quantity{}) orders[created->intent] = {*created, wanted, false};
      } else if (const auto* cancel = get_if<IntentCancelRequested>(&event.body)) {
        orders.at(cancel->intent).cancelling = true;
      } else if (const auto* updated = get_if<InvestorLedgerUpdated>(&event.body)) {
        moved_in += updated->amount;
      }
    }
  }

  std::int64_t multiplier_;
  std::uint64_t executions_ = 0;
};

template <class E>
std::vector<E> all(const std::vector<Message>& messages) {
  std::vector<E> found;
  for (const Message& message : messages)
    if (const E* event = get_if<E>(&message)) found.push_back(*event);
  return found;
}
// The one E among what was decided.
template <class E>
E one(const std::vector<Message>& messages) {
  const std::vector<E> found = all<E>(messages);
  if (found.size() != 1) throw std::runtime_error("expected one, found " + std::to_string(found.size()));
  return found[0];
}

}  // namespace tally::world
