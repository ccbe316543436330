// Tests of the reconciliation results that allow entries again after a node starts.
#include "tests/actors/risk_authority/account.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::test;

namespace {

// Unless `is_new` is set, the account has an equity of 1,000,000 and is trading.
struct RestartedAccount {
  explicit RestartedAccount(bool is_new = false) : account(is_new ? Account() : Account::ready()) { account.mark("ETH", 50); }

  void drift(const char* product) {
    account.give(DriftDetected{++drifts, DriftKind::position, ProductId(product), {}, {}, Quantity::whole(-5), "", account.now});
  }
  // The balance is not compared if `missing` is not given.
  std::vector<Message> compare(std::uint64_t differences, std::optional<std::int64_t> missing = {}, std::int64_t awaited = 0) {
    ReconciliationCompleted completed{++requests, differences == 0, differences};
    if (missing) completed.cash = CashCheck{Money::whole(*missing), Money::whole(awaited), {}, {}, {}, {}};
    return account.give(completed);
  }
  std::string denial(const char* product = "BTC") {
    const auto rejected = all_of<RiskRejected>(account.judge(product, {{0, 1}}));
    return rejected.empty() ? "" : std::string(rejected.front().rule.text());
  }

  Account account;
  std::uint64_t drifts = 0, requests = 1;
};

}  // namespace

TEST_CASE("After a start, missing cash blocks entries only if it has grown by more than a thousandth of the equity") {
  struct Row {
    std::int64_t missing_before, awaited_before, missing_after;
    const char* denial;
  };
  for (const Row& row : {Row{12, 0, 12, ""}, Row{50'000, 0, 50'000, ""}, Row{50'000, 0, 20'000, ""}, Row{0, 5'000, 5'000, ""},
                         Row{0, 0, 12, ""}, Row{12, 0, 1'012, ""}, Row{12, 0, 1'013, "NOT_RECONCILED"}}) {
    CAPTURE(row.missing_before, row.awaited_before, row.missing_after);
    RestartedAccount restarted;
    restarted.compare(row.missing_before > 0 ? 1 : 0, row.missing_before, row.awaited_before);
    for (int start = 0; start < 2; ++start) {
      restarted.account.start();
      CHECK(restarted.denial() == "NOT_RECONCILED");
      restarted.compare(1, row.missing_after);
      CHECK(restarted.denial() == row.denial);
    }
  }
}

TEST_CASE("After a start, a known position drift blocks only its product, and a new one blocks all until it ends") {
  RestartedAccount restarted;
  restarted.compare(1, 12);
  restarted.drift("ETH");
  restarted.account.start();
  restarted.account.start();
  restarted.compare(3);  // the third difference is inconclusive
  CHECK(restarted.denial() == "NOT_RECONCILED");
  restarted.compare(2);
  CHECK(restarted.denial() == "");
  CHECK(restarted.denial("ETH") == "DRIFT_OPEN");
  for (int start = 0; start < 2; ++start) {
    restarted.account.start();
    if (start == 0) restarted.drift("SOL");
    restarted.compare(3);
    CHECK(restarted.denial() == "NOT_RECONCILED");
  }
  DriftResolved resolved;
  resolved.resolution = DriftResolution::explained_by_fills;
  resolved.product = ProductId("SOL");
  restarted.account.give(resolved);
  restarted.compare(2);
  CHECK(restarted.denial() == "");
}

TEST_CASE("A known position drift does not excuse cash that goes missing during a restart") {
  for (const std::int64_t deficit : {0, 30'000, 31'000, 31'001}) {
    CAPTURE(deficit);
    RestartedAccount restarted;
    const auto compare = [&](std::int64_t unproven, bool skipped) {
      restarted.account.give(
          ReconciliationCompleted{++restarted.requests, false, 1, {}, false, {}, skipped, Money::whole(unproven)});
    };
    restarted.drift("ETH");
    compare(30'000, false);  // the cost of a purchase whose price is unknown
    compare(0, true);
    restarted.account.start();
    compare(deficit, false);
    CHECK(restarted.denial() == (deficit > 31'000 ? "NOT_RECONCILED" : ""));
  }
}

TEST_CASE("A new account and a restored journal need a clean reconciliation") {
  struct Row {
    bool is_new;
    std::uint64_t generation;
  };
  for (const Row& row : {Row{true, 0}, Row{false, 2}}) {
    CAPTURE(row.is_new, row.generation);
    RestartedAccount restarted(row.is_new);
    restarted.compare(1, 12);
    for (int start = 0; start < 2; ++start) {
      restarted.account.start(row.generation);
      restarted.compare(1, 12);
      CHECK_FALSE(restarted.account.state().armed);
    }
    restarted.compare(0, 0);
    CHECK(restarted.account.state().armed);
  }
}

TEST_CASE("An entry that waited during a start is released despite a known break, even long after a restore") {
  RestartedAccount restarted;
  restarted.account.start(2);
  restarted.compare(0, 0);
  restarted.compare(1, 12);
  restarted.account.start(2);
  EntryDeferred deferred;
  deferred.product = ProductId("BTC");
  deferred.obstacle = RuleId("NOT_RECONCILED");
  restarted.account.give(deferred);
  CHECK(all_of<EntriesUnblocked>(restarted.compare(2, 12)).empty());
  CHECK(all_of<EntriesUnblocked>(restarted.compare(1, 12)).size() == 1);
}
