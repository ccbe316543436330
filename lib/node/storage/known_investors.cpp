#include "node/storage/known_investors.hpp"

#include "messages/nearest_name.hpp"
#include "node/storage/named_investors.hpp"

namespace tally {

void note_investor(std::set<InvestorId>& investors, const InvestorLedgerUpdated& paid) {
  if (investors.size() < KnownInvestors::names_max) investors.insert(paid.investor);
}

void KnownInvestors::know(const std::set<InvestorId>& investors) {
  std::lock_guard lock(mutex_);
  investors_ = investors;
}

void KnownInvestors::take(const Entry& committed) {
  for (const Event& event : committed.events)
    if (std::holds_alternative<InvestorLedgerUpdated>(event.body) || std::holds_alternative<FeeTermsSet>(event.body)) {
      std::lock_guard lock(mutex_);
      note_investors(investors_, event.body);
    }
}

std::string KnownInvestors::doubt(InvestorId investor) const {
  std::lock_guard lock(mutex_);
  if (investors_.size() >= names_max || investors_.contains(investor)) return "";
  std::vector<std::string_view> names;
  names.reserve(investors_.size());
  for (const InvestorId known : investors_) names.push_back(known.text());
  const std::string near = nearest_name(investor.text(), names);
  if (near.empty()) return "";
  return "This account has no earlier deposit from '" + std::string(investor.text()) + "'. Did you mean '" + near + "'?";
}

}  // namespace tally
