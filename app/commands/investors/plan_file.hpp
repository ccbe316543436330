// Reads and writes an investment plan as a YAML or JSON file. The plan's name is not part of the file.
#pragma once

#include <filesystem>

#include "messages/plans.hpp"

namespace tally {

// Checks only the form, because the account validates the plan. Throws CommandFailed with the file, the line and the key.
InvestmentPlan read_plan_file(const std::filesystem::path& file);

// Formats a plan as YAML that read_plan_file() reads back unchanged.
std::string plan_file_text(const InvestmentPlan& plan);

}  // namespace tally
