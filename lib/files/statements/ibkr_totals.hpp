// Checks of an activity statement's totals against the rows that they sum. A mismatch reveals a lost or misread row.
#pragma once

#include "files/statements/ibkr.hpp"

namespace tally {

// Rows must be passed in file order.
class ActivityTotals {
 public:
  void add_trade(const ExportRow& row);
  void check_trades(const ExportRow& subtotal, BrokerStatement& statement);
  void add_cash_row_or_check_total(const std::string& section, const ExportRow& row,
                                   BrokerStatement& statement);  // a row or a total

 private:
  struct Sum {
    Money quantity{}, amount{}, rounding{};
  };
  std::map<std::string, Sum> trades_;                       // by level of detail, since the last subtotal
  std::map<std::string, std::map<std::string, Sum>> cash_;  // by section and currency, since the last total
};

// Checks the realized P&L summary against the trades. The summary is in the base currency, so only symbols that trade in that
// currency are compared. Call after the trades and corporate actions have been read.
void check_realized_summary(const IbkrSections& sections, BrokerStatement& statement);

}  // namespace tally
