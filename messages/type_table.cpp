// Builds, at compile time, the table that describes every message type and its fields as data, for the schema and reference
// pages.
#include "messages/type_table.hpp"

#include "messages/assert.hpp"
#include "messages/json_codec.hpp"

namespace tally::type_table {
namespace {

template <class T>
constexpr Type describe();

template <class T>
constexpr Type type = describe<T>();

template <class T>
constexpr auto field_types = []<template <class...> class List, class... Member>(List<Member...>) {
  return std::array<const Type*, sizeof...(Member)>{&type<shape::member_type<T, Member>>...};
}(shape::members<T>{});

template <class E>
constexpr auto enumerator_numbers = []<template <class...> class List, class... Enumerator>(List<Enumerator...>) {
  return std::array{static_cast<std::uint64_t>(Enumerator::value)...};
}(boost::describe::describe_enumerators<E>{});

template <class T>
boost::json::object defaults_of() {
  boost::json::object defaults;
  json_codec::write_members(T{}, defaults);
  return defaults;
}

template <class Tag, class Rep, int Scale>
constexpr Type describe_tagged(std::type_identity<Decimal<Tag, Rep, Scale>>) {
  return {Kind::decimal, shape::type_name<Tag>(), Scale};
}
template <class Tag>
constexpr Type describe_tagged(std::type_identity<Id<Tag>>) {
  return {Kind::id, shape::type_name<Tag>()};
}
template <class Tag, std::size_t Capacity>
constexpr Type describe_tagged(std::type_identity<Token<Tag, Capacity>>) {
  return {Kind::token, shape::type_name<Tag>(), Token<Tag, Capacity>::length_max};
}

template <class T>
constexpr Type describe_struct() {
  Type result{.kind = Kind::message,
              .name = shape::type_name<T>(),
              .names = shape::field_names<T>,
              .fields = field_types<T>,
              .required = shape::required_members<T>()};
  if constexpr (!requires { T::about; }) {
    result.kind = Kind::structure;
    result.defaults = defaults_of<T>;
    result.schema_name = result.name;
    if constexpr (requires { T::schema_name; }) result.schema_name = T::schema_name;
  }
  return result;
}

template <class T>
constexpr Type describe() {
  using namespace shape;
  if constexpr (std::same_as<T, bool>)
    return {Kind::boolean};
  else if constexpr (std::same_as<T, std::string>)
    return {Kind::text};
  else if constexpr (std::same_as<T, IntentId>)
    return {Kind::intent_id, type_name<T>()};
  else if constexpr (std::same_as<T, BatchId>)
    return {Kind::batch_id, type_name<T>()};
  else if constexpr (std::same_as<T, EntityRef>)
    return {Kind::entity_ref, type_name<T>()};
  else if constexpr (std::same_as<T, Time>)
    return {Kind::time, type_name<T>()};
  else if constexpr (std::same_as<T, Direction>)
    return {Kind::direction};
  else if constexpr (std::same_as<T, Symbol>)
    return {Kind::symbol, type_name<T>()};
  else if constexpr (AnyDecimal<T> || Name<T> || AnyToken<T>)
    return describe_tagged(std::type_identity<T>{});
  else if constexpr (Number<T>)
    return {.kind = std::is_signed_v<T> ? Kind::signed_integer : Kind::unsigned_integer, .size = 8 * sizeof(T)};
  else if constexpr (Enumeration<T>)
    return {.kind = Kind::enumeration, .name = type_name<T>(), .names = enumerator_names<T>, .numbers = enumerator_numbers<T>};
  else if constexpr (AnyIndirect<T>)
    return type<typename T::value_type>;
  else if constexpr (AnyOptional<T> || Sequence<T>)
    return {.kind = Sequence<T> ? Kind::list : Kind::optional, .element = &type<typename T::value_type>};
  else
    return describe_struct<T>();
}

constexpr auto messages = []<class... M>(boost::mp11::mp_list<M...>) { return std::array{&type<M>...}; }(shape::Types{});

}  // namespace

const Type& type_of(const CatalogRow& row) {
  TALLY_ASSERT(row.alternative != alternative_of<Opaque>);
  return *messages[row.alternative - 1];
}

std::span<const Type* const> message_types() { return messages; }

}  // namespace tally::type_table
