// P9: one confirmed fill over 10,000 subscriptions, exact and durable, against the bare split and one sync in the same run.
//
//   floor   largest remainder over the quantity and over the fee, cash in 128 bits, into arrays; 4 KiB written and synced
//   ours    the netting book decides and records one OrderFilled, and the journal commits its FillSplit: encoded,
//           checksummed, chained, synced
//
// usage: bench_split [subscriptions=10000] [fills=120]
//        bench_split laws [fills=100000000]     every law of the split over random histories
#include <cstring>
#include <filesystem>

#include "actors/netting_book/netting_book.hpp"
#include "actors/netting_book/settlement.hpp"
#include "tools/bench/floor_append.hpp"
#include "messages/formats.hpp"
#include "messages/stored.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "tests/actors/netting_book/split_history.hpp"

using namespace tally;
using namespace tally::bench;

namespace {

// ---- the floor ----
struct BareSplit {
  std::vector<std::int64_t> weights;
  std::int64_t total = 0;
  std::vector<std::int64_t> lots;
  std::vector<std::int64_t> fees;
  std::vector<Int128> cash;
  std::vector<std::pair<std::uint64_t, std::uint32_t>> remainders;

  explicit BareSplit(const std::vector<std::int64_t>& of)
      : weights(of), lots(of.size()), fees(of.size()), cash(of.size()), remainders(of.size()) {
    for (std::int64_t weight : weights) total += weight;
  }

  void largest_remainder(std::int64_t quantity, std::vector<std::int64_t>& out) {
    std::int64_t used = 0;
    for (std::size_t i = 0; i < weights.size(); ++i) {
      const auto product = static_cast<unsigned __int128>(quantity) * static_cast<std::uint64_t>(weights[i]);
      const auto divisor = static_cast<std::uint64_t>(total);
      const bool small = (product >> 64) == 0;
      out[i] = static_cast<std::int64_t>(small ? static_cast<std::uint64_t>(product) / divisor : product / divisor);
      const auto remainder = static_cast<std::uint64_t>(product) - static_cast<std::uint64_t>(out[i]) * divisor;
      used += out[i];
      remainders[i] = {~remainder, static_cast<std::uint32_t>(i)};
    }
    const std::int64_t left = quantity - used;
    if (left == 0) return;
    std::nth_element(remainders.begin(), remainders.begin() + (left - 1), remainders.end());
    for (std::int64_t k = 0; k < left; ++k) ++out[remainders[static_cast<std::size_t>(k)].second];
  }

  void run(std::int64_t quantity, std::int64_t price, std::int64_t fee) {
    largest_remainder(quantity, lots);
    largest_remainder(fee, fees);
    for (std::size_t i = 0; i < weights.size(); ++i) cash[i] -= static_cast<Int128>(lots[i]) * price + fees[i];
  }
};

// ---- ours ----
// A book whose order over all subscriptions waits for fills.
class Desk {
 public:
  explicit Desk(const std::vector<std::int64_t>& weights) : weights_(weights), cell_(Symbol("BTC-USD")) {
    ProductDefined product;
    product.product = ProductId("BTC-USD");
    product.lot = Quantity::from_units(1'000);
    product.minimum_unit = Money::from_units(10'000'000'000'000'000);
    take(product);
    order();
  }

  std::int64_t leaves() const { return cell_.state().open.empty() ? 0 : cell_.state().open.front().leaves(); }

  void order() {
    Entry entry;
    ++batch_;
    for (std::size_t i = 0; i < weights_.size(); ++i) {
      IntentCreated wish;
      wish.intent = {SubscriptionId("subscription-" + std::to_string(100'000 + i)), batch_};
      wish.investor = InvestorId("investor-" + std::to_string(i / 2));
      wish.source = SignalSourceId("source-" + std::to_string(i % 3));
      wish.product = ProductId("BTC-USD");
      wish.open = Quantity::from_units(weights_[i] * 1'000);
      entry.events.push_back({{}, 0, wish});
    }
    take(std::move(entry));
    RiskApproved approved;
    approved.batch = {ProductId("BTC-USD"), BatchKind::shared, batch_};
    approved.buy = approved.sell = Quantity::from_units(std::numeric_limits<std::int64_t>::max());
    approved.rules = newest_rules;
    take(approved);
  }

  OrderFilled fill(std::int64_t lots, std::int64_t price, std::int64_t fee) {
    OrderFilled filled;
    filled.order = ClientOrderId("acct1-BTC-USD-17");
    filled.batch = {ProductId("BTC-USD"), BatchKind::shared, batch_};
    filled.execution = ExecutionId("exec-" + std::to_string(++executions_));
    filled.last_quantity = Quantity::from_units(lots * 1'000);
    filled.last_price = Price::from_units(price);
    filled.fee = Money::from_units(static_cast<Int128>(fee) * 1'000'000);
    return filled;
  }

  std::vector<Event> take(Message input) {
    Entry entry;
    entry.events.push_back({{}, 0, std::move(input)});
    return take(std::move(entry));
  }
  std::vector<Event> take(Entry entry) {
    std::vector<Delivery> deliveries(entry.events.size());
    for (std::uint32_t i = 0; i < deliveries.size(); ++i) deliveries[i] = {i, 0, true};
    std::vector<Event> out;
    entry.at = Time{1'760'000'000 * ns_per_s};  // else it would have waited for a stopped book
    cell_.take(entry, deliveries, entry.at, out);
    return out;
  }

  const Batch& batch() const { return cell_.state().open.front(); }

 private:
  const std::vector<std::int64_t>& weights_;
  Cell<NettingBook> cell_;
  std::uint64_t batch_ = 0;
  std::uint64_t executions_ = 0;
};

EntryPtr entry_of(Offset offset, std::vector<Event> events) {
  auto entry = std::make_shared<Entry>();
  entry->offset = offset;
  entry->term = 1;
  entry->causation = offset - 1;
  entry->correlation = offset;
  entry->events = std::move(events);
  return entry;
}

template <class Work>
double timed(Work work) {
  const double start = seconds_now();
  work();
  return seconds_now() - start;
}
// In processor time of all threads: what is waited for, the disk or a busy machine, does not count.
template <class Work>
double worked(Work work) {
  const double start = cpu_seconds();
  work();
  return cpu_seconds() - start;
}

void show(const char* what, const std::vector<double>& seconds, std::size_t rows) {
  const double p50 = median(seconds);
  std::printf("%-58s p50 %8.3f ms  %6.1f ns a row\n", what, p50 * 1e3, p50 * 1e9 / static_cast<double>(rows));
}

void measure_fill(std::size_t rows, int fills) {
  std::vector<std::int64_t> weights(rows);
  std::uint64_t x = 7;
  for (std::int64_t& weight : weights) {
    x = x * 6364136223846793005ull + 1442695040888963407ull;
    weight = 1 + static_cast<std::int64_t>(x >> 40);
  }
  BareSplit bare(weights);
  Desk desk(weights);
  const BenchDirectory directory;
  AppendFloor floor(directory.path() / "floor");
  const std::string block(4096, 'e');
  RocksDbJournal journal(directory.path() / "journal");
  const Symbol shard("acct-1");

  std::vector<double> split, floors, allots, settles, steps, encodes, durable, ratios, work;
  std::size_t bytes = 0;
  for (int i = 0; i < fills; ++i) {
    const std::int64_t lots = bare.total / 84 + i * 12'345;
    const std::int64_t price = 1'002'500'000 + i;
    const std::int64_t fee = lots / 7;
    if (desk.leaves() <= lots) {
      if (desk.leaves() > 0) desk.take(desk.fill(desk.leaves(), price, fee));
      desk.order();
    }
    floors.push_back(timed([&] {
      split.push_back(worked([&] { bare.run(lots, price, fee); }));
      floor.append(block);
    }));

    const OrderFilled fill = desk.fill(lots, price, fee);
    std::vector<std::int64_t> allotments(rows);
    allots.push_back(worked([&] { allot(desk.batch().shares, desk.batch().weight, desk.batch().given() + lots, allotments); }));
    settles.push_back(worked([&] { split_fill(desk.batch(), fill); }));
    const double begin = seconds_now();
    const double begin_work = cpu_seconds();
    std::vector<Event> decided = desk.take(fill);
    steps.push_back(cpu_seconds() - begin_work);
    const Offset offset = journal.end(shard) + 1;
    const EntryPtr entry = entry_of(offset, std::move(decided));
    journal.append(shard, offset, std::span(&entry, 1));
    journal.wait_committed(shard, offset);
    durable.push_back(seconds_now() - begin);
    work.push_back(cpu_seconds() - begin_work);
    ratios.push_back(durable.back() / floors.back());

    std::vector<std::byte> stored;
    encodes.push_back(worked([&] { store_message(entry->events.front().body, stored); }));
    bytes = stored.size();
  }
  std::printf("one fill over %zu subscriptions, %d fills\nprocessor time:\n", rows, fills);
  show("  floor: bare split of quantity and fee, cash", split, rows);
  show("  allot: lots only, cumulative", allots, rows);
  show("  split_fill: FillSplit with fee, cash, residual, checks", settles, rows);
  show("  the book's whole step: decide, record", steps, rows);
  show("  its stored bytes", encodes, rows);
  std::printf("  %zu bytes, %.1f a row\n", bytes, static_cast<double>(bytes) / static_cast<double>(rows));
  show("  durable: step, encode, commit", work, rows);
  std::printf("  durable / bare split = %.2f\nby the clock:\n", median(work) / median(split));
  show("  floor: bare split with one sync", floors, rows);
  show("  durable: step, encode, commit", durable, rows);
  const double ratio = median(durable) / median(floors);
  std::printf("P9  p50 durable / p50 (bare split + one sync) = %.2f (median of pairs %.2f)  goal <= 3.0 %s\n", ratio,
              median(ratios), ratio <= 3.0 ? "met" : "MISSED");
}

// The common case: a handful of subscriptions. Nanoseconds a fill, decided and recorded.
void measure_small(std::size_t rows) {
  const std::vector<std::int64_t> weights(rows, 1'000'000'000'000);
  Desk desk(weights);
  constexpr int fills = 200'000;
  std::vector<OrderFilled> inputs;
  for (int i = 0; i < fills; ++i) inputs.push_back(desk.fill(1'000 + i, 1'002'500'000, 77));
  const double split = worked([&] {
    for (const OrderFilled& fill : inputs) split_fill(desk.batch(), fill);
  });
  const double step = worked([&] {
    for (OrderFilled& fill : inputs) desk.take(fill);
  });
  std::printf("%3zu subscription(s): split_fill %5.0f ns, the book's whole step %5.0f ns\n", rows, split * 1e9 / fills,
              step * 1e9 / fills);
}

int check_laws(std::int64_t wanted) {
  std::int64_t fills = 0;
  std::uint64_t seed = 1'000'000;  // beyond those of the tests
  const double seconds = timed([&] {
    for (; fills < wanted; ++seed) {
      Random random(seed);
      try {
        fills += split_history::run_history(random);
      } catch (const split_history::Broken& broken) {
        std::printf("broken: %s, seed %llu\n", broken.law.c_str(), static_cast<unsigned long long>(seed));
        std::exit(1);
      }
    }
  });
  std::printf("%lld random fills: exact, in quota, monotone, never stuck (%.0f s)\n", static_cast<long long>(fills), seconds);
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc > 1 && std::strcmp(argv[1], "laws") == 0) return check_laws(argc > 2 ? std::atoll(argv[2]) : 100'000'000);
  measure_fill(argc > 1 ? std::strtoul(argv[1], nullptr, 10) : 10'000, argc > 2 ? std::atoi(argv[2]) : 120);
  for (const std::size_t rows : {1u, 5u, 50u}) measure_small(rows);
}
