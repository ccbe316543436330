// A role that is bound to an underlying: its rules read the underlying, its orders go to one contract of it at a time. This is
// how what the strategy wishes becomes steps to be recorded, one after the other. Pure.
//
//   opening    choose a contract -> [leave the old one -> wait until nobody holds it] -> move the subscriptions -> open
//   exit       leave
//   roll       another contract is meant: leave -> wait -> move -> open again
//
// Laws
//   recorded   the state is a fold of what is recorded, and a step's keys follow from it: whoever takes over goes on where the
//              last one stopped, and a step that is taken twice changes nothing the second time
//   one        a direction is said in a contract only when nobody whom it reaches holds another one
//   rejected   where no contract is found nothing is opened; what is held stays while the strategy wishes for it, but not beyond
//              the contract's end. It is opened again once another contract is found
//   way out    leaving waits for nothing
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
  bool flat = true;  // holds nothing, and nothing works for it
};

enum class ContractChoice : std::uint8_t {
  none,    // nothing is to be chosen
  wanted,  // the strategy wants to open
  found,   // `next`, where nothing was said so far
  rejected,
};

struct ContractRole {
  ProductId underlying;                // what the role is bound to
  std::optional<StrategyIntent> wish;  // what the strategy said last
  ContractChoice choice = ContractChoice::none;
  Time chosen_at;                                    // the bar that wanted it, or the look that found another one to be meant
  ProductId next;                                    // found
  bool defined = false;                              // `next`, as a product of the account
  boost::container::flat_set<SubscriptionId> moved;  // were told to trade `next`
  ProductId contract;                                // where a direction was said last
  Direction told;                                    // this one
  bool interrupted = false;                          // a roll left `contract`, and the strategy still wants its position
};

// What is recorded of the role, in its order. Other facts change nothing.
void evolve(ContractRole& role, const StrategyIntent& said);  // of the underlying: by the strategy; of a contract: a step
void evolve(ContractRole& role, const InstrumentResolved& found);
void evolve(ContractRole& role, const InstrumentRejected& rejected);
void evolve(ContractRole& role, const ProductDefined& product);
void evolve(ContractRole& role, const ChangeSubscription& moved);

// What cannot be told from records.
struct ContractOutlook {
  bool ends = false;   // `contract` trades no longer than today
  bool priced = true;  // `next` has a price of now
};

struct ChooseContract {  // ask the resolver, and record what it answers
  Time at;
};
struct DefineContract {  // record it as a product of the account
  ProductId contract;
};
struct SayDirection {  // record it with its signal
  StrategyIntent intent;
};
using ContractStep = std::variant<std::monostate, ChooseContract, DefineContract, ChangeSubscription, SayDirection>;

// Nothing: there is nothing to be done until another fact, or a price, comes.
ContractStep next_step(const ContractRole& role, std::span<const Subscriber> subscribers, const ContractOutlook& outlook);

// The signal of a SayDirection step. That of a roll is marked, so that it reopens only the positions that the roll closed.
SendSignal signal_of_step(const StrategyIntent& intent);

// Whether the next step waits for subscribers or for a price.
bool waits(const ContractRole& role);

// "ES-2013-12-20" and "TWX-2014-06-21-C-72.5" are contracts of ES and TWX; "ES" and "ES-USD" are none.
bool is_contract_of(ProductId underlying, ProductId product);

}  // namespace tally::strategy
