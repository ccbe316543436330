// What a node is told before it starts: one YAML file, cfg/default.yaml being the documented one.
//
// Every key must be there and every key must be known. What is not wanted is said: a limit `none` is not set, and a limit that
// is not set denies the openings it would have judged. Configuration then enters the shards as events with their content.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "actors/host/live/node.hpp"
#include "files/yaml_section.hpp"
#include "messages/instructions.hpp"
#include "messages/transfers.hpp"
#include "messages/venue.hpp"
#include "node/config/feed_setting.hpp"
#include "node/config/indicator_setting.hpp"
#include "node/config/paper_settings.hpp"
#include "node/config/service_settings.hpp"
#include "node/config/strategy_setting.hpp"

namespace tally {

// bars: time is what the bars say, driven by whoever feeds them. live: the machine's clock.
enum class ClockChoice : std::uint8_t { bars, live };
BOOST_DESCRIBE_ENUM(ClockChoice, bars, live)

struct StorageSettings {
  std::string data_directory;           // relative to where the program is started; --data goes before it
  std::uint64_t disk_reserve_mb = 512;  // below this, new commands are refused
  Offset snapshot_every = 4'096;        // entries
};
BOOST_DESCRIBE_STRUCT(StorageSettings, (), (data_directory, disk_reserve_mb, snapshot_every))

// Where live figures go. metrics: an HTTP endpoint for Prometheus. fluss: the table unrealized_pnl_latest, which is there
// whatever is chosen. both: both.
enum class MonitoringExport : std::uint8_t { none, metrics, fluss, both };
BOOST_DESCRIBE_ENUM(MonitoringExport, none, metrics, fluss, both)

struct MonitoringSettings {
  MonitoringExport export_to = MonitoringExport::none;
  std::string listen;                   // HOST:PORT
  std::uint32_t top_symbols = 10;       // shown one by one

  bool serves_metrics() const { return export_to == MonitoringExport::metrics || export_to == MonitoringExport::both; }
};

// Which tables of trades there are: all of them, or trade_match_history alone.
enum class EngineOutputs : std::uint8_t { full, matches_only };

// How late a trade may come and still be taken in the order of the venue's own times: by the tables of trades, and by what values open
// positions. Both are so much behind then.
struct Lateness {
  std::int64_t engine_ns = 0;
  std::int64_t monitor_ns = 0;
};

// Of an account that a cluster hosts.
struct ClusterHabits {
  bool spread = true;                   // it may move to another node by itself
};
BOOST_DESCRIBE_STRUCT(ClusterHabits, (), (spread))

// The console that tallyd starts beside the node.
struct ConsoleHabits {
  std::string listen;                   // HOST:PORT; empty: none
  std::vector<std::string> names;       // by which browsers call this machine, beside its own
  std::string public_origin{};          // the console's address behind a reverse proxy; empty: none
  std::string certificate{}, certificate_key{};  // PEM files, relative to the data directory; empty: generated
};
BOOST_DESCRIBE_STRUCT(ConsoleHabits, (), (listen, names))

// Where the simulated venue is, if it is a process of its own (tally venue run); without an address it is a shard of the node.
struct VenueReach {
  std::string address;                        // HOST:PORT; empty: embedded
  bool unencrypted = false;  // the operator's word that an address that is not of this machine may be spoken to in the clear
  bool cancel_on_disconnect = false;
  std::uint32_t orders_per_second_max = 200;  // what the last hop lets through, whatever was approved
  Money notional_per_second_max = Money::whole(100'000'000);
  bool allow_short = true;                    // false: the account cannot be short at this venue
  bool allow_credit = true;                   // false: it cannot borrow cash there
};

BOOST_DESCRIBE_STRUCT(SupervisionPolicy, (),
                      (attempts_max, backoff_ms, backoff_ms_max, restarts_max, window_ms, passivate_after_ms))

// What each signal source may have open in the account. While enforced, a source that is not named opens nothing.
struct BudgetSettings {
  bool enforce = false;
  std::vector<BudgetChange> sources;
};

struct Profile {
  AccountConfigured account;
  ClockChoice clock = ClockChoice::bars;
  VenueConfigured venue;
  std::optional<VenueModelsConfigured> venue_models;  // none where the file chooses none
  VenueReach venue_reach;
  std::vector<ProductDefined> products;   // as they stand in the file
  RiskLimits limits;
  std::optional<PickerKey> picker_key;      // none: the file says nothing of it, and it stays as it is; so with budgets
  std::optional<BudgetSettings> budgets;
  SupervisionPolicy supervision;
  StorageSettings storage;
  MonitoringSettings monitoring;
  ClusterHabits cluster;
  ConsoleHabits console;
  std::vector<StrategySetting> strategies;  // that tallyd runs
  std::vector<FeedSetting> feeds;           // that tallyd follows
  PaperSettings paper;
  std::vector<IndicatorSetting> indicators;
  EngineOutputs engine_outputs = EngineOutputs::full;
  Lateness lateness;
  std::string prices_timeframe;             // of the bars in price_1m_history; empty: as the venue was shown them
  std::int64_t price_freshness_ns = 0;      // fluss.freshness.price; 0: not set
  std::int64_t entry_expiry_ns = 0;         // signals.entryExpiry: how long an outside signal's entry may be pending; 0: off
  std::vector<FeeTerms> fees{};
  std::optional<TransferPolicy> transfers{};  // none: the policy stays as it is
  ServiceSettings service{};
  std::map<ProductId, std::string> symbols{};    // at the broker, if they differ from the product's name
  std::vector<ProductId> incomplete_products{};  // their lot, tick or multiplier is still to come from the broker
  std::string bundled_models{};                  // the folder with the models of the account's bundle; empty: none
  std::map<ProductId, std::string> price_files{};  // for the console's backtests
  EquityLimits equity_limits{};
  SetInstructions protection{};  // without a key. An instruction that it omits is off
  std::string payment_instructions{};  // plain text that tells investors how to deposit
  std::filesystem::path host_directory{};  // the data directory of the node that runs it, with its users; empty: none
};

// Throws ProfileError: one line, file:line:column and what to do about it.
Profile read_profile(const std::filesystem::path& file);
Profile read_profile_text(const std::string& text, const std::string& name);

// The profile's own events, in the order in which they are submitted. Limits are not among them: they are a command.
std::vector<Message> account_configuration(const Profile& profile);
std::vector<Message> venue_configuration(const Profile& profile);

// The commands that set the profile's limits and budgets; of budgets only where the profile speaks of them.
ChangeLimits limits_command(const Profile& profile, IdempotencyKey key, OperatorId by);
std::optional<ChangeBudgets> budgets_command(const Profile& profile, IdempotencyKey key, OperatorId by);
// The change of the standing instructions since the profile's `earlier` ones; none if they are the same.
std::optional<SetInstructions> protection_command(const Profile& profile, IdempotencyKey key, const SetInstructions& earlier = {});
// Whether an account that never heard of budgets stands as the command wants it to.
bool changes_nothing_at_first(const ChangeBudgets& change);

}  // namespace tally
