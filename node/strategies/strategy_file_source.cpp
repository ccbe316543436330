#include "node/strategies/strategy_file_source.hpp"

#include "node/programs/child_evaluator.hpp"

namespace tally {

strategy::EvaluatorFactory evaluator_factory(const StrategySetting& setting) {
  if (!setting.source) return make_child_evaluator;
  return [source = setting.source](const strategy::Program& program) {
    strategy::Program moved = program;
    moved.directory = source->local_folder.string();
    auto local = make_child_evaluator(moved);
    return local ? std::move(local) : make_child_evaluator(program);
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
