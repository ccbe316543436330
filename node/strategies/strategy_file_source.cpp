// Chooses the folder in which a strategy program runs. The operator's own folder is preferred if its files match the deployed
// version. Otherwise the program runs in the node's unpacked copy.
#include "node/strategies/strategy_file_source.hpp"

namespace tally {

strategy::EvaluatorFactory evaluator_factory(const StrategySetting& setting, const ProgramOwner& owner) {
  return [source = setting.source, owner](const strategy::Program& program) {
    if (!source) return make_owned_evaluator(program, owner);
    strategy::Program moved = program;
    moved.directory = source->local_folder.string();
    auto local = make_owned_evaluator(moved, owner);
    return local ? std::move(local) : make_owned_evaluator(program, owner);
  };
}

bool is_version_of(const StrategyVersionAdopted& version, const strategy::Program& program,
                   const std::vector<StrategyBinding>& bindings) {
  StrategyExtensions extensions = version.extensions.value_or(StrategyExtensions{});
  if (extensions.program) extensions.program->runtime.clear();
  return version.definition == program.definition && version.bindings == bindings && version.damper == program.damper &&
         extensions == program.extensions;
}

}  // namespace tally
