#include "node/account/account_node.hpp"

#include <spdlog/spdlog.h>

#include "actors/host/backtest/same_close_guard.hpp"
#include "actors/investor/investor.hpp"
#include "actors/programs.hpp"
#include "market/boundary/possible.hpp"
#include "messages/codes.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/fresh_key.hpp"
#include "node/account/lot_keeper.hpp"
#include "node/account/profile_guard.hpp"
#include "node/account/admission/admit.hpp"
#include "node/account/profile_commands.hpp"
#include "node/account/step_follower.hpp"
#include "node/core/worker_supervision.hpp"
#include "node/account/marks/live_marks.hpp"
#include "node/storage/shard_configuration.hpp"
#include "node/strategies/left_behind.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "node/venue/clock_poller.hpp"
#include "node/venue/embedded_venue_link.hpp"
#include "node/venue/journal_bar_tape.hpp"
#include "node/venue/remote_bar_tape.hpp"
#include "node/venue/remote_venue_link.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/account/venue_guard.hpp"

namespace tally {
namespace {

constexpr VenueTraits embedded_venue_traits{true};

void refuse_other_account(const Journal& journal, Symbol account) {
  for (const Symbol shard : journal.shards())
    if (is_account_shard(shard) && shard != account)
      throw ProfileError("the journal belongs to account '" + std::string(shard.text()) + "', but the profile is for '" +
                         std::string(account.text()) + "'. Specify another --data directory or the matching --profile");
}

// Login::created. Nothing until the first entry exists. A damaged first entry must not keep the account from its broker.
std::optional<Time> creation_time_of(const Journal& journal, Symbol account) {
  try {
    if (journal.end(account) == 0) return std::nullopt;
    const std::vector<EntryPtr> first = journal.read(account, 1, 1);
    return first.empty() ? Time{} : first.front()->recorded_at;
  } catch (const JournalError&) {
    return Time{};
  }
}

void attach_same_close_guard(ShardOptions& options) {
  const auto guard = std::make_shared<backtest::SameCloseGuard>();
  options.told = [guard, told = std::move(options.told)](const Entry& entry) {
    for (const Event& event : entry.events) guard->take(event.body);
    told(entry);
  };
  options.effect = [guard, effect = std::move(options.effect)](const Entry& entry, Event event, Port port) {
    guard->delay(event.body);
    effect(entry, event, port);
  };
}

}  // namespace

AccountNode::AccountNode(Profile profile, std::shared_ptr<Journal> journal, std::string name, ActingRight right)
    : profile_(std::move(profile)), may_act_(right.may_act), journal_(std::move(journal)) {
  if (!right.among_others) refuse_other_account(*journal_, account());
  const bool live = profile_.clock == ClockChoice::live;
  time_ = std::make_shared<TimeAuthority>(live ? TimeAuthority::Mode::live : TimeAuthority::Mode::backtest);
  node_ = std::make_unique<Node>(name, journal_, time_);
  name_ = std::move(name);
  lots_ = std::make_unique<LotKeeper>(*node_, *journal_, account());
  make_time_steps();
  const StartingPoint point = starting_point(*journal_, account());
  resumed_from_ = point.at;
  start_shards(right, point);
  if (live_marks_) mark_threads_ = live_marks_->start();
  start_strategies(!may_act_ || !profile_.bundled_models.empty());  // the files of a bundle are never outdated
  const auto running = strategies_ ? strategies_->names() : std::vector<SignalSourceId>();
  for (const std::string& line : left_behind(*journal_, account(), point.strategies, running)) spdlog::warn("{}", line);
  if (venue_is_remote()) step_follower_->start(account());
  lots_->start(!point.splits.empty());
}

// Effects that are still released have nowhere to go; whether they left is for reconciliation to find out.
AccountNode::~AccountNode() {
  lots_->stop();
  step_follower_->stop();
  strategies_.reset();
  mark_threads_.reset();
  link_->stop();
}

void AccountNode::start_shards(const ActingRight& right, const StartingPoint& account_point) {
  std::vector<Message> wanted = account_configuration(profile_, account_point);
  // The treasury sizes sales with the simulated exchange's costs.
  if (profile_.service.broker_file.empty()) wanted.emplace_back(profile_.venue);
  for (Message& command : profile_commands(profile_, account_point)) wanted.push_back(std::move(command));
  refuse_change_of_what_is_held(*journal_, account(), account_point, wanted);
  venue_guard_ = std::make_unique<VenueGuard>(account_point.trades, *journal_, profile_);
  if (!venue_is_remote())
    if (const std::string why = venue_guard_->objection(embedded_venue_traits); !why.empty()) throw ProfileError(why);

  outlook_ = account_point.outlook;
  if (outlook_.charges_fees) market_.expect_fees();
  for (const ProductDefined& product : profile_.products) market_.define(product);
  // If the clock is behind the journal, the newest marks were skipped as future ones. The others could trigger a false exit.
  const auto last = journal_->read(account(), std::max<Offset>(account_point.folded, 1), 1);
  if (profile_.clock != ClockChoice::live || last.empty() || !boundary::is_future(last.front()->at, wall_clock()))
    for (const auto& [product, mark] : account_point.marks) market_.set(mark);
  for (const auto& [product, top] : account_point.tops) market_.set(top);
  time_->set(account_point.at);

  ShardOptions options;
  options.supervision = profile_.supervision;
  options.snapshot_every = profile_.storage.snapshot_every;
  options.capture = [this](const Message& input, std::vector<Message>& captured) { market_.capture(input, captured); };
  options.effect = [this](const Entry& entry, const Event& event, Port port) { link_->perform(entry, event, port); };
  if (profile_.clock == ClockChoice::live) {
    options.clock_status = clock_status;
    if (venue_is_remote()) clock_poller_ = std::make_unique<ClockPoller>(std::string(account().text()), profile_.venue_reach.address);
  }
  RemoteVenueLink* remote = nullptr;
  if (venue_is_remote()) {
    auto tape = std::make_shared<RemoteBarTape>(profile_.venue_reach.address, venue());
    auto link = remote_link(right, tape);
    remote = link.get();
    link_ = std::move(link);
    tape_ = std::move(tape);
  } else {
    tape_ = std::make_shared<JournalBarTape>(journal_, venue());
    link_ = std::make_unique<EmbeddedVenueLink>(*node_, venue(), [this](Message& said) { return admit(said); });
    start_venue_shard(options);
  }
  options.shard = account();
  options.program = &account_program();
  sources_.add(account_point.sources);
  options.told = [this](const Entry& entry) { take_committed(entry); };
  options.readmit = [this](Message& input) {
    if (!std::holds_alternative<BookFact>(input)) return;
    AdmissionContext context = admission();
    readmit(input, context);
  };
  options.standby = right.standby;
  if (profile_.clock != ClockChoice::live) options.postpones = [this](const Deadline& due) { return steps_->postpones(due); };
  options.external_venue = venue_is_remote();
  attach_live_marks(options);
  if (profile_.venue.fills == FillModel::same_close) attach_same_close_guard(options);
  node_->start_shard(options);
  if (remote) remote->start();
  else record_connection(embedded_venue_traits);
  // If the venue is reachable, a mismatch fails the start. A cluster leader does not wait, and reports it by an alert alone.
  if (remote && !may_act_ && venue_guard_->has_trades()) {
    remote->await_first_login();
    if (const std::string why = venue_guard_->standing_objection(); !why.empty()) {
      remote->stop();
      node_->settle();
      throw ProfileError(why);
    }
  }
  configure_shard(*node_, *journal_, account(), account_point, std::move(wanted));
  tell_marks(market_.marks());   // what prices did while no node ran
  node_->settle();
}

void AccountNode::take_committed(const Entry& entry) {
  sources_.apply(entry);
  denials_.take(entry);
  lots_->take(entry);
  venue_guard_->take(entry);
  std::lock_guard lock(outlook_mutex_);
  const bool charged_fees = outlook_.charges_fees;
  for (const Event& event : entry.events) outlook_.take(event.body);
  if (outlook_.charges_fees && !charged_fees) market_.expect_fees();
}

void AccountNode::start_venue_shard(ShardOptions options) {
  const StartingPoint point = starting_point(*journal_, venue());
  for (const auto& [product, bar] : point.bars) market_.show(bar, half_spread_of(product), "journal:bar-close");
  time_->set(point.at);
  options.shard = venue();
  options.program = &venue_program();
  node_->start_shard(options);
  configure_shard(*node_, *journal_, venue(), point, venue_configuration(profile_));
}

std::unique_ptr<RemoteVenueLink> AccountNode::remote_link(const ActingRight& right, std::shared_ptr<RemoteBarTape> tape) {
  RemoteVenueOptions options;
  options.address = profile_.venue_reach.address;
  options.unencrypted = profile_.venue_reach.unencrypted;
  options.account = profile_.account.account;
  options.venue = venue();
  options.node = name_;
  options.cancel_on_disconnect = profile_.venue_reach.cancel_on_disconnect;
  options.cap = {profile_.venue_reach.orders_per_second_max, profile_.venue_reach.notional_per_second_max};
  if (profile_.service.runs_broker()) options.retry_pause_max = std::chrono::milliseconds(100);  // it is starting
  options.may_act = right.may_act;
  options.term = right.term;
  options.worth = [this](const OrderCommanded& order) { return worth_of(order); };
  options.admit = [this](Message& said) { return admit(said); };
  options.not_understood = [this](const std::string& why) {
    AlertTriggered alert{Code::VENUE_NOT_UNDERSTOOD, Severity::critical, profile_.venue_reach.address,
                         "the venue is reachable, but this node cannot parse its messages. "
                         "No orders are sent until this is fixed: " + why, time_->now()};
    node_->submit(account(), {std::move(alert)}, name_);
  };
  options.show = [this](std::span<const BarObserved> bars) { see_venue_bars(bars); };
  options.step = std::bind_front(&StepFollower::take, step_follower_.get());
  options.tape = tape;
  options.told = [tape](Offset end) {
    tape->told(end);
    wake_workers("bar-archive");
  };
  options.welcomed = [tape = std::move(tape)](Offset end) {
    tape->welcomed(end);
    for (const char* name : {"processes", "health", "bar-archive"}) wake_workers(name);
  };
  options.extract = [this] { return extract_journal(*journal_, profile_.account.account, time_->now()); };
  if (clock_poller_) options.before_login = [this] { clock_poller_->ask(); };
  options.created = [this] { return creation_time_of(*journal_, account()); };
  options.objection = [this](const VenueTraits& traits) { return venue_guard_->objection(traits); };
  options.accepted = [this](const VenueTraits& traits) { record_connection(traits); };
  options.refused = [this](const std::string& why) {
    AlertTriggered alert{Code::VENUE_REFUSED, Severity::critical, profile_.venue_reach.address,
                         "The account is not connected to its venue, and no orders are sent: " + why, time_->now()};
    node_->submit(account(), {std::move(alert)}, name_);
  };
  return std::make_unique<RemoteVenueLink>(*node_, std::move(options));
}

void AccountNode::record_connection(const VenueTraits& traits) {
  for (Message& message : venue_guard_->connect(traits, time_->now()))
    node_->submit(account(), {std::move(message)}, name_);
}

// With a remote venue the tape is read once a session has said how far it goes: nobody waits for that here.
void AccountNode::start_strategies(bool files_at_start) {
  if (profile_.strategies.empty()) return;
  StrategyRunner::Ports ports{journal_, account(), tape_, {}, [this] { return time_->now(); }, files_at_start};
  ports.record = [this](std::vector<Message> messages, const std::string& producer) {
    steps_->await_close();
    const auto answer = std::make_shared<std::promise<Outcome>>();
    for (const Message& message : messages) fetch_prices_for(message);
    node_->submit(account(), std::move(messages), producer, [answer](const Outcome& outcome) { answer->set_value(outcome); });
    return answer->get_future();
  };
  if (live_marks_) ports.closures = [this](ProductId product) { return live_marks_->closures(product); };
  ports.mark = [this](ProductId product) { return market_.mark(product); };
  ports.last_bar = [this](ProductId product) { return market_.last_bar(product); };
  ports.await_signals = std::bind_front(&AccountNode::await_signals, this);
  ports.bundled_models = profile_.bundled_models;
  ports.live = profile_.clock == ClockChoice::live;
  ports.has_feeds = !profile_.feeds.empty();
  ports.settle_timeout = std::chrono::seconds(2);
  ports.has_history = ports.live && venue_is_remote();
  strategies_ = std::make_unique<StrategyRunner>(profile_.strategies, std::move(ports));
  if (!venue_is_remote()) strategies_->settle();
}

Outcome AccountNode::command(Message message, const std::string& producer) {
  std::promise<Outcome> answer;
  command(std::move(message), producer, [&](const Outcome& outcome) { answer.set_value(outcome); });
  return answer.get_future().get();
}

Outcome AccountNode::record(std::string_view rule, Severity severity, std::string subject, std::string text) {
  AlertTriggered said{RuleId(rule), severity, std::move(subject), std::move(text), time_->now()};
  return node_->submit_for(account(), std::move(said), name_).get();
}

void AccountNode::refuse(const boundary::Refusal& refusal) {
  auto alert = refusals_.take(refusal, wall_clock(), time_->now());
  if (alert) node_->submit(account(), {*std::move(alert)}, name_);
}

bool AccountNode::judged_up_to(Offset number) const {
  return tape_->end().value_or(0) >= number && (!strategies_ || strategies_->judged() >= number);
}

void AccountNode::await_lots() { lots_->await_idle(); }

void AccountNode::settle() {
  node_->settle();
  if (!strategies_) return;
  strategies_->settle();
  node_->settle();
}

std::optional<Money> AccountNode::worth_of(const OrderCommanded& order) const {
  const auto mark = market_.mark(order.batch.product);
  if (order.batch.kind == BatchKind::stop) return Money{};  // it must neither wait for a price nor use up the limit of exits
  if (!mark) return std::nullopt;
  for (const ProductDefined& known : profile_.products)
    if (known.product == order.batch.product) return abs(notional(mark->price, order.quantity, multiplier_of(known)));
  return std::nullopt;
}

}  // namespace tally
