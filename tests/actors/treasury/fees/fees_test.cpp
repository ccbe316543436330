// Tests of management fees, performance fees and a signal provider's share. Labels such as G1 in the titles name the worked
// examples that give the numbers.
#include <random>

#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

class FeeAccount : public FactAccount {
 public:
  static FeeTerms terms_of(FactKind kind, const char* rate, std::int64_t months = 0) {
    const bool is_provider = kind == FactKind::provider_share;
    return {
        kind,  Ratio::parse(rate), InvestorId(is_provider ? "provider" : "manager"), {}, SignalSourceId(is_provider ? "ann" : ""),
        months};
  }
  std::string set(FeeTerms fee) { return submit(SetFeeTerms{key(), OperatorId("ada"), {fee}}); }
  std::string charge() { return submit(ChargeFees{key(), OperatorId("ada")}); }

  // Cash that the broker books, and that an operator assigns to a subscription or else to Ann's unallotted cash.
  void gain(const char* amount, const char* subscription = nullptr) {
    broker_books(amount, "gain");
    ResolveDrift command = resolution();
    if (subscription)
      command.subscription = SubscriptionId(subscription);
    else
      command.investor = InvestorId("ann");
    REQUIRE(submit(command).empty());
  }
  FeeBalance balance(FactKind kind) {
    for (const FeeLine& line : treasury().fees.balances.at(InvestorId("ann")).lines)
      if (line.balance.kind == kind) return line.balance;
    return {};
  }
  Money earned(const char* name = "manager") { return rig.state<Investor>(name).unallotted; }
};

constexpr FactKind management = FactKind::management_fee, performance = FactKind::performance_fee,
                   provider = FactKind::provider_share;

}  // namespace

TEST_CASE("G1: the management fee accrues daily, is paid monthly, and carries its residual forward") {
  FeeAccount a;
  a.days(59);  // 1 March
  a.deposit("ann", 100'000);
  REQUIRE(a.set(a.terms_of(management, "0.015", 1)).empty());
  a.days(10);
  CHECK(a.equity("ann") == money("99958.91"));
  CHECK(a.withdraw("ann", "99958.92") == "INSUFFICIENT_CASH");
  a.gain("4000");
  a.days(11);
  a.deposit("ann", 26'000);
  a.down_for_days(10);
  CHECK(a.earned() == money("141.53"));
  CHECK(abs(a.balance(management).accrued - money("0.004246575")) < money("0.000000001"));
  a.check_books();
}

TEST_CASE("P1, P2: the high-water mark follows deposits, withdrawals and the fees that were paid") {
  struct Step {
    char action;  // d: deposit, g: gain, w: withdrawal, e: end of the fee period
    const char *amount, *fees_paid, *mark, *accrued;
  };
  const auto steps = GENERATE(std::vector<Step>{{'d', "100000", "0", "100000", "0"},
                                                {'g', "10000", "0", "100000", "2000"},
                                                {'e', "", "2000", "108000", "0"},
                                                {'g', "-18000", "2000", "108000", "0"},
                                                {'e', "", "2000", "108000", "0"},
                                                {'d', "30000", "2000", "138000", "0"},
                                                {'g', "12000", "2000", "138000", "0"},
                                                {'e', "", "2000", "138000", "0"},
                                                {'g', "11000", "2000", "138000", "1000"},
                                                {'e', "", "3000", "142000", "0"}},
                              std::vector<Step>{{'d', "50000", "0", "50000", "0"},
                                                {'g', "10000", "0", "50000", "2000"},
                                                {'w', "14500", "500", "37500", "1500"},
                                                {'g', "-15000", "500", "37500", "0"},
                                                {'w', "10000", "500", "25000", "0"},
                                                {'g', "7000", "500", "25000", "400"},
                                                {'e', "", "900", "26600", "0"},
                                                {'g', "1234.56", "900", "26600", "246.912"},
                                                {'w', "27587.65", "1146.91", "0", "0"}});
  FeeAccount a;
  REQUIRE(a.set(a.terms_of(performance, "0.2")).empty());
  const bool is_allotted = GENERATE(false, true);
  for (const Step& step : steps) {
    CAPTURE(step.action, step.amount, is_allotted);
    if (step.action == 'd') a.submit(DepositFunds{a.key(), InvestorId("ann"), money(step.amount)});
    if (is_allotted && &step == steps.data()) a.submit(a.subscription("ann", std::stoll(step.amount)));
    if (step.action == 'g') a.gain(step.amount, is_allotted ? "ann" : nullptr);
    if (step.action == 'w') REQUIRE(a.withdraw("ann", step.amount, is_allotted).empty());
    if (step.action == 'e') REQUIRE(a.charge().empty());
    a.days(1);
    CHECK(a.earned().text() == step.fees_paid);
    CHECK(a.balance(performance).high_water_mark.text() == step.mark);
    CHECK(a.balance(performance).accrued.text() == step.accrued);
  }
  a.check_books();
}

TEST_CASE("P3: the provider's share uses the total over its products, and each fee is net of the previous fees") {
  FeeAccount a;
  a.deposit("ann", 60'000);
  AddSubscription second = a.subscription("ann", 30'000);
  second.subscription = SubscriptionId("ann-eth");
  second.product = a.define("ETH", "100");
  a.submit(second);
  a.submit(a.subscription("ann", 30'000));
  for (const FeeTerms& fee : {a.terms_of(provider, "0.1"), a.terms_of(management, "0.01"), a.terms_of(performance, "0.15")})
    REQUIRE(a.set(fee).empty());
  a.days(91);
  CHECK(a.of("ann").payable + a.of("ann-eth").payable == money("149.58"));  // sizing excludes this payable
  a.gain("5000", "ann");
  a.gain("-1800", "ann-eth");
  REQUIRE(a.charge().empty());
  CHECK(a.earned("provider") == money("320"));
  CHECK(a.got("manager", management) == money("149.58"));
  CHECK(a.got("manager", performance) == money("409.56"));
  CHECK(a.equity("ann") == money("62320.86"));
  a.gain("100", "ann");
  REQUIRE(a.charge().empty());
  CHECK(a.earned("provider") == money("330"));  // the other fees do not count as a loss for the provider's share
  a.check_books();
}

TEST_CASE("Terms never apply backwards: earlier gains are free, and a change first charges the old rate") {
  FeeAccount a;
  a.deposit("ann", 10'000);
  a.gain("5000");
  REQUIRE(a.set(a.terms_of(performance, "0.1")).empty());
  a.gain("1000");
  FeeTerms own = a.terms_of(performance, "0.5");
  own.investor = InvestorId("ann");
  REQUIRE(a.set(own).empty());
  CHECK(a.earned() == money("100"));
  a.gain("-400");
  own.rate = {};
  REQUIRE(a.set(own).empty());
  own.rate = Ratio::parse("0.2");
  REQUIRE(a.set(own).empty());
  REQUIRE(a.set(a.terms_of(performance, "0.9")).empty());  // her own terms take precedence
  a.gain("500");
  REQUIRE(a.charge().empty());
  CHECK(a.earned() == money("120"));  // the loss was carried forward
  a.check_books();
}

TEST_CASE("A fee stays payable while no cash is free, sells nothing, and waits for fresh prices and for drifts") {
  FeeAccount a;
  a.join("ann", 10'000);
  a.trade("ann", "100");
  REQUIRE(a.set(a.terms_of(performance, "0.2", 1)).empty());
  a.price("110");
  a.rig.market.clear();
  a.submit(MarkCaptured{a.product, Price::whole(110), "test", a.rig.now, {}});
  a.days(30);
  CHECK(a.alerts("FEES_DEFERRED") == 1);
  CHECK(a.charge() == "MARK_STALE");
  a.price("110");
  a.days(1);
  CHECK(a.balance(performance).due == money("200"));
  CHECK(a.earned() == Money{});
  FeeTerms other = a.terms_of(performance, "0.2", 1);
  other.recipient = InvestorId("successor");
  CHECK(a.set(other) == "FEES_OUTSTANDING");
  CHECK(a.rig.all<OrderCommanded>().empty());
  a.deposit("ann", 500);
  a.days(1);
  CHECK(a.earned() == money("200"));
  a.broker_trades(1, 110);
  CHECK(a.charge() == "DRIFT_OPEN");
  a.check_books();
}

TEST_CASE("A split that is not booked yet changes no high-water mark, even if the broker agrees with the position") {
  FeeAccount a;
  a.join("ann", 10'000);
  a.deposit("ann", 10'000);
  a.trade("ann", "100");
  REQUIRE(a.set(a.terms_of(performance, "0.2")).empty());
  a.price("50");
  CHECK(a.charge() == "PRICE_JUMP");
  REQUIRE(a.reconcile());
  CHECK(a.withdraw("ann", "5000") == "PRICE_JUMP");
  const bool was_split = GENERATE(true, false);
  REQUIRE((was_split ? a.book(a.split(2, 1)) : a.submit(ConfirmPrice{a.key(), OperatorId("ada"), a.product})).empty());
  REQUIRE(a.withdraw("ann", "3000").empty());
  CHECK(a.balance(performance).high_water_mark == money(was_split ? "17000" : "16000"));
}

TEST_CASE("The days before the first bar accrue nothing") {
  FeeAccount a;
  Stage bars;
  bars.now = {};
  bars.submit(ShardStarted{"node", "test", bars.now, 0, newest_rules});
  bars.submit(a.account);
  bars.submit(DepositFunds{a.key(), InvestorId("ann"), Money::whole(36'500)});
  bars.submit(SetFeeTerms{a.key(), OperatorId("ada"), {a.terms_of(management, "0.01", 3)}});
  bars.now = a.rig.now;
  bars.submit(DeadlineReached{{EntityKind::treasury, bars.shard()}, "day", Time{ns_per_day}});
  bars.advance(2 * ns_per_day);
  CHECK(bars.state<Investor>("ann").payable == money("2"));
}

TEST_CASE("A withdrawal cannot take the fee on a gain that came after the last accrual") {
  FeeAccount a;
  a.deposit("ann", 10'000);
  REQUIRE(a.set(a.terms_of(performance, "0.2")).empty());
  a.gain("1000");
  CHECK(a.withdraw("ann", "11000") == "FEES_ACCRUED");
  CHECK(a.withdraw("ann", "10800").empty());
  CHECK(a.earned() == money("200"));
}

TEST_CASE("At constant prices, deposits and withdrawals change the performance fee by at most one cent each") {
  const std::uint64_t seed = GENERATE(1U, 2U, 3U);
  CAPTURE(seed);
  std::mt19937_64 random(seed);
  FeeAccount a;
  a.deposit("ann", 50'000);
  REQUIRE(a.set(a.terms_of(performance, "0.2")).empty());
  a.gain("7777.77");
  for (int i = 0; i < 20; ++i) {
    const auto amount = static_cast<std::int64_t>(1 + random() % 2'000);
    if (random() % 2 == 0)
      a.deposit("ann", amount);
    else
      REQUIRE(a.withdraw("ann", std::to_string(amount).c_str()).empty());
  }
  REQUIRE(a.charge().empty());
  CHECK(abs(a.earned() - money("1555.55")) <= money("0.20"));
}

TEST_CASE("Bad fee terms are denied, and a retry changes nothing") {
  FeeAccount a;
  CHECK(a.charge() == "NO_FEE_TERMS");
  const InvestorId manager("manager");
  const Ratio tenth = Ratio::parse("0.1");
  for (const FeeTerms& fee :
       {a.terms_of(performance, "20"), a.terms_of(performance, "-0.1"), a.terms_of(management, "0.5"),
        a.terms_of(FactKind::dividend, "0.1"), a.terms_of(management, "0.01", 5), FeeTerms{provider, tenth, manager},
        FeeTerms{performance, tenth, {}}, FeeTerms{performance, tenth, manager, manager}})
    CHECK(a.set(fee) == "FEE_TERMS_INVALID");
  CHECK(a.set({performance, tenth, manager, InvestorId("zed")}) == "UNKNOWN_INVESTOR");
  SetFeeTerms command{a.key(), OperatorId("ada"), {a.terms_of(performance, "0.1")}};
  CHECK((a.submit(command).empty() && a.submit(command).empty()));
  CHECK(a.rig.all<FeeTermsSet>().size() == 1);
  command.terms[0].rate = {};
  CHECK(a.submit(command) == "KEY_REUSED");
}
