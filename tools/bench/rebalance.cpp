// Benchmark of the CPU time of a rebalance, relative to that of ordinary signals for the same subscriptions. Each of 10,000
// investors follows a plan of two products, and every subscription trades in both cases. The benchmark fails if a rebalance sends
// more than one sell order and one buy order.
#include <algorithm>
#include <ctime>
#include <thread>

#include "persistence/rocksdb_journal.hpp"
#include "tools/bench/account.hpp"

using namespace tally;

namespace {

const ProductId second_product("ETH-USD");
const SignalSourceId source("trend");
const OperatorId manager("bench");
const PlanId plan("main");

IdempotencyKey next_key() {
  static int count = 0;
  return IdempotencyKey("k" + std::to_string(++count));
}

SetPlan plan_with(const char* first_weight, PlanAction action) {
  const SubscriptionTerms terms{Ratio::whole(1), Ratio::whole(1), {}, {}, false, true};
  const Ratio weight = Ratio::parse(first_weight);
  return {next_key(),
          manager,
          {plan, {{source, {bench::product}, weight, terms}, {source, {second_product}, Ratio::whole(1) - weight, terms}}, true},
          action};
}

// The CPU time of all threads, until two orders are filled and booked.
double seconds_for(bench::Account& account, const std::vector<Message>& commands) {
  const int expected = account.wire.orders + 2;
  const double give_up_at = bench::seconds_now() + 60;
  const std::clock_t began = std::clock();
  for (const Message& command : commands) account.must(command);
  while (account.wire.orders < expected && bench::seconds_now() < give_up_at)
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  account.node.settle();
  if (account.wire.orders != expected) throw std::runtime_error("the commands did not send exactly two orders");
  return static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC;
}

}  // namespace

int main(int argc, char** argv) try {
  const std::size_t count = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 10'000;
  const bench::BenchDirectory directory;
  bench::Account account(std::make_shared<RocksDbJournal>(directory.path() / "journal"));
  account.configure();
  account.must(ProductDefined{second_product, Quantity::parse("0.0001"), Price::parse("0.01"), 1, one_cent});
  account.must(plan_with("0.6", PlanAction::create));
  for (std::size_t i = 0; i < count; ++i) {
    const InvestorId investor("inv-" + std::to_string(1'000'000 + i));
    account.node.submit(bench::shard, {FollowPlan{next_key(), manager, investor, plan, Money::whole(10'000)}}, "bench");
    if (i % 1'000 == 999) account.node.settle();
  }
  account.node.settle();

  std::vector<double> ratios;
  for (int round = 0; round < 7; ++round) {
    const Direction direction{static_cast<std::int8_t>(round % 2 == 0 ? 1 : -1)};
    const double signals = seconds_for(account, {SendSignal{next_key(), source, bench::product, direction, {}},
                                                 SendSignal{next_key(), source, second_product, direction, {}}});
    account.must(plan_with(round % 2 == 0 ? "0.4" : "0.6", PlanAction::change));
    const double rebalance = seconds_for(account, {RebalanceInvestors{next_key(), manager, {}, plan}});
    std::printf("signals %.3f s, rebalance %.3f s\n", signals, rebalance);
    ratios.push_back(rebalance / signals);
  }
  std::ranges::sort(ratios);
  std::printf("%zu investors: median ratio %.2f (target 3)\n", count, ratios[ratios.size() / 2]);
} catch (const std::exception& error) {
  std::fprintf(stderr, "%s\n", error.what());
  return 1;
}
