// The part of the backtest's Recorder that applies ledger changes to the cash, positions, fees and income of the account and of
// each investor.
#include <algorithm>

#include "app/backtest/results/record.hpp"

namespace tally::backtest {
namespace {

// Applies the cash side of a change. Buying a currency pair also adds cash in its base currency.
void post_cash(Money& cash, OtherBalances& other, const LedgerChange& change) {
  (change.currency.empty() ? cash : other.cash[std::string(change.currency)]) += change.cash;
  if (change.row) other.owed[std::string(change.currency)] += change.unpaid;
  if (!change.base_currency.empty())
    other.cash[std::string(change.base_currency)] += notional(Price::whole(1), change.quantity, 1);
}

}  // namespace

// Whether a row belongs in the results. The recipient's side of a fee is left out, so that all results are net of fees.
bool Recorder::counts(const CashRow& row) const { return !row.earned && investors_.contains(row.investor); }

// Fills and internal crosses are posted only to investors here. The account books each fill separately, as the venue reported it,
// and a cross leaves the account unchanged.
void Recorder::post_changes(const Message& event) {
  for_each_ledger_change(event, [this](const LedgerChange& change) {
    if (change.row && !counts(*change.row)) return;
    if (plan_ && change.cause == ChangeCause::transfer) post_payment(change);
    post_to_investor(change);
    if (change.cause != ChangeCause::fill && change.cause != ChangeCause::cross) post_to_account(change);
    if (change.row) post_income(change);
  });
}

void Recorder::begin_plans(Time began, Mark current) {
  plan_.emplace(config_, began, initial_);
  current_price_ = std::move(current);
}

void Recorder::post_payment(const LedgerChange& change) {
  plan_->add_payment({change.at, equity(current_price_), change.cash});
  investors_[change.investor].deposit += change.cash;
}

void Recorder::post_to_account(const LedgerChange& change) {
  post_cash(cash_, other_, change);
  fees_ += in_account(change.fee, change.currency);
  if (!change.moves_position()) return;
  const ProductDefined* defined = held(change.product).product;
  const auto open = std::ranges::find(open_, defined, &OpenPosition::product);
  if (open == open_.end()) return open_.push_back({defined, multiplier_of(*defined), change.quantity});
  open->quantity += change.quantity;
  if (open->quantity == Quantity{}) open_.erase(open);
}

void Recorder::post_to_investor(const LedgerChange& change) {
  Share& share = shares_[pair_of(change.investor, change.product)];
  if (!share.investor) share.investor = &investors_[change.investor];
  post_cash(share.investor->cash, share.investor->other, change);
  share.investor->fees += in_account(change.fee, change.currency);
  if (!change.moves_position()) return;
  if (!share.position) share.position = &share.investor->position[change.product];
  *share.position += change.quantity;
}

void Recorder::post_income(const LedgerChange& change) {
  const CashRow& row = *change.row;
  for (const auto& [kind, amount] : {std::pair{change.kind, row.amount() - row.tax}, {FactKind::withholding_tax, row.tax}}) {
    if (amount == Money{}) continue;
    investors_[change.investor].income += in_account(amount, change.currency);
    income_[kind] += in_account(amount, change.currency);
  }
}

}  // namespace tally::backtest
