// The reader thread of a RemoteVenueLink. It passes the venue's reports and prices to the account, and ensures that a stock split
// arrives before the prices that follow it. An AccountFact is a corporate action or a payment that is not a trade.
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>

#include "node/core/fresh_key.hpp"
#include "node/venue/remote_bar_tape.hpp"
#include "node/venue/remote_venue_connection.hpp"

namespace tally {

namespace protocol = venue_protocol;

namespace {

VenueTraits traits_in(const protocol::Welcome& welcome) {
  return {welcome.simulated, welcome.allows_short, welcome.allows_credit};
}

[[noreturn]] void throw_venue_failure(const protocol::Failed& failed) {
  if (failed.login_refused) throw protocol::LoginRefused(failed.error);
  throw protocol::BadLine("the venue reported an error: " + failed.error);
}

// Whether the fact is irrelevant to strategies. They see a dividend only on its ex-date, so an older one only moves cash.
bool only_moves_cash(const AccountFact& fact, Time now) {
  using enum FactKind;
  if (fact.kind == broker_fee) return fact.into.empty();
  if (fact.kind == dividend) return fact.effective_at != Time{} && fact.effective_at + ns_per_day < now;
  return std::ranges::count(std::array{withholding_tax, funding, borrow_fee, interest, account_charge}, fact.kind) > 0;
}

}  // namespace

// Tests the connection by logging in and requesting the venue's state. It succeeds if the response can be parsed.
void RemoteVenueLink::try_out(Connection& connection) {
  if (!open(connection)) return;
  try {
    log_in(connection);
    while (const auto line = connection.socket.read_line(LineSocket::line_max)) {
      const protocol::FromVenue received = protocol::read_from_venue(*line);
      if (const auto* failed = std::get_if<protocol::Failed>(&received)) throw_venue_failure(*failed);
      if (std::holds_alternative<protocol::Kicked>(received)) break;
      if (const auto* welcome = std::get_if<protocol::Welcome>(&received)) {
        check_venue(traits_in(*welcome));
        const VenueStateRequested state_request{0, "can it be understood", options_.account, {}};
        connection.socket.write_line(protocol::text_of(protocol::ToVenue(protocol::Send{1, state_request})));
      }
      const auto* report = std::get_if<protocol::Report>(&received);
      const auto* state = report ? get_if<VenueStateReported>(&report->message) : nullptr;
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

// The loop of the reader thread.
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
  protocol::FromVenue received = protocol::read_from_venue(line);
  if (const auto* welcome = std::get_if<protocol::Welcome>(&received); welcome && welcome->terms && !connection.has_terms) {
    check_venue(traits_in(*welcome));
    take_terms(connection, *welcome->terms);
  }
  if (auto* report = std::get_if<protocol::Report>(&received)) return take_report(connection, std::move(*report));
  if (const auto* progress = std::get_if<BarProgress>(&received); progress && options_.tape)
    return options_.tape->take_progress(*progress);
  if (const auto* taken = std::get_if<protocol::Taken>(&received))
    return answered(connection, taken->number, taken->accepted, taken->refusal);
  if (auto* step = std::get_if<protocol::Step>(&received); step && options_.step)
    return options_.step(std::move(*step), [this](const protocol::Ready& ready) { respond(ready); });
  if (const auto* bars = std::get_if<protocol::Bars>(&received)) {
    if (options_.show) take_prices(connection, bars->bars);
    if (options_.told && connected_) options_.told(bars->number);
    return;
  }
  if (const auto* welcome = std::get_if<protocol::Welcome>(&received))
    return welcomed(connection, welcome->end, traits_in(*welcome));
  if (const auto* failed = std::get_if<protocol::Failed>(&received)) throw_venue_failure(*failed);
  if (const auto* kicked = std::get_if<protocol::Kicked>(&received)) {
    std::lock_guard lock(mutex_);
    connection.how = End::kicked;
    connection.why = "node '" + kicked->by + "' logged in for the account";
    throw SocketError(connection.why);
  }
}

void RemoteVenueLink::take_report(Connection& connection, protocol::Report report) {
  if (const auto* state = get_if<VenueStateReported>(&report.message)) connection.reported = state->request;
  const bool revision = std::holds_alternative<TradeRevisionReported>(report.message);
  const bool fact = std::holds_alternative<FactReported>(report.message);
  // Only a complete state report guarantees that all corporate actions came before it.
  const auto* venue_state = get_if<VenueStateReported>(&report.message);
  const bool completes_resync =
      venue_state && venue_state->complete && options_.tape && options_.tape->awaits_state(report.number);
  if (queue_report(connection, report, completes_resync)) return;
  await_queue();
  Connection::Split* split = nullptr;
  if (const auto* reported = get_if<FactReported>(&report.message); reported && reported->fact->kind == FactKind::split) {
    std::lock_guard lock(mutex_);
    Connection::Split& newest_split = connection.splits[reported->fact->product];
    if (newest_split.effective_at < reported->fact->effective_at) {
      newest_split = {reported->fact->effective_at, Clock::time_point::max()};
      split = &newest_split;
    }
  }
  if (revision || fact) await_delivery();  // both look up earlier fills
  if (fact) release_prices(connection, &*std::get<FactReported>(report.message).fact);
  if (completes_resync) release_prices(connection);
  if (!options_.admit || options_.admit(report.message)) deliver(std::move(report.message), report.number);
  if (revision) compare_revised();
  if (fact || completes_resync) await_delivery();  // strategies must find a split in the journal before they see the next bar
  if (split) {
    std::lock_guard lock(mutex_);
    split->booked_at = Clock::now();
  }
  if (completes_resync) options_.tape->state_recorded();
  connection.has_state = connection.has_state || completes_resync;
}

// Queues a report for background delivery. Returns false if it must be delivered now, before any later price.
bool RemoteVenueLink::queue_report(Connection& connection, const protocol::Report& report, bool completes_resync) {
  constexpr std::chrono::milliseconds state_wait_max{250};
  if (node_.time().mode() != TimeAuthority::Mode::live || std::holds_alternative<TradeRevisionReported>(report.message))
    return false;
  const auto* fact = get_if<FactReported>(&report.message);
  const auto is_non_trade_report = [](const protocol::Report& one) {
    return std::holds_alternative<FactReported>(one.message) || std::holds_alternative<VenueStateReported>(one.message);
  };
  std::unique_lock lock(mutex_);
  if (queued_.size() >= delivering_max || (fact ? !only_moves_cash(*fact->fact, node_.time().now()) : queued_.empty()))
    return false;
  // A session's first state may be the only report of a fill, and strategies must not act without it.
  if (completes_resync && !(connection.has_state && std::ranges::all_of(queued_, is_non_trade_report))) return false;
  node_.port_work_begun();
  queued_.push_back(report);
  bookings_.wake();
  if (!completes_resync) return true;
  wake_.wait_for(lock, state_wait_max, [this] { return stopping_ || queued_.empty(); });
  lock.unlock();
  release_prices(connection);
  options_.tape->state_recorded();
  return true;
}

// If a report throws, it stays in the queue for the worker's next attempt.
void RemoteVenueLink::book_queued() {
  for (std::unique_lock lock(mutex_); !stopping_ && !queued_.empty(); wake_.notify_all()) {
    protocol::Report report = queued_.front();
    lock.unlock();
    await_delivery();
    if (!options_.admit || options_.admit(report.message)) deliver(std::move(report.message), report.number);
    await_delivery();
    node_.port_work_finished();
    bookings_.beat();
    lock.lock();
    queued_.pop_front();
  }
}

void RemoteVenueLink::await_queue() {
  std::unique_lock lock(mutex_);
  wake_.wait(lock, [this] { return stopping_ || queued_.empty(); });
}

// The broker process applies deadlines by its own clock, so the window includes the time by which that clock is ahead.
void RemoteVenueLink::take_terms(Connection& connection, BrokerTermsReported terms) {
  connection.has_terms = true;
  terms.order_window_ms += std::max<std::int64_t>(terms.at - node_.time().now(), 0) / ns_per_ms;
  if (node_.time().mode() != TimeAuthority::Mode::live) terms.order_window_ms = 0;
  if (Message message(std::move(terms)); !options_.admit || options_.admit(message)) deliver(std::move(message), 0);
}

// After a disconnect, a broker reports missed splits just before its next state report. A post-split price that arrived earlier
// would look like a crash to the loss limits.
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

// Passes on the held prices. If `before` is set, releases only the pre-split price of that split's product.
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

// Handles an accepted login. A repeated Welcome means that the venue may have missed something, and needs a reconciliation.
void RemoteVenueLink::welcomed(Connection& connection, Offset end, const VenueTraits& traits) {
  check_venue(traits);
  if (options_.accepted) options_.accepted(traits);
  bool is_repeated = false;
  {
    std::lock_guard lock(mutex_);
    is_repeated = std::exchange(connection.welcome, true);
    // If the venue's reports end earlier than before, it has lost its records. The reconciliation compares the positions.
    if (!is_repeated) last_report_ = std::min(last_report_.value_or(end), end);
  }
  simulated_ = traits.simulated;
  connected_ = true;
  if (options_.tape) options_.tape->await_facts(end);
  if (!may_lack_split(connection)) release_prices(connection);
  if (!is_repeated && options_.welcomed) options_.welcomed(end);  // the venue sends its newest bars before the welcome
  spdlog::info("logged in to the venue at {} as node {} for account {}", options_.address, options_.node,
               options_.account.text());
  deliver(RequestReconciliation{fresh_key(), "reconnect"}, 0);
  note_first_login();  // also wakes the writer
}

// Waits until all earlier reports and their consequences are in the account's journal.
void RemoteVenueLink::await_delivery() {
  std::unique_lock lock(mutex_);
  wake_.wait(lock, [this] { return stopping_ || delivering_ == 0; });
}

// Reconciles after a trade revision. Part of the revised trade may have been a reconciliation break that is already assigned. Any
// part that the correction does not reverse becomes a break again, so the correction must be booked first.
void RemoteVenueLink::compare_revised() {
  await_delivery();
  deliver(RequestReconciliation{fresh_key(), "trade revised"}, 0);
}

// Submits a report to the account. Blocks while too many reports are not yet durable.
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
