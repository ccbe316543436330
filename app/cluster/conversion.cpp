// Converts a running single node into the first node of a new cluster.
#include "app/cluster/conversion.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <mutex>

#include "actors/host/live/shifted_clock.hpp"
#include "app/cluster/certificates.hpp"
#include "node/cluster/access_list.hpp"
#include "node/cluster/account_directory.hpp"
#include "node/cluster/cluster_address.hpp"
#include "node/cluster/node_defaults.hpp"
#include "node/config/rehearsal_guard.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

ClusterSettings converted_settings(const DataDirectory& data, const boost::json::object& request) {
  if (clock_is_shifted()) throw Refused(shifted_clock_refusal("this node would belong to a cluster"));
  const std::filesystem::path file = profile_file(std::nullopt, data.path);  // in accounts/, if restored from a cluster
  const Profile profile = read_profile(file);
  if (profile.venue_reach.address.empty())
    throw Refused(
        "this account's simulated exchange is part of its node, so no other node could take over. A cluster needs an "
        "account with service.broker (`simulated` for paper trading) or venue.address. `tally init` creates one");
  if (std::filesystem::file_size(file) > AccountDirectory::profile_bytes_max)
    throw Refused(file.string() + " is too large for a cluster. Shorten the file");
  ClusterSettings settings;
  settings.cluster = "tallystick";
  settings.name = request.contains("name") ? text_at(request, "name") : default_node_name();
  if (request.contains("listen")) settings.listen = text_at(request, "listen");
  if (request.contains("announce")) use_announced_address(settings, settings.listen, text_at(request, "announce"));
  if (settings.listen.empty()) use_default_address(settings, default_node_address(default_node_host()));
  settings.founder = settings.converted = true;
  settings.given = std::vector{std::string(profile.account.account.text())};
  validate_node(settings.name, announced_address(settings));
  require_free_address(settings.listen);
  return settings;
}

}  // namespace

ControlServer::Operation cluster_conversion(const DataDirectory& data, std::function<void()> stop) {
  return [data, stop = std::move(stop), mutex = std::make_shared<std::mutex>()](const boost::json::object& request) {
    const std::lock_guard lock(*mutex);
    if (std::filesystem::exists(cluster_file(data))) return boost::json::object{};
    ClusterSettings settings = converted_settings(data, request);
    found_authority(settings, data);
    std::filesystem::remove(members_file(data));
    write_cluster_settings(data, settings);
    spdlog::info("restarting as node {} of a new cluster, at {}", settings.name, settings.listen);
    stop();
    return boost::json::object{};
  };
}

std::optional<Profile> finish_conversion(const DataDirectory& data, const ClusterSettings& settings) {
  const std::filesystem::path file = data.account_profile(Symbol(settings.given.value().at(0)));
  if (std::filesystem::exists(data.profile()) && !std::filesystem::exists(file)) {
    make_private_directory(data.accounts());
    std::filesystem::rename(data.profile(), file);
    sync_directory(data.accounts());
  }
  try {
    return read_profile(file);
  } catch (const ProfileError& error) {  // even with an invalid profile, the node must start and vote in elections
    spdlog::error("{}", error.what());
    return std::nullopt;
  }
}

}  // namespace tally
