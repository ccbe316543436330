// Tests of the Binance settings, the API key file, and `tally broker check`.
#include <filesystem>
#include <fstream>

#include "venues/binance_spot/adapter.hpp"
#include "venues/binance_spot/checks.hpp"
#include "files/yaml_document.hpp"
#include "node/broker/make_binance.hpp"
#include "node/broker/read_binance_key.hpp"
#include "node/broker/read_binance_settings.hpp"
#include "tests/lib/binance_spot/key_file.hpp"
#include "tests/lib/binance_spot/rig.hpp"
#include "tests/lib/binance_spot/server.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
using Verdict = BrokerCheck::Verdict;

namespace {

BinanceSettings settings_of(const std::string& text) {
  return read_binance_settings(YamlSection("binance.yaml", "", yaml_root(text, "binance.yaml")).section("binance"));
}

std::string example() {
  std::ifstream in(TALLY_SOURCE_DIR "/cfg/brokers/binance.yaml");
  return {std::istreambuf_iterator<char>(in), {}};
}

std::string replaced(std::string text, const std::string& what, const std::string& by) {
  REQUIRE(text.find(what) != std::string::npos);
  return text.replace(text.find(what), what.size(), by);
}

std::string refusal_of(const std::filesystem::path& file) {
  try {
    read_binance_key(file);
  } catch (const std::runtime_error& error) {
    return error.what();
  }
  return {};
}

}  // namespace

TEST_CASE("Every documented setting is read, and an unknown key is refused") {
  const BinanceSettings settings = settings_of(example());
  CHECK(settings.currency == "USDT");
  CHECK(settings.rules.recv_window_ms == BinanceRules{}.recv_window_ms);
  CHECK_THROWS_WITH(settings_of(replaced(example(), "selfTrade:", "selftrade:")), ContainsSubstring("selfTrade"));
  CHECK_THROWS_WITH(settings_of(replaced(example(), "recvWindowMs: 5000", "recvWindowMs: 60001")),
                    ContainsSubstring("recvWindowMs"));
  CHECK_THROWS_WITH(settings_of(replaced(example(), "keyFile: binance.key", "keyFile: \"\"")), ContainsSubstring("keyFile"));
}

TEST_CASE("A key file is refused if others can read it, and its content is never printed") {
  const TemporaryDirectory directory;
  const test::KeyFile key(directory.path());
  const auto read = read_binance_key(key.file());
  CHECK(read.name == "testkey1");
  CHECK(key.is_valid_signature("some text", read.sign("some text")));
  CHECK_FALSE(key.is_valid_signature("another text", read.sign("some text")));
  std::filesystem::permissions(key.file(), std::filesystem::perms::group_read, std::filesystem::perm_options::add);
  CHECK_THAT(refusal_of(key.file()), ContainsSubstring("chmod 600"));
  CHECK_THAT(refusal_of(directory.path() / "none"), ContainsSubstring("No such file"));
  const std::string other = (directory.path() / "other").string();
  std::ofstream(other) << "secretsecret\nno key at all\n";
  std::filesystem::permissions(other, std::filesystem::perms::owner_read);
  CHECK_THAT(refusal_of(other), ContainsSubstring("Ed25519") && !ContainsSubstring("secret"));
}

TEST_CASE("The check reports what is missing and how to fix it, and leaves no order behind") {
  const TemporaryDirectory directory;
  const test::KeyFile key(directory.path());
  const test::Authority authority("the tests' authority");
  const std::string ca_file = (directory.path() / "ca.pem").string();
  std::ofstream(ca_file) << authority.certificate();
  test::SpotVenue venue;
  venue.verify = [&](const std::string& payload, const std::string& signature) {
    return key.is_valid_signature(payload, signature);
  };
  venue.inject_faults([](test::VenueFaults& bad) {
    bad.clock_ahead_ms = 90'000;
    bad.fees_in_bnb = true;
  });
  const test::SpotServer server(authority.host("localhost"), venue);
  BinanceSettings settings = test::quick_settings();
  settings.hosts = {"localhost", server.port(), "localhost", server.port(), ca_file};
  ProductDefined product;
  product.product = ProductId("BTC-USDT");
  product.lot = Quantity::parse("0.0001");
  product.tick = Price::parse("0.01");
  BinanceSpot broker(settings, read_binance_key(key.file()), {product});
  std::map<std::string, BrokerCheck> found;
  for (BrokerCheck& one : broker.check()) found[one.what] = one;
  CHECK(found.at("clock").verdict == Verdict::warning);
  CHECK(found.at("key").verdict == Verdict::good);
  CHECK(found.at("account").verdict == Verdict::good);
  CHECK(found.at("rights").verdict == Verdict::warning);  // the key has the withdrawal permission
  CHECK_THAT(found.at("fees").text, ContainsSubstring("BNB"));
  CHECK(found.at("BTC-USDT").verdict == Verdict::good);
  CHECK(found.at("BTC-USDT test order").verdict == Verdict::good);
  CHECK(found.at("account events").verdict == Verdict::good);
  CHECK(venue.orders() == 0);
  venue.inject_faults([](test::VenueFaults& bad) { bad.refuse_key = true; });
  CHECK(broker.check().back().what == "key");
  CHECK(broker.check().back().verdict == Verdict::missing);
}

TEST_CASE("The check fails for a lot or tick that the venue does not accept, and gives the correct value") {
  ProductDefined product;
  product.product = ProductId("BTC-USDT");
  product.lot = Quantity::parse("0.000015");
  product.tick = Price::parse("0.01");
  InstrumentReported instrument;
  instrument.lot = Quantity::parse("0.00001");
  instrument.tick = Price::parse("0.01");
  const auto lot = binance_spot::check_product(product, instrument, "USDT", "USDT");
  CHECK(lot.verdict == Verdict::missing);
  CHECK_THAT(lot.text, ContainsSubstring("0.00001"));
  product.lot = Quantity::parse("0.001");
  CHECK(binance_spot::check_product(product, instrument, "USDT", "USDT").verdict == Verdict::good);
  instrument.trades = false;
  CHECK(binance_spot::check_product(product, instrument, "USDT", "USDT").verdict == Verdict::warning);
  CHECK(binance_spot::check_product(product, instrument, "BTC", "USDT").verdict == Verdict::missing);
}

TEST_CASE("An adapter is created from its section, with the key file's path relative to the configuration") {
  const TemporaryDirectory directory;
  const test::KeyFile key(directory.path());
  const auto create_adapter = [&] {
    return make_binance(YamlSection("binance.yaml", "", yaml_root(example(), "binance.yaml")).section("binance"),
                        directory.path(), test::quick_settings().products, {});
  };
  OrderCommanded order = test::order_of("T1", Side::buy, "0.5", "49000");
  CHECK(create_adapter()->preview(order) ==
        "order.place symbol=BTCUSDT side=BUY type=LIMIT quantity=0.5 newClientOrderId=T1 newOrderRespType=RESULT "
        "selfTradePreventionMode=EXPIRE_TAKER price=49000 timeInForce=GTC");
  CHECK(create_adapter()->place(order) == "NOT_CONNECTED");
  order.time_in_force = TimeInForce::day;
  CHECK_THAT(*create_adapter()->place(order), ContainsSubstring("does not support day orders"));
  std::filesystem::permissions(key.file(), std::filesystem::perms::others_read, std::filesystem::perm_options::add);
  CHECK_THROWS_AS(create_adapter(), ProfileError);
}
