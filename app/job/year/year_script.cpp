#include "app/job/year/year_script.hpp"

#include <spdlog/fmt/fmt.h>

#include "market/calendar/zone.hpp"

namespace tally::job {
namespace {

constexpr const char* gold_provider = "gold-desk";

struct YearDate {
  int month;
  int day;

  Time time() const { return {day_of(fmt::format("2024-{:02}-{:02}", month, day)) * ns_per_day}; }
};

class YearWriter {
 public:
  YearScript script;

  void add(YearDate date, std::string note, decltype(YearCue::act) act) {
    script.emplace(date.time(), YearCue{std::move(note), std::move(act)});
  }
  void offer(YearDate date, const std::string& plan, std::vector<PlanPart> parts) {
    add(date, "the plan " + plan + " is created", Message(SetPlan{key(), by_, {PlanId(plan), std::move(parts)}}));
  }
  void join(YearDate date, const std::string& investor, const char* name, std::int64_t amount, const char* plan) {
    add(date, investor + " joins the plan " + plan,
        Message(FollowPlan{key(), by_, InvestorId(investor), PlanId(plan), Money::whole(amount), name}));
  }
  void set_name(YearDate date, const std::string& investor, const char* name) {
    add(date, investor + " is named " + name, Message(NameInvestor{key(), by_, InvestorId(investor), name}));
  }
  void deposit(YearDate date, const std::string& investor, std::int64_t amount) {
    add(date, investor + " deposits " + std::to_string(amount),
        Message(DepositFunds{key(), InvestorId(investor), Money::whole(amount)}));
  }
  void withdraw(YearDate date, const std::string& investor, std::int64_t amount) {
    add(date, investor + " withdraws " + std::to_string(amount),
        Message(WithdrawFunds{key(), InvestorId(investor), Money::whole(amount), true, one_cent, by_}));
    send_payouts({date.month, date.day + 2});
  }
  void leave(YearDate date, const std::string& investor) {
    add(date, investor + " leaves", Message(CloseInvestor{key(), by_, InvestorId(investor)}));
    send_payouts({date.month, date.day + 2});
  }
  void send_payouts(YearDate date) { add(date, "open payouts are sent", SendPayouts{}); }
  void rebalance(YearDate date, const std::string& plan) {
    add(date, "the plan " + plan + " is rebalanced", Message(RebalanceInvestors{key(), by_, {}, PlanId(plan)}));
  }
  // It is announced a week before its ex-date, and paid a week after it.
  void dividend(YearDate ex_date, const std::string& product, const char* per_share) {
    AccountFact fact{FactKind::dividend, ex_date.time(), ProductId(product)};
    fact.pay_at = ex_date.time() + 7 * ns_per_day;
    fact.per_unit = Money::parse(per_share);
    add({ex_date.month, ex_date.day - 7}, product + " announces a dividend of " + per_share,
        Message(BookFact{key(), by_, std::move(fact)}));
  }
  void gold_signal(YearDate date, std::int8_t direction) {
    SendSignal signal{key(), SignalSourceId(gold_provider), ProductId("GLD"), {direction}, {}};
    if (direction != 0) signal.stop_loss_ratio = Ratio::parse("0.08");
    add(date, std::string(gold_provider) + (direction != 0 ? " is long in GLD" : " is flat in GLD"), Message(signal));
  }

 private:
  IdempotencyKey key() const { return IdempotencyKey("demo-" + std::to_string(script.size())); }

  OperatorId by_{demo_operator};
};

// A part that invests its whole weight. Without a source, it holds its product.
PlanPart year_plan_part(const char* product, const char* weight, const char* source = nullptr) {
  SubscriptionTerms terms;
  terms.risk_fraction = terms.leverage_max = Ratio::whole(1);
  terms.stop_required = source != nullptr;
  return {source ? SignalSourceId(source) : SignalSourceId(), {ProductId(product)}, Ratio::parse(weight), terms};
}

void add_year_markets(YearWriter& write) {
  for (const YearDate date : {YearDate{1, 3}, {4, 17}, {9, 25}}) write.gold_signal(date, 0);
  for (const YearDate date : {YearDate{1, 17}, {5, 22}, {11, 6}}) write.gold_signal(date, 1);
  for (const YearDate date : {YearDate{3, 15}, {6, 21}, {9, 20}, {12, 20}}) write.dividend(date, "SPY", "1.70");
  for (const YearDate date : {YearDate{2, 15}, {5, 15}, {8, 15}, {11, 15}}) write.dividend(date, "AGG", "0.85");
}

void add_year_plans(YearWriter& write) {
  write.offer({1, 3}, "balanced",
              {year_plan_part("SPY", "0.5"), year_plan_part("AGG", "0.35"), year_plan_part("GLD", "0.1", gold_provider)});
  write.offer(
      {1, 3}, "growth",
      {year_plan_part("SPY", "0.55"), year_plan_part("QQQ", "0.25", "trend"), year_plan_part("GLD", "0.15", gold_provider)});
  for (const YearDate date : {YearDate{7, 9}, {12, 10}})
    for (const char* plan : {"balanced", "growth"}) write.rebalance(date, plan);
}

void add_year_investors(YearWriter& write) {
  write.join({1, 3}, "ann", "Ann Smith", 240'000, "growth");
  write.join({1, 3}, "bob", "Bob Okafor", 180'000, "balanced");
  write.join({1, 3}, "cid", "Cid Patel", 30'000, "growth");
  write.join({1, 3}, "dot", "Dot Weber", 125'000, "balanced");
  write.join({1, 3}, "fay", "Fay Lindqvist", 60'000, "growth");
  write.set_name({1, 10}, "manager", "Ada Novak");
  write.join({3, 6}, "eve", "Eve Liu", 25'000, "balanced");
  write.join({5, 8}, "gus", "Gus Moreau", 35'000, "growth");
  write.withdraw({6, 12}, "bob", 15'000);
  write.deposit({8, 21}, "dot", 10'000);
  write.leave({9, 11}, "cid");
  write.join({10, 16}, "hal", "Hal Tanaka", 20'000, "balanced");
  for (int month = 2; month <= 12; ++month) write.deposit({month, 12}, "fay", 500);
}

}  // namespace

YearScript year_script() {
  YearWriter write;
  add_year_markets(write);  // first, because a plan can only name a source that has sent a signal
  add_year_plans(write);
  add_year_investors(write);
  for (int month = 1; month <= 11; ++month) {
    const std::string period = fmt::format("2024-{:02}", month);
    write.send_payouts({month + 1, 2});  // such as the last interest of a leaver
    write.add({month + 1, 4}, period + " is closed", CloseMonth{period});
  }
  return std::move(write.script);
}

}  // namespace tally::job
