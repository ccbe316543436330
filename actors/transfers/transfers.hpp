// The transfers entity: it tracks the account's deposits, withdrawals and changes that await an operator's approval.
//
// Invariants
// - Without an enabled policy, it tracks investors' own requests and withdrawals that no operator attends. If the broker reports
//   its cash balance, it tracks every deposit and payout (postings.cpp).
// - It moves no money. The investor entity validates deposits and withdrawals again, and books them.
// - A request that needs approval is executed only if a second operator approves it before it expires.
// - A collected withdrawal (debited, but not yet paid) stays open until an operator or the broker's balance confirms it.
// - A retry (same key, same content) emits no event, however late it arrives.
#pragma once

#include <map>
#include <set>

#include "actors/entity.hpp"
#include "actors/rules/keys/key_fingerprints.hpp"
#include "actors/rules/payments/recent_deposits.hpp"
#include "messages/lifecycle.hpp"
#include "messages/venue_connection.hpp"

namespace tally {

struct RecentWithdrawal {
  Money amount;
  Time at;
};
BOOST_DESCRIBE_STRUCT(RecentWithdrawal, (), (amount, at))

struct TransferHistory {
  std::map<std::uint64_t, RecentWithdrawal> recent;  // by transfer number; each request evicts entries older than 24 hours
  std::vector<std::string> payees;                   // approved payees, newest last
};
BOOST_DESCRIBE_STRUCT(TransferHistory, (), (recent, payees))

struct BookedDeposit {
  IdempotencyKey key;
  Money amount;
  Time at;
  Time value_at;
};
BOOST_DESCRIBE_STRUCT(BookedDeposit, (), (key, amount, at, value_at))

// What the rule for duplicates remembers (duplicates.hpp). Keys are scoped to their investor.
struct PaymentHistory {
  std::map<InvestorId, std::vector<BookedDeposit>> deposits{};  // the newest last
  KeyFingerprints booked{};
  KeyFingerprints separate{};                             // declared as another payment
  Money missing_cash{};                                   // at the last reconciliation
  std::map<IdempotencyKey, std::vector<Payment>> held{};  // by the key of a request that waits for approval
};
BOOST_DESCRIBE_STRUCT(PaymentHistory, (), (deposits, booked, separate, missing_cash, held))

struct TransfersState {
  TransferPolicy policy;
  std::set<InvestorId> investors;
  std::set<InvestorId> uninformed;  // investors that have not yet received the enabled policy
  std::map<InvestorId, TransferHistory> histories;
  std::map<std::uint64_t, Transfer> open;
  std::map<std::uint64_t, Transfer> closed;  // only the most recent are kept
  std::uint64_t transfers = 0;               // the count of transfers, without the automatic ones
  std::uint64_t steps = 0;                   // the count of TransferUpdated events
  std::uint64_t policies_applied = 0;
  KeyFingerprints answered;  // deduplication index of idempotency keys
  // Each investor's latest account closure and its requester.
  std::map<InvestorId, std::pair<IdempotencyKey, OperatorId>> closings{};
  std::map<InvestorId, RecentDeposits> recorded{};     // like `unannounced`, but no decision reads it
  std::uint64_t automatic = 0;                         // the count of automatically created transfers
  bool has_balance = false;                            // the broker's balance has been reconciled at least once
  std::set<std::uint64_t> matched{};                   // closed transfers that the broker's balance confirmed
  IdempotencyKey import_key{};                         // key of the latest import of opening balances
  std::pair<InvestorId, IdempotencyKey> last_dated{};  // the newest withdrawal that was recorded after its payment
  std::map<InvestorId, RecentDeposits> unannounced{};  // deposits that were booked without an announcement
  std::uint16_t rules = 1;
  PaymentHistory payments{};
  bool is_paper = false;                    // the broker has declared that its money is simulated
  std::map<std::uint64_t, Time> sent_at{};  // of the open payouts that are marked as sent

  const Transfer* find(std::uint64_t number) const;
  const Transfer* open_under(InvestorId investor, const IdempotencyKey& key, TransferKind kind) const;
  // The entry of `recorded` that matches the announcement, or null.
  const RecentDeposit* recorded_as(const Transfer& announced) const;
};
BOOST_DESCRIBE_STRUCT(TransfersState, (),
                      (policy, investors, uninformed, histories, open, closed, transfers, steps, policies_applied, answered,
                       closings, recorded, automatic, has_balance, matched, import_key, last_dated, unannounced, rules, payments,
                       is_paper, sent_at))

struct Transfers {
  static constexpr EntityKind kind = EntityKind::transfers;
  static constexpr int reducer_version = 7;

  static constexpr std::size_t open_max = 20'000;
  static constexpr std::size_t waiting_per_investor_max = 32;  // announced or requested
  static constexpr std::size_t closed_max = 4'096;
  static constexpr std::size_t recent_max = 256;  // requests per investor in 24 hours; further requests need approval
  static constexpr std::size_t payees_max = 16;
  static constexpr std::int64_t expiry_ms_max = 30 * (ns_per_day / ns_per_ms);

  using Inputs =
      inputs<SetTransferPolicy, AnnounceDeposit, AdvanceTransfer, CancelTransfer, ApprovalRequested, ApprovedWithdrawalDenied,
             PayoutHeld, WithdrawalSettled, InvestorLedgerUpdated, SubscriptionUpdated, CashAttributed, DriftResolved,
             DeadlineReached, BookingHeld, BookingReleased, BookingReversed, InvestorClosingStarted, InvestorOpened,
             ReconciliationCompleted, PaymentInstructionsProposed, ShardStarted, DeclarePayment, RecordDeposits, VenueConnected>;
  using Events = events<TransferUpdated, TransferPolicyApplied, CommandApproved, DeadlineSet, CommandDenied, AlertTriggered,
                        PaymentDeclared, DepositsChecked>;
  using State = TransfersState;

  static void decide(const State&, const SetTransferPolicy&, const Moment&, Out<Events>&);
  static void decide(const State&, const PaymentInstructionsProposed&, const Moment&, Out<Events>&);
  static void decide(const State&, const AnnounceDeposit&, const Moment&, Out<Events>&);
  static void decide(const State&, const AdvanceTransfer&, const Moment&, Out<Events>&);
  static void decide(const State&, const CancelTransfer&, const Moment&, Out<Events>&);
  static void decide(const State&, const ApprovalRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const ApprovedWithdrawalDenied&, const Moment&, Out<Events>&);
  static void decide(const State&, const PayoutHeld&, const Moment&, Out<Events>&);
  static void decide(const State&, const WithdrawalSettled&, const Moment&, Out<Events>&);
  static void decide(const State&, const SubscriptionUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const BookingHeld&, const Moment&, Out<Events>&);
  static void decide(const State&, const BookingReleased&, const Moment&, Out<Events>&);
  static void decide(const State&, const BookingReversed&, const Moment&, Out<Events>&);
  static void decide(const State&, const InvestorLedgerUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const ReconciliationCompleted&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeclarePayment&, const Moment&, Out<Events>&);
  static void decide(const State&, const RecordDeposits&, const Moment&, Out<Events>&);
  static void conclude(const State&, const Moment&, Out<Events>&);  // passes the policy to new investors

  static void evolve(State&, const InvestorLedgerUpdated&);
  static void evolve(State&, const SubscriptionUpdated&);
  static void evolve(State&, const CashAttributed&);
  static void evolve(State&, const DriftResolved&);
  static void evolve(State&, const InvestorClosingStarted&);
  static void evolve(State& state, const InvestorOpened& opened) { state.import_key = opened.key; }
  static void evolve(State&, const BookingHeld&);
  static void evolve(State&, const ReconciliationCompleted&);
  static void evolve(State& state, const ShardStarted& started) { state.rules = started.rules; }
  static void evolve(State& state, const VenueConnected& venue) { state.is_paper = venue.simulated; }

  static void evolve(State&, const TransferUpdated&);
  static void evolve(State&, const TransferPolicyApplied&);
  static void evolve(State&, const PaymentDeclared&);
  static void evolve(State&, const DepositsChecked&) {}
  static void evolve(State&, const CommandApproved&) {}
  static void evolve(State&, const DeadlineSet&) {}
  static void evolve(State&, const CommandDenied&) {}
  static void evolve(State&, const AlertTriggered&) {}

  static State shown(State state);  // for display: without the fingerprints of old keys
};

// Whether a recorded deposit may be the announced payment.
bool may_be_recorded(const TransfersState& state, const Transfer& announced);

// Fingerprints a step's idempotency key. A key that starts a transfer is scoped to its investor, and any other key to the
// account.
std::uint64_t transfer_key_fingerprint(InvestorId scope, const IdempotencyKey& key);

// Describes a transfer for alerts and listings, such as "a withdrawal of 5,000.00 by ann to DE02 1203".
std::string transfer_text(const Transfer& transfer);

}  // namespace tally
