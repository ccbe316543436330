// The core of a broker process. It passes the account's requests to the adapter and the adapter's reports back, and writes both
// to its own journal (the record). BrokerDesk is the interface through which the adapter calls this class.
// A placement is one attempt to send an order. An extract lists the orders and fills in the account's journal.
#include "node/broker/broker_node.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>

#include "actors/host/live/process_clock.hpp"
#include "actors/host/shard/inlet.hpp"
#include "files/time_text.hpp"
#include "files/yaml_section.hpp"
#include "market/boundary/possible.hpp"
#include "messages/codes.hpp"
#include "messages/json_codec.hpp"
#include "messages/order_obstacle.hpp"
#include "node/core/failure.hpp"
#include "node/core/shard_names.hpp"
#include "node/venue/journal_extract.hpp"
#include "persistence/fatal.hpp"

namespace tally {
namespace {

constexpr std::int64_t arrived_before_ns = ns_per_s;  // an order is recorded within this time of its arrival
constexpr const char* dry_run_refusal =
    "DRY_RUN: no orders are sent until you run `tally broker approve`, or start your own broker process with --live";
constexpr std::size_t extracted_orders_max = 1'000'000;

// Calls the adapter and turns an exception into an alert. The order may already have been sent, and other requests must continue.
template <class Call>
void call_adapter_safely(BrokerDesk& desk, const std::string& subject, Call call) {
  try {
    call();
  } catch (const std::exception& error) {
    desk.note(Code::ADAPTER_FAILED, Severity::critical, subject, error.what());
  }
}

OrderChangeReported order_change_rejection(const OrderChangeCommanded& change, std::string why) {
  OrderChangeReported report;
  report.order = change.order;
  report.number = change.number;
  report.text = std::move(why);
  return report;
}

ExecutionReported report_of(const ClientOrderId& order, ExecutionType type, std::string text) {
  ExecutionReported report;
  report.order = order;
  report.type = type;
  report.text = std::move(text);
  return report;
}

}  // namespace

BrokerNode::BrokerNode(Options options, std::shared_ptr<Journal> journal, BrokerAdapter& adapter)
    : options_(std::move(options)),
      shard_(venue_shard_of(options_.venue)),
      producer_name_("broker:" + std::string(options_.venue.text())),
      journal_(std::move(journal)),
      adapter_(adapter),
      record_(options_.sender) {
  bars_end_ = journal_->committed(shard_);
  recover();
  connection_changed_at_ = now();
  server_ = std::thread([this] { serve_account(); });
  notifier_ = std::thread([this] { notify_commits(); });
}

BrokerNode::~BrokerNode() {
  {
    std::lock_guard lock(queue_mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  server_.join();
  notifier_.join();
}

void BrokerNode::recover() {
  for (const Symbol shard : journal_->shards())
    if (shard != shard_)
      throw ProfileError("the journal belongs to '" + std::string(shard.text()) + "', but the configuration is for '" +
                         std::string(shard_.text()) + "'. Give each broker its own data directory");
  std::lock_guard lock(mutex_);
  term_ = journal_->take_over(shard_);  // everything is committed now
  record_ = read_broker_record(*journal_, shard_, options_.sender);
  recorded_at_ = record_.newest();
  if (!record_.account().empty() && record_.account() != options_.account)
    throw ProfileError("the broker's journal belongs to account '" + std::string(record_.account().text()) +
                       "', but the configuration is for '" + std::string(options_.account.text()) +
                       "'. Give each account its own broker data directory");
  const Time record_ended = record_.newest();
  if (record_.account().empty()) {
    AccountConfigured configured;
    configured.account = options_.account;
    configured.venue = options_.venue;
    record({configured}, producer_name_);
  }
  for (const OrderCommanded& order : options_.arrived) {
    if (order.commanded_at + arrived_before_ns < record_ended || order.account != options_.account) continue;
    if (record_.find(std::string(order.order.text())) || record_.was_refused(order.order)) continue;
    spdlog::warn("order {} arrived just before the last shutdown and may or may not have been sent. It will not be sent again",
                 order.order.text());
    record({order}, "door");
  }
}

// ---- writing the record (both functions require mutex_) ----
Offset BrokerNode::record(std::vector<Message> messages, const std::string& producer, Filter filter) {
  const auto entry = std::make_shared<Entry>();
  entry->offset = entry->correlation = journal_->end(shard_) + 1;
  entry->term = term_;
  entry->at = now();
  // The record prunes by age, so its time must not follow a system clock that the broker's clock may yet prove wrong.
  const ClockVerdict verdict = clock_status().verdict;
  if (const Time time = wall_clock();
      connected_ || is_verified(verdict) || verdict == ClockVerdict::unchecked || entry->offset == 1)
    recorded_at_ = boundary::is_future(recorded_at_, time) ? time : std::max(recorded_at_, time);
  if (!messages.empty() && std::holds_alternative<BarObserved>(messages.back()))  // the bar would otherwise count as future-dated
    recorded_at_ = std::max(recorded_at_, std::min(wall_clock(), std::get<BarObserved>(messages.back()).closed_at));
  entry->recorded_at = recorded_at_;
  entry->producer = producer;
  for (Message& message : messages) {
    record_.complete(message, entry->at);
    if (filter == Filter::drop_duplicates && !record_.is_new_report(message)) continue;
    record_.apply(message, entry->recorded_at);
    entry->events.push_back({EntityRef{}, 0, std::move(message)});
  }
  if (entry->events.empty()) return entry->offset - 1;
  const EntryPtr ours = entry;
  try {
    journal_->append(shard_, ours->offset, std::span(&ours, 1));
  } catch (const JournalError& error) {  // fatal: the state in memory now has reports that no session can read
    storage_failed(error.what());
  }
  {
    std::lock_guard lock(queue_mutex_);
    appended_ = ours->offset;
  }
  wake_.notify_all();
  return ours->offset;
}

Offset BrokerNode::record_note(RuleId rule, Severity severity, std::string subject, std::string text) {
  const auto level = severity == Severity::info      ? spdlog::level::info
                     : severity == Severity::warning ? spdlog::level::warn
                                                     : spdlog::level::err;
  spdlog::log(level, "{} {}: {}", rule.text(), subject, text);
  return record({AlertTriggered{rule, severity, std::move(subject), std::move(text), now()}}, producer_name_);
}

void BrokerNode::go_live(const std::string& by, const std::string& reason) {
  std::lock_guard lock(mutex_);
  if (by.empty() != reason.empty()) throw BadRequest("--by and --reason must be specified together");
  if (by.empty() && !record_.go_live())
    throw Denied("live trading has not been authorized for this data directory. Authorize it once with --by NAME --reason TEXT");
  if (!by.empty()) record_note(desk_note::go_live, Severity::warning, by, reason);
  live_ = true;
}

// ---- requests from the account's node ----
std::string BrokerNode::refusal(AccountId account) const {
  if (account == options_.account) return {};
  return "this broker serves only account '" + std::string(options_.account.text()) + "'";
}

// Old records do not name their owner. Such a record cannot belong to an account that was created after its last order.
std::string BrokerNode::log_in(AccountId account, Time created) {
  if (std::string why = refusal(account); !why.empty()) return why;
  std::lock_guard lock(mutex_);
  const std::string& owner = record_.owner_created();
  const bool created_after_last_order = record_.last_order() != Time{} && created > record_.last_order();
  if (created != Time{} && (owner.empty() ? created_after_last_order : owner != exact_iso_time(created)))
    return "the adapter's data directory belongs to another account named '" + std::string(account.text()) + "', created " +
           (owner.empty() ? "before " + exact_iso_time(record_.last_order()) : owner) + ". This account was created " +
           exact_iso_time(created) + ". Start the adapter with a new --data directory, or start the node on the original account";
  session_created_ = created;
  return {};
}

// Queues a request from the account's node.
void BrokerNode::take(Message message, const std::string& producer, Done done) {
  {
    std::lock_guard lock(queue_mutex_);
    requests_.push_back({std::move(message), producer, std::move(done)});
  }
  wake_.notify_all();
}

void BrokerNode::serve_account() {
  std::unique_lock lock(queue_mutex_);
  for (;;) {
    wake_.wait(lock, [this] { return stopping_ || !requests_.empty(); });
    if (requests_.empty()) return;
    const QueuedRequest queued = std::move(requests_.front());
    requests_.pop_front();
    handling_ = true;
    lock.unlock();
    queued.done(handle(queued));
    lock.lock();
    handling_ = false;
    wake_.notify_all();
  }
}

// Wakes the sessions after each commit, because they read only durable entries.
void BrokerNode::notify_commits() {
  std::unique_lock lock(queue_mutex_);
  for (Offset notified = 0;;) {
    wake_.wait(lock, [&] { return stopping_ || appended_ > notified; });
    if (appended_ <= notified) return;
    notified = appended_;
    lock.unlock();
    journal_->wait_committed(shard_, notified);
    {
      std::lock_guard listener_lock(listener_mutex_);
      if (listener_.recorded) listener_.recorded();
    }
    lock.lock();
  }
}

void BrokerNode::settle() {
  std::unique_lock lock(queue_mutex_);
  wake_.wait(lock, [this] { return requests_.empty() && !handling_; });
  const Offset end = appended_;
  lock.unlock();
  journal_->wait_committed(shard_, end);
}

// Registers the listener to notify of commits and of the need to reconcile.
void BrokerNode::ring(VenueListener listener) {
  std::lock_guard lock(listener_mutex_);
  listener_ = std::move(listener);
}

Outcome BrokerNode::handle(const QueuedRequest& queued) {
  if (const auto* order = get_if<OrderCommanded>(&queued.message)) return handle(*order, queued.producer);
  if (const auto* cancel = get_if<OrderCancelCommanded>(&queued.message)) return handle(*cancel, queued.producer);
  if (const auto* change = get_if<OrderChangeCommanded>(&queued.message)) return handle(*change, queued.producer);
  if (const auto* state_request = get_if<VenueStateRequested>(&queued.message)) return handle(*state_request, queued.producer);
  if (const auto* decided = get_if<PlacementDecided>(&queued.message)) return handle(*decided, queued.producer);
  if (const auto* page = get_if<JournalExtracted>(&queued.message)) return handle(*page, queued.producer);
  return {false, std::string(text_of(Code::NOT_A_COMMAND)), 0, {}};
}

// Requires mutex_. Returns an empty string while the broker is connected.
std::string BrokerNode::disconnected_reason() const { return connected_ ? "" : "NOT_CONNECTED: " + disconnect_cause_; }

// Requires mutex_. The response waits until the refusal is durable. If a crash lost the refusal, the order would count as sent.
Outcome BrokerNode::refuse(const ClientOrderId& order, const std::string& why) {
  return {false, why, record_note(desk_note::order_refused, Severity::warning, std::string(order.text()), why), {}};
}

// Requires mutex_. The note is not a warning, because the account's node then monitors the stop level itself.
Outcome BrokerNode::refuse_stop(const ClientOrderId& stop) {
  const std::string why = order_obstacle::text(order_obstacle::stops_unsupported,
                                               live_ ? "the broker's adapter has no protective stops" : "this is a dry run");
  return {false, why, record_note(desk_note::order_refused, Severity::info, std::string(stop.text()), why), {}};
}

// Requires mutex_. Records a stop order that only the broker knows, so that it is tracked like any other order.
void BrokerNode::adopt_orphan(const ClientOrderId& stop, const std::string& producer) {
  const auto listed = std::ranges::find(listed_orders_, stop, &ExecutionReported::order);
  if (listed == listed_orders_.end() || record_.find(std::string(stop.text())) || !adapter_.takes_stops()) return;
  const ExtractedOrder orphan{.order = stop,
                              .batch = {listed->product, BatchKind::stop, 0},
                              .side = listed->side,
                              .type = OrderType::stop,
                              .quantity = listed->cumulative_quantity + listed->leaves_quantity,
                              .commanded_at = now() + -teller_repeats_ns,  // its fills are fetched from then on
                              .venue_order = listed->venue_order};
  record({JournalExtracted{options_.account, now(), {orphan}}}, producer);
}

Outcome BrokerNode::preview_order(const OrderCommanded& order) {
  const std::string request_text = adapter_.preview(order);
  if (options_.would_send) options_.would_send(order, request_text);
  std::lock_guard lock(mutex_);
  return {
      false, dry_run_refusal, record_note(desk_note::dry_run, Severity::info, std::string(order.order.text()), request_text), {}};
}

Outcome BrokerNode::handle(const OrderCommanded& order, const std::string& producer) {
  std::unique_lock lock(mutex_);
  if (record_.find(std::string(order.order.text())))
    return {true, {}, record(record_.report_history_of(order.order), producer_name_ + "/again", Filter::none), {}};
  if (order.batch.kind == BatchKind::stop && !(live_ && adapter_.takes_stops())) return refuse_stop(order.order);
  if (!live_) {
    lock.unlock();
    return preview_order(order);
  }
  if (const std::string why = disconnected_reason(); !why.empty()) return refuse(order.order, why);
  std::vector<Message> messages{order};
  if (first_placement_.order == order.order) {
    if (const std::string why = placement_refusal(first_placement_.placement); !why.empty()) return refuse(order.order, why);
    messages.emplace_back(first_placement_);
  }
  if (options_.has_room && !options_.has_room() && !record_.only_closes(order))
    return refuse(order.order, "DISK_RESERVE: the broker process's disk is nearly full, so only exit orders are sent");
  if (const Time created = session_created_; created != Time{} && record_.owner_created().empty())
    record_note(desk_note::account_bound, Severity::info, exact_iso_time(created),
                "this data directory now belongs to the account that was created at this time");
  const Offset offset = record(std::move(messages), producer);
  lock.unlock();
  call_adapter_safely(*this, std::string(order.order.text()), [&] {
    if (const auto why = adapter_.place(order)) say({report_of(order.order, ExecutionType::rejected, *why)});
  });
  return {true, {}, offset, {}};
}

Outcome BrokerNode::handle(const OrderCancelCommanded& cancel, const std::string& producer) {
  std::unique_lock lock(mutex_);
  const bool is_stop = is_stop_id(cancel.order.text());
  if (is_stop && live_) adopt_orphan(cancel.order, producer);
  const DeskOrder* recorded_order = record_.find(std::string(cancel.order.text()));
  if (!recorded_order) {
    const std::string why = "the broker process has no record of this order";
    return {true, {}, record({report_of(cancel.order, ExecutionType::cancel_rejected, why)}, producer_name_), {}};
  }
  if (recorded_order->closed)
    return {true, {}, record(record_.report_history_of(cancel.order), producer_name_ + "/again", Filter::none), {}};
  if (is_stop && !live_)
    return {true, {}, record({report_of(cancel.order, ExecutionType::cancel_rejected, dry_run_refusal)}, producer_name_), {}};
  const DeskOrder order = *recorded_order;
  const Offset offset = record({cancel}, producer);
  lock.unlock();
  call_adapter_safely(*this, std::string(cancel.order.text()), [&] { adapter_.cancel(cancel, order); });
  return {true, {}, offset, {}};
}

Outcome BrokerNode::handle(const OrderChangeCommanded& change, const std::string& producer) {
  std::unique_lock lock(mutex_);
  const auto respond_with = [&](OrderChangeReported report) -> Outcome {
    return {true, {}, record({std::move(report)}, producer_name_), {}};
  };
  if (auto before = record_.response_to(change)) return respond_with(*std::move(before));
  const DeskOrder* recorded_order = record_.find(std::string(change.order.text()));
  if (!recorded_order) return respond_with(order_change_rejection(change, "the broker process has no record of this order"));
  if (recorded_order->closed) return respond_with(order_change_rejection(change, "the order has ended"));
  if (!live_) return respond_with(order_change_rejection(change, dry_run_refusal));
  if (const std::string why = disconnected_reason(); !why.empty()) return {false, why, 0, {}};
  const Offset offset = record({change}, producer);
  const DeskOrder order = *record_.find(std::string(change.order.text()));
  lock.unlock();
  call_adapter_safely(*this, std::string(change.order.text()), [&] { adapter_.change(change, order); });
  return {true, {}, offset, {}};
}

std::string BrokerNode::placement_refusal(const Placement& placement) const {
  if (placement.sender != options_.sender)
    return "OTHER_SENDER: the order was created for the broker process " + placement.sender;
  if (now() < placement.deadline) return {};
  return "DEADLINE_PASSED: the order had to be sent by " + iso_time(placement.deadline) +
         ". If this happens often, check the clocks and the load of both machines";
}

// A placement that the record already has may have been sent, so it is not passed on again.
Outcome BrokerNode::handle(PlacementDecided decided, const std::string& producer) {
  if (decided.number == 1) {
    first_placement_ = std::move(decided);
    return {true, {}, 0, {}};
  }
  std::unique_lock lock(mutex_);
  const DeskOrder* recorded_order = record_.find(std::string(decided.order.text()));
  if (!recorded_order || decided.number != recorded_order->placements.size() + 1) return {true, {}, 0, {}};
  if (!live_ || decided.placement.sender != options_.sender) decided.placement.deadline = {};
  const Offset offset = record({decided}, producer);
  lock.unlock();
  call_adapter_safely(*this, std::string(decided.order.text()), [&] { adapter_.proceed(decided); });
  return {true, {}, offset, {}};
}

Outcome BrokerNode::handle(const JournalExtracted& page, const std::string& producer) {
  if (page.at == extract_.at && extract_.orders.size() > extracted_orders_max)
    return {false, std::string(text_of(Code::EXTRACT_TOO_LARGE)), 0, {}};
  append_page(extract_, page);
  if (!page.last) return {true, {}, 0, {}};
  const JournalExtracted extract = std::exchange(extract_, {});
  account_reconnected_ = true;
  std::unique_lock lock(mutex_);
  if (JournalExtracted missing = record_.missing_from_record(extract); !missing.orders.empty() || missing.positions) {
    if (!missing.orders.empty()) spdlog::info("restored {} orders from the account's journal", missing.orders.size());
    record({std::move(missing)}, producer);
  }
  const Offset offset = record(record_.missing_from_account(extract), producer_name_ + "/again", Filter::none);
  lock.unlock();
  call_adapter_safely(*this, "journal extract", [&] { adapter_.restore(extract); });
  return {true, {}, offset, {}};
}

// Repeats the reports that the account may have missed. A scheduled request needs none, unless the account has just reconnected.
Outcome BrokerNode::handle(const VenueStateRequested& state_request, const std::string& producer) {
  std::unique_lock lock(mutex_);
  if (std::exchange(account_reconnected_, false) || state_request.cause != "schedule")
    record(record_.supplementary_reports(state_request.executions_from, now()), producer_name_ + "/again", Filter::none);
  const Offset offset = record({state_request}, producer);
  lock.unlock();
  call_adapter_safely(*this, "request " + std::to_string(state_request.request), [&] { adapter_.ask(state_request); });
  return {true, {}, offset, {}};
}

// ---- queries from the VenueServer ----
std::vector<Message> BrokerNode::standing_reports() const {
  std::lock_guard lock(mutex_);
  std::vector<Message> reports;
  for (const auto& [product, instrument] : record_.instruments()) reports.emplace_back(instrument);
  return reports;
}

std::vector<OrderCommanded> BrokerNode::working_orders(AccountId account) {
  std::vector<OrderCommanded> working;
  if (account != options_.account) return working;
  for (const DeskOrder& order : open_orders()) working.push_back(order.command);
  return working;
}

bool BrokerNode::is_report(const Event& event) const { return from_venue(event.body); }

// Returns the current status.
BrokerStatus BrokerNode::standing_now() const {
  const AdapterTerms terms = adapter_.terms();
  std::lock_guard lock(mutex_);
  BrokerStatus status;
  status.venue = options_.venue.text();
  status.account = options_.account;
  status.running = true;
  status.live = live_;
  status.connected = connected_;
  status.since = connection_changed_at_;
  status.why = disconnect_cause_;
  status.last_report = record_.last_report();
  status.orders = standing_orders(record_.open_orders());
  status.positions = record_.positions();
  status.notes.assign(record_.notes().begin(), record_.notes().end());
  status.catch_up = catch_up_.step.empty() && adapter_.is_delayed() ? CatchUpStep{"reconciliation"} : catch_up_;
  status.stuck = record_.stuck_products();
  status.low_margin = low_margin_;
  status.key_expires = key_expires_;
  status.failing_ms = adapter_.failing_ms();
  status.nightly_pause_ms = terms.nightly_pause_ms;
  status.fact_delay_ms = terms.fact_delay_ms;
  return status;
}

std::optional<BrokerTermsReported> BrokerNode::terms() const {
  const AdapterTerms terms = adapter_.terms();
  return BrokerTermsReported{options_.sender, terms.order_window_ms, terms.balance_rounding, coverage().began,
                             now(),           terms.cash_rounding,   terms.cash_products};
}

std::string BrokerNode::standing() const { return boost::json::serialize(json_codec::write(standing_now())); }

// ---- calls from the adapter ----
// Records the adapter's reports, and returns when they are durable.
void BrokerNode::say(std::vector<Message> reports) {
  const auto invalid_count = std::erase_if(reports, [](const Message& message) { return !from_venue(message); });
  Offset offset = 0;
  {
    std::lock_guard lock(mutex_);
    if (invalid_count > 0)
      record_note(Code::ADAPTER_FAILED, Severity::critical, producer_name_,
                  "the adapter emitted a message that is not a broker report");
    for (const Message& report : reports)
      if (const auto* state = get_if<VenueStateReported>(&report); state && state->complete) listed_orders_ = state->open_orders;
    offset = record(std::move(reports), producer_name_);
  }
  journal_->wait_committed(shard_, offset);  // for duplicates too, because the original may not be durable yet
}

std::optional<DeskOrder> BrokerNode::find(const std::string& name) const {
  std::lock_guard lock(mutex_);
  const DeskOrder* order = record_.find(name);
  return order ? std::optional(*order) : std::nullopt;
}

std::vector<DeskOrder> BrokerNode::open_orders() const {
  std::lock_guard lock(mutex_);
  return record_.open_orders();
}

// Records another client id of the order.
void BrokerNode::name(const ClientOrderId& order, const std::string& name) {
  Offset offset = 0;
  {
    std::lock_guard lock(mutex_);
    offset = record_note(desk_note::order_named, Severity::info, std::string(order.text()), name);
  }
  journal_->wait_committed(shard_, offset);
}

std::vector<VenuePosition> BrokerNode::positions() const {
  std::lock_guard lock(mutex_);
  return record_.positions();
}

std::vector<ExecutionReported> BrokerNode::executions(Time from) const {
  std::lock_guard lock(mutex_);
  return record_.executions(from);
}

void BrokerNode::connected(bool is_connected, const std::string& why) {
  {
    std::lock_guard lock(mutex_);
    disconnect_cause_ = is_connected ? "" : why;
    if (std::exchange(connected_, is_connected) == is_connected) return;
    connection_changed_at_ = now();
    record_note(is_connected ? desk_note::connected : desk_note::lost, is_connected ? Severity::info : Severity::warning,
                std::string(options_.venue.text()), why);
  }
  if (is_connected) request_reconciliation();
}

void BrokerNode::request_reconciliation() {
  std::lock_guard lock(listener_mutex_);
  if (listener_.compare) listener_.compare();
}

void BrokerNode::report_catch_up(const CatchUpStep& step) {
  std::lock_guard lock(mutex_);
  catch_up_ = step;
}

std::optional<Quantity> BrokerNode::expected_position(ProductId product) const {
  std::lock_guard lock(mutex_);
  return record_.expected_position(product);
}

OrderFlags BrokerNode::flags(const OrderCommanded& order) const {
  std::lock_guard lock(mutex_);
  return record_.flags(order);
}

std::optional<DeskOrder> BrokerNode::find_by_venue_order(ProductId product, const VenueOrderId& venue_order) const {
  std::lock_guard lock(mutex_);
  const DeskOrder* order = record_.find(product, venue_order);
  return order ? std::optional(*order) : std::nullopt;
}

RecordCoverage BrokerNode::coverage() const {
  std::lock_guard lock(mutex_);
  return record_.coverage();
}

void BrokerNode::note(std::string_view rule, Severity severity, std::string subject, std::string text) {
  std::lock_guard lock(mutex_);
  if (rule == Code::KEY_EXPIRES) return void(key_expires_ = text);  // only the status needs it
  if (rule == Code::MARGIN_LOW) low_margin_ = text;
  if (rule == Code::MARGIN_RESTORED) low_margin_.clear();
  record_note(RuleId(rule), severity, std::move(subject), std::move(text));
}

}  // namespace tally
