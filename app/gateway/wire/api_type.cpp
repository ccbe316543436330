// Constructors for the runtime schema of the API's JSON, from which the OpenAPI document and the TypeScript types are generated.
#include "app/gateway/wire/api_type.hpp"

namespace tally::api {

TypePtr unnamed_type(Type::Kind kind, TypePtr (*element)()) {
  return std::make_shared<const Type>(Type{.kind = kind, .element = element ? element() : nullptr});
}

TypePtr enumeration_type(std::string_view name, std::span<const std::string_view> enumerators) {
  return std::make_shared<const Type>(Type{Type::Kind::enumeration, std::string(name), {enumerators.begin(), enumerators.end()}});
}

TypePtr object_type(std::string_view name, std::initializer_list<MemberType> members) {
  Type type{Type::Kind::object, std::string(name)};
  for (const MemberType& member : members) type.members.push_back({std::string(member.name), member.type(), member.optional});
  return std::make_shared<const Type>(std::move(type));
}

}  // namespace tally::api
