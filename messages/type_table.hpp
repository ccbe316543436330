// The types of all messages and their fields as data, for code that only describes them, such as the schema and the reference
// page. A loop over this table compiles once, whereas a template compiles for every message. All entries are static.
#pragma once

#include <boost/json/object.hpp>
#include <span>
#include <string_view>

#include "messages/catalog.hpp"

namespace tally::type_table {

enum class Kind {
  boolean,
  text,
  intent_id,
  batch_id,
  entity_ref,
  time,
  direction,
  symbol,
  id,
  token,
  decimal,
  signed_integer,
  unsigned_integer,
  enumeration,
  optional,
  list,
  structure,
  message
};

struct Type {
  Kind kind;
  std::string_view name{};                    // an id, a token or a decimal has the name of its tag, such as "PriceTag"
  std::size_t size = 0;                       // an integer's bits, a decimal's scale or a token's maximum length
  const Type* element = nullptr;              // element type of an optional or a list
  std::span<const std::string_view> names{};  // field or enumerator names
  std::span<const std::uint64_t> numbers{};   // enumerator values
  std::span<const Type* const> fields{};
  std::size_t required = 0;                     // the number of leading fields without a default
  std::string_view schema_name{};               // structures only
  boost::json::object (*defaults)() = nullptr;  // structures only

  bool is_required(std::size_t field) const { return field < required && fields[field]->kind != Kind::optional; }
};

// `row` must be a known message type, not Opaque.
const Type& type_of(const CatalogRow& row);

// All message types except Opaque, in the order of the Message variant.
std::span<const Type* const> message_types();

}  // namespace tally::type_table
