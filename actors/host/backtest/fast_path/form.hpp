// Entries that differ in some values alone. A row has the values; a form has everything else, as stored bytes with gaps. Filled
// in, they are the entries' stored bytes, to the last one.
//
// Nobody writes a form down: entries are made of values that are like nothing else, and where these turn up in the stored bytes
// there are the gaps. So whatever the stored form of a message is, a form follows it.
#pragma once

#include <optional>
#include <vector>

#include "actors/host/backtest/fast_path/row.hpp"
#include "messages/entry.hpp"

namespace tally::backtest::fast_path {

class Form {
 public:
  // Of entries that were made of these values, each of which is long and like nothing else in them.
  Form(std::span<const Entry> entries, const Row& values);

  // The stored bytes of the entries with other values. They stay until the next call.
  std::span<const std::byte> fill(const Row& row);
  // Where each of these entries ends. After a row was filled in.
  std::span<const std::uint32_t> ends() const { return layouts_[last_].ends; }
  std::size_t entries() const { return entries_; }
  std::uint32_t events() const { return events_; }

  // As it is kept beside its rows. Reading throws StoredError on anything else.
  void store(std::vector<std::byte>& out) const;
  static Form read(std::span<const std::byte> stored);
  std::span<const As> kinds() const { return kinds_; }        // of a row's values
  std::uint64_t fingerprint() const { return fingerprint_; }  // another number for another form

 private:
  // What comes after a text: a value, or a part of one, or the length of what follows.
  enum class Gap : std::uint8_t { none, value, inner, counted, digits, open, close, end };
  struct Piece {
    std::uint32_t at = 0;  // of its text
    std::uint16_t size = 0;
    Gap gap = Gap::none;
    std::uint8_t value = 0;  // which one
    std::uint8_t plus = 0;   // of `counted`: what is added
    std::uint16_t slot = 0;  // where it stands written out
  };
  using Slot = std::array<std::uint8_t, Row::room>;
  // What a value adds up to with a count, or the digits of it.
  struct Derived {
    std::uint8_t value, plus;
    bool digits;
    bool operator==(const Derived&) const = default;
  };
  // Bytes that are copied from a slot into the entries: the first ones, and the last ones.
  struct Copy {
    std::uint32_t to, from, rest;
  };
  // The entries of one row. Another one whose values are of the same sizes differs in what is copied alone.
  struct Layout {
    std::vector<std::uint8_t> sizes;   // of all slots; empty: there is none yet
    std::vector<std::uint8_t> filled;  // and room behind them
    std::size_t size = 0;
    std::array<std::vector<Copy>, 5> copies;  // of 1, 2, 4, 8 and 16 bytes
    std::vector<std::uint32_t> ends;
  };
  static constexpr std::size_t layouts_max = 64;

  Form() = default;
  void cut(std::span<const std::uint8_t> bytes, const Row& values);
  void add(std::span<const std::uint8_t> text, Gap gap, std::size_t value = 0, std::uint64_t plus = 0);
  void make_room();
  void store_values(const Row& row);
  void derive(const Row& row);
  Layout& find_layout();
  void lay_out(Layout& layout) const;
  std::size_t payload_from(std::size_t piece) const;

  std::vector<Piece> pieces_;
  std::vector<std::uint8_t> text_;
  std::vector<As> kinds_;
  std::vector<Derived> derived_;
  std::vector<Slot> slots_;          // values as they stand in the entries, then what is derived from them
  std::vector<std::uint8_t> sizes_;  // of each
  std::vector<Layout> layouts_;      // by the hash of their sizes
  std::size_t last_ = 0;             // the one that was filled in last
  std::size_t entries_ = 0;
  std::uint32_t events_ = 0;
  std::uint64_t fingerprint_ = 0;
};

}  // namespace tally::backtest::straight
