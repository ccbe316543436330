// A row of values for a journal entry template (Form), and their encoding as stored bytes.
#pragma once

#include <array>
#include <bit>
#include <span>
#include <string_view>
#include <vector>

#include "messages/stored_writer.hpp"

namespace tally::backtest::fast_path {

// The encoding of a value: unsigned varint, signed varint, signed varint of up to 128 bits, or length-prefixed text.
enum class As : std::uint8_t { count, number, wide, text };

// Writes the low 56 bits of `value` as the 7-bit groups of a varint of `size` bytes (at least 2). The first `size` - 1 groups get
// the continuation bit. Always writes eight bytes.
inline void put_groups(std::uint64_t value, int size, std::uint8_t* to) {
  const std::uint64_t groups = spread_groups(value & 0x00FF'FFFF'FFFF'FFFF) | 0x8080'8080'8080'8080 >> (8 * (9 - size));
  std::memcpy(to, &groups, sizeof groups);
}
inline std::uint8_t* put_varint(std::uint64_t value, std::uint8_t* to) {
  if (value < 0x80) return *to = static_cast<std::uint8_t>(value), to + 1;
  if (value < 0x4000) {
    to[0] = static_cast<std::uint8_t>(value) | 0x80;
    to[1] = static_cast<std::uint8_t>(value >> 7);
    return to + 2;
  }
  if (value >> 56 == 0) {
    const int size = (static_cast<int>(std::bit_width(value)) * 9 + 64) / 64;  // a group for each seven bits
    put_groups(value, size, to);
    return to + size;
  }
  put_groups(value, 9, to);
  const auto rest = static_cast<std::uint8_t>(value >> 56);
  to[8] = rest;
  to[9] = 1;
  return to + 9 + (rest >> 7);
}
inline std::uint8_t* put_wide(unsigned __int128 value, std::uint8_t* to) {
  for (; value >> 64 != 0; value >>= 63, to += 9) {  // nine bytes carry 63 bits
    const auto low = static_cast<std::uint64_t>(value);
    put_groups(low, 9, to);
    to[8] = static_cast<std::uint8_t>(low >> 56) | 0x80;
  }
  return put_varint(static_cast<std::uint64_t>(value), to);
}

class Row {
 public:
  static constexpr std::size_t values_max = 48;
  static constexpr std::size_t room = 32;  // bytes for a text and its length prefix
  static constexpr std::size_t text_max = room - 1;

  Row() = default;
  // Builds a row from all members of a Boost.Describe struct.
  template <class Fields>
  requires(boost::describe::has_describe_members<Fields>::value) __attribute__((flatten)) explicit Row(const Fields& fields) {
    shape::for_each_member<Fields>([&](auto member) { add(fields.*(member.pointer)); });
  }

  std::size_t size() const { return count_; }
  void clear() { count_ = 0; }
  As kind(std::size_t i) const { return values_[i].as; }
  Int128 number(std::size_t i) const { return values_[i].number.whole(); }  // value `i` must not be text
  std::string_view text(std::size_t i) const {
    return {reinterpret_cast<const char*>(values_[i].text.data() + 1), values_[i].text[0]};
  }
  // Encodes value `i` and returns its size in bytes. `to` must have room for one value.
  std::size_t store(std::size_t i, std::uint8_t* to) const {
    const Value& value = values_[i];
    if (value.as == As::text) {
      std::memcpy(to, value.text.data(), room);
      return std::size_t{1} + value.text[0];
    }
    const auto low = static_cast<std::int64_t>(value.number.low);
    const std::uint8_t* const end = value.as == As::count            ? put_varint(value.number.low, to)
                                    : value.number.high == low >> 63 ? put_varint(zigzag(low), to)
                                                                     : put_wide(zigzag(value.number.whole()), to);
    return static_cast<std::size_t>(end - to);
  }
  void add(As as, Int128 number) {
    Value& value = values_[count_++];
    value.as = as;
    value.number = {static_cast<std::uint64_t>(number), static_cast<std::int64_t>(number >> 64)};
  }
  // At most text_max characters.
  void add(std::string_view text) {
    Value& value = values_[count_++];
    value.as = As::text;
    value.text = {};
    value.text[0] = static_cast<std::uint8_t>(text.size());
    std::memcpy(value.text.data() + 1, text.data(), text.size());
  }

  void add(std::uint64_t value) { add(As::count, static_cast<Int128>(value)); }
  void add(Time value) { add(As::number, value.ns); }
  template <class Tag, class Rep, int Scale>
  void add(Decimal<Tag, Rep, Scale> value) {
    add(sizeof(Rep) > 8 ? As::wide : As::number, value.units());
  }
  template <class Tag, std::size_t Capacity>
  void add(const Token<Tag, Capacity>& value) {
    static_assert(Capacity == text_max);
    const std::string_view text = value.text();  // zero-padded
    Value& added = values_[count_++];
    added.as = As::text;
    added.text[0] = static_cast<std::uint8_t>(text.size());
    std::memcpy(added.text.data() + 1, text.data(), text_max);
  }
  template <class T>
  void add(const std::vector<T>& values) {
    for (const T& value : values) add(value);
  }

 private:
  // A 128-bit number as two 64-bit halves, so that loads have the same width as the stores.
  struct Halves {
    std::uint64_t low;
    std::int64_t high;
    Int128 whole() const { return std::bit_cast<Int128>(*this); }
  };
  struct Value {
    As as;
    union {
      Halves number;
      std::array<std::uint8_t, room> text;  // length-prefixed and zero-padded
    };
    Value() {}  // NOLINT: nothing is read before it is added
  };

  std::size_t count_ = 0;
  std::array<Value, values_max> values_;
};

}  // namespace tally::backtest::fast_path
