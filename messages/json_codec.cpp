// The non-template parts of the JSON codec for messages: reading enum choices and an object's fields, with errors that name the
// path.
#include "messages/json_codec.hpp"

namespace tally::json_codec {

void add_field(std::string_view name, json::value&& value, json::object& out) { out.emplace(name, std::move(value)); }

std::size_t read_choice(const json::value& value, const JsonPath& path, std::span<const std::string_view> names) {
  const auto found = std::ranges::find(names, read_string(value, path));
  if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
  std::string choices;
  for (const std::string_view name : names) choices.append(choices.empty() ? "" : ", ").append(name);
  path.refuse("must be one of " + choices);
}

// Throws for any key that is neither in `names` nor among the extra keys `also`.
void refuse_unknown_fields(const json::object& object, const JsonPath& path, std::span<const std::string_view> names,
                           std::initializer_list<std::string_view> also) {
  for (const auto& entry : object) {
    const std::string_view key = entry.key();
    if (std::ranges::find(also, key) == also.end() && std::ranges::find(names, key) == names.end())
      (path / key).refuse("unknown field");
  }
}

FieldReader::FieldReader(const json::value& value, const JsonPath& path, std::span<const std::string_view> names,
                         std::size_t required, std::initializer_list<std::string_view> also)
    : object_(value.if_object()), field_path_{&path, {}, 0}, names_(names), required_(required) {
  if (!object_) path.refuse("must be an object");
  refuse_unknown_fields(*object_, path, names, also);
}

const json::value* FieldReader::next(bool optional) {
  const bool required = position_ < required_ && !optional;
  field_path_.field = names_[position_++];
  const json::value* value = object_->if_contains(field_path_.field);
  if (!value && required) field_path_.refuse("missing");
  return value;
}

}  // namespace tally::json_codec
