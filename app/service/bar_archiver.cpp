// Copies an account's price bars into this node's size-limited archive. The leader reads them from its broker process, and a
// follower reads them from the leader's archive. Offsets count journal entries.
#include "app/service/bar_archiver.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "actors/host/live/time_authority.hpp"
#include "messages/hex.hpp"
#include "messages/stored.hpp"
#include "node/broker/broker_process.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/shard_names.hpp"
#include "node/storage/closing_marks.hpp"
#include "node/views/account_books.hpp"

namespace tally {
namespace {

constexpr Offset archive_limit_check_interval = 1'024;  // entries
constexpr std::size_t bounded_archive_segments = 16;

auto archive_deadline() { return std::chrono::steady_clock::now() + std::chrono::seconds(1); }

std::uint64_t bytes_in_directory(const std::filesystem::path& directory) {
  std::uint64_t bytes = 0;
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory, error))
    if (const std::uintmax_t size = file.file_size(error); !error) bytes += size;
  return bytes;
}

bool holds_only_dust(const Journal& journal, Symbol account) {
  AccountBooks books = account_books(journal, account, {});
  return std::ranges::all_of(books.positions, [&](const auto& held) {
    return held.second == Quantity{} || abs(held.second) < books.products[held.first].lot;
  });
}

}  // namespace

void BarArchiver::append(const std::vector<EntryPtr>& entries, const Journal& journal) {
  if (entries_until_limit_reload_ == 0) {
    const std::uint64_t bytes = (profile_in_force(data_, account_).service.bars_max_mb << 20U) / 2;
    archive_.set_limits({bytes / bounded_archive_segments, bounded_archive_segments - 2});
    entries_until_limit_reload_ = archive_limit_check_interval;
  }
  entries_until_limit_reload_ -= std::min<Offset>(entries_until_limit_reload_, entries.size());
  archive_.append(entries, [&] { return flow_times(journal, account_); });
}

// Whether to rotate the broker process's journal to free space. It is kept if the broker offers no price history, because
// strategies then warm up on the recorded bars.
bool BarArchiver::should_rotate_broker_journal(const Journal& journal) {
  if (next_offset_ <= broker_->end() || next_offset_ < size_checked_at_offset_ + archive_limit_check_interval) return false;
  size_checked_at_offset_ = next_offset_;
  const Profile profile = profile_in_force(data_, account_);
  const DataDirectory broker_directory = ServiceDirectory(data_, account_).broker();
  const std::uint64_t bytes_max = (profile.service.bars_max_mb << 20U) / 4;
  if (profile.products.empty()) return false;
  // The restart can delay an exit by seconds, so a nearly full journal is rotated early if the account is flat.
  const std::uint64_t bytes = bytes_in_directory(broker_directory.journal() / "data");
  if (bytes < bytes_max && (bytes < bytes_max / 4 * 3 || !holds_only_dust(journal, account_))) return false;
  const Time now = wall_clock();
  if (broker_->history({profile.products.front().product, "", now + -ns_per_day, now}).status != QueryStatus::ok) return false;
  const auto status = standing_of_running(broker_directory);
  const Offset end = broker_->end().value_or(0);
  broker_->ask_end();
  if (broker_->end() != end) {  // the broker process is still catching up
    size_checked_at_offset_ = 0;
    return false;
  }
  // Resting stops do not prevent a rotation, because the new process restores them from the account's journal.
  const auto is_resting_stop = [](const StandingOrder& order) {
    return is_stop_id(order.order.text()) && !order.venue_order.empty() && order.filled == Quantity{};
  };
  return status && status->connected && std::ranges::all_of(status->orders, is_resting_stop);
}

bool BarArchiver::copy_from_broker(int pid, const Journal& journal) {
  if (pid != pid_) {
    Profile profile = profile_in_force(data_, account_);
    locate_service(profile, data_);
    pending_venue_settings_ = {profile.venue};
    if (profile.venue_models) pending_venue_settings_.emplace_back(*profile.venue_models);
    broker_.emplace(profile.venue_reach.address, venue_shard_of(profile.venue.venue)).ask_end();
    next_offset_ = offset_after(*broker_, archive_.recorded_through() + -ns_per_s);  // the previous leader's clock may be ahead
    pid_ = pid;
    size_checked_at_offset_ = 0;
  }
  broker_->ask_end();
  for (const auto deadline = archive_deadline(); next_offset_ <= broker_->end() && std::chrono::steady_clock::now() < deadline;) {
    BarTape::Piece piece = broker_->read(next_offset_);
    if (!piece.entries.empty() && !pending_venue_settings_.empty()) {
      const auto first = std::make_shared<Entry>(*piece.entries.front());
      first->events.clear();
      for (const Message& setting : pending_venue_settings_) first->events.push_back({EntityRef{}, 0, setting});
      append({first}, journal);
      pending_venue_settings_.clear();
    }
    append(piece.entries, journal);
    next_offset_ = piece.through + 1;
  }
  return should_rotate_broker_journal(journal);
}

void BarArchiver::copy_from_leader(const ControlServer::Operation& ask_leader, const Journal& journal) {
  Time after = archive_.recorded_through();
  for (const auto deadline = archive_deadline(); std::chrono::steady_clock::now() < deadline;) {
    const boost::json::object page =
        ask_leader({{"op", "archived_bars"}, {"account", account_.text()}, {"wait_for_leader", false}, {"after", after.ns}});
    std::vector<EntryPtr> entries;
    for (const boost::json::value& text : page.at("entries").as_array())
      entries.push_back(std::make_shared<const Entry>(read_entry(from_hex(text.as_string()).value())));
    if (entries.empty()) return;
    append(entries, journal);
    after = entries.back()->recorded_at;
  }
}

boost::json::object archived_bars(const ServiceDirectory& directory, const boost::json::object& request) {
  BarArchive archive(directory.path, {});
  const Time after{request.at("after").to_number<std::int64_t>()};
  constexpr std::size_t page_bytes = 128 << 10;  // small enough for a slow link to transfer within the timeout
  boost::json::array entries;
  std::size_t bytes = 0;
  for (Offset next = offset_after(archive, after); entries.empty() && next <= archive.end();) {
    const BarTape::Piece piece = archive.read(next);
    next = piece.through + 1;
    for (const EntryPtr& entry : piece.entries) {
      if (entry->recorded_at <= after || bytes >= page_bytes) continue;
      std::vector<std::byte> stored;
      store_entry(*entry, stored);
      bytes += stored.size();
      entries.emplace_back(to_hex(stored));
    }
  }
  return {{"entries", std::move(entries)}};
}

}  // namespace tally
