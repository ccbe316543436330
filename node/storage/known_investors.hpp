// The names of an account's investors, used to warn that a new name is probably a typo. With many investors, every name resembles
// another, so the check stops and no more names are stored at `names_max`. Thread-safe.
#pragma once

#include <mutex>
#include <set>
#include <string>

#include "messages/entry.hpp"

namespace tally {

class KnownInvestors {
 public:
  static constexpr std::size_t names_max = 256;

  void assign(const std::set<InvestorId>& investors);
  void apply(const Entry& committed);  // adds the investors named in a journal entry
  // Returns a one-line warning with the most similar name. Empty if the investor is known or resembles no known name.
  std::string typo_warning(InvestorId investor) const;

 private:
  mutable std::mutex mutex_;
  std::set<InvestorId> investors_;
};

// Returns the name that `written` probably misspells, or an empty string. Short names such as dan and jan count as different.
std::string similar_investor(std::string_view written, const std::set<InvestorId>& investors);

// Adds the investor of a deposit or withdrawal, unless the set already has `names_max` names.
void note_investor(std::set<InvestorId>& investors, const InvestorLedgerUpdated& paid);

}  // namespace tally
