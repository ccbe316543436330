// Tests of the broker process's configuration, and of the checks that need no broker connection.
#include <fstream>

#include "app/exit_code.hpp"
#include "app/broker/adapters.hpp"
#include "node/broker/local_checks.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

const std::string text = R"(broker: binance
venue: binance
account: demo
listen: 127.0.0.1:7071
products:
  - {product: BTC-USD, symbol: BTCUSDT, lot: 0.001, tick: 0.01, multiplier: 1}
binance: {}
)";

std::string with(const std::string& before, const std::string& after) {
  std::string changed = text;
  changed.replace(changed.find(before), before.size(), after);
  return changed;
}

std::string refusal_of(const std::string& configuration) {
  try {
    read_broker_config_text(configuration, "b.yaml");
  } catch (const ProfileError& error) {
    return error.what();
  }
  return "";
}

BrokerCheck::Verdict verdict_on(const std::vector<BrokerCheck>& checks, const std::string& what) {
  for (const BrokerCheck& check : checks)
    if (check.what == what) return check.verdict;
  FAIL("nothing was said of " + what);
  return {};
}

}  // namespace

TEST_CASE("A broker configuration is read completely, and each error is reported with its location") {
  const BrokerConfig config = read_broker_config_text(text, "b.yaml");
  CHECK(config.broker == "binance");
  CHECK(config.products.front().symbol == "BTCUSDT");
  CHECK(products_of(config).front().lot.text() == "0.001");
  CHECK(config.data_directory.empty());
  CHECK(read_broker_config_text(text + "dataDirectory: record\n", "dir/b.yaml").data_directory == "dir/record");
  CHECK(refusal_of(with("account: demo", "acount: demo")).find("account") != std::string::npos);
  CHECK(refusal_of(with("lot: 0.001", "lot: 0")).find("lot: must be greater than zero") != std::string::npos);
  CHECK(refusal_of(with("127.0.0.1:7071", "192.0.2.1:7071")).find("must be a loopback address") != std::string::npos);
  CHECK(refusal_of(with("binance: {}", "fix: {}")).find("binance") != std::string::npos);
  CHECK(refusal_of(text + "more: 1\n").find("more is not a known key") != std::string::npos);
  const std::string twice = "  - {product: BTC-USD, symbol: X, lot: 1, tick: 1, multiplier: 1}\nbinance: {}";
  CHECK(refusal_of(with("binance: {}", twice)).find("is defined twice") != std::string::npos);
}

TEST_CASE("An unknown broker name is reported, with the closest known name") {
  const BrokerConfig config = read_broker_config_text(
      "broker: binanse\nvenue: x\naccount: demo\nlisten: 127.0.0.1:0\nbinanse: {}\nproducts:\n"
      "  - {product: SPY, symbol: SPY, lot: 1, tick: 0.01, multiplier: 1}\n",
      "b.yaml");
  CHECK_THROWS_WITH(make_adapter(config, {}), "unknown broker adapter 'binanse'. Did you mean 'binance'?");
}

TEST_CASE("The check finds the profile settings that do not match the broker configuration") {
  TemporaryDirectory directory;
  const DataDirectory data{directory.path()};
  const BrokerConfig config = read_broker_config_text(text, "b.yaml");
  std::string profile = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
  const auto checks = [&] {
    std::ofstream(data.profile()) << profile;
    return local_checks(config, data);
  };
  const auto change = [&](const std::string& before, const std::string& after) {
    profile.replace(profile.find(before), before.size(), after);
  };
  CHECK(verdict_on(checks(), "profile venue") == BrokerCheck::Verdict::missing);
  change("venue: paper", "venue: binance\n  address: 127.0.0.1:7071");
  change("\nclock: bars", "\nclock: live");
  CHECK(verdict_on(checks(), "profile venue") == BrokerCheck::Verdict::good);
  CHECK(verdict_on(checks(), "BTC-USD") == BrokerCheck::Verdict::good);
  CHECK(verdict_on(checks(), "limits") == BrokerCheck::Verdict::good);
  change("positionMax: 1000000", "positionMax: none");
  change("lot: 0.001", "lot: 0.01");
  CHECK(verdict_on(checks(), "BTC-USD") == BrokerCheck::Verdict::missing);
  CHECK(verdict_on(checks(), "limits") == BrokerCheck::Verdict::missing);
}

TEST_CASE("The broker command refuses invalid arguments") {
  TemporaryDirectory directory;
  const std::string tally = TALLY_BINARY_DIR "/tally broker ";
  const std::string file = (directory.path() / "b.yaml").string();
  std::ofstream(file) << text;
  const std::string data = " --data " + (directory.path() / "broker").string();
  const auto ended = [&](const std::string& command) { return run_command(tally + command, directory.path()); };
  CHECK(ended("status" + data).code == exit_not_found);
  CHECK(ended("binance --config " + file).code == exit_usage);  // no directory
  const Ended other = ended("fix --config " + file + data);
  CHECK(other.code == exit_usage);
  CHECK(other.err.find("tally broker binance") != std::string::npos);
  CHECK(ended("binance --by ada --reason x --config " + file + data).code == exit_usage);
  CHECK(ended("binance --config " + file + ".none" + data).code == exit_usage);
}
