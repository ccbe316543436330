// The comparison of opening balances with the broker's holdings. Admission refuses by it, and a preview shows it.
#pragma once

#include <map>

#include "messages/message.hpp"

namespace tally {

struct AdmissionContext;
struct ReconciliationState;
struct TreasuryState;

struct BrokerHoldings {
  std::map<ProductId, Quantity> positions{};
  std::map<std::string, Money> cash{};  // an empty currency is the account's. One that is not listed is not compared
};

// A position, or the cash in one currency.
struct OpeningComparison {
  std::string name;
  bool is_cash = false;
  Money books{};                  // after the import
  std::optional<Money> broker{};  // none: it does not report this
  bool differs = false;
};
BOOST_DESCRIBE_STRUCT(OpeningComparison, (), (name, is_cash, books, broker, differs))

// As of the last reconciliation.
BrokerHoldings reported_holdings(const ReconciliationState& compared);

std::vector<OpeningComparison> compare_opening(const ReconciliationState& compared, const std::vector<OpeningRow>& rows,
                                               std::optional<BrokerHoldings> broker);

// Describes the first line that differs. This and the following return an empty text if there is nothing to object to.
std::string opening_difference(const std::vector<OpeningComparison>& lines);

// The broker's cash includes the P&L of a margined position only up to its settlement or entry price.
std::string refusal_by_reference_price(const ReconciliationState& compared, const TreasuryState& treasury,
                                       const std::vector<OpeningRow>& rows);

// Checks an import, or the approval of one, against the broker's last report.
std::string refusal_of_import(const Message& command, AdmissionContext& context);

}  // namespace tally
