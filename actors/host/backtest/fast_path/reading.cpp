#include "actors/host/backtest/fast_path/reading.hpp"

#include <algorithm>

#include "actors/broker_session/broker_session.hpp"
#include "actors/capital.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/deadlines.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/signal/signal.hpp"
#include "actors/simulated_exchange/simulated_exchange.hpp"
#include "actors/subscription/subscription.hpp"
#include "messages/formats.hpp"

namespace tally::backtest::fast_path {
namespace {

constexpr std::int64_t lifetime_max_ms = 36'500 * (ns_per_day / ns_per_ms);  // of an approval: a later end may be beyond all time

// One overload an entity: whether it is as usual. What it knows of a product goes to that product's place.
class Reading {
 public:
  Reading(std::span<const ProductId> products, std::optional<Ratio> liquidation) {
    for (const ProductId product : products) {
      places_.emplace_back();
      places_.back().product.product = product;
    }
    rules_.liquidation = liquidation;
  }

  bool take(const ShardState& core, Symbol account) {
    rules_.account = AccountId(account);
    return core.stopped.empty() && core.aside.empty() && core.end == core.cursor;
  }

  bool take(AnyCell& cell) {
    switch (cell.ref().kind) {
      case EntityKind::signal:
        return take(ProductId(cell.ref().key), cell.state_of<Signal>());
      case EntityKind::investor:
        return true;  // it only folds what trades bring
      case EntityKind::subscription:
        return take(SubscriptionId(cell.ref().key), cell.state_of<Subscription>());
      case EntityKind::netting_book:
        return take(ProductId(cell.ref().key), cell.state_of<NettingBook>());
      case EntityKind::risk_authority:
        return take(cell.state_of<RiskAuthority>());
      case EntityKind::broker_session:
        return take(cell.state_of<BrokerSession>());
      case EntityKind::reconciliation:
        return take(cell.state_of<Reconciliation>());
      case EntityKind::simulated_exchange:
        return take(cell.state_of<SimulatedExchange>());
      default:
        return false;
    }
  }

  // Whether the account waits for its risk authority's two deadlines and no other.
  bool has_no_other(const std::set<Deadline>& deadlines) const {
    std::size_t known = 0;
    for (const Deadline& deadline : deadlines) {
      if (deadline.target.kind != EntityKind::risk_authority) return false;
      known += (deadline.name == deadlines::sweep && deadline.at == risk_.sweep_at) ||
               (deadline.name == deadlines::day_begin && deadline.at == risk_.day_at);
    }
    return known == deadlines.size() && known == std::size_t(risk_.sweep_at != Time{}) + std::size_t(risk_.day_at != Time{});
  }

  std::optional<Account> account() const {
    const bool known = std::ranges::all_of(places_, [](const TradedProduct& place) { return place.product.lot > Quantity{}; });
    if (!known || rules_.limits_version == 0) return std::nullopt;
    return Account(rules_, risk_, places_);
  }

 private:
  TradedProduct* place_of(ProductId product) {
    const auto place = std::ranges::find(places_, product, [](const TradedProduct& p) { return p.product.product; });
    return place == places_.end() ? nullptr : &*place;
  }

  // Of all who ever subscribed to anything on the product there is one.
  bool take(ProductId, const Signal::State& state) { return state.owners.size() <= 1; }

  bool take(SubscriptionId name, const Subscription::State& state) {
    TradedProduct* place = place_of(state.product);
    const bool usual = !state.investor.empty() && place && place->subscription.empty() && outstanding(state) == Quantity{} &&
                       !state.withdrawal && !state.entry && !state.pays_in_kind && state.dust == Quantity{} &&
                       state.lots.size() == (state.position == Quantity{} ? 0 : 1);
    if (!usual) return false;
    place->subscription = name;
    place->investor = state.investor;
    place->source = state.source;
    place->terms = state.terms;
    place->cash = state.cash + state.buffer;
    place->position = state.position;
    place->intents = state.intents;
    place->heard = state.price;
    if (state.position == Quantity{} || state.stop_alerted || !state.stop_loss_ratio) return true;
    const Money cost = notional(state.lots.front().price, state.position, state.multiplier);
    place->guard = cost - scaled(abs(cost), *state.stop_loss_ratio, Ratio::whole(1), Rounding::up);
    return true;
  }

  bool take(ProductId product, const NettingBook::State& state) {
    if (TradedProduct* place = place_of(product)) place->batches = state.shared.formed;
    return state.netting_window_ms == 0 && !state.window && !state.bounds && state.shared.waiting.empty() &&
           state.withdrawals.waiting.empty() && state.open.empty() && state.undivided.empty() && state.drift == Quantity{};
  }

  bool take(const RiskState& state) {
    rules_.limits = state.limits;
    rules_.limits_version = state.limits_version;
    risk_.cash = state.cash;
    risk_.idle = state.idle;
    risk_.peak = state.peak;
    risk_.day = state.day;
    risk_.day_start = state.day_start;
    risk_.sweep_at = state.sweep_at;
    risk_.day_at = state.day_at;
    const RiskLimits& limits = state.limits;
    const bool limited = limits.position_max && limits.order_quantity_max && limits.order_notional_max &&
                         limits.gross_notional_max && limits.leverage_max && limits.drawdown_max && limits.daily_loss_max &&
                         limits.open_positions_max && limits.reservation_ttl_ms <= lifetime_max_ms;
    const bool free = state.armed && state.halts.empty() && state.scoped_halts.empty() && state.switched_off.empty() &&
                      state.violated.empty() && !state.budgets_on && state.budgets.empty() &&
                      state.picker_key == PickerKey::account;
    return limited && free && state.rules == newest_rules && state.peak > Money{} &&
           std::ranges::all_of(state.products, [this](const auto& known) { return take(known.first, known.second); });
  }

  bool take(ProductId id, const ProductRisk& product) {
    TradedProduct* place = place_of(id);
    if (place) place->mark = product.mark;
    return (place || product.position == Quantity{}) && product.drift == Quantity{} && product.assigned.empty() &&
           product.reservations.empty() && product.least == Quantity{} && product.least_worth == Money{};
  }

  bool take(const BrokerSessionState& state) {
    return state.open.empty() && state.approvals.empty() && state.looks.empty() && state.generation == 0 &&
           state.watch_at == Time{};
  }

  bool take(const ReconciliationState& state) { return !state.request && state.drifts.empty() && state.orders.empty(); }

  bool take(const SimulatedExchangeState& state) {
    if (!state.settings || state.models || !state.books.empty() || state.rules != newest_rules) return false;
    rules_.venue = *state.settings;
    for (const auto& [id, market] : state.markets) {
      if (!market.working.empty() || market.product.negative_prices) return false;
      if (TradedProduct* place = place_of(id)) place->product = market.product;
    }
    const VenueConfigured& venue = *state.settings;
    return venue.fills != FillModel::same_close && venue.reject_probability == Ratio{} && venue.duplicate_probability == Ratio{};
  }

  Rules rules_;
  Risk risk_;
  std::vector<TradedProduct> places_;
};

}  // namespace

std::optional<Account> read(DeterministicHost& account, DeterministicHost& venue, std::span<const ProductId> products,
                            std::optional<Ratio> liquidation) {
  Reading reading(products, liquidation);
  bool usual = reading.take(venue.core().state(), account.core().shard()) && venue.core().state().deadlines.empty() &&
               reading.take(account.core().state(), account.core().shard());
  for (DeterministicHost* host : {&account, &venue})
    host->for_each_cell([&](AnyCell& cell) { usual = usual && reading.take(cell); });
  if (!usual || !reading.has_no_other(account.core().state().deadlines)) return std::nullopt;
  return reading.account();
}

}  // namespace tally::backtest::straight
