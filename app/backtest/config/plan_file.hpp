// An investment plan as a file: YAML, JSON, or a table of product and weight. The plan's name is not part of the file.
#pragma once

#include <filesystem>

#include "files/plans/weight_rows.hpp"
#include "files/yaml_section.hpp"
#include "messages/plans.hpp"

namespace tally {

// Weights in YAML or JSON that are well-formed, but that an account would deny.
struct PlanWeightError : ProfileError {
  using ProfileError::ProfileError;
};

struct PlanFile : InvestmentPlan {
  std::optional<bool> reinvest{};  // an account records it with a command of its own, ReinvestIncome
  TableReading reading{};
};

// Adds answers to the options, or returns false.
using TableAnswers = bool (*)(const UnclearTable&, const std::filesystem::path&, TableOptions&);

inline Reinvestment reinvestment_for(bool reinvests) { return reinvests ? Reinvestment::always : Reinvestment::never; }

// These check only the form and the weights (files/plans/plan_weights.hpp), because the account validates the plan. A held part
// has an empty source. They throw ProfileError with the file and the line.
PlanFile read_plan_file(const std::filesystem::path& file, PlanTableOptions options = {}, TableAnswers answer = nullptr);
PlanFile read_plan(YamlSection& section);  // refuses the section's other keys, unless they were read before

// Formats a plan as YAML that read_plan_file() reads back as the same plan.
std::string plan_file_text(const PlanFile& plan);

}  // namespace tally
