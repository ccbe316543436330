// The close-out: the broker sees only the pool, so the treasury ends one investor's losing short or leveraged position.
//
// Invariants
//   current    it decides only on PriceReached, which brings the newest price of every held product
//   prompt     it watches for the smallest move that could take any investor across a level
//   confirmed  on the live clock, a price jump counts only once a later price agrees and a split is ruled out. A smaller gap
//              needs only the latter
//   once       a position is closed out once. Its subscription retries the exit
#pragma once

#include "actors/treasury/treasury.hpp"

namespace tally {

// Amounts are in the account's currency.
struct InvestorMargin {
  InvestorId investor;
  Money equity;
  Money requirement{};                             // each position's notional over its leverage limit at the entry
  std::vector<SubscriptionId> subscriptions{};     // the short, leveraged and margined positions that are not being closed out
  MarginStatus status = MarginStatus::sufficient;  // that these figures call for, if the close-out is on
  ProductId doubted{};                             // a held product whose price jump is not confirmed
  Ratio room{};                                    // no status changes while all prices and rates move by less than this fraction
};

// Of the investors who have such a position or a warning. Takes time proportional to the number of holders.
std::vector<InvestorMargin> investor_margins(const TreasuryState& state);

// The text of the alert for `margin.status`.
std::string margin_text(const InvestorMargin& margin, const CloseOutInstruction& instruction);

struct MarginWatch {
  bool due = false;             // a status is out of date at the known prices
  std::optional<Ratio> room{};  // none: no price matters
};
MarginWatch margin_watch(const TreasuryState& state);

void review_margins(const TreasuryState& state, const Moment& moment, Out<Treasury::Events>& out);

// Folds. Call each before the change is made.
void note_margin_price(TreasuryState& state, ProductId product, const HeldMarket& market, Price price, Time at);
void note_margin_terms(TreasuryState& state, const SubscriptionBook& book, const SubscriptionTerms& terms);

}  // namespace tally
