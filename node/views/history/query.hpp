// A request for one page of a history list, and its result.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "persistence/journal.hpp"

namespace tally {

// A row's place in the journal. It is the same on every node and after every rebuild, so a cursor survives both.
struct RowPosition {
  static constexpr std::uint32_t rows_max = 1U << 24;  // per journal entry
  Offset offset = 0;
  std::uint32_t row = 0;

  auto operator<=>(const RowPosition&) const = default;
  std::int64_t key() const { return static_cast<std::int64_t>(offset * rows_max + row); }
  static RowPosition of_key(std::int64_t key);
  std::string cursor() const;
  static RowPosition of_cursor(std::string_view cursor);  // throws BadRequest
};

struct HistoryQuery {
  Offset upto = 0;  // rows are returned as they were after this entry
  std::size_t limit = 200;
  std::optional<std::string> investor{};
  std::optional<std::string> subscription{};
  std::optional<std::string> source{};
  std::optional<std::string> product{};
  // A list-specific filter: an intent's number, a signal's key, an order's id, an alert's rule, a booking's fact number, an
  // event's actor, or PaymentRow::external.
  std::optional<std::string> name{};
  std::optional<Time> from{};  // from <= at < to
  std::optional<Time> to{};
  std::string cursor{};                                        // the cursor of the previous page's last row
  std::chrono::milliseconds timeout = std::chrono::hours(24);  // how long to wait for the index to reach `upto`
};

template <class Row>
struct HistoryPage {
  std::vector<Row> rows;  // newest first
  std::string next;       // the cursor of the next page; empty if there are no older rows
};

// The journal entries [first, last]. It is empty if first > last.
struct EntryRange {
  Offset first = 1;
  Offset last = 0;
};

// The entries up to `upto` with from <= at < to, found by bisection.
EntryRange entries_between(const std::function<Time(Offset)>& time_of, std::optional<Time> from, std::optional<Time> to,
                           Offset upto);
EntryRange entries_between(const Journal& journal, Symbol account, std::optional<Time> from, std::optional<Time> to, Offset upto);

}  // namespace tally
