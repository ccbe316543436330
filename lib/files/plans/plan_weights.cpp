// Parses, checks and rounds the weights of an investment plan.
#include "files/plans/plan_weights.hpp"

#include <algorithm>
#include <numeric>

#include "files/tables/number_text.hpp"

namespace tally {
namespace {

constexpr WrittenWeight written_weight_max = WrittenWeight::whole(1) + weight_sum_tolerance;
constexpr Int128 written_units_per_ratio_unit = WrittenWeight::whole(1).units() / Ratio::whole(1).units();
constexpr Int128 negative_noise_units = WrittenWeight::whole(1).units() / 1'000'000;  // solvers miss a bound by this much

WrittenWeight written_sum(std::span<const WrittenWeight> weights) {
  return std::accumulate(weights.begin(), weights.end(), WrittenWeight{});
}

}  // namespace

std::optional<WrittenWeight> written_weight(std::string_view text, bool in_percent) try {
  constexpr std::string_view numpy_prefix = "np.float64(";
  if (text.starts_with(numpy_prefix) && text.ends_with(')'))
    text = text.substr(numpy_prefix.size(), text.size() - numpy_prefix.size() - 1);
  auto number = number_text(text, text.find(',') == std::string_view::npos ? '.' : ',');  // a weight has no thousands
  if (!number || (!number->unit.empty() && number->unit != "%")) return std::nullopt;
  if (const std::size_t point = number->text.find('.'); point != std::string::npos)
    number->text.resize(point + 1 + WrittenWeight::scale, '0');
  const Int128 units = WrittenWeight::parse(number->text).units() / (in_percent || number->unit == "%" ? 100 : 1);
  return WrittenWeight::from_units(units > -negative_noise_units && units < written_units_per_ratio_unit ? 0 : units);
} catch (const DecimalError&) {
  return std::nullopt;
}

std::string weight_problem(std::string_view text, std::optional<WrittenWeight> weight) {
  const std::string subject = "the weight '" + std::string(text) + "' ";
  if (text.empty()) return "the weight is missing. Write 0 to leave the product out";
  if (!weight) return subject + "is not a number. Write 60 % as 0.6 or 60%";
  if (*weight < WrittenWeight{}) return subject + "is negative. Only a signal source can go short, so write 0 or more";
  return *weight > written_weight_max ? subject + "is above 100 %. Write 60 % as 0.6 or 60%" : "";
}

std::string weight_sum_problem(std::span<const WrittenWeight> weights) {
  const WrittenWeight sum = written_sum(weights);
  if (sum == WrittenWeight{}) return "no weight is above 0. A plan needs at least one part";
  if (sum <= written_weight_max) return "";
  return "the weights add up to " + sum.text() + ", but must add up to at most 1. Lower them, or save them with more decimals";
}

// Rounding the running sum keeps the total, so three thirds leave no cash.
void assign_plan_weights(std::vector<PlanPart>& parts, std::span<const WrittenWeight> weights) {
  const Int128 total = std::max(written_sum(weights), WrittenWeight::whole(1)).units();
  Int128 running = 0;
  Ratio assigned;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    running += weights[i].units();
    const auto rounded = static_cast<std::int64_t>((running * Ratio::whole(1).units() + total / 2) / total);
    parts[i].weight = Ratio::from_units(rounded) - assigned;
    assigned += parts[i].weight;
  }
  std::erase_if(parts, [](const PlanPart& part) { return part.weight == Ratio{}; });
}

}  // namespace tally
