#include "node/account/account_node.hpp"

#include <spdlog/spdlog.h>

#include "actors/broker_session/broker_session.hpp"
#include "actors/investor/investor.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/programs.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/transfers/transfers.hpp"
#include "messages/catalog.hpp"
#include "messages/formats.hpp"
#include "node/core/command_intake.hpp"
#include "node/account/typo_warnings.hpp"
#include "node/core/fresh_key.hpp"
#include "node/account/profile_guard.hpp"
#include "node/account/complete_command.hpp"
#include "node/account/entry_window.hpp"
#include "node/account/source_directions.hpp"
#include "node/account/fact_holders.hpp"
#include "node/account/profile_commands.hpp"
#include "node/account/recorded_fill.hpp"
#include "node/account/step_follower.hpp"
#include "node/marks/live_marks.hpp"
#include "node/storage/shard_configuration.hpp"
#include "node/strategies/left_behind.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "node/venue/embedded_venue_link.hpp"
#include "node/venue/journal_bar_tape.hpp"
#include "node/venue/remote_bar_tape.hpp"
#include "node/venue/remote_venue_link.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/account/venue_guard.hpp"
#include "node/account/withdrawal_guard.hpp"
#include "strategy/engine/contract_role.hpp"

namespace tally {
namespace {

constexpr std::size_t products_listed_bytes = 200;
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

// A fill is whole lots. What else there was in its trade, or is in the fill from trades before, a correction leaves. Empty: nothing, or
// it was made before.
std::string left_by(const CorrectFill& correction, ShardReading account, Symbol name) {
  const Order* order = account.state<BrokerSession>(name).find(correction.order);
  const ToldTrade* trade = order ? order->judged(correction.execution) : nullptr;
  if (!trade || trade->booked == abs(trade->quantity)) return "";
  const auto& made = account.state<NettingBook>(correction.fill.batch.product.symbol()).corrections;
  const auto of_it = made.find({correction.order, correction.execution});
  if (of_it != made.end() && std::ranges::find(of_it->second, correction.key, &Correction::key) != of_it->second.end()) return "";
  return "the venue traded " + abs(trade->quantity).text() + " in " + std::string(correction.execution.text()) +
         ", but the fill was booked as " + trade->booked.text() + " (whole lots). Only the booked fill is corrected. " +
         "For the difference, see tally drift list and docs/operations.md#position-drift";
}

std::vector<ProductId> products_named_in(const Message& command) {
  if (const auto* add = std::get_if<AddSubscription>(&command)) return {add->product};
  if (const auto* group = std::get_if<AddGroup>(&command)) return group->products;
  if (const auto* group = std::get_if<ChangeGroup>(&command)) return group->products;
  return {};
}

// A strategy that selects a contract records its terms. A profile that also lists the contract need not repeat them.
void keep_rolled_terms(ProductDefined& product, const Profile& profile, const StartingPoint& point) {
  const auto recorded = point.products.find(product.product);
  if (product.contract || recorded == point.products.end()) return;
  for (const StrategySetting& setting : profile.strategies)
    for (const ContractBinding& binding : setting.contracts)
      if (strategy::is_contract_of(binding.underlying, product.product)) product.contract = recorded->second.contract;
}

Node::Done with_note(Node::Done done, std::string note) {
  if (note.empty()) return done;
  return [done = std::move(done), note = std::move(note)](Outcome outcome) {
    outcome.notes.push_back(note);
    done(outcome);
  };
}

}  // namespace

AccountNode::AccountNode(Profile profile, std::shared_ptr<Journal> journal, std::string name, ActingRight right)
    : profile_(std::move(profile)), may_act_(right.may_act), format_(right.format), journal_(std::move(journal)) {
  if (!right.among_others) refuse_other_account(*journal_, account());
  const bool live = profile_.clock == ClockChoice::live;
  time_ = std::make_shared<TimeAuthority>(live ? TimeAuthority::Mode::live : TimeAuthority::Mode::backtest);
  node_ = std::make_unique<Node>(name, journal_, time_);
  name_ = std::move(name);
  make_time_steps();
  const StartingPoint point = starting_point(*journal_, account());
  start_shards(right, point);
  if (live_marks_) mark_threads_ = live_marks_->start();
  start_strategies(!may_act_);
  const auto running = strategies_ ? strategies_->names() : std::vector<SignalSourceId>();
  for (const std::string& line : left_behind(*journal_, account(), point.strategies, running)) spdlog::warn("{}", line);
  if (venue_is_remote()) step_follower_->start();
}

// Effects that are still released have nowhere to go; whether they left is for reconciliation to find out.
AccountNode::~AccountNode() {
  step_follower_->stop();
  strategies_.reset();
  mark_threads_.reset();
  link_->stop();
}

void AccountNode::start_shards(const ActingRight& right, const StartingPoint& account_point) {
  std::vector<Message> wanted = account_configuration(profile_);
  for (Message& message : wanted)
    if (auto* product = std::get_if<ProductDefined>(&message)) keep_rolled_terms(*product, profile_, account_point);
  for (Message& message : wanted)   // until all nodes know better it asks the venue for more than it needs
    if (auto* configured = std::get_if<AccountConfigured>(&message); configured && !can_say(message))
      configured->reconcile_overlap_ms = 0;
  ChangeLimits limits = limits_command(profile_, fresh_key(), OperatorId(profile_producer));
  const bool keyed_before = account_point.limits && account_point.limits->picker_key;
  if (limits.picker_key == PickerKey::account && !keyed_before)
    limits.picker_key.reset();  // so it is: an older program reads that, too
  wanted.push_back(std::move(limits));
  auto budgets = budgets_command(profile_, fresh_key(), OperatorId(profile_producer));
  if (budgets && (can_say(*budgets) || !changes_nothing_at_first(*budgets))) wanted.push_back(std::move(*budgets));
  for (Message& command : accounting_commands(profile_, account_point)) wanted.push_back(std::move(command));
  for (const Message& message : wanted)
    if (!can_say(message))
      throw ProfileError("the profile uses a setting that some cluster nodes do not support yet (" +
                         std::string(row_of(message).name) + "). Upgrade all nodes first");
  refuse_change_of_what_is_held(*journal_, account(), account_point, wanted);
  venue_guard_ = std::make_unique<VenueGuard>(account_point.trades, *journal_, profile_);
  if (!venue_is_remote())
    if (const std::string why = venue_guard_->objection(embedded_venue_traits); !why.empty()) throw ProfileError(why);

  outlook_ = account_point.outlook;
  if (outlook_.charges_fees) market_.expect_fees();
  for (const ProductDefined& product : profile_.products) market_.define(product);
  for (const auto& [product, mark] : account_point.marks) market_.set(mark);
  for (const auto& [product, top] : account_point.tops) market_.set(top);
  time_->set(account_point.at);

  ShardOptions options;
  options.supervision = profile_.supervision;
  options.snapshot_every = profile_.storage.snapshot_every;
  if (format_) options.rules = rules_of_format(format_());
  options.capture = [this](const Message& input, std::vector<Message>& captured) { market_.capture(input, captured); };
  options.effect = [this](const Entry& entry, const Event& event, Port port) { link_->perform(entry, event, port); };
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
  sources_.know(account_point.sources);
  investors_.know(account_point.investors);
  options.told = [this](const Entry& entry) { take_committed(entry); };
  options.standby = right.standby;
  if (profile_.clock != ClockChoice::live) options.postpones = [this](const Deadline& due) { return steps_->postpones(due); };
  options.external_venue = venue_is_remote();
  attach_live_marks(options);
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
  sources_.take(entry);
  investors_.take(entry);
  denials_.take(entry);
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
  options.may_act = right.may_act;
  options.term = right.term;
  options.worth = [this](const OrderCommanded& order) { return worth_of(order); };
  options.admit = [this](Message& said) { return admit(said); };
  options.not_understood = [this](const std::string& why) {
    AlertTriggered alert{RuleId("VENUE_NOT_UNDERSTOOD"), Severity::critical, profile_.venue_reach.address,
                         "the venue is reachable, but this node cannot parse its messages. "
                         "No orders are sent until this is fixed: " + why, time_->now()};
    node_->submit(account(), {std::move(alert)}, name_);
  };
  options.show = [this](std::span<const BarObserved> bars) { see_venue_bars(bars); };
  options.step = std::bind_front(&StepFollower::take, step_follower_.get());
  options.tape = tape;
  options.told = [tape](Offset end) { tape->told(end); };
  options.welcomed = [tape = std::move(tape)](Offset end) { tape->welcomed(end); };
  options.extract = [this] { return extract_journal(*journal_, profile_.account.account, time_->now()); };
  options.created = [this] { return creation_time_of(*journal_, account()); };
  options.objection = [this](const VenueTraits& traits) { return venue_guard_->objection(traits); };
  options.accepted = [this](const VenueTraits& traits) { record_connection(traits); };
  options.refused = [this](const std::string& why) {
    AlertTriggered alert{RuleId("VENUE_REFUSED"), Severity::critical, profile_.venue_reach.address,
                         "The account is not connected to its venue, and no orders are sent: " + why, time_->now()};
    node_->submit(account(), {std::move(alert)}, name_);
  };
  return std::make_unique<RemoteVenueLink>(*node_, std::move(options));
}

void AccountNode::record_connection(const VenueTraits& traits) {
  for (Message& message : venue_guard_->connect(traits, time_->now()))
    if (can_say(message)) node_->submit(account(), {std::move(message)}, name_);
}

// With a remote venue the tape is read once a session has said how far it goes: nobody waits for that here.
void AccountNode::start_strategies(bool files_at_start) {
  if (profile_.strategies.empty()) return;
  StrategyRunner::Ports ports{journal_, account(), tape_, {}, [this] { return time_->now(); }, files_at_start};
  ports.record = [this](std::vector<Message> messages, const std::string& producer) {
    steps_->await_close();
    const auto answer = std::make_shared<std::promise<Outcome>>();
    for (Message& message : messages) fit_to_format(message);
    for (const Message& message : messages) fetch_prices_for(message);
    if (!std::ranges::all_of(messages, [this](const Message& message) { return can_say(message); })) {
      answer->set_value({false, "NOT_YET: some cluster nodes do not support this message. Upgrade all nodes first", 0, {}});
      return answer->get_future();
    }
    node_->submit(account(), std::move(messages), producer, [answer](const Outcome& outcome) { answer->set_value(outcome); });
    return answer->get_future();
  };
  if (live_marks_) ports.closures = [this](ProductId product) { return live_marks_->closures(product); };
  ports.mark = [this](ProductId product) { return market_.mark(product); };
  ports.live = profile_.clock == ClockChoice::live;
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

// What can be known before it is recorded; empty: it may come in.
std::string AccountNode::refusal_of(const Message& command) const {
  if (!is_command(command)) return "NOT_A_COMMAND";
  if (!can_say(command)) return "NOT_YET: some cluster nodes do not support this command. Upgrade all nodes first";
  if (const std::string field = too_long_text_in(command); !field.empty())
    return "TEXT_TOO_LONG: " + field + " is longer than " + std::to_string(command_text_max) + " bytes";
  for (const ProductId named : products_named_in(command)) {
    if (std::ranges::find(profile_.products, named, &ProductDefined::product) != profile_.products.end()) continue;
    std::string known;
    for (const ProductDefined& product : profile_.products)
      if (known.size() < products_listed_bytes) known += (known.empty() ? "" : ", ") + std::string(product.product.text());
    return "PRODUCT_UNKNOWN: this account has no product '" + std::string(named.text()) + "'. Its products are " + known;
  }
  return "";
}

// Checks a withdrawal, and the approval of one. The approval is also told whose prices it needs.
std::string AccountNode::refusal_of_withdrawal(Message& command) const {
  Boxed<WithdrawFunds> withdrawal;
  if (const auto* requested = std::get_if<WithdrawFunds>(&command)) withdrawal = *requested;
  if (auto* step = std::get_if<AdvanceTransfer>(&command)) {
    ShardReading reading(*journal_, account());
    const Transfer* transfer = reading.state<Transfers>(account()).find(step->transfer);
    if (transfer && transfer->status == TransferStatus::requested) withdrawal = transfer->command.withdrawal;
    step->prices_for = withdrawal ? withdrawal->investor : InvestorId{};
  }
  if (!withdrawal) return "";
  const std::string why = venue_guard_->withdrawal_refusal();
  return why.empty() ? worth_in_doubt(*journal_, account(), *withdrawal, link_->tells_prices(), unpriced_products()) : why;
}

void AccountNode::command(Message message, const std::string& producer, Node::Done done) {
  const auto refuse_with = [&](std::string why) { done(Outcome{false, std::move(why), 0, {}}); };
  write_minimum_unit(message, profile_.account.minimum_unit);
  write_entry_window(message, time_->now(), profile_.entry_expiry_ns);
  if (auto* withdrawal = std::get_if<WithdrawFunds>(&message)) {
    std::lock_guard lock(outlook_mutex_);
    if (!outlook_.tracks_transfers) withdrawal->by = {};  // keeps the version that older nodes read
  }
  fit_to_format(message);
  if (std::string why = refusal_of(message); !why.empty()) return refuse_with(std::move(why));
  if (std::string why = refusal_of_contract_change(message, *journal_, account()); !why.empty())
    return refuse_with(std::move(why));
  fetch_prices_for(message);
  if (std::holds_alternative<ChargeFees>(message))
    if (const auto unpriced = unpriced_products(); !unpriced.empty()) return refuse_with(unpriced_refusal(*unpriced.begin()));
  if (std::string why = refusal_of_withdrawal(message); !why.empty()) return refuse_with(std::move(why));
  if (auto* correction = std::get_if<CorrectFill>(&message)) {
    if (!complete_correction(*correction, *journal_, account()))
      return refuse_with("FILL_UNKNOWN: the account has no such fill. See tally table exec_report_history");
    done = with_note(std::move(done), left_by(*correction, ShardReading(*journal_, account()), account()));
  }
  if (const auto why = boundary::refusal(message, ground())) return done(refused_with(why->rule.text(), why->text()));
  for (std::string& doubt : doubts_about(message, sources_, investors_)) done = with_note(std::move(done), std::move(doubt));
  complete_command(message, *journal_, account(), profile_.products, subscription_names_);
  if (auto move = move_before_late_entry(message, *journal_, account())) node_->submit(account(), {*std::move(move)}, producer);
  if (auto* fact = std::get_if<BookFact>(&message)) {
    fact->from_broker = false;
    complete_fact(*fact, *journal_, account(), time_->now());
  }
  if (auto* conversion = std::get_if<ConvertCash>(&message))
    conversion->rate =
        market_.rate(ShardReading(*journal_, account()).state<Subscription>(conversion->subscription.symbol()).product);
  fit_to_format(message);
  std::vector<Message> messages;
  messages.push_back(std::move(message));
  node_->submit(account(), std::move(messages), producer, std::move(done));
}

bool AccountNode::can_say(const Message& message) const { return !format_ || format_of(message) <= format_(); }

void AccountNode::fit_to_format(Message& message) const {
  if (!can_say(message)) remove_entry_window(message, time_->now());
  if (!can_say(message)) express_for_older_nodes(message, *journal_, account());
}

boundary::Context AccountNode::ground() const {
  boundary::Context ground{profile_.products, wall_clock(), profile_.account.account};
  ground.last = [this](ProductId product) {
    const auto mark = market_.mark(product);
    const auto top = market_.top(product);
    if (top && top->state == BookState::two_sided && (!mark || mark->at < top->at)) return std::optional(top->mid);
    return mark ? std::optional(mark->price) : std::nullopt;
  };
  ground.held = [this](ProductId product) {
    ShardReading reading(*journal_, account());
    const auto& positions = reading.state<Reconciliation>(account()).positions;
    const auto held = positions.find(product);
    return held == positions.end() ? Quantity{} : held->second.ours;
  };
  ground.drifted = [this](std::uint64_t number) {
    ShardReading reading(*journal_, account());
    const auto& drifts = reading.state<Reconciliation>(account()).drifts;
    const auto drift = drifts.find(number);
    return drift == drifts.end() ? ProductId{} : drift->second.product;
  };
  return ground;
}

void AccountNode::refuse(const boundary::Refusal& refusal) {
  auto alert = refusals_.take(refusal, wall_clock(), time_->now());
  if (alert) node_->submit(account(), {*std::move(alert)}, name_);
}

// Of a trade that cannot be as it was told the venue's own records are asked for: what it holds of it must have an owner.
bool AccountNode::admit(Message& said) {
  const boundary::Judged judged = boundary::validate(said, ground(), time_->now());
  for (const boundary::Refusal& refusal : judged.refused) refuse(refusal);
  if (judged.goes_on) fetch_prices_for(said);
  if (!judged.goes_on && refusals_.may_ask(wall_clock()))
    node_->submit(account(), {RequestReconciliation{fresh_key(), "impossible report"}}, name_);
  if (const auto* reported = judged.goes_on ? std::get_if<FactReported>(&said) : nullptr) {
    BookFact command{IdempotencyKey(reported->id.text()), venue_as_operator, reported->fact, {}, true};
    complete_fact(command, *journal_, account(), time_->now());
    said = std::move(command);
    return can_say(said);  // otherwise the next reconciliation finds the difference
  }
  if (std::holds_alternative<VenueStateReported>(said)) fit_to_format(said);
  if (std::holds_alternative<BrokerTermsReported>(said) || std::holds_alternative<PlacementRequested>(said)) return can_say(said);
  const auto* revision = judged.goes_on ? std::get_if<TradeRevisionReported>(&said) : nullptr;
  if (!revision) return judged.goes_on;
  auto correction = correction_of(*revision, *journal_, account());
  if (!correction) {
    if (!refusals_.is_first(revision->revision)) return false;
    AlertTriggered alert{RuleId("FILL_UNKNOWN"), Severity::critical, std::string(revision->execution.text()),
                         "the venue revised a trade that matches no fill of this account: " + revision->text, time_->now()};
    node_->submit(account(), {std::move(alert)}, name_);
    node_->submit(account(), {RequestReconciliation{fresh_key(), "the venue revised an unknown trade"}}, name_);
    return false;
  }
  if (std::string left = left_by(*correction, ShardReading(*journal_, account()), account()); !left.empty())
    node_->submit(account(),
                  {AlertTriggered{RuleId("CORRECTED_IN_PART"), Severity::warning, std::string(revision->execution.text()),
                                  std::move(left), time_->now()}},
                  name_);
  said = *std::move(correction);
  if (const auto why = boundary::refusal(said, ground())) {  // of which product it is was not known before
    refuse(*why);
    return false;
  }
  write_minimum_unit(said, profile_.account.minimum_unit);
  fit_to_format(said);
  return true;
}

bool AccountNode::judged_up_to(Offset number) const {
  return tape_->end().value_or(0) >= number && (!strategies_ || strategies_->judged() >= number);
}

void AccountNode::settle() {
  node_->settle();
  if (!strategies_) return;
  strategies_->settle();
  node_->settle();
}

std::optional<Money> AccountNode::worth_of(const OrderCommanded& order) const {
  const auto mark = market_.mark(order.batch.product);
  if (!mark) return std::nullopt;
  for (const ProductDefined& known : profile_.products)
    if (known.product == order.batch.product) return abs(notional(mark->price, order.quantity, multiplier_of(known)));
  return std::nullopt;
}

}  // namespace tally
