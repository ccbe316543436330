// Value dates, corrections and postings. Most cases compare an account with one in which everything was booked right and on time.
#include "actors/treasury/periods/calendar.hpp"
#include "node/account/admission/cost_period.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// It is 26 January, and Ann holds 1,000 shares at 100. Credit balances earn 0.01 % a day, and debit balances cost twice that.
class DatedAccount : public FactAccount {
 public:
  const OperatorId ada{"ada"};
  std::optional<Ratio> hurdle;  // of the performance fees that are set from now on

  explicit DatedAccount(bool has_rates = true) {
    days(24);
    submit(ShardStarted{"node", "test", rig.now, 0, newest_rules});
    account.awaits_postings = true;
    if (has_rates) account.interest = {{"", Ratio::parse("0.036"), Ratio::parse("0.072")}};
    configure();
    hold({{"ann", "1000"}});
  }

  std::string today() { return local_date_text(treasury(), rig.now); }
  Time midnight() { return start_of_day(treasury(), rig.now); }
  void pass(std::int64_t count, const char* close) {
    for (; count > 0; --count) {
      days(1);
      price(close);
      submit(MarkCaptured{product, Price::parse(close), "test", rig.now, {}});
    }
  }

  std::vector<FeeTerms> fee_terms(const char* management, const char* performance) const {
    std::vector<FeeTerms> all;
    if (management) all.push_back({FactKind::management_fee, Ratio::parse(management), InvestorId("manager")});
    if (performance)
      all.push_back({FactKind::performance_fee, Ratio::parse(performance), InvestorId("manager"), {}, {}, 1, hurdle});
    return all;
  }
  void set_fees(const char* management = "0.0365", const char* performance = "0.2") {
    if (management || performance) REQUIRE(submit(SetFeeTerms{key(), ada, fee_terms(management, performance)}).empty());
  }
  std::string date_fees(std::vector<FeeTerms> all, const std::string& date) {
    AmendBooks command{.key = key(), .by = ada, .kind = BookingKind::fee, .date = date, .terms = std::move(all)};
    AdmissionContext context{&rig.journal(), rig.shard(), rig.now};
    write_fee_period(command, context);
    return submit(command);
  }
  std::string dated(BookingKind kind, const char* name, const char* amount, const std::string& date) {
    return submit(AmendBooks{key(), ada, kind, InvestorId(name), money(amount), date});
  }
  std::string rebook(BookingKind kind, std::uint64_t number, const char* to, const std::string& date = "") {
    return submit(AmendBooks{key(), ada, kind, InvestorId(to), {}, date, number, "a mistake"});
  }
  std::string undo(BookingKind kind, std::uint64_t number) {
    return submit(ReverseBooking{key(), ada, kind, number, "a mistake"});
  }
  void post(const char* amount, std::optional<Time> from = {}) {
    REQUIRE(
        book({.kind = FactKind::interest, .effective_at = rig.now, .period_from = from, .broker_amount = money(amount)}).empty());
  }

  // Equity and high-water marks after a fall, which shows whether the earlier gains were charged.
  std::map<std::string, Money> outcome() {
    pass(2, "90");
    check_books();
    std::map<std::string, Money> figures;
    for (const auto& [investor, index] : treasury().account_index) {
      figures[std::string(investor.text())] = equity_of(treasury(), index);
      if (const FeeBalance* fee = fee_balance_of(treasury().fees, {investor, FactKind::performance_fee, {}})) {
        figures["mark of " + std::string(investor.text())] = fee->high_water_mark;
        figures["hurdle of " + std::string(investor.text())] = fee->accrued_hurdle();
      }
    }
    return figures;
  }
};

// Runs the rest of the test without a hurdle, and with one of 0.02 % a day.
void vary_hurdle(DatedAccount& corrected, DatedAccount& control) {
  if (GENERATE(false, true)) corrected.hurdle = control.hurdle = Ratio::parse("0.073");
}

// With rates, the tolerance covers the interest on fees that were paid on another day.
void check_same_outcome(DatedAccount& corrected, DatedAccount& control, const char* tolerance = "0.02") {
  std::map<std::string, Money> expected = control.outcome();
  for (const auto& [name, amount] : corrected.outcome()) {
    INFO(name << " has " << amount.text() << " instead of " << expected[name].text());
    CHECK(abs(amount - expected[name]) <= money(tolerance));
  }
}

}  // namespace

TEST_CASE("A deposit with a value date earns its interest and pays its fees from that day, and its undo takes both back") {
  const char* name = GENERATE("ann", "new");
  const bool undoes = GENERATE(false, true);
  CAPTURE(name, undoes);
  DatedAccount late, control;
  vary_hurdle(late, control);
  std::string date;
  for (DatedAccount* a : {&late, &control}) {
    a->set_fees("0.01");
    a->pass(1, "110");
    date = a->today();
    if (a == &control && !undoes) a->deposit(name, 200'000);
    a->pass(6, "120");
  }
  REQUIRE(late.dated(BookingKind::deposit, name, "200000", date).empty());
  if (undoes) REQUIRE(late.undo(BookingKind::deposit, 2).empty());
  check_same_outcome(late, control, "0.05");
}

TEST_CASE("Closing an investor leaves less than a cent, and closing the last one empties the account") {
  FactAccount a;
  const OperatorId ada("ada");
  a.hold({{"ann", "1"}, {"bob", "1"}, {"cy", "1"}});
  AccountFact coupon = a.fact(FactKind::coupon);  // leaves two thirds of a cent in each buffer
  coupon.broker_amount = money("2");
  REQUIRE(a.book(coupon).empty());
  for (const char* name : {"ann", "bob", "cy"}) a.trade(name, "-1");
  if (GENERATE(false, true)) {  // and half a cent each in a subscription's cash
    for (const char* name : {"ann", "bob"}) {
      a.trade(name, "1", "99.995");
      a.trade(name, "-1");
    }
  } else {  // or two thirds in the free cash
    REQUIRE(a.book({.kind = FactKind::interest, .effective_at = a.rig.now, .broker_amount = money("2")}).empty());
  }
  for (const char* name : {"ann", "bob", "cy"}) {
    REQUIRE(a.submit(CloseInvestor{a.key(), ada, InvestorId(name), one_cent}).empty());
    a.days(1);
    CHECK(equity_of(a.treasury(), a.treasury().account_index.at(InvestorId(name))) < one_cent);
  }
  for (const auto& [investor, index] : a.treasury().account_index) CHECK(equity_of(a.treasury(), index) == Money{});
  a.check_books();
}

TEST_CASE("A withdrawal that is backdated or moved to the right investor is charged the fees as of its value date") {
  const int way = GENERATE(0, 1, 2, 3);  // dated, moved from Bob, moved from a later day, dated and undone
  CAPTURE(way);
  DatedAccount late(false), control(false);
  vary_hurdle(late, control);
  std::string date;
  for (DatedAccount* a : {&late, &control}) {
    a->set_fees(nullptr);
    for (const char* name : {"ann", "bob"}) a->deposit(name, 500'000);
    a->pass(1, "130");
    date = a->today();
    if (a == &control ? way != 3 : way == 1) REQUIRE(a->withdraw(a == &control ? "ann" : "bob", "400000").empty());
    a->pass(6, "110");
  }
  if (way == 2) REQUIRE(late.withdraw("ann", "400000").empty());
  if (way == 1 || way == 2) REQUIRE(late.rebook(BookingKind::withdrawal, 1, "ann", way == 2 ? date : "").empty());
  if (way == 0 || way == 3) REQUIRE(late.dated(BookingKind::withdrawal, "ann", "400000", date).empty());
  if (way == 3) REQUIRE(late.undo(BookingKind::withdrawal, 1).empty());
  check_same_outcome(late, control);
}

TEST_CASE("Fee terms with a value date give the fees of terms that were set on that day") {
  using Rates = std::pair<const char*, const char*>;
  const Rates earlier = GENERATE(Rates{}, Rates{"0.1", nullptr}, Rates{nullptr, "0.5"}, Rates{"0.1", "0.5"});
  const bool was_set_late = GENERATE(false, true);
  CAPTURE(earlier.first != nullptr, earlier.second != nullptr, was_set_late);
  DatedAccount late(false), control(false);
  vary_hurdle(late, control);
  std::string date;
  for (DatedAccount* a : {&late, &control}) {
    a->set_fees(earlier.first, earlier.second);
    a->pass(2, "105");
    date = a->today();
    if (a == &control) a->set_fees();
    a->pass(1, "130");
    for (const char* name : {"ann", "bob"}) a->deposit(name, 50'000);
    a->pass(3, "120");
    if (a == &late && was_set_late) a->set_fees("0.2", "0.3");
    a->pass(1, "140");
  }
  REQUIRE(late.date_fees(late.fee_terms("0.0365", "0.2"), date).empty());
  check_same_outcome(late, control);
}

TEST_CASE("A hurdle that is added, changed or removed with a value date gives the fees of a punctual change") {
  const auto [before, after] = GENERATE(table<const char*, const char*>({{"0", "0.073"}, {"0.2", "0.073"}, {"0.073", "0"}}));
  const std::int64_t days = GENERATE(1, 6);
  CAPTURE(before, after, days);
  DatedAccount late(false), control(false);
  std::string date;
  for (DatedAccount* a : {&late, &control}) {
    a->hurdle = Ratio::parse(before);
    a->set_fees();
    a->pass(2, "105");
    date = a->today();
    a->hurdle = Ratio::parse(after);
    if (a == &control) a->set_fees();
    a->pass(days, "130");
  }
  REQUIRE(late.date_fees(late.fee_terms("0.0365", "0.2"), date).empty());
  check_same_outcome(late, control);
}

TEST_CASE("A management fee that is undone accrues again at the corrected rate, but never at a higher one") {
  DatedAccount mistyped(false), control(false);
  mistyped.set_fees("0.2", nullptr);
  control.set_fees("0.02", nullptr);
  for (DatedAccount* a : {&mistyped, &control}) a->pass(6, "110");
  mistyped.set_fees("0.02", nullptr);
  REQUIRE(mistyped.undo(BookingKind::fee, 1).empty());
  check_same_outcome(mistyped, control, "0.05");
  control.set_fees("0.03", nullptr);
  CHECK(control.undo(BookingKind::fee, 1) == "FEE_TERMS_CHANGED");
}

TEST_CASE("An amendment that is impossible changes nothing") {
  DatedAccount a;
  a.set_fees();
  const std::string date = a.today();
  a.pass(2, "100");
  a.deposit("bob", 1'000);
  for (const char* invalid : {"", "yesterday", "2024-02-30", "2199-01-01", "9999-01-01"})
    CHECK(a.dated(BookingKind::deposit, "bob", "5", invalid) == "AMENDMENT_INVALID");
  for (const char* amount : {"0", "-5", "0.001"})
    CHECK(a.dated(BookingKind::deposit, "bob", amount, date) == "AMENDMENT_INVALID");
  CHECK(a.dated(BookingKind::deposit, "bob", "5", "2001-01-01") == "BOOKING_TOO_OLD");
  CHECK(a.dated(BookingKind::withdrawal, "eve", "5", date) == "UNKNOWN_INVESTOR");
  CHECK(a.dated(BookingKind::withdrawal, "bob", "5", date) == "INSUFFICIENT_CASH");     // he had nothing yet
  CHECK(a.dated(BookingKind::withdrawal, "ann", "5000", date) == "INSUFFICIENT_CASH");  // hers is allotted
  CHECK(a.rebook(BookingKind::deposit, 1, "bob") == "INSUFFICIENT_CASH");
  CHECK(a.rebook(BookingKind::deposit, 2, "bob") == "AMENDMENT_INVALID");
  CHECK(a.rebook(BookingKind::deposit, 3, "bob") == "UNKNOWN_BOOKING");
  CHECK(a.rebook(BookingKind::fact, 1, "bob") == "AMENDMENT_INVALID");
  CHECK(a.date_fees({{FactKind::management_fee, Ratio::parse("0.01"), InvestorId("bob")}}, date) == "AMENDMENT_INVALID");
  CHECK(a.date_fees({{FactKind::provider_share, Ratio::parse("0.1"), InvestorId("bob"), {}, SignalSourceId("ann")}}, date) ==
        "AMENDMENT_INVALID");
  CHECK(a.submit(ImportBalances{a.key(), a.ada, {}}) == "OPENING_INVALID");
  CHECK(a.rig.all<BooksAmended>().empty());
}

TEST_CASE("A value date does not let a withdrawal take income that the broker has not paid") {
  DatedAccount a(false);
  a.deposit("bob", 1'000);
  a.balance = money("901000");
  REQUIRE(a.reconcile());
  REQUIRE(
      a.book(
           {.kind = FactKind::interest, .effective_at = a.rig.now, .investor = InvestorId("bob"), .broker_amount = money("500")})
          .empty());
  CHECK(a.dated(BookingKind::withdrawal, "bob", "1500", a.today()) == "RECONCILIATION_PENDING");
  a.reconcile();
  CHECK(a.dated(BookingKind::withdrawal, "bob", "1500", a.today()) == "FUNDS_HELD_BACK");
}

TEST_CASE("Debit and credit interest stay apart and in their month, in whatever order and parts they are posted") {
  using Lines = std::vector<const char*>;
  const Lines lines = GENERATE(Lines{"627", "-660"}, Lines{"-660", "627"}, Lines{"-400", "627", "-260", "627"});
  DatedAccount a;
  a.trade("cy", "29000");  // for three days he owes 1,900,000, and Ann has 900,000
  a.days(3);
  a.trade("cy", "-29000");
  a.days(3);
  a.deposit("dee", 300'000);
  a.days(2);
  const Money ann = a.equity("ann"), cy = a.equity("cy"), dee = a.equity("dee");
  a.post("-6600");
  REQUIRE(a.undo(BookingKind::fact, 1).empty());
  CHECK(a.equity("cy") == cy);
  for (const char* amount : lines) a.post(amount);
  CHECK(a.equity("ann") - ann == money("27"));  // a tenth more than her credit interest
  CHECK(a.equity("cy") - cy == money("-30"));   // the same, less a tenth of the account's debit interest
  CHECK(a.equity("dee") == dee);
  CHECK(a.treasury().facts.open.empty());
  a.check_books();
}

TEST_CASE("Each of several postings replaces only the accruals of its own days, also across the end of a month") {
  const bool names_periods = GENERATE(false, true);
  DatedAccount a;
  for (const char* amount : {"300", "800"}) {  // 270 and 720 have accrued
    const Time from = a.midnight();
    a.days(a.treasury().facts.count == 0 ? 3 : 4);
    a.post(amount, names_periods ? std::optional(from) : std::nullopt);
    a.deposit("bob", 900'000);
  }
  CHECK(abs(a.total("ann", FactKind::interest).cash - money("700")) < money("0.1"));
  CHECK(abs(a.total("bob", FactKind::interest).cash - money("400")) < money("0.1"));
  CHECK(a.total("ann", FactKind::interest).receivable == Money{});
  a.check_books();
}

TEST_CASE("Interest and fees of a wrong date are reversed") {
  DatedAccount wrong, control;
  vary_hurdle(wrong, control);
  for (DatedAccount* a : {&wrong, &control}) {
    a->set_fees();
    a->pass(2, "130");
  }
  const Time right = wrong.rig.now;
  wrong.days(40);
  const std::int64_t error = std::exchange(wrong.rig.now, right) - right;
  wrong.submit(ShardStarted{"node", "test", right, 0, newest_rules, false, error});
  CHECK(wrong.alerts("ACCRUALS_REVERSED") == 1);
  for (DatedAccount* a : {&wrong, &control}) a->pass(6, "110");
  check_same_outcome(wrong, control);
}

TEST_CASE("If the date was wrong by more than the history keeps, interest stays, and no day earns it again") {
  DatedAccount a;
  const Time right = a.rig.now;
  const Money before = a.equity("ann");
  a.days(500);  // to 9 June 2025
  const Money ahead = a.equity("ann");
  REQUIRE(ahead - before >= Money::whole(45'000));  // 90 a day on her cash of 900,000
  const std::int64_t error = std::exchange(a.rig.now, right) - right;
  a.submit(ShardStarted{"node", "test", right, 0, newest_rules, false, error});
  CHECK(a.alerts("ACCRUALS_REVERSED") == 0);
  REQUIRE(a.alerts("ACCRUED_AHEAD") == 1);
  const std::vector<AlertTriggered> alerts = a.rig.all<AlertTriggered>();
  const AlertTriggered& alert = *std::ranges::find(alerts, RuleId("ACCRUED_AHEAD"), &AlertTriggered::rule);
  CHECK(alert.severity == Severity::critical);
  CHECK_THAT(alert.text, ContainsSubstring("pause until 2025-06-10"));
  a.days(500);
  CHECK(a.equity("ann") == ahead);
  a.days(1);
  CHECK(a.equity("ann") - ahead >= Money::whole(90));
  CHECK(a.equity("ann") - ahead < Money::whole(100));  // one day, with the interest on the interest
}

TEST_CASE("A corrected opening high-water mark gives the fees of an account without the mistake, whenever the terms were set") {
  const char* typed = GENERATE("0", "1200000");
  const int terms_step = GENERATE(0, 1, 2);
  CAPTURE(typed, terms_step);
  DatedAccount mistyped(false), control(false);
  vary_hurdle(mistyped, control);
  for (DatedAccount* a : {&mistyped, &control}) {
    if (terms_step == 0) a->set_fees();
    OpeningRow row{InvestorId("bob"), money("10000"),   "", a->product, Quantity::whole(1'000), Price::whole(50),
                   a->midnight(),     Price::whole(100)};
    row.high_water_mark = money(a == &control ? "120000" : typed);
    REQUIRE(a->submit(ImportBalances{a->key(), a->ada, {row}}).empty());
    a->deposit("bob", 5'000);
    if (terms_step == 1) a->set_fees();
    a->pass(7, terms_step == 2 ? "100" : "130");
    const AmendBooks correction{a->key(), a->ada, BookingKind::opening, row.investor, {}, "", 0, "mistyped", {}, money("120000")};
    CHECK(a->submit(correction) == (a == &control ? "AMENDMENT_INVALID" : ""));
    if (terms_step == 2) a->set_fees();
  }
  check_same_outcome(mistyped, control);
}

TEST_CASE("The treasury bounds its scheduled facts") {
  DatedAccount a(false);
  TreasuryState full = a.treasury();
  for (std::uint64_t number = 0; number < facts_open_max; ++number) full.facts.open.insert(number + 2);
  AccountFact dividend = a.dividend("1");
  dividend.pay_at = a.rig.now + ns_per_day;
  std::uint64_t sequence = 0;
  std::vector<Event> decided;
  Out<Treasury::Events> out({}, sequence, decided);
  Treasury::decide(full, BookFact{a.key(), a.ada, dividend}, Moment{}, out);
  CHECK(std::get<CommandDenied>(decided.at(0).body).rule == RuleId("TOO_MANY_FACTS"));
}
