// Keeps a user's idempotency key of a payment apart from the keys under which the account books money by itself.
#pragma once

#include "actors/rules/keys/payment_keys.hpp"
#include "messages/message.hpp"

namespace tally {

// A client calls this too, so that it finds its command's events.
inline void make_keys_opaque(Message& command) {
  const auto escape = [](auto* payment) {
    if (payment) payment->key = opaque_key(payment->key);
  };
  escape(get_if<DepositFunds>(&command));
  escape(get_if<WithdrawFunds>(&command));
  escape(get_if<AmendBooks>(&command));
  escape(get_if<FollowPlan>(&command));
  if (auto* kept = get_if<KeepCash>(&command); kept && decode_key(kept->deposit).transfer == 0)
    kept->deposit = opaque_key(kept->deposit);
  if (auto* declared = get_if<DeclarePayment>(&command)) escape(&declared->payment);
  if (auto* table = get_if<RecordDeposits>(&command))
    for (Payment& row : table->rows) escape(&row);
}

}  // namespace tally
