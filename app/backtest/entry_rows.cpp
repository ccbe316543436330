#include "app/backtest/entry_rows.hpp"

#include <utility>

namespace tally::backtest {

using straight::As;
using straight::Row;

void EntryRows::write(const Row& row, std::vector<std::byte>& out) {
  last_.resize(row.size());
  Number* last = last_.data();
  std::array<std::uint8_t, Row::values_max * Row::room> written;
  std::uint8_t* to = written.data();
  // Of the number before, by kind: a whole one would be read from halves just written.
  std::array<std::uint64_t, 3> low{}, high{};
  for (std::size_t i = 0, size = row.size(); i < size; ++i, ++last) {
    if (row.kind(i) == As::text) {
      const std::string_view text = row.text(i);
      *to++ = static_cast<std::uint8_t>(text.size());
      std::memcpy(to, text.data(), Row::text_max);
      to += text.size();
      continue;
    }
    const auto number = static_cast<Number>(row.number(i));
    const auto kind = static_cast<std::size_t>(row.kind(i));
    const Number distance = number - (Number{high[kind]} << 64 | low[kind]);
    low[kind] = static_cast<std::uint64_t>(number);
    high[kind] = static_cast<std::uint64_t>(number >> 64);
    if (distance == *last) {
      *to++ = 0;
      continue;
    }
    to = straight::put_wide(zigzag(static_cast<Int128>(distance - std::exchange(*last, distance))), to);
  }
  const auto* const begin = reinterpret_cast<const std::byte*>(written.data());
  out.insert(out.end(), begin, begin + (to - written.data()));
}

void EntryRows::read(StoreReader& in, std::span<const As> kinds, Row& row) {
  last_.resize(kinds.size());
  std::array<Number, 3> before{};
  row.clear();
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    if (kinds[i] == As::text) {
      const std::uint8_t size = in.take_byte();
      if (size > Row::text_max) in.refuse("a text that is too long for a row");
      row.add(in.take_text(size));
      continue;
    }
    Number& of_kind = before[static_cast<std::size_t>(kinds[i])];
    last_[i] += static_cast<Number>(unzigzag(in.take_wide_varint()));
    of_kind += last_[i];
    row.add(kinds[i], static_cast<Int128>(of_kind));
  }
}

}  // namespace tally::backtest
