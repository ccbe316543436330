// Tests of BrokerRecord (a broker process's order state) when it is completed from an extract of the account's journal.
#include "node/broker/broker_record.hpp"
#include "node/venue/journal_extract.hpp"
#include "node/venue/venue_protocol.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/starts/counted_reads.hpp"

using namespace tally;

namespace {

const Time noon{1'700'000'000 * ns_per_s};
const ProductId stock("SPY");

// An account that holds 100 shares after `fills` single shares of its open exit were sold.
JournalExtracted with_open_exit(int fills) {
  ExtractedOrder order{
      ClientOrderId("T1"), {stock, BatchKind::shared, 1}, Side::sell, OrderType::market, Quantity::whole(100 + fills)};
  order.commanded_at = noon;
  order.placements = {{"T1", noon + ns_per_s, "here"}};
  for (int fill = 0; fill < fills; ++fill)
    order.fills.push_back({ExecutionId(std::to_string(fill)), Quantity::whole(1), Price::whole(10)});
  return {AccountId("demo"), noon, {order}, true, noon, noon, std::vector{VenuePosition{stock, Quantity::whole(100)}}};
}

ExecutionReported report_on_exit(ExecutionType type) {
  ExecutionReported report;
  report.order = ClientOrderId("T1");
  report.execution = ExecutionId("late");
  report.type = type;
  report.product = stock;
  report.side = Side::sell;
  report.last_quantity = Quantity::whole(30);
  report.at = noon;
  return report;
}

std::string line_of(const JournalExtracted& page) {
  return venue_protocol::text_of(venue_protocol::ToVenue(venue_protocol::Send{1, page}));
}

}  // namespace

TEST_CASE("An extract is the same after it was sent in short pages") {
  const JournalExtracted sent = with_open_exit(1'000);
  JournalExtracted received = pages_of(sent).front();  // left by a session that ended
  received.at = {};
  for (const JournalExtracted& page : pages_of(sent)) {
    CHECK(line_of(page).size() < 20'000);
    append_page(received, page);
  }
  CHECK(line_of(received) == line_of(sent));
}

TEST_CASE("A new record counts the journal's fills and its own once, in the order and in the position") {
  BrokerRecord record("here");
  record.apply(Message(report_on_exit(ExecutionType::trade)), noon);
  const JournalExtracted extract = with_open_exit(2);
  for (int login = 0; login < 2; ++login) record.apply(Message(record.missing_from_record(extract)), noon);
  CHECK(record.find("T1")->filled == Quantity::whole(32));
  CHECK(record.missing_from_account(extract).size() == 1);
  OrderCommanded order = record.find("T1")->command;
  CHECK(record.flags(order).reduce_only);
  order.quantity += Quantity::whole(1);
  CHECK(record.flags(order).short_sale);
}

TEST_CASE("A stale record reopens an order that another process has replaced") {
  BrokerRecord record("here");
  JournalExtracted extract = with_open_exit(0);
  record.apply(Message(extract), noon);
  record.apply(Message(report_on_exit(ExecutionType::canceled)), noon);
  CHECK_FALSE(record.find("T1")->sent_elsewhere);
  extract.orders.front().placements.push_back({"L2", noon + ns_per_day, "there"});
  record.apply(Message(record.missing_from_record(extract)), noon);
  CHECK(record.missing_from_account(extract).empty());
  REQUIRE(record.open_orders().size() == 1);
  CHECK(record.find("L2")->sent_elsewhere);
}

TEST_CASE("A record starts from its cache, and still knows its orders, fills and facts") {
  const Symbol shard("venue/broker");
  CountedReads journal(std::make_shared<MemoryJournal>());
  const auto append = [&](Message message) {
    Entry entry;
    entry.offset = journal.end(shard) + 1;
    entry.at = entry.recorded_at = noon;
    entry.events.push_back({EntityRef{}, 0, std::move(message)});
    journal.append(shard, entry);
  };
  FactReported fact;
  fact.id = ExecutionId("interest");
  append(with_open_exit(2));
  append(report_on_exit(ExecutionType::trade));
  append(fact);
  for (int bar = 0; bar < 2'000; ++bar) append(BarObserved{});
  read_broker_record(journal, shard, "here");
  CHECK(journal.entries() > 2'000);

  const BrokerRecord record = read_broker_record(journal, shard, "here");
  CHECK(journal.entries() < 10);
  CHECK(record.open_orders().at(0).filled == Quantity::whole(32));
  CHECK(record.expected_position(stock) == Quantity::whole(70));
  CHECK_FALSE(record.is_new_report(report_on_exit(ExecutionType::trade)));
  CHECK(std::get<FactReported>(record.supplementary_reports(noon, noon).at(0)).id == fact.id);
  CHECK_FALSE(record.find("T1")->sent_elsewhere);
  CHECK(read_broker_record(journal, shard, "there").find("T1")->sent_elsewhere);
}

TEST_CASE("A record lists the fills of a restored account's gap until it has reconciled them, whatever their age") {
  BrokerRecord record("here");
  const bool ends_later = GENERATE(false, true);
  if (ends_later) record.apply(Message(with_open_exit(0)), noon);
  record.apply(Message(report_on_exit(ExecutionType::trade)), noon);
  record.apply(Message(report_on_exit(ExecutionType::canceled)), noon + 3 * ns_per_day);
  const Time restored_at = noon + BrokerRecord::kept_ns + (ends_later ? ns_per_day : 0);
  VenueStateReported state;
  state.complete = true;
  record.apply(Message(state), restored_at);
  const Time backup = noon + -ns_per_day;
  record.apply(Message(JournalExtracted{AccountId("demo"), restored_at, {}, true, backup, backup}), restored_at);
  record.apply(Message(BarObserved{}), restored_at + ns_per_s);
  CHECK(record.executions(backup).size() == 1);
  for (const int days : {1, 10}) record.apply(Message(state), restored_at + days * ns_per_day);
  CHECK(record.executions(backup).empty());
}
