// What models advised about products, by time: whoever asks a model, or reads what was recorded of it, writes it down here, and
// strategies look up what held at their bars. What was advised holds until something else is.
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
  std::int64_t from = 0;            // close of the first bar that it is about
  std::optional<Ratio> confidence;  // none: it has nothing to say
  bool live = false;                // it may withhold openings; else it is only looked at
  bool sides = false;               // a confidence in rising: of falling it is 1 less that
  Symbol by;                        // short_name() of the model

  // In what an opening of that direction hopes for.
  std::optional<Ratio> confidence_in(int direction) const {
    return confidence && sides && direction < 0 ? Ratio::whole(1) - *confidence : confidence;
  }
};

// The first twelve digits: enough to name a model to people.
inline Symbol short_name(const ModelHash& hash) { return Symbol(hash.text().substr(0, 12)); }

class AdviceBook {
 public:
  // Of one model's name and product in order of time. What comes again for the same bar stands in its place.
  void write(const std::string& model, ProductId product, const Advised& advised);

  // What held at a bar that closed then; null where nothing was advised by that time.
  const Advised* at(const std::string& model, ProductId product, std::int64_t closed_at) const;

  void forget() { lines_.clear(); }
  // Nobody will ask about bars that closed before.
  void forget_before(std::int64_t closed_at);

 private:
  std::map<std::pair<std::string, ProductId>, std::vector<Advised>> lines_;
};

}  // namespace tally::strategy
