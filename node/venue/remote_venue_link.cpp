#include "node/venue/remote_venue_link.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <future>
#include <random>

#include "node/core/fresh_key.hpp"
#include "node/control/line_socket.hpp"
#include "node/venue/remote_bar_tape.hpp"
#include "node/venue/venue_protocol.hpp"

namespace tally {

namespace protocol = venue_protocol;

struct RemoteVenueLink::Connection {
  LineSocket socket;
  std::uint64_t next_number = 1;
  struct Written {
    Message message;
    Clock::time_point since;
    bool doubted = false;  // reported as ambiguous
  };
  std::map<std::uint64_t, Written> in_flight;  // written, not answered; under the link's mutex, as all below
  bool welcome = false;
  bool over = false;
  struct Split {
    Time effective_at{};
    Clock::time_point booked_at{};  // an order that was queued earlier is in old shares
  };
  std::map<ProductId, Split> splits{};  // the newest one that this session has reported
  std::map<ProductId, BarObserved> held{};  // the newest prices, while the account may lack a split; the reader's own
  std::optional<protocol::Ready> ready{};  // to be written
  std::optional<VenueStateRequested> question;  // the newest one that the venue took; these two belong to the reader
  std::uint64_t reported = 0;                   // the request of the newest state
  bool has_terms = false;                       // set before `welcome`
  bool extracted = false;                       // these three belong to the writer
  Clock::time_point extracted_at{};
  bool extract_is_whole = false;
  Clock::time_point since = Clock::now();
  End how = End::lost;
  std::string why = "the connection ended";
};

namespace {

constexpr std::chrono::milliseconds backoff_first{50};
constexpr std::chrono::milliseconds backoff_last{2'000};
constexpr std::chrono::milliseconds patience_first{1'000};
constexpr std::chrono::milliseconds patience_last{600'000};
constexpr std::chrono::milliseconds refused_pause_last{20'000};
constexpr std::chrono::milliseconds look_again{20};
constexpr std::chrono::milliseconds drain_max{250};

std::chrono::milliseconds jittered(std::chrono::milliseconds pause) {
  thread_local std::minstd_rand random{std::random_device{}()};
  return std::chrono::milliseconds(std::uniform_int_distribution<std::int64_t>(pause.count() / 2, pause.count() * 3 / 2)(random));
}

VenueTraits traits_in(const protocol::Welcome& welcome) {
  return {welcome.simulated, welcome.allows_short, welcome.allows_credit};
}

[[noreturn]] void throw_venue_failure(const protocol::Failed& failed) {
  if (failed.login_refused) throw protocol::LoginRefused(failed.error);
  throw protocol::BadLine("the venue reported an error: " + failed.error);
}

std::optional<PlacementDecided> first_placement_in(const Entry& entry, const Message& message) {
  const auto* order = std::get_if<OrderCommanded>(&message);
  if (!order) return std::nullopt;
  for (const Event& event : entry.events)
    if (const auto* decided = std::get_if<PlacementDecided>(&event.body); decided && decided->order == order->order) return *decided;
  return std::nullopt;
}

std::int64_t now_ns() { return std::chrono::steady_clock::now().time_since_epoch().count(); }

}  // namespace

RemoteVenueLink::RemoteVenueLink(Node& node, RemoteVenueOptions options)
    : node_(node),
      options_(std::move(options)),
      producer_("venue:" + std::string(options_.venue.text())),
      cap_(options_.cap) {}

void RemoteVenueLink::start() { thread_ = std::thread([this] { run(); }); }

void RemoteVenueLink::await_first_login() {
  std::unique_lock lock(mutex_);
  wake_.wait_for(lock, std::chrono::milliseconds(order_wait_ms), [this] { return login_tried_; });
}

void RemoteVenueLink::note_first_login() {
  std::lock_guard lock(mutex_);
  login_tried_ = true;
  wake_.notify_all();
}

void RemoteVenueLink::respond(const protocol::Ready& ready) {
  std::lock_guard lock(mutex_);
  if (connection_) connection_->ready = ready;
  wake_.notify_all();
}

void RemoteVenueLink::perform(const Entry& entry, const Event& event, Port port) {
  if (port != Port::venue) return;
  {
    std::lock_guard lock(mutex_);
    if (stopping_) return;
    node_.port_work_begun();
    if (waiting_.size() < waiting_max) {
      waiting_.push_back({event.body, Clock::now(), first_placement_in(entry, event.body)});
      wake_.notify_all();
      return;
    }
  }
  refuse(event.body, "the send queue to the venue is full");
}

// As long as this node may act, what is on its way is answered first, for a moment: whoever takes over need not doubt it.
void RemoteVenueLink::stop() {
  const bool orderly = thread_.joinable() && connected_ && permitted();
  {
    std::unique_lock lock(mutex_);
    if (orderly)
      wake_.wait_for(lock, drain_max, [this] {
        return !connection_ || (waiting_.empty() && connection_->in_flight.empty() && delivering_ == 0);
      });
    stopping_ = true;
    if (connection_) connection_->socket.shut_down();
  }
  wake_.notify_all();
  if (thread_.joinable()) thread_.join();
  for (; !waiting_.empty(); waiting_.pop_front()) node_.port_work_finished();
}

bool RemoteVenueLink::pause(std::chrono::milliseconds time) {
  const auto until = Clock::now() + time;
  std::unique_lock lock(mutex_);
  while (!stopping_ && Clock::now() < until) {
    expire(lock);
    wake_.wait_for(lock, std::min<Clock::duration>(until - Clock::now(), std::chrono::milliseconds(100)),
                   [this] { return stopping_; });
  }
  return !stopping_;
}

// What waited too long never leaves.
void RemoteVenueLink::expire(std::unique_lock<std::mutex>& lock) {
  while (!waiting_.empty() && Clock::now() - waiting_.front().since >= std::chrono::milliseconds(order_wait_ms)) {
    const Message message = std::move(waiting_.front().message);
    waiting_.pop_front();
    lock.unlock();
    refuse(message, "the venue at " + options_.address + " is not connected");
    lock.lock();
  }
}

void RemoteVenueLink::run() {
  for (;;) {
    while (!permitted() || (options_.created && !options_.created()))
      if (!pause(look_again)) return;
    Connection connection;
    converse(connection);
    {
      std::lock_guard lock(mutex_);
      if (stopping_) return;
    }
    const std::chrono::milliseconds wait = pause_after(connection);
    note_first_login();
    if (!pause(wait)) return;
  }
}

void RemoteVenueLink::converse(Connection& connection) {
  try {
    auto socket = LineSocket::connect_tcp(options_.address, protocol::silence_seconds, !options_.unencrypted);
    if (!socket) {
      connection.why = "cannot connect";
      return;
    }
    connection.socket = std::move(*socket);
    connection.socket.give_up_after(protocol::silence_seconds);
    connection.socket.cut_off_after(std::chrono::milliseconds(send_ms));
    if (on_trial_) try_out(connection);
    else speak(connection);
  } catch (const std::exception& error) {   // also where the system has no thread to give: it is tried again
    connection.why = error.what();
  }
}

// How long to wait before the next attempt.
std::chrono::milliseconds RemoteVenueLink::pause_after(const Connection& connection) {
  if (connection.how == End::refused) {
    on_trial_ = true;
    if (std::exchange(said_, connection.why) != connection.why) {
      spdlog::error("not connected to the venue at {}: {}", options_.address, connection.why);
      if (options_.refused) options_.refused(connection.why);
    }
    return jittered(patience_ = std::clamp(2 * patience_, patience_first, refused_pause_last));
  }
  if (connection.how == End::not_understood) {
    spdlog::error("the venue at {} is reachable, but the protocol exchange failed: {}", options_.address, connection.why);
    if (!std::exchange(on_trial_, true) && options_.not_understood) options_.not_understood(connection.why);
    return jittered(patience_ = std::clamp(2 * patience_, patience_first, patience_last));
  }
  if (on_trial_ && connection.welcome) {  // it answered
    on_trial_ = false;
    return {};
  }
  if (connection.welcome || connection.why != said_) spdlog::warn("the venue at {}: {}", options_.address, connection.why);
  said_ = connection.why;
  if (connection.welcome && Clock::now() - connection.since > patience_) patience_ = {};
  backoff_ = connection.welcome ? backoff_first : std::clamp(2 * backoff_, backoff_first, options_.retry_pause_max);
  return jittered(connection.how == End::kicked ? backoff_last : backoff_);
}

// Where stop() finds it. False where that was called.
bool RemoteVenueLink::open(Connection& connection) {
  std::lock_guard lock(mutex_);
  if (!stopping_) connection_ = &connection;
  return !stopping_;
}

void RemoteVenueLink::log_in(Connection& connection) {
  protocol::Login login;
  if (!on_trial_) {
    std::lock_guard lock(mutex_);
    login.after = last_report_;
  }
  login.account = options_.account;
  login.node = options_.node;
  login.lock_step = options_.step && !on_trial_;
  login.bar_progress = options_.tape != nullptr;
  login.term = options_.term ? options_.term() : 0;
  login.cancel_on_disconnect = options_.cancel_on_disconnect;
  if (options_.created) login.created = options_.created().value_or(Time{});
  connection.socket.write_line(protocol::text_of(protocol::ToVenue(login)));
}

// Until the connection ends.
void RemoteVenueLink::speak(Connection& connection) {
  if (!open(connection)) return;
  std::thread listener;
  try {
    log_in(connection);
    listener = std::thread([this, &connection] { listen(connection); });
    for (Hop hop; next_hop(connection, hop);) send(connection, std::move(hop));
  } catch (const std::exception& error) {
    std::lock_guard lock(mutex_);
    connection.why = error.what();
  }
  connected_ = false;
  connection.socket.shut_down();
  if (listener.joinable()) listener.join();
  abandon(connection);
}

// Asks for the venue's records; `welcome` says afterwards that they could be read.
void RemoteVenueLink::try_out(Connection& connection) {
  if (!open(connection)) return;
  try {
    log_in(connection);
    while (const auto line = connection.socket.read_line(LineSocket::line_max)) {
      const protocol::FromVenue said = protocol::read_from_venue(*line);
      if (const auto* failed = std::get_if<protocol::Failed>(&said)) throw_venue_failure(*failed);
      if (std::holds_alternative<protocol::Kicked>(said)) break;
      if (const auto* welcome = std::get_if<protocol::Welcome>(&said)) {
        check_venue(traits_in(*welcome));
        const VenueStateRequested question{0, "can it be understood", options_.account, {}};
        connection.socket.write_line(protocol::text_of(protocol::ToVenue(protocol::Send{1, question})));
      }
      const auto* report = std::get_if<protocol::Report>(&said);
      const auto* state = report ? std::get_if<VenueStateReported>(&report->message) : nullptr;
      connection.welcome = state && state->request == 0;
      if (connection.welcome) break;
    }
  } catch (const protocol::LoginRefused& refused) {
    connection.how = End::refused;
    connection.why = refused.what();
  } catch (const protocol::BadLine& error) {
    connection.how = End::not_understood;
    connection.why = error.what();
  } catch (const SocketError& error) {
    connection.why = error.what();
  }
  std::lock_guard lock(mutex_);
  connection_ = nullptr;
}

// False when the connection is over. Says something when there is nothing to say.
bool RemoteVenueLink::next_hop(Connection& connection, Hop& hop) {
  std::unique_lock lock(mutex_);
  for (;;) {
    doubt_unanswered(connection, lock);
    const auto ready = [&] {
      return stopping_ || connection.over || connection.ready ||
             (connection.welcome && !waiting_.empty() && connection.in_flight.size() < protocol::in_flight_max);
    };
    const bool woken = wake_.wait_for(lock, std::chrono::seconds(protocol::ping_seconds), ready);
    if (stopping_ || connection.over) return false;
    const auto response = std::exchange(connection.ready, std::nullopt);
    if (woken && !response) break;
    expire(lock);
    lock.unlock();
    connection.socket.write_line(protocol::text_of(response ? protocol::ToVenue(*response) : protocol::Ping{}));
    lock.lock();
  }
  hop = std::move(waiting_.front());
  waiting_.pop_front();
  return true;
}

// The venue lives and says nothing of what it was told: whoever waits for that is told to ask, or to say it again.
void RemoteVenueLink::doubt_unanswered(Connection& connection, std::unique_lock<std::mutex>& lock) {
  std::vector<Message> unanswered;
  for (auto& [number, written] : connection.in_flight) {
    if (Clock::now() - written.since < std::chrono::milliseconds(answer_ms)) break;  // ascending
    if (!std::exchange(written.doubted, true)) unanswered.push_back(written.message);
  }
  if (unanswered.empty()) return;
  lock.unlock();
  const std::string why = "the venue has not responded for " + std::to_string(answer_ms / 1'000) + " s";
  for (const Message& message : unanswered) {
    if (const auto* order = std::get_if<OrderCommanded>(&message))
      conclude(OrderSendReported{order->order, SendOutcome::ambiguous, why});
    else refuse(message, why);
  }
  lock.lock();
}

// Why a message may not leave now; empty where it may. The last thing before the write.
std::string RemoteVenueLink::why_not(const Message& message) {
  if (const auto* order = std::get_if<OrderCommanded>(&message); order && options_.worth) {
    const auto worth = options_.worth(*order);
    if (!worth) return "the final pre-send check has no price for the product";
    if (!cap_.admit(now_ns(), *worth)) return "the send rate limit is reached (ordersPerSecondMax or notionalPerSecondMax)";
  }
  return permitted() ? "" : "this node can no longer confirm that it is the cluster's leader. Check `tally cluster status`";
}

// Writes a message that orders nothing, so it needs no right to act.
void RemoteVenueLink::write(Connection& connection, Message message) {
  const std::uint64_t number = connection.next_number++;
  const std::string line = protocol::text_of(protocol::ToVenue(protocol::Send{number, message}));
  node_.port_work_begun();
  {
    std::lock_guard lock(mutex_);
    connection.in_flight.emplace(number, Connection::Written{std::move(message), Clock::now()});
  }
  connection.socket.write_line(line);
}

// Returns why the journal could not be read, or an empty string.
std::string RemoteVenueLink::send_extract(Connection& connection, const Message& next) {
  std::future<JournalExtract> reading = std::async(std::launch::async, options_.extract);
  while (reading.wait_for(std::chrono::seconds(protocol::ping_seconds)) != std::future_status::ready)
    connection.socket.write_line(protocol::text_of(protocol::ToVenue(protocol::Ping{})));
  JournalExtract extract;
  try {
    extract = reading.get();
  } catch (const std::exception& error) {
    spdlog::error("cannot read the account's orders for the broker process: {}. Run `tally journal verify`", error.what());
    return std::string("cannot read the journal: ") + error.what();
  }
  std::unique_lock lock(mutex_);
  const auto omit_unsent = [&](const Message& message) {  // a restart of the shard puts it in doubt while it is still queued here
    if (const auto* order = std::get_if<OrderCommanded>(&message))
      std::erase_if(extract.whole.orders, [&](const ExtractedOrder& listed) { return listed.order == order->order; });
  };
  omit_unsent(next);
  for (const Hop& hop : waiting_) omit_unsent(hop.message);
  if (std::exchange(connection.extracted, true)) extract.whole.positions.reset();
  connection.extract_is_whole = !extract.omits_orders;
  for (JournalExtracted& page : pages_of(std::move(extract.whole))) {
    const std::uint64_t number = connection.next_number;
    lock.unlock();
    write(connection, std::move(page));
    lock.lock();
    wake_.wait(lock, [&] { return stopping_ || connection.over || !connection.in_flight.contains(number); });
    if (stopping_ || connection.over) throw SocketError(connection.why);
  }
  connection.extracted_at = Clock::now();
  return "";
}

// Sends what a broker process must know before `hop`. Returns why the hop cannot follow, or an empty string.
std::string RemoteVenueLink::prepare_broker(Connection& connection, const Hop& hop) {
  const bool is_placement = std::holds_alternative<PlacementDecided>(hop.message);
  const bool is_question = std::holds_alternative<VenueStateRequested>(hop.message);
  if (!connection.has_terms) return is_placement ? "the venue does not accept placements" : "";
  if (options_.extract && (!connection.extracted || (is_question && !connection.extract_is_whole)))
    if (std::string why = send_extract(connection, hop.message); !why.empty() && (is_question || is_placement)) return why;
  // The facts that the extract brought are booked now. A split among them has cancelled the orders that are in old shares.
  if (const auto* order = std::get_if<OrderCommanded>(&hop.message); order && hop.since < connection.extracted_at) {
    const auto cancels_it = [&](const Hop& later) {
      const auto* cancel = std::get_if<OrderCancelCommanded>(&later.message);
      return cancel && cancel->order == order->order;
    };
    std::lock_guard lock(mutex_);
    if (std::ranges::any_of(waiting_, cancels_it)) return "the order was cancelled before it could be sent";
  }
  if (const auto* order = std::get_if<OrderCommanded>(&hop.message)) {
    std::lock_guard lock(mutex_);
    const auto split = connection.splits.find(order->batch.product);
    if (split != connection.splits.end() && hop.since <= split->second.booked_at)
      return "the order was sized before a split of its product was booked";
  }
  if (hop.placement) write(connection, *hop.placement);
  return "";
}

void RemoteVenueLink::send(Connection& connection, Hop hop) {
  try {
    if (const std::string why = prepare_broker(connection, hop); !why.empty()) return refuse(hop.message, why);
  } catch (const std::exception& error) {
    refuse(hop.message, error.what());
    throw;
  }
  const std::uint64_t number = connection.next_number++;
  const std::string line = protocol::text_of(protocol::ToVenue(protocol::Send{number, hop.message}));
  if (const std::string why = why_not(hop.message); !why.empty()) return refuse(hop.message, why);
  {
    std::lock_guard lock(mutex_);
    connection.in_flight.emplace(number, Connection::Written{std::move(hop.message), Clock::now()});
  }
  connection.socket.write_line(line);
}

// The connection's reader.
void RemoteVenueLink::listen(Connection& connection) {
  std::string why = "the connection timed out or was closed by the venue";
  End how = End::lost;
  try {
    while (const auto line = connection.socket.read_line(LineSocket::line_max)) {
      take_line(connection, *line);
      if (holds_prices_ && !may_lack_split(connection)) release_prices(connection);
    }
  } catch (const protocol::LoginRefused& refused) {
    why = refused.what();
    how = End::refused;
  } catch (const protocol::BadLine& error) {
    why = error.what();
    how = End::not_understood;
  } catch (const std::exception& error) {  // SocketError
    why = error.what();
  }
  std::lock_guard lock(mutex_);
  if (connection.how == End::lost) {
    connection.why = why;
    connection.how = how;
  }
  connection.over = true;
  wake_.notify_all();
}

void RemoteVenueLink::take_line(Connection& connection, const std::string& line) {
  protocol::FromVenue said = protocol::read_from_venue(line);
  if (const auto* welcome = std::get_if<protocol::Welcome>(&said); welcome && welcome->terms && !connection.has_terms) {
    check_venue(traits_in(*welcome));
    take_terms(connection, *welcome->terms);
  }
  if (auto* report = std::get_if<protocol::Report>(&said)) {
    if (const auto* state = std::get_if<VenueStateReported>(&report->message)) connection.reported = state->request;
    const bool revision = std::holds_alternative<TradeRevisionReported>(report->message);
    const bool fact = std::holds_alternative<FactReported>(report->message);
    const auto* answer = std::get_if<VenueStateReported>(&report->message);  // only a complete one follows all facts
    const bool ends_gap = answer && answer->complete && options_.tape && options_.tape->awaits_state(report->number);
    Connection::Split* split = nullptr;
    if (const auto* reported = std::get_if<FactReported>(&report->message);
        reported && reported->fact->kind == FactKind::split) {
      std::lock_guard lock(mutex_);
      Connection::Split& known = connection.splits[reported->fact->product];
      if (known.effective_at < reported->fact->effective_at) {
        known = {reported->fact->effective_at, Clock::time_point::max()};
        split = &known;
      }
    }
    if (revision || fact) await_delivery();  // both look up earlier fills
    if (fact) release_prices(connection, &*std::get<FactReported>(report->message).fact);
    if (ends_gap) release_prices(connection);
    if (!options_.admit || options_.admit(report->message)) deliver(std::move(report->message), report->number);
    if (revision) compare_revised();
    if (fact || ends_gap) await_delivery();  // strategies must find a split in the journal before they see the next bar
    if (split) {
      std::lock_guard lock(mutex_);
      split->booked_at = Clock::now();
    }
    if (ends_gap) options_.tape->state_recorded();
    return;
  }
  if (const auto* progress = std::get_if<BarProgress>(&said); progress && options_.tape)
    return options_.tape->take_progress(*progress);
  if (const auto* taken = std::get_if<protocol::Taken>(&said))
    return answered(connection, taken->number, taken->accepted, taken->refusal);
  if (auto* step = std::get_if<protocol::Step>(&said); step && options_.step)
    return options_.step(std::move(*step), [this](const protocol::Ready& ready) { respond(ready); });
  if (const auto* bars = std::get_if<protocol::Bars>(&said)) {
    if (options_.show) take_prices(connection, bars->bars);
    if (options_.told && connected_) options_.told(bars->number);
    return;
  }
  if (const auto* welcome = std::get_if<protocol::Welcome>(&said)) return welcomed(connection, welcome->end, traits_in(*welcome));
  if (const auto* failed = std::get_if<protocol::Failed>(&said)) throw_venue_failure(*failed);
  if (const auto* kicked = std::get_if<protocol::Kicked>(&said)) {
    std::lock_guard lock(mutex_);
    connection.how = End::kicked;
    connection.why = "node '" + kicked->by + "' logged in for the account";
    throw SocketError(connection.why);
  }
}

// The broker process applies deadlines by its own clock, so the window includes the time by which that clock is ahead.
void RemoteVenueLink::take_terms(Connection& connection, BrokerTermsReported terms) {
  connection.has_terms = true;
  terms.order_window_ms += std::max<std::int64_t>(terms.at - node_.time().now(), 0) / ns_per_ms;
  if (node_.time().mode() != TimeAuthority::Mode::live) terms.order_window_ms = 0;
  if (Message message(std::move(terms)); !options_.admit || options_.admit(message)) deliver(std::move(message), 0);
}

// A broker reports the splits of a gap only before its next state. An earlier price would look like a crash to the loss limits.
bool RemoteVenueLink::may_lack_split(const Connection& connection) const {
  if (!options_.tape || node_.time().mode() != TimeAuthority::Mode::live) return false;
  if (!connection.welcome) return true;
  const bool is_broker = connection.has_terms || !simulated_;
  return is_broker && options_.tape->awaits_state(std::numeric_limits<Offset>::max()) &&
         options_.tape->progress().phase == BarPhase::awaiting_facts;
}

void RemoteVenueLink::take_prices(Connection& connection, std::span<const BarObserved> bars) {
  if (connection.held.empty() && !may_lack_split(connection)) return options_.show(bars);
  holds_prices_ = true;
  for (const BarObserved& bar : bars)
    if (BarObserved& held = connection.held.try_emplace(bar.product, bar).first->second; held.closed_at < bar.closed_at)
      held = bar;
}

// With `before`, only the price that this split has to convert is released.
void RemoteVenueLink::release_prices(Connection& connection, const AccountFact* before) {
  std::vector<BarObserved> bars;
  std::erase_if(connection.held, [&](const auto& held) {
    const BarObserved& bar = held.second;
    if (before && (before->new_shares <= 0 || bar.product != before->product || bar.closed_at > before->effective_at))
      return false;
    bars.push_back(bar);
    return true;
  });
  if (!bars.empty()) options_.show(bars);
  holds_prices_ = !connection.held.empty();
}

void RemoteVenueLink::check_venue(const VenueTraits& traits) const {
  if (!options_.objection) return;
  if (const std::string why = options_.objection(traits); !why.empty()) throw protocol::LoginRefused(why);
}

// Welcomed again on the same connection: the venue may have missed something, and wants to be asked.
void RemoteVenueLink::welcomed(Connection& connection, Offset end, const VenueTraits& traits) {
  check_venue(traits);
  if (options_.accepted) options_.accepted(traits);
  bool again = false;
  {
    std::lock_guard lock(mutex_);
    again = std::exchange(connection.welcome, true);
    // A venue that knows less than was told before lost its records: positions will be compared.
    if (!again) last_report_ = std::min(last_report_.value_or(end), end);
  }
  simulated_ = traits.simulated;
  connected_ = true;
  if (options_.tape) options_.tape->await_facts(end);
  if (!may_lack_split(connection)) release_prices(connection);
  if (!again && options_.welcomed) options_.welcomed(end);  // the newest bars came before
  spdlog::info("logged in to the venue at {} as node {} for account {}", options_.address, options_.node,
               options_.account.text());
  deliver(RequestReconciliation{fresh_key(), "reconnect"}, 0);
  note_first_login();   // also wakes the writer
}

void RemoteVenueLink::answered(Connection& connection, std::uint64_t number, bool accepted, const std::string& refusal) {
  Message message;
  {
    std::lock_guard lock(mutex_);
    const auto it = connection.in_flight.find(number);
    if (it == connection.in_flight.end()) throw SocketError("the venue responded to an unknown request. Check that it runs the "
        "same version of Tallystick");
    if (it->second.doubted) node_.port_work_begun();  // its end was told already
    message = std::move(it->second.message);
    connection.in_flight.erase(it);
  }
  wake_.notify_all();
  if (!accepted) return refuse(message, "the venue did not accept the request: " + refusal);
  if (const auto* order = std::get_if<OrderCommanded>(&message))
    return conclude(OrderSendReported{order->order, SendOutcome::sent, ""});
  if (const auto* question = std::get_if<VenueStateRequested>(&message)) connection.question = *question;
  node_.port_work_finished();
}

// The connection is over: nobody knows what became of what was written and not answered.
void RemoteVenueLink::abandon(Connection& connection) {
  std::map<std::uint64_t, Connection::Written> left;
  bool stopping = false;
  {
    std::lock_guard lock(mutex_);
    connection_ = nullptr;
    left.swap(connection.in_flight);
    stopping = stopping_;
  }
  for (const auto& [number, written] : left) {
    if (written.doubted) continue;
    const Message& message = written.message;
    const auto* order = std::get_if<OrderCommanded>(&message);
    if (stopping) node_.port_work_finished();
    else if (order)
      conclude(OrderSendReported{order->order, SendOutcome::ambiguous, connection.why + " before the venue responded"});
    else refuse(message, connection.why);
  }
  if (stopping || !connection.has_terms || !connection.question || connection.reported >= connection.question->request) return;
  node_.port_work_begun();  // otherwise the next session's reconciliation would wait for this one to time out
  refuse(*connection.question, connection.why);
}

// It did not leave; a question was not answered. A cancel is said again when the order is next heard of.
void RemoteVenueLink::refuse(const Message& message, const std::string& why) {
  if (const auto* order = std::get_if<OrderCommanded>(&message))
    return conclude(OrderSendReported{order->order, SendOutcome::refused_locally, why});
  if (const auto* question = std::get_if<VenueStateRequested>(&message))
    return conclude(unanswered(*question, node_.time().now()));
  node_.port_work_finished();
}

// Reports how something performed ended.
void RemoteVenueLink::conclude(Message message) {
  std::vector<Message> messages;
  messages.push_back(std::move(message));
  node_.submit(options_.account.symbol(), std::move(messages), producer_, [this](const Outcome&) { node_.port_work_finished(); });
}

// What came before is in the account's journal, with what it led to: a revision is of one of its fills.
void RemoteVenueLink::await_delivery() {
  std::unique_lock lock(mutex_);
  wake_.wait(lock, [this] { return stopping_ || delivering_ == 0; });
}

// The trade may be no fill of the books, or larger than the fill: the rest was a drift, and somebody may have been given it. What no
// correction takes back becomes a drift again; so the correction comes first.
void RemoteVenueLink::compare_revised() {
  await_delivery();
  deliver(RequestReconciliation{fresh_key(), "trade revised"}, 0);
}

// Hands in what the venue says; waits where too much of it is not durable yet.
void RemoteVenueLink::deliver(Message message, Offset number) {
  {
    std::unique_lock lock(mutex_);
    wake_.wait(lock, [this] { return stopping_ || delivering_ < delivering_max; });
    if (stopping_) return;
    ++delivering_;
  }
  node_.port_work_begun();
  std::vector<Message> messages;
  messages.push_back(std::move(message));
  node_.submit(options_.account.symbol(), std::move(messages), producer_, [this, number](const Outcome& outcome) {
    {
      std::lock_guard lock(mutex_);
      --delivering_;
      if (outcome.accepted && number > last_report_.value_or(0)) last_report_ = number;
    }
    wake_.notify_all();
    node_.port_work_finished();
  });
}

}  // namespace tally
