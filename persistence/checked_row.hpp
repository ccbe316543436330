// Cache values with a format number and a CRC-32C of the key and the body. Use no cached value without this check.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace tally {

std::string checked_value(std::string_view key, std::string_view body);
// Returns nullopt if the value is damaged, belongs to another key, or has an unknown format.
std::optional<std::string_view> checked_body(std::string_view key, std::string_view value);

}  // namespace tally
