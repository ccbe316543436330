// Tests of tallyd as a system service: a missing data disk, a closed log pipe, and commands that arrive during startup.
#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <boost/json.hpp>
#include <chrono>
#include <thread>

#include "messages/json.hpp"
#include "node/core/control/control_client.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
using namespace std::chrono_literals;
namespace json = boost::json;

namespace {

const std::string profile = " --profile " TALLY_SOURCE_DIR "/cfg/default.yaml";

class Daemon {
 public:
  // `log` is the file descriptor for the daemon's standard error.
  Daemon(std::filesystem::path data, int log) : data_(std::move(data)) {
    pid_ = ::fork();
    if (pid_ == 0) {
      ::dup2(log, STDERR_FILENO);
      ::execl(TALLY_BINARY_DIR "/tallyd", "tallyd", "--data", data_.c_str(), "--profile", TALLY_SOURCE_DIR "/cfg/default.yaml",
              nullptr);
      ::_exit(127);
    }
  }
  ~Daemon() { end(SIGKILL); }

  // Waits for the control socket. Returns false if the daemon has exited, or after 30 seconds.
  bool wait_until_ready() const {
    for (const auto until = std::chrono::steady_clock::now() + 30s; std::chrono::steady_clock::now() < until;) {
      if (ControlClient::connect(data_ / "node.sock")) return true;
      if (::waitpid(pid_, nullptr, WNOHANG) != 0) return false;
      std::this_thread::sleep_for(20ms);
    }
    return false;
  }
  int end(int signal) {
    if (pid_ <= 0) return 0;
    ::kill(pid_, signal);
    int status = 0;
    ::waitpid(pid_, &status, 0);
    pid_ = -1;
    return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
  }

 private:
  std::filesystem::path data_;
  pid_t pid_ = -1;
};

struct Null {
  ~Null() { ::close(fd); }
  const int fd = ::open("/dev/null", O_WRONLY | O_CLOEXEC);
};

}  // namespace

TEST_CASE("With --existing, a node does not create a new journal") {
  TemporaryDirectory directory;
  std::filesystem::create_directory(directory.path() / "data");  // where the disk would be mounted
  const Ended refused = run_command(
      TALLY_BINARY_DIR "/tallyd --existing --data " + (directory.path() / "data").string() + profile, directory.path());
  CHECK(refused.code == 5);
  CHECK(refused.err.find("Check that its disk is mounted") != std::string::npos);
  CHECK(std::filesystem::is_empty(directory.path() / "data"));
}

TEST_CASE("A node survives when the reader of its log closes the pipe") {
  TemporaryDirectory directory;
  int ends[2];
  REQUIRE(::pipe(ends) == 0);
  Daemon node(directory.path() / "data", ends[1]);
  ::close(ends[1]);
  ::close(ends[0]);  // from now on, each log line raises SIGPIPE
  REQUIRE(node.wait_until_ready());
  CHECK(node.end(SIGTERM) == 0);
}

TEST_CASE("A killed node restarts under a continuous stream of commands") {
  TemporaryDirectory directory;
  const std::filesystem::path data = directory.path() / "data";
  const Null null;
  const std::string command =
      TALLY_BINARY_DIR "/tally investor deposit ann 1 --data " + data.string() + profile + " > /dev/null 2> /dev/null";
  REQUIRE(std::system(command.c_str()) == 0);
  std::atomic<bool> is_finished = false;
  std::vector<std::thread> people;
  for (int n = 0; n < 3; ++n)
    people.emplace_back([&] {
      while (!is_finished) std::system(command.c_str());
    });
  for (int round = 0; round < 2; ++round) {
    std::this_thread::sleep_for(500ms);
    Daemon node(data, null.fd);
    std::this_thread::sleep_for(100ms);
    CHECK(node.wait_until_ready());
  }
  is_finished = true;
  for (std::thread& person : people) person.join();
}

TEST_CASE("A long response reaches the client in full") {
  TemporaryDirectory directory;
  const std::filesystem::path data = directory.path() / "data";
  const Null null;
  Daemon node(data, null.fd);
  REQUIRE(node.wait_until_ready());
  auto client = ControlClient::connect(data / "node.sock");
  const auto submit = [&](const Message& message) {
    return client->ask({{"op", "submit"}, {"producer", "test"}, {"message", to_json(message)}});
  };
  DepositFunds deposit;
  deposit.key = IdempotencyKey("d");
  deposit.investor = InvestorId("ann");
  deposit.amount = Money::whole(1'000'000);
  submit(deposit);
  constexpr int subscriptions = 600;
  for (int n = 0; n < subscriptions; ++n) {
    AddSubscription add;
    add.key = IdempotencyKey("s" + std::to_string(n));
    add.subscription = SubscriptionId("s" + std::to_string(n));
    add.investor = deposit.investor;
    add.source = SignalSourceId("x");
    add.product = ProductId("BTC-USD");
    add.capital = Money::whole(1'000);
    add.terms.risk_fraction = Ratio::parse("0.02");
    add.terms.leverage_max = Ratio::whole(1);
    submit(add);
  }
  const Ended sent = run_command(TALLY_BINARY_DIR
                                     "/tally signal send --source x --product BTC-USD --direction flat --key f --json "
                                     "--data " +
                                     data.string(),
                                 directory.path());
  REQUIRE(sent.code == 0);
  std::size_t received_count = 0;
  const json::value answer = sent.parsed();
  for (const json::value& entry : answer.at("entries").as_array()) received_count += entry.at("events").as_array().size();
  CHECK(received_count > subscriptions);
}
