// The saved state of a node's strategies. All of them are saved in a row of the journal's cache, which may vanish at any time. On a
// live clock, each is also saved in the account's journal (StrategyCheckpointed). The tape offset is only a shortcut: a strategy
// resumes by bar time if that entry has changed.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <vector>

#include "messages/strategies.hpp"
#include "node/strategies/action_log.hpp"
#include "node/strategies/model_registry.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct StrategyCheckpoint {
  struct Member {
    StrategyVersionAdopted version;      // that ran
    std::string state;                   // Strategy::checkpoint()
    Time began_after{INT64_MIN};
    std::uint64_t late_openings = 0;
    std::uint64_t other_bars = 0;
    std::vector<std::string> switch_keys;
    boost::json::value missed;           // MissedTrades::checkpoint()
    std::string unfinished{};            // AnchorBuilder::checkpoint()
    struct Live {
      Time last_bar{INT64_MIN};          // the close of the newest usable bar
      Time adjusted_at{INT64_MIN};       // its warm-up was adjusted for the splits up to this time
      std::uint64_t steps = 0;           // time steps of this version, including its warm-up
      std::uint64_t missed_trades = 0;
      std::map<ProductId, Direction> signalled{};
    };
    std::optional<Live> live{};          // missing in checkpoints of earlier releases
  };
  Offset facts = 0;                      // of the account's log: recorded facts up to here are in it
  Offset taken = 0;                      // of the tape: entries up to here are
  EntryPtr last;                         // the last of the tape that was taken, to be told from another tape's; may be null
  std::vector<Member> members;
  ModelRegistry::State models;
  ActionLog actions{};
};

// Each worker has its own row in the journal's cache. `worker` is empty if there is only one.
void keep_checkpoint(const Journal& journal, Symbol account, Symbol tape, const StrategyCheckpoint& checkpoint,
                     const std::string& worker);
// Empty if the row is missing or unreadable, or if it belongs to a longer journal.
std::optional<StrategyCheckpoint> kept_checkpoint(const Journal& journal, Symbol account, Symbol tape, const std::string& worker);

// StrategyCheckpointed::state: compressed JSON in base64. The text is empty if it would be longer than packed_checkpoint_max.
inline constexpr std::size_t packed_checkpoint_max = 768 << 10;
std::string pack_checkpoint(const StrategyCheckpoint& checkpoint);
StrategyCheckpoint unpack_checkpoint(const std::string& packed);  // throws std::exception if it is damaged

}  // namespace tally
