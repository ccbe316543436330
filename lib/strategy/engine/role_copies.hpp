// Copies of a strategy's only role, one for each product. They signal under the strategy's name, so one group can follow them.
//
// A copy is a role named ROLE:PRODUCT. It has its own indicators, rate limit and program, like a strategy of its own.
#pragma once

#include "strategy/engine/evaluator.hpp"

namespace tally::strategy {

// The role in the strategy file. For a role that is no copy, that is its own name.
inline std::string original_role(const std::string& role) { return role.substr(0, role.find(':')); }
inline bool is_copy(const std::string& role) { return role.find(':') != std::string::npos; }

// The index in `roles` of the one that continues another version's `role`, which was bound to `product` there. A role is renamed
// when its binding changes between one product and a list. A role of the same name counts whatever its product is.
std::optional<std::uint32_t> continued_role(const std::vector<std::string>& roles, const std::vector<StrategyBinding>& bindings,
                                            const std::string& role, ProductId product);

// Returns `program` itself if no binding names a copy. Throws std::invalid_argument if its role cannot be copied.
ProgramPtr with_role_copies(ProgramPtr program, const std::vector<StrategyBinding>& bindings);

// An evaluator that runs one of `factory` for each copy. Like the factory, it returns null if the code no longer exists.
std::unique_ptr<Evaluator> make_evaluator_of_copies(const Program& program, const EvaluatorFactory& factory);

}  // namespace tally::strategy
