// Reads the trades and position transfers of an Interactive Brokers statement. Strings with spaces list alternative column names.
// The broker's codes are O (opening), C (closing), Ca (cancelled), Ep (expired), A (assigned) and Ex (exercised).
#include <algorithm>
#include <array>

#include "files/lots/statement.hpp"
#include "files/statements/ibkr.hpp"

namespace tally {
namespace {

constexpr std::string_view ibkr_proceeds = "proceeds notionalvalue trademoney";
constexpr std::string_view ibkr_price = "tradeprice tprice price";

std::string ibkr_category(const ExportRow& row) { return name_key(row.text("assetcategory assetclass")); }
bool is_ibkr_option(const ExportRow& row) {
  return ibkr_category(row).find("opt") != std::string::npos || ibkr_category(row) == "fop";
}

// A statement may list orders, their executions and the closed lots. The finest level that a symbol has is used.
std::vector<const ExportRow*> finest_trade_rows(const std::vector<ExportRow>& rows) {
  const auto level = [](const ExportRow& row) {
    const std::string detail = name_key(row.text("levelofdetail datadiscriminator"));
    return detail.empty() ? 0 : index_in_name_list("execution trade order", detail);
  };
  const auto book = [](const ExportRow& row) { return std::pair(ibkr_account(row), ibkr_symbol(row)); };
  std::map<std::pair<std::string, std::string>, std::size_t> finest;
  for (const ExportRow& row : rows) {
    if (level(row) == std::string_view::npos) continue;
    std::size_t& best = finest.try_emplace(book(row), level(row)).first->second;
    best = std::min(best, level(row));
  }
  std::vector<const ExportRow*> kept;
  for (const ExportRow& row : rows)
    if (level(row) != std::string_view::npos && level(row) == finest[book(row)]) kept.push_back(&row);
  return kept;
}

bool is_cancellation(const ExportRow& row) {
  return has_ibkr_code(row, "Ca") || row.text("transactiontype") == "TradeCancel" || row.text("buysell").ends_with("(Ca.)");
}

Written<Quantity> signed_trade_quantity(const ExportRow& row) {
  const Written<Quantity> quantity = nearest_written_quantity(row.amount("quantity"));
  const bool unsigned_sale = quantity.value > Quantity{} && row.text("buysell") == "SELL";
  return unsigned_sale ? -quantity : quantity;
}

void remove_cancelled(std::vector<const ExportRow*>& rows, BrokerStatement& statement) {
  for (const ExportRow*& cancel : rows) {
    if (cancel == nullptr || !is_cancellation(*cancel)) continue;
    const std::string id = cancel->text("origtradeid");
    auto original = std::ranges::find_if(
        rows, [&](const ExportRow* row) { return row != nullptr && row != cancel && !id.empty() && row->text("tradeid") == id; });
    if (original == rows.end())
      original = std::ranges::find_if(rows, [&](const ExportRow* row) {
        return row != nullptr && row != cancel && ibkr_symbol(*row) == ibkr_symbol(*cancel) &&
               ibkr_account(*row) == ibkr_account(*cancel) && row->text(ibkr_price) == cancel->text(ibkr_price) &&
               signed_trade_quantity(*row).value == -signed_trade_quantity(*cancel).value;
      });
    if (original == rows.end()) {
      statement.unread.push_back(
          {cancel->line(), "cancellation of a trade in " + ibkr_symbol(*cancel) + " that is not in the file"});
    } else {
      *original = nullptr;
      statement.notes["of cancelled trades skipped"] += 2;
    }
    cancel = nullptr;
  }
  std::erase(rows, nullptr);
}

Multiplier ibkr_multiplier_of(const ExportRow& row, const Written<Money>& number) {
  const Price value = nearest_written_price(number).value;
  if (value <= Price{}) row.fail(InputProblem::out_of_range, "multiplier must be positive");
  return Multiplier::of(Ratio::from_units(value.units()));
}

// The declared multiplier, unless the proceeds contradict it: bonds declare 1 and are priced in percent.
Multiplier checked_multiplier(const ExportRow& row, Multiplier declared) {
  const Money paid = abs(row.amount_or_zero(ibkr_proceeds));
  const Price price = nearest_written_price(row.amount(ibkr_price)).value;
  const Quantity quantity = signed_trade_quantity(row).value;
  const Money unit_notional = abs(notional(price, quantity)), expected = abs(notional(price, quantity, declared));
  if (paid == Money{} || unit_notional == Money{}) return declared;
  if (abs(paid - expected) <= std::max(Money::from_units(expected.units() / 20), Money::parse("0.01"))) return declared;
  const Int128 ratio = prorated_units(Multiplier::ratio_one, paid.units(), unit_notional.units());
  Int128 step = 1;
  while (ratio / step >= 1000) step *= 10;  // three significant digits
  return ibkr_multiplier_of(row, {Money::from_units(prorated_units(ratio, 1, step) * step * Multiplier::ratio_one)});
}

// One multiplier per symbol, checked against the trade with the largest proceeds, in which rounding matters least.
std::map<std::string, Multiplier> ibkr_multipliers(const std::vector<const ExportRow*>& rows, const IbkrSections& sections) {
  std::map<std::string, const ExportRow*> largest, described;
  for (const ExportRow& row : sections.instruments)
    for (const char* const name : {"description", "symbol"}) described[row.text(name)] = &row;
  for (const ExportRow* row : rows) {
    const ExportRow*& best = largest.try_emplace(ibkr_symbol(*row), row).first->second;
    if (abs(row->amount_or_zero(ibkr_proceeds)) > abs(best->amount_or_zero(ibkr_proceeds))) best = row;
  }
  std::map<std::string, Multiplier> multipliers;
  for (const auto& [symbol, row] : largest) {
    auto number = row->amount_if("multiplier");
    if (!number && described.contains(symbol)) number = described[symbol]->amount_if("multiplier");
    multipliers[symbol] = checked_multiplier(*row, declared_ibkr_multiplier(*row, number));
  }
  return multipliers;
}

// The broker reports a commission as a negative amount. A commission in a currency pair's base currency is converted at the trade
// price.
void charge_commission(ImportedTrade& imported, const ExportRow& row) {
  std::string currency = row.text("ibcommissioncurrency commissioncurrency");
  for (const std::string& key : *row.header())
    if (key.starts_with("commin")) currency = upper_case_text(key.substr(std::string_view("commin").size()));
  const Written<Money> fee = -row.amount_if("ibcommission commfee commin* commission commtax").value_or(Written<Money>{});
  Trade& trade = imported.trade;
  if (is_ibkr_forex(row) && !currency.empty() && trade.key.symbol.starts_with(currency + '.')) {
    trade.fee = notional(trade.price, nearest_written_quantity(fee), 1);
    imported.first_currency_fee = fee.value;
  } else {
    charge_fee(imported, fee, currency, {});
  }
  if (const auto tax = row.amount_if("taxes tax"); tax && tax->value != Money{}) trade.fee -= *tax;
}

// Records the expiry, exercise or assignment for a row that closes a contract without an order.
void add_contract_fact(const ExportRow& row, const ImportedTrade& imported, BrokerStatement& statement) {
  const Trade& trade = imported.trade;
  ImportedFact added{{}, row.line(), trade.key.account, trade.key.symbol};
  added.fact.effective_at = trade.at;
  if (trade.fee.value != Money{}) added.fact.broker_fee = trade.fee.value;
  if (has_ibkr_code(row, "Ep")) {
    added.fact.kind = FactKind::expiry;
    added.fact.price = trade.price.value;
  } else if (is_ibkr_option(row)) {
    added.fact.kind = trade.side == Side::sell ? FactKind::exercise : FactKind::assignment;
    added.fact.quantity = trade.quantity.value;
  } else {
    return;  // this row is the delivery of the underlying
  }
  statement.facts.push_back(std::move(added));
}

// An exercise is valued at the close of the underlying, which is on the row of the delivery.
void price_exercises(const std::vector<const ExportRow*>& rows, BrokerStatement& statement) {
  for (const ExportRow* row : rows) {
    if (is_ibkr_option(*row) || !(has_ibkr_code(*row, "A") || has_ibkr_code(*row, "Ex"))) continue;
    const auto close = row->amount_if("cprice closeprice");
    for (ImportedFact& one : statement.facts) {
      if (!one.fact.quantity || one.fact.effective_at != ibkr_time(*row)) continue;
      if (!one.symbol.starts_with(ibkr_symbol(*row) + ' ')) continue;
      one.into = ibkr_symbol(*row);
      if (close && close->value != Money{}) one.fact.price = nearest_written_price(*close).value;
    }
  }
}

// The broker moves the premium of an exercised option to the delivered shares, so only the cost basis of such rows is comparable.
void read_broker_pnl(const ExportRow& row, ImportedTrade& imported) {
  const std::string codes = ibkr_codes(row);
  const auto has = [&](const std::string& code) { return codes.find(';' + code + ';') != std::string::npos; };
  using enum TradeEffect;
  imported.effect = has("C") ? (has("O") ? flips : closes) : has("O") ? opens : unknown;
  const bool exercised = has("A") || has("Ex");
  const auto basis = row.money_if("basis cost costbasis"), realized = row.money_if("realizedpl fifopnlrealized");
  const bool has_pnl = realized.value_or(Money{}) != Money{};
  if (imported.effect == unknown && has_pnl && codes.find_first_not_of(';') == std::string::npos && basis &&
      abs(-imported.paid() - imported.trade.fee.value + *basis - *realized) < Money::parse("0.02"))
    imported.effect = closes;
  if (!exercised && (has_pnl || (imported.effect != unknown && basis.value_or(Money{}) != Money{}))) imported.realized = realized;
  if (basis && *basis != Money{} && imported.effect == closes) imported.closed_basis = abs(*basis);
  // These codes mark wash sales and lot selection methods other than FIFO.
  imported.other_method = std::ranges::any_of(std::array{"LD", "LI", "HC", "SL", "ML", "MLG", "MLL", "MSG", "MSL"}, has) ||
                          (exercised && !is_ibkr_option(row) && imported.effect != closes) || !imported.fee_asset.empty();
}

ImportedTrade ibkr_trade(const ExportRow& row, Multiplier multiplier) {
  const auto paid = row.amount_if(ibkr_proceeds);
  ImportedTrade imported = imported_trade({{ibkr_account(row), {}, ibkr_symbol(row)},
                                           ibkr_currency(row),
                                           ibkr_time(row),
                                           signed_trade_quantity(row),
                                           nearest_written_price(row.amount(ibkr_price)),
                                           paid ? std::optional(paid->value) : std::nullopt,
                                           row.text("tradeid ibexecid execid transactionid"),
                                           multiplier},
                                          row.line());
  imported.trade.order = row.text("iborderid orderid");
  charge_commission(imported, row);
  if (has_ibkr_code(row, "Ep") || has_ibkr_code(row, "A") || has_ibkr_code(row, "Ex")) imported.origin = TradeOrigin::fact;
  if (is_ibkr_forex(row))
    imported.exchanges_cash = true;
  else
    read_broker_pnl(row, imported);
  return imported;
}

void add_ibkr_transfer(const ExportRow& row, const std::map<std::string, Multiplier>& multipliers, BrokerStatement& statement) {
  const Written<Quantity> quantity = nearest_written_quantity(row.amount_if("quantity qty").value_or(Written<Money>{}));
  if (quantity.value == Quantity{} || is_ibkr_forex(row) || name_key(row.text("levelofdetail")) == "lot") return;
  const auto listed = multipliers.find(ibkr_symbol(row));
  const Multiplier multiplier = listed != multipliers.end() ? listed->second : Multiplier(is_ibkr_option(row) ? 100 : 1);
  const Money value = abs(row.amount_or_zero("marketvalue positionamount"));
  const Price price = price_per_unit(value, abs(underlying_quantity(quantity.value, multiplier)));
  statement.trades.push_back(imported_trade(
      {{ibkr_account(row), {}, ibkr_symbol(row)}, ibkr_currency(row), ibkr_time(row), quantity, {price}, value, {}, multiplier},
      row.line()));
  statement.trades.back().origin = TradeOrigin::transfer;
  statement.trades.back().cost_unknown = value == Money{};
}

}  // namespace

bool is_ibkr_forex(const ExportRow& row) { return ibkr_category(row).starts_with("forex") || ibkr_category(row) == "cash"; }

Multiplier declared_ibkr_multiplier(const ExportRow& row, std::optional<Written<Money>> number) {
  if (index_in_name_list("bond* bill* treasurybill*", ibkr_category(row)) != std::string_view::npos)
    return Multiplier::of(Ratio::parse("0.01"));
  return number && number->value != Money{} ? ibkr_multiplier_of(row, *number) : Multiplier(is_ibkr_option(row) ? 100 : 1);
}

void read_ibkr_trades(const IbkrSections& sections, BrokerStatement& statement) {
  std::vector<const ExportRow*> rows = finest_trade_rows(sections.trades);
  for (const ExportRow& row : sections.trades) {
    const std::string level = name_key(row.text("levelofdetail datadiscriminator"));
    if (!level.empty() && index_in_name_list("execution trade order closedlot* lot washsale* symbolsummary assetsummary total*",
                                             level) == std::string_view::npos)
      statement.unread.push_back({row.line(), "trade of the unknown type '" + level + "'"});
  }
  statement.trades.reserve(rows.size() + sections.transfers.size() + sections.actions.size());
  remove_cancelled(rows, statement);
  const std::map<std::string, Multiplier> multipliers = ibkr_multipliers(rows, sections);
  for (const ExportRow* row : rows) {
    const ImportedTrade imported = ibkr_trade(*row, multipliers.at(ibkr_symbol(*row)));
    if (imported.trade.quantity.value == Quantity{}) {
      ++statement.notes["without a quantity skipped"];
      continue;
    }
    check_trade_amount(imported, statement);
    statement.trades.push_back(imported);
    if (imported.origin == TradeOrigin::fact) add_contract_fact(*row, imported, statement);
  }
  if (!rows.empty() && !rows.front()->source().times.zone && rows.front()->text("datetime").find('T', 11) == std::string::npos)
    statement.notes["with times read as UTC (see --file-zone)"] = rows.size();
  price_exercises(rows, statement);
  for (const ExportRow& row : sections.transfers) add_ibkr_transfer(row, multipliers, statement);
  for (const auto* list : {&sections.instruments, &sections.trades, &sections.positions})
    for (const ExportRow& row : *list)
      if (!row.text("isin securityid").empty()) statement.isins[ibkr_symbol(row)] = row.text("isin securityid");
}

}  // namespace tally
