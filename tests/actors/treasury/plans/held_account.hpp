// Test fixture for held parts in fractional shares. F, G and H cost 100 EUR, and US costs 100 USD. A dollar costs 0.5 EUR.
#pragma once

#include "tests/actors/treasury/plans/plan_account.hpp"

namespace tally::account {

struct HeldAccount : PlanAccount {
  const VenueId venue{"paper"};

  explicit HeldAccount(bool has_pair = true) {
    for (const char* name : {"F", "G", "H"}) {
      submit(fund(name));
      price(name, "100");
    }
    define_dollar_fund(has_pair);
    change({holding("F", "0.4"), holding("G", "0.3"), holding("H", "0.3")});
  }

  static ProductDefined fund(const char* name) {
    ProductDefined product = share(name);
    product.lot = Quantity::parse("0.0001");
    return product;
  }
  // As a plan file without `autoConvert` gives it.
  static PlanPart holding(const char* product, const char* weight, bool converts = true) {
    return {{}, {ProductId(product)}, Ratio::parse(weight), terms(), 0, {}, converts};
  }

  void define_dollar_fund(bool has_pair) {
    ProductDefined us = fund("US"), pair = share("USDEUR");
    us.currency = pair.base_currency = "USD";
    if (has_pair) {
      us.conversion_pair = pair.product;
      us.conversion_lot = pair.lot;
      submit(pair);
    }
    submit(us);
    dollar_prices();
  }
  void dollar_prices() {
    price("USDEUR", "0.5");
    price("US", "100", "0.5");
  }
  void connect(bool simulated) { submit(VenueConnected{venue, "127.0.0.1:1", simulated, rig.now}); }
  // The new broker process logs in.
  void restart_broker(bool as_dry_run) {
    is_dry_run = as_dry_run;
    submit(BrokerTermsReported{"broker", 0, {}, {}, rig.now});
    run(RequestReconciliation{key(), "reconnect"});
  }

  std::string take_out(const char* amount) { return run(WithdrawFunds{key(), bob, Money::parse(amount), true}); }
  std::ptrdiff_t sales_of(const char* product) const {
    return std::ranges::count_if(rig.all<OrderCommanded>(), [&](const OrderCommanded& order) {
      return order.side == Side::sell && order.batch.product == ProductId(product);
    });
  }
  const Subscription::State& part_in(const std::string& product) { return of("bob-hold-" + product); }
  Money dollars() { return part_in("US").foreign->cash; }
};

}  // namespace tally::account
