// Tests a failover while a model filters a strategy's entries, with three nodes as real processes.
#include <boost/json.hpp>

#include "strategy/advice/adviser.hpp"
#include "node/core/child_process.hpp"
#include "app/free_address.hpp"
#include "files/bars/bar_generator.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/lib/advice/small_model.hpp"
#include "tests/support/ended.hpp"
#include "tests/node/strategy_runner/alone.hpp"
#include "tests/node/venue_process/venue_at_home.hpp"

using namespace tally;
namespace json = boost::json;

namespace {

constexpr const char* rules = R"(strategy: crossing
universe: [main]
timeframes: {anchor: 1m}
rules:
  main:
    long: crosses_above(ema(close, 3), ema(close, 8))
    short: crosses_below(ema(close, 3), ema(close, 8))
damper: {model: calm, least: 0.5}
)";

// The model's predictions and the strategy's intents. Each line has a time and a confidence or direction.
struct AdvisedOutput {
  std::vector<std::string> advice, intents;
};

std::string line(std::int64_t closed_at, const std::string& what) { return std::to_string(closed_at) + ' ' + what; }

// The reference output of a run without a failover.
AdvisedOutput output_without_failover(const std::vector<BarObserved>& bars, const std::string& file) {
  AdvisedOutput output;
  const auto book = std::make_shared<strategy::AdviceBook>();
  advice::Adviser adviser(test::SmallModel{}.model());
  std::optional<Ratio> last;
  for (const BarObserved& bar : bars) {
    const auto confidence = adviser.take(bar.closed_at.ns, strategy::anchor_bar_of(bar, 0).bar, false);
    if (confidence == last) continue;
    last = confidence;
    output.advice.push_back(line(bar.closed_at.ns, confidence->text()));
    book->write("calm", ProductId("BTC-USD"), {bar.closed_at.ns, confidence, true, true, {}});
  }
  for (const StrategyIntent& intent : alone(bars, file, book))
    output.intents.push_back(line(intent.anchor_closed_at.ns, std::to_string(intent.direction.value)));
  return output;
}

class Cluster {
 public:
  Cluster() : venue_(venue_test_profile()) {
    write_file_atomically(file(), rules);
    std::string profile = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
    const std::string venue = "venue: paper";
    profile.replace(profile.find(venue), venue.size(), venue + "\n  address: " + venue_.server.address());
    write_file_atomically(at_ / "profile.yaml", profile + "\nstrategies:\n  - {file: " + file() + ", bind: {main: BTC-USD}}\n");
    const std::string first = free_address();
    tally("cluster init --data a --name a --profile profile.yaml --listen " + first);
    for (const char* name : {"b", "c"})
      tally(std::string("cluster join --data ") + name + " --name " + name + " --via " + first + " --listen " + free_address());
    for (const char* name : {"a", "b", "c"})
      nodes_[name] = std::make_unique<ChildProcess>(
          std::vector<std::string>{"/usr/bin/env", "--chdir=" + at_.string(), TALLY_BINARY_DIR "/tallyd", "--data", name},
          at_ / (std::string(name) + ".log"));
    REQUIRE(eventually([&] { return voters() == nodes_.size(); }));
  }

  std::string file() const { return (at_ / "crossing.yaml").string(); }
  std::filesystem::path models() const { return at_ / "models"; }
  void show(std::span<const BarObserved> bars) {
    for (const BarObserved& bar : bars) venue_.show({&bar, 1});
  }
  Ended run_tally_command(const std::string& command) const {
    return run_command("cd " + at_.string() + " && " TALLY_BINARY_DIR "/tally " + command, directory_.path());
  }
  void tally(const std::string& command) const {
    const Ended ended = run_tally_command(command);
    CAPTURE(command, ended.err);
    REQUIRE(ended.code == 0);
  }

  std::string leader() const {
    const Ended ended = run_tally_command("cluster account list --json --data " + nodes_.begin()->first);
    if (ended.code != 0) return {};
    const json::value accounts = ended.parsed();
    const json::value* const name = accounts.at(0).as_object().if_contains("leader");
    return name ? std::string(name->as_string()) : std::string();
  }
  void kill(const std::string& name) {
    CHECK(nodes_.at(name)->kill() == "signal 9");
    nodes_.erase(name);
  }
  void stop() {
    for (auto& [name, node] : nodes_) CHECK(node->stop(20'000) == "exit 0");
  }
  std::vector<std::string> surviving_nodes() const {
    std::vector<std::string> names;
    for (const auto& [name, node] : nodes_) names.push_back(name);
    return names;
  }
  bool has_evaluated(const BarObserved& bar) const {
    const Ended ended = run_tally_command("strategy list --json --data " + nodes_.begin()->first);
    const json::value strategies = ended.code == 0 ? ended.parsed() : json::array();  // a new leader has none for a moment
    return !strategies.as_array().empty() && strategies.at(0).at("moment").to_number<std::int64_t>() >= bar.closed_at.ns;
  }
  AdvisedOutput recorded_output(const std::string& name) const {
    AdvisedOutput output;
    for (const json::object& row :
         run_tally_command("topic read ml.advice,strategy.intent --json --data " + name).parsed_lines()) {
      const json::object& body = row.at("body").as_object();
      const std::string_view message = body.at("message").as_string();
      if (message != "AdviceGiven" && message != "StrategyIntent") continue;
      const auto closed_at = body.at("anchor_closed_at").to_number<std::int64_t>();
      if (message == "AdviceGiven")
        output.advice.push_back(line(closed_at, std::string(body.at("confidence").as_string())));
      else
        output.intents.push_back(line(closed_at, std::to_string(body.at("direction").to_number<int>())));
    }
    return output;
  }

 private:
  std::size_t voters() const {
    const Ended ended = run_tally_command("cluster status --json --data a");
    if (ended.code != 0) return 0;
    const json::value status = ended.parsed();
    for (const json::value& group : status.at("groups").as_array())
      if (group.at("shard").as_string() == "demo")
        return static_cast<std::size_t>(std::ranges::count_if(
            group.at("members").as_array(), [](const json::value& member) { return member.at("duty").as_string() == "voter"; }));
    return 0;
  }

  TemporaryDirectory directory_;
  const std::filesystem::path at_ = directory_.path();
  VenueAtHome venue_;
  std::map<std::string, std::unique_ptr<ChildProcess>> nodes_;
};

}  // namespace

TEST_CASE("After the leader is killed, the new leader continues the model's advice unchanged, and the journal replays") {
  const std::vector<BarObserved> bars = job::generate_bars(job::product_of("BTC-USD"), 7, 600).bars;
  Cluster cluster;
  const ModelHash hash = test::SmallModel{}.store_in_directory(cluster.models());
  const std::string adopt = "model adopt calm=" + std::string(hash.text().substr(0, 8)) + " --live --key once --data b";
  REQUIRE(eventually([&] { return cluster.run_tally_command(adopt).code == 0; }));
  cluster.show(std::span(bars).first(300));
  const std::string old_leader = cluster.leader();
  REQUIRE_FALSE(old_leader.empty());
  std::filesystem::remove_all(cluster.models());  // the next leader has the model from the journal
  cluster.kill(old_leader);
  cluster.show(std::span(bars).subspan(300));
  REQUIRE(eventually([&] { return cluster.has_evaluated(bars.back()); }));
  CHECK(cluster.leader() != old_leader);

  const AdvisedOutput expected = output_without_failover(bars, cluster.file());
  REQUIRE(expected.advice.size() > 100);
  REQUIRE(expected.intents.size() > 30);
  // The leader evaluates a bar before the records of that bar are committed, and a follower learns of a commit later still. A
  // stopped node reads only what it knew to be committed, so wait for each node first.
  for (const std::string& name : cluster.surviving_nodes())
    REQUIRE(eventually([&] {
      const AdvisedOutput output = cluster.recorded_output(name);
      return output.advice.size() >= expected.advice.size() && output.intents.size() >= expected.intents.size();
    }));
  cluster.stop();

  for (const std::string& name : cluster.surviving_nodes()) {
    CAPTURE(name);
    const AdvisedOutput output = cluster.recorded_output(name);
    CHECK(output.advice == expected.advice);
    CHECK(output.intents == expected.intents);
    CHECK(cluster.run_tally_command("replay --verify --data " + name).code == 0);
  }
}
