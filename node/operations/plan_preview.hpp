// A preview of the trades that a first deposit, a rebalance, a reinvestment or a collection of fees would cause. Nothing is
// recorded, and `reading` is not changed.
//
// The account's own entities decide on copies of their states. Every intent is filled at once at the mark, as if the deposit
// were posted, the markets were open and nothing were halted. Risk limits are checked only when the real orders are made.
#pragma once

#include <span>

#include "messages/message.hpp"

namespace tally {

class ShardReading;

// Quantities and values are negative for a sale. All money is in the account's currency.
struct PreviewedTrade {
  InvestorId investor;
  SubscriptionId subscription;
  ProductId product;
  Quantity quantity;
  Price price;
  Money value;
  Quantity position;  // the position after the trade
};
BOOST_DESCRIBE_STRUCT(PreviewedTrade, (), (investor, subscription, product, quantity, price, value, position))

// One product's net order. Reductions and entries are netted separately, and the entries come later.
struct PreviewedOrder {
  ProductId product;
  Quantity quantity{};
  Money value{};
};
BOOST_DESCRIBE_STRUCT(PreviewedOrder, (), (product, quantity, value))

// Lots that pass between two subscriptions of one investor without an order. Quantity and value are negative for a short.
struct PreviewedMove {
  InvestorId investor;
  SubscriptionId from;
  SubscriptionId to;
  ProductId product;
  Quantity quantity;
  Money value;
};
BOOST_DESCRIBE_STRUCT(PreviewedMove, (), (investor, from, to, product, quantity, value))

// The gain that an investor's sales would add to the yearly export, before their own costs. A loss is negative.
struct PreviewedGain {
  InvestorId investor;
  Money gain;
};
BOOST_DESCRIBE_STRUCT(PreviewedGain, (), (investor, gain))

struct PlanPreview {
  PlanId plan{};
  std::vector<PreviewedTrade> trades{};
  std::vector<PreviewedOrder> orders{};
  std::optional<Money> estimated_cost{};  // none: unknown. Set by preview_plan_command() of node/client/plan_answers.hpp
  Money fees_paid{};                      // the manager's fees that were due
  std::vector<InvestorId> left_out{};     // investors skipped because of a pending withdrawal
  std::vector<std::string> notes{};       // sentences on delays, and on parts that do not trade
  std::vector<PreviewedMove> moves{};
  std::vector<PreviewedGain> gains{};  // of the investors who sell. Set like `estimated_cost`
  std::vector<FillSplit> fills{};      // the simulated fills, if they include a sale. They are not shown
};
BOOST_DESCRIBE_STRUCT(PlanPreview, (), (plan, trades, orders, estimated_cost, fees_paid, left_out, notes, moves, gains))

// `command` is a FollowPlan, RebalanceInvestors, ReinvestIncome or CollectFees, whose key and operator are ignored. With a
// LiveModeSet, the preview has the trades that wait for the end of the dry run. `marks` may be newer than the journal's.
// Throws Denied if the account would deny the command.
PlanPreview preview_plan(ShardReading& reading, Symbol account, Message command, std::span<const MarkCaptured> marks, Time now);

}  // namespace tally
