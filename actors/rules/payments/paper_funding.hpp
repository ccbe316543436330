// Paper funding: one investor's withdrawal pays another's pending deposit, because nobody can pay into a paper account.
//
// It is an ordinary withdrawal, with its sales, fees and approvals. Its payee names the deposit's investor, because WithdrawFunds
// is stored inside other messages and cannot gain a field. Once it is collected, both transfers are confirmed.
#pragma once

#include "messages/ledger.hpp"

namespace tally {

inline constexpr std::string_view paper_payee_prefix = "the paper deposit of ";

inline std::string paper_payee(InvestorId depositor) { return std::string(paper_payee_prefix).append(depositor.text()); }

inline bool is_paper_funding(const WithdrawFunds& withdrawal) { return withdrawal.payee.starts_with(paper_payee_prefix); }

}  // namespace tally
