// Replicates the log of user accounts to every other node, without a leader. An epoch identifies one generation of a log. It
// changes when the log is rewritten, and the transfer then starts again from the first record.
#include "node/cluster/user_replication.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>

#include "node/cluster/address_book.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"

namespace tally {
namespace {

constexpr std::size_t user_batch_max = 500;
constexpr auto user_replication_interval = std::chrono::milliseconds(200);
constexpr auto user_probe_interval = std::chrono::seconds(2);  // an empty request detects a peer that has lost its log
constexpr auto user_call_timeout = std::chrono::seconds(3);

}  // namespace

void UserReplication::start() {
  worker_.start({.name = "user-replication",
                 .step = [this] { step(); },
                 .interval = user_replication_interval,
                 .consequence = "changes to users do not reach the other nodes"});
}

void UserReplication::stop() { worker_.stop(); }

void UserReplication::peer_connected() {
  connected_ = true;
  worker_.wake();
}

void UserReplication::step() {
  const auto now = std::chrono::steady_clock::now();
  const bool probe = connected_.exchange(false) || now >= next_probe_;
  if (probe) next_probe_ = now + user_probe_interval;
  send_to_all(probe);
}

boost::json::object UserReplication::sync() { return {{"pending", boost::json::value_from(send_to_all(false))}}; }

std::vector<std::string> UserReplication::send_to_all(bool probe) {
  const std::scoped_lock lock(sending_);
  const UserLog::Contents log = log_.read();
  std::vector<std::string> pending;
  for (const ClusterMember& member : book_.members()) {
    if (member.gone || member.id == book_.self()) continue;
    try {
      if (calls_.reaches(member.id)) send_to(member.id, *log, probe);
    } catch (const Failure& error) {  // also thrown if the peer's release does not replicate users
      spdlog::debug("cannot send users to node {}: {}", member.name, error.what());
    }
    const Progress& progress = progress_[member.id];
    if (progress.own_epoch != log->epoch || progress.confirmed < log->records.size()) pending.push_back(member.name);
  }
  return pending;
}

void UserReplication::send_to(consensus::NodeId peer, const UserLogContents& log, bool probe) {
  Progress& progress = progress_[peer];
  if (progress.own_epoch != log.epoch) progress = {log.epoch, {}, 0};
  if (log.records.empty()) return;
  // A long transfer can make the peer archive old records, which changes its epoch. After three such restarts, the rest is left
  // for the next round.
  for (int restarts = 0; restarts < 3 && (std::exchange(probe, false) || progress.confirmed < log.records.size());) {
    const std::size_t end = std::min(log.records.size(), progress.confirmed + user_batch_max);
    boost::json::array lines;
    for (std::size_t i = progress.confirmed; i < end; ++i) lines.emplace_back(user_record_line(*log.records[i]));
    const boost::json::object response = calls_.ask(peer, {{"op", "users"}, {"records", std::move(lines)}}, user_call_timeout);
    const std::string epoch = text_at(response, "epoch");
    const bool same_peer_log = std::exchange(progress.peer_epoch, epoch) == epoch || progress.confirmed == 0;
    if (!same_peer_log) ++restarts;
    progress.confirmed = number_at(response, "digest") == log.digest ? log.records.size() : same_peer_log ? end : 0;
  }
}

boost::json::object UserReplication::receive(consensus::NodeId from, const boost::json::object& request) {
  if (std::ranges::any_of(book_.members(), [from](const ClusterMember& member) { return member.id == from && member.gone; }))
    throw Refused("this node has been removed from the cluster, so its changes to users are not accepted");
  std::vector<UserRecord> records;
  for (const boost::json::value& line : request.at("records").as_array()) records.push_back(parse_user_record(line.as_string()));
  log_.merge(records);
  const UserLog::Contents log = log_.read();
  return {{"epoch", log->epoch}, {"digest", log->digest}};
}

}  // namespace tally
