// Test fixture for "facts" (corporate actions and payments that are not trades). Tests set exact positions, and the broker's
// records match them. Each investor has a subscription of the same name in the product P.
#pragma once

#include "tests/actors/account/pooled_account.hpp"

namespace tally::account {

inline Money money(const char* text) { return Money::parse(text); }

// Whether `amount` is within 2e-18 of an exact fraction from a worked example.
inline bool is_fraction(Money amount, std::int64_t numerator, std::int64_t denominator) {
  const Int128 error = amount.units() * denominator - Money::whole(numerator).units();
  return error >= -2 * Int128{denominator} && error <= 2 * Int128{denominator};
}

struct Holding {
  const char* name;
  const char* position;
  const char* price = "100";
};

class FactAccount : public PooledAccount {
 public:
  using PooledAccount::PooledAccount;
  static constexpr std::int64_t capital = 1'000'000;
  AccountConfigured account{AccountId(rig.shard()), {}, "USD", one_cent};
  ProductDefined terms{product, Quantity::whole(1), Price::parse("0.01"), 1, one_cent};

  // Call it after changing `account` or `terms`.
  void configure() {
    submit(account);
    submit(terms);
  }
  ProductId define(const char* name, const char* mark) {
    ProductDefined other = terms;
    other.product = ProductId(name);
    other.multiplier = 1;
    other.contract.reset();
    submit(other);
    rig.market[other.product] = {Price::parse(mark), Price::parse("0.01")};
    return other.product;
  }

  // A trade at the broker that is assigned to the subscription, which is created if it is new.
  void trade(const char* name, const char* quantity, const char* at_price = "100", std::optional<ProductId> in = {}) {
    if (!treasury().subscription_index.contains(SubscriptionId(name))) join(name, capital);
    rig.advance(ns_per_s);
    rig.venue.trade_behind_our_back(in.value_or(product), Quantity::parse(quantity));
    submit(VenueFactReported{ExecutionId(key().text()),
                             {},
                             in.value_or(product),
                             Quantity::parse(quantity),
                             Price::parse(at_price),
                             {},
                             "",
                             "trade",
                             rig.now});
    REQUIRE(assign(name, Price::parse(at_price)).empty());
    rig.advance(ns_per_s);
  }
  void hold(std::initializer_list<Holding> holdings) {
    for (const Holding& holding : holdings) trade(holding.name, holding.position, holding.price);
  }

  AccountFact fact(FactKind kind) const { return {kind, rig.now, product}; }
  AccountFact dividend(const char* per_share, const char* tax_rate = "0") const {
    return {.kind = FactKind::dividend,
            .effective_at = rig.now,
            .product = product,
            .per_unit = money(per_share),
            .rate = Ratio::parse(tax_rate)};
  }
  AccountFact split(std::int64_t new_shares, std::int64_t old_shares) const {
    return {
        .kind = FactKind::split, .effective_at = rig.now, .product = product, .new_shares = new_shares, .old_shares = old_shares};
  }
  std::string book(const AccountFact& reported) { return submit(BookFact{key(), OperatorId("ada"), reported}); }
  std::string report(const AccountFact& reported) { return submit(BookFact{key(), {}, reported, std::nullopt, true}); }
  std::string reverse(std::uint64_t number) { return submit(ReverseFact{key(), OperatorId("ada"), number, "a mistake"}); }
  // Advances the clock by `count` days.
  void days(std::int64_t count) {
    rig.advance(count * ns_per_day);
    settle();
  }
  void down_for_days(std::int64_t count) {
    rig.now = rig.now + count * ns_per_day;
    rig.restart();
    rig.host().watch_prices();
    settle();
  }

  // The sum of an investor's rows of one kind.
  CashRow total(const char* name, FactKind kind) const {
    CashRow sum;
    for (const CashAttributed& event : rig.all<CashAttributed>())
      for (const CashRow& row : event.rows) {
        if (event.kind != kind || row.investor != InvestorId(name)) continue;
        for (const auto field : {&CashRow::cash, &CashRow::residual, &CashRow::receivable, &CashRow::payable, &CashRow::tax,
                                 &CashRow::rounding, &CashRow::from_issuer})
          sum.*field += row.*field;
      }
    return sum;
  }
  // Returns the investor's net income from facts of this kind. A cost is negative.
  Money got(const char* name, FactKind kind) const { return total(name, kind).amount(); }
  Money equity(const char* name) { return equity_of(treasury(), treasury().account_index.at(InvestorId(name))); }
  Money cash_drift() {
    Money sum;
    for (const auto& [number, drift] : treasury().drifts) sum += drift.amount;
    return sum;
  }
  std::size_t ledger_events() const {
    return rig.all<FactRecorded>().size() + rig.all<CashAttributed>().size() + rig.all<PositionsConverted>().size() +
           rig.all<PositionsSettled>().size();
  }

  // Checks that each event's rows add up, that the treasury matches the subscriptions and investors, and that the journal
  // replays.
  void check_books() {
    check_sums<CashAttributed>();
    check_sums<PositionsConverted>();
    check_sums<PositionsSettled>();
    for (const SubscriptionBook& book : treasury().subscriptions) {
      const Subscription::State& own = rig.state<Subscription>(book.subscription.text());
      CAPTURE(book.subscription.text());
      CHECK(std::tie(book.cash, book.receivable, book.payable) == std::tie(own.cash, own.receivable, own.payable));
      CHECK(book.foreign.net() == own.foreign.value_or(ForeignCash{}).net());
      CHECK(stake_of(treasury(), book).position == own.position);
      CHECK(position_of(own.lots) == own.position);
      CHECK(std::min(own.receivable, own.payable) >= Money{});
    }
    for (const InvestorAccount& books : treasury().accounts) {
      const Investor::State& own = rig.state<Investor>(books.investor.text());
      CHECK(unallotted_cash(treasury(), books) == own.unallotted - own.payable);
      CHECK(books.buffer == own.buffer);
    }
    CHECK(rig.all<EntityRestarted>().empty());
    check_replay();
  }

 private:
  template <class Event>
  void check_sums() const {
    for (const Event& event : rig.all<Event>()) {
      Money sum;
      for (const auto& row : event.rows) {
        sum += row.cash + row.residual;
        CHECK(row.residual >= Money{});
      }
      CHECK(sum == event.broker_cash);
    }
  }
};

}  // namespace tally::account
