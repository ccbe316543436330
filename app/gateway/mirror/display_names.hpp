// The names by which the console shows investors and subscriptions. No two are alike, so that nobody pays the wrong investor.
#pragma once

#include <map>
#include <string>

#include "actors/treasury/state.hpp"
#include "node/views/account_books.hpp"

namespace tally {

struct DisplayName {
  std::string text;  // "Ann Smith", or "Ann Smith's SPY"
  InvestorId owner;
};

struct DisplayNames {
  std::map<std::string, DisplayName, std::less<>> investors;  // only those who have a name
  std::map<std::string, DisplayName, std::less<>> subscriptions;
};

DisplayNames display_names(const TreasuryState& treasury, const AccountBooks& books);

}  // namespace tally
