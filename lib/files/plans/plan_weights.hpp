// The weights of an investment plan as people and optimizers write them, and their conversion to those that an account accepts.
#pragma once

#include <span>

#include "messages/plan_terms.hpp"

namespace tally {

using WrittenWeight = Decimal<struct WrittenWeightTag, Int128, 18>;

// By how much rounded weights may miss their total: 0.1 %.
inline constexpr WrittenWeight weight_sum_tolerance = WrittenWeight::from_units(WrittenWeight::whole(1).units() / 1'000);

// The default terms of a part, and those of a held part. They invest all of its capital.
inline SubscriptionTerms whole_part_terms() { return {Ratio::whole(1), Ratio::whole(1), {}, {}, false}; }

// Reads 0.6, "0,6", 60% or 6e-01. An optimizer's noise around zero is zero. Returns nullopt if `text` is no such number.
std::optional<WrittenWeight> written_weight(std::string_view text, bool in_percent = false);

// These return the cause and its remedy, or an empty string if the weights are valid.
std::string weight_problem(std::string_view text, std::optional<WrittenWeight> weight);
std::string weight_sum_problem(std::span<const WrittenWeight> weights);

// Gives each part its valid weight, and drops those with zero. The result adds up to at most 1. Weights with up to nine decimals
// change only if their sum is above 1.
void assign_plan_weights(std::vector<PlanPart>& parts, std::span<const WrittenWeight> weights);

}  // namespace tally
