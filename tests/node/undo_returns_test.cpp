// Returns, charts and risk measures after an undo, against a control account in which the mistake was never made.
#include "actors/risk_authority/equity_checkpoints.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "node/statements/closing.hpp"
#include "node/statements/equity_history.hpp"
#include "tests/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// It starts three days before the end of a month.
class ReportedAccount : public FactAccount {
 public:
  const OperatorId ada{"ada"};

  ReportedAccount() {
    rig.advance(next_month_start(rig.now + 4 * ns_per_day, Zone("UTC")) - rig.now - 5 * ns_per_day / 2);
    mark("100");
    hold({{"ann", "5001"}, {"bob", "-1003"}});
    deposit("ann", 50'000);
  }

  void set_fees() {
    const InvestorId manager("manager");
    REQUIRE(submit(SetFeeTerms{key(),
                               ada,
                               {{FactKind::management_fee, Ratio::parse("0.0365"), manager},
                                {FactKind::performance_fee, Ratio::parse("0.2"), manager}}})
                .empty());
  }
  void mark(const char* text) {
    price(text);
    submit(MarkCaptured{product, Price::parse(text), "test", rig.now, {}});
  }
  void next_day(const char* text) {
    days(1);
    mark(text);
  }

  BookingId make_mistake(const std::string& name) {
    AccountFact offer = fact(FactKind::cash_offer);
    offer.price = Price::whole(150);
    const std::map<std::string, AccountFact> facts{{"split", split(2, 1)},       {"reverse split", split(1, 7)},
                                                   {"small split", split(5, 4)}, {"dividend", dividend("20")},
                                                   {"cash offer", offer},        {"delisting", fact(FactKind::delisting)}};
    const std::uint64_t serial = treasury().bookings.count + 1;
    if (facts.contains(name)) book(facts.at(name));
    if (name == "charge")
      book({.kind = FactKind::account_charge,
            .effective_at = rig.now,
            .period_from = rig.now + -ns_per_day,
            .broker_amount = money("-30000")});
    if (name == "deposit") deposit("ann", 9'000'000);
    if (name == "withdrawal") withdraw("ann", "20000");
    if (name == "fee") submit(ChargeFees{key(), ada});
    return treasury().bookings.kept.at(serial).id;
  }
  void undo(BookingId id) { REQUIRE(submit(ReverseBooking{key(), ada, id.kind, id.number, "a mistake"}) == ""); }
  void close(const std::string& period) {
    ClosePeriod command = prepare_close(source(), period);
    command.key = key();
    command.by = ada;
    REQUIRE(submit(command) == "");
  }

  ReportSource source() const { return {&rig.journal(), rig.shard()}; }
  std::string month() const { return Zone("UTC").date(rig.now.ns).substr(0, 7); }
  const RiskState& risk() { return rig.state<RiskAuthority>(rig.shard().text()); }
  std::vector<EquityChartPoint> chart() const {
    EquityHistory history;
    history.follow(source(), std::atomic<bool>{false});
    return history.points({});
  }
};

// In millionths. An undefined return differs from every other.
std::int64_t gap(const std::optional<Ratio>& a, const std::optional<Ratio>& b) {
  return static_cast<std::int64_t>(abs(a.value_or(Ratio::whole(-9)) - b.value_or(Ratio::whole(-9))).units() / 1'000);
}

void check_console_returns(const ReportedAccount& account, const ReturnsReport& report) {
  EquityHistory history;
  history.follow(account.source(), std::atomic<bool>{false});
  for (const InvestorReturns& one : report.investors) {
    PerformanceReport shown = history.performance({one.investor});
    shown.months.push_back(shown.total);
    for (const PeriodPerformance& row : shown.months)
      if (row.period == report.period) CHECK(gap(row.time_weighted, one.returns.time_weighted) <= 2);
  }
}

void check_same_returns(const ReportedAccount& undone, const ReportedAccount& control, const std::string& period) {
  const ReturnsReport is = returns_report(undone.source(), {}, period), expected = returns_report(control.source(), {}, period);
  CAPTURE(period);
  check_console_returns(undone, is);
  CHECK(gap(is.account->time_weighted, expected.account->time_weighted) == 0);
  for (std::size_t i = 0; i < expected.investors.size(); ++i) {
    CAPTURE(expected.investors[i].investor.text());
    CHECK(gap(is.investors.at(i).returns.time_weighted, expected.investors[i].returns.time_weighted) <= 2);
    CHECK(gap(is.investors.at(i).returns.money_weighted, expected.investors[i].returns.money_weighted) <= 2);
  }
}

}  // namespace

TEST_CASE("Returns count a deposit or a withdrawal from its value date") {
  const std::string way = GENERATE("deposit", "newcomer", "withdrawal", "undone");
  const bool closes = GENERATE(false, true);
  CAPTURE(way, closes);
  const char* name = way == "newcomer" ? "zoe" : "ann";
  const BookingKind kind = way == "withdrawal" ? BookingKind::withdrawal : BookingKind::deposit;
  ReportedAccount dated, control;
  const std::string first = control.month();
  std::string date;
  for (ReportedAccount* a : {&dated, &control}) {
    a->account.interest = {{"", Ratio::parse("0.036"), Ratio::parse("0.072")}};
    a->configure();
    a->deposit("ann", 900'000);
    if (kind == BookingKind::deposit) a->set_fees();  // a dated withdrawal pays its fee at the day's end
    a->next_day("110");
    a->days(1);
    date = Zone("UTC").date(a->rig.now.ns);
    if (a == &control && kind == BookingKind::withdrawal) a->withdraw(name, "800000");
    if (a == &control && kind == BookingKind::deposit && way != "undone") a->deposit(name, 800'000);
    a->mark("120");
    a->next_day("105");
    if (closes) a->close(first);
    a->next_day("101");
  }
  EquityHistory history;
  history.follow(dated.source(), std::atomic<bool>{false});
  returns_report(dated.source(), {}, "all");  // fills the cache
  REQUIRE(dated.submit(AmendBooks{dated.key(), dated.ada, kind, InvestorId(name), money("800000"), date}) == "");
  CHECK(history.is_outdated(dated.source()));
  if (way == "undone") dated.undo({kind, dated.treasury().bookings.newest.at(kind)});
  for (ReportedAccount* a : {&dated, &control}) a->next_day("104");

  if (closes) CHECK_NOTHROW(statement_proof(dated.source(), InvestorId("ann"), first));
  for (const std::string& period : {first, control.month(), std::string("all")}) {
    if (period == first && (closes || way == "newcomer")) continue;
    CAPTURE(period);
    const ReturnsReport report = returns_report(dated.source(), InvestorId(name), period);
    const PeriodReturns is = report.investors.at(0).returns;
    const PeriodReturns expected = returns_report(control.source(), InvestorId(name), period).investors.at(0).returns;
    check_console_returns(dated, report);
    CHECK(gap(is.time_weighted, expected.time_weighted) <= 2);
    CHECK(gap(is.money_weighted, expected.money_weighted) <= 2);
    CHECK(is.opening + is.deposits - is.withdrawals + is.profit == is.closing);
    if (period == "all") CHECK(is.deposits - is.withdrawals == expected.deposits - expected.withdrawals);
  }
}

TEST_CASE("A mistake that outlasts deposits and a month's end leaves the returns of an account without it") {
  const std::string mistake = GENERATE("split", "reverse split", "small split", "dividend", "cash offer", "delisting", "deposit",
                                       "withdrawal", "fee", "charge");
  const bool closes = GENERATE(false, true);
  if (closes && (mistake == "split" || mistake == "reverse split")) return;  // their price jump prevents the close
  CAPTURE(mistake, closes);
  ReportedAccount undone, control;
  const std::string first = control.month();
  BookingId booking;
  for (ReportedAccount* a : {&undone, &control}) {
    a->set_fees();
    a->next_day("110");
    a->deposit("bob", 100'000);
    a->deposit("ann", 100'000);
    if (a == &undone) booking = a->make_mistake(mistake);
    a->deposit("ann", 300'000);
    a->next_day("120");
    a->deposit("bob", 700'000);
    a->mark("112");
    a->next_day("105");
    a->deposit("ann", 200'000);
    if (closes) a->close(first);
    a->next_day("101");
    if (a == &undone) a->undo(booking);
    a->next_day("104");
  }
  if (closes) CHECK_NOTHROW(statement_proof(undone.source(), InvestorId("ann"), first));
  if (!closes) check_same_returns(undone, control, first);
  check_same_returns(undone, control, control.month());
  check_same_returns(undone, control, "all");  // from the cached close
  CHECK(std::ranges::equal(undone.chart(), control.chart(), [](const EquityChartPoint& a, const EquityChartPoint& b) {
    return gap(a.time_weighted, b.time_weighted) == 0;
  }));
}

TEST_CASE("A drift that is assigned again after a close is a correction, and no return of the next month") {
  const bool is_cash = GENERATE(false, true);
  const std::optional<Price> at_price = is_cash ? std::nullopt : std::optional(Price::whole(100));
  ReportedAccount undone, control;
  const std::string first = control.month();
  for (ReportedAccount* a : {&undone, &control}) {
    is_cash ? a->broker_books("5000", "rebate") : a->broker_trades(-500, 100);
    const BookingId drift{BookingKind::drift, a->resolution().drift};
    REQUIRE(a->assign(a == &undone ? "ann" : "bob", at_price).empty());
    a->next_day("95");
    a->deposit("bob", 700'000);
    for (const char* price : {"90", "97"}) a->next_day(price);
    a->close(first);
    if (a == &control) continue;
    a->undo(drift);
    REQUIRE(a->assign("bob", at_price).empty());
  }
  check_same_returns(undone, control, control.month());
  check_same_returns(undone, control, "all");
  CHECK(period_statement(undone.source(), InvestorId("ann"), undone.month()).period_return.corrections == money("-5000"));
  CHECK(period_statement(undone.source(), InvestorId("bob"), undone.month()).period_return.corrections == money("5000"));
}

TEST_CASE("An undo leaves the drawdown and the daily loss of an account without the mistake") {
  const std::string mistake = GENERATE("split", "reverse split", "dividend", "cash offer", "delisting", "deposit", "withdrawal");
  const std::int64_t days = GENERATE(0, 1);
  CAPTURE(mistake, days);
  ReportedAccount undone, control;
  for (ReportedAccount* a : {&undone, &control}) {
    a->mark("120");
    a->next_day("110");
    const BookingId booking = a == &undone ? a->make_mistake(mistake) : BookingId{};
    a->mark("105");
    a->deposit("bob", 700'000);
    a->days(days);
    a->mark("105");
    if (a == &undone) a->undo(booking);
  }
  REQUIRE(drawdown(control.risk()) > money("50000"));
  CHECK(abs(drawdown(undone.risk()) - drawdown(control.risk())) < one_cent);
  CHECK(abs(daily_loss(undone.risk()) - daily_loss(control.risk())) < one_cent);
}

TEST_CASE("An undo keeps a true peak that was reached while the mistake stood") {
  ReportedAccount a;
  const BookingId booking = a.make_mistake("dividend");
  for (const char* price : {"120", "110"}) a.next_day(price);
  a.undo(booking);
  CHECK(drawdown(a.risk()) == money("39980"));
}

TEST_CASE("Equity checkpoints and past prices are bounded, and the price at a period's end stays") {
  RiskState risk;
  risk.rules = newest_rules;
  PastPriceSeries series;
  for (std::int64_t i = 1; i <= 3'000; ++i) {
    keep_checkpoint(risk, {});
    series.add({Time{i * ns_per_day}, Price::whole(i), {}, 0, i == 7});
  }
  CHECK(risk.checkpoints.size() == equity_checkpoints_max);
  CHECK(series.points.size() <= past_prices_max);
  CHECK(series.at(Time{7 * ns_per_day}).price == Price::whole(7));
  CHECK(series.at(Time{2'000 * ns_per_day}).price > Price::whole(1'930));
}
