// The health of a node and its accounts, as the control operation `health` reports it. A node answers that operation by itself,
// so it is available without a leader. The console's status, /readyz, `tally status`, `tally alert list` and `tally tree` are
// derived from it.
#pragma once

#include <boost/describe/class.hpp>
#include <boost/json/object.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "messages/codes.hpp"
#include "node/core/phrase.hpp"

namespace tally {

// A node's data counts as current for this long after it last had every committed entry. This is longer than an election.
inline constexpr std::int64_t current_age_ms_max = 2'000;

inline constexpr std::size_t mismatches_listed_max = 20;
inline constexpr std::size_t prices_listed_max = 20;
inline constexpr std::size_t stops_listed_max = 20;
inline constexpr std::size_t subscriptions_per_problem_max = 50;

struct HealthProblem {
  std::string code{};
  std::string severity{};  // critical or warning; a routine task has info
  std::string text{};      // for operators
  std::string subject{};   // a node, a strategy, a product or an order; empty: the account
  std::int64_t since = 0;
  std::string remedy{};                      // if empty, problems_of() fills in the code's default
  std::uint32_t more = 0;                    // further tasks of this code that are not listed
  bool is_alert = false;                     // a task that ends when the alert is acknowledged
  std::vector<std::string> subscriptions{};  // the first few subscriptions that missed an entry
  std::vector<std::string> commands{};       // only in `tally status`; see remedy_commands()
  bool is_early = false;                     // a task on which nobody can act yet, so the phone does not get it
  std::string plain_text{};                  // this and the next two complete `text` and `remedy` to phrases
  std::string plain_remedy{};
  std::vector<SuggestedAction> actions{};

  Phrase text_phrase() const { return either(text, plain_text.empty() ? text : plain_text); }
  Phrase remedy_phrase() const;
  void set_remedy(Phrase words);
  bool is_critical() const { return severity == "critical"; }
  const ProblemRow& row() const { return row_of_code(code).problem; }
  bool blocks_exits() const { return applies(row().exits, is_critical()); }
};
BOOST_DESCRIBE_STRUCT(HealthProblem, (),
                      (code, severity, text, subject, since, remedy, more, is_alert, subscriptions, commands, is_early,
                       plain_text, plain_remedy, actions))

// Creates a problem or an operator task. The first overload uses the code's default severity.
HealthProblem problem_of(ProblemCode code, Phrase text, std::string subject = {}, Phrase remedy = {});
HealthProblem problem_of(ProblemCode code, Severity severity, Phrase text, std::string subject = {}, Phrase remedy = {});
constexpr Severity critical_if(bool is_critical) { return is_critical ? Severity::critical : Severity::warning; }

// A condition that raises an alert and is still present, but is neither a problem nor a task.
struct AlertCause {
  std::string rule{};
  std::string subject{};
  std::int64_t since = 0;  // on the account's clock; earlier alerts had a different cause
};
BOOST_DESCRIBE_STRUCT(AlertCause, (), (rule, subject, since))

struct CatchUpHealth {
  std::string step{};  // orders, reconciliation, bars or strategies; empty once the account has caught up
  std::uint32_t done = 0;
  std::uint32_t total = 0;  // 0: unknown
};
BOOST_DESCRIBE_STRUCT(CatchUpHealth, (), (step, done, total))

struct StrategyHealth {
  std::string strategy{};
  std::string state{};  // running, warming_up, catching_up, paused, stalled or off
  std::string detail{};
  std::int64_t evaluated_through = 0;
  std::uint32_t warmup_bars = 0;
  std::uint32_t warmup_needed = 0;
};
BOOST_DESCRIBE_STRUCT(StrategyHealth, (), (strategy, state, detail, evaluated_through, warmup_bars, warmup_needed))

// A subscription whose position differs from its source's direction (node/views/position_mismatches.hpp).
struct MismatchHealth {
  std::string subscription{};
  std::string product{};
  std::string status{};
  std::string reason{};
};
BOOST_DESCRIBE_STRUCT(MismatchHealth, (), (subscription, product, status, reason))

struct MismatchCounts {
  std::uint32_t working = 0;  // an order is in progress
  std::uint32_t pending = 0;  // the entry is waiting
  std::uint32_t missed = 0;   // the trade will not be retried
};
BOOST_DESCRIBE_STRUCT(MismatchCounts, (), (working, pending, missed))

// An open position and its protective stop (node/views/protection.hpp). Without a stop, level, distance and loss are empty.
struct StopHealth {
  std::string subscription{};
  std::string product{};
  std::string quantity{};
  std::string level{};     // the stop price
  std::string distance{};  // distance to the stop, as a fraction of the price
  std::string loss{};      // the loss at the stop price, before fees
  std::string resting{};   // quantity covered by a stop order at the broker
  std::string watched{};   // quantity whose stop the node monitors itself
  std::string note{};
};
BOOST_DESCRIBE_STRUCT(StopHealth, (), (subscription, product, quantity, level, distance, loss, resting, watched, note))

struct PriceHealth {
  std::string product{};
  std::string price{};  // empty: none has arrived
  std::int64_t at = 0;
  std::string state{};  // current, closed or stale
};
BOOST_DESCRIBE_STRUCT(PriceHealth, (), (product, price, at, state))

// The part that only the node that runs the account knows. Times are nanoseconds on the wall clock, and 0 if unknown.
struct HostedHealth {
  std::string broker = "unknown";  // connected, disconnected or unknown
  std::string broker_detail{};
  std::int64_t broker_lost_at = 0;
  std::string clock{};  // live or backtest
  std::vector<std::string> stale_products{};
  std::int64_t stale_since = 0;
  std::int64_t checked_at = 0;            // when the last check began
  std::vector<HealthProblem> problems{};  // the critical ones first
  CatchUpHealth catch_up{};
  std::vector<StrategyHealth> strategies{};
  std::vector<MismatchHealth> mismatches{};
  MismatchCounts mismatch_counts{};
  std::string venue{};
  std::string mode{};                       // paper, real or dry_run; empty until the account has connected to its venue
  std::vector<PriceHealth> prices{};        // of the traded products, the stale ones first
  std::vector<HealthProblem> tasks{};       // wait for an operator, but do not prevent trading
  std::int64_t alerts_checked_through = 0;  // the time of the newest alert that this check knew, on the account's clock
  std::vector<AlertCause> alert_causes{};
  std::vector<std::string> instructions{};  // the standing instructions, as sentences
  std::vector<StopHealth> stops{};          // only if a source has a stop instruction; the least protected first
  std::uint32_t more_stops = 0;             // the number of stops that are not listed
  bool exit_is_due = false;                 // an exit waits in an open market, or a strategy with a position waits for a bar
  std::int64_t broker_pause_ms = 0;         // how long an outage is normal for this broker. It is 0 if a market is open
};
BOOST_DESCRIBE_STRUCT(HostedHealth, (),
                      (broker, broker_detail, broker_lost_at, clock, stale_products, stale_since, checked_at, problems, catch_up,
                       strategies, mismatches, mismatch_counts, venue, mode, prices, tasks, alerts_checked_through, alert_causes,
                       instructions, stops, more_stops, exit_is_due, broker_pause_ms))

struct ReplicaHealth {
  std::string node;
  std::string role;  // leader, standby, witness or unknown
  std::int64_t committed = 0;
};
BOOST_DESCRIBE_STRUCT(ReplicaHealth, (), (node, role, committed))

struct AccountHealth {
  std::string account;
  std::string leader{};         // the node that runs the account; empty if there is none
  std::string leader_detail{};  // why there is none
  std::int64_t leader_lost_at = 0;
  std::int64_t age_ms = -1;  // time since this node last knew it had every committed entry; -1: not since it started
  HostedHealth hosted{};
  std::vector<ReplicaHealth> replicas{};

  bool current() const { return age_ms >= 0 && age_ms <= current_age_ms_max; }
};
BOOST_DESCRIBE_STRUCT(AccountHealth, (), (account, leader, leader_detail, leader_lost_at, age_ms, hosted, replicas))

struct ClusterNodeRow {
  std::string name;
  bool self = false;
  bool reachable = false;
  std::string console{};  // the URL that its console last announced
  bool joining = false;   // it has been admitted, but has no vote yet

  bool is_lost() const { return !reachable && !joining; }
};
BOOST_DESCRIBE_STRUCT(ClusterNodeRow, (), (name, self, reachable, console, joining))

// A child process of tallyd.
struct ProcessHealth {
  std::string node{};
  std::string account{};
  std::string name{};
  std::string state{};  // running, silent, restarting, waiting or standby
  std::string detail{};
  std::int64_t pid = 0;
  std::uint64_t restarts = 0;
};
BOOST_DESCRIBE_STRUCT(ProcessHealth, (), (node, account, name, state, detail, pid, restarts))

// See node/core/worker.hpp.
struct WorkerHealth {
  std::string node{};
  std::string process{};  // the child process that runs it; empty: tallyd
  std::string account{};
  std::string name{};
  std::string state{};  // running, restarting, failing or silent
  std::string detail{};
  std::uint64_t restarts = 0;
  std::uint64_t mailbox = 0;
  std::string consequence{};  // the impact while it is failing or silent
  bool critical = false;
};
BOOST_DESCRIBE_STRUCT(WorkerHealth, (), (node, process, account, name, state, detail, restarts, mailbox, consequence, critical))

// An alert that a destination has received, and whose end it has not.
struct SentAlert {
  std::string rule{};
  std::string subject{};
  int severity = 0;           // a Severity
  std::int64_t at = 0;        // on the account's clock
  bool is_of_status = false;  // it is a row of the status, and not in the journal
};
BOOST_DESCRIBE_STRUCT(SentAlert, (), (rule, subject, severity, at, is_of_status))

// One destination of a node's notifier.
struct DeliveryHealth {
  std::string node{};
  std::string account{};
  std::string destination{};  // empty means all destinations, when the notifier does not respond
  std::string failure{};      // empty if no failure is known
  std::vector<SentAlert> sent{};
};
BOOST_DESCRIBE_STRUCT(DeliveryHealth, (), (node, account, destination, failure, sent))

// A node's backups to one folder.
struct BackupHealth {
  std::string node{};
  std::string folder{};    // empty: the node makes no automatic backups, and `at` is that of a manual one
  std::int64_t at = 0;     // of the last verified copy; 0: none
  bool same_disk = false;  // as the data directory
  bool running = false;
  std::string failure{};
  bool encrypted = false;  // the node has a recovery key
};
BOOST_DESCRIBE_STRUCT(BackupHealth, (), (node, folder, at, same_disk, running, failure, encrypted))

struct NodeHealth {
  std::string node;
  std::string cluster{};  // empty on a standalone node
  std::vector<ClusterNodeRow> nodes{};
  std::vector<AccountHealth> accounts{};
  std::vector<HealthProblem> problems{};  // reported by nodes about themselves; the subject is the node
  std::vector<ProcessHealth> processes{};
  std::vector<WorkerHealth> workers{};
  std::vector<DeliveryHealth> deliveries{};
  std::vector<HealthProblem> tasks{};  // reported by nodes; the subject is the account
  std::vector<BackupHealth> backups{};

  const AccountHealth* find(std::string_view account) const;
};
BOOST_DESCRIBE_STRUCT(NodeHealth, (), (node, cluster, nodes, accounts, problems, processes, workers, deliveries, tasks, backups))

// Reading ignores unknown keys and keeps the defaults of missing ones, so that the status can report another release.
boost::json::object health_json(const NodeHealth& health);
NodeHealth health_in(const boost::json::object& response);

// Also covers an account without a leader, and a leader that has not reported its status.
std::vector<HealthProblem> problems_of(const AccountHealth& account);
// The problems of the nodes, including each one that is unreachable.
std::vector<HealthProblem> problems_of(const NodeHealth& health);

bool is_status_unknown(const HostedHealth& hosted);

int catch_up_number(const CatchUpHealth& catch_up);  // from 1 to 4, or 0

// Texts for operators.
inline constexpr std::string_view not_reconciled_text =
    "New entries are denied until the account has been reconciled with the broker.";
std::string halted_text(const std::string& scope, std::string_view by, const std::string& reason);
std::string stopped_actors_text(std::size_t count);
std::string catch_up_text(const CatchUpHealth& catch_up);
std::string no_leader_text(const AccountHealth& account);
std::string broker_lost_text(const HostedHealth& hosted);
std::string stale_prices_text(const HostedHealth& hosted);

// The code of the reason why the node cannot trade `account` (empty: any of its accounts), or an empty string if it is ready.
std::string why_not_ready(const NodeHealth& health, std::string_view account);

}  // namespace tally
