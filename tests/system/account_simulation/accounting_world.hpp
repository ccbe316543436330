// One simulated account over several weeks of facts (corporate actions and payments), fees, transfers and rotations. Generators
// act on the account only through this class, which checks the accounting invariants after every input and throws Violation.
#pragma once

#include <functional>

#include "tests/system/account_simulation/accounting_views.hpp"
#include "tests/system/account_simulation/entry_checks.hpp"
#include "tests/system/account_simulation/fee_checks.hpp"
#include "tests/system/account_simulation/halt_checks.hpp"
#include "tests/system/account_simulation/history_log.hpp"
#include "tests/system/account_simulation/hold_bounds.hpp"
#include "tests/system/account_simulation/market_record.hpp"
#include "tests/system/account_simulation/plan_checks.hpp"
#include "tests/system/account_simulation/simulated_node.hpp"

namespace tally::account_simulation {

class AccountingWorld {
 public:
  AccountingWorld(const Scenario& scenario, HistoryLog& log);
  void run();

  // ---- actions
  IdempotencyKey next_key() { return IdempotencyKey("k" + std::to_string(++key_count_)); }
  // Returns whether the account accepted it.
  bool command(Message command);
  bool submit(const Message& input);  // for inputs that the node generates itself
  void restate_lots();                // as the node does after a late split
  // Books a fact by a command or a broker's report. The account must accept it, and must send no order because of it.
  void book(const AccountFact& fact, bool by_broker);
  void deliver_reports();
  void fill_and_deliver();
  void publish_price(ProductId product, Price price);
  void publish_all_prices();
  // Runs the account's deadlines and the broker's own schedule.
  void advance(std::int64_t ns);
  // The broker acts at that time, before the account's deadlines of that moment. All earlier reports are delivered first.
  void schedule(Time at, std::function<void()> action) { schedule_.emplace(at, std::move(action)); }
  // Runs the deadlines that are due, while the broker does not respond.
  void run_due_deadlines() { run_deadlines(now_, false); }
  void skip_to(Time at) {
    now_ = std::max(now_, at);
    run_due_deadlines();
  }
  void await_closing_marks() { awaits_closing_marks_ = true; }  // at the next midnight
  void restart(bool from_new_snapshot);
  void reconcile();
  // Without rates or fees, the account records no closing prices by itself.
  void reconcile_daily_until(Time until) { reconciles_until_ = std::max(reconciles_until_, until); }
  void set_splitting(bool splitting) { splitting_ = splitting; }  // no price moves during a stock split
  // Reserves the current time for a fact. Returns false if the product has ended, or had a fact of this kind within `spacing_ns`,
  // in which case the account would treat the new one as a duplicate.
  bool try_reserve_fact_time(FactKind kind, ProductId product, std::int64_t spacing_ns);

  // ---- state
  Time now() const { return now_; }
  AccountingBroker& broker() { return broker_; }
  AccountingOracle& oracle() { return oracle_; }
  AccrualOracle& accruals() { return accruals_; }
  FeeChecks& fees() { return fees_; }
  HistoryLog& log() { return log_; }
  const PlanChecks& plans() const { return plans_; }
  MarketRecord& market() { return market_; }
  SimulatedNode& node() { return node_; }
  const Transfer* newest_manual_transfer() const;  // null if there is none
  const std::map<std::uint64_t, Transfer>& transfers() const { return transfers_; }
  const std::map<GroupId, GroupUpdated>& groups() const { return groups_; }
  const std::vector<Message>& commands() const { return commands_; }
  const Journal& journal() const { return node_.journal(); }
  bool accrues() const { return scenario_.seed % 3 == 0; }  // whether interest and borrow fees accrue daily
  bool is_idle();                                           // no intent and no withdrawal is open
  bool has_open_withdrawal();
  HoldCauses hold_causes() const;
  std::uint64_t last_resume_request() const { return last_resume_request_; }
  bool charge_was_deferred() const { return charge_deferred_; }

 private:
  void start();
  void finish();
  void run_deadlines(Time until, bool broker_responds);
  // Reads the new journal entries, checks them, and passes their effects to the broker. Returns whether none is a denial.
  bool check_new_entries();
  void check_event(const Message& event);
  void check_entry(const IntentCreated& intent) const;
  void check_transfer(const InvestorLedgerUpdated& transfer);
  void on_accrual(const CashAttributed& attributed);
  void track_dust(const Message& event);
  void check_slots() const;

  const Scenario& scenario_;
  HistoryLog& log_;
  Time now_ = accounting_start;
  Random random_{0};
  AccountingBroker broker_;
  MarketRecord market_;
  SimulatedNode node_;
  AccountingOracle oracle_;
  AccrualOracle accruals_{broker_, accrues()};
  FeeChecks fees_;
  AccountingViews views_;
  EntryChecks entry_checks_{log_};
  RecordedPrices prices_;
  DustChecks dust_{accounting_universe(), prices_, [](ProductId) { return false; }, log_};  // the broker allows short sales
  HaltChecks halt_checks_{prices_, [this](const PriceBounds& prices) { return oracle_.total_equity(prices); }, log_};
  ReserveBounds reserves_;
  PlanChecks plans_;

  Time reconciles_until_;
  Offset checked_through_ = 0;
  std::uint64_t key_count_ = 0;
  std::uint64_t order_count_ = 0;
  std::uint64_t last_resume_request_ = 0;
  std::multimap<Time, std::function<void()>> schedule_;
  std::map<std::pair<FactKind, ProductId>, Time> newest_facts_;
  std::vector<Message> commands_;
  std::map<SubscriptionId, Ratio> leverage_;
  std::map<SubscriptionId, Money> loss_limits_;
  std::map<InvestorId, Money> written_off_;  // since their last deposit
  std::map<std::string, Money> accrued_;     // by currency; not posted yet
  std::map<std::uint64_t, Transfer> transfers_;
  TransferPolicy policy_;
  std::map<IdempotencyKey, OperatorId> needs_approval_;  // large withdrawals, with their requesters
  std::map<std::uint64_t, std::set<OperatorId>> approvers_;
  std::map<GroupId, GroupUpdated> groups_;
  std::map<GroupId, std::int64_t> peak_slot_limits_;
  std::set<SubscriptionId> grown_dust_;   // it may be a lot now, although the subscription has entered nothing
  std::set<SubscriptionId> pooled_dust_;  // its sale has not begun
  std::map<SubscriptionId, GroupId> members_;
  bool awaits_closing_marks_ = false;
  bool charge_deferred_ = false;
  bool splitting_ = false;
  bool prices_outdated_ = false;  // shares were delivered, and no price has been shown since
};

struct AccountingGenerator {
  std::string_view name;
  int weight = 1;
  std::vector<std::string_view> produces;  // the commands and venue reports that it leads to
  void (*generate)(AccountingWorld&, Random&) = nullptr;
};

const std::vector<AccountingGenerator>& accounting_generators();
std::vector<AccountingGenerator> fact_generators();
std::vector<AccountingGenerator> closing_generators();
std::vector<AccountingGenerator> lifecycle_generators();

// Lets the broker settle or exercise each contract when it expires.
void schedule_expiries(AccountingWorld& world);

Scenario accounting_scenario_of(std::uint64_t seed);

}  // namespace tally::account_simulation
