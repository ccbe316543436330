// The comparison of imported opening balances with the broker's holdings. Admission refuses a mismatch, and previews display it.
#pragma once

#include <map>

#include "messages/message.hpp"

namespace tally {

struct AdmissionContext;
struct ReconciliationState;
struct TreasuryState;

struct BrokerHoldings {
  std::map<ProductId, Quantity> positions{};
  std::map<std::string, Money> cash{};  // by currency ("" is the account currency). Unlisted currencies are not compared
};

// A position, or the cash in one currency.
struct OpeningComparison {
  std::string name;
  bool is_cash = false;
  Money books{};                  // after the import
  std::optional<Money> broker{};  // nullopt if the broker does not report it
  bool differs = false;
};
BOOST_DESCRIBE_STRUCT(OpeningComparison, (), (name, is_cash, books, broker, differs))

// The broker's holdings as of the last reconciliation.
BrokerHoldings reported_holdings(const ReconciliationState& reconciliation);

std::vector<OpeningComparison> compare_opening(const ReconciliationState& reconciliation, const std::vector<OpeningRow>& rows,
                                               std::optional<BrokerHoldings> broker);

// Describes the first line that differs. This function and the two below return an empty string if the check passes.
std::string opening_difference(const std::vector<OpeningComparison>& lines);

// A margined position must be imported at its settlement or entry price, because the broker's cash includes its P&L only up to
// that price.
std::string check_margin_import_prices(const ReconciliationState& reconciliation, const TreasuryState& treasury,
                                       const std::vector<OpeningRow>& rows);

// Checks an import, or the approval of one, against the broker's last report.
std::string check_balance_import(const Message& command, AdmissionContext& context);

}  // namespace tally
