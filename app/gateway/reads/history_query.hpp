// Filtering and paging for the API's history lists (orders, fills, payments and others). Their rows come from the history index,
// which is built from the account's journal.
#pragma once

#include "app/gateway/reads/read.hpp"

namespace tally {

// Returns `filters` with the parameters `from` and `to` appended.
std::vector<Parameter> history_parameters(std::vector<Parameter> filters);

// One request for a history list. The constructor unlocks the account mirror (the console's copy of the account's state), so that
// other readers do not wait for the index or the journal. The read must not use `QueryContext::account` afterwards.
struct HistoryRequest {
  // Throws BadRequest. An investor is limited to their own rows, and a signal provider to their own source.
  explicit HistoryRequest(QueryContext& query, std::size_t default_limit = page_rows_default);

  // Returns the requested page, and stores the cursor of the next page in `context`.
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

// The remaining range of a paged list of journal events. Entries are listed newest first, and each entry's events in their order.
struct EventRange {
  explicit EventRange(const HistoryRequest& request);

  // The first event of `entry` that the previous page did not have.
  std::uint32_t first_event(const Entry& entry) const { return entry.offset == after.offset ? after.row + 1 : 0; }
  // The cursor that continues with the entries before `offset`.
  static std::string cursor_before(Offset offset) { return RowPosition{offset, RowPosition::rows_max - 1}.cursor(); }

  EntryRange entries;
  RowPosition after;  // the last row of the previous page
};

// The key that identifies a row in WebSocket updates.
inline std::string event_key(Offset offset, std::uint32_t number) {
  return std::to_string(offset) + '.' + std::to_string(number);
}

}  // namespace tally
