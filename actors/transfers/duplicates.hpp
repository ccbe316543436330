// The rule for a payment that may be booked already, under another key.
#pragma once

#include "actors/transfers/transfers.hpp"
#include "messages/codes.hpp"

namespace tally {

struct Resemblance {
  Code rule;
  std::string reason;  // with the remedy
};

// None unless the command records a deposit or a withdrawal.
std::optional<Payment> dated_payment(const AmendBooks& dated);

// None if the payment is new, is declared as another one, or is a retry.
std::optional<Resemblance> earlier_payment(const TransfersState& state, const Payment& payment, Time now);

// The same for a request that is being approved, because its payment may have been booked while it waited.
std::optional<Resemblance> booked_since_request(const TransfersState& state, const Transfer& request, Time now);

bool is_booked_payment(const TransfersState& state, const Payment& payment);
bool is_declared_separate(const TransfersState& state, InvestorId investor, const IdempotencyKey& key);
std::string recorded_already_text(const Transfer& announced);

// These two take a deposit or a withdrawal that the ledger has booked.
void note_booked_payment(PaymentHistory& history, const InvestorLedgerUpdated& booked);
void warn_of_resemblance(const TransfersState& state, const InvestorLedgerUpdated& booked, Out<Transfers::Events>& out);

}  // namespace tally
