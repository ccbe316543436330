#include "app/commands/cluster/cluster_member_commands.hpp"

#include <boost/json.hpp>
#include <iostream>
#include <thread>

#include "app/broker/adapters.hpp"
#include "app/cluster/certificates.hpp"
#include "app/commands/market_data/bar_options.hpp"
#include "app/commands/cluster/certificate_errors.hpp"
#include "app/commands/cluster/cluster_commands.hpp"
#include "app/setup/broker_access.hpp"
#include "app/setup/prompt.hpp"
#include "node/config/profile.hpp"
#include "node/account/access/node_access.hpp"
#include "node/broker/key_file.hpp"
#include "node/core/request_fields.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::chrono::seconds conversion_timeout{60};

struct InviteArguments {
  std::string expires = "1h";
  std::string name{};
  std::string listen{};
  std::string announce{};
};

bool hosts_as_cluster_node(const DataDirectory& data) {
  try {
    auto node = ControlClient::connect(data.socket());
    if (!node) return false;
    const json::object status = node->ask({{"op", "cluster_status"}});
    return std::ranges::any_of(status.at("groups").as_array(),
                               [](const json::value& group) { return group.at("hosted").as_bool(); });
  } catch (const Failure&) {  // the single node is still stopping
    return false;
  }
}

void convert_running_node(const DataDirectory& data, const InviteArguments& arguments) {
  json::object request{{"op", "cluster_create"}};
  if (!arguments.name.empty()) request["name"] = arguments.name;
  if (!arguments.listen.empty()) request["listen"] = arguments.listen;
  if (!arguments.announce.empty()) request["announce"] = arguments.announce;
  try {
    running_node(data, "start one with tallyd --data " + data.path.string()).ask(request);
  } catch (const Unreachable&) {  // the node may stop before it sends its response
    if (!read_cluster_settings(data)) throw;
  }
  const auto deadline = std::chrono::steady_clock::now() + conversion_timeout;
  while (!hosts_as_cluster_node(data)) {
    if (std::chrono::steady_clock::now() > deadline)
      throw CommandFailed(exit_failed,
                          "the account has not started again. See " + data.log().string() + ", then repeat this command.");
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

void invite_node(const CommandLine& line, const InviteArguments& arguments) {
  const std::int64_t seconds = length_option(arguments.expires, "--expires") / ns_per_s;
  const DataDirectory data = data_directory(line.where);
  const bool single = !read_cluster_settings(data);
  if (single) convert_running_node(data, arguments);
  const ClusterSettings settings = read_cluster_settings(data).value();
  if ((!arguments.name.empty() && arguments.name != settings.name) ||
      (!arguments.listen.empty() && arguments.listen != settings.listen) ||
      (!arguments.announce.empty() && arguments.announce != settings.announce))
    throw CommandFailed(exit_usage, "this node is already '" + settings.name + "' at " + settings.listen +
                                        ". Pass the new node's --name and --listen to `tally cluster join`.");
  json::object invitation = running_cluster_node(line).ask({{"op", "cluster_invite"}, {"seconds", seconds}});
  invitation.erase("ok");
  if (line.json) return print_json(invitation);
  if (single)
    std::cout << "This node is now '" << settings.name << "' at " << settings.listen << ", the first node of a cluster.\n"
              << "Add two more. A cluster of two nodes stops trading if either one is down.\n\n";
  std::cout << "Run these commands on the new machine:\n\n  tally cluster join " << text_at(invitation, "token")
            << "\n  tallyd\n\n"
            << "The token admits one node until " << text_at(invitation, "expires_at")
            << ". Keep it secret, because every node has full control of the accounts.\n";
}

void admit_node(const CommandLine& line, const std::filesystem::path& certificates) {
  json::object admitted =
      running_cluster_node(line).ask({{"op", "cluster_admit"}, {"certificate", public_certificate(certificates)}});
  admitted.erase("ok");
  if (line.json) return print_json(admitted);
  std::cout << "Node " << text_at(admitted, "id") << " is admitted. Start it before " << text_at(admitted, "expires_at") << ".\n";
}

// A failed broker check only warns, because a lost node must be replaceable while the broker is down.
void warn_of_failed_checks(const BrokerConfig& config, const DataDirectory& data) {
  if (broker_kind(config.broker).repair) return;  // a FIX logon would disturb the leader's session
  std::string failed;
  try {
    for (const BrokerCheck& check : make_adapter(config, data.path)->check())
      if (check.verdict == BrokerCheck::Verdict::missing)
        failed.append("\n  ").append(check.what).append(": ").append(check.text);
  } catch (const std::runtime_error& error) {
    failed.append("\n  ").append(error.what());
  }
  if (failed.empty()) return;
  std::cerr << "tally: warning: this node has joined, but FAILED the broker's checks:" << failed
            << "\nIf the keys are wrong, run the same command again with --keys FILE.\n";
}

void prepare_joined_broker(const DataDirectory& data, const json::object& broker,
                           const std::optional<std::filesystem::path>& keys) {
  try {
    const Profile profile = read_profile_text(text_at(broker, "profile"), "the inviting node's profile");
    const auto config = [&] {
      return read_broker_config_text(text_at(broker, "text"), std::filesystem::absolute(data.path) / "broker.yaml", profile);
    };
    prepare_broker_access(config(), keys);
    warn_of_failed_checks(config(), data);
  } catch (const std::runtime_error& error) {
    const std::string problem = "this node has joined, but cannot lead account '" + text_at(broker, "account") +
                                "' yet: " + error.what() +
                                "\nRun the same command again to finish. The token stays valid for this node.";
    if (keys || can_prompt()) throw CommandFailed(exit_code_of(error), problem);
    std::cerr << "tally: " << problem << '\n';  // a script may supply the keys in another way
  }
}

}  // namespace

JoinedCluster join_with_token(const DataDirectory& data, std::string token, const JoinOptions& options,
                              const std::optional<std::filesystem::path>& keys) {
  if (token == "-") std::getline(std::cin, token);
  const InvitationToken invitation = parse_invitation(std::move(token));
  if (keys && options.witness) throw CommandFailed(exit_usage, "a witness never connects to the broker. Omit --keys.");
  require_directory_owner(data.path);
  if (keys) read_key_file(*keys);
  JoinedCluster joined;
  with_certificates([&] { joined = join_by_invitation(data, invitation, options); });
  if (options.witness) return joined;
  const bool several = joined.brokers.size() > 1;
  if (keys && several)
    throw CommandFailed(exit_usage,
                        "this node has joined, but --keys cannot serve several accounts. Run the same command "
                        "without it, and enter the keys of each account.");
  if (keys && joined.brokers.empty()) std::cerr << "tally: --keys is ignored, because no account has a service.broker file.\n";
  for (const json::value& broker : joined.brokers) {
    if (several) std::cerr << "Account " << text_at(broker.as_object(), "account") << '\n';
    prepare_joined_broker(data, broker.as_object(), keys);
  }
  return joined;
}

void add_cluster_member_commands(Command cluster_group, CommandLine& line) {
  Command invite = add_command(cluster_group, "invite",
                               "Print a token with which one new node can join. A running single node first becomes a cluster, "
                               "which restarts its account.",
                               line);
  invite.example("tally cluster invite").example("tally cluster invite --name a --listen 10.0.0.7:7471");
  const auto arguments = std::make_shared<InviteArguments>();
  invite.add_option("--expires", arguments->expires, "How long the token is valid, at most 24h").shows_default();
  invite.add_option("--name", arguments->name, "Name of this node, if it is still a single node (default: the host name)");
  invite.add_option("--listen", arguments->listen,
                    "HOST:PORT on which this node listens, if it is still a single node (default: port 7471 of every interface)");
  invite.add_option("--announce", arguments->announce, announce_option_help);
  invite.callback([&line, arguments] { invite_node(line, *arguments); });

  Command admit = add_command(cluster_group, "admit",
                              "Admit a certificate from `tally certs issue`. This is needed if the cluster requires invitations, "
                              "or if a member has lost its key.",
                              line);
  admit.example("tally cluster admit certs-d --data a");
  const auto certificates = std::make_shared<std::filesystem::path>();
  admit.add_option("CERTIFICATE", *certificates, "The node's certificate directory, or its certificate file").required();
  admit.callback([&line, certificates] { admit_node(line, *certificates); });

  add_command(cluster_group, "require-invitations",
              "Stop admitting nodes by the authority's certificate alone. Members are not affected. This cannot be undone.", line)
      .example("tally cluster require-invitations --data a")
      .callback([&line] {
        running_cluster_node(line).ask({{"op", "cluster_require_invitations"}});
        if (line.json) return print_json(json::object{{"authority_joins", false}});
        std::cout << "A new node now needs `tally cluster invite` or `tally cluster admit`.\n";
      });
}

}  // namespace tally
