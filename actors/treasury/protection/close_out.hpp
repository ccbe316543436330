// Margin close-out per investor. The broker sees only the pooled account, so the treasury itself must liquidate an investor's
// losing short or leveraged positions.
//
// Invariants
// - Margins are checked only on PriceReached, which carries the latest price of every held product.
// - The treasury watches for the smallest price move that could take any investor across a warning or close-out level.
// - On the live clock, a price jump counts only after a later price confirms it and a stock split is ruled out. A smaller gap
//   counts once a split is ruled out.
// - A position is closed out only once. Its subscription retries the exit if needed.
#pragma once

#include "actors/treasury/treasury.hpp"

namespace tally {

// Amounts are in the account's currency.
struct InvestorMargin {
  InvestorId investor;
  Money equity;
  Money requirement{};                             // sum of each position's notional divided by its leverage limit at entry
  std::vector<SubscriptionId> subscriptions{};     // the short, leveraged and margined positions that are not being closed out
  MarginStatus status = MarginStatus::sufficient;  // the status that these figures imply if close-out is enabled
  ProductId doubted{};                             // a held product whose price jump is not confirmed
  Ratio room{};                                    // no status changes while all prices and rates move by less than this fraction
};

// Returns the margins of investors who have a short, leveraged or margined position, or an active warning. Takes time
// proportional to the number of holders.
std::vector<InvestorMargin> investor_margins(const TreasuryState& state);

// The text of the alert for `margin.status`.
std::string margin_text(const InvestorMargin& margin, const CloseOutInstruction& instruction);

struct MarginWatch {
  bool due = false;             // a status is out of date at the known prices
  std::optional<Ratio> room{};  // the smallest InvestorMargin::room; empty if no price needs watching
};
MarginWatch margin_watch(const TreasuryState& state);

void review_margins(const TreasuryState& state, const Moment& moment, Out<Treasury::Events>& out);

// Event handlers. Call each before applying the change.
void track_price_for_margin(TreasuryState& state, ProductId product, const HeldMarket& market, Price price, Time at);
void track_terms_for_margin(TreasuryState& state, const SubscriptionBook& book, const SubscriptionTerms& terms);

}  // namespace tally
