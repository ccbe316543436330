// History of model predictions ("advice") for each model and product. A prediction stays in effect until the next one.
#include "strategy/engine/advice_book.hpp"

#include <algorithm>

namespace tally::strategy {
namespace {

// Returns the first advice that starts after `closed_at`.
auto first_after(const std::vector<Advised>& history, std::int64_t closed_at) {
  return std::upper_bound(history.begin(), history.end(), closed_at,
                          [](std::int64_t at, const Advised& advised) { return at < advised.from; });
}

// Old advice is erased in batches, because each erase moves the remaining elements.
constexpr std::ptrdiff_t advice_erase_batch = 1'000;

}  // namespace

void AdviceBook::write(const std::string& model, ProductId product, const Advised& advised) {
  std::vector<Advised>& history = histories_[{model, product}];
  if (!history.empty() && history.back().from == advised.from)
    history.back() = advised;
  else
    history.push_back(advised);
}

const Advised* AdviceBook::at(const std::string& model, ProductId product, std::int64_t closed_at) const {
  const auto history = histories_.find({model, product});
  if (history == histories_.end()) return nullptr;
  const auto later = first_after(history->second, closed_at);
  return later == history->second.begin() ? nullptr : &*(later - 1);
}

void AdviceBook::forget_before(std::int64_t closed_at) {
  for (auto& [key, history] : histories_) {
    const auto later = first_after(history, closed_at);
    if (later - history.cbegin() > advice_erase_batch) history.erase(history.cbegin(), later - 1);
  }
}

}  // namespace tally::strategy
