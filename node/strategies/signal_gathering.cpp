#include "node/strategies/signal_gathering.hpp"

#include <algorithm>
#include <ranges>

namespace tally {
namespace {

constexpr std::chrono::milliseconds evaluation_timeout{500};
constexpr std::chrono::milliseconds catch_up_timeout{3'000};  // after a start, a worker may first load missed bars

}  // namespace

std::size_t SignalGathering::add_worker(std::set<ProductId> products) {
  workers_.push_back({std::move(products)});
  return workers_.size() - 1;
}

std::shared_ptr<void> SignalGathering::begin_sending(std::size_t worker, Offset offset, bool has_open_step, Senders senders) {
  std::unique_lock lock(mutex_);
  Participant& sender = workers_.at(worker);
  sender.senders = std::move(senders);
  if (!has_open_step) {
    sender.evaluated = offset;
    const auto now = std::chrono::steady_clock::now();
    if (offset > newest_) std::tie(newest_, newest_at_) = std::pair(offset, now);
    if (offset == newest_ && now - newest_at_ < evaluation_timeout) sender.is_late = false;
    evaluated_.notify_all();
  }
  if (sender.senders.empty()) return nullptr;
  await_evaluations(sender, offset, lock);
  for (const auto& [product, count] : sender_counts())
    if (count > 1 && awaited_.insert(product).second) await_signals_(product, false);
  return {&sender, [this](Participant* done) { end_sending(*done); }};
}

void SignalGathering::await_evaluations(const Participant& sender, Offset offset, std::unique_lock<std::mutex>& lock) {
  const auto began = std::chrono::steady_clock::now();
  for (Participant& other : workers_) {
    const auto is_shared = [&](ProductId product) { return other.products.contains(product); };
    if (&other == &sender || std::ranges::none_of(sender.senders | std::views::keys, is_shared)) continue;
    if (!evaluated_.wait_until(lock, began + (other.evaluated ? evaluation_timeout : catch_up_timeout),
                               [&] { return other.is_late || other.evaluated >= offset; }))
      other.is_late = true;
  }
}

std::map<ProductId, std::size_t> SignalGathering::sender_counts() const {
  std::map<ProductId, std::size_t> counts;
  for (const Participant& worker : workers_)
    for (const auto& [product, source] : worker.senders) ++counts[product];
  return counts;
}

void SignalGathering::end_sending(Participant& sender) {
  const std::lock_guard lock(mutex_);
  sender.senders.clear();
  std::erase_if(awaited_, [this, counts = sender_counts()](ProductId product) {
    if (counts.contains(product)) return false;
    await_signals_(product, true);
    return true;
  });
}

}  // namespace tally
