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
constexpr auto look_again = std::chrono::milliseconds(20);
constexpr std::int64_t silent_order_wait_ns = 30 * ns_per_s;
constexpr std::int64_t unlisted_order_pause_ns = 15 * ns_per_s;
constexpr std::int64_t closed_orders_listed_ns = 3'600 * ns_per_s;  // a broker may drop them at the end of its session

std::optional<std::string> refusal_unless(bool left) { return left ? std::nullopt : std::optional<std::string>(not_connected); }

}  // namespace

struct FixAdapter::Found {
  std::vector<DeskOrder> missing;   // executions of them
  std::vector<DeskOrder> doubtful;  // nobody can say what became of them
  std::vector<DeskOrder> unproven;  // their absence cannot be established
  std::vector<DeskOrder> absent;    // the broker does not know them after their grace time
  bool silent = false;              // an order was not spoken of
};

FixAdapter::FixAdapter(FixSettings settings, std::vector<FixSymbol> symbols, std::filesystem::path directory)
    : settings_(std::move(settings)),
      symbols_(std::move(symbols)),
      words_(settings_, symbols_),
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
  hearing_ = std::make_unique<FixReportHandler>(settings_, words_, desk);
  orders_ = std::make_unique<FixLine>(settings_.orders, directory_of(false), [this](const FixMessage& one) { hear(one, false); });
  if (settings_.drop_copy)
    copy_ =
        std::make_unique<FixLine>(*settings_.drop_copy, directory_of(true), [this](const FixMessage& one) { hear(one, true); });
  market_.emplace(settings_, symbols_);
  if (settings_.market_data)
    prices_ = std::make_unique<FixLine>(*settings_.market_data, directory_ / "prices",
                                        [this](const FixMessage& one) { hear_prices(one); });
  prices_logon_ = 0;
  stopping_ = false;
  worker_ = std::thread([this] { work(); });
  orders_->session().start();
  if (copy_) copy_->session().start();
  if (prices_) prices_->session().start();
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
  prices_.reset();
  copy_.reset();
  orders_.reset();
  desk_->connected(false, "stopped");
}

// ---- what is sent ----
bool FixAdapter::is_short_sale(const OrderCommanded& order) const {
  const ProductId product = order.batch.product;
  if (!desk_ || order.side != Side::sell || !words_.marks_short_sales(product)) return false;
  const auto is_contract = [&](const ProductDefined& one) { return one.product == product && multiplier_of(one) != 1; };
  return std::ranges::none_of(desk_->products(), is_contract) && desk_->flags(order).short_sale;
}

std::string FixAdapter::preview(const OrderCommanded& order) const {
  return readable(is_short_sale(order) ? words_.sell_short(order, order.commanded_at) : words_.place(order, order.commanded_at));
}

std::optional<std::string> FixAdapter::place(const OrderCommanded& order) {
  if (!words_.trades(order.batch.product)) return "this product is not in the broker settings";
  const std::optional<DeskOrder> known = desk_->find(std::string(order.order.text()));
  if (known && (!known->venue_order.empty() || known->filled > Quantity{})) return std::nullopt;  // it has it
  const bool sends = ready();
  if (const std::optional<bool> before = remember(order.order, sends)) return refusal_unless(*before);
  if (!sends) return not_connected;
  const bool short_sale = is_short_sale(order);
  if (short_sale) desk_->name(order.order, short_sale_name(order.order));
  if (orders_->session().send(short_sale ? words_.sell_short(order, desk_->now()) : words_.place(order, desk_->now())))
    return std::nullopt;
  const std::lock_guard lock(mutex_);
  placed_[order.order] = false;
  return not_connected;
}

// What was remembered before; nothing: it is new.
std::optional<bool> FixAdapter::remember(const ClientOrderId& order, bool left) {
  const std::lock_guard lock(mutex_);
  const auto [before, fresh] = placed_.emplace(order, left);
  if (!fresh) return before->second;
  placed_in_order_.push_back(order);
  if (placed_in_order_.size() > remembered_orders_max) {
    placed_.erase(placed_in_order_.front());
    placed_in_order_.pop_front();
  }
  return std::nullopt;
}

// A cancel that does not leave is wanted all the same: the account's node says it again once it knows that the order is there.
void FixAdapter::cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) {
  if (!ready()) return;
  const DeskOrder now = desk_->find(std::string(cancel.order.text())).value_or(order);
  const std::string name = next_cancel_name(now);
  desk_->name(cancel.order, name);
  orders_->session().send(words_.cancel(now, name, hearing_->current_name(now), desk_->now()));
}

void FixAdapter::change(const OrderChangeCommanded& change, const DeskOrder& order) {
  if (hearing_->repeat_answer(change.order, change.number)) return;
  const DeskOrder now = desk_->find(std::string(change.order.text())).value_or(order);
  const std::string name = change_name(change.order, change.number);
  if (std::ranges::find(now.names, name) != now.names.end()) {  // sent already: the order's name at the broker tells
    hearing_->expect_change(change.order, change.number, 0);
    return hearing_->doubt();
  }
  const bool sends = ready();
  if (sends) desk_->name(change.order, name);
  hearing_->expect_change(change.order, change.number, orders_->logons());
  if (!sends || !orders_->session().send(words_.change(now, change, hearing_->current_name(now), desk_->now())))
    hearing_->changed(change.order, change.number, false, not_connected, desk_->now());
}

// The names of an order's amendments follow from their numbers. The next inquiry looks it up under each.
void FixAdapter::restore(const JournalExtracted&) {
  for (const DeskOrder& order : desk_->open_orders()) {
    if (!order.restored || !order.names.empty()) continue;
    const ClientOrderId& id = order.command.order;
    if (is_short_sale(order.command)) desk_->name(id, short_sale_name(id));
    for (std::uint32_t number = 1; number <= order.changes; ++number) desk_->name(id, change_name(id, number));
  }
}

void FixAdapter::ask(const VenueStateRequested& question) {
  const std::lock_guard lock(mutex_);
  questions_.push_back(question);
  wake_.notify_all();
}

// ---- what is heard, on the sessions' threads ----
void FixAdapter::hear(const FixMessage& message, bool copied) {
  if (message.type == "0") {
    const std::lock_guard lock(mutex_);
    if (!copied && !fence_.empty() && message.text(112) == fence_) fence_passed_ = true;
    return wake_.notify_all();
  }
  if ((message.type == "AO" || message.type == "AP") && !copied) {
    const std::lock_guard lock(mutex_);
    if (message.find(710)) position_support_ = PositionSupport::responds;
    if (position_request_) position_request_->take(message, words_, desk_->now());
    return wake_.notify_all();
  }
  std::vector<FixReport> reports;
  try {
    if (message.type == "8") reports.push_back(read_fix_report(message, settings_));
    if (message.type == "AE") reports = read_captured_trade(message, settings_);
  } catch (const std::runtime_error& error) {  // it would be no clearer the next time
    desk_->note(Code::REPORT_UNREADABLE, Severity::critical, message.text(11),
                std::string(error.what()) + ": " + readable(message));
    return hearing_->doubt();
  }
  for (const FixReport& report : reports) hear_report(report, copied);
  if (message.type == "9" && !copied) hearing_->cancel_refused(message);
  if ((message.type == "3" || message.type == "j") && !copied) hear_refusal(message);
}

void FixAdapter::hear_report(const FixReport& report, bool copied) {
  const bool answers = report.type == 'I' || !report.request.empty();
  if (!answers) return hearing_->report(report, copied);
  const std::optional<DeskOrder> order = hearing_->find(report);
  if (!order && report.status != '8' && !report.venue_order.empty()) hearing_->stranger(report);
  if (order && report.status != '8') hearing_->now_goes_by(order->command.order, report.id);
  const std::lock_guard lock(mutex_);
  if (inquiry_) inquiry_->heard(order ? order->command.order : ClientOrderId{}, report, desk_->now());
  wake_.notify_all();
}

// A Reject or BusinessMessageReject: the broker did not process one of our messages. A Reject may name it by its number alone.
void FixAdapter::hear_refusal(const FixMessage& message) {
  const std::string type = message.text(372);
  FixMessage request = orders_->session().sent(std::atoi(message.text(45).c_str()));
  if (request.type.empty() || (!type.empty() && type != request.type)) request = {type, {{11, message.text(379)}}};
  std::string reason = "the broker rejected a message (35=" + request.type + ")";
  if (message.find(371)) reason += " because of tag " + message.text(371);
  if (message.find(58)) reason += ": " + message.text(58);
  if (request.type == "H" || request.type == "AF" || request.type == "AD" || request.type == "AN") {
    const std::lock_guard lock(mutex_);
    const bool unsupported = message.text(380) == "3" || message.text(373) == "11";  // then every such request is
    if (inquiry_) inquiry_->refused(request.type, unsupported ? std::string() : request.text(11));
    if (position_request_ && request.type == "AN") position_request_->refuse(reason);
    return wake_.notify_all();
  }
  desk_->note(Code::MESSAGE_REFUSED, Severity::critical, request.text(11), reason);
  const bool about_order = request.type == "D" || request.type == "F" || request.type == "G";
  if (!about_order || !hearing_->request_refused(request, reason)) hearing_->doubt();
}

// ---- the worker ----
void FixAdapter::work() {
  desk_->connected(false, "connecting");
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    lock.unlock();
    try {
      step();
    } catch (const std::exception& error) {  // of the desk: its disk is full, say. What was not said is asked again
      hearing_->doubt();
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
    lock.lock();
    if (!stopping_) wake_.wait_for(lock, look_again);
  }
}

void FixAdapter::step() {
  for (const FixMessage& message : orders_->session().take_refused()) hear(message, false);
  tell_complaints(*orders_, "orders");
  if (copy_) {
    for (const FixMessage& message : copy_->session().take_refused()) hear(message, true);
    tell_complaints(*copy_, "drop copy");
  }
  if (prices_) follow_prices();
  const std::uint64_t logons = orders_->logons();
  const bool there = orders_->session().logged_on() && logons > 0;
  if (phase_ != Phase::down && (!there || logons != logon_)) go_down(orders_->why());
  if (!there) {
    std::vector<VenueStateRequested> questions;
    {
      const std::lock_guard lock(mutex_);
      questions.swap(questions_);
    }
    for (const VenueStateRequested& question : questions) answer(question, false);
    return;
  }
  if (phase_ == Phase::down) return recover();
  if (phase_ == Phase::recovering) {
    const std::unique_lock lock(mutex_);
    if (!fence_passed_) return;
  }
  if (orders_->take_withheld()) hearing_->doubt();
  drive_inquiry();
}

void FixAdapter::go_down(const std::string& why) {
  phase_ = Phase::down;
  {
    const std::lock_guard lock(mutex_);
    inquiry_.reset();
    position_request_.reset();
    fence_.clear();
    questions_.insert(questions_.end(), asked_.begin(), asked_.end());
  }
  asked_.clear();
  desk_->connected(false, why);
}

void FixAdapter::recover() {
  logon_ = orders_->logons();
  FixMessage fence{"1", {{112, "TALLY" + std::to_string(logon_)}}};
  {
    const std::lock_guard lock(mutex_);
    fence_ = fence.fields.front().value;
    fence_passed_ = false;
  }
  phase_ = Phase::recovering;
  orders_->session().send(fence);
}

void FixAdapter::begin_inquiry() {
  if (phase_ == Phase::recovering) phase_ = Phase::asking;
  hearing_->take_doubt();
  const std::string request = "S" + std::to_string(desk_->now().ns / ns_per_ms) + "N" + std::to_string(++inquiries_);
  FixInquiry inquiry(request, desk_->open_orders(), settings_.answer_ms * ns_per_ms, desk_->now());
  const bool checks_absence =
      std::ranges::any_of(inquiry.orders(), [](const auto& one) { return one.order.venue_order.empty(); });
  inquired_at_ = desk_->now();
  inquiry_due_.reset();
  unlisted_.clear();
  heal_until_ = {};
  traded_asked_ = false;
  {
    const std::lock_guard lock(mutex_);
    asked_.swap(questions_);
    inquiry_ = std::move(inquiry);
    if ((asked_.empty() && !checks_absence) || !settings_.position_reports) return;
    position_request_.emplace("P" + request, settings_.answer_ms * ns_per_ms, desk_->now());
  }
  orders_->session().send(words_.positions("P" + request, desk_->now()));
}

void FixAdapter::drive_inquiry() {
  std::vector<FixMessage> questions;
  std::optional<FixInquiry> over;
  const Time now = desk_->now();
  {
    std::unique_lock lock(mutex_);
    if (!inquiry_) {
      const bool wanted = phase_ == Phase::recovering || !questions_.empty() || (inquiry_due_ && *inquiry_due_ <= now);
      lock.unlock();
      if (wanted || hearing_->take_doubt()) begin_inquiry();
      return;
    }
    questions = inquiry_->next(words_, now);
    if (inquiry_->over() && !awaits_positions(now)) over = inquiry_;
  }
  for (const FixMessage& question : questions) orders_->session().send(question);
  if (!over) return;
  const Found found = look_through(*over);
  const bool can_heal = copy_ || settings_.trade_capture;
  if (!found.missing.empty() && can_heal) {
    if (heal_until_ == Time{}) heal_until_ = desk_->now() + settings_.answer_ms * ns_per_ms;
    if (settings_.trade_capture && !traded_asked_)
      for (const DeskOrder& order : found.missing)
        orders_->session().send(
            words_.trades_of(order, "T" + std::string(order.command.order.text()) + "N" + std::to_string(inquiries_)));
    traded_asked_ = true;
    if (desk_->now() < heal_until_) return;
  }
  conclude(found);
}

FixAdapter::Found FixAdapter::look_through(const FixInquiry& inquiry) {
  Found found;
  for (const FixInquiry::Asked& asked : inquiry.orders()) judge(asked, found);
  return found;
}

// Repeatable: what it says ends the order, or is said of an order that was not known to be accepted.
void FixAdapter::judge(const FixInquiry::Asked& asked, Found& found) {
  const std::optional<DeskOrder> order = desk_->find(std::string(asked.order.command.order.text()));
  if (!order || order->closed) return;
  const ClientOrderId& id = order->command.order;
  const FixReport& report = asked.report;
  if (asked.word == FixInquiry::Word::silent) {
    if (desk_->now() - order->command.commanded_at > silent_order_wait_ns && order->venue_order.empty())
      return found.unproven.push_back(*order);
    found.silent = true;
    return;
  }
  if (asked.word == FixInquiry::Word::unknown) {
    if (!order->venue_order.empty() || order->filled > Quantity{}) return found.doubtful.push_back(*order);
    // FIX has no deadline, and the reports that went to a lost record are not sent again.
    const Time commanded_at = order->command.commanded_at;
    const bool may_be_forgotten = commanded_at < desk_->coverage().began && desk_->now() - commanded_at > closed_orders_listed_ns;
    if (order->sent_elsewhere || (order->restored && may_be_forgotten)) return found.unproven.push_back(*order);
    const Time deadline = std::max(commanded_at, order->deadline());
    const Time grace_end = deadline + std::max(settings_.grace_ms * ns_per_ms, order_in_flight_ns);
    if (inquired_at_ < grace_end) return keep_in_doubt(*order, std::min(grace_end, inquired_at_ + unlisted_order_pause_ns));
    return found.absent.push_back(*order);
  }
  if (const std::uint32_t number = hearing_->open_change(id, logon_); number != 0 && report.status != 'E')
    hearing_->changed(id, number, report.id == change_name(id, number), "determined by an order status request", report.at);
  if (report.cumulative.value_or(Quantity{}) > order->filled) return found.missing.push_back(*order);
  if (report.ended() && !(report.status == '3' && order->command.time_in_force != TimeInForce::day))
    return hearing_->ended(report, *order);
  if (order->venue_order.empty() && report.status != 'A')
    desk_->say({Message(say_report(report, ExecutionType::accepted, *order))});
}

void FixAdapter::keep_in_doubt(const DeskOrder& order, Time until) {
  unlisted_.insert(order.command.order);
  inquiry_due_ = std::min(inquiry_due_.value_or(until), until);
}

void FixAdapter::end_absent_orders(Found& found, const std::optional<std::vector<VenuePosition>>& positions) {
  for (const DeskOrder& order : found.absent) {
    const OrderCommanded& command = order.command;
    if (positions &&
        possible_fill(*desk_, command, order.leaves(), listed_position(*positions, command.batch.product)) != Quantity{}) {
      found.unproven.push_back(order);
      continue;
    }
    const std::optional<DeskOrder> current = desk_->find(std::string(command.order.text()));
    if (!current || !current->venue_order.empty() || current->filled > Quantity{}) continue;  // a report has just arrived
    FixReport never;
    never.at = desk_->now();
    never.text = order_obstacle::text(order_obstacle::not_at_venue,
                                      "the broker has no record of the order: it never arrived or was rejected");
    desk_->say({Message(say_report(never, ExecutionType::rejected, order))});
  }
}

void FixAdapter::conclude(Found found) {
  std::optional<std::vector<VenuePosition>> positions;
  const bool settled = (asked_.empty() && found.absent.empty()) || settle_positions(positions);
  for (const DeskOrder& order : found.absent) keep_in_doubt(order, desk_->now() + unlisted_order_pause_ns);
  if (settled) end_absent_orders(found, positions);
  const auto tell = [&](const std::vector<DeskOrder>& orders, Code rule, const std::string& text) {
    for (const DeskOrder& order : orders)
      if (told_missing_.insert(order.command.order).second)
        desk_->note(rule, Severity::critical, std::string(order.command.order.text()), text);
  };
  tell(found.missing, Code::EXECUTIONS_MISSING,
       "the broker's filled quantity for this order exceeds the fills it reported, and it does not resend them. Get the missing "
       "fills from the broker and enter them manually");
  tell(found.doubtful, Code::ORDER_FORGOTTEN,
       "the broker accepted this order but no longer has a record of it. Ask the broker for its final status and any fills");
  tell(found.unproven, Code::ORDER_UNKNOWN,
       "the broker does not report this order, but it may have been sent. Make sure that no earlier broker process is running. "
       "Check the order at the broker, then run `tally broker resolve`");
  if (found.missing.empty() && found.doubtful.empty() && found.unproven.empty()) told_missing_.clear();
  {
    const std::lock_guard lock(mutex_);
    position_request_.reset();
    inquiry_.reset();
  }
  if (phase_ == Phase::asking) {
    phase_ = Phase::ready;
    desk_->connected(true, "");
  }
  const bool complete = found.missing.empty() && !found.silent && settled;
  for (const VenueStateRequested& question : std::exchange(asked_, {})) answer(question, complete, positions);
}

// A broker that has only ever ignored the request still gets it, but does not delay every reconciliation.
bool FixAdapter::awaits_positions(Time now) const {
  return position_request_ && position_support_ != PositionSupport::ignores &&
         position_request_->state(now) == FixPositionRequest::State::waiting;
}

bool FixAdapter::settle_positions(std::optional<std::vector<VenuePosition>>& positions) {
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

void FixAdapter::answer(const VenueStateRequested& question, bool complete,
                        const std::optional<std::vector<VenuePosition>>& positions) {
  VenueStateReported state;
  state.request = question.request;
  state.complete = complete;
  state.at = desk_->now();
  state.account = desk_->account();
  if (complete) {
    state.executions = desk_->executions(question.executions_from);
    state.unverified = !positions;
    state.positions = positions ? *positions : question.booked.value_or(adjusted_positions(desk_->positions(), question));
    FixReport open;
    open.at = state.at;
    for (const DeskOrder& order : desk_->open_orders()) {
      if (order.venue_order.empty() && (told_missing_.contains(order.command.order) || unlisted_.contains(order.command.order))) {
        leave_in_doubt(state, order.command);
        if (positions) omit_possible_fill(state, *desk_, order);
        continue;
      }
      open.cumulative = order.filled;
      open.leaves = order.leaves();
      state.open_orders.push_back(say_report(open, ExecutionType::status, order));
    }
  }
  desk_->say({Message(std::move(state))});
}

// ---- prices ----
void FixAdapter::hear_prices(const FixMessage& message) {
  if (message.type == "Y" || message.type == "j" || message.type == "3")
    return desk_->note(Code::MARKET_DATA_REFUSED, Severity::warning, message.text(262), message.text(58));
  if (message.type != "W" && message.type != "X") return;
  const std::lock_guard lock(mutex_);
  try {
    market_->take(message, desk_->now());
  } catch (const std::runtime_error&) {  // a price less: the next one comes at once
  }
}

void FixAdapter::follow_prices() {
  tell_complaints(*prices_, "prices");
  std::vector<FixMessage> wanted;
  std::vector<BarObserved> bars;
  {
    const std::lock_guard lock(mutex_);
    bars = market_->closed(desk_->now());
    if (prices_->logons() != prices_logon_ && prices_->session().logged_on())
      wanted = market_->subscribe(prices_logon_ = prices_->logons());
  }
  for (const FixMessage& message : wanted) prices_->session().send(message);
  if (!bars.empty()) desk_->show(std::move(bars));
}

void FixAdapter::tell_complaints(FixLine& line, const std::string& session) {
  const std::string complaint = line.take_complaint();
  if (complaint.empty()) return;
  const bool numbers = complaint.find("too low") != std::string::npos || complaint.find("SeqNum") != std::string::npos;
  if (numbers)
    desk_->note(Code::SEQUENCE_NUMBERS, Severity::critical, session,
                complaint + ". Agree on the next sequence numbers with the broker and set them. Nothing is sent until then");
  else
    desk_->note(Code::SESSION_ENDED, Severity::warning, session, complaint);
}

// ---- numbers ----
FixNumbers FixAdapter::numbers(bool drop_copy) {
  FixLine* running = drop_copy ? copy_.get() : orders_.get();
  if (running) return running->session().numbers();
  return FixLine(line_settings(drop_copy), directory_of(drop_copy), [](const FixMessage&) {}).session().numbers();
}

std::optional<std::string> FixAdapter::repair(const SequenceRepair& repair, BrokerDesk& desk) {
  if (repair.by.empty() || repair.why.empty()) return "setting sequence numbers requires a user name and a reason";
  if (repair.in.value_or(1) < 1 || repair.out.value_or(1) < 1) return "sequence numbers must be at least 1";
  if (repair.drop_copy && !settings_.drop_copy)
    return "no FIX drop copy session is configured. Add one to the broker's configuration";
  std::unique_ptr<FixLine> own;
  FixLine* line = repair.drop_copy ? copy_.get() : orders_.get();
  if (!line) {
    own = std::make_unique<FixLine>(line_settings(repair.drop_copy), directory_of(repair.drop_copy), [](const FixMessage&) {});
    line = own.get();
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
