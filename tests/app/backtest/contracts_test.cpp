// Tests of strategies that trade futures or options on an underlying: contract selection, rolls, and roll costs.
#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "files/chains/option_chain_files.hpp"
#include "files/time_text.hpp"
#include "node/views/statement.hpp"
#include "tests/app/backtest/stage.hpp"
#include "tests/lib/recorded_bars/program.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

const Symbol account("demo"), venue("venue/paper");
const char* const file = "cfg/backtests/es.yaml";

// One hour of bars of two futures, around the midnight of the roll. Both rise by one tick a minute, and the later contract trades
// 60 higher.
std::string two_futures() {
  std::string rows = "ts_utc,expiry_code,open,high,low,close,volume\n";
  for (const auto& [expiry, first] : {std::pair{"202403", 5'000'00}, {"202406", 5'060'00}})
    for (int minute = 0; minute < 60; ++minute) {
      const auto text = [](int cents) {
        return std::to_string(cents / 100) + '.' + std::to_string(cents % 100 / 10) + std::to_string(cents % 10);
      };
      const int open = first + 25 * minute, of_day = 3 * 60 + 30 + minute;
      rows += "2024-03-14T0" + std::to_string(of_day / 60) + ':' + (of_day % 60 < 10 ? "0" : "") + std::to_string(of_day % 60) +
              ":00Z," + expiry + ',' + text(open) + ',' + text(open + 25) + ',' + text(open) + ',' + text(open + 25) + ",1000\n";
    }
  return rows;
}

struct Futures : Place {
  Futures() {
    write("cfg/strategies/always.yaml",
          "strategy: always\nuniverse: [main]\ntimeframes: {anchor: 1m}\nrules: {main: {long: close > 0, stop_loss_ratio: "
          "0.02}}\n");
    write("cfg/backtests/bars.csv", two_futures());
    write("cfg/backtests/universe.csv",
          "file_date,expiry,open,high,low,close,volume,open_interest\n"
          "2024-03-13,202403,5000,5000,5000,5000,900,9\n2024-03-13,202406,5060,5060,5060,5060,100,1\n"
          "2024-03-14,202403,5000,5000,5000,5000,400,9\n2024-03-14,202406,5060,5060,5060,5060,500,1\n");
    write(file, R"(backtest: es
profile: account.yaml
timeframe: 1m
strategies:
  - file: ../strategies/always.yaml
    bind: {main: {underlying: ES, roll: volume, chain: universe.csv, bars: bars.csv, tick: 0.25, multiplier: 50}}
investors:
  - {investor: ann, deposit: 10000000}
subscriptions:
  - {subscription: ann-es, investor: ann, source: always, product: ES, capital: 10000000, riskFraction: 0.0021, leverageMax: 1,
     lossMax: none, notionalMax: none, stopRequired: true, active: true}
equityEvery: 1m
)");
  }
};

std::vector<std::string> fills_of(const Kept& recorded_run) {
  std::vector<std::string> fills;
  for (const FillSplit& fill : recorded_run.all<FillSplit>(account))
    fills.push_back(std::string(fill.batch.product.text()) + ' ' + fill.quantity.text() + " at " + fill.price.text());
  return fills;
}

}  // namespace

TEST_CASE("A roll sells the held future and buys the next, with the costs of two trades and no jump in equity") {
  const Futures place;
  const Config config = place.config(file);
  Kept recorded_run(config);
  recorded_run.over(config);
  CHECK(fills_of(recorded_run) ==
        std::vector<std::string>{"ES-2024-03-15 4 at 5000.5", "ES-2024-03-15 -4 at 5007.25", "ES-2024-06-21 4 at 5068"});

  REQUIRE(recorded_run.run.record().rolls().all().size() == 1);
  const Roll& roll = recorded_run.run.record().rolls().all().front();
  CHECK(roll.from == ProductId("ES-2024-03-15"));
  CHECK(roll.to == ProductId("ES-2024-06-21"));
  CHECK(roll.fees == Money::parse("806.02"));              // 4 bp of 4 x 50 x 5007.25, and of 5068
  CHECK(roll.spread_and_slippage == Money::parse("100"));  // a tick of 0.25 for 4 x 50, twice

  REQUIRE(recorded_run.samples.size() == 60);
  for (std::size_t i = 1; i < recorded_run.samples.size();
       ++i)  // a minute adds 50, but the gap between the contracts would add 12,000
    CHECK(abs(recorded_run.samples[i].second - recorded_run.samples[i - 1].second) < Money::whole(500));
  CHECK(recorded_run.samples.back().second == Money::parse("10001543.94"));  // (6.75 + 7) x 200, less all fees
}

TEST_CASE("A run that trades contracts replays, conserves money, and does not depend on the chunk size") {
  const Futures place;
  const Config config = place.config(file);
  Kept recorded_run(config), cut(config);
  recorded_run.over(config);
  cut.over(config, 1);
  for (const Symbol shard : {account, venue, strategies_shard()}) CHECK(cut.bytes(shard) == recorded_run.bytes(shard));
  CHECK(verify_replay(account_program(), recorded_run.journal, account, recorded_run.journal.end(account)).equal());
  CHECK(verify_replay(venue_program(), recorded_run.journal, venue, recorded_run.journal.end(venue)).equal());
  CHECK(account_statement(recorded_run.journal, account, venue).conservation.holds);
}

TEST_CASE("Rules read the selected future, each selection is recorded, and only selected contracts become products") {
  const Futures place;
  const Config config = place.config(file);
  Kept recorded_run(config);
  recorded_run.over(config);
  std::vector<std::string> chosen, defined;
  for (const InstrumentResolved& found : recorded_run.all<InstrumentResolved>(strategies_shard()))
    chosen.push_back(found.instrument);
  CHECK(chosen == std::vector<std::string>{"ES-2024-03-15", "ES-2024-06-21"});
  for (const ProductDefined& product : recorded_run.all<ProductDefined>(account))
    if (product.product.text().starts_with("ES")) defined.emplace_back(product.product.text());
  CHECK(defined == std::vector<std::string>{"ES", "ES-2024-03-15", "ES-2024-06-21"});
  CHECK(recorded_run.run.last_bar(ProductId("ES"))->close == Price::parse("5075"));
  CHECK(recorded_run.run.record().happened().intents == 1);
  const auto intents = recorded_run.all<StrategyIntent>(strategies_shard());
  REQUIRE(intents.size() == 4);
  CHECK(intents[2].rule == "roll");
  CHECK(intents[3].evidence.back().value == "ES-2024-06-21");
}

TEST_CASE("Without a contract chain, no position is opened and the reason is recorded") {
  const Futures place;
  place.write("cfg/backtests/universe.csv",
              "file_date,expiry,open,high,low,close,volume,open_interest\n"
              "2024-03-01,202403,5000,5000,5000,5000,900,9\n");
  const Config config = place.config(file);
  CHECK(config.bars.front().made->empty());  // no future was selected in any minute
  place.change(file, "timeframe: 1m\n",
               "timeframe: 1m\nproducts: [{product: ES, lot: 1, tick: 0.25, multiplier: 50}]\n"
               "bars: [{product: ES, file: index.csv}]\n");
  CHECK(refusal(place, file).find("'ES' is also listed under 'bars'") != std::string::npos);
  place.change(file, "chain: universe.csv", "reads: underlying, chain: universe.csv");
  place.write("cfg/backtests/index.csv",
              "ts_utc,open,high,low,close,volume\n2024-03-14T03:30:00Z,1,1,1,1,1\n2024-03-14T03:31:00Z,1,1,1,1,1\n");
  const Config read = place.config(file);
  Kept recorded_run(read);
  recorded_run.over(read);
  CHECK(fills_of(recorded_run).empty());
  const auto none = recorded_run.all<InstrumentRejected>(strategies_shard());
  REQUIRE(none.size() == 1);
  CHECK(none.front().rule_id == RuleId("CHAIN_INCOMPLETE"));
  REQUIRE(recorded_run.run.record().rolls().not_found().size() == 1);
  CHECK(text_of(recorded_run.run.record().rolls().not_found().front())
            .starts_with("no contract found for ES, once (CHAIN_INCOMPLETE): 2024-03-14T03:31"));
}

TEST_CASE("Errors in a role's configuration are reported with their location") {
  const struct {
    const char *what, *by, *expected_error;
  } rows[] = {
      {"roll: volume", "roll: never", "strategies[0].bind.main.roll: 'never' is not a valid roll rule"},
      {"roll: volume, ", "", "strategies[0].bind.main.underlying: needs exactly one of roll"},
      {"roll: volume", "right: call, rank: atm, underlyingBars: bars.csv", "the 'bars' section does not list 'ES'"},
      {"multiplier: 50", "multiplier: 0", "multiplier: must be at least 1"},
      {"tick: 0.25", "tock: 0.25", "tick"},
      {"chain: universe.csv", "chain: universe.csv, rollAt: noon", "'noon' is not a time of day"},
      {"chain: universe.csv", "chain: universe.csv, zone: Mars", "zone"},
      {"chain: universe.csv", "chain: universe.csv, reads: underlying", "the 'bars' section does not list 'ES'"},
  };
  for (const auto& row : rows) {
    CAPTURE(row.by);
    const Futures place;
    place.change(file, row.what, row.by);
    CHECK(refusal(place, file).find(row.expected_error) != std::string::npos);
  }
}

TEST_CASE("Over recorded quotes an option is bought out of the money, and rolled to the next month with a strike of that day") {
  if (recordings_are_missing("options/TWX_2014-06")) return;
  const Futures place;
  const std::string stock = (recorded / "bars_1m/equity_us/TWX_trade_2014-06-05_2014-06-23.csv.gz").string();
  const std::string quotes = (recorded / "options/TWX_2014-06/TWX_2014-06_minute_quote.csv.gz").string();
  place.change(file, "timeframe: 1m\n",
               "timeframe: 1m\nfrom: 2014-06-05T14:00:00Z\nuntil: 2014-06-07\nproducts: [{product: TWX, lot: 1, tick: 0.01, "
               "multiplier: 1}]\n"
               "bars: [{product: TWX, file: " +
                   stock + "}]\n");
  place.change(file, "underlying: ES, roll: volume, chain: universe.csv, bars: bars.csv, tick: 0.25, multiplier: 50",
               "underlying: TWX, right: call, rank: \"otm:1\", expiry: \"monthly,roll:15\", minQuoted: 0.5, chain: " + quotes +
                   ", underlyingBars: " + stock + ", tick: 0.01, multiplier: 100");
  place.change(file, "product: ES, capital", "product: TWX, capital");
  const Config config = place.config(file);
  Kept recorded_run(config);
  recorded_run.over(config);

  // Selects the expected contract directly from the data files.
  const auto expected_contract = [&](const char* at, const char* expiry) {
    instruments::OptionRule rule;
    rule.choice = instruments::rank_of("otm:1");
    rule.expiry = instruments::expiry_rule_of(expiry);
    const auto chain = read_minute_chain({quotes, stock, {}, {}, {}}, "TWX", time_of_iso(at), Zone("America/New_York"));
    return instruments::name_of(chain, resolve(chain, rule).chosen.value().row);
  };
  const std::string june = expected_contract("2014-06-05T14:01:00Z", "on:2014-06-21"),
                    july = expected_contract("2014-06-06T14:00:00Z", "on:2014-07-19");
  const std::vector<std::string> fills = fills_of(recorded_run);
  REQUIRE(fills.size() == 3);
  CHECK(fills[0].starts_with(june + ' '));
  CHECK(fills[1].starts_with(june + " -"));
  CHECK(fills[2].starts_with(july + ' '));
  CHECK(account_statement(recorded_run.journal, account, venue).conservation.holds);
}
