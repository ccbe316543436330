#include "strategy/engine/advice_book.hpp"

#include <algorithm>

namespace tally::strategy {
namespace {

// The first that is about later bars only.
auto first_after(const std::vector<Advised>& line, std::int64_t closed_at) {
  return std::upper_bound(line.begin(), line.end(), closed_at,
                          [](std::int64_t at, const Advised& advised) { return at < advised.from; });
}

constexpr std::ptrdiff_t together = 1'000;  // are forgotten at once: each time the others are moved

}  // namespace

void AdviceBook::write(const std::string& model, ProductId product, const Advised& advised) {
  std::vector<Advised>& line = lines_[{model, product}];
  if (!line.empty() && line.back().from == advised.from)
    line.back() = advised;
  else
    line.push_back(advised);
}

const Advised* AdviceBook::at(const std::string& model, ProductId product, std::int64_t closed_at) const {
  const auto line = lines_.find({model, product});
  if (line == lines_.end()) return nullptr;
  const auto later = first_after(line->second, closed_at);
  return later == line->second.begin() ? nullptr : &*(later - 1);
}

void AdviceBook::forget_before(std::int64_t closed_at) {
  for (auto& [of, line] : lines_) {
    const auto later = first_after(line, closed_at);
    if (later - line.cbegin() > together) line.erase(line.cbegin(), later - 1);
  }
}

}  // namespace tally::strategy
