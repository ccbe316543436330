// One investor of the account: owns the unallotted cash and the buffer, and decides what comes in, what goes out and
// what is allotted to which subscription.
//
// Laws
//   ownership    unallotted cash and buffer change by this investor's own commands, by its own subscriptions' releases and
//                by its own rows of fills and crosses, and by nothing else; neither is ever below zero, unless an operator
//                gave this investor a cost of the provider that its cash did not cover: then it is owed
//   conservation deposits - paid withdrawals = unallotted + buffer + what the subscriptions hold + what trading cost
//   what is theirs  no more is paid than everything of this investor is worth at the newest marks: what one subscription lost beyond
//                its cash is owed by the others and by what is unallotted
//   a retry      (same key, same content) emits nothing, however late it comes; the same key with other content is denied. A key of
//                money in and out counts within the investor, one of a subscription's commands within that subscription
//   withdrawal   one at a time. It takes unallotted cash, then whole units of the buffer, then, where it is immediate, what the
//                subscriptions have free, then what they free by reducing their own positions; what one of them could not free of
//                its part the others are asked for. It ends with WithdrawalSettled, always; less is paid than asked only where
//                none of them can free more, the treasury holds a part back, or it is cancelled
//   weights      an immediate withdrawal of a follower takes from the parts of the plan by the allocation rule (plan_payout.hpp)
//   clearance    nothing is sold for a withdrawal, and nothing is paid, without the treasury's clearance (payout.hpp)
//   ceiling      the investor's own commands never take a subscription's terms beyond what an operator allowed (settings.hpp)
//   currencies   after a payout, the remaining equity is at least the investor's debts in foreign currencies (payout.cpp)
//   pools        the pools of its groups are parts of the unallotted cash. Only an immediate withdrawal, or a charge that the rest
//                does not cover, takes from them (groups.cpp)
#pragma once

#include <boost/container/flat_map.hpp>
#include <boost/container/flat_set.hpp>
#include <set>

#include "actors/rules/keys/permanent_dedupe_index.hpp"
#include "actors/rules/capital.hpp"
#include "actors/entity.hpp"
#include "actors/rules/price_watch.hpp"
#include "actors/rules/payments/recent_deposits.hpp"
#include "messages/accounting.hpp"
#include "messages/groups.hpp"
#include "messages/holdings.hpp"
#include "messages/instructions.hpp"
#include "messages/lifecycle.hpp"
#include "messages/transfers.hpp"

namespace tally {

struct Investor {
  static constexpr EntityKind kind = EntityKind::investor;
  static constexpr int reducer_version = 15;
  using Inputs = inputs<DepositFunds, BookingReversed, BooksAmended, WithdrawFunds, AddSubscription, ChangeSubscription, AllotCapital, CapitalReleased,
                        MarkCaptured, FillSplit, InternalNettingSettled, FillCorrected, DriftResolved, SetInvestorCeiling,
                        CancelWithdrawal, PayoutCleared, PayoutHeld, ShortfallUpdated, LossLimitReached, LossLimitClosed,
                        ProductTermsApplied, CashAttributed, PositionsConverted, PositionsSettled, LotsTransferred, AddGroup,
                        BalancesImported, CloseInvestor, SubscriptionExited, MarginUpdated, ShortfallWrittenOff,
                        ChangeGroup, SlotUpdated, DeadlineReached, CommandApproved, TransferPolicyApplied, LeaverPayoutDue,
                        PlanFollowed, InvestmentDue, LotsMoved>;
  using Events = events<InvestorLedgerUpdated, SubscriptionUpdated, CapitalAllotted, WithdrawalRequested, WithdrawalSettled,
                        BufferAdjusted, CommandDenied, InvestorCeilingSet, WithdrawalCancelled, PayoutRequested, LotsReceived,
                        InvestorOpened, InvestorClosingStarted, InvestorClosed, ResizeRequested, LotMoveProposed,
                        GroupUpdated, SlotAssigned, DeadlineSet, ApprovalRequested, ApprovedWithdrawalDenied, AlertTriggered>;

  // What comes in at once, and lies unallotted: so sums over a hundred thousand investors, and what they may hold with leverage,
  // fit a Money.
  static constexpr Money amount_max = Money::whole(1'000'000'000'000'000);
  static constexpr Ratio leverage_max = Ratio::whole(10'000);

  static constexpr std::uint32_t withdrawal_requests_max = 8;  // of one withdrawal: several may follow each other in one cascade

  static constexpr std::int64_t entry_ticks_max = 1'000'000;
  static constexpr std::int64_t patience_ms_max = 86'400'000;

  enum class Asked : std::uint8_t { deposit, withdrawal, subscription, terms, allotment, ceiling, cancellation, group, closing };

  // What was asked under a key.
  struct Content {
    Asked what = Asked::deposit;
    SubscriptionId subscription;
    SignalSourceId source;
    ProductId product;
    Money amount;
    bool immediate = false;
    std::optional<SubscriptionTerms> terms;
    std::optional<EntryTerms> entry{};
    std::uint64_t digest = 0;  // of whatever else the command specifies
    bool operator==(const Content&) const = default;
    std::string text() const;
  };

  // The tie of a subscription to the investor's plan.
  struct PlanLink {
    SubscriptionTerms limits{Ratio::whole(1), leverage_max, {}, {}, false, true};  // the lower settings that a person has chosen
    bool retired = false;     // a rebalance or a closing has deactivated it, and a plan may activate it again
    ProductId rolled_from{};  // the plan may still name this contract
  };

  // A subscription as its investor sees it: what it holds is the subscription's own, mirrored here to plan withdrawals with.
  struct Holding {
    SignalSourceId source;
    ProductId product;
    SubscriptionTerms terms;
    std::uint64_t version = 0;
    Money allotted;               // net of what came back
    Money buffer;                 // its share of this investor's buffer
    Stake stake;
    SubscriptionTerms ceiling{};  // the most that the investor may choose
    std::optional<EntryTerms> entry{};
    std::optional<LossLimit> loss_limit{};
    std::string currency{};       // of Stake::foreign
    bool currency_differs = false;
    bool auto_convert = false;
    std::optional<GroupId> group{};
    SlotStatus slot = SlotStatus::free;
    Boxed<PlanLink> plan{};
    bool was_refunded = false;  // its addition was denied (see note_denied_addition())
    Money income{};             // paid since its last purchase, and not released

    // Shares from a merger belong to the group until they are sold, but their subscription is no member and uses no slot.
    bool is_member_of(GroupId name) const { return group == name && source != delivery_source(); }
  };

  struct SlotRequest {
    SubscriptionId subscription;
    std::uint64_t number = 0;
  };

  // Its holdings are those that name it.
  struct Group {
    SignalSourceId source;
    std::int64_t slots = 1;
    GroupTiming timing;
    Money minimum_unit;
    Money pool;                         // the part of `unallotted` that is reserved for it; >= 0
    std::vector<SlotRequest> requests;  // oldest first; at most one per member
    std::optional<Time> window_end;     // of the waiting requests
    std::optional<Time> wait_end{};     // set while they wait for exits
    bool same_open = false;
  };

  struct Withdrawal {
    IdempotencyKey key;
    Money asked;
    Money minimum_unit;
    boost::container::flat_map<SubscriptionId, Money> awaited;  // have not answered for the last time: what is still asked of them
    boost::container::flat_set<SubscriptionId> exhausted;       // could not free all that was asked of them
    std::uint32_t requests = 0;
    bool immediate = true;
    bool clearing = false;  // waits for the treasury
    bool waited = false;    // was held at some time
    bool awaits_open = false;  // a sale of the present request has met a closed market
    Time requested_at{};       // of its first request to the subscriptions
    bool traded = false;       // it has waited for a fill or a cancel
  };

  // From CloseInvestor to InvestorClosed (closing.cpp).
  struct Closing {
    IdempotencyKey key;
    Money minimum_unit;
    boost::container::flat_set<SubscriptionId> exiting;
    std::optional<Money> paid{};  // set when its withdrawal has ended
  };

  struct ProposedMove {
    std::uint64_t number = 0;
    SubscriptionId from;
    SubscriptionId to;
    Money minimum_unit;
  };

  // What one step of the plan passes on to the next (investing.cpp).
  struct PlanProgress {
    IdempotencyKey deposit{};  // the newest one for which remainders were gathered
    IdempotencyKey gather_step{};  // that step, or the sales after a payout
    Money gathered{};              // the capital that it has released, and the income in the free cash
    std::vector<SourceDirection> sources{};  // those that were open at the payout
    std::uint64_t prices = 0;  // a digest of the prices and weights of the last rebalance
    Money settled_distance{};  // these two as in its ResizeRequested
    bool keeps_lots = false;
    std::vector<ProposedMove> moves{};  // of the rebalance that is under way
  };

  struct State {
    Money unallotted;
    Money buffer;                 // the sum of its holdings' shares
    boost::container::flat_map<SubscriptionId, Holding> holdings;
    std::optional<Withdrawal> withdrawal;
    boost::container::flat_map<ProductId, Price> marks;   // captured for this investor's commands, or of its fills
    PermanentDedupeIndex<Content, 4'096> answered;
    KeyFingerprints released;             // keys of ReleaseCapital, which its subscriptions decide
    std::optional<Ratio> leverage_ceiling;  // as set by SetInvestorCeiling
    std::optional<Ratio> risk_ceiling;
    std::optional<Withdrawal> queued;     // what loss limits released while another withdrawal was open
    bool insolvent = false;               // as the treasury last reported
    Money receivable;                     // the investor's own, apart from those of its subscriptions
    Money payable;
    boost::container::flat_map<GroupId, Group> groups;
    TransferControl transfer_control = TransferControl::off;
    boost::container::flat_map<ProductId, Time> priced_at{};  // of the captured marks; kept only if there are groups
    std::optional<Closing> closing{};
    RecentDeposits confirmed{};  // those that were announced; not used since rules 10
    Boxed<PlanProgress> progress{};
    std::set<SubscriptionId> lost_traders{};  // the owners of trades that a restored journal had lost
    Money income{};  // paid into the free cash, and not invested or withdrawn since
  };

  // The prices at which equity crosses zero, if it can. The treasury decides on them.
  static void watches(const State&, PriceWatch& out);

  static void decide(const State&, const DepositFunds&, const Moment&, Out<Events>&);
  static void decide(const State&, const WithdrawFunds&, const Moment&, Out<Events>&);
  static void decide(const State&, const AddSubscription&, const Moment&, Out<Events>&);
  static void decide(const State&, const ChangeSubscription&, const Moment&, Out<Events>&);
  static void decide(const State&, const AllotCapital&, const Moment&, Out<Events>&);
  static void decide(const State&, const CapitalReleased&, const Moment&, Out<Events>&);
  static void decide(const State&, const SetInvestorCeiling&, const Moment&, Out<Events>&);
  static void decide(const State&, const CancelWithdrawal&, const Moment&, Out<Events>&);
  static void decide(const State&, const PayoutCleared&, const Moment&, Out<Events>&);
  static void decide(const State&, const PayoutHeld&, const Moment&, Out<Events>&);
  static void decide(const State&, const LossLimitReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const MarginUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const LossLimitClosed&, const Moment&, Out<Events>&);
  static void decide(const State&, const PositionsConverted&, Row, const Moment&, Out<Events>&);
  static void decide(const State&, const LotsTransferred&, const Moment&, Out<Events>&);
  static void decide(const State&, const BalancesImported&, Row, const Moment&, Out<Events>&);
  static void decide(const State&, const CloseInvestor&, const Moment&, Out<Events>&);
  static void decide(const State&, const LeaverPayoutDue&, const Moment&, Out<Events>&);
  static void decide(const State&, const SubscriptionExited&, const Moment&, Out<Events>&) {}  // follow_up starts the payout
  static void decide(const State&, const ShortfallWrittenOff&, const Moment&, Out<Events>&);
  static void decide(const State&, const AddGroup&, const Moment&, Out<Events>&);
  static void decide(const State&, const ChangeGroup&, const Moment&, Out<Events>&);
  static void decide(const State&, const SlotUpdated&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const BooksAmended&, const Moment&, Out<Events>&);
  static void decide(const State&, const BookingReversed&, const Moment&, Out<Events>&);
  static void decide(const State&, const CommandApproved&, const Moment&, Out<Events>&);
  static void decide(const State&, const PlanFollowed&, const Moment&, Out<Events>&);
  static void decide(const State&, const InvestmentDue&, Row, const Moment&, Out<Events>&);
  static void decide(const State&, const LotsMoved&, const Moment&, Out<Events>&);
  static void follow_up(const State&, const Moment&, Out<Events>&);

  static void evolve(State&, const CapitalReleased&);
  static void evolve(State&, const MarkCaptured&);
  static void evolve(State&, const FillSplit&, Row);
  static void evolve(State&, const InternalNettingSettled&, Row);
  static void evolve(State&, const FillCorrected&, Row);
  static void evolve(State&, const DriftResolved&);
  static void evolve(State&, const PayoutCleared&);
  static void evolve(State&, const PayoutHeld&);
  static void evolve(State&, const ShortfallUpdated&);
  static void evolve(State&, const LossLimitClosed&);
  static void evolve(State&, const ProductTermsApplied&, Row);
  static void evolve(State&, const CashAttributed&, Row);
  static void evolve(State&, const PositionsConverted&, Row);
  static void evolve(State&, const PositionsSettled&, Row);
  static void evolve(State&, const SlotUpdated&);
  static void evolve(State&, const PlanFollowed&);
  static void evolve(State&, const InvestmentDue&);
  static void evolve(State&, const LotsMoved&);
  static void evolve(State&, const SubscriptionExited&);
  static void evolve(State& state, const TransferPolicyApplied& applied) { state.transfer_control = applied.policy.control(); }

  static void evolve(State&, const InvestorLedgerUpdated&);
  static void evolve(State&, const SubscriptionUpdated&);
  static void evolve(State&, const CapitalAllotted&);
  static void evolve(State&, const WithdrawalRequested&);
  static void evolve(State&, const WithdrawalSettled&);
  static void evolve(State&, const BufferAdjusted&);
  static void evolve(State&, const InvestorCeilingSet&);
  static void evolve(State&, const WithdrawalCancelled&);
  static void evolve(State&, const PayoutRequested&);
  static void evolve(State&, const CommandDenied&) {}
  static void evolve(State&, const LotsReceived&) {}
  static void evolve(State&, const ResizeRequested&);
  static void evolve(State&, const LotMoveProposed&);
  static void evolve(State&, const InvestorOpened&) {}
  static void evolve(State&, const InvestorClosingStarted&);
  static void evolve(State& state, const InvestorClosed&) { state.closing.reset(); }
  static void evolve(State&, const GroupUpdated&);
  static void evolve(State&, const SlotAssigned&);
  static void evolve(State&, const DeadlineSet&);
  static void evolve(State&, const ApprovalRequested&) {}
  static void evolve(State&, const ApprovedWithdrawalDenied&) {}
  static void evolve(State&, const AlertTriggered&) {}

  static State shown(State state);   // for people: as it is, without each old key
};
BOOST_DESCRIBE_ENUM(Investor::Asked, deposit, withdrawal, subscription, terms, allotment, ceiling, cancellation, group, closing)
BOOST_DESCRIBE_STRUCT(Investor::Content, (), (what, subscription, source, product, amount, immediate, terms, entry, digest))
BOOST_DESCRIBE_STRUCT(Investor::Holding, (),
                      (source, product, terms, version, allotted, buffer, stake, ceiling, entry, loss_limit, currency,
                       currency_differs, auto_convert, group, slot, plan, was_refunded, income))
BOOST_DESCRIBE_STRUCT(Investor::PlanLink, (), (limits, retired, rolled_from))
BOOST_DESCRIBE_STRUCT(Investor::SlotRequest, (), (subscription, number))
BOOST_DESCRIBE_STRUCT(Investor::Group, (), (source, slots, timing, minimum_unit, pool, requests, window_end, wait_end, same_open))
BOOST_DESCRIBE_STRUCT(Investor::Withdrawal, (),
                      (key, asked, minimum_unit, awaited, exhausted, requests, immediate, clearing, waited, awaits_open,
                       requested_at, traded))
BOOST_DESCRIBE_STRUCT(Investor::ProposedMove, (), (number, from, to, minimum_unit))
BOOST_DESCRIBE_STRUCT(Investor::PlanProgress, (),
                      (deposit, gather_step, gathered, sources, prices, settled_distance, keeps_lots, moves))
BOOST_DESCRIBE_STRUCT(Investor::Closing, (), (key, minimum_unit, exiting, paid))
BOOST_DESCRIBE_STRUCT(Investor::State, (),
                      (unallotted, buffer, holdings, withdrawal, marks, answered, released, leverage_ceiling, risk_ceiling,
                       queued, insolvent, receivable, payable, groups, transfer_control, priced_at, closing, confirmed, progress,
                       lost_traders, income))

// Content::digest of a new subscription, and of a ceiling.
std::uint64_t digest_of_loss_limit(const std::optional<Money>& level);
std::uint64_t digest_of_addition(const std::optional<Money>& loss_limit, bool auto_convert);
std::uint64_t digest_of_ceiling(const std::optional<Ratio>& leverage_max, const std::optional<Ratio>& risk_fraction);

// The newest mark that the investor knows; zero if it knows none.
Price mark_of(const Investor::State& state, ProductId product);

// The sum of the groups' pools.
Money pooled_cash(const Investor::State& state);

// A group's pool and the equity of its members.
Money group_equity(const Investor::State& state, GroupId group);

// The investor's equity at the marks that it knows: unallotted cash, buffer, receivables less payables, and holdings.
Money virtual_capital(const Investor::State& state);

// The part of that equity that is not paid yet.
Money receivables(const Investor::State& state);

// The equity that must stay in the account for as long as the investor owes one currency and holds another.
Money currency_reserve(const Investor::State& state);

// The amount that can be paid at once: unallotted cash and the buffer's whole minimum units, less the investor's own payables, and
// at most the equity without its receivables. Only an immediate withdrawal may take the groups' pools.
Money withdrawable(const Investor::State& state, Money minimum_unit, Money virtual_capital);
Money withdrawable(const Investor::State& state, Money minimum_unit, Money virtual_capital, bool immediate);
inline Money withdrawable(const Investor::State& state, Money minimum_unit) {
  return withdrawable(state, minimum_unit, virtual_capital(state));
}

}  // namespace tally
