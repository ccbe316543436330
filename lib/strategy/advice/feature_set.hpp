// A model's features: named numbers, written in the strategy language (docs/reference/strategy-language.md).
//
// Laws
//   no look-ahead   a row depends on bars that closed no later
//   one code        a row is the same offline and live, in one pass or across checkpoints, bit for bit
//   named by hash   what gives other rows has another hash: the definition, the indicators' versions, and the rows of a
//                   fixed tape go into it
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
  std::string expression;  // a number: "close / ema(50)@1h - 1"
  bool operator==(const Feature&) const = default;
};
BOOST_DESCRIBE_STRUCT(Feature, (), (name, expression))

// A feature file, free of its layout.
struct FeatureDefinition {
  std::string features;                 // its name
  std::string role = "main";            // the one role of its universe: the product that is judged
  std::string anchor;                   // timeframe whose bars give rows, e.g. "1m"
  std::vector<std::string> timeframes;  // coarser ones
  std::string zone;                     // whose days "1d" means; empty: UTC
  std::vector<Feature> values;
  std::vector<std::string> columns;  // imported ones: numbers from elsewhere, each known at a time
  bool operator==(const FeatureDefinition&) const = default;
};
BOOST_DESCRIBE_STRUCT(FeatureDefinition, (), (features, role, anchor, timeframes, zone, values, columns))

// Compiled; nothing in it changes.
class FeatureSet {
 public:
  // Throws strategy::Mistakes with everything that is wrong; places are "values.NAME", "columns[0]", "timeframes.anchor".
  static std::shared_ptr<const FeatureSet> compile(FeatureDefinition definition);

  const FeatureDefinition& definition() const { return definition_; }
  const FeaturesHash& hash() const { return hash_; }
  std::int64_t anchor_ns() const { return anchor_ns_; }
  // Of a row, in its order: values, then columns.
  const std::vector<std::string>& names() const { return names_; }
  std::vector<std::string> indicators() const;  // that it uses: "indicator.ema.v1", each once
  const std::vector<std::shared_ptr<const strategy::Program>>& programs() const { return programs_; }

 private:
  friend class Features;
  FeatureDefinition definition_;
  FeaturesHash hash_;
  std::int64_t anchor_ns_ = 0;
  std::vector<std::string> names_;
  std::vector<std::shared_ptr<const strategy::Program>> programs_;  // one a value
};
using FeatureSetPtr = std::shared_ptr<const FeatureSet>;

// The rows of one product: takes its anchor bars one after the other.
class Features {
 public:
  explicit Features(FeatureSetPtr set);
  ~Features();
  Features(Features&&) noexcept;
  Features& operator=(Features&&) noexcept;

  // False where a strategy would not take it either: it closed no later than the last one, or has no price.
  bool take(std::int64_t closed_at, const indicators::Bar& bar);
  // Of the last bar taken, in the order of FeatureSet::names(). Empty while a feature has no value: there is nothing to advise.
  std::span<const double> row() const { return known_ ? std::span<const double>(row_) : std::span<const double>(); }
  std::int64_t closed_at() const { return closed_at_; }  // of that bar; INT64_MIN before the first

  // What a column is worth from the next bar on, of all that is known when that closes; not a number: nothing.
  void learn(std::size_t column, double value) { columns_.at(column) = value; }

  // The state as bytes. resume() takes those of the same hash, and no other: it throws indicators::StateError, and this is then
  // of no more use.
  std::string checkpoint() const;
  void resume(std::string_view bytes);

 private:
  friend class FeatureSet;  // which hashes rows that are not known yet, too
  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit);
  std::string mark() const;

  FeatureSetPtr set_;
  std::vector<strategy::Memory> memories_;
  std::vector<double> columns_;
  std::vector<double> row_;
  std::int64_t closed_at_ = INT64_MIN;
  bool known_ = false;
};

}  // namespace tally::advice
