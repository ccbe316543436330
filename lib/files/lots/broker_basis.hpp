// The broker's cost basis for the lots of one position. It includes commissions, and also covers lots whose purchase is not in
// the statement. BrokerBasis assigns that cost to such lots, and checks our realized P&L against the broker's for all others.
#pragma once

#include <set>

#include "files/statements/broker_statement.hpp"

namespace tally {

// How reliable a lot's cost is, from the most to the least certain.
enum class LotCost : std::uint8_t {
  paid,
  other_method,  // the purchase is known, but the broker uses another cost method
  estimated,     // an estimate, which the broker's figure replaces
  unknown,       // the P&L is wrong unless the broker's figure is available
};

struct LotOrigin {
  LotCost cost = LotCost::paid;
  Quantity quantity{};  // the quantity on which `fee` was paid
  Money fee{};
  std::size_t source = 0;  // identifies an opening position, a transfer or a spin-off; 0 for a trade
};

// Cost corrections, by LotOrigin::source.
struct SourceCosts {
  std::map<std::size_t, Money> added{};
  std::set<std::size_t> unpriced{};  // sources whose cost was needed but is not in the statement
  bool is_applied = false;           // `added` is from an earlier pass, and is already in the lots
};

class BrokerBasis {
 public:
  void open(const ExecutionId& lot, const LotOrigin& origin) { origins_[lot] = origin; }
  void mark_estimated(const Lots& lots, Time opened_before = Time{INT64_MAX});
  // Copies the origins of `lots` from `from`, after a corporate action that turns `before` shares into `after`.
  void inherit(const BrokerBasis& from, const Lots& lots, Quantity after, Quantity before);

  bool has_uncertain_cost(const std::vector<TradeMatch>& matches) const;
  // Gives the matched lots the broker's `basis`, which is signed like them, and divides a lot that is matched in part. Returns
  // false and changes nothing if that needs a negative cost.
  bool assign_cost_basis(Restatement& book, const std::vector<TradeMatch>& matches, Money basis, SourceCosts& costs) const;
  void note_unpriced(const std::vector<TradeMatch>& matches, SourceCosts& costs) const;

  // Compares a trade's realized P&L with the broker's. Call it before booking the trade. `flat` means that the trade closes all
  // earlier lots.
  void compare(const ImportedTrade& imported, const std::vector<TradeMatch>& matches, bool flat, BrokerStatement& findings);
  // Reports mismatches only if the totals differ. Single rows may differ, because a statement combines the fills of overlapping
  // orders.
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
  bool other_method_ = false;  // the broker uses another cost method; reset when the position is flat
};

// The cost basis that the broker closed with this trade, signed like `closed`.
std::optional<Money> stated_basis(const ImportedTrade& imported, Quantity closed);

Quantity matched_quantity(const std::vector<TradeMatch>& matches);

}  // namespace tally
