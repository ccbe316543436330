#include "files/time_text.hpp"
#include "messages/formats.hpp"
#include "node/views/statements/closing.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/starts/counted_reads.hpp"

using namespace tally;

TEST_CASE("A period report starts from the last close, and equals one that reads the whole journal") {
  const Symbol account("fund");
  CountedReads journal(std::make_shared<MemoryJournal>());
  const auto record = [&](const std::string& date, const std::vector<Message>& messages) {
    Entry entry;
    entry.offset = entry.correlation = journal.end(account) + 1;
    entry.at = entry.recorded_at = time_of_iso(date + "T12:00:00Z");
    for (const Message& message : messages) entry.events.emplace_back().body = message;
    journal.append(account, entry);
  };
  const InvestorId ann("ann");
  const InvestorLedgerUpdated deposit{IdempotencyKey("k"), ann, {}, LedgerReason::deposit, Money::parse("1234.56")};
  record("2026-01-05", {AccountConfigured{AccountId(account), {}, "USD", one_cent}});
  for (int i = 0; i < 1'200; ++i) record("2026-01-05", std::vector<Message>(10, deposit));  // more than one cache row
  const ReportSource source{&journal, account};
  record("2026-01-07", {ShardStarted{"node", "test", {}, 0, newest_rules}});
  const ClosePeriod close = prepare_close(source, "2026-01");
  CHECK(close.seal.layout == statement_layout);
  record("2026-02-02", {close});
  record("2026-02-02", {PeriodClosed{close.key, close.by, close.seal, {}}});
  record("2026-02-03", {deposit});

  const auto february = [&] { return statement_file(period_statement(source, ann, "2026-02"), StatementFormat::csv); };
  journal.entries();
  const std::string from_the_start = february();
  CHECK(journal.entries() > 1'200);
  CHECK(february() == from_the_start);
  CHECK(returns_report(source, ann, "all").investors.at(0).returns.deposits == Money::parse("14815954.56"));
  CHECK(journal.entries() < 100);
}

TEST_CASE("A period is sealed in the newest layout, also if an earlier release recorded it") {
  const Symbol account("fund");
  MemoryJournal journal;
  Entry entry;
  entry.offset = 1;
  entry.at = entry.recorded_at = time_of_iso("2026-01-05T12:00:00Z");
  entry.events.emplace_back().body = ShardStarted{"node", "test", {}, 0, 8};
  entry.events.emplace_back().body = AccountConfigured{AccountId(account), {}, "USD", one_cent};
  journal.append(account, entry);
  CHECK(prepare_close({&journal, account}, "2026-01").seal.layout == statement_layout);
}
