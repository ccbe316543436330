// Tests that a split which is booked late, or whose fills a restore has lost, gives the lots and gains of one booked on time.
#include <format>
#include <random>

#include "market/lots/conversion.hpp"
#include "node/account/admission/admit.hpp"
#include "node/account/lot_keeper.hpp"
#include "node/views/statements/equity_history.hpp"
#include "node/views/statements/reports.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"
#include "tests/actors/treasury/plans/restored_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

void book_admitted(auto& account, const AccountFact& fact) {
  Message command = BookFact{account.key(), OperatorId("ada"), fact};
  AdmissionContext context{.journal = &account.rig.journal(), .account = account.rig.shard(), .now = account.rig.now};
  REQUIRE_FALSE(admit(command, context));
  account.rig.submit(std::move(command));
}

// Does what the node's worker does.
void restate_lots(auto& account) {
  for (const LotsReplayed& lots : replayed_lots(account.rig.journal(), account.rig.shard())) account.rig.submit(lots);
}

// Both yearly exports, and each subscription's open lots and realized P&L.
std::string lots_and_gains(auto& account) {
  const ReportSource source{&account.rig.journal(), account.rig.shard()};
  const auto rounded = [](Money amount) {
    return whole_units(amount + Money::parse("0.0000005"), Money::parse("0.000001")).whole.text();
  };
  YearlyExport of_investors = yearly_export(source, std::nullopt, "all");
  AccountGains of_account = account_gains(source, "all");
  for (auto* gains : {&of_investors.gains, &of_account.gains})  // the order of different products does not matter
    std::ranges::stable_sort(*gains, {}, &RealizedGain::product);
  std::string text = gains_csv(of_investors) + account_gains_csv(of_account);
  for (const SubscriptionBook& book : account.treasury().subscriptions) {
    const Subscription::State& state = account.rig.template state<Subscription>(book.subscription.text());
    text += std::format("{} has realized {}\n", book.subscription.text(), rounded(state.realized));
    for (const Lot& lot : state.lots)
      text += std::format("  {} of day {} cost {}\n", lot.quantity.text(), lot.opened_at.ns / ns_per_day,
                          rounded(cost_basis(lot, 1)));
  }
  return text;
}

// Ann has two subscriptions. Trades are reported by the broker, so that their sizes do not depend on the booking.
class SplitAccount : public FactAccount {
 public:
  static constexpr std::array names{"ann", "ann2", "bob", "cy"};

  SplitAccount() {
    for (const char* name : {"ann", "bob", "cy"}) join(name, capital);
    deposit("ann", capital);
    AddSubscription second = subscription("ann2", capital);
    second.investor = InvestorId("ann");
    REQUIRE(submit(second).empty());
  }

  void trade_randomly(std::mt19937& random, std::int64_t around) {
    for (auto count = 1 + random() % 5; count > 0; --count) {
      const char* name = names[random() % names.size()];
      const std::int64_t quantity = static_cast<std::int64_t>(random() % 200) - 80;
      const std::string at_price = std::to_string(around + static_cast<std::int64_t>(random() % 5));
      price(at_price.c_str());
      if (quantity != 0) trade(name, std::to_string(quantity).c_str(), at_price.c_str());
      days(1);
    }
  }
};

enum class SplitBooking : std::uint8_t { on_time, late, late_after_a_typo };

std::string random_split_history(std::uint32_t seed, SplitBooking booking) {
  constexpr std::array<std::pair<std::int64_t, std::int64_t>, 4> ratios{{{2, 1}, {3, 2}, {1, 3}, {2, 7}}};
  std::mt19937 random(seed);
  SplitAccount account;
  account.trade_randomly(random, 100);
  const auto [new_shares, old_shares] = ratios[random() % ratios.size()];
  AccountFact split = account.split(new_shares, old_shares);
  split.price = Price::whole(102);
  if (booking == SplitBooking::on_time) book_admitted(account, split);
  const std::int64_t new_price = 100 * old_shares / new_shares;
  account.trade_randomly(random, new_price);
  if (booking == SplitBooking::late_after_a_typo) {
    AccountFact typo = split;
    typo.new_shares *= 10;
    book_admitted(account, typo);
    restate_lots(account);
    REQUIRE(account.reverse(account.rig.last<FactRecorded>().number).empty());
    restate_lots(account);
  }
  if (booking != SplitBooking::on_time) book_admitted(account, split);
  REQUIRE(account.rig.all<CommandDenied>().empty());
  restate_lots(account);
  account.trade_randomly(random, new_price);
  account.check_books();
  return lots_and_gains(account);
}

}  // namespace

TEST_CASE("A late split gives the lots and gains of one that is booked on time") {
  const auto seed = static_cast<std::uint32_t>(GENERATE(range(1, 25)));
  CAPTURE(seed);
  CHECK(random_split_history(seed, seed % 3 == 0 ? SplitBooking::late_after_a_typo : SplitBooking::late) ==
        random_split_history(seed, SplitBooking::on_time));
}

TEST_CASE("A cross after the ex-date is in new shares, although the split is booked later") {
  FactAccount account;
  account.join("ann", 10'000);
  account.join("bob", 5'000);
  account.signal("ann", 1);
  account.days(30);
  const AccountFact split = account.split(2, 1);
  account.price("50");
  account.rig.submit(SendSignal{account.key(), SignalSourceId("ann"), account.product, {0}, Ratio::parse("0.001")});
  account.signal("bob", 1);
  account.days(1);
  book_admitted(account, split);
  restate_lots(account);
  CHECK(account.of("ann").realized == Money{});
  CHECK(cost_basis(account.of("ann").lots, 1) == Money::whole(5'000));
  account.days(1);
  REQUIRE(account.of("ann").position == Quantity{});

  const ReportSource source{&account.rig.journal(), account.rig.shard()};
  const std::vector<RealizedGain> gains = yearly_export(source, InvestorId("ann"), "all").gains;
  REQUIRE(gains.size() == 2);
  for (const RealizedGain& gain : gains) {
    CHECK(std::pair(gain.cost, gain.gain) == std::pair(Money::whole(5'000), Money{}));
    CHECK(gain.days_held >= 30);
  }
  EquityHistory history;
  history.follow(source, false);
  const auto& trades = history.trades().by_investor().at(InvestorId("ann")).newest;
  REQUIRE(trades.size() == 1);
  CHECK(std::pair(trades.front().invested, trades.front().profit) == std::pair(Money::whole(10'000), Money{}));
}

TEST_CASE("Lost fills around a split give the lots and gains that the lost account had") {
  RestoredAccount account(/*fee_millionths=*/1'000);
  const ProductId product("A");
  const auto next_day = [&](const char* price_of_a) {
    account.wait_seconds(86'400);
    account.price("A", price_of_a);
    account.price("B", account.rig.market[ProductId("B")].mark.text());
    account.pass(20);
    return account.today();
  };
  const std::string before = next_day("100");
  account.pay_in("bob", 3'000);
  next_day("100");
  AccountFact split{FactKind::split, account.rig.now, product};
  split.price = Price::whole(100);
  split.new_shares = 2;
  split.old_shares = 1;
  book_admitted(account, split);
  const std::string after = next_day("55");
  account.reconcile();
  account.pay_out("bob", 11'000);
  const std::string expected = lots_and_gains(account);

  account.restore();
  const bool books_split_first = GENERATE(false, true);
  if (books_split_first) book_admitted(account, split);
  REQUIRE(account.record("bob", 3'000, before) == "");
  REQUIRE(account.record("bob", -11'000, after) == "");
  account.assign_all_to("bob");
  if (!books_split_first) book_admitted(account, split);
  restate_lots(account);
  CHECK(lots_and_gains(account) == expected);
}
