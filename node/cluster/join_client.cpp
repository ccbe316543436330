#include "node/cluster/join_client.hpp"

#include <boost/json.hpp>

#include "actors/host/cluster/tls_connection.hpp"
#include "node/cluster/certificates/authority.hpp"
#include "node/cluster/access_list.hpp"
#include "node/cluster/cluster_address.hpp"
#include "node/cluster/node_defaults.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/replication/identity.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr std::chrono::seconds join_connect_timeout{3};
constexpr std::chrono::seconds join_response_timeout{30};
constexpr std::size_t join_response_bytes_max = 32 << 20;

json::object exchange_with(const InvitationToken::Contact& contact, const fs::path& identity, const std::string& secret,
                           const JoinOptions& options) {
  using cluster::TlsConnection;
  const cluster::Socket socket = cluster::connected(address_of(contact.address), join_connect_timeout, false);
  TlsConnection tls(socket.fd(), TlsConnection::Side::joiner, identity);
  tls.handshake(
      [&](const std::string& chain, bool) {
        if (cluster::facts_of(chain).key != contact.key) throw Failure("it is not the node that the invitation names");
        return cluster::PeerAccess::granted;
      },
      std::chrono::steady_clock::now() + join_connect_timeout);
  const std::string listen = options.listen.empty() ? default_node_address(local_host_of(socket)) : options.listen;
  const json::object request{{"secret", secret},
                             {"name", options.name.empty() ? default_node_name() : options.name},
                             {"rename", options.name.empty()},
                             {"address", options.announce.empty() ? listen : options.announce},
                             {"witness", options.witness}};
  const auto deadline = std::chrono::steady_clock::now() + join_response_timeout;
  tls.write_line(json::serialize(request), deadline);
  json::object response = json::parse(tls.read_line(join_response_bytes_max, deadline)).as_object();
  throw_if_failed(response);
  return response;
}

json::object redeem_invitation(const InvitationToken& token, const fs::path& identity, const JoinOptions& options) {
  std::string failures;
  for (const InvitationToken::Contact& contact : token.contacts) {
    const auto note = [&](const std::exception& error) {
      failures.append("\n  ").append(contact.address).append(": ").append(error.what());
    };
    try {
      return exchange_with(contact, identity, token.secret, options);
    } catch (const cluster::SocketError& error) {
      note(error);
    } catch (const TryAgain& error) {
      note(error);
    } catch (const OutcomeUnknown& error) {
      note(error);
    }
  }
  throw Unreachable(
      "cannot join through any node of the invitation. Check that a majority of the nodes is running, that no "
      "firewall is in between, and that this machine's clock is right. Then run this command again." +
      failures);
}

JoinedCluster joined_cluster(const ClusterSettings& settings, const json::object& response) {
  JoinedCluster joined{settings, response.at("brokers").as_array()};
  if (const json::value* texts = response.if_contains("notifiers"))
    joined.notifiers = json::value_to<std::vector<std::string>>(*texts);
  return joined;
}

// The secret is not sent, so the directory of another cluster's node cannot use up the invitation.
JoinedCluster repeat_join(const DataDirectory& data, const ClusterSettings& settings, InvitationToken token) {
  const std::string already_member_error =
      data.path.string() + " is already part of a cluster. Join with an empty data directory";
  if (settings.certificates.empty()) throw Refused(already_member_error);
  const MemberList list = AccessList(data, settings).list();
  std::erase_if(token.contacts,
                [&](const auto& contact) { return std::ranges::count(list.members, contact.key, &ListedMember::key) == 0; });
  if (token.contacts.empty()) throw Refused(already_member_error);
  token.secret.clear();
  const fs::path identity = node_certificates(data, settings) / cluster::node_file;
  return joined_cluster(settings, redeem_invitation(token, identity, {settings.name, announced_address(settings)}));
}

}  // namespace

JoinedCluster join_by_invitation(const DataDirectory& data, const InvitationToken& token, const JoinOptions& options) {
  if (const auto settings = read_cluster_settings(data)) return repeat_join(data, *settings, token);
  if (fs::exists(data.journal() / "JOURNAL"))
    throw Refused(data.path.string() + " already contains a journal. Join with an empty data directory");
  if (!options.listen.empty()) require_free_address(options.listen);

  // The id and the key outlast a failed attempt, because the cluster may have listed them.
  make_directory(data);
  const DataDirectory staged{data.path / "joining"};
  const consensus::NodeId self = replication::node_identity(staged.journal());
  const fs::path identity = staged.path / cluster::node_file;
  if (!fs::exists(identity) || cluster::facts_of(read_file(identity)).cluster != token.cluster)
    create_self_signed(token.cluster, self, staged.path, valid_for(generated_certificate_days));
  const json::object response = redeem_invitation(token, identity, options);

  ClusterSettings settings;
  settings.cluster = token.cluster;
  settings.certificates = fs::absolute(data.certificates());
  settings.book = book_of(text_at(response, "book"));
  const ClusterMember* own = settings.find(self);
  if (!own) throw Failure("the cluster has not listed this node yet. Run this command again");
  settings.name = own->name;
  settings.listen = own->address;
  if (options.listen.empty()) use_default_address(settings, own->address);
  if (!options.announce.empty()) use_announced_address(settings, options.listen, options.announce);
  create_durable_directories(data.certificates());
  create_durable_directories(data.journal());
  write_file_atomically(data.journal() / "NODE", read_file(staged.journal() / "NODE"));
  write_private_file_atomically(data.certificates() / cluster::node_file, read_file(identity));
  write_file_atomically(data.certificates() / cluster::authority_file, text_at(response, "authority"));
  write_private_file_atomically(members_file(data), text_at(response, "members"));
  write_cluster_settings(data, settings);
  fs::remove_all(staged.path);
  return joined_cluster(settings, response);
}

}  // namespace tally
