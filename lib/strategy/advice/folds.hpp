// Forward tests of a model, and what each answer is worth.
//
// Laws
//   forward   a model is judged on rows that were asked after everything that it was trained on was answered
//   purge     between the last answer of training and the first question of the test lies at least the embargo
#pragma once

#include <span>
#include <vector>

#include "strategy/advice/label.hpp"

namespace tally::advice {

// Rows as places in the answers they were made of.
struct FoldRows {
  std::vector<std::uint32_t> train;
  std::uint32_t test_begin = 0, test_end = 0;  // [begin, end)
};

// `answers` in order of asking. The first part of the rows, as long as each of `count` tests, is trained on only; each test then
// follows all that came before it.
std::vector<FoldRows> forward_folds(std::span<const Answer> answers, std::size_t count, std::int64_t embargo_ns);

// Answers that were open at the same time are told by the same prices, and share one weight: each has the average, over the
// questions asked while it was open, of 1 / how many were open then.
std::vector<float> weights_of(std::span<const Answer> answers);

}  // namespace tally::advice
