// Budgets and slots by source while several threads send signals at once and a venue rejects, fills in parts and expires.
#include <atomic>
#include <map>
#include <mutex>
#include <thread>

#include "actors/host/deterministic/verify.hpp"
#include "actors/host/live/node.hpp"
#include "actors/programs.hpp"
#include "messages/message.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const Symbol shard("crowd");
constexpr const char* products[] = {"BTC-USD", "EUR-USD", "SPY"};
constexpr std::int64_t mark = 100;   // of every product, always

// alpha has room for one of its positions of 10,000, beta for two; gamma's slots end before its budget; nobody named delta.
const std::map<std::string, const char*> weights{{"alpha", "0.015"}, {"beta", "0.025"}, {"gamma", "0.1"}};
constexpr const char* sources[] = {"alpha", "beta", "gamma", "delta"};
constexpr std::int64_t gross_limit = 1'000'000;
constexpr std::int64_t slots = 2;

// A venue of a few lines: by its id an order is rejected, filled in two parts, or filled in part and expired.
class Venue {
 public:
  // Says nothing more: to be called before the node ends, which nobody may talk to from then on.
  void close() {
    std::lock_guard lock(mutex_);
    closed_ = true;
  }

  void perform(Node& node, const Event& event) {
    std::lock_guard lock(mutex_);
    if (closed_) return;
    if (const auto* request = get_if<VenueStateRequested>(&event.body)) {
      VenueStateReported state;
      state.request = request->request;
      state.complete = true;
      state.account = request->account;
      return node.submit(shard, {state}, "venue");
    }
    const auto* order = get_if<OrderCommanded>(&event.body);
    if (!order) return;
    OrderSendReported sent;
    sent.order = order->order;
    node.submit(shard, {sent}, "venue");
    const int fate = static_cast<int>(number_++ % 5);
    const std::int64_t lots = order->quantity.units() / Quantity::whole(1).units();
    if (fate == 0 || lots < 2) return node.submit(shard, {report(*order, ExecutionType::rejected, {}, {}, 0)}, "venue");
    const Quantity part = Quantity::whole(lots / 2);
    node.submit(shard, {report(*order, ExecutionType::trade, part, part, 1)}, "venue");
    if (fate == 1) return node.submit(shard, {report(*order, ExecutionType::expired, {}, part, 2)}, "venue");
    node.submit(shard, {report(*order, ExecutionType::trade, order->quantity - part, order->quantity, 3)}, "venue");
  }

 private:
  ExecutionReported report(const OrderCommanded& order, ExecutionType type, Quantity last, Quantity cumulative, int part) {
    ExecutionReported r;
    r.order = order.order;
    r.venue_order = VenueOrderId("v-" + std::string(order.order.text()));
    r.execution = ExecutionId(std::string(order.order.text()) + "-" + std::to_string(part));
    r.type = type;
    r.product = order.batch.product;
    r.side = order.side;
    r.last_quantity = last;
    r.last_price = last == Quantity{} ? Price{} : Price::whole(mark);
    r.cumulative_quantity = cumulative;
    r.leaves_quantity = type == ExecutionType::trade ? order.quantity - cumulative : Quantity{};
    r.text = "the venue's words";
    r.account = order.account;
    return r;
  }

  std::mutex mutex_;
  bool closed_ = false;
  std::uint64_t number_ = 1;
};

void capture(const Message& input, Time now, std::vector<Message>& captured) {
  const auto* signal = get_if<SendSignal>(&input);
  if (!signal) return;
  captured.push_back(MarkCaptured{signal->product, Price::whole(mark), "test", now, {}});
  MidPriceCaptured mid;
  mid.product = signal->product;
  mid.state = BookState::two_sided;
  mid.bid = Price::whole(mark - 1);
  mid.ask = Price::whole(mark + 1);
  mid.mid = Price::whole(mark);
  mid.source = "test";
  mid.at = now;
  captured.push_back(std::move(mid));
}

void found(Node& node) {
  const auto must = [&](Message message) { REQUIRE(node.submit_for(shard, std::move(message), "test").get().accepted); };
  must(AccountConfigured{AccountId("crowd"), VenueId("venue"), "USD", Money::parse("0.01"), 0});
  for (const char* name : products) {
    ProductDefined product;
    product.product = ProductId(name);
    product.lot = Quantity::whole(1);
    product.tick = Price::parse("0.01");
    product.minimum_unit = Money::parse("0.01");
    product.netting_window_ms = 1;   // so that intents of several sources meet in a batch
    must(product);
  }
  RiskLimits limits;
  limits.position_max = limits.order_quantity_max = Quantity::whole(1'000'000);
  limits.order_notional_max = limits.daily_loss_max = Money::whole(1'000'000'000);
  limits.gross_notional_max = Money::whole(gross_limit);
  limits.leverage_max = Ratio::whole(100);
  limits.drawdown_max = Ratio::whole(1);
  limits.open_positions_max = slots;
  must(ChangeLimits{IdempotencyKey("limits"), OperatorId("ada"), limits, PickerKey::account_and_source});
  ChangeBudgets budgets{IdempotencyKey("budgets"), OperatorId("ada"), true};
  for (const auto& [source, weight] : weights) budgets.budgets.push_back({SignalSourceId(source), Ratio::parse(weight)});
  must(budgets);
  for (const char* investor : {"ann", "bob"}) {
    DepositFunds deposit;
    deposit.key = IdempotencyKey("deposit");
    deposit.investor = InvestorId(investor);
    deposit.amount = Money::whole(1'000'000);
    must(deposit);
    for (const char* source : sources)
      for (const char* product : products) {
        AddSubscription add;
        add.subscription = SubscriptionId(std::string(investor) + "-" + source + "-" + product);
        add.key = IdempotencyKey(std::string(add.subscription.text()));
        add.investor = InvestorId(investor);
        add.source = SignalSourceId(source);
        add.product = ProductId(product);
        add.capital = Money::whole(10'000);
        add.terms.risk_fraction = Ratio::parse("0.01");   // with a stop of 0.02: 5,000 of notional each
        add.terms.leverage_max = Ratio::whole(1);
        must(add);
      }
  }
  node.settle();
}

// What each source holds of each product, by the divisions alone.
struct Holdings {
  std::map<std::pair<SignalSourceId, ProductId>, Quantity> held;

  void take(ProductId product, const std::vector<SourceQuantity>& got) {
    for (const SourceQuantity& part : got) held[{part.source, product}] += part.quantity;
  }
  Money notional_of(SignalSourceId source) const {
    Money sum;
    for (const auto& [key, quantity] : held)
      if (key.first == source) sum += abs(notional(Price::whole(mark), quantity));
    return sum;
  }
  std::int64_t open(SignalSourceId source) const {
    return std::ranges::count_if(held, [&](const auto& row) { return row.first.first == source && row.second != Quantity{}; });
  }
};

}  // namespace

TEST_CASE("Signals from several threads at once carry no source beyond its budget or its slots, and are decided again alike") {
  auto journal = std::make_shared<MemoryJournal>();
  {
    Venue venue;
    Node node("n1", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::live));
    ShardOptions options;
    options.shard = shard;
    options.program = &account_program();
    options.capture = [&](const Message& input, std::vector<Message>& captured) { capture(input, node.time().now(), captured); };
    options.effect = [&](const Entry&, const Event& event, Port) { venue.perform(node, event); };
    node.start_shard(options);
    found(node);

    std::vector<std::thread> senders;
    std::atomic<int> refused{0};
    for (int sender = 0; sender < 4; ++sender)
      senders.emplace_back([&, sender] {
        for (int i = 0; i < 200; ++i) {
          SendSignal signal;
          signal.key = IdempotencyKey(std::to_string(sender) + "-" + std::to_string(i));
          signal.source = SignalSourceId(sources[(i + sender) % 4]);
          signal.product = ProductId(products[(i / 4 + sender) % 3]);
          signal.direction = {static_cast<std::int8_t>((i * 7 + sender) % 5 == 0 ? 0 : (i * 3 + sender) % 2 == 0 ? 1 : -1)};
          signal.stop_loss_ratio = Ratio::parse("0.02");
          if (!node.submit_for(shard, signal, "test").get().accepted) ++refused;
        }
      });
    for (std::thread& sender : senders) sender.join();
    node.settle();
    venue.close();
    CHECK(refused == 0);
  }

  Holdings holdings;
  std::map<std::string, int> denied;
  std::size_t fills = 0, crosses = 0;
  for_each_entry(*journal, shard, 1, journal->end(shard), [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const auto* rejected = get_if<RiskRejected>(&event.body)) ++denied[std::string(rejected->rule.text())];
      if (const auto* split = get_if<FillSplit>(&event.body)) holdings.take(split->batch.product, split->sources), ++fills;
      if (const auto* cross = get_if<InternalNettingSettled>(&event.body))
        holdings.take(cross->batch.product, cross->sources), ++crosses;
    }
    CAPTURE(entry.offset);
    for (const char* source : sources) {
      const auto weight = weights.find(source);
      const Money budget =
          weight == weights.end() ? Money{} : notional(Price::parse(weight->second), Quantity::whole(gross_limit));
      CAPTURE(source);
      if (holdings.notional_of(SignalSourceId(source)) > budget) FAIL("beyond its budget");
      if (holdings.open(SignalSourceId(source)) > slots) FAIL("beyond its slots");
    }
  });
  CHECK(fills > 20);
  CHECK(denied["BUDGET_MISSING"] > 0);
  CHECK(denied["BUDGET_EXCEEDED"] > 0);
  CHECK(denied["OPEN_LIMIT_EXCEEDED"] > 0);
  INFO(crosses << " crosses");
  const ReplayReport again = verify_replay(account_program(), *journal, shard, journal->end(shard));
  CHECK(again.equal());
  CHECK(again.checked == journal->end(shard));
}
