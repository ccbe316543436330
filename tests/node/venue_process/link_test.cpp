// An account against a venue that is reached over a socket: the same books as with an embedded one, and nothing twice, whatever
// becomes of the connection.
#include <boost/json.hpp>

#include "app/free_address.hpp"
#include "messages/json.hpp"
#include "node/venue/send_cap.hpp"
#include "tests/node/venue_process/played_venue.hpp"

using namespace tally;
using namespace tally::test;

namespace {

std::size_t reports_of(const Journal& journal, Symbol shard, bool inputs) {
  std::size_t count = 0;
  for_each_entry(journal, shard, 1, journal.committed(shard), [&](const Entry& entry) {
    for (const Event& event : entry.events)
      count += std::holds_alternative<ExecutionReported>(event.body) && (event.stream.kind == EntityKind::none) == inputs;
  });
  return count;
}

// What moved money or positions, in order.
std::vector<std::string> books_of(const Journal& journal, Symbol account) {
  std::vector<std::string> books;
  for_each_entry(journal, account, 1, journal.committed(account), [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (std::holds_alternative<OrderFilled>(event.body) || std::holds_alternative<FillSplit>(event.body) ||
          std::holds_alternative<InvestorLedgerUpdated>(event.body) || std::holds_alternative<PositionUpdated>(event.body) ||
          std::holds_alternative<WithdrawalSettled>(event.body))
        books.push_back(boost::json::serialize(to_json(event.body)));
  });
  return books;
}

bool same_reports(const VenueAtHome& venue, const Journal& journal) {
  return reports_of(journal, Symbol("demo"), true) == reports_of(*venue.journal, venue.node.shard(), false);
}

// Returns when the deadlines that a bar brought are taken, and what they led to is done: the tree is asked behind the clock.
void take_deadlines(AccountNode& account) {
  account.settle();
  account.node().tree(Symbol("demo"));
  account.settle();
}

// Shows a venue bars, and waits until the account has them, every report, and what they led to.
void show_and_wait(VenueAtHome& venue, const Journal& journal, AccountNode& account, std::span<const BarObserved> bars) {
  venue.show(bars);
  REQUIRE(eventually([&] {
    for (const BarObserved& bar : bars)
      if (const auto mark = account.market().mark(bar.product); !mark || mark->at < bar.closed_at) return false;
    return true;
  }));
  take_deadlines(account);
  REQUIRE(eventually([&] { return same_reports(venue, journal); }));
}

}  // namespace

TEST_CASE("An account's books are the same, to the last field, with a venue of its own process and with an embedded one") {
  const Profile profile = AccountStory::default_profile();
  AccountStory* telling = nullptr;
  AccountStory embedded(std::make_shared<MemoryJournal>(), profile, [&](std::span<const BarObserved> bars) {
    telling->node().show(bars, "test:bars");
    take_deadlines(telling->node());
  });
  telling = &embedded;
  embedded.tell();
  VenueAtHome venue(profile);
  AccountStory* told = nullptr;
  const auto journal = std::make_shared<MemoryJournal>();
  AccountStory story(journal, remote(profile, venue.server.address()),
                     [&](std::span<const BarObserved> bars) { show_and_wait(venue, *journal, told->node(), bars); });
  told = &story;
  story.tell();
  const auto books = books_of(story.journal(), story.account());
  REQUIRE(books.size() > 20);
  REQUIRE(books == books_of(embedded.journal(), embedded.account()));
  const VenueAudit audit = venue.audit();
  REQUIRE(audit.arrived_again.empty());
  REQUIRE(audit.executions.size() == all_of<OrderFilled>(story.journal(), story.account()).size());
  REQUIRE_THROWS_AS(story.node().show({}, "test"), std::logic_error);
}

TEST_CASE(
    "An order that was written when the connection was cut stays unknown, is never written again, and is settled by what the "
    "venue says") {
  PlayedVenue venue;
  std::thread playing;
  OrderCommanded sent;
  std::vector<ExecutionReported> fills;
  std::promise<void> cut;
  std::size_t orders_after = 0;
  playing = std::thread([&] {
    venue.welcome();
    sent = venue.wait_for<OrderCommanded>();
    venue.cut();
    cut.set_value();
    venue.welcome();
    ExecutionReported fill;
    fill.order = sent.order;
    fill.execution = ExecutionId("x-1");
    fill.type = ExecutionType::trade;
    fill.product = sent.batch.product;
    fill.side = sent.side;
    fill.last_quantity = sent.quantity;
    fill.last_price = Price::parse("475.40");
    fill.cumulative_quantity = sent.quantity;
    fill.account = sent.account;
    while (auto said = venue.hear()) {
      const auto& send = std::get<protocol::Send>(*said);
      if (const auto* question = get_if<VenueStateRequested>(&send.message))
        venue.answer(*question, send.number, {fill}, {{sent.batch.product, sent.quantity}});
      orders_after += std::holds_alternative<OrderCommanded>(send.message);
    }
  });
  OneOrder account(venue.address());
  REQUIRE(eventually([&] { return !account.all<ReconciliationCompleted>().empty(); }));
  account.fund();
  account.wish(1, "w-1");
  cut.get_future().get();
  REQUIRE(eventually([&] { return !account.all<OrderInDoubt>().empty(); }));
  REQUIRE(eventually([&] { return !account.all<OrderFilled>().empty(); }));
  account.node->settle();
  CHECK(account.all<OrderInDoubt>().size() == 1);
  CHECK(account.all<OrderFilled>().size() == 1);
  CHECK(account.all<OrderCommanded>().size() == 1);
  CHECK(account.all<ReconciliationCompleted>().back().clean);
  account.node.reset();
  playing.join();
  CHECK(orders_after == 0);
}

TEST_CASE("A venue that is there and answers no question keeps no node from starting") {
  PlayedVenue venue;
  std::thread playing([&] {
    venue.welcome();
    while (venue.hear()) {
    }
  });
  OneOrder account(venue.address());  // is made when all is settled
  CHECK_FALSE(account.all<RequestReconciliation>().empty());
  CHECK(account.all<ReconciliationCompleted>().empty());
  account.node.reset();
  playing.join();
}

TEST_CASE("Without the right to act nothing is written, not even a login; when it is lost an order is refused before the write") {
  VenueAtHome venue(venue_test_profile());
  std::atomic<bool> may{false};
  OneOrder account(venue.server.address(), {[&] { return may.load(); }, [] { return std::uint64_t{7}; }, nullptr, {}});
  REQUIRE(venue.lines(VenueSight::login).empty());
  const BarObserved bar = bar_of(0);
  venue.show({&bar, 1});
  may = true;
  REQUIRE(eventually([&] { return venue.lines(VenueSight::login).size() == 1; }));
  REQUIRE(venue.lines(VenueSight::login).front().term == 7);
  REQUIRE(eventually([&] { return !account.all<ReconciliationCompleted>().empty(); }));
  account.node->settle();
  account.fund();
  may = false;
  account.wish(1, "w-1");
  account.node->settle();
  CAPTURE(account.story());
  REQUIRE(account.all<OrderCommanded>().size() == 1);
  REQUIRE(account.all<OrderSendReported>().front().outcome == SendOutcome::refused_locally);
  REQUIRE(venue.lines(VenueSight::order).empty());
}

TEST_CASE("An order for which there is no connection waits a moment, then is refused: it never left") {
  OneOrder account(free_address());
  account.fund();
  const BarObserved bar = bar_of(0);
  account.node->see(std::array{MarkCaptured{bar.product, bar.close, "test", bar.closed_at, {}}}, {});
  account.wish(0, "flat");  // nothing to close: no order
  account.node->settle();
  REQUIRE(account.all<VenueStateReported>().size() >= 1);
  for (const VenueStateReported& report : account.all<VenueStateReported>()) REQUIRE_FALSE(report.complete);
  REQUIRE(account.all<OrderCommanded>().empty());  // openings wait for a clean comparison
}

TEST_CASE("The last hop's cap lets through so many orders and so much money a second, and more a second later") {
  SendCap cap({3, Money::whole(1'000)});
  constexpr std::int64_t second = 1'000'000'000;
  CHECK(cap.admit(0, Money::whole(400)));
  CHECK_FALSE(cap.admit(1, Money::whole(601)));
  CHECK(cap.admit(1, Money::whole(600)));
  CHECK_FALSE(cap.admit(second - 1, Money::whole(1)));
  CHECK(cap.admit(second, Money::whole(1)));
  CHECK(cap.admit(second, Money{}));
  CHECK_FALSE(cap.admit(second, Money{}));
  CHECK(cap.admit(2 * second, Money::whole(1'000)));
}

TEST_CASE("An order that alone is worth more than the last hop's cap leaves by itself: what is held can always be closed") {
  SendCap cap({3, Money::whole(1'000)});
  constexpr std::int64_t second = 1'000'000'000;
  CHECK(cap.admit(0, Money::whole(1)));
  CHECK_FALSE(cap.admit(second - 1, Money::whole(4'000)));
  CHECK(cap.admit(second, Money::whole(4'000)));
  CHECK_FALSE(cap.admit(2 * second - 1, Money::whole(1)));
  CHECK_FALSE(cap.admit(2 * second - 1, Money::whole(4'000)));
  CHECK(cap.admit(2 * second, Money::whole(4'000)));
}
