// The import of opening balances, with a preview that compares them with the broker's holdings.
#pragma once

#include "files/lots/opening_file.hpp"
#include "node/account/access/node_access.hpp"
#include "node/account/admission/opening_comparison.hpp"

namespace tally {

struct OpeningPreview {
  std::string currency{};
  Money minimum_unit{};
  std::vector<OpeningBalance> investors{};
  std::vector<OpeningComparison> comparison{};
  bool differs = false;
  bool repeated = false;  // a table was already submitted under this key, so the lists are empty
  bool booked = false;
  std::uint64_t transfer = 0;            // the request that waits for a second operator; 0: none
  std::vector<std::string> questions{};  // warnings about likely typing errors and assumptions
  TableReading reading{};
};
BOOST_DESCRIBE_STRUCT(OpeningPreview, (),
                      (currency, minimum_unit, investors, comparison, differs, repeated, booked, transfer, questions, reading))

// Without `broker`, it requests a reconciliation and waits for it. Throws Denied if the table is invalid, and Failure if the
// broker does not respond.
OpeningPreview preview_opening(NodeAccess& node, const DataDirectory& data, const ImportBalances& command,
                               const std::string& producer, std::optional<BrokerHoldings> broker = {});

// Throws Denied if the table differs from the broker's holdings. The message suggests `option` to accept the difference.
void require_agreement(const OpeningPreview& preview, const std::string& option);

// Submits the command, and replaces the previewed balances with the booked ones. Throws as require_booked, and Denied
// if the key belongs to a request that has ended without a booking.
void book_opening(NodeAccess& node, const ImportBalances& command, const std::string& producer, OpeningPreview& preview);

// Sets the display names of a booked table.
void name_imported_investors(NodeAccess& node, const ImportBalances& command, const OpeningFile& file,
                             const std::string& producer);

}  // namespace tally
