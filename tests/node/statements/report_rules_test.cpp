// The pure parts of reports: periods, returns, the Merkle tree and the statement files.
#include "files/time_text.hpp"
#include "messages/hex.hpp"
#include "node/core/failure.hpp"
#include "node/views/statements/merkle_tree.hpp"
#include "node/views/statements/period.hpp"
#include "node/views/statements/statement_tables.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

CashFlow flow_on(const std::string& date, const char* equity, const char* amount = "0") {
  return {time_of_iso(date + "T00:00:00Z"), Money::parse(equity), Money::parse(amount)};
}

// The last point is the closing equity.
PeriodReturns returns_of(const std::vector<CashFlow>& points, std::optional<Time> flat_since = {}) {
  return period_returns({points.front().at, {}, {}}, std::span(points).first(points.size() - 1), points.back(), one_cent,
                        Zone("UTC"), flat_since);
}

std::string rate_text(const std::optional<Ratio>& rate) { return rate ? rate->text() : "none"; }

Digest leaf_of(int salt_byte, std::string_view body) {
  Digest salt;
  salt.fill(static_cast<std::byte>(salt_byte));
  return merkle_leaf(salt, body);
}

PeriodStatement sample_statement() {
  PeriodStatement statement;
  statement.account = AccountId("demo");
  statement.investor = InvestorId("ann");
  statement.currency = "USD";
  statement.minimum_unit = one_cent;
  statement.period = "2026-03";
  statement.time_zone = "Europe/Oslo";
  statement.from = time_of_iso("2026-02-28T23:00:00Z");
  statement.to = time_of_iso("2026-03-31T22:00:00Z");
  statement.closed = true;
  statement.opening = Money::whole(1'000);
  statement.closing = Money::whole(1'100);
  for (int line = 0; line <= static_cast<int>(LineKind::rounding); ++line) {
    const auto kind = static_cast<LineKind>(line);
    if (kind == LineKind::gains_before_import || kind == LineKind::write_offs) continue;  // came with later layouts
    statement.lines.push_back({title_of(kind).section, std::string(key_of(kind)), std::string(title_of(kind).label),
                               Money::whole(std::ssize(statement.lines))});
  }
  statement.high_water_mark = statement.closing;
  statement.period_return.time_weighted = Ratio::parse("0.1");
  const SubscriptionId subscription("ann-spy");
  const ProductId product("SPY");
  const Time at = statement.from + 9 * ns_per_day;
  statement.positions = {{subscription, product, "USD", Quantity::whole(10), Price::whole(110), at, statement.opening,
                          statement.closing, Money::whole(100)}};
  statement.trades = {
      {at, subscription, product, "internal cross", Quantity::whole(10), Price::whole(100), "USD", -statement.opening, {}, {}}};
  statement.postings = {{at, "dividends", "Dividends", product, "USD", Money::parse("2.375")}};
  statement.curve = {{statement.from, statement.opening}, {statement.to, statement.closing}};
  return statement;
}

}  // namespace

TEST_CASE("Returns follow the worked examples, and an undefined return is never zero") {
  struct Case {
    const char* title;
    std::vector<CashFlow> points;
    const char *profit, *time_weighted, *money_weighted, *annualized;
  };
  const Case cases[] = {
      {"R1: a large deposit before a decline",
       {flow_on("2025-01-01", "0", "10000"), flow_on("2025-07-01", "12000", "50000"), flow_on("2026-01-01", "55800")},
       "-4200",
       "0.08",
       "-0.116728872",
       "-0.116728872"},
      {"R2: leaving and returning within a quarter",
       {flow_on("2025-01-02", "0", "20000"), flow_on("2025-01-31", "20600", "-20600"), flow_on("2025-03-03", "0", "5000"),
        flow_on("2025-03-31", "4900")},
       "500",
       "0.0094",
       "0.063397869",
       "none"},
      {"two years", {flow_on("2025-01-01", "0", "100"), flow_on("2027-01-01", "121")}, "21", "0.21", "0.21", "0.1"},
      {"flows without a price change",
       {flow_on("2025-01-01", "0", "100"), flow_on("2025-02-01", "100", "900"), flow_on("2025-03-01", "1000", "-990"),
        flow_on("2025-04-01", "10")},
       "0",
       "0",
       "0",
       "none"},
      {"a total loss", {flow_on("2025-01-01", "0", "100"), flow_on("2025-02-01", "0")}, "-100", "-1", "none", "none"},
      {"negative equity", {flow_on("2025-01-01", "0", "100"), flow_on("2025-02-01", "-5")}, "-105", "none", "none", "none"},
      {"nothing invested", {flow_on("2025-01-01", "0")}, "0", "none", "none", "none"},
  };
  for (const Case& one : cases) {
    INFO(one.title);
    const PeriodReturns returns = returns_of(one.points);
    CHECK(returns.profit.text() == one.profit);
    CHECK(rate_text(returns.time_weighted) == one.time_weighted);
    CHECK(rate_text(returns.money_weighted) == one.money_weighted);
    CHECK(rate_text(returns.money_weighted_annualized) == one.annualized);
  }
}

TEST_CASE("The money-weighted return of an investor who has left ends on the day of leaving") {
  std::vector<CashFlow> points{flow_on("2025-03-03", "0", "100000"), flow_on("2025-03-13", "105350", "-105000"),
                               flow_on("2025-06-13", "350", "-350"), flow_on("2025-09-13", "0")};
  const Time departure = points[1].at;
  CHECK(rate_text(returns_of(points, departure).money_weighted) == "0.0535");

  SECTION("but not if the remainder was still invested") {
    CHECK(rate_text(returns_of(points, points[2].at).money_weighted) == "0.6802271");
  }
  SECTION("nor if they came back") {
    points[2] = flow_on("2025-06-13", "350", "20000");
    points[3] = flow_on("2025-09-13", "20350");
    CHECK(rate_text(returns_of(points, departure).money_weighted) == rate_text(returns_of(points).money_weighted));
  }
  SECTION("and a shortfall after the investor was closed does not extend it") {
    points[1].role = FlowRole::last;
    points[2] = flow_on("2025-06-13", "-10");
    points[3] = flow_on("2025-09-13", "-10");
    CHECK(rate_text(returns_of(points).money_weighted) == "0.0499");
  }
}

TEST_CASE("A late dividend on the fraction of a cent that an investor left behind is not a return") {
  const PeriodReturns returns =
      returns_of({flow_on("2025-01-01", "0", "100"), flow_on("2025-02-01", "110.004", "-110"), flow_on("2025-03-01", "3.004")});
  CHECK(rate_text(returns.time_weighted) == "0.10004");
}

TEST_CASE("The Merkle tree gives the hashes of example H1") {
  const Digest ann = leaf_of(0x11, "ann,2025-01,10250.00");
  const MerkleTree tree({ann, leaf_of(0x22, "bob,2025-01,4980.10"), leaf_of(0x33, "cy,2025-01,0.00"), leaf_of(0x44, "")});
  CHECK(to_hex(ann) == "f4a2913fc8fb2d8ffc60f7a03218166573be818fbbd48468a80c00fd85db1a69");
  CHECK(to_hex(tree.root()) == "ce15e9d9e532dae6b0c04e97aa76eaf9eb11470fa36aa19bc41fae3f150ab5f8");
  const auto path = tree.path(ann);
  REQUIRE(path.size() == 2);
  CHECK((path[0].left && path[1].left));
  CHECK(to_hex(path[0].hash) == "a3d6d11f618ad57d28b109ac4c9ab4e76d0a5f6f73447e9bf3f83ee66037e6c4");
  CHECK(to_hex(path[1].hash) == "aac3dd6b996c36a5a61c63ab8c3217948629bfcfca4cbc92bf31791c415e3d19");
}

TEST_CASE("A period begins and ends at midnight in the account's time zone") {
  const Zone oslo("Europe/Oslo");
  const auto bounds = [&](const char* text) {
    const ReportPeriod period = report_period(text, oslo);
    return iso_time(period.from) + ' ' + iso_time(period.to);
  };
  CHECK(bounds("2026-03") == "2026-02-28T23:00:00Z 2026-03-31T22:00:00Z");
  CHECK(bounds("2026-Q4") == "2026-09-30T22:00:00Z 2026-12-31T23:00:00Z");
  CHECK(bounds("2026") == "2025-12-31T23:00:00Z 2026-12-31T23:00:00Z");
  CHECK(bounds("2026-03-29..2026-03-29") == "2026-03-28T23:00:00Z 2026-03-29T22:00:00Z");
  for (const char* text : {"", "26", "2026-3", "2026-00", "2026-Q5", "9999", "2026-02-30..2026-03-01", "2026-03-02..2026-03-01"})
    CHECK_THROWS_AS(report_period(text, oslo), BadRequest);
  CHECK(local_time_text(time_of_iso("2026-03-29T00:30:00Z"), oslo) == "2026-03-29 01:30:00");
  CHECK(local_time_text(time_of_iso("2026-03-29T01:30:00Z"), oslo) == "2026-03-29 03:30:00");
  CHECK(local_time_text(time_of_iso("2026-10-25T01:30:00Z"), oslo) == "2026-10-25 02:30:00");
}

TEST_CASE("User-supplied text is escaped in HTML and in spreadsheets") {
  PeriodStatement statement = sample_statement();
  statement.name = "<b>\"Ann\" & Co</b>";
  statement.note = "=SUM(1,2)";
  statement.trades.front().subscription = SubscriptionId("-sub");
  const std::string html = statement_file(statement, StatementFormat::html);
  CHECK(html.find("<bdi>&lt;b&gt;&quot;Ann&quot; &amp; Co&lt;/b&gt;</bdi>") != std::string::npos);
  CHECK(html.find("<script") == std::string::npos);
  const std::string csv = statement_file(statement, StatementFormat::csv);
  CHECK(csv.find("statement,note,\"'=SUM(1,2)\",") != std::string::npos);
  CHECK(csv.find(",'-sub,SPY,USD,10,100,-1000.00,") != std::string::npos);
  CHECK(inert_csv_cell(" +1") == "' +1");
  CHECK(inert_csv_cell("a;=1") == "\"a;=1\"");
}

// If this fails, periods that are already closed no longer match their Merkle roots. Add a layout instead of changing one.
TEST_CASE("The files of each statement layout never change") {
  PeriodStatement statement = sample_statement();
  const auto digest = [&] {
    std::string files;
    for (const StatementFormat format : {StatementFormat::text, StatementFormat::csv, StatementFormat::html})
      files += statement_file(statement, format);
    return to_hex(sha256(std::as_bytes(std::span(files))));
  };
  statement.layout = 1;
  CHECK(digest() == "c6de98485939b756b6d7daad5ae16afc1a5fcf8a5e1242bfd291cf227ad9c94a");

  statement.layout = 2;
  statement.manager = "North Capital";
  statement.held_back = statement.period_return.corrections = statement.period_return.booked_later = Money::whole(12);
  statement.investor_closed_at = statement.to;
  statement.postings.push_back({statement.from, "withdrawals", "Withdrawal", {}, "USD", Money::whole(-5)});
  for (const FeeStep step : {FeeStep::daily, FeeStep::accrued_before, FeeStep::charged, FeeStep::accrued, FeeStep::corrected})
    statement.fees.push_back({FactKind::management_fee, {}, "boss", Ratio::parse("0.02"), step, -one_cent, Money::whole(9), 31});
  CHECK(digest() == "682f18add4b09bb639a607b39796aec646a7ddfe50bd91d2a30cc9ad0119cbc8");

  statement.layout = 3;
  statement.paper = true;
  statement.corrections.push_back({statement.from, "Deposit reversed", "<typo>"});
  statement.postings.push_back({statement.from, "deposits", "Deposit reversed", {}, "USD", Money::whole(-7)});
  CHECK(digest() == "70a178de25e440ccf5a0b17bfff500d42c3601170a9f28c5b2d2c3a5dc07e8be");

  statement.layout = 4;
  CHECK(digest() == "69e25da281800f8b84534aebf86f16fd2edbe3ee666742eb77394094256390d1");
}
