// Cursor-based paging for API lists that are built completely in memory.
#include "app/gateway/reads/paging.hpp"

#include <algorithm>
#include <charconv>

#include "messages/hex.hpp"

namespace tally {
namespace {

// The position of the first row after a cursor, which is "POSITION-KEY" with the key in hexadecimal.
std::size_t position_after(const Rows& rows, const std::string& cursor) {
  std::size_t position = 0;
  const char* const end = cursor.data() + cursor.size();
  const auto [dash, error] = std::from_chars(cursor.data(), end, position);
  const auto bytes = error == std::errc() && dash != end && *dash == '-' ? from_hex({dash + 1, end}) : std::nullopt;
  if (!bytes) throw BadRequest("the parameter 'cursor' is invalid. Pass the value of 'next' from the previous page of this list");
  const std::string_view key(reinterpret_cast<const char*>(bytes->data()), bytes->size());
  if (position < rows.size() && rows[position].key == key) return position + 1;
  const auto moved = std::ranges::find(rows, key, &KeyedRow::key);
  return moved == rows.end() ? std::min(position, rows.size()) : static_cast<std::size_t>(moved - rows.begin()) + 1;
}

}  // namespace

std::string trim_to_page(Rows& rows, const RequestParameters& parameters, std::size_t default_limit) {
  const std::size_t limit = parameters.number("limit", default_limit == 0 ? rows.size() : default_limit, page_rows_max);
  const auto cursor = parameters.given("cursor");
  const std::size_t first = cursor ? position_after(rows, *cursor) : 0, end = std::min(first + limit, rows.size());
  std::string next;
  if (first < end && end < rows.size())
    next = std::to_string(end - 1) + '-' + to_hex(std::as_bytes(std::span(rows[end - 1].key)));
  rows.resize(end);
  rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(first));
  return next;
}

}  // namespace tally
