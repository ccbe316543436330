// The guard that keeps an account at one kind of venue, simulated or real. Any thread may call it.
//
// Invariants
//  - An account with only simulated trades is never connected to a real broker.
//  - An account whose newest trade was real is never connected to a simulated venue.
//  - An account that an earlier version left with both kinds keeps its venue, and raises an alert once per start.
//  - An account with only simulated trades pays no withdrawal until its venue is known to be simulated.
#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "node/config/profile.hpp"
#include "node/core/trade_origins.hpp"
#include "venues/venue_traits.hpp"

namespace tally {

class VenueGuard {
 public:
  // `origins` must have been computed from `journal`. No reference to the journal is kept.
  VenueGuard(TradeOrigins origins, const Journal& journal, const Profile& profile);

  void take(const Entry& committed);

  bool has_trades() const;
  // Returns why the account must not use a venue with these traits, with the remedy. Returns an empty string if it may.
  std::string objection(const VenueTraits& traits);
  // The result of the newest call of objection().
  std::string standing_objection() const;
  // The messages to record when the account starts to use a venue to which there was no objection.
  std::vector<Message> connect(const VenueTraits& traits, Time now);
  // Returns why withdrawals are blocked, or an empty string if they are allowed.
  std::string withdrawal_refusal() const;

 private:
  bool has_simulated_trades() const;
  bool has_broker_trades() const { return origins_.real || origins_.unclassified_fills; }
  bool has_real_trades_for(const VenueTraits& traits) const;
  bool is_recorded(bool simulated) const;
  bool is_embedded() const { return reach_.address.empty(); }

  const AccountId account_;
  const VenueId venue_;
  const VenueReach reach_;
  const bool ran_embedded_;  // the journal has the shard of a simulated exchange
  mutable std::mutex mutex_;
  TradeOrigins origins_;
  std::string objection_;
  bool connected_ = false;
};

}  // namespace tally
