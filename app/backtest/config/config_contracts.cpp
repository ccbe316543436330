// Reads the configuration of a strategy role (a placeholder for a product) that trades futures or options, and loads the bars of
// all its contracts.
#include "app/backtest/config/config_contracts.hpp"

#include <algorithm>
#include <map>

#include "market/boundary/possible.hpp"
#include "market/instrument_resolver/contract_rule.hpp"
#include "app/backtest/config/config_market.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "app/backtest/prices/universe_sessions.hpp"
#include "files/chains/future_chain_file.hpp"
#include "files/wall_time.hpp"
#include "files/yaml_section.hpp"

namespace tally::backtest {
namespace {

using Bars = std::vector<BarObserved>;
struct ContractBars {
  Bars bars;
  std::vector<BarQuoted> quotes;
};
using BarsByName = std::map<std::string, ContractBars>;

std::vector<std::string> cells_of(const std::string& list) {
  std::vector<std::string> cells(1);
  for (const char c : list)
    if (c == ',')
      cells.emplace_back();
    else
      cells.back() += c;
  return cells;
}

// Builds a contract's name from its identifying columns (expiry, strike, right), in the contract resolver's format.
class ContractNames {
 public:
  ContractNames(const ContractBinding& binding, const instruments::Holidays& holidays, const BarRows& rows)
      : binding_(binding), holidays_(holidays) {
    const std::vector<std::string> columns = cells_of(rows.contract_header());
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (columns[i].starts_with("expir")) expiry_ = i;
      if (columns[i] == "strike") strike_ = i;
      if (columns[i] == "right") right_ = i;
    }
    if (expiry_ == none || (binding.is_option() && (strike_ == none || right_ == none)))
      throw TextFileError("lacks the columns that identify a contract: expiry" +
                          std::string(binding.is_option() ? ", strike and right" : ""));
  }

  std::string of(const std::string& contract) const {
    const std::vector<std::string> cells = cells_of(contract);
    const std::string underlying(binding_.underlying.text());
    if (binding_.is_option()) {
      instruments::OptionChain chain;
      chain.underlying = binding_.underlying;
      instruments::OptionRow row;
      row.expiry = day_of(cells[expiry_]);
      row.strike = Price::parse(cells[strike_]);
      row.right = cells[right_].starts_with('P') || cells[right_].starts_with('p') ? OptionRight::put : OptionRight::call;
      return instruments::name_of(chain, row);
    }
    instruments::FutureRow row;
    row.expiry = last_day_of(cells[expiry_]);
    if (holidays_.contains(row.expiry)) row.expiry = instruments::last_trading_day(row.expiry, holidays_);
    return instruments::name_of(instruments::FutureChain{underlying, 0, {}}, row);
  }

 private:
  static constexpr std::size_t none = SIZE_MAX;
  const ContractBinding& binding_;
  const instruments::Holidays& holidays_;
  std::size_t expiry_ = none, strike_ = none, right_ = none;
};

struct ContractFile {
  std::filesystem::path path;
  std::optional<QuoteSide> side;
  std::optional<UniverseSessions> universe{};  // set for a universe file, whose rows describe the session before their date
};

BarsByName read_contract_bars(const ContractFile& file, const ContractBinding& binding, const instruments::Holidays& holidays,
                              std::int64_t length) {
  TableOptions options;
  if (file.universe) options.columns = "time=file_date";
  BarRows rows(file.path, file.side, options);
  if (const auto usual = rows.usual_length_ns(); usual && *usual > length && !file.universe)
    throw TextFileError(file.path.string() +
                        ": its bars are longer than the backtest's timeframe. Use shorter bars or raise "
                        "'timeframe'.");
  const Time now = wall_time();
  BarsByName all;
  std::map<std::string, ContractBars*> by_cells;  // keyed by the identifying cells, so that each name is built only once
  try {
    const ContractNames names(binding, holidays, rows);
    for (BarRow row; rows.next(row);) {
      if (!row.priced) continue;
      ContractBars*& series = by_cells[row.contract];
      BarObserved bar;
      if (!series) series = &all[names.of(row.contract)];
      set_bar(bar, row, rows.middles(), false, length);
      if (file.universe) {
        bar.closed_at = {(file.universe->session_of(row.at.ns / ns_per_day) + 1) * ns_per_day};
        bar.opened_at = bar.closed_at + -length;
      }
      if (const auto why = boundary::refusal(bar, {{&binding.product, 1}, now})) throw TextFileError(why->text());
      series->bars.push_back(bar);
      if (const auto quotes = quotes_of(row, bar)) series->quotes.push_back(*quotes);
    }
  } catch (const TextFileError& error) {
    throw TextFileError(rows.where() + ": " + error.what());
  } catch (const std::runtime_error& error) {
    throw TextFileError(rows.where() + ": " + error.what());
  }
  for (auto& [name, series] : all) {
    Bars& bars = series.bars;
    std::ranges::stable_sort(series.quotes, {}, &BarQuoted::closed_at);
    std::ranges::stable_sort(bars, {}, &BarObserved::closed_at);
    for (std::size_t i = 1; i < bars.size(); ++i)
      if (bars[i].closed_at - bars[i - 1].closed_at < length)
        throw TextFileError(file.path.string() + ": bars of " + name +
                            " are less than one timeframe apart. Remove duplicate "
                            "rows, or set 'timeframe' to the length of the bars.");
  }
  return all;
}

void add_series(Config& config, ProductId product, BarsOf of, ContractBars series) {
  BarSource source;
  source.product = product;
  source.of = of;
  hold_in_memory(source, std::move(series.bars), std::move(series.quotes));
  config.bars.push_back(std::move(source));
}

// Builds the continuous series. Each bar comes from the contract that the rule selected at the bar's open.
Bars continuous_series_of(const BarsByName& contracts, const instruments::ContractRule& rule) {
  Bars all;
  for (const auto& [name, series] : contracts)
    for (const BarObserved& bar : series.bars)
      if (rule.read_at(bar.opened_at) == name) all.push_back(bar);
  std::ranges::stable_sort(all, {}, &BarObserved::closed_at);
  return all;
}

std::optional<QuoteSide> side_of(YamlSection& section) {
  if (!section.has("side")) return std::nullopt;
  const std::string side = section.value<std::string>("side");
  if (side == "bid") return QuoteSide::bid;
  if (side == "ask") return QuoteSide::ask;
  if (side != "mid") section.refuse("side", "'" + side + "' is not one of bid, ask, mid");
  return QuoteSide::middle;
}

bool is_known(const std::vector<ProductDefined>& products, ProductId product) {
  return std::ranges::find(products, product, &ProductDefined::product) != products.end();
}

}  // namespace

void read_contract_role(YamlSection section, const std::string& role, StrategyChoice& choice, Config& config) {
  const auto find = [&](const std::string& named) { return file_beside(config, named); };
  // Daily bars carry only a date, which is treated as a UTC day.
  const bool daily = config.timeframe_ns == ns_per_day;
  ContractRoleChoice chosen;
  ContractBinding& binding = chosen.binding =
      read_contract_binding(section, role, config.profile.products.front(), daily ? "UTC" : "America/New_York", find);
  ContractFile file{section.has("bars") ? find(section.value<std::string>("bars")) : binding.files.chain, side_of(section)};
  const std::string settlement = section.has("settlement") ? section.value<std::string>("settlement") : "cash";
  if (settlement != "cash" && settlement != "physical")
    section.refuse("settlement", "'" + settlement + "' is not one of cash, physical");
  binding.product.contract.emplace().cash_settled = settlement == "cash";  // the roller fills in each contract's other terms
  section.finish();

  const ProductId underlying = binding.underlying;
  const std::string name(underlying.text());
  for (const StrategyBinding& other : choice.bind)
    if (other.product == underlying) section.refuse("underlying", "'" + name + "' is already bound to role " + other.role);
  chosen.rule = contract_rule_of(binding);
  OptionChainFiles chain_files;
  chain_files.chain = file.path;
  const instruments::Holidays holidays = chosen.rule->holidays();
  if (is_universe(chain_files)) file.universe = UniverseSessions::of_file(file.path, holidays);
  if (binding.is_option() && is_universe(binding.files))
    chosen.rule = with_last_session_fallback(chosen.rule, name, UniverseSessions::of_file(binding.files.chain, holidays));

  const auto series = std::ranges::find(config.bars, underlying, &BarSource::product);
  if (series == config.bars.end() && binding.reads_underlying)
    section.refuse("underlying", "the 'bars' section does not list '" + name + "', which the strategy's rules need");
  if (series != config.bars.end() && series->of == BarsOf::product && !binding.reads_underlying)
    section.refuse("underlying", "'" + name + "' is also listed under 'bars'. Set 'reads: underlying', or remove it there.");
  if (series != config.bars.end() && series->of == BarsOf::role)
    for (const StrategyChoice& other : config.strategies)
      for (const ContractRoleChoice& other_role : other.contracts)
        if (other_role.binding.underlying == underlying && other_role.rule->text() != chosen.rule->text())
          section.refuse("underlying", "'" + name + "' already uses another contract rule. List its own bars under 'bars'.");

  const BarsByName contracts = read_contract_bars(file, binding, holidays, config.timeframe_ns);
  if (contracts.empty()) section.refuse("underlying", "no contract has a bar in " + file.path.string());
  if (!is_known(config.profile.products, underlying))
    config.profile.products.emplace_back(product_of(binding, underlying)).contract.reset();
  if (series == config.bars.end())
    add_series(config, underlying, BarsOf::role, {continuous_series_of(contracts, *chosen.rule), {}});
  for (const auto& [contract, bars] : contracts) {
    const ProductId id(contract);
    if (config.product(id)) continue;
    config.contracts.push_back(product_of(binding, id));
    add_series(config, id, BarsOf::contract, bars);
  }
  for (const auto& path : {binding.files.chain, binding.files.underlying, binding.files.open_interest, binding.files.trades,
                           std::filesystem::path(binding.holidays), file.path})
    if (!path.empty() && std::ranges::find(chosen.files, path) == chosen.files.end()) chosen.files.push_back(path);
  choice.bind.push_back({role, underlying});
  choice.contracts.push_back(std::move(chosen));
}

}  // namespace tally::backtest
