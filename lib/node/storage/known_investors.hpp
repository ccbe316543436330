// The names of an account's investors: a new one that is nearly one of them is probably a slip. Among very many every name is
// near another, so of such an account nothing is said, and no more are kept.
#pragma once

#include <mutex>
#include <set>
#include <string>

#include "messages/entry.hpp"

namespace tally {

class KnownInvestors {
 public:
  static constexpr std::size_t names_max = 256;

  void know(const std::set<InvestorId>& investors);
  void take(const Entry& committed);  // any thread, as all calls

  // Empty where it is known, or like none that is; else one line that names the nearest.
  std::string doubt(InvestorId investor) const;

 private:
  mutable std::mutex mutex_;
  std::set<InvestorId> investors_;
};

// The investor of whose name `written` is probably a typo, or empty. Short names such as dan and jan are often different people.
std::string similar_investor(std::string_view written, const std::set<InvestorId>& investors);

// Adds whoever paid in or out, while there is room.
void note_investor(std::set<InvestorId>& investors, const InvestorLedgerUpdated& paid);

}  // namespace tally
