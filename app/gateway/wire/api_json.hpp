// Serialization of any Boost.Describe struct to the API's JSON. Decimals, ids and 64-bit integers become strings, because
// JavaScript numbers cannot hold them exactly. Times are ISO 8601 strings in UTC, enumerators are written by name, and empty
// optionals are omitted.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "files/time_text.hpp"
#include "messages/field_text.hpp"
#include "messages/json_codec.hpp"
#include "messages/utf8.hpp"

namespace tally::api {

template <class T>
boost::json::value json_of(const T& value);

// Not inlined, so that all fields of one type share its code.
template <class Field>
[[gnu::noinline]] void add_json_field(const char* name, const Field& field, boost::json::object& out) {
  if constexpr (shape::is_optional<Field>) {
    if (field) json_codec::add_field(name, json_of(*field), out);
  } else {
    json_codec::add_field(name, json_of(field), out);
  }
}

template <class T>
boost::json::value json_of(const T& value) {
  using namespace shape;
  namespace json = boost::json;
  if constexpr (std::same_as<T, json::value> || std::same_as<T, bool>)
    return value;
  else if constexpr (std::same_as<T, std::string>)
    return json::value(as_utf8(value));
  else if constexpr (TextLike<T>)
    return json::value(as_utf8(field_text(value)));
  else if constexpr (std::same_as<T, Time>)
    return json::value(exact_iso_time(value));
  else if constexpr (std::same_as<T, Direction>)
    return std::int64_t{value.value};
  else if constexpr (Number<T> && sizeof(T) == 8)
    return json::value(std::to_string(value));
  else if constexpr (Number<T>)
    return std::int64_t{value};
  else if constexpr (AnyOptional<T>)
    return value ? json_of(*value) : json::value(nullptr);
  else if constexpr (AnyPair<T>)
    return json::array{json_of(value.first), json_of(value.second)};
  else if constexpr (AnyMap<T>) {
    static_assert(TextLike<typename T::key_type>, "a map of the API goes by text");
    json::object out;
    for (const auto& [key, row] : value) out.emplace(as_utf8(field_text(key)), json_of(row));
    return out;
  } else if constexpr (Container<T>) {
    json::array out;
    for (const auto& element : value) out.push_back(json_of(element));
    return out;
  } else {
    static_assert(Described<T>, "not a type that the API can tell");
    json::object out;
    [&]<template <class...> class List, class... Member>(List<Member...>) {
      (add_json_field(Member::name, value.*Member::pointer, out), ...);
    }(members<T>{});
    return out;
  }
}

}  // namespace tally::api
