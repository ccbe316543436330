#include "files/lots/row_cash.hpp"

#include <algorithm>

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

}  // namespace

RowCash::RowCash(const TableFile& rows) : rows_(rows), amount_(rows.column("total")) {
  for (std::size_t i = 0; i < rows.written().size(); ++i) {
    const auto is_named = [&](std::string_view names) {
      return place_among(names, name_key(rows.written()[i])) != std::string_view::npos;
    };
    if (is_named("exchangerate fxrate fxratetobase wechselkurs vekslingskurs")) rate_ = i;
    if (!amount_ && i != rows.column("qty") &&
        is_named("netamount totalamount grossamount principalamount netcash amountusd value betrag"))
      amount_ = i;
  }
  if (!amount_) amount_ = rows.column("proceeds");
  if (ColumnMapping(rows.options().columns).of("total")) amount_ = rows.column("total");
}

// The cash may be before or after the fee, and the broker may have taken further fees.
RowCash::Row RowCash::compared(const Trade& trade, Money cash) const {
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
  if ((cash > row.computed) == (trade.side == Side::buy))
    allowed +=
        std::max(amount_divided(gross, 50), std::min(unlisted_fee_max, amount_divided(gross, rows_.column("fee") ? 25 : 4)));
  row.difference = difference;
  row.is_small = difference <= allowed + amount_divided(gross, 200);
  return row;
}

// Brokers quote an exchange rate in either direction.
RowCash::Row RowCash::converted(const Trade& trade, Money cash) const {
  Row best = compared(trade, cash);
  const auto rate = number_in_cell(rows_, rate_);
  if (!rate) return best;
  for (const Money amount : {prorated(cash, abs(*rate), Money::whole(1)), prorated(cash, Money::whole(1), abs(*rate))})
    if (Row row = compared(trade, Money::from_units(amount.units() - amount.units() % one_cent.units()));
        row.is_small && (!best.is_small || row.difference < best.difference))
      best = std::move(row);
  return best;
}

// Options have 100, and bonds 0.01. Any other factor must be exact, because it could be an exchange rate.
Multiplier RowCash::inferred_multiplier(Trade trade, Money cash) const {
  const Money once = abs(notional(trade.price.value, trade.quantity.value));
  if (converted(trade, cash).is_small || place_among("GBX GBp ZAC ZAc ILA", trade.currency) != std::string_view::npos)
    return trade.multiplier;
  const Multiplier known = trade.multiplier;
  for (const Multiplier usual : {Multiplier(100), Multiplier::of(Ratio::parse("0.01"))}) {
    trade.multiplier = usual;
    if (converted(trade, cash).is_small) return usual;
  }
  const Money fee = trade.side == Side::buy ? trade.fee.value : -trade.fee.value;
  for (const Money gross : {cash - fee, cash}) {
    trade.multiplier =
        static_cast<std::int64_t>(std::clamp<Int128>(prorated_units(gross.units(), 1, once.units()), 1, 1'000'000));
    if (compared(trade, cash).difference == Money{}) return trade.multiplier;
  }
  return known;
}

void RowCash::take(Trade& trade, bool infers, bool reinvested) {
  const auto known = multipliers_.find(trade.key.symbol);
  if (infers && known != multipliers_.end()) trade.multiplier = known->second;
  const auto cash = number_in_cell(rows_, amount_);
  if (!cash && amount_ && !rows_.blank(*amount_) && !number_text(rows_.cell(*amount_), rows_.decimal()))
    rows_.fail(InputProblem::no_number, rows_.written()[*amount_] + " is not a number. Correct it, or pass --columns total=none");
  if (!cash || notional(trade.price.value, trade.quantity.value) == Money{}) return;
  if (infers && known == multipliers_.end())
    trade.multiplier = multipliers_[trade.key.symbol] = inferred_multiplier(trade, abs(*cash));
  Row& row = seen_.emplace_back(converted(trade, abs(*cash)));
  if (!reinvested && trade.price.value > Price{} && abs(*cash) > trade.fee.value) row.sign = sign(*cash);
}

// The cash of their trades is in the account's currency: all rows differ, and by a similar factor.
std::vector<std::string> RowCash::converted_currencies() const {
  std::map<std::string, std::vector<double>> factors;
  for (const Row& row : seen_)
    factors[row.currency].push_back(row.difference == Money{} || row.computed == Money{}
                                        ? 0
                                        : static_cast<double>(row.stated.units()) / static_cast<double>(row.computed.units()));
  std::vector<std::string> currencies;
  for (const auto& [currency, all] : factors)
    if (rows_.column("currency") && seen_.size() > 1 && std::ranges::max(all) < 1.5 * std::ranges::min(all))
      currencies.push_back(currency);
  return currencies;
}

void RowCash::report(BrokerStatement& statement) const {
  const std::vector<std::string> foreign = converted_currencies();
  std::map<Side, int> usual_sign;
  for (const Row& row : seen_) {
    int& votes = usual_sign[row.side];
    votes += row.sign * (votes == 0 ? 3 : 2);  // the first row decides a tie
  }
  std::map<std::string, std::pair<std::size_t, Money>> small;
  for (const Row& row : seen_) {
    const std::string subject = "the amount of the trade in " + row.symbol;
    if (row.sign * usual_sign[row.side] < 0)
      statement.mismatches.push_back(
          {row.line, subject + " has the sign of the opposite side. If it cancels a trade, remove both rows"});
    if (!row.is_small && std::ranges::count(foreign, row.currency) > 0) {
      ++statement.notes["not checked, because their amount does not seem to be in " + row.currency];
      continue;
    }
    ++statement.checked;
    if (const auto found = multipliers_.find(row.symbol); found != multipliers_.end() && found->second != Multiplier(1))
      ++statement.notes["booked with the multiplier " + underlying_quantity(Quantity::whole(1), found->second).text() +
                        ", which their amount shows"];
    if (!row.is_small) {
      statement.mismatches.push_back({row.line, subject + " is " + row.stated.text() + ", but its price and quantity give " +
                                                    row.computed.text() + ". If column " + rows_.written()[*amount_] +
                                                    " is not its cash, pass --columns total=none"});
    } else if (row.difference != Money{}) {
      ++small[row.currency].first;
      small[row.currency].second += row.difference;
    }
  }
  for (const auto& [currency, sum] : small)
    statement
        .notes["with an amount that is off by " + sum.second.text() + ' ' + currency + " in total, which is not in the P&L"] =
        sum.first;
}

}  // namespace tally
