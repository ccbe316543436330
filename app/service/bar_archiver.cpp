#include "app/service/bar_archiver.hpp"

#include <boost/json.hpp>

#include "messages/hex.hpp"
#include "messages/stored.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/shard_names.hpp"

namespace tally {
namespace {

constexpr int archive_pieces_per_call = 32;

}  // namespace

void BarArchiver::copy_from_broker(int pid) {
  if (pid != pid_) {
    Profile profile = profile_in_force(data_, account_);
    locate_service(profile, data_);
    settings_ = {profile.venue};
    if (profile.venue_models) settings_.emplace_back(*profile.venue_models);
    broker_.emplace(profile.venue_reach.address, venue_shard_of(profile.venue.venue)).ask_end();
    next_ = offset_after(*broker_, archive_.recorded_through() + -ns_per_s);  // the previous leader's clock may be ahead
    pid_ = pid;
  }
  broker_->ask_end();
  for (int pieces = 0; pieces < archive_pieces_per_call && next_ <= broker_->end(); ++pieces) {
    BarTape::Piece piece = broker_->read(next_);
    if (!piece.entries.empty() && !settings_.empty()) {
      const auto first = std::make_shared<Entry>(*piece.entries.front());
      first->events.clear();
      for (const Message& setting : settings_) first->events.push_back({EntityRef{}, 0, setting});
      archive_.append({first});
      settings_.clear();
    }
    archive_.append(piece.entries);
    next_ = piece.through + 1;
  }
}

void BarArchiver::copy_from_leader(const ControlServer::Operation& ask_leader) {
  Time after = archive_.recorded_through();
  for (int pieces = 0; pieces < archive_pieces_per_call; ++pieces) {
    const boost::json::object page =
        ask_leader({{"op", "archived_bars"}, {"account", account_.text()}, {"wait_for_leader", false}, {"after", after.ns}});
    std::vector<EntryPtr> entries;
    for (const boost::json::value& text : page.at("entries").as_array())
      entries.push_back(std::make_shared<const Entry>(read_entry(from_hex(text.as_string()).value())));
    if (entries.empty()) return;
    archive_.append(entries);
    after = entries.back()->recorded_at;
  }
}

boost::json::object archived_bars(const ServiceDirectory& directory, const boost::json::object& request) {
  BarArchive archive(directory.path, {});
  const Time after{request.at("after").to_number<std::int64_t>()};
  boost::json::array entries;
  for (Offset next = offset_after(archive, after); entries.empty() && next <= archive.end();) {
    const BarTape::Piece piece = archive.read(next);
    next = piece.through + 1;
    for (const EntryPtr& entry : piece.entries) {
      if (entry->recorded_at <= after) continue;
      std::vector<std::byte> stored;
      store_entry(*entry, stored);
      entries.emplace_back(to_hex(stored));
    }
  }
  return {{"entries", std::move(entries)}};
}

}  // namespace tally
