#include "files/lots/fill_file.hpp"

#include <algorithm>
#include <limits>

#include "market/boundary/possible.hpp"
#include "files/lots/order_status.hpp"
#include "files/lots/row_problems.hpp"
#include "files/wall_time.hpp"

namespace tally {
namespace {

Multiplier multiplier_cell(const TableFile& rows, std::size_t column) {
  const Quantity value = rows.number<Quantity>(column).value;
  constexpr Int128 one = Quantity::whole(1).units();
  const bool whole = value.units() % one == 0;
  if (value <= Quantity{} || (whole ? value.units() / one : value.units()) > std::numeric_limits<std::int64_t>::max())
    rows.fail(InputProblem::out_of_range, rows.header()[column] + " must be a positive number");
  if (whole) return static_cast<std::int64_t>(value.units() / one);
  return Multiplier::of(Ratio::from_units(static_cast<std::int64_t>(value.units())));
}

std::size_t mapped_column(const TableFile& rows, const std::string& name) {
  try {
    return rows.required_column(name);
  } catch (const InputError& missing) {
    rows.fail(missing.problem, missing.cause + ". If it has another name, pass --columns " + name + "=NAME");
  }
}

std::optional<std::string> trade_refusal(const Trade& trade, bool negative_prices, Time now) {
  if (trade.price.value < Price{} && !negative_prices) return "price is negative. Pass --negative-prices to allow this";
  // A price of zero is allowed, because an option that expires is booked at it.
  ProductDefined product;
  set_multiplier(product, trade.multiplier);
  product.negative_prices = true;
  ExecutionReported report;
  report.type = ExecutionType::trade;
  report.last_quantity = trade.quantity.value;
  report.last_price = trade.price.value;
  report.fee = trade.fee.value;
  if (const auto why = boundary::refusal(report, {{&product, 1}, now})) return why->text();
  return std::nullopt;
}

}  // namespace

std::optional<std::string> impossible_trade(const Trade& trade, bool negative_prices) {
  const Time now = wall_time();
  if (boundary::is_future(trade.at, now)) return "the trade is in the future. Check the timestamp and its time zone";
  return trade_refusal(trade, negative_prices, now);
}

FillFile::FillFile(const std::filesystem::path& file, bool negative_prices, const TableOptions& words)
    : rows_(file, fill_table, words),
      negative_prices_(negative_prices),
      machine_(wall_time()),
      symbol_(mapped_column(rows_, "symbol")),
      quantity_(mapped_column(rows_, "qty")),
      price_(mapped_column(rows_, "price")),
      side_(rows_.column("side")),
      fee_(rows_.column("fee")),
      currency_(rows_.column("currency")),
      multiplier_(rows_.column("multiplier")),
      trade_(rows_.column("trade_id")),
      order_(rows_.column("order_id")),
      fill_(rows_.column("fill_id")),
      account_(rows_.column("account_id")),
      strategy_(rows_.column("strategy_id")),
      status_(status_column(rows_)),
      contracts_(rows_) {
  try {
    rows_.require_time("ts_utc");
  } catch (const InputError& missing) {
    fail(missing.problem, missing.cause + ". If it has another name, pass --columns time=NAME");
  }
  if (!trade_) trade_ = fill_;
  if (!fill_) fill_ = trade_;
  if (rows_.documented() && side_) {
    for (const char* const name : {"fee", "currency"}) mapped_column(rows_, name);
    if (!trade_) fail(InputProblem::missing_column, "the file needs a 'trade_id' or 'fill_id' column");
    if (!multiplier_) rows_.add_note("multiplier 1 assumed");
    std::vector<std::size_t> book{symbol_};
    for (const auto& owner : {account_, strategy_})
      if (owner) book.push_back(*owner);
    rows_.group_by(std::move(book));
    rows_.sort_if_needed();
  } else {
    rows_.sort_by_time();
    statement_.emplace(rows_);
    contracts_.separate();
    if (!trade_) rows_.add_note("no trade IDs found, so identical rows count as separate trades");
  }
  for (const auto& owner : {account_, strategy_}) {
    if (!owner) continue;
    const std::string& written = rows_.written()[*owner];
    owner_columns_.push_back(name_key(written) == name_key(rows_.header()[*owner]) ? written : rows_.header()[*owner]);
  }
}

std::string_view FillFile::text(std::size_t column) const {
  if (rows_.cell(column).empty()) fail(InputProblem::no_value, rows_.header()[column] + " is empty");
  return rows_.cell(column);
}

bool FillFile::next(Trade& trade) {
  do {
    if (!rows_.next()) return false;
    trade.key.symbol = contracts_.symbol();
  } while (statement_ && !statement_->read(trade));
  trade.key.account = account_ ? text(*account_) : "";
  trade.key.strategy = strategy_ ? text(*strategy_) : "";
  if (trade.key.symbol.empty()) fail(InputProblem::no_value, "symbol is empty");
  read_ids(trade);
  trade.at = rows_.time();
  if (!statement_) {
    read_documented(trade);
    Time& newest = newest_.try_emplace(trade.key, trade.at).first->second;
    if (trade.at < newest)
      fail(InputProblem::out_of_order,
           "this row is older than a previous row for " + trade.key.symbol + ". Sort the file by time");
    newest = trade.at;
  }
  if (trade.quantity.value <= Quantity{})
    fail(InputProblem::out_of_range, "qty must be positive. Use the side column for the direction");
  judge(trade);
  contracts_.take(trade);
  return true;
}

BrokerStatement FillFile::read_all() {
  BrokerStatement all;
  all.format = "list of fills";
  all.has_trades = true;
  if (statement_) statement_->keep_position_rows();
  RowProblems problems;
  problems.read_rows([&] {
    Trade trade;
    if (!next(trade)) return false;
    all.trades.push_back({trade, rows_.line()});
    if (statement_) statement_->add_details(all.trades.back());
    return true;
  });
  problems.throw_if_any();
  std::ranges::stable_sort(all.trades, {}, [](const ImportedTrade& one) { return one.trade.at; });
  if (statement_) add_position_rows(statement_->position_rows(), all);
  if (statement_) statement_->finish(all);
  return all;
}

void FillFile::judge(const Trade& trade) const {
  if (boundary::is_future(trade.at, machine_))
    fail(InputProblem::no_time,
         "'" + std::string(rows_.cell(*rows_.time_column())) + "' is in the future. Check the timestamp and its time zone");
  if (const auto why = trade_refusal(trade, negative_prices_, machine_)) fail(InputProblem::out_of_range, *why);
}

void FillFile::read_ids(Trade& trade) const {
  trade.order = order_ ? rows_.cell(*order_) : "";
  if (!trade_) {
    trade.fill = "line-" + std::to_string(rows_.line());
    trade.id = ExecutionId(trade.fill);
    return;
  }
  try {
    trade.id = statement_ ? execution_id(text(*trade_)) : ExecutionId(text(*trade_));
  } catch (const NameError& error) {
    fail(InputProblem::no_value, rows_.header()[*trade_] + ": " + error.what());
  }
  trade.fill = text(*fill_);
}

void FillFile::read_documented(Trade& trade) {
  // Each row has the id of a fill, so its order may well be open, or cancelled after a partial fill.
  const RowStatus status = status_ ? row_status(rows_.cell(*status_)) : RowStatus::blank;
  const bool is_of_order = status_ && name_key(rows_.written()[*status_]).starts_with("ord");
  if ((status == RowStatus::cancelled && !is_of_order) || status == RowStatus::busted) refuse_status(rows_, *status_);
  if (status_ && status != RowStatus::partial) note_status(rows_, *status_);
  const std::string_view word = rows_.cell(*side_);
  const auto side = side_named(word);
  if (!side) fail(InputProblem::no_value, "side: '" + std::string(word.substr(0, 48)) + "' is not valid. Expected buy or sell");
  trade.side = *side;
  trade.quantity = rows_.number<Quantity>(quantity_);
  trade.price = rows_.number<Price>(price_);
  trade.fee = rows_.number<Money>(*fee_);
  trade.currency = text(*currency_);
  trade.multiplier = multiplier_ ? multiplier_cell(rows_, *multiplier_) : Multiplier{};
}

std::vector<std::string> FillFile::owner_cells(const BookKey& key) const {
  std::vector<std::string> cells;
  if (account_) cells.push_back(key.account);
  if (strategy_) cells.push_back(key.strategy);
  return cells;
}

std::vector<std::string> FillFile::unread_columns() const {
  std::vector<std::string> unread;
  for (std::size_t i = 0; i < rows_.header().size(); ++i) {
    const std::string& name = rows_.header()[i];
    const bool known = std::any_of(fill_table.columns.begin(), fill_table.columns.end(),
                                   [&](const KnownColumn& column) { return column.name == name; });
    const bool checked = i == status_ || contracts_.reads_column(i) || (statement_ && statement_->reads_column(i));
    if (!known && !checked && i != rows_.time_column()) unread.push_back(rows_.written()[i]);
  }
  return unread;
}

}  // namespace tally
