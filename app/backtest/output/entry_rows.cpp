// Delta encoding of the rows in a backtest's journal file.
//
// Related numbers in a row, such as a time and its deadline, tend to move together. So each number is first reduced by the
// nearest earlier column of the same type. Only the change of that difference since the previous row is stored, as a zigzag
// varint.
#include "app/backtest/output/entry_rows.hpp"

namespace tally::backtest {

using fast_path::As;
using fast_path::Row;

template <class KindOf>
void EntryRows::choose_reference_columns(std::size_t values, const KindOf& kind_of) {
  columns_.resize(values);
  for (std::size_t i = 0; i < values; ++i) {
    columns_[i].reference = i;
    for (std::size_t other = 0; other < i; ++other)
      if (kind_of(other) == kind_of(i)) columns_[i].reference = other;
  }
}

std::uint8_t* EntryRows::write(const Row& row, std::uint8_t* to) {
  if (columns_.size() != row.size()) choose_reference_columns(row.size(), [&](std::size_t i) { return row.kind(i); });
  std::size_t i = 0;
  for (ColumnState& column : columns_) {
    if (row.kind(i) == As::text) {
      to += row.store(i++, to);
      continue;
    }
    auto distance = static_cast<Number>(row.number(i));
    if (column.reference != i++) distance -= static_cast<Number>(row.number(column.reference));
    const auto delta = static_cast<Int128>(distance - column.distance);
    column.distance = distance;
    const auto narrow = static_cast<std::int64_t>(delta);
    if (delta == 0)
      *to++ = 0;
    else
      to = narrow == delta ? fast_path::put_varint(zigzag(narrow), to) : fast_path::put_wide(zigzag(delta), to);
  }
  return to;
}

void EntryRows::read(StoreReader& in, std::span<const As> kinds, Row& row) {
  if (columns_.size() != kinds.size()) choose_reference_columns(kinds.size(), [&](std::size_t i) { return kinds[i]; });
  row.clear();
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    if (kinds[i] == As::text) {
      const std::uint8_t size = in.take_byte();
      if (size > Row::text_max) in.refuse("a string is too long for a row");
      row.add(in.take_text(size));
      continue;
    }
    ColumnState& column = columns_[i];
    column.distance += static_cast<Number>(unzigzag(in.take_wide_varint()));
    const Number reference = column.reference == i ? 0 : static_cast<Number>(row.number(column.reference));
    row.add(kinds[i], static_cast<Int128>(reference + column.distance));
  }
}

}  // namespace tally::backtest
