#include "node/operations/status_fold.hpp"

#include "node/storage/cached_fold.hpp"

namespace tally {

struct CachedStatusFold {
  Offset read = 0;
  std::optional<bool> simulated{};
  std::vector<AlertTriggered> alerts{};
};
BOOST_DESCRIBE_STRUCT(CachedStatusFold, (), (read, simulated, alerts))

void StatusFold::advance(const Journal& journal, Symbol account) {
  const auto take = [this](const Entry& entry) { fold(entry); };
  if (read_ > 0) return for_each_entry(journal, account, read_ + 1, journal.committed(account), take);
  const auto restore = [this](const CachedStatusFold& cached) {
    read_ = cached.read;
    simulated_ = cached.simulated;
    for (const AlertTriggered& alert : cached.alerts) alerts_.add(alert, read_);
  };
  fold_on<CachedStatusFold>(journal, account, "status/1", restore, take, [this] {
    CachedStatusFold cached{read_, simulated_};
    for (const auto& [key, group] : alerts_.groups()) cached.alerts.push_back(group.newest);
    return cached;
  });
}

void StatusFold::fold(const Entry& entry) {
  for (const Event& event : entry.events) {
    fold_open_alerts(alerts_, event.body, entry.offset);
    if (const auto* connected = std::get_if<VenueConnected>(&event.body)) simulated_ = connected->simulated;
  }
  read_ = entry.offset;
}

}  // namespace tally
