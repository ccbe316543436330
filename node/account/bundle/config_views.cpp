// Implements the config_read operation, which returns the version history, one file, or the listing of one version.
#include "node/account/bundle/config_views.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "messages/utf8.hpp"
#include "node/account/bundle/effective_settings.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"

namespace tally {

boost::json::object read_configuration(const Journal& journal, Symbol account, const BundleLog& log,
                                       const boost::json::object& request) {
  const BundleVersion& version = log.numbered(request.contains("version") ? number_at(request, "version") : 0);
  if (request.contains("history")) {
    ConfigHistory history;
    for (const auto& [record, at] : log.versions)
      history.rows.push_back({record.version, record.status, at, record.by, record.origin, record.node, record.reason,
                              record.transfer, record.approved_by, record.changes});
    std::ranges::reverse(history.rows);
    return config_response(history);
  }
  const BundleRecorded& record = version.record;
  const std::string name = request.contains("file") ? bundle_name(text_at(request, "file")) : bundled_profile;
  const auto file = std::ranges::find(record.files, name, &BundleFile::name);
  if (file == record.files.end() || file->hash.empty())
    throw NotFound("version " + std::to_string(record.version) + " does not contain " + name + ". See tally config show");
  const std::string content = *load_bundle(journal, account, log, {*file}).find(name)->content;
  if (request.contains("file")) return config_response(ConfigFileContent{*file, to_base64(content)});
  ConfigListing listing{record.version, record.by, version.at, as_utf8(content), record.files};
  if (request.contains("overrides") && &version == log.in_force()) {
    ShardReading reading(journal, account);
    listing.overrides =
        setting_changes(effective_settings(read_profile_text(content, name)), effective_settings(reading, account));
  }
  return config_response(listing);
}

}  // namespace tally
