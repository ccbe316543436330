// Every ledger event as uniform changes of cash, position and cost basis, with the FIFO lots that give their realized P&L.
//
// Each change conserves money: cash + receivable - payable + basis == realized - fee + its income lines. In a currency pair,
// `quantity` is foreign cash instead of a position.
#pragma once

#include <functional>
#include <map>
#include <unordered_map>

#include "market/lots/lots.hpp"
#include "messages/message.hpp"

namespace tally {

enum class ChangeCause : std::uint8_t { fill, cross, correction, drift, cash_drift, position_fact, cash_fact };

struct LedgerChange {
  ChangeCause cause = ChangeCause::fill;
  InvestorId investor;
  SubscriptionId subscription;  // empty: the investor's own cash
  ProductId product;
  std::string_view currency;  // of all amounts; empty: the account's
  Time at;
  Quantity quantity{};
  Price price{};
  Money cash{};  // with the residual, and after the fee
  Money fee{};
  Money realized{};
  Money basis{};                       // the change of the signed cost basis
  std::string_view base_currency{};    // of a currency pair
  FactKind kind = FactKind::dividend;  // this and the next, of a fact
  std::uint64_t fact = 0;
  const CashRow* row = nullptr;       // of a cash fact
  std::vector<TradeMatch> matches{};  // only with LotMatching::tax
};

// tax: fees are part of costs and proceeds, and all subscriptions of an investor share their lots.
enum class LotMatching : std::uint8_t { subscription, tax };

class LotLedger {
 public:
  using Visit = std::function<void(const LedgerChange&)>;

  LotLedger(LotMatching matching, Visit visit) : matching_(matching), visit_(std::move(visit)) {}

  // Takes every event of the account in order. A change refers to `event`, and is valid only during its visit.
  void fold(const Message& event);

  Multiplier multiplier(ProductId product) const;

 private:
  void fold_fill(const FillSplit& fill);
  void fold_cross(const InternalNettingSettled& cross);
  void fold_correction(const FillCorrected& corrected);
  void fold_drift(const DriftResolved& drift);
  void fold_cash(const CashAttributed& event);
  void fold_conversion(const PositionsConverted& event);
  void fold_settlement(const PositionsSettled& event);

  void trade_rows(LedgerChange change, LotFill fill, const std::vector<SplitRow>& rows);
  void trade(LedgerChange& change, LotFill fill);
  void deliver(LedgerChange& change, const Lots& delivered);
  Lots& lots_of(const LedgerChange& change);

  LotMatching matching_;
  Visit visit_;
  std::unordered_map<SubscriptionId, InvestorId> owners_;
  std::unordered_map<ProductId, Multiplier> multipliers_;
  std::unordered_map<ProductId, std::unordered_map<SubscriptionId, Lots>> lots_;
};

}  // namespace tally
