#include "app/backtest/run.hpp"

#include <algorithm>

#include "app/backtest/inputs/withheld_prices.hpp"
#include "app/backtest/config/broker_model.hpp"
#include "app/backtest/config/config_limits.hpp"
#include "app/backtest/results/run_warnings.hpp"
#include "app/noun_count.hpp"
#include "messages/codes.hpp"
#include "node/account/account_node.hpp"
#include "node/account/admission/admit.hpp"
#include "node/core/command_intake.hpp"
#include "node/strategies/programs/child_evaluator.hpp"
#include "node/strategies/net_signals.hpp"
#include "persistence/memory_journal.hpp"

namespace tally::backtest {
namespace {

constexpr const char* source = "backtest:bars";
constexpr std::size_t fully_recorded_products_max = 24;  // with more, the journal omits prices that no decision reads

// Other facts need no history, because a backtest books them on time.
bool covers_a_period(const AccountFact& fact) {
  return fact.kind == FactKind::interest || fact.kind == FactKind::borrow_fee || fact.kind == FactKind::lending_income ||
         (fact.kind == FactKind::account_charge && fact.period_from);
}

// If an intraday entry would expire before the broker takes orders again, its signal gets a window that has already ended.
std::optional<EntryWindow> expired_window(const Config& config, const StrategyIntent& intent) {
  const Time closed_at = intent.anchor_closed_at;
  const auto closure = config.broker->closures.find({intent.product, closed_at});
  if (intent.direction.value == 0 || closure == config.broker->closures.end()) return std::nullopt;
  const std::int64_t bar_ns = std::ranges::find(config.strategies, intent.strategy, &StrategyChoice::source)->program->anchor_ns;
  const Time expiry = entry_expiry(closed_at, bar_ns, StrategySetting{}.entry_expiry_bars, {});
  if (bar_ns >= ns_per_day || expiry > closure->second) return std::nullopt;
  return EntryWindow{closed_at + -1, closed_at + -1};
}

// Whether only the commands of plans lead to trades, and no price move can breach a risk limit.
bool only_holds_without_limits(const Config& config) {
  const auto is_signalled = [&](const BarSource& bars) { return config.is_traded_on_signals(bars.product); };
  const RiskLimits &limits = config.profile.limits, none = nonbinding_limits();
  return config.has_held_parts() && std::ranges::none_of(config.bars, is_signalled) && config.commands.empty() &&
         config.profile.equity_limits == EquityLimits{} && limits.drawdown_max == none.drawdown_max &&
         limits.daily_loss_max == none.daily_loss_max && limits.gross_notional_max == none.gross_notional_max &&
         limits.leverage_max == none.leverage_max;
}

bool broker_has_quotes(const Config& config) {
  return config.broker ? config.broker->has_quotes : !config.broker_terms || config.broker_terms->quotes;
}

BrokerTerms entry_terms_at_broker(const Config& config, ProductId product) {
  if (const auto& mock = config.broker)
    return {config.profile.venue.taker_fee, mock->has_quotes, mock->with_sessions.contains(product), {}};
  const BrokerSection& broker = *config.broker_terms;
  const auto listed = std::ranges::find(broker.products, product, &ProductAtBroker::product);
  const ProductAtBroker terms = listed == broker.products.end() ? ProductAtBroker{} : *listed;
  const std::int64_t ticks = broker.asks ? config.profile.venue.half_spread_ticks : 0;
  return {terms.fee_rate, broker_has_quotes(config), terms.sessions,
          Price::from_units(config.product(product)->tick.units() * ticks)};
}

}  // namespace

Symbol venue_shard(const Profile& profile) { return venue_shard_of(profile.venue.venue); }

Run::Run(const Config& config, std::vector<strategy::ProgramPtr> programs, std::string run_id, Listeners listeners)
    : config_(config), programs_(std::move(programs)), run_id_(std::move(run_id)), listeners_(std::move(listeners)),
      record_(config, listeners_.record, [this](ProductId product) __attribute__((flatten)) { return last_bar(product); },
              [this](ProductId product) { return engine_.last_quotes(product); },
              [this](const std::string& currency) { return rate_of(currency).value_or(ExchangeRate{}).price; }),
      engine_(config.profile.account.account.symbol(), venue_shard(config.profile), products(), config.equity_every_ns,
              hooks()) {}

void Run::warm_up(const std::vector<MarketChunk>& before) {
  if (!before.empty()) before_.emplace_back(before);
}

bool Run::take(const MarketChunk& chunk) {
  if (chunk.bars.empty() || is_spent_) return true;
  if (!began_) begin(chunk);
  for (WarmUpCheck& check : warm_up_checks_) check.take(chunk, true);
  chunk_ = &chunk;
  if (!config_.plans.empty()) plan_schedule_.extend(chunk);
  if (!next_visit_) plan_visit(engine_.bars() == 0 ? *began_ : engine_.now());
  const bool went = engine_.take(chunk);
  if (listeners_.warm_up) input_checks_.take(chunk);
  const fast_path::SkippedCounts untold = engine_.pair().untold();
  record_.happened().events += untold.events;
  record_.happened().signals += untold.signals;
  record_.happened().orders += untold.orders;
  record_.happened().alerts += untold.alerts;
  const strategy::Closes& closes = engine_.strategies().closes();
  record_.pass(chunk, closes, engine_.now());
  if (listeners_.record.detail >= Detail::statistics) record_.benchmark().pass(chunk, engine_.now(), record_.first_prices());
  if (listeners_.gaps) record_.look_for_gaps(chunk, closes, engine_.now());
  if (listeners_.curves) record_.add_to_price_curves(closes, engine_.now());
  return went || is_spent_;
}

void Run::finish() {
  engine_.finish();
  record_.happened().bars = engine_.bars();
}

std::vector<std::string> Run::warnings() const {
  const Recorder::BarOf bar_of = [this](ProductId product) { return last_bar(product); };
  std::vector<std::string> all = stranded_contract_warnings(config_, record_, bar_of, engine_.now());
  std::ranges::move(stranded_member_warnings(config_, record_, bar_of, engine_.now()), std::back_inserter(all));
  std::ranges::move(plan_schedule_.warnings(), std::back_inserter(all));
  all.insert(all.end(), config_.notes.begin(), config_.notes.end());
  const auto needs_operator = [](const TradingStop& stop) { return !stop.until && stop.rule == Code::DRAWDOWN_EXCEEDED; };
  if ((config_.account || record_.plan()) && !config_.resume_after_ns &&
      std::ranges::any_of(record_.denials().stops(), needs_operator))
    all.emplace_back("A drawdown halt lasts until an operator resumes. To simulate one, add --resume-after 0.");
  all.insert(all.end(), price_warnings_.begin(), price_warnings_.end());
  for (std::string& warning : signal_file_warnings(config_, began_.value_or(Time{}), engine_.now()))
    all.push_back(std::move(warning));
  std::ranges::move(input_checks_.warnings(), std::back_inserter(all));
  for (std::size_t i = 0; i < engine_.strategies().size(); ++i)
    if (const std::uint64_t withheld = engine_.strategies().at(i).counts().withheld_stop; withheld > 0)
      all.push_back("Strategy '" + std::string(config_.strategies[i].source().text()) + "' withheld an entry at " +
                    noun_count(withheld, "bar") + ", because a stop or exit ratio was unknown or out of range. Write it as a " +
                    "fraction of the price, such as 3 * atr(14) / close.");
  for (std::size_t i = 0; i < engine_.strategies().size(); ++i)
    for (const strategy::Warning& warning : engine_.strategies().at(i).warnings())
      if (warning.code != Code::STOP_LOSS_RATIO_OUT_OF_RANGE)  // which is counted above
        all.push_back("Strategy '" + std::string(config_.strategies[i].source().text()) + "' " + warning.text + '.');
  for (const WarmUpCheck& check : warm_up_checks_)
    if (auto warning = check.warning(config_.from.has_value())) all.push_back(std::move(*warning));
  return all;
}

const BarObserved* Run::last_bar(ProductId product) const { return engine_.last_bar(engine_.series_of(product)); }

[[gnu::flatten]] Price Run::mark(ProductId product) const {
  const BarObserved* bar = last_bar(product);
  if (bar && restated_.empty()) return bar->close;
  if (const auto restated = restated_.find(product); restated != restated_.end())
    if (!bar || bar->closed_at <= restated->second.first) return restated->second.second;
  return bar ? bar->close : Price{};
}

std::optional<ExchangeRate> Run::rate_of(const std::string& currency) const {
  const auto rate = std::ranges::find(config_.rates, currency, &RateSeries::currency);
  const BarObserved* bar = rate == config_.rates.end() ? nullptr : engine_.last_bar(rate->series);
  if (!bar && record_.plan() && rate != config_.rates.end())  // a plan trades at the first open
    if (const auto open = market_.mark(config_.bars[rate->series].product); open && open->price > Price{})
      return ExchangeRate{exchange_rate_of(open->price, rate->inverted), source, open->at};
  if (!bar || bar->close <= Price{}) return std::nullopt;
  return ExchangeRate{exchange_rate_of(bar->close, rate->inverted), source, bar->closed_at};
}

void Run::show(const BarObserved& bar) {
  const std::size_t series = engine_.series_of(bar.product);
  if (series >= half_spreads_.size()) return;
  market_.show(bar, half_spreads_[series], source);
  // Without quotes, entries are still sized by the last close at the open. The mid is the open, at which orders fill.
  const BarObserved* last = broker_has_quotes(config_) ? nullptr : engine_.last_bar(series);
  if (last && bar.closed_at > last->closed_at) market_.set(MarkCaptured{bar.product, mark(bar.product), source, bar.closed_at, {}});
}

std::vector<Figure> Run::figures(const std::optional<EquityReport>& equity) const {
  const auto marked = [this](ProductId product) { return mark(product); };
  std::vector<Figure> all = figures_of(equity, record_.conduct(began_.value_or(Time{}), engine_.now(), marked), record_.trades(),
                                       listeners_.record.detail);
  if (!record_.plan()) return all;
  record_.plan()->add_figures(engine_.now(), record_.equity(marked), all);
  Money fees = record_.fees();
  for (const auto& [kind, amount] : record_.income())
    if (kind == FactKind::management_fee || kind == FactKind::performance_fee || kind == FactKind::provider_share) fees -= amount;
  all.push_back({"total_fees", number_of(fees)});
  return all;
}

// Sets everything up at the first bar's open, in the same order as a node.
void Run::begin(const MarketChunk& first) {
  Time start = first.bars.front().opened_at;
  for (const BarObserved& bar : first.bars) start = std::min(start, bar.opened_at);
  began_ = start;
  const ShardStarted started{"backtest", run_id_, start};
  engine_.pair().configure_venue(started, start);
  for (Message& message : venue_configuration(config_.profile)) engine_.pair().configure_venue(std::move(message), start);
  engine_.pair().submit(started, start, "backtest");  // reconciles with the venue, which allows entries
  set_up_account();
  if (!config_.plans.empty()) set_up_plans();
  for (std::size_t i = 0; i < programs_.size(); ++i) add_strategy(i);
}

void Run::set_up_account() {
  for (const ProductDefined& product : config_.profile.products) market_.define(product);
  for (Message& message : account_configuration(config_.profile)) {
    if (auto* account = get_if<AccountConfigured>(&message)) {
      account->needs_cover = {};  // no real money is lent
      // A jump would block rebalances until an operator confirms it. The price files were already checked for splits.
      if (!config_.plans.empty()) account->price_jump_factor = Ratio::whole(1'000'000'000);
    }
    submit(std::move(message), "the profile");
  }
  if (const VenueReach& venue = config_.profile.venue_reach; !venue.allow_short || !venue.allow_credit)
    submit(VenuePermissionsReported{config_.profile.account.account, venue.allow_short, venue.allow_credit}, "the profile");
  if (config_.broker_terms) report_order_sizes(*config_.broker_terms);
  report_costs();
  submit(limits_command(config_.profile, IdempotencyKey("limits"), OperatorId("backtest")), "the risk limits");
  if (auto budgets = budgets_command(config_.profile, IdempotencyKey("budgets"), OperatorId("backtest")))
    if (!changes_nothing_at_first(*budgets)) submit(std::move(*budgets), "the budgets");
  if (auto protection = protection_command(config_.profile, IdempotencyKey("protection")))
    submit(std::move(*protection), "the standing instructions");
  for (std::size_t i = 0; i < config_.investors.size(); ++i) {
    const InvestorChoice& choice = config_.investors[i];
    submit(DepositFunds{IdempotencyKey("deposit-" + std::to_string(i + 1)), choice.investor, choice.deposit},
           "the deposit of '" + std::string(choice.investor.text()) + "'");
  }
  for (const AddSubscription& add : config_.subscriptions)
    submit(add, "subscription '" + std::string(add.subscription.text()) + "'");
  for (const AddGroup& add : config_.groups) submit(add, "group '" + std::string(add.group.text()) + "'");
  for (const ChangeSubscription& change : config_.member_changes)
    submit(change, "the terms of '" + std::string(change.subscription.text()) + "'");
  if (config_.profile.fees.empty()) return;
  market_.expect_fees();
  submit(SetFeeTerms{IdempotencyKey("fees"), OperatorId("backtest"), config_.profile.fees}, "the fees");
}

// The account learns the costs as a live one would. The mock broker of a rehearsal reports only its commissions.
void Run::report_costs() {
  const VenueConfigured& venue = config_.profile.venue;
  if (!config_.broker) submit(venue, "the profile");
  if (!config_.broker && (!config_.broker_terms || venue.per_order_min == Money{})) return;
  CommissionsReported reported{{}, *began_};
  const std::optional<Ratio> rate = config_.broker ? std::optional(venue.taker_fee) : std::nullopt;
  for (const ProductDefined& product : config_.profile.products)
    reported.rows.push_back({product.product, rate, venue.per_order_min});
  submit(std::move(reported), "the broker's terms");
}

// The maximums are left out. A live account sends the parts of a large order within seconds, but here each would take a bar.
void Run::report_order_sizes(const BrokerSection& broker) {
  for (const ProductAtBroker& terms : broker.products) {
    const ProductDefined& product = *config_.product(terms.product);
    submit(InstrumentReported{terms.product, config_.profile.account.account, product.lot, product.tick, terms.quantity_min,
                              {}, terms.notional_min, true, "", *began_},
           "the broker's terms");
  }
}

void Run::submit(Message message, const std::string& what) {
  const std::string file = config_.made_up.empty() ? config_.file.string() + ": " : "";  // a default configuration has none
  submit_or_throw(std::move(message), *began_, file + "the account denied " + what);
}

// A run without a part of its setup would look like a strategy that does not trade, and one without a fact would be wrong.
void Run::submit_or_throw(Message message, Time now, const std::string& denied) {
  if (const auto denial = try_submit(std::move(message), now, denied))
    throw ProfileError(denied + " (" + std::string(denial->rule.text()) + "): " + denial->reason);
}

std::optional<CommandDenied> Run::try_submit(Message message, Time now, const std::string& denied) {
  AdmissionContext context{nullptr, config_.profile.account.account.symbol(), now, config_.profile.account.minimum_unit};
  if (const auto* booking = get_if<BookFact>(&message); booking && covers_a_period(*booking->fact))
    context.journal = history_.get();
  if (is_command(message))
    if (const auto refused = admit(message, context)) throw ProfileError(denied + ": " + refused->text);
  checks_denials_ = true;
  engine_.pair().submit(std::move(message), now, "backtest");
  checks_denials_ = false;
  return std::exchange(denial_, std::nullopt);
}

void Run::add_strategy(std::size_t index) {
  const strategy::Program& program = *programs_[index];
  const std::vector<std::uint32_t> series = series_of_roles(config_, config_.strategies[index]);
  Strategy strategy(program.definition.strategy, run_id_);
  strategy.heed(config_.advice);
  if (listeners_.indicators) strategy.use_indicators(listeners_.indicators(index));
  if (program.extensions.program) strategy.evaluate_with(make_child_evaluator, program.directory);
  for (const ScheduledFact& scheduled : config_.facts)
    if (const auto action = strategy::corporate_action_of(scheduled.fact)) strategy.schedule(*action);
  strategy.explain(static_cast<bool>(listeners_.journal));
  StrategyVersionAdopted version = strategy.adoption_of(program, config_.strategies[index].bind);
  if (!before_.empty()) version.after = *began_;
  BarCombiner combine = bar_combiner(config_, version);
  if (listeners_.warm_up) warm_up_checks_.emplace_back(programs_[index], series, combine);
  std::vector<AnchorBar> combined;
  if (combine) {
    for (const std::span<const MarketChunk> chunks : before_) combine_until(combine, chunks, *began_, combined);
    MarketChunk start;  // its time completes a week that has ended on the weekend before the run
    start.bars.emplace_back().closed_at = *began_;
    combine(start, combined);
  }
  strategy.adopt(version, combined);
  for (const std::span<const MarketChunk> chunks : before_) {
    if (!combine) warm_up_strategy(strategy, series, chunks, *began_);
    if (listeners_.warm_up)
      for (const MarketChunk& chunk : chunks) warm_up_checks_.back().take(chunk, false);
  }
  engine_.add(std::move(strategy), version, series, *began_, std::move(combine));
}

// After a liquidation an operator would say whose loss it was before anything is opened. A run has none.
void Run::halt(Time now) {
  const auto stands = [](const TradingStop& stop) { return !stop.until && stop.scope.kind == ScopeKind::account; };
  if (std::ranges::any_of(record_.denials().stops(), stands)) return;
  engine_.pair().submit(HaltTrading{IdempotencyKey("liquidated"), OperatorId("backtest"),
                                    "The account was liquidated. A backtest makes no new entries after a liquidation."},
                        now, "backtest");
}

// Looks for events of the account that the user must be told about.
void Run::note(const Event& event) {
  if (const auto* denied = get_if<CommandDenied>(&event.body); denied && checks_denials_) denial_ = *denied;
  if (const auto* converted = get_if<PositionsConverted>(&event.body); converted && !converted->into.empty()) {
    if (!last_bar(converted->into)) restated_[converted->into] = {converted->at, converted->price};
    if (converted->kind == FactKind::spin_off && converted->mark != Price{})
      restated_[converted->product] = {converted->at, converted->mark};
  }
  const auto* settled = get_if<PositionsSettled>(&event.body);
  if (const BarObserved* bar = settled ? last_bar(settled->product) : nullptr)
    if (auto warning = stale_settlement_warning(*settled, *bar)) price_warnings_.push_back(std::move(*warning));
  const auto* liquidation = get_if<VenueFactReported>(&event.body);
  if (const BarObserved* bar = liquidation ? last_bar(liquidation->product) : nullptr)
    if (auto warning = wick_warning(*liquidation, *bar)) price_warnings_.push_back(std::move(*warning));
}

EngineHooks Run::hooks() {
  for (const BarSource& bars : config_.bars)
    half_spreads_.push_back(
        Price::from_units(config_.product(bars.product)->tick.units() * config_.profile.venue.half_spread_ticks));
  EngineHooks hooks;
  hooks.capture = [this](const Message& input, std::vector<Message>& captured) { market_.capture(input, captured); };
  if (config_.has_groups() && !config_.has_held_parts() && config_.bars.size() > fully_recorded_products_max)
    hooks.capture_only = std::bind_front(&MarketView::capture_only, &market_);
  if (config_.bars.size() > fully_recorded_products_max && only_holds_without_limits(config_))
    hooks.withheld = withheld_daily_prices();
  hooks.show = [this](const BarObserved& bar) { show(bar); };
  if (config_.broker || config_.broker_terms)
    hooks.broker_terms = [this](ProductId product) { return entry_terms_at_broker(config_, product); };
  const bool has_operator = config_.resume_after_ns || !config_.commands.empty() || !config_.plans.empty();
  if (!config_.facts.empty() || !config_.signals.empty() || has_operator)
    hooks.scheduled = {[this] { return next_input(); }, [this](Time now) { take_inputs(now); }};
  if (!config_.signals.empty()) hooks.scheduled.signals = [this](Time now) { return senders_due_by(now); };
  if (!config_.rates.empty()) hooks.rate_of = [this](ProductId product) { return rate_of(config_.product(product)->currency); };
  if (config_.investors.size() > 1 && std::ranges::any_of(config_.facts, covers_a_period, &ScheduledFact::fact))
    history_ = std::make_unique<MemoryJournal>(MemoryJournal::Keep::bytes);
  hooks.sink = [this](Symbol shard, const Entry& entry) {
    if (history_ && shard == config_.profile.account.account.symbol()) history_->append(shard, entry);
    record_.entry(shard, entry);
    if (shard == config_.profile.account.account.symbol())
      for (const Event& event : entry.events) note(event);
    if (!listeners_.journal) return;
    const auto said = listeners_.rows && shard == strategies_shard() ? speech_.row_of(entry) : std::nullopt;
    if (said) listeners_.rows(shard, said->form, said->row);
    else listeners_.journal(shard, entry);
  };
  hooks.sample = [this, marked = Recorder::Mark([this](ProductId product) { return mark(product); })](Time at) {
    record_.sample(at, marked);
    is_spent_ = record_.plan() && record_.plan()->is_spent();
  };
  hooks.sample_closes = [this](std::span<const BarObserved> bars) { return restated_.empty() && record_.sample_closes(bars); };
  if (config_.broker) hooks.entry_window = [this](const StrategyIntent& intent) { return expired_window(config_, intent); };
  if (std::ranges::any_of(programs_, [this](const auto& program) { return program->anchor_ns > config_.timeframe_ns; }))
    hooks.before_signal = [this](ProductId product, Time now) { renew_mark(product, now); };
  hooks.price_source = source;
  hooks.liquidation = config_.liquidation;
  hooks.liquidated = [this](Time now) { halt(now); };
  hooks.stop = listeners_.stop ? listeners_.stop : [] { return false; };
  if (config_.calendar.withdrawal.months > 0) hooks.stop = [this, asked = hooks.stop] { return is_spent_ || asked(); };
  open_desk(hooks);
  if (config_.fast_path && (!listeners_.journal || listeners_.rows) && !desk_ && !history_ && config_.books.empty() &&
      !hooks.before_signal && !has_operator && !config_.broker_terms)
    hooks.fill = [this](const Entry& entry) { record_.entry(config_.profile.account.account.symbol(), entry); };
  if (hooks.fill) hooks.keeper = {listeners_.journal, listeners_.rows};
  if (config_.books.empty()) return hooks;
  books_.emplace(config_);
  hooks.market.next = [this]() -> std::optional<Time> {  // what was said before the first bar makes the book that it finds
    const auto at = books_->next();
    return at && began_ ? std::max(*at, *began_) : at;
  };
  hooks.market.take = [this] { return books_->take(); };
  return hooks;
}

void Run::open_desk(EngineHooks& hooks) {
  const auto trades_contracts = [](const StrategyChoice& choice) { return !choice.contracts.empty(); };
  if (std::ranges::none_of(config_.strategies, trades_contracts)) return;
  desk_.emplace(ContractRoller::Ports{
      [this](SignalSourceId strategy, std::vector<Message> facts, Time now) { record_step(strategy, std::move(facts), now); },
      [this](SignalSourceId strategy) { return subscribers(strategy); },
      [this](ProductId product, Time now) {
        const BarObserved* bar = last_bar(product);
        return bar && now - bar->closed_at < config_.timeframe_ns;
      }});
  for (const StrategyChoice& choice : config_.strategies)
    for (const ContractRoleChoice& role : choice.contracts) desk_->add(choice.source(), role.binding, role.rule);
  hooks.contracts.take = [this](const StrategyIntent& said) {
    const bool ours = desk_->handles(said);
    if (ours) desk_->fold(said.strategy, said);
    return ours;
  };
  hooks.contracts.go_on = [this](Time now) { desk_->advance(now); };
  hooks.contracts.waits = [this] { return desk_->waits(); };
  hooks.contracts.next_look = [this] { return desk_->next_roll_check(); };
  hooks.contracts.look = [this](Time now) { desk_->run_roll_checks(now); };
}

// What a role says and why stands with the strategies, what follows from it in the account; the venue lists what is to be traded.
void Run::record_step(SignalSourceId strategy, std::vector<Message> messages, Time now) {
  std::vector<Message> commands;
  for (Message& message : messages) {
    const bool is_command = std::holds_alternative<SendSignal>(message) || std::holds_alternative<ChangeSubscription>(message) ||
                            std::holds_alternative<ProductDefined>(message);
    if (is_command) commands.push_back(std::move(message));
    else engine_.note(strategy, std::move(message), now);
  }
  for (Message& command : commands) {
    if (const auto* contract = get_if<ProductDefined>(&command)) {
      defined_contracts_.insert(contract->product);
      market_.define(*contract);
      engine_.pair().configure_venue(command, now);
    }
    engine_.pair().submit(std::move(command), now, "strategy");
  }
}

std::vector<strategy::Subscriber> Run::subscribers(SignalSourceId strategy) {
  std::vector<strategy::Subscriber> all;
  for (const AddSubscription& add : config_.subscriptions) {
    if (add.source != strategy) continue;
    all.push_back(subscriber_of(add.subscription, engine_.pair().account().state<Subscription>(add.subscription.text())));
  }
  return all;
}

std::vector<ProductId> Run::products() const {
  std::vector<ProductId> products;
  for (const BarSource& bars : config_.bars) products.push_back(bars.product);
  return products;
}

}  // namespace tally::backtest
