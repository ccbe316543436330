// The stream of ledger changes, with the FIFO lots that give their cost basis and realized P&L. Transfers are left out.
//
// Each change conserves money: cash + receivable - payable + basis == realized - fee + its income lines.
// The two changes of a move do so only together.
#pragma once

#include <map>
#include <unordered_map>

#include "market/lots/ledger_changes.hpp"
#include "market/lots/checkpoints.hpp"
#include "market/lots/conversion.hpp"

namespace tally {

// How trades are matched with lots.
// - subscription: each subscription has its own lots. Moved lots keep their dates and costs.
// - tax: fees are part of costs and proceeds, and all subscriptions of an investor share their lots.
// - round_trips: like `subscription`, but each trade also lists the lots that it closed, as with `tax`. A move
//   counts as a trade at the mark.
enum class LotMatching : std::uint8_t { subscription, tax, round_trips };

class LotLedger {
 public:
  using Visit = std::function<void(const LedgerChange&)>;

  struct Position {
    Lots lots{};
    LotCheckpoints checkpoints{};
  };
  struct State {
    std::map<SubscriptionId, InvestorId> owners{};
    std::map<ProductId, Multiplier> multipliers{};
    std::map<ProductId, std::map<SubscriptionId, Position>> positions{};
  };

  explicit LotLedger(LotMatching matching, Visit visit = {}) : matching_(matching), visit_(std::move(visit)) {}

  // Call with every event of the account, in order. Each change is applied to the lots before it is visited.
  void fold(const Message& event) { fold(event, visit_); }
  void fold(const Message& event, const Visit& visit);

  Multiplier multiplier(ProductId product) const;
  const Lots& lots(ProductId product, SubscriptionId subscription) const;

  // Snapshot and restore, for caching.
  State state() const;
  void restore(const State& state);

 private:
  void apply(const Message& event, LedgerChange& change, LotConversion& conversion);
  void apply_move(const InternalNettingSettled& cross, LedgerChange& change, Lots& moved);
  void apply_trade(LedgerChange& change);
  void apply_conversion(const PositionsConverted& event, LedgerChange& change, LotConversion& conversion);
  void apply_reversal(LedgerChange& change);
  LedgerChange restate(const LotsRestated& restated);
  Position& position_for(const LedgerChange& change);

  LotMatching matching_;
  Visit visit_;
  std::map<SubscriptionId, InvestorId> owners_;
  std::unordered_map<ProductId, Multiplier> multipliers_;
  std::unordered_map<ProductId, std::unordered_map<SubscriptionId, Position>> positions_;
};
BOOST_DESCRIBE_STRUCT(LotLedger::Position, (), (lots, checkpoints))
BOOST_DESCRIBE_STRUCT(LotLedger::State, (), (owners, multipliers, positions))

}  // namespace tally
