// JSON of any described struct, derived from the describe line: both ways for messages, and state_json to show the state
// of an entity. Decimals, ids, IntentId ("sub-7#12"), BatchId and EntityRef ("kind/key") are strings; enumerations their
// names; times integers (ns). An absent optional is left out. For whole messages use json.hpp.
#pragma once

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <span>

#include "messages/field_text.hpp"
#include "messages/json_path.hpp"
#include "messages/shape.hpp"
#include "messages/utf8.hpp"

namespace tally {

namespace json_codec {

namespace json = boost::json;
using namespace shape;

// ---- writing ----

template <class T>
json::value write(const T& value);

void add_field(std::string_view name, json::value&& value, json::object& out);

// Not inlined, so that all fields of one type share its code.
template <class Field>
[[gnu::noinline]] void write_field(const char* name, const Field& field, json::object& out) {
  if constexpr (is_optional<Field>) {
    if (field) add_field(name, write(*field), out);
  } else {
    add_field(name, write(field), out);
  }
}

template <Described T>
void write_members(const T& value, json::object& out) {
  [&]<template <class...> class List, class... Member>(List<Member...>) {
    (write_field(Member::name, value.*Member::pointer, out), ...);
  }(members<T>{});
}

// A map by text is an object; by anything else, an array of [key, value].
template <AnyMap M>
json::value write_map(const M& map) {
  if constexpr (TextLike<typename M::key_type>) {
    json::object out;
    for (const auto& [key, value] : map) add_field(as_utf8(field_text(key)), write(value), out);
    return out;
  } else {
    json::array out;
    for (const auto& [key, value] : map) out.push_back(json::array{write(key), write(value)});
    return out;
  }
}

template <class T>
json::value write(const T& value) {
  if constexpr (std::same_as<T, bool>) return value;
  else if constexpr (std::same_as<T, std::string>) return json::value(as_utf8(value));
  else if constexpr (TextLike<T>) return json::value(field_text(value));
  else if constexpr (std::same_as<T, Time>) return value.ns;
  else if constexpr (std::same_as<T, Direction>) return std::int64_t{value.value};
  else if constexpr (std::same_as<T, Multiplier>) return value.is_whole() ? write(value.whole) : write(value.fraction);
  else if constexpr (Number<T> && std::is_signed_v<T>) return std::int64_t{value};
  else if constexpr (Number<T>) return std::uint64_t{value};
  else if constexpr (AnyOptional<T>) return value ? write(*value) : json::value(nullptr);
  else if constexpr (AnyIndirect<T>) return write(*value);
  else if constexpr (AnyPair<T>) return json::array{write(value.first), write(value.second)};
  else if constexpr (AnyMap<T>) return write_map(value);
  else if constexpr (Container<T>) {
    json::array out;
    for (const auto& element : value) out.push_back(write(element));
    return out;
  } else {
    static_assert(Described<T>, "not a type that has a JSON form: see messages/shape.hpp");
    json::object out;
    write_members(value, out);
    return out;
  }
}

// ---- reading: messages only ----

template <class T>
void read(const json::value& value, const JsonPath& path, T& out);

inline std::string_view read_string(const json::value& value, const JsonPath& path) {
  if (!value.is_string()) path.refuse("must be a string");
  return std::string_view(value.get_string().data(), value.get_string().size());
}

template <Number N>
N read_number(const json::value& value, const JsonPath& path) {
  if (!value.is_int64() && !value.is_uint64()) path.refuse("must be an integer");
  const bool fits = value.is_int64() ? std::in_range<N>(value.get_int64()) : std::in_range<N>(value.get_uint64());
  if (!fits) path.refuse("integer out of range");
  return value.is_int64() ? static_cast<N>(value.get_int64()) : static_cast<N>(value.get_uint64());
}

template <TextLike T>
T parse_text(std::string_view text) {
  if constexpr (std::same_as<T, IntentId>) return intent_of(text);
  else if constexpr (std::same_as<T, BatchId>) return batch_of(text);
  else if constexpr (std::same_as<T, EntityRef>) return entity_of(text);
  else if constexpr (AnyDecimal<T>) return T::parse(text);
  else return T(text);
}

// The index of the string `value` in `names`.
std::size_t read_choice(const json::value& value, const JsonPath& path, std::span<const std::string_view> names);

template <Enumeration E>
E read_enumeration(const json::value& value, const JsonPath& path) {
  return enumerator_values<E>[read_choice(value, path, enumerator_names<E>)];
}

template <TextLike T>
T read_text(const json::value& value, const JsonPath& path) {
  const std::string_view text = read_string(value, path);
  try {
    return parse_text<T>(text);
  } catch (const DecimalError& error) {
    path.refuse(error.what());
  } catch (const NameError& error) {
    path.refuse(error.what());
  }
}

void refuse_unknown_fields(const json::object& object, const JsonPath& path, std::span<const std::string_view> names,
                           std::initializer_list<std::string_view> also);

// Reads the fields of one JSON object in the order of `names`. The first `required` of them must be present unless optional.
class FieldReader {
 public:
  FieldReader(const json::value& value, const JsonPath& path, std::span<const std::string_view> names, std::size_t required,
              std::initializer_list<std::string_view> also);

  template <class Field>
  [[gnu::noinline]] void read_next(Field& field) {
    if (const json::value* value = next(is_optional<Field>)) read(*value, field_path_, field);
  }

 private:
  const json::value* next(bool optional);

  const json::object* object_;
  JsonPath field_path_;
  std::span<const std::string_view> names_;
  std::size_t required_;
  std::size_t position_ = 0;
};

// `also`: keys beside the described ones that the caller reads itself.
template <Described T>
void read_members(const json::value& value, const JsonPath& path, T& out, std::initializer_list<std::string_view> also = {}) {
  FieldReader fields(value, path, field_names<T>, required_members<T>(), also);
  [&]<template <class...> class List, class... Member>(List<Member...>) {
    (fields.read_next(out.*Member::pointer), ...);
  }(members<T>{});
  const auto has_field = [&](std::string_view name) { return value.get_object().contains(name); };
  if constexpr (requires { out.set_defaults(has_field); }) out.set_defaults(has_field);  // those that depend on other fields
}

template <class T>
void read(const json::value& value, const JsonPath& path, T& out) {
  if constexpr (std::same_as<T, bool>) {
    if (!value.is_bool()) path.refuse("must be true or false");
    out = value.get_bool();
  } else if constexpr (std::same_as<T, std::string>) out = read_string(value, path);
  else if constexpr (Enumeration<T>) out = read_enumeration<T>(value, path);
  else if constexpr (TextLike<T>) out = read_text<T>(value, path);
  else if constexpr (std::same_as<T, Time>) out.ns = read_number<std::int64_t>(value, path);
  else if constexpr (std::same_as<T, Direction>) {
    out.value = read_number<std::int8_t>(value, path);
    if (out.value < -1 || out.value > 1) path.refuse("must be -1, 0 or 1");
  } else if constexpr (std::same_as<T, Multiplier>) {
    out = value.is_string() ? Multiplier::of(read_text<Ratio>(value, path)) : Multiplier(read_number<std::int64_t>(value, path));
  } else if constexpr (Number<T>) out = read_number<T>(value, path);
  else if constexpr (AnyOptional<T>) read(value, path, out.emplace());
  else if constexpr (AnyIndirect<T>) read(value, path, *out);
  else if constexpr (Sequence<T>) {
    if (!value.is_array()) path.refuse("must be an array");
    std::size_t index = 0;
    out.clear();
    for (const json::value& element : value.get_array()) read(element, path / index++, out.emplace_back());
  } else {
    static_assert(Described<T>, "not a type that is read from JSON");
    read_members(value, path, out);
  }
}

}  // namespace json_codec

// The state of an entity, for people and tools.
template <class S>
boost::json::value state_json(const S& state) {
  return json_codec::write(state);
}

}  // namespace tally
