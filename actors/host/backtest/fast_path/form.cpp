// A Form is a byte template for journal entries that differ only in some values. It is derived from sample entries that contain
// unique marker values. Each marker becomes a placeholder, which fill() replaces with an encoded value from a Row.
#include "actors/host/backtest/fast_path/form.hpp"

#include <algorithm>
#include <charconv>

#include "messages/stored.hpp"
#include "messages/stored_reader.hpp"

namespace tally::backtest::fast_path {
namespace {

constexpr std::uint64_t marker_increment_max = 12;  // the most that an offset or sequence number can advance within one form
constexpr std::size_t marker_bytes_min = 8;         // a shorter marker might not be unique
constexpr std::size_t digits_max = 20;

// A cursor over an entry's stored bytes (docs/internals/formats/stored-bytes.md).
struct StoredEntryCursor {
  std::span<const std::uint8_t> remaining;

  std::uint64_t number() {
    std::uint64_t value = 0;
    for (int shift = 0;; shift += 7) {
      const std::uint8_t byte = remaining.front();
      remaining = remaining.subspan(1);
      value |= static_cast<std::uint64_t>(byte & 0x7F) << shift;
      if (byte < 0x80) return value;
    }
  }
  void skip(std::size_t bytes) { remaining = remaining.subspan(bytes); }
  void skip_name() {
    const std::uint8_t code = remaining.front();
    if (code == 0xFF) return skip(3 + remaining[2]);
    skip(1 + (code & 15));
  }
  void skip_envelope() {
    const std::uint8_t shape = remaining.front();
    skip(1);
    const int numbers = 4 + !(shape & 1) + !(shape & 2);
    for (int i = 0; i < numbers; ++i) number();
    if (shape & 4) skip(number());
    number();  // the event count
  }
  // Advances to the length prefix of an event's payload, and returns that length without consuming it.
  std::uint64_t seek_payload() {
    number();  // the kind
    skip_name();
    for (int i = 0; i < 3; ++i) number();
    return StoredEntryCursor{remaining}.number();
  }
};

bool begins_with(std::span<const std::uint8_t> bytes, std::span<const std::uint8_t> what) {
  return bytes.size() >= what.size() && bytes.front() == what.front() && std::memcmp(bytes.data(), what.data(), what.size()) == 0;
}

// Writes `number` in decimal, and returns the end of the text.
std::uint8_t* put_digits(Int128 number, std::uint8_t* to) {
  char* const text = reinterpret_cast<char*>(to);
  return reinterpret_cast<std::uint8_t*>(std::to_chars(text, text + digits_max, static_cast<std::int64_t>(number)).ptr);
}

}  // namespace

Form::Form(std::span<const Entry> entries, const Row& values) {
  for (std::size_t i = 0; i < values.size(); ++i) kinds_.push_back(values.kind(i));
  slots_.resize(kinds_.size());
  sizes_.resize(kinds_.size());
  encode_values(values);
  std::vector<std::byte> stored;
  for (const Entry& entry : entries) {
    stored.clear();
    store_entry(entry, stored);
    events_ += static_cast<std::uint32_t>(entry.events.size());
    StoredEntryCursor cursor{{reinterpret_cast<const std::uint8_t*>(stored.data()), stored.size()}};
    auto from = cursor.remaining;
    cursor.skip_envelope();
    for (std::size_t i = 0; i < entry.events.size(); ++i) {
      const std::uint64_t size = cursor.seek_payload();
      split_at_markers(from.first(from.size() - cursor.remaining.size()), values);
      cursor.number();
      add_piece({}, Placeholder::payload_length, size >= 0x80 ? 2 : 1);
      split_at_markers(cursor.remaining.first(size), values);
      add_piece({}, Placeholder::payload_end);
      cursor.skip(size);
      from = cursor.remaining;
    }
    add_piece({}, Placeholder::entry_end);
  }
  allocate_slots();
  std::vector<std::byte> whole;
  store(whole);
  fingerprint_ = std::hash<std::string_view>()({reinterpret_cast<const char*>(whole.data()), whole.size()});
}

// Assigns each placeholder the slot (buffer) that will hold its encoded value.
void Form::allocate_slots() {
  entries_ = static_cast<std::size_t>(std::ranges::count(pieces_, Placeholder::entry_end, &Piece::placeholder));
  for (Piece& piece : pieces_) {
    piece.slot = piece.value;
    if (piece.placeholder != Placeholder::incremented_value && piece.placeholder != Placeholder::digits) continue;
    const Derived wanted{piece.value, piece.increment, piece.placeholder == Placeholder::digits};
    const auto existing = std::ranges::find(derived_, wanted);
    piece.slot = static_cast<std::uint16_t>(kinds_.size() + static_cast<std::size_t>(existing - derived_.begin()));
    if (existing == derived_.end()) derived_.push_back(wanted);
  }
  slots_.resize(kinds_.size() + derived_.size());
  sizes_.assign((slots_.size() + 7) / 8 * 8, 0);
  layouts_.resize(layouts_max);
}

// Adds a placeholder for each marker value in `bytes`. The bytes in between are kept as literals.
void Form::split_at_markers(std::span<const std::uint8_t> bytes, const Row& values) {
  auto text = bytes;
  const auto add_placeholder = [&](Placeholder what, std::size_t size, std::size_t value, std::uint64_t increment = 0) {
    add_piece(text.first(text.size() - bytes.size()), what, value, increment);
    text = bytes = bytes.subspan(size);
    return true;
  };
  std::array<bool, 256> third_bytes{};  // prefilter on a marker's third byte, because adding a constant may change the first two
  for (std::size_t digit = '0'; digit <= '9'; ++digit) third_bytes[digit] = true;
  for (std::size_t i = 0; i < values.size(); ++i) third_bytes[slots_[i][2]] = third_bytes[slots_[i][3]] = true;
  const auto match_marker = [&] {
    if (bytes.size() < marker_bytes_min || !third_bytes[bytes[2]]) return false;
    for (std::size_t i = 0; i < values.size(); ++i) {
      const std::span value(slots_[i].data(), sizes_[i]);
      if (begins_with(bytes, value)) return add_placeholder(Placeholder::value, value.size(), i);
      if (values.kind(i) == As::text && begins_with(bytes, value.subspan(1)))
        return add_placeholder(Placeholder::unprefixed_text, value.size() - 1, i);
      std::array<std::uint8_t, digits_max + 8> other;
      if (values.kind(i) == As::number && bytes.front() >= '0' && bytes.front() <= '9') {
        const std::span digits(other.data(), put_digits(values.number(i), other.data()));
        if (begins_with(bytes, digits)) return add_placeholder(Placeholder::digits, digits.size(), i);
      }
      if (values.kind(i) != As::count || std::memcmp(bytes.data() + 2, value.data() + 2, marker_bytes_min - 3) != 0) continue;
      for (std::uint64_t increment = 1; increment <= marker_increment_max; ++increment) {
        const std::span sum(other.data(), put_varint(static_cast<std::uint64_t>(values.number(i)) + increment, other.data()));
        if (begins_with(bytes, sum)) return add_placeholder(Placeholder::incremented_value, sum.size(), i, increment);
      }
    }
    return false;
  };
  while (!bytes.empty())
    if (!match_marker()) bytes = bytes.subspan(1);
  if (!text.empty()) add_piece(text, Placeholder::none);
}

void Form::add_piece(std::span<const std::uint8_t> text, Placeholder placeholder, std::size_t value, std::uint64_t increment) {
  if (text.empty() && !pieces_.empty() && pieces_.back().placeholder == Placeholder::none) {
    pieces_.back().placeholder = placeholder;
    pieces_.back().value = static_cast<std::uint8_t>(value);
    pieces_.back().increment = static_cast<std::uint8_t>(increment);
    return;
  }
  pieces_.push_back({static_cast<std::uint32_t>(literals_.size()), static_cast<std::uint16_t>(text.size()), placeholder,
                     static_cast<std::uint8_t>(value), static_cast<std::uint8_t>(increment)});
  literals_.insert(literals_.end(), text.begin(), text.end());
}

void Form::encode_values(const Row& row) {
  Slot* const slots = slots_.data();
  std::uint8_t* const sizes = sizes_.data();
  const std::size_t count = row.size();
  for (std::size_t i = 0; i < count; ++i) sizes[i] = static_cast<std::uint8_t>(row.store(i, slots[i].data()));
}

// Encodes the derived values. Adding a constant changes only the first byte of a varint, unless its low seven bits carry.
void Form::encode_derived_values(const Row& row) {
  Slot *const slots = slots_.data(), *slot = slots + kinds_.size();
  std::uint8_t *const sizes = sizes_.data(), *size = sizes + kinds_.size();
  for (const Derived derived : derived_) {
    std::uint8_t* const to = (slot++)->data();
    const auto number = static_cast<std::uint64_t>(row.number(derived.value));
    if (!derived.digits && (number & 0x7F) + derived.increment < 0x80) {
      std::memcpy(to, slots[derived.value].data(), varint_size_max);
      *to = static_cast<std::uint8_t>(slots[derived.value][0] + derived.increment);
      *size++ = sizes[derived.value];
      continue;
    }
    const std::uint8_t* const end =
        derived.digits ? put_digits(row.number(derived.value), to) : put_varint(number + derived.increment, to);
    *size++ = static_cast<std::uint8_t>(end - to);
  }
}

// Returns the cached byte layout for the current value sizes, and builds it on a cache miss.
Form::Layout& Form::find_layout() {
  std::uint64_t hash = 0, word = 0;
  for (std::size_t i = 0; i < sizes_.size(); i += sizeof word) {
    std::memcpy(&word, &sizes_[i], sizeof word);
    hash = std::rotl(hash, 5) + word;
  }
  last_layout_ = hash * 0x9E37'79B9'7F4A'7C15 / (UINT64_MAX / layouts_max + 1);
  Layout& layout = layouts_[last_layout_];
  if (layout.sizes != sizes_) build_layout(layout);
  return layout;
}

void Form::build_layout(Layout& layout) const {
  layout.sizes = sizes_;
  layout.ends.clear();
  for (auto& copies : layout.copies) copies.clear();
  layout.filled.resize(std::max(layout.filled.size(), literals_.size() + pieces_.size() * (sizeof(Slot) + varint_size_max)));
  std::uint8_t *const begin = layout.filled.data(), *to = begin;
  const auto copy = [&](std::size_t from, std::size_t size) {
    if (size == 0) return;
    const std::size_t width =
        std::min<std::size_t>(std::bit_width(size) - 1, 4);  // two overlapping copies of 2^width bytes cover the value
    layout.copies[width].push_back({static_cast<std::uint32_t>(to - begin), static_cast<std::uint32_t>(from),
                                    static_cast<std::uint32_t>(size) - (1U << width)});
    to += size;
  };
  for (std::size_t i = 0; i < pieces_.size(); ++i) {
    const Piece& piece = pieces_[i];
    std::memcpy(to, literals_.data() + piece.at, piece.size);
    to += piece.size;
    switch (piece.placeholder) {
      case Placeholder::none:
      case Placeholder::payload_end:
        break;
      case Placeholder::value:
      case Placeholder::incremented_value:
      case Placeholder::digits:
        copy(piece.slot * sizeof(Slot), sizes_[piece.slot]);
        break;
      case Placeholder::unprefixed_text:
        copy(piece.slot * sizeof(Slot) + 1, sizes_[piece.slot] - std::size_t{1});
        break;
      case Placeholder::payload_length:
        to = put_varint(payload_length_from(i + 1), to);
        break;
      case Placeholder::entry_end:
        layout.ends.push_back(static_cast<std::uint32_t>(to - begin));
        break;
    }
  }
  layout.size = static_cast<std::size_t>(to - begin);
}

// Returns the number of bytes from `piece` to the end of the event's payload.
std::size_t Form::payload_length_from(std::size_t piece) const {
  std::size_t length = 0;
  for (;; ++piece) {
    const Piece& part = pieces_[piece];
    length += part.size;
    if (part.placeholder == Placeholder::payload_end) return length;
    if (part.placeholder != Placeholder::none)
      length += sizes_[part.slot] - std::size_t{part.placeholder == Placeholder::unprefixed_text};
  }
}

bool Form::fits(const Row& row) const {
  constexpr Int128 least_with_19_digits = 1'000'000'000'000'000'000;
  return std::ranges::none_of(
      derived_, [&](const Derived& derived) { return derived.digits && row.number(derived.value) < least_with_19_digits; });
}

std::span<const std::byte> Form::fill(const Row& row) {
  encode_values(row);
  encode_derived_values(row);
  Layout& layout = find_layout();
  std::uint8_t* const entries = layout.filled.data();
  const std::uint8_t* const values = slots_.front().data();
  const auto copy = [&](auto width) {
    for (const Copy block : layout.copies[std::bit_width(width()) - 1]) {
      std::memcpy(entries + block.to, values + block.from, width());
      if (width() > 1)
        std::memcpy(entries + block.to + block.second_block_offset, values + block.from + block.second_block_offset, width());
    }
  };
  copy(std::integral_constant<std::size_t, 1>());
  copy(std::integral_constant<std::size_t, 2>());
  copy(std::integral_constant<std::size_t, 4>());
  copy(std::integral_constant<std::size_t, 8>());
  copy(std::integral_constant<std::size_t, 16>());
  return std::as_bytes(std::span(layout.filled).first(layout.size));
}

// ---- serialization: kinds of values, pieces, text; each number a varint ----
void Form::store(std::vector<std::byte>& out) const {
  StoreWriter writer;
  const auto put = [&](std::uint64_t number) {
    writer.reserve(varint_size_max);
    writer.put_varint(number);
  };
  put(events_);
  put(kinds_.size());
  for (const As kind : kinds_) put(static_cast<std::uint64_t>(kind));
  put(pieces_.size());
  for (const Piece& piece : pieces_) {
    put(piece.size);
    put(static_cast<std::uint64_t>(piece.placeholder));
    put(piece.value);
    put(piece.increment);
  }
  writer.reserve(literals_.size());
  writer.put_bytes(literals_.data(), literals_.size());
  writer.append_to(out);
}

Form Form::read(std::span<const std::byte> stored) {
  StoreReader in(stored);
  const auto read_at_most = [&](std::uint64_t maximum) {
    const std::uint64_t number = in.take_varint();
    if (number > maximum) in.refuse("invalid entry template: number out of range");
    return number;
  };
  Form form;
  form.events_ = static_cast<std::uint32_t>(read_at_most(1 << 16));
  for (std::uint64_t remaining = read_at_most(Row::values_max); remaining > 0; --remaining)
    form.kinds_.push_back(static_cast<As>(read_at_most(3)));
  form.pieces_.resize(read_at_most(1 << 16));
  std::size_t size = 0;
  bool in_payload = false;
  for (Piece& piece : form.pieces_) {
    piece.at = static_cast<std::uint32_t>(size);
    piece.size = static_cast<std::uint16_t>(read_at_most(UINT16_MAX));
    piece.placeholder = static_cast<Placeholder>(read_at_most(static_cast<std::uint64_t>(Placeholder::entry_end)));
    const bool holds_row_value = piece.placeholder >= Placeholder::value && piece.placeholder <= Placeholder::digits;
    piece.value = static_cast<std::uint8_t>(read_at_most(holds_row_value ? form.kinds_.size() - 1 : 2));
    piece.increment = static_cast<std::uint8_t>(read_at_most(UINT8_MAX));
    size += piece.size;
    const bool fits = piece.placeholder == Placeholder::payload_length ? !in_payload && piece.value > 0
                      : piece.placeholder == Placeholder::payload_end  ? in_payload
                      : piece.placeholder == Placeholder::unprefixed_text
                          ? !form.kinds_.empty() && form.kinds_[piece.value] == As::text
                          : true;
    if (!fits || (holds_row_value && form.kinds_.empty())) in.refuse("inconsistent entry template");
    in_payload =
        piece.placeholder == Placeholder::payload_length || (in_payload && piece.placeholder != Placeholder::payload_end);
  }
  if (in_payload) in.refuse("inconsistent entry template");
  const auto text = in.take_bytes(size);
  const auto* const begin = reinterpret_cast<const std::uint8_t*>(text.data());
  form.literals_.assign(begin, begin + text.size());
  in.finish();
  form.allocate_slots();
  return form;
}

}  // namespace tally::backtest::fast_path
