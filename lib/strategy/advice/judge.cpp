#include "strategy/advice/judge.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "strategy/advice/draws.hpp"

namespace tally::advice {
namespace {

constexpr std::size_t distances_max = 2'000;  // of one test
constexpr std::size_t tries = 200'000;        // of all together

// Twice the rank of each prediction, from 2; equal ones share the middle of theirs.
std::vector<std::int32_t> ranks_of(std::span<const float> said) {
  std::vector<std::uint32_t> order(said.size());
  std::iota(order.begin(), order.end(), 0u);
  std::sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) { return said[a] < said[b]; });
  std::vector<std::int32_t> ranks(said.size());
  for (std::size_t begin = 0, end = 0; begin < order.size(); begin = end) {
    while (end < order.size() && said[order[end]] == said[order[begin]]) ++end;
    for (std::size_t i = begin; i < end; ++i) ranks[order[i]] = static_cast<std::int32_t>(begin + end + 1);
  }
  return ranks;
}

// One test, ready to be turned.
class Turned {
 public:
  explicit Turned(const Test& test) : ranks_(ranks_of(test.said)), yes_(test.yes.begin(), test.yes.end()) {
    ranks_.insert(ranks_.end(), ranks_.begin(), ranks_.end());
    count_ = std::accumulate(yes_.begin(), yes_.end(), std::int64_t{0});
  }
  std::size_t rows() const { return yes_.size(); }

  // The auc where each answer meets the prediction of `distance` rows later.
  double auc(std::size_t distance) const {
    const std::int64_t no = static_cast<std::int64_t>(rows()) - count_;
    if (count_ == 0 || no == 0) return 0.5;
    const std::int32_t* const ranks = ranks_.data() + distance;
    std::int64_t sum = 0;
    for (std::size_t i = 0; i < yes_.size(); ++i) sum += yes_[i] * std::int64_t{ranks[i]};
    return (static_cast<double>(sum) / 2 - static_cast<double>(count_ * (count_ + 1)) / 2) / static_cast<double>(count_ * no);
  }

 private:
  std::vector<std::int32_t> ranks_;  // twice, one after the other
  std::vector<std::int32_t> yes_;
  std::int64_t count_ = 0;
};

// The point of the normal distribution above which `share` of it lies.
double normal_above(double share) {
  double low = 0, high = 10;
  for (int i = 0; i < 60; ++i) {
    const double middle = (low + high) / 2;
    (std::erfc(middle / std::sqrt(2.0)) / 2 > share ? low : high) = middle;
  }
  return low;
}

double chance_allowed(std::uint64_t attempts) { return chance_max / static_cast<double>(std::max<std::uint64_t>(attempts, 1)); }

}  // namespace

double auc_of(std::span<const float> said, std::span<const std::uint8_t> yes) {
  return Turned({{said.begin(), said.end()}, {yes.begin(), yes.end()}}).auc(0);
}

Judged shift_test(std::span<const Test> tests, std::uint64_t seed) {
  double rows = 0;
  for (const Test& test : tests) rows += static_cast<double>(test.yes.size());
  if (rows == 0) return {};
  Draws draws(seed);
  Judged judged{0, 0, 0};
  std::vector<std::vector<double>> by_luck;  // of each test, its part of the whole at random distances
  for (const Test& test : tests) {
    const Turned turned(test);
    const double share = static_cast<double>(turned.rows()) / rows;
    judged.auc += share * turned.auc(0);
    auto& parts = by_luck.emplace_back();
    for (std::size_t i = 0; i < std::min(distances_max, turned.rows()); ++i)
      parts.push_back(share * turned.auc(draws.below(turned.rows())));
  }
  double sum = 0, squares = 0;
  std::size_t as_good = 0;
  for (std::size_t i = 0; i < tries; ++i) {
    double auc = 0;
    for (const auto& parts : by_luck)
      if (!parts.empty()) auc += parts[draws.below(parts.size())];
    sum += auc;
    squares += auc * auc;
    as_good += auc >= judged.auc - 1e-12 ? 1 : 0;
  }
  const double mean = sum / tries;
  judged.spread = std::sqrt(std::max(0.0, squares / tries - mean * mean));
  judged.chance = static_cast<double>(as_good + 1) / (tries + 1);
  return judged;
}

double auc_visible(const Judged& judged, std::uint64_t attempts) {
  return 0.5 + normal_above(chance_allowed(attempts)) * judged.spread;
}

Verdict verdict_of(const Judged& judged, std::uint64_t attempts) {
  if (judged.auc > 0.5 && judged.chance <= chance_allowed(attempts)) return Verdict::edge;
  return judged.spread == 0 || auc_visible(judged, attempts) > auc_worth_finding ? Verdict::too_few_bars : Verdict::nothing_here;
}

}  // namespace tally::advice
