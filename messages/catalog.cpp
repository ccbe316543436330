#include "messages/catalog.hpp"

#include <algorithm>
#include <array>

#include "messages/field_text.hpp"
#include "messages/shape.hpp"

namespace tally {
namespace {

using namespace shape;

constexpr std::size_t type_count = boost::mp11::mp_size<Types>::value;

constexpr auto rows = []<class... M>(boost::mp11::mp_list<M...>) {
  std::array table{CatalogRow{type_name<M>(), M::about, alternative_of<M>}...};
  std::sort(table.begin(), table.end(), [](const CatalogRow& a, const CatalogRow& b) { return a.about.number < b.about.number; });
  return table;
}(Types{});

constexpr std::size_t number_max = rows.back().about.number;

// Row by number, by alternative; and the numbers that are free.
constexpr std::size_t no_row = type_count;
constexpr auto row_of_number = [] {
  std::array<std::size_t, number_max + 1> table{};
  table.fill(no_row);
  for (std::size_t i = 0; i < type_count; ++i) table[rows[i].about.number] = i;
  return table;
}();
constexpr auto row_of_alternative = [] {
  std::array<std::size_t, type_count + 1> table{};
  for (std::size_t i = 0; i < type_count; ++i) table[rows[i].alternative] = i;
  return table;
}();

consteval bool numbers_and_names_are_unique() {
  for (const CatalogRow* row = rows.begin(); row != rows.end(); ++row)  // with operator[], this exceeds clang's limit on steps
    for (const CatalogRow *other = row + 1, *end = rows.end(); other != end; ++other)
      if (row->about.number == other->about.number || row->name == other->name) return false;
  return rows.front().about.number >= 1;
}
static_assert(numbers_and_names_are_unique(), "two messages share a number, or one has number 0");

// The next word of `words`, cut off its front.
constexpr std::string_view take_word(std::string_view& words) {
  const std::string_view word = words.substr(0, words.find(' '));
  words.remove_prefix(std::min(words.size(), word.size() + 1));
  return word;
}

// The position in `fields` of the field that is part number `part` of `key`, or the number of fields if there is none.
constexpr std::size_t key_position(std::string_view key, std::size_t part, std::span<const std::string_view> fields) {
  for (; part > 0; --part) take_word(key);
  return static_cast<std::size_t>(std::find(fields.begin(), fields.end(), take_word(key)) - fields.begin());
}

static_assert(std::ranges::all_of(rows, [](const CatalogRow& row) { return row.about.version >= 1 && !row.about.topic.empty(); }),
              "a version or topic is missing");

constexpr CatalogRow opaque_row{"Opaque", {0, 0, Layer::system, "system.opaque", "", 0}, 0};
static_assert(std::same_as<std::variant_alternative_t<opaque_row.alternative, AnyMessage>, Opaque>);

template <class Field>
[[gnu::noinline]] void append_key_part(std::string& key, const Field& field) {  // shared by all messages with such a field
  static_assert(KeyField<Field> || std::same_as<Field, bool>, "About::key names a field that cannot identify a fact");
  if constexpr (std::same_as<Field, bool>) key += field ? "/true" : "/false";
  else key += '/' + key_part(field);
}

template <class Field>
void append_key_part(std::string& key, const std::optional<Field>& field) {
  if (field) append_key_part(key, *field);
}

template <class M, std::size_t Part = 0>
void append_key(std::string& key, const void* message) {
  constexpr std::size_t position = key_position(M::about.key, Part, field_names<M>);
  static_assert(position < member_count<M>, "About::key is empty, or names a field that is not described");
  append_key_part(key, static_cast<const M*>(message)->*boost::mp11::mp_at_c<members<M>, position>::pointer);
  if constexpr (std::cmp_less(Part, std::ranges::count(M::about.key, ' '))) append_key<M, Part + 1>(key, message);
}

// By alternative, without Opaque.
constexpr auto key_writers = []<class... M>(boost::mp11::mp_list<M...>) { return std::array{append_key<M>...}; }(Types{});

}  // namespace

std::span<const CatalogRow> catalog() { return rows; }

const CatalogRow* find_type(std::uint16_t number) {
  if (number > number_max || row_of_number[number] == no_row) return nullptr;
  return &rows[row_of_number[number]];
}

const CatalogRow* find_type(std::string_view name) {
  const auto row = std::find_if(rows.begin(), rows.end(), [&](const CatalogRow& r) { return r.name == name; });
  return row == rows.end() ? nullptr : &*row;
}

const CatalogRow& row_of(const Message& message) {
  return message.index() == opaque_row.alternative ? opaque_row : rows[row_of_alternative[message.index()]];
}

std::string idempotency_key(const Message& message) {
  if (const auto* opaque = get_if<Opaque>(&message))
    return "Opaque/" + std::to_string(opaque->number) + '/' + std::to_string(opaque->version);
  std::string key(row_of(message).name);
  key_writers[message.index() - 1](key, message.address());
  return key;
}

}  // namespace tally
