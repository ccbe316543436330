// Refuses a withdrawal or a fee charge while the investor's equity is uncertain, because of a stale price or an open drift
// (reconciliation break). Each function returns an error, or an empty string if the command may proceed.
#include "node/account/admission/withdrawal_guard.hpp"

#include <algorithm>

#include "actors/investor/investor.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

std::string stale_mark_error(ProductId product) {
  return "PRICE_UNKNOWN: the price of " + std::string(product.text()) +
         " is stale, and the broker has not delivered a current one. Check `tally status`, then retry";
}

std::string uncertain_equity_error(ShardReading& reading, Symbol account, const WithdrawFunds& withdrawal, bool prices_known,
                                   const std::set<ProductId>& unpriced) {
  const Investor::State& investor = reading.state<Investor>(withdrawal.investor.symbol());
  if (investor.answered.look({{}, withdrawal.key}, {}) != KeyMatch::no) return "";  // a retry gets the original outcome
  if (investor.withdrawal && investor.withdrawal->key == withdrawal.key) return "";
  for (const auto& [name, holding] : investor.holdings)
    if (prices_known && holding.stake.position != Quantity{} && unpriced.contains(holding.product))
      return stale_mark_error(holding.product);
  const auto& drifts = reading.state<Reconciliation>(account).drifts;
  const auto unvalued = std::ranges::find_if(investor.holdings, [&](const auto& holding) {
    const auto affects_holding = [&](const auto& drift) {
      return drift.second.kind == DriftKind::position && drift.second.product == holding.second.product;
    };
    return holding.second.stake.position != Quantity{} && (!prices_known || std::ranges::any_of(drifts, affects_holding));
  });
  if (unvalued == investor.holdings.end()) return "";
  const std::string investor_name(withdrawal.investor.text()), product(unvalued->second.product.text());
  if (!prices_known)
    return "PRICE_UNKNOWN: the venue is unreachable, and the amount that " + investor_name +
           " can withdraw depends on the current price of " + product + ". Retry when the venue is connected";
  return "DRIFT_OPEN: the broker's position in " + product + " differs from the books, so the equity of " + investor_name +
         " may be overstated. Resolve the drift (see tally drift list), then retry";
}

std::string check_fee_charge_prices(const ChargeFees& charge, const std::set<ProductId>& unpriced, AdmissionContext& context) {
  if (unpriced.empty()) return "";
  const TreasuryState& treasury = context.reading().state<Treasury>(context.account);
  if (treasury.fees.keys.find(fingerprint_of(charge.key.text()))) return "";  // a retry
  const auto investor_index = treasury.account_index.find(charge.investor);
  for (const ProductId product : unpriced)
    if (investor_index == treasury.account_index.end() || treasury.accounts[investor_index->second].positions.contains(product))
      return stale_mark_error(product);
  return "";
}

}  // namespace

std::string worth_in_doubt(const Journal& journal, Symbol account, const WithdrawFunds& withdrawal, bool prices_known,
                           const std::set<ProductId>& unpriced) {
  ShardReading reading(journal, account);
  return uncertain_equity_error(reading, account, withdrawal, prices_known, unpriced);
}

std::string refusal_by_valuation(Message& command, AdmissionContext& context) {
  const auto condition = [&] { return context.venue ? context.venue() : VenueCondition{}; };
  if (const auto* charge = get_if<ChargeFees>(&command)) return check_fee_charge_prices(*charge, condition().unpriced, context);
  Boxed<WithdrawFunds> withdrawal;
  if (const auto* requested = get_if<WithdrawFunds>(&command)) withdrawal = *requested;
  if (const auto* closing = get_if<CloseInvestor>(&command)) {
    withdrawal.emplace().key = closing->key;
    withdrawal->investor = closing->investor;
  }
  if (auto* step = get_if<AdvanceTransfer>(&command)) {
    const Transfer* transfer = context.reading().state<Transfers>(context.account).find(step->transfer);
    if (transfer && transfer->status == TransferStatus::requested) withdrawal = transfer->command.withdrawal;
    step->prices_for = withdrawal ? withdrawal->investor : InvestorId{};
  }
  if (!withdrawal) return "";
  const VenueCondition venue = condition();
  if (!venue.withdrawal_refusal.empty()) return venue.withdrawal_refusal;
  return uncertain_equity_error(context.reading(), context.account, *withdrawal, venue.reachable, venue.unpriced);
}

}  // namespace tally
