// How an account handles a venue's trade busts, invalid reports and outages.
#include <poll.h>
#include <sys/socket.h>

#include "node/core/failure.hpp"
#include "node/operations/node_operations.hpp"
#include "tests/node/venue_process/played_venue.hpp"

using namespace tally;
using namespace tally::test;

TEST_CASE("If the venue busts a trade that was assigned as a drift, a new drift opens at once") {
  const bool beyond_an_order = GENERATE(false, true);  // an overfill, or else a trade of an unknown order
  PlayedVenue venue;
  std::atomic<std::int64_t> held{0};
  const auto trade = [&](ClientOrderId order, std::int64_t quantity) {
    ExecutionReported fill;
    fill.order = order;
    fill.execution = ExecutionId("x-1");
    fill.type = ExecutionType::trade;
    fill.product = ProductId("SPY");
    fill.last_quantity = fill.cumulative_quantity = Quantity::whole(quantity);
    fill.last_price = Price::parse("475.31");
    fill.at = bar_of(0).closed_at;
    fill.account = AccountId("demo");
    held = quantity;
    venue.send_to_node(protocol::Report{0, fill});
  };
  std::thread venue_thread([&] {
    venue.welcome();
    try {
      while (const auto received = venue.hear()) {
        const auto& send = std::get<protocol::Send>(*received);
        if (const auto* question = get_if<VenueStateRequested>(&send.message))
          venue.answer(*question, send.number, {}, {{ProductId("SPY"), Quantity::whole(held)}});
        const auto* order = get_if<OrderCommanded>(&send.message);
        if (!order) continue;
        venue.send_to_node(protocol::Taken{send.number, true, ""});
        trade(order->order, static_cast<std::int64_t>(order->quantity.units() / Quantity::whole(1).units()) + 7);
      }
    } catch (const SocketError&) {  // the account disconnected during the response
    }
  });
  {
    OneOrder account(venue.address());
    const auto drift = [&] {  // the newest position drift
      const auto all = account.all<DriftDetected>();
      return all.empty() ? DriftDetected{} : all.back();
    };
    REQUIRE(eventually([&] { return !account.all<ReconciliationCompleted>().empty(); }));
    account.fund();
    const ClientOrderId order("by-telephone");
    if (beyond_an_order)
      account.wish(1, "w-1");
    else
      trade(order, 7);
    CHECK(eventually([&] { return drift().difference == Quantity::whole(7); }));
    account.node->settle();
    CAPTURE(account.story());

    ResolveDrift assignment;
    assignment.key = IdempotencyKey("r-1");
    assignment.by = OperatorId("ada");
    assignment.drift = drift().drift;
    assignment.reason = "a test";
    assignment.subscription = SubscriptionId("ada-spy");
    assignment.price = Price::parse("475.31");
    account.submit_command(assignment);
    account.node->settle();
    CHECK(account.all<ReconciliationCompleted>().back().clean);

    TradeRevisionReported bust;
    bust.order = beyond_an_order ? account.all<OrderCommanded>().front().order : order;
    bust.execution = ExecutionId("x-1");
    bust.revision = ExecutionId("b-1");
    bust.account = AccountId("demo");
    held = 0;
    venue.send_to_node(protocol::Report{0, bust});
    CHECK(eventually([&] { return drift().difference == Quantity::whole(-7); }));
  }
  venue_thread.join();
}

TEST_CASE("While the venue is unreachable, an investor with a position cannot withdraw, because its value is unknown") {
  PlayedVenue venue;
  std::atomic<bool> leave{false};
  std::promise<void> venue_returns;
  std::thread venue_thread([&] {
    std::vector<VenuePosition> held;
    const auto play = [&] {
      venue.welcome();
      while (const auto received = venue.hear()) {
        const auto& send = std::get<protocol::Send>(*received);
        if (leave.exchange(false)) return venue.cut();
        if (const auto* question = get_if<VenueStateRequested>(&send.message)) venue.answer(*question, send.number, {}, held);
        const auto* order = get_if<OrderCommanded>(&send.message);
        if (!order) continue;
        venue.send_to_node(protocol::Taken{send.number, true, ""});
        ExecutionReported fill;
        fill.order = order->order;
        fill.execution = ExecutionId("x-1");
        fill.type = ExecutionType::trade;
        fill.product = order->batch.product;
        fill.last_quantity = fill.cumulative_quantity = order->quantity;
        fill.last_price = Price::parse("475.31");
        fill.account = order->account;
        held = {{fill.product, fill.last_quantity}};
        venue.send_to_node(protocol::Report{0, fill});
      }
    };
    play();
    venue_returns.get_future().wait();
    try {
      play();
    } catch (const SocketError&) {  // the account disconnected during the response
    }
  });
  {
    OneOrder account(venue.address());
    const auto withdraw = [&](const char* investor, const std::string& key) {
      WithdrawFunds withdrawal;
      withdrawal.key = IdempotencyKey(key);
      withdrawal.investor = InvestorId(investor);
      withdrawal.amount = Money::whole(1);
      return account.node->command(withdrawal, "test");
    };
    REQUIRE(eventually([&] { return !account.all<ReconciliationCompleted>().empty(); }));
    account.fund();
    DepositFunds deposit;
    deposit.key = IdempotencyKey("d");
    deposit.investor = InvestorId("bob");
    deposit.amount = Money::whole(100);
    account.submit_command(deposit);
    account.wish(1, "w-1");
    CHECK(eventually([&] { return !account.all<FillSplit>().empty(); }));
    CHECK(withdraw("ada", "before").accepted);

    leave = true;
    account.submit_command(RequestReconciliation{IdempotencyKey("q"), "a test"});
    int queried = 0;
    CHECK(eventually([&] { return withdraw("ada", "w-" + std::to_string(++queried)).refusal.starts_with("PRICE_UNKNOWN: "); }));
    CHECK(withdraw("ada", "before").accepted);  // a retry of a paid withdrawal has no effect
    CHECK(withdraw("bob", "w").accepted);       // bob has no position

    venue_returns.set_value();
    CHECK(eventually([&] { return withdraw("ada", "after").accepted; }));
  }
  venue_thread.join();
}

TEST_CASE("Drills and fault injection are refused unless the venue reports that it is simulated") {
  for (const bool is_simulated : {false, true}) {
    PlayedVenue venue;
    std::promise<void> queried;
    std::thread venue_thread([&] {
      venue.welcome(is_simulated);
      try {
        for (bool first = true; auto received = venue.hear();) {
          if (std::exchange(first, false)) queried.set_value();
          const auto* send = std::get_if<protocol::Send>(&*received);
          if (const auto* question = send ? get_if<VenueStateRequested>(&send->message) : nullptr)
            venue.answer(*question, send->number, {}, {});
        }
      } catch (const SocketError&) {  // the account disconnected during the response
      }
    });
    OneOrder account(venue.address());
    queried.get_future().wait();  // the handshake is complete
    auto operations = node_operations(*account.node, [] {});
    const auto outcome_of = [&](const char* op, const boost::json::object& request) {
      try {
        operations.at(op)(request);
        return std::string("done");
      } catch (const Denied& failed) {
        return std::string(failed.what()).substr(0, 13);
      }
    };
    const std::string expected = is_simulated ? "done" : "NOT_SIMULATED";
    CHECK(outcome_of("drill", {{"drill", "d"}, {"what", "begun"}, {"text", "t"}}) == expected);
    CHECK(outcome_of("crash", {{"entity", "signal/SPY"}, {"by", "ada"}}) == expected);
    CHECK(outcome_of("fail", {{"entity", "signal/SPY"}, {"times", 1}, {"cause", "c"}}) == expected);
    CHECK(account.all<AlertTriggered>().size() == (is_simulated ? 1u : 0u));
    operations.clear();  // their health monitor has a thread that uses the node
    account.node.reset();
    venue_thread.join();
  }
}

TEST_CASE("A trade with an invalid price is not booked, and is recovered from the venue's records") {
  PlayedVenue venue;
  std::thread venue_thread([&] {
    venue.welcome();
    const auto sent = venue.wait_for<OrderCommanded>();
    ExecutionReported fill;
    fill.order = sent.order;
    fill.execution = ExecutionId("x-1");
    fill.type = ExecutionType::trade;
    fill.product = sent.batch.product;
    fill.side = sent.side;
    fill.last_quantity = fill.cumulative_quantity = sent.quantity;
    fill.last_price = Price::parse("-475.40");
    fill.account = sent.account;
    venue.send_to_node(protocol::Taken{venue.number(), true, ""});
    venue.send_to_node(protocol::Report{1'000, fill});
    fill.last_price = Price::parse("475.40");
    while (auto received = venue.hear())
      if (const auto* send = std::get_if<protocol::Send>(&*received))
        if (const auto* question = get_if<VenueStateRequested>(&send->message))
          venue.answer(*question, send->number, {fill}, {{sent.batch.product, sent.quantity}});
  });
  OneOrder account(venue.address());
  REQUIRE(eventually([&] { return !account.all<ReconciliationCompleted>().empty(); }));
  account.fund();
  account.wish(1, "w-1");
  REQUIRE(eventually([&] { return !account.all<OrderFilled>().empty(); }));
  account.node->settle();
  CHECK(account.all<OrderFilled>().size() == 1);
  CHECK(account.all<OrderFilled>().front().last_price == Price::parse("475.40"));
  std::size_t alerts = 0;
  for (const AlertTriggered& alert : account.all<AlertTriggered>()) alerts += alert.rule == RuleId("IMPOSSIBLE_PRICE");
  CHECK(alerts == 1);
  account.node.reset();
  venue_thread.join();
}

TEST_CASE("A venue that sends unreadable messages is recorded once, retried rarely, and used again when it recovers") {
  const LineSocket listener = LineSocket::listen_tcp("127.0.0.1:0");
  std::atomic<bool> understood{false}, is_finished{false};
  std::atomic<int> logins{0};
  const auto play = [&](LineSocket socket) {
    while (const auto line = socket.read_line(protocol::request_bytes_max)) {
      const protocol::ToVenue received = protocol::read_to_venue(*line);
      const auto answer_with = [&](const protocol::FromVenue& with) { socket.write_line(protocol::text_of(with)); };
      if (std::holds_alternative<protocol::Ping>(received)) answer_with(protocol::Pong{});
      if (std::holds_alternative<protocol::Login>(received)) {
        ++logins;
        answer_with(protocol::Welcome{1, "venue/paper", 0, true});
      }
      const auto* send = std::get_if<protocol::Send>(&received);
      const auto* question = send ? get_if<VenueStateRequested>(&send->message) : nullptr;
      if (!question) continue;
      VenueStateReported state;
      state.request = question->request;
      state.complete = true;
      state.account = question->account;
      std::string answer = protocol::text_of(protocol::FromVenue(protocol::Report{1, state}));
      if (!understood) answer.replace(answer.find("\"complete\""), 10, "\"whole\"");
      socket.write_line(answer);
      answer_with(protocol::Taken{send->number, true, ""});
    }
  };
  std::thread venue_thread([&] {
    while (!is_finished) {
      pollfd waits{listener.fd(), POLLIN, 0};
      if (::poll(&waits, 1, 20) != 1) continue;
      LineSocket socket(::accept4(listener.fd(), nullptr, nullptr, SOCK_CLOEXEC));
      socket.give_up_after(10);
      try {
        play(std::move(socket));
      } catch (const SocketError&) {  // the node disconnected
      }
    }
  });
  {
    OneOrder account(listener.local_address());
    const auto alerts = [&] {
      std::size_t count = 0;
      for (const AlertTriggered& alert : account.all<AlertTriggered>()) count += alert.rule == RuleId("VENUE_NOT_UNDERSTOOD");
      return count;
    };
    REQUIRE(eventually([&] { return alerts() == 1; }));
    std::this_thread::sleep_for(std::chrono::milliseconds(2'500));
    CHECK(logins <= 4);
    CHECK(alerts() == 1);
    CHECK(account.all<RequestReconciliation>().size() <= 2);
    CHECK(account.all<ReconciliationCompleted>().empty());
    understood = true;
    REQUIRE(eventually([&] { return !account.all<ReconciliationCompleted>().empty(); }));
    CHECK(account.all<ReconciliationCompleted>().front().clean);
  }
  is_finished = true;
  venue_thread.join();
}
