// The corrections that changed each investor's books, with the reasons that the operators gave.
//
// A statement shows only the kind of correction, because a booking's title may name other investors.
#pragma once

#include <map>

#include "messages/entry.hpp"
#include "node/views/statements/period_statement.hpp"

namespace tally {

class CorrectionLog {
 public:
  void record(const Entry& entry, Time at);  // records the corrections in a journal entry
  std::vector<StatementCorrection> of(InvestorId investor) const;

 private:
  std::map<std::string, std::string> reversal_reasons_;  // the reasons of ReverseFact, by key
  std::map<InvestorId, std::vector<StatementCorrection>> corrections_;
};

}  // namespace tally
