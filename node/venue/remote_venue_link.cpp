#include "node/venue/remote_venue_link.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <random>

#include "node/venue/remote_venue_connection.hpp"

namespace tally {

namespace protocol = venue_protocol;

namespace {

constexpr std::chrono::milliseconds backoff_first{50};
constexpr std::chrono::milliseconds backoff_last{2'000};
constexpr std::chrono::milliseconds patience_first{1'000};
constexpr std::chrono::milliseconds patience_last{600'000};
constexpr std::chrono::milliseconds refused_pause_last{20'000};
constexpr std::chrono::milliseconds look_again{20};
constexpr std::chrono::milliseconds drain_max{250};
constexpr std::chrono::seconds venue_start_max{10};
constexpr const char* no_listener = "cannot connect";

std::chrono::milliseconds jittered(std::chrono::milliseconds pause) {
  thread_local std::minstd_rand random{std::random_device{}()};
  return std::chrono::milliseconds(std::uniform_int_distribution<std::int64_t>(pause.count() / 2, pause.count() * 3 / 2)(random));
}

}  // namespace

RemoteVenueLink::RemoteVenueLink(Node& node, RemoteVenueOptions options)
    : node_(node),
      options_(std::move(options)),
      producer_("venue:" + std::string(options_.venue.text())),
      cap_(options_.cap) {}

void RemoteVenueLink::start() {
  if (node_.time().mode() == TimeAuthority::Mode::live)
    bookings_.start({.name = "bookings",
                     .account = std::string(options_.account.text()),
                     .step = [this] { book_queued(); },
                     .silence_limit = std::chrono::minutes(2),
                     .consequence = "a charge of the broker and its later reports are not booked",
                     .critical = true});
  thread_ = std::thread([this] { run(); });
}

void RemoteVenueLink::await_first_login() {
  std::unique_lock lock(mutex_);
  wake_.wait_for(lock, std::chrono::milliseconds(order_wait_ms), [this] { return login_tried_; });
}

std::string RemoteVenueLink::refusal() const {
  std::lock_guard lock(mutex_);
  return refusal_;
}

void RemoteVenueLink::note_first_login() {
  std::lock_guard lock(mutex_);
  login_tried_ = true;
  wake_.notify_all();
}

// As long as this node may act, what is on its way is answered first, for a moment: whoever takes over need not doubt it.
void RemoteVenueLink::stop() {
  const bool orderly = thread_.joinable() && connected_ && permitted();
  {
    std::unique_lock lock(mutex_);
    if (orderly)
      wake_.wait_for(lock, drain_max, [this] {
        return !connection_ || (waiting_.empty() && connection_->in_flight.empty() && delivering_ == 0 && queued_.empty());
      });
    stopping_ = true;
    if (connection_) connection_->socket.shut_down();
  }
  wake_.notify_all();
  if (thread_.joinable()) thread_.join();
  bookings_.stop();
  for (; !queued_.empty(); queued_.pop_front()) node_.port_work_finished();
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

void RemoteVenueLink::run() {
  for (;;) {
    while (!permitted() || (options_.created && !options_.created()))
      if (!pause(look_again)) return;
    Connection connection;
    converse(connection);
    {
      std::lock_guard lock(mutex_);
      if (stopping_) return;
      refusal_ = connection.how == End::refused ? connection.why : "";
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
      connection.why = no_listener;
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
  // tallyd starts its broker process after the account, so the first attempts usually fail.
  if (!quiet_until_) quiet_until_ = Clock::now() + venue_start_max;
  if (connection.why != no_listener || Clock::now() >= *quiet_until_) {
    if (connection.welcome || connection.why != said_) spdlog::warn("the venue at {}: {}", options_.address, connection.why);
    said_ = connection.why;
    quiet_until_ = Clock::time_point::min();
  }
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
  if (options_.before_login) options_.before_login();
  protocol::Login login;
  if (!on_trial_) {
    std::lock_guard lock(mutex_);
    login.after = last_report_;
  }
  login.account = options_.account;
  login.node = options_.node;
  login.lock_step = options_.step && !on_trial_;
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
  await_queue();  // the next login requests the reports after these
}

}  // namespace tally
