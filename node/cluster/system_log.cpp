#include "node/cluster/system_log.hpp"

#include <algorithm>

#include "actors/host/live/time_authority.hpp"
#include "messages/catalog.hpp"
#include "node/core/failure.hpp"
#include "node/core/shard_names.hpp"

namespace tally {
namespace {

constexpr std::size_t name_max = 256;
constexpr std::size_t trouble_max = 1'024;

bool is_report(const Message& message) {
  if (const auto* link = get_if<LinkReported>(&message))
    return link->node.size() <= name_max && link->peer.size() <= name_max && link->trouble.size() <= trouble_max;
  const auto* clock = get_if<ClockReported>(&message);
  return clock && clock->node.size() <= name_max;
}

}  // namespace

Symbol SystemLog::shard() { return Symbol(system_name); }

void SystemLog::add(const std::vector<Message>& reports, const std::string& producer) {
  if (reports.size() > reports_max) throw BadRequest("too many link or clock reports in one request between nodes. Check that "
      "all nodes run the same version");
  if (!std::all_of(reports.begin(), reports.end(), is_report))
    throw BadRequest("the system log accepts only link and clock reports. This is a bug in Tallystick. Please report it");
  std::lock_guard lock(adding_);
  Entry entry;
  for (const Message& report : reports) {
    const std::string key = idempotency_key(report);
    if (std::find(written_.begin(), written_.end(), key) != written_.end()) continue;
    entry.events.push_back({{}, 0, report});
  }
  if (entry.events.empty()) return;
  entry.term = journal_.take_over(shard());
  entry.offset = entry.correlation = journal_.end(shard()) + 1;
  entry.at = entry.recorded_at = wall_clock();
  entry.producer = producer;
  journal_.append(shard(), entry);
  for (const Event& event : entry.events) written_.push_back(idempotency_key(event.body));
  while (written_.size() > remembered) written_.pop_front();
}

}  // namespace tally
