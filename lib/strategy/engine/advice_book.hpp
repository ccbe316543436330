// History of model predictions ("advice") per model and product. The code that runs a model or replays its recorded predictions
// writes here, and strategies look up the advice in effect at each bar. Advice stays in effect until it is replaced.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "messages/advice.hpp"

namespace tally::strategy {

struct Advised {
  std::int64_t from = 0;            // close time of the first bar that it applies to
  std::optional<Ratio> confidence;  // empty if the model has no prediction
  bool live = false;                // true: the model may suppress entries. False: shadow mode
  bool sides = false;               // directional: `confidence` refers to a rise, and 1 - confidence to a fall
  Symbol by;                        // short_name() of the model that made the prediction

  // The confidence that an entry in this direction succeeds.
  std::optional<Ratio> confidence_in(int direction) const {
    return confidence && sides && direction < 0 ? Ratio::whole(1) - *confidence : confidence;
  }
};

// The first twelve digits of the hash, which identify a model to users.
inline Symbol short_name(const ModelHash& hash) { return Symbol(hash.text().substr(0, 12)); }

class AdviceBook {
 public:
  // Calls for one model and product must be in time order. New advice for the same bar replaces the old.
  void write(const std::string& model, ProductId product, const Advised& advised);

  // Returns the advice in effect for the bar that closed at `closed_at`, or null if there was none yet.
  const Advised* at(const std::string& model, ProductId product, std::int64_t closed_at) const;

  void forget() { histories_.clear(); }
  // Allows old advice to be discarded. The caller must not look up earlier bars afterwards.
  void forget_before(std::int64_t closed_at);

 private:
  std::map<std::pair<std::string, ProductId>, std::vector<Advised>> histories_;
};

}  // namespace tally::strategy
