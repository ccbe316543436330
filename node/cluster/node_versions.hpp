// The version, commit and newest format of each node, for `tally cluster status`.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>

namespace tally {

class NodeCalls;

// This node's response to the call `format`.
boost::json::object own_version(std::uint16_t newest_supported_format);

// Adds `version`, `commit` and `knows` (the newest format) to each node of a ClusterView::status(). They are null if the node
// does not respond.
void add_node_versions(boost::json::object& status, std::uint16_t newest_supported_format, NodeCalls& calls);

}  // namespace tally
