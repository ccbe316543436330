#include "node/strategies/signal_gathering.hpp"

#include <thread>

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// Two workers trade P, and a third, which never evaluates a bar, trades Q.
struct GatheredWorkers {
  const ProductId p{"P"};
  std::string recorded;
  SignalGathering gathering{[this](ProductId, bool are_complete) { recorded += are_complete ? "]" : "["; }};

  GatheredWorkers() {
    for (const ProductId product : {p, p, ProductId("Q")}) gathering.add_worker({product});
    evaluate(1, 1);
  }
  void evaluate(std::size_t worker, Offset offset) { std::ignore = gathering.begin_sending(worker, offset, false, {}); }
  std::shared_ptr<void> signal(std::size_t worker, Offset offset) {
    return gathering.begin_sending(worker, offset, false, {{p, SignalSourceId("s" + std::to_string(worker))}});
  }
  std::chrono::nanoseconds delay_of_signal(Offset offset) {
    const auto began = std::chrono::steady_clock::now();
    signal(0, offset);
    return std::chrono::steady_clock::now() - began;
  }
};

}  // namespace

TEST_CASE_METHOD(GatheredWorkers, "A slower strategy's signal of the same close is netted with the first") {
  std::shared_ptr<void> slower;
  std::jthread other([&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    slower = signal(1, 2);
  });
  signal(0, 2);
  other.join();
  CHECK(recorded == "[");
  slower.reset();
  CHECK(recorded == "[]");
}

TEST_CASE_METHOD(GatheredWorkers, "A lone signal is not held, and a hung strategy delays it only once") {
  evaluate(1, 2);
  CHECK(delay_of_signal(2) < std::chrono::milliseconds(400));
  CHECK(delay_of_signal(3) < std::chrono::seconds(2));
  CHECK(delay_of_signal(4) < std::chrono::milliseconds(400));
  std::this_thread::sleep_for(std::chrono::milliseconds(510));
  evaluate(1, 4);  // it works, but is too slow to wait for
  CHECK(delay_of_signal(5) < std::chrono::milliseconds(400));
  CHECK(recorded.empty());
}
