// Whether a feature knows what was not known yet. No score tells: a small leak looks like an edge. What tells is the tape that
// ends earlier: whoever sees ahead then says something else about the same past.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "app/training/samples.hpp"

namespace tally::training {

inline constexpr std::size_t cuts = 20;

// What sees ahead, and the first moment about which it changed its mind.
struct SeesAhead {
  std::string feature;
  std::int64_t at = 0;      // of the bar, or when a column's value was known
  std::int64_t cut_at = 0;  // close of the last bar of the shorter tape
};

// Whether a column that was made of bars up to `cut_at` says something else about them than one that was made of all.
std::optional<SeesAhead> difference(const std::string& name, const std::vector<Known>& whole, const std::vector<Known>& shorter,
                                    std::int64_t cut_at);

// Makes a column of bars: what it would have been, had these been all.
using ColumnMaker = std::function<std::vector<Known>(std::span<const AnchorBar>)>;

// `whole` is what `make` gives of all bars.
std::optional<SeesAhead> column_sees_ahead(const std::string& name, const std::vector<Known>& whole, const ColumnMaker& make,
                                           std::span<const AnchorBar> bars);

// The same of a set's own values. The grammar has no way to look ahead; this is the proof, and not the promise.
std::optional<SeesAhead> features_see_ahead(const advice::FeatureSetPtr& features, std::span<const AnchorBar> bars,
                                            const Columns& columns);

}  // namespace tally::training
