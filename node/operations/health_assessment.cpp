// The rules that turn observations of a running account (broker, bars, strategies and positions) into its health report.
#include "node/operations/health_assessment.hpp"

#include "files/time_text.hpp"
#include "market/bars/timeframe.hpp"
#include "messages/codes.hpp"
#include "node/operations/cash_tasks.hpp"
#include "node/operations/protection_health.hpp"
#include "node/operations/restore_steps.hpp"

namespace tally {
namespace {

constexpr std::int64_t stalled_after_ns = 300 * ns_per_s;
constexpr std::int64_t key_warning_ns = 14 * ns_per_day;

std::int64_t live_bar_length(const BarProgress& progress) {
  try {
    return progress.interval.empty() ? 0 : bars::bar_length_of(progress.interval);
  } catch (const bars::TimeframeError&) {
    return 0;  // the first bar will give the length
  }
}

// Returns the product's last bar. If none has arrived yet, it assumes the last bar that closed before the node started.
LastBar last_or_assumed_bar(const HealthObservations& observed, ProductId product, std::int64_t default_length_ns = 0) {
  if (const LastBar last = observed.market.last_bar(product); last.length_ns > 0) return last;
  const std::int64_t live = live_bar_length(observed.bars), length = live > 0 ? live : default_length_ns;
  return length > 0 ? LastBar{observed.started_at + -(observed.started_at.ns % std::min(length, ns_per_day)), length} : LastBar{};
}

std::vector<MarketClosure> expected_closures(const HealthObservations& observed, ProductId product) {
  const auto pause = observed.recurring_closures.find(product);
  return pause == observed.recurring_closures.end() ? observed.market.closures(product) : std::vector{pause->second};
}

bool is_bar_overdue(const HealthObservations& observed, ProductId product, const LastBar& last, std::int64_t grace_ns) {
  // A local day has 25 hours when daylight saving time ends.
  const bool follows_local_days = last.length_ns >= ns_per_day && last.closed_at.ns % ns_per_day != 0;
  return is_bar_due(last, observed.now + -(grace_ns + (follows_local_days ? ns_per_day / 24 : 0)),
                    expected_closures(observed, product));
}

bool has_stale_price(const HealthObservations& observed, ProductId product) {
  const std::vector<MarketClosure> closures = expected_closures(observed, product);
  const std::int64_t age_ms_max = observed.account.mark_age_ms_max;
  const auto mark = observed.market.mark(product);
  if (mark && open_time_between(mark->at, observed.now, closures) / ns_per_ms <= age_ms_max) return false;
  const LastBar last = last_or_assumed_bar(observed, product);
  const bool closed = !closures.empty() && is_closed(closures.back(), observed.now);
  const std::int64_t grace_ns = std::min(age_ms_max, stalled_after_ns / ns_per_ms) * ns_per_ms;
  if (last.length_ns == 0 || (!closed && last.length_ns <= grace_ns)) return true;
  return is_bar_overdue(observed, product, last, grace_ns);
}

std::uint32_t progress_count(std::uint64_t count) {
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(count, UINT32_MAX));
}

CatchUpHealth catch_up_of(const HealthObservations& observed) {
  if (!observed.broker.catch_up.step.empty()) return observed.broker.catch_up;
  if (observed.broker.connection != "connected") return {"orders"};
  if (observed.account.reconciling || observed.bars.phase == BarPhase::awaiting_facts) return {"reconciliation"};
  if (observed.bars.phase == BarPhase::fetching) return {"bars", observed.bars.products_done, observed.bars.products};
  const auto behind = std::ranges::find(observed.strategies, StrategyProgress::State::catching_up, &StrategyProgress::state);
  if (behind == observed.strategies.end()) return {};
  return {"strategies", progress_count(behind->done), progress_count(behind->total)};
}

// Empty if the strategy's bars are on time.
std::string missing_bars_text(const HealthObservations& observed, const StrategyProgress& strategy) {
  constexpr std::int64_t bar_ahead_ns_max = 15 * ns_per_s;
  for (const StrategyProgress::Product& bound : strategy.products) {
    const LastBar last = last_or_assumed_bar(observed, bound.product, bound.bar_ns);
    // The broker process accepted this bar before a clock correction.
    if (!observed.bars.interval.empty() && last.closed_at - observed.now > bar_ahead_ns_max)
      return "the last bar of " + std::string(bound.product.text()) + " is dated " + iso_time(last.closed_at) +
             ", in the future, so newer bars are ignored until then. Check the clocks of the broker and this machine";
    if (!observed.account.ended.contains(bound.product) && is_bar_overdue(observed, bound.product, last, stalled_after_ns))
      return "no bar of " + std::string(bound.product.text()) + " has arrived since " + iso_time(last.closed_at) +
             ". If its market has been open, check the price feed" +
             (observed.market.closures(bound.product).empty() ? ". If it has a holiday, list that in the strategy's calendar"
                                                              : "");
  }
  return {};
}

void add_strategy_health(const HealthObservations& observed, const StrategyProgress& strategy, HostedHealth& health) {
  const std::string name(strategy.strategy.text());
  const bool has_position = observed.account.holding_sources.contains(strategy.strategy);
  StrategyHealth row{name, std::string(strategy.state_name()), strategy.text,
                     std::max<std::int64_t>(strategy.evaluated_through.ns, 0)};
  const auto add = [&](ProblemCode code, bool critical, const std::string& text) {
    health.problems.push_back(
        problem_of(code, critical_if(critical), "Strategy " + name + text + (text.ends_with('.') ? "" : "."), name));
  };
  const std::string missing = observed.live_clock && health.catch_up.step.empty() ? missing_bars_text(observed, strategy) : "";
  const bool may_signal = strategy.on || has_position;  // a strategy that is switched off still sends its exits
  if (may_signal && strategy.is_stopped()) {
    add(strategy.state == StrategyProgress::State::paused ? ProblemCode(Code::STRATEGY_PAUSED)
                                                          : ProblemCode(Code::STRATEGY_STALLED),
        true, " is " + row.state + ", so its stop-losses do not fire: " + row.detail);
  } else if (may_signal && !missing.empty()) {
    row.state = "stalled";
    row.detail = missing;
    add(Code::STRATEGY_STALLED, has_position || observed.knows_hours, " is stalled, so a stop-loss may not fire: " + missing);
  } else if (!strategy.on) {
    row.state = "off";
  } else if (strategy.state == StrategyProgress::State::warming_up && observed.live_clock) {
    add(Code::STRATEGY_WARMING_UP, false, " is " + strategy.text);
  }
  if (strategy.state == StrategyProgress::State::warming_up) {
    row.warmup_bars = progress_count(strategy.done);
    row.warmup_needed = progress_count(strategy.total);
  }
  health.strategies.push_back(std::move(row));
}

HealthProblem missing_strategy_problem(const std::string& name) {
  return problem_of(Code::STRATEGY_MISSING,
                    "Strategy " + name + " no longer runs, so no stop-loss protects the positions that follow it.", name);
}

HealthProblem unprotected_position_problem(const std::string& name) {
  return problem_of(Code::POSITION_UNPROTECTED,
                    phrase("{}{} holds a position that its source does not, so no stop-loss protects it.",
                           in_terminal("Subscription "), SubscriptionId(name)),
                    name);
}

void add_stuck_products(const HealthObservations& observed, HostedHealth& health) {
  constexpr std::int64_t report_lag_ns = 60 * ns_per_s;  // market hours and instrument status arrive separately
  std::map<ProductId, std::string> stuck;
  for (const auto& [product, reason] : observed.account.blocked) {
    const bool open =
        open_time_between(observed.now + -report_lag_ns, observed.now, observed.market.closures(product)) == report_lag_ns;
    if (open && observed.live_clock && health.catch_up.step.empty()) stuck[product] = reason;
  }
  for (const ProductId product : observed.account.failed_exits)
    if (!observed.account.blocked.contains(product) && observed.live_clock && health.catch_up.step.empty())
      stuck[product] = "an exit was not filled and is being retried. `tally order list` shows the broker's response";
  for (const auto& [product, reason] : observed.bars.stuck)
    stuck[product] = "its missing bars cannot be fetched (" + reason + ")";
  for (const auto& [product, reason] : observed.broker.stuck) stuck[product] = reason;
  for (const auto& [product, reason] : stuck) {
    const std::string name(product.text());
    health.problems.push_back(problem_of(
        Code::PRODUCT_STUCK, std::string(name).append(" is stuck, so its exits may wait: ").append(reason).append("."), name));
  }
}

// The resizes that have no problem of their own. A dry run or a closed market explains a wait better than the last attempt does.
std::vector<OpenResize> waiting_resizes(const HealthObservations& observed) {
  std::set<SubscriptionId> missed;
  for (const TradeWithoutNode& trade : observed.account.missed_trades) missed.insert(trade.subscription);
  std::vector<OpenResize> resizes;
  for (OpenResize resize : observed.account.resizes) {
    const std::vector<MarketClosure> closures = expected_closures(observed, resize.product);
    const bool is_queued = !resize.buys && resize.obstacle == Code::ORDER_OPEN;
    if (is_queued && !closures.empty() && is_closed(closures.back(), observed.now)) resize.obstacle = Code::MARKET_CLOSED;
    if (observed.broker.dry_run) resize.obstacle = Code::DRY_RUN;
    if (observed.broker.dry_run || !missed.contains(resize.subscription)) resizes.push_back(resize);
  }
  return resizes;
}

void add_position_problems(const HealthObservations& observed, HostedHealth& health) {
  for (const std::string& name : observed.account.unprotected) health.problems.push_back(unprotected_position_problem(name));
  const auto open_ns = [&](ProductId product, Time since) {
    const bool needs_bar = observed.broker.fills_on_bars || observed.hidden_sessions.contains(product);
    const std::int64_t wait_for_bar = needs_bar ? last_or_assumed_bar(observed, product).length_ns : 0;
    return open_time_between(since, observed.now, expected_closures(observed, product)) - wait_for_bar;
  };
  const auto gap_open_ns = [&](const PositionGap& gap) { return open_ns(gap.row.product, gap.since); };
  for (HealthProblem& problem : gap_problems(observed.account.gaps, gap_open_ns)) {
    std::erase_if(health.tasks, [&](const HealthProblem& task) {  // the problem replaces it
      return task.code == Code::RESIZE_REFUSED && task.more == 0 && std::ranges::count(problem.subscriptions, task.subject) > 0;
    });
    health.problems.push_back(std::move(problem));
  }
  if (!observed.account.missed_trades.empty() && !observed.broker.dry_run)
    health.problems.push_back(missed_session_problem(observed.account.missed_trades, observed.market, observed.now,
                                                     observed.time_zone, observed.queue_setting));
  if (health.catch_up.step.empty()) add_delayed_resizes(waiting_resizes(observed), open_ns, health.tasks);
}

void add_key_expiry_problem(const HealthObservations& observed, HostedHealth& health) {
  const std::optional<Time> expiry = observed.broker.key_expires;
  if (!expiry || *expiry - observed.now > key_warning_ns) return;
  health.problems.push_back(problem_of(Code::KEY_EXPIRING, "The broker's API key is valid until " + iso_time(*expiry) +
                                                               ". After that, not even an exit can be sent."));
}

void add_price_rows(const HealthObservations& observed, HostedHealth& health) {
  for (const ProductId product : observed.account.traded) {
    if (observed.account.ended.contains(product)) continue;
    const std::vector<MarketClosure> closures = expected_closures(observed, product);
    const bool stale = observed.live_clock && (has_stale_price(observed, product) || observed.unquoted.contains(product));
    const bool closed = !closures.empty() && is_closed(closures.back(), observed.now);
    const auto mark = observed.market.mark(product);
    const char* state = stale ? "stale" : closed ? "closed" : "current";
    health.prices.push_back({std::string(product.text()), mark ? mark->price.text() : "", mark ? mark->at.ns : 0, state});
    if (stale) health.stale_products.emplace_back(product.text());
  }
  std::ranges::sort(health.stale_products);
  // Closed markets come last, so that the shortened list still shows whether any is open.
  std::ranges::sort(health.prices, {},
                    [](const PriceHealth& row) { return std::tuple(row.state != "stale", row.state == "closed", row.product); });
  health.prices.resize(std::min(health.prices.size(), prices_listed_max));
}

bool needs_exchange_rate(const HealthObservations& observed, const ProductDefined& product) {
  return !product.rate_product.empty() && observed.account.traded.contains(product.product) &&
         !observed.account.ended.contains(product.product);
}

// A rate's age is measured at the product's last price, so a closed market or the wait for a bar does not make it stale.
void add_rate_problems(const HealthObservations& observed, HostedHealth& health) {
  std::set<std::string> reported;
  for (const ProductDefined& product : observed.products) {
    if (!needs_exchange_rate(observed, product)) continue;
    const auto mark = observed.market.mark(product.product);
    const auto rate = observed.market.rate(product.product);
    if (!mark || (rate && (mark->at - rate->at) / ns_per_ms <= observed.rate_age_ms_max)) continue;
    if (!reported.insert(product.currency).second) continue;
    health.problems.push_back(problem_of(rate ? ProblemCode(Code::RATE_STALE) : ProblemCode(Code::RATE_MISSING),
                                         "Entries in " + product.currency + " products are denied, because the exchange rate " +
                                             std::string(product.rate_product.text()) +
                                             (rate ? " has had no price since " + iso_time(rate->at) + '.' : " has no price."),
                                         product.currency));
  }
}

// Raises a problem to critical if it blocks a node-monitored exit, such as a protective stop. Such an exit needs a current,
// confirmed price, and no open reconciliation break.
void escalate_blocked_exits(const AccountCondition& account, HostedHealth& health) {
  const auto has_monitored_exit = [&](const std::string& product) { return account.guarded.contains(ProductId(product)); };
  // A loss limit also acts on unconfirmed prices, so only a missing price blocks it.
  const auto needs_current_price = [&](const std::string& product) {
    return has_monitored_exit(product) || account.loss_limited.contains(ProductId(product));
  };
  for (HealthProblem& problem : health.problems) {
    const bool is_price_suspect = problem.code == Code::PRICE_UNCONFIRMED || problem.code == Code::DRIFT_OPEN;
    const bool lacks_price =
        problem.code == Code::PRICES_STALE && std::ranges::any_of(health.stale_products, needs_current_price);
    if (!lacks_price && !(is_price_suspect && has_monitored_exit(problem.subject))) continue;
    problem.severity = "critical";
    problem.text += " Meanwhile, an exit that the node watches, such as a protective stop, cannot trigger.";
  }
}

bool is_exit_due(const HealthObservations& observed) {
  constexpr std::int64_t bar_grace_ns = 30 * ns_per_s;
  for (const PositionGap& gap : observed.account.gaps) {
    if (gap.kind != GapKind::exit) continue;
    const std::vector<MarketClosure> closures = expected_closures(observed, gap.row.product);
    if (closures.empty() || !is_closed(closures.back(), observed.now)) return true;
  }
  // A bar that was missed while the node was off or asleep was not delayed by the present outage.
  const auto awaits_bar = [&](const StrategyProgress::Product& bound) {
    const LastBar last = last_or_assumed_bar(observed, bound.product, bound.bar_ns);
    return is_bar_overdue(observed, bound.product, last, bar_grace_ns) &&
           !is_bar_overdue(observed, bound.product, last, 2 * bar_grace_ns);
  };
  return std::ranges::any_of(observed.strategies, [&](const StrategyProgress& strategy) {
    return observed.account.holding_sources.contains(strategy.strategy) && std::ranges::any_of(strategy.products, awaits_bar);
  });
}

// When replayed bars drive the clock, a price can be stale only because other products' bars have advanced the clock.
bool replay_omits_followed_products(const HealthObservations& observed) {
  const auto is_stale = [&](const auto& follower) { return has_stale_price(observed, follower.first.second); };
  const auto is_current = [&](const MarkCaptured& mark) { return mark.at >= observed.now; };
  const auto& followers = observed.account.followed.followers;
  return !followers.empty() && std::ranges::all_of(followers, is_stale) &&
         std::ranges::any_of(observed.market.marks(), is_current);
}

}  // namespace

std::vector<ProductId> rates_to_quote(const HealthObservations& observed) {
  std::set<ProductId> rates;
  for (const ProductDefined& product : observed.products) {
    if (!needs_exchange_rate(observed, product)) continue;
    const auto rate = observed.market.rate(product.product);
    if (!rate || (observed.now - rate->at) / ns_per_ms > observed.rate_age_ms_max / 2) rates.insert(product.rate_product);
  }
  return {rates.begin(), rates.end()};
}

void mark_if_outdated(HostedHealth& health, std::chrono::nanoseconds age) {
  if (age < std::chrono::minutes(1) || is_status_unknown(health)) return;
  health.problems.insert(health.problems.begin(), problem_of(Code::STATUS_UNKNOWN,
                                                             "The last health check is over a minute old, because the node is "
                                                             "busy or hangs. Newer problems are not listed."));
}

HostedHealth assess_health(const HealthObservations& observed) {
  HostedHealth health{observed.broker.connection, observed.broker.detail};
  health.clock = observed.live_clock ? "live" : "backtest";
  health.venue = observed.venue;
  if (observed.simulated) health.mode = observed.broker.dry_run ? "dry_run" : *observed.simulated ? "paper" : "real";
  health.tasks = observed.account.tasks;
  if (const auto since = observed.account.balance_differs_since;
      since && observed.broker.fact_delay_ms > 0 && (observed.now - *since) / ns_per_ms < observed.broker.fact_delay_ms)
    await_late_payments(health.tasks);
  health.alert_causes = observed.account.alert_causes;
  health.catch_up = catch_up_of(observed);
  health.exit_is_due = is_exit_due(observed);
  health.mismatches = observed.account.mismatches;
  health.mismatch_counts = observed.account.mismatch_counts;
  if (health.broker == "disconnected")
    health.problems.push_back(problem_of(Code::BROKER_DISCONNECTED, broker_lost_text(health)));
  else if (!health.catch_up.step.empty() && observed.live_clock)
    health.problems.push_back(problem_of(
        Code::ACCOUNT_CATCHING_UP,
        "The account is catching up: " + catch_up_text(health.catch_up) + ". Signals and stop-losses may be delayed."));
  if (observed.broker.dry_run)
    health.problems.push_back(problem_of(Code::DRY_RUN, "The broker process sends no orders, not even exits."));
  if (!observed.broker.low_margin.empty())
    health.problems.push_back(problem_of(Code::MARGIN_LOW, "The margin is low: " + observed.broker.low_margin + '.'));
  for (const StrategyProgress& strategy : observed.strategies) add_strategy_health(observed, strategy, health);
  health.problems.insert(health.problems.end(), observed.idle_subscriptions.begin(), observed.idle_subscriptions.end());
  for (const SignalSourceId former : observed.former_strategies)
    if (observed.account.holding_sources.contains(former))
      health.problems.push_back(missing_strategy_problem(std::string(former.text())));
  add_stuck_products(observed, health);
  add_price_rows(observed, health);
  if (std::ranges::all_of(health.prices, [](const PriceHealth& row) { return row.state == "closed"; }))
    health.broker_pause_ms = observed.broker.nightly_pause_ms;
  if (!health.stale_products.empty()) health.problems.push_back(problem_of(Code::PRICES_STALE, stale_prices_text(health)));
  if (!observed.live_clock || health.catch_up.step.empty()) add_rate_problems(observed, health);
  if (!observed.live_clock && replay_omits_followed_products(observed))
    health.tasks.push_back(
        problem_of(Code::PRICES_NOT_PLAYED, "No followed product has a current price, so every entry is denied.", "",
                   either("Include their bars in `tally play`.", "Play their prices on the Products screen.")));
  health.problems.insert(health.problems.end(), observed.account.problems.begin(), observed.account.problems.end());
  if (observed.live_clock) add_position_problems(observed, health);  // after their causes, whose remedies must come first
  const auto open_ns = [&](ProductId product, Time since) {
    return open_time_between(since, observed.now, expected_closures(observed, product));
  };
  add_protection_health(observed.account, observed.market, observed.now, open_ns, health);
  add_key_expiry_problem(observed, health);
  escalate_blocked_exits(observed.account, health);
  hide_effects_of_second_copy(health.problems);
  return health;
}

}  // namespace tally
