// Opens an account's archive of bars for reading. There is none unless tallyd runs the account's broker process.
#include "node/views/archived_bars.hpp"

#include "node/account/access/node_access.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/read_service_settings.hpp"
#include "node/core/shard_names.hpp"
#include "node/venue/bar_archive.hpp"

namespace tally {

std::unique_ptr<BarTape> open_bar_archive(const Where& where, Symbol account) {
  const DataDirectory data = data_directory(where);
  const ServiceDirectory directory(data, account);
  if (!std::filesystem::exists(directory.path)) return nullptr;
  const Profile profile = profile_in_force(data, account);
  if (!profile.service.runs_broker()) return nullptr;
  return std::make_unique<BarArchive>(directory.path, venue_shard_of(profile.venue.venue));
}

}  // namespace tally
