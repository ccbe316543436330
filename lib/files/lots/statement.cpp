// Converts the rows of any broker's table of fills into trades. It detects the file's conventions for sides, fee signs, order
// statuses and multipliers.
#include "files/lots/statement.hpp"

#include <algorithm>
#include <array>

#include "files/lots/coin_holdings.hpp"
#include "files/lots/order_status.hpp"
#include "files/statements/export_rows.hpp"
#include "files/tables/column_mapping.hpp"

namespace tally {
namespace {

// Quote currencies that a pair's symbol may end with. If one is a suffix of another, the longer comes first.
constexpr std::array<std::string_view, 22> quote_currencies = {"FDUSD", "USDT", "USDC", "TUSD", "BUSD", "USD", "EUR", "GBP",
                                                               "JPY",   "CHF",  "CAD",  "AUD",  "TRY",  "BRL", "DAI", "BTC",
                                                               "ETH",   "BNB",  "NOK",  "SEK",  "DKK",  "PLN"};

bool is_one_of(std::string_view word, std::string_view names) {
  return index_in_name_list(names, word) != std::string_view::npos;
}

// Whether the whole word unambiguously means buy or sell. Words that may name a product or its type, such as "BTC", "Stock" and
// "Best Buy", do not count.
bool is_unambiguous_side(std::string_view word) {
  return is_one_of(name_key(word),
                   "buy sell bought sold buytoopen buytoclose buytocover selltoopen selltoclose sellshort kauf verkauf "
                   "achat vente kjp salg kp slj compra venta acquisto vendita");
}

bool cancels_a_trade(std::string_view type) {
  const std::string key = name_key(type);
  return std::ranges::any_of(
      std::array{"cancel", "cxl", "storn", "annul", "reversal", "reversed", "bust", "void"}, [&](const char* word) {
        return key.starts_with(word) || (key.size() < 24 && !key.starts_with("you") && key.find(word) != std::string::npos);
      });
}

}  // namespace

std::optional<Side> side_named(std::string_view word) {
  const std::string key = name_key(word);
  if (key.starts_with("youbought")) return Side::buy;
  if (key.starts_with("yousold")) return Side::sell;
  if (is_one_of(key, "buyback* shortterm*")) return std::nullopt;
  if (key.ends_with("buy") || is_one_of(key, "b bto btc cover buy* bought* bot* kauf* achat* kjp* kp* compra* acquisto*"))
    return Side::buy;
  if (key.ends_with("sell") || is_one_of(key, "s sto stc sell* sold* sld* short* verkauf* vente* salg* slj* venta* vendita*"))
    return Side::sell;
  return std::nullopt;
}

std::string quote_currency_of(std::string_view pair) {
  for (const std::string_view currency : quote_currencies)
    if (pair.size() > currency.size() && pair.ends_with(currency)) return std::string(currency);
  return {};
}

std::size_t quote_currency_rank(std::string_view asset) {
  return index_in_name_list("TRY BRL JPY PLN USD USDT BUSD USDC FDUSD TUSD DAI EUR GBP AUD BTC ETH BNB", asset);
}

ExecutionId execution_id(std::string_view text) {
  if (text.size() > ExecutionId::length_max && text.find("::") != std::string_view::npos) text.remove_prefix(text.find("::") + 2);
  if (text.size() > ExecutionId::length_max) text.remove_prefix(text.size() - ExecutionId::length_max);
  return ExecutionId(text);
}

Statement::Statement(TableFile& rows)
    : rows_(rows),
      quantity_(rows.required_column("qty")),
      price_(rows.required_column("price")),
      side_(rows.column("side")),
      fee_(rows.column("fee")),
      fee_currency_(rows.column("fee_currency")),
      currency_(rows.column("currency")),
      multiplier_(rows.column("multiplier")),
      proceeds_(rows.column("proceeds")),
      total_(rows.column("total")),
      detail_(rows.column("detail")),
      cash_(rows) {
  find_order_columns();
  if (!side_) find_side();
  for (std::size_t i = 0; i < rows.written().size(); ++i) {
    const std::string key = name_key(rows.written()[i]);
    if (is_one_of(key, "realizedpl realizedpnl realisedpl realisedpnl realizedprofit realizedgainloss result")) realized_ = i;
    if (key == "currencyresult") realized_currency_ = i;
  }
  if (!multiplier_ && !proceeds_ && !cash_.column()) rows.add_note("multiplier 1 assumed");
  // A file may list the same trade at several levels of detail, such as order and execution. Only the finest level is read.
  constexpr std::string_view details = "execution trade fill order";
  std::size_t finest = std::string_view::npos, negative_fees = 0, positive_fees = 0;
  rows.look_ahead([&](const RowCells& cells) {
    if (detail_) finest = std::min(finest, index_in_name_list(details, name_key(cells[*detail_])));
    const auto fee = fee_ ? number_text(cells[*fee_], rows.decimal()) : std::nullopt;
    if (!fee || fee->text.find_first_of("123456789") == std::string::npos) return;
    ++(fee->text.starts_with('-') ? negative_fees : positive_fees);
  });
  if (finest != std::string_view::npos) wanted_detail_ = std::array{"execution", "trade", "fill", "order"}[finest];
  if (!fee_) {
    rows.add_note("no fees found");
    return;
  }
  // Interactive Brokers reports commissions as cash flows, so a cost is negative and a rebate is positive.
  const std::string name = name_key(rows.written()[*fee_]);
  fees_are_negative_ = name == "ibcommission" || name.starts_with("commfee") || name.starts_with("commin") ||
                       (negative_fees > 0 && positive_fees == 0);
  if (fees_are_negative_) rows.add_note("negative fees treated as costs");
}

// Detects whether the table lists orders rather than trades. The statuses "open" and "expired" are not enough, because a trading
// journal uses them for positions.
void Statement::find_order_columns() {
  std::optional<std::size_t> average;
  status_ = status_column(rows_);
  for (std::size_t i = 0; i < rows_.written().size(); ++i) {
    const std::string key = name_key(rows_.written()[i]);
    if (is_one_of(key, "filled filledqty filledquantity fillqty executed executedqty executedquantity qtyfilled")) filled_ = i;
    if (is_one_of(key, "avgprice averageprice fillprice filledprice avgfillprice averagefilledprice filledavgprice")) average = i;
    lists_orders_ |= is_one_of(key, "order* limit* timeinforce tif");
  }
  bool has_settled_status = false;
  rows_.look_ahead([&](const RowCells& cells) {
    const RowStatus status = status_ ? row_status(cells[*status_]) : RowStatus::blank;
    has_filled_status_ |= status == RowStatus::filled;
    has_settled_status |= status == RowStatus::completed && name_key(cells[*status_]) == "settled";
    lists_orders_ |= status == RowStatus::filled || status == RowStatus::partial || status == RowStatus::unfilled ||
                     status == RowStatus::cancelled || status == RowStatus::pending;
    if (!filled_ || is_missing_value(cells[*filled_])) return;
    if (const auto number = number_text(cells[*filled_], rows_.decimal()); !number || number->unit == "%") filled_.reset();
  });
  const std::string name = status_ ? name_key(rows_.written()[*status_]) : "";
  const bool lists_trades =
      !status_ || is_one_of(name, "tradestatus transactionstatus") || (has_settled_status && !has_filled_status_);
  lists_orders_ = (lists_orders_ && !lists_trades) || filled_;
  const ColumnMapping mapping(rows_.options().columns);
  if (filled_ && side_ && !mapping.of("qty")) quantity_ = *filled_;
  if (lists_orders_ && average && !mapping.of("price")) price_ = *average;
}

bool Statement::status_shows_execution(bool has_filled_quantity) {
  const RowStatus status = row_status(rows_.cell(*status_));
  if (has_filled_quantity && status != RowStatus::busted) return true;
  if (status == RowStatus::filled || status == RowStatus::completed) return true;
  if (status == RowStatus::unfilled || status == RowStatus::cancelled) return false;
  if (lists_orders_ && (status == RowStatus::open || status == RowStatus::pending)) return false;
  if (lists_orders_ && status == RowStatus::partial) {
    for (std::size_t i = 0; i < rows_.written().size(); ++i)
      if (name_key(rows_.written()[i]).ends_with("type") && name_key(rows_.cell(i)) == "fill") return true;
    rows_.fail(InputProblem::doubt,
               "the order was filled in part, and the file does not show how much. Export the executions instead");
  }
  const bool has_side = !side_ || side_named(rows_.cell(*side_)) || name_key(rows_.written()[*side_]) == "isbuyer" ||
                        (status != RowStatus::blank && is_reinvestment(rows_.cell(*side_)));
  if (!has_side || rows_.blank(quantity_)) return true;  // not a trade, so handle_non_trade_row() decides
  if (status == RowStatus::busted || (lists_orders_ && has_filled_status_)) refuse_status(rows_, *status_);
  note_status(rows_, *status_);
  return true;
}

bool Statement::is_executed() {
  const bool has_filled_quantity = filled_ == quantity_ && !rows_.blank(quantity_);
  const bool is_zero = has_filled_quantity && rows_.amount(quantity_).text.find_first_of("123456789") == std::string::npos;
  if (!is_zero && (!status_ || status_shows_execution(has_filled_quantity))) return true;
  ++unfilled_;
  rows_.count_skipped_row("of unfilled orders");
  return false;
}

bool Statement::reads_column(std::size_t column) const {
  return column == realized_ || column == cash_.column() || column == quantity_ || column == price_;
}

void Statement::finish(BrokerStatement& all) const {
  if (unfilled_ > 0 && all.trades.empty()) rows_.fail(InputProblem::no_value, orders_without_executions_text);
  cash_.report(all);
}

// If no quantity is negative, a column that holds only words for buy and sell gives the side, whatever its header is.
void Statement::find_side() {
  struct SideEvidence {
    bool all = true, has_unambiguous_word = false, buys = false, sells = false;
  };
  bool sold = false, traded = false;
  std::vector<SideEvidence> columns(rows_.header().size());
  if (const auto symbol = rows_.column("symbol")) columns[*symbol].all = false;
  rows_.look_ahead([&](const RowCells& cells) {
    const auto quantity = number_text(cells[quantity_], rows_.decimal());
    if (!quantity) return;
    traded = true;
    sold |= quantity->text.starts_with('-');
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const auto side = side_named(cells[i]);
      columns[i].all &= side.has_value();
      columns[i].has_unambiguous_word |= is_unambiguous_side(cells[i]);
      (side == Side::buy ? columns[i].buys : columns[i].sells) = true;
    }
  });
  if (sold || !traded) return;
  const auto column = std::ranges::find_if(
      columns, [](const SideEvidence& of) { return of.all && (of.has_unambiguous_word || (of.buys && of.sells)); });
  if (column == columns.end()) {
    rows_.add_note("no side column or negative quantity found, so all rows are treated as buys");
    return;
  }
  side_ = static_cast<std::size_t>(column - columns.begin());
  rows_.assign_column_name(*side_, "side");
}

void Statement::handle_non_trade_row(std::string_view type, const std::string& description) {
  const auto text = [&](const char* name) { return rows_.column(name) ? std::string(rows_.cell(*rows_.column(name))) : ""; };
  PositionRow row{{text("account_id"), text("strategy_id"), text("symbol")}, rows_.time(), rows_.line(), std::string(type)};
  try {
    if (!rows_.blank(quantity_))
      row.quantity = nearest_written_quantity(Written<Money>::parse(rows_.amount(quantity_).text)).value;
  } catch (const DecimalError& error) {
    rows_.fail(InputProblem::no_number, error.what());
  }
  const bool lacks_quantity = side_named(type) && rows_.blank(quantity_) && !rows_.blank(price_);
  if (!lacks_quantity && !changes_position(row)) return rows_.count_skipped_row(description);
  if (!keeps_position_rows_)
    rows_.fail(InputProblem::doubt, row.text() + " is not a trade. Replace it with a purchase or a sale");
  position_rows_.push_back(std::move(row));
}

void Statement::add_details(ImportedTrade& imported) const {
  imported.coin = coin_of_pair(imported.trade.key.symbol);
  if (!realized_ || !number_text(rows_.cell(*realized_), rows_.decimal())) return;
  const Money realized = rows_.measurement(*realized_).value;
  if (!realized_currency_ || rows_.cell(*realized_currency_) == imported.trade.currency)
    imported.realized = realized;
  else if (realized != Money{})
    imported.effect = TradeEffect::closes;
}

bool Statement::is_detail_wanted() {
  if (wanted_detail_.empty() || name_key(rows_.cell(*detail_)) == wanted_detail_) return true;
  handle_non_trade_row(rows_.cell(*detail_), "of type " + std::string(rows_.cell(*detail_)));
  return false;
}

std::optional<Side> Statement::side(bool sold) {
  if (!side_) return sold ? Side::sell : Side::buy;
  const std::string_view word = rows_.cell(*side_);
  if (name_key(rows_.written()[*side_]) == "isbuyer") return name_key(word) == "true" ? Side::buy : Side::sell;
  if (name_key(word).ends_with("ca"))
    rows_.fail(InputProblem::doubt,
               "'" + std::string(word) + "' cancels an earlier trade. Remove cancelled trades from the statement");
  const auto side = cancels_a_trade(word) ? std::nullopt : side_named(word);
  if (!side && !sold && is_reinvestment(word) && !cancels_a_trade(word)) return Side::buy;
  if (!side) handle_non_trade_row(word, word.empty() ? "without a side" : "of type " + std::string(word));
  return side;
}

bool Statement::read(Trade& trade) {
  if (!is_detail_wanted() || !is_executed()) return false;
  if (rows_.blank(quantity_) || rows_.blank(price_)) {
    handle_non_trade_row(side_ ? rows_.cell(*side_) : "", "without a quantity or a price");
    return false;
  }
  const NumberText quantity = rows_.amount(quantity_);
  const auto row_side = side(quantity.text.starts_with('-'));
  if (!row_side) return false;
  trade.side = *row_side;
  base_asset_ = quantity.unit;
  try {
    trade.quantity = Written<Quantity>::parse(quantity.text);
    if (trade.quantity.value < Quantity{}) trade.quantity = -trade.quantity;
    trade.price = Written<Price>::parse(rows_.amount(price_).text);
    read_money(trade);
  } catch (const DecimalError& error) {
    rows_.fail(InputProblem::no_number, error.what());
  }
  return true;
}

void Statement::read_money(Trade& trade) {
  trade.currency = currency_ ? std::string(rows_.cell(*currency_)) : currency_of(rows_.cell(rows_.required_column("symbol")));
  trade.multiplier = multiplier_of(trade);
  trade.fee = {};
  if (fee_ && !rows_.blank(*fee_)) read_fee(trade);
  const bool has_multiplier = (multiplier_ && !rows_.blank(*multiplier_)) || (proceeds_ && !rows_.blank(*proceeds_));
  cash_.check_trade(trade, !has_multiplier, side_ && is_reinvestment(rows_.cell(*side_)));
}

void Statement::read_fee(Trade& trade) const {
  const NumberText amount = rows_.amount(*fee_);
  const std::string asset(amount.unit.empty() && fee_currency_ ? rows_.cell(*fee_currency_) : amount.unit);
  const Written<Money> fee = Written<Money>::parse(amount.text);
  ImportedTrade charged{trade};
  charge_fee(charged, fees_are_negative_ ? -fee : fee, asset, trade.key.symbol.starts_with(asset) ? asset : base_asset_);
  if (!charged.fee_asset.empty())
    rows_.fail(InputProblem::doubt, "the fee is in " + asset + " and cannot be converted to " + trade.currency +
                                        ". Pass --columns fee=none to ignore fees");
  trade = std::move(charged.trade);
}

std::string Statement::currency_of(std::string_view symbol) const {
  if (total_ && !rows_.blank(*total_))
    if (const NumberText total = rows_.amount(*total_); !total.unit.empty()) return std::string(total.unit);
  const std::string quote = quote_currency_of(symbol);
  return quote.empty() ? "USD" : quote;  // stock brokers that trade only in USD omit the currency
}

// Uses the multiplier column if there is one. Otherwise derives the multiplier from the proceeds, or assumes 1.
Multiplier Statement::multiplier_of(const Trade& trade) const {
  if (multiplier_ && !rows_.blank(*multiplier_)) {
    const Ratio value = rows_.number<Ratio>(*multiplier_).value;
    if (value <= Ratio{} || value > Ratio::whole(1'000'000'000))
      rows_.fail(InputProblem::out_of_range, "multiplier must be positive and at most 1,000,000,000");
    return Multiplier::of(value);
  }
  if (!proceeds_ || rows_.blank(*proceeds_)) return 1;
  const Money paid = abs(Written<Money>::parse(rows_.amount(*proceeds_).text).value);
  const Money unit_notional = abs(notional(trade.price.value, trade.quantity.value));
  if (unit_notional == Money{} || paid == Money{}) return 1;
  if (const Int128 divisor = prorated_units(unit_notional.units(), 1, paid.units());
      divisor > 1 && divisor <= Multiplier::ratio_one)
    return Multiplier::of(Ratio::from_units(Multiplier::ratio_one / static_cast<std::int64_t>(divisor)));
  const Int128 times = prorated_units(paid.units(), 1, unit_notional.units());
  return static_cast<std::int64_t>(std::clamp<Int128>(times, 1, 1'000'000));
}

}  // namespace tally
