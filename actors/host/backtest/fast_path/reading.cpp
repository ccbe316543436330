// Builds the backtest fast path's Account from the state of the full engine's entities (actors), if the fast path supports that
// state. sets_only<"a b">(x) is true if every field of x other than a and b has its default value.
#include "actors/host/backtest/fast_path/reading.hpp"

#include <algorithm>

#include "actors/broker_session/broker_session.hpp"
#include "actors/rules/capital.hpp"
#include "actors/host/backtest/fast_path/coverage.hpp"
#include "actors/investor/investor.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/deadlines.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/signal/signal.hpp"
#include "actors/simulated_exchange/simulated_exchange.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/treasury.hpp"

namespace tally::backtest::fast_path {
namespace {

// The expiry time of a longer approval could overflow.
constexpr std::int64_t lifetime_max_ms = 36'500 * (ns_per_day / ns_per_ms);

bool covers_terms(const SubscriptionTerms& terms) {
  return sets_only<"risk_fraction leverage_max loss_max notional_max stop_required active">(terms);
}

bool covers_limits(const RiskLimits& limits) {
  return sets_only<
             "position_max order_quantity_max order_notional_max gross_notional_max leverage_max drawdown_max daily_loss_max "
             "open_positions_max sell_requires_long allow_short reserve_on_open reservation_ttl_ms mark_age_ms_max "
             "reject_alert_count reject_alert_window_ms">(limits) &&
         limits.position_max && limits.order_quantity_max && limits.order_notional_max && limits.gross_notional_max &&
         limits.leverage_max && limits.drawdown_max && limits.daily_loss_max && limits.open_positions_max &&
         limits.reservation_ttl_ms <= lifetime_max_ms;
}

// One overload of load() per entity. Each copies the state that the fast path needs, and returns whether it covers that state.
// List a new field only after the fast path handles it, or if it cannot affect a signal, a fill, a deadline or a price.
class StateReader {
 public:
  StateReader(std::span<const ProductId> products, std::optional<Ratio> liquidation) {
    for (const ProductId product : products) {
      products_.emplace_back();
      products_.back().product.product = product;
    }
    rules_.liquidation = liquidation;
  }

  bool load(const ShardState& core, Symbol account) {
    rules_.account = AccountId(account);
    return sets_only<"end cursor correlation now deadlines folds_aside_from resumed_at rules">(core) && core.end == core.cursor;
  }

  bool load(AnyCell& cell) {
    switch (cell.ref().kind) {
      case EntityKind::signal:
        return load(ProductId(cell.ref().key), cell.state_of<Signal>());
      case EntityKind::investor:
        return load(cell.state_of<Investor>());
      case EntityKind::subscription:
        return load(SubscriptionId(cell.ref().key), cell.state_of<Subscription>());
      case EntityKind::netting_book:
        return load(ProductId(cell.ref().key), cell.state_of<NettingBook>());
      case EntityKind::risk_authority:
        return load(cell.state_of<RiskAuthority>());
      case EntityKind::broker_session:
        return load(cell.state_of<BrokerSession>());
      case EntityKind::reconciliation:
        return load(cell.state_of<Reconciliation>());
      case EntityKind::simulated_exchange:
        return load(cell.state_of<SimulatedExchange>());
      case EntityKind::treasury:
        return load(cell.state_of<Treasury>());
      case EntityKind::transfers:
        return !cell.state_of<Transfers>().policy.enabled;
      default:
        return false;
    }
  }

  // Whether the only pending deadlines are the risk authority's sweep and day start.
  bool has_only_risk_deadlines(const std::set<Deadline>& deadlines) const {
    std::size_t expected = 0;
    for (const Deadline& deadline : deadlines) {
      if (deadline.target.kind != EntityKind::risk_authority) return false;
      expected += (deadline.name == deadlines::sweep && deadline.at == risk_.sweep_at) ||
                  (deadline.name == deadlines::day_begin && deadline.at == risk_.day_at);
    }
    return expected == deadlines.size() &&
           expected == std::size_t(risk_.sweep_at != Time{}) + std::size_t(risk_.day_at != Time{});
  }

  std::optional<Account> account() const {
    const bool all_defined =
        std::ranges::all_of(products_, [](const TradedProduct& traded) { return traded.product.lot > Quantity{}; });
    if (!all_defined || rules_.limits_version == 0) return std::nullopt;
    return Account(rules_, risk_, products_);
  }

 private:
  TradedProduct* find_product(ProductId product) {
    const auto traded = std::ranges::find(products_, product, [](const TradedProduct& p) { return p.product.product; });
    return traded == products_.end() ? nullptr : &*traded;
  }

  // The product must never have had more than one subscription.
  bool load(ProductId, const Signal::State& state) {
    return sets_only<
               "lot multiplier mark mark_source mark_at subscribers owners answered keys_kept_ns directions tick openings "
               "conversions holding_name_taken">(state) &&
           state.owners.size() <= 1;
  }

  bool load(const Investor::State& state) {
    return sets_only<"unallotted buffer holdings marks answered released">(state) && state.unallotted >= Money{} &&
           std::ranges::all_of(state.holdings, [](const auto& holding) {
             return sets_only<"source product terms version allotted buffer stake ceiling">(holding.second);
           });
  }

  bool load(SubscriptionId name, const Subscription::State& state) {
    TradedProduct* traded = find_product(state.product);
    const bool covered =
        sets_only<
            "investor source product terms version cash buffer position lots realized fees stop_loss_ratio stop_alerted price "
            "price_source price_at lot multiplier heard intent intents flat_retries answered taken missed entry_size "
            "costs">(state) &&
        covers_terms(state.terms) && !state.investor.empty() && traded && traded->subscription.empty() &&
        outstanding(state) == Quantity{} && state.lots.size() == (state.position == Quantity{} ? 0 : 1) &&
        (state.position != Quantity{} || state.cash + state.buffer >= Money{});
    if (!covered) return false;
    traded->subscription = name;
    traded->investor = state.investor;
    traded->source = state.source;
    traded->terms = state.terms;
    traded->cash = state.cash + state.buffer;
    traded->position = state.position;
    traded->intents = state.intents;
    traded->heard = state.price;
    if (state.position == Quantity{} || state.stop_alerted || !state.stop_loss_ratio) return true;
    const Money cost = notional(state.lots.front().price, state.position, state.multiplier);
    traded->guard = cost - scaled(abs(cost), *state.stop_loss_ratio, Ratio::whole(1), Rounding::up);
    return true;
  }

  // The ages of exits matter only with a drift or a stalled order.
  bool load(ProductId product, const NettingBook::State& state) {
    if (TradedProduct* traded = find_product(product)) {
      traded->batches = state.shared.formed;
      traded->returns = state.shared.returns;
    }
    return sets_only<
               "lot multiplier minimum_unit mid_wait_ms mid_age_ms_max mark mark_at mid shared withdrawals ended position tick "
               "exits returned_exits rules priced_after">(state) &&
           sets_only<"formed returns">(state.shared) && sets_only<"formed returns">(state.withdrawals);
  }

  bool load(const RiskState& state) {
    rules_.limits = state.limits;
    rules_.equity_limits = state.equity_limits;
    rules_.limits_version = state.limits_version;
    risk_.cash = state.cash;
    risk_.idle = state.idle;
    risk_.peak = state.peak;
    risk_.day = state.day;
    risk_.day_start = state.day_start;
    risk_.sweep_at = state.sweep_at;
    risk_.day_at = state.day_at;
    return sets_only<
               "limits limits_version limits_key armed halt_count rearm_count rearm_pending rearm_key rearm_scope keys back_on "
               "subscribers cash peak day day_start seen_at rules idle marked_at day_at products totals sources unattributed "
               "sweep_at rejections reject_alert_at withdrawing checkpoints equity_limits prices">(state) &&
           sets_only<"jump_factor">(state.prices) &&
           sets_only<"order_notional_fraction_max gross_notional_fraction_max daily_loss_fraction_max daily_loss_halt_ends">(
               state.equity_limits) &&
           covers_limits(limits_at_equity(state.limits, state.equity_limits)) && state.armed &&
           state.rules == covered_rules_version && state.peak > Money{} &&
           std::ranges::all_of(state.products, [this](const auto& item) { return load(item.first, item.second); });
  }

  bool load(ProductId id, const ProductRisk& product) {
    TradedProduct* traded = find_product(id);
    if (traded) traded->mark = product.mark;
    return sets_only<"position mark mark_at multiplier sources judged_shared judged_withdrawal">(product) &&
           (traded || product.position == Quantity{});
  }

  // No second copy of the account can reach a simulated venue.
  bool load(const BrokerSessionState& state) {
    return sets_only<"venue closed closed_in_order forgotten_to last_question rules lots closed_kept_ns copies">(state) &&
           sets_only<"since answered">(state.copies);
  }

  bool load(const ReconciliationState& state) {
    return sets_only<
        "overlap_ms request_count clean asked_at folded_to drift_count positions subscriptions investors currency minimum_unit "
        "facts "
        "rules answered cash balance transit transit_ms clean_to remainder pending">(state);
  }

  // A price jump or unverified books only delay payouts, which the fast path never handles. `bookings` is used only for
  // reversals, and the pending deposits and the sources' directions only for plans.
  bool load(const TreasuryState& state) {
    return sets_only<
               "currency minimum_unit guarantor price_jump_factor rate_age_ms_max mark_age_ms_max time_zone awaits_postings "
               "charges_to accounts account_index subscriptions subscription_index markets replaced jumps unverified "
               "balance_reported "
               "confirmed rules proof bookings plans costs">(state) &&
           sets_only<"unposted sources ended_longs ended_shorts">(state.plans);
  }

  bool load(const SimulatedExchangeState& state) {
    if (!sets_only<"settings markets orders closed positions trades since rules">(state)) return false;
    if (!state.settings || state.rules != covered_rules_version) return false;
    rules_.venue = *state.settings;
    for (const auto& [id, market] : state.markets) {
      if (!sets_only<"product bar bar_is_new taken quotes">(market)) return false;
      if (!sets_only<"product lot tick multiplier minimum_unit mid_wait_ms mid_age_ms_max dedupe_ttl_days">(market.product))
        return false;
      if (TradedProduct* traded = find_product(id)) traded->product = market.product;
    }
    return sets_only<"venue seed fills latency_ms half_spread_ticks slippage_ticks slippage participation taker_fee maker_fee">(
               rules_.venue) &&
           rules_.venue.fills != FillModel::same_close;
  }

  Rules rules_;
  Risk risk_;
  std::vector<TradedProduct> products_;
};

}  // namespace

std::optional<Account> read(DeterministicHost& account, DeterministicHost& venue, std::span<const ProductId> products,
                            std::optional<Ratio> liquidation) {
  static const bool covers_all_rules = first_uncovered(opening_rules(), alert_rules()).empty();
  if (!covers_all_rules) return std::nullopt;
  StateReader reader(products, liquidation);
  bool covered = reader.load(venue.core().state(), account.core().shard()) && venue.core().state().deadlines.empty() &&
                 reader.load(account.core().state(), account.core().shard());
  for (DeterministicHost* host : {&account, &venue})
    host->for_each_cell([&](AnyCell& cell) { covered = covered && reader.load(cell); });
  if (!covered || !reader.has_only_risk_deadlines(account.core().state().deadlines)) return std::nullopt;
  return reader.account();
}

}  // namespace tally::backtest::fast_path
