// The profile that `tally broker go-live` derives from a paper account's.
#include "files/yaml_document.hpp"
#include "node/broker/live_profile.hpp"
#include "node/config/profile.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"

using namespace tally;

TEST_CASE("A live profile differs from the paper one only in its account, clock, venue and directory") {
  const std::string paper = yaml_text_of(TALLY_SOURCE_DIR "/cfg/default.yaml");
  BrokerConfig broker = read_broker_config(TALLY_SOURCE_DIR "/cfg/brokers/fix.yaml");
  broker.account = AccountId("fund");
  const std::string text = live_profile_text(paper, "paper.yaml", broker, "live: data");
  const Profile live = read_profile_text(text, "live.yaml");
  CHECK(live.account.account == broker.account);
  CHECK(live.clock == ClockChoice::live);
  CHECK(live.venue.venue == broker.venue);
  CHECK(live.venue_reach.address == broker.listen);
  CHECK(live.storage.data_directory == "live: data");
  CHECK(text.find("# fraction of peak equity") != std::string::npos);
  CHECK(std::ranges::count(text, '\n') == std::ranges::count(paper, '\n') + 1);

  SECTION("An existing address is replaced") {
    broker.listen = "127.0.0.1:1";
    CHECK(read_profile_text(live_profile_text(text, "live.yaml", broker, "d"), "again.yaml").venue_reach.address ==
          "127.0.0.1:1");
  }
}
