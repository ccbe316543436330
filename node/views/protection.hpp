// The standing instructions (protective stops and margin close-out), and their effect on each open position and investor at
// current prices.
#pragma once

#include "messages/instructions.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

struct AccountBooks;

struct PositionStop {
  InvestorId investor;
  SubscriptionId subscription;
  SignalSourceId source;
  ProductId product;
  Quantity quantity;  // signed
  Price price;
  Time priced_at;
  std::optional<Price> level{};     // none: the position has no stop
  std::optional<Ratio> distance{};  // as a fraction of the price; negative if the price is beyond the level
  std::optional<Money> loss{};      // from the position's cost to the level, before fees, in the account's currency
  Quantity resting{};               // unsigned quantity covered by a stop order at the broker
  Quantity watched{};               // unsigned quantity that the node monitors, which works only while a node runs
  OperatorId by{};
  bool triggered = false;
  std::optional<Time> unrested_since{};  // since when a stop order has been missing at the broker
  std::string note{};                    // why it has no level, or why the node watches it

  void set_price(Price newest);  // also updates the distance
};
BOOST_DESCRIBE_STRUCT(PositionStop, (),
                      (investor, subscription, source, product, quantity, price, priced_at, level, distance, loss, resting,
                       watched, by, triggered, unrested_since, note))

// An investor with a short, leveraged or margined position.
struct MarginRow {
  InvestorId investor;
  Money equity;
  Money requirement;
  MarginStatus status = MarginStatus::sufficient;
  std::string text{};
};
BOOST_DESCRIBE_STRUCT(MarginRow, (), (investor, equity, requirement, status, text))

struct ProtectionView {
  StandingInstructions instructions{};
  std::vector<PositionStop> positions{};  // ascending by product and subscription
  std::vector<MarginRow> margins{};
  std::optional<InvestorId> guarantor{};
  bool allows_debt = false;       // an investor can be short or leveraged, and so lose more than their equity
  bool shares_shortfall = false;  // the profile lets all investors share a shortfall from shorts, leverage or both
  LoanKinds denied{};             // see loans_awaiting_cover()
};
BOOST_DESCRIBE_STRUCT(ProtectionView, (), (instructions, positions, margins, guarantor, allows_debt, shares_shortfall, denied))

// The kinds of entries that only the missing choice of who covers a shortfall denies.
LoanKinds loans_awaiting_cover(ShardReading& reading, Symbol account);

// A price in `marks` is used if it is newer than the account's own price.
std::vector<PositionStop> position_stops(ShardReading& reading, Symbol account, const std::vector<MarkCaptured>& marks);
std::vector<MarginRow> margin_rows(ShardReading& reading, Symbol account, const std::vector<MarkCaptured>& marks);

// If `only` is set, the view is restricted to that investor.
ProtectionView protection_view(ShardReading& reading, const AccountBooks& books, InvestorId only = {});

// Returns one sentence for each enabled instruction.
std::vector<std::string> instruction_sentences(const StandingInstructions& instructions);

std::string ratio_as_percent(Ratio ratio);  // "4.25 %"

}  // namespace tally
