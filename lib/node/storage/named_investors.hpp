// The investors that an event makes known: whoever deposits or withdraws, and the recipients of fees.
#pragma once

#include "node/storage/known_investors.hpp"

namespace tally {

inline void note_investors(std::set<InvestorId>& investors, const Message& event) {
  if (const auto* paid = std::get_if<InvestorLedgerUpdated>(&event)) note_investor(investors, *paid);
  if (const auto* set = std::get_if<FeeTermsSet>(&event))
    for (const FeeTerms& terms : set->terms)
      if (investors.size() < KnownInvestors::names_max) investors.insert(terms.recipient);
}

}  // namespace tally
