#include "node/core/worker.hpp"

#include <atomic>
#include <future>
#include <thread>

#include "node/core/worker_supervision.hpp"
#include "node/views/supervision_tree.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace std::chrono_literals;

namespace {

WorkerHealth tested_worker() {
  for (const WorkerHealth& worker : worker_statuses())
    if (worker.name == "tested") return worker;
  return {};
}

bool comes_true(const std::function<bool()>& condition) {
  for (int tries = 0; tries < 6'000 && !condition(); ++tries) std::this_thread::sleep_for(5ms);
  return condition();
}

bool reaches_state(const std::string& state) {
  return comes_true([&] { return tested_worker().state == state; });
}

}  // namespace

TEST_CASE("A worker runs its tasks in order, and restarts after one that throws") {
  std::string seen;
  std::promise<void> done;
  Worker worker;
  worker.post([&] { seen += "first "; });
  worker.post([] { throw std::runtime_error("broken"); });
  worker.post([&] { seen += "last"; });
  worker.post([&] { done.set_value(); });
  worker.start({.name = "tested", .restart = [&] { seen += "restart "; }});
  done.get_future().wait();
  CHECK(seen == "first restart last");
  CHECK(tested_worker().restarts == 1);
  CHECK_FALSE(problem_of_worker(tested_worker()));
}

TEST_CASE("A worker steps when it is woken or its timer is due, and never after its stop") {
  std::atomic<int> steps{0};
  Worker worker({.name = "tested", .step = [&] { ++steps; }});
  REQUIRE(comes_true([&] { return steps == 1; }));
  REQUIRE(worker.flush(30s));
  CHECK(steps == 2);
  worker.wake_after(1ms);
  worker.wake_after(1h);
  REQUIRE(comes_true([&] { return steps == 3; }));
  worker.stop();
  worker.waker()();
  CHECK_FALSE(worker.flush(30s));
  CHECK(steps == 3);
  CHECK(tested_worker().name.empty());

  const Worker periodic({.name = "tested", .step = [&] { ++steps; }, .interval = 1ms});
  CHECK(comes_true([&] { return steps > 10; }));
}

TEST_CASE("Repeated failure of a worker is a problem until it recovers") {
  std::atomic<bool> broken{true};
  const auto step = [&] {
    if (broken) throw std::runtime_error("no disk");
  };
  const Worker worker({.name = "tested", .step = step, .consequence = "fees wait", .critical = true});
  REQUIRE(reaches_state("failing"));
  const HealthProblem problem = problem_of_worker(tested_worker()).value();
  CHECK(problem.code == "WORKER_FAILING");
  CHECK(problem.is_critical());
  CHECK(problem.text == "The worker tested has failed repeatedly, so fees wait: no disk");
  broken = false;
  CHECK(reaches_state("running"));
}

TEST_CASE("A worker that fails on every request is failing, although it idles in between") {
  std::atomic<bool> requested{false};
  Worker worker({.name = "tested", .step = [&] {
                   if (requested.exchange(false)) throw std::runtime_error("bad request");
                 }});
  for (std::uint64_t count = 1; count <= 5; ++count) {
    REQUIRE(reaches_state("running"));
    requested = true;
    worker.wake();
    REQUIRE(comes_true([&] { return tested_worker().restarts == count; }));
  }
  CHECK(tested_worker().state == "failing");
}

TEST_CASE("A silent worker is a problem, and holds up neither a caller nor another worker") {
  Worker worker;
  std::promise<void> release;
  worker.start({.name = "tested", .step = [released = release.get_future().share()] { released.wait(); }, .silence_limit = 1ms});
  REQUIRE(reaches_state("silent"));
  CHECK(problem_of_worker(tested_worker()).value().code == "WORKER_SILENT");
  CHECK_FALSE(worker.flush(1h));
  CHECK(Worker({.name = "other"}).flush(30s));
  release.set_value();
  CHECK(reaches_state("running"));
}

TEST_CASE("The last worker can stop on another thread than the one that started it") {
  for (int round = 0; round < 20; ++round) {
    Worker worker({.name = "tested"});
    std::thread([&] { worker.stop(); }).join();
    CHECK(tested_worker().name.empty());
  }
}

TEST_CASE("The tree shows the worker of a paused strategy as paused") {
  NodeHealth health{"a", "", {{"a", true, true}}, {{"main", "a"}}};
  health.accounts[0].hosted.strategies = {{"py", "paused"}, {"py2", "running"}};
  health.workers = {{"a", "", "main", "strategy/py", "running"}, {"a", "", "main", "strategy/py2", "running"}};
  const std::vector<SupervisionRow> tree = supervision_tree(health, "main", {});
  REQUIRE(tree.size() == 5);
  CHECK(tree[3].state == "paused");
  CHECK(tree[4].state == "running");
}
