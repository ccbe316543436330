// Books the splits and dividends of price files that are replayed into a running node. Each is booked just before its bar, as a
// fact (corporate action), unless the account already has it.
#include "app/commands/market_data/played_actions.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "actors/treasury/treasury.hpp"
#include "node/client/command_result.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/present_prices.hpp"

namespace tally {

void PlayedActions::skip_before(Time close) {
  while (!waiting_.empty() && waiting_.front().fact.effective_at < close) waiting_ = waiting_.subspan(1);
}

void PlayedActions::book_before(Time close) {
  for (; !waiting_.empty() && waiting_.front().fact.effective_at < close; waiting_ = waiting_.subspan(1))
    if (!is_known(waiting_.front())) book(waiting_.front());
}

bool PlayedActions::is_known(const job::PlayedAction& action) const {
  const OpenedJournal opened = open_journal(line_.where);
  ShardReading reading(*opened.journal, opened.account);
  return std::ranges::any_of(reading.state<Treasury>(opened.account).facts.records, [&](const auto& numbered) {
    const AccountFact& recorded = numbered.second.fact;
    const std::int64_t after_open = recorded.effective_at - action.fact.effective_at;
    return recorded.kind == action.fact.kind && recorded.product == action.fact.product && after_open > -ns_per_day &&
           after_open < std::max(action.bar_ns, ns_per_day);
  });
}

void PlayedActions::book(const job::PlayedAction& action) {
  const std::vector<MarkCaptured> prices = prices_in(node_.ask({{"op", "prices"}}));
  const auto last = std::ranges::find(prices, action.fact.product, &MarkCaptured::product);
  if (last == prices.end()) return;  // no position can exist in a product that has had no price
  AccountFact fact = action.fact;
  if (fact.kind == FactKind::split && !fact.price) fact.price = last->price;  // prices the cash in lieu of fractions
  // A dated fact would miss the fills at the close that was just replayed. An undated fact applies to the current holders.
  if (fact.effective_at.ns == node_.ask({{"op", "ping"}}).at("now").to_number<std::int64_t>()) fact.effective_at = {};
  const Message command = BookFact{fresh_key(), OperatorId("play"), std::move(fact)};
  try {
    require_booked(open_account(line_.where)->submit(command, line_.producer()), command);
  } catch (const Denied& denied) {
    throw Denied("the split or dividend in " + action.origin + " was " + denied.what() +
                 ". Book it with `tally fact` and play the file again, or pass --adjusted all to ignore the file's actions");
  }
  ++booked_;
}

}  // namespace tally
