#include "node/operations/cover_task.hpp"

#include <algorithm>

#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/views/protection.hpp"

namespace tally {
namespace {

constexpr std::size_t borrowers_named_max = 3;

bool has_signalled_short(const PlanRegister& plans, const SubscriptionBook& book) {
  const auto direction = plans.sources.find({book.source, book.product});
  return (direction != plans.sources.end() && direction->second.direction.value < 0) ||
         plans.ended_shorts.contains({book.source, book.product});
}

}  // namespace

std::optional<CoverTask> cover_task(ShardReading& reading, Symbol account) {
  using enum ActionKind;
  const TreasuryState& treasury = reading.state<Treasury>(account);
  if (!treasury.instructions.uncovered.any()) return std::nullopt;
  const LoanKinds denied = loans_awaiting_cover(reading, account);
  LoanKinds used;
  std::vector<Phrase> borrowers;
  bool has_open_loan = false;
  for (const SubscriptionBook& book : treasury.subscriptions) {
    const Quantity position = stake_of(treasury, book).position;
    const bool is_short = position < Quantity{} && treasury.instructions.uncovered.shorts && treasury.allows_short;
    const bool shorts = is_short || (denied.shorts && book.is_active && has_signalled_short(treasury.plans, book));
    const bool levers = denied.leverage && book.leverage_max > Ratio::whole(1) && (book.is_active || position != Quantity{});
    if (shorts || levers) borrowers.emplace_back(book.subscription);
    used = {used.shorts || shorts, used.leverage || levers};
    has_open_loan = has_open_loan || is_short || (levers && position != Quantity{});
  }
  for (const auto& [name, plan] : treasury.plans.offered)
    if (denied.leverage && is_leveraged(plan)) {
      borrowers.push_back(phrase("the plan {}", name));
      used.leverage = true;
    }
  if (!used.any()) return std::nullopt;

  const char* kinds = !used.leverage ? "Short" : used.shorts ? "Short and leveraged" : "Leveraged";
  CoverTask task{
      phrase("{} entries are denied for {}, because nobody covers a loss beyond an investor's equity.", kinds,
             abridged(borrowers, borrowers_named_max)),
      phrase("Choose who covers it: {}, {} or {}.", suggest(SET_CLOSE_OUT), mention(SET_GUARANTOR), mention(SHARE_SHORTFALL))};
  if (has_open_loan) task.text += " Open positions stay, at the other investors' risk.";
  if (treasury.guarantor) task.text += phrase(" The guarantor {} has no equity in the account.", *treasury.guarantor);
  if (used.shorts && denied.shorts) task.remedy += phrase(" To trade only long, {}.", suggest(FORBID_SHORTS));
  return task;
}

}  // namespace tally
