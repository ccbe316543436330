// The transfers entity's part of paper funding (actors/rules/payments/paper_funding.hpp).
#pragma once

#include "actors/rules/payments/paper_funding.hpp"
#include "actors/transfers/transfer_steps.hpp"

namespace tally {

// Returns why no deposit of this account can be funded, or an empty string.
std::string paper_funding_obstacle(const TransfersState& state);

// Whether it is a pending deposit in a paper account, which no open withdrawal is going to pay.
bool can_be_funded(const TransfersState& state, const Transfer& deposit);

// Denies the request and returns false unless its payee has such a deposit of its amount.
bool accepts_paper_funding(const TransfersState& state, const Transfer& withdrawal, TransferSteps& steps);

// Confirms a collected withdrawal and the deposit that it pays. Returns false if there is none, for example because the deposit
// was undone meanwhile. The withdrawal is then an ordinary one, which can be undone too.
bool complete_paper_funding(const TransfersState& state, const Transfer& withdrawal, TransferSteps& steps);

}  // namespace tally
