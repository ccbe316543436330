// The per-strategy state of a StrategyWorker: its position in the tape (the venue's journal of bars) and its pending work. Only
// the worker includes this header.
#pragma once

#include "node/strategies/net_signals.hpp"
#include "node/strategies/recent_closes.hpp"
#include "node/strategies/strategy_worker.hpp"
#include "node/strategies/warm_up_sources.hpp"

namespace tally {

// A token bucket that limits the journal space of one kind of record, in bar time. It holds one day's allowance.
class CheckpointBudget {
 public:
  static constexpr std::int64_t bytes_per_day = 192 << 10;

  bool allows(Time at) const { return spent_until_ <= at + ns_per_day; }
  void spend(Time at, std::size_t bytes) {
    spent_until_ = std::max(spent_until_, at) + static_cast<std::int64_t>(bytes) * (ns_per_day / bytes_per_day);
  }

 private:
  Time spent_until_{INT64_MIN};
};

// The part of a slot that a recovery resets.
struct StrategyCursor {
  enum class Stage : std::uint8_t { loading, replaying, current };

  Stage stage = Stage::loading;
  bool is_reading = false;  // its history is loaded, and its intent queue has room
  Offset next_offset = 1;
  EntryPtr last_entry{};
  bool may_have_gap = true;
  int gap_retries = 2;            // retries left if the download fails for every product
  std::deque<BarObserved> gap{};  // missed bars from the broker's history, by time
  std::deque<WaitingIntent> intents{};
  std::optional<Time> warm_up_due = Time{INT64_MIN};  // when to look for more history
  bool is_updating = false;                           // a new version or a second warm-up waits for history
  bool warm_up_failed = false;
  std::string warm_up_problem{};
  std::vector<ModelRegistry::State::AtWork> advisers{};  // model states from the checkpoint, held during recovery
  Time checkpointed{INT64_MIN};
  std::vector<StrategyPosition> checkpointed_positions{};
  bool needs_full_checkpoint = false;
  bool has_new_intents = false;                             // since the last checkpoint
  RecentCloses closes{};                                    // filled only on a live clock
  std::map<std::string, WaitingIntent> contract_intents{};  // the last intent of each role that trades contracts

  void add_intent(const StrategyIntent& intent, Time bar_end) {
    const bool is_entry = intent.direction.value != 0;
    intents.push_back({intent, bar_end, is_entry ? closes.as_of(intent.product, intent.anchor_closed_at) : std::nullopt});
  }
};

struct StrategyWorker::Slot : StrategyCursor {
  static constexpr std::size_t intents_max = 100'000;

  Slot(const StrategySetting& setting, StrategyWorker& runner);

  StrategyMember instance;  // the running strategy
  const std::uint32_t entry_expiry_bars;
  const StrategyMember::Learn load_warm_up_bars;
  const StrategyMember::Record record;
  WarmUpSources history;
  std::optional<HistoryDownload> gap_download;
  std::vector<BarQuery> gap_queries;
  bool gap_download_is_stale = false;
  CheckpointBudget state_budget, position_budget;
  bool is_oversized = false;
  // The last version that raised each warning, so that recovery does not repeat it.
  std::map<Code, std::uint64_t> warned_versions;
  std::optional<Clock::time_point> down_since;

  struct Switches {
    std::vector<StrategySwitched> pending{};  // recorded, but not yet applied
    std::set<std::string> keys{};
    Time after{INT64_MIN};  // evaluation has begun for all bars up to this time
  } switches;
};

}  // namespace tally
