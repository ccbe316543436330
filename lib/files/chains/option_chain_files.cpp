#include "files/chains/option_chain_files.hpp"

#include <map>
#include <tuple>

#include "files/bar_rows.hpp"
#include "files/chains/chain_cells.hpp"

namespace tally {
namespace {

using namespace instruments;

constexpr std::int64_t bar_ns = 60 * ns_per_s;

// The part of a day that is over at a moment.
struct DaySoFar {
  std::int64_t start;
  Time at;

  bool has_bar(Time opened) const { return opened.ns >= start && opened.ns + bar_ns <= at.ns; }
  bool has(Time published) const { return published.ns >= start && published <= at; }
};

using ContractKey = std::tuple<Day, Price, Right>;
using Contracts = std::map<ContractKey, OptionRow>;

struct ContractColumns {
  explicit ContractColumns(const TableFile& rows)
      : right(rows.required_column("right")), strike(rows.required_column("strike")), expiry(rows.required_column("expiry")) {}

  OptionRow& in(Contracts& contracts, const TableFile& rows) const {
    const ContractKey key{rows.day_of(expiry), rows.number<Price>(strike).value, right_cell(rows, right)};
    OptionRow& row = contracts[key];
    std::tie(row.expiry, row.strike, row.right) = key;
    return row;
  }

  std::size_t right, strike, expiry;
};

void read_open_interest(const std::filesystem::path& file, const TableOptions& words, const DaySoFar& day, Contracts& contracts) {
  TableFile rows(file, chain_table, words);
  const ContractColumns contract(rows);
  const std::size_t ts = rows.required_column("ts_utc"), figure = rows.required_column("open_interest");
  std::map<const OptionRow*, Time> published;
  while (rows.next()) {
    const Time at = rows.time_of(ts);
    if (!day.has(at)) continue;
    OptionRow& row = contract.in(contracts, rows);
    const auto [known, fresh] = published.emplace(&row, at);
    if (!fresh && at < known->second) continue;
    known->second = at;
    row.open_interest = rows.number_if<Quantity>(figure);
  }
}

void read_quotes(const std::filesystem::path& file, const TableOptions& words, const DaySoFar& day, Contracts& contracts) {
  TableFile rows(file, chain_table, words);
  const ContractColumns contract(rows);
  const std::size_t ts = rows.required_column("ts_utc");
  const std::size_t bid = rows.required_column("bid_close"), ask = rows.required_column("ask_close");
  while (rows.next()) {
    const Time opened = rows.time_of(ts);
    if (!day.has_bar(opened)) continue;
    OptionRow& row = contract.in(contracts, rows);
    const Time complete = opened + bar_ns;
    if (row.quoted_at && complete < *row.quoted_at) continue;
    if (row.quoted_at == complete) rows.fail(InputProblem::contradiction, "duplicate bar for this contract and minute");
    row.quoted_at = complete;
    row.bid = rows.number_if<Price>(bid);
    row.ask = rows.number_if<Price>(ask);
  }
}

void read_trades(const std::filesystem::path& file, const TableOptions& words, const DaySoFar& day, Contracts& contracts) {
  TableFile rows(file, chain_table, words);
  const ContractColumns contract(rows);
  const std::size_t ts = rows.required_column("ts_utc"), volume = rows.required_column("volume");
  while (rows.next()) {
    if (!day.has_bar(rows.time_of(ts))) continue;
    OptionRow& row = contract.in(contracts, rows);
    row.volume = row.volume.value_or(Quantity{}) + rows.number<Quantity>(volume).value;
  }
}

void read_underlying_bars(const OptionChainFiles& files, const DaySoFar& day, OptionChain& chain) {
  BarRows rows(files.underlying, std::nullopt, files.words, BarRows::Late::given);
  for (BarRow row; rows.next(row);) {
    if (!row.priced || !day.has_bar(row.at) || (chain.underlying_price && row.at + bar_ns < chain.underlying_at)) continue;
    try {
      chain.underlying_price = price_of(row.prices[3], rows.middles());
    } catch (const DecimalError& error) {
      throw TextFileError(rows.where() + ": " + error.what());
    }
    chain.underlying_at = row.at + bar_ns;
  }
}

OptionChain empty_chain(const std::string& underlying, Time at, const Zone& zone) {
  OptionChain chain;
  chain.underlying = ProductId(underlying);
  chain.at = at;
  chain.today = zone.day_number(at.ns);
  return chain;
}

}  // namespace

bool is_universe(const OptionChainFiles& files) {
  return TableFile(files.chain, chain_table, files.words).column("file_date").has_value();
}

OptionChain read_minute_chain(const OptionChainFiles& files, const std::string& underlying, Time at, const Zone& zone) {
  OptionChain chain = empty_chain(underlying, at, zone);
  const DaySoFar day{zone.day_start(at.ns), at};
  Contracts contracts;
  read_quotes(files.chain, files.words, day, contracts);
  if (!files.open_interest.empty()) read_open_interest(files.open_interest, files.words, day, contracts);
  if (!files.trades.empty()) read_trades(files.trades, files.words, day, contracts);
  read_underlying_bars(files, day, chain);
  for (const auto& [key, row] : contracts) chain.rows.push_back(row);
  return chain;
}

OptionChain read_universe_chain(const OptionChainFiles& files, const std::string& underlying, Time at, const Zone& zone) {
  OptionChain chain = empty_chain(underlying, at, zone);
  TableFile rows(files.chain, chain_table, files.words);
  const ContractColumns contract(rows);
  const std::size_t date = rows.required_column("file_date"), volume = rows.required_column("volume");
  const std::size_t open_interest = rows.required_column("open_interest");
  const std::size_t volatility = rows.required_column("implied_volatility"), delta = rows.required_column("delta");
  while (rows.next()) {
    if (rows.day_of(date) != chain.today) continue;
    Contracts one;
    OptionRow row = contract.in(one, rows);
    row.volume = rows.number_if<Quantity>(volume);
    row.open_interest = rows.number_if<Quantity>(open_interest);
    if (rows.number_if<Ratio>(volatility).value_or(Ratio{}) != Ratio{}) row.greeks.delta = rows.number_if<Ratio>(delta);
    chain.rows.push_back(row);  // one that is there twice stays there twice: the resolver says so
  }
  TableFile prices(files.underlying, chain_table, files.words);
  const std::size_t priced = prices.required_column("file_date"), close = prices.required_column("close");
  while (prices.next()) {
    if (prices.day_of(priced) != chain.today) continue;
    chain.underlying_price = prices.number<Price>(close).value;
    chain.underlying_at = {zone.day_start(at.ns)};
  }
  return chain;
}

}  // namespace tally
