// Compiles a model's feature expressions with the strategy engine, and evaluates them bar by bar.
#include "strategy/advice/feature_set.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>

#include "strategy/advice/draws.hpp"
#include "strategy/engine/compile.hpp"
#include "strategy/engine/hash_text.hpp"
#include "strategy/engine/memory.hpp"

namespace tally::advice {

using strategy::Mistake;
using strategy::Mistakes;

namespace {

constexpr std::size_t features_max = 256;

// Wraps a feature in a strategy whose only numeric expression it is, so that the strategy engine parses, compiles and evaluates
// it.
StrategyDefinition feature_as_strategy(const FeatureDefinition& features, const std::string& expression) {
  StrategyDefinition definition;
  definition.strategy = SignalSourceId("features");
  definition.roles = {features.role};
  definition.anchor = features.anchor;
  definition.timeframes = features.timeframes;
  definition.zone = features.zone;
  definition.rules.push_back({features.role, "close > 0", "", "", "", "", "", expression});
  return definition;
}

bool is_name(const std::string& text) {
  const auto letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; };
  return !text.empty() && letter(text.front()) &&
         std::all_of(text.begin(), text.end(), [&](char c) { return letter(c) || (c >= '0' && c <= '9'); });
}

class FeatureValidator {
 public:
  void name(const std::string& place, const std::string& text) {
    if (!is_name(text))
      add_mistake({place, 0, "'" + text + "' is not a valid name. Use letters, digits and '_', starting with a letter", {}});
    else if (!names_.insert(text).second)
      add_mistake({place, 0, "'" + text + "' is already defined as a feature", {}});
  }
  // Skips duplicates, because an error in the shared settings is reported once for every feature.
  void add_mistake(Mistake mistake) {
    const auto same = [&](const Mistake& other) { return other.place == mistake.place && other.problem == mistake.problem; };
    if (std::none_of(mistakes_.begin(), mistakes_.end(), same)) mistakes_.push_back(std::move(mistake));
  }
  void finish() const {
    if (!mistakes_.empty()) throw Mistakes(mistakes_);
  }

 private:
  std::set<std::string> names_;
  std::vector<Mistake> mistakes_;
};

strategy::ProgramPtr compile_feature(const FeatureDefinition& definition, const Feature& feature, FeatureValidator& validator) {
  try {
    strategy::ProgramPtr program = strategy::compile(feature_as_strategy(definition, feature.expression));
    if (program->advices.empty() && !program->reads_positions) return program;
    const std::string used = program->reads_positions ? "the position of a strategy" : "the output of a model";
    validator.add_mistake({"values." + feature.name, 0, "a feature cannot use " + used, {}});
  } catch (const Mistakes& mistakes) {
    for (Mistake mistake : mistakes.found) {
      if (mistake.place.starts_with("rules.")) mistake.place = "values." + feature.name;
      validator.add_mistake(std::move(mistake));
    }
  }
  return nullptr;
}

// Generates the fixed bar series that goes into a feature set's hash. The bars start one base timeframe apart and then spread
// out, so that higher timeframes get bars too. Prices are multiples of 1/64, which doubles represent exactly.
// From a timeframe of two hours, the time wraps around, and Features::take() ignores the bars that then seem older. The hashes of
// stored models depend on this.
template <class OnBar>
void generate_fixed_bars(std::int64_t bar_interval_ns, const OnBar& on_bar) {
  constexpr std::int64_t begin = 19'724 * ns_per_day;
  constexpr int bars_per_spacing = 1'500;
  Draws draws(1);
  const auto draw = [&](std::size_t bound) { return static_cast<std::int64_t>(draws.below(bound)); };
  std::int64_t closed_at = begin, price = 6'400;
  for (const std::uint64_t spacing : {1U, 30U, 720U})
    for (int i = 0; i < bars_per_spacing; ++i) {
      closed_at = static_cast<std::int64_t>(static_cast<std::uint64_t>(closed_at) +
                                            spacing * static_cast<std::uint64_t>(bar_interval_ns));
      const std::int64_t open = price;
      price = std::max<std::int64_t>(640, open + draw(129) - 64);
      const std::int64_t high = std::max(open, price) + draw(33), low = std::min(open, price) - draw(33);
      const auto value = [](std::int64_t ticks) { return static_cast<double>(ticks) / 64; };
      on_bar(closed_at,
             indicators::Bar{value(open), value(high), value(low), value(price), static_cast<double>(1 + draw(1'000))});
    }
}

void add_definition(strategy::TextHash& hash, const FeatureDefinition& definition) {
  const auto add = [&](std::string_view part) { hash.add(part).add(std::string_view("\0", 1)); };
  add(definition.role), add(definition.anchor), add(definition.zone);
  for (const std::string& timeframe : definition.timeframes) add(timeframe);
  for (const Feature& feature : definition.values) add(feature.name), add(feature.expression);
  for (const std::string& column : definition.columns) add(column);
}

}  // namespace

std::vector<std::string> FeatureSet::indicators() const {
  std::set<std::string> ids;
  for (const auto& program : programs_)
    for (const strategy::Computed& computed : program->computed) ids.insert(computed.spec.kind().id());
  return {ids.begin(), ids.end()};
}

FeatureSetPtr FeatureSet::compile(FeatureDefinition definition) {
  const auto set = std::make_shared<FeatureSet>();
  FeatureValidator validator;
  if (!is_name(definition.features)) validator.add_mistake({"features", 0, "the feature set needs a name", {}});
  for (const Feature& feature : definition.values) {
    validator.name("values." + feature.name, feature.name);
    set->names_.push_back(feature.name);
    set->programs_.push_back(compile_feature(definition, feature, validator));
  }
  for (std::size_t i = 0; i < definition.columns.size(); ++i) {
    validator.name("columns[" + std::to_string(i) + ']', definition.columns[i]);
    set->names_.push_back(definition.columns[i]);
  }
  if (definition.values.empty()) validator.add_mistake({"values", 0, "the feature set needs at least one value", {}});
  if (set->names_.size() > features_max)
    validator.add_mistake({"values", 0, "too many features. The maximum is " + std::to_string(features_max), {}});
  validator.finish();

  set->definition_ = std::move(definition);
  set->anchor_ns_ = set->programs_.front()->anchor_ns;
  strategy::TextHash hash;
  add_definition(hash, set->definition_);
  for (const std::string& id : set->indicators()) hash.add(id);
  Features features(set);
  generate_fixed_bars(set->anchor_ns_, [&](std::int64_t closed_at, const indicators::Bar& bar) {
    features.take(closed_at, bar);
    hash.add({reinterpret_cast<const char*>(features.row_.data()), set->programs_.size() * sizeof(double)});
  });
  const auto hex = hash.hex();
  set->hash_ = FeaturesHash(std::string_view(hex.data(), hex.size()));
  return set;
}

Features::Features(FeatureSetPtr set)
    : set_(std::move(set)),
      columns_(set_->definition_.columns.size(), strategy::unknown),
      row_(set_->names_.size(), strategy::unknown) {
  indicator_states_.reserve(set_->programs_.size());
  for (const auto& program : set_->programs_) indicator_states_.emplace_back(program);
}
Features::~Features() = default;
Features::Features(Features&&) noexcept = default;
Features& Features::operator=(Features&&) noexcept = default;

bool Features::take(std::int64_t closed_at, const indicators::Bar& bar) {
  if (closed_at <= closed_at_ || !std::isfinite(bar.open + bar.high + bar.low + bar.close + bar.volume)) return false;
  closed_at_ = closed_at;
  row_complete_ = true;
  for (std::size_t i = 0; i < row_.size(); ++i) {
    if (i < indicator_states_.size()) {
      indicator_states_[i].take(0, closed_at, bar);
      const strategy::Evaluated value = indicator_states_[i].evaluate(set_->programs_[i]->roles.front().confidence);
      row_[i] = value.known ? value.value : strategy::unknown;
    } else {
      row_[i] = columns_[i - indicator_states_.size()];
    }
    row_complete_ = row_complete_ && std::fabs(row_[i]) <= std::numeric_limits<float>::max();  // models read floats
  }
  return true;
}

template <class Self, class Visitor>
void Features::fields(Self& self, Visitor& visit) {
  visit(self.closed_at_, self.row_complete_);
  for (auto& value : self.row_) visit(value);
  for (auto& value : self.columns_) visit(value);
  for (auto& memory : self.indicator_states_) visit(memory);
}

std::string Features::checkpoint_header() const { return "features.v1 " + std::string(set_->hash_.text()) + '\n'; }

std::string Features::checkpoint() const {
  indicators::StateWriter state;
  fields(*this, state);
  return checkpoint_header() + state.take();
}

void Features::resume(std::string_view bytes) {
  const std::string header = checkpoint_header();
  if (!bytes.starts_with(header))
    throw indicators::StateError("the saved state is not a checkpoint of " + header.substr(0, header.size() - 1));
  indicators::StateReader state(bytes.substr(header.size()));
  fields(*this, state);
  state.finish();
}

}  // namespace tally::advice
