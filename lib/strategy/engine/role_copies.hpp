// Copies of a strategy's only role, one for each product. They signal under the strategy's name, so one group can follow them.
//
// A copy is a role named ROLE:PRODUCT. It has its own indicators, rate limit and program, like a strategy of its own.
#pragma once

#include "strategy/engine/evaluator.hpp"

namespace tally::strategy {

// Returns the role's name in the strategy file, without any :PRODUCT suffix.
inline std::string original_role(const std::string& role) { return role.substr(0, role.find(':')); }
inline bool is_copy(const std::string& role) { return role.find(':') != std::string::npos; }

// Maps a role of another strategy version, where it was bound to `product`, to its index in `roles`. A role with the same name
// always matches. Otherwise the product decides, because a role is renamed when its binding changes between one product and a
// list.
std::optional<std::uint32_t> continued_role(const std::vector<std::string>& roles, const std::vector<StrategyBinding>& bindings,
                                            const std::string& role, ProductId product);

// Returns `program` itself if no binding names a copy. Throws std::invalid_argument if its role cannot be copied.
ProgramPtr with_role_copies(ProgramPtr program, const std::vector<StrategyBinding>& bindings);

// Returns an evaluator that runs one evaluator from `factory` per copy, or null if the program's code no longer exists.
std::unique_ptr<Evaluator> make_evaluator_of_copies(const Program& program, const EvaluatorFactory& factory);

}  // namespace tally::strategy
