// Reads from the journal whether an account's broker process may run and trade live. A copy of a journal is recognized by its
// different generation number.
#include "node/broker/broker_authorization.hpp"

#include "node/storage/cached_fold.hpp"

namespace tally {
namespace {

void fold_authorization(BrokerAuthorization& state, const Entry& entry) {
  state.through = entry.offset;
  for (const Event& event : entry.events) {
    if (const auto* mode = get_if<LiveModeSet>(&event.body)) state.mode = *mode;
    if (const auto* assigned = get_if<BrokerConnectionAssigned>(&event.body)) state.assignment = *assigned;
    if (const auto* keys = get_if<BrokerKeysAssigned>(&event.body)) state.key_holders[keys->fingerprint] = keys->generation;
    if (std::holds_alternative<SecondCopyFound>(event.body)) state.has_second_copy = true;
    if (std::holds_alternative<SecondCopyStopped>(event.body)) state.has_second_copy = false;
    if (const auto* terms = get_if<BrokerTermsReported>(&event.body)) state.last_sender = terms->sender;
    if (const auto* started = get_if<ShardStarted>(&event.body); started && state.first_generation == 0)
      state.first_generation = started->generation;
  }
}

}  // namespace

// Periodically reads through the cache to refresh it, which keeps the next startup fast.
void BrokerAuthorization::follow(const Journal& journal, Symbol account) {
  constexpr Offset cache_every = 4'096;
  const Offset end = journal.committed(account);
  if (end / cache_every != through / cache_every)
    *this = folded<BrokerAuthorization>(journal, account, "broker_authorization/2", fold_authorization);
  else
    for_each_entry(journal, account, through + 1, end, [this](const Entry& entry) { fold_authorization(*this, entry); });
}

bool BrokerAuthorization::is_unconfirmed_copy(const Journal& journal, Symbol account) const {
  if (journal.end(account) == 0) return false;  // a new account has no generation yet
  const std::uint64_t generation = journal.generation(account);
  if (assignment) return assignment->generation != generation;
  return journal.later_generation(account) != 0 || (first_generation != 0 && first_generation != generation);
}

}  // namespace tally
