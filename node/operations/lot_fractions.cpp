// Describes an investor's fractions of a lot to the operator.
#include "node/operations/lot_fractions.hpp"

#include <fmt/format.h>

#include "actors/rules/payments/small_balance.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/core/alert_causes.hpp"
#include "node/operations/task_text.hpp"

namespace tally {
namespace {

constexpr Int128 dust_in_small_balances = 10;

struct LotFractions {
  std::vector<Phrase> names;  // such as "0.9 SPY"
  Money value;
  bool has_other_holders = true;  // in each of the products
  bool has_whole_lots = false;
  bool has_shorts = false;
};

// Dust is left out, such as the rest of a coin after its fee.
LotFractions lot_fractions_of(const TreasuryState& treasury, InvestorIndex investor) {
  LotFractions fractions;
  const Money dust = Money::from_units(small_balance_limit(treasury.minimum_unit).units() * dust_in_small_balances);
  for (const SubscriptionId subscription : treasury.accounts[investor].subscriptions) {
    const SubscriptionBook& book = treasury.book_of(subscription);
    const Stake stake = stake_of(treasury, book);
    if (stake.position == Quantity{}) continue;
    const HeldMarket& market = treasury.markets.at(book.product);
    if (market.terms.lot <= Quantity{} || market.ended) continue;
    const Quantity fraction = Quantity::from_units(stake.position.units() % market.terms.lot.units());
    const Money value = converted(stake, abs(market_value(market, fraction)));
    fractions.has_whole_lots = fractions.has_whole_lots || fraction != stake.position;
    if (value < dust) continue;
    fractions.names.push_back(phrase("{} {}", fraction, book.product));
    fractions.value += value;
    fractions.has_shorts = fractions.has_shorts || fraction < Quantity{};
    fractions.has_other_holders = fractions.has_other_holders && market.open > 1;
  }
  return fractions;
}

}  // namespace

std::string lot_fraction_notice(const TreasuryState& treasury, InvestorId investor, std::optional<Money> amount) {
  const auto index = treasury.account_index.find(investor);
  if (index == treasury.account_index.end()) return "";
  const LotFractions fractions = lot_fractions_of(treasury, index->second);
  if (fractions.names.empty() || (amount && *amount <= equity_of(treasury, index->second) - fractions.value)) return "";
  if (fractions.has_shorts)
    return fmt::format(
        "The broker cannot trade {0} of {1}. A closing settles these fractions with the other holders at the current price, "
        "without a cost. This may sell some of their own fractions",
        first_names(fractions.names).terminal, investor.text());
  return fmt::format(
      "The broker cannot sell {0} of {1}. The other holders buy these fractions at the current price, without a cost. If they "
      "lack the cash, their own fractions are sold with them, and {1} bears the cost",
      first_names(fractions.names).terminal, investor.text());
}

void add_incomplete_payouts(const TreasuryState& treasury, std::vector<HealthProblem>& problems) {
  for (const auto& [investor, is_closed] : treasury.leavers) {
    if (!is_closed || treasury.payouts.contains(investor) || treasury.plans.followers.contains(investor)) continue;
    const LotFractions fractions = lot_fractions_of(treasury, treasury.account_index.at(investor));
    if (fractions.names.empty() || fractions.has_whole_lots) continue;  // a cancelled closing has its own task
    const Phrase assignment = "assign that trade" + in_terminal(" as `tally status` then describes");
    const std::string_view trade = fractions.has_shorts ? "close" : "sell";
    problems.push_back(problem_of(
        Code::PAYOUT_INCOMPLETE,
        phrase("{} is closed, but still holds {}, worth {}.", investor, first_names(fractions.names),
               task_amount(treasury, fractions.value)),
        std::string(investor.text()),
        fractions.has_other_holders ? phrase("While the market is open, {}. If a fraction remains, {} it at the broker, and {}.",
                                             suggest(ActionKind::CLOSE_INVESTOR, investor), trade, assignment)
                                    : phrase("First {} the fraction at the broker. Then {}, and {}.", trade,
                                             suggest(ActionKind::RECONCILE), assignment)));
  }
}

}  // namespace tally
