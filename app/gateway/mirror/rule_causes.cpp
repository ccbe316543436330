#include "app/gateway/mirror/rule_causes.hpp"

#include <map>
#include <string_view>

namespace tally {

std::string cause_of_rule(RuleId rule) {
  static const std::map<std::string_view, std::string_view> causes{
      // Halts
      {"TRADING_HALTED", "trading was halted"},
      {"SOURCE_HALTED", "trading was halted for the signal source"},
      {"INVESTOR_HALTED", "trading was halted for the investor"},
      {"SUBSCRIPTION_HALTED", "trading was halted for the subscription"},
      {"STRATEGY_OFF", "the strategy was disabled"},
      {"OPENINGS_STOPPED", "new positions were blocked before the order was filled"},
      {"ASK_AGAIN", "the order was cancelled by a halt or a corporate action"},
      {"INACTIVE", "the subscription was disabled"},
      {"CLOCK_UNCHECKED", "the node was checking its clock"},
      {"NOT_RECONCILED", "the account was not yet reconciled with the broker"},
      {"DRIFT_OPEN", "an operator had not yet resolved a difference from the broker's records"},
      // The account's limits
      {"ORDER_QUANTITY_EXCEEDED", "the account's limit on the order quantity would have been exceeded"},
      {"ORDER_NOTIONAL_EXCEEDED", "the account's limit on the order value would have been exceeded"},
      {"POSITION_LIMIT_EXCEEDED", "the account's position limit would have been exceeded"},
      {"GROSS_NOTIONAL_EXCEEDED", "the account's gross exposure limit would have been exceeded"},
      {"LEVERAGE_EXCEEDED", "the account's leverage limit would have been exceeded"},
      {"DRAWDOWN_EXCEEDED", "the account's drawdown limit was exceeded"},
      {"DAILY_LOSS_EXCEEDED", "the account's daily loss limit was exceeded"},
      {"DAILY_LOSS_PAUSE", "the account's daily loss limit was exceeded, so the entry waits until the UTC day ends"},
      {"OPEN_LIMIT_EXCEEDED", "the account's limit on open positions was reached"},
      {"BUDGET_EXCEEDED", "the signal source's exposure budget would have been exceeded"},
      {"BUDGET_MISSING", "the signal source had no exposure budget"},
      {"LIMIT_MISSING", "one of the account's risk limits was not set"},
      {"NO_OPEN_POSITION", "short selling is not allowed"},
      {"SHORT_NOT_ALLOWED", "the broker does not allow short selling"},
      // Sizing
      {"MARK_MISSING", "no price was available"},
      {"MARK_STALE", "the last price was too old"},
      {"MID_UNAVAILABLE", "no current bid and ask prices were available"},
      {"ENTRY_EXPIRED", "the entry could not be made in time"},
      {"STALE", "the signal was too old"},
      {"STOP_REQUIRED", "the signal had no stop ratio (stop_loss_ratio), which is needed to size the position"},
      {"VC_EXHAUSTED", "the subscription had no capital left"},
      {"BELOW_MIN_LOT", "the quantity was below the minimum lot size"},
      {"SIZE_OUT_OF_RANGE", "the quantity was too large"},
      {"MARGIN_INSUFFICIENT", "the subscription did not have enough capital for the broker's margin"},
      {"GROUP_EXIT_UNFILLED", "an exit of the group was not filled, so its slot and cash were not available"},
      {"NO_FREE_SLOT", "all slots of the group were in use"},
      {"PRODUCT_ENDED", "the product had expired or was no longer listed"},
      {"CONTRACT_EXPIRED", "the contract had expired"},
      {"PRODUCT_CONVERTED", "the product was split or exchanged before the order was filled"},
      // Currencies
      {"RATE_MISSING", "no exchange rate was available"},
      {"RATE_STALE", "the last exchange rate was too old"},
      {"PAIR_MISSING", "the account cannot convert this currency"},
      {"CURRENCY_PAIR", "a currency pair is traded only to convert cash"},
      {"CONVERSION_FAILED", "the currency conversion was not completed"},
      {"FOREIGN_CASH_MISSING", "the subscription did not have enough cash in the product's currency"},
      // Orders
      {"NOT_TRADING", "the product was not trading at the broker"},
      {"LOT_NOT_OF_VENUE", "the quantity did not fit the broker's lot size"},
      {"QUANTITY_BELOW_MINIMUM", "the quantity was below the broker's minimum"},
      {"NOTIONAL_BELOW_MINIMUM", "the order value was below the broker's minimum"},
      {"ORDER_REJECTED", "the broker rejected the order"},
      {"ORDER_DENIED", "the order was denied before it was sent"},
      {"ORDER_UNFILLED", "the order was not completely filled"},
      {"ORDER_CANCELED", "the order was cancelled"},
      {"ORDER_EXPIRED", "the order expired"},
      {"ORDER_UNANSWERED", "the broker did not respond"},
      {"CANCELLED", "the trade was cancelled before an order was sent"},
      {"NOT_JUDGED", "the risk check did not finish in time"},
      {"KEPT_AS_FEE", "the broker kept part of the quantity as its fee"},
      // Withdrawals
      {"CASH_MISSING", "the broker reports less cash than expected, and an operator must resolve the difference first"},
      {"COST_UNPRICED", "the broker charged a cost in another currency, and an operator must assign the cost first"},
      {"ENTITY_STOPPED", "a component of the server has stopped, and an operator must resume the component first"},
      {"FUNDS_HELD_BACK", "part of your equity is held back. Your statement shows how much you can withdraw"},
      {"PRICE_UNCONFIRMED", "a price jumped, and entries wait until it is confirmed or corrected"},
      {"PRICE_JUMP", "a price jumped as in a stock split, and the broker or an operator must confirm the position first"},
      {"RECONCILIATION_PENDING", "the account is being reconciled with the broker"},
      {"CURRENCY_DEBT", "a debt in another currency must be repaid first. An immediate withdrawal does that"},
      {"FEES_ACCRUED", "accrued fees must be paid first. Your statement shows how much you can withdraw"},
      // Transfers
      {"TRANSFERS_OFF", "the account does not track announced deposits"},
      {"TRANSFER_UNKNOWN", "you have no such deposit or withdrawal"},
      {"TRANSFER_STATE", "the deposit or withdrawal is too far along for this step"},
      {"TOO_MANY_TRANSFERS", "too many deposits and withdrawals are open. Cancel some, or wait for an operator"},
      {"APPROVAL_REQUIRED", "an operator must approve this first"},
      {"APPROVAL_EXPIRED", "the request was not approved in time"},
      {"APPROVAL_NEEDED", "your request is waiting for an operator's approval"},
      {"DEPOSIT_ANNOUNCED", "your deposit is announced, and will be credited when an operator confirms its arrival"},
      {"DEPOSIT_DUPLICATE", "two of your deposits look like one payment, so an operator must check them"},
      {"DEPOSIT_REVERSED", "a deposit was taken back, and is no longer part of your equity"},
      {"WITHDRAWAL_COLLECTED", "your withdrawal was taken from your equity, and is waiting to be sent to you"},
      // Alerts
      {"NEGATIVE_EQUITY", "your equity is below zero"},
      {"SHORTFALL_COVERED", "the negative equity is covered"},
      {"EXPIRY_APPROACHING", "a contract that you hold expires soon"},
      {"DELIVERY_UNAFFORDABLE", "the subscription's cash does not cover the delivery of an option that expires soon"},
      {"WITHDRAWAL_BOOKED", "your withdrawal was taken from your equity"},
      {"WITHDRAWAL_WAITING", "a withdrawal is on hold. Your statement gives the reason"},
      {"FORCED_FLAT_UNFILLED", "the position could not be closed yet, and the order will be retried"},
      {"REDUCTION_UNFILLED", "the position could not be reduced for a withdrawal"},
  };
  if (rule.empty()) return {};
  const auto found = causes.find(rule.text());
  return found == causes.end() ? "rule " + std::string(rule.text()) + " applied (an operator can give you the details)"
                               : std::string(found->second);
}

}  // namespace tally
