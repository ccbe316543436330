// The ids of investors who are entered by their full names.
#pragma once

#include "files/lots/opening_file.hpp"
#include "node/views/account_books.hpp"

namespace tally {

// Lower-case words without accents, joined by hyphens. Other scripts are kept.
std::string normalized_person_name(std::string_view name);

// Returns an id such as "ann-smith". A numeric hash replaces the part of a name that is too long or not in Latin script. The id
// is empty if the name has no letter or digit.
std::string derived_investor_id(const std::string& name);

struct TreasuryState;

// Returns an existing investor that a new one could be mistaken for. Pass an empty name if the user chose the id. That allows two
// investors of the same name, or a fee recipient's first deposit.
std::optional<InvestorId> conflicting_investor(const TreasuryState& treasury, const AccountBooks& books, InvestorId id,
                                               const std::string& name);

// The doubt about adding an investor whose id may misspell an existing one.
std::vector<std::string> doubts_about_new_investor(const TreasuryState& treasury, InvestorId id);

// Returns the context for parsing one table of opening balances. A full name maps to the existing investor of that name, or
// otherwise to a derived id.
OpeningAccount opening_account_of(const AccountBooks& books);

// An account's investors, by id and by display name.
class InvestorDirectory {
 public:
  InvestorDirectory(const TreasuryState& treasury, const AccountBooks& books);

  // The investor with this id, or else the one with this name. Throws NameError if several have the name.
  std::optional<InvestorId> find(const std::string& text) const;
  // A question such as " Did you mean bob-lee (Bob Lee)?", or an empty string if nobody is similar.
  std::string suggestion(const std::string& text) const;

 private:
  std::map<InvestorId, std::string> names_;
};

}  // namespace tally
