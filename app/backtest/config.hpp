// What a backtest is told: one YAML file (docs/reference/backtest-reference.md is its reference; cfg/backtests/ has examples).
//
// Strict like a profile: a key that is not known, missing or there twice is refused with file, line and column, and so is a
// name that nothing else mentions (a role, a product, an investor, a source of signals). Files are found from where the
// configuration lies.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "strategy/advice/model.hpp"
#include "strategy/engine/advice_book.hpp"
#include "app/backtest/ranges.hpp"
#include "files/bar_rows.hpp"
#include "files/bars/bar_generator.hpp"
#include "files/statistics/equity_report.hpp"
#include "node/config/profile.hpp"
#include "node/config/contract_binding.hpp"
#include "node/strategies/strategy_file.hpp"

namespace tally::backtest {

// full: matches, trades, equity, statistics, journal, report. matches_only: matches and trades, in memory that does not grow.
enum class Mode : std::uint8_t { full, matches_only };
BOOST_DESCRIBE_ENUM(Mode, full, matches_only)

// Whose bars a series holds.
enum class BarsOf : std::uint8_t {
  product,   // of what `bars` names
  contract,  // of a contract that a role may trade
  role,      // what such a role reads: in each bar the contract that was meant then
};

// Whole bars of one product: a file, generated ones, or those of a role that trades contracts.
struct BarSource {
  ProductId product;
  BarsOf of = BarsOf::product;
  std::shared_ptr<const std::vector<BarObserved>> made{};  // of contracts and their roles; else null
  std::string file;               // empty: generated
  std::optional<QuoteSide> side;  // of quotes
  bool stamped_at_end = false;
  TableOptions words;                   // of the file
  std::size_t count = 0;              // of generated bars
  job::MarketTraits traits;
  std::optional<std::uint64_t> seed;  // the run's where nothing is said
};

// The recorded market in which a product trades, instead of in its bars: files, or generated from its bars.
struct BookSource {
  ProductId product;
  std::string depth;                  // a recording of snapshots, updates and, perhaps, trades
  std::string quotes;                 // or of quotes
  std::string trades;                 // beside either
  bool generated = false;             // or none of them
  std::optional<std::uint64_t> seed;  // of a generated one; the run's where nothing is said
};

// A role that is bound to an underlying and a rule.
struct ContractRoleChoice {
  ContractBinding binding;
  std::shared_ptr<const instruments::ContractRule> rule;
  std::vector<std::filesystem::path> files;  // what it was told by, the bars of its contracts among them
};

struct StrategyChoice {
  std::string file;
  std::optional<SignalSourceId> name;  // instead of the one in the file, where one file runs several times
  std::string anchor;                  // instead of the one in the file; empty: that one
  std::vector<StrategyBinding> bind;             // of a role that trades contracts to the underlying
  std::vector<ContractRoleChoice> contracts{};   // these roles
  ParameterChoices parameters;
  strategy::ProgramPtr program;  // with these parameters

  SignalSourceId source() const { return program->definition.strategy; }
};

// A model that dampers know by a name (advised.hpp).
struct ModelOfRun {
  std::string name;
  advice::ModelPtr model;
};

struct InvestorChoice {
  InvestorId investor;
  Money deposit;
};
BOOST_DESCRIBE_STRUCT(InvestorChoice, (), (investor, deposit))

struct WalkForward {
  std::int64_t train_ns = 0;
  std::int64_t test_ns = 0;
  std::int64_t step_ns = 0;
  std::string statistic;  // the train window's highest wins
};

struct Config {
  std::string name;
  std::filesystem::path file;
  std::vector<std::filesystem::path> files_below;  // where other files are, and nowhere else; none: beside `file`
  std::string made_up;  // the text, where no file holds it
  std::filesystem::path profile_file;
  Profile profile;
  Mode mode = Mode::full;
  std::int64_t timeframe_ns = 0;
  std::string timeframe;
  std::optional<Time> from;   // bars that open before are left out
  std::optional<Time> until;  // and bars that close later
  std::vector<StrategyChoice> strategies;
  std::vector<BarSource> bars;  // the order of series
  std::vector<ProductDefined> contracts;  // that roles may trade; products of the account once they are chosen
  std::vector<BookSource> books;
  std::string latencies;        // the file of recorded ones; empty: the profile's model
  std::vector<InvestorChoice> investors;
  std::vector<AddSubscription> subscriptions;
  EquityTerms statistics;
  std::int64_t equity_every_ns = 0;
  std::uint64_t seed = 1;  // of the venue's draws, and of generated bars
  std::optional<std::string> run_id;
  std::optional<std::filesystem::path> output;
  std::vector<SweepAxis> sweep;
  std::optional<WalkForward> walk_forward;
  std::vector<ModelOfRun> advised_by;
  std::shared_ptr<const strategy::AdviceBook> advice{};  // what they say of the bars; null: nobody advises
  std::optional<Ratio> liquidation = Ratio{};  // the share of its positions' worth that equity must keep; none: whatever comes
  bool fast_path = true;  // false: the entities decide every input. Changes neither the results nor the run id

  const ProductDefined* product(ProductId id) const;  // contracts, too; null where there is none
};

// Throws ProfileError: one line, file:line:column and what to do about it. With `files_below` it may be a stranger's: whatever it
// names is looked for in these folders, in their order, and what lies or leads outside them is refused.
Config read_config(const std::filesystem::path& file, const std::vector<std::filesystem::path>& files_below = {});
Config read_config_text(const std::string& text, const std::filesystem::path& file);

// The program with those parameters instead. Throws strategy::Mistakes where one is not known or out of its bounds.
strategy::ProgramPtr with_parameters(const strategy::Program& program, const ParameterChoices& instead);

// The text again, where it can name a run and its directory. Throws std::invalid_argument.
std::string run_id_of_text(const std::string& text);

// The largest number of generated bars of one product.
inline constexpr std::size_t generated_max = 5'000'000;

}  // namespace tally::backtest
