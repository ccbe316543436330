// A template for journal entries that differ only in some values.
//
// A Form holds the entries' stored bytes with placeholders, and a Row holds the values. A filled form equals the stored bytes
// exactly.
//
// Forms are derived, not written by hand. Sample entries are built from unique marker values, and each marker in their stored
// bytes becomes a placeholder. A form therefore follows any change to a message's encoding.
#pragma once

#include <optional>
#include <vector>

#include "actors/host/backtest/fast_path/row.hpp"
#include "messages/entry.hpp"

namespace tally::backtest::fast_path {

class Form {
 public:
  // `entries` must be built from `values`, each of which is long and unique within them.
  Form(std::span<const Entry> entries, const Row& values);

  // Whether fill() is exact for this row. A timestamp inside a text must have 19 digits (September 2001 or later), because the
  // text's length is fixed.
  bool fits(const Row& row) const;
  // The stored bytes of the entries with other values. Valid until the next call.
  std::span<const std::byte> fill(const Row& row);
  // The end offset of each entry. Valid after fill().
  std::span<const std::uint32_t> ends() const { return layouts_[last_layout_].ends; }
  std::size_t entries() const { return entries_; }
  std::uint32_t events() const { return events_; }

  // Serialization, for storage next to the rows. read() throws StoredError on invalid bytes.
  void store(std::vector<std::byte>& out) const;
  static Form read(std::span<const std::byte> stored);
  std::span<const As> kinds() const { return kinds_; }        // the encoding of each value of a row
  std::uint64_t fingerprint() const { return fingerprint_; }  // differs between forms

 private:
  // The variable part that follows a piece's literal bytes.
  enum class Placeholder : std::uint8_t {
    none,
    value,
    unprefixed_text,
    incremented_value,
    digits,
    payload_length,
    payload_end,
    entry_end
  };
  struct Piece {
    std::uint32_t at = 0;  // offset of the literal bytes in literals_
    std::uint16_t size = 0;
    Placeholder placeholder = Placeholder::none;
    std::uint8_t value = 0;      // index of the placeholder's value in the row
    std::uint8_t increment = 0;  // used only by `incremented_value`
    std::uint16_t slot = 0;      // index of its encoded bytes
  };
  using Slot = std::array<std::uint8_t, Row::room>;
  // A value plus a constant, or its decimal digits.
  struct Derived {
    std::uint8_t value, increment;
    bool digits;
    bool operator==(const Derived&) const = default;
  };
  // A copy from a slot into the entries, as two fixed-size blocks that may overlap. The second starts `second_block_offset` bytes
  // later.
  struct Copy {
    std::uint32_t to, from, second_block_offset;
  };
  // The filled entries of one row. A row with values of the same sizes reuses it and repeats only the copies.
  struct Layout {
    std::vector<std::uint8_t> sizes;   // the size of each slot. Empty while the layout is unused
    std::vector<std::uint8_t> filled;  // the entries' bytes, followed by spare capacity
    std::size_t size = 0;
    std::array<std::vector<Copy>, 5> copies;  // of 1, 2, 4, 8 and 16 bytes
    std::vector<std::uint32_t> ends;
  };
  static constexpr std::size_t layouts_max = 64;

  Form() = default;
  void split_at_markers(std::span<const std::uint8_t> bytes, const Row& values);
  void add_piece(std::span<const std::uint8_t> text, Placeholder placeholder, std::size_t value = 0, std::uint64_t increment = 0);
  void allocate_slots();
  void encode_values(const Row& row);
  void encode_derived_values(const Row& row);
  Layout& find_layout();
  void build_layout(Layout& layout) const;
  std::size_t payload_length_from(std::size_t piece) const;

  std::vector<Piece> pieces_;
  std::vector<std::uint8_t> literals_;
  std::vector<As> kinds_;
  std::vector<Derived> derived_;
  std::vector<Slot> slots_;          // encoded values, then derived values
  std::vector<std::uint8_t> sizes_;  // the encoded size of each slot
  std::vector<Layout> layouts_;      // by the hash of their sizes
  std::size_t last_layout_ = 0;      // index of the layout used by the last fill()
  std::size_t entries_ = 0;
  std::uint32_t events_ = 0;
  std::uint64_t fingerprint_ = 0;
};

}  // namespace tally::backtest::fast_path
