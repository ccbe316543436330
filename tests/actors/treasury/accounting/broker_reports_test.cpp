// Dividends that the broker announces before it posts them, and its fees for transfers.
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// A dividend of 1.50 goes ex now, and is due in ten days.
struct AnnouncedAccount : FactAccount {
  AccountFact announced;

  explicit AnnouncedAccount(std::initializer_list<Holding> holdings) {
    hold(holdings);
    announced = fact(FactKind::dividend);
    announced.pay_at = rig.now + 10 * ns_per_day;
    announced.reference = "announced:1";
  }
  void announce(const char* rate = "1.5") {
    announced.per_unit = money(rate);
    report(announced);
  }
  void post(const char* rate, const char* amount, bool has_terms = true) {
    AccountFact posting = fact(FactKind::dividend);
    posting.broker_amount = money(amount);
    posting.reference = key().text();
    if (has_terms) {
      posting.pay_at = std::exchange(posting.effective_at, announced.effective_at);
      posting.per_unit = money(rate);
    }
    report(posting);
  }
  void check_paid(const char* name, const char* amount) {
    CHECK(total(name, FactKind::dividend).cash == money(amount));
    CHECK(got(name, FactKind::dividend) == money(amount));
    CHECK(rig.all<FactMismatched>().empty());
    CHECK(treasury().facts.open.empty());
    check_books();
  }
};

}  // namespace

TEST_CASE("An announced dividend moves cash only with its posting, whatever its date and rate") {
  AnnouncedAccount a({{"ann", "100"}, {"cy", "-300"}});
  const char* rate = GENERATE(as<const char*>(), "1.5", "2");
  const int delay = GENERATE(2, 10, 25);
  const bool has_terms = GENERATE(true, false);
  a.announce(rate);
  a.hold({{"cy", "300"}, {"dee", "50"}});
  a.down_for_days(delay);
  CHECK(a.of("cy").payable > Money{});
  CHECK(a.total("cy", FactKind::dividend).cash == Money{});
  a.post("2", "-400", has_terms);
  a.announce("0");
  a.days(45);
  CHECK(a.got("ann", FactKind::dividend) == money("200"));
  CHECK(a.treasury().facts.count == 1);
  a.check_paid("cy", "-600");
}

TEST_CASE("An announced dividend is revised, cancelled, or lapses") {
  AnnouncedAccount a({{"cy", "-100"}});
  a.announce();
  a.announce("1.6");
  CHECK(a.of("cy").payable == money("160"));
  const bool lapses = GENERATE(true, false);
  if (!lapses) a.announce("0");
  a.down_for_days(60);
  CHECK(a.alerts("FACT_NOT_BOOKED") == 0);
  a.days(1);
  CHECK(a.alerts("FACT_NOT_BOOKED") == (lapses ? 1 : 0));
  a.check_paid("cy", "0");
  a.post("1.6", "-160");
  a.check_paid("cy", "-160");
}

TEST_CASE("Longs and shorts that cancel out settle an announced dividend on its pay date") {
  AnnouncedAccount a({{"ann", "100"}, {"cy", "-100"}});
  const bool is_late = GENERATE(true, false);
  if (is_late) a.down_for_days(12);
  a.announce();
  a.days(is_late ? 0 : 10);
  a.check_paid("ann", "150");
}

TEST_CASE("An announcement is deduplicated against a booked dividend, but not against another announcement") {
  AnnouncedAccount a({{"ann", "100"}});
  SECTION("booked by an operator") {
    a.book(a.dividend("1.5"));
    a.announce();
    a.days(10);
    a.post("1.5", "150");
  }
  SECTION("posted first") {
    a.days(10);
    a.post("1.5", "150", GENERATE(true, false));
    a.announce();
  }
  SECTION("a special dividend") {
    a.announce("1");
    a.announced.reference = "announced:2";
    a.announce("0.5");
    a.days(10);
    a.post("0.5", "50");
    a.post("1", "100");
  }
  a.check_paid("ann", "150");
}

TEST_CASE("A tax belongs to the posted dividend, although the next one has gone ex") {
  AnnouncedAccount a({{"ann", "100"}});
  a.announce();
  a.days(7);
  a.hold({{"ann", "-100"}, {"bob", "100"}});
  AccountFact next = a.dividend("1.5");
  next.pay_at = a.rig.now + 10 * ns_per_day;
  next.reference = "announced:2";
  a.report(next);
  a.days(3);
  a.post("1.5", "150");
  AccountFact tax = a.fact(FactKind::withholding_tax);
  tax.broker_amount = money("-45");
  a.report(tax);
  CHECK(a.got("ann", FactKind::withholding_tax) == money("-45"));
  CHECK(a.of("bob").receivable == money("150"));
  a.check_books();
}

TEST_CASE("A reported transfer fee is charged to its investor, or becomes a drift") {
  const auto [transfer, charged, drift] =
      GENERATE(table<std::string, int, int>({{"700", -25, 0}, {"725", 0, 0}, {"0", 0, -25}, {"-700", 0, -25}}));
  FactAccount a;
  a.deposit("ann", 500);
  a.deposit("bob", 700);
  a.report({.kind = FactKind::account_charge,
            .effective_at = a.rig.now,
            .symbol = "transfer " + transfer,
            .broker_amount = money("-25")});
  CHECK(a.equity("ann") == money("500"));
  CHECK(a.equity("bob") == Money::whole(700 + charged));
  CHECK(a.cash_drift() == Money::whole(drift));
  CHECK(a.alerts("FACT_MISMATCH") == (drift == 0 ? 0 : 1));
  a.check_books();
}
