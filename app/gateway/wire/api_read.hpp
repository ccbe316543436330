// Deserialization of an API request's JSON into a Boost.Describe struct. Optional members may be absent. An unknown, missing or
// mistyped field throws BadRequest with the field's path.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <charconv>
#include <string>

#include "messages/shape.hpp"
#include "node/core/failure.hpp"

namespace tally::api {

template <class T>
T value_of(const boost::json::value& value, const std::string& path) {
  using namespace shape;
  if constexpr (std::same_as<T, boost::json::value>)
    return value;
  else if constexpr (std::same_as<T, bool>) {
    if (!value.is_bool()) throw BadRequest(path + ": expected true or false");
    return value.get_bool();
  } else if constexpr (std::same_as<T, std::string>) {
    if (!value.is_string()) throw BadRequest(path + ": expected a string");
    return std::string(value.get_string());
  } else if constexpr (Name<T> || AnyToken<T>) {
    return T(value_of<std::string>(value, path));
  } else if constexpr (AnyDecimal<T>) {
    return T::parse(value_of<std::string>(value, path));
  } else if constexpr (Number<T>) {
    if (const auto* digits = value.if_string(); digits && sizeof(T) == 8) {  // as responses have it
      T number{};
      if (const auto read = std::from_chars(digits->begin(), digits->end(), number);
          read.ec == std::errc{} && read.ptr == digits->end())
        return number;
    }
    if (!value.is_int64() || value.get_int64() < 0 || value.get_int64() > INT32_MAX)
      throw BadRequest(path + ": expected an integer from 0 to 2147483647");
    return static_cast<T>(value.get_int64());
  } else if constexpr (AnyOptional<T>)
    return value_of<typename T::value_type>(value, path);
  else if constexpr (Sequence<T>) {
    if (!value.is_array()) throw BadRequest(path + ": expected an array");
    T items;
    for (const boost::json::value& item : value.get_array())
      items.push_back(value_of<typename T::value_type>(item, path + '[' + std::to_string(items.size()) + ']'));
    return items;
  } else {
    static_assert(Described<T>, "not a type that the API takes");
    if (!value.is_object()) throw BadRequest(path + ": expected a JSON object");
    const boost::json::object& object = value.get_object();
    T out;
    std::size_t matched_fields = 0;
    for_each_member<T>([&](auto member) {
      using Field = member_type<T, decltype(member)>;
      const boost::json::value* field = object.if_contains(member.name);
      if (field) {
        ++matched_fields;
        out.*(member.pointer) = value_of<Field>(*field, path + '.' + member.name);
      } else if constexpr (!is_optional<Field>) {
        throw BadRequest(path + '.' + member.name + ": required field is missing. Add the field to the request");
      }
    });
    if (matched_fields == object.size()) return out;
    for (const auto& field : object) {
      bool found = false;
      for_each_member<T>([&](auto member) { found = found || field.key() == member.name; });
      if (!found)
        throw BadRequest(path + '.' + std::string(field.key().substr(0, 48)) +
                         ": unknown field. See /v1/openapi.json for the fields");
    }
    return out;
  }
}

}  // namespace tally::api
