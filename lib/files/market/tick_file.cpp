#include "files/market/tick_file.hpp"

#include <charconv>

#include "market/boundary/possible.hpp"
#include "files/wall_time.hpp"

namespace tally {

using market::Level;
using market::QuoteTick;
using market::TradeTick;

TickFile::TickFile(const std::filesystem::path& file, bool negative_prices, const TableOptions& words)
    : file_(file, tick_table, words),
      negative_prices_(negative_prices),
      machine_(wall_time()),
      price_(file_.column("price")),
      size_(file_.column("size")),
      bid_(file_.column("bid")),
      ask_(file_.column("ask")),
      bid_size_(file_.column("bid_size")),
      ask_size_(file_.column("ask_size")),
      exchange_(file_.column("exchange")),
      conditions_(file_.column("conditions_hex")),
      suspicious_(file_.column("suspicious")) {
  // MetaTrader writes quotes and trades in one row, and of the quotes what changed.
  changes_only_ = bid_ && ask_ && file_.column("flags");
  const bool trades = price_ && size_ && !changes_only_, two_sides = bid_ && ask_;
  if (trades == two_sides)
    throw InputError(
        InputProblem::missing_column, file.string(), 1,
        "cannot find the tick columns. Expected ts_utc,price,size (or amount) for trades, or ts_utc,bid,ask for quotes");
  file_.require_time("ts_utc");
  file_.expect_one_symbol();
  if (trades) bid_.reset();  // one of the two alone is some other column
}

bool TickFile::next(TradeTick& trade) {
  if (!file_.next()) return false;
  trade.at = trade.received_at = time();
  trade.price = decimal<Price>(*price_, price_decimals_);
  if (trade.price < Price{} && !negative_prices_)
    file_.fail(InputProblem::out_of_range,
               "the trade price is negative. To allow this, pass --negative-prices or set negativePrices: true in the profile");
  trade.size = decimal<Quantity>(*size_, size_decimals_);
  read_labels(trade);
  return true;
}

bool TickFile::next(QuoteTick& quote) {
  if (!file_.next()) return false;
  quote.at = quote.received_at = time();
  quote.bid = side(*bid_, bid_size_, bid_before_);
  quote.ask = side(*ask_, ask_size_, ask_before_);
  read_labels(quote);
  return true;
}

Time TickFile::time() const {
  if (boundary::is_future(file_.time(), machine_))
    file_.fail(InputProblem::no_time,
               "'" + std::string(file_.cell(*file_.time_column())) + "' is in the future. Check the timestamp and its time zone");
  return file_.time();
}

std::uint32_t TickFile::conditions() const {
  const std::string_view cell = file_.cell(*conditions_);
  std::uint32_t flags = 0;
  const auto [end, code] = std::from_chars(cell.data(), cell.data() + cell.size(), flags, 16);
  if (!cell.empty() && (code != std::errc() || end != cell.data() + cell.size()))
    file_.fail(InputProblem::no_number,
               "conditions '" + std::string(cell.substr(0, 48)) + "' is not a 32-bit hexadecimal number");
  return flags;
}

template <class Tick>
void TickFile::read_labels(Tick& tick) const {
  try {
    if (exchange_) tick.exchange = market::ExchangeCode(file_.cell(*exchange_));
  } catch (const NameError& error) {
    file_.fail(InputProblem::no_value, std::string("exchange: ") + error.what());
  }
  if (conditions_) tick.conditions = conditions();
  if (!suspicious_) return;
  const std::string_view cell = file_.cell(*suspicious_);
  if (cell != "0" && cell != "1") file_.fail(InputProblem::no_value, "suspicious must be 0 or 1");
  tick.suspicious = cell == "1";
}

template <class D>
D TickFile::decimal(std::size_t column, int& decimals) const {
  const auto written = file_.number<D>(column);
  decimals = std::max(decimals, written.decimals);
  return written.value;
}

std::optional<Level> TickFile::side(std::size_t column, const std::optional<std::size_t>& size, std::optional<Level>& before) {
  if (file_.blank(column)) return changes_only_ ? before : std::nullopt;
  Level level;
  level.price = decimal<Price>(column, price_decimals_);
  if (size && !file_.blank(*size)) level.quantity = decimal<Quantity>(*size, size_decimals_);
  if (level.price == Price{} && !negative_prices_) return std::nullopt;
  if (changes_only_) before = level;
  return level;
}

}  // namespace tally
