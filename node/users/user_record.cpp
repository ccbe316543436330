#include "node/users/user_record.hpp"

#include <array>
#include <boost/json.hpp>
#include <cstdio>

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

}  // namespace

std::string user_record_line(const UserRecord& record) {
  const std::string text = boost::json::serialize(json_codec::write(record));
  return user_checksum(text) + text;
}

UserRecord parse_user_record(std::string_view line) {
  const std::string_view text = line.substr(std::min(user_checksum_length, line.size()));
  if (!line.starts_with(user_checksum(text))) throw std::runtime_error("checksum mismatch");
  UserRecord record;
  json_codec::read(boost::json::parse(text), JsonPath(), record);
  return record;
}

}  // namespace tally
