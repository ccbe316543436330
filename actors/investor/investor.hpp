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
//   clearance    nothing is sold for a withdrawal, and nothing is paid, without the treasury's clearance (payout.hpp)
//   ceiling      the investor's own commands never take a subscription's terms beyond what an operator allowed (settings.hpp)
#pragma once

#include <boost/container/flat_map.hpp>
#include <boost/container/flat_set.hpp>

#include "actors/permanent_dedupe_index.hpp"
#include "actors/capital.hpp"
#include "actors/entity.hpp"
#include "actors/price_watch.hpp"

namespace tally {

struct Investor {
  static constexpr EntityKind kind = EntityKind::investor;
  static constexpr int reducer_version = 5;
  using Inputs = inputs<DepositFunds, WithdrawFunds, AddSubscription, ChangeSubscription, AllotCapital, CapitalReleased,
                        MarkCaptured, FillSplit, InternalNettingSettled, FillCorrected, DriftResolved, SetInvestorCeiling,
                        CancelWithdrawal, PayoutCleared, PayoutHeld, ShortfallUpdated, LossLimitReached, LossLimitClosed>;
  using Events = events<InvestorLedgerUpdated, SubscriptionUpdated, CapitalAllotted, WithdrawalRequested, WithdrawalSettled,
                        BufferAdjusted, CommandDenied, InvestorCeilingSet, WithdrawalCancelled, PayoutRequested>;

  // What comes in at once, and lies unallotted: so sums over a hundred thousand investors, and what they may hold with leverage,
  // fit a Money.
  static constexpr Money amount_max = Money::whole(1'000'000'000'000'000);
  static constexpr Ratio leverage_max = Ratio::whole(10'000);

  static constexpr std::uint32_t withdrawal_requests_max = 8;  // of one withdrawal: several may follow each other in one cascade

  static constexpr std::int64_t entry_ticks_max = 1'000'000;
  static constexpr std::int64_t patience_ms_max = 86'400'000;

  enum class Asked : std::uint8_t { deposit, withdrawal, subscription, terms, allotment, ceiling, cancellation };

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
  static void decide(const State&, const LossLimitClosed&, const Moment&, Out<Events>&);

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

  static State shown(State state);   // for people: as it is, without each old key
};
BOOST_DESCRIBE_ENUM(Investor::Asked, deposit, withdrawal, subscription, terms, allotment, ceiling, cancellation)
BOOST_DESCRIBE_STRUCT(Investor::Content, (), (what, subscription, source, product, amount, immediate, terms, entry, digest))
BOOST_DESCRIBE_STRUCT(Investor::Holding, (),
                      (source, product, terms, version, allotted, buffer, stake, ceiling, entry, loss_limit))
BOOST_DESCRIBE_STRUCT(Investor::Withdrawal, (),
                      (key, asked, minimum_unit, awaited, exhausted, requests, immediate, clearing, waited))
BOOST_DESCRIBE_STRUCT(Investor::State, (),
                      (unallotted, buffer, holdings, withdrawal, marks, answered, released, leverage_ceiling, risk_ceiling,
                       queued, insolvent))

// Content::digest of a new subscription, and of a ceiling.
std::uint64_t digest_of_loss_limit(const std::optional<Money>& level);
std::uint64_t digest_of_ceiling(const std::optional<Ratio>& leverage_max, const std::optional<Ratio>& risk_fraction);

// Everything this investor has, at the marks that it knows: unallotted, buffer and holdings.
Money virtual_capital(const Investor::State& state);

// What can be paid at once: unallotted cash and the buffer's whole minimum units, up to what everything together is worth.
Money withdrawable(const Investor::State& state, Money minimum_unit, Money virtual_capital);
inline Money withdrawable(const Investor::State& state, Money minimum_unit) {
  return withdrawable(state, minimum_unit, virtual_capital(state));
}

}  // namespace tally
