// The owner of a broker's fee for a deposit or a withdrawal. Statements and adapters' reports share this rule.
#pragma once

#include <set>
#include <span>

#include "messages/accounting.hpp"

namespace tally {

// In an adapter's report of such a fee, `AccountFact::symbol` is this text and the transfer's amount, or 0 if that is unknown.
inline constexpr std::string_view transfer_fee_prefix = "transfer ";

// A deposit (positive) or a withdrawal (negative) in the books.
struct BookedTransfer {
  InvestorId investor;
  Money amount;
  Time at;
  bool operator==(const BookedTransfer&) const = default;
};

struct TransferFee {
  Money amount;  // a cost is negative
  Time at;
  int direction = 0;            // the sign of its transfer; 0: unknown
  std::vector<Money> beside{};  // the broker's transfers to which it may belong, without the fee
};

struct TransferFeeOwner {
  std::optional<InvestorId> investor{};  // none: an operator must name one
  bool has_paid = false;                 // the booked transfer includes the fee
  std::set<InvestorId> candidates{};
};

TransferFeeOwner transfer_fee_owner(const TransferFee& fee, std::span<const BookedTransfer> booked);

}  // namespace tally
