// Whether a model that was tested forward did better than luck.
//
// Answers that overlap resemble each other, and so do predictions: whoever counts rows as if each were news finds edges in noise.
// The shift test keeps both as they are and turns the answers of each test against its predictions by a random distance: what is
// then left of the score is luck, and its share that is as good as the real one is the chance.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "strategy/advice/model.hpp"

namespace tally::advice {

// One forward test: what was said of each row, in any measure that rises with the confidence, and what came.
struct Test {
  std::vector<float> said;
  std::vector<std::uint8_t> yes;
};

// The share of pairs, one yes and one no, of which the yes had the higher prediction; equal ones count half. 0.5 where there are
// no pairs.
double auc_of(std::span<const float> said, std::span<const std::uint8_t> yes);

struct Judged {
  double auc = 0.5;   // of all tests, by their rows
  double spread = 0;  // of that by luck: its standard deviation
  double chance = 1;  // of an auc as high by luck
};
Judged shift_test(std::span<const Test> tests, std::uint64_t seed);

// An edge is what luck would show in one of a hundred tries, all attempts together.
inline constexpr double chance_max = 0.01;
// A smaller edge than this pays for no costs. Bars that could not even show this one are too few.
inline constexpr double auc_worth_finding = 0.53;

// What the smallest auc is that so much luck could not hide, in half of all cases.
double auc_visible(const Judged& judged, std::uint64_t attempts);
Verdict verdict_of(const Judged& judged, std::uint64_t attempts);

}  // namespace tally::advice
