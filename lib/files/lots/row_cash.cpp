// Cross-checks each imported trade: price times quantity must match the cash amount in its row, allowing for rounding, fees and
// exchange rates. A consistent factor between the two reveals the contract multiplier.
#include "files/lots/row_cash.hpp"

#include <algorithm>
#include <array>
#include <sstream>

#include "files/tables/column_mapping.hpp"

namespace tally {
namespace {

constexpr Money unlisted_fee_max = Money::whole(50);

Money amount_divided(Money amount, Int128 divisor) { return Money::from_units(amount.units() / divisor); }

// Half a unit of the last digit of a number with these decimals, times `factor`.
Money half_last_digit(Money factor, int decimals) {
  for (int digit = 0; digit < std::max(decimals, 2); ++digit) factor = amount_divided(factor, 10);
  return amount_divided(abs(factor), 2);
}

std::optional<Money> number_in_cell(const TableFile& rows, std::optional<std::size_t> column) {
  const auto number = column ? number_text(rows.cell(*column), rows.decimal()) : std::nullopt;
  if (!number) return std::nullopt;
  const Money value = number->unit.empty() ? rows.measurement(*column).value : Money::parse(number->text);
  return value == Money{} ? std::nullopt : std::optional(value);
}

// Whether the symbol or a word in the row indicates an option, a bond or a future.
bool names_a_contract(const TableFile& rows, const std::string& symbol) {
  const std::size_t digit = symbol.find_first_of("0123456789");
  const bool is_numeric_ticker = digit == 0 && symbol.substr(0, symbol.find('.')).size() <= 6;
  if (symbol.starts_with('/') || (digit != std::string::npos && !is_numeric_ticker)) return true;
  for (std::size_t i = 0; i < rows.written().size(); ++i) {
    if (!rows.blank(i) && index_in_name_list("strike* expir* maturity*", name_key(rows.written()[i])) != std::string_view::npos)
      return true;
    std::istringstream words{std::string(rows.cell(i))};
    for (std::string word; words >> word;)
      if (word != symbol && index_in_name_list("call put option* opt bto sto stc bond* bill bills treasury future* fut cfd",
                                               name_key(word)) != std::string_view::npos)
        return true;
  }
  return false;
}

std::string line_list_text(const std::vector<std::size_t>& lines) {
  constexpr std::size_t listed_max = 10;
  std::string text = lines.size() == 1 ? " (line " : " (lines ";
  for (std::size_t i = 0; i < std::min(lines.size(), listed_max); ++i) text += (i == 0 ? "" : ", ") + std::to_string(lines[i]);
  return text + (lines.size() > listed_max ? " and others)" : ")");
}

}  // namespace

RowCash::RowCash(const TableFile& rows) : rows_(rows), amount_(rows.column("total")) {
  for (std::size_t i = 0; i < rows.written().size(); ++i) {
    const auto is_named = [&](std::string_view names) {
      return index_in_name_list(names, name_key(rows.written()[i])) != std::string_view::npos;
    };
    if (is_named("exchangerate fxrate fxratetobase wechselkurs vekslingskurs")) rate_ = i;
    const auto has_word = [&](const char* word) { return name_key(rows.written()[i]).find(word) != std::string::npos; };
    if (i != rows.column("fee") && !is_named("taxlot* taxid* taxyear") &&
        std::ranges::any_of(std::array{"fee", "commission", "tax", "duty", "levy", "charge"}, has_word))
      other_fees_.push_back(i);
    if (!amount_ && i != rows.column("qty") &&
        is_named("netamount totalamount grossamount principalamount netcash amountusd value betrag"))
      amount_ = i;
  }
  if (!amount_) amount_ = rows.column("proceeds");
  if (ColumnMapping(rows.options().columns).of("total")) amount_ = rows.column("total");
}

// The largest amount that unlisted fees could explain. Even a file with a fee column may omit a levy or a stamp duty.
Money RowCash::unlisted_fees_max(Money gross) const {
  const Money fee_cap = std::max(amount_divided(gross, 50), std::min(unlisted_fee_max, amount_divided(gross, 4)));
  Money fees = rows_.column("fee") ? std::min(Money::whole(2), amount_divided(gross, 25)) : fee_cap;
  for (const std::size_t column : other_fees_) fees += abs(number_in_cell(rows_, column).value_or(Money{}));
  return std::min(fees, fee_cap) + amount_divided(gross, 200);
}

// Compares `cash` with price times quantity. The cash may be gross or net of the fee, and may include unlisted fees.
RowCash::Row RowCash::compare_cash(const Trade& trade, Money cash, bool is_converted) const {
  const Money gross = abs(notional(trade.price.value, trade.quantity.value, trade.multiplier));
  const Money net = abs(trade.side == Side::buy ? gross + trade.fee.value : gross - trade.fee.value);
  Row row{rows_.line(), trade.key.symbol, trade.currency, trade.side, 0, cash, abs(cash - gross) < abs(cash - net) ? gross : net};
  const Money difference = abs(cash - row.computed);
  if (difference <= std::min(one_cent, amount_divided(gross, 10))) return row;
  Money allowed =
      std::min(half_last_digit(notional(Price::whole(1), trade.quantity.value, trade.multiplier), trade.price.decimals),
               amount_divided(gross, 2));
  if (trade.quantity.decimals > 0)
    allowed += half_last_digit(notional(trade.price.value, Quantity::whole(1), trade.multiplier), trade.quantity.decimals);
  // An exchange rate has a spread, and a bond has accrued interest.
  const bool is_inexact = is_converted || trade.multiplier == Multiplier::of(Ratio::parse("0.01"));
  if ((cash > row.computed) == (trade.side == Side::buy))
    allowed += unlisted_fees_max(gross) + (is_inexact ? amount_divided(gross, 50) : Money{});
  else
    allowed += amount_divided(gross, is_inexact ? 200 : 1'000);
  row.difference = difference;
  row.within_tolerance = difference <= allowed;
  return row;
}

// Like compare_cash(), but also tries the row's exchange rate in both directions, and returns the closest match.
RowCash::Row RowCash::compare_cash_with_fx(const Trade& trade, Money cash) const {
  Row best = compare_cash(trade, cash);
  const auto rate = number_in_cell(rows_, rate_);
  if (!rate || *rate == Money::whole(1)) return best;
  for (const Money amount : {prorated(cash, abs(*rate), Money::whole(1)), prorated(cash, Money::whole(1), abs(*rate))})
    if (Row row = compare_cash(trade, Money::from_units(amount.units() - amount.units() % one_cent.units()), true);
        row.within_tolerance && (!best.within_tolerance || row.difference < best.difference))
      best = std::move(row);
  return best;
}

// Infers the contract multiplier from the cash amount. Options have 100, and bonds 0.01. Any other factor must match exactly,
// because it could be an exchange rate.
Multiplier RowCash::inferred_multiplier(Trade trade, Money cash) const {
  const Money unit_notional = abs(notional(trade.price.value, trade.quantity.value));
  if (compare_cash_with_fx(trade, cash).within_tolerance ||
      index_in_name_list("GBX GBp ZAC ZAc ILA", trade.currency) != std::string_view::npos)
    return trade.multiplier;
  const Multiplier original = trade.multiplier;
  for (const Multiplier usual : {Multiplier(100), Multiplier::of(Ratio::parse("0.01"))}) {
    trade.multiplier = usual;
    if (compare_cash_with_fx(trade, cash).within_tolerance) return usual;
  }
  const Money fee = trade.side == Side::buy ? trade.fee.value : -trade.fee.value;
  for (const Money gross : {cash - fee, cash}) {
    trade.multiplier =
        static_cast<std::int64_t>(std::clamp<Int128>(prorated_units(gross.units(), 1, unit_notional.units()), 1, 1'000'000));
    if (compare_cash(trade, cash).difference == Money{}) return trade.multiplier;
  }
  return original;
}

// Handles a row whose cash amount is zero or blank. Zero is valid for a reinvestment, a future, or a sale whose proceeds all go
// to its fee.
void RowCash::check_trade_without_cash(const Trade& trade, bool reinvested) {
  const Money gross = abs(notional(trade.price.value, trade.quantity.value, trade.multiplier));
  const bool may_be_future = rows_.column("multiplier") && trade.multiplier != Multiplier(1);
  const bool is_dust = gross < one_cent + (trade.side == Side::sell ? trade.fee.value : Money{});
  if (rows_.blank(*amount_) || reinvested || may_be_future || is_dust)
    unchecked_lines_.push_back(rows_.line());
  else
    checked_rows_.push_back({rows_.line(), trade.key.symbol, trade.currency, trade.side, 0, Money{}, gross, gross, false});
}

// Checks the trade of the table's current row, and stores the result for report().
void RowCash::check_trade(Trade& trade, bool infer_multiplier, bool reinvested) {
  const auto earlier = multipliers_.find(trade.key.symbol);
  if (infer_multiplier && earlier != multipliers_.end()) trade.multiplier = earlier->second.multiplier;
  const auto cash = number_in_cell(rows_, amount_);
  if (!cash && amount_ && !rows_.blank(*amount_) && !number_text(rows_.cell(*amount_), rows_.decimal()))
    rows_.fail(InputProblem::no_number, rows_.written()[*amount_] + " is not a number. Correct it, or pass --columns total=none");
  if (!amount_ || notional(trade.price.value, trade.quantity.value) == Money{}) return;
  if (!cash) return check_trade_without_cash(trade, reinvested);
  if (infer_multiplier && earlier == multipliers_.end()) trade.multiplier = inferred_multiplier(trade, abs(*cash));
  Row& row = checked_rows_.emplace_back(compare_cash_with_fx(trade, abs(*cash)));
  if (!reinvested && trade.price.value > Price{} && abs(*cash) > trade.fee.value) row.sign = sign(*cash);
  if (const auto declared = rows_.column("multiplier"); declared && !rows_.blank(*declared)) return;
  InferredMultiplier& factor =
      multipliers_.try_emplace(trade.key.symbol, InferredMultiplier{trade.multiplier, trade.price.value}).first->second;
  if (factor.multiplier == Multiplier(1)) return;
  // A misplaced decimal point is far more common than a multiplier of 10 or 0.1, so these need both kinds of evidence: a proceeds
  // column and a contract name.
  const bool may_be_decimal_typo =
      factor.multiplier == Multiplier(10) || factor.multiplier == Multiplier::of(Ratio::parse("0.1"));
  const bool is_repeated =
      row.within_tolerance && trade.multiplier == factor.multiplier && trade.price.value != factor.first_price;
  const int evidence_count = int{!infer_multiplier} + int{names_a_contract(rows_, trade.key.symbol)};
  if (is_repeated || evidence_count >= (may_be_decimal_typo ? 2 : 1)) factor.is_confirmed = true;
  if (factor.is_confirmed) return;
  Trade with_unit_multiplier = trade;
  with_unit_multiplier.multiplier = 1;
  factor.with_unit_multiplier.emplace(row.line, compare_cash_with_fx(with_unit_multiplier, abs(*cash))).first->second.sign =
      row.sign;
}

// The currencies whose cash amounts seem to be converted to the account's currency, because all of their rows are off by a
// similar factor.
std::vector<std::string> RowCash::converted_currencies() const {
  std::map<std::string, std::vector<double>> factors;
  for (const Row& row : checked_rows_)
    if (row.stated != Money{})
      factors[row.currency].push_back(row.difference == Money{} || row.computed == Money{}
                                          ? 0
                                          : static_cast<double>(row.stated.units()) / static_cast<double>(row.computed.units()));
  std::vector<std::string> currencies;
  for (const auto& [currency, all] : factors)
    if (rows_.column("currency") && checked_rows_.size() > 1 && std::ranges::max(all) < 1.5 * std::ranges::min(all))
      currencies.push_back(currency);
  return currencies;
}

void RowCash::report(BrokerStatement& statement) const {
  const auto has_unconfirmed_multiplier = [&](const std::string& symbol, std::size_t line) {
    const auto found = multipliers_.find(symbol);
    return found != multipliers_.end() && !found->second.is_confirmed && found->second.with_unit_multiplier.contains(line);
  };
  std::vector<Row> rows = checked_rows_;
  for (Row& row : rows)
    if (has_unconfirmed_multiplier(row.symbol, row.line)) row = multipliers_.at(row.symbol).with_unit_multiplier.at(row.line);
  for (ImportedTrade& one : statement.trades)
    if (const auto found = multipliers_.find(one.trade.key.symbol);
        found != multipliers_.end() && !found->second.is_confirmed && one.trade.multiplier == found->second.multiplier)
      one.trade.multiplier = 1;
  const std::vector<std::string> foreign = converted_currencies();
  std::map<Side, int> usual_sign;
  for (const Row& row : checked_rows_) {
    int& votes = usual_sign[row.side];
    votes += row.sign * (votes == 0 ? 3 : 2);  // the first row decides a tie
  }
  std::ranges::stable_sort(rows, std::greater{}, &Row::difference);  // a note names the largest first
  std::map<std::string, Money> tolerated_totals;
  for (const Row& row : rows)
    if (row.within_tolerance) tolerated_totals[row.currency] += row.difference;
  std::map<std::string, std::vector<std::size_t>> notes;
  if (!unchecked_lines_.empty()) notes["not checked for lack of an amount"] = unchecked_lines_;
  for (const Row& row : rows) {
    const std::string subject = "the amount of the trade in " + row.symbol;
    if (row.sign * usual_sign[row.side] < 0)
      statement.mismatches.push_back(
          {row.line, subject + " has the sign of the opposite side. If it cancels a trade, remove both rows"});
    if (!row.within_tolerance && row.stated != Money{} && std::ranges::count(foreign, row.currency) > 0) {
      notes["not checked, because their amount does not seem to be in " + row.currency].push_back(row.line);
      continue;
    }
    ++statement.checked;
    if (const auto found = multipliers_.find(row.symbol); found != multipliers_.end() && found->second.is_confirmed)
      notes["booked with the multiplier " + underlying_quantity(Quantity::whole(1), found->second.multiplier).text() +
            ", which their amount shows"]
          .push_back(row.line);
    if (!row.within_tolerance)
      statement.mismatches.push_back(
          {row.line,
           subject + " is " + row.stated.text() + ", but its price and quantity give " + row.computed.text() +
               (has_unconfirmed_multiplier(row.symbol, row.line) ? ". Correct the price, or add a column `multiplier`"
                                                                 : ". Correct the row. If column " + rows_.written()[*amount_] +
                                                                       " is not its cash, pass --columns total=none")});
    else if (row.difference != Money{})
      notes["with an amount that is off by " + tolerated_totals[row.currency].text() + ' ' + row.currency +
            " in total, which is not in the P&L"]
          .push_back(row.line);
  }
  for (const auto& [note, lines] : notes) statement.notes[note + line_list_text(lines)] = lines.size();
}

}  // namespace tally
