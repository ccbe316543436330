// Test fixture for restored backups. Bob has 10,000 in the plan of PlanAccount, and the broker reports its cash.
#pragma once

#include "actors/treasury/periods/calendar.hpp"
#include "tests/actors/treasury/plans/plan_account.hpp"

namespace tally::account {

struct RestoredAccount : PlanAccount {
  Offset backup = 0;

  explicit RestoredAccount(std::int64_t fee_millionths = 0) {
    rig.venue = scenario::HandVenue(fee_millionths);
    balance = Money::whole(10'000);
    trades_move_balance = true;
    reconcile();
    pay_in("bob", 10'000);
    back_up();
  }

  void back_up() { backup = rig.journal().end(rig.shard()); }
  void restore() {
    rig.restore(backup, true);
    rig.host().watch_prices();
    wait_seconds(2);
  }
  void reconcile() { run(RequestReconciliation{key(), "operator"}); }
  std::string today() { return local_date_text(treasury(), rig.now); }
  bool knows(InvestorId investor) { return treasury().account_index.contains(investor); }

  void pay_in(const char* name, std::int64_t amount) {
    *balance += Money::whole(amount);
    const InvestorId investor(name);
    REQUIRE((knows(investor) ? run(DepositFunds{key(), investor, Money::whole(amount)}) : add(name, amount)) == "");
    reconcile();
  }
  void pay_out(const char* name, std::int64_t amount) {
    REQUIRE(run(WithdrawFunds{key(), InvestorId(name), Money::whole(amount), true}) == "");
    REQUIRE(paid() == std::to_string(amount));
    *balance -= Money::whole(amount);
    reconcile();
  }
  // Books a payment with a value date. A negative amount is a withdrawal.
  std::string record(const char* name, std::int64_t amount, const std::string& date) {
    const Payment payment{key(), InvestorId(name), Money::whole(std::abs(amount)), date};
    const BookingKind kind = amount > 0 ? BookingKind::deposit : BookingKind::withdrawal;
    if (knows(payment.investor)) return run(AmendBooks{payment.key, ada, kind, payment.investor, payment.amount, date});
    submit(DeclarePayment{key(), payment, PaymentOrigin::script});
    return run(FollowPlan{payment.key, ada, payment.investor, main, payment.amount});
  }

  const ReconciliationState& reconciliation() { return rig.state<Reconciliation>(rig.shard().text()); }
  bool is_on_hold() { return treasury().restore.active; }
  std::vector<LostFill> open_fills() {
    std::vector<LostFill> fills = reconciliation().restore->fills;
    std::erase_if(fills, [](const LostFill& fill) { return !fill.open; });
    return fills;
  }
  ResolveDrift assignment(const LostFill& fill, std::string_view name) {
    return {key(), ada, fill.number, "restore", {}, {}, InvestorId(name)};
  }
  void assign_all_to(const char* name) {
    for (const LostFill& fill : open_fills()) REQUIRE(run(assignment(fill, name)) == "");
  }
};

}  // namespace tally::account
