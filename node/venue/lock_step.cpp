// Keeps a simulated venue and its accounts in lockstep. It announces each time step, and waits for the accounts to send their
// orders before the bars are matched.
#include "node/venue/lock_step.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <future>

#include "node/venue/venue_node.hpp"

namespace tally {

void LockStep::join(std::uint64_t session, Send send) {
  const std::lock_guard lock(mutex_);
  accounts_[session] = {std::move(send), step_number_};
}

void LockStep::leave(std::uint64_t session) {
  const std::lock_guard lock(mutex_);
  accounts_.erase(session);
  changed_.notify_all();
}

// Records an account's confirmation that it is ready for the announced step.
void LockStep::take(std::uint64_t session, const venue_protocol::Ready& ready) {
  const std::lock_guard lock(mutex_);
  const auto account = accounts_.find(session);
  if (account == accounts_.end()) return;
  if (std::exchange(account->second.is_lagging, false) || ready.number == step_number_) account->second.ready_for = step_number_;
  if (ready.number == step_number_) requested_open_at_ = std::max(requested_open_at_, ready.open_at);
  changed_.notify_all();
}

Outcome LockStep::show(ServedVenue& venue, const venue_protocol::Show& request) {
  std::promise<Outcome> promise;
  const auto done = [&](const Outcome& outcome) { promise.set_value(outcome); };
  auto* const simulated = request.lock_step ? dynamic_cast<VenueNode*>(&venue) : nullptr;
  if (!simulated) {
    venue.show(request.bars, request.source, done);
    return promise.get_future().get();
  }
  const std::lock_guard lock(step_mutex_);
  const std::chrono::seconds timeout(simulated->has_live_clock() ? 2 : 20);
  const bool is_step = simulated->expect(request.bars);
  if (const auto opening = is_step ? announce(request.bars, timeout) : std::nullopt) {
    simulated->open(request.bars, request.quotes, *opening);
    announce(request.bars, timeout);
  }
  simulated->match(request.bars, request.quotes, request.source, done);
  Outcome outcome = promise.get_future().get();
  if (is_step) announce({}, timeout);
  return outcome;
}

std::optional<Time> LockStep::announce(const std::vector<BarObserved>& bars, std::chrono::seconds timeout) {
  std::unique_lock lock(mutex_);
  const venue_protocol::Step step{++step_number_, bars};
  requested_open_at_.reset();
  for (const auto& [session, account] : accounts_)
    if (!account.is_lagging) account.send(step);
  const auto is_awaited = [this](const auto& entry) {
    return !entry.second.is_lagging && entry.second.ready_for != step_number_;
  };
  changed_.wait_for(lock, timeout, [&] { return std::ranges::none_of(accounts_, is_awaited); });
  for (auto& entry : accounts_) {
    if (!is_awaited(entry)) continue;
    entry.second.is_lagging = true;
    entry.second.send({step_number_, {}});
    spdlog::warn("session {} did not follow a time step within {} s, so the bars go on without it", entry.first, timeout.count());
  }
  return requested_open_at_;
}

}  // namespace tally
