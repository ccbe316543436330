// The original location of a strategy file that a node loads from its unpacked bundle (the account's configuration files).
#pragma once

#include <filesystem>

#include "node/config/strategy_setting.hpp"
#include "node/strategies/programs/child_evaluator.hpp"

namespace tally {

class StrategyFileSource {
 public:
  std::string name;                    // the file's path in the profile
  std::filesystem::path local_folder;  // the operator's own copy, which may be missing or different
};

// A program runs in the operator's folder if the files there match its version, because that folder may also hold its virtual
// environment or data. Otherwise it runs in the unpacked bundle.
strategy::EvaluatorFactory evaluator_factory(const StrategySetting& setting, const ProgramOwner& owner = {});

// Whether `version` was adopted from the same files and settings.
bool is_version_of(const StrategyVersionAdopted& version, const strategy::Program& program,
                   const std::vector<StrategyBinding>& bindings);

}  // namespace tally
