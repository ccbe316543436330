// Collects the investors named in an event: those who deposit or withdraw, and the recipients of fees.
#pragma once

#include "node/storage/known_investors.hpp"

namespace tally {

inline void note_investors(std::set<InvestorId>& investors, const Message& event) {
  if (const auto* paid = get_if<InvestorLedgerUpdated>(&event)) note_investor(investors, *paid);
  if (const auto* set = get_if<FeeTermsSet>(&event))
    for (const FeeTerms& terms : set->terms)
      if (investors.size() < KnownInvestors::names_max) investors.insert(terms.recipient);
}

}  // namespace tally
