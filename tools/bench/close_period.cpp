// Closes a month for 10,000 investors who each traded ten times, and writes their statements and proofs. Meanwhile the node keeps
// trading, and the time from a signal to its order is compared with that of an idle machine.
#include <algorithm>
#include <future>
#include <thread>

#include "tools/bench/account.hpp"
#include "files/time_text.hpp"
#include "node/views/statements/closing.hpp"
#include "node/views/statements/statement_folder.hpp"
#include "persistence/rocksdb_journal.hpp"

using namespace tally;
using bench::seconds_now;

namespace {

constexpr int signals_in_month = 10;

// Each signal reverses the position of every investor.
class Trader {
 public:
  explicit Trader(bench::Account& account) : account_(account) {}

  void signal() {
    const double began = seconds_now();
    account_.signal(round_++);
    if (account_.wire.arrived_at == 0) std::exit(1);
    seconds_.push_back(account_.wire.arrived_at - began);
  }

  void report(const char* when) {
    std::ranges::sort(seconds_);
    std::printf("signal to order %s: median %.0f ms, slowest %.0f ms, of %zu signals\n", when,
                1e3 * seconds_[seconds_.size() / 2], 1e3 * seconds_.back(), seconds_.size());
    seconds_.clear();
  }

 private:
  bench::Account& account_;
  int round_ = 0;
  std::vector<double> seconds_;
};

void close_month(bench::Account& account, const Journal& journal, const std::filesystem::path& folder) {
  const ReportSource source{&journal, bench::shard};
  const double began = seconds_now();
  ClosePeriod command = prepare_close(source, "2024-03");
  command.key = IdempotencyKey("close");
  command.by = OperatorId("bench");
  const double sealed = seconds_now();
  if (!account.node.submit_for(bench::shard, command, "bench").get().accepted) std::exit(1);
  const double closed = seconds_now();
  if (closed_periods(journal, bench::shard).empty()) std::exit(1);
  const std::size_t investors = write_statements(source, "2024-03", folder);
  std::printf("%zu investors: sealed in %.1f s, recorded in %.0f ms, files written in %.1f s; %.1f s in all\n", investors,
              sealed - began, 1e3 * (closed - sealed), seconds_now() - closed, seconds_now() - began);
}

}  // namespace

int main(int argc, char** argv) {
  const std::size_t investors = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 10'000;
  const bench::BenchDirectory directory;
  const auto journal = std::make_shared<RocksDbJournal>(directory.path() / "journal");
  const auto clock = std::make_shared<TimeAuthority>(TimeAuthority::Mode::backtest);
  clock->set(time_of_iso("2024-03-01T12:00:00Z"));
  bench::Account account(journal, {}, clock);
  account.configure();
  account.subscribe(investors);
  Trader trader(account);
  for (int i = 0; i < signals_in_month; ++i) {
    clock->set(clock->now() + 3 * ns_per_day);
    trader.signal();
  }
  trader.report("before");

  clock->set(time_of_iso("2024-04-01T12:00:00Z"));
  auto closing = std::async(std::launch::async, [&] { close_month(account, *journal, directory.path() / "statements"); });
  do trader.signal();
  while (closing.wait_for(std::chrono::seconds(1)) != std::future_status::ready);
  closing.get();
  trader.report("while closing");
}
