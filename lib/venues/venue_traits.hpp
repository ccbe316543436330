// The properties that a venue declares to an account at login.
#pragma once

namespace tally {

struct VenueTraits {
  bool simulated = false;     // holds no real money: a simulated exchange, a broker's paper account or a test network
  bool allows_short = true;   // the account can hold a negative position
  bool allows_credit = true;  // the account can spend more cash than it has
};

}  // namespace tally
