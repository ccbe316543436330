// Deliberate defects in the fast path, for the mutation test that checks that each one is detected.
//
// They are compiled only if TALLY_FAST_PATH_MUTATIONS is defined, which no product library does.
#pragma once

namespace tally::backtest::fast_path {

enum class Mutation {
  none,
  forgets_the_peak,
  forgets_the_day,
  ignores_the_position_limit,
  ignores_the_daily_loss,
  ignores_the_volume,
  warns_again,
  loses_the_residual,
};
inline constexpr Mutation all_mutations[] = {
    Mutation::forgets_the_peak,       Mutation::forgets_the_day,    Mutation::ignores_the_position_limit,
    Mutation::ignores_the_daily_loss, Mutation::ignores_the_volume, Mutation::warns_again,
    Mutation::loses_the_residual,
};

#ifdef TALLY_FAST_PATH_MUTATIONS
inline Mutation active_mutation = Mutation::none;
inline bool mutated(Mutation mutation) { return active_mutation == mutation; }
#else
constexpr bool mutated(Mutation) { return false; }
#endif

}  // namespace tally::backtest::fast_path
