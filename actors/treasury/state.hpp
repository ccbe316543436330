// The treasury's view of the account: what each investor owns, and everything that makes that uncertain.
#pragma once

#include <boost/container/flat_map.hpp>
#include <map>
#include <set>

#include "actors/rules/capital.hpp"
#include "actors/treasury/bookings/booking_register.hpp"
#include "actors/treasury/facts/fact_register.hpp"
#include "actors/treasury/fees/fee_register.hpp"
#include "actors/treasury/payouts/payout_registers.hpp"
#include "actors/treasury/protection/instruction_register.hpp"
#include "actors/treasury/periods/periods.hpp"
#include "actors/treasury/plans/plan_register.hpp"
#include "actors/treasury/periods/waiting_days.hpp"
#include "messages/orders.hpp"
#include "messages/pending_entries.hpp"
#include "messages/restores.hpp"
#include "messages/solvency.hpp"
#include "messages/supervision.hpp"
#include "messages/venue.hpp"

namespace tally {

// An index into TreasuryState::accounts, so that allocating a fill needs no lookup by name.
using InvestorIndex = std::uint32_t;
using SubscriptionIndex = std::uint32_t;  // an index into TreasuryState::subscriptions

struct InvestorAccount {
  InvestorId investor;
  Money cash;                                                 // free cash, buffer and the cash of all subscriptions
  boost::container::flat_map<ProductId, Quantity> positions;  // net over all subscriptions; zeros are left out
  std::vector<SubscriptionId> subscriptions;
  Money buffer{};                                            // rounding remainders; included in `cash`
  Money unpaid{};                                            // receivables less payables, those of the subscriptions included
  Money payable{};                                           // the payables that no subscription carries
  boost::container::flat_map<std::string, Money> foreign{};  // cash and receivables less payables, by currency
  IdempotencyKey own_withdrawal{};                           // the last one that no operator requested

  bool is_flat_debtor() const { return positions.empty() && (cash + unpaid < Money{} || !foreign.empty()); }
};
BOOST_DESCRIBE_STRUCT(InvestorAccount, (),
                      (investor, cash, positions, subscriptions, buffer, unpaid, payable, foreign, own_withdrawal))

// One subscription's balances. Its position is in its product's HeldMarket.
struct SubscriptionBook {
  SubscriptionId subscription;
  InvestorIndex investor = 0;
  SignalSourceId source{};  // delivered shares keep the source of the position that they came from
  ProductId product{};
  Ratio leverage_max = Ratio::whole(1);
  bool in_group = false;
  bool is_receiver = false;  // it was created for delivered shares
  Money cash{};              // without its share of the buffer
  Money receivable{};
  Money payable{};
  ForeignCash foreign{};        // its rate is not used
  std::uint64_t rebalance = 0;  // the number of the rebalance that awaits this subscription's sale, or 0
  bool is_active = false;
  bool is_retired = false;  // a plan has dropped it
  bool auto_convert = false;
  bool chose_loan = false;  // somebody has switched that off on purpose (plans/held_currencies.hpp)
};
BOOST_DESCRIBE_STRUCT(SubscriptionBook, (),
                      (subscription, investor, source, product, leverage_max, in_group, is_receiver, cash, receivable, payable,
                       foreign, rebalance, is_active, is_retired, auto_convert, chose_loan))

// A subscription that holds a product, or once did.
struct ProductHolder {
  InvestorIndex investor = 0;
  Quantity position;
  Time traded_at;
  SubscriptionIndex book = 0;
  Quantity peak{};     // the position after its last increase
  Quantity awaited{};  // the position that a purchase is still to reach, or zero

  bool held_since(Time at) const { return position != Quantity{} || traded_at >= at; }
};
BOOST_DESCRIBE_STRUCT(ProductHolder, (), (investor, position, traded_at, book, peak, awaited))

// The newest price move that may have been a stock split.
struct PriceJump {
  Price from;
  Price to;
  Time at;
};
BOOST_DESCRIBE_STRUCT(PriceJump, (), (from, to, at))

// What the broker has last reported about orders in a product.
struct OrderConditions {
  Quantity quantity_min{};
  Money notional_min{};
  std::optional<Ratio> fee_rate{};  // reported or assumed; none: entries have had no cash cap
  bool has_gaps = false;            // the broker has no quotes, and its market closes
  bool trades = true;               // the broker takes orders now
  bool is_listed = false;           // the broker has reported the product
  Commission commission{};
};
BOOST_DESCRIBE_STRUCT(OrderConditions, (), (quantity_min, notional_min, fee_rate, has_gaps, trades, is_listed, commission))

// The fills of one order, unsigned and in the product's currency.
struct PaidOrder {
  ClientOrderId order;
  ProductId product;
  Quantity quantity{};
  Money value{};
  Money fee{};
};
BOOST_DESCRIBE_STRUCT(PaidOrder, (), (order, product, quantity, value, fee))

// The sources of trading costs besides the broker's reports.
struct VenueCosts {
  std::optional<VenueConfigured> simulated{};
  std::optional<VenueId> remote{};  // the venue, if it runs outside the node
  std::vector<PaidOrder> orders{};  // the newest there, oldest first
};
BOOST_DESCRIBE_STRUCT(VenueCosts, (), (simulated, remote, orders))

struct HeldMarket {
  std::optional<Price> price;  // the newest mark or fill
  Time marked_at;              // time of the newest mark
  Multiplier multiplier = 1;
  std::uint32_t open = 0;  // holders with a position
  boost::container::flat_map<SubscriptionId, ProductHolder> holders;
  ProductDefined terms{};  // its `product` is empty if the account has no such product
  Time priced_at{};        // time of `price`
  Time confirmed_at{};     // when an operator last confirmed the price
  std::optional<PriceJump> last_jump{};
  std::optional<Time> expiry_deadline{};
  bool ended = false;  // it has expired, or was delisted or taken over
  MarketClosure closure{};
  std::map<SubscriptionId, Quantity> rewards{};  // who is owed the crypto rewards that arrived while nobody held the coin
  bool rewards_booked = false;
  OrderConditions orders{};
};
BOOST_DESCRIBE_STRUCT(HeldMarket, (),
                      (price, marked_at, multiplier, open, holders, terms, priced_at, confirmed_at, last_jump, expiry_deadline,
                       ended, closure, rewards, rewards_booked, orders))

// An uncertainty that can only be cleared by a reconciliation that is requested after it arose.
struct BrokerDoubt {
  Time at;
  std::uint64_t request = 0;  // the first such reconciliation; 0: none yet
};
BOOST_DESCRIBE_STRUCT(BrokerDoubt, (), (at, request))

// A reconciliation break that an operator has not yet assigned to investors.
struct UnassignedDrift {
  DriftKind kind = DriftKind::position;
  ProductId product;
  Quantity quantity;
  Money amount;          // for a position drift without a price: the worst possible P&L of its trades, at most 0
  std::string currency;  // currency of `amount`; empty for the account's currency
  DriftOrigin origin;
  // The amount that each investor would pay. If longs and shorts share the drift with opposite signs, one side pays more than the
  // broker booked.
  std::map<InvestorIndex, Money> payable;
  // A cash drift stores the sum of its costs on a product. Its income may belong to other holders, so it does not offset them.
  // A position drift stores the cash that is missing beyond the cost of all unassigned trades (cash_proof.hpp).
  Money charges{};
  bool shared_by_both_sides = false;
};
BOOST_DESCRIBE_STRUCT(UnassignedDrift, (),
                      (kind, product, quantity, amount, currency, origin, payable, charges, shared_by_both_sides))

// A withdrawal from its first PayoutRequested until it is settled or denied.
struct OpenPayout {
  PayoutRequested request;
  bool due = true;                    // false while the investor raises cash
  RuleId hold;                        // why the payout is waiting; empty if it is not
  std::uint64_t requested_after = 0;  // the newest reconciliation that began before the withdrawal
  Money sold{};                       // the value of its sales so far
};
BOOST_DESCRIBE_STRUCT(OpenPayout, (), (request, due, hold, requested_after, sold))

// An investor's deposits that the end of a hold has not invested, because lost entries had spent them.
struct SpentDeposits {
  Money entries{};                            // the capital of all the investor's lost entries at that time
  std::vector<WaitingInvestment> deposits{};  // the spent parts, oldest first
};
BOOST_DESCRIBE_STRUCT(SpentDeposits, (), (entries, deposits))

// The hold on a restored account (plans/restore_hold.hpp).
struct RestoreHold {
  bool active = false;
  bool differs = false;               // a reconciliation has not ended it
  std::optional<Time> since{};        // as in RestoreBegan
  std::uint64_t bookings_before = 0;  // the serial number of the last booking before it
  std::set<InvestorId> to_enrol{};    // followers who may lack a subscription for a lost fill
  LostEntriesChecked checked{};
  std::optional<std::uint64_t> bookings_until{};  // the last booking before its first end. An undo can start it again
  std::map<InvestorId, SpentDeposits> spent{};
};
BOOST_DESCRIBE_STRUCT(RestoreHold, (), (active, differs, since, bookings_before, to_enrol, checked, bookings_until, spent))

struct TreasuryState {
  std::uint16_t rules = 1;  // the rules version at the last start
  std::string currency;
  Money minimum_unit = one_cent;
  std::optional<InvestorId> guarantor;  // the first to bear another investor's negative equity
  Ratio price_jump_factor = default_price_jump_factor;
  std::int64_t rate_age_ms_max = default_rate_age_ms_max;
  std::int64_t mark_age_ms_max = default_mark_age_ms_max;
  std::string time_zone;
  std::vector<InterestTerms> interest;
  bool awaits_postings = false;          // accrued interest and borrow fees stay unpaid until the broker bills them
  std::optional<InvestorId> charges_to;  // bears the account charges that name no investor

  std::vector<InvestorAccount> accounts;
  std::map<InvestorId, InvestorIndex> account_index;
  std::vector<SubscriptionBook> subscriptions;
  std::map<SubscriptionId, SubscriptionIndex> subscription_index;
  std::map<ProductId, HeldMarket> markets;
  std::map<std::string, ExchangeRate> rates;  // by currency

  std::map<std::uint64_t, UnassignedDrift> drifts;    // open position and cash drifts, by number
  std::map<std::uint64_t, UnassignedDrift> replaced;  // the last superseded drift, until its successor inherits its data
  std::map<ProductId, BrokerDoubt> jumps;             // price moves that may be stock splits
  std::optional<BrokerDoubt> unverified;              // the books as a whole may differ from the broker's
  std::set<EntityRef> stopped;                        // stopped entities, which block most commands (command_gate.hpp)
  bool balance_reported = false;                      // the broker reports its cash balance
  CashCheck cash_check;                               // the last reconciliation with that balance

  std::set<InvestorIndex> flat_debtors;  // investors with no position, and with negative or foreign cash
  std::set<InvestorIndex> insolvent;     // as recorded by ShortfallUpdated
  std::map<InvestorIndex, Money> flows;  // deposits less withdrawals since the oldest open shortfall or uncovered reserve began
  std::map<InvestorId, OpenPayout> payouts;
  std::set<InvestorId> opening{};  // investors being imported, from BalancesImported until InvestorOpened
  KeyFingerprints imports{};       // idempotency keys of ImportBalances, with content digests

  bool allows_short = true;
  bool allows_credit = true;
  std::uint64_t permissions_applied = 0;
  KeyFingerprints confirmed;  // idempotency keys of ConfirmPrice and ReleaseReserve, with content digests

  FactRegister facts;  // corporate actions and non-trade payments
  FeeRegister fees;
  PeriodRegister periods;
  std::uint64_t sequence = 0;    // sequence number of the last ledger event
  std::optional<Time> day_end;   // the next end of day; empty if nothing accrues daily
  bool second_approval = false;  // sensitive changes, such as a higher fee, need a second operator
  WaitingDays waiting{};         // ended days that await their closing prices
  BookingRegister bookings{};
  InstructionRegister instructions{};
  CashProof proof{};  // how far the broker's balance confirms the books
  ReserveRegister reserves{};
  ShortfallRegister shortfalls{};
  std::map<InvestorId, bool> leavers{};  // investors who are closed or being closed; true once the payout has ended
  SupplementRegister supplements{};
  PlanRegister plans{};
  VenueCosts costs{};
  RestoreHold restore{};

  const SubscriptionBook& book_of(SubscriptionId subscription) const {
    return subscriptions[subscription_index.at(subscription)];
  }
};
BOOST_DESCRIBE_STRUCT(TreasuryState, (),
                      (rules, currency, minimum_unit, guarantor, price_jump_factor, rate_age_ms_max, mark_age_ms_max, time_zone,
                       interest, awaits_postings, charges_to, accounts, account_index, subscriptions, subscription_index, markets,
                       rates, drifts, replaced, jumps, unverified, stopped, balance_reported, cash_check, flat_debtors, insolvent,
                       flows, payouts, allows_short, allows_credit, permissions_applied, confirmed, facts, fees, periods,
                       sequence, day_end, second_approval, waiting, bookings, opening, imports, instructions, proof, reserves,
                       shortfalls, leavers, supplements, plans, costs, restore))

}  // namespace tally
