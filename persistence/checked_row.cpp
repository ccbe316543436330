// Checksummed cache values: a format byte, a CRC-32C of the key and the body, and then the body.
#include "persistence/checked_row.hpp"

#include "persistence/crc32c.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

constexpr std::uint8_t checked_row_format = 1;

std::uint32_t row_checksum(std::string_view key, std::string_view body) {
  return crc32c(wire::bytes_of(body), crc32c(wire::bytes_of(key)));
}

}  // namespace

std::string checked_value(std::string_view key, std::string_view body) {
  std::string value(1, static_cast<char>(checked_row_format));
  wire::append_be(value, row_checksum(key, body));
  return value.append(body);
}

std::optional<std::string_view> checked_body(std::string_view key, std::string_view value) {
  wire::Reader row(value);
  const auto format = row.be<std::uint8_t>();
  const auto sum = row.be<std::uint32_t>();
  const std::string_view body = row.rest();
  if (!row.ok() || format != checked_row_format || sum != row_checksum(key, body)) return std::nullopt;
  return body;
}

}  // namespace tally
