// Puts the trades and corporate actions of a broker's statement into booking order, and determines each symbol's opening and
// closing position. An unlisted opening position is inferred from the rows.
#include "files/lots/statement_timeline.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace tally {
namespace {

class TimelineBuilder {
 public:
  explicit TimelineBuilder(const BrokerStatement& statement) : statement_(statement), next_action_(statement.actions.begin()) {}

  StatementTimeline build() {
    for (const ImportedTrade& trade : statement_.trades) {
      add_actions_until(trade.trade.at);
      if (const ImportedAction* delivery = awaited_delivery(trade))
        deferred_trades_[delivery].push_back(&trade);
      else
        add_trade(trade);
    }
    add_actions_until(Time{INT64_MAX});
    if (statement_.positions) apply_closing_positions();
    if (statement_.has_trades) apply_opening_positions();
    return std::move(timeline_);
  }

 private:
  struct Movement {
    Quantity change{};
    int first_side = 0;  // sign of the first trade, or 0 if that trade may have closed an earlier position
    bool is_cash = false;
    bool started = false;
  };

  StatementHolding& holding(const BookKey& key, const std::string& currency, std::size_t line) {
    const auto [found, is_new] = timeline_.holdings.try_emplace(key);
    if (is_new) std::tie(found->second.currency, found->second.closing_line) = std::tie(currency, line);
    return found->second;
  }

  // Enlarges the inferred opening position so that at least `needed` is held when the row at `line` is booked.
  void ensure_opening_covers(const BookKey& key, Quantity needed, std::size_t line) {
    StatementHolding& held = timeline_.holdings[key];
    const Quantity position = held.opening + movements_[key].change;
    if (sign(needed - position) != sign(needed) || sign(held.opening) == -sign(needed) ||
        movements_[key].first_side == -sign(needed))
      return;
    held.opening += needed - position;
    held.line = line;
    held.evidence = "this row needs " + needed.text() + ", and the rows before it give " + movements_[key].change.text();
  }

  // Returns the corporate action that must be booked before this trade, or null. The broker books a delivery of shares in the
  // evening, but the new shares can be sold during that day.
  const ImportedAction* awaited_delivery(const ImportedTrade& one) {
    const BookKey& key = one.trade.key;
    for (auto action = next_action_;
         statement_.fifo && action != statement_.actions.end() && action->at - one.trade.at < ns_per_day; ++action) {
      if (action->into != key.symbol || action->account != key.account || action->kind == FactKind::split) continue;
      if (one.effect != TradeEffect::opens && sign(movements_[key].change + one.change()) == -sign(action->after))
        return &*action;
    }
    return nullptr;
  }

  void add_trade(const ImportedTrade& one) {
    const Trade& trade = one.trade;
    if (std::exchange(instant_, trade.at) != trade.at) seen_.clear();
    const bool transfers = one.origin == TradeOrigin::transfer;
    const bool repeated = !transfers && !seen_.emplace(trade.key, trade.order, trade.fill).second;
    timeline_.steps.push_back({&one, nullptr, repeated});
    if (repeated) return;
    StatementHolding& held = holding(trade.key, trade.currency, one.line);
    held.multiplier = trade.multiplier;
    held.closing_line = one.line;
    Movement& moved = movements_[trade.key];
    moved.is_cash = one.exchanges_cash;
    const bool cannot_be_short_sale = trade.side == Side::sell && !one.exchanges_cash && (statement_.spot || transfers);
    if (one.effect == TradeEffect::closes || cannot_be_short_sale) ensure_opening_covers(trade.key, -one.change(), one.line);
    const bool opens =
        one.effect == TradeEffect::opens || (one.effect == TradeEffect::unknown && trade.side == Side::buy && !one.realized);
    if (!std::exchange(moved.started, true) && opens) moved.first_side = sign(one.change());
    moved.change += one.change();
  }

  void add_actions_until(Time at) {
    for (; next_action_ != statement_.actions.end() && next_action_->at <= at; ++next_action_) {
      const ImportedAction& action = *next_action_;
      timeline_.steps.push_back({nullptr, &action});
      const BookKey from{action.account, {}, action.symbol}, into{action.account, {}, action.into};
      const Quantity position = holding(from, action.currency, action.line).opening + movements_[from].change;
      holding(into, action.currency, action.line);
      const Int128 added =
          prorated_units((action.before - position).units(), action.new_shares - action.old_shares, action.old_shares);
      const bool rounded = action.derived && position != Quantity{} && abs(Quantity::from_units(added)) <= below_one_share;
      if (action.before != Quantity{} && !rounded) ensure_opening_covers(from, action.before, action.line);
      movements_[from].change -= action.before;
      movements_[into].change += action.after;
      movements_[into].started = true;
      for (const ImportedTrade* trade : deferred_trades_[&action]) add_trade(*trade);
    }
  }

  // A consolidated statement lists positions without their account, so the account is inferred from the trades. Returns nullopt
  // if several accounts have traded the symbol.
  std::optional<BookKey> key_of(const ImportedPosition& position) {
    if (accounts_.empty())
      for (const auto& [key, held] : timeline_.holdings) accounts_.emplace(key.symbol, key.account);
    const std::size_t count = accounts_.count(position.symbol);
    if (!position.account.empty() || count == 0) return BookKey{position.account, {}, position.symbol};
    if (count == 1) return BookKey{accounts_.find(position.symbol)->second, {}, position.symbol};
    return std::nullopt;
  }

  void apply_closing_positions() {
    std::set<std::string> multi_account_symbols;
    for (const ImportedPosition& position : *statement_.positions) {
      const auto key = key_of(position);
      if (!key) {
        multi_account_symbols.insert(position.symbol);
        continue;
      }
      StatementHolding& held = holding(*key, position.currency, position.line);
      if (!movements_[*key].started) held.multiplier = position.multiplier;
      held.closing = held.closing.value_or(Quantity{}) + position.quantity;
      held.closing_line = position.line;
      if (position.cost) held.closing_cost = held.closing_cost.value_or(Money{}) + abs(*position.cost);
    }
    for (auto& [key, held] : timeline_.holdings) {
      const Movement& moved = movements_[key];
      if (moved.is_cash || multi_account_symbols.contains(key.symbol)) continue;
      held.closing = held.closing.value_or(Quantity{});
      const Quantity opening = *held.closing - moved.change;
      if (sign(opening) * moved.first_side < 0) continue;
      held.opening = opening;
      held.line = held.closing_line;
      held.evidence = "the closing position is " + held.closing->text() + ", and the rows give " + moved.change.text();
    }
  }

  void apply_opening_positions() {
    std::map<BookKey, Quantity> listed;
    for (const ImportedPosition& position : statement_.opening) {
      const auto key = key_of(position);
      if (!key) continue;
      const bool is_new = !timeline_.holdings.contains(*key);
      StatementHolding& held = holding(*key, position.currency, position.line);
      if (is_new && statement_.positions) held.closing = Quantity{};
      held.opening = listed[*key] += position.quantity;
      held.line = position.line;
      held.evidence = "the opening position";
    }
  }

  const BrokerStatement& statement_;
  std::vector<ImportedAction>::const_iterator next_action_;
  StatementTimeline timeline_;
  std::map<BookKey, Movement> movements_;
  std::map<const ImportedAction*, std::vector<const ImportedTrade*>> deferred_trades_;
  std::multimap<std::string, std::string> accounts_;  // by symbol
  Time instant_;
  std::set<std::tuple<BookKey, std::string, std::string>> seen_;  // trades at `instant_`, to detect duplicates
};

}  // namespace

StatementTimeline statement_timeline(const BrokerStatement& statement) { return TimelineBuilder(statement).build(); }

}  // namespace tally
