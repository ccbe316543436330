// The trade picker: how many products an account may have open, counted without races.
#include <rapidcheck.h>

#include <set>

#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

RiskLimits picker(std::int64_t open_positions_max, bool allow_short = true, bool sell_requires_long = false) {
  RiskLimits limits = generous();
  limits.open_positions_max = open_positions_max;
  limits.allow_short = allow_short;
  limits.sell_requires_long = sell_requires_long;
  return limits;
}

Account with_marks(RiskLimits limits) {
  Account account = Account::ready(limits);
  for (const char* product : {"ETH", "SOL", "XRP", "ADA"}) account.mark(product, 10);
  return account;
}

}  // namespace

TEST_CASE("A buy of a product that is not open takes one of open_positions_max slots") {
  Account account = with_marks(picker(3));
  account.hold("BTC", 1, 100);
  account.hold("ETH", 1, 10);
  account.hold("SOL", 1, 10);
  CHECK(denied_by(account.judge("XRP", {{0, 1}})) == "OPEN_LIMIT_EXCEEDED");
  CHECK(denied_by(account.judge("SOL", {{0, 1}})) == "");   // already open
}

TEST_CASE("A slot is taken at the approval, not at the fill, and free again when nothing came of it") {
  Account account = with_marks(picker(1));
  CHECK(denied_by(account.judge("BTC", {{0, 1}})) == "");
  const BatchId first = account.last.batch;
  CHECK(denied_by(account.judge("ETH", {{0, 1}})) == "OPEN_LIMIT_EXCEEDED");
  CHECK(denied_by(account.judge("BTC", {{0, 1}}, BatchKind::withdrawal)) == "");   // the slot's own product

  SECTION("rejected by the venue") {
    account.give(
        IntentsReturned{account.last.batch, RuleId("CANCELLED"), "", {{{SubscriptionId("sub-1"), 1}, Quantity::whole(1)}}, 1});
    account.command(first, Quantity::whole(1));
    account.refuse(first);
    CHECK(denied_by(account.judge("ETH", {{0, 1}})) == "");
  }
  SECTION("given back by the book before an order existed") {
    account.give(
        IntentsReturned{account.last.batch, RuleId("CANCELLED"), "", {{{SubscriptionId("sub-1"), 1}, Quantity::whole(1)}}, 1});
    account.give(IntentsReturned{first, RuleId("MID_UNAVAILABLE"), "", {{{SubscriptionId("sub-1"), 1}, Quantity::whole(1)}}, 2});
    CHECK(denied_by(account.judge("ETH", {{0, 1}})) == "");
  }
}

TEST_CASE("Without reserve_on_open only what is really open counts") {
  RiskLimits limits = picker(1);
  limits.reserve_on_open = false;
  Account account = with_marks(limits);
  CHECK(denied_by(account.judge("BTC", {{0, 1}})) == "");
  CHECK(denied_by(account.judge("ETH", {{0, 1}})) == "");
  account.command(account.last.batch, Quantity::whole(1));
  account.fill(account.last.batch, Quantity::whole(1), 10);
  CHECK(denied_by(account.judge("SOL", {{0, 1}})) == "OPEN_LIMIT_EXCEEDED");
}

TEST_CASE("A product whose sources net to zero is still open") {
  Account account = with_marks(picker(1));
  account.judge("BTC", {{0, 5, "a", "alpha"}, {0, -5, "b", "beta"}});
  account.give(
      InternalNettingSettled{account.last.batch,
                             {},
                             Price::whole(100),
                             "test",
                             account.now,
                             0,
                             Quantity::whole(5),
                             1,
                             {{SignalSourceId("alpha"), Quantity::whole(5)}, {SignalSourceId("beta"), Quantity::whole(-5)}},
                             {}});
  CHECK(account.state().products.at(ProductId("BTC")).position == Quantity{});
  CHECK(account.state().products.at(ProductId("BTC")).reservations.empty());
  CHECK(denied_by(account.judge("ETH", {{0, 1}})) == "OPEN_LIMIT_EXCEEDED");
  CHECK(denied_by(account.judge("BTC", {{0, 1}})) == "");
}

TEST_CASE("An opening sell, by the three settings") {
  struct Row {
    bool allow_short, sell_requires_long;
    std::int64_t held;
    std::int64_t open_max;
    const char* expected;
  };
  const Row rows[] = {
      {true, false, 0, 1, ""},                      // a short counts like a buy
      {true, false, 0, 0, "OPEN_LIMIT_EXCEEDED"},
      {true, true, 0, 1, ""},                       // allow_short lets it, whatever a sell else requires
      {true, true, -2, 1, ""},
      {false, false, 0, 1, "NO_OPEN_POSITION"},     // needs an open position on either side
      {false, false, 0, 0, "NO_OPEN_POSITION"},     // and is not counted as an opening
      {false, false, 2, 1, "SHORT_NOT_ALLOWED"},    // with a position it is still a short of its subscription
      {false, false, -2, 1, "SHORT_NOT_ALLOWED"},
      {false, false, 2, 0, "SHORT_NOT_ALLOWED"},    // open already: no slot is asked for
      {false, true, 0, 1, "NO_OPEN_POSITION"},      // strictly a long one
      {false, true, 2, 1, "SHORT_NOT_ALLOWED"},
      {false, true, -2, 1, "NO_OPEN_POSITION"},
  };
  for (const Row& row : rows) {
    INFO(row.allow_short << row.sell_requires_long << " held " << row.held << " of " << row.open_max);
    Account account = with_marks(picker(3));
    if (row.held) account.hold("BTC", row.held, 100);
    account.set(picker(row.open_max, row.allow_short, row.sell_requires_long));
    CHECK(denied_by(account.judge("BTC", {{0, -1}})) == row.expected);
  }
}

TEST_CASE("Strict sells count pending sells as gone") {
  Account account = with_marks(picker(3));
  account.hold("BTC", 2, 100);
  account.set(picker(3, false, true));
  account.judge("BTC", {{-2, 0}}, BatchKind::withdrawal);   // closes all of it, not yet filled
  CHECK(denied_by(account.judge("BTC", {{0, -1}})) == "NO_OPEN_POSITION");
}

TEST_CASE("Drift assigned to a subscription counts as open until that subscription's source has closed it") {
  Account account = with_marks(picker(1));
  account.give(DriftResolved{1, DriftKind::position, DriftResolution::assigned, ProductId("BTC"), Quantity::whole(3),
                             Price::whole(100), SubscriptionId("sub-1"), "found", 1, account.now});
  CHECK(account.state().products.at(ProductId("BTC")).position == Quantity::whole(3));
  CHECK(denied_by(account.judge("ETH", {{0, 1}})) == "OPEN_LIMIT_EXCEEDED");
  account.judge("BTC", {{-3, 0, "sub-1", "gamma"}});
  CHECK(account.state().products.at(ProductId("BTC")).sources.at(SignalSourceId("gamma")) == Quantity::whole(3));
  account.command(account.last.batch, Quantity::whole(-3));
  account.fill(account.last.batch, Quantity::whole(-3), 100, {}, {}, "gamma");
  CHECK(account.state().totals.open == 0);
  CHECK(denied_by(account.judge("ETH", {{0, 1}})) == "");
}

TEST_CASE("Keyed by account and source, each source has its own slots, and takes none of another's") {
  Account account = with_marks(picker(1));
  account.key_picker(PickerKey::account_and_source);
  account.hold("BTC", 1, 100, "alpha");
  CHECK(denied_by(account.judge("ETH", {{0, 1, "a", "beta"}})) == "");
  const auto decided = account.judge("SOL", {{0, 1, "a", "alpha"}, {0, 1, "b", "beta"}, {0, 1, "c", "gamma"}});
  const auto denials = all_of<RiskRejected>(decided);
  REQUIRE(denials.size() == 2);
  CHECK(denials[0].rule == RuleId("OPEN_LIMIT_EXCEEDED"));
  CHECK(denials[0].source == SignalSourceId("alpha"));
  CHECK(denials[1].source == SignalSourceId("beta"));                    // ETH is pending
  CHECK(denials[0].reason ==
        "Cannot open a position in SOL. The number of open or pending positions of source alpha is 1, and the limit is 1.");
  CHECK(only<RiskApproved>(decided).buy == Quantity::whole(1));
  CHECK(denied_by(account.judge("BTC", {{0, 1, "a", "alpha"}})) == "");   // open already
  CHECK(denied_by(account.judge("BTC", {{0, 1, "b", "beta"}})) == "OPEN_LIMIT_EXCEEDED");   // another's is no slot of its own
}

// alpha holds 5 and a withdrawal sells them; before that fill is divided, a cross sells 5 more. What is known of alpha is then
// nothing, and in truth it is short.
TEST_CASE("While a fill is not divided yet, the product counts as open, for the account and for whom it may be") {
  for (const PickerKey key : {PickerKey::account, PickerKey::account_and_source}) {
    CAPTURE(key);
    Account account = with_marks(picker(1));
    account.hold("BTC", 5, 100, "alpha");
    account.key_picker(key);
    account.judge("BTC", {{-5, 0, "a", "alpha"}}, BatchKind::withdrawal);
    const BatchId withdrawal = account.last.batch;
    const Quantity five = Quantity::whole(5);
    account.command(withdrawal, -five);
    account.give(OrderFilled{
        Account::order_of(withdrawal), withdrawal, {}, Side::sell, five, Price::whole(100), {}, five, {}, account.now});
    account.judge("BTC", {{0, -5, "a", "alpha"}, {0, 5, "b", "beta"}});
    account.give(InternalNettingSettled{account.last.batch, {}, Price::whole(100), "test", account.now, 0, five, 1,
                                        {{SignalSourceId("alpha"), -five}, {SignalSourceId("beta"), five}}, {}});
    CHECK(denied_by(account.judge("ETH", {{0, 1, "c", "alpha"}})) == "OPEN_LIMIT_EXCEEDED");
  }
}

TEST_CASE("Keyed by account and source, only the source's own position counts for an opening sell") {
  Account account = with_marks(picker(3));
  account.hold("BTC", 2, 100, "alpha");
  account.hold("ETH", -2, 10, "beta");
  account.set(picker(3, false, true));
  account.key_picker(PickerKey::account_and_source);
  CHECK(denied_by(account.judge("BTC", {{0, -1, "a", "alpha"}})) == "SHORT_NOT_ALLOWED");   // the rule after NO_OPEN_POSITION
  CHECK(denied_by(account.judge("BTC", {{0, -1, "b", "beta"}}, BatchKind::withdrawal)) == "NO_OPEN_POSITION");
  CHECK(denied_by(account.judge("ETH", {{0, -1, "b", "beta"}})) == "NO_OPEN_POSITION");   // short
  RiskLimits loose = picker(3, false, false);
  account.set(loose);
  CHECK(denied_by(account.judge("ETH", {{0, -1, "b", "beta"}})) == "SHORT_NOT_ALLOWED");
  CHECK(denied_by(account.judge("ETH", {{0, -1, "a", "alpha"}}, BatchKind::withdrawal)) == "NO_OPEN_POSITION");
}

TEST_CASE("When the picker's key changes, what was approved before counts as everybody's until it is over") {
  Account account = with_marks(picker(1));
  account.judge("BTC", {{0, 1, "a", "alpha"}});
  const BatchId batch = account.last.batch;
  account.key_picker(PickerKey::account_and_source);
  CHECK(denied_by(account.judge("ETH", {{0, 1, "b", "beta"}})) == "OPEN_LIMIT_EXCEEDED");
  account.command(batch, Quantity::whole(1));
  account.fill(batch, Quantity::whole(1), 100);
  CHECK(denied_by(account.judge("ETH", {{0, 1, "b", "beta"}})) == "");
  CHECK(denied_by(account.judge("SOL", {{0, 1, "a", "alpha"}})) == "OPEN_LIMIT_EXCEEDED");
}

// Every product's batch may be judged before any other's fills arrive, and may end in any way.
TEST_CASE("However judgements and fills interleave, never more products are open than allowed") {
  REQUIRE(rc::check("open <= open_positions_max", [] {
    constexpr int products = 8;
    const auto cap = *rc::gen::inRange<std::int64_t>(0, 5);
    Account account = Account::ready(picker(cap));
    std::vector<std::string> names;
    for (int i = 0; i < products; ++i) account.mark(names.emplace_back("P" + std::to_string(i)).c_str(), 10);
    struct Order {
      BatchId batch;
      Quantity leaves;   // signed
      bool commanded = false;
      bool live = false;
    };
    std::vector<Order> orders(products);
    std::vector<Quantity> held(products);

    for (int step = 0; step < 60; ++step) {
      const auto p = *rc::gen::inRange(0, products);
      const auto at = static_cast<std::size_t>(p);
      Order& order = orders[at];
      const char* name = names[at].c_str();
      const auto what = *rc::gen::inRange(0, 6);
      if (!order.live) {
        const std::int64_t side = what % 2 ? 1 : -1;
        const bool closes = held[at] != Quantity{} && what < 3;
        const Quantity q = closes ? -held[at] : Quantity::whole(side);
        NettingBatchFormed batch = account.batch(name, {{}});
        (closes ? batch.rows[0].close : batch.rows[0].open) = q;
        if (has<RiskApproved>(account.give(batch))) order = {batch.batch, q, false, true};
      } else if (!order.commanded && what == 0) {
        account.give(IntentsReturned{order.batch, RuleId("CANCELLED"), "", {{{SubscriptionId("sub-1"), 1}, order.leaves}}, 1});
        order.live = false;
      } else if (!order.commanded) {
        account.command(order.batch, order.leaves);
        order.commanded = true;
      } else if (what == 0) {
        account.cancel(order.batch);
        order.live = false;
      } else {
        const Quantity part = what < 3 && abs(order.leaves) > quantity("0.1")
                                  ? Quantity::from_units(order.leaves.units() / 2)
                                  : order.leaves;
        order.leaves -= part;
        held[at] += part;
        account.fill(order.batch, part, 10, abs(order.leaves));
        if (order.leaves == Quantity{}) order.live = false;
      }
      std::int64_t open = 0;
      std::set<int> busy;
      for (int i = 0; i < products; ++i) {
        const auto k = static_cast<std::size_t>(i);
        if (held[k] != Quantity{}) ++open, busy.insert(i);
        if (orders[k].live && held[k] == Quantity{}) busy.insert(i);
      }
      RC_ASSERT(open <= cap);
      RC_ASSERT(account.state().totals.open == open);
      RC_ASSERT(static_cast<std::int64_t>(busy.size()) <= cap);
    }
    return true;
  }));
}
