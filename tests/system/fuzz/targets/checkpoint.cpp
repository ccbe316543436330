// Fuzz target for strategy checkpoints. The input is a packed checkpoint, or its JSON. Two more parts may follow. They replace
// the binary state of each strategy and of its unfinished bars, which the JSON has in hexadecimal.
#include <zstd.h>

#include "node/account/bundle/bundle.hpp"
#include "node/strategies/anchor_builder.hpp"
#include "node/strategies/missed_trades.hpp"
#include "node/strategies/strategy_checkpoint.hpp"
#include "node/strategies/strategy_file.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"

namespace tally::fuzz {
namespace {

std::string packed_json(const std::string& json) {
  std::string frame(ZSTD_compressBound(json.size()), '\0');
  frame.resize(ZSTD_compress(frame.data(), frame.size(), json.data(), json.size(), 1));
  return to_base64(frame);
}

std::string unpacked_json(const std::string& packed) {
  const std::string frame = from_base64(packed);
  std::string json(ZSTD_getFrameContentSize(frame.data(), frame.size()), '\0');
  ZSTD_decompress(json.data(), json.size(), frame.data(), frame.size());
  return json;
}

// Restores a strategy as StrategyMember does, and saves it again. It has no evaluator, so no input can start a program.
void restore_and_save(StrategyCheckpoint::Member& member) {
  Strategy restored(member.version.strategy);
  restored.adopt(member.version);
  restored.resume(member.state);
  member.state = restored.checkpoint();
  AnchorBuilder builder;
  builder.adopt(member.version);
  builder.resume(member.unfinished);
  member.unfinished = builder.checkpoint();
  member.missed = MissedTrades::resumed(member.missed).checkpoint();
}

// Returns a strategy's checkpoint after 63 minute bars, in the middle of an anchor bar (a bar of the strategy's own timeframe).
StrategyCheckpoint::Member member_after_bars(const std::string& strategy_file) {
  const strategy::ProgramPtr program = load_strategy(strategy_file, "strategy.yaml");
  std::vector<StrategyBinding> bindings;
  for (const std::string& role : program->definition.roles) bindings.push_back({role, ProductId(role)});
  Strategy running{SignalSourceId(program->definition.strategy)};
  StrategyCheckpoint::Member member;
  member.version = running.adoption_of(*program, bindings);
  running.adopt(member.version);
  AnchorBuilder builder;
  builder.adopt(member.version);
  std::vector<AnchorBar> anchors;
  for (std::int64_t minute = 0; minute < 63; ++minute) {
    const Time at{(1'704'205'800 + 60 * minute) * ns_per_s};
    const Price low = Price::whole(100 + minute + minute % 7), high = low + Price::whole(2);
    for (const StrategyBinding& bound : bindings)
      builder.add_bar({bound.product, low, high, low, high, Quantity::whole(5), at, at + 60 * ns_per_s}, anchors);
  }
  for (std::span<const AnchorBar> rest = anchors; !rest.empty();) rest = rest.subspan(running.advance(rest));
  member.state = running.checkpoint();
  member.unfinished = builder.checkpoint();
  member.missed = MissedTrades().checkpoint();
  member.switch_keys = {"pause-1"};
  member.live = {Time{running.moment()}, Time{}, anchors.size(), 1, {{bindings.front().product, Direction{1}}}};
  return member;
}

}  // namespace

bool check_checkpoint(std::string_view input) {
  const std::vector<std::string> parts = input_parts(input);
  StrategyCheckpoint checkpoint;
  const bool accepted = accepts<std::exception>([&] {  // after any exception, the runner tries an older checkpoint
    checkpoint = unpack_checkpoint(input.starts_with('{') ? packed_json(parts[0]) : parts[0]);
    for (StrategyCheckpoint::Member& member : checkpoint.members) {
      if (parts.size() > 1) member.state = parts[1];
      if (parts.size() > 2) member.unfinished = parts[2];
      restore_and_save(member);
    }
  });
  if (!accepted) return false;
  const std::string packed = pack_checkpoint(checkpoint);
  StrategyCheckpoint again = unpack_checkpoint(packed);
  for (StrategyCheckpoint::Member& member : again.members) restore_and_save(member);
  expect(pack_checkpoint(again) == packed, "a second restart restores the same state");
  return true;
}

std::vector<std::string> checkpoint_samples() {
  StrategyCheckpoint shared;
  shared.facts = shared.taken = shared.actions.read = 7;
  shared.last = std::make_shared<const Entry>(Entry{7, 1, 6, 6, Time{1}, Time{2}, "feed", {}});
  shared.models = {{ModelAdopted{}}, {"adopt-1"}, {{"mood", ProductId("SPY"), "state"}}};
  shared.actions.actions[3] = {ProductId("SPY"), Time{ns_per_day}, 2, 1, Money::parse("0.25"), false};
  std::vector<std::string> samples{pack_checkpoint(shared), unpacked_json(pack_checkpoint(shared))};
  for (const std::string& strategy_file : sample_files("checkpoint")) {
    StrategyCheckpoint checkpoint;
    StrategyCheckpoint::Member& member = checkpoint.members.emplace_back(member_after_bars(strategy_file));
    std::string states;
    for (std::string* state : {&member.state, &member.unfinished})
      states.append(part_separator).append(std::exchange(*state, {}));
    samples.push_back(unpacked_json(pack_checkpoint(checkpoint)) + states);
  }
  return samples;
}

}  // namespace tally::fuzz
