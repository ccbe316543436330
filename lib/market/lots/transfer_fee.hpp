// Attribution of a broker's deposit or withdrawal fee to an investor. Statement imports and adapter reports share this rule.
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
  int direction = 0;                      // 1 for a deposit, -1 for a withdrawal, 0 if unknown
  std::vector<Money> transfer_amounts{};  // amounts of the broker's transfers that may have caused the fee, excluding the fee
};

struct TransferFeeOwner {
  std::optional<InvestorId> investor{};  // if unset, an operator must name the investor
  bool has_paid = false;                 // the booked transfer includes the fee
  std::set<InvestorId> candidates{};
};

TransferFeeOwner transfer_fee_owner(const TransferFee& fee, std::span<const BookedTransfer> booked);

}  // namespace tally
