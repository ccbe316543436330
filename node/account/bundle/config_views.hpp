// The responses of `tally config`, which the API shares.
#pragma once

#include <boost/json/object.hpp>

#include "messages/json_codec.hpp"
#include "node/account/bundle/bundle_log.hpp"

namespace tally {

struct ConfigVersion {
  std::uint64_t version = 0;
  BundleStatus status = BundleStatus::applied;
  Time at{};
  OperatorId by{};
  BundleOrigin origin = BundleOrigin::file;
  std::string node{};
  std::string reason{};
  std::uint64_t transfer = 0;  // the number of the approval request, if one was needed
  OperatorId approved_by{};
  std::vector<BundleChange> changes{};
};
BOOST_DESCRIBE_STRUCT(ConfigVersion, (), (version, status, at, by, origin, node, reason, transfer, approved_by, changes))

struct ConfigHistory {
  std::vector<ConfigVersion> rows{};  // the newest first
};
BOOST_DESCRIBE_STRUCT(ConfigHistory, (), (rows))

struct ConfigListing {
  std::uint64_t version = 0;
  OperatorId by{};
  Time at{};
  std::string profile{};
  std::vector<BundleFile> files{};
  std::vector<BundleChange> overrides{};  // settings whose effective value differs from the profile's
};
BOOST_DESCRIBE_STRUCT(ConfigListing, (), (version, by, at, profile, files, overrides))

struct ConfigFileContent {
  BundleFile file{};
  std::string base64{};
};
BOOST_DESCRIBE_STRUCT(ConfigFileContent, (), (file, base64))

// `valid` is the outcome of a successful dry run.
enum class ConfigOutcome : std::uint8_t { unchanged, valid, applied, requested };
BOOST_DESCRIBE_ENUM(ConfigOutcome, unchanged, valid, applied, requested)

struct ConfigResult {
  ConfigOutcome outcome = ConfigOutcome::unchanged;
  std::uint64_t version = 0;  // the new one if it was recorded, and otherwise the one in force
  std::vector<BundleChange> changes{};
  bool reloads = false;  // the account reconnects to its venue and reconciles
  bool needs_approval = false;
  std::uint64_t transfer = 0;
  std::vector<std::string> notes{};
  std::vector<BundleChange> effective{};  // changes to the settings that commands can also change
};
BOOST_DESCRIBE_STRUCT(ConfigResult, (), (outcome, version, changes, reloads, needs_approval, transfer, notes, effective))

// Implements the operation config_read. It returns a ConfigHistory if the request has `history`, a ConfigFileContent if it has
// `file`, and otherwise a ConfigListing. `version` defaults to the active version. A listing includes overrides only if the
// request has `overrides`. Throws NotFound.
boost::json::object read_configuration(const Journal& journal, Symbol account, const BundleLog& log,
                                       const boost::json::object& request);

template <class View>
boost::json::object config_response(const View& view) {
  return {{"result", json_codec::write(view)}};
}

template <class View>
View config_view(const boost::json::object& response) {
  View view;
  json_codec::read(response.at("result"), JsonPath(), view);
  return view;
}

}  // namespace tally
