// A minimal test model with one feature and one tree. Its confidence in a rise is `above` if the price is above the mean of the
// last five closes, and `below` otherwise.
#pragma once

#include <filesystem>

#include "strategy/advice/model.hpp"
#include "node/config/models/model_files.hpp"

namespace tally::test {

struct SmallModel {
  int above = 75, below = 25;  // in percent
  advice::Verdict verdict = advice::Verdict::edge;
  std::string label = "barrier(60m,1.25)";
  // The end of the training period.
  Time seen_until{0};
  std::vector<std::string> columns{};

  std::string bytes() const {
    advice::ModelFacts facts;
    facts.program = "a test";
    facts.trainer = "by hand";
    facts.label = label;
    facts.seen_until = facts.until = seen_until;
    facts.base_rate = Ratio::parse("0.5");
    facts.verdict = verdict;
    facts.why = verdict == advice::Verdict::edge ? "made so" : "It did no better than luck.";
    advice::FeatureDefinition definition;
    definition.features = "small";
    definition.anchor = "1m";
    definition.values = {{"above_mean", "close / sma(close, 5) - 1"}};
    definition.columns = columns;
    // Calibration: a margin (raw tree output) of k gives a confidence of k percent.
    std::array<float, 100> steps;
    for (std::size_t k = 0; k < steps.size(); ++k) steps[k] = static_cast<float>(k + 1);
    std::vector<std::array<float, 9>> deciles(1 + columns.size());
    for (auto& of : deciles)
      for (std::size_t k = 0; k < of.size(); ++k) of[k] = (static_cast<float>(k) - 4) * 0.0002f;
    const advice::Tree tree{{0, -1, -1}, {0, static_cast<float>(below), static_cast<float>(above)}, {1, 0, 0}};
    return advice::Model::write(facts, definition, 0, {tree}, steps, deciles);
  }
  // Stores the model file in `directory` and returns its hash.
  ModelHash store_in_directory(const std::filesystem::path& directory) const { return keep_model(directory, bytes()); }
  advice::ModelPtr model() const { return advice::Model::read(bytes(), ModelHash(std::string(64, 'a'))); }
};

}  // namespace tally::test
