// Serializes a record of the user log as one line, which holds a CRC-32C and the JSON. The extension contains the fields that
// were added after the first version of the format.
#include "node/storage/users/user_record.hpp"

#include <array>
#include <boost/json.hpp>
#include <cstdio>
#include <utility>

#include "messages/json_codec.hpp"
#include "persistence/crc32c.hpp"

namespace tally {
namespace {

constexpr std::size_t user_checksum_length = 9;  // with the space that follows it

std::string user_checksum(std::string_view text) {
  std::array<char, user_checksum_length + 1> digits{};
  std::snprintf(digits.data(), digits.size(), "%08x ", crc32c(std::as_bytes(std::span(text))));
  return digits.data();
}

// The stored format has fixed keys and events. The extension is therefore stored as text, in a field that the event does not use.
std::string& extension_carrier(UserRecord& record) {
  return record.event == AuditEvent::user_added || record.event == AuditEvent::role_changed ? record.target : record.of;
}

UserRecord with_packed_extension(UserRecord record) {
  if (record.event > AuditEvent::imported) record.extension.event = std::exchange(record.event, AuditEvent::imported);
  const boost::json::value extension = json_codec::write(record.extension);
  if (!extension.as_object().empty()) extension_carrier(record) = boost::json::serialize(extension);
  return record;
}

void unpack_extension(UserRecord& record) {
  std::string& carrier = extension_carrier(record);
  if (!carrier.starts_with('{')) return;
  json_codec::read(boost::json::parse(carrier), JsonPath(), record.extension);
  carrier.clear();
  record.event = record.extension.event.value_or(record.event);
  record.extension.event.reset();
}

}  // namespace

std::string user_record_line(const UserRecord& record) {
  const std::string text = boost::json::serialize(json_codec::write(with_packed_extension(record)));
  return user_checksum(text) + text;
}

UserRecord parse_user_record(std::string_view line) {
  const std::string_view text = line.substr(std::min(user_checksum_length, line.size()));
  if (!line.starts_with(user_checksum(text))) throw std::runtime_error("checksum mismatch");
  UserRecord record;
  json_codec::read(boost::json::parse(text), JsonPath(), record);
  unpack_extension(record);
  return record;
}

}  // namespace tally
