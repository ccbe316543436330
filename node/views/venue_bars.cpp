// Opens the venue's recorded bars (a BarTape) from the local archive, the local journal or a remote venue process.
#include "node/views/venue_bars.hpp"

#include "node/core/failure.hpp"
#include "node/config/profile.hpp"
#include "node/core/shard_names.hpp"
#include "node/venue/journal_bar_tape.hpp"
#include "node/venue/remote_bar_tape.hpp"
#include "node/views/archived_bars.hpp"
#include "persistence/entry_mark.hpp"

namespace tally {

VenueBars::VenueBars(Where where) : where_(std::move(where)) {}
VenueBars::~VenueBars() = default;
VenueBars::VenueBars(VenueBars&&) noexcept = default;

std::filesystem::path VenueBars::journal_directory() const { return data_directory(where_).journal(); }

BarTape& VenueBars::upto_now(const OpenedJournal& opened) {
  local_ = open_bar_archive(where_, opened.account);
  if (local_) return *local_;
  if (!opened.venue.empty()) {
    local_ = std::make_unique<JournalBarTape>(opened.journal, opened.venue);
    return *local_;
  }
  if (!remote_) {
    const Profile profile = read_profile(profile_file(where_.profile, data_directory(where_).path, where_.account));
    if (profile.venue_reach.address.empty())
      throw NotFound(
          "no bars are available: this data directory has no built-in venue. Set venue.address in the profile to read them from "
          "an external venue");
    remote_ = std::make_unique<RemoteBarTape>(profile.venue_reach.address, venue_shard_of(profile.venue.venue));
  }
  remote_->ask_end();
  return *remote_;
}

bool VenueBars::was_replaced() {
  const std::uint64_t generation = remote_ ? remote_->generation() : 0;
  return std::exchange(generation_, generation) != generation;
}

namespace {

// The fingerprint of an entry, or 0 if the tape does not have it.
std::uint64_t tape_entry_fingerprint(BarTape& tape, Offset entry) {
  const auto end = tape.end();
  if (entry == 0 || !end || entry > *end) return 0;
  const BarTape::Piece piece = tape.read(entry);
  const bool exists = !piece.entries.empty() && piece.entries.front()->offset == entry;
  return exists ? place_mark(*piece.entries.front()) : 0;
}

}  // namespace

// A reader's position, with a fingerprint from which is_in() later verifies that the tape still has the same bars.
BarsPlace place_in(BarTape& tape, Offset next, Offset last) { return {next, last, tape_entry_fingerprint(tape, last)}; }

bool is_in(BarTape& tape, const BarsPlace& place) {
  return place.last > 0 && tape_entry_fingerprint(tape, place.last) == place.mark;
}

}  // namespace tally
