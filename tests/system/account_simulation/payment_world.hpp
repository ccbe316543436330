// The payment simulation: an account that runs through weeks of deposits and payouts at a slow bank, under invariant checks.
// Prices are constant and trades are free, so only payments change equity.
#pragma once

#include "node/core/health.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/system/account_simulation/hold_bounds.hpp"
#include "tests/system/account_simulation/payment_bank.hpp"

namespace tally::account_simulation {

class PaymentWorld {
 public:
  PaymentWorld(const Scenario& scenario, HistoryLog& log) : scenario_(scenario), log_(log) {}

  void run();

  // ---- actions
  IdempotencyKey next_key() { return IdempotencyKey("k" + std::to_string(++key_count_)); }
  // Submits a command and returns its denial, if any. `subject` is the bank movement that the command books or opens a transfer
  // for.
  std::optional<CommandDenied> command(Message command, Movement* subject = nullptr);
  void reconcile();
  void pass_hours(std::int64_t hours);
  void move_now(Movement& movement);
  // The transfer completes within nine days, and may cost a wire fee.
  void send_through_bank(Movement& transfer);
  // The operator has paid the withdrawal with this key before the account has booked it.
  void expect_payout(const IdempotencyKey& key, Movement& payout) { payouts_[key] = &payout; }
  void set_broker_reachable(bool is_reachable);
  // The operator works until no task is left. The books must then equal the bank's record.
  void settle();

  // ---- state
  Time now() const { return now_; }
  bool is_weekend() const { return (now_.ns / ns_per_day + 3) % 7 >= 5; }
  Random& random() { return random_; }
  PaymentBank& bank() { return bank_; }
  SimulatedNode& node() { return node_; }
  HistoryLog& log() { return log_; }
  std::vector<HealthProblem> tasks();
  InvestorStatement statement_for(InvestorId investor);
  const std::set<std::uint64_t>& open_transfers() const { return open_transfers_; }
  Movement& movement_of(std::uint64_t transfer) const;
  bool has_left(InvestorId investor) const { return departed_investors_.contains(investor); }
  static InvestorId manager() { return universe().investors.back(); }  // bears the losses, and never withdraws

 private:
  void open_account();
  void offer_plan();
  void publish_market();
  void submit(const Message& input);
  void check_new_entries();
  void deliver_reports();
  void on_event(const Message& event);
  void on_booking(const InvestorLedgerUpdated& booked);
  void on_transfer(const TransferUpdated& updated);
  void fill(const OrderCommanded& order);
  void check_reconciliation();
  void check_holds(const AccountStatement& statement);
  HoldCauses hold_causes();
  void check_payout(const WithdrawalSettled& settled);
  void end_day();
  void check_settled();
  void check_investment(const InvestmentDue& due);
  void check_follower();

  const Scenario& scenario_;
  HistoryLog& log_;
  Time now_{1'704'196'800 * ns_per_s};  // a Tuesday noon
  Random random_{0};
  PaymentBank bank_;
  SimulatedNode node_{now_};
  AccountMirror& read_model_ = node_.mirror();
  Offset checked_through_ = 0;
  std::uint64_t key_count_ = 0;

  Quantity position_;
  std::deque<Message> inputs_;  // not submitted to the node yet
  std::optional<VenueStateRequested> query_;
  bool is_reachable_ = true;
  bool is_market_closed_ = false;

  Movement* command_movement_ = nullptr;
  std::optional<CommandDenied> denial_;
  std::map<IdempotencyKey, Movement*> payouts_;
  std::map<IdempotencyKey, const Movement*> uninvested_;  // the follower's deposits
  Money unplanned_;                                       // the follower's other cash flows, to which no plan responds
  std::map<std::uint64_t, Movement*> transfers_;
  std::set<const Movement*> payouts_without_transfer_;  // booked payouts without a transfer
  std::set<std::uint64_t> open_transfers_;
  std::set<InvestorId> departed_investors_;
  ReserveBounds reserves_;
  Money suspense_max_;                  // as of the last cash reconciliation
  std::map<InvestorId, Money> income_;  // booked since the balance was last explained
  bool cash_was_reconciled_ = false;    // the last input completed a cash reconciliation
  bool was_explained_ = true;           // whole transfers explained the balance at that reconciliation
  Money reconciled_equity_;             // the books' equity at that reconciliation
  Money previous_cash_missing_;         // the cash missing at the previous reconciliation
};

struct PaymentGenerator {
  int weight = 1;
  Usage usage = Usage::always;
  void (*generate)(PaymentWorld&, Random&) = nullptr;
};

const std::vector<PaymentGenerator>& payment_generators();
Scenario payment_scenario_of(std::uint64_t seed);

}  // namespace tally::account_simulation
