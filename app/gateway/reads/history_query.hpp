// The parameters that all history lists share, and their pages from the history index.
#pragma once

#include "app/gateway/reads/read.hpp"

namespace tally {

// `filters`, followed by the time range.
std::vector<Parameter> history_parameters(std::vector<Parameter> filters);

// One history read. Its constructor releases the mirror, so that nobody waits while the index or the journal is read. The read
// must not use `QueryContext::account` afterwards.
struct HistoryRequest {
  // Throws BadRequest. An investor is limited to their own rows, and a signal provider to their own source.
  explicit HistoryRequest(QueryContext& query, std::size_t default_limit = page_rows_default);

  // Also sets the cursor of the next page.
  template <class Row>
  std::vector<Row> rows() const {
    HistoryPage<Row> page = index->page<Row>(filter);
    context.next = std::move(page.next);
    return std::move(page.rows);
  }

  QueryContext& context;
  const Symbol account;
  const std::shared_ptr<HistoryIndex> index;
  HistoryQuery filter;
};

// Where a list of the journal's own events continues. Entries are listed newest first, and the events of an entry in their order.
struct EventRange {
  explicit EventRange(const HistoryRequest& request);

  // The first event of `entry` that the previous page did not have.
  std::uint32_t first_event(const Entry& entry) const { return entry.offset == after.offset ? after.row + 1 : 0; }
  // The cursor of a page that has dealt with all entries from `offset` on.
  static std::string cursor_before(Offset offset) { return RowPosition{offset, RowPosition::rows_max - 1}.cursor(); }

  EntryRange entries;
  RowPosition after;
};

// The stream key of a row.
inline std::string event_key(Offset offset, std::uint32_t number) {
  return std::to_string(offset) + '.' + std::to_string(number);
}

}  // namespace tally
