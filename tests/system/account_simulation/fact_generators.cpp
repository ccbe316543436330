// Generators of facts (corporate actions and payments). The account learns of them in advance, on time, late, or twice.
#include "actors/treasury/treasury.hpp"
#include "tests/system/account_simulation/accounting_world.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/system/account_simulation/undo_generators.hpp"

namespace tally::account_simulation {
namespace {

constexpr std::int64_t ns_per_hour = 3'600 * ns_per_s;

Money per_unit_times(Money per_unit, Quantity quantity) { return fraction_of(per_unit, std::stoll(quantity.text()), 1); }

Price on_tick(ProductId product, Price price) { return multiple_of(price, accounting_universe().definition(product).tick); }

// The broker reports nothing if the account's net position is zero, so an operator enters the fact.
void report_or_enter(AccountingWorld& world, AccountFact fact, Quantity net) {
  if (net == Quantity{}) fact.broker_amount = fact.broker_tax = std::nullopt;
  world.book(fact, net != Quantity{});
}

// ---- cash

void pay_dividend(AccountingWorld& world, AccountFact fact, Quantity net, bool reported_twice) {
  world.run_due_deadlines();
  fact.broker_amount = nearest_cent(per_unit_times(*fact.per_unit, net));
  if (net > Quantity{} && fact.rate) fact.broker_tax = nearest_cent(times_ratio(*fact.broker_amount, *fact.rate));
  world.broker().book(fact.product, {}, *fact.broker_amount - fact.broker_tax.value_or(Money{}));
  for (int count = reported_twice ? 2 : 1; count > 0; --count) report_or_enter(world, fact, net);
  world.oracle().check_shares(fact);
}

// The dividend is announced before its ex-date, or becomes known only when it is paid. A fill from before the ex-date may be
// reported after that date.
void declare_dividend(AccountingWorld& world, Random& random) {
  const std::array shares{acme, acme, beta_share, newco, euro_share};
  const ProductId product = random.one_of(shares);
  if (!world.try_reserve_fact_time(FactKind::dividend, product, 7 * ns_per_day)) return;
  AccountFact fact{random.chance(85) ? FactKind::dividend : FactKind::return_of_capital, world.now() + 20 * ns_per_ms, product};
  fact.per_unit = fraction_of(Money::whole(1), 1 + random.below(9'000), 10'000);
  fact.pay_at = fact.effective_at + (1 + random.below(100)) * ns_per_hour;
  if (fact.kind == FactKind::dividend && random.chance(50)) fact.rate = Ratio::parse("0.15");
  if (random.chance(65)) world.book(fact, false);
  for (const ClientOrderId& id : world.broker().open_orders())
    if (const auto& order = world.broker().order(id); order.command.batch.product == product)
      world.broker().fill(id, order.command.quantity - order.filled, random);
  const Quantity net = world.broker().position(product);
  world.advance(30 * ns_per_ms);
  world.schedule(*fact.pay_at,
                 [&world, fact, net, reported_twice = random.chance(25)] { pay_dividend(world, fact, net, reported_twice); });
}

void pay_funding(AccountingWorld& world, Random& random) {
  if (!world.try_reserve_fact_time(FactKind::funding, perpetual, ns_per_hour)) return;
  world.deliver_reports();
  world.advance(ns_per_ms);
  AccountFact fact{FactKind::funding, world.now(), perpetual};
  fact.price = world.broker().price(perpetual);
  fact.rate = fraction_of(Ratio::whole(1), random.below(100'000) - 30'000, 100'000'000);
  const Quantity net = world.broker().position(perpetual);
  fact.broker_amount = -nearest_cent(times_ratio(traded_value(perpetual, *fact.price, net), *fact.rate));
  world.broker().book(perpetual, {}, *fact.broker_amount);
  report_or_enter(world, fact, net);
  world.oracle().check_shares(fact);
}

// Books a borrow fee, interest or an account charge, which the broker sometimes refunds.
void post_charge_or_interest(AccountingWorld& world, Random& random) {
  const std::array kinds{FactKind::borrow_fee, FactKind::borrow_fee, FactKind::interest, FactKind::account_charge};
  AccountFact fact{random.one_of(kinds), {}};
  if (fact.kind == FactKind::borrow_fee) fact.product = random.chance(50) ? acme : euro_share;
  world.deliver_reports();
  world.advance(ns_per_ms);
  const bool applies = fact.product.empty() ? world.oracle().total_equity() > Money::whole(100)
                                            : world.broker().position(fact.product) < Quantity{};
  if (world.accrues() && fact.kind != FactKind::account_charge) return;
  if (!applies || !world.try_reserve_fact_time(fact.kind, fact.product, ns_per_day)) return;
  fact.effective_at = world.now();
  fact.broker_amount = fraction_of(some_amount(random, 30), fact.kind == FactKind::interest ? 1 : -1, 1);
  if (fact.product.empty() && random.chance(50)) fact.period_from = std::max(accounting_start, world.now() + -9 * ns_per_day);
  if (fact.kind == FactKind::borrow_fee) fact.period_from = world.now() + -ns_per_day;  // late histories have longer periods
  if (fact.kind == FactKind::account_charge && random.chance(30)) fact.investor = world.oracle().investors().begin()->first;
  world.broker().book(fact.product, {}, *fact.broker_amount);
  world.book(fact, random.chance(50));
  world.oracle().check_shares(fact);
  if (!random.chance(25)) return;
  world.broker().book(fact.product, {}, -*fact.broker_amount);
  const ReverseFact refund{world.next_key(), universe().operator_name, world.oracle().number_of(fact), "refunded"};
  const bool approvals_are_full = world.node().state<Treasury>(world.node().shard()).bookings.held.size() == bookings_held_max;
  if (!world.command(refund) && (world.has_open_withdrawal() || approvals_are_full))
    return world.broker().book(fact.product, {}, *fact.broker_amount);
  approve_reversal(world);
  world.oracle().check_reversed(fact);
}

// Lending income, or interest or a borrow fee that the profile has no rate for. It covers the next days, and is reported late.
void post_for_period(AccountingWorld& world, Random& random) {
  const std::array kinds{FactKind::lending_income, FactKind::interest, FactKind::borrow_fee};
  AccountFact fact{world.accrues() ? FactKind::lending_income : random.one_of(kinds), {}};
  const bool in_euros = random.chance(30), is_debit = fact.kind == FactKind::interest && random.chance(30);
  if (fact.kind != FactKind::interest) fact.product = in_euros ? euro_share : acme;
  if (in_euros) fact.currency = euro;
  fact.period_from = Time{world.now().ns / ns_per_day * ns_per_day};
  fact.effective_at = *fact.period_from + (1 + random.below(4)) * ns_per_day;
  fact.broker_amount = fraction_of(some_amount(random, 30), is_debit || fact.kind == FactKind::borrow_fee ? -1 : 1, 1);
  fact.reference = world.next_key().text();
  world.reconcile_daily_until(fact.effective_at);
  world.schedule(fact.effective_at + (1 + random.below(20)) * ns_per_hour, [&world, fact, in_euros] {
    if (!world.try_reserve_fact_time(fact.kind, fact.product, 2 * ns_per_day) || !world.accruals().expect_period_amount(fact))
      return;
    world.broker().book(in_euros ? euro_share : ProductId{}, {}, *fact.broker_amount);
    world.book(fact, true);
    world.log().coverage.count(std::string(boost::describe::enum_to_string(fact.kind, "?")) + " shared by days");
  });
}

// The broker reports only the coupon's total, and up to 100 hours late, so the positions may have changed by then.
void pay_coupon(AccountingWorld& world, Random& random) {
  const ProductId product = random.chance(70) ? acme : euro_share;
  world.deliver_reports();
  world.advance(ns_per_ms);
  const Quantity net = world.broker().position(product);
  if (net == Quantity{} || !world.try_reserve_fact_time(FactKind::coupon, product, 7 * ns_per_day)) return;
  AccountFact fact{FactKind::coupon, world.now(), product};
  fact.broker_amount = fraction_of(some_amount(random, 30), sign(net), 1);
  world.schedule(world.now() + (1 + random.below(100)) * ns_per_hour, [&world, fact] {
    world.broker().book(fact.product, {}, *fact.broker_amount);
    world.book(fact, true);
    world.oracle().check_shares(fact);
  });
}

// ---- positions

// The broker drops the fraction of the account's new position, and pays for it.
Money convert_at_broker(AccountingBroker& broker, const AccountFact& fact) {
  const ProductId into = fact.into.empty() ? fact.product : fact.into;
  const Quantity net = broker.position(fact.product);
  const Quantity exact = fraction_of(net, fact.new_shares, fact.old_shares);
  const Quantity whole = multiple_of(exact, Quantity::whole(1));
  const Price price = fact.kind == FactKind::spin_off ? *fact.price : fraction_of(*fact.price, fact.old_shares, fact.new_shares);
  const Money in_lieu = nearest_cent(traded_value(into, price, exact - whole));
  broker.cancel_orders(fact.product);
  if (fact.kind != FactKind::spin_off) broker.book(fact.product, -net, {});
  broker.book(into, whole, in_lieu);
  if (fact.kind == FactKind::split) broker.set_price(into, on_tick(into, price));
  return in_lieu;
}

// Trades at the post-split price before the account has booked the split. The broker delays its responses to state queries, which
// would show the split as a reconciliation break.
void trade_before_split_is_booked(AccountingWorld& world, ProductId product, Random& random) {
  world.broker().hold_queries(true);
  world.publish_price(product, world.broker().price(product));
  if (random.chance(60)) {
    const Direction direction{static_cast<std::int8_t>(random.below(3) - 1)};
    world.command(SendSignal{world.next_key(), random.one_of(universe().sources), product, direction, Ratio::parse("0.1")});
    world.fill_and_deliver();
    world.log().coverage.count("trade before a late split");
  }
  world.broker().hold_queries(false);
}

// The entry's order stays at the broker until after its signal has expired.
void queue_entry(AccountingWorld& world, ProductId product) {
  const EntryWindow window{world.now(), world.now() + 200 * ns_per_ms};
  for (const SignalSourceId source : universe().sources)
    world.command(SendSignal{world.next_key(), source, product, {1}, Ratio::parse("0.1"), false, window});
  world.advance(300 * ns_per_ms);
  world.deliver_reports();
}

// Orders may be open. The account knows the split in advance, is told at the time, or sees the new price first.
void split_shares(AccountingWorld& world, Random& random) {
  const ProductId product = random.chance(70) ? acme : euro_share;
  if (!world.try_reserve_fact_time(FactKind::split, product, 8 * ns_per_day)) return;
  world.deliver_reports();
  world.publish_all_prices();
  // 0: booked in advance, 1: booked on time, 2: the new price comes first, 3: the broker cancels open orders first.
  const std::int64_t timing = random.below(4);
  const bool cancels_first = timing == 3;
  if (cancels_first) queue_entry(world, product);
  const std::array<std::pair<int, int>, 4> ratios{{{7, 1}, {3, 2}, {21, 20}, {10, 3}}};
  AccountFact fact{FactKind::split, world.now() + 20 * ns_per_ms, product};
  std::tie(fact.new_shares, fact.old_shares) = random.one_of(ratios);
  fact.price = world.broker().price(product);
  if (*fact.price < Price::whole(40) || (*fact.price < Price::whole(150) && random.chance(40)))
    std::swap(fact.new_shares, fact.old_shares);
  if (timing == 0) world.book(fact, false);
  if (cancels_first) {
    world.broker().cancel_orders(product);
    world.deliver_reports();
  }
  world.advance(fact.effective_at - world.now() - 1);
  fact.broker_amount = convert_at_broker(world.broker(), fact);
  const bool is_late = timing == 2 && world.is_idle();
  world.set_splitting(!is_late);
  world.skip_to(fact.effective_at);
  if (is_late) trade_before_split_is_booked(world, product, random);
  world.book(fact, true);
  world.oracle().check_shares(fact);
  if (is_late) world.restate_lots();
  if (random.chance(50)) world.reconcile();  // at the old price, which the host must convert
  if (cancels_first && random.chance(50)) world.advance(2 * ns_per_s);
  world.set_splitting(false);
  world.publish_all_prices();
}

void spin_off_or_exchange(AccountingWorld& world, Random& random) {
  const bool exchanges = random.chance(20);
  if (world.oracle().has_ended(newco) || !world.try_reserve_fact_time(FactKind::spin_off, acme, 8 * ns_per_day)) return;
  world.deliver_reports();
  world.advance(ns_per_ms);
  AccountFact fact{exchanges ? FactKind::share_exchange : FactKind::spin_off, world.now(), acme};
  fact.into = newco;
  fact.new_shares = 1 + random.below(3);
  fact.old_shares = exchanges ? 2 : 11;
  fact.price = world.broker().price(exchanges ? acme : newco);
  // The parent's price does not fall here. After a large spin-off, that would look like a reverse split.
  if (!exchanges && fraction_of(*fact.price, 5 * fact.new_shares, fact.old_shares) > world.broker().price(acme))
    fact.old_shares = 47;
  if (!exchanges) fact.rate = Ratio::parse("0.08");
  const Quantity net = world.broker().position(acme);
  fact.broker_amount = convert_at_broker(world.broker(), fact);
  if (exchanges && fact.new_shares != 2) {  // with a premium in cash
    fact.per_unit = Money::whole(2);
    *fact.price += Price::whole(2);
    world.broker().book(acme, {}, traded_value(acme, Price::whole(2), net));
  }
  world.book(fact, random.chance(50));
  world.publish_all_prices();
}

// A buyback, or a subscription of two new shares for each share and a payment of 1.
void tender_part(AccountingWorld& world, Random& random) {
  if (world.oracle().has_ended(newco) || !world.try_reserve_fact_time(FactKind::cash_offer, acme, 2 * ns_per_day)) return;
  world.deliver_reports();
  world.advance(ns_per_ms);
  AccountingBroker& broker = world.broker();
  const Quantity tendered = multiple_of(fraction_of(broker.position(acme), 1, 3), Quantity::whole(1));
  if (tendered <= Quantity{}) return;
  AccountFact fact{FactKind::cash_offer, world.now(), acme};
  fact.quantity = tendered;
  fact.price = broker.price(acme);
  if (random.chance(40)) {
    fact.kind = FactKind::share_exchange;
    fact.into = newco;
    fact.new_shares = 2;
    fact.old_shares = 1;
    fact.per_unit = Money::whole(-1);
    broker.book(newco, tendered + tendered, {});
  }
  broker.cancel_orders(acme);
  broker.book(acme, -tendered, nearest_cent(traded_value(acme, fact.per_unit ? Price::whole(-1) : *fact.price, tendered)));
  world.book(fact, random.chance(50));
  world.publish_all_prices();
}

void settle_at_broker(AccountingBroker& broker, const AccountFact& fact) {
  const Quantity net = broker.position(fact.product);
  broker.cancel_orders(fact.product);
  broker.book(fact.product, -net, nearest_cent(traded_value(fact.product, fact.price.value_or(Price{}), net)));
}

void end_listing(AccountingWorld& world, Random& random) {
  if (world.now() - accounting_start < 6 * ns_per_day || !world.try_reserve_fact_time(FactKind::cash_offer, newco, 0)) return;
  world.deliver_reports();
  world.advance(ns_per_ms);
  AccountFact fact{random.chance(50) ? FactKind::cash_offer : FactKind::delisting, world.now(), newco};
  if (fact.kind == FactKind::cash_offer) fact.price = world.broker().price(newco) + Price::whole(3);
  settle_at_broker(world.broker(), fact);
  world.book(fact, random.chance(50));
}

// `contracts` has the sign of the position.
void exercise_at_broker(AccountingBroker& broker, const ProductDefined& option, Quantity contracts) {
  const bool is_call = option.contract->kind == ContractKind::call;
  const Quantity shares = fraction_of(contracts, is_call ? option.multiplier : -option.multiplier, 1);
  broker.cancel_orders(option.product);
  broker.book(option.product, -contracts, {});
  broker.book(beta_share, shares, -traded_value(beta_share, option.contract->strike, shares));
}

void assign_early(AccountingWorld& world, Random& random) {
  const ProductId option = random.chance(50) ? beta_call : beta_put;
  world.deliver_reports();
  world.advance(ns_per_ms);
  const Quantity written = -world.broker().position(option);
  if (written <= Quantity{} || !world.try_reserve_fact_time(FactKind::assignment, option, ns_per_day)) return;
  AccountFact fact{FactKind::assignment, world.now(), option};
  fact.quantity = Quantity::whole(1 + random.below(std::stoll(written.text())));
  exercise_at_broker(world.broker(), accounting_universe().definition(option), -*fact.quantity);
  world.book(fact, true);
  world.publish_all_prices();
}

// The expiry is not reported, so the account must act on its own timer.
void expire(AccountingWorld& world, const ProductDefined& contract) {
  AccountingBroker& broker = world.broker();
  const ContractTerms& terms = *contract.contract;
  AccountFact fact{FactKind::expiry, terms.expires_at, contract.product};
  const Price price_above_strike = terms.kind == ContractKind::future ? Price{} : broker.price(terms.underlying) - terms.strike;
  if (terms.kind == ContractKind::future) fact.price = broker.price(contract.product);
  if ((terms.kind == ContractKind::call ? price_above_strike : -price_above_strike) >= Price::parse("0.01"))
    fact.kind = FactKind::exercise;
  if (broker.position(contract.product) != Quantity{}) world.log().coverage.count(boost::describe::enum_to_string(fact.kind, ""));
  if (fact.kind == FactKind::exercise)
    exercise_at_broker(broker, contract, broker.position(contract.product));
  else
    settle_at_broker(broker, fact);
  world.oracle().expect(fact);
  world.run_due_deadlines();
  if (!world.oracle().has_ended(contract.product)) violate("no contract is held past its expiry", contract.product);
  world.deliver_reports();
  world.publish_all_prices();
}

// ---- others

// The broker corrects the price of any earlier trade, even of one before a split or an expiry.
void correct_price(AccountingWorld& world, Random& random) {
  world.deliver_reports();
  if (const auto revision = world.broker().correct_some_trade(random)) {
    world.command(*revision);
    world.deliver_reports();
  }
}

void change_ticker(AccountingWorld& world, Random&) {
  if (!world.try_reserve_fact_time(FactKind::ticker_change, acme, 2 * ns_per_day)) return;
  AccountFact fact{FactKind::ticker_change, world.now(), acme};
  fact.symbol = word(world.next_key());
  world.book(fact, false);
}

void enter_invalid_fact(AccountingWorld& world, Random& random) {
  const std::array kinds{FactKind::split, FactKind::dividend, FactKind::spin_off, FactKind::assignment, FactKind::management_fee};
  AccountFact fact{random.one_of(kinds), world.now(), random.chance(25) ? ProductId("NONE") : beta_share};
  fact.old_shares = random.below(3);
  if (world.command(BookFact{world.next_key(), universe().operator_name, fact}))
    violate("an incomplete fact is denied", "a", boost::describe::enum_to_string(fact.kind, ""), "was accepted");
}

}  // namespace

void schedule_expiries(AccountingWorld& world) {
  for (const ProductDefined& product : accounting_universe().products)
    if (product.contract) world.schedule(product.contract->expires_at, [&world, &product] { expire(world, product); });
}

// Each row has a name, a relative weight, the message types that the step covers, and its function.
std::vector<AccountingGenerator> fact_generators() {
  return {
      {"dividend", 9, {"BookFact", "FactReported"}, declare_dividend},
      {"funding", 4, {"FactReported"}, pay_funding},
      {"borrow fee, interest or charge", 5, {"BookFact", "ReverseFact"}, post_charge_or_interest},
      {"income or cost of a period", 4, {"FactReported"}, post_for_period},
      {"coupon", 2, {"FactReported"}, pay_coupon},
      {"split", 5, {"BookFact", "FactReported"}, split_shares},
      {"spin-off or exchange", 2, {"BookFact"}, spin_off_or_exchange},
      {"cash offer or delisting", 1, {"BookFact"}, end_listing},
      {"tender or subscription", 1, {"BookFact"}, tender_part},
      {"early assignment", 3, {"FactReported"}, assign_early},
      {"price correction", 3, {}, correct_price},
      {"ticker change", 1, {"BookFact"}, change_ticker},
      {"invalid fact", 1, {"BookFact"}, enter_invalid_fact},
  };
}

}  // namespace tally::account_simulation
