// A sparse index of the journal for tracing one intent. It divides the journal into blocks, and records for each block the oldest
// intent of each subscription and the oldest batch of each product that its events name. A trace then reads only the blocks that
// can concern its intent, however late a fill or a correction came.
#pragma once

#include <filesystem>
#include <functional>
#include <map>

#include "node/views/intent_cause.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct TraceBlock {
  static constexpr std::uint64_t unnumbered = UINT64_MAX;  // the block names the subscription or product, but no intent or batch

  struct Intents {
    std::uint64_t oldest_named = unnumbered;
    std::uint64_t newest_created = 0;
  };

  Offset first = 1;
  Offset last = 0;
  std::map<SubscriptionId, Intents> subscriptions;
  std::map<std::pair<ProductId, BatchKind>, std::uint64_t> oldest_batches;
  std::vector<std::string> alert_subjects;  // sorted, each once
  bool completes_reconciliation = false;
  bool resolves_drift = false;
  VenueId venue;  // the account's venue at the end of the block
  TracedDeposits deposits;
};
BOOST_DESCRIBE_STRUCT(TraceBlock::Intents, (), (oldest_named, newest_created))
BOOST_DESCRIBE_STRUCT(TraceBlock, (),
                      (first, last, subscriptions, oldest_batches, alert_subjects, completes_reconciliation, resolves_drift,
                       venue, deposits))

struct TraceIndex {
  std::filesystem::path journal_directory;  // the blocks are cached there
  Offset entries_per_block = 4'096;

  // Visits the blocks that cover the committed entries, in order. The last one may be short or empty.
  void for_each_block(const Journal& journal, Symbol account, const std::function<void(const TraceBlock&)>& visit) const;
};

}  // namespace tally
