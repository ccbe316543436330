// Laws of trading in a recorded book, over random books, trades, orders and cancels.
#include <rapidcheck.h>

#include <map>

#include "tests/support/catch.hpp"
#include "tests/actors/simulated_exchange/market.hpp"

using namespace tally;
using namespace tally::exchange_test;

namespace {

constexpr std::int64_t step_ns = ns_per_ms;

Price any_price(int from, int to) { return Price::from_units(*rc::gen::inRange(from, to) * 500'000'000ll); }
Quantity any_size(int most) { return Quantity::from_units(*rc::gen::inRange(1, most) * 1'000'000ll); }  // lots are ten of these

VenueConfigured any_settings() {
  VenueConfigured settings;
  settings.seed = *rc::gen::arbitrary<std::uint64_t>();
  settings.latency_ms = *rc::gen::element<std::int64_t>(0, 0, 1, 5);
  settings.reject_probability = *rc::gen::element(ratio("0"), ratio("0.1"));
  settings.duplicate_probability = *rc::gen::element(ratio("0"), ratio("0.3"));
  settings.taker_fee = ratio("0.00075");
  settings.maker_fee = ratio("-0.00025");
  return settings;
}

VenueModelsConfigured any_models() {
  VenueModelsConfigured models =
      in_book(*rc::gen::element(QueueModel::risk_averse, QueueModel::probability), *rc::gen::inRange(1, 4));
  models.latency = *rc::gen::element(LatencyModel::constant, LatencyModel::uniform, LatencyModel::normal);
  models.latency_spread_ms = *rc::gen::inRange(0, 5);
  if (*rc::gen::inRange(0, 4) == 0)
    models.halts.push_back(
        {{}, start + 5 * step_ns, start + 9 * step_ns, *rc::gen::element(HaltedOrders::rejected, HaltedOrders::held)});
  return models;
}

using Said = std::variant<DepthSnapshot, DepthUpdate, TradeTick, OrderCommanded, OrderCancelCommanded>;
struct Step {
  Time at;
  Said said;
};

std::vector<PriceLevel> any_levels(int from, int to, bool removals) {
  std::map<Price, Quantity> found;
  for (int k = *rc::gen::inRange(0, 5); k > 0; --k)
    found[any_price(from, to)] = removals && *rc::gen::inRange(0, 3) == 0 ? Quantity{} : any_size(3'000);
  std::vector<PriceLevel> all;
  for (const auto& [at, quantity] : found) all.push_back({at, quantity});
  return all;
}

// Bids of 90 to 102 and asks of 98 to 110: now and then crossed, as recordings are for a moment.
std::vector<Step> any_history() {
  std::vector<Step> steps;
  int orders = 0;
  const int count = *rc::gen::inRange(5, 40);
  Time at = start;
  for (int n = 0; n < count; ++n) {
    at = at + *rc::gen::inRange(0, 2) * step_ns;
    const int kind = n == 0 ? 0 : *rc::gen::inRange(0, 12);
    if (kind == 0) {
      DepthSnapshot book = snapshot({}, {});
      book.bids = any_levels(180, 204, false);
      book.asks = any_levels(196, 220, false);
      steps.push_back({at, book});
    } else if (kind < 4) {
      DepthUpdate change = update({}, {});
      change.bids = any_levels(180, 204, true);
      change.asks = any_levels(196, 220, true);
      steps.push_back({at, change});
    } else if (kind < 7) {
      TradeTick trade = traded("1", "1", *rc::gen::element(Taker::unknown, Taker::buyer, Taker::seller), at);
      trade.price = any_price(190, 210);
      trade.size = any_size(3'000);
      steps.push_back({at, trade});
    } else if (kind < 11 || orders == 0) {
      const bool sells = *rc::gen::arbitrary<bool>();
      OrderCommanded command =
          market("O" + std::to_string(++orders), sells ? Side::sell : Side::buy,
                 Quantity::from_units(*rc::gen::inRange(1, 300) * 10'000'000ll), at, *rc::gen::element(alice, bob));
      if (*rc::gen::inRange(0, 3) != 0) {
        command.type = OrderType::limit;
        command.limit = any_price(188, 212);
      }
      steps.push_back({at, command});
    } else {
      steps.push_back({at, cancel("O" + std::to_string(*rc::gen::inRange(1, orders + 1)), at)});
    }
  }
  return steps;
}

Reports run(Exchange& exchange, const Step& step) {
  return std::visit([&](const auto& said) { return exchange.at(step.at, said); }, step.said);
}

// What a market of these steps ever had to give, by side of the taker and price: of levels each quantity that was seen to stand
// there anew, of trades each once.
struct Offered {
  std::map<std::pair<Side, Price>, Quantity> levels, now;
  Quantity traded;

  void see(Side taker, const std::vector<PriceLevel>& said, bool whole) {
    std::map<Price, Quantity> told;
    for (const PriceLevel& level : said) told[level.price] = level.quantity;
    if (whole)
      for (auto& [place, quantity] : now)
        if (place.first == taker && !told.contains(place.second)) quantity = {};
    for (const auto& [at, quantity] : told) {
      Quantity& stands = now[{taker, at}];
      if (stands != quantity) levels[{taker, at}] += quantity;
      stands = quantity;
    }
  }
  void see(const Said& said) {
    if (const auto* book = get_if<DepthSnapshot>(&said)) {
      see(Side::sell, book->bids, true);
      see(Side::buy, book->asks, true);
    } else if (const auto* change = get_if<DepthUpdate>(&said)) {
      see(Side::sell, change->bids, false);
      see(Side::buy, change->asks, false);
    } else if (const auto* trade = get_if<TradeTick>(&said)) {
      traded += trade->size;
    }
  }
};

}  // namespace

TEST_CASE("Nothing that stands in a recorded book is filled twice, and no trade is given twice") {
  REQUIRE(rc::check([] {
    VenueConfigured settings = any_settings();
    settings.duplicate_probability = {};
    const VenueModelsConfigured models = any_models();
    Exchange exchange(settings, models);
    Offered offered;
    std::map<std::pair<Side, Price>, Quantity> taken;  // of takers, whose prices are the levels' own
    Quantity rested, offered_in_all;
    for (const Step& step : any_history()) {
      offered.see(step.said);
      const auto orders = static_cast<std::int64_t>(exchange.state().books.at(btc).orders.size());
      Quantity now;
      for (const ExecutionReported& trade : only(run(exchange, step), ExecutionType::trade)) {
        if (trade.fee > Money{}) taken[{trade.side, trade.last_price}] += trade.last_quantity;
        else now += trade.last_quantity;
      }
      rested += now;
      const auto* trade = get_if<TradeTick>(&step.said);
      if (trade && models.halts.empty())  // to all together; and what each had left below a lot of those before
        RC_ASSERT(now <= trade->size + Quantity::from_units(orders * qty("0.01").units()));
    }
    Quantity by_takers;
    for (const auto& [place, quantity] : taken) {
      RC_ASSERT(quantity <= offered.levels[place]);
      by_takers += quantity;
    }
    for (const auto& [place, quantity] : offered.levels) offered_in_all += quantity;
    RC_ASSERT(by_takers + rested <= offered_in_all + offered.traded);
    for (const auto& [product, book] : exchange.state().books)
      for (const BookLevels* side : {&book.bids, &book.asks})
        for (const auto& [rank, level] : *side) RC_ASSERT(level.taken <= level.quantity);
  }));
}

TEST_CASE("An order's place in the queue never moves back, and never behind more than stands there") {
  REQUIRE(rc::check([] {
    Exchange exchange(any_settings(), any_models());
    std::map<ClientOrderId, Quantity> ahead;
    for (const Step& step : any_history()) {
      run(exchange, step);
      const RecordedBook& book = exchange.state().books.at(btc);
      for (const BookOrder& order : book.orders) {
        if (!order.limit || !order.queue.placed) continue;
        const auto [before, first] = ahead.try_emplace(order.order, order.queue.ahead);
        RC_ASSERT(order.queue.ahead <= before->second);
        RC_ASSERT(order.queue.ahead >= Quantity{});
        RC_ASSERT(order.queue.due >= Quantity{});
        RC_ASSERT(order.queue.due < qty("0.01"));  // whole lots are reported at once
        before->second = order.queue.ahead;
        if (!book.known || std::holds_alternative<TradeTick>(step.said)) continue;
        const BookLevels& side = order.side == Side::buy ? book.bids : book.asks;
        const auto level = side.find(order.side == Side::buy ? order.limit->units() : -order.limit->units());
        const bool seen = std::holds_alternative<DepthSnapshot>(step.said);
        if (seen) RC_ASSERT(order.queue.ahead <= (level == side.end() ? Quantity{} : level->second.quantity));
      }
    }
  }));
}

TEST_CASE("In a book no order fills beyond itself or its limit, and positions are the sums of the executions") {
  REQUIRE(rc::check([] {
    Exchange exchange(any_settings(), any_models());
    std::map<ClientOrderId, OrderCommanded> orders;
    std::map<ExecutionId, ExecutionReported> trades;
    for (const Step& step : any_history()) {
      if (const auto* command = get_if<OrderCommanded>(&step.said)) orders.emplace(command->order, *command);
      for (const ExecutionReported& trade : only(run(exchange, step), ExecutionType::trade)) {
        trades.emplace(trade.execution, trade);
        RC_ASSERT(trade.at <= exchange.now);
      }
    }
    std::map<ClientOrderId, Quantity> filled;
    std::map<AccountId, Quantity> positions;
    for (const auto& [id, trade] : trades) {
      const OrderCommanded& command = orders.at(trade.order);
      filled[trade.order] += trade.last_quantity;
      positions[trade.account] += trade.side == Side::buy ? trade.last_quantity : -trade.last_quantity;
      RC_ASSERT(trade.last_quantity.units() % 10'000'000 == 0);
      RC_ASSERT(trade.at >= command.commanded_at);
      if (command.type == OrderType::limit)
        RC_ASSERT((command.side == Side::buy ? trade.last_price <= command.limit : trade.last_price >= command.limit));
    }
    for (const auto& [id, quantity] : filled) {
      RC_ASSERT(quantity <= orders.at(id).quantity);
      RC_ASSERT(quantity == exchange.state().orders.at(id).filled);
    }
    for (const AccountId account : {alice, bob}) {
      const VenueStateReported records = exchange.ask(account);
      RC_ASSERT((records.positions.empty() ? Quantity{} : records.positions.at(0).quantity) == positions[account]);
    }
  }));
}

TEST_CASE("The same seed gives the same bytes in a book, live and replayed") {
  REQUIRE(rc::check([] {
    const VenueConfigured settings = any_settings();
    const VenueModelsConfigured models = any_models();
    const std::vector<Step> steps = any_history();
    Exchange one(settings, models), other(settings, models);
    for (const Step& step : steps) {
      run(one, step);
      run(other, step);
    }
    RC_ASSERT(one.bytes() == other.bytes());
    RC_ASSERT(one.bytes() == one.replayed_bytes());
  }));
}

TEST_CASE("What others do at another price than an order's, out of its reach, changes nothing for it") {
  REQUIRE(rc::check([] {
    const VenueConfigured settings = any_settings();
    const VenueModelsConfigured models = any_models();
    std::vector<Step> steps = any_history();
    OrderCommanded far = market("far", Side::buy, qty("5"));
    far.type = OrderType::limit;
    far.limit = price("10");
    Exchange without(settings, models), with(settings, models);
    with.at(start, far);
    for (const Step& step : steps) {
      const Reports a = run(without, step), b = run(with, step);
      RC_ASSERT(a.size() == b.size());
      for (std::size_t i = 0; i < a.size(); ++i) {
        RC_ASSERT(a[i].execution == b[i].execution);
        RC_ASSERT(a[i].last_quantity == b[i].last_quantity);
        RC_ASSERT(a[i].last_price == b[i].last_price);
      }
    }
  }));
}
