#include "node/broker/read_fix_settings.hpp"

#include <fstream>

#include "venues/fix/engine/fix_text.hpp"
#include "venues/fix/fix_adapter.hpp"
#include "venues/fix/fix_values.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

YAML::Node example() { return YAML::LoadFile(std::string(TALLY_SOURCE_DIR) + "/cfg/brokers/fix.yaml")["fix"]; }
FixSettings read(const YAML::Node& node) { return read_fix_settings(YamlSection("fix.yaml", "fix", node), "/etc/tally"); }

std::string complaint_about(const std::function<void(YAML::Node&)>& change) {
  YAML::Node node = example();
  change(node);
  try {
    read(node);
  } catch (const ProfileError& error) {
    return error.what();
  }
  return "none";
}

}  // namespace

TEST_CASE("The example of a FIX broker's settings is read") {
  const FixSettings settings = read(example());
  CHECK(settings.orders.port == 9443);
  CHECK_FALSE(settings.drop_copy);
  CHECK(settings.order_fields == std::vector<std::string>{"21=1"});
  REQUIRE(settings.products.size() == 1);
  YAML::Node two = example();
  two["dropCopy"] = YAML::Clone(two["orders"]);
  two["dropCopy"]["target"] = "COPY";
  two["dropCopy"]["passwordFile"] = "copy.secret";
  CHECK(read(two).drop_copy->password_file == "/etc/tally/copy.secret");
}

TEST_CASE("An invalid setting is refused, and the error names its key") {
  CHECK(complaint_about([](YAML::Node& fix) { fix["orders"]["endTime"] = "22:05:00"; }).find("endTime") != std::string::npos);
  CHECK(complaint_about([](YAML::Node& fix) { fix["orders"]["startTime"] = "9 am"; }).find("startTime") != std::string::npos);
  CHECK(complaint_about([](YAML::Node& fix) { fix["orders"]["port"] = 0; }).find("port") != std::string::npos);
  CHECK(complaint_about([](YAML::Node& fix) { fix["orderFields"][0] = "21:1"; }).find("orderFields") != std::string::npos);
  CHECK(complaint_about([](YAML::Node& fix) { fix["dropCopy"] = YAML::Clone(fix["orders"]); }).find("dropCopy") !=
        std::string::npos);
  CHECK(complaint_about([](YAML::Node& fix) { fix["tradecapture"] = true; }).find("tradecapture") != std::string::npos);
  const TemporaryDirectory directory;
  CHECK_THROWS_AS(FixAdapter(read(example()), {{ProductId("QQQ"), "QQQ"}}, directory.path()), NameError);
}

TEST_CASE("A password file that others can read is refused, and no password is stored with the messages") {
  const TemporaryDirectory directory;
  const std::filesystem::path secret = directory.path() / "secret";
  std::ofstream(secret) << "hunter2\n";
  FixLineSettings line;
  line.password_file = secret.string();
  std::filesystem::permissions(secret, std::filesystem::perms::owner_read | std::filesystem::perms::others_read);
  CHECK_THROWS(fix_terms(line, directory.path() / "orders"));
  std::filesystem::permissions(secret, std::filesystem::perms::owner_read);
  CHECK(fix_terms(line, directory.path() / "orders").password == "hunter2");
  const std::string logon =
      "8=FIX.4.4\x01"
      "9=20\x01"
      "35=A\x01"
      "554=hunter2\x01"
      "10=000\x01";
  CHECK(without_password(logon).find("hunter2") == std::string::npos);
  CHECK(without_password(logon).size() == logon.size());
}

TEST_CASE("FIX values are converted exactly, or refused") {
  CHECK(fix_time(read_fix_time("20261223-21:05:00.125")) == "20261223-21:05:00.125");
  CHECK(read_fix_time("19700102-00:00:01").ns == ns_per_day + ns_per_s);
  CHECK(read_fix_time("19700101-00:00:00.000000001").ns == 1);
  CHECK_THROWS_AS(read_fix_time("20261323-21:05:00"), NameError);
  CHECK_THROWS_AS(read_fix_time("yesterday"), NameError);
  CHECK(read_fix_decimal<Price>("101.5000000000000") == Price::parse("101.5"));
  CHECK(read_fix_decimal<Price>("100") == Price::whole(100));
  CHECK(read_fix_decimal<Quantity>(".5") == Quantity::parse("0.5"));
  CHECK(read_fix_decimal<Money>(".00") == Money{});
  CHECK(read_fix_decimal<Money>("-.250") == Money::parse("-0.25"));
  CHECK_THROWS_AS(read_fix_decimal<Price>("1e3"), DecimalError);
  CHECK(fix_id<ExecutionId>("E1").text() == "E1");
  const std::string longer(60, 'x');
  CHECK(fix_id<ExecutionId>(longer + "1") != fix_id<ExecutionId>(longer + "2"));
  CHECK(fix_id<ExecutionId>("two words") != fix_id<ExecutionId>("two_words"));
}
