// Returns, scores and risk measures after a late booking or an undo, against a control account that booked right and on time.
#include <bit>
#include <sstream>

#include "actors/risk_authority/equity_checkpoints.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "node/account/admission/admit.hpp"
#include "node/views/paper/paper_book.hpp"
#include "node/views/statements/closing.hpp"
#include "node/views/statements/equity_history.hpp"
#include "tests/actors/accounting/fact_account.hpp"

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

  static std::vector<FeeTerms> fee_terms() {
    const InvestorId manager("manager");
    return {{FactKind::management_fee, Ratio::parse("0.0365"), manager},
            {FactKind::performance_fee, Ratio::parse("0.2"), manager}};
  }
  void set_fees() { REQUIRE(submit(SetFeeTerms{key(), ada, fee_terms()}).empty()); }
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
  void enter(Message command) {
    AdmissionContext context{&rig.journal(), rig.shard(), rig.now};
    REQUIRE(!admit(command, context));
    REQUIRE(submit(command) == "");
  }
  void write_off(bool undoes = false) { enter(WriteOffShortfall{key(), ada, InvestorId("cy"), "gone", undoes}); }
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

// The daily returns, and so the score, of a source that buys at the account's first mark.
std::vector<std::uint64_t> paper_returns(const ReportedAccount& account) {
  PaperBook paper({});
  std::vector<tables::Change> rows;
  SignalReceived signal;
  std::tie(signal.key, signal.source, signal.product) = std::tuple(IdempotencyKey("k"), SignalSourceId("paper"), account.product);
  signal.direction.value = 1;
  for (const EntryPtr& entry : account.rig.journal().read(account.rig.shard(), 1, 100'000)) {
    const auto entry_of = [&](const Message& body) {
      Entry one = *entry;
      one.events = {{EntityRef{}, 0, body}};
      return one;
    };
    if (entry->offset == 1) paper.take_venue(entry_of(VenueConfigured{VenueId("paper"), 1, FillModel::same_close}), rows);
    paper.take_account(*entry, rows);
    const auto* mark = std::get_if<MarkCaptured>(&entry->events.front().body);
    if (!mark || entry->events.size() > 1) continue;
    const Price price = mark->price;
    const BarObserved bar{account.product,      price,   price, price, price, Quantity::whole(1'000'000),
                          mark->at + -ns_per_s, mark->at};
    paper.take_venue(entry_of(bar), rows);
    if (!paper.accounts().contains(signal.source)) paper.take_account(entry_of(signal), rows);
  }
  REQUIRE(paper.accounts().at(signal.source)->fills() == 1);
  return paper.known().records.at(signal.source).returns;
}

// By reader, subject and period.
std::map<std::string, std::optional<Ratio>> all_returns(const ReportedAccount& account) {
  std::map<std::string, std::optional<Ratio>> all;
  EquityHistory history;
  history.follow(account.source(), std::atomic<bool>{false});
  const auto add_console = [&](const std::string& name, const EquityQuery& query) {
    const PerformanceReport report = history.performance(query);
    all[name] = report.total.time_weighted;
    for (const PeriodPerformance& row : report.months) all[name + ' ' + row.period] = row.time_weighted;
  };
  add_console("console", {});
  for (const std::string name : {"ann", "bob", "dan"}) {
    add_console("console " + name, {InvestorId(name)});
    add_console("track record " + name, {.source = SignalSourceId(name)});
    for (const char* period : {"2024-01", "2024-02", "all"}) {
      const PeriodReturns returns = returns_report(account.source(), InvestorId(name), period).investors.at(0).returns;
      all["time-weighted " + name + ' ' + period] = returns.time_weighted;
      all["money-weighted " + name + ' ' + period] = returns.money_weighted;
      all["statement " + name + ' ' + period] =
          period_statement(account.source(), InvestorId(name), period).period_return.time_weighted;
    }
  }
  int day = 0;
  for (const std::uint64_t bits : paper_returns(account))
    all["paper day " + std::to_string(++day)] = return_of_growth(1 + std::bit_cast<double>(bits));
  return all;
}

// The control account takes `right` on 31 January. The other takes `wrong` then, and `correct` on 2 February.
struct Restatement {
  using Step = std::function<void(ReportedAccount&, Time due)>;
  std::string name;
  Step right{};
  Step wrong{};
  Step correct{};
};

std::vector<Restatement> restated_facts() {
  const ProductId product("P");
  const std::map<std::string, std::vector<AccountFact>> facts{
      {"dividend", {{.kind = FactKind::dividend, .effective_at = {}, .product = product, .per_unit = money("8")}}},
      {"split", {{.kind = FactKind::split, .effective_at = {}, .product = product, .new_shares = 2, .old_shares = 1}}},
      {"charge", {{.kind = FactKind::account_charge, .effective_at = {}, .broker_amount = money("-30000")}}},
      {"borrow fee", {{.kind = FactKind::borrow_fee, .effective_at = {}, .product = product, .broker_amount = money("-900")}}},
      {"postings",
       {{.kind = FactKind::interest, .effective_at = {}, .broker_amount = money("700")},
        {.kind = FactKind::interest, .effective_at = {}, .broker_amount = money("900")}}}};
  std::vector<Restatement> all;
  for (const auto& one : facts) {
    const auto book = [booked = one.second](ReportedAccount& a, Time due) {
      for (AccountFact fact : booked) {
        fact.effective_at = std::exchange(due, due + -ns_per_day);
        if (fact.broker_amount) fact.period_from = due;
        a.enter(BookFact{a.key(), a.ada, fact});
      }
    };
    const auto undo = [count = one.second.size()](ReportedAccount& a, Time) {
      for (std::uint64_t number = 1; number <= count; ++number) a.undo({BookingKind::fact, number});
    };
    all.push_back({"late " + one.first, book, {}, book});
    all.push_back({"undone " + one.first, {}, book, undo});
  }
  return all;
}

std::vector<Restatement> restatements() {
  using enum BookingKind;
  const InvestorId ann("ann"), dan("dan");
  const std::string date = "2024-01-31";
  const auto amend = [](const AmendBooks& fields) {
    return [fields](ReportedAccount& a, Time) {
      AmendBooks command = fields;
      std::tie(command.key, command.by, command.reason) = std::tuple(a.key(), a.ada, "a mistake");
      a.enter(command);
    };
  };
  const auto withdraw = [](const char* name) { return [name](ReportedAccount& a, Time) { a.withdraw(name, "400000"); }; };
  const auto write_off = [](bool undoes) { return [undoes](ReportedAccount& a, Time) { a.write_off(undoes); }; };
  const auto mark = amend({{}, {}, opening, dan, {}, "", 0, "", {}, money("125000")});
  std::vector<Restatement> all{
      {"dated deposit",
       [](ReportedAccount& a, Time) { a.deposit("ann", 400'000); },
       {},
       amend({{}, {}, deposit, ann, money("400000"), date})},
      {"dated withdrawal", withdraw("ann"), {}, amend({{}, {}, withdrawal, ann, money("400000"), date})},
      {"rebooked withdrawal", withdraw("ann"), withdraw("bob"), amend({{}, {}, withdrawal, ann, {}, "", 1})},
      {"dated fee terms",
       [](ReportedAccount& a, Time) { a.set_fees(); },
       {},
       amend({{}, {}, fee, {}, {}, date, 0, "", ReportedAccount::fee_terms()})},
      {"opening mark", mark, {}, mark},
      {"opening cost", {}, {}, amend({{}, {}, opening, dan, {}, "", 0, "", {}, {}, ProductId("P"), Price::whole(70)})},
      {"late write-off", write_off(false), {}, write_off(false)},
      {"undone write-off", {}, write_off(false), write_off(true)}};
  std::ranges::copy(restated_facts(), std::back_inserter(all));
  return all;
}

struct RestatedSetting {
  bool has_fees = false;
  bool has_close = false;    // on 31 January, after the booking
  bool at_midnight = false;  // the correction is booked at the very end of January, as on a clock of daily bars
};

// In millionths. A corrected fee moves cash only when it is booked. Until then, the difference earns interest, and is part of the
// capital that follows a source.
std::int64_t gap_max(const std::string& figure, bool has_fees) {
  if (!has_fees || figure.starts_with("paper")) return 2;
  return figure.starts_with("track record") ? 400 : 10;
}

void play_restatement(ReportedAccount& a, const Restatement& row, const RestatedSetting& setting, bool is_control) {
  const auto pass_midnight = [&a](std::int64_t by_ns) {
    a.rig.advance(ns_per_day - a.rig.now.ns % ns_per_day + by_ns);
    a.settle();
  };
  const auto mark = [&](int price) { a.mark(std::to_string(row.name == "late split" ? price / 2 : price).c_str()); };
  a.account.interest = {{"", Ratio::parse("0.036"), Ratio::parse("0.072")}};
  a.account.awaits_postings = true;
  a.configure();
  const OpeningRow dan{InvestorId("dan"),      money("10000"),   "",        a.product,
                       Quantity::whole(1'000), Price::whole(50), a.rig.now, Price::whole(100)};
  REQUIRE(a.submit(ImportBalances{a.key(), a.ada, {dan}}) == "");
  REQUIRE(a.reconcile());
  for (const char* name : {"ann", "bob"}) a.deposit(name, 500'000);
  if (setting.has_fees) a.set_fees();
  a.next_day("110");
  pass_midnight(ns_per_s);
  if (row.name.ends_with("write-off")) {
    a.account.guarantor = InvestorId("ann");
    a.configure();
    a.join("cy", 1'000);
    a.broker_books("-21000", "fee");
    REQUIRE(a.assign("cy") == "");
  }
  const Time due = a.rig.now;
  if (const auto& step = is_control ? row.right : row.wrong) step(a, due);
  if (setting.has_close) mark(120);
  pass_midnight(0);
  if (!is_control && setting.at_midnight) row.correct(a, due);
  a.rig.advance(ns_per_day / 2);
  mark(116);
  a.deposit("ann", 300'000);
  AddSubscription second = a.subscription("ann", 300'000);
  second.subscription = SubscriptionId("ann-2");
  REQUIRE(a.submit(second) == "");
  a.days(1);
  mark(122);
  if (!is_control && !setting.at_midnight) row.correct(a, due);
  a.days(1);
  mark(118);
}

}  // namespace

TEST_CASE("Booked late or undone gives the same returns and scores as booked on time or never") {
  const RestatedSetting settings[] = {{false, true}, {true, true}, {false, false}, {true, true, true}};
  for (const Restatement& row : restatements())
    for (const RestatedSetting& setting : settings) DYNAMIC_SECTION(row.name << ' ' << &setting - settings) {
        ReportedAccount restated, control;
        play_restatement(restated, row, setting, false);
        play_restatement(control, row, setting, true);
        auto found = all_returns(restated);
        std::ostringstream differences;
        for (const auto& [name, expected] : all_returns(control))
          if (gap(found[name], expected) > gap_max(name, setting.has_fees || row.name == "dated fee terms"))
            differences << name << ": " << gap(found[name], expected) << ", ";
        CHECK(differences.str() == "");
      }
}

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
