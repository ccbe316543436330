// A payment as one typed record. The transfers entity checks it against the payments that are booked already.
//
// - One payment: DeclarePayment --> PaymentDeclared. DepositFunds, FollowPlan, AmendBooks or AdvanceTransfer then books it
//   under its key.
// - A table: RecordDeposits --> DepositsChecked. The treasury then books all rows or none.
//
// A payment that is booked without a declaration counts as a script's, without flags.
#pragma once

#include "messages/ledger.hpp"

namespace tally {

enum class PaymentType : std::uint8_t {
  deposit,
  withdrawal,   // one that the broker has paid already
  confirmation  // of a transfer
};
BOOST_DESCRIBE_ENUM(PaymentType, deposit, withdrawal, confirmation)

// If a payment may be booked already, a person's is denied, so that they can be asked. A script's is booked with a warning.
enum class PaymentOrigin : std::uint8_t { person, script };
BOOST_DESCRIBE_ENUM(PaymentOrigin, person, script)

struct Payment {
  static constexpr std::size_t required = 3;  // number of leading fields that JSON requires
  IdempotencyKey key;                         // the user's own. It books once, whatever the flags
  InvestorId investor;
  Money amount;        // in a confirmation, zero stands for the announced amount
  std::string date{};  // the value date, such as 2026-03-01; empty: now
  std::string reference{};
  bool another = false;    // it is a separate payment, even if it resembles a booked one
  bool keep_cash = false;  // no plan invests it
  PaymentType kind = PaymentType::deposit;
  std::uint64_t transfer = 0;  // of a confirmation
  bool operator==(const Payment&) const = default;
};
BOOST_DESCRIBE_STRUCT(Payment, (), (key, investor, amount, date, reference, another, keep_cash, kind, transfer))

inline constexpr std::size_t deposit_rows_max = 1'000;

// ---- commands ----

// Checks a payment, and records its flags. It moves no money.
struct DeclarePayment {
  static constexpr About about{640, 1, Layer::command, "pnl.transfer", "key", 2, Speaker::person, 10};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  Payment payment;
  PaymentOrigin origin = PaymentOrigin::person;
};
BOOST_DESCRIBE_STRUCT(DeclarePayment, (), (key, payment, origin))

// Books dated deposits of existing investors. A row whose key is booked already is skipped.
struct RecordDeposits {
  static constexpr About about{641, 1, Layer::command, "pnl.transfer", "key", all_fields, Speaker::person, 10};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  std::vector<Payment> rows;
};
BOOST_DESCRIBE_STRUCT(RecordDeposits, (), (key, by, rows))

// Remembers whose deposits a payer in a bank's export makes. It moves no money, and applies to tables that are read later.
struct AssignPayer {
  static constexpr About about{644, 1, Layer::command, "pnl.transfer", "key", 3, Speaker::person, 11};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  std::string payer;      // as the bank writes it
  InvestorId investor{};  // empty: the payer is not a member, and its rows are skipped
  bool forget = false;    // removes the assignment instead
};
BOOST_DESCRIBE_STRUCT(AssignPayer, (), (key, by, payer, investor, forget))

// ---- events ----

struct PaymentDeclared {
  static constexpr About about{
      642, 1, Layer::ledger, "pnl.transfer", "investor key another keep_cash date", all_fields, Speaker::shard, 10};
  IdempotencyKey key;  // under which the ledger books it
  InvestorId investor;
  bool another = false;
  bool keep_cash = false;
  std::string date{};  // of a deposit. FollowPlan has no field for it
};
BOOST_DESCRIBE_STRUCT(PaymentDeclared, (), (key, investor, another, keep_cash, date))

// The rows of RecordDeposits that are new.
struct DepositsChecked {
  static constexpr About about{643, 1, Layer::ledger, "pnl.transfer", "key", all_fields, Speaker::shard, 10};
  IdempotencyKey key;
  OperatorId by;
  std::vector<Payment> rows;
};
BOOST_DESCRIBE_STRUCT(DepositsChecked, (), (key, by, rows))

struct PayerAssigned {
  static constexpr About about{645, 1, Layer::ledger, "pnl.transfer", "key", all_fields, Speaker::shard, 11};
  IdempotencyKey key;
  OperatorId by;
  std::string payer;
  InvestorId investor;
  bool forget = false;
  Time at;
};
BOOST_DESCRIBE_STRUCT(PayerAssigned, (), (key, by, payer, investor, forget, at))

}  // namespace tally
