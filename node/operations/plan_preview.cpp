// Previews the trades that a command about an investment plan would cause. Nothing is recorded.
#include "node/operations/plan_preview.hpp"

#include <algorithm>

#include "actors/netting_book/netting_book.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/investor/investor.hpp"
#include "actors/programs.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "actors/signal/signal.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "files/time_text.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "node/core/market_view.hpp"
#include "node/views/plan_notes.hpp"
#include "node/views/plan_rows.hpp"

namespace tally {
namespace {

constexpr std::int64_t previewed_delay_max_ns = 5 * ns_per_s;  // longer timers wait for events that the preview does not simulate
constexpr std::size_t previewed_deadlines_max = 100'000;

// A dry run of a plan command. It runs copies of the entities that allocate capital and size positions, and simulates the netting
// books and the broker.
class PlanDryRun {
 public:
  PlanDryRun(ShardReading& reading, Symbol account, std::span<const MarkCaptured> marks, Time now)
      : reading_(reading),
        account_(account),
        initial_treasury_(reading.state<Treasury>(account)),
        risk_(reading.state<RiskAuthority>(account)),
        routing_(account_program().routing(account)),
        now_(std::max(now, reading.core().now)) {
    for (const auto& [product, market] : initial_treasury_.markets) {
      market_.define(market.terms);
      const Signal::State& signal_state = reading.state<Signal>(product.symbol());
      MarkCaptured mark{product, signal_state.mark, "preview", signal_state.mark_at, {}};
      if (const auto newer = std::ranges::find(marks, product, &MarkCaptured::product);
          newer != marks.end() && newer->at > mark.at)
        mark = *newer;
      if (mark.price == Price{}) continue;
      if ((now_ - mark.at) / ns_per_ms > initial_treasury_.mark_age_ms_max) stale_.insert(product);
      mark.at = now_;  // the real command requests current quotes
      market_.set(mark);
    }
    for (const Deadline& deadline : reading.core().deadlines) schedule(deadline);
  }

  PlanPreview run(FollowPlan command) {
    investors_ = {command.investor};
    preview_.plan = command.plan;
    submit(command);
    if (command.plan.empty() || !command.deposit) return preview_;
    const InvestmentPlan& plan = initial_treasury_.plans.offered.at(command.plan);
    if (!plan_of(treasury(), command.investor)) {
      preview_.notes.emplace_back("A second operator must approve this first, because the plan uses leverage.");
      emit_as_treasury(PlanFollowed{key_, command.by, command.investor, plan, *command.deposit, 0, now_});
    }
    if (treasury().plans.unposted.contains({command.investor, key_})) {
      preview_.notes.emplace_back("The money is invested after the broker shows the deposit, at the prices of that time.");
      InvestmentDue due = next_investment(treasury(), InvestmentStep::deposit, &plan, now_);
      due.key = key_;
      due.rows = {{command.investor, *command.deposit}};
      emit_as_treasury(std::move(due));
    }
    if (const std::string cash = plan_cash_note(plan); !cash.empty())
      preview_.notes.push_back("The plan does not invest the whole deposit. " + cash + '.');
    if (plan.waits_for_signal)
      preview_.notes.emplace_back("The plan joins no open position. Each part waits for its next signal.");
    return finish();
  }

  PlanPreview run(RebalanceInvestors command) {
    open_markets();
    submit(command);
    for (const auto& [investor, follower] : initial_treasury_.plans.followers)
      if (follower.plan == command.plan && !investors_.contains(investor)) {
        preview_.left_out.push_back(investor);
        note("Left out, because a withdrawal is under way", investor);
      }
    if (!preview_.plan.empty())
      if (const std::string outside = outside_plan_note(reading_, initial_treasury_.plans.offered.at(preview_.plan), investors_);
          !outside.empty())
        preview_.notes.push_back(outside + '.');
    for (const auto& [investor, amount] : reserved_deposits(initial_treasury_.plans))
      if (investors_.contains(investor) && amount > Money{}) note("A deposit that still waits is not included", investor);
    return finish();
  }

  PlanPreview run(ReinvestIncome command) {
    preview_.plan = command.plan;
    for (const auto& [investor, follower] : initial_treasury_.plans.followers)
      if (follower.plan == command.plan) investors_.insert(investor);
    open_markets();
    submit(command);
    settle();
    for (const WaitingInvestment& waiting : treasury().plans.waiting)
      if (waiting.step == InvestmentStep::reinvest && investors_.contains(waiting.investor))
        note("Invested later, when the broker has shown the income and any open sale has ended", waiting.investor);
    return finish();
  }

  PlanPreview run(CollectFees command) {
    open_markets();
    submit(command);
    settle();
    for (const InvestorAccount& account : initial_treasury_.accounts) {
      const InvestorId investor = account.investor;
      const InvestmentPlan* plan = plan_of(initial_treasury_, investor);
      const Money due = unpaid_fees(treasury(), investor);
      if (due <= Money{}) continue;
      if (investors_.contains(investor)) {
        note(fees_beyond_announced_income(treasury(), investor, due) == Money{}
                 ? "Announced income will pay the rest of the fees, so nothing is sold for that"
                 : "Fees remain unpaid, because no more can be sold",
             investor);
      } else if (command.investor.empty() && (command.plan.empty() || (plan && plan->name == command.plan))) {
        preview_.left_out.push_back(investor);
        note("Left out, because a withdrawal or another sale is under way", investor);
      }
    }
    preview_.plan = command.plan;
    return finish();
  }

  PlanPreview run(const LiveModeSet&) {
    std::map<ProductId, BrokerQuote> quotes;  // for the cash cap
    reading_.for_each<Subscription>([&](Symbol name, const Subscription::State& waiting) {
      if (waiting.withdrawal || (unwanted(waiting) && held(waiting) != Quantity{}))
        note("Sold when the dry run ends, for a withdrawal or an exit", name);
      if (!is_resizing(waiting)) return;
      investors_.insert(waiting.investor);
      resized_.emplace(name);
      purchase_products_.insert(waiting.product);
      if (waiting.quote) quotes[waiting.product] = *waiting.quote;
    });
    const PlanRegister& plans = initial_treasury_.plans;
    for (const auto& [number, rebalance] : plans.rebalances)
      investors_.insert(rebalance.investors.begin(), rebalance.investors.end());
    for (const WaitingInvestment& waiting : plans.waiting) {
      investors_.insert(waiting.investor);
      if (plans.unposted.contains({waiting.investor, waiting.key}))
        note("A deposit that the broker does not show yet is not included, and is invested when it arrives", waiting.investor);
    }
    for (const auto& [product, quote] : quotes) run_input(QuoteCaptured{product, quote});
    expedite_sizing_timers();
    return finish();
  }

 private:
  void open_markets() {  // otherwise a move may wait for the market
    for (const auto& [product, market] : initial_treasury_.markets)
      if (!market.orders.trades) {
        InstrumentReported open = *reading_.state<NettingBook>(product.symbol()).bounds;
        open.trades = true;
        run_input(std::move(open));
      }
  }

  // Returns the dry run's copy of an entity, which is made on first use.
  AnyCell& cell(const EntityRef& entity) {
    std::unique_ptr<AnyCell>& copy = cells_[entity];
    if (!copy) {
      const AnyCell& original = reading_.cell(entity);
      copy = account_program().make_cell(entity);
      copy->restore(original.state_bytes(), original.sequence());
    }
    return *copy;
  }
  template <class E>
  const typename E::State& state(Symbol key) {
    return cell({E::kind, key}).template state_of<E>();
  }
  const TreasuryState& treasury() { return state<Treasury>(account_); }
  void note(const std::string& text, const auto& name) { names_by_note_[text].emplace(name.text()); }
  // A subscription that the command would create has no name that the reader knows.
  void note(const std::string& text, SubscriptionId name) {
    const auto added = treasury().subscription_index.find(name);
    if (initial_treasury_.subscription_index.contains(name) || added == treasury().subscription_index.end())
      return note(text, name.symbol());
    note(text, treasury().subscriptions[added->second].product);
  }

  void schedule(const Deadline& deadline) {
    const EntityKind kind = deadline.target.kind;
    if (deadline.name == investment_deadline || (kind == EntityKind::signal && deadline.at - now_ <= previewed_delay_max_ns) ||
        (kind == EntityKind::investor && investors_.contains(InvestorId(deadline.target.key))))
      deadlines_.insert(deadline);
    else if (kind == EntityKind::signal)
      deferred_sizing_timers_[ProductId(deadline.target.key)].push_back(deadline);
  }

  // Moves the sizing timers of newly requested purchases to the present. With many waiting subscriptions, even the first timer
  // can exceed previewed_delay_max_ns.
  void expedite_sizing_timers() {
    for (const ProductId product : std::exchange(purchase_products_, {}))
      for (const Deadline& timer : std::exchange(deferred_sizing_timers_[product], {}))
        deadlines_.insert({now_, timer.target, timer.name});
  }

  void observe_resize(InvestorId investor, const ResizeRow& row) {
    if (const InvestorId owner = state<Subscription>(row.subscription.symbol()).investor; !owner.empty() && owner != investor)
      return note("Not invested, because another investor has this name (`tally status` then shows the remedy)",
                  row.subscription);
    resized_.insert(row.subscription);
    if (is_purchase(row.kind)) purchase_products_.insert(row.product);
  }

  void submit(auto& command) {
    command.key = key_;
    command.by = OperatorId("preview");
    run_input(command);
  }

  void emit_as_treasury(const Message& event) {
    AnyCell& treasury_copy = cell({EntityKind::treasury, account_});
    treasury_copy.replay({treasury_copy.ref(), treasury_copy.sequence() + 1, event});
    run_input(event);
  }

  void run_input(Message input, std::vector<Message> messages = {}) {
    market_.capture(input, messages);
    messages.push_back(std::move(input));
    Entry entry;
    entry.at = now_;
    for (Message& message : messages) entry.events.push_back({{}, 0, std::move(message)});
    for (Plan steps; !entry.events.empty();) {
      std::vector<Event> decided;
      routing_->plan(entry, steps);
      const bool moves = std::ranges::any_of(
          entry.events, [](const Event& event) { return std::holds_alternative<LotMoveAccepted>(event.body); });
      for (const Task& task : steps.tasks)
        if (const EntityKind kind = task.entity.kind; kind == Signal::kind || kind == Investor::kind ||
                                                      kind == Subscription::kind || kind == Treasury::kind ||
                                                      (moves && kind == NettingBook::kind))
          cell(task.entity).take(entry, steps.of(task), now_, decided);
      for (const Event& event : decided) observe(event.body);
      entry.events = std::move(decided);
    }
    expedite_sizing_timers();
  }

  void observe(const Message& event) {
    if (const auto* denied = get_if<CommandDenied>(&event); denied && denied->key == key_)
      throw Denied("denied " + std::string(denied->rule.text()) + ": " + denied->reason);
    if (const auto* set = get_if<DeadlineSet>(&event)) schedule({set->at, set->target, set->name});
    if (const auto* intent = get_if<IntentCreated>(&event); intent && investors_.contains(intent->investor))
      intents_[intent->product].push_back(*intent);
    if (const auto* request = get_if<ResizeRequested>(&event);
        request && (request->key == key_ || ((request->step == InvestmentStep::fee_sale || is_income_step(request->step)) &&
                                             investors_.contains(request->investor))))
      for (const ResizeRow& row : request->rows) observe_resize(request->investor, row);
    if (const auto* moved = get_if<LotsMoved>(&event); moved && moved->move->key == key_) list_move(*moved->move);
    if (const auto* crossed = get_if<PositionsConverted>(&event); crossed && crossed->kind == FactKind::cash_in_lieu)
      note("Fractions of a lot pass between investors at the current price, and are sold if they make a whole lot",
           crossed->product);
    if (const auto* due = get_if<InvestmentDue>(&event); due && due->key == key_) {
      preview_.plan = due->plan.name;
      for (const InvestmentRow& row : due->rows) investors_.insert(row.investor);
    }
  }

  void fire_deadline(const Deadline& deadline) {
    now_ = std::max(now_, deadline.at);
    std::vector<Message> quotes;
    if (const ProductId product(deadline.target.key); deadline.target.kind == EntityKind::signal)
      if (auto quote = state<Signal>(product.symbol()).quote; quote && market_.mark(product)) {
        quote->status = QuoteStatus::current;
        quote->price = market_.mark(product)->price;
        quotes.emplace_back(QuoteCaptured{product, *quote});
      }
    run_input(DeadlineReached{deadline.target, deadline.name, now_}, std::move(quotes));
  }

  void simulate_fill(ProductId product, const std::vector<IntentCreated>& intents) {
    const ProductDefined& terms = initial_treasury_.markets.at(product).terms;
    const auto mark = market_.mark(product);
    FillSplit split;
    split.batch.product = product;
    split.execution = ExecutionId("preview-" + std::to_string(preview_.trades.size()));
    split.price = mark ? mark->price : intents.front().price;
    split.at = now_;
    split.currency = terms.currency;
    split.base_currency = terms.base_currency;
    set_multiplier(split, multiplier_of(terms));
    for (const IntentCreated& intent : intents) split.quantity += intent.close + intent.open;
    ProductRisk minimums = risk_.products.at(product);
    minimums.mark = split.price;
    const bool is_dust = split.quantity != Quantity{} && !minimums.is_position(split.quantity);
    IntentsReturned returned{split.batch, is_dust ? given_back::quantity_below_minimum : RuleId("FILLED"), "", {}};
    for (const IntentCreated& intent : intents) {
      const Quantity quantity = intent.close + intent.open;
      if (is_dust || intent.report_end) returned.rows.push_back({intent.intent, is_dust ? quantity : Quantity{}});
      if (is_dust) continue;
      const Money value = notional(split.price, quantity, multiplier_of(terms));
      const Money cash = whole_units(-value, terms.minimum_unit).whole;
      split.rows.push_back({intent.intent, intent.investor, quantity, cash, {}, -value - cash});
      list_trade(intent, split.price,
                 terms.currency.empty() ? value : in_account_currency(value, rate_of(treasury(), terms.currency)));
    }
    if (is_dust) note("Skipped, because the order is below the broker's minimum", product);
    if (!is_dust) preview_.fills.push_back(split);
    if (!is_dust) run_input(std::move(split));
    if (!returned.rows.empty()) run_input(std::move(returned));
  }

  void list_move(const LotMove& move) {
    const auto& stop = state<Subscription>(move.from.symbol()).stop;
    if (move.stop && move.stop->level)
      note("The moved lots get the protective stop of their new position", move.to);
    else if (stop && stop->terms && stop->terms->level)
      note("The moved lots lose their protective stop", move.from);
    const Money value = notional(move.mark, move.quantity, initial_treasury_.markets.at(move.product).multiplier);
    preview_.moves.push_back({move.investor, move.from, move.to, move.product, move.quantity,
                              move.rate == Price{} ? value : in_account_currency(value, move.rate)});
  }

  void list_trade(const IntentCreated& intent, Price price, Money value) {
    const Quantity quantity = intent.close + intent.open;
    if (quantity == Quantity{}) return;  // too small for one lot
    const bool enters = intent.open != Quantity{};
    preview_.trades.push_back(
        {intent.investor, intent.intent.subscription, intent.product, quantity, price, value, intent.target});
    PreviewedOrder& order = orders_[{enters, intent.product}];
    order = {intent.product, order.quantity + quantity, order.value + value};
    if (const MarketClosure& closure = risk_.products.at(intent.product).closure;
        closure.closed_at <= now_ && now_ < closure.opens_at)
      note("The market is closed, so these trade after " + iso_time(closure.opens_at), intent.product);
    else if (stale_.contains(intent.product))
      note("The price is stale, and nothing trades without a current one", intent.product);
    const NettingBatchFormed batch{
        {intent.product}, now_, price, now_, 1, {{intent.intent, intent.investor, intent.source, {}, intent.open}}};
    if (enters && (!risk_.halts.empty() || risk_.pause || stopped_openings(risk_, batch)))
      note("Entries are halted, so these wait until trading resumes", intent.intent.subscription);
  }

  void explain_missing_trade(SubscriptionId name) {
    const Subscription::State& after = state<Subscription>(name.symbol());
    const RuleId refusal = resize_refusal(after);
    if (is_resizing(after))
      note("Waits for an open order or a price, so the trades that depend on it are not shown", name);
    else if (refusal == Code::BELOW_MIN_LOT)
      note(std::string("Too small for one lot") + (after.costs.purchase_min > Money{} ? " or for the minimum commission" : "") +
               ", so the money stays cash in the subscription",
           name);
    else if (!refusal.empty())
      note("Does not trade, because " + cause_of_rule(refusal), name);
    else if (after.position != Quantity{} || !after.terms.active)
      return;
    else if (last_signal_of(state<Signal>(after.product.symbol()), after.source))
      note("Stays flat until the next signal" + (after.missed ? ", because " + cause_of_rule(after.missed->rule) : ""), name);
    else if (!after.slot)
      note("Stays flat until its source signals an entry", name);
    else if (state<Investor>(after.investor.symbol()).groups.at(after.slot->group).pool > Money{})
      note("Free slots keep their cash until the source signals an entry", after.slot->group);
  }

  void settle() {
    for (std::size_t reached = 0; reached < previewed_deadlines_max && !(intents_.empty() && deadlines_.empty()); ++reached) {
      if (intents_.empty()) fire_deadline(deadlines_.extract(deadlines_.begin()).value());
      for (const auto& [product, intents] : std::exchange(intents_, {})) simulate_fill(product, intents);
    }
  }

  PlanPreview finish() {
    settle();
    for (const SubscriptionId name : resized_) explain_missing_trade(name);
    for (const InvestorId investor : investors_)
      preview_.fees_paid += std::max(unpaid_fees(initial_treasury_, investor) - unpaid_fees(treasury(), investor), Money{});
    for (const auto& [phase, order] : orders_)
      if (order.quantity != Quantity{}) preview_.orders.push_back(order);
    for (const auto& [text, names] : names_by_note_)
      preview_.notes.push_back(text + ": " + abridged_names({names.begin(), names.end()}) + '.');
    if (orders_.empty() || orders_.begin()->first.first) preview_.fills.clear();
    std::ranges::stable_sort(preview_.moves, {}, &PreviewedMove::investor);
    std::ranges::stable_sort(preview_.trades, {}, &PreviewedTrade::investor);
    return std::move(preview_);
  }

  ShardReading& reading_;
  Symbol account_;
  const TreasuryState& initial_treasury_;
  const RiskState& risk_;
  std::unique_ptr<Routing> routing_;
  Time now_;
  IdempotencyKey key_ = fresh_key();
  MarketView market_;
  std::set<ProductId> stale_;
  std::map<EntityRef, std::unique_ptr<AnyCell>> cells_;
  std::set<Deadline> deadlines_;
  std::map<ProductId, std::vector<Deadline>> deferred_sizing_timers_;
  std::set<ProductId> purchase_products_;  // products for which the current input has requested a purchase
  std::set<InvestorId> investors_;
  std::set<SubscriptionId> resized_;
  std::map<ProductId, std::vector<IntentCreated>> intents_;      // not filled yet
  std::map<std::pair<bool, ProductId>, PreviewedOrder> orders_;  // keyed by (is entry, product)
  std::map<std::string, std::set<std::string>> names_by_note_;   // the names to which each note applies
  PlanPreview preview_;
};

}  // namespace

PlanPreview preview_plan(ShardReading& reading, Symbol account, Message command, std::span<const MarkCaptured> marks, Time now) {
  PlanDryRun trial(reading, account, marks, now);
  if (auto* following = get_if<FollowPlan>(&command)) return trial.run(std::move(*following));
  if (const auto* reinvestment = get_if<ReinvestIncome>(&command)) return trial.run(*reinvestment);
  if (const auto* collection = get_if<CollectFees>(&command)) return trial.run(*collection);
  if (const auto* approval = get_if<LiveModeSet>(&command)) return trial.run(*approval);
  return trial.run(std::get<RebalanceInvestors>(command));
}

}  // namespace tally
