// Readers for Binance's exports: the trade history (spot and futures), the order history with its fills, and the transaction
// history, which has one row per change of a balance. A string such as "pair market symbol" lists alternative column names.
#include <algorithm>

#include "files/lots/coin_holdings.hpp"
#include "files/lots/statement.hpp"
#include "files/statements/export_rows.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

constexpr std::string_view binance_time = "dateutc timeutc utctime time";

// Recent exports write the year with two digits: 25-01-04 11:08:17.
bool has_short_year(std::string_view cell) { return cell.size() > 8 && cell[2] == '-' && cell[5] == '-' && cell[8] == ' '; }

Time binance_time_of(const ExportRow& row) {
  const std::string cell = row.required(binance_time);
  return row.parse_time(has_short_year(cell) ? "20" + cell : cell);
}

FormatEvidence binance_formats(const std::vector<RaggedRow>& lines) {
  FormatEvidence evidence;
  for (const RaggedRow& line : lines) {
    RaggedRow others(line.line());
    for (std::size_t i = 0; i < line.size(); ++i)
      if (!has_short_year(line[i])) others.add(line[i]);
    evidence.add(others);
  }
  return evidence;
}

struct CoinAmount {
  Written<Money> amount;
  std::string coin;
};

// Parses a cell such as "0.5BTC". A coin's name may begin with a digit, as 1INCH does, so the expected coins are tried first.
CoinAmount coin_amount(const ExportRow& row, const std::string& cell, std::initializer_list<std::string_view> expected) {
  std::size_t end = std::min(cell.find_first_not_of("0123456789.,- "), cell.size());
  if (end + 1 < cell.size() && cell[end] == 'E' && cell[end + 1] == '-')  // an exponent
    end = std::min(cell.find_first_not_of("0123456789", end + 2), cell.size());
  for (const std::string_view coin : expected)
    if (cell.size() > coin.size() && cell.ends_with(coin)) end = std::min(end, cell.size() - coin.size());
  return {row.parse_amount(end == 0 ? cell : cell.substr(0, end)), cell.substr(end)};
}

// `order` has the pair and the side, and `fill` the amounts. They are the same row except in the order history.
void add_binance_fill(const ExportRow& order, const ExportRow& fill, BrokerStatement& statement) {
  const std::string pair = order.required("pair market symbol");
  const auto side = side_named(order.required("side type"));
  if (!side) order.fail(InputProblem::no_value, "side: '" + order.text("side type") + "' is not valid. Expected BUY or SELL");
  const bool sized = has_column(fill.header(), "executed filled quantity");
  const std::string total = fill.text(sized ? "tradingtotal total amount" : "total");
  std::string quote = order.text("quoteasset");
  if (quote.empty() && !total.empty()) quote = coin_amount(fill, total, {}).coin;
  if (quote.empty()) quote = quote_currency_of(pair);
  if (quote.empty() || quote.size() >= pair.size())
    order.fail(InputProblem::doubt, "cannot tell the quote currency of " + pair + ". Add a column 'Quote Asset'");
  std::string base = pair.substr(0, pair.rfind(quote));
  if (base.ends_with('/') || base.ends_with('-') || base.ends_with('_')) base.pop_back();
  const Written<Quantity> size =
      nearest_written_quantity(coin_amount(fill, fill.required("executed filled quantity amount"), {base}).amount);
  if (size.value == Quantity{}) return;
  ImportedTerms terms{
      {{}, {}, pair},
      quote,
      binance_time_of(fill),
      side == Side::buy ? size : -size,
      nearest_written_price(coin_amount(fill, fill.required("tradingprice avgtradingprice averageprice price"), {}).amount)};
  if (!total.empty()) terms.paid = coin_amount(fill, total, {quote}).amount.value;
  terms.id = fill.text("tradeid");
  ImportedTrade imported = imported_trade(terms, fill.line());
  if (statement.spot) {
    imported.coin = base;
    check_trade_amount(imported, statement);
  } else if (const std::string profit = fill.text("realizedprofit"); !profit.empty()) {
    imported.realized = coin_amount(fill, profit, {quote}).amount.value;
  }
  if (const std::string cell = fill.text("fee"); !cell.empty()) {
    const CoinAmount fee = coin_amount(fill, cell, {base, quote});
    charge_fee(imported, fee.amount, fee.coin.empty() ? fill.text("feecoin feeasset") : fee.coin, base);
  } else {
    ++statement.notes["without a fee"];
  }
  statement.trades.push_back(std::move(imported));
}

// In the order history, an order may be followed by a header and rows of its fills, whose first cell is empty.
void read_binance_trades(const ExportSource& source, const std::vector<RaggedRow>& lines, BrokerStatement& statement) {
  const ExportHeader header = export_header(lines.front().cells());
  const auto is_fill = [&](std::size_t i) { return i < lines.size() && lines[i][0].empty(); };
  for (std::size_t i = 1; i < lines.size(); ++i) {
    if (lines[i].repeats(lines.front())) continue;
    const ExportRow order(source, header, lines[i]);
    order.require_width();
    if (!is_fill(i + 1)) {
      add_binance_fill(order, order, statement);
      continue;
    }
    const ExportHeader fills = export_header(lines[++i].cells());
    while (is_fill(i + 1)) add_binance_fill(order, {source, fills, lines[++i]}, statement);
  }
  std::vector<ImportedTrade>& trades = statement.trades;
  if (!trades.empty() && trades.front().trade.at > trades.back().trade.at) std::ranges::reverse(trades);
  if (lines.size() > 1 && statement.trades.empty() && has_column(header, "status"))
    throw InputError(InputProblem::no_value, source.file, 0, orders_without_executions_text);
}

// The balance changes of the trades of one second.
struct BalanceChanges {
  std::size_t line = 0;
  Time at;
  std::map<std::string, Money> traded, fees;  // by coin
};

void add_balance_trade(const BalanceChanges& changes, BrokerStatement& statement) {
  auto base = changes.traded.begin(), quote = changes.traded.end();
  if (changes.traded.size() == 2) quote = std::next(base);
  if (quote == changes.traded.end() || sign(base->second) * sign(quote->second) >= 0) {
    statement.unread.push_back({changes.line, "these balance changes are not one trade. Use the trade history export for it"});
    return;
  }
  if (quote_currency_rank(base->first) < quote_currency_rank(quote->first)) std::swap(base, quote);
  const Written<Quantity> size = nearest_written_quantity({base->second});
  ImportedTrade imported = imported_trade({{{}, {}, base->first + quote->first},
                                           quote->first,
                                           changes.at,
                                           size,
                                           {price_per_unit(-quote->second, size.value)},
                                           quote->second},
                                          changes.line);
  imported.coin = base->first;
  for (const auto& [coin, change] : changes.fees) charge_fee(imported, {-change}, coin, base->first);
  statement.trades.push_back(std::move(imported));
}

void add_binance_fact(const ExportRow& row, FactKind kind, BrokerStatement& statement) {
  ImportedFact added{{}, row.line(), {}, kind == FactKind::funding ? row.text("symbol") : ""};
  added.fact.kind = kind;
  added.fact.effective_at = binance_time_of(row);
  added.fact.currency = row.required("coin asset");
  added.fact.broker_amount = row.amount("change amount").value;
  added.description = iso_date(added.fact.effective_at) + ' ' + std::to_string(added.fact.effective_at.ns / ns_per_s % 86'400);
  statement.facts.push_back(std::move(added));
}

// The file has no price for these rows. A reward costs nothing, and the cost of a deposit is not known.
void add_binance_transfer(const ExportRow& row, bool is_reward, BrokerStatement& statement) {
  const std::string coin = row.required("coin asset");
  const Quantity change = row.quantity("change amount");
  if (is_cash_asset(coin) || change == Quantity{}) return;
  ImportedTrade& added =
      statement.trades.emplace_back(imported_trade({{{}, {}, coin}, {}, binance_time_of(row), {change}, {}}, row.line()));
  added.origin = TradeOrigin::transfer;
  added.coin = coin;
  added.cost_unknown = !is_reward;
}

void read_binance_transactions(const ExportSource& source, const std::vector<RaggedRow>& lines, BrokerStatement& statement) {
  const ExportHeader header = export_header(lines.front().cells());
  std::map<Time, BalanceChanges> seconds;
  for (auto line = lines.begin() + 1; line != lines.end(); ++line) {
    const ExportRow row(source, header, *line);
    const std::string written = row.required("operation type"), operation = name_key(written);
    const auto operation_is = [&](std::string_view names) {
      return index_in_name_list(names, operation) != std::string_view::npos;
    };
    const bool is_coin = !is_cash_asset(row.text("coin asset"));
    if (operation_is("buy sell fee transaction* binanceconvert largeotctrading smallassetsexchange* buycrypto* "
                     "stablecoinsautoconversion")) {
      const Time at = binance_time_of(row);
      BalanceChanges& changes = seconds.try_emplace(at, BalanceChanges{row.line(), at, {}, {}}).first->second;
      (operation.ends_with("fee") ? changes.fees : changes.traded)[row.required("coin asset")] +=
          row.amount("change amount").value;
    } else if (operation_is("fundingfee")) {
      add_binance_fact(row, FactKind::funding, statement);
    } else if (operation.ends_with("interest")) {
      add_binance_fact(row, FactKind::interest, statement);
      add_binance_transfer(row, true, statement);
    } else if (is_coin && operation_is("deposit withdraw*")) {
      add_binance_transfer(row, false, statement);
    } else if (is_coin &&
               (operation.ends_with("rewards") || operation_is("distribution airdrop* referral* commission* cashback*"))) {
      add_binance_transfer(row, true, statement);
    } else if (!is_coin && operation_is("deposit* withdraw* fiat*") &&
               (operation.ends_with("fee") || operation.ends_with("fees"))) {
      add_binance_fact(row, FactKind::account_charge, statement);
      statement.facts.back().transfer_direction = operation_is("deposit* fiatdeposit*")     ? 1
                                                  : operation_is("withdraw* fiatwithdraw*") ? -1
                                                                                            : 0;
    } else if (operation_is("deposit withdraw* fiat* transfer*") || operation.ends_with("subscription") ||
               operation.ends_with("redemption")) {
      ++statement.notes["of deposits, withdrawals and transfers skipped"];
      if (operation_is("deposit withdraw* fiatdeposit* fiatwithdraw*"))
        statement.cash_transfers.push_back({{}, row.text("coin asset"), row.amount("change amount").value, binance_time_of(row)});
    } else {
      statement.unread.push_back(
          {row.line(), written + " of " + row.text("change amount") + ' ' + row.text("coin asset"), is_coin});
    }
  }
  for (auto changes = seconds.begin(); changes != seconds.end(); ++changes) {
    // The two sides of a conversion may be stamped a second apart.
    constexpr std::int64_t second_ns = 1'000'000'000;
    const auto next = std::next(changes);
    if (next != seconds.end() && next->first.ns - changes->first.ns <= second_ns && changes->second.traded.size() == 1 &&
        next->second.traded.size() == 1) {
      for (const auto& [coin, change] : changes->second.traded) next->second.traded[coin] += change;
      for (const auto& [coin, change] : changes->second.fees) next->second.fees[coin] += change;
    } else {
      add_balance_trade(changes->second, statement);
    }
  }
}

}  // namespace

std::optional<BrokerStatement> read_binance(ExportSource& source, const std::vector<RaggedRow>& lines) {
  if (lines.empty()) return std::nullopt;
  const ExportHeader header = export_header(lines.front().cells());
  const auto has = [&](std::string_view names) { return has_column(header, names); };
  if (!has(binance_time)) return std::nullopt;
  const bool in_utc = has("dateutc timeutc utctime");
  ExportSource zoned_source = source;
  if (in_utc) zoned_source.times.zone.reset();
  BrokerStatement statement;
  statement.has_trades = true;
  statement.spot = !has("realizedprofit");
  if ((has("operation") && has("coin") && has("change")) || (in_utc && header->size() <= 6 && has("type") && has("asset"))) {
    statement.format = "Binance transaction history";
    statement.has_cash_facts = true;
    zoned_source.decide_formats(binance_formats(lines));
    read_binance_transactions(zoned_source, lines, statement);
  } else if (has("side type") &&
             ((has("pair") && has("executed") && has("amount") && has("fee")) || (in_utc && has("pair") && has("orderamount")) ||
              (in_utc && has("market symbol") && has("feecoin realizedprofit")))) {
    statement.format = "Binance trade history";
    zoned_source.decide_formats(binance_formats(lines));
    read_binance_trades(zoned_source, lines, statement);
  } else {
    return std::nullopt;
  }
  return statement;
}

}  // namespace tally
