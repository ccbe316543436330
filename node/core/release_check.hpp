// The check that a node and one of its processes, such as the broker process or the console, are of the same release.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <string_view>

namespace tally {

struct NodeHealth;

// The JSON key under which a process states its build_version.
inline constexpr std::string_view release_key = "release";
inline constexpr std::string_view unstated_release = "0.5.0 or earlier";
std::string release_in(const boost::json::object& line);

// An error that names both releases and the remedy, or an empty string if they are the same.
std::string release_mismatch(std::string_view process, std::string_view release, std::string_view node_release);

// Adds the problem VERSION_MISMATCH if the releases differ, unless the other side has already added it. A running console is not
// cut off, because it may have to pass on a halt or an exit signal.
void report_version_mismatch(NodeHealth& health, std::string_view process, std::string_view release,
                             std::string_view node_release);

}  // namespace tally
