// A runtime schema of the JSON that api_json.hpp writes. The console's TypeScript types, the OpenAPI document and the reference
// docs are generated from it.
#pragma once

#include <boost/json/value.hpp>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "messages/shape.hpp"

namespace tally::api {

struct Type;
struct Member {
  std::string name;
  std::shared_ptr<const Type> type;
  bool optional = false;
};

struct Type {
  enum class Kind { text, decimal, int64_string, time, number, boolean, enumeration, list, map, object, anything };
  Kind kind = Kind::anything;
  std::string name{};  // the type name of an object or enumeration
  std::vector<std::string> enumerators{};
  std::vector<Member> members{};
  std::shared_ptr<const Type> element{};  // the element type of a list or map
};
using TypePtr = std::shared_ptr<const Type>;

struct MemberType {
  std::string_view name;
  TypePtr (*type)();
  bool optional;
};

TypePtr unnamed_type(Type::Kind kind, TypePtr (*element)() = nullptr);
TypePtr enumeration_type(std::string_view name, std::span<const std::string_view> enumerators);
TypePtr object_type(std::string_view name, std::initializer_list<MemberType> members);

template <class T>
TypePtr type_of() {
  using namespace shape;
  using Kind = Type::Kind;
  if constexpr (std::same_as<T, boost::json::value>)
    return unnamed_type(Kind::anything);
  else if constexpr (std::same_as<T, bool>)
    return unnamed_type(Kind::boolean);
  else if constexpr (AnyDecimal<T>)
    return unnamed_type(Kind::decimal);
  else if constexpr (std::same_as<T, Time>)
    return unnamed_type(Kind::time);
  else if constexpr (std::same_as<T, Direction>)
    return unnamed_type(Kind::number);
  else if constexpr (Number<T>)
    return unnamed_type(sizeof(T) == 8 ? Kind::int64_string : Kind::number);
  else if constexpr (Enumeration<T>) {
    return enumeration_type(type_name<T>(), enumerator_names<T>);
  } else if constexpr (std::same_as<T, std::string> || std::same_as<T, IntentId> || std::same_as<T, BatchId> ||
                       std::same_as<T, EntityRef> || Name<T> || AnyToken<T>) {
    return unnamed_type(Kind::text);
  } else if constexpr (AnyOptional<T>)
    return type_of<typename T::value_type>();
  else if constexpr (AnyMap<T>)
    return unnamed_type(Kind::map, type_of<typename T::mapped_type>);
  else if constexpr (AnyPair<T>)
    return unnamed_type(Kind::list, type_of<boost::json::value>);
  else if constexpr (Container<T>)
    return unnamed_type(Kind::list, type_of<typename T::value_type>);
  else {
    static_assert(Described<T>, "not a type that the API can tell");
    return []<template <class...> class List, class... Field>(List<Field...>) {
      return object_type(type_name<T>(),
                         {MemberType{Field::name, type_of<member_type<T, Field>>, is_optional<member_type<T, Field>>}...});
    }(members<T>{});
  }
}

}  // namespace tally::api
