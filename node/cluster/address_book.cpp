// The cluster's nodes and their addresses, gossiped between peers. Each node has one row, and its newest version wins. `gone`
// marks a removed node, `duty` is its Raft role, and `spreads` means that it takes part in leadership rebalancing.
#include "node/cluster/address_book.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "node/cluster/cluster_address.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/cluster/node_defaults.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;

constexpr auto address_book_send_timeout = 1s;

// A founding node that has lost its journal must not create the logs again. It rejoins and gets them from the other nodes.
ClusterSettings settings_for_node_id(ClusterSettings settings, consensus::NodeId self) {
  if (!settings.find(self) && settings.knows_others()) settings.founder = false;
  return settings;
}

}  // namespace

AddressBook::AddressBook(ClusterSettings settings, DataDirectory data, consensus::NodeId self, cluster::CafTransport& transport)
    : data_(std::move(data)),
      self_(self),
      transport_(transport),
      settings_(settings_for_node_id(std::move(settings), self)),
      follows_machine_(settings_.announce.empty() && listens_on_every_interface(settings_)),
      announced_(announced_address(settings_)) {}

void AddressBook::register_self() {
  std::lock_guard lock(mutex_);
  ClusterMember me{self_, settings_.name, settings_.listen, consensus::Duty::voter};
  if (const ClusterMember* stored = settings_.find(self_))
    me.duty = stored->duty, me.version = stored->version, me.spreads = stored->spreads;
  publish_own(me);
  write_cluster_settings(data_, settings_);
}

void AddressBook::publish_own(ClusterMember own) {
  own.address = announced_;
  own.host_name = follows_machine_ ? machine_host_name() : "";
  ++own.version;
  settings_.merge({own});
  changed_ = true;
}

void AddressBook::announce(const std::string& address) {
  std::lock_guard lock(mutex_);
  if (std::exchange(announced_, address) == address) return;
  spdlog::info("this node's address is now {}", address);
  if (settings_.any_interface) settings_.listen = address;
  publish_own(*settings_.find(self_));
  write_cluster_settings(data_, settings_);
}

std::vector<ClusterMember> AddressBook::members() const {
  std::lock_guard lock(mutex_);
  return settings_.book;
}

ClusterMember AddressBook::own() const {
  std::lock_guard lock(mutex_);
  return *settings_.find(self_);
}

const ClusterMember& AddressBook::find(const std::string& name_or_id) const {
  const ClusterMember* member = settings_.find(name_or_id);
  if (!member) throw NotFound("unknown node '" + name_or_id + "'. List the nodes with tally cluster status");
  return *member;
}

ClusterMember AddressBook::named(const std::string& name_or_id) const {
  std::lock_guard lock(mutex_);
  return find(name_or_id);
}

std::string AddressBook::name_of(consensus::NodeId node) const {
  std::lock_guard lock(mutex_);
  const ClusterMember* member = settings_.find(node);
  return member ? member->name : id_text(node);
}

void AddressBook::dial(consensus::NodeId node, const std::optional<cluster::Address>& address) {
  std::lock_guard lock(mutex_);
  if (const ClusterMember* member = settings_.find(node); member && !member->gone)
    transport_.add_peer(node, address.value_or(address_of(settings_.reached_at(*member))));
}

bool AddressBook::has_left(consensus::NodeId node) const {
  std::lock_guard lock(mutex_);
  const ClusterMember* member = settings_.find(node);
  return member && member->gone;
}

void AddressBook::change(const std::string& name_or_id, const std::function<void(ClusterMember&)>& change) {
  std::lock_guard lock(mutex_);
  this->change(std::vector{find(name_or_id)}, change);
}

void AddressBook::change_all(const std::function<void(ClusterMember&)>& change) {
  std::lock_guard lock(mutex_);
  this->change(settings_.book, change);
}

void AddressBook::change(std::vector<ClusterMember> rows, const std::function<void(ClusterMember&)>& change) {
  for (ClusterMember& member : rows) change(member), ++member.version;
  settings_.merge(rows);
  write_cluster_settings(data_, settings_);
  changed_ = true;
}

void AddressBook::set_address(const std::string& name_or_id, const std::string& address) {
  std::lock_guard lock(mutex_);
  ClusterSettings changed = settings_;
  const consensus::NodeId node = change_address(changed, self_, name_or_id, address);
  if (node == self_ && address == announced_) return;
  if (node == self_) throw Unreachable("cannot change the address of '" + name() + "' while it is running. Stop it first");
  write_cluster_settings(data_, changed);
  settings_.book = std::move(changed.book);
  settings_.via = std::move(changed.via);
  settings_.reach = std::move(changed.reach);
  transport_.add_peer(node, address_of(address));
  changed_ = true;
}

// A running node knows where it listens. If another node claims otherwise, it publishes a newer row.
bool AddressBook::correct_own_address(const std::vector<ClusterMember>& rows) {
  const ClusterMember own = *settings_.find(self_);
  const bool disputed = std::any_of(rows.begin(), rows.end(), [&](const ClusterMember& row) {
    return row.id == self_ && row.version >= own.version && row.address != announced_;
  });
  if (!disputed || own.gone) return false;
  publish_own(own);
  return true;
}

void AddressBook::merge_from_peer(const std::string& text) {
  const std::vector<ClusterMember> rows = book_of(text);
  std::lock_guard lock(mutex_);
  for (const ClusterMember& row : rows) address_of(row.address);
  const bool merged = settings_.merge(rows);
  if (!correct_own_address(rows) && !merged) return;
  for (const ClusterMember& member : settings_.book)
    if (member.id != self_ && !member.gone) transport_.add_peer(member.id, address_of(settings_.reached_at(member)));
  write_cluster_settings(data_, settings_);
  changed_ = true;
}

// Sends the book to all reachable peers, if it has changed or a peer has connected.
void AddressBook::broadcast(NodeCalls& calls) {
  std::string text;
  {
    std::lock_guard lock(mutex_);
    if (!std::exchange(changed_, false)) return;
    text = book_text(settings_.book);
  }
  for (const consensus::NodeId other : calls.reachable()) {
    try {
      calls.ask(other, {{"op", "book"}, {"text", text}}, address_book_send_timeout);
    } catch (const Failure& failed) {
      spdlog::debug("cannot send the address book to {}: {}", id_text(other), failed.what());
      if (dynamic_cast<const OutcomeUnknown*>(&failed)) schedule_broadcast();
    }
  }
}

// Called when a peer has connected. Schedules a send of the book.
void AddressBook::schedule_broadcast() {
  std::lock_guard lock(mutex_);
  changed_ = true;
}

}  // namespace tally
