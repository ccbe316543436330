// Keeps an account at one kind of venue, so that simulated and real trades are not mixed. An objection is the reason why the
// account must not use a venue, or empty if it may.
#include "node/account/venue_guard.hpp"

#include <algorithm>
#include <utility>

#include "actors/host/live/shifted_clock.hpp"
#include "messages/codes.hpp"
#include "node/config/rehearsal_guard.hpp"
#include "node/core/shard_names.hpp"

namespace tally {
namespace {

bool has_venue_shard(const Journal& journal) {
  const std::vector<Symbol> shards = journal.shards();
  return std::ranges::any_of(shards, [](Symbol shard) { return is_venue_shard(shard); });
}

}  // namespace

VenueGuard::VenueGuard(TradeOrigins origins, const Journal& journal, const Profile& profile)
    : account_(profile.account.account),
      venue_(profile.venue.venue),
      reach_(profile.venue_reach),
      ran_embedded_(has_venue_shard(journal)),
      origins_(std::move(origins)) {}

void VenueGuard::take(const Entry& committed) {
  std::lock_guard lock(mutex_);
  for (const Event& event : committed.events) origins_.fold(event.body);
}

// Internal crosses count as trades, because they move money between investors. They have no venue fill, so only a simulated
// exchange's shard in the journal shows that their prices were simulated.
bool VenueGuard::has_simulated_trades() const {
  return origins_.simulated || (origins_.unclassified_crosses && ran_embedded_ && !has_broker_trades());
}

// Fills of unknown origin may come from a broker's testnet, so they do not rule out an external simulated venue. They never come
// from the embedded venue.
bool VenueGuard::has_real_trades_for(const VenueTraits& traits) const {
  return traits.simulated && !is_embedded() ? origins_.real : has_broker_trades();
}

bool VenueGuard::is_recorded(bool simulated) const {
  const auto& last = origins_.connection;
  return last && last->venue == venue_ && last->address == reach_.address && last->simulated == simulated;
}

bool VenueGuard::has_trades() const {
  std::lock_guard lock(mutex_);
  return has_simulated_trades() || has_broker_trades();
}

std::string VenueGuard::objection(const VenueTraits& traits) {
  std::lock_guard lock(mutex_);
  const std::string venue = "'" + std::string(venue_.text()) + "'";
  objection_.clear();
  if (!traits.simulated && clock_is_shifted())
    objection_ = shifted_clock_refusal("the broker " + venue + " is not simulated");
  else if (origins_.real && clock_is_shifted())
    objection_ = shifted_clock_refusal("this account has real trades");
  else if (!traits.simulated && has_simulated_trades() && !has_broker_trades())
    objection_ = "this account has simulated trades, so it cannot use the real broker " + venue +
                 ". Restore its simulated venue in the profile, and create a live account with `tally broker go-live`";
  else if (traits.simulated && has_real_trades_for(traits) && !origins_.newest_is_simulated)
    objection_ = "this account has traded at a broker, so it cannot use the simulated venue " + venue +
                 ". Restore its broker in the profile and in the adapter's configuration. For paper trading, use another --data "
                 "directory";
  return objection_;
}

std::string VenueGuard::standing_objection() const {
  std::lock_guard lock(mutex_);
  return objection_;
}

std::vector<Message> VenueGuard::connect(const VenueTraits& traits, Time now) {
  std::lock_guard lock(mutex_);
  std::vector<Message> records;
  // An account that only ever used the embedded venue needs no record: its fills are recognized by their ids.
  const bool implied = is_embedded() && !origins_.connection;
  if (!implied && !is_recorded(traits.simulated))
    records.emplace_back(VenueConnected{venue_, reach_.address, traits.simulated, now});
  const VenuePermissionsReported allowed{account_, traits.allows_short && reach_.allow_short,
                                         traits.allows_credit && reach_.allow_credit};
  if (allowed.allows_short != origins_.permissions.allows_short || allowed.allows_credit != origins_.permissions.allows_credit)
    records.emplace_back(allowed);
  const bool mixed = origins_.simulated && has_real_trades_for(traits);
  if (!std::exchange(connected_, true) && mixed)
    records.emplace_back(AlertTriggered{Code::SIMULATED_AND_REAL_TRADES, Severity::critical, std::string(venue_.text()),
                                        "This account has both simulated and real trades, so its books may include simulated "
                                        "P&L. Compare each investor's statement with the broker's before you pay a withdrawal. "
                                        "See docs/live-trading.md#simulated-and-real-trades",
                                        now});
  return records;
}

std::string VenueGuard::withdrawal_refusal() const {
  std::lock_guard lock(mutex_);
  if (!has_simulated_trades() || has_broker_trades()) return "";
  if (!objection_.empty()) return "SIMULATED_ACCOUNT: " + objection_;
  if (connected_ || is_recorded(true)) return "";
  return "SIMULATED_ACCOUNT: this account has simulated trades, and the venue at " + reach_.address +
         " has not yet confirmed that it is simulated. Retry when the venue is connected";
}

}  // namespace tally
