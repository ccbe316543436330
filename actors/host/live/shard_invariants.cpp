// How a live shard records broken invariants, and when it runs the checks that entities have deferred.
//
// An entity is checked right after its step, unless that would visit a whole large account. Such a check runs between two
// cascades: after a pause that keeps it to 2 % of the time, or at once before an input that may start a payout.
#include <spdlog/spdlog.h>

#include <algorithm>

#include "actors/host/live/kind_supervisor.hpp"
#include "actors/host/live/shard_actor.hpp"

namespace tally::live {
namespace {

using CheckClock = std::chrono::steady_clock;

constexpr int pause_per_check_time = 50;
constexpr CheckClock::duration check_pause_min = std::chrono::milliseconds(10), check_pause_max = std::chrono::seconds(10);

}  // namespace

// A finding is the next input, so the holds apply to everything that waits in the queue.
bool ShardActor::take_findings() {
  std::vector<Message> findings = invariants_.take_findings(core_, std::max(now_, core_.state().now));
  if (findings.empty()) return false;
  for (const Message& finding : findings)
    if (const auto* broken = get_if<InvariantBroken>(&finding)) spdlog::error("{}: {}", core_.shard().text(), text_of(*broken));
  Submit input = own_input(std::move(findings.front()), "supervisor");
  input.more.assign(std::make_move_iterator(findings.begin() + 1), std::make_move_iterator(findings.end()));
  sequence(std::move(input));
  return true;
}

bool ShardActor::begin_deferred_check() {
  if (!invariants_.has_deferred()) return checks_due_ = false;
  const Submit* next = inlet_.peek();
  if (!checks_due_ && !(next && (may_start_payout(next->message) || std::ranges::any_of(next->more, may_start_payout)))) {
    if (!std::exchange(check_timer_set_, true))
      delayed_send(this, std::max(next_check_at_ - CheckClock::now(), check_pause_min), DeferredChecksDue{});
    return false;
  }
  checking_ = std::make_shared<Ticket>(services_.work, nullptr);
  check_began_ = CheckClock::now();
  const EntityRef entity = invariants_.take_deferred();
  send(kind_supervisor(entity.kind), CheckInvariants{entity, caf::actor_cast<caf::actor>(this)});
  return true;
}

void KindSupervisor::check_child(const CheckInvariants& ask) {
  const Child& child = child_of(ask.entity.key);
  if (child.actor) return send(child.actor, ask);
  send(ask.shard, InvariantsChecked{{ask.entity, child.cell ? child.cell->check_invariants() : std::string()}});
}

void ShardActor::end_deferred_check(const InvariantCheck& check) {
  const auto ticket = std::exchange(checking_, nullptr);  // Node::settle() also waits for the finding
  const CheckClock::time_point now = CheckClock::now();
  next_check_at_ = std::min(std::max(next_check_at_, now) + (now - check_began_) * pause_per_check_time, now + check_pause_max);
  invariants_.note(check);
  pump();
}

}  // namespace tally::live
