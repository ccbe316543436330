// The files of one run (docs/reference/backtest-reference.md tells every column and key). Nothing in them depends on the machine, the clock or
// where files lie: the same inputs give the same bytes.
#pragma once

#include <memory>

#include "strategy/statistics/falls.hpp"
#include "strategy/statistics/periods.hpp"
#include "app/backtest/inputs/inputs.hpp"
#include "app/backtest/output/output_directory.hpp"
#include "app/backtest/run.hpp"

namespace tally::backtest {

// Bars that a product lacks within its own sessions.
struct DataGaps {
  std::string product;
  bars::SessionGapsFound found;
};

// A strategy's position at the end of the run.
struct FinalPosition {
  OpenTrip open;
  Price mark;
  Money pnl;  // since its entry, before fees, in the product's currency
};

// One kind of income or cost other than trading, in the account's currency. A cost is negative.
struct IncomeLine {
  FactKind kind = FactKind::dividend;
  Money amount;
};

// What a run came to, for whoever asked for it.
struct Summary {
  std::string name;
  std::string run_id;
  bool complete = true;
  std::string first, last;  // opening of the first bar, closing of the last; ISO
  Happened happened;
  std::string currency;
  std::string initial_equity, final_equity, fees, turnover;
  std::string last_fill;  // ISO; empty: there was none
  std::vector<Figure> figures;
  std::vector<statistics::PeriodReturn> months, years;  // empty where there are no statistics of equity, as the next
  std::vector<statistics::Fall> falls;                  // the five deepest
  std::string no_statistics;  // why there are none of equity
  std::vector<DenialsOfRule> denials;
  std::vector<TradingStop> stops;  // when openings were halted, or positions closed by the venue, and why
  std::vector<DataGaps> gaps;      // of products that have any
  std::vector<Roll> rolls;         // of roles that trade contracts
  std::vector<NoContract> no_contracts;
  std::vector<std::string> warnings;  // about the inputs, as whole sentences
  StopBreaches stop_breaches;
  std::vector<FinalPosition> open_positions;
  std::vector<IncomeLine> income;
  std::string period = "day";  // between two closes of the equity statistics: day, week or month
  bool has_plans = false;
  std::vector<std::string> plan_notices;
};

// A plan that only holds closes no trade, so its reports leave out those statistics.
inline bool lacks_trade_figures(const Summary& summary) { return summary.has_plans && figure_named(summary.figures, "trades") == 0; }

class EntryFilesOut;

class RunFiles {
 public:
  RunFiles(const Config& config, std::string run_id, std::vector<Input> inputs, OutputDirectory& directory);
  ~RunFiles();

  // What the run is to be given.
  Run::Listeners listeners();

  // Writes what is left: statistics.json, configuration.json, run.json and the report. Throws std::system_error.
  Summary finish(Run& run, bool complete, std::vector<std::string> warnings = {});

 private:
  struct EquityRow {
    Time at;
    Money equity, cash;
    std::optional<std::int64_t> day;
  };
  // Rows of the CSV files, which another thread formats.
  struct TradeBatch {
    std::vector<Trade> trades;
    std::vector<std::pair<std::size_t, Segment>> segments;  // each with the index of its trade
    std::vector<RoundTrip> trips;
    std::vector<EquityRow> equity;
  };

  void write(TradeBatch& batch);
  void trade(const Trade& trade);
  void segment(const Trade& trade, const Segment& segment);
  void trip(const RoundTrip& trip);
  void equity(const EquityRow& row);
  void write_configuration() const;
  void write_open_lots(const Run& run) const;
  void write_manifest(Run& run, const Summary& summary) const;

  const Config& config_;
  std::string run_id_;
  std::vector<Input> inputs_;
  OutputDirectory& directory_;
  LineFile matches_, trades_, trips_;
  std::unique_ptr<LineFile> equity_;
  std::unique_ptr<EntryFilesOut> journal_;
  DoubleBuffer<TradeBatch> rows_{[this](TradeBatch& batch) { write(batch); }};
};

Summary summary_of(const Config& config, const std::string& run_id, const Run& run, bool complete);

// "35 bars of BTC-USD are missing in 2 gaps, the longest (30) from ... until ...".
std::string text_of(const DataGaps& gaps);

// The content of run.json but for versions, inputs and files; with where it is, if anywhere.
std::string summary_json(const Summary& summary, const std::string& directory);

// {"name": value, ...} with every number to its last bit.
std::string json_of(const std::vector<Figure>& figures);

}  // namespace tally::backtest
