// The lookup of an investor in the books. A recipient of fees is an investor even without a deposit.
#pragma once

#include "node/views/account_books.hpp"

namespace tally {

inline std::optional<InvestorId> investor_in_books(const AccountBooks& books, std::string_view name) {
  for (const auto& [investor, flows] : books.flows)
    if (investor.text() == name) return investor;
  for (const auto& [owner, totals] : books.income)
    if (owner.first.text() == name) return owner.first;
  return std::nullopt;
}

}  // namespace tally
