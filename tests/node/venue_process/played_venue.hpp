// Test fixtures: an account that connects to its venue over a socket, and a mock venue that the test scripts.
#pragma once

#include <sys/socket.h>

#include <boost/json.hpp>
#include <stdexcept>

#include "messages/json.hpp"
#include "tests/node/account_story.hpp"
#include "tests/node/venue_process/venue_at_home.hpp"

namespace tally::test {

namespace protocol = tally::venue_protocol;

inline Profile remote(Profile profile, const std::string& address) {
  profile.venue_reach.address = address;
  return profile;
}

template <class M>
std::vector<M> all_of(const Journal& journal, Symbol shard) {
  std::vector<M> found;
  for_each_entry(journal, shard, 1, journal.committed(shard), [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* body = get_if<M>(&event.body)) found.push_back(*body);
  });
  return found;
}

// An account in which one signal for SPY leads to one order.
struct OneOrder {
  explicit OneOrder(const std::string& address, ActingRight right = {}) {
    Profile profile = venue_test_profile();
    profile.account.reconcile_every_ms = 0;
    node = std::make_unique<AccountNode>(remote(std::move(profile), address), journal, "a", std::move(right));
  }
  void submit_command(const Message& message) { REQUIRE(node->command(message, "test").accepted); }
  void fund() {
    DepositFunds deposit;
    deposit.key = IdempotencyKey("d");
    deposit.investor = InvestorId("ada");
    deposit.amount = Money::whole(100'000);
    submit_command(deposit);
    AddSubscription add;
    add.key = IdempotencyKey("s");
    add.subscription = SubscriptionId("ada-spy");
    add.investor = InvestorId("ada");
    add.source = SignalSourceId("trend");
    add.product = ProductId("SPY");
    add.capital = Money::whole(50'000);
    add.terms.risk_fraction = Ratio::parse("0.02");
    add.terms.leverage_max = Ratio::parse("1.5");
    submit_command(add);
  }
  // Sends a signal for SPY.
  void wish(int direction, const char* key) {
    SendSignal signal;
    signal.key = IdempotencyKey(key);
    signal.source = SignalSourceId("trend");
    signal.product = ProductId("SPY");
    signal.direction.value = static_cast<std::int8_t>(direction);
    signal.stop_loss_ratio = Ratio::parse("0.037");
    submit_command(signal);
  }
  // The account's history as text, for the message of a failed assertion.
  std::string story() const {
    std::string text;
    for_each_entry(*journal, Symbol("demo"), 1, journal->committed(Symbol("demo")), [&](const Entry& entry) {
      for (const Event& event : entry.events) text += boost::json::serialize(to_json(event.body)) + '\n';
    });
    return text;
  }
  template <class M>
  std::vector<M> all() const {
    return all_of<M>(*journal, Symbol("demo"));
  }

  std::shared_ptr<MemoryJournal> journal = std::make_shared<MemoryJournal>();
  std::unique_ptr<AccountNode> node;
};

// A mock venue that the test scripts. It runs in a second thread, where Catch2 cannot assert, so it throws on a protocol error.
class PlayedVenue {
 public:
  PlayedVenue() : listener_(LineSocket::listen_tcp("127.0.0.1:0")) {}

  std::string address() const { return listener_.local_address(); }
  // Accepts the next connection and completes its handshake: login, clock and welcome.
  void welcome(bool simulated = true) {
    const int fd = ::accept4(listener_.fd(), nullptr, nullptr, SOCK_CLOEXEC);
    if (fd < 0) throw std::runtime_error("the played venue could not accept a connection");
    socket_ = LineSocket(fd);
    socket_.give_up_after(10);
    if (!std::holds_alternative<protocol::Login>(hear().value())) throw std::runtime_error("the node did not log in first");
    send_to_node(protocol::Bars{0, {bar_of(0)}});
    send_to_node(protocol::Welcome{++sessions_, "venue/paper", 0, simulated});
  }
  // Receives the next message from the node, and responds to pings meanwhile.
  std::optional<protocol::ToVenue> hear() {
    for (;;) {
      const auto line = socket_.read_line(protocol::request_bytes_max);
      if (!line) return std::nullopt;
      protocol::ToVenue received = protocol::read_to_venue(*line);
      if (std::holds_alternative<protocol::Ping>(received))
        send_to_node(protocol::Pong{});
      else
        return received;
    }
  }
  // Returns the next message of type M. Queries that arrive before it get an empty response.
  template <class M>
  M wait_for() {
    for (;;) {
      auto received = hear();
      if (!received) throw std::runtime_error("the node disconnected before it sent the expected message");
      auto& send = std::get<protocol::Send>(*received);
      if (auto* expected = std::get_if<M>(&send.message)) {
        number_ = send.number;
        return *expected;
      }
      if (const auto* state_request = get_if<VenueStateRequested>(&send.message)) answer(*state_request, send.number, {}, {});
    }
  }
  // Responds to a state query, and acknowledges the request with this number.
  void answer(const VenueStateRequested& state_request, std::uint64_t number, std::vector<ExecutionReported> executions,
              std::vector<VenuePosition> positions) {
    VenueStateReported state;
    state.request = state_request.request;
    state.complete = true;
    state.account = state_request.account;
    state.executions = std::move(executions);
    state.positions = std::move(positions);
    send_to_node(protocol::Report{++reports_, state});
    send_to_node(protocol::Taken{number, true, ""});
  }
  void send_to_node(const protocol::FromVenue& line) { socket_.write_line(protocol::text_of(line)); }
  void cut() { socket_.close(); }
  // The number of the request that wait_for() returned last.
  std::uint64_t number() const { return number_; }

 private:
  LineSocket listener_;
  LineSocket socket_;
  std::uint64_t sessions_ = 0, reports_ = 0, number_ = 0;
};

}  // namespace tally::test
