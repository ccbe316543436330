// One book's lots as the broker values them. The broker's cost basis includes commissions, and it knows the cost of lots that the
// statement does not show being bought. This class prices such lots, and compares the P&L of all others.
#pragma once

#include <set>

#include "files/statements/broker_statement.hpp"

namespace tally {

enum class LotCost : std::uint8_t {
  paid,
  other_method,  // paid, but the broker adjusts it
  estimated,     // the broker's figure replaces it
  unknown,       // the same, and the result is wrong without that figure
};

struct LotOrigin {
  LotCost cost = LotCost::paid;
  Quantity quantity{};  // that bears the fee
  Money fee{};
  std::size_t source = 0;  // identifies an opening position, a transfer or a spin-off; 0: a trade
};

// The corrections to each source's cost.
struct SourceCosts {
  std::map<std::size_t, Money> added{};
  std::set<std::size_t> unpriced{};  // their cost was needed, and the statement does not show it
  bool known = false;                // `added` is from an earlier pass, and is already in the lots
};

class BrokerBasis {
 public:
  void open(const ExecutionId& lot, const LotOrigin& origin) { origins_[lot] = origin; }
  void mark_estimated(const Lots& lots, Time opened_before = Time{INT64_MAX});
  // For lots of `from` that become `after` shares per `before`.
  void inherit(const BrokerBasis& from, const Lots& lots, Quantity after, Quantity before);

  bool needs_price(const std::vector<TradeMatch>& matches) const;
  // Gives the matched lots the broker's `basis`, which is signed like them, and divides a lot that is matched in part. Returns
  // false and changes nothing if that needs a negative cost.
  bool price(Restatement& book, const std::vector<TradeMatch>& matches, Money basis, SourceCosts& costs) const;
  void note_unpriced(const std::vector<TradeMatch>& matches, SourceCosts& costs) const;

  // Takes a trade before it is booked. `flat`: it leaves none of the earlier lots.
  void compare(const ImportedTrade& imported, const std::vector<TradeMatch>& matches, bool flat, BrokerStatement& findings);
  // Rows may differ while their sum agrees, because a statement combines the fills of overlapping orders.
  void report(BrokerStatement& findings);

 private:
  LotOrigin origin_of(const TradeMatch& match) const;
  Money opening_fees(const std::vector<TradeMatch>& matches) const;

  struct Comparison {
    Money stated{}, net{}, gross{}, rounding{}, turnover{};
    std::string subject{};
    std::size_t rows = 0;
    bool complete = true;
    std::vector<StatementMismatch> differing{};
  };
  std::map<ExecutionId, LotOrigin> origins_;
  Comparison pending_;
  bool other_method_ = false;  // until the position is flat
};

// The cost basis that the broker closed with this trade, signed like `closed`.
std::optional<Money> stated_basis(const ImportedTrade& imported, Quantity closed);

Quantity matched_quantity(const std::vector<TradeMatch>& matches);

}  // namespace tally
