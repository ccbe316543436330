// A worker that keeps a node connected while IP addresses change. It listens once its address exists, announces the current
// address in the address book, and looks up unreachable members by host name.
#include "node/cluster/address_watch.hpp"

#include <netdb.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <thread>

#include "messages/codes.hpp"
#include "node/cluster/cluster_address.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/cluster/node_defaults.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds address_retry_interval{5};
constexpr std::string_view debian_own_host = "127.0.1.1";

// A name server that does not respond blocks a lookup for half a minute. The lookup therefore continues in the background, and
// a later call collects its result.
std::optional<std::string> looked_up_host(const std::string& name) {
  static std::mutex mutex;
  static auto* const lookups = new std::map<std::string, gaicb>;  // never destroyed, because a running lookup cannot be cancelled
  const std::lock_guard lock(mutex);
  const auto [entry, is_new] = lookups->try_emplace(name);
  gaicb* lookup = &entry->second;
  if (is_new) {
    lookup->ar_name = entry->first.c_str();
    if (getaddrinfo_a(GAI_NOWAIT, &lookup, 1, nullptr) == 0) std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  if (gai_error(lookup) == EAI_INPROGRESS) return std::nullopt;
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> results(lookup->ar_result, freeaddrinfo);
  lookups->erase(entry);
  std::array<char, NI_MAXHOST> host{};
  for (const int family : {AF_INET, AF_INET6})
    for (const addrinfo* at = results.get(); at; at = at->ai_next)
      if (at->ai_family == family &&
          getnameinfo(at->ai_addr, at->ai_addrlen, host.data(), host.size(), nullptr, 0, NI_NUMERICHOST) == 0)
        return host.data();
  return std::nullopt;
}

HealthProblem no_network_problem() { return problem_of(Code::NO_NETWORK, "It has no network, and waits for one."); }

}  // namespace

AddressWatch::AddressWatch(const ClusterSettings& settings, AddressBook& book, cluster::CafTransport& transport,
                           const NodeCalls& calls)
    : listen_(address_of(settings.listen)),
      on_all_interfaces_(listens_on_every_interface(settings)),
      book_(book),
      transport_(transport),
      calls_(calls) {}

void AddressWatch::start() {
  try {
    const bool on_loopback = !on_all_interfaces_ && !cluster::is_name(listen_) && cluster::is_loopback(listen_);
    if (on_loopback || !book_.certified()) return transport_.listen_on(listen_);
    hosts_ = network_hosts();
    listen();
  } catch (const cluster::SocketError& error) {
    throw cluster::TransportError(error.what());
  }
  worker_.start({.name = "addresses",
                 .step = [this] { check_addresses(); },
                 .interval = std::chrono::seconds(1),
                 .restart = [this] { next_check_ = {}; },
                 .silence_limit = std::chrono::minutes(2),  // name servers can be slow to time out
                 .consequence = "other nodes may not find this node"});
}

void AddressWatch::check_addresses() {
  const auto now = std::chrono::steady_clock::now();
  const auto hosts = std::exchange(hosts_, network_hosts());
  const auto reachable = std::exchange(reachable_, calls_.reachable());
  if (hosts == hosts_ && reachable == reachable_ && now < next_check_) return;
  const std::vector<HealthProblem> found = listen();
  if (!found.empty() && problems().empty()) spdlog::warn("{} {}", found.front().text, found.front().remedy);
  problems_.set(found);
  if (book_.follows_machine())
    if (const std::string host = host_for_peers(address_of(book_.own().address).host); !host.empty())
      book_.announce(host + ':' + std::to_string(listen_.port));
  look_up_lost_members();
  const bool complete = found.empty() && std::ranges::all_of(book_.members(), [&](const ClusterMember& member) {
                          return member.gone || member.id == book_.self() || reachable_.contains(member.id);
                        });
  next_check_ = complete ? std::chrono::steady_clock::time_point::max() : now + address_retry_interval;
}

std::vector<HealthProblem> AddressWatch::listen() {
  std::string cause;
  try {
    listen_once(on_all_interfaces_ ? cluster::Address{wildcard_host_like(listen_.host), listen_.port} : listen_);
    // Debian maps a machine's own name to loopback, whereas the other machines resolve it to its address on their network.
    const bool own_name = !on_all_interfaces_ && address_of(cluster::numeric_text(listen_)).host == debian_own_host;
    if (const std::string host = own_name ? host_for_peers("") : ""; !host.empty()) listen_once({host, listen_.port});
    if (!(on_all_interfaces_ || own_name) || !hosts_.empty() || !reachable_.empty()) return {};
  } catch (const cluster::UnknownName& error) {
    cause = error.what();
  } catch (const cluster::NotLocalAddress&) {
    cause = "the machine does not have this address";
  }
  if (hosts_.empty()) return {no_network_problem()};
  return {problem_of(Code::ADDRESS_MISSING, "Other nodes cannot connect to it at " + text_of(listen_) + ": " + cause + '.', "",
                     "Restore that address. Or stop that tallyd, run `tally cluster set-address " + book_.name() +
                         " auto` there to listen on every interface, and start it again.")};
}

// A listening socket survives the loss of its address, and works again if the address returns.
void AddressWatch::listen_once(const cluster::Address& address) {
  const std::string host = local_host_of(cluster::listening({address.host, 0}, false));
  if (listening_.contains(host)) return;
  transport_.listen_on({host, address.port});
  listening_.insert(host);
}

// Returns the local address to announce, or "" without a network. With several networks, the route to a connected peer decides.
std::string AddressWatch::host_for_peers(const std::string& current) {
  const bool ipv6 = wildcard_host_like(listen_.host) == "::";
  for (const bool connected : {true, false}) {
    if (!connected && hosts_.contains(current)) return current;
    std::set<std::string> routes;
    for (const ClusterMember& member : book_.members()) {
      if (member.gone || member.id == book_.self() || reachable_.contains(member.id) != connected || worker_.stopping()) continue;
      const std::string host = local_host_towards(address_of(member.address));
      if (!host.empty() && (ipv6 || wildcard_host_like(host) != "::")) routes.insert(host);
    }
    if (!routes.empty()) return routes.contains(current) ? current : *routes.begin();
  }
  const std::string host = default_node_host();
  return hosts_.contains(host) ? host : "";
}

// Dials unreachable members alternately by host name and at their known address, because either may be out of date. The address
// book changes only after the member has authenticated and announced its address.
void AddressWatch::look_up_lost_members() {
  dial_by_name_ = !dial_by_name_;
  for (const ClusterMember& member : book_.members()) {
    if (member.gone || member.id == book_.self() || member.host_name.empty() || calls_.reaches(member.id)) continue;
    std::optional<cluster::Address> found;
    for (const char* domain : {"", ".local"}) {
      if (found || !dial_by_name_ || worker_.stopping() || member.host_name == machine_host_name()) break;
      if (const auto host = looked_up_host(member.host_name + domain)) found = {*host, address_of(member.address).port};
    }
    book_.dial(member.id, found);
  }
}

}  // namespace tally
