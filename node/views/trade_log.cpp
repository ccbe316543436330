// Reconstructs round-trip trades (flat to flat) from ledger changes, for each investor and each signal source. A source's trade
// is the sum of the trades of the subscriptions that follow it.
#include "node/views/trade_log.hpp"

#include <algorithm>
#include <utility>

#include "actors/rules/capital.hpp"
#include "actors/rules/proportion.hpp"
#include "actors/rules/tables/exit_reason.hpp"
#include "actors/treasury/fees/fee_register.hpp"
#include "market/lots/position_reversal.hpp"
#include "messages/shape.hpp"
#include "strategy/statistics/ratio.hpp"

namespace tally {
namespace {

void count_logged_trade(statistics::TradeTotals& totals, const LoggedTrade& trade) {
  totals.count(statistics::ratio_of(trade.profit, Money::whole(1)));
}

void keep_closed_trade(ClosedTrades& closed, const LoggedTrade& trade, std::size_t count_max) {
  closed.newest.push_back(trade);
  if (closed.newest.size() <= count_max) return;
  count_logged_trade(closed.dropped, closed.newest.front());
  closed.newest.pop_front();
}

// If the split is booked late, a side may have traded in new shares already.
void split_logged_trade(LoggedTrade& trade, ProductId product, const BookedSplit& split) {
  if (trade.product != product || trade.opened_at > split.effective_at) return;
  const double ratio = static_cast<double>(split.new_shares) / static_cast<double>(split.old_shares);
  const auto convert = [ratio](AverageFill& side) { side = {side.quantity * ratio, side.price / ratio}; };
  convert(trade.entry);
  if (trade.closed_at <= split.effective_at) convert(trade.exit);
}

}  // namespace

void AverageFill::add(Quantity filled, Price fill_price) {
  add({static_cast<double>(abs(filled).units()), static_cast<double>(fill_price.units())});
}

void AverageFill::add(AverageFill other) {
  if (other.quantity == 0) return;
  quantity += other.quantity;
  price += other.quantity / quantity * (other.price - price);
}

std::optional<statistics::TradeTotals> ClosedTrades::totals(Offset through) const {
  if (dropped.trades > 0 && newest.front().closed_in > through) return std::nullopt;
  statistics::TradeTotals sum = dropped;
  for (const LoggedTrade& trade : newest)
    if (trade.closed_in <= through) count_logged_trade(sum, trade);
  return sum;
}

void TradeLog::begin_event(const Message& event, const AccountBooks& books) {
  const auto* fill = get_if<FillSplit>(&event);
  is_stop_fill_ = fill && fill->batch.kind == BatchKind::stop;
  if (const auto* added = get_if<SubscriptionUpdated>(&event)) {
    followers_.try_emplace(added->subscription, Follower{added->source});
  } else if (const auto* decided = get_if<StrategyIntent>(&event)) {
    last_rules_[{decided->strategy, decided->product}] = decided->rule;
  } else if (const auto* intent = get_if<IntentCreated>(&event); intent && intent->close != Quantity{}) {
    record_exit_reason(*intent);
  } else if (intent) {
    last_rules_.erase({intent->source, intent->product});
  } else if (const auto* cross = get_if<InternalNettingSettled>(&event); cross && cross->batch.kind == BatchKind::move) {
    take_moved_share(*cross);
  } else if (const auto* converted = get_if<PositionsConverted>(&event)) {
    delivery_price_ = converted->price;
    if (books.products.contains(converted->into)) delivery_multiplier_ = multiplier_of(books.products.at(converted->into));
    if (converted->kind != FactKind::split || converted->new_shares <= 0 || converted->old_shares <= 0) return;
    split_ = {converted->effective_at, converted->new_shares, converted->old_shares};
    for (auto& [key, holding] : holdings_) split_logged_trade(holding.open.trade, converted->product, split_);
    for (auto& [key, open] : open_by_source_) split_logged_trade(open.trade, converted->product, split_);
  }
}

// A strategy's built-in exits, such as its stop-loss, also arrive as signals. The name of the triggering rule identifies them.
void TradeLog::record_exit_reason(const IntentCreated& intent) {
  constexpr std::pair<std::string_view, std::string_view> builtin_exits[] = {
      {"stop", "stop_loss"}, {"take", "take_profit"}, {"trail", "trailing_stop"}, {"bars", "time_limit"}};
  std::string_view reason = exit_reason_of(intent);
  Follower& follower = followers_[intent.intent.subscription];
  if (std::exchange(follower.exit_cause, intent.signal) == intent.signal && reason == "signal") return;  // a retry
  const auto rule = last_rules_.find({intent.source, intent.product});
  if (reason == "signal" && rule != last_rules_.end())
    for (const auto& [name, builtin_reason] : builtin_exits)
      if (name == rule->second) reason = builtin_reason;
  follower.exit_reason = Symbol(reason);
}

Symbol TradeLog::exit_reason(const LedgerChange& change) const {
  if (change.is_move) return Symbol("move");
  if (is_stop_fill_) return Symbol("stop");
  if (change.cause == ChangeCause::correction || change.reversal) return Symbol("correction");
  if (change.cause == ChangeCause::drift) return Symbol("reconciliation");
  if (change.cause == ChangeCause::position_fact) return Symbol(shape::enumerator_name(change.kind));
  return followers_.at(change.subscription).exit_reason;
}

void TradeLog::apply_change(const LedgerChange& change, const AccountBooks& books) {
  const auto product = books.products.find(change.product);
  if (product == books.products.end() || !followers_.contains(change.subscription) || !change.base_currency.empty()) return;
  if (change.row && is_fee(change.kind)) return;
  LedgerChange remaining = change;
  remaining.multiplier = multiplier_of(product->second);
  // Delivered shares leave one trade and enter another at their market value.
  if (const ConvertedRow* row = change.converted; row && !row->receiver.empty()) {
    const Money value = notional(delivery_price_, row->delivered, delivery_multiplier_);
    remaining.cash = change.delivery ? -value : row->cash + row->residual + value;
  }
  if (!change.moves_position())
    return add_profit(change,
                      in_account_currency(remaining.cash + remaining.unpaid, books.rate_of(std::string(change.currency))));

  Holding& holding = holdings_[{change.subscription, change.product}];
  holding.position += change.quantity;
  const Quantity before = holding.open.position;
  const Quantity after = abs(holding.position) < product->second.lot ? Quantity{} : holding.position;
  remaining.quantity = after - before;
  remaining.cash -= notional(remaining.price, remaining.quantity - change.quantity, remaining.multiplier);
  if (const auto reversed = exit_of_reversal(before, remaining.quantity, change.fee)) {
    LedgerChange exit = remaining;
    exit.quantity = reversed->quantity;
    exit.cash = notional(remaining.price, before, remaining.multiplier) - reversed->fee;
    apply_leg(holding.open, exit, books);
    remaining.quantity = after;
    remaining.cash -= exit.cash;
  }
  if (remaining.quantity != Quantity{}) apply_leg(holding.open, remaining, books);
  if (holding.position == Quantity{}) holdings_.erase({change.subscription, change.product});
}

// Applies one leg of a position change to the open trades of the subscription and of its source. The caller splits a reversal
// into two legs, so a leg never takes the position through zero.
void TradeLog::apply_leg(Open& follower_trade, const LedgerChange& leg, const AccountBooks& books) {
  const SignalSourceId source = followers_.at(leg.subscription).source;
  const bool buys = leg.quantity > Quantity{},
             is_long = follower_trade.position == Quantity{} ? buys : follower_trade.trade.is_long;
  const bool is_split = leg.converted && leg.kind == FactKind::split;
  const Price rate = books.rate_of(std::string(leg.currency));
  const auto apply_and_close_if_flat = [&](Open& open, SubscriptionId subscription) {
    LoggedTrade& logged = open.trade;
    if (open.position == Quantity{}) {
      open = {{subscription, source, leg.product, is_long, leg.at}};
      if (is_split) reopen(open, subscription.empty() ? by_source_[source] : by_investor_[leg.investor], leg);
    }
    open.position += leg.quantity;
    open.cash += leg.cash;
    if (!is_split) (buys == is_long ? logged.entry : logged.exit).add(leg.quantity, leg.price);
    if (!is_split && buys == is_long)
      logged.invested += in_account_currency(abs(notional(leg.price, leg.quantity, leg.multiplier)), rate);
    if (buys != is_long && (!is_split || open.position == Quantity{})) logged.closed_at = std::max(leg.at, logged.opened_at);
    if (open.position != Quantity{}) return false;
    logged.closed_in = books.offset;
    logged.profit += in_account_currency(open.cash, rate);
    logged.exit_reason = exit_reason(leg);
    return true;
  };
  if (leg.is_move)
    pass_on_trade(follower_trade, leg, is_long);
  else if (apply_and_close_if_flat(follower_trade, leg.subscription))
    keep_closed_trade(by_investor_[leg.investor], follower_trade.trade, per_investor_max);
  const auto source_trade = open_by_source_.try_emplace({{source, leg.product}, is_long}).first;
  if (!apply_and_close_if_flat(source_trade->second, {})) return;
  keep_closed_trade(by_source_[source], source_trade->second.trade, per_source_max);
  open_by_source_.erase(source_trade);
}

// A split that is booked after the exit leaves shares, so the trade that seemed to be closed continues.
void TradeLog::reopen(Open& open, ClosedTrades& closed, const LedgerChange& split) const {
  const auto was_open_at_split = [&](const LoggedTrade& trade) {
    return trade.subscription == open.trade.subscription && trade.product == split.product &&
           trade.is_long == open.trade.is_long && trade.opened_at <= split.at && split.at < trade.closed_at;
  };
  const auto found = std::ranges::find_if(closed.newest, was_open_at_split);
  if (found == closed.newest.end() || (closed.newest.size() == 1 && closed.dropped.trades > 0)) return;
  open.trade = *found;
  closed.newest.erase(found);
  split_logged_trade(open.trade, split.product, split_);
}

void TradeLog::take_moved_share(const InternalNettingSettled& move) {
  moved_ = {};
  for (const SplitRow& row : move.rows) {
    const auto giver = holdings_.find({row.intent.subscription, move.batch.product});
    if (giver == holdings_.end() || sign(row.quantity) != -sign(giver->second.open.position)) continue;
    Open& kept = giver->second.open;
    const Int128 held = abs(kept.position).units(), moved = std::min(abs(row.quantity).units(), held);
    const auto take = [&](Money& amount) {
      const Money share = amount < Money{} ? -proportion_of(-amount, moved, held) : proportion_of(amount, moved, held);
      amount -= share;
      return share;
    };
    moved_ = kept;
    moved_.cash = take(kept.cash);
    moved_.trade.invested = take(kept.trade.invested);
    moved_.trade.profit = take(kept.trade.profit);
    for (AverageFill LoggedTrade::*side : {&LoggedTrade::entry, &LoggedTrade::exit}) {
      (moved_.trade.*side).quantity *= static_cast<double>(moved) / static_cast<double>(held);
      (kept.trade.*side).quantity -= (moved_.trade.*side).quantity;
    }
  }
}

void TradeLog::pass_on_trade(Open& follower_trade, const LedgerChange& leg, bool is_long) {
  LoggedTrade& trade = follower_trade.trade;
  if (follower_trade.position == Quantity{})
    follower_trade = {{leg.subscription, followers_.at(leg.subscription).source, leg.product, is_long, leg.at}};
  follower_trade.position += leg.quantity;
  if ((leg.quantity > Quantity{}) != is_long) return;  // the giver
  if (moved_.position == Quantity{}) {                 // only dust has moved, and completes a lot
    follower_trade.cash += leg.cash;
    return trade.entry.add(leg.quantity, leg.price);
  }
  follower_trade.cash += moved_.cash;
  trade.invested += moved_.trade.invested;
  trade.profit += moved_.trade.profit;
  trade.opened_at = std::min(trade.opened_at, moved_.trade.opened_at);
  trade.entry.add(moved_.trade.entry);
  trade.exit.add(moved_.trade.exit);
}

// A late dividend or a corrected price belongs to the last trade that had begun by its effective time.
void TradeLog::add_profit(const LedgerChange& change, Money amount) {
  if (amount == Money{}) return;
  const Time at = change.effective_at == Time{} ? change.at : change.effective_at;
  const auto find_owning_trade = [&](Open* open, ClosedTrades& closed, const auto& matches) -> LoggedTrade* {
    if (open && open->position != Quantity{} && open->trade.opened_at <= at) return &open->trade;
    const auto found = std::find_if(closed.newest.rbegin(), closed.newest.rend(), [&](const LoggedTrade& one) {
      return one.product == change.product && one.opened_at <= at && matches(one);
    });
    return found == closed.newest.rend() || (!change.intent && found->closed_at < at) ? nullptr : &*found;
  };
  const auto holding = holdings_.find({change.subscription, change.product});
  LoggedTrade* follower_trade =
      find_owning_trade(holding == holdings_.end() ? nullptr : &holding->second.open, by_investor_[change.investor],
                        [&](const LoggedTrade& one) { return one.subscription == change.subscription; });
  if (!follower_trade) return;
  follower_trade->profit += amount;
  const auto open = open_by_source_.find({{follower_trade->source, follower_trade->product}, follower_trade->is_long});
  if (LoggedTrade* source_trade =
          find_owning_trade(open == open_by_source_.end() ? nullptr : &open->second, by_source_[follower_trade->source],
                            [&](const LoggedTrade& one) { return one.is_long == follower_trade->is_long; }))
    source_trade->profit += amount;
}

}  // namespace tally
