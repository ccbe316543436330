// A model's features: named numeric expressions in the strategy language (docs/reference/strategy-language.md).
//
// Invariants
// - No look-ahead. A row of feature values depends only on bars that closed at or before its time.
// - A row is bit-identical offline and live, whether computed in one pass or across checkpoints.
// - Feature sets that give different rows have different hashes. The hash covers the definition, the indicators' versions, and
//   the rows for a fixed series of bars.
#pragma once

#include <array>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "strategy/indicators/bar.hpp"
#include "messages/advice.hpp"

namespace tally::strategy {
struct Program;
class Memory;
}  // namespace tally::strategy

namespace tally::advice {

struct Feature {
  std::string name;
  std::string expression;  // numeric, such as "close / ema(50)@1h - 1"
  bool operator==(const Feature&) const = default;
};
BOOST_DESCRIBE_STRUCT(Feature, (), (name, expression))

// The parsed contents of a feature file.
struct FeatureDefinition {
  std::string features;                 // the name of the feature set
  std::string role = "main";            // the name of its single product in expressions
  std::string anchor;                   // the base timeframe, such as "1m". Each bar gives one row
  std::vector<std::string> timeframes;  // higher timeframes
  std::string zone;                     // the time zone of daily bars. Empty means UTC
  std::vector<Feature> values;
  std::vector<std::string> columns;  // names of imported external time series
  bool operator==(const FeatureDefinition&) const = default;
};
BOOST_DESCRIBE_STRUCT(FeatureDefinition, (), (features, role, anchor, timeframes, zone, values, columns))

// A compiled, immutable feature set.
class FeatureSet {
 public:
  // Throws strategy::Mistakes with all errors, at locations such as "values.NAME", "columns[0]" or "timeframes.anchor".
  static std::shared_ptr<const FeatureSet> compile(FeatureDefinition definition);

  const FeatureDefinition& definition() const { return definition_; }
  const FeaturesHash& hash() const { return hash_; }
  std::int64_t anchor_ns() const { return anchor_ns_; }
  // The feature names in row order: first the values, then the imported columns.
  const std::vector<std::string>& names() const { return names_; }
  std::vector<std::string> indicators() const;  // the distinct indicators used, such as "indicator.ema.v1"
  const std::vector<std::shared_ptr<const strategy::Program>>& programs() const { return programs_; }

 private:
  friend class Features;
  FeatureDefinition definition_;
  FeaturesHash hash_;
  std::int64_t anchor_ns_ = 0;
  std::vector<std::string> names_;
  std::vector<std::shared_ptr<const strategy::Program>> programs_;  // one per value
};
using FeatureSetPtr = std::shared_ptr<const FeatureSet>;

// Computes the feature rows of one product from its base timeframe bars, one bar at a time.
class Features {
 public:
  explicit Features(FeatureSetPtr set);
  ~Features();
  Features(Features&&) noexcept;
  Features& operator=(Features&&) noexcept;

  // Returns false and ignores the bar, as a strategy would, if it is not newer than the last one or has a non-finite value.
  bool take(std::int64_t closed_at, const indicators::Bar& bar);
  // The row for the last bar, in the order of FeatureSet::names(). Empty while any feature has no value, so no advice is
  // possible.
  std::span<const double> row() const { return row_complete_ ? std::span<const double>(row_) : std::span<const double>(); }
  std::int64_t closed_at() const { return closed_at_; }  // close time of the last bar, or INT64_MIN

  // Sets an imported column's value from the next bar on. Pass the latest value known at that bar's close, or NaN if there is
  // none.
  void learn(std::size_t column, double value) { columns_.at(column) = value; }

  // Save and restore the state. resume() accepts only a checkpoint with the same feature set hash. Otherwise it throws
  // indicators::StateError and leaves this object unusable.
  std::string checkpoint() const;
  void resume(std::string_view bytes);

 private:
  friend class FeatureSet;  // it also hashes incomplete rows
  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit);
  std::string checkpoint_header() const;

  FeatureSetPtr set_;
  std::vector<strategy::Memory> indicator_states_;
  std::vector<double> columns_;
  std::vector<double> row_;
  std::int64_t closed_at_ = INT64_MIN;
  bool row_complete_ = false;
};

}  // namespace tally::advice
