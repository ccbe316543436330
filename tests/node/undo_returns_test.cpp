// Returns, scores and risk measures after a late booking or an undo, compared with a control account without the mistake.
#include <bit>

#include "actors/risk_authority/equity_checkpoints.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "node/account/admission/admit.hpp"
#include "node/views/paper/paper_book.hpp"
#include "node/views/statements/closing.hpp"
#include "node/views/statements/equity_history.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"
#include "tests/node/return_tolerances.hpp"

using namespace tally;
using namespace tally::account;
using namespace tally::return_tolerances;

namespace {

const InterestTerms interest_terms{"", Ratio::parse("0.036"), Ratio::parse("0.072")};
const double daily_rate = as_double(interest_terms.credit_rate) / static_cast<double>(interest_terms.days_per_year);

// An account that starts at noon on 29 January 2024.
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

// An investor's equity and cumulative fees at one time.
struct Balances {
  double equity = 0;
  double fees_paid = 0;
  double fees_booked = 0;  // paid or accrued
};

Balances balances(ReportedAccount& account, const char* name) {
  if (!account.treasury().account_index.contains(InvestorId(name))) return {};
  Balances sum{as_double(account.equity(name))};
  for (const FeeTerms& fee : ReportedAccount::fee_terms()) {
    const CashRow total = account.total(name, fee.kind);
    sum.fees_paid -= as_double(total.cash);
    sum.fees_booked -= as_double(total.amount());
  }
  return sum;
}

void check_console_returns(const ReportedAccount& account, const ReturnsReport& report) {
  EquityHistory history;
  history.follow(account.source(), std::atomic<bool>{false});
  for (const InvestorReturns& one : report.investors) {
    PerformanceReport shown = history.performance({one.investor});
    shown.months.push_back(shown.total);
    for (const PeriodPerformance& row : shown.months)
      if (row.period == report.period) CHECK(gap(row.time_weighted, one.returns.time_weighted) == 0);
  }
}

void check_same_returns(const ReportedAccount& undone, const ReportedAccount& control, const std::string& period) {
  const ReturnsReport actual = returns_report(undone.source(), {}, period),
                      expected = returns_report(control.source(), {}, period);
  CAPTURE(period);
  check_console_returns(undone, actual);
  CHECK(gap(actual.account->time_weighted, expected.account->time_weighted) == 0);
  for (std::size_t i = 0; i < expected.investors.size(); ++i) {
    CAPTURE(expected.investors[i].investor.text());
    CHECK(gap(actual.investors.at(i).returns.time_weighted, expected.investors[i].returns.time_weighted) <= last_digit);
    CHECK(gap(actual.investors.at(i).returns.money_weighted, expected.investors[i].returns.money_weighted) <= last_digit);
  }
}

// The daily returns of a source that buys at the account's first mark. They determine its score.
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
    const auto* mark = get_if<MarkCaptured>(&entry->events.front().body);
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

struct Figure {
  std::string view;
  std::string subject;  // an investor, the source of the same name, or "account"
  std::string period;
  auto operator<=>(const Figure&) const = default;
};

std::map<Figure, std::optional<Ratio>> all_returns(const ReportedAccount& account) {
  std::map<Figure, std::optional<Ratio>> all;
  EquityHistory history;
  history.follow(account.source(), std::atomic<bool>{false});
  const auto add_console = [&](const char* view, const std::string& name, const EquityQuery& query) {
    const PerformanceReport report = history.performance(query);
    all[{view, name, "all"}] = report.total.time_weighted;
    for (const PeriodPerformance& row : report.months) all[{view, name, row.period}] = row.time_weighted;
  };
  add_console("console", "account", {});
  for (const std::string name : {"ann", "bob", "dan"}) {
    add_console("console", name, {InvestorId(name)});
    add_console("track record", name, {.source = SignalSourceId(name)});
    for (const char* period : {"2024-01", "2024-02", "all"}) {
      const PeriodReturns returns = returns_report(account.source(), InvestorId(name), period).investors.at(0).returns;
      all[{"time-weighted", name, period}] = returns.time_weighted;
      all[{"money-weighted", name, period}] = returns.money_weighted;
      all[{"statement", name, period}] = period_statement(account.source(), InvestorId(name), period).period_return.time_weighted;
    }
  }
  int day = 0;
  for (const std::uint64_t bits : paper_returns(account))
    all[{"paper", "day", std::to_string(++day)}] = return_of_growth(1 + std::bit_cast<double>(bits));
  return all;
}

// The most by which a mistake changes each subject's interest-bearing cash.
struct MisbookedCash {
  std::map<std::string, double> dated{};  // needed only for the subjects of the later deposit: ann and the account
  std::map<std::string, double> undated{};
};

constexpr int later_deposit = 300'000;
constexpr int entry_price = 100, highest_price = 122;
const std::map<std::string, double> positions{{"ann", 5'001}, {"bob", -1'003}, {"dan", 1'000}};

// The control account runs `on_time` on 31 January. The restated account runs `mistake` then, and `correct` on 2 February.
struct Restatement {
  using Step = std::function<void(ReportedAccount&, Time due)>;
  std::string name;
  Step on_time{};
  Step mistake{};
  Step correct{};
  MisbookedCash cash{};
};

// An investor's share of a broker amount is bounded by the whole amount.
MisbookedCash misbooked_cash(const std::vector<AccountFact>& facts) {
  MisbookedCash cash;
  for (const AccountFact& fact : facts) {
    const double amount = as_double(abs(fact.broker_amount.value_or(Money{})));
    auto& amounts = fact.kind == FactKind::interest ? cash.undated : cash.dated;
    amounts["account"] += amount;
    for (const auto& [name, position] : positions) {
      double own = position * as_double(fact.per_unit.value_or(Money{}));
      // A 2:1 split doubles the collateral of a short position, which earns no interest.
      if (fact.kind == FactKind::split && position < 0) own = -position * highest_price;
      if (fact.kind != FactKind::borrow_fee || position < 0) amounts[name] += amount + std::abs(own);
      amounts["account"] += own;
    }
  }
  return cash;
}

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
    all.push_back({"late " + one.first, book, {}, book, misbooked_cash(one.second)});
    all.push_back({"undone " + one.first, {}, book, undo, misbooked_cash(one.second)});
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
  const MisbookedCash flow{.dated = {{"ann", 400'000}, {"account", 400'000}}}, transfer{.dated = {{"ann", 400'000}}};
  const MisbookedCash shortfall{.undated = {{"ann", 21'000 - 1'000}}};  // cy's loss less cy's capital
  std::vector<Restatement> all{
      {"dated deposit",
       [](ReportedAccount& a, Time) { a.deposit("ann", 400'000); },
       {},
       amend({{}, {}, deposit, ann, money("400000"), date}),
       flow},
      {"dated withdrawal", withdraw("ann"), {}, amend({{}, {}, withdrawal, ann, money("400000"), date}), flow},
      {"rebooked withdrawal", withdraw("ann"), withdraw("bob"), amend({{}, {}, withdrawal, ann, {}, "", 1}), transfer},
      {"dated fee terms",
       [](ReportedAccount& a, Time) { a.set_fees(); },
       {},
       amend({{}, {}, fee, {}, {}, date, 0, "", ReportedAccount::fee_terms()})},
      {"opening mark", mark, {}, mark},
      {"opening cost", {}, {}, amend({{}, {}, opening, dan, {}, "", 0, "", {}, {}, ProductId("P"), Price::whole(70)})},
      {"late write-off", write_off(false), {}, write_off(false), shortfall},
      {"undone write-off", {}, write_off(false), write_off(true), shortfall}};
  std::ranges::copy(restated_facts(), std::back_inserter(all));
  return all;
}

struct RestatementOptions {
  bool has_fees = false;
  bool has_closing_price = false;  // there is a mark on 31 January, after the booking
  bool at_midnight = false;        // the correction is booked at the very end of January, as with daily bars
};

// The balances just before a price move.
struct Snapshot {
  int price_move = 0;
  std::map<std::string, Balances> subjects{};
};
using Snapshots = std::vector<Snapshot>;

// Sums the errors whose causes apply to the figure.
double error_bound(const Figure& figure, const Restatement& row, const RestatementOptions& options, const Snapshots& restated,
                   const Snapshots& control) {
  if (figure.view == "paper") return 0;
  const std::string& name = figure.subject;
  double equity = control.front().subjects.at(name).equity;  // the lowest
  double fee_cash = 0, track_record_error = 0;
  for (std::size_t i = 0; i < control.size(); ++i) {
    const Balances &actual = restated.at(i).subjects.at(name), &expected = control[i].subjects.at(name);
    equity = std::min(equity, expected.equity);
    const double paid = std::abs(actual.fees_paid - expected.fees_paid),
                 booked = std::abs(actual.fees_booked - expected.fees_booked);
    fee_cash = std::max(fee_cash, paid);
    if (figure.view != "track record") continue;
    const double shares = std::abs(positions.at(name)),
                 lowest_capital = FactAccount::capital - shares * (highest_price - entry_price);
    track_record_error += fee_capital_error(std::max(paid, booked), shares * control[i].price_move, lowest_capital);
  }
  if (figure.view == "track record") return track_record_error;

  MisbookedCash cash = row.cash;
  const bool is_january = figure.period == "2024-01";
  const bool spans_deposit = !is_january && !options.at_midnight;
  const std::size_t midnights = spans_deposit ? 2 : 1;
  double error = undated_cash_error((cash.undated[name] + (is_january ? 0 : fee_cash)) * daily_rate, midnights, equity);
  if (cash.undated[name] != 0) error += cent_rounding_error(midnights, equity);
  if (spans_deposit && figure.view != "money-weighted" && (name == "ann" || name == "account"))
    error += interest_timing_error(cash.dated[name] * daily_rate, later_deposit, equity);
  if (control.back().subjects.at(name).fees_paid != 0) {  // fees are charged at the month's end and at a withdrawal
    const std::size_t occasions = row.name.ends_with("withdrawal") ? 2 : 1;
    error += cent_rounding_error(occasions * ReportedAccount::fee_terms().size(), equity);
  }
  return error;
}

Snapshots run_restatement(ReportedAccount& a, const Restatement& row, const RestatementOptions& options, bool is_control) {
  Snapshots snapshots;
  int last_price = entry_price;
  const auto snapshot = [&](int next_price) {
    Snapshot now{next_price - std::exchange(last_price, next_price)};
    for (const auto& [name, position] : positions) {
      now.subjects[name] = balances(a, name.c_str());
      now.subjects["account"].equity += now.subjects[name].equity;  // fees stay within the account
    }
    snapshots.push_back(now);
  };
  const auto pass_midnight = [&a](std::int64_t by_ns) {
    a.rig.advance(ns_per_day - a.rig.now.ns % ns_per_day + by_ns);
    a.settle();
  };
  const auto mark = [&](int price) {
    snapshot(price);
    a.mark(std::to_string(row.name == "late split" ? price / 2 : price).c_str());
  };
  a.account.interest = {interest_terms};
  a.account.awaits_postings = true;
  a.configure();
  const OpeningRow dan{InvestorId("dan"),      money("10000"),   "",        a.product,
                       Quantity::whole(1'000), Price::whole(50), a.rig.now, Price::whole(100)};
  REQUIRE(a.submit(ImportBalances{a.key(), a.ada, {dan}}) == "");
  REQUIRE(a.reconcile());
  for (const char* name : {"ann", "bob"}) a.deposit(name, 500'000);
  if (options.has_fees) a.set_fees();
  snapshot(110);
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
  if (const auto& step = is_control ? row.on_time : row.mistake) step(a, due);
  if (options.has_closing_price) mark(120);
  pass_midnight(0);
  if (!is_control && options.at_midnight) row.correct(a, due);
  a.rig.advance(ns_per_day / 2);
  mark(116);
  a.deposit("ann", later_deposit);
  AddSubscription second = a.subscription("ann", later_deposit);
  second.subscription = SubscriptionId("ann-2");
  REQUIRE(a.submit(second) == "");
  a.days(1);
  mark(highest_price);
  if (!is_control && !options.at_midnight) row.correct(a, due);
  a.days(1);
  mark(118);
  return snapshots;
}

}  // namespace

TEST_CASE("Returns and scores after a late booking or an undo match the control account") {
  const RestatementOptions variants[] = {{false, true}, {true, true}, {false, false}, {true, true, true}};
  for (const Restatement& row : restatements())
    for (const RestatementOptions& options : variants) DYNAMIC_SECTION(row.name << ' ' << &options - variants) {
        ReportedAccount restated, control;
        const Snapshots restated_balances = run_restatement(restated, row, options, false);
        const Snapshots control_balances = run_restatement(control, row, options, true);
        auto actual = all_returns(restated);
        for (const auto& one : all_returns(control)) {
          const Figure& figure = one.first;
          CAPTURE(row.name, figure.view, figure.subject, figure.period);
          const double error = error_bound(figure, row, options, restated_balances, control_balances);
          CHECK(gap(actual[figure], one.second) <= tolerance(one.second, error));
        }
      }
}

TEST_CASE("Returns count a deposit or a withdrawal from its value date") {
  const std::string scenario = GENERATE("deposit", "new investor", "withdrawal", "undone");
  const bool closes = GENERATE(false, true);
  CAPTURE(scenario, closes);
  const char* name = scenario == "new investor" ? "zoe" : "ann";
  const BookingKind kind = scenario == "withdrawal" ? BookingKind::withdrawal : BookingKind::deposit;
  ReportedAccount dated, control;
  const std::string first = control.month();
  std::string date;
  for (ReportedAccount* a : {&dated, &control}) {
    a->account.interest = {interest_terms};
    a->configure();
    a->deposit("ann", 900'000);
    if (kind == BookingKind::deposit) a->set_fees();  // a dated withdrawal pays its fee at the day's end
    a->next_day("110");
    a->days(1);
    date = Zone("UTC").date(a->rig.now.ns);
    if (a == &control && kind == BookingKind::withdrawal) a->withdraw(name, "800000");
    if (a == &control && kind == BookingKind::deposit && scenario != "undone") a->deposit(name, 800'000);
    a->mark("120");
    a->next_day("105");
    if (closes) a->close(first);
    a->next_day("101");
  }
  // The interest and fees of 31 January are paid one midnight late.
  const Balances late = balances(dated, name), on_time = balances(control, name);
  const double undated_cash = 800'000 * daily_rate + std::abs(late.fees_paid - on_time.fees_paid);
  const double interest_error =
      undated_cash_error(undated_cash * daily_rate, 1, on_time.equity) + cent_rounding_error(1, on_time.equity);
  const double fee_error = cent_rounding_error(on_time.fees_paid != 0 ? ReportedAccount::fee_terms().size() : 0, on_time.equity);

  EquityHistory history;
  history.follow(dated.source(), std::atomic<bool>{false});
  returns_report(dated.source(), {}, "all");  // fills the cache
  REQUIRE(dated.submit(AmendBooks{dated.key(), dated.ada, kind, InvestorId(name), money("800000"), date}) == "");
  CHECK(history.is_outdated(dated.source()));
  if (scenario == "undone") dated.undo({kind, dated.treasury().bookings.newest.at(kind)});
  for (ReportedAccount* a : {&dated, &control}) a->next_day("104");

  if (closes) CHECK_NOTHROW(statement_proof(dated.source(), InvestorId("ann"), first));
  for (const std::string& period : {first, control.month(), std::string("all")}) {
    if (period == first && (closes || scenario == "new investor")) continue;
    CAPTURE(period);
    const ReturnsReport report = returns_report(dated.source(), InvestorId(name), period);
    const PeriodReturns actual = report.investors.at(0).returns;
    const PeriodReturns expected = returns_report(control.source(), InvestorId(name), period).investors.at(0).returns;
    check_console_returns(dated, report);
    const double error = scenario == "undone" ? 0 : fee_error + (period == first ? 0 : interest_error);
    CHECK(gap(actual.time_weighted, expected.time_weighted) <= tolerance(expected.time_weighted, error));
    CHECK(gap(actual.money_weighted, expected.money_weighted) <= tolerance(expected.money_weighted, error));
    CHECK(actual.opening + actual.deposits - actual.withdrawals + actual.profit == actual.closing);
    if (period == "all") CHECK(actual.deposits - actual.withdrawals == expected.deposits - expected.withdrawals);
  }
}

TEST_CASE("Undoing a mistake after further deposits and a month end restores the returns") {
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

TEST_CASE("Reassigning a drift after a close is a correction and does not affect the next month's return") {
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

TEST_CASE("An undo restores the drawdown and the daily loss") {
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

TEST_CASE("An undo keeps a real equity peak that was reached after the mistake") {
  ReportedAccount a;
  const BookingId booking = a.make_mistake("dividend");
  for (const char* price : {"120", "110"}) a.next_day(price);
  a.undo(booking);
  CHECK(drawdown(a.risk()) == money("39980"));
}

TEST_CASE("Equity checkpoints and past prices are bounded, and the price at a period's end is kept") {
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
