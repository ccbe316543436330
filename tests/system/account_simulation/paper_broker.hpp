// A paper account with a stock and a coin. Nobody can pay into it, so its cash changes only by trades and fees. It keeps stops,
// and queues the stock's market orders while that market is closed.
#pragma once

#include <deque>

#include "actors/rules/drift_facts.hpp"
#include "node/broker/external/report_translation.hpp"
#include "tests/actors/account/history.hpp"
#include "tests/system/account_simulation/scenario.hpp"

namespace tally::account_simulation {

class PaperBroker {
 public:
  static constexpr std::int64_t fee_millionths = 1'000;
  const ProductDefined stock{ProductId("STOCK"), Quantity::whole(1), Price::parse("0.01"), 1, one_cent, 0};
  const ProductDefined coin{ProductId("COIN"), Quantity::parse("0.0001"), Price::parse("0.01"), 1, one_cent, 0};

  Money cash = Money::whole(100'000);
  std::map<ProductId, Price> prices{{stock.product, Price::whole(100)}, {coin.product, Price::whole(2'000)}};
  bool is_stock_market_open = true;
  std::deque<Message> reports;

  PaperBroker() {
    adapter_wire::WireInstrument instrument;
    instrument.symbol = instrument.base = "COIN";
    symbols_.update(instrument);
  }

  // Without the dust of self-tests.
  Quantity position(ProductId product) const { return venue_.position(product); }
  std::size_t fills() const { return venue_.execution_count(); }
  std::vector<OrderCommanded> open_orders(ProductId product) const {
    std::vector<OrderCommanded> open;
    for (const auto& [id, order] : venue_.orders())
      if (order.open && order.command.batch.product == product) open.push_back(order.command);
    return open;
  }

  void perform(const Message& effect, Time now) {
    if (const auto* order = get_if<OrderCommanded>(&effect)) {
      venue_.take(*order);
      reports.emplace_back(venue_.accept(order->order, now));
      match(now);
    } else if (const auto* cancel = get_if<OrderCancelCommanded>(&effect)) {
      if (venue_.orders().at(cancel->order).open) reports.emplace_back(venue_.cancel(cancel->order, now));
    } else if (const auto* request = get_if<VenueStateRequested>(&effect)) {
      report_state(*request, now);
    }
  }

  // Fills the market orders, and the stops whose level the price has reached.
  void match(Time now) {
    for (const auto& [product, price] : prices)
      for (const OrderCommanded& order : open_orders(product)) {
        if ((product == stock.product && !is_stock_market_open) || (order.type == OrderType::stop && price > order.stop))
          continue;
        const ExecutionReported fill = venue_.fill(order.order, order.quantity, price, 1, now);
        cash -= notional(price, order.side == Side::buy ? order.quantity : -order.quantity) + fill.fee;
        if (position(product) < Quantity{}) violate("no position is sold twice", product, position(product));
        reports.emplace_back(fill);
      }
  }

  // Buys a few lots in one or two fills, and sells what it can. The coin's fee is paid in the coin, which leaves dust.
  void run_selftest(const ProductDefined& tested, Random& random, Time now) {
    Quantity held;
    for (std::int64_t parts = 1 + random.below(2); parts > 0; --parts)
      held += trade_for_selftest(tested, Side::buy, fraction_of(tested.lot, 2 + random.below(40), 1), now);
    held += trade_for_selftest(tested, Side::sell, multiple_of(held, tested.lot), now);
    dust_ += held;
  }

  // A regulatory fee of a self-test's order, as the broker process reports it.
  void post_selftest_fee(Money amount, Time now) {
    adapter_wire::WireFact fee{std::to_string(++ids_), "fee", "", "", "", "", {FactKind::account_charge, now}};
    fee.fact.symbol = selftest_cause;
    fee.fact.broker_amount = -amount;
    cash -= amount;
    selftest_reports_.push_back(*fact_report(fee, {}, symbols_));
  }

 private:
  // Returns the change of the position.
  Quantity trade_for_selftest(const ProductDefined& tested, Side side, Quantity quantity, Time now) {
    const bool buys = side == Side::buy;
    const Price price = prices.at(tested.product) + (buys ? tested.tick : -tested.tick);
    const Money value = notional(price, quantity);
    const Quantity kept = buys && tested.product == coin.product ? fraction_of(quantity, fee_millionths, 1'000'000) : Quantity{};
    const VenueBalance fee = kept == Quantity{} ? VenueBalance{"USD", fraction_of(value, fee_millionths, 1'000'000)}
                                                : VenueBalance{"COIN", notional(Price::whole(1), kept)};
    cash += (buys ? -value : value) - (kept == Quantity{} ? fee.amount : Money{});
    const adapter_wire::WireFill fill{std::to_string(++ids_), "0", "", word(tested.product), side, quantity, price, now, {fee}};
    for (Message& report : fill_reports(fill, {}, symbols_)) {
      std::get<VenueFactReported>(report).cause = selftest_cause;
      selftest_reports_.push_back(std::move(report));
    }
    return buys ? quantity - kept : -quantity;
  }

  // The self-tests' reports of the last three days precede each state, as if the broker process had lost its record.
  void report_state(const VenueStateRequested& request, Time now) {
    for (const Message& report : selftest_reports_) {
      const auto* fill = get_if<VenueFactReported>(&report);
      if (now - (fill ? fill->at : std::get<FactReported>(report).fact->effective_at) < 3 * ns_per_day) reports.push_back(report);
    }
    VenueStateReported state = venue_.state(request, now);
    state.positions.clear();
    adapter_wire::WireAccount account;
    account.balances.push_back({"USD", cash});
    account.positions = {{"STOCK", position(stock.product), {}, {}, {}}, {"COIN", position(coin.product) + dust_, {}, {}, {}}};
    add_account(state, account, symbols_);
    reports.emplace_back(std::move(state));
  }

  scenario::HandVenue venue_{fee_millionths};
  SymbolTable symbols_{{{stock, "STOCK"}, {coin, "COIN"}}, "USD"};
  std::vector<Message> selftest_reports_;
  Quantity dust_;
  int ids_ = 0;
};

}  // namespace tally::account_simulation
