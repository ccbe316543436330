// The treasury's view of the account: what each investor owns, and everything that makes that uncertain.
#pragma once

#include <boost/container/flat_map.hpp>
#include <map>
#include <set>

#include "actors/key_fingerprints.hpp"
#include "messages/orders.hpp"
#include "messages/solvency.hpp"
#include "messages/supervision.hpp"

namespace tally {

// A position in TreasuryState::accounts. Allocating a fill needs no lookup by the investor's name.
using InvestorIndex = std::uint32_t;

struct InvestorAccount {
  InvestorId investor;
  Money cash;                                                 // free cash, buffer and the cash of all subscriptions
  boost::container::flat_map<ProductId, Quantity> positions;  // net over all subscriptions; zeros are left out
  std::vector<SubscriptionId> subscriptions;
};
BOOST_DESCRIBE_STRUCT(InvestorAccount, (), (investor, cash, positions, subscriptions))

// A subscription that holds a product, or once did.
struct ProductHolder {
  InvestorIndex investor = 0;
  Quantity position;
  Time traded_at;

  bool held_since(Time at) const { return position != Quantity{} || traded_at >= at; }
};
BOOST_DESCRIBE_STRUCT(ProductHolder, (), (investor, position, traded_at))

struct HeldMarket {
  std::optional<Price> price;  // the newest mark or fill
  Time marked_at;              // of the newest mark
  std::int64_t multiplier = 1;
  std::uint32_t open = 0;  // holders with a position
  boost::container::flat_map<SubscriptionId, ProductHolder> holders;
};
BOOST_DESCRIBE_STRUCT(HeldMarket, (), (price, marked_at, multiplier, open, holders))

// Something that only a reconciliation requested afterwards can settle.
struct BrokerDoubt {
  Time at;
  std::uint64_t request = 0;  // the first such reconciliation; 0: none yet
};
BOOST_DESCRIBE_STRUCT(BrokerDoubt, (), (at, request))

struct UnassignedDrift {
  DriftKind kind = DriftKind::position;
  ProductId product;
  Quantity quantity;
  Money amount;
  std::string currency;  // of the amount; empty: the account's
  DriftOrigin origin;
  // If longs and shorts share it with opposite signs, one side pays more than the broker booked. This is what each would pay.
  std::map<InvestorIndex, Money> payable;
  Money charges{};  // the sum of its costs on a product. Its income may belong to other holders, so it does not offset them
};
BOOST_DESCRIBE_STRUCT(UnassignedDrift, (), (kind, product, quantity, amount, currency, origin, payable, charges))

// A withdrawal from its first PayoutRequested until it is settled or denied.
struct OpenPayout {
  PayoutRequested request;
  bool due = true;  // false while the investor raises cash
  RuleId hold;      // why it waits; empty: it does not
};
BOOST_DESCRIBE_STRUCT(OpenPayout, (), (request, due, hold))

struct TreasuryState {
  std::string currency;
  Money minimum_unit = one_cent;
  std::optional<InvestorId> guarantor;
  Ratio price_jump_factor = default_price_jump_factor;

  std::vector<InvestorAccount> accounts;
  std::map<InvestorId, InvestorIndex> account_index;
  std::map<SubscriptionId, InvestorIndex> owners;
  std::map<ProductId, HeldMarket> markets;

  std::map<std::uint64_t, UnassignedDrift> drifts;    // open position and cash drifts, by number
  std::map<std::uint64_t, UnassignedDrift> replaced;  // the one that was superseded last, until its successor continues it
  std::map<ProductId, BrokerDoubt> jumps;             // price moves that may be stock splits
  std::optional<BrokerDoubt> unverified;              // the books as a whole may differ from the broker's
  std::set<EntityRef> stopped;                        // entities whose queued inputs may change what investors own
  bool balance_reported = false;                      // the broker reports its cash balance
  CashCheck cash_check;                               // the last comparison with that balance

  std::set<InvestorIndex> flat_debtors;  // have no position and negative cash
  std::set<InvestorIndex> insolvent;     // as recorded by ShortfallUpdated
  std::map<InvestorIndex, Money> flows;  // deposits less withdrawals since the oldest open shortfall began
  std::map<InvestorId, OpenPayout> payouts;

  bool allows_short = true;
  bool allows_credit = true;
  std::uint64_t permissions_applied = 0;
  KeyFingerprints confirmed;  // keys of ConfirmPrice, each with its product
};
BOOST_DESCRIBE_STRUCT(TreasuryState, (),
                      (currency, minimum_unit, guarantor, price_jump_factor, accounts, account_index, owners, markets, drifts,
                       replaced, jumps, unverified, stopped, balance_reported, cash_check, flat_debtors, insolvent, flows,
                       payouts, allows_short, allows_credit, permissions_applied, confirmed))

}  // namespace tally
