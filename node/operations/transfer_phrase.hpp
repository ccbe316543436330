// A transfer as the subject of a sentence. The console shows no number, because the payment's booking has another one.
#pragma once

#include "actors/transfers/transfers.hpp"
#include "node/core/phrase.hpp"
#include "node/operations/money_for_people.hpp"

namespace tally {

// "Transfer 2, a withdrawal of 500.00 by ann," or "The withdrawal of 500.00 by Ann Smith".
inline Phrase transfer_subject(const Transfer& transfer) {
  const bool is_deposit = transfer.kind == TransferKind::deposit;
  const Phrase plain =
      is_deposit || transfer.kind == TransferKind::withdrawal
          ? phrase("The {} of {} by {}{}", is_deposit ? "deposit" : "withdrawal", money_for_people(transfer.amount),
                   transfer.investor, transfer.payee.empty() || is_deposit ? "" : " to " + transfer.payee)
          : "The request for " + transfer_text(transfer);
  return either(phrase("Transfer {}, {},", transfer.number, transfer_text(transfer)), plain);
}

}  // namespace tally
