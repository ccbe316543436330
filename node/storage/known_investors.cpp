// The names of an account's investors, used to warn that a new name is probably a typo.
#include "node/storage/known_investors.hpp"

#include <algorithm>
#include <cctype>

#include "messages/nearest_name.hpp"
#include "node/storage/named_investors.hpp"

namespace tally {
namespace {

bool is_typo_of(std::string_view written, std::string_view name) {
  const std::size_t distance = letters_between(written, name), longer = std::max(written.size(), name.size());
  if (distance == 0) return true;  // only the case differs
  const auto digits = [](std::string_view text) {
    std::string kept(text);
    std::erase_if(kept, [](unsigned char c) { return std::isdigit(c) == 0; });
    return kept;
  };
  if (digits(written) != digits(name)) return false;  // names such as client1 and client2 are not typos
  if (distance == 2) return longer >= 9 || std::ranges::is_permutation(written, name);
  return distance == 1 && longer >= (written.size() == name.size() ? 5 : 4);
}

}  // namespace

std::string similar_investor(std::string_view written, const std::set<InvestorId>& investors) {
  std::vector<std::string_view> names;
  for (const InvestorId known : investors)
    if (is_typo_of(written, known.text())) names.push_back(known.text());
  return nearest_name(written, names);
}

void note_investor(std::set<InvestorId>& investors, const InvestorLedgerUpdated& paid) {
  if (investors.size() < KnownInvestors::names_max) investors.insert(paid.investor);
}

void KnownInvestors::assign(const std::set<InvestorId>& investors) {
  std::lock_guard lock(mutex_);
  investors_ = investors;
}

void KnownInvestors::apply(const Entry& committed) {
  for (const Event& event : committed.events)
    if (std::holds_alternative<InvestorLedgerUpdated>(event.body) || std::holds_alternative<FeeTermsSet>(event.body)) {
      std::lock_guard lock(mutex_);
      note_investors(investors_, event.body);
    }
}

std::string KnownInvestors::typo_warning(InvestorId investor) const {
  std::lock_guard lock(mutex_);
  if (investors_.size() >= names_max || investors_.contains(investor)) return "";
  const std::string suggestion = similar_investor(investor.text(), investors_);
  if (suggestion.empty()) return "";
  return "This account has no earlier deposit from '" + std::string(investor.text()) + "'. Did you mean '" + suggestion + "'?";
}

}  // namespace tally
