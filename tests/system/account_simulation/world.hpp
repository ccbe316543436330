// The account simulation's environment: one account, its broker and its market. Generators (the random steps) act on the account
// only through this class, which checks the invariants after every input and throws Violation.
#pragma once

#include "tests/system/account_simulation/balance_checks.hpp"
#include "tests/system/account_simulation/close_out_checks.hpp"
#include "tests/system/account_simulation/entry_checks.hpp"
#include "tests/system/account_simulation/halt_checks.hpp"
#include "tests/system/account_simulation/history_log.hpp"
#include "tests/system/account_simulation/isolation_checks.hpp"
#include "tests/system/account_simulation/mandate_checks.hpp"
#include "tests/system/account_simulation/plan_checks.hpp"
#include "tests/system/account_simulation/simulated_node.hpp"
#include "tests/system/account_simulation/solvency_checks.hpp"
#include "tests/system/account_simulation/stop_checks.hpp"
#include "tests/system/account_simulation/view_checks.hpp"

namespace tally::account_simulation {

class World {
 public:
  World(const Scenario& scenario, HistoryLog& log);

  // Configures the account, and runs the steps. Then it ends all faults, lets everything finish, and runs the final checks.
  void run();

  // ---- actions
  IdempotencyKey next_key(std::string_view prefix = "k");
  void command(Message command);
  // Submits a command without the node's admission checks, as if it had passed them just before a competing command was recorded.
  void submit_without_admission(const Message& command);
  void report(Message report);
  void deliver(std::size_t outbox_index);
  void redeliver(const BrokerReport& report) { submit_report(report); }
  // The broker responds to everything, fills every order that it can, and delivers all reports.
  void let_broker_catch_up();
  void set_price(ProductId product, Price price, BookState book = BookState::two_sided);
  void jump_price(ProductId product, Price price);
  void advance(std::int64_t ns);
  void restart(bool from_new_snapshot);
  void resume(const EntityRef& entity);
  void confirm_moved_transfers();
  void check_exports();

  // ---- state
  const Scenario& scenario() const { return scenario_; }
  Time now() const { return now_; }
  ModelBroker& broker() { return broker_; }
  SimulatedNode& node() { return node_; }
  HistoryLog& log() { return log_; }
  const PlanChecks& plans() const { return plans_; }
  const StopChecks& stops() const { return stops_; }
  const Oracle& oracle() const { return oracle_; }
  const MandateChecks& mandates() const { return mandates_; }
  const AccountStatement& statement() { return views_.statement(node_.marks()); }
  const std::vector<Message>& commands() const { return commands_; }
  const std::vector<BrokerReport>& delivered() const { return delivered_; }
  const std::set<TradingScope>& halts() const { return halts_; }
  std::uint64_t last_resume_request() const { return last_resume_request_; }

 private:
  void start();
  void end_faults_and_settle();
  bool is_settled();
  void submit(const Message& input);
  void submit_report(const BrokerReport& report);
  // Reads the new journal entries, checks them, and passes their effects to the broker. `input` is null if there was none.
  void check_new_entries(const Message* input);
  void on_event(const Message& event, Time at);
  void confirm_payouts_early();
  void check_reconciliation(const VenueStateReported& state, std::span<const Message* const> events);
  void forward_to_broker(const Message& event);
  void on_unapplied_revision(const IdempotencyKey& key);

  const Scenario& scenario_;
  HistoryLog& log_;
  Time now_{1'704'153'600 * ns_per_s};
  Random random_{0};                 // the current step's generator, for the broker's responses
  bool broker_is_reliable_ = false;  // the broker is reliable from now on
  ModelBroker broker_;
  SimulatedNode node_;
  Oracle oracle_;
  RecordedPrices prices_;
  DustChecks dust_{universe(), prices_, [this](ProductId product) { return oracle_.has_short_position(product); }, log_};
  HaltChecks halt_checks_{prices_, [this](const PriceBounds& prices) { return oracle_.total_equity(prices); }, log_};
  TransferChecks transfers_{broker_, oracle_};
  MandateChecks mandates_;
  BalanceChecks balances_;
  SolvencyChecks solvency_;
  IsolationChecks isolation_;
  ViewChecks views_;
  EntryChecks entry_checks_{log_};
  PlanChecks plans_;
  StopChecks stops_{oracle_, log_};
  CloseOutChecks close_outs_{broker_, oracle_, dust_};

  Offset checked_through_ = 0;
  std::uint64_t key_count_ = 0;
  std::uint64_t deliveries_ = 0;
  std::vector<Message> commands_;
  std::vector<BrokerReport> delivered_;
  std::map<IdempotencyKey, std::size_t> revisions_;             // the balance change, by key and by busted execution
  std::map<std::uint64_t, std::size_t> change_count_by_query_;  // by request: how many balance changes the account state includes
  std::set<TradingScope> halts_;
  std::uint64_t last_resume_request_ = 0;
  bool cash_booked_ = false;       // an operator booked cash during this step
  bool fully_reconciled_ = false;  // the last reconciliation compared everything with the broker's current state
};

}  // namespace tally::account_simulation
