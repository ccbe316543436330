// Hears the signals on one product: tells new from repeated, and who is to act on it with which price.
//
// Laws: a retry (same source, same key) emits nothing; the same key with other content is denied. Every subscription
// that was ever added to the signal's source hears it, inactive ones too, for closings are honoured always. A
// signal carries the last mark known when it came; sizing happens with that one and no other. A product's currency, margin and
// contract terms are passed to each subscription when it arrives, and to all of them when the product is defined again.
// It also times the retries of the product's pending entries (retries.cpp), and repeats a signal for a late entry.
#pragma once

#include <boost/container/flat_map.hpp>
#include <boost/container/flat_set.hpp>

#include "actors/rules/keys/answered.hpp"
#include "actors/entity.hpp"
#include "actors/rules/price_watch.hpp"
#include "messages/accounting.hpp"
#include "messages/holdings.hpp"
#include "messages/instructions.hpp"
#include "messages/stops.hpp"

namespace tally {

struct Signal {
  static constexpr EntityKind kind = EntityKind::signal;
  static constexpr int reducer_version = 12;
  using Inputs = inputs<SendSignal, MarkCaptured, ProductDefined, SubscriptionUpdated, PositionsConverted, EntryDeferred,
                        EntryExpired, EntriesUnblocked, MarketHoursReported, InstrumentReported, PriceReached,
                        DeadlineReached, LateEntryRequested, QuoteCaptured, InstructionsApplied, StopTriggered, SignalPriced,
                        ResizeRequested, ResizeDeferred, LotMoveAccepted, DriftResolved, LostExitCompleted, CommissionsReported>;
  using Events = events<SignalReceived, CommandDenied, ProductTermsApplied, DeadlineSet, EntriesDue, AlertTriggered,
                        LateEntryGranted, QuoteApplied, StopLevelSet, ResizeDue, LotMoveProposed, LostEntryMatched, SideRefused>;

  static constexpr std::size_t directions_max = 1'024;  // beyond this, only sources with a subscription are added

  static constexpr std::size_t conversions_max = 4;

  struct Said {
    Direction direction;
    std::optional<Ratio> stop_loss_ratio;
    bool operator==(const Said&) const = default;
  };

  struct Retries {
    boost::container::flat_set<SubscriptionId> waiting{};
    Time due_at{};  // of the first of them
    Time deferred_at{};
    std::optional<Time> timer_at{};
    std::optional<Time> opens_at{};  // the end of the market's last known closure
    ProductId awaits_price_of{};     // empty: a new price would not help
    Time failed_mark_at{};
    std::uint64_t rounds = 0;
    std::uint32_t early = 0;                // rounds in a row that began before they were due
    std::vector<SubscriptionId> expired{};  // and not yet in an alert
    std::vector<SubscriptionId> resizing{};  // they share the timer; in any order, and perhaps repeated

    bool is_idle() const { return waiting.empty() && resizing.empty(); }
  };

  // An entry signal, as far as its stop level depends on it.
  struct Opening {
    Direction direction{};
    std::optional<Ratio> ratio{};
    Price mark{};
    Time mark_at{};
    Time decided_at{};
    Price spun_off{};  // per share, since then
  };
  struct Openings {
    Opening first{};  // of the source's present position
    Opening latest{};
    bool stopped = false;  // so the next signal opens a new position
    Time ended_at{};       // when a stop or lost fills closed that position; ns 0: they have not
  };

  struct State {
    Quantity lot;                 // zero: the product is not defined yet
    Multiplier multiplier = 1;
    Price mark;                   // zero: none known
    std::string mark_source;
    Time mark_at;
    boost::container::flat_map<SignalSourceId, boost::container::flat_set<SubscriptionId>> subscribers;
    boost::container::flat_map<SubscriptionId, InvestorId> owners;  // whoever added an id first has it
    Answered<Said, 65'536> answered;
    std::int64_t keys_kept_ns = dedupe_window_ns;  // dedupe.ttlDays
    std::optional<ExchangeRate> rate;              // recorded with the mark
    std::optional<ProductTermsApplied> terms;      // without rows; none: the product has never had special terms
    std::uint64_t terms_applied = 0;
    bool is_pair = false;
    boost::container::flat_map<SignalSourceId, Said> directions{};  // the last signal of each source that is not flat
    Retries retries{};
    Price tick{};
    std::optional<BrokerQuote> quote{};  // captured, and not yet passed on
    Money commission_min{};
    boost::container::flat_map<SignalSourceId, Openings> openings{};  // of the sources in `directions`
    std::vector<StopInstruction> stops{};
    std::vector<StopInstruction> previous_stops{};
    std::uint64_t stop_levels = 0;
    std::optional<SignalPriced> priced{};            // for the signal with its key, in the same journal entry
    std::vector<PositionsConverted> conversions{};  // the last splits and spin-offs, without their rows
    bool is_held = false;                           // a plan has subscribed to holding_source()
    bool holding_name_taken = false;                // a user's source has sent a signal under that name
    boost::container::flat_set<SignalSourceId> may_be_short{};  // from SideRefused to the source's next signal
  };

  static void watches(const State& state, PriceWatch& out);

  static void decide(const State& state, const SendSignal& ask, const Moment& moment, Out<Events>& out);
  static void decide(const State& state, const ProductDefined& product, const Moment& moment, Out<Events>& out);
  static void decide(const State& state, const SubscriptionUpdated& subscription, const Moment& moment, Out<Events>& out);
  static void decide(const State&, const LateEntryRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const EntriesUnblocked&, const Moment&, Out<Events>&);
  static void decide(const State&, const MarketHoursReported&, const Moment&, Out<Events>&);
  static void decide(const State&, const InstrumentReported&, const Moment&, Out<Events>&);
  static void decide(const State&, const PriceReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const EntryDeferred&, const Moment&, Out<Events>&) {}  // follow_up sets one timer for all
  static void decide(const State&, const EntryExpired&, const Moment&, Out<Events>&) {}   // and raises one alert
  static void decide(const State&, const InstructionsApplied&, const Moment&, Out<Events>&);
  static void decide(const State&, const ResizeRequested&, const Moment&, Out<Events>&) {}  // follow_up sets the timer
  static void decide(const State&, const ResizeDeferred&, const Moment&, Out<Events>&) {}
  static void decide(const State&, const DriftResolved&, const Moment&, Out<Events>&);
  static void decide(const State&, const LotMoveAccepted&, const Moment&, Out<Events>&);
  static void follow_up(const State&, const Moment&, Out<Events>&);

  static void evolve(State& state, const MarkCaptured& mark);
  static void evolve(State& state, const ProductDefined& product);
  static void evolve(State& state, const SubscriptionUpdated& subscription);
  static void evolve(State& state, const SignalReceived& signal);
  static void evolve(State& state, const SideRefused& refused);
  static void evolve(State& state, const PositionsConverted& converted);
  static void evolve(State& state, const ProductTermsApplied& applied) { state.terms_applied = applied.number; }
  static void evolve(State& state, const QuoteCaptured& captured) { state.quote = captured.quote; }
  static void evolve(State& state, const QuoteApplied&) { state.quote.reset(); }
  static void evolve(State&, const CommissionsReported&, Row);
  static void evolve(State&, const CommandDenied&) {}
  static void evolve(State&, const LateEntryGranted&) {}
  static void evolve(State& state, const EntryDeferred& deferred);
  static void evolve(State& state, const EntriesDue& due);
  static void evolve(State& state, const ResizeRequested& request, Row row);
  static void evolve(State& state, const ResizeDeferred& deferred);
  static void evolve(State&, const ResizeDue&) {}
  static void evolve(State&, const LostEntryMatched&);
  static void evolve(State&, const LostExitCompleted&);
  static void evolve(State&, const LotMoveProposed&) {}
  static void evolve(State& state, const EntryExpired& expired) { state.retries.expired.push_back(expired.subscription); }
  static void evolve(State& state, const AlertTriggered&) { state.retries.expired.clear(); }
  static void evolve(State& state, const MarketHoursReported& hours) { state.retries.opens_at = hours.closure.opens_at; }
  static void evolve(State& state, const PriceReached&) { state.retries.awaits_price_of = {}; }
  static void evolve(State& state, const DeadlineSet& set) { state.retries.timer_at = set.at; }
  static void evolve(State& state, const InstructionsApplied& applied);
  static void evolve(State& state, const StopTriggered& stop);
  static void evolve(State& state, const SignalPriced& priced) { state.priced = priced; }
  static void evolve(State& state, const StopLevelSet& set) { state.stop_levels = set.number; }
};
BOOST_DESCRIBE_STRUCT(Signal::Opening, (), (direction, ratio, mark, mark_at, decided_at, spun_off))
BOOST_DESCRIBE_STRUCT(Signal::Openings, (), (first, latest, stopped, ended_at))
BOOST_DESCRIBE_STRUCT(Signal::Retries, (),
                      (waiting, due_at, deferred_at, timer_at, opens_at, awaits_price_of, failed_mark_at, rounds, early, expired,
                       resizing))
BOOST_DESCRIBE_STRUCT(Signal::Said, (), (direction, stop_loss_ratio))
BOOST_DESCRIBE_STRUCT(Signal::State, (),
                      (lot, multiplier, mark, mark_source, mark_at, subscribers, owners, answered, keys_kept_ns, rate, terms,
                       terms_applied, is_pair, directions, retries, tick, quote, openings, stops, previous_stops, stop_levels,
                       priced, conversions, is_held, holding_name_taken, commission_min, may_be_short))

// None if the source is flat.
std::optional<Signal::Said> last_signal_of(const Signal::State& state, SignalSourceId source);

// Passes the captured quote on, if there is one. It precedes the event that makes these subscriptions size their entries.
void apply_quote(const Signal::State& state, const std::vector<SubscriptionId>& subscriptions, const Moment& moment,
                 Out<Signal::Events>& out);

// Repeats each source's last signal for its subscriptions among these, which ascend.
void repeat_for_resizes(const Signal::State& state, const std::vector<SubscriptionId>& subscriptions, const Moment& moment,
                        Out<Signal::Events>& out);

// stop_levels.cpp. A late entrant gets the level of the signal that opened the source's position.
void apply_stop_level(const Signal::State& state, const SignalReceived& signal, std::optional<SubscriptionId> late_entrant,
                      Out<Signal::Events>& out);
// The stop of the source's present position; none if it has no instruction.
std::optional<StopTerms> present_stop_terms(const Signal::State& state, SignalSourceId source);
// Sets `stopped`, `opens` and `stop` for a trade in the direction of the signal.
void match_stop(const Signal::State& state, LostEntryMatched& entry);
void record_opening(Signal::State& state, const SignalReceived& signal);
void convert_openings(Signal::State& state, const PositionsConverted& converted);

}  // namespace tally
