// Checks that late broker reports lead to the same books as punctual ones, by running one random two-week history both ways.
//
// The delayed reports are trade busts and corrections, liquidations, corporate actions, and cash postings such as interest.
#include "tests/system/account_simulation/late_history.hpp"

#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/gateway/mirror/account_mirror.hpp"
#include "node/views/paper/paper_account.hpp"
#include "tests/system/account_simulation/accounting_broker.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/system/account_simulation/late_bounds.hpp"
#include "tests/system/account_simulation/simulated_node.hpp"

namespace tally::account_simulation {
namespace late_reports {

constexpr int days = 14;
constexpr Time history_start{accounting_start.ns + 9 * ns_per_day};  // 24 January
constexpr std::int64_t hour_ns = 3'600 * ns_per_s;

// Equity, positions and high-water marks, by name.
using Results = std::map<std::string, Money>;

// Both runs draw the same numbers. A subscription does not trade while the late run would have its position wrong, so the trades
// are the same too. The broker's balances follow the account's bookings, so that no reconciliation halts trading.
class Run {
 public:
  Run(std::uint64_t seed, bool late, HistoryLog& log)
      : late_(late),
        accrues_(seed % 3 == 0),
        has_fees_(seed % 4 != 1),
        has_interest_and_charges_(seed % 2 == 1),
        random_(seed),
        faults_(~seed),
        log_(log) {}

  Results play() {
    open_account();
    for (day_ = 1; day_ <= days; ++day_) {
      advance_to_hour(-1);
      announce_facts();
      advance_to_hour(0);
      publish_prices();
      for (Holder& holder : holders_) act_randomly(holder);
      if (has_fees_) manage_fees();
      advance_to_hour(2);
      deliver_due_reports(day_);
    }
    advance_to_hour(-1);
    for (const Time end : {history_start + (7 * 24 + 10) * hour_ns, time_of(-1)})  // the ends of January and of the history
      for (const FactKind kind : {FactKind::interest, FactKind::borrow_fee})
        if (accrues_ && broker_posts(kind)) book(posting(kind, end), 0);
    deliver_due_reports(INT32_MAX);
    advance_to_hour(0);
    publish_prices();
    return results();
  }

  // The tolerances, by result name. Results that are not listed must be equal in both runs.
  Results tolerances(const Run& punctual) {
    Results all;
    const Money shares = share_difference_max(treasury(), costs_, punctual.costs_);
    if (shares == Money{}) return all;
    for (const auto& [investor, index] : treasury().account_index) {
      all[sentence("the interest and charges of", investor)] = shares;
      all[word(investor)] = all[sentence("the high-water mark of", investor)] =
          equity_difference_max(treasury(), costs_, punctual.costs_, investor);
    }
    return all;
  }

 private:
  struct Holder {
    SubscriptionId subscription{};
    InvestorId investor{};
    ProductId product{};
    int locked_until = 0;  // the holder does not trade until this day
    bool holds = false;
  };

  IdempotencyKey key() { return IdempotencyKey("k" + std::to_string(++key_count_)); }
  const TreasuryState& treasury() { return node_.state<Treasury>(node_.shard()); }
  bool broker_posts(FactKind kind) const { return has_interest_and_charges_ || kind == FactKind::borrow_fee; }
  int some_delay() { return static_cast<int>(random_.below(6)); }

  void open_account() {
    node_.submit(ShardStarted{"node", "simulation", now_, 0, newest_rules});
    PaperAccount::Market market;
    market.account = {universe().account, VenueId("broker"), "USD", one_cent};
    market.account.awaits_postings = true;
    if (accrues_ && has_interest_and_charges_) market.account.interest = {{"", Ratio::parse("0.04"), Ratio::parse("0.065")}};
    market.venue = {VenueId("paper"), 1, FillModel::same_close};
    market.products[acme] = accounting_universe().definition(acme);
    node_.submit(market.account);
    for (const ProductId product : {acme, beta_share}) {
      ProductDefined terms = accounting_universe().definition(product);
      if (accrues_ && product == acme) terms.borrow_rate = Ratio::parse("0.12");
      node_.submit(terms);
    }
    paper_.emplace(SignalSourceId("paper"), PaperSettings{}, market, now_);
    paper_entry_day_ = static_cast<int>(random_.below(days));
    send(ChangeLimits{key(), universe().operator_name, generous_limits()});
    publish_prices();
    for (std::size_t i = 0; i < 6; ++i) {
      const Holder& holder =
          holders_.emplace_back(Holder{universe().subscriptions[i], universe().investors[i % 4], i < 4 ? acme : beta_share});
      const SubscriptionTerms terms{
          Ratio::whole(1), Ratio::whole(20), {}, Money::whole(20'000 + random_.below(90'000)), false, true};
      send(DepositFunds{key(), holder.investor, Money::whole(60'000)});
      send(AddSubscription{key(), holder.subscription, holder.investor, SignalSourceId(holder.subscription.symbol()),
                           holder.product, Money::whole(60'000), terms});
    }
    for (const char* name : {"manager", "provider"}) send(DepositFunds{key(), InvestorId(name), Money::whole(1'000)});
    trade(holders_.front(), -1);  // somebody always owes the borrow fee
    holders_.front().locked_until = days;
  }

  // ---- the account and its broker

  void send(Message input) {
    now_ = now_ + 1'000;
    log_.record_input(input);
    if (!node_.admit_input(input)) violate("valid news is booked", "admission refused it");
    node_.submit(std::move(input));
    process_until_idle();
  }

  void process_until_idle() {
    for (;;) {
      for (const EntryPtr& entry : node_.journal().read(node_.shard(), checked_through_ + 1, 1'000'000)) {
        checked_through_ = entry->offset;
        for (const Event& event : entry->events) observe(event);
      }
      std::optional<Message> report = broker_.next_report();
      if (!report) return;
      node_.submit(*std::move(report));
    }
  }

  void observe(const Event& event) {
    log_.record_event(event);
    broker_.on_account_event(event.body);
    costs_.on_event(event.body);
    if (const auto* denied = get_if<CommandDenied>(&event.body)) violate("valid news is booked", denied->reason);
    if (const auto* stopped = get_if<EntityStopped>(&event.body); stopped && stopped->cause != SimulatedNode::injected_failure)
      violate("no entity fails by itself", stopped->cause);
    if (const auto* fees = get_if<FeesAssessed>(&event.body); fees && fees->occasion == FeeOccasion::reversal)
      for (const FeeBalance& row : fees->rows)
        if (row.charged != Money{}) log_.coverage.count(sentence("restated", boost::describe::enum_to_string(row.kind, "")));
    if (const auto* fill = get_if<FillSplit>(&event.body)) last_fill_ = *fill;
    if (const auto* recorded = get_if<FactRecorded>(&event.body)) paper_->follow(*recorded, now_);
    if (const auto* cash = get_if<CashAttributed>(&event.body)) broker_.book({}, {}, cash->broker_cash);
    if (const auto* corrected = get_if<FillCorrected>(&event.body))
      broker_.book(corrected->product, corrected->change_of(corrected->quantity), corrected->cash);
    if (const auto* split = get_if<PositionsConverted>(&event.body))
      for (const ConvertedRow& row : split->rows) broker_.book(split->product, row.after - row.before, row.cash + row.residual);
    if (const auto* allocated = get_if<FactAllocated>(&event.body);
        allocated && allocated->holders && !allocated_.insert(allocated->fact).second)
      log_.coverage.count(
          sentence("restated", boost::describe::enum_to_string(treasury().facts.records.at(allocated->fact).fact.kind, "")));
  }

  void run_until(Time until) {
    for (auto deadline = node_.next_deadline(); deadline && deadline->at <= until; deadline = node_.next_deadline()) {
      now_ = std::max(now_, deadline->at);
      node_.run_due_inputs();
      process_until_idle();
    }
    now_ = std::max(now_, until);
  }
  Time time_of(int hour) const { return history_start + day_ * ns_per_day + hour * hour_ns; }
  void advance_to_hour(int hour) { run_until(time_of(hour)); }

  // The reconciliation records the day's marks.
  void publish_prices() {
    for (const ProductId product : {acme, beta_share}) {
      broker_.set_price(product,
                        multiple_of(fraction_of(broker_.price(product), 990 + random_.below(21), 1'000), Price::parse("0.01")));
      node_.publish_price(product, broker_.price(product), BookState::two_sided);
    }
    const Price price = broker_.price(acme);
    paper_->show({acme, price, price, price, price, Quantity::whole(1'000'000), now_ + -ns_per_s, now_});
    if (day_ == paper_entry_day_) enter_on_paper();
    send(RequestReconciliation{key(), "operator"});
  }

  // Enters at the instant of the close, so that the order fills before the next report.
  void enter_on_paper() {
    SignalReceived signal;
    std::tie(signal.key, signal.source, signal.product) = std::tuple(key(), SignalSourceId("paper"), acme);
    signal.direction.value = 1;
    signal.stop_loss_ratio = Ratio::parse("0.1");
    paper_->signal(signal, now_);
  }

  void trade(Holder& holder, std::int8_t direction) {
    send(SendSignal{key(), SignalSourceId(holder.subscription.symbol()), holder.product, {direction}, Ratio::parse("0.01")});
    run_until(now_ + 101 * ns_per_ms);
    if (broker_.open_orders().size() != 1) violate("both runs have the same trades", holder.subscription, "sent no order");
    const ClientOrderId order = broker_.open_orders().front();
    broker_.fill(order, broker_.order(order).command.quantity, random_);
    process_until_idle();
    holder.holds = direction != 0;
  }

  // ---- reports that may arrive late

  void report_after(int delay, std::function<void()> deliver_report) {
    if (!late_ || delay == 0) return deliver_report();
    delayed_reports_.emplace(std::pair(day_ + delay, faults_()), std::move(deliver_report));
  }

  // During the delivery, a subscription or an investor may fail at its first input, so that it lags behind the journal.
  void deliver_due_reports(int until) {
    if (delayed_reports_.empty() || delayed_reports_.begin()->first.first > until) return;
    const Holder& holder = faults_.one_of(holders_);
    const EntityRef entity = faults_.chance(60) ? EntityRef{EntityKind::subscription, holder.subscription.symbol()}
                                                : EntityRef{EntityKind::investor, holder.investor.symbol()};
    if (faults_.chance(40)) node_.inject_failure(entity, 3);
    while (!delayed_reports_.empty() && delayed_reports_.begin()->first.first <= until)
      delayed_reports_.extract(delayed_reports_.begin()).mapped()();
    node_.end_injected_failure();
    if (node_.stopped().empty()) return;
    send(EntityResumed{key(), universe().operator_name, entity});
    node_.restart(false);
  }

  void book(const AccountFact& fact, int delay) {
    report_after(delay, [this, fact] { send(BookFact{key(), universe().operator_name, fact}); });
  }

  AccountFact posting(FactKind kind, Time end) {
    AccountFact fact{kind, end, kind == FactKind::borrow_fee ? acme : ProductId{}};
    fact.period_from = std::exchange(posted_until_.try_emplace(kind, history_start + -hour_ns).first->second, fact.effective_at);
    fact.broker_amount = -some_amount(random_, 200);
    if (kind == FactKind::interest && random_.chance(60)) fact.broker_amount = -*fact.broker_amount;
    return fact;
  }

  // A split must not be booked before an earlier change of the same positions.
  void split(ProductId product) {
    const int delay = some_delay();
    if (unsettled_until_[product] >= day_ || !split_products_.insert(product).second) return;
    const std::array<std::pair<int, int>, 3> ratios{{{5, 4}, {11, 10}, {4, 5}}};
    AccountFact fact{FactKind::split, time_of(-1), product};
    std::tie(fact.new_shares, fact.old_shares) = random_.one_of(ratios);
    broker_.set_price(product, fraction_of(broker_.price(product), fact.old_shares, fact.new_shares));
    for (Holder& holder : holders_)
      if (holder.product == product && holder.holds) holder.locked_until = std::max(holder.locked_until, day_ + delay);
    book(fact, delay);
  }

  void announce_facts() {
    for (const ProductId product : {acme, beta_share}) {
      if (random_.chance(15)) split(product);
      if (!random_.chance(25)) continue;
      AccountFact dividend{FactKind::dividend, time_of(-1), product};
      dividend.per_unit = fraction_of(Money::whole(1), 1 + random_.below(9'000), 10'000);
      dividend.pay_at = dividend.effective_at + random_.below(2) * ns_per_day;
      dividend.rate = Ratio::parse("0.15");
      book(dividend, some_delay());
    }
    for (const FactKind kind : {FactKind::interest, FactKind::borrow_fee, FactKind::account_charge}) {
      if (accrues_ || !broker_posts(kind) || !random_.chance(25)) continue;
      const AccountFact fact = posting(kind, time_of(-1));
      book(fact, some_delay());
    }
  }

  void close_by_delayed_report(Holder& holder, std::function<void()> deliver_report) {
    const int delay = some_delay();
    holder.holds = false;
    holder.locked_until = day_ + delay;
    unsettled_until_[holder.product] = std::max(unsettled_until_[holder.product], holder.locked_until);
    report_after(delay, std::move(deliver_report));
  }

  void liquidate(Holder& holder) {
    const Quantity held = treasury().markets.at(holder.product).holders.at(holder.subscription).position;
    const VenueFactReported sale{ExecutionId(key().text()),
                                 universe().account,
                                 holder.product,
                                 -held,
                                 broker_.price(holder.product),
                                 {},
                                 "",
                                 "liquidation",
                                 now_};
    close_by_delayed_report(holder, [this, sale, assignee = holder.subscription] {
      log_.note("liquidation");
      broker_.book(sale.product, sale.quantity, -traded_value(sale.product, sale.price, sale.quantity));
      send(sale);
      send(ResolveDrift{key(), universe().operator_name, treasury().drifts.rbegin()->first, "liquidated", assignee, sale.price});
    });
  }

  void act_randomly(Holder& holder) {
    if (random_.chance(4)) send(DepositFunds{key(), holder.investor, some_amount(random_, 50'000)});
    if (holder.locked_until >= day_ || !random_.chance(holder.holds ? 25 : 50)) return;
    if (holder.holds) return random_.chance(30) ? liquidate(holder) : trade(holder, 0);
    trade(holder, static_cast<std::int8_t>(random_.chance(55) ? 1 : -1));
    if (!random_.chance(30)) return;
    TradeRevisionReported revision{last_fill_.order,  last_fill_.execution, ExecutionId(key().text()), {}, "", now_,
                                   universe().account};
    if (random_.chance(60)) return close_by_delayed_report(holder, [this, revision] { send(revision); });
    revision.price = last_fill_.price + Price::whole(1);
    report_after(some_delay(), [this, revision] { send(revision); });
  }

  // The month ends during the history. The provider is an investor who pays fees too.
  void manage_fees() {
    const InvestorId manager("manager");
    const Holder& holder = random_.one_of(holders_);
    if (day_ == 1 || random_.chance(8)) {
      const Ratio rate = fraction_of(Ratio::whole(1), 5 + random_.below(26), 100);
      const InvestorId payer = day_ == 1 ? InvestorId{} : holder.investor;
      const auto hurdle = rate > Ratio::parse("0.17") ? std::optional(fraction_of(rate, 1, 2)) : std::nullopt;
      send(SetFeeTerms{
          key(),
          universe().operator_name,
          {{FactKind::management_fee, fraction_of(rate, 1, 5), manager, payer},
           {FactKind::performance_fee, rate, manager, payer, {}, 1, hurdle},
           {FactKind::provider_share, rate, InvestorId("provider"), payer, SignalSourceId(holder.subscription.symbol())}}});
    }
    if (random_.chance(10)) send(ChargeFees{key(), universe().operator_name});
    if (!random_.chance(25)) return;
    const Money amount = Money::whole(1 + random_.below(30'000));
    send(DepositFunds{key(), holder.investor, amount + Money::whole(20'000)});
    send(WithdrawFunds{key(), holder.investor, amount});
  }

  Results results() {
    AccountMirror mirror(node_.journal(), node_.shard());
    mirror.follow(checked_through_);
    if (!mirror.statement().conservation.holds || !treasury().drifts.empty())
      violate("the books equal the broker's balances", "at the end");
    if (late_ && verify_replay(account_program(), node_.journal(), node_.shard(), checked_through_).first)
      violate("a replay makes the same decisions", "in the late run");
    if (paper_->fills() != 1) violate("both runs have the same trades", "the paper account did not enter");
    Results all{{"the paper account", paper_->equity()}};
    for (const InvestorStatement& investor : mirror.statement().investors) {
      all[word(investor.investor)] = investor.virtual_capital;
      const Money shares = costs_.shares[investor.investor];
      all[sentence("the interest and charges of", investor.investor)] = shares;
      all[sentence(investor.investor, "before fees, interest and charges")] =
          investor.virtual_capital - shares - costs_.fees[investor.investor];
      for (const SubscriptionStatement& line : investor.subscriptions)
        all[word(line.subscription)] = Money::parse(line.position.text());
    }
    for (const auto& [investor, fees] : treasury().fees.balances)
      for (const FeeLine& line : fees.lines)
        if (line.balance.kind == FactKind::performance_fee)
          all[sentence("the high-water mark of", investor)] = line.balance.high_water_mark;
    return all;
  }

  const bool late_;
  const bool accrues_;  // interest and borrow fees accrue daily, and are posted at the end
  const bool has_fees_;
  const bool has_interest_and_charges_;  // there are interest and account charges
  Random random_;
  Random faults_;  // only the late run draws from it
  HistoryLog& log_;
  Time now_ = history_start;
  AccountingBroker broker_{now_};
  SimulatedNode node_{now_, accounting_universe()};
  std::optional<PaperAccount> paper_;
  int paper_entry_day_ = 0;
  int day_ = 0;
  std::uint64_t key_count_ = 0;
  Offset checked_through_ = 0;
  FillSplit last_fill_;
  CostHistory costs_;
  std::vector<Holder> holders_;
  std::map<std::pair<int, std::uint64_t>, std::function<void()>> delayed_reports_;  // by day, then in random order
  std::map<ProductId, int> unsettled_until_;
  std::map<FactKind, Time> posted_until_;
  std::set<ProductId> split_products_;
  std::set<std::uint64_t> allocated_;
};

}  // namespace late_reports

void check_late_equals_on_time(std::uint64_t seed, HistoryLog& log) {
  constexpr Money precision = Money::from_units(1'000'000);
  HistoryLog silent(LogDetail::none);
  late_reports::Run punctual(seed, false, silent), late(seed, true, log);
  const late_reports::Results expected = punctual.play(), results = late.play();
  late_reports::Results tolerances = late.tolerances(punctual);
  for (const auto& [name, found] : results)
    if (abs(found - expected.at(name)) >= tolerances[name] + precision)
      violate("late equals on time", name, "ends with", found, "instead of", expected.at(name), "within", tolerances[name]);
}

}  // namespace tally::account_simulation
