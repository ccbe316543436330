// What an import of opening balances would book, beside what the broker holds.
#pragma once

#include <map>

#include "node/access/node_access.hpp"

namespace tally {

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

struct OpeningPreview {
  std::string currency{};
  Money minimum_unit{};
  std::vector<OpeningBalance> investors{};
  std::vector<OpeningComparison> comparison{};
  bool differs = false;
  bool repeated = false;  // the key has booked a table already, so the lists are empty
  bool booked = false;
};
BOOST_DESCRIBE_STRUCT(OpeningPreview, (), (currency, minimum_unit, investors, comparison, differs, repeated, booked))

// Without `broker`, it requests a reconciliation and waits for it. Throws Denied if the table is invalid, and Failure if the
// broker does not respond.
OpeningPreview preview_opening(NodeAccess& node, const ImportBalances& command, const std::string& producer,
                               std::optional<BrokerHoldings> broker = {});

// Throws Denied if the table differs from the broker. `option` is how the user can allow that.
void require_agreement(const OpeningPreview& preview, const std::string& option);

// Submits the command, and replaces the previewed balances with the booked ones. Throws as require_booked.
void book_opening(NodeAccess& node, const ImportBalances& command, const std::string& producer, OpeningPreview& preview);

}  // namespace tally
