// Reads Coinbase's transaction history, in the layouts used since 2020. Every row is valued in the user's own currency. A string
// with spaces lists alternative column or type names, and * matches any suffix.
#include <algorithm>
#include <sstream>

#include "files/statements/export_rows.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/number_text.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

bool is_coinbase_type(const std::string& type, std::string_view names) {
  return index_in_name_list(names, type) != std::string_view::npos;
}

// The 2020 layout prefixes column names with the currency, as in "EUR Subtotal". Strips the prefix and returns the currency.
std::string strip_currency(std::vector<std::string>& names) {
  const auto subtotal = std::ranges::find_if(names, [](const std::string& name) { return name.ends_with(" Subtotal"); });
  if (subtotal == names.end()) return {};
  std::string currency = subtotal->substr(0, subtotal->find(' '));
  for (std::string& name : names)
    if (name.starts_with(currency + ' ')) name.erase(0, currency.size() + 1);
  return currency;
}

std::vector<std::string> note_words(const ExportRow& row) {
  std::istringstream notes(row.text("notes"));
  std::vector<std::string> words;
  for (std::string word; notes >> word;) words.push_back(word);
  return words;
}

// The other side of a trade between two coins: it has the row's value, in the opposite direction.
void add_other_coin(const ExportRow& row, ImportedTerms terms, const std::string& coin, const std::string& quantity, Money value,
                    BrokerStatement& statement) {
  const Written<Quantity> size = nearest_written_quantity(row.parse_amount(quantity, decimal_sign_in(quantity).value_or('.')));
  if (coin == terms.currency || size.value == Quantity{}) return;
  terms.key.symbol = coin;
  terms.quantity = terms.quantity.value < Quantity{} ? size : -size;
  terms.price = {price_per_unit(value, size.value)};
  terms.paid = value;
  statement.trades.push_back(imported_trade(terms, row.line()));
}

// "Converted 0.3 BTC to 4 ETH". The subtotal and the total differ by the fee, but which is the larger depends on the layout.
void add_coinbase_conversion(const ExportRow& row, ImportedTerms terms, BrokerStatement& statement) {
  const std::vector<std::string> words = note_words(row);
  if (words.size() != 6 || words[0] != "Converted")
    row.fail(InputProblem::no_value, "a Convert row needs a note such as 'Converted 1 BTC to 20 ETH'. Export the file again");
  if (words[2] != terms.key.symbol) {
    ++statement.notes["for the second side of a conversion skipped"];
    return;
  }
  const Money subtotal = terms.paid.value_or(abs(notional(terms.price.value, terms.quantity.value)));
  const Money total = abs(row.amount_if("total*").value_or(Written<Money>{subtotal}).value);
  terms.quantity.value = -abs(terms.quantity.value);
  terms.paid = std::max(subtotal, total);
  statement.trades.push_back(imported_trade(terms, row.line()));
  statement.trades.back().trade.fee = {abs(total - subtotal)};
  add_other_coin(row, terms, words[5], words[4], std::min(subtotal, total), statement);
}

void add_coinbase_trade(const ExportRow& row, ImportedTerms terms, bool buy, BrokerStatement& statement) {
  terms.quantity.value = buy ? abs(terms.quantity.value) : -abs(terms.quantity.value);
  ImportedTrade imported = imported_trade(terms, row.line());
  const Written<Money> fee = row.amount_if("fees*").value_or(Written<Money>{});
  imported.trade.fee = {abs(fee.value), fee.decimals};
  statement.trades.push_back(std::move(imported));
  // "Bought 1 ETH for 0.05 BTC on ETH-BTC". The amount includes the fee.
  const std::vector<std::string> words = note_words(row);
  if (words.size() >= 8 && words[3] == "for" && words[6] == "on" && terms.paid)
    add_other_coin(row, terms, words[5], words[4], *terms.paid + (buy ? abs(fee.value) : -abs(fee.value)), statement);
}

// The subtotal and the total differ by the fee. The bank transfer is the larger amount for a deposit, and the smaller amount for
// a withdrawal.
void add_coinbase_transfer_fee(const ExportRow& row, const ImportedTerms& terms, bool is_deposit, BrokerStatement& statement) {
  const Money fee = abs(row.amount_if("fees*").value_or(Written<Money>{}).value);
  if (fee == Money{}) return;
  const Time at = row.time("timestamp");
  const Money subtotal = terms.paid.value_or(abs(row.amount("quantitytransacted").value));
  const Money total = abs(row.amount_if("total*").value_or(Written<Money>{subtotal}).value);
  statement.cash_transfers.push_back(
      {{}, terms.currency, is_deposit ? std::max(subtotal, total) : -std::min(subtotal, total), at});
  ImportedFact added{{.kind = FactKind::account_charge,
                      .effective_at = at,
                      .currency = terms.currency,
                      .broker_amount = -fee,
                      .reference = terms.id},
                     row.line(),
                     {},
                     {}};
  added.description = iso_time(at) + " transfer fee";
  added.transfer_direction = is_deposit ? 1 : -1;
  statement.facts.push_back(std::move(added));
}

void add_coinbase_row(const ExportRow& row, const std::string& header_currency, BrokerStatement& statement) {
  const std::string written_type = row.required("transactiontype"), type = name_key(written_type);
  ImportedTerms terms{
      {{}, {}, row.required("asset")},
      header_currency.empty() ? row.required("pricecurrency spotpricecurrency") : header_currency,
      row.time("timestamp"),
      nearest_written_quantity(row.amount("quantitytransacted")),
      nearest_written_price(row.amount_if("priceattransaction spotpriceattransaction").value_or(Written<Money>{}))};
  terms.id = row.text("id");
  if (const auto subtotal = row.amount_if("subtotal")) terms.paid = abs(subtotal->value);
  if (terms.key.symbol == terms.currency || terms.quantity.value == Quantity{} ||
      is_coinbase_type(type, "retailstakingtransfer retailunstakingtransfer vault*")) {
    ++statement.notes["of type " + written_type + " skipped"];
    if (type.ends_with("deposit") || type.ends_with("withdrawal"))
      add_coinbase_transfer_fee(row, terms, type.ends_with("deposit"), statement);
  } else if (type == "convert") {
    add_coinbase_conversion(row, terms, statement);
  } else if (type.ends_with("buy") || type.ends_with("sell") || type == "cardspend") {
    add_coinbase_trade(row, terms, type.ends_with("buy"), statement);
  } else if (const bool out = is_coinbase_type(type, "send withdrawal donation prodeposit exchangedeposit");
             out || type.ends_with("income") || type.find("reward") != std::string::npos ||
             is_coinbase_type(type,
                              "receive deposit coinbaseearn airdrop prowithdrawal exchangewithdrawal retaileth2* assetmig*")) {
    if (out) terms.quantity.value = -abs(terms.quantity.value);
    statement.trades.push_back(imported_trade(terms, row.line()));
    statement.trades.back().origin = TradeOrigin::transfer;
  } else {
    statement.unread.push_back({row.line(), written_type + " of " + terms.quantity.text() + ' ' + terms.key.symbol});
  }
}

}  // namespace

std::optional<BrokerStatement> read_coinbase(ExportSource& source, const std::vector<RaggedRow>& lines) {
  const auto first = std::ranges::find_if(
      lines, [](const RaggedRow& line) { return std::ranges::count(line.cells(), "Quantity Transacted") > 0; });
  if (first == lines.end()) return std::nullopt;
  source.decide_formats(lines);
  std::vector<std::string> names = first->cells();
  const std::string currency = strip_currency(names);
  const ExportHeader header = export_header(names);
  std::vector<ExportRow> rows;
  for (auto line = first + 1; line != lines.end(); ++line)
    if (!line->repeats(*first)) rows.emplace_back(source, header, *line);
  if (!rows.empty() && rows.front().time("timestamp") > rows.back().time("timestamp")) std::ranges::reverse(rows);
  BrokerStatement statement;
  statement.format = "Coinbase transaction history";
  statement.has_trades = true;
  for (const ExportRow& row : rows) add_coinbase_row(row, currency, statement);
  statement.spot = true;
  for (ImportedTrade& imported : statement.trades) imported.coin = imported.trade.key.symbol;
  return statement;
}

}  // namespace tally
