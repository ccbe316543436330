// Pure state machine that selects and rolls futures or option contracts for a role (a strategy's placeholder for a product).
// The role's rules read the underlying, and its orders go to one contract at a time. Each intent of the strategy becomes a
// sequence of steps, which the caller records one by one.
//
//   entry   choose a contract -> [exit the old one -> wait until all subscribers are flat] -> move the subscriptions -> enter
//   exit    exit the current contract
//   roll    another contract is selected -> exit -> wait -> move the subscriptions -> enter again
//
// Invariants
// - The state is a fold of the recorded events, and each step's idempotency keys derive from it. After a restart or failover,
//   the sequence resumes where it stopped. Repeating a step has no effect.
// - An entry is signalled for a contract only if no subscriber that it reaches holds another contract.
// - If no contract is found, nothing is opened. An existing position is kept while the strategy wants it, but not beyond the
//   contract's expiry. It is reopened once another contract is found.
// - An exit never waits.
#pragma once

#include <boost/container/flat_set.hpp>
#include <span>
#include <variant>

#include "messages/configuration.hpp"
#include "messages/instruments.hpp"
#include "messages/ledger.hpp"

namespace tally::strategy {

// A subscription to the strategy, on the underlying itself or on one of its contracts.
struct Subscriber {
  SubscriptionId subscription;
  InvestorId investor;
  ProductId product;
  SubscriptionTerms terms;
  std::optional<EntryTerms> entry;
  bool flat = true;  // no position and no open order
};

enum class ContractChoice : std::uint8_t {
  none,    // no selection is pending
  wanted,  // the strategy wants to open
  found,   // `next` is selected, but its entry has not been signalled yet
  rejected,
};

struct ContractRole {
  ProductId underlying;
  std::optional<StrategyIntent> wish;  // the strategy's latest intent
  ContractChoice choice = ContractChoice::none;
  Time chosen_at;        // time of the bar that requested the entry, or of the check that triggered a roll
  ProductId next;        // the selected contract
  bool defined = false;  // `next` is defined as a product of the account
  boost::container::flat_set<SubscriptionId> moved;  // subscriptions already instructed to trade `next`
  ProductId contract;                                // the contract of the latest signal
  Direction told;                                    // the direction of the latest signal
  bool interrupted = false;                          // a roll left `contract`, and the strategy still wants its position
};

// Apply the role's recorded events in journal order. Unrelated events are ignored. An intent on the underlying comes from the
// strategy, and an intent on a contract is a recorded step.
void evolve(ContractRole& role, const StrategyIntent& recorded);
void evolve(ContractRole& role, const InstrumentResolved& found);
void evolve(ContractRole& role, const InstrumentRejected& rejected);
void evolve(ContractRole& role, const ProductDefined& product);
void evolve(ContractRole& role, const ChangeSubscription& moved);

// Inputs that cannot be derived from the journal.
struct ContractOutlook {
  bool ends = false;   // `contract` has its last trading day today or earlier
  bool priced = true;  // `next` has a current price
};

struct ChooseContract {  // query the contract resolver and record its response
  Time at;
};
struct DefineContract {  // record the contract as a product of the account
  ProductId contract;
};
struct EmitContractSignal {  // record the intent and its signal
  StrategyIntent intent;
};
using ContractStep = std::variant<std::monostate, ChooseContract, DefineContract, ChangeSubscription, EmitContractSignal>;

// Returns monostate if there is nothing to do until another event or a price arrives.
ContractStep next_step(const ContractRole& role, std::span<const Subscriber> subscribers, const ContractOutlook& outlook);

// The signal for an EmitContractSignal step. A roll's signal is flagged, so that it reopens only the positions that the roll
// closed.
SendSignal signal_of_step(const StrategyIntent& intent);

// Whether the next step waits for subscribers or for a price.
bool waits(const ContractRole& role);

// For example, "ES-2013-12-20" is a contract of ES and "TWX-2014-06-21-C-72.5" of TWX. "ES" and "ES-USD" are not contracts.
bool is_contract_of(ProductId underlying, ProductId product);

}  // namespace tally::strategy
