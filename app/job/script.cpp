#include "app/job/script.hpp"

#include "messages/codes.hpp"

namespace tally::job {
namespace {

class Writer {
 public:
  Writer(const Profile& profile, std::size_t bars) : profile_(profile), bars_(bars) {}

  Script script;

  std::size_t at(int percent) const { return bars_ * static_cast<std::size_t>(percent) / 100; }
  IdempotencyKey key(std::size_t bar) { return IdempotencyKey("job-" + std::to_string(bar) + "-" + std::to_string(++written_)); }
  void add(std::size_t bar, std::string note, decltype(Cue::act) act) {
    script.emplace(bar, Cue{std::move(note), std::move(act)});
  }

  void deposit(std::size_t bar, const char* investor, const char* amount, std::string note = {}) {
    add(bar, std::move(note), Message(DepositFunds{key(bar), InvestorId(investor), Money::parse(amount)}));
  }
  void withdraw(std::size_t bar, const char* investor, const char* amount, bool immediate, std::string note) {
    add(bar, std::move(note), Message(WithdrawFunds{key(bar), InvestorId(investor), Money::parse(amount), immediate}));
  }
  void subscribe(std::size_t bar, const char* name, const char* investor, const char* source, const char* product,
                 const char* capital, const char* risk = "0.01") {
    SubscriptionTerms terms;
    terms.risk_fraction = Ratio::parse(risk);
    terms.leverage_max = Ratio::whole(1);
    add(bar, {},
        Message(AddSubscription{key(bar), SubscriptionId(name), InvestorId(investor), SignalSourceId(source), ProductId(product),
                                Money::parse(capital), terms}));
  }
  void signal(std::size_t bar, const char* source, const char* product, int direction, const char* stop, std::string note) {
    SendSignal signal{key(bar), SignalSourceId(source), ProductId(product), {static_cast<std::int8_t>(direction)}, {}};
    if (stop) signal.stop_loss_ratio = Ratio::parse(stop);
    add(bar, std::move(note), Message(signal));
  }
  void limits(std::size_t bar, RiskLimits limits, std::string note) {
    add(bar, std::move(note), Message(ChangeLimits{key(bar), OperatorId(demo_operator), limits}));
  }

  const Profile& profile() const { return profile_; }

 private:
  const Profile& profile_;
  std::size_t bars_;
  std::size_t written_ = 0;
};

void open_accounts(Writer& write) {
  write.deposit(0, "ann", "120000", "six investors deposit funds");
  write.deposit(0, "bob", "70000");
  write.deposit(0, "cid", "40000");
  write.deposit(0, "dot", "90000");
  write.deposit(0, "eve", "25000");
  write.deposit(0, "fay", "15000.07");
  write.subscribe(0, "ann-btc", "ann", "crossing", "BTC-USD", "30000");
  write.subscribe(0, "ann-eur", "ann", "breakout", "EUR-USD", "30000");
  write.subscribe(0, "bob-btc", "bob", "crossing", "BTC-USD", "20000", "0.02");
  write.subscribe(0, "bob-eur", "bob", "reversion", "EUR-USD", "20000");
  write.subscribe(0, "cid-btc", "cid", "reversion", "BTC-USD", "10000", "0.02");
  write.subscribe(0, "cid-eur", "cid", "crossing", "EUR-USD", "10000", "0.02");
  write.subscribe(0, "dot-btc", "dot", "breakout", "BTC-USD", "25000");
  write.subscribe(0, "eve-btc", "eve", "reversion", "BTC-USD", "10000");
  write.subscribe(0, "eve-eur", "eve", "breakout", "EUR-USD", "10000");
  write.subscribe(0, "fay-btc", "fay", "crossing", "BTC-USD", "7000.03");
}

// Two subscriptions alike in everything but their source; the others on SPY come later, so these two meet alone.
void cross_completely(Writer& write) {
  write.signal(10, "reversion", "EUR-USD", 0, nullptr, "a flat signal arrives for a product in which nobody has a position");
  write.subscribe(12, "ann-spy", "ann", "crossing", "SPY", "15000");
  write.subscribe(12, "bob-spy", "bob", "reversion", "SPY", "15000");
  write.signal(16, "crossing", "SPY", 1, "0.02", "two opposite SPY signals net to zero, so no order is sent");
  write.signal(16, "reversion", "SPY", -1, "0.02", {});
  write.subscribe(24, "dot-spy", "dot", "crossing", "SPY", "25000");
  write.subscribe(24, "cid-spy", "cid", "breakout", "SPY", "15000", "0.02");
  write.subscribe(24, "eve-spy", "eve", "reversion", "SPY", "5000");
  write.subscribe(24, "fay-spy", "fay", "breakout", "SPY", "6000");
}

void trouble(Writer& write) {
  RiskLimits tight = write.profile().limits;
  tight.order_notional_max = Money::whole(100);
  write.limits(write.at(20), tight, "an operator lowers the order size limit, so risk checks deny entry orders");
  write.signal(write.at(20) + 1, "crossing", "BTC-USD", 0, nullptr, {});
  write.signal(write.at(20) + 4, "crossing", "BTC-USD", 1, "0.02", {});
  write.limits(write.at(25), write.profile().limits, "the operator restores the limit");

  write.add(write.at(30), "someone buys 5 SPY directly at the broker", TradeByTelephone{});
  write.add(write.at(30) + 3, "reconciliation finds the break (drift)", Message(RequestReconciliation{write.key(0), "operator"}));
  write.add(write.at(30) + 5, "an operator assigns the break to ann-spy", ResolveDrifts{});
  write.add(write.at(30) + 7, {}, Message(RequestReconciliation{write.key(0), "operator"}));

  write.add(write.at(45), "a fault is injected into subscription/ann-btc, which restarts",
            FailEntity{{EntityKind::subscription, Symbol("ann-btc")}});
  write.signal(write.at(45), "crossing", "BTC-USD", 0, nullptr, {});

  write.add(write.at(85), "an operator halts new entries", Message(HaltTrading{write.key(0), OperatorId(demo_operator), "drill"}));
  write.add(write.at(88), "the operator resumes trading (request, then confirmation)", Rearm{});
}

void money_moves(Writer& write) {
  write.withdraw(write.at(35), "bob", "5000", false, "bob withdraws 5,000 of free cash");
  write.withdraw(write.at(36), "eve", "1000000", false, "eve tries to withdraw more than her equity and is denied");
  write.deposit(write.at(55), "dot", "10000", "dot deposits 10,000");
  write.withdraw(write.at(70), "cid", "30000", true, "cid withdraws 30,000 immediately, which reduces only cid's positions");
  write.deposit(write.at(75), "eve", "5000.01");
  write.add(write.at(75), "eve deposits 5,000.01 and allocates 5,000 to eve-eur",
            Message(AllotCapital{write.key(0), InvestorId("eve"), SubscriptionId("eve-eur"), Money::parse("5000")}));
}

// Only the alerts that the demo provokes are acknowledged, so that an unexpected one stays visible.
void finish_tasks(Writer& write) {
  const std::size_t last = write.at(100) - 1;
  const OperatorId by(demo_operator);
  write.add(last, "an operator sends cid's payout", SendPayouts{});
  write.add(last, "dot keeps her deposit as cash", Message(KeepCash{write.key(last), by, InvestorId("dot")}));
  write.add(last, "the operator acknowledges the alerts about the outside trade and the rejected exits",
            Message(AlertAcknowledged{write.key(last), by, {}, telephone_order}));
  for (const Code code : {Code::FORCED_FLAT_UNFILLED, Code::REDUCTION_UNFILLED})
    write.add(last, {}, Message(AlertAcknowledged{write.key(last), by, RuleId(text_of(code))}));
}

}  // namespace

Script script_of(const Profile& profile, std::size_t bars) {
  Writer write(profile, bars);
  open_accounts(write);
  cross_completely(write);
  trouble(write);
  money_moves(write);
  finish_tasks(write);
  return std::move(write.script);
}

}  // namespace tally::job
