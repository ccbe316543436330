// Deposits and withdrawals as workflows, and the approval of sensitive changes by a second operator.
//
// An entity that receives a guarded command validates it and emits ApprovalRequested instead of executing it. When
// CommandApproved brings the command back, the entity validates it again and executes it. Nothing is guarded until a policy is
// enabled.
#pragma once

#include "messages/boxed.hpp"
#include "messages/fees.hpp"
#include "messages/orders.hpp"
#include "messages/reversals.hpp"
#include "messages/solvency.hpp"

namespace tally {

enum class TransferControl : std::uint8_t {
  off,
  workflow,        // withdrawals are tracked until the broker has paid them
  second_approval  // in addition, large withdrawals and sensitive changes wait for a second operator
};
BOOST_DESCRIBE_ENUM(TransferControl, off, workflow, second_approval)

struct TransferPolicy {
  static constexpr std::size_t required = 0;  // number of leading fields that JSON requires
  bool enabled = false;
  // Threshold on an investor's withdrawal requests per 24 hours. If empty, no second approval is needed.
  std::optional<Money> approval_above{};
  std::int64_t approval_expiry_ms = ns_per_day / ns_per_ms;

  TransferControl control() const {
    if (!enabled) return TransferControl::off;
    return approval_above ? TransferControl::second_approval : TransferControl::workflow;
  }
  bool operator==(const TransferPolicy&) const = default;
};
BOOST_DESCRIBE_STRUCT(TransferPolicy, (), (enabled, approval_above, approval_expiry_ms))

// ---- commands ----
struct SetTransferPolicy {
  static constexpr About about{280, 1, Layer::command, "pnl.transfer", "key", all_fields, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  TransferPolicy policy;
};
BOOST_DESCRIBE_STRUCT(SetTransferPolicy, (), (key, by, policy))

// The node's request to approve a configuration version with new payment instructions, or with a new destination for alerts.
struct PaymentInstructionsProposed {
  static constexpr About about{630, 1, Layer::system, "system.bundle", "key", all_fields, Speaker::shard, 9};
  IdempotencyKey key;  // of the version's BundleRecorded
  OperatorId by;
  std::string description;  // the new text and the other changes, as the approver sees them
};
BOOST_DESCRIBE_STRUCT(PaymentInstructionsProposed, (), (key, by, description))

// Announces a deposit that is on its way. It is booked when an operator confirms it.
struct AnnounceDeposit {
  static constexpr About about{281, 1, Layer::command, "pnl.transfer", "investor key", 4, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  Money amount;
  std::string reference{};  // identifies the payment on the broker's statement
  Money minimum_unit = one_cent;
};
BOOST_DESCRIBE_STRUCT(AnnounceDeposit, (), (key, by, investor, amount, reference, minimum_unit))

enum class TransferAction : std::uint8_t {
  approve,  // a second operator approves a request
  send,     // the payment of a collected withdrawal was ordered at the broker
  confirm,  // the broker's statement shows the deposit or withdrawal
  reverse   // the bank took a confirmed deposit back
};
BOOST_DESCRIBE_ENUM(TransferAction, approve, send, confirm, reverse)

// An operator moves a transfer to its next state.
struct AdvanceTransfer {
  static constexpr About about{282, 1, Layer::command, "pnl.transfer", "key", 4, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::investor, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t transfer = 0;
  TransferAction action = TransferAction::approve;
  std::optional<Money> amount{};  // approve a withdrawal: must equal its amount. Confirm a deposit: the amount that arrived
  std::string payee{};            // approve a withdrawal: must equal its payee
  std::string note{};
  InvestorId prices_for{};  // written by the command queue: the investor for whom marks are captured
  Money minimum_unit = one_cent;
};
BOOST_DESCRIBE_STRUCT(AdvanceTransfer, (), (key, by, transfer, action, amount, payee, note, prices_for, minimum_unit))

// Ends an announced deposit, or a request that has not been approved.
struct CancelTransfer {
  static constexpr About about{283, 1, Layer::command, "pnl.transfer", "key", 3, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t transfer = 0;
  InvestorId investor{};  // if set, only this investor's own deposit or withdrawal can be cancelled
  std::string note{};
};
BOOST_DESCRIBE_STRUCT(CancelTransfer, (), (key, by, transfer, investor, note))

// ---- events ----
// A command that may need approval. At most one field is set. The commands are stored here without a schema version, so adding a
// field to one of them requires a new type.
struct GuardedCommand {
  static constexpr std::size_t required = 0;  // number of leading fields that JSON requires
  Boxed<WithdrawFunds> withdrawal{};
  Boxed<DepositFunds> deposit{};  // a negative amount reverses a deposit
  Boxed<SetInvestorCeiling> ceiling{};
  Boxed<SetFeeTerms> fees{};
  Boxed<ResolveDrift> drift{};
  Boxed<SetTransferPolicy> policy{};
};
BOOST_DESCRIBE_STRUCT(GuardedCommand, (), (withdrawal, deposit, ceiling, fees, drift, policy))

enum class TransferKind : std::uint8_t {
  deposit,
  withdrawal,
  leverage,
  fee_terms,
  drift_assignment,
  policy,
  reversal,
  charge,
  opening,
  instruction,
  amendment,
  plan
};
BOOST_DESCRIBE_ENUM(TransferKind, deposit, withdrawal, leverage, fee_terms, drift_assignment, policy, reversal, charge, opening,
                    instruction, amendment, plan)

enum class TransferStatus : std::uint8_t {
  announced,  // a deposit is expected, but not booked yet
  requested,  // waits for a second operator
  approved,   // a withdrawal is raising its cash. For a change, this is the final state
  collected,  // has left the investor's equity, and is a payable of the account
  sent,       // a withdrawal has been ordered, or a recorded deposit is on its way
  confirmed,  // settled, as confirmed by an operator or by the broker's balance
  cancelled,
  expired,
  failed,  // was no longer valid when it was approved
  reversed
};
BOOST_DESCRIBE_ENUM(TransferStatus, announced, requested, approved, collected, sent, confirmed, cancelled, expired, failed,
                    reversed)

// Automatic transfers, which did not exist in rules version 8, are numbered from here so that other transfers keep their numbers.
inline constexpr std::uint64_t first_automatic_transfer = 1'000'001;

// A deposit, a withdrawal, or a change that needs a second operator.
struct Transfer {
  std::uint64_t number = 0;  // unique in the account
  TransferKind kind = TransferKind::deposit;
  TransferStatus status = TransferStatus::announced;
  IdempotencyKey key;  // key of the command that started it
  InvestorId investor;
  Money amount;  // as requested; from `collected` or `confirmed` on, as booked
  std::string payee;
  std::string reference;  // for a reversal, a charge or an import, its description
  OperatorId requested_by;
  Time requested_at;
  std::string approval_reason;  // why a second operator is needed, or empty if not needed
  OperatorId approved_by;
  std::optional<Time> expires_at;
  std::string note;  // the note given with the latest step
  GuardedCommand command;

  bool is_automatic() const { return number >= first_automatic_transfer; }
  // Whether it is a deposit that was booked directly, without an announcement.
  bool is_recorded_deposit() const { return kind == TransferKind::deposit && requested_by.empty(); }
  bool awaits_approval() const { return !approval_reason.empty() && approved_by.empty(); }
  bool is_open() const {
    return status <= TransferStatus::sent && (status != TransferStatus::approved || kind == TransferKind::withdrawal);
  }
};
BOOST_DESCRIBE_STRUCT(Transfer, (),
                      (number, kind, status, key, investor, amount, payee, reference, requested_by, requested_at, approval_reason,
                       approved_by, expires_at, note, command))

struct ApprovalRequested {
  static constexpr About about{284, 1, Layer::ledger, "pnl.transfer", "key at", all_fields, Speaker::shard, 6};
  IdempotencyKey key;
  OperatorId by;
  GuardedCommand command;
  Time at;
};
BOOST_DESCRIBE_STRUCT(ApprovalRequested, (), (key, by, command, at))

struct CommandApproved {
  static constexpr About about{285, 1, Layer::ledger, "pnl.transfer", "transfer investor at", all_fields, Speaker::shard, 6};
  std::uint64_t transfer = 0;  // 0: the policy itself demands the command
  InvestorId investor;         // the investor entity that executes it. If empty, the treasury or the reconciliation does
  GuardedCommand command;
  Time at;
};
BOOST_DESCRIBE_STRUCT(CommandApproved, (), (transfer, investor, command, at))

// An approved withdrawal did not pass the investor's second validation.
struct ApprovedWithdrawalDenied {
  static constexpr About about{286, 1, Layer::ledger, "pnl.transfer", "transfer", all_fields, Speaker::shard, 6};
  std::uint64_t transfer = 0;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(ApprovedWithdrawalDenied, (), (transfer, reason))

// A transfer's complete record after a step.
struct TransferUpdated {
  static constexpr About about{287, 1, Layer::ledger, "pnl.transfer", "step", all_fields, Speaker::shard, 6};
  std::uint64_t step = 0;  // sequence number within the account
  IdempotencyKey key;      // key of the command that caused the step, if any
  OperatorId by;
  InvestorId investor;
  Transfer transfer;
  std::uint64_t digest = 0;  // hash of that command, to recognize a retry
  Time at;
};
BOOST_DESCRIBE_STRUCT(TransferUpdated, (), (step, key, by, investor, transfer, digest, at))

// The policy, passed to all investors when it changes, and to each new investor while it is enabled.
struct TransferPolicyApplied {
  static constexpr About about{288, 1, Layer::ledger, "pnl.transfer", "number", all_fields, Speaker::shard, 6};
  std::uint64_t number = 0;  // sequence number within the account
  TransferPolicy policy;
  std::vector<InvestorId> investors;  // ascending
  Time at;
};
BOOST_DESCRIBE_STRUCT(TransferPolicyApplied, (), (number, policy, investors, at))

}  // namespace tally
