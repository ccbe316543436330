// Every event that moves money or positions, as uniform changes of one owner's balances. Readers filter this stream, so that
// none of them can overlook a kind of event.
#pragma once

#include <functional>

#include "market/lots/lots.hpp"
#include "messages/message.hpp"

namespace tally {

// transfer: a deposit or a withdrawal.
enum class ChangeCause : std::uint8_t { fill, cross, correction, drift, cash_drift, position_fact, cash_fact, transfer };

// A change refers to its event, and is valid only during its visit. LotLedger adds `realized`, `basis` and `matches`.
struct LedgerChange {
  ChangeCause cause = ChangeCause::fill;
  InvestorId investor{};          // empty only in a drift that was assigned under rules 1
  SubscriptionId subscription{};  // empty: the investor's own cash
  ProductId product{};
  std::string_view currency{};  // of all amounts; empty: the account's
  Time at{};                    // the date of its lots
  Quantity quantity{};
  Price price{};
  Money cash{};  // with the residual, and after the fee
  Money fee{};
  Money realized{};
  Money basis{};                       // the change of the signed cost basis
  std::string_view base_currency{};    // of a currency pair, whose `quantity` is cash in this currency
  FactKind kind = FactKind::dividend;  // this and the next, of a fact
  std::uint64_t fact = 0;
  const CashRow* row = nullptr;  // of a cash fact
  std::vector<TradeMatch> matches{};
  Money unpaid{};       // receivables less payables
  Time effective_at{};  // zero: when it was recorded. dated_changes.hpp has the times of drifts and payments
  ExecutionId execution{};
  Multiplier multiplier = 1;                // unless it is a conversion or moves only cash
  const IntentId* intent = nullptr;         // of a fill, a cross or a correction
  Money residual{};                         // of a fill or a cross: the part of `cash` that goes to the buffer
  const ConvertedRow* converted = nullptr;  // of a conversion
  bool delivery = false;                    // to the receiver of `converted`. It follows the change of the row's subscription
  bool reprices = false;                    // one of the two opposite trades that correct a price
  bool reversal = false;                    // it takes back the booking `execution`, or a transfer

  bool moves_position() const { return quantity != Quantity{} && base_currency.empty() && !reprices; }
};

// Visits nothing if the event moves nothing. Capital that moves between an investor's own subscriptions is no change.
void for_each_ledger_change(const Message& event, const std::function<void(const LedgerChange&)>& visit);

}  // namespace tally
