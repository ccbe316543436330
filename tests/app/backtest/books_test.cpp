// Backtests whose products trade in a book: generated, recorded, with latency and halts.
#include <map>
#include <set>

#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "app/backtest/prices/book_feed.hpp"
#include "app/backtest/inputs/inputs.hpp"
#include "files/market/recording.hpp"
#include "files/time_text.hpp"
#include "node/views/statement.hpp"
#include "tests/app/backtest/stage.hpp"
#include "tests/lib/recorded_bars/program.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

const char* const example = "cfg/backtests/book.yaml";
const char* const drawn_latency =
    "  latency: uniform                # adds 0 to latencySpreadMs to the profile's latencyMs\n  latencySpreadMs: 250\n";
const Symbol account("demo"), venue("venue/paper");

std::vector<ExecutionReported> trades_of(const Kept& kept, const char* product) {
  std::vector<ExecutionReported> trades;
  for (const ExecutionReported& report : kept.all<ExecutionReported>(venue))
    if (report.type == ExecutionType::trade && report.product == ProductId(product)) trades.push_back(report);
  return trades;
}

void check_laws(const Kept& kept) {
  CHECK(verify_replay(account_program(), kept.journal, account, kept.journal.end(account)).equal());
  CHECK(verify_replay(venue_program(), kept.journal, venue, kept.journal.end(venue)).equal());
  CHECK(account_statement(kept.journal, account, venue).conservation.holds);
}

}  // namespace

TEST_CASE(
    "In a book the same inputs give the same entries, however bars are cut into chunks, and every decision comes out again") {
  const Place place;
  const Config config = place.config(example);
  Kept whole(config);
  whole.over(config, 1'000'000);
  REQUIRE(trades_of(whole, "BTC-USD").size() > 20);
  REQUIRE(trades_of(whole, "SPY").size() > 10);
  check_laws(whole);
  for (const std::size_t size : {1, 7, 500}) {
    CAPTURE(size);
    Kept cut(config);
    cut.over(config, size);
    for (const Symbol shard : {account, venue, strategies_shard()}) CHECK(cut.bytes(shard) == whole.bytes(shard));
    CHECK(cut.samples == whole.samples);
  }
}

TEST_CASE("In a book orders trade when they arrive, at prices that the book had, and bars of the product reach no venue") {
  const Place place;
  place.change(example, "latencySpreadMs: 250", "latencySpreadMs: 9000");
  const Config config = place.config(example);
  Kept kept(config);
  kept.over(config);
  std::map<ClientOrderId, Time> commanded;
  for (const OrderCommanded& order : kept.all<OrderCommanded>(venue)) commanded[order.order] = order.commanded_at;
  std::size_t later = 0;
  for (const ExecutionReported& trade : trades_of(kept, "BTC-USD")) {
    CHECK(trade.at >= commanded.at(trade.order));
    CHECK(trade.at <= commanded.at(trade.order) + 70 * ns_per_s);
    later += trade.at > commanded.at(trade.order) + ns_per_s;
  }
  CHECK(later > 10);
  for (const BarObserved& bar : kept.all<BarObserved>(venue)) CHECK(bar.product == ProductId("SPY"));
}

TEST_CASE("In a halt of the schedule nothing trades") {
  const Place place;
  place.change(example, "{product: SPY, from: \"2024-01-02T18:00:00Z\", until: \"2024-01-02T18:10:00Z\", orders: held}",
               "{from: \"2024-01-02T06:00:00Z\", until: \"2024-01-02T20:00:00Z\", orders: rejected}");
  const Config config = place.config(example);
  Kept kept(config);
  kept.over(config);
  const Time from = time_of_iso("2024-01-02T06:00:00Z"), until = time_of_iso("2024-01-02T20:00:00Z");
  std::size_t trades = 0, rejected = 0;
  for (const ExecutionReported& report : kept.all<ExecutionReported>(venue)) {
    const bool within = from <= report.at && report.at < until;
    trades += report.type == ExecutionType::trade;
    rejected += report.type == ExecutionType::rejected;
    if (report.type == ExecutionType::trade) CHECK_FALSE(within);
    if (report.type == ExecutionType::rejected) CHECK(within);
  }
  CHECK(trades > 5);
  CHECK(rejected > 5);
  check_laws(kept);
}

TEST_CASE("Recorded latencies are the file's, and its content is an input of the run") {
  const Place place;
  place.change(example, drawn_latency, "");
  place.change(example, "seed: 7", "seed: 7\nlatencies: way.csv");
  place.write("cfg/backtests/way.csv", "latency_us,note\n1500.25,a\n20,b\n");
  const Config config = place.config(example);
  CHECK(config.profile.venue_models->latencies_ns == std::vector<std::int64_t>{1'500'250, 20'000});
  Kept kept(config);
  kept.over(config);
  std::map<ClientOrderId, Time> commanded;
  for (const OrderCommanded& order : kept.all<OrderCommanded>(venue)) commanded[order.order] = order.commanded_at;
  std::map<std::int64_t, int> seen;
  for (const ExecutionReported& report : kept.all<ExecutionReported>(venue))
    if (report.type == ExecutionType::accepted) ++seen[report.at - commanded.at(report.order)];
  CHECK(seen.size() == 2);
  CHECK(seen[1'500'250] > 5);
  CHECK(seen[20'000] > 5);
  const auto names = [](const Config& of) {
    std::vector<std::string> all;
    for (const Input& input : inputs_of(of)) all.push_back(input.what + ' ' + input.name);
    return all;
  };
  const auto inputs = names(config);
  CHECK(std::count(inputs.begin(), inputs.end(), "latencies way.csv") == 1);
  CHECK(std::count(inputs.begin(), inputs.end(), "book generate:book:BTC-USD:7") == 1);
  const std::string before = run_id_of(config, inputs_of(config));
  place.write("cfg/backtests/way.csv", "latency_us,note\n1500.25,a\n21,b\n");
  const Config changed = place.config(example);
  CHECK(run_id_of(changed, inputs_of(changed)) != before);
}

TEST_CASE("Every mistake of a venue's models and books is told with its place") {
  struct Row {
    const char* what;
    const char* was;
    const char* is;
    const char* message;
  };
  const std::vector<Row> rows = {
      {"an impact that there is not", "impact: square_root", "impact: huge",
       ": models.impact: 'huge' is not one of none, volume_share"},
      {"no coefficient", "  impactCoefficient: 0.02\n", "", "models.impactCoefficient is missing"},
      {"a coefficient of nothing", "impactCoefficient: 0.02", "impactCoefficient: 0", "must be above 0 and at most 10"},
      {"a share above one", "impactCoefficient: 0.02", "impactCoefficient: 0.02\n  impactShareMax: 1.5",
       "must be above 0 and at most 1"},
      {"a coefficient of no impact", "impact: square_root             #", "impact: none #",
       "impactCoefficient: requires impact"},
      {"recorded without a file", "latency: uniform", "latency: recorded",
       "latency: recorded is available only in a backtest"},
      {"no spread", "  latencySpreadMs: 250\n", "", "latencySpreadMs is missing"},
      {"a spread below zero", "latencySpreadMs: 250", "latencySpreadMs: -1", "latencySpreadMs: must be from 0 to 3600000"},
      {"a spread of nothing", "latency: uniform", "latency: constant", "latencySpreadMs: requires latency"},
      {"a halt of no product", "{product: SPY, from", "{product: DAX, from", "halts: cannot halt unknown product 'DAX'"},
      {"a halt that ends first", "until: \"2024-01-02T18:10:00Z\"", "until: \"2024-01-02T17:10:00Z\"",
       "until: must be later than from"},
      {"a halt at no time", "until: \"2024-01-02T18:10:00Z\"", "until: noon", "until: "},
      {"an unknown word", "orders: held", "orders: lost", "'lost' is not one of rejected, held"},
      {"a power of nothing", "queuePower: 2", "queuePower: 4", "queuePower: must be from 1 to 3"},
      {"a power without the model", "queue: probability", "queue: risk_averse", "queuePower: requires queue: probability"},
      {"a key that is not known", "queuePower: 2", "queuePowr: 2", "models.queuePowr is not a known key"},
      {"a book without bars", "books:                            #", "books:\n  - product: EUR-USD\n    generate: {}\n  #",
       "books[0].product: the 'bars' section does not list 'EUR-USD'"},
      {"a book twice", "    generate: {}\n", "    generate: {}\n  - product: BTC-USD\n    generate: {}\n",
       "books[1].product: 'BTC-USD' is listed twice"},
      {"a book of nothing", "    generate: {}\n", "",
       "books[0].product: 'BTC-USD' needs exactly one of 'depth', 'quotes' and 'generate'"},
      {"a book of both", "    generate: {}\n", "    generate: {}\n    depth: x.csv\n",
       "needs exactly one of 'depth', 'quotes' and 'generate'"},
      {"trades beside generated ones", "    generate: {}\n", "    generate: {}\n    trades: x.csv\n",
       "cannot be combined with 'generate'"},
      {"two models of latency", "seed: 7", "seed: 7\nlatencies: way.csv",
       "latencies: cannot be used, because the profile already sets a latency model"},
  };
  for (const Row& row : rows) {
    const Place place;
    CAPTURE(row.what);
    place.change(example, row.was, row.is);
    const std::string message = refusal(place, example);
    CAPTURE(message);
    CHECK(message.find(row.message) != std::string::npos);
    CHECK(message.find("book.yaml:") != std::string::npos);
  }
}

TEST_CASE("Every mistake of recorded latencies is told with its line") {
  struct Row {
    const char *content, *message;
  };
  for (const Row& row :
       {Row{"", "way.csv"}, Row{"latency_ms\n1\n", "latency_us"}, Row{"latency_us\n", "the file contains no latencies"},
        Row{"latency_us\n1\n-1\n", "way.csv:3: "}, Row{"latency_us\nfast\n", "way.csv:2: "},
        Row{"latency_us\n0.0001\n", "whole nanoseconds"}, Row{"latency_us\n3600000001\n", "between 0 and one hour"}}) {
    const Place place;
    place.change(example, drawn_latency, "");
    place.change(example, "seed: 7", "seed: 7\nlatencies: way.csv");
    place.write("cfg/backtests/way.csv", row.content);
    const std::string message = refusal(place, example);
    CAPTURE(row.content, message);
    CHECK(message.find(row.message) != std::string::npos);
  }
}

TEST_CASE("A depth recording becomes a book that is known, a gap one that is not, and messages in order of time") {
  std::vector<Message> recording;
  const auto update = [&](std::int64_t at, std::uint64_t first, std::uint64_t last, const char* bid) {
    DepthUpdate said;
    said.at = Time{at};
    said.received_at = Time{at - 5};
    said.first_update_id = first;
    said.final_update_id = last;
    said.bids = {{Price::parse(bid), Quantity::whole(1)}};
    recording.emplace_back(said);
  };
  DepthSnapshot snapshot;
  snapshot.last_update_id = 11;
  snapshot.bids = {{Price::parse("100"), Quantity::whole(2)}};
  update(10, 9, 10, "90");
  update(20, 11, 12, "91");
  recording.emplace_back(snapshot);
  update(30, 13, 14, "92");
  update(40, 16, 17, "93");  // 15 is missing
  update(50, 18, 18, "94");
  snapshot.last_update_id = 17;
  recording.emplace_back(snapshot);
  recording.emplace_back(QuoteTick{});
  recording.emplace_back(TradeTick{});
  SequencedBook book([&, next = std::size_t{0}]() mutable -> std::optional<Message> {
    if (next == recording.size()) return std::nullopt;
    return recording[next++];
  });
  std::vector<std::string> said;
  while (const auto message = book.next()) {
    if (const auto* whole = get_if<DepthSnapshot>(&*message))
      said.push_back("book " + std::to_string(whole->last_update_id) + " of " + std::to_string(whole->bids.size()));
    else if (const auto* change = get_if<DepthUpdate>(&*message))
      said.push_back("update " + std::to_string(change->final_update_id));
    else said.push_back("trade");
  }
  CHECK(said == std::vector<std::string>{"book 12 of 2", "update 14", "book 0 of 0", "book 18 of 2", "trade"});
}

TEST_CASE("A recorded market of Binance: orders trade in its book, and every decision comes out again") {
  if (recordings_are_missing("depth")) return;
  const auto file = recorded / "depth/BTCUSDT_binance_spot_2024-08-08.csv.gz";
  // Bars of ten seconds from the recording's own trades.
  std::map<std::int64_t, BarObserved> bars;
  std::set<std::int64_t> asked, bid;
  const Recording messages = depth_recording(file, VenueId("binance"), ProductId("BTC-USD"));
  for (auto message = messages(); message; message = messages()) {
    if (const auto* book = get_if<DepthSnapshot>(&*message)) {
      for (const PriceLevel& level : book->asks) asked.insert(level.price.units());
      for (const PriceLevel& level : book->bids) bid.insert(level.price.units());
    }
    if (const auto* change = get_if<DepthUpdate>(&*message)) {
      for (const PriceLevel& level : change->asks) asked.insert(level.price.units());
      for (const PriceLevel& level : change->bids) bid.insert(level.price.units());
    }
    const auto* trade = get_if<TradeTick>(&*message);
    if (!trade) continue;
    const auto [it, first] = bars.try_emplace(trade->at.ns / (10 * ns_per_s));
    BarObserved& bar = it->second;
    if (first) bar.open = bar.high = bar.low = trade->price;
    bar.high = std::max(bar.high, trade->price);
    bar.low = std::min(bar.low, trade->price);
    bar.close = trade->price;
    bar.volume += trade->size;
  }
  const Place place;
  std::string rows = "ts_utc,open,high,low,close,volume\n";
  for (const auto& [n, bar] : bars)
    rows += exact_iso_time(Time{n * 10 * ns_per_s}) + ',' + bar.open.text() + ',' + bar.high.text() + ',' + bar.low.text() + ',' +
            bar.close.text() + ',' + bar.volume.text() + '\n';
  place.write("cfg/backtests/bars.csv", rows);
  place.change("cfg/strategies/crossing.yaml", "anchor: 1m", "anchor: 10s");
  place.change(example, "timeframe: 1m", "timeframe: 10s");
  place.change(example, "    parameters: {fast: 15, slow: 60, stop: 0.01}\n",
               "    parameters: {fast: 2, slow: 3, stop: 0.001}\n");
  std::string text = place.text(example);
  const auto cut = [&](const std::string& from, const std::string& until) {
    const auto begin = text.find(from), end = text.find(until, begin);
    REQUIRE((begin != std::string::npos && end != std::string::npos));
    text.erase(begin, end - begin);
  };
  cut("  - file: ../strategies/crossing.yaml\n    name: crossing-spy", "\nbars:");
  cut("    generate: {count: 2880}       #", "books:");
  text = replaced(text, "bars:\n  - product: BTC-USD\n", "bars:\n  - product: BTC-USD\n    file: bars.csv\n");
  text = replaced(text, "    generate: {}\n", "    depth: " + file.string() + "\n");
  cut("  halts:\n", "  queue:");
  cut("  - subscription: ann-spy", "equityEvery");
  place.write(example, text);
  const Config config = place.config(example);
  Kept kept(config), again(config);
  kept.over(config);
  again.over(config, 3);
  for (const Symbol shard : {account, venue, strategies_shard()}) CHECK(again.bytes(shard) == kept.bytes(shard));
  check_laws(kept);
  const auto trades = trades_of(kept, "BTC-USD");
  REQUIRE(trades.size() > 5);
  for (const ExecutionReported& trade : trades)
    CHECK((trade.side == Side::buy ? asked : bid).contains(trade.last_price.units()));
}
