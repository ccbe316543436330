// Collects each node's release and newest supported journal format (the JSON key "knows") for `tally cluster status`.
#include "node/cluster/node_versions.hpp"

#include <boost/json.hpp>
#include <map>

#include "actors/host/live/build_version.hpp"
#include "node/cluster/account_directory.hpp"
#include "node/cluster/address_book.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"

namespace tally {
namespace {

boost::json::object peer_version(boost::json::object version) {
  try {
    throw_if_failed(version);
  } catch (const BadRequest&) {  // the first release lacks this call, so assume its format
    version["knows"] = AccountDirectory::format_unsaid;
  } catch (const Failure&) {
    return {};
  }
  // Releases that report no version or commit are all numbered 0.1.0.
  version.emplace("version", "0.1.0");
  version.emplace("commit", "unknown");
  return version;
}

}  // namespace

boost::json::object own_version(std::uint16_t newest_supported_format) {
  return {{"knows", newest_supported_format}, {"version", build_version}, {"commit", build_commit}};
}

void add_node_versions(boost::json::object& status, std::uint16_t newest_supported_format, NodeCalls& calls) {
  std::map<std::string, boost::json::object> peers;
  for (const auto& [peer, response] : calls.ask_all({{"op", "format"}})) peers[id_text(peer)] = peer_version(response);
  for (boost::json::value& node : status.at("nodes").as_array()) {
    boost::json::object& row = node.as_object();
    boost::json::object version = row.at("self").as_bool() ? own_version(newest_supported_format) : peers[text_at(row, "id")];
    for (const char* key : {"version", "commit", "knows"}) row[key] = version[key];
  }
}

}  // namespace tally
