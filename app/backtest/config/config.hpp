// The configuration of a backtest, read from one YAML file. docs/reference/backtest-reference.md lists the keys.
//
// An unknown, missing or duplicate key is refused with its file, line and column. So is a reference to an undefined role,
// product, investor or signal source. Paths are relative to the configuration file.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "strategy/advice/model.hpp"
#include "strategy/engine/advice_book.hpp"
#include "app/backtest/config/config_broker.hpp"
#include "app/backtest/sweeps/ranges.hpp"
#include "files/tables/table_reading.hpp"
#include "files/bar_rows.hpp"
#include "files/bars/bar_generator.hpp"
#include "files/facts/price_history.hpp"
#include "files/statistics/equity_report.hpp"
#include "messages/plan_terms.hpp"
#include "node/config/profile.hpp"
#include "node/config/contract_binding.hpp"
#include "node/strategies/strategy_file.hpp"

namespace tally::backtest {

// full writes matches, trades, equity, statistics, journal and report. matches_only writes the first two, in bounded memory.
enum class Mode : std::uint8_t { full, matches_only };
BOOST_DESCRIBE_ENUM(Mode, full, matches_only)

// The origin of a series of bars.
enum class BarsOf : std::uint8_t {
  product,   // a product listed under `bars`
  contract,  // a contract that a role may trade
  role,      // the series that such a role reads: each bar is that of the contract selected at the time
};

class HeldBars;

// The bars of one product: from a file or a tape, synthetic, or from a chain of contracts.
struct BarSource {
  ProductId product;
  BarsOf of = BarsOf::product;
  std::shared_ptr<const std::vector<BarObserved>> made{};  // bars in memory, from a tape or a chain; otherwise null
  std::shared_ptr<const std::vector<BarQuoted>> made_quotes{};  // bids and asks of some of those bars, ascending; may be null
  std::string file;               // or a tape directory; empty for synthetic bars and contracts
  std::optional<QuoteSide> side;  // the series that strategies read in a file of quotes
  bool stamped_at_end = false;
  TableOptions words;                   // options for reading the file
  std::size_t count = 0;              // number of synthetic bars
  job::MarketTraits traits;
  std::optional<std::uint64_t> seed;  // none: the run's seed
  std::optional<PriceAdjustment> adjusted{};  // none: inferred from the file
  std::shared_ptr<const HeldBars> held{};     // the file's bars, if they are in memory: see price_files.hpp
  std::string sha256{};                       // of the file; empty if it has not been read
  std::string problems{};                     // that reading it has found, one on each line

  TableOptions table_options() const {
    TableOptions options = words;
    options.product = product.text();
    return options;
  }
};

// The order book in which a product trades instead of in its bars: recorded in files, or generated from the bars.
struct BookSource {
  ProductId product;
  std::string depth;                  // a recording of snapshots, updates and optionally trades
  std::string quotes;                 // alternatively, a recording of quotes
  std::string trades;                 // optional, in addition to either
  bool generated = false;             // a synthetic book instead of files
  std::optional<std::uint64_t> seed;  // of a synthetic book; none: the run's seed
};

// A role that is bound to an underlying and a rule.
struct ContractRoleChoice {
  ContractBinding binding;
  std::shared_ptr<const instruments::ContractRule> rule;
  std::vector<std::filesystem::path> files;  // all input files, including the contracts' bars
};

struct StrategyChoice {
  std::string file;
  std::optional<SignalSourceId> name;  // overrides the file's name, so that one file can run several times
  std::string anchor;                  // overrides the file's anchor timeframe, unless empty
  std::vector<StrategyBinding> bind;             // a role that trades contracts is bound to the underlying
  std::vector<ContractRoleChoice> contracts{};   // the roles that trade contracts
  ParameterChoices parameters;
  strategy::ProgramPtr program;  // compiled with `parameters`
  std::uint32_t lookback = 0;    // only of a Python file

  SignalSourceId source() const { return program->definition.strategy; }
};

// A model and the name by which strategies refer to it (advised.hpp).
struct ModelOfRun {
  std::string name;
  advice::ModelPtr model;
};

struct FactFileSource {
  std::string file;
  TableOptions options{};
  bool skips_other_products = false;  // false: a row of a product without bars is an error
};

struct ScheduledFact {
  AccountFact fact;
  std::string origin;        // file and line, for an error
  bool from_prices = false;  // read from a column of the price file
  Time due{};                // when it is submitted to the account
};

struct SignalFileSource {
  SignalSourceId source;
  std::string file;
  TableOptions options{};
  ProductId product{};  // selects rows, or replaces a missing product column; may be empty
  std::string stamp{};  // "open": a signal has its bar's opening time. "end": the time at which it is known. Empty: not stated
};

struct ScheduledSignal {
  Time at;
  SignalSourceId source;
  ProductId product;
  Direction direction;
  std::optional<Ratio> stop_loss_ratio;
};

// The series whose closes are the exchange rate of a foreign currency.
struct RateSeries {
  std::string currency;
  std::size_t series = 0;
  bool inverted = false;
};

struct InvestorChoice {
  InvestorId investor;
  Money deposit;
};
BOOST_DESCRIBE_STRUCT(InvestorChoice, (), (investor, deposit))

struct FollowedPlan {
  InvestmentPlan plan;
  std::vector<InvestorId> investors;
  bool reinvest = false;
};
BOOST_DESCRIBE_STRUCT(FollowedPlan, (), (plan, investors, reinvest))

struct RecurringPayment {
  Money amount;
  std::int32_t months = 0;  // the length of its calendar period; 0: never
};
BOOST_DESCRIBE_STRUCT(RecurringPayment, (), (amount, months))

// The payments and rebalances of each investor who follows a plan.
struct PlanCalendar {
  RecurringPayment deposit, withdrawal;
  std::int32_t rebalance_months = 0;

  bool has_payments() const { return deposit.months + withdrawal.months > 0; }
};
BOOST_DESCRIBE_STRUCT(PlanCalendar, (), (deposit, withdrawal, rebalance_months))

struct WalkForward {
  std::int64_t train_ns = 0;
  std::int64_t test_ns = 0;
  std::int64_t step_ns = 0;
  std::string statistic;  // ranks the runs of a training window
};

struct CopiedAccount {
  std::filesystem::path data;
  std::string sha256;  // of the settings that came from its journal
  std::map<PlanId, InvestmentPlan> offered_plans{};
  std::set<PlanId> reinvesting_plans{};
};

struct BrokerModel;

struct Config {
  std::string name;
  std::filesystem::path file;
  std::vector<std::filesystem::path> files_below;  // if not empty, all other files must be in these directories
  std::string made_up;  // the text of a default configuration that was not saved
  std::filesystem::path profile_file;
  Profile profile;
  Mode mode = Mode::full;
  std::int64_t timeframe_ns = 0;
  std::string timeframe;
  std::optional<Time> from;   // bars that open earlier only warm up the strategies
  std::optional<Time> until;  // bars that close later are ignored
  std::vector<StrategyChoice> strategies;
  std::vector<BarSource> bars;  // indexed by series
  std::vector<ProductDefined> contracts;  // each becomes a product of the account when a role selects it
  std::vector<BookSource> books;
  std::string latencies;        // file of measured latencies; empty: the profile's model
  std::vector<InvestorChoice> investors;
  std::vector<AddSubscription> subscriptions;
  std::vector<AddGroup> groups;
  std::vector<RateSeries> rates;
  std::vector<FactFileSource> fact_files;
  std::vector<SignalFileSource> signal_files;
  std::vector<ScheduledFact> facts;      // by due time. This and the next are filled by load_scheduled_inputs()
  std::vector<ScheduledSignal> signals;  // by time, exits first
  EquityTerms statistics;
  std::int64_t equity_every_ns = 0;
  std::uint64_t seed = 1;  // for the simulated exchange and for synthetic bars
  std::optional<std::string> run_id;
  std::optional<std::filesystem::path> output;
  std::vector<SweepAxis> sweep;
  std::optional<WalkForward> walk_forward;
  std::vector<ModelOfRun> advised_by;
  std::shared_ptr<const strategy::AdviceBook> advice{};  // the models' predictions; null without models
  std::optional<Ratio> liquidation = Ratio{};  // maintenance margin, as a fraction of gross exposure; none: no check
  bool fast_path = true;  // false: the entities decide every input. Changes neither the results nor the run id
  std::shared_ptr<const BrokerModel> broker{};  // only in a rehearsal
  bool has_default_costs = false;
  std::optional<CopiedAccount> account{};            // see account_copy.hpp
  std::optional<BrokerSection> broker_terms{};       // none: entries are not capped by cash
  std::vector<ChangeSubscription> member_changes{};  // terms of single members of the groups
  std::optional<std::int64_t> resume_after_ns{};     // none: nobody resumes a halt
  std::vector<std::pair<Time, Message>> commands{};  // by time. One within a bar waits for its close
  std::vector<std::string> notes{};                  // warnings about the configuration
  std::vector<FollowedPlan> plans{};
  std::filesystem::path plan_file{};  // empty if no plan comes from a file of its own
  TableReading plan_reading{};
  PlanCalendar calendar{};

  const ProductDefined* product(ProductId id) const;  // includes contracts; null if unknown
  const BarSource* bars_of(ProductId id) const;       // null if it has none
  bool is_traded(ProductId id) const;                 // by a subscription, a group or a plan
  bool is_traded_on_signals(ProductId id) const;      // the same, except by a held part
  bool is_investable(const BarSource& source) const;  // false for contracts, currency pairs and exchange rates
  bool has_held_parts() const;
  bool has_groups() const;  // also as parts of a plan
  bool has_signals(SignalSourceId source, ProductId id) const;
};

// Throws ProfileError with file:line:column and a remedy. Pass `files_below` for an untrusted configuration: the files that it
// names are searched in these directories in order, and paths or links that lead outside are refused.
Config read_config(const std::filesystem::path& file, const std::vector<std::filesystem::path>& files_below = {});
Config read_config_text(const std::string& text, const std::filesystem::path& file);

// The program with other parameter values. Throws strategy::Mistakes if a parameter is unknown or out of range.
strategy::ProgramPtr with_parameters(const strategy::Program& program, const ParameterChoices& instead);

// Returns `text` if it is a valid name for a run and its directory. Throws std::invalid_argument.
std::string run_id_of_text(const std::string& text);

// Parses 0, or a duration such as 3d. Throws std::invalid_argument.
std::int64_t resume_delay_of(const std::string& text);

// The maximum number of synthetic bars per product.
inline constexpr std::size_t generated_max = 5'000'000;

}  // namespace tally::backtest
