#include "tests/persistence/simulation/world.hpp"

namespace tally::simulation {

void World::send(const Machine& from, consensus::Message message) {
  Machine* to = machine_of(message.to);
  if (!to) return;  // an id that is no more
  const std::size_t a = index_of(from), b = index_of(*to);
  if (!healed_ && (blocked_until_[a][b] > now_ || dice_.chance(plan_.loss))) return;
  const int copies = !healed_ && dice_.chance(plan_.duplicates) ? 2 : 1;
  for (int i = 0; i < copies; ++i) {
    Nanoseconds takes = dice_.between(50, 2'000) * us;
    if (plan_.latency_max != 0 && (!healed_ || plan_.stays_slow)) {
      last_arrival_[a][b] = std::max(last_arrival_[a][b] + 1, now_ + takes + latency_[a][b]);
      takes = last_arrival_[a][b] - now_;
    }
    if (!healed_ && dice_.chance(plan_.late)) takes = dice_.between(5, 800) * ms;
    if (clogged_until_[a][b] > now_) takes += clogged_until_[a][b] - now_;
    std::size_t slot = mail_.size();
    if (free_mail_.empty()) mail_.emplace_back();
    else slot = free_mail_.back(), free_mail_.pop_back();
    mail_[slot] = message;
    schedule(takes, What::deliver, b, slot);
  }
}

void World::draw_latency(std::size_t a, std::size_t b) {
  if (plan_.latency_max == 0) return;
  latency_[a][b] = latency_[b][a] = dice_.chance(400) ? 0 : dice_.between(plan_.latency_max / 2, plan_.latency_max);
}

// Until the faults end, a measurement may be arbitrarily wrong. In half of the worlds only a leader has any, so that
// nothing but their holds keeps the followers from electing another.
void World::measure_links(Machine& machine) {
  if (plan_.latency_max == 0) return;
  consensus::Links links;
  const bool measures = healed_ || seed_ % 2 == 0 || machine.core->role() == consensus::Role::leader;
  for (const Machine& other : machines_)
    if (measures && &other != &machine)
      links.round_trips[other.id] =
          !healed_ && dice_.chance(50) ? dice_.between(0, 1'000) * ms : 2 * latency_[index_of(machine)][index_of(other)];
  machine.core->set_links(links);
}

}  // namespace tally::simulation
