// The total rows of an activity statement, compared with the rows that they sum. They reveal a row that was lost or misread.
#pragma once

#include "files/statements/ibkr.hpp"

namespace tally {

// Takes the rows in the order of the file.
class ActivityTotals {
 public:
  void add_trade(const ExportRow& row);
  void check_trades(const ExportRow& subtotal, BrokerStatement& statement);
  void take_cash(const std::string& section, const ExportRow& row, BrokerStatement& statement);  // a row or a total

 private:
  struct Sum {
    Money quantity{}, amount{}, rounding{};
  };
  std::map<std::string, Sum> trades_;                       // by level of detail, since the last subtotal
  std::map<std::string, std::map<std::string, Sum>> cash_;  // by section and currency, since the last total
};

// The summary is in the base currency, so only symbols that trade in it are compared. Needs the trades and actions.
void check_realized_summary(const IbkrSections& sections, BrokerStatement& statement);

}  // namespace tally
