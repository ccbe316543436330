// The table of fuzz targets, one for each parser of external input. A target feeds an input to its parser and returns whether it
// was accepted. accepts<E>() treats the exception E as a proper refusal.
#include "tests/system/fuzz/readers.hpp"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <fstream>
#include <functional>

#include "strategy/advice/model.hpp"
#include "actors/host/cluster/session/hello.hpp"
#include "actors/host/cluster/session/packet.hpp"
#include "files/bars/bar_file.hpp"
#include "files/bar_rows.hpp"
#include "files/chains/future_chain_file.hpp"
#include "files/chains/holiday_file.hpp"
#include "files/chains/option_chain_files.hpp"
#include "files/lots/fill_file.hpp"
#include "files/market/depth_file.hpp"
#include "files/market/tick_file.hpp"
#include "files/statistics/equity_report.hpp"
#include "messages/json_text.hpp"
#include "node/config/models/feature_file.hpp"
#include "node/config/profile.hpp"
#include "node/core/request_fields.hpp"
#include "node/strategies/strategy_file.hpp"
#include "node/venue/venue_protocol.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/export.hpp"
#include "persistence/line_file.hpp"
#include "persistence/memory_journal.hpp"
#include "persistence/replication/beats.hpp"
#include "persistence/tape/segment.hpp"
#include "persistence/wire.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"
#include "tests/support/places.hpp"

namespace tally::fuzz {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> golden_texts() { return files_under("tests/messages/golden", ".json"); }

// ---- messages ----

bool fuzz_stored_entry(std::string_view input) { return check_stored_entry(wire::bytes_of(input)); }
std::vector<std::string> sample_stored_entries() {
  std::vector<std::string> samples;
  for (const std::string& text : golden_texts()) {
    Entry entry{7, 1, 6, 6, Time{1}, Time{2}, "cli:ada", {}};
    entry.events.push_back({{EntityKind::subscription, Symbol("sub-7")}, 1, message_from_json_text(text)});
    samples.emplace_back(wire::text_of(stored(entry)));
  }
  return samples;
}

// ---- lines between processes ----

// Parses a line as ControlServer and its operations do.
bool fuzz_control_line(std::string_view input) {
  return accepts<std::exception>([&] {
    const auto request = parse_json_text(input);
    text_at(request.as_object(), "op");
    if (const auto* message = request.as_object().if_contains("message")) message_from_json(*message);
    number_at(request.as_object(), "from");
  });
}
std::vector<std::string> sample_control_lines() {
  std::vector<std::string> samples{R"({"op":"entries","shard":"demo","from":1,"count":20})"};
  for (const std::string& text : golden_texts())
    samples.push_back(R"({"op":"submit","producer":"cli:ada","from":1,"message":)" + text + "}");
  return samples;
}

template <auto Read>
bool fuzz_venue_line(std::string_view input) {
  return accepts<venue_protocol::BadLine>([&] {
    const std::string text = venue_protocol::text_of(Read(input));
    expect(venue_protocol::text_of(Read(text)) == text, "what is said to or by a venue is read back as itself");
  });
}
std::vector<std::string> sample_lines_to_venues() {
  std::vector<std::string> samples{R"({"op":"login","account":"demo","node":"a","term":3,"after":7,"cancel_on_disconnect":true})",
                                   R"({"op":"tape","from":1})", R"({"op":"ping"})", R"({"op":"audit"})"};
  for (const std::string& text : golden_texts()) {
    samples.push_back(R"({"op":"send","number":1,"message":)" + text + "}");
    if (text.find("BarObserved") != std::string::npos)
      samples.push_back(R"({"op":"show","number":1,"source":"x","bars":[)" + text + "]}");
  }
  return samples;
}
std::vector<std::string> sample_lines_from_venues() {
  std::vector<std::string> samples{R"({"op":"welcome","session":1,"venue":"venue/paper","end":4,"simulated":true})",
                                   R"({"op":"taken","number":1,"accepted":false,"refusal":"full","refusal_code":"INLET_FULL"})",
                                   R"({"op":"taped","venue":"venue/paper","entries":[],"through":3,"end":3})",
                                   R"({"op":"kicked","by":"b"})",
                                   R"({"op":"pong","number":9})",
                                   R"({"op":"failed","error":"x"})"};
  for (const std::string& text : golden_texts()) samples.push_back(R"({"op":"report","number":1,"message":)" + text + "}");
  return samples;
}

// Frames and packets from other nodes. The parsers return no value for invalid input.
bool fuzz_cluster_packet(std::string_view input) {
  std::uint16_t generation = 0;
  wire::Reader head(input);
  const bool hello = cluster::read_hello(input, generation) || cluster::read_welcome(input, generation);
  const bool other = cluster::read_confirm(input) || cluster::read_refusal(input) || cluster::read_frames_head(head) ||
                     cluster::read_pulse(input) || cluster::read_bye(input);
  const auto bytes = wire::bytes_of(input);
  const auto frames = replication::frames_in({bytes.begin(), bytes.end()});
  return hello || other || !frames.empty();
}
std::vector<std::string> sample_cluster_packets() { return {std::string(64, '\0'), std::string(200, '\1')}; }

// ---- text that users write ----

bool fuzz_profile(std::string_view input) {
  return accepts<ProfileError>([&] { read_profile_text(std::string(input), "profile.yaml"); });
}
std::vector<std::string> sample_profiles() {
  return {read_file(fs::path(TALLY_SOURCE_DIR) / "cfg/default.yaml"), read_file(fs::path(TALLY_SOURCE_DIR) / "cfg/job.yaml")};
}

bool fuzz_strategy_text(std::string_view input) {
  return accepts<StrategyFileError>([&] { load_strategy(std::string(input), "strategy.yaml"); });
}
std::vector<std::string> sample_strategies() { return files_under("cfg/strategies", ".yaml"); }

bool fuzz_features_text(std::string_view input) {
  return accepts<ProfileError>([&] { load_features(std::string(input), "features.yaml"); });
}
std::vector<std::string> sample_features() {
  return {
      "features: a\nuniverse: [main]\ntimeframes: {anchor: 1m, coarser: [1h]}\nvalues: {z: \"zscore(close, 20)\"}\ncolumns: "
      "[mood]\n"};
}

bool fuzz_model(std::string_view input) {
  return accepts<advice::ModelError>([&] { advice::Model::read(input, {}); });
}
std::vector<std::string> sample_models() {
  advice::FeatureDefinition definition;
  definition.features = "a";
  definition.anchor = "1m";
  definition.values = {{"last", "close"}};
  advice::ModelFacts facts;
  facts.label = "barrier(1h,1)";
  return {advice::Model::write(facts, definition, 0, {{{0, -1, -1}, {1, 2, 3}, {1, 0, 0}}}, {}, {{}})};
}

// ---- files ----

template <auto Read>
bool fuzz_text_file(std::string_view input) {
  const InMemoryFile file(input);
  return accepts<std::runtime_error>([&] { Read(file.path()); });
}

void read_bar_file(const fs::path& file) {
  ProductDefined product;
  product.product = ProductId("X");
  product.lot = Quantity::whole(1);
  product.tick = Price::from_units(10'000'000);
  job::read_bars(file, product, 1'000);
  BarRows rows(file, std::nullopt);
  for (BarRow row; rows.next(row);) {
  }
}
std::vector<std::string> sample_bar_files() {
  return {"ts_utc,open,high,low,close,volume\n2024-01-02T00:00:00Z,1,2,0.5,1.5,10\n2024-01-02T00:01:00Z,1,2,0.5,1.5,10\n",
          "date,bid_open,bid_high,bid_low,bid_close,ask_open,ask_high,ask_low,ask_close\n2024-01-02,1,2,1,2,1,2,1,2\n"};
}

void read_tick_file(const fs::path& file) {
  TickFile ticks(file);
  market::TradeTick trade;
  market::QuoteTick quote;
  while (ticks.quotes() ? ticks.next(quote) : ticks.next(trade)) {
  }
}
std::vector<std::string> sample_tick_files() {
  return {"ts_utc,price,size,exchange,conditions_hex,suspicious\n2024-01-02T00:00:00.5Z,1.25,3,Q,1f,0\n1315922016.25,2,1,,,1\n",
          "ts_utc,bid,ask,bid_size,ask_size\n2024-01-02T00:00:00Z,1,2,5,6\n2024-01-02T00:00:01Z,,2,,6\n"};
}

void read_depth_file(const fs::path& file) {
  DepthFile depth(file, DepthFile::Streams::all);
  while (depth.next()) {
  }
}
std::vector<std::string> sample_depth_files() {
  return {
      "seq,local_ts_ns,event,exch_event_ms,first_update_id,final_update_id,prev_final_update_id,side,price,qty\n"
      "1,10,depth,9,1,2,,b,100,1\n1,10,depth,9,1,2,,a,101,1\n"};
}

void read_fill_file(const fs::path& file) {
  FillFile fills(file, false);
  for (Trade trade; fills.next(trade);) {
  }
}
std::vector<std::string> sample_fill_files() {
  return {
      "ts_utc,symbol,side,qty,price,fee,currency,multiplier,trade_id,order_id,account_id\n"
      "2024-01-02T00:00:00Z,ES,buy,2,4700.25,1.2,USD,50,t1,o1,a\n2024-01-02T00:00:01Z,ES,sell,2,4701,1.2,USD,50,t2,o2,a\n"};
}

// Any table, in the forms that other programs write.
void read_table_file(const fs::path& file) {
  for (const TableKind* const kind :
       {&plain_table, &bar_table, &tick_table, &fill_table, &equity_table, &weight_table, &chain_table})
    try {
      TableFile rows(file, *kind);
      rows.expect_order();
      while (rows.next())
        for (std::size_t column = 0; column < rows.header().size(); ++column)
          if (!rows.blank(column)) rows.amount(column);
    } catch (const InputError&) {
    }
  read_fill_file(file);
}
std::vector<std::string> sample_table_files() {
  return {
      "\"Date(UTC)\",\"Pair\",\"Side\",\"Price\",\"Executed\",\"Amount\",\"Fee\"\r\n"
      "\"2024-01-02 14:30:00\",\"BTCUSDT\",\"BUY\",\"43,000.5\",\"0.5BTC\",\"21500.25USDT\",\"0.0005BTC\"\r\n",
      "Trades,Header,DataDiscriminator,Currency,Symbol,Date/Time,Quantity,T. Price,Proceeds,Comm/Fee\n"
      "Trades,Data,Order,USD,AAPL,\"2024-01-02, 14:30:00\",\"1,000\",185.64,-185640,-5\nTrades,Total,,USD,,,,,,-5\n",
      "<DATE>\t<TIME>\t<OPEN>\t<HIGH>\t<LOW>\t<CLOSE>\n2024.01.02\t14:30:00\t1\t2\t1\t2\n",
      std::string("\xFF\xFEt\0,\0o\0\n\0"
                  "1\0,\0"
                  "2\0\n\0",
                  18),
      "1704205800000,1,2,0.5,1.5,10\n1704205860000,1,2,0.5,1.5,10\n"};
}

void read_equity_file(const fs::path& file) { figures_of(read_equity(file, {})); }
std::vector<std::string> sample_equity_files() {
  return {"ts_utc,equity\n2024-01-02T00:00:00Z,100\n2024-01-03T00:00:00Z,101.5\n2024-01-04T12:00:00Z,99\n"};
}

void read_chain_files(const fs::path& file) {
  const auto attempt = [](auto read) {
    try {
      read();
    } catch (const std::runtime_error&) {
    }
  };
  attempt([&] { read_future_chain(file, "ES", {}); });
  attempt([&] { read_holidays(file, "NYSE"); });
  attempt([&] { is_universe({file, {}, {}, {}}); });
  attempt([&] { read_minute_chain({file, file, file, file}, "SPY", Time{1'704'153'600'000'000'000}, Zone("UTC")); });
  attempt([&] { read_universe_chain({file, file, {}, {}}, "SPY", Time{1'704'153'600'000'000'000}, Zone("UTC")); });
}
std::vector<std::string> sample_chain_files() {
  return {"ts_utc,expiry,strike,right,bid_close,ask_close\n2024-01-02T00:00:00Z,2024-01-19,470,C,1,2\n",
          "file_date,expiry,strike,right,close,implied_volatility,delta\n20240102,2024-01-19,470,C,1.5,0.2,0.5\n",
          "market,date,name\nNYSE,2024-01-01,New Year\n"};
}

// A segment of a tape, which is a recording of market data.
bool fuzz_tape_segment(std::string_view input) {
  const InMemoryFile file(input);
  bool any_accepted = false;
  for (const bool compressed : {false, true})
    accepts<TapeError>([&] {
      const SegmentFile segment{1, file.path(), compressed};
      seal_of(segment);
      SegmentReader reader(segment);
      for (auto step = reader.next(); step == SegmentReader::Step::record || reader.skip_damage(); step = reader.next())
        any_accepted = true;
    });
  return any_accepted;
}
std::vector<std::string> sample_tape_segments() {
  std::vector<std::byte> bytes;
  tape_format::append_segment_head({1, {}}, bytes);
  const std::vector<std::byte> message(3);
  tape_format::append_record({1, {}, 1, 1, message}, bytes);
  return {std::string(wire::text_of(bytes))};
}

// The exported journal of one shard (an account or a venue), as import_journal() reads it.
bool fuzz_export_file(std::string_view input) {
  const fs::path directory = scratch_directory() / "import";
  fs::create_directories(directory / "shard");
  bool any_accepted = false;
  for (const char* name : {"entries.jsonl", "entries.jsonl.zst"}) {
    { std::ofstream(directory / "shard" / name, std::ios::binary) << input; }
    any_accepted |= accepts<JournalError>([&] {
      MemoryJournal journal;
      import_journal(directory, journal);
    });
    fs::remove(directory / "shard" / name);
  }
  return any_accepted;
}
std::vector<std::string> sample_export_files() {
  MemoryJournal journal;
  Entry entry{1, 1, 0, 1, Time{1}, Time{2}, "cli:ada", {}};
  entry.events.push_back({{}, 0, message_from_json_text(golden_texts().front())});
  journal.append(Symbol("shard"), entry);
  const fs::path out = scratch_directory() / "export";
  std::vector<std::string> samples;
  for (const Compression compression : {Compression::none, Compression::zstd}) {
    export_journal(journal, out, compression);
    samples.push_back(read_file(out / "shard" / (compression == Compression::none ? "entries.jsonl" : "entries.jsonl.zst")));
    fs::remove_all(out);
  }
  return samples;
}

}  // namespace

std::span<const Reader> readers() {
  static const Reader all[] = {
      {"stored_entry", fuzz_stored_entry, sample_stored_entries},
      {"message", check_json_text, golden_texts},
      {"control_line", fuzz_control_line, sample_control_lines},
      {"line_to_venue", fuzz_venue_line<venue_protocol::read_to_venue>, sample_lines_to_venues},
      {"line_from_venue", fuzz_venue_line<venue_protocol::read_from_venue>, sample_lines_from_venues},
      {"cluster_packet", fuzz_cluster_packet, sample_cluster_packets},
      {"profile", fuzz_profile, sample_profiles},
      {"strategy", fuzz_strategy_text, sample_strategies},
      {"features", fuzz_features_text, sample_features},
      {"model", fuzz_model, sample_models},
      {"bars", fuzz_text_file<read_bar_file>, sample_bar_files},
      {"ticks", fuzz_text_file<read_tick_file>, sample_tick_files},
      {"depth", fuzz_text_file<read_depth_file>, sample_depth_files},
      {"fills", fuzz_text_file<read_fill_file>, sample_fill_files},
      {"tables", fuzz_text_file<read_table_file>, sample_table_files},
      {"equity", fuzz_text_file<read_equity_file>, sample_equity_files},
      {"chains", fuzz_text_file<read_chain_files>, sample_chain_files},
      {"tape_segment", fuzz_tape_segment, sample_tape_segments},
      {"export", fuzz_export_file, sample_export_files},
      {"adapter_lines", check_adapter_lines, [] { return sample_files("adapter_lines"); }},
      {"statement", check_broker_statement, [] { return sample_files("statement"); }},
      {"facts", check_facts, [] { return sample_files("facts"); }},
      {"signals", check_signals, [] { return sample_files("signals"); }},
      {"opening_balances", check_opening_balances, [] { return sample_files("opening_balances"); }},
      {"deposits", check_deposits, [] { return files_under("tests/lib/files/bank_exports"); }},
      {"workbook", check_workbook_file, [] { return files_under("tests/lib/files/workbooks", ".xlsx"); }},
      {"workbook_parts", check_workbook_parts, [] { return sample_files("workbook_parts"); }},
      {"json_table", fuzz_text_file<read_bar_file>, [] { return sample_files("json_table"); }},
      {"zip", fuzz_text_file<read_bar_file>, [] { return sample_files("zip"); }},
      {"plan", check_plan_file, [] { return sample_files("plan"); }},
      {"webhook", check_webhook, [] { return sample_files("webhook"); }},
      {"invitation", check_invitation, invitation_samples},
      {"bundle", check_bundle, bundle_samples},
      {"checkpoint", check_checkpoint, checkpoint_samples},
      {"bar_archive", check_bar_archive, bar_archive_samples},
  };
  return all;
}

}  // namespace tally::fuzz
