#include "node/account/typo_warnings.hpp"

#include "node/account/admission/command_parties.hpp"

namespace tally {

std::vector<std::string> doubts_about(const Message& command, const HeardSources& sources, const KnownInvestors& investors) {
  std::vector<std::string> doubts;
  const CommandParties parties = command_parties(command);
  for (const SignalSourceId source : parties.named_sources) doubts.push_back(sources.doubt(source));
  for (const InvestorId investor : parties.named_investors) doubts.push_back(investors.doubt(investor));
  std::erase(doubts, "");
  return doubts;
}

}  // namespace tally
