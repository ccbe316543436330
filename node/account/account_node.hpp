// One node with one trading account on a simulated venue: two shards over one journal, wired.
//
//   feed --> MarketView --(captured beside inputs)--> account's shard --OrderCommanded--> VenueLink --> venue's shard
//      '--> BarObserved --------------------------------------------------------------------------------^   |
//                                                     account's shard <--ExecutionReported-- VenueLink <----'
//
// With an address in the profile's venue section the venue is a process of its own: this node has no shard of it, and a link
// over a socket takes the orders there and brings reports and bars back (venue/remote_venue_link.hpp).
//
// The account's shard is named after the account, the venue's "venue/<name>". Configuration is submitted only where it
// differs from what the journal last recorded; limits only where the *profile* differs from the profile before, so that what
// an operator changed since stays changed.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <span>

#include "messages/codes.hpp"
#include "node/account/denial_log.hpp"
#include "node/storage/accounting_outlook.hpp"
#include "node/storage/heard_sources.hpp"
#include "node/core/market_view.hpp"
#include "node/config/profile.hpp"
#include "node/account/refusal_log.hpp"
#include "node/account/admission/subscription_names.hpp"
#include "node/venue/venue_port.hpp"
#include "node/core/shard_names.hpp"

namespace tally {

class BarTape;
class ClockPoller;
class LiveMarks;
class LotKeeper;
class RemoteBarTape;
class RemoteVenueLink;
class StepFollower;
class StrategyRunner;
class TimeSteps;
class VenueGuard;
struct AdmissionContext;
struct StartingPoint;
struct VenueTraits;

// What a leadership says about the effects of an account towards a remote venue, and what it begins from.
struct ActingRight {
  std::function<bool()> may_act;          // asked right before every write to the venue; none: always
  std::function<std::uint64_t()> term;    // for the venue's record; none: 0
  std::shared_ptr<Standby> standby;       // of the account's shard; none: recovered from the journal
  bool among_others = false;              // the journal holds other accounts, too
};

class AccountNode {
 public:
  // Recovers its shards, configures them and settles. Throws ProfileError where the journal is another account's, or
  // the venue would mix simulated and real trades (venue_guard.hpp).
  AccountNode(Profile profile, std::shared_ptr<Journal> journal, std::string name = "node-1", ActingRight right = {});
  ~AccountNode();
  AccountNode(const AccountNode&) = delete;
  AccountNode& operator=(const AccountNode&) = delete;

  // One command of a person or program, answered after its cascade is durable. Refused where is_command says no.
  Outcome command(Message message, const std::string& producer);
  // The same, but it waits only for the quotes that the command needs; `done` comes from an actor's thread.
  void command(Message message, const std::string& producer, Node::Done done);

  // Runs one time step as a backtest does (time_steps.hpp): bars that closed together, and the bids and asks of any of them.
  // Returns when their fills are booked; strategies may still be running. `done` is called once for each bar, from any thread.
  // An invalid bar (market/boundary/possible.hpp) is refused with an alert, and the others go on. Throws std::logic_error if the
  // venue is a separate process.
  void play(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source,
            const Node::Done& done = nullptr);
  // The same, but a clock of bars jumps to the close. It stops only for facts and day ends before the open.
  void show(std::span<const BarObserved> bars, const std::string& source, const Node::Done& done = nullptr);
  // What the boundary refused on its way here is on record.
  void refuse(const boundary::Refusal& refusal);

  // What a feed says between two bars: prices from here on. Those that cannot be are refused, and on record.
  void see(std::span<const MarkCaptured> marks, std::span<const MidPriceCaptured> tops);

  // Returns when what was handed in so far is done, what strategies say of it included.
  void settle();
  void await_lots();  // until they are restated after a late split

  // On a clock of bars: the next deadline of the treasury or of an investor, if it is not later than `time`.
  std::optional<Time> deadline_by(EntityKind kind, Time time);
  // Moves a clock of bars to `time`, and waits for the deadlines that are due and for everything that they lead to.
  void advance_to(Time time);

  Node& node() { return *node_; }
  const MarketView& market() const { return market_; }
  TimeSteps& time_steps() { return *steps_; }
  LiveMarks* live_marks() { return live_marks_.get(); }  // null on a clock of bars
  const HeardSources& heard_sources() const { return sources_; }
  void add_configured_sources();  // the strategies and the providers with a login count as heard before their first signal
  std::map<SignalSourceId, std::vector<StrategyBinding>> strategy_bindings() const;
  // Also requests quotes for the held products whose price is stale, and can wait a few seconds for them.
  std::vector<MarkCaptured> current_marks(bool wait);
  TimeAuthority& time() { return *time_; }
  const Profile& profile() const { return profile_; }
  StrategyRunner* strategies() { return strategies_.get(); }   // null where the profile names none
  const Journal& journal() const { return *journal_; }
  std::shared_ptr<const Journal> shared_journal() const { return journal_; }
  Symbol account() const { return profile_.account.account.symbol(); }
  Symbol venue() const { return venue_shard_of(profile_.venue.venue); }
  // Asked before anything is broken on purpose: false unless it is certain.
  bool venue_is_simulated() const { return link_->simulated(); }
  bool venue_connected() const { return link_->tells_prices(); }  // an embedded venue always is
  std::string venue_refusal() const { return link_->refusal(); }
  // On record, by no entity: what a node or a drill has to say about the account. Answered when it is durable.
  Outcome record(std::string_view rule, Severity severity, std::string subject, std::string text);
  Outcome record(Code code, Severity severity, std::string subject, std::string text) {
    return record(text_of(code), severity, std::move(subject), std::move(text));
  }
  const std::string& name() const { return name_; }
  Time resumed_from() const { return resumed_from_; }  // the time of the journal's last entry before this start
  BarTape& tape() { return *tape_; }                            // of the venue's bars, wherever it is
  bool may_act() const { return !may_act_ || may_act_(); }
  // Whether the venue has told this node of everything that it recorded up to that number, and strategies have judged it.
  bool judged_up_to(Offset number) const;
  bool venue_is_remote() const { return !profile_.venue_reach.address.empty(); }

 private:
  void start_shards(const ActingRight& right, const StartingPoint& account_point);
  void start_venue_shard(ShardOptions options);
  std::unique_ptr<RemoteVenueLink> remote_link(const ActingRight& right, std::shared_ptr<RemoteBarTape> tape);
  void attach_live_marks(ShardOptions& options);
  void fetch_prices_for(const Message& input);
  std::set<ProductId> unpriced_products() const;
  void record_connection(const VenueTraits& traits);
  void start_strategies(bool files_at_start);
  AdmissionContext admission() const;
  bool admit_revision(Message& said);
  void take_committed(const Entry& entry);
  void see(std::span<const BarObserved> bars, const std::string& source);
  void make_time_steps();
  void await_signals(ProductId product, bool are_complete);
  std::vector<BarObserved> valid_bars(std::span<const BarObserved> bars, const Node::Done& done);
  void match(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source, const Node::Done& done);
  void see_venue_bars(std::span<const BarObserved> told);
  void tell_marks(std::vector<MarkCaptured> marks);
  boundary::Context ground() const;
  template <class Said>
  bool admits(const Said& said, const boundary::Context& context);
  bool admit(Message& said);
  std::optional<Money> worth_of(const OrderCommanded& order) const;
  Price half_spread_of(ProductId product) const;

  Profile profile_;
  std::string name_;
  Time resumed_from_;
  std::function<bool()> may_act_;
  std::shared_ptr<Journal> journal_;
  std::shared_ptr<TimeAuthority> time_;
  MarketView market_;
  HeardSources sources_;
  DenialLog denials_;  // of the account's committed entries, from its shard's thread
  RefusalLog refusals_;
  SubscriptionNames subscription_names_;
  std::mutex outlook_mutex_;
  AccountingOutlook outlook_;
  std::unique_ptr<VenueGuard> venue_guard_;
  std::mutex step_mutex_;  // one time step at a time
  std::unique_ptr<TimeSteps> steps_;
  std::unique_ptr<StepFollower> step_follower_;
  std::shared_ptr<BarTape> tape_;
  std::unique_ptr<LiveMarks> live_marks_;
  std::unique_ptr<ClockPoller> clock_poller_;  // on the live clock, with a remote venue
  std::unique_ptr<VenuePort> link_;
  std::unique_ptr<LotKeeper> lots_;
  std::unique_ptr<Node> node_;  // its destructor stops the actors that call the others
  std::shared_ptr<void> mark_threads_;  // of live_marks_; they call the node
  std::unique_ptr<StrategyRunner> strategies_;  // last: it sends what the node answers
};

}  // namespace tally
