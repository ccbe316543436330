// `tally init` with the built-in Binance adapter, against mocks of the trading API and the price stream on loopback.
#include <thread>

#include "app/setup/broker_choice.hpp"
#include "files/wall_time.hpp"
#include "node/broker/read_binance_settings.hpp"
#include "node/core/child_process.hpp"
#include "tests/lib/binance_spot/key_file.hpp"
#include "tests/lib/binance_spot/server.hpp"
#include "tests/support/eventually.hpp"
#include "tests/lib/recorded_bars/program.hpp"
#include "tests/persistence/simulation/seeds.hpp"
#include "tests/lib/venues/server.hpp"
#include "venues/binance_spot/networks.hpp"

using namespace tally;

namespace {

const char* const level_strategy = R"(strategy: level
universe: [main]
timeframes: {anchor: 1s}
rules:
  main: {long: close > 50000, flat: close < 50000}
)";

std::string closed_kline(std::int64_t second, int price) {
  const std::int64_t opened_ms = second * 1'000;
  boost::json::object kline{{"t", opened_ms}, {"T", opened_ms + 999}, {"s", "BTCUSDT"}, {"i", "1s"}, {"v", "1"}, {"n", 1},
                            {"x", true}};
  for (const char* key : {"o", "h", "l", "c"}) kline[key] = std::to_string(price);
  const boost::json::object data{{"e", "kline"}, {"E", opened_ms + 1'000}, {"s", "BTCUSDT"}, {"k", kline}};
  return boost::json::serialize(boost::json::object{{"stream", "btcusdt@kline_1s"}, {"data", data}});
}

struct MockedBinance {
  void stream_bars(test::StreamSession& session) const {
    for (std::int64_t second = wall_time().ns / ns_per_s; session.client_says_nothing_for(100);)
      while (second < wall_time().ns / ns_per_s) session.send(closed_kline(second++, price));
  }

  Ended run(const std::string& command) const { return here.tally(command + " --data " + here.path("data").string()); }

  Ended init(const std::string& options) const {
    std::ostringstream line;
    line << "init --yes --no-console --broker binance-builtin --opening-balances all --keys " << key.file() << " --strategy "
         << here.file("level.yaml", level_strategy) << " --setting caFile=" << here.file("ca.pem", authority.certificate());
    for (const auto& [name, port] : {std::pair{"api", api.port()}, {"rest", api.port()}, {"stream", stream.port()}})
      line << " --setting " << name << "Host=localhost --setting " << name << "Port=" << port;
    return run(line.str() + ' ' + options);
  }

  bool prints(const std::string& command, const std::string& text) const {
    const auto is_printed = [&] {
      const Ended ended = run(command);
      if (ended.out.find(text) != std::string::npos) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(300));
      throw std::runtime_error(ended.out + ended.err);
    };
    return eventually(is_printed, std::chrono::seconds(120));
  }

  Workplace here;
  test::KeyFile key{here.path(".")};
  test::Authority authority{"the tests' authority"};
  std::atomic<int> price{49'999};
  test::SpotVenue venue;
  test::SpotServer api{authority.host("localhost"), venue};
  test::VenueServer stream{authority.host("localhost"),
                           [this](test::StreamSession& session, std::size_t) { stream_bars(session); },
                           [](const std::string&, std::size_t) {
                             return test::Answer{200, "[]", {}};
                           }};
};

}  // namespace

TEST_CASE("A paper account at the built-in Binance adapter uses only the test network") {
  for (const bool real : {false, true}) {
    BrokerChoice choice(builtin_binance_choice);
    choice.choose_real_money(real);
    choice.choose_products("ETH-EUR");
    const BinanceSettings settings = read_binance_settings(choice.config(".").settings);
    CHECK(settings.currency == "EUR");
    CHECK(is_production_network(settings.hosts) == real);
    CHECK(is_test_network(settings.hosts) != real);
    CHECK(settings.hosts.rest_host.starts_with("testnet.") != real);
    CHECK((choice.feed_file_text().find("stream.testnet.") == std::string::npos) == real);
  }
}

TEST_CASE("Init takes lots and holdings from Binance, and tallyd then trades on the feed's bars") {
  MockedBinance binance;
  binance.venue.set_lot("0.002");
  binance.venue.move_money("BTC", "0.00000123");  // less than a lot, as fees leave it
  CHECK_THAT(binance.init("").err, ContainsSubstring("--money real"));
  CHECK_THAT(binance.init("--money real --product BTX/USDT").err, ContainsSubstring("BTXUSDT: "));
  CHECK_THAT(binance.init("--product BTC/USDT:USDT").err, ContainsSubstring("only spot"));
  CHECK_THAT(binance.init("--setting host=x").err, ContainsSubstring("apiHost"));
  const Ended created = binance.init("--money real");
  INFO(created.err);
  REQUIRE(created.code == 0);
  CHECK_THAT(created.err, ContainsSubstring("100000 USDT, 2.00000123 BTC-USDT") && ContainsSubstring("also holds BNB."));
  CHECK_THAT(binance.here.text("data/profile.yaml"), ContainsSubstring("lot: 0.002, tick: 0.01"));

  ChildProcess node({TALLY_BINARY_DIR "/tallyd", "--data", binance.here.path("data").string()}, binance.here.path("node.log"));
  REQUIRE(binance.prints("broker approve --by ada --reason test", "Approved"));
  REQUIRE(binance.prints("status", "No problems"));
  CHECK(binance.venue.orders() == 0);
  binance.price = 50'001;
  REQUIRE(binance.prints("subscription list", "0.987012"));  // 494 lots, less the fee
  CHECK(binance.prints("reconcile", "is clean"));
  node.terminate(30'000);
}

TEST_CASE("Soak: an account from init stays green without an operator at the built-in Binance adapter") {
  constexpr int parts = 3, orders_per_cycle = 25;
  const auto fills = static_cast<int>(simulation::number_from("TALLY_SOAK_FILLS", 10));
  MockedBinance binance;
  binance.venue.move_money("BTC", "-2");
  binance.venue.move_money("USDT", "0.37481926");
  REQUIRE(binance.init("--money real --investor ann --capital 0").code == 0);
  ChildProcess node({TALLY_BINARY_DIR "/tallyd", "--data", binance.here.path("data").string()}, binance.here.path("node.log"));
  REQUIRE(binance.prints("broker approve --by ada --reason test", "Approved"));
  // The capital is so small that the fees stay below the daily loss limit.
  REQUIRE(binance.run("group add soak --investor ann --source soak --products BTC-USDT --capital 2000 --slots 1 --window-ms 10")
              .code == 0);
  REQUIRE(binance.prints("status", "No problems"));
  for (int order = 0; order * parts < fills; ++order) {
    CAPTURE(order);
    const int turn = order % orders_per_cycle;
    binance.venue.inject_faults([&](test::VenueFaults& bad) {
      bad.fills_per_market_order = parts;
      bad.events_twice = bad.events_first = turn % 2 == 0;
      bad.too_many_orders = turn == 1;
      bad.fail_but_place = turn == 2;
      bad.late_orders = turn == 4;
      bad.fees_in_bnb = turn > 12;
    });
    const std::size_t requests = binance.venue.request_count("order.place");
    if (turn == 3) binance.venue.set_status("HALT");
    const std::string direction = order % 2 == 0 ? "long" : "flat";
    REQUIRE(binance.run("signal send --source soak --product BTC-USDT --stop 0.1 --direction " + direction).code == 0);
    REQUIRE(eventually([&] { return binance.venue.request_count("order.place") > requests; }));
    binance.venue.set_status("TRADING");
    REQUIRE(binance.prints("subscription mismatches", "Every subscription follows"));
    REQUIRE(binance.prints("status", "No problems"));
    REQUIRE(binance.venue.orders() == static_cast<std::size_t>(order) + 1);
    if (turn == 0) REQUIRE(binance.run("reconcile").code == 0);
  }
  CHECK(binance.run("reconcile").code == 0);
  CHECK_THAT(binance.run("alert list --all").out, !ContainsSubstring("critical"));
  node.terminate(30'000);
}
