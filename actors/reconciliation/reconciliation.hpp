// Compares what the account's book holds with what the venue says it holds, and keeps the difference in sight.
//
// Laws
//  - What the provider reports and no book has is a drift at once: our position + open position drift = what the venue is known
//    to hold. A comparison confirms it, or says otherwise. Where the report does not say how much of what, the venue is asked at
//    once, and once more where it had been asked before.
//  - Money that the provider moved and nobody here owns (a fee in another currency, of a trade that is not ours) is a cash drift:
//    one for each product and currency, until an operator gives it to a subscription or an investor.
//  - Where the venue tells the account's balance, too: our cash + open cash drifts = that balance, while no position
//    drift is open.
//    This holds for each currency. The broker debits no notional for a margined position, so its value at the broker's reference
//    price counts as cash. Without that price the balance is not compared.
//  - A balance agrees if it differs by less than the minimum unit, or the unit in which the broker shows it. That tolerance never
//    accumulates. Rounding, accrued fees and small rewards count like open drifts, but need no operator (remainders.hpp).
//  - A split, a delivery or a settlement changes our position, and the venue is asked whether it agrees.
//  - Cash that is missing from that balance, beyond the pending transfers (pending_transfers.hpp), fails the reconciliation.
//  - At every comparison, over the union of both sides' products: our position + open position drift = the venue's.
//    The venue's truth wins; the drift is the account's own line until a fill explains it or an operator assigns it.
//  - A report that is not complete is no flat venue: it is asked for again, with back-off, a bounded number of times,
//    then an alert. A product that traded while the venue was asked is asked for again before it is called a drift.
//  - An order in doubt is asked about once nothing of it can be on its way any more, unless the venue spoke of it meanwhile.
//  - One request at a time; whoever asks meanwhile joins it. An answer to an older request is ignored.
//  - A drift that is open with the same difference is not reported again. One that changed is superseded by a new one.
//  - An order that the venue closed short of its quantity leaves a target_residual: wanted, not confirmed. It changes no
//    position. At most one a product; the next order on the product restates the target and supersedes it.
#pragma once

#include <boost/container/flat_map.hpp>
#include <map>
#include <optional>
#include <set>

#include "actors/reconciliation/restore_state.hpp"
#include "actors/rules/keys/answered.hpp"
#include "actors/entity.hpp"
#include "actors/reconciliation/cash_transit.hpp"
#include "actors/reconciliation/pending_transfers.hpp"
#include "actors/transfers/in_transit.hpp"
#include "messages/accounting.hpp"

namespace tally {

// The cause of a request that does not join an open one, because the response to that may be from before a stock split.
inline constexpr const char* price_jump_cause = "price jump";

// A request that the venue has not answered.
struct VenueRequest {
  std::uint64_t number = 0;
  std::string cause;
  std::uint32_t attempt = 1;
  bool asked = true;        // false: waits for its next attempt
};
BOOST_DESCRIBE_STRUCT(VenueRequest, (), (number, cause, attempt, asked))

struct CoinRemainder {
  bool is_coin = false;
  Quantity quantity;               // at the broker, and not in the books yet
  Quantity peak;                   // the largest position so far
  Price price;                     // of the newest fill
  std::uint32_t fees_in_kind = 0;  // since the position last agreed, as is the next
  Quantity bought;                 // by fills that may have been taken for a reward
  Quantity unheld{};               // the part of `quantity` that arrived without holders, as the treasury knows it
};
BOOST_DESCRIBE_STRUCT(CoinRemainder, (), (is_coin, quantity, peak, price, fees_in_kind, bought, unheld))

struct CashRemainder {
  bool only_coins = false;  // the account has traded nothing else
  Money rounding;           // of the fills since `fills_from`
  std::optional<Time> fills_from;
  Money reward;
  Money older_reward;  // the part of `reward` that was there at `older_since`
  Time older_since;
  Money fees;                       // accrued, and already taken from the balance
  Money accrued;                    // as last reported
  Time fees_seen;                   // when a report last covered `fees`
  Money ignored;                    // the last difference within the tolerance
  std::uint32_t inexact_fills = 0;  // since the last comparison, with a fraction of the minimum unit
  Money credited;                   // to the books since the last comparison
  std::optional<Money> withdrawal;  // the smallest one since the balance last agreed
  std::optional<Time> rewarded_at{};  // of the last reward, or else of the first comparison

  Money total() const { return rounding + reward - fees; }
};
BOOST_DESCRIBE_STRUCT(CashRemainder, (),
                      (only_coins, rounding, fills_from, reward, older_reward, older_since, fees, accrued, fees_seen, ignored,
                       inexact_fills, credited, withdrawal, rewarded_at))

// The fees that were paid in a coin in which the books keep no balance.
struct OutsideFees {
  Money total;
  std::optional<Time> notified_at;
};
BOOST_DESCRIBE_STRUCT(OutsideFees, (), (total, notified_at))

// The sum of the self-test's fills in one product, until it is settled (selftest_fills.hpp).
struct SelftestFills {
  Quantity quantity;
  Money cash;
  Quantity dust_max;  // the fractions of a lot in its purchases
  Price price;        // of the newest fill
};
BOOST_DESCRIBE_STRUCT(SelftestFills, (), (quantity, cash, dust_max, price))

struct ComparedPosition {
  Quantity ours;            // from confirmed fills and assigned drift
  Quantity reported;        // in the venue's last complete report
  bool moved = false;       // a fill came since the venue was asked
  Multiplier multiplier;
  Money last_fill{};        // the notional of the newest fill, which bounds its fee
  std::string currency{};   // as in ProductDefined
  std::string base_currency{};
  bool margined = false;
  std::optional<Price> reference{};  // in the venue's last complete report
  std::optional<Quantity> adjusted{};  // the part of `ours` that did not come from trades; none: there never was one
  CoinRemainder remainder{};
  Quantity unassigned{};  // by the trades that the broker has reported since the last drift ended
  Money unassigned_cash{};
  Quantity lot{};
  Quantity selftest_dust{};  // at the broker, and written off in the books
  bool negative_prices = false;
};
BOOST_DESCRIBE_STRUCT(ComparedPosition, (),
                      (ours, reported, moved, multiplier, last_fill, currency, base_currency, margined, reference, adjusted,
                       remainder, unassigned, unassigned_cash, lot, selftest_dust, negative_prices))

// The account's cash in a foreign currency.
struct ComparedBalance {
  Money ours;
  std::optional<Money> reported;  // in the venue's last complete report
  Money minimum_unit = one_cent;
};
BOOST_DESCRIBE_STRUCT(ComparedBalance, (), (ours, reported, minimum_unit))

struct OpenDrift {
  DriftKind kind = DriftKind::position;
  ProductId product;
  Quantity difference;
  Time first_seen;
  Money amount{};           // of a cash drift
  std::string currency{};   // of the amount; empty: the account's
  std::optional<DriftOrigin> origin{};
};
BOOST_DESCRIBE_STRUCT(OpenDrift, (), (kind, product, difference, first_seen, amount, currency, origin))

// An order from its command to its end; one that ended short stays until the product's next order, for its residual and
// its late fills.
struct TrackedOrder {
  ProductId product;
  Side side = Side::buy;
  bool filled = false;            // at least in part
  bool cancelled_by_us = false;   // its shortness was wanted
  bool in_doubt = false;          // nobody knows whether the venue has it
  Quantity residual;              // signed: wanted and not confirmed when it ended
  bool is_stop = false;           // a protective stop, which leaves no residual
};
BOOST_DESCRIBE_STRUCT(TrackedOrder, (), (product, side, filled, cancelled_by_us, in_doubt, residual, is_stop))

// A subscription, which may take a drift of its product.
struct DriftTaker {
  ProductId product;
  InvestorId investor;
  ProductId current_product{};  // after the newest roll
};
BOOST_DESCRIBE_STRUCT(DriftTaker, (), (product, investor, current_product))

struct ReconciliationState {
  std::int64_t every_ms = 0;
  std::int64_t overlap_ms = 0;
  Time schedule_at;                    // ns 0: no schedule runs
  std::uint64_t request_count = 0;
  std::optional<VenueRequest> request;
  bool clean = false;                  // the last comparison was
  Time asked_at;                       // the newest question
  Time folded_to;                      // every execution before it is folded; ns 0: nobody knows
  std::uint64_t drift_count = 0;
  boost::container::flat_map<ProductId, ComparedPosition> positions;
  boost::container::flat_map<std::uint64_t, OpenDrift> drifts;       // by number
  boost::container::flat_map<ClientOrderId, TrackedOrder> orders;
  std::map<SubscriptionId, DriftTaker> subscriptions;
  std::set<InvestorId> investors;                                    // who may take cash
  std::string currency;                                              // the account's
  Money minimum_unit = one_cent;
  Answered<Quantity, 4'096> facts;                                   // VenueFactReported, by its id
  std::uint16_t rules = 1;                                           // as the newest ShardStarted said: how old events are folded
  Answered<std::uint64_t, 1'024> answered;                           // ResolveDrift, by key: the drift
  Money cash;                                                        // of the account: what came in, went out, was paid and received
  std::optional<Money> balance;                                      // the venue's word of it, in its last complete report
  CashTransit transit;
  std::int64_t transit_ms = default_cash_transit_ms;
  boost::container::flat_map<std::string, ComparedBalance> foreign;  // by the currencies of the products
  TransfersInTransit open_transfers;
  bool second_approval = false;                                      // a second person must approve the assignment of a drift
  bool sends_booked = false;                                         // the broker reports no positions, so requests list ours
  Money balance_rounding{};                                          // as in the newest BrokerTermsReported
  Time record_began{};                                               // as in the first one
  Time clean_to{};                                                   // `folded_to` of the last clean comparison
  CashRemainder remainder{};
  boost::container::flat_map<std::string, OutsideFees> outside_fees{};  // by coin
  PendingTransfers pending{};  // from rules 9 on, it replaces `transit` and `open_transfers`
  Money missing{};             // as of the last comparison of the balance
  std::uint64_t generation = 0;  // of the journal
  Boxed<RestoreState> restore{};
  boost::container::flat_map<ProductId, SelftestFills> selftest{};

  bool is_restoring() const { return restore && restore->phase != RestorePhase::ended; }
};
BOOST_DESCRIBE_STRUCT(ReconciliationState, (),
                      (every_ms, overlap_ms, schedule_at, request_count, request, clean, asked_at, folded_to, drift_count,
                       positions, drifts, orders, subscriptions, investors, currency, minimum_unit, facts, rules,
                       answered, cash, balance, transit, transit_ms, foreign, open_transfers, second_approval,
                       sends_booked, balance_rounding, record_began, clean_to, remainder, outside_fees, pending, missing,
                       generation, restore, selftest))

struct Reconciliation {
  static constexpr EntityKind kind = EntityKind::reconciliation;
  static constexpr int reducer_version = 17;

  static constexpr std::uint32_t attempts_max = 6;
  static constexpr std::int64_t answer_wait_ms = 30'000;
  static constexpr std::int64_t backoff_ms = 1'000;   // doubles with every attempt
  static constexpr std::int64_t doubt_wait_ms = order_in_flight_ns / ns_per_ms;

  using Inputs = inputs<AccountConfigured, ProductDefined, SubscriptionUpdated, InvestorLedgerUpdated, ShardStarted,
                        RequestReconciliation, ResolveDrift, DeadlineReached, OrderCommanded, OrderInDoubt, OrderAccepted,
                        OrderCancelCommanded, OrderCancelRejected, OrderFilled, OrderRejected, OrderCanceled, FillCorrected,
                        ReportMismatched, VenueFactReported, VenueStateFolded, PayoutHeld, CashAttributed, PositionsConverted,
                        PositionsSettled, FactMismatched, TransferUpdated, TransferPolicyApplied, CommandApproved,
                        BrokerTermsReported, BookingReversed, InvestorOpened, VenueStateReported, LostEntriesChecked,
                        SecondCopyFound, SecondCopyStopped>;
  using Events = events<VenueStateRequested, DriftDetected, DriftResolved, ReconciliationCompleted, CommandDenied, AlertTriggered,
                        DeadlineSet, ApprovalRequested, RestoreBegan, RestoreEnded, LostTradesCounted, LostFillAssigned,
                        SelftestSettled>;
  using State = ReconciliationState;

  static void decide(const State&, const AccountConfigured&, const Moment&, Out<Events>&);
  static void decide(const State&, const ShardStarted&, const Moment&, Out<Events>&);
  static void decide(const State&, const RequestReconciliation&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const VenueStateFolded&, const Moment&, Out<Events>&);
  static void decide(const State&, const ResolveDrift&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderCommanded&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderInDoubt&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderFilled&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderRejected&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderCanceled&, const Moment&, Out<Events>&);
  static void decide(const State&, const FillCorrected&, const Moment&, Out<Events>&);
  static void decide(const State&, const ReportMismatched&, const Moment&, Out<Events>&);
  static void decide(const State&, const VenueFactReported&, const Moment&, Out<Events>&);
  static void decide(const State&, const PayoutHeld&, const Moment&, Out<Events>&);
  static void decide(const State&, const CashAttributed&, const Moment&, Out<Events>&);
  static void decide(const State&, const PositionsConverted&, const Moment&, Out<Events>&);
  static void decide(const State&, const PositionsSettled&, const Moment&, Out<Events>&);
  static void decide(const State&, const FactMismatched&, const Moment&, Out<Events>&);
  static void decide(const State&, const CommandApproved&, const Moment&, Out<Events>&);
  static void decide(const State&, const BookingReversed&, const Moment&, Out<Events>&);
  static void decide(const State&, const SecondCopyFound&, const Moment&, Out<Events>&);
  static void decide(const State&, const SecondCopyStopped&, const Moment&, Out<Events>&);
  static void follow_up(const State&, const Moment&, Out<Events>&);

  static void evolve(State&, const AccountConfigured&);
  static void evolve(State&, const ProductDefined&);
  static void evolve(State&, const SubscriptionUpdated&);
  static void evolve(State&, const InvestorLedgerUpdated&);
  static void evolve(State&, const InvestorOpened&);
  static void evolve(State&, const ShardStarted&);
  static void evolve(State&, const DeadlineReached&);
  static void evolve(State&, const VenueStateFolded&);
  static void evolve(State&, const OrderCommanded&);
  static void evolve(State&, const OrderInDoubt&);
  static void evolve(State&, const OrderAccepted&);
  static void evolve(State&, const OrderCancelCommanded&);
  static void evolve(State&, const OrderCancelRejected&);
  static void evolve(State&, const OrderFilled&);
  static void evolve(State&, const OrderRejected&);
  static void evolve(State&, const OrderCanceled&);
  static void evolve(State&, const FillCorrected&);
  static void evolve(State&, const ReportMismatched&);
  static void evolve(State&, const VenueFactReported&);
  static void evolve(State&, const CashAttributed&);
  static void evolve(State&, const PositionsConverted&);
  static void evolve(State&, const PositionsSettled&);
  static void evolve(State&, const FactMismatched&);
  static void evolve(State&, const TransferUpdated&);
  static void evolve(State&, const TransferPolicyApplied&);
  static void evolve(State&, const BrokerTermsReported&);
  static void evolve(State&, const VenueStateReported&);
  static void evolve(State&, const BookingReversed&);
  static void evolve(State&, const LostEntriesChecked&);
  static void evolve(State&, const SecondCopyFound&);
  static void evolve(State&, const SecondCopyStopped&);

  static void evolve(State&, const VenueStateRequested&);
  static void evolve(State&, const DriftDetected&);
  static void evolve(State&, const DriftResolved&);
  static void evolve(State&, const ReconciliationCompleted&);
  static void evolve(State&, const SelftestSettled&);
  static void evolve(State&, const CommandDenied&);
  static void evolve(State&, const AlertTriggered&);
  static void evolve(State&, const DeadlineSet&);
  static void evolve(State&, const ApprovalRequested&) {}
  static void evolve(State&, const RestoreBegan&);
  static void evolve(State&, const RestoreEnded&);
  static void evolve(State&, const LostTradesCounted&);
  static void evolve(State&, const LostFillAssigned&);
};

}  // namespace tally
