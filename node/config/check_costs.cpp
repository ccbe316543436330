#include "node/config/check_costs.hpp"

namespace tally {

void check_fees(const YamlSection& section, const VenueConfigured& venue) {
  const Ratio lowest = Ratio::parse("-0.005"), highest = Ratio::parse("0.05");
  for (const auto& [key, fee] : {std::pair{"takerFee", venue.taker_fee}, {"makerFee", venue.maker_fee}})
    if (fee < lowest || fee > highest)
      section.refuse(key, "is " + fee.text() + ", but must be from " + lowest.text() + " to " + highest.text() +
                              ". A fee is a fraction of the traded value: write 0.0004 for 0.04 % (4 basis points)");
}

}  // namespace tally
