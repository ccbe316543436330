// The venue port towards a venue process: an account's orders out over a socket, its reports and bars in.
//
// Laws
//  - An order is written only where may_act() says yes right before the write and the last hop's cap admits it. What was not
//    written is reported as refused locally: proof that it never left.
//  - What is not on the other machine within send_ms after may_act() was asked is cut off with the connection: an order does
//    not arrive long after the right to send it has ended.
//  - An order that was written and not answered when the connection ends is reported as ambiguous, once; it is never written
//    again. So is a question: it is answered as incomplete.
//  - The same holds of what is not answered within answer_ms on a connection that lives; an answer that comes after all is passed
//    on. A cancel is said again by the broker session.
//  - While there is no connection, what is performed waits order_wait_ms, then it is refused; at most waiting_max wait.
//  - After every login the reports from the last one on that the account took are asked for, its own included (execution ids
//    tell repeats), and a reconciliation is requested.
//  - On a live clock, a worker books the facts that only move cash. Later reports wait behind them, and prices do not.
//  - A broker process that states its terms gets an extract of the journal first. No request for its state precedes that.
//  - A login ends the session of whoever spoke for the account before; so none is tried while may_act() says no.
//  - A venue that is there, and says what cannot be read or refuses this node, is not one that is gone: it is on record once, and
//    then tried on a connection of which the account hears nothing, until it answers a question for its records in words that can
//    be read. The same holds for a venue to which the account objects, but a refused login is tried at least every 30 s.
//
// Pauses between attempts double from 50 ms to 2 s, with jitter; a session that another login ended waits 2 s. Those of a venue
// that is not understood double from 1 s to 10 minutes.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <thread>

#include "actors/host/live/node.hpp"
#include "node/core/worker.hpp"
#include "node/venue/journal_extract.hpp"
#include "node/venue/send_cap.hpp"
#include "node/venue/venue_port.hpp"
#include "node/venue/venue_protocol.hpp"
#include "venues/venue_traits.hpp"

namespace tally {

class RemoteBarTape;

struct RemoteVenueOptions {
  std::string address;                                   // HOST:PORT
  bool unencrypted = false;                              // it may be on another machine, though nobody encrypts what is said
  AccountId account;
  Symbol venue;                                          // names the producer of its reports
  std::string node;                                      // who speaks for the account
  bool cancel_on_disconnect = false;
  SendCap::Settings cap;
  std::function<bool()> may_act;                         // asked right before every write; none: always
  std::function<std::uint64_t()> term;                   // of the leadership; none: 0
  std::function<std::optional<Money>(const OrderCommanded&)>
      worth;  // notional at the present price; none where there is no price
  std::function<bool(Message& said)> admit;              // whether what the venue reports goes on to the account; none: always
  std::function<void(std::string why)> not_understood;   // the venue's word cannot be read, or it refuses this node
  std::function<void(std::span<const BarObserved>)> show;            // bars that the venue was shown, on a thread of the link
  std::function<void(Offset)> told;                      // everything that the venue recorded up to this number was passed on
  std::function<void(Offset)> welcomed;                  // its records end there; as told
  std::function<std::optional<Time>()> created{};        // Login::created; no login is tried while it returns nothing
  std::function<std::string(const VenueTraits&)> objection{};  // why the account must not use this venue; empty: it may
  std::function<void(const VenueTraits&)> accepted{};    // a session began; called before any of its numbered reports
  std::function<void(const std::string& why)> refused{};  // the venue refused the login, or the account objected
  // A simulated venue's time step, and the function that responds to it from any thread. Must not block.
  std::function<void(venue_protocol::Step, std::function<void(const venue_protocol::Ready&)>)> step{};
  std::shared_ptr<RemoteBarTape> tape{};                 // receives the progress of the bars and of the facts before them
  std::function<JournalExtract()> extract{};             // reads the journal; none: no extract is sent
  std::chrono::milliseconds retry_pause_max{2'000};      // between attempts to connect; at least 50 ms
  std::function<void()> before_login{};  // on each new connection; it may wait for a few seconds
};

class RemoteVenueLink final : public VenuePort {
 public:
  static constexpr std::size_t waiting_max = 4'096;
  static constexpr std::size_t delivering_max = 1'024;   // reports handed in and not yet durable; then reading waits
  static constexpr int order_wait_ms = 2'000;
  static constexpr int answer_ms = static_cast<int>(order_in_flight_ns / ns_per_ms);
  static constexpr int send_ms = 50;                     // no more than consensus::LeaseSettings::send_max

  // `node` outlives the link; stop() comes before the node's end. What is performed waits until start().
  RemoteVenueLink(Node& node, RemoteVenueOptions options);
  ~RemoteVenueLink() override { stop(); }
  RemoteVenueLink(const RemoteVenueLink&) = delete;
  RemoteVenueLink& operator=(const RemoteVenueLink&) = delete;

  // Connects from now on, on threads of its own. Once, and not before the account's shard is started.
  void start();
  // Returns when the first login has succeeded or failed, or after order_wait_ms.
  void await_first_login();
  void perform(const Entry& entry, const Event& event, Port port) override;
  // As the venue said of itself when it welcomed this node; false before.
  bool simulated() const override { return simulated_; }
  bool tells_prices() const override { return connected_ && !holds_prices_; }  // the newest bars come before the welcome
  std::string refusal() const override;
  // Closes the connection; where this node may still act, after waiting a moment for what is on its way. Of what was not answered
  // nothing is said: the next start finds it in doubt.
  void stop() override;

 private:
  using Clock = std::chrono::steady_clock;
  struct Hop {
    Message message;
    Clock::time_point since;
    std::optional<PlacementDecided> placement{};  // the first one of an order
  };
  struct Connection;
  enum class End : std::uint8_t { lost, kicked, not_understood, refused };

  void run();
  void converse(Connection& connection);
  std::chrono::milliseconds pause_after(const Connection& connection);
  bool open(Connection& connection);
  void log_in(Connection& connection);
  void speak(Connection& connection);
  void try_out(Connection& connection);
  bool next_hop(Connection& connection, Hop& hop);
  void send(Connection& connection, Hop hop);
  void write(Connection& connection, Message message);
  std::string prepare_broker(Connection& connection, const Hop& hop);
  std::string send_extract(Connection& connection, const Message& next);
  void take_terms(Connection& connection, BrokerTermsReported terms);
  void listen(Connection& connection);
  void take_line(Connection& connection, const std::string& line);
  void take_report(Connection& connection, venue_protocol::Report report);
  bool queue_report(Connection& connection, const venue_protocol::Report& report, bool ends_gap);
  void book_queued();
  void await_queue();
  bool may_lack_split(const Connection& connection) const;
  void take_prices(Connection& connection, std::span<const BarObserved> bars);
  void release_prices(Connection& connection, const AccountFact* before = nullptr);
  void check_venue(const VenueTraits& traits) const;
  void welcomed(Connection& connection, Offset end, const VenueTraits& traits);
  void note_first_login();
  void respond(const venue_protocol::Ready& ready);
  void answered(Connection& connection, std::uint64_t number, bool accepted, const std::string& refusal);
  void expire(std::unique_lock<std::mutex>& lock);
  void doubt_unanswered(Connection& connection, std::unique_lock<std::mutex>& lock);
  void abandon(Connection& connection);
  void refuse(const Message& message, const std::string& why);
  void conclude(Message message);
  void await_delivery();
  void compare_revised();
  void deliver(Message message, Offset number);
  std::string why_not(const Message& message);
  bool permitted() const { return !options_.may_act || options_.may_act(); }
  bool pause(std::chrono::milliseconds time);

  Node& node_;
  const RemoteVenueOptions options_;
  const std::string producer_;
  SendCap cap_;                       // of the writing thread alone
  std::chrono::milliseconds backoff_{};   // of the connecting thread alone, as the next three
  std::chrono::milliseconds patience_{};  // with a venue that is not understood
  std::string said_;                      // why there was no connection the last time: told once
  bool on_trial_ = false;                 // it was not, and has not yet shown that it can be
  std::optional<Clock::time_point> quiet_until_;  // of the same thread: the venue may still be starting
  std::atomic<bool> connected_{false};
  std::atomic<bool> simulated_{false};
  std::atomic<bool> holds_prices_{false};
  mutable std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<Hop> waiting_;
  std::size_t delivering_ = 0;
  std::deque<venue_protocol::Report> queued_;  // for bookings_, until they are durable
  std::optional<Offset> last_report_;
  Connection* connection_ = nullptr;  // that stop() shuts
  std::string refusal_;
  bool stopping_ = false;
  bool login_tried_ = false;
  std::thread thread_;
  Worker bookings_;
};

}  // namespace tally
