// The collection of the fees that are due. Each round pays what the investors' cash covers, and then sells for the rest
// (actors/investor/fee_sale.cpp). Another round is needed only if a sale has fallen short.
#include "actors/treasury/plans/fee_collection.hpp"

#include <algorithm>

#include "actors/rules/payments/small_balance.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/plans/plans.hpp"

namespace tally {
namespace {

constexpr std::uint32_t fee_sales_max = 3;

bool has_open_sale(const TreasuryState& state, const InvestorAccount& account) {
  return std::ranges::any_of(account.subscriptions, [&](SubscriptionId name) { return state.book_of(name).rebalance != 0; });
}

}  // namespace

Money uncollectable_fees(const TreasuryState& state, InvestorId investor) {
  FeeAssessment collection(state, {.effective_at = {}, .collects = true, .doubted = {investor}});
  collection.add(investor);
  Money due = unpaid_fees(state, investor);
  for (const FeeBalance& after : collection.balances())
    for (const FeeLine& line : state.fees.balances.at(investor).lines)
      if (line.balance.kind == after.kind && line.balance.source == after.source) due += after.due - line.balance.due;
  return due;
}

bool has_needless_fee_sale(const TreasuryState& state, InvestorId investor) {
  const InvestorAccount& account = state.accounts[state.account_index.at(investor)];
  const Money due = unpaid_fees(state, investor);
  if (due > std::max(account.cash, Money{}) || state.payouts.contains(investor) || !has_open_sale(state, account)) return false;
  return due == Money{} || uncollectable_fees(state, investor) == Money{};
}

// Foreign income does not count, because it must be converted before it can pay a fee.
Money fees_beyond_announced_income(const TreasuryState& state, InvestorId investor, Money due) {
  for (const SubscriptionId subscription : state.accounts[state.account_index.at(investor)].subscriptions) {
    const SubscriptionBook& book = state.book_of(subscription);
    due -= std::max(book.receivable + std::min(book.cash, Money{}), Money{});
  }
  return -whole_units(std::min(-due, Money{}), state.minimum_unit).whole;
}

// A row with a `reserved` amount cancels the sales of the previous round.
void collect_fees_and_sell(const OpenRebalance& collection, const std::vector<InvestorId>& investors, std::uint32_t digest,
                           TreasuryDraft& draft) {
  collect_unpaid_fees(investors, true, draft);
  const TreasuryState& state = draft.state();
  InvestmentDue due = next_investment(state, InvestmentStep::fee_sale, &collection.plan, draft.now());
  due.key = collection.key;
  due.by = collection.by;
  due.digest = digest;
  for (const InvestorId investor : investors) {
    const bool may_sell =
        collection.fee_sales < fee_sales_max && !check_positions(state, state.account_index.at(investor), draft.now());
    const Money missing = fees_beyond_announced_income(state, investor, unpaid_fees(state, investor));
    due.rows.push_back({investor, may_sell && missing >= small_balance_limit(state.minimum_unit) ? missing : Money{}});
    if (has_open_sale(state, state.accounts[state.account_index.at(investor)])) due.rows.back().reserved = state.minimum_unit;
  }
  draft(std::move(due));
}

}  // namespace tally
