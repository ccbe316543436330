// Runs a machine-learning model on one product's bars, and monitors its accuracy and feature drift.
#include "strategy/advice/adviser.hpp"

#include <array>
#include <charconv>

namespace tally::advice {
namespace {

std::string three_decimals_text(double value) {
  std::array<char, 32> text;
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), value, std::chars_format::fixed, 3).ptr};
}

}  // namespace

Adviser::Adviser(ModelPtr model)
    : model_(std::move(model)), features_(model_->features()), drift_(model_->tenths(), model_->drift_limits()) {
  if (model_->label().kind == Label::Kind::barrier)
    score_.emplace(model_->label(), model_->facts().base_rate, model_->has_legacy_monitoring());
}

std::optional<Ratio> Adviser::take(std::int64_t closed_at, const indicators::Bar& bar, bool monitored) {
  if (!features_.take(closed_at, bar)) return std::nullopt;
  const std::span<const double> row = features_.row();
  std::optional<Ratio> prediction;
  if (!row.empty() && closed_at > model_->facts().seen_until.ns) prediction = model_->confidence(row);
  if (score_) score_->take(closed_at, bar, monitored ? prediction : std::nullopt);
  if (monitored && prediction) drift_.take(closed_at, row);
  return prediction;
}

// Returns why the model should no longer be trusted, or nullopt if it is healthy.
std::optional<std::string> Adviser::doubt() const {
  if (score_ && score_->worse_than_base_rate())
    return "the model performs worse than the base rate: over the last " + std::to_string(LiveScore::answers_max) +
           " predictions its log loss is " + three_decimals_text(score_->loss()) + ", compared with a base-rate log loss of " +
           three_decimals_text(score_->loss_of_base_rate());
  if (const auto feature = drift_.drifted())
    return "the market differs from the training data: over the last five days feature '" +
           model_->features()->names()[*feature] + "' has drifted (PSI " + three_decimals_text(drift_.psi()[*feature]) +
           ", limit " + three_decimals_text(drift_.limit(*feature)) + ")";
  return std::nullopt;
}

std::string Adviser::checkpoint() const {
  indicators::StateWriter state;
  if (score_) state(*score_);
  state(drift_);
  const std::string features = features_.checkpoint(), monitors = state.take();
  return std::string(model_->hash().text()) + ' ' + std::to_string(monitors.size()) + '\n' + monitors + features;
}

void Adviser::resume(std::string_view bytes) {
  const std::string expected_prefix = std::string(model_->hash().text()) + ' ';
  const std::size_t line = bytes.find('\n');
  if (!bytes.starts_with(expected_prefix) || line == std::string_view::npos)
    throw indicators::StateError("the saved state belongs to a different model");
  std::size_t size = 0;
  std::from_chars(bytes.data() + expected_prefix.size(), bytes.data() + line, size);
  const std::string_view rest = bytes.substr(line + 1);
  if (size > rest.size()) throw indicators::StateError("the saved model state is truncated");
  indicators::StateReader state(rest.substr(0, size));
  if (score_) state(*score_);
  state(drift_);
  state.finish();
  features_.resume(rest.substr(size));
}

}  // namespace tally::advice
