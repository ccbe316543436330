// A YAML text as the root of what is read from it; every error is a ProfileError, one line with its place.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace YAML {
class Node;
}

namespace tally {

inline constexpr std::uintmax_t yaml_bytes_max = std::uintmax_t{8} << 20;

// The file's text. Throws ProfileError where it cannot be read or is larger.
std::string yaml_text_of(const std::filesystem::path& file);

// `name` stands in front of the line and column of what is no YAML.
YAML::Node yaml_root(const std::string& text, const std::string& name);

}  // namespace tally
