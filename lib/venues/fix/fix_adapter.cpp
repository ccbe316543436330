// Broker adapter for FIX 4.4. After each logon, it waits for resent messages. It then runs an inquiry, which queries the status
// of every open order and compares it with our own record in the BrokerDesk. The desk also passes reports to the account.
#include "venues/fix/fix_adapter.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>

#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"
#include "venues/doubtful_fills.hpp"

namespace tally {
namespace {

constexpr const char* not_connected = "NOT_CONNECTED: the FIX session is not logged on, so nothing was sent";
constexpr auto fix_worker_interval = std::chrono::milliseconds(20);
constexpr std::int64_t unanswered_order_wait_ns = 30 * ns_per_s;
constexpr std::int64_t unlisted_order_pause_ns = 15 * ns_per_s;
constexpr std::int64_t closed_orders_listed_ns = 3'600 * ns_per_s;  // a broker may drop them at the end of its session

std::optional<std::string> refusal_unless(bool was_sent) {
  return was_sent ? std::nullopt : std::optional<std::string>(not_connected);
}

}  // namespace

struct FixAdapter::Discrepancies {
  std::vector<DeskOrder> missing_fills;  // the broker's CumQty exceeds the fills that we received
  std::vector<DeskOrder> forgotten;      // accepted earlier, but now unknown to the broker
  std::vector<DeskOrder> possibly_sent;  // not reported by the broker, but may still have been sent
  std::vector<DeskOrder> absent;         // still unknown to the broker after the grace period
  bool has_unanswered_query = false;
};

FixAdapter::FixAdapter(FixSettings settings, std::vector<FixSymbol> symbols, std::filesystem::path directory)
    : settings_(std::move(settings)),
      symbols_(std::move(symbols)),
      encoder_(settings_, symbols_),
      directory_(std::move(directory)) {}

FixAdapter::~FixAdapter() { stop(); }

std::filesystem::path FixAdapter::directory_of(bool drop_copy) const { return directory_ / (drop_copy ? "drop-copy" : "orders"); }

const FixLineSettings& FixAdapter::line_settings(bool drop_copy) const {
  if (drop_copy && !settings_.drop_copy)
    throw NameError("no FIX drop copy session is configured. Add one to the broker's configuration");
  return drop_copy ? *settings_.drop_copy : settings_.orders;
}

void FixAdapter::start(BrokerDesk& desk) {
  desk_ = &desk;
  handler_ = std::make_unique<FixReportHandler>(settings_, encoder_, desk);
  order_line_ =
      std::make_unique<FixLine>(settings_.orders, directory_of(false), [this](const FixMessage& one) { on_message(one, false); });
  if (settings_.drop_copy)
    drop_copy_ = std::make_unique<FixLine>(*settings_.drop_copy, directory_of(true),
                                           [this](const FixMessage& one) { on_message(one, true); });
  market_.emplace(settings_, symbols_);
  if (settings_.market_data)
    market_data_line_ = std::make_unique<FixLine>(*settings_.market_data, directory_ / "prices",
                                                  [this](const FixMessage& one) { on_market_data(one); });
  prices_logon_ = 0;
  stopping_ = false;
  worker_ = std::thread([this] { run_worker(); });
  order_line_->session().start();
  if (drop_copy_) drop_copy_->session().start();
  if (market_data_line_) market_data_line_->session().start();
}

void FixAdapter::stop() {
  if (!worker_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  worker_.join();
  phase_ = Phase::down;
  market_data_line_.reset();
  drop_copy_.reset();
  order_line_.reset();
  desk_->connected(false, "stopped");
}

// ---- outgoing requests ----
bool FixAdapter::is_short_sale(const OrderCommanded& order) const {
  const ProductId product = order.batch.product;
  if (!desk_ || order.side != Side::sell || !encoder_.marks_short_sales(product)) return false;
  const auto is_contract = [&](const ProductDefined& one) { return one.product == product && multiplier_of(one) != 1; };
  return std::ranges::none_of(desk_->products(), is_contract) && desk_->flags(order).short_sale;
}

std::string FixAdapter::preview(const OrderCommanded& order) const {
  return readable(is_short_sale(order) ? encoder_.sell_short(order, order.commanded_at)
                                       : encoder_.place(order, order.commanded_at));
}

std::optional<std::string> FixAdapter::place(const OrderCommanded& order) {
  if (!encoder_.trades(order.batch.product)) return "this product is not in the broker settings";
  const std::optional<DeskOrder> recorded = desk_->find(std::string(order.order.text()));
  if (recorded && (!recorded->venue_order.empty() || recorded->filled > Quantity{}))
    return std::nullopt;  // the broker already has it
  const bool can_send = ready();
  if (const std::optional<bool> before = record_send_attempt(order.order, can_send)) return refusal_unless(*before);
  if (!can_send) return not_connected;
  const bool short_sale = is_short_sale(order);
  if (short_sale) desk_->name(order.order, short_sale_name(order.order));
  if (order_line_->session().send(short_sale ? encoder_.sell_short(order, desk_->now()) : encoder_.place(order, desk_->now())))
    return std::nullopt;
  const std::lock_guard lock(mutex_);
  placed_[order.order] = false;
  return not_connected;
}

// Records whether the order may have been sent. Returns the earlier value for a known order, or nullopt for a new one.
std::optional<bool> FixAdapter::record_send_attempt(const ClientOrderId& order, bool was_sent) {
  const std::lock_guard lock(mutex_);
  const auto [before, fresh] = placed_.emplace(order, was_sent);
  if (!fresh) return before->second;
  placed_in_order_.push_back(order);
  if (placed_in_order_.size() > remembered_orders_max) {
    placed_.erase(placed_in_order_.front());
    placed_in_order_.pop_front();
  }
  return std::nullopt;
}

// It is safe to drop a cancel while disconnected. The account repeats it once it learns that the order is still open.
void FixAdapter::cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) {
  if (!ready()) return;
  const DeskOrder recorded = desk_->find(std::string(cancel.order.text())).value_or(order);
  const std::string cl_ord_id = next_cancel_name(recorded);
  desk_->name(cancel.order, cl_ord_id);
  order_line_->session().send(encoder_.cancel(recorded, cl_ord_id, handler_->current_name(recorded), desk_->now()));
}

void FixAdapter::change(const OrderChangeCommanded& change, const DeskOrder& order) {
  if (handler_->repeat_answer(change.order, change.number)) return;
  const DeskOrder recorded = desk_->find(std::string(change.order.text())).value_or(order);
  const std::string cl_ord_id = change_name(change.order, change.number);
  // Already sent. The ClOrdID in the order's status will show whether it succeeded.
  if (std::ranges::find(recorded.names, cl_ord_id) != recorded.names.end()) {
    handler_->expect_change(change.order, change.number, 0);
    return handler_->request_inquiry();
  }
  const bool can_send = ready();
  if (can_send) desk_->name(change.order, cl_ord_id);
  handler_->expect_change(change.order, change.number, order_line_->logons());
  if (!can_send ||
      !order_line_->session().send(encoder_.change(recorded, change, handler_->current_name(recorded), desk_->now())))
    handler_->changed(change.order, change.number, false, not_connected, desk_->now());
}

// Rebuilds the ClOrdIDs of restored orders from their amendment counts, so that the next status inquiry tries each ID.
void FixAdapter::restore(const JournalExtracted&) {
  for (const DeskOrder& order : desk_->open_orders()) {
    if (!order.restored || !order.names.empty()) continue;
    const ClientOrderId& id = order.command.order;
    if (is_short_sale(order.command)) desk_->name(id, short_sale_name(id));
    for (std::uint32_t number = 1; number <= order.changes; ++number) desk_->name(id, change_name(id, number));
  }
}

void FixAdapter::ask(const VenueStateRequested& query) {
  const std::lock_guard lock(mutex_);
  state_requests_.push_back(query);
  wake_.notify_all();
}

// ---- incoming messages, on the sessions' threads ----
void FixAdapter::on_message(const FixMessage& message, bool from_drop_copy) {
  if (message.type == "0") {
    const std::lock_guard lock(mutex_);
    if (!from_drop_copy && !fence_.empty() && message.text(112) == fence_) fence_passed_ = true;
    return wake_.notify_all();
  }
  if ((message.type == "AO" || message.type == "AP") && !from_drop_copy) {
    const std::lock_guard lock(mutex_);
    if (message.find(710)) position_support_ = PositionSupport::responds;
    if (position_request_) position_request_->on_message(message, encoder_, desk_->now());
    return wake_.notify_all();
  }
  std::vector<FixReport> reports;
  try {
    if (message.type == "8") reports.push_back(read_fix_report(message, settings_));
    if (message.type == "AE") reports = read_captured_trade(message, settings_);
  } catch (const std::runtime_error& error) {  // not rethrown, because a resend would fail in the same way
    desk_->note(Code::REPORT_UNREADABLE, Severity::critical, message.text(11),
                std::string(error.what()) + ": " + readable(message));
    return handler_->request_inquiry();
  }
  for (const FixReport& report : reports) on_report(report, from_drop_copy);
  if (message.type == "9" && !from_drop_copy) handler_->cancel_refused(message);
  if ((message.type == "3" || message.type == "j") && !from_drop_copy) on_reject(message);
}

void FixAdapter::on_report(const FixReport& report, bool from_drop_copy) {
  const bool is_status = report.type == 'I' || !report.request.empty();
  if (!is_status) return handler_->report(report, from_drop_copy);
  const std::optional<DeskOrder> order = handler_->find(report);
  if (!order && report.status != '8' && !report.venue_order.empty()) handler_->on_external_order(report);
  if (order && report.status != '8') handler_->set_current_cl_ord_id(order->command.order, report.id);
  const std::lock_guard lock(mutex_);
  if (inquiry_) inquiry_->on_report(order ? order->command.order : ClientOrderId{}, report, desk_->now());
  wake_.notify_all();
}

// Handles a Reject or BusinessMessageReject of one of our messages. A Reject may identify it only by its sequence number.
void FixAdapter::on_reject(const FixMessage& message) {
  const std::string type = message.text(372);
  FixMessage request = order_line_->session().sent(std::atoi(message.text(45).c_str()));
  if (request.type.empty() || (!type.empty() && type != request.type)) request = {type, {{11, message.text(379)}}};
  std::string reason = "the broker rejected a message (35=" + request.type + ")";
  if (message.find(371)) reason += " because of tag " + message.text(371);
  if (message.find(58)) reason += ": " + message.text(58);
  if (request.type == "H" || request.type == "AF" || request.type == "AD" || request.type == "AN") {
    const std::lock_guard lock(mutex_);
    const bool unsupported = message.text(380) == "3" || message.text(373) == "11";  // applies to all requests of this type
    if (inquiry_) inquiry_->on_reject(request.type, unsupported ? std::string() : request.text(11));
    if (position_request_ && request.type == "AN") position_request_->refuse(reason);
    return wake_.notify_all();
  }
  desk_->note(Code::MESSAGE_REFUSED, Severity::critical, request.text(11), reason);
  const bool about_order = request.type == "D" || request.type == "F" || request.type == "G";
  if (!about_order || !handler_->request_refused(request, reason)) handler_->request_inquiry();
}

// ---- the worker ----
void FixAdapter::run_worker() {
  desk_->connected(false, "connecting");
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    lock.unlock();
    try {
      step();
    } catch (const std::exception& error) {  // the desk failed, e.g. on a full disk. A new inquiry recovers the lost reports
      handler_->request_inquiry();
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
    lock.lock();
    if (!stopping_) wake_.wait_for(lock, fix_worker_interval);
  }
}

void FixAdapter::step() {
  for (const FixMessage& message : order_line_->session().take_refused()) on_message(message, false);
  report_session_errors(*order_line_, "orders");
  if (drop_copy_) {
    for (const FixMessage& message : drop_copy_->session().take_refused()) on_message(message, true);
    report_session_errors(*drop_copy_, "drop copy");
  }
  if (market_data_line_) poll_market_data();
  const std::uint64_t logons = order_line_->logons();
  const bool is_up = order_line_->session().logged_on() && logons > 0;
  if (phase_ != Phase::down && (!is_up || logons != logon_)) on_disconnected(order_line_->why());
  if (!is_up) {
    std::vector<VenueStateRequested> queries;
    {
      const std::lock_guard lock(mutex_);
      queries.swap(state_requests_);
    }
    for (const VenueStateRequested& query : queries) report_state(query, false);
    return;
  }
  if (phase_ == Phase::down) return recover();
  if (phase_ == Phase::recovering) {
    const std::unique_lock lock(mutex_);
    if (!fence_passed_) return;
  }
  if (order_line_->take_withheld()) handler_->request_inquiry();
  drive_inquiry();
}

void FixAdapter::on_disconnected(const std::string& why) {
  phase_ = Phase::down;
  {
    const std::lock_guard lock(mutex_);
    inquiry_.reset();
    position_request_.reset();
    fence_.clear();
    state_requests_.insert(state_requests_.end(), active_requests_.begin(), active_requests_.end());
  }
  active_requests_.clear();
  desk_->connected(false, why);
}

// Sends a TestRequest as a fence: its Heartbeat arrives after all resent messages.
void FixAdapter::recover() {
  logon_ = order_line_->logons();
  FixMessage fence{"1", {{112, "TALLY" + std::to_string(logon_)}}};
  {
    const std::lock_guard lock(mutex_);
    fence_ = fence.fields.front().value;
    fence_passed_ = false;
  }
  phase_ = Phase::recovering;
  order_line_->session().send(fence);
}

void FixAdapter::begin_inquiry() {
  if (phase_ == Phase::recovering) phase_ = Phase::querying;
  handler_->consume_inquiry_request();
  const std::string request = "S" + std::to_string(desk_->now().ns / ns_per_ms) + "N" + std::to_string(++inquiries_);
  FixInquiry inquiry(request, desk_->open_orders(), settings_.answer_ms * ns_per_ms, desk_->now());
  const bool checks_absence =
      std::ranges::any_of(inquiry.orders(), [](const auto& one) { return one.order.venue_order.empty(); });
  inquired_at_ = desk_->now();
  inquiry_due_.reset();
  unlisted_.clear();
  await_fills_until_ = {};
  trades_requested_ = false;
  {
    const std::lock_guard lock(mutex_);
    active_requests_.swap(state_requests_);
    inquiry_ = std::move(inquiry);
    if ((active_requests_.empty() && !checks_absence) || !settings_.position_reports) return;
    position_request_.emplace("P" + request, settings_.answer_ms * ns_per_ms, desk_->now());
  }
  order_line_->session().send(encoder_.positions("P" + request, desk_->now()));
}

void FixAdapter::drive_inquiry() {
  std::vector<FixMessage> queries;
  std::optional<FixInquiry> finished;
  const Time now = desk_->now();
  {
    std::unique_lock lock(mutex_);
    if (!inquiry_) {
      const bool is_due = phase_ == Phase::recovering || !state_requests_.empty() || (inquiry_due_ && *inquiry_due_ <= now);
      lock.unlock();
      if (is_due || handler_->consume_inquiry_request()) begin_inquiry();
      return;
    }
    queries = inquiry_->next(encoder_, now);
    if (inquiry_->is_complete() && !awaits_positions(now)) finished = inquiry_;
  }
  for (const FixMessage& query : queries) order_line_->session().send(query);
  if (!finished) return;
  const Discrepancies found = reconcile_orders(*finished);
  const bool can_recover_fills = drop_copy_ || settings_.trade_capture;
  if (!found.missing_fills.empty() && can_recover_fills) {
    if (await_fills_until_ == Time{}) await_fills_until_ = desk_->now() + settings_.answer_ms * ns_per_ms;
    if (settings_.trade_capture && !trades_requested_)
      for (const DeskOrder& order : found.missing_fills)
        order_line_->session().send(
            encoder_.trades_of(order, "T" + std::string(order.command.order.text()) + "N" + std::to_string(inquiries_)));
    trades_requested_ = true;
    if (desk_->now() < await_fills_until_) return;
  }
  finish_inquiry(found);
}

FixAdapter::Discrepancies FixAdapter::reconcile_orders(const FixInquiry& inquiry) {
  Discrepancies found;
  for (const FixInquiry::OrderQuery& queried : inquiry.orders()) reconcile_order(queried, found);
  return found;
}

// Compares the broker's status of one order with the desk's record. Idempotent: it only reports the closing of an order that is
// still open, or the acceptance of one that is not yet acknowledged.
void FixAdapter::reconcile_order(const FixInquiry::OrderQuery& queried, Discrepancies& found) {
  const std::optional<DeskOrder> order = desk_->find(std::string(queried.order.command.order.text()));
  if (!order || order->closed) return;
  const ClientOrderId& id = order->command.order;
  const FixReport& report = queried.report;
  if (queried.word == FixInquiry::Outcome::unanswered) {
    if (desk_->now() - order->command.commanded_at > unanswered_order_wait_ns && order->venue_order.empty())
      return found.possibly_sent.push_back(*order);
    found.has_unanswered_query = true;
    return;
  }
  if (queried.word == FixInquiry::Outcome::unknown) {
    if (!order->venue_order.empty() || order->filled > Quantity{}) return found.forgotten.push_back(*order);
    // FIX orders have no send deadline, so another machine may still send this one. And if the desk's record was lost, the broker
    // does not resend the reports that it held.
    const Time commanded_at = order->command.commanded_at;
    const bool may_be_forgotten = commanded_at < desk_->coverage().began && desk_->now() - commanded_at > closed_orders_listed_ns;
    if (order->sent_elsewhere || (order->restored && may_be_forgotten)) return found.possibly_sent.push_back(*order);
    const Time deadline = std::max(commanded_at, order->deadline());
    const Time grace_end = deadline + std::max(settings_.grace_ms * ns_per_ms, order_in_flight_ns);
    if (inquired_at_ < grace_end) return keep_in_doubt(*order, std::min(grace_end, inquired_at_ + unlisted_order_pause_ns));
    return found.absent.push_back(*order);
  }
  if (const std::uint32_t number = handler_->open_change(id, logon_); number != 0 && report.status != 'E')
    handler_->changed(id, number, report.id == change_name(id, number), "determined by an order status request", report.at);
  if (report.cumulative.value_or(Quantity{}) > order->filled) return found.missing_fills.push_back(*order);
  if (report.ended() && !(report.status == '3' && order->command.time_in_force != TimeInForce::day))
    return handler_->ended(report, *order);
  if (order->venue_order.empty() && report.status != 'A')
    desk_->say({Message(to_execution_report(report, ExecutionType::accepted, *order))});
}

void FixAdapter::keep_in_doubt(const DeskOrder& order, Time recheck_at) {
  unlisted_.insert(order.command.order);
  inquiry_due_ = std::min(inquiry_due_.value_or(recheck_at), recheck_at);
}

void FixAdapter::reject_absent_orders(Discrepancies& found, const std::optional<std::vector<VenuePosition>>& positions) {
  for (const DeskOrder& order : found.absent) {
    const OrderCommanded& command = order.command;
    if (positions &&
        possible_fill(*desk_, command, order.leaves(), listed_position(*positions, command.batch.product)) != Quantity{}) {
      found.possibly_sent.push_back(order);
      continue;
    }
    const std::optional<DeskOrder> current = desk_->find(std::string(command.order.text()));
    if (!current || !current->venue_order.empty() || current->filled > Quantity{}) continue;  // a report has just arrived
    FixReport rejection;
    rejection.at = desk_->now();
    rejection.text = order_obstacle::text(order_obstacle::not_at_venue,
                                          "the broker has no record of the order: it never arrived or was rejected");
    desk_->say({Message(to_execution_report(rejection, ExecutionType::rejected, order))});
  }
}

void FixAdapter::finish_inquiry(Discrepancies found) {
  std::optional<std::vector<VenuePosition>> positions;
  const bool positions_resolved = (active_requests_.empty() && found.absent.empty()) || collect_positions(positions);
  for (const DeskOrder& order : found.absent) keep_in_doubt(order, desk_->now() + unlisted_order_pause_ns);
  if (positions_resolved) reject_absent_orders(found, positions);
  const auto alert = [&](const std::vector<DeskOrder>& orders, Code rule, const std::string& text) {
    for (const DeskOrder& order : orders)
      if (alerted_orders_.insert(order.command.order).second)
        desk_->note(rule, Severity::critical, std::string(order.command.order.text()), text);
  };
  alert(found.missing_fills, Code::EXECUTIONS_MISSING,
        "the broker's filled quantity for this order exceeds the fills it reported, and it does not resend them. Get the missing "
        "fills from the broker and enter them manually");
  alert(found.forgotten, Code::ORDER_FORGOTTEN,
        "the broker accepted this order but no longer has a record of it. Ask the broker for its final status and any fills");
  alert(found.possibly_sent, Code::ORDER_UNKNOWN,
        "the broker does not report this order, but it may have been sent. Make sure that no earlier broker process is running. "
        "Check the order at the broker, then run `tally broker resolve`");
  if (found.missing_fills.empty() && found.forgotten.empty() && found.possibly_sent.empty()) alerted_orders_.clear();
  {
    const std::lock_guard lock(mutex_);
    position_request_.reset();
    inquiry_.reset();
  }
  if (phase_ == Phase::querying) {
    phase_ = Phase::ready;
    desk_->connected(true, "");
  }
  const bool complete = found.missing_fills.empty() && !found.has_unanswered_query && positions_resolved;
  for (const VenueStateRequested& query : std::exchange(active_requests_, {})) report_state(query, complete, positions);
}

// If the broker has never responded to a position request, we keep sending it but no longer delay reconciliation for it.
bool FixAdapter::awaits_positions(Time now) const {
  return position_request_ && position_support_ != PositionSupport::ignores &&
         position_request_->state(now) == FixPositionRequest::State::waiting;
}

bool FixAdapter::collect_positions(std::optional<std::vector<VenuePosition>>& positions) {
  using State = FixPositionRequest::State;
  const Time now = desk_->now();
  std::string reason = "positionReports is false";
  {
    const std::lock_guard lock(mutex_);
    if (const std::optional<FixPositionRequest> request = std::exchange(position_request_, std::nullopt)) {
      const State state = request->state(now);
      if (state == State::reported) {
        positions = request->positions();
        unverified_reason_.clear();
        return true;
      }
      if (state != State::refused && position_support_ == PositionSupport::responds) return false;
      if (state != State::refused) position_support_ = PositionSupport::ignores;
      reason = state == State::refused ? request->refusal() : "no response to RequestForPositions (AN)";
    }
  }
  if (std::exchange(unverified_reason_, reason) != reason)
    desk_->note(Code::POSITIONS_UNVERIFIED, Severity::warning, "orders",
                "reconciliation cannot verify positions: " + reason + ". Use `tally reconcile --statement FILE`");
  return true;
}

void FixAdapter::report_state(const VenueStateRequested& query, bool complete,
                              const std::optional<std::vector<VenuePosition>>& positions) {
  VenueStateReported state;
  state.request = query.request;
  state.complete = complete;
  state.at = desk_->now();
  state.account = desk_->account();
  if (complete) {
    state.executions = desk_->executions(query.executions_from);
    state.unverified = !positions;
    state.positions = positions ? *positions : query.booked.value_or(adjusted_positions(desk_->positions(), query));
    FixReport open;
    open.at = state.at;
    for (const DeskOrder& order : desk_->open_orders()) {
      if (order.venue_order.empty() &&
          (alerted_orders_.contains(order.command.order) || unlisted_.contains(order.command.order))) {
        leave_in_doubt(state, order.command);
        if (positions) omit_possible_fill(state, *desk_, order);
        continue;
      }
      open.cumulative = order.filled;
      open.leaves = order.leaves();
      state.open_orders.push_back(to_execution_report(open, ExecutionType::status, order));
    }
  }
  desk_->say({Message(std::move(state))});
}

// ---- prices ----
void FixAdapter::on_market_data(const FixMessage& message) {
  if (message.type == "Y" || message.type == "j" || message.type == "3")
    return desk_->note(Code::MARKET_DATA_REFUSED, Severity::warning, message.text(262), message.text(58));
  if (message.type != "W" && message.type != "X") return;
  const std::lock_guard lock(mutex_);
  try {
    market_->take(message, desk_->now());
  } catch (const std::runtime_error&) {  // skip an unreadable price, because the next update follows soon
  }
}

void FixAdapter::poll_market_data() {
  report_session_errors(*market_data_line_, "prices");
  std::vector<FixMessage> subscriptions;
  std::vector<BarObserved> bars;
  {
    const std::lock_guard lock(mutex_);
    bars = market_->closed(desk_->now());
    if (market_data_line_->logons() != prices_logon_ && market_data_line_->session().logged_on())
      subscriptions = market_->subscribe(prices_logon_ = market_data_line_->logons());
  }
  for (const FixMessage& message : subscriptions) market_data_line_->session().send(message);
  if (!bars.empty()) desk_->show(std::move(bars));
}

void FixAdapter::report_session_errors(FixLine& line, const std::string& session) {
  const std::string error = line.take_complaint();
  if (error.empty()) return;
  const bool is_sequence_error = error.find("too low") != std::string::npos || error.find("SeqNum") != std::string::npos;
  if (is_sequence_error)
    desk_->note(Code::SEQUENCE_NUMBERS, Severity::critical, session,
                error + ". Agree on the next sequence numbers with the broker and set them. Nothing is sent until then");
  else
    desk_->note(Code::SESSION_ENDED, Severity::warning, session, error);
}

// ---- sequence numbers ----
FixNumbers FixAdapter::numbers(bool drop_copy) {
  FixLine* running = drop_copy ? drop_copy_.get() : order_line_.get();
  if (running) return running->session().numbers();
  return FixLine(line_settings(drop_copy), directory_of(drop_copy), [](const FixMessage&) {}).session().numbers();
}

std::optional<std::string> FixAdapter::repair(const SequenceRepair& repair, BrokerDesk& desk) {
  if (repair.by.empty() || repair.why.empty()) return "setting sequence numbers requires a user name and a reason";
  if (repair.in.value_or(1) < 1 || repair.out.value_or(1) < 1) return "sequence numbers must be at least 1";
  if (repair.drop_copy && !settings_.drop_copy)
    return "no FIX drop copy session is configured. Add one to the broker's configuration";
  std::unique_ptr<FixLine> temporary_line;
  FixLine* line = repair.drop_copy ? drop_copy_.get() : order_line_.get();
  if (!line) {
    temporary_line =
        std::make_unique<FixLine>(line_settings(repair.drop_copy), directory_of(repair.drop_copy), [](const FixMessage&) {});
    line = temporary_line.get();
  }
  if (line->session().logged_on()) return "the session is logged on, so its sequence numbers need no repair";
  const FixNumbers before = line->session().numbers();
  const FixNumbers after{repair.in.value_or(before.in), repair.out.value_or(before.out)};
  const auto text = [](FixNumbers numbers) {
    return std::to_string(numbers.in) + " in, " + std::to_string(numbers.out) + " out";
  };
  desk.note(Code::SEQUENCE_REPAIRED, Severity::warning, repair.drop_copy ? "drop copy" : "orders",
            repair.by + " set the next sequence numbers to " + text(after) + " (previously " + text(before) + "): " + repair.why);
  line->session().set_numbers(after);
  return std::nullopt;
}

}  // namespace tally
