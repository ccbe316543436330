// Backtests, drills and checks as the console runs them: with the real program, in real processes.
#include <signal.h>
#include <sys/stat.h>

#include <chrono>
#include <fstream>
#include <functional>
#include <sstream>
#include <thread>

#include "app/gateway/runs/runs.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

const char* const quick = R"(backtest: quick
timeframe: 1m
strategies:
  - file: strategies/crossing.yaml
    bind: {main: BTC-USD}
bars:
  - product: BTC-USD
    BARS
investors:
  - {investor: ann, deposit: 100000}
subscriptions:
  - {subscription: ann-btc, investor: ann, source: crossing, product: BTC-USD, capital: 60000, riskFraction: 0.002, leverageMax: 1,
     lossMax: none, notionalMax: none, stopRequired: true, active: true}
)";

RunAsked backtest(const std::string& bars = "generate: {count: 3000}") {
  std::string config = quick;
  config.replace(config.find("BARS"), 4, bars);
  return {"backtest", config, {}, {}, {}, {}};
}
// A backtest that outlasts any test. It stops quickly, because it writes only trades.
RunAsked endless() { return backtest("generate: {count: 5000000}\nmode: matches-only"); }

class Console {
 public:
  Console() : runs_(std::make_unique<Runs>(data(), settings())) {}

  DataDirectory data() const { return {directory_.path() / "data"}; }
  fs::path files() const { return directory_.path() / "prices"; }
  fs::path folder(const std::string& id) const { return data().path / "console/runs" / id; }
  Runs* operator->() { return runs_.get(); }
  void shut_down() { runs_.reset(); }
  void start_up() { runs_ = std::make_unique<Runs>(data(), settings()); }

  Run start(const RunAsked& run_request) { return runs_->start(run_request, "ada", ""); }
  RunDetail until(const std::string& id, const std::function<bool(const Run&)>& there) {
    for (const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(90); std::chrono::steady_clock::now() < end;) {
      RunDetail detail = runs_->detail(id);
      if (there(detail.run)) return detail;
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    FAIL("run " << id << " does not come so far: " << runs_->detail(id).run.outcome);
    return {};
  }
  RunDetail wait_until_ended(const std::string& id) {
    return until(id, [](const Run& run) { return run.state != RunState::waiting && run.state != RunState::running; });
  }
  RunDetail wait_until_running(const std::string& id) {
    return until(id, [](const Run& run) { return run.state == RunState::running; });
  }

 private:
  RunSettings settings() const {
    fs::create_directories(files());
    return {TALLY_BINARY_DIR "/tally", {files()}};
  }

  TemporaryDirectory directory_;
  std::unique_ptr<Runs> runs_;
};

// Counts the processes whose command line contains `folder`.
std::size_t processes_of(const fs::path& folder) {
  std::size_t count = 0;
  for (const auto& entry : fs::directory_iterator("/proc")) {
    std::ifstream in(entry.path() / "cmdline", std::ios::binary);
    std::ostringstream command_line;
    command_line << in.rdbuf();  // does not throw if the process ends between opening and reading
    count += command_line.str().find(folder.string()) != std::string::npos;
  }
  return count;
}

}  // namespace

TEST_CASE("A backtest runs in the background and produces statistics and a report in a private folder") {
  Console console;
  const RunDetail ended = console.wait_until_ended(console.start(backtest()).id);
  CAPTURE(ended.run.outcome);
  CHECK(ended.run.state == RunState::done);
  CHECK(ended.run.title == "quick");
  REQUIRE(ended.run.figures.size() == 4);
  CHECK(ended.run.figures.front().name == "total_return");
  REQUIRE(ended.result);
  CHECK(ended.result->at("happened").at("bars").as_int64() == 3000);
  CHECK(console->content(ended.run.id, "report.html").starts_with("<!doctype html>"));
  struct stat rights {};
  REQUIRE(::stat(console.folder(ended.run.id).c_str(), &rights) == 0);
  CHECK((rights.st_mode & 0777) == 0700);
  console->remove(ended.run.id);
  CHECK_FALSE(fs::exists(console.folder(ended.run.id)));
  CHECK_THROWS_AS(console->detail(ended.run.id), NotFound);
}

TEST_CASE("An invalid run request is refused before it starts, with a hint for correcting it") {
  Console console;
  const auto refusal = [&](const RunAsked& run_request) {
    try {
      console.start(run_request);
      return std::string("it was taken");
    } catch (const Failure& why) {
      return std::string(why.what());
    }
  };
  CHECK(refusal({"shell", {}, {}, {}, {}, {}}) == "$.kind: must be backtest, drill, replay or journal");
  CHECK(refusal({"backtest", {}, {}, {}, {}, {}}).starts_with("$.config: a backtest requires its configuration"));
  CHECK(refusal({"backtest", "a: [", {}, {}, {}, {}}).starts_with("$.config: line:1:"));
  CHECK(refusal({"backtest", "timeframe: 1m", {}, {}, {}, {}}).find("backtest") != std::string::npos);
  CHECK(refusal({"backtest", std::string(config_bytes_max + 1, '#'), {}, {}, {}, {}}) == "$.config: must not exceed 256 KiB");
  CHECK(refusal({"drill", {}, "--help", {}, {}, {}}) == "drill '--help' not found. Run tally drill list to see the drills");
  CHECK(refusal({"drill", {}, "leader-cut-off", 1, {}, {}}) == "$.nodes: leader-cut-off needs 3 to 9 nodes");
  CHECK(refusal({"drill", {}, "machine-sleeps", {}, {}, {}}).starts_with("drill machine-sleeps cannot run on this machine"));
  CHECK(refusal({"journal", {}, "leader-killed", {}, {}, {}}) == "$.drill: does not apply to a run of kind journal");
  CHECK(console->all().empty());
}

TEST_CASE("A run's configuration can read only the allowed files") {
  Console console;
  const fs::path secret = console.data().path / "secret.csv";
  std::string prices = "time,open,high,low,close,volume\n";
  for (int minute = 0; minute < 60; ++minute) {
    const std::string at = std::to_string(minute);
    prices += "2024-01-02T10:" + std::string(at.size() < 2 ? "0" : "") + at + ":00Z,100,101,99,100,5\n";
  }
  std::ofstream(secret) << prices;
  std::ofstream(console.files() / "btc.csv") << prices;
  fs::create_symlink(secret, console.files() / "link.csv");
  fs::create_symlink(console.data().path, console.files() / "folder");
  const auto outcome = [&](const std::string& file) {
    return console.wait_until_ended(console.start(backtest("file: " + file)).id).run;
  };
  const Run allowed = outcome("btc.csv");
  CAPTURE(allowed.outcome);
  CHECK(allowed.state == RunState::done);
  for (const std::string& file : {secret.string(), std::string("../data/secret.csv"), std::string("link.csv"),
                                  std::string("folder/secret.csv"), std::string("/etc/passwd"), std::string(".")}) {
    CAPTURE(file);
    const Run refused = outcome(file);
    CHECK(refused.state == RunState::failed);
    CHECK(refused.outcome.find("cannot find file '" + file + "' in ") != std::string::npos);
  }
  const auto choices = console->choices();
  REQUIRE(choices.data_files.size() == 1);
  CHECK(choices.data_files.front().name == "btc.csv");
}

TEST_CASE("Every example that the console offers runs unchanged") {
  Console console;
  const RunChoices choices = console->choices();
  REQUIRE(choices.configs.size() >= 2);
  CHECK(choices.configs.front().name == "crossing");
  CHECK(choices.drills.size() > 30);
  for (const ConfigOffered& config : choices.configs) {
    const Run run = console.wait_until_ended(console.start({"backtest", config.text, {}, {}, {}, {}}).id).run;
    CAPTURE(config.name, run.outcome);
    CHECK(run.state == RunState::done);
  }
}

TEST_CASE("Runs execute one at a time, and a request beyond the queue's limit gets a retry error") {
  Console console;
  const std::string first = console.start(endless()).id;
  console.wait_until_running(first);
  std::vector<std::string> waiting;
  for (std::size_t n = 0; n < Runs::waiting_max; ++n) waiting.push_back(console.start(backtest()).id);
  CHECK_THROWS_AS(console.start(backtest()), TryAgain);
  for (const std::string& id : waiting) CHECK(console->detail(id).run.state == RunState::waiting);
  console->stop(waiting.back());
  CHECK(console->detail(waiting.back()).run.state == RunState::stopped);
  CHECK_NOTHROW(console.start(backtest()));
  for (std::size_t n = 1; n < waiting.size(); ++n) console->remove(waiting[n]);
  console->stop(first);
  CHECK(console.wait_until_ended(first).run.state == RunState::stopped);
  CHECK(console.wait_until_ended(waiting.front()).run.state == RunState::done);
}

TEST_CASE("A drill that is stopped leaves none of its processes") {
  Console console;
  const std::string id = console.start({"drill", {}, "leader-killed", 1, {}, {}}).id;
  const fs::path folder = console.folder(id);
  console.until(id, [&](const Run&) { return processes_of(folder) >= 3; });  // the drill, a venue, a node
  console->stop(id);
  CHECK(console.wait_until_ended(id).run.state == RunState::stopped);
  for (int round = 0; processes_of(folder) > 0 && round < 6'000; ++round)
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  CHECK(processes_of(folder) == 0);
}

TEST_CASE("When the console ends, its active run is terminated and lost, and the next console starts the queued runs") {
  Console console;
  const std::string runs = console.start(endless()).id, waits = console.start(backtest()).id;
  console.wait_until_running(runs);
  const std::string as_it_ran = read_file(console.folder(runs) / "run.json");
  console.shut_down();
  CHECK(processes_of(console.folder(runs)) == 0);
  std::ofstream(console.folder(runs) / "run.json") << as_it_ran;  // the state that a killed console leaves behind
  console.start_up();
  CHECK(console->detail(runs).run.state == RunState::lost);
  CHECK(console.wait_until_ended(waits).run.state == RunState::done);
}

TEST_CASE("A request that is retried with the same idempotency key returns the same run") {
  Console console;
  const Run once = console->start(backtest(), "ada", "key-1");
  CHECK(console->start(backtest(), "ada", "key-1").id == once.id);
  CHECK(console->start(backtest(), "eve", "key-1").id != once.id);
  CHECK_THROWS_AS(console->start(endless(), "ada", "key-1"), Denied);
}

TEST_CASE("A second console of the same node leaves the runs to the first") {
  Console console;
  Runs second(console.data(), {TALLY_BINARY_DIR "/tally", {}});
  CHECK_THROWS_AS(second.all(), Refused);
  CHECK(console->all().empty());
}

TEST_CASE("A run's progress comes from its last progress line, and progress lines are omitted from its output") {
  const std::string run_output = "reading\n  3 %  30 of 1000 bars\n 41 %  410 of 1000 bars\n100 % sure of nothing\n";
  CHECK(last_progress_percent(run_output) == 41);
  CHECK(lines_in(run_output, 9) == std::vector<std::string>{"reading", "100 % sure of nothing"});
  CHECK(lines_in(run_output, 1) == std::vector<std::string>{"100 % sure of nothing"});
  CHECK_FALSE(last_progress_percent("no number"));
}

TEST_CASE("A run's exit code and result are summarized in a sentence") {
  const auto summarize_end = [](RunKind kind, const FinishedRunProcess& end) { return outcome_of(kind, end); };
  CHECK(summarize_end(RunKind::replay, {0, false, R"([{"decisions":5},{"decisions":7}])", ""}).sentence ==
        "12 replayed decisions match the journal");
  const RunOutcome differs =
      summarize_end(RunKind::replay, {6, false, R"([{"decisions":5}])", "tally: demo differs at offset 3\n"});
  CHECK(differs.state == RunState::found);
  CHECK(differs.sentence == "demo differs at offset 3");
  const RunOutcome broke = summarize_end(
      RunKind::drill, {6, false, R"({"verdicts":[{"finding":"broken","claim":"no command is lost"},{"finding":"held"}]})", ""});
  CHECK(broke.state == RunState::found);
  CHECK(broke.sentence == "Safety checks that failed: no command is lost");
  CHECK(summarize_end(RunKind::drill, {0, false, R"({"skipped":"the fault did not strike","verdicts":[]})", ""}).state ==
        RunState::failed);
  CHECK(summarize_end(RunKind::backtest, {-9, false, "", ""}).sentence.find("signal 9") != std::string::npos);
  CHECK(summarize_end(RunKind::backtest, {-9, true, "", ""}).state == RunState::stopped);
  CHECK(summarize_end(RunKind::backtest, {2, false, "", "tally: line 3: no such product\n"}).sentence ==
        "line 3: no such product");
}
