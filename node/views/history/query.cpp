// Pagination cursors for the account's history, and the search for the journal entries in a time range.
#include "node/views/history/query.hpp"

#include <charconv>

#include "node/core/failure.hpp"

namespace tally {

RowPosition RowPosition::of_key(std::int64_t key) {
  return {static_cast<Offset>(key) / rows_max, static_cast<std::uint32_t>(key % rows_max)};
}

std::string RowPosition::cursor() const { return std::to_string(offset) + '.' + std::to_string(row); }

RowPosition RowPosition::of_cursor(std::string_view cursor) {
  const auto parse = [](std::string_view text, auto& number) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc() && end == text.data() + text.size();
  };
  RowPosition position;
  const std::size_t dot = cursor.find('.');
  const bool valid = dot != std::string_view::npos && parse(cursor.substr(0, dot), position.offset) &&
                     parse(cursor.substr(dot + 1), position.row) && position.offset < INT64_MAX / rows_max &&
                     position.row < rows_max;
  if (!valid) throw BadRequest("the cursor is not valid for this list. Pass the cursor that the previous page returned");
  return position;
}

EntryRange entries_between(const std::function<Time(Offset)>& time_of, std::optional<Time> from, std::optional<Time> to,
                           Offset upto) {
  const auto last_before = [&](Time time) {
    Offset last = upto;
    for (Offset first = 1; first <= last;) {
      const Offset middle = first + (last - first) / 2;
      if (time_of(middle) < time)
        first = middle + 1;
      else
        last = middle - 1;
    }
    return last;
  };
  return {from ? last_before(*from) + 1 : 1, to ? last_before(*to) : upto};
}

EntryRange entries_between(const Journal& journal, Symbol account, std::optional<Time> from, std::optional<Time> to,
                           Offset upto) {
  return entries_between([&](Offset offset) { return journal.read(account, offset, 1).at(0)->at; }, from, to, upto);
}

}  // namespace tally
