// Loads a backtest's facts (corporate actions and non-trade payments) from its facts files and price files, adjusts them to the
// prices, and sorts them by the time at which they are booked.
#include "app/backtest/inputs/scheduled_facts.hpp"

#include <algorithm>
#include <cmath>

#include "actors/treasury/facts/fact_register.hpp"
#include "app/backtest/prices/held_bars.hpp"
#include "app/backtest/prices/split_detector.hpp"
#include "app/exit_code.hpp"
#include "files/facts/ex_dates.hpp"
#include "files/facts/fact_file.hpp"
#include "files/facts/minor_units.hpp"
#include "files/tables/column_mapping.hpp"
#include "files/tables/product_name.hpp"
#include "files/tables/table_file.hpp"

namespace tally::backtest {
namespace {

// Infers the product of a facts file: the backtest's only product, or the longest product name that begins the file name, as in
// AAPL_dividends.csv. Returns "" if there is none.
std::string product_of_fact_file(const Config& config, const std::string& file_name) {
  const std::string name = product_name_of(file_name);
  std::string_view best;
  for (const BarSource& bars : config.bars) {
    const std::string_view product = bars.product.text();
    const bool named = name.starts_with(product) && name.find_first_of("._-", product.size()) == product.size();
    if ((named || config.bars.size() == 1) && product.size() > best.size()) best = product;
  }
  return std::string(best);
}

// The account validates each fact when it is due. This adds the backtest's own checks, and covers facts before the first bar.
void check_fact_row(const Config& config, const FactFileSource& source, const FactRow& row) {
  const auto fail = [&](const std::string& why) { throw InputError(InputProblem::no_value, source.file, row.line, why); };
  const AccountFact& fact = row.fact;
  if (!fact.product.empty() && !config.bars_of(fact.product))
    fail("the backtest has no bars of product '" + std::string(fact.product.text()) +
         "'. Pass --facts PRODUCT=FILE to use the file for one product, or set 'otherProducts: skip' for it in a configuration");
  if (lacks_product(fact)) fail("the row has no product. Pass --facts PRODUCT=FILE, or add a column named product");
  if (!fact.into.empty() && !config.bars_of(fact.into))
    fail("the backtest has no bars to value '" + std::string(fact.into.text()) + "' with. Add them under 'bars'");
  if (has_share_ratio(fact.kind) && (fact.new_shares <= 0 || fact.old_shares <= 0))
    fail("the ratio is missing. Fill in the columns new and old, e.g. 7 and 1");
}

std::map<ProductId, std::vector<SourcedFact>> listed_facts_of(const Config& config) {
  std::map<ProductId, std::vector<SourcedFact>> by_product;
  for (const FactFileSource& source : config.fact_files) {
    const std::string name = std::filesystem::path(source.file).filename().string();
    const ProductId implied(product_of_fact_file(config, name));
    const auto zone_of = [&](ProductId product) { return exchange_zone_of(config, product.empty() ? implied : product); };
    for (FactRow& row : read_fact_file(source.file, source.options, zone_of)) {
      if (lacks_product(row.fact)) row.fact.product = implied;
      if (source.skips_other_products && !row.fact.product.empty() && !config.bars_of(row.fact.product)) continue;
      check_fact_row(config, source, row);
      by_product[row.fact.product].push_back(
          {std::move(row.fact), name + " line " + std::to_string(row.line), false, row.split_adjusted, row.day});
    }
  }
  return by_product;
}

// An ex-date begins when the daily bar of that date opens, whichever time the price file stamps it with.
void align_with_daily_bars(std::vector<SourcedFact>& facts, const PriceHistory* history) {
  for (SourcedFact& listed : facts) {
    if (!listed.day) continue;
    AccountFact& fact = listed.fact;
    const Time midnight = fact_time_on(*listed.day, fact.kind, Zone("UTC"));
    const Time at = history ? history->session_open(midnight) : midnight;
    if (fact.pay_at && *fact.pay_at >= fact.effective_at) fact.pay_at = std::max(*fact.pay_at, at);
    fact.effective_at = at;
  }
}

// Returns nullopt unless the price file has corporate action columns, or its bars are `needed`.
std::optional<PriceHistory> price_history_of(const Config& config, const BarSource& bars, bool needed) {
  if (bars.made || bars.file.empty()) return std::nullopt;
  TableOptions options = bars.table_options();
  options.say = {};  // the run prints the notes
  if (!bars.problems.empty()) options.bad_bars = "repair";
  const bool columns = bars.adjusted != PriceAdjustment::all && lists_actions(bars);
  if (!columns && !needed) return std::nullopt;
  if (bars.held)
    if (auto history = bars.held->history(bars.stamped_at_end, config.timeframe_ns, columns)) return history;
  BarRows rows(bars.file, bars.side, options);
  rows.prefer_plain();
  return PriceHistory(rows, bars.stamped_at_end, config.timeframe_ns, columns);
}

// Strategies and the benchmark need the value of a spin-off: the last close of the delivered shares, or else their first open.
void price_spin_off(const Config& config, AccountFact& fact) {
  if (fact.kind != FactKind::spin_off || fact.price || fact.into.empty()) return;
  const auto delivered = price_history_of(config, *config.bars_of(fact.into), true);
  if (!delivered || delivered->rows().empty()) return;
  const std::size_t row = ex_row_of(*delivered, fact.effective_at);
  fact.price =
      Price::from_units(std::llround(1e9 * (row > 0 ? delivered->rows()[row - 1].close : delivered->rows().front().open)));
}

// Converts amounts between pence and pounds to match the prices. A default configuration does not know the prices' currency, and
// uses the first currency that a fact names. Returns true if the prices were assumed to be in pounds without confirmation.
bool convert_to_price_unit(const Config& config, const BarSource& bars, std::vector<SourcedFact>& facts) {
  const ProductDefined* const product = config.product(bars.product);
  const std::string product_currency =
      product && !product->currency.empty() ? product->currency : config.profile.account.currency;
  const ColumnMapping mapping(bars.words.columns);
  const bool unknown = !config.made_up.empty() || mapping.of("prices") || mapping.of("dividends");
  std::string quoted = unknown && !has_minor_quotes(major_currency_of(product_currency)) ? "" : product_currency;
  bool assumed = false;
  for (SourcedFact& listed_fact : facts) {
    if (listed_fact.fact.currency.empty() || listed_fact.fact.kind == FactKind::broker_fee) continue;
    if (quoted.empty()) {
      quoted = major_currency_of(listed_fact.fact.currency);
      if (quoted != product_currency && bars.words.say)
        bars.words.say(listed_fact.origin + ": the prices are taken to be in " + quoted + ", like this row");
    }
    convert_minor_units(listed_fact.fact, quoted);
    if (listed_fact.fact.currency != quoted) continue;  // the account will deny a fact in another currency
    listed_fact.fact.currency = product_currency;
    assumed = has_minor_quotes(quoted) && !mapping.of("prices");
  }
  return assumed;
}

// Dividends in pounds on prices in pence would be a hundred times too small.
void require_prices_in_pounds(const std::vector<SourcedFact>& facts, const PriceHistory& history) {
  constexpr double yield_min = 0.0015;
  std::string problem;
  for (const SourcedFact& listed_fact : facts) {
    const std::size_t row = ex_row_of(history, listed_fact.fact.effective_at);
    if (listed_fact.fact.kind != FactKind::dividend || !listed_fact.fact.per_unit || row == 0 || row == history.rows().size())
      continue;
    const double close = history.rows()[row - 1].close;
    if (approximate_value(*listed_fact.fact.per_unit) >= yield_min * close) return;
    problem =
        listed_fact.origin + ": a dividend of " + listed_fact.fact.per_unit->text() + " on a price of " + approximate_text(close);
  }
  if (!problem.empty())
    throw ActionMismatch(problem +
                         " suggests that the prices are in pence. Pass --columns prices=pence or --columns prices=pounds");
}

std::vector<SourcedFact> facts_to_book(const Config& config, const BarSource& bars, std::vector<SourcedFact> facts) {
  const bool pounds_assumed = convert_to_price_unit(config, bars, facts);
  const auto needs_bars = [&](const SourcedFact& listed_fact) {
    return listed_fact.fact.kind == FactKind::split || config.timeframe_ns >= ns_per_day || pounds_assumed;
  };
  const std::optional<PriceHistory> history = price_history_of(config, bars, std::ranges::any_of(facts, needs_bars));
  if (config.timeframe_ns >= ns_per_day) align_with_daily_bars(facts, history ? &*history : nullptr);
  for (SourcedFact& listed_fact : facts) price_spin_off(config, listed_fact.fact);
  const AdjustmentSettings settings{std::filesystem::path(bars.file).filename().string(), bars.adjusted, bars.words.say,
                                    config.from.value_or(Time{INT64_MIN}), config.until.value_or(Time{INT64_MAX})};
  facts = adjust_to_prices(bars.product, std::move(facts), history ? &*history : nullptr, settings);
  if (pounds_assumed && history) require_prices_in_pounds(facts, *history);
  return facts;
}

// Returns when to book a fact. Funding inside a bar waits until the bar's fills are known at its close. An expiry or exercise is
// booked a nanosecond early, before the account would settle the contract automatically.
Time due_time_of(const AccountFact& fact, std::int64_t bar_ns) {
  if (fact.kind == FactKind::expiry || fact.kind == FactKind::exercise) return fact.effective_at + -1;
  const std::int64_t into_bar = (fact.effective_at.ns % bar_ns + bar_ns) % bar_ns;
  const bool waits = fact.kind == FactKind::funding && bar_ns <= ns_per_day && into_bar != 0;
  return waits ? fact.effective_at + (bar_ns - into_bar) : fact.effective_at;
}

}  // namespace

void load_facts(Config& config) try {
  std::string problems;
  auto code = exit_failed;  // the exit code for an invalid bar, as if the run had reached it
  const auto report = [&](const std::string& lines) { problems.append(problems.empty() ? "" : "\n").append(lines); };
  auto by_product = listed_facts_of(config);
  for (const BarSource& bars : config.bars) {
    std::vector<SourcedFact>& facts = by_product[bars.product];
    if (!bars.problems.empty()) report(bars.problems);
    try {
      facts = facts_to_book(config, bars, std::move(facts));
    } catch (const TextFileError& error) {
      if (dynamic_cast<const ActionMismatch*>(&error) != nullptr) code = exit_usage;
      const std::string lines = error.what();
      if (bars.problems.find(lines.substr(0, lines.find('\n'))) == std::string::npos) report(lines);
    }
  }
  if (!problems.empty()) throw CommandFailed(code, problems);
  for (auto& [product, facts] : by_product)
    for (SourcedFact& listed_fact : std::exchange(facts, {})) {
      const Time due = due_time_of(listed_fact.fact, config.timeframe_ns);
      config.facts.push_back({std::move(listed_fact.fact), std::move(listed_fact.origin), listed_fact.from_prices, due});
    }
  // On one ex-date, a dividend per old share is booked before the split, and any other after it.
  std::ranges::stable_sort(config.facts, {}, [](const ScheduledFact& listed_fact) {
    const int rank = listed_fact.fact.per_old_share ? 0 : listed_fact.fact.kind == FactKind::split ? 1 : 2;
    return std::tuple(listed_fact.due.ns, listed_fact.fact.effective_at.ns, rank, listed_fact.fact.product.text());
  });
} catch (const ActionMismatch& mismatch) {
  throw CommandFailed(exit_usage, mismatch.what());
}

Zone exchange_zone_of(const Config& config, ProductId product) {
  if (config.timeframe_ns >= ns_per_day) return Zone("UTC");
  const BarSource* bars = config.bars_of(product);
  if (bars && !bars->words.file_zone.empty()) return Zone(bars->words.file_zone);
  return config.profile.account.time_zone.empty() ? config.statistics.zone : Zone(config.profile.account.time_zone);
}

FactFileSource fact_source_of(const std::string& argument) {
  const auto [product, file] = split_product_and_file(argument);
  FactFileSource source{file};
  source.options.product = product;
  return source;
}

std::string shared_columns_of(const std::string& columns) {
  std::string shared;
  const ColumnMapping mapping(columns);
  for (const auto& [key, value] : mapping.by_name)
    if (key == "decimal" || key == "dividends" || key == "sheet") add_to_mapping(shared, key, value);
  return shared;
}

void share_table_options(Config& config, const TableOptions& options) {
  const auto share = [&](TableOptions& file_options) {
    file_options.say = options.say;
    if (file_options.time.empty()) file_options.time = options.time;
    if (file_options.columns.empty()) file_options.columns = shared_columns_of(options.columns);
  };
  for (FactFileSource& facts : config.fact_files) share(facts.options);
  for (SignalFileSource& signals : config.signal_files) share(signals.options);
}

}  // namespace tally::backtest
