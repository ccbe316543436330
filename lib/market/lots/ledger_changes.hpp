// A uniform view of all events that move money or positions. Each event is decoded into changes of one owner's balances, so that
// consumers cannot overlook an event type.
#pragma once

#include <functional>

#include "market/lots/lots.hpp"
#include "messages/message.hpp"

namespace tally {

// A drift is an assigned reconciliation break. A fact is a corporate action or a payment that is not a trade. A transfer is a
// deposit or a withdrawal.
enum class ChangeCause : std::uint8_t { fill, cross, correction, drift, cash_drift, position_fact, cash_fact, transfer };

// A change points into its event, and is valid only during the callback. LotLedger adds `realized`, `basis` and `matches`.
struct LedgerChange {
  ChangeCause cause = ChangeCause::fill;
  InvestorId investor{};          // empty only for a drift that was assigned under rules version 1
  SubscriptionId subscription{};  // empty for the investor's own cash
  ProductId product{};
  std::string_view currency{};  // applies to all amounts, empty for the account currency
  Time at{};                    // the date used for lots
  Quantity quantity{};
  Price price{};
  Money cash{};  // includes the residual, net of the fee
  Money fee{};
  Money realized{};
  Money basis{};                       // the change of the signed cost basis
  std::string_view base_currency{};    // set for a currency pair, whose `quantity` is cash in this currency
  FactKind kind = FactKind::dividend;  // `kind` and the number `fact` are set only for a fact
  std::uint64_t fact = 0;
  const CashRow* row = nullptr;  // set for a cash fact
  std::vector<TradeMatch> matches{};
  Money unpaid{};       // receivables less payables
  Time effective_at{};  // zero means the time of recording. See dated_changes.hpp for drifts and payments
  ExecutionId execution{};
  Multiplier multiplier = 1;                // not set for a conversion or a cash-only change
  const IntentId* intent = nullptr;         // set for a fill, a cross or a correction
  Money residual{};                         // the part of a fill's or cross's `cash` that goes to the rounding buffer
  const ConvertedRow* converted = nullptr;  // set for a conversion
  bool delivery = false;                    // the receiving side of `converted`, visited after the delivering side
  bool reprices = false;                    // one of the two opposite trades that correct a price
  bool reversal = false;                    // reverses the booking `execution`, or a transfer
  bool is_move = false;                     // a cross that passes lots between one investor's subscriptions
  bool restates = false;                    // a LotsRestated, which changes only `realized` and `basis`. LotLedger adds it

  bool moves_position() const { return quantity != Quantity{} && base_currency.empty() && !reprices; }
};

// Calls `visit` for each change in the event, if any. Capital moved between an investor's own subscriptions is not reported.
void for_each_ledger_change(const Message& event, const std::function<void(const LedgerChange&)>& visit);

}  // namespace tally
