// Tests of how traces flag an intent's residual (unfilled quantity), and how statements and the ledger show a drift
// (reconciliation break).
#include "node/views/account_books.hpp"
#include "node/views/trace.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const Symbol account("acct");
const ProductId spy("SPY");
const BatchId batch{spy, BatchKind::shared, 1};

IntentId intent(const char* subscription) { return {SubscriptionId(subscription), 1}; }

struct ResidualJournal {
  MemoryJournal journal;

  void append_entry(std::vector<Message> messages) {
    Entry entry;
    entry.offset = journal.end(account) + 1;
    for (Message& message : messages) entry.events.push_back({{EntityKind::netting_book, account}, 1, std::move(message)});
    journal.append(account, entry);
  }
  void add_intent(const char* subscription, std::int64_t open) {
    IntentCreated created;
    created.intent = intent(subscription);
    created.product = spy;
    created.open = created.target = Quantity::whole(open);
    append_entry({created});
  }
  std::string flag_of(const char* subscription) { return traces(journal, account, intent(subscription)).at(0).operator_flag; }
};

DriftDetected drift(std::uint64_t number, DriftKind kind, std::int64_t difference) {
  DriftDetected detected;
  detected.drift = number;
  detected.kind = kind;
  detected.product = spy;
  detected.difference = Quantity::whole(difference);
  return detected;
}

FillSplit split(const std::vector<std::pair<const char*, std::int64_t>>& parts) {
  FillSplit split;
  split.batch = batch;
  for (const auto& [subscription, quantity] : parts)
    split.rows.push_back({intent(subscription), {}, Quantity::whole(quantity), {}, {}, {}});
  return split;
}

}  // namespace

TEST_CASE("A residual is flagged at every intent that has one, and at no other") {
  ResidualJournal residual_journal;
  for (const char* name : {"a", "b", "c"}) residual_journal.add_intent(name, 2);
  NettingBatchFormed formed;
  formed.batch = batch;
  for (const char* name : {"a", "b", "c"}) formed.rows.push_back({intent(name), {}, {}, {}, Quantity::whole(2)});
  residual_journal.append_entry({formed});
  residual_journal.append_entry({split({{"a", 2}, {"b", 1}})});
  IntentsReturned returned;
  returned.batch = batch;
  returned.rule = RuleId("ORDER_EXPIRED");
  returned.rows = {{intent("b"), Quantity::whole(1)}, {intent("c"), Quantity::whole(2)}};
  residual_journal.append_entry({returned, drift(1, DriftKind::target_residual, 3)});
  CHECK(residual_journal.flag_of("a") == "done");
  CHECK(residual_journal.flag_of("b") == "drift visible for review");
  CHECK(residual_journal.flag_of("c") == "drift visible for review");

  SECTION("a position drift flags no intent") {
    residual_journal.add_intent("d", 1);
    residual_journal.append_entry({drift(2, DriftKind::position, 5)});
    CHECK(residual_journal.flag_of("d") == "working");
  }
  SECTION("a late fill that completes one leaves the other flagged") {
    residual_journal.append_entry({split({{"b", 1}})});
    CHECK(residual_journal.flag_of("b") == "done");
    CHECK(residual_journal.flag_of("c") == "drift visible for review");
  }
}

TEST_CASE("A cash drift shows its currency while it is open, and counts as account cash once it is assigned") {
  AccountBooks books;
  DriftDetected detected = drift(1, DriftKind::cash, 0);
  detected.amount = Money::parse("-0.5");
  detected.currency = "BNB";
  detected.cause = "fee";
  DriftResolved resolved;
  resolved.drift = 1;
  resolved.kind = DriftKind::cash;
  resolved.resolution = DriftResolution::assigned;
  resolved.product = spy;
  resolved.amount = Money::whole(-300);
  resolved.investor = InvestorId("ann");
  Entry entry;
  entry.events.push_back({{EntityKind::reconciliation, account}, 1, detected});
  books.fold(entry);
  CHECK(size_of(books.drifts.at(1), "USD") == "-0.5 BNB");
  CHECK(books.drifts.at(1).cause == "fee");
  CHECK(books.cash == Money{});
  entry.events.clear();
  entry.events.push_back({{EntityKind::reconciliation, account}, 2, resolved});
  books.fold(entry);
  CHECK(books.cash == Money::whole(-300));
  CHECK(books.positions.empty());
  CHECK(books.drifts.at(1).given_to == InvestorId("ann"));
}
