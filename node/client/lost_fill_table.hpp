// The table of a restored account's lost fills with their proposed owners, and its booking, for the command line and the API.
#pragma once

#include "node/client/account_trial.hpp"
#include "node/client/lost_owners.hpp"

namespace tally {

struct LostFillRow {
  std::uint64_t fill = 0;
  Time at;
  ProductId product;
  Quantity quantity;  // signed
  Price price;
  OwnerBasis basis = OwnerBasis::none;
  bool is_estimate = false;
  std::vector<DriftShare> shares{};  // empty if the fill stays unassigned
};
BOOST_DESCRIBE_STRUCT(LostFillRow, (), (fill, at, product, quantity, price, basis, is_estimate, shares))

struct LostFillTable {
  std::vector<LostFillRow> fills{};  // oldest first
  std::string problem{};             // why the first row without shares has none
  std::string doubt{};               // as in ProposedOwners
};
BOOST_DESCRIBE_STRUCT(LostFillTable, (), (fills, problem, doubt))

// Each proposal depends on the earlier ones, which are tried out. The table proposes nothing after a fill without owners. A
// choice for an assigned fill is ignored. Throws Denied if a choice is impossible.
LostFillTable propose_lost_fills(AccountDryRun& trial, const std::vector<OwnerChoice>& choices);

struct FillOwners {
  std::uint64_t fill = 0;
  std::vector<DriftShare> shares;
};
BOOST_DESCRIBE_STRUCT(FillOwners, (), (fill, shares))

struct LostFillsAssigned {
  std::uint32_t assigned = 0;
  std::vector<std::uint64_t> transfers{};  // the requests that a second operator must approve, in this order
};
BOOST_DESCRIBE_STRUCT(LostFillsAssigned, (), (assigned, transfers))

// Each fill is one booking. Fills that have owners or wait for approval are skipped, so an interrupted call can be repeated.
// Throws as submit_once() and require_booked().
LostFillsAssigned assign_lost_fills(NodeAccess& node, const std::vector<FillOwners>& fills, OperatorId by,
                                    const std::string& producer);

}  // namespace tally
