// Decodes each event that moves money or positions into uniform changes of one owner's balances. A drift is a reconciliation
// break. A fact is a corporate action or a payment that is not a trade.
#include "market/lots/ledger_changes.hpp"

#include <boost/mp11/algorithm.hpp>
#include <utility>

#include "market/lots/conversion.hpp"
#include "market/lots/correction.hpp"

namespace tally {
namespace {

using VisitChange = std::function<void(const LedgerChange&)>;

using DecodedEvents = boost::mp11::mp_list<FillSplit, InternalNettingSettled, FillCorrected, DriftResolved, CashAttributed,
                                           PositionsConverted, PositionsSettled, InvestorLedgerUpdated>;

// These events record terms or decisions, duplicate a decoded event, or move capital or cost basis within one investor's books.
using EventsThatMoveNothing =
    boost::mp11::mp_list<ApprovalRequested, ApprovedWithdrawalDenied, BufferAdjusted, CapitalAllotted, CapitalReleased,
                         CommandApproved, DayAccrued, DepositsChecked, FactRecorded, FeeTermsSet, FeesAssessed, GroupUpdated,
                         InvestorCeilingSet, InvestorNamed, LossLimitClosed, LossLimitReached, LotsReceived, LotsReplayed,
                         LotsRestated, LotsTransferred, MarginUpdated, PayerAssigned, PaymentDeclared, PayoutCleared, PayoutHeld,
                         PayoutRequested, PeriodClosed, PnlUpdated, PositionUpdated, PriceConfirmed, ProductTermsApplied,
                         ShortfallUpdated, SubscriptionUpdated, TransferPolicyApplied, TransferUpdated, VenuePermissionsApplied,
                         WithdrawalCancelled, WithdrawalRequested, WithdrawalSettled>;

template <class M>
struct IsClassified : std::true_type {};
template <class M>
requires(M::about.layer == Layer::ledger) struct IsClassified<M>
    : std::bool_constant<boost::mp11::mp_contains<DecodedEvents, M>::value !=
                         boost::mp11::mp_contains<EventsThatMoveNothing, M>::value> {
};
static_assert(boost::mp11::mp_all_of<AnyMessage, IsClassified>::value,
              "decode the new ledger event, or list it as moving nothing");

template <class Trade>
void decode_trade(const Trade& trade, LedgerChange change, const VisitChange& visit) {
  change.product = trade.batch.product;
  change.currency = trade.currency;
  change.base_currency = trade.base_currency;
  change.execution = trade.execution;
  change.multiplier = multiplier_of(trade);
  for (const SplitRow& row : trade.rows) {
    change.investor = row.investor;
    change.subscription = row.intent.subscription;
    change.intent = &row.intent;
    change.quantity = row.quantity;
    change.cash = row.cash + row.residual;
    change.residual = row.residual;
    change.fee = row.fee;
    visit(change);
  }
}

void decode_changes(const FillSplit& fill, const VisitChange& visit) {
  decode_trade(fill, {.cause = ChangeCause::fill, .at = fill.at, .price = fill.price, .effective_at = fill.at}, visit);
}

void decode_changes(const InternalNettingSettled& cross, const VisitChange& visit) {
  decode_trade(
      cross,
      {.cause = ChangeCause::cross, .at = cross.mid_at, .price = cross.mid, .is_move = cross.batch.kind == BatchKind::move},
      visit);
}

void decode_changes(const FillCorrected& corrected, const VisitChange& visit) {
  LedgerChange change{ChangeCause::correction, {}, {}, corrected.product, corrected.currency, corrected.at};
  change.base_currency = corrected.base_currency;
  change.effective_at = corrected.filled_at;
  change.multiplier = multiplier_of(corrected);
  change.reprices = corrected.price.has_value();
  for (const CorrectedRow& row : corrected.rows) {
    change.investor = row.investor;
    change.subscription = row.intent.subscription;
    change.intent = &row.intent;
    Money fee = row.fee;
    for (const LotFill& trade : trades_of(corrected, row.quantity)) {
      change.execution = trade.execution;
      change.quantity = trade.quantity;
      change.price = trade.price;
      change.fee = std::exchange(fee, {});
      change.cash = -notional(trade.price, trade.quantity, trade.multiplier) - change.fee;
      visit(change);
    }
  }
}

void decode_changes(const DriftResolved& drift, const VisitChange& visit) {
  if (drift.resolution != DriftResolution::assigned || (drift.kind != DriftKind::cash && !drift.subscription)) return;
  LedgerChange change{ChangeCause::cash_drift,
                      drift.investor.value_or(InvestorId{}),
                      drift.subscription.value_or(SubscriptionId{}),
                      drift.product,
                      drift.cash_currency,
                      drift.trade_time()};
  change.reversal = drift.reverses != 0;
  change.execution = ExecutionId("drift:" + std::to_string(change.reversal ? drift.reverses : drift.drift));
  change.cash = drift.amount;
  if (drift.kind == DriftKind::cash) return visit(change);
  change.cause = ChangeCause::drift;
  change.base_currency = drift.base_currency;
  change.quantity = drift.quantity;
  change.price = drift.price;
  change.multiplier = multiplier_of(drift);
  change.cash = -notional(drift.price, drift.quantity, change.multiplier);
  visit(change);
}

template <class Fact>
LedgerChange change_of_fact(ChangeCause cause, const Fact& event) {
  return {.cause = cause,
          .product = event.product,
          .currency = event.currency,
          .at = event.effective_at,
          .kind = event.kind,
          .fact = event.fact,
          .effective_at = event.effective_at,
          .execution = fact_execution(event.fact)};
}

void decode_changes(const CashAttributed& event, const VisitChange& visit) {
  LedgerChange change = change_of_fact(ChangeCause::cash_fact, event);
  for (const CashRow& row : event.rows) {
    change.investor = row.investor;
    change.subscription = row.subscription;
    change.cash = row.cash + row.residual;
    change.unpaid = row.receivable - row.payable;
    change.row = &row;
    visit(change);
  }
}

void decode_changes(const PositionsConverted& event, const VisitChange& visit) {
  for (const ConvertedRow& row : event.rows) {
    LedgerChange change = change_of_fact(ChangeCause::position_fact, event);
    change.investor = row.investor;
    change.subscription = row.subscription;
    change.quantity = row.after - row.before;
    change.converted = &row;
    change.reversal = event.reversal;
    if (!row.receiver.empty()) {
      visit(change);
      change.delivery = true;
      change.subscription = row.receiver;
      change.product = event.into;
      change.quantity = row.delivered;
    }
    change.price = event.price;
    change.cash = row.cash + row.residual;
    change.fee = row.fee;
    visit(change);
  }
}

void decode_changes(const PositionsSettled& event, const VisitChange& visit) {
  LedgerChange change = change_of_fact(ChangeCause::position_fact, event);
  change.price = event.price;
  change.multiplier = multiplier_of(event);
  for (const SettledRow& row : event.rows) {
    change.investor = row.investor;
    change.subscription = row.subscription;
    change.quantity = row.quantity;
    change.cash = row.cash + row.residual;
    change.residual = row.residual;
    change.fee = row.fee;
    visit(change);
  }
}

void decode_changes(const InvestorLedgerUpdated& moved, const VisitChange& visit) {
  visit({.cause = ChangeCause::transfer,
         .investor = moved.investor,
         .at = moved.at,
         .cash = moved.amount,
         .effective_at = moved.value_at.value_or(moved.reverses.value_or(moved.at)),
         .reversal = moved.reverses.has_value()});
}

template <class... Decoded>
void decode_one_of(boost::mp11::mp_list<Decoded...>, const Message& event, const VisitChange& visit) {
  const auto decode_found = [&](const auto* body) {
    if (body) decode_changes(*body, visit);
  };
  (decode_found(std::get_if<Decoded>(&event)), ...);
}

}  // namespace

void for_each_ledger_change(const Message& event, const VisitChange& visit) { decode_one_of(DecodedEvents{}, event, visit); }

}  // namespace tally
