#include "node/strategies/strategy_runner.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>

#include "strategy/engine/intent.hpp"
#include "node/core/failure.hpp"
#include "node/core/tape_place.hpp"
#include "node/strategies/model_rows.hpp"
#include "node/strategies/strategy_facts.hpp"

namespace tally {
namespace {

constexpr std::int64_t look_every_ms = 1'000;
constexpr std::int64_t offer_again_ms = 50;   // what the account's inlet refused
constexpr int late_after_bars = 2;
constexpr std::size_t entries_at_once = 1'024;

std::int64_t steady_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

constexpr const char* models_producer = "models";

std::string producer_of(SignalSourceId strategy) { return "strategy:" + std::string(strategy.text()); }

SignalSourceId strategy_of(const Message& fact) {
  if (const auto* version = std::get_if<StrategyVersionAdopted>(&fact)) return version->strategy;
  if (const auto* switched = std::get_if<StrategySwitched>(&fact)) return switched->strategy;
  return std::get<StrategyIntent>(fact).strategy;
}

bool holds_bar_of(const Entry& entry, const StrategyIntent& intent) {
  return std::any_of(entry.events.begin(), entry.events.end(), [&](const Event& event) {
    const auto* bar = std::get_if<BarObserved>(&event.body);
    return bar && bar->closed_at >= intent.anchor_closed_at;  // the bar that decided, or the one that ended its moment
  });
}

}  // namespace

StrategyRunner::StrategyRunner(const std::vector<StrategySetting>& settings, Ports ports)
    : ports_(std::move(ports)),
      models_(ports_.models),
      learn_([this](const StrategyVersionAdopted& version) { return learned(version); }),
      record_([this](const Message& fact) { record(strategy_of(fact), fact); }) {
  for (const StrategySetting& setting : settings) {
    auto member = std::make_unique<StrategyMember>(setting, models_.book());
    if (const StrategyMember* other = member_of(member->name()))
      throw std::invalid_argument(setting.file + ": strategy '" + std::string(member->name().text()) +
                                  "' is already loaded from " + other->file());
    members_.push_back(std::move(member));
  }
  open_desk(settings);
  ports_.bars->listen([this] {
    {
      std::lock_guard lock(wake_mutex_);
      woken_ = true;
    }
    wake_.notify_all();
  });
  thread_ = std::thread([this] { run(); });
}

StrategyRunner::~StrategyRunner() {
  ports_.bars->listen(nullptr);
  {
    std::lock_guard lock(wake_mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  ports_.bars->stop();
  thread_.join();
  std::lock_guard lock(mutex_);
  keep_place();
}

StrategyMember* StrategyRunner::member_of(SignalSourceId strategy) {
  const auto it = std::find_if(members_.begin(), members_.end(), [&](const auto& member) { return member->name() == strategy; });
  return it == members_.end() ? nullptr : it->get();
}

// ---- from what is recorded to where it was

// False where the tape's end is not known so far, or the log as it is now is not durable.
bool StrategyRunner::begin() {
  const auto end = ports_.bars->end();
  if (!end) {
    say_trouble("the simulated venue has not yet reported how many journal entries it has. Try again in a moment");
    return false;
  }
  if (!settled_log_) settled_log_ = ports_.journal->end(ports_.account);
  if (ports_.journal->committed(ports_.account) < *settled_log_) return false;
  forget();
  next_ = 1;
  last_ = nullptr;
  const auto kept = kept_checkpoint(*ports_.journal, ports_.account, ports_.bars->shard());
  if (!kept || checkpoint_is_stale_ || kept->taken > *end || !restore(*kept)) {
    forget();
    take_facts(0);
    schedule_actions();
    check_tape();
    adopt_first();
  }
  restore_desk();
  kept_at_ = next_ - 1;
  known_end_ = *end;
  caught_up_ = false;
  begun_ = true;
  settled_log_.reset();
  say_trouble("");
  return true;
}

void StrategyRunner::forget() {
  for (const auto& member : members_) member->forget();
  models_.forget();
  actions_ = {};
}

// False where what was kept cannot be gone on from; what it left behind is to be forgotten.
bool StrategyRunner::restore(const StrategyCheckpoint& kept) {
  actions_ = kept.actions;
  schedule_actions();
  try {
    for (const auto& member : members_) {
      const auto it = std::find_if(kept.members.begin(), kept.members.end(),
                                   [&](const auto& row) { return row.version.strategy == member->name(); });
      if (it == kept.members.end()) return false;
      member->restore(*it);
    }
    models_.restore(kept.models);
  } catch (const std::exception& error) {
    spdlog::warn("strategies: cannot restore the checkpoint for {}: {}", ports_.bars->shard().text(), error.what());
    return false;
  }
  take_facts(kept.facts);
  if (std::any_of(members_.begin(), members_.end(), [](const auto& member) { return member->overtaken(); })) return false;
  if (kept.last) {
    const BarTape::Piece piece = ports_.bars->read(kept.last->offset);
    if (piece.entries.empty() ||
        !(piece.entries.front()->offset == kept.last->offset && piece.entries.front()->at == kept.last->at &&
          piece.entries.front()->recorded_at == kept.last->recorded_at))
      throw TapeUnavailable("the venue's journal differs from the one that the strategies evaluated: entry " +
                            std::to_string(kept.last->offset) + " has changed");
  }
  check_tape();
  last_ = kept.last;
  next_ = kept.taken + 1;
  return true;
}

void StrategyRunner::take_facts(Offset after) {
  std::vector<ActionLog::Change> changes;
  const StrategyFacts recorded = strategy_facts(*ports_.journal, ports_.account, after, [&](const Entry& entry) {
    if (after == 0) actions_.take(entry, changes);
  });
  for (const Message& fact : recorded.facts) {
    if (const auto* intent = std::get_if<StrategyIntent>(&fact)) models_.known_until(intent->anchor_closed_at);
    if (is_model_fact(fact)) models_.take_fact(fact);
    else if (StrategyMember* member = member_of(strategy_of(fact))) member->take_fact(fact);
  }
  facts_ = recorded.through;
}

// What was said last of the venue's own record must stand there: a venue that lost its records would have every bar judged again.
void StrategyRunner::check_tape() {
  const auto end = ports_.bars->end().value_or(0);
  for (const auto& member : members_) {
    const StrategyIntent* last = member->last_recorded();
    if (!last || !last->tape || last->tape->tape != ports_.bars->shard().text()) continue;
    const BarTape::Piece piece = last->tape->offset <= end ? ports_.bars->read(last->tape->offset) : BarTape::Piece{};
    if (piece.entries.empty() || piece.entries.front()->offset != last->tape->offset ||
        !holds_bar_of(*piece.entries.front(), *last))
      throw TapeUnavailable("the venue's journal has changed: entry " + std::to_string(last->tape->offset) +
                            " is not the bar that strategy '" + std::string(member->name().text()) + "' evaluated");
  }
}

// A strategy that is new here learns from the tape in silence.
void StrategyRunner::adopt_first() {
  std::optional<Time> newest;
  for (const auto& member : members_) {
    if (member->is_new()) {
      if (!newest) {
        newest = Time{INT64_MIN};
        read_tape(*ports_.bars, 1, [&](const Entry& entry) {
          for (const Event& event : entry.events)
            if (const auto* bar = std::get_if<BarObserved>(&event.body)) newest = std::max(*newest, bar->closed_at);
        });
      }
      const StrategyVersionAdopted first = member->first_version(*newest);
      record(member->name(), first);
      member->take_fact(first);
    }
    member->start(learn_);
  }
}

// The tape's bars of its roles: what a version learns from, up to its `after`.
std::vector<AnchorBar> StrategyRunner::learned(const StrategyVersionAdopted& version) {
  std::vector<AnchorBar> bars;
  if (version.after.ns == INT64_MIN) return bars;
  AnchorBuilder builder;
  builder.adopt(version);
  read_tape(*ports_.bars, 1, [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      const auto* bar = std::get_if<BarObserved>(&event.body);
      if (!bar || bar->closed_at > version.after) continue;
      const auto product = desk_ ? desk_->read_as(version.strategy, *bar) : bar->product;
      BarObserved read = *bar;
      read.product = product.value_or(ProductId());
      builder.take(read, bars);
    }
  });
  builder.pass(version.after, bars);
  return bars;
}

void StrategyRunner::start_over(const std::string& why) {
  begun_ = false;
  settled_log_.reset();
  said_.clear();
  say_trouble(why);
}

void StrategyRunner::say_trouble(const std::string& why) {
  if (why == trouble_) return;
  if (!why.empty()) spdlog::warn("strategies: bar evaluation is paused: {}", why);
  else spdlog::info("strategies: evaluating bars");
  trouble_ = why;
}

// ---- at work

void StrategyRunner::run() {
  for (std::int64_t pause_ms = 0;;) {
    {
      std::unique_lock lock(wake_mutex_);
      wake_.wait_for(lock, std::chrono::milliseconds(pause_ms), [this] { return woken_ || stopping_; });
      woken_ = false;
      if (stopping_) return;
    }
    try {
      std::lock_guard lock(mutex_);
      if (begun_ && steady_ms() - polled_at_ms_ >= look_every_ms) poll_files(false);
    } catch (const std::exception& error) {   // a directory that went away: the strategies run on as they are
      spdlog::warn("strategies: cannot check the strategy files for changes: {}", error.what());
    }
    settle();
    std::lock_guard lock(mutex_);
    pause_ms = said_.empty() && models_.told().empty() && begun_ ? look_every_ms : offer_again_ms;
    if (!begun_ && !settled_log_) pause_ms = look_every_ms;
  }
}

bool StrategyRunner::stopping() {
  std::lock_guard lock(wake_mutex_);
  return stopping_;
}

Offset StrategyRunner::judged() const {
  std::lock_guard lock(mutex_);
  return begun_ && said_.empty() && models_.told().empty() ? next_ - 1 : 0;
}

void StrategyRunner::settle() {
  try {
    while (!stopping() && step()) {
    }
  } catch (const TapeUnavailable& error) {   // thrown before anything was changed, or it began anew
    std::lock_guard lock(mutex_);
    say_trouble(error.what());
  } catch (const std::exception& error) {
    std::lock_guard lock(mutex_);
    start_over(error.what());
  }
}

// The next piece of the tape. False: there is nothing to do now.
bool StrategyRunner::step() {
  Offset from = 0;
  {
    std::lock_guard lock(mutex_);
    if (!begun_ && !begin()) return false;
    if (!record_said() || !record_advice()) return false;
    if (!caught_up_ && next_ > known_end_) {
      for (const auto& member : members_) member->caught_up(ports_.files_at_start, learn_, record_);
      caught_up_ = true;
    }
    if (!supervise_programs()) return false;
    trade_contracts();
    if (!begun_) return false;
    from = next_;
  }
  const auto end = ports_.bars->end();
  if (!end) return false;
  if (*end < from) {
    std::lock_guard lock(mutex_);
    if (begun_ && next_ == from) say_trouble("");  // somebody else read what could not be read here
    return false;
  }
  const BarTape::Piece piece = ports_.bars->read(from);
  std::lock_guard lock(mutex_);
  if (!begun_ || next_ != from) return true;  // somebody else took it meanwhile
  say_trouble("");
  if (!follow_actions()) return true;
  take_piece(piece);
  return said_.empty();
}

void StrategyRunner::take_piece(const BarTape::Piece& piece) {
  try {
    for (const EntryPtr& entry : piece.entries) {
      take(*entry);
      last_ = entry;
      next_ = entry->offset + 1;
      if (!record_said()) return;
    }
    next_ = piece.through + 1;
  } catch (...) {
    begun_ = false;  // half taken is of no use
    throw;
  }
  if (caught_up_ && next_ - 1 - kept_at_ >= keep_every) keep_place();
}

void StrategyRunner::take(const Entry& entry) {
  const TapePlace place =
      tape_place_of(entry.producer).value_or(TapePlace{std::string(ports_.bars->shard().text()), entry.offset});
  for (const Event& event : entry.events) {
    const auto* bar = std::get_if<BarObserved>(&event.body);
    if (!bar) continue;
    models_.see(bar->closed_at);
    for (const auto& member : members_) {
      const auto product = desk_ ? desk_->read_as(member->name(), *bar) : bar->product;
      if (!product) continue;
      BarObserved read = *bar;
      read.product = *product;
      advise(*member, read);
      for (StrategyIntent& intent : member->take(read, learn_, record_)) {
        intent.tape = place;
        said_.push_back({member.get(), intent, member->completed_at(intent)});
      }
    }
  }
}

// What the dampers of that strategy go by. A model that is new to a product learns from its bars so far.
void StrategyRunner::advise(const StrategyMember& member, const BarObserved& bar) {
  const StrategyDamper* const damper = member.damper_of(bar.product);
  if (!damper) return;
  const auto past = [&](const std::function<void(const BarObserved&)>& visit) {
    for (Offset from = 1; from < next_;) {
      const BarTape::Piece piece = ports_.bars->read(from);
      if (piece.through < from) return;
      from = piece.through + 1;
      for (const EntryPtr& entry : piece.entries)
        for (const Event& event : entry->events) {
          const auto* taken = entry->offset < next_ ? std::get_if<BarObserved>(&event.body) : nullptr;
          if (!taken || (desk_ ? desk_->read_as(member.name(), *taken) : taken->product) != bar.product) continue;
          BarObserved read = *taken;
          read.product = bar.product;
          visit(read);
        }
    }
  };
  models_.take(damper->model, bar, past, caught_up_);
}

// False where the account does not take it now. Where nobody knows whether it did, the log is asked: everything begins anew.
bool StrategyRunner::record_said() {
  for (; !said_.empty(); said_.pop_front())
    if (!record_one(said_.front())) return false;
  return true;
}

bool StrategyRunner::record_one(const Said& said) {
  const StrategyIntent& intent = said.intent;
  const std::int64_t age = ports_.now() - said.completed_at;
  const bool late = intent.direction.value != 0 && age > late_after_bars * said.member->anchor_ns();
  const bool of_contract = desk_ && desk_->takes(intent);
  std::vector<Message> messages;
  if (!late && !of_contract) messages.push_back(strategy::signal_of(intent));
  messages.push_back(intent);
  messages.insert(messages.end(), models_.told().begin(), models_.told().end());
  const Outcome outcome = recorded(std::move(messages), producer_of(intent.strategy));
  if (outcome.unknown) {
    start_over("an intent may or may not have been recorded (" + outcome.refusal + ")");
    return false;
  }
  say_trouble(outcome.accepted ? "" : "the account refused an intent: " + outcome.refusal);
  if (!outcome.accepted) return false;
  facts_ = outcome.offset;
  models_.forget_told();
  if (of_contract) desk_->fold(intent.strategy, intent);
  if (late) {
    ++said.member->late_openings;
    spdlog::warn("strategy {}: skipped an entry signal in {} because it is {} s late", intent.strategy.text(),
                 intent.product.text(),
                 age / ns_per_s);
  }
  return true;
}

// What was advised of bars that led to no intent.
bool StrategyRunner::record_advice() {
  if (models_.told().empty()) return true;
  const Outcome outcome = recorded(models_.told(), models_producer);
  if (outcome.unknown) {
    start_over("model advice may or may not have been recorded (" + outcome.refusal + ")");
    return false;
  }
  say_trouble(outcome.accepted ? "" : "the account refused model advice: " + outcome.refusal);
  if (!outcome.accepted) return false;
  facts_ = outcome.offset;
  models_.forget_told();
  return true;
}

// A node that lost the lead may have to stop before anybody knows.
Outcome StrategyRunner::recorded(std::vector<Message> messages, const std::string& producer) {
  std::future<Outcome> answer = ports_.record(std::move(messages), producer);
  while (answer.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready)
    if (stopping()) return nobody_knows("STOPPING");
  return answer.get();
}

void StrategyRunner::record(SignalSourceId strategy, const Message& fact) {
  const Outcome outcome = recorded({fact}, producer_of(strategy));
  throw_if_not_recorded(outcome);
  facts_ = outcome.offset;
}

// ---- corporate actions and strategy programs

void StrategyRunner::schedule_actions() {
  for (const auto& member : members_)
    for (const auto& [number, action] : actions_.actions) member->strategy().schedule(action);
}

// Called after bars were read and before they are taken. False if an action concerns bars that were already taken.
bool StrategyRunner::follow_actions() {
  bool in_time = true;
  for (const ActionLog::Change& change : actions_.follow(*ports_.journal, ports_.account))
    for (const auto& member : members_) {
      Strategy& strategy = member->strategy();
      if (!(change.withdrawn ? strategy.unschedule(change.action) : strategy.schedule(change.action))) in_time = false;
    }
  if (in_time) return true;
  checkpoint_is_stale_ = true;
  start_over("a split or dividend was recorded after its bars, so the bars are evaluated again");
  return false;
}

// False if the account does not take an intent now. An alert that it refuses is offered again later.
bool StrategyRunner::supervise_programs() {
  if (!caught_up_) return true;
  for (const auto& member : members_) {
    for (const StrategyIntent& intent : member->supervise(steady_ms()))
      said_.push_back({member.get(), intent, intent.anchor_closed_at});
    std::erase_if(member->supervisor().alerts(), [&](AlertTriggered alert) {
      alert.at = ports_.now();
      return recorded({std::move(alert)}, producer_of(member->name())).accepted;
    });
  }
  return record_said();
}

// ---- roles that trade contracts

void StrategyRunner::open_desk(const std::vector<StrategySetting>& settings) {
  if (std::all_of(settings.begin(), settings.end(), [](const StrategySetting& one) { return one.contracts.empty(); })) return;
  desk_.emplace(ContractRoller::Ports{
      [this](SignalSourceId strategy, std::vector<Message> facts, Time) {
        const Outcome outcome = recorded(std::move(facts), producer_of(strategy));
        throw_if_not_recorded(outcome);
        facts_ = outcome.offset;
      },
      [this](SignalSourceId strategy) { return subscribers(strategy); },
      [this](ProductId product, Time now) {
        const auto mark = ports_.mark ? ports_.mark(product) : std::nullopt;
        return mark && now - mark->at <= late_after_bars * members_.front()->anchor_ns();
      },
      [this](SignalSourceId strategy, Time wanted, Time now) {
        return now - wanted > late_after_bars * member_of(strategy)->anchor_ns();
      }});
  for (std::size_t i = 0; i < settings.size(); ++i)
    for (const ContractBinding& binding : settings[i].contracts)
      desk_->add(members_[i]->name(), binding, contract_rule_of(binding));
}

// Where they were stands in the log, whoever wrote it.
void StrategyRunner::restore_desk() {
  if (!desk_) return;
  desk_->forget();
  account_.reset();
  for_each_entry(*ports_.journal, ports_.account, 1, ports_.journal->end(ports_.account), [&](const Entry& entry) {
    for (const auto& member : members_)
      if (entry.is_input() && entry.producer == producer_of(member->name()))
        for (const Event& event : entry.events) desk_->fold(member->name(), event.body);
  });
}

// What does not work now is tried again after the next bar, or in a second.
void StrategyRunner::trade_contracts() {
  if (!desk_ || !caught_up_) return;
  const Time now = ports_.now();
  std::string why;
  try {
    if (const auto look = desk_->next_look(); look && *look <= now) desk_->look(now);
    desk_->go_on(now);
  } catch (const OutcomeUnknown& error) {
    start_over(error.what());
  } catch (const std::exception& error) {
    why = error.what();
  }
  if (!why.empty() && why != desk_trouble_) spdlog::warn("strategies: a role cannot trade its contract now: {}", why);
  desk_trouble_ = why;
}

// As of everything that is recorded. What a signal led to is recorded when it is answered.
std::vector<strategy::Subscriber> StrategyRunner::subscribers(SignalSourceId strategy) {
  const Offset end = ports_.journal->committed(ports_.account);
  if (!account_) {
    account_ = std::make_unique<ShardReading>(*ports_.journal, ports_.account, ShardReading::FromNothing{});
    account_read_ = 0;
  }
  std::unique_ptr<ShardReading> whole;   // where it cannot be followed: read from the beginning, this time
  while (account_ && account_read_ < end) {
    const std::vector<EntryPtr> entries = ports_.journal->read(ports_.account, account_read_ + 1, entries_at_once);
    if (entries.empty()) break;
    account_read_ = entries.back()->offset;
    if (account_->follow(entries)) continue;
    whole = std::make_unique<ShardReading>(*ports_.journal, ports_.account);
    account_.reset();
  }
  std::vector<strategy::Subscriber> all;
  ShardReading& reading = whole ? *whole : *account_;
  reading.for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (state.source != strategy) return;
    all.push_back(subscriber_of(SubscriptionId(key.text()), state));
    // A stopped netting book may hold a late fill, so the roll waits until the book is resumed.
    if (reading.core().stopped.contains({EntityKind::netting_book, state.product.symbol()})) all.back().flat = false;
  });
  return all;
}

void StrategyRunner::keep_place() {
  if (!begun_ || !caught_up_ || !said_.empty() || !models_.told().empty() || kept_at_ == next_ - 1) return;
  StrategyCheckpoint checkpoint{facts_, next_ - 1, last_, {}, models_.state(), actions_};
  for (const auto& member : members_) checkpoint.members.push_back(member->checkpoint());
  keep_checkpoint(*ports_.journal, ports_.account, ports_.bars->shard(), checkpoint);
  checkpoint_is_stale_ = false;
  kept_at_ = next_ - 1;
}

// ---- people

bool StrategyRunner::switch_strategy(SignalSourceId strategy, bool running, const IdempotencyKey& key, OperatorId by) {
  std::lock_guard lock(mutex_);
  StrategyMember* const member = member_of(strategy);
  if (!member) return false;
  if (member->was_switched(key)) return true;
  const StrategySwitched fact = member->switching(key, by, running);
  try {
    record(strategy, fact);
  } catch (const OutcomeUnknown&) {
    start_over("a strategy switch may or may not have been recorded");
    throw;
  }
  if (begun_ && caught_up_) member->switched(fact);
  else if (begun_) member->take_fact(fact);   // behind what was recorded before it
  return true;
}

void StrategyRunner::change_model(ModelChange change, const ModelRequest& wish) {
  std::lock_guard lock(mutex_);
  if (!begun_ || !caught_up_) throw TryAgain("the model history is still loading. Try again in a moment");
  if (models_.was_done(wish.key)) return;
  const Message fact = change == ModelChange::adopt         ? Message(models_.adoption(wish))
                       : change == ModelChange::switch_over ? Message(models_.switching(wish))
                                                            : Message(models_.rollback(wish));
  const Outcome outcome = recorded({fact}, models_producer);
  if (outcome.unknown) start_over("a model change may or may not have been recorded");
  throw_if_not_recorded(outcome);
  facts_ = outcome.offset;
  models_.take_fact(fact);
}

boost::json::array StrategyRunner::models() const {
  std::lock_guard lock(mutex_);
  std::vector<const StrategyMember*> members;
  for (const auto& member : members_) members.push_back(member.get());
  return model_rows(models_, members);
}

void StrategyRunner::reload() {
  std::lock_guard lock(mutex_);
  poll_files(true);
  if (!begun_ || !caught_up_) return;
  try {
    for (const auto& member : members_) member->between_bars(learn_, record_);
  } catch (...) {
    begun_ = false;
    throw;
  }
}

void StrategyRunner::poll_files(bool as_filed) {
  polled_at_ms_ = steady_ms();
  for (const auto& member : members_) member->poll(as_filed);
  models_.look_for_files();
  if (desk_) desk_->reload();
}

std::vector<StrategyStatus> StrategyRunner::status() const {
  std::lock_guard lock(mutex_);
  std::vector<StrategyStatus> all;
  for (const auto& member : members_) {
    const Strategy& strategy = member->strategy();
    all.push_back({member->name(), strategy.version(), strategy.running(), member->file(), member->roles(),
                   Time{strategy.moment()}, strategy.counts(), member->late_openings, member->other_bars,
                   strategy.damping() ? strategy.damping()->counts().withheld : 0, member->mistakes()});
    std::ranges::move(member->supervisor().problems(), std::back_inserter(all.back().mistakes));
  }
  return all;
}

std::vector<SignalSourceId> StrategyRunner::names() const {
  std::vector<SignalSourceId> all;
  for (const auto& member : members_) all.push_back(member->name());
  return all;
}

std::string StrategyRunner::trouble() const {
  std::lock_guard lock(mutex_);
  return trouble_;
}

}  // namespace tally
