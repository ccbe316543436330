// Test helpers that extract events and table rows from the journal of an AccountStory (a scripted in-process account).
#pragma once

#include "actors/rules/tables/account_tables.hpp"
#include "tests/node/account_story.hpp"

namespace tally {

template <class M>
std::vector<M> story_events(const AccountStory& story) {
  std::vector<M> found;
  for_each_entry(story.journal(), story.account(), 1, story.journal().end(story.account()), [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* body = get_if<M>(&event.body)) found.push_back(*body);
  });
  return found;
}

inline std::vector<tables::Change> story_table_changes(const AccountStory& story) {
  tables::AccountTables folded_tables;
  std::vector<tables::Change> changes;
  for_each_entry(story.journal(), story.account(), 1, story.journal().end(story.account()), [&](const Entry& entry) {
    for (const tables::Change& change : folded_tables.fold(entry)) changes.push_back(change);
  });
  return changes;
}

// Every row of type R that was appended, upserted or removed, in order.
template <class R>
std::vector<R> story_rows(const AccountStory& story) {
  std::vector<R> rows;
  for (const tables::Change& change : story_table_changes(story))
    if (const auto* row = std::get_if<R>(&change.row)) rows.push_back(*row);
  return rows;
}

}  // namespace tally
