// Handles the rows in a broker's table of fills that change a position without a trade. Splits are booked. Transfers, mergers and
// the like are reported as `unread`.
#include "files/lots/position_rows.hpp"

#include <algorithm>

#include "files/lots/coin_holdings.hpp"
#include "files/tables/column_names.hpp"

namespace tally {
namespace {

bool type_mentions(std::string_view type, std::initializer_list<std::string_view> words) {
  const std::string key = name_key(type);
  return std::ranges::any_of(words, [&](std::string_view word) { return key.find(word) != std::string::npos; });
}

bool is_split_row(const PositionRow& row) { return type_mentions(row.type, {"split"}) || row.type == "SPL"; }

bool is_currency_conversion(const PositionRow& row) {
  const std::string_view pair = row.key.symbol;
  const bool is_pair =
      (pair.size() == 6 || pair.size() == 7) && is_cash_asset(pair.substr(0, 3)) && is_cash_asset(pair.substr(pair.size() - 3));
  return type_mentions(row.type, {"forex", "currencyconversion", "currencyexchange", "fxconversion", "fxtranslation"}) ||
         (is_pair && type_mentions(row.type, {"conver", "exchange", "fx"}));
}

// Infers a simple split ratio from the positions. If none fits, the file lacks earlier shares, or the row's quantity is not the
// change in position.
bool find_split_ratio(ImportedAction& split) {
  if (sign(split.before) * sign(split.after) <= 0) return false;
  const Int128 larger = std::max(abs(split.before), abs(split.after)).units(),
               smaller = std::min(abs(split.before), abs(split.after)).units();
  for (const std::int64_t denominator : {1, 2, 3, 4, 5, 10, 20}) {
    const Int128 numerator = prorated_units(larger, denominator, smaller), error = numerator * smaller - larger * denominator;
    if (numerator == denominator || numerator > (denominator == 1 ? 10'000 : 3 * denominator) ||
        std::max(error, -error) * 10'000 > larger * denominator)
      continue;
    split.new_shares = static_cast<std::int64_t>(numerator);
    split.old_shares = denominator;
    if (abs(split.after) < abs(split.before)) std::swap(split.new_shares, split.old_shares);
    return true;
  }
  return false;
}

// Adds the stock split that `rows` describe. Either one row has the added shares, or two rows replace the old position with the
// new one. Returns false if no plausible ratio fits.
bool add_table_split(const std::vector<const PositionRow*>& rows, BrokerStatement& statement) {
  const PositionRow& first = *rows.front();
  ImportedAction split{FactKind::split, first.at, first.line, first.key.account, first.key.symbol, first.key.symbol, {}, {}, {}};
  for (const ImportedTrade& one : statement.trades) {
    if (one.trade.key != first.key) continue;
    split.currency = one.trade.currency;
    if (one.trade.at < first.at) split.before += one.change();
  }
  for (const ImportedAction& earlier : statement.actions)
    if (earlier.account == split.account && earlier.symbol == split.symbol) split.before += earlier.after - earlier.before;
  Quantity removed, added;
  for (const PositionRow* row : rows)
    (row->quantity < Quantity{} || type_mentions(row->type, {"splitclose"}) ? removed : added) += abs(row->quantity);
  split.derived = removed == Quantity{} || added == Quantity{};
  if (!split.derived) split.before = removed;
  split.after = split.before - removed + added;
  if (!first.key.strategy.empty() || (type_mentions(first.type, {"reverse"}) && added > removed) || !find_split_ratio(split))
    return false;
  statement.actions.push_back(split);
  AccountFact fact{FactKind::split, split.at};
  fact.new_shares = split.new_shares;
  fact.old_shares = split.old_shares;
  fact.broker_position = split.after;
  statement.facts.push_back({fact, split.line, split.account, split.symbol});
  ++statement
        .notes["read as a split of " + split.symbol + " from " + split.before.text() + " to " + split.after.text() + " shares"];
  return true;
}

}  // namespace

bool is_reinvestment(std::string_view type) { return type_mentions(type, {"reinvest"}) || name_key(type) == "drip"; }

bool changes_position(const PositionRow& row) {
  if (row.key.symbol.empty() || is_cash_asset(row.key.symbol)) return false;
  if (is_currency_conversion(row)) return false;
  if (is_split_row(row) || type_mentions(row.type, {"merger", "spinoff"})) return true;
  if (row.quantity == Quantity{}) return false;
  if (type_mentions(row.type, {"stock", "share", "scrip", "reinvest"})) return true;
  constexpr std::string_view cash_and_summaries =
      "div* cdiv cashdiv* qualifieddiv* nonqualifieddiv* ordinarydiv* specialdiv* utbytte utdelning coupon* tax* withholding* "
      "foreigntax* shortterm* longterm* order trade fill closedlot* lot symbolsummary assetsummary subtotal total*";
  return index_in_name_list(cash_and_summaries, name_key(row.type)) == std::string_view::npos;
}

void add_position_rows(const std::vector<PositionRow>& rows, BrokerStatement& statement) {
  std::map<std::pair<std::int64_t, BookKey>, std::vector<const PositionRow*>> splits;  // by day
  for (const PositionRow& row : rows)
    if (is_split_row(row))
      splits[{row.at.ns / ns_per_day, row.key}].push_back(&row);
    else
      statement.unread.push_back({row.line, row.text()});
  for (const auto& [day, parts] : splits)
    if (!add_table_split(parts, statement))
      statement.unread.push_back({parts.front()->line, parts.front()->text() + ", which does not fit the position"});
  std::ranges::stable_sort(statement.actions, {}, &ImportedAction::at);
}

}  // namespace tally
