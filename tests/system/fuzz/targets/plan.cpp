// Fuzz target for the YAML file, JSON file or table of an investment plan.
#include "app/backtest/config/plan_file.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"

namespace tally::fuzz {

bool check_plan_file(std::string_view input) {
  PlanFile plan;
  if (!accepts<ProfileError>([&] { plan = read_plan_file(InMemoryFile(input).path()); })) return false;
  Ratio sum;
  for (const PlanPart& part : plan.parts) {
    expect(part.weight > Ratio{}, "each weight is above 0");
    sum += part.weight;
  }
  expect(sum > Ratio{} && sum <= Ratio::whole(1), "the weights add up to at most 1");
  // Only an account's plans are written, and an account denies these.
  const auto is_malformed = [](const PlanPart& part) { return part.slots <= 0 && part.products.size() != 1; };
  if (std::ranges::any_of(plan.parts, is_malformed)) return true;
  const std::string text = plan_file_text(plan);
  expect(plan_file_text(read_plan_file(InMemoryFile(text).path())) == text, "a written plan is read back as itself");
  return true;
}

}  // namespace tally::fuzz
