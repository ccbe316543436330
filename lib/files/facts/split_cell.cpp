// Parses the stock split ratio in a table cell: "4:1", "1.5/1", "1-for-10", or a factor such as 0.333333.
#include "files/facts/split_cell.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace tally {
namespace {

std::optional<SplitRatio> ratio_of_two_numbers(std::string_view cell, char decimal) try {
  for (const std::string_view separator : {":", "/", "-for-", " for "}) {
    const std::size_t at = cell.find(separator);
    if (at == std::string_view::npos) continue;
    const auto left = number_text(cell.substr(0, at), decimal), right = number_text(cell.substr(at + separator.size()), decimal);
    if (left && right && left->unit.empty() && right->unit.empty())
      return share_ratio_of(Ratio::parse(left->text), Ratio::parse(right->text));
  }
  return std::nullopt;
} catch (const DecimalError&) {
  return std::nullopt;
}

}  // namespace

std::optional<SplitRatio> share_ratio_of(Ratio new_shares, Ratio old_shares) {
  if (new_shares <= Ratio{} || old_shares <= Ratio{}) return std::nullopt;
  const std::int64_t unit = std::gcd(std::gcd(new_shares.units(), old_shares.units()), Ratio::whole(1).units());
  return SplitRatio{new_shares.units() / unit, old_shares.units() / unit};
}

std::optional<SplitRatio> ratio_in_cell(const TableFile& table, std::size_t column) {
  const std::string_view cell = table.cell(column);
  if (cell == "0" || cell == "0.0" || table.blank(column)) return std::nullopt;
  std::optional<SplitRatio> ratio = parse_share_ratio(cell);
  if (!ratio) ratio = ratio_of_two_numbers(cell, table.decimal());
  if (ratio) return ratio;
  if (const auto number = number_text(cell, table.decimal()); number && number->unit.empty()) {
    const Written<Money> factor = table.measurement(column);
    if (factor.value == Money{}) return std::nullopt;
    if (factor.value == Money::whole(1)) return SplitRatio{};
    const double value = static_cast<double>(factor.value.units()) / 1e18;
    const double rounding = factor.decimals < 4 ? 1e-9 : std::pow(10.0, -std::min(factor.decimals, 6)) / value;
    ratio = share_ratio_near(value, rounding, 10'000);
  }
  if (ratio) return ratio;
  table.fail(InputProblem::out_of_range,
             table.written()[column] + ": '" + std::string(cell.substr(0, 48)) +
                 "' is not a valid split ratio. Write NEW:OLD, e.g. 7:1, or new shares per old share");
}

}  // namespace tally
