// Collects the signal sources that an account knows from its journal and its users.
#include "node/client/plan_sources.hpp"

#include "actors/treasury/treasury.hpp"
#include "messages/nearest_name.hpp"
#include "node/account/access/node_access.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/storage/starting_point.hpp"
#include "node/storage/users/provider_sources.hpp"

namespace tally {
namespace {

std::set<SignalSourceId> signal_sources_of(const Where& where) {
  const OpenedJournal opened = open_journal(where);
  std::set<SignalSourceId> sources = starting_point(*opened.journal, opened.account).sources;
  ShardReading reading(*opened.journal, opened.account);
  for (const SubscriptionBook& book : reading.state<Treasury>(opened.account).subscriptions) sources.insert(book.source);
  sources.merge(provider_sources(UserDirectory(UserLog(data_directory(where)).read()), opened.account.text()));
  return sources;
}

}  // namespace

std::function<bool(const std::string&)> signal_source_test(const Where& where) {
  return [where, sources = std::optional<std::set<SignalSourceId>>()](const std::string& name) mutable {
    if (!sources) sources = signal_sources_of(where);
    return std::ranges::any_of(*sources, [&](SignalSourceId source) {
      return letters_between(name, source.text()) <= std::min<std::size_t>(2, source.text().size() / 4);
    });
  };
}

}  // namespace tally
