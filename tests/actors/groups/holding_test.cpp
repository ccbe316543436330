// Tests of sizing with margin and written options, and of the effect of corporate actions on a subscription's intents, limits and
// withdrawals.
#include "tests/actors/groups/multi_product_account.hpp"

using namespace tally;
using account::MultiProductAccount;

namespace {

// Ann has 10,000 in a subscription to X, which trades at 100.
struct Shareholder : MultiProductAccount {
  explicit Shareholder(std::optional<Money> loss_limit = {}) : MultiProductAccount(10'000) {
    for (const char* name : {"X", "Y"}) submit(share(name));
    price("X", "100");
    price("Y", "20");
    AddSubscription add = subscription("X", 10'000);
    add.loss_limit = loss_limit;
    REQUIRE(submit(add) == "");
  }

  AccountFact fact(FactKind kind) {
    wait_seconds(1);
    return {kind, rig.now, ProductId("X")};
  }
  void split_four_for_one() {
    AccountFact split = fact(FactKind::split);
    split.new_shares = 4;
    split.old_shares = 1;
    REQUIRE(book(split) == "");
    price("X", "25");
  }
  void dividend_of_one() {
    AccountFact dividend = fact(FactKind::dividend);
    dividend.per_unit = Money::whole(1);
    dividend.pay_at = rig.now + 100 * ns_per_s;
    REQUIRE(book(dividend) == "");
  }
};

ProductDefined contract(ContractKind kind, std::int64_t multiplier, Time expires_at) {
  ProductDefined product = MultiProductAccount::share("F");
  product.multiplier = multiplier;
  product.contract = ContractTerms{kind, expires_at};
  if (kind != ContractKind::future) product.contract = ContractTerms{kind, expires_at, ProductId("X"), Price::whole(70)};
  return product;
}

}  // namespace

TEST_CASE("Each subscription covers the margin of its own position, and a written option counts at its potential cost") {
  struct Case {
    ContractKind kind;
    std::optional<MarginTerms> margin;
    std::int8_t direction;
    std::int64_t leverage;
    const char *price, *position, *free;
  };
  const Case row =
      GENERATE(Case{ContractKind::future, {}, 1, 50, "2500", "6", "0"},
               Case{ContractKind::future, MarginTerms{Money::whole(12'000), {}}, 1, 50, "2500", "2", "6000"},
               Case{ContractKind::future, MarginTerms{Money::whole(1), Ratio::parse("0.03")}, -1, 50, "2500", "-4", "0"},
               Case{ContractKind::future, MarginTerms{Money::whole(12'000), {}}, 1, 10, "2500", "1", "5000"},
               Case{ContractKind::future, MarginTerms{Money::whole(30'001), {}}, 1, 50, "2500", "0", "30000"},
               Case{ContractKind::put, {}, 1, 1, "2", "150", "0"}, Case{ContractKind::put, {}, -1, 1, "2", "-4", "2000"},
               Case{ContractKind::call, {}, -1, 1, "6", "-3", "7200"});
  MultiProductAccount account(30'000);
  ProductDefined product = contract(row.kind, 100, account.rig.now + 30 * ns_per_day);
  product.margin = row.margin;
  account.submit(MultiProductAccount::share("X"));
  account.submit(product);
  account.price("F", row.price);
  account.submit(account.subscription("F", 30'000, row.leverage));
  account.signal("F", row.direction);
  CHECK(account.position("F") == row.position);
  CHECK(free_cash(account.of("F")).text() == row.free);
  CHECK(account.released_for() == (account.position("F") == "0" ? "MARGIN_INSUFFICIENT" : ""));
}

TEST_CASE("A fractional multiplier sizes and values a position exactly") {
  MultiProductAccount account(1'000);
  ProductDefined micro = MultiProductAccount::share("M");
  micro.contract_size = Ratio::parse("0.01");
  account.submit(micro);
  account.price("M", "3000");
  account.submit(account.subscription("M", 1'000));
  account.signal("M", 1);
  CHECK(account.position("M") == "33");
  CHECK(virtual_capital(account.of("M"), Price::whole(3'100)) == Money::whole(1'033));
}

TEST_CASE("A split crosses neither the stop distance nor the loss limit, and both still work afterwards") {
  Shareholder account(Money::whole(8'000));
  account.signal("X", 1, "0.1");
  account.split_four_for_one();
  CHECK(account.position("X") == "400");
  CHECK(account.rig.all<IntentCreated>().size() == 1);
  account.price("X", "22.51");
  CHECK(account.alerts("STOP_LOSS_CROSSED") == 0);
  account.price("X", "22.5");
  CHECK(account.alerts("STOP_LOSS_CROSSED") == 1);
  account.price("X", "19.99");
  CHECK(account.position("X") == "0");
  account.check_books();
}

TEST_CASE("An order that a split cancels is renewed in new shares") {
  const bool exits = GENERATE(false, true);
  Shareholder account;
  if (exits) account.signal("X", 1);
  account.unfilled = {"X"};
  account.signal("X", exits ? 0 : 1);
  account.fill(account.rig.venue.open_orders().at(0), Quantity::whole(30));
  account.split_four_for_one();
  CHECK(account.position("X") == (exits ? "280" : "120"));
  account.unfilled.clear();
  account.settle();
  CHECK(account.position("X") == (exits ? "0" : "400"));
  CHECK(virtual_capital(account.of("X"), Price::whole(25)) == Money::whole(10'000));
  account.check_books();
}

TEST_CASE("A receivable stays with a subscription that changes its product, and is withdrawn only when it is paid") {
  Shareholder account;
  account.signal("X", 1);
  account.dividend_of_one();
  account.signal("X", 0);
  ChangeSubscription move{account.key(), SubscriptionId("X"), account.ann, account.terms()};
  move.product = ProductId("Y");
  REQUIRE(account.submit(move) == "");
  CHECK(virtual_capital(account.investor()) == Money::whole(10'100));
  account.withdraw("10100", true);
  CHECK(account.paid() == "10000");
  account.wait_seconds(100);
  account.withdraw("10100", true);
  CHECK(account.paid() == "100");
  CHECK(account.of("X").income == Money::whole(100));
  account.check_books();
}

TEST_CASE("A payable stays covered when everything else is withdrawn") {
  Shareholder account;
  account.signal("X", -1);
  account.dividend_of_one();
  account.withdraw("10000", true);
  CHECK(account.paid() == "9900");
  account.wait_seconds(100);
  CHECK(account.of("X").cash == Money{});
  CHECK(account.of("X").payable == Money{});
}

TEST_CASE("An expiry ends an open exit, denies entries, and the roll reopens the position in the next contract") {
  const bool exit_open = GENERATE(false, true);
  Shareholder account;
  account.submit(DepositFunds{account.key(), account.ann, Money::whole(1'000)});
  account.submit(contract(ContractKind::future, 1, account.rig.now + 50 * ns_per_s));
  account.price("F", "50");
  account.submit(account.subscription("F", 1'000));
  account.signal("F", 1);
  account.unfilled = {"F"};
  if (exit_open) account.submit(SendSignal{account.key(), account.source, ProductId("F"), {0}, {}, true});
  account.price("F", "55");
  account.wait_seconds(3'600 * 30);
  CHECK(account.of("F").cash == Money::whole(1'100));
  CHECK(outstanding(account.of("F")) == Quantity{});
  CHECK(account.rig.venue.open_orders().empty());

  account.submit(SendSignal{account.key(), account.source, ProductId("F"), {0}, {}, true});
  ChangeSubscription move{account.key(), SubscriptionId("F"), account.ann, account.terms()};
  move.product = ProductId("Y");
  REQUIRE(account.submit(move) == "");
  account.submit(SendSignal{account.key(), account.source, ProductId("Y"), {1}, {}, true});
  CHECK(account.position("F") == "55");
  account.check_books();
}

TEST_CASE("A settled product takes no entry") {
  Shareholder account;
  account.signal("X", 1);
  AccountFact offer = account.fact(FactKind::cash_offer);
  offer.price = Price::whole(120);
  REQUIRE(account.book(offer) == "");
  account.signal("X", 0);
  CHECK_FALSE(account.rig.last<SignalForcedFlatHandled>().closing);
  account.signal("X", 1);
  CHECK(account.released_for() == "PRODUCT_ENDED");
  CHECK(account.of("X").realized == Money::whole(2'000));
}

TEST_CASE("Delivered shares keep their cost basis in an inactive subscription, which a flatten or a withdrawal closes") {
  const bool flatten = GENERATE(false, true);
  Shareholder account;
  account.signal("X", 1);
  AccountFact spin_off = account.fact(FactKind::spin_off);
  spin_off.into = ProductId("Y");
  spin_off.new_shares = 1;
  spin_off.old_shares = 2;
  spin_off.rate = Ratio::parse("0.08");
  spin_off.price = Price::whole(20);
  REQUIRE(account.book(spin_off) == "");
  account.price("X", "90");
  const SubscriptionId receiver = account.rig.last<LotsReceived>().subscription;
  const std::string name(receiver.text());
  CHECK(account.position(name) == "50");
  CHECK(cost_basis(account.of(name).lots, 1) == Money::whole(800));
  CHECK(cost_basis(account.of("X").lots, 1) == Money::whole(9'200));
  CHECK_FALSE(account.of(name).terms.active);
  CHECK(account.rig.all<IntentCreated>().size() == 1);

  if (flatten) account.submit(FlattenPositions{account.key(), OperatorId("ada"), "", {}, {receiver}});
  account.withdraw("10000", true);
  CHECK(account.position(name) == "0");
  CHECK(account.of(name).realized == Money::whole(200));
  CHECK(account.paid() == "10000");
  account.check_books();
}

TEST_CASE("Free cash covers the strike of delivered shares, until an immediate withdrawal has sold enough of them") {
  const bool under_water = GENERATE(false, true);
  MultiProductAccount account(20'000);
  account.submit(MultiProductAccount::share("X"));
  account.submit(contract(ContractKind::call, 100, account.rig.now + 50 * ns_per_s));
  account.price("X", "71");
  account.price("F", "2");
  account.submit(account.subscription("F", 2'000));
  account.signal("F", 1);
  account.wait_seconds(3'600 * 30);
  REQUIRE(account.of("F.X").cash == Money::whole(-70'000));

  CHECK(account.withdraw("1", false) == "INSUFFICIENT_CASH");
  CHECK(account.submit(account.subscription("X", 1)) == "INSUFFICIENT_CASH");
  CHECK(account.submit(AllotCapital{account.key(), account.ann, SubscriptionId("F.X"), Money::whole(420)}) == "");
  account.price("X", under_water ? "69" : "71");
  CHECK(account.withdraw("5000", true) == "");
  CHECK(account.paid() == "5000");
  CHECK(account.position("F.X") == (under_water ? "0" : "19"));
  account.check_books();
}
