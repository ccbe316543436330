// A strategy: bars in, intents out. Pure: no clock, no file, no order, no venue, no account.
//
// Its shard journals its versions, its switch and its intents; bars come from the tape. An intent is said where the direction
// that the rules of a role wish for is another than the one said last:
//
//   flat is true, or an exit is hit  -> 0     (exits: position.hpp)
//   long is true, short is not       -> 1
//   short is true, long is not       -> -1
//   exit is true                     -> 0
//   else                             -> as before
//
// Laws
//   no look-ahead   an intent of an anchor bar depends on bars that closed no later; nothing else is there to be read
//   chunks          how bars are cut into calls of advance changes nothing, nor does a checkpoint anywhere between
//   once            a bar that closed before the last one taken of its role is late: left out, counted. After a restart without a
//                   checkpoint adopt() the first version, record() all journaled intents and take the tape again, each later
//                   version and switch after the bars up to its `after`: nothing is said twice, and nothing is left out
//   all or nothing  until every rule of a role is known, it says nothing
//   way out         the switch and the rate limit withhold openings, never direction 0; of a reversal that is withheld the
//                   closing half is said. What was withheld is lost, not said later. So does a version's damper (damping.hpp)
//
// A moment is the time at which anchor bars close. It is judged when all roles have their bar of it, or a later bar comes; a role
// is judged in moments in which every role that its rules read has a bar. Rotations are an exception (missing_bars.cpp).
//
// A strategy program replaces the rules (evaluator.hpp). Its signals pass the same checks, and are emitted only as changes.
#pragma once

#include <span>

#include "strategy/engine/columns.hpp"
#include "strategy/engine/damping.hpp"
#include "strategy/engine/exit_warnings.hpp"
#include "strategy/engine/market_columns.hpp"
#include "strategy/engine/memory.hpp"
#include "strategy/engine/position.hpp"
#include "strategy/engine/program_run.hpp"
#include "strategy/engine/rate_limiter.hpp"
#include "messages/supervision.hpp"

namespace tally {

struct AnchorBar {
  std::int64_t closed_at = 0;  // ns UTC
  std::uint32_t role = 0;      // of the definition, from 0
  indicators::Bar bar;         // one with a number that is not finite is no bar
};

class Strategy {
 public:
  static constexpr EntityKind kind = EntityKind::strategy;

  // What was not said, and why; bars that were not taken.
  struct Counts {
    std::uint64_t withheld_switched_off = 0;
    std::uint64_t withheld_rate_limit = 0;
    std::uint64_t withheld_stop = 0;      // the stop ratio is not known, or not above 0 and at most 1
    std::uint64_t late_bars = 0;
    std::uint64_t bars_without_price = 0;
  };

  // `run_id` tags the intents of a backtest.
  explicit Strategy(SignalSourceId name, std::string run_id = {});

  // ---- versions, at the boundary between two moments

  // All roles have had their bar of the last moment, or it was ended. With one role: always.
  bool between_moments() const { return present_ == 0; }

  // Why `program` cannot follow the version that runs: a role that it drops or binds elsewhere is not flat. Nothing: it can.
  std::optional<std::string> objection_to(const strategy::Program& program, const std::vector<StrategyBinding>& bindings) const;
  // The fact to journal, between moments. Throws std::invalid_argument with the objection.
  StrategyVersionAdopted adoption_of(const strategy::Program& program, std::vector<StrategyBinding> bindings) const;
  // From the next bar on the strategy is this one; it begins with `warm_up`, bars that closed no later than `after`. Directions
  // and the count of openings go on. A version that was adopted already changes nothing.
  void adopt(const StrategyVersionAdopted& version, std::span<const AnchorBar> warm_up = {});

  // ---- its switch, what was journaled, advice

  StrategySwitched switching_of(const IdempotencyKey& key, OperatorId by, bool running) const;
  void record(const StrategySwitched& switched);
  // An intent of the journal. One that this strategy said itself changes nothing.
  void record(const StrategyIntent& said);
  // What rules read as advice("name", default) from the next bar on; nothing: the default.
  void advise(std::string_view name, std::optional<double> value);
  // What a version's damper goes by. Before the first version; `awaited`: what is journaled went through a damper, of a later
  // version perhaps.
  void heed(std::shared_ptr<const strategy::AdviceBook> advice, bool awaited = false);
  strategy::Damping* damping() { return damping_ ? &*damping_ : nullptr; }  // null: it never had a damper
  const strategy::Damping* damping() const { return damping_ ? &*damping_ : nullptr; }
  void use_indicators(strategy::IndicatorSource source) { indicator_source_ = std::move(source); }  // before adopt()
  // Whether intents say what their rule read. They do, unless nobody will look.
  void explain(bool wanted) { explains_ = wanted; }

  // ---- corporate actions

  // Announces a split or a dividend, in any order and at any time before its first bar, even before adopt(). A split converts
  // indicator windows and exit levels. A strategy program receives both kinds with their time step. Announcing one again replaces
  // it. Actions are not part of a checkpoint. Returns false if bars after it were already taken, so that it had no effect on
  // them.
  bool schedule(const strategy::CorporateAction& action);
  static constexpr std::size_t actions_max = 1'000'000;  // the oldest are forgotten
  // Withdraws an action. Returns false if it was already applied.
  bool unschedule(const strategy::CorporateAction& action);

  // ---- strategy programs

  // Call it before adopt(), which throws std::invalid_argument for a strategy program otherwise.
  // `directory` becomes the Program::directory that the factory sees, because a recorded version has none.
  void evaluate_with(strategy::EvaluatorFactory factory, std::string directory);
  // Null if the version has rules. If its program fails, foresee() and warm_up() throw strategy::ProgramFailed. advance() keeps
  // the time steps for resume_program() instead.
  const strategy::ProgramRun* program_run() const { return run_ ? &*run_ : nullptr; }
  // Starts the program if it is not running, and evaluates the time steps that are waiting. The result is in intents().
  void resume_program();
  // The first time step at which a replay gave other signals than before. Entries are withheld from then on, until the next
  // version or until the strategy is switched on.
  std::optional<Time> diverged_at() const { return diverged_at_ == INT64_MIN ? std::nullopt : std::optional(Time{diverged_at_}); }

  // ---- bars

  // Takes bars until a moment yields intents, and returns how many it took. Where intents() is not empty the rest is to be handed
  // in again, after the intents were acted on. Bars are in order of time.
  std::size_t advance(std::span<const AnchorBar> bars);
  // No bar of the open moment will come any more.
  void end_moment();
  // For who has all bars: takes them, ends the last moment, and makes `said` what it says of them, in order. As advance until the
  // end would, but many moments at a time.
  void foresee(std::span<const AnchorBar> bars, std::vector<StrategyIntent>& said);
  // The same of bars that stand in columns: of each role a series. Returns how many intents it said. They are the first of `said`,
  // whose memory is used again; what else stands there means nothing.
  std::size_t foresee(strategy::MarketColumns& market, std::span<const std::uint32_t> series_of_role,
                      std::vector<StrategyIntent>& said);
  // Warms up on bars in columns, without emitting intents. Call it after adopt() without bars, in time order, with bars that
  // closed no later than the version's `after`.
  void warm_up(strategy::MarketColumns& market, std::span<const std::uint32_t> series_of_role);
  // What the last call of advance or end_moment said.
  const std::vector<StrategyIntent>& intents() const { return intents_; }

  // ---- bars that are lost, late or supplied afterwards (recovery.cpp)

  // Of the roles that are not flat, or blocked. Call it between moments.
  std::vector<StrategyPosition> positions() const;
  // The journal has all intents up to this time. A replay emits no others, even if some of its bars are missing.
  void expect_positions(Time through) { complete_until_ = through.ns; }
  // The replay has other bars than the run that wrote the journal, so a program that signals differently has not diverged.
  void expect_other_bars() { has_other_bars_ = true; }
  // Replaces the positions that the replay has found. Call it before the first bar after `through`.
  void restore_positions(std::span<const StrategyPosition> saved, Time through);
  // Computes the indicators of the running version again from these bars, between moments. Positions are kept.
  void warm_up_again(StrategyVersionAdopted version, std::span<const AnchorBar> bars);
  // After adopt(): advance() takes further bars up to the version's `after` as part of the warm-up.
  void continue_warm_up() { moment_ = last_step(); }
  bool is_late(const AnchorBar& bar) const;
  // Takes a bar that missed its moment. If the roles are independent, it is evaluated alone and the result is true. Otherwise only
  // the role's exits see it. The result is in intents().
  bool take_late(const AnchorBar& bar);

  // ---- state

  std::uint64_t version() const { return version_; }
  const strategy::ProgramPtr& program() const { return program_; }
  bool running() const { return running_; }
  Direction direction(std::uint32_t role) const { return {roles_[role].direction}; }  // as its rules alone want it
  std::int64_t moment() const { return moment_; }  // the last that was begun; INT64_MIN before the first bar
  ProductId product(std::uint32_t role) const { return roles_[role].product; }
  std::uint64_t bars_in(std::uint32_t stream) const { return memory_->bars_in(stream); }  // 0 in a strategy program
  const Counts& counts() const { return counts_; }
  const std::vector<strategy::Warning>& warnings() const { return warnings_; }  // of the running version, oldest first

  // The state as bytes, once intents() were acted on. resume() takes those of the version that is adopted, and no other; it
  // throws indicators::StateError, and the strategy is then of no more use.
  std::string checkpoint() const;
  void resume(std::string_view bytes);

 private:
  struct Role {
    std::int8_t direction = 0;
    std::int64_t said_at = INT64_MIN;    // the anchor bar of the last intent
    std::int64_t last_bar = INT64_MIN;
    ProductId product;
    std::optional<strategy::RateLimiter> rate{};  // of a copy (role_copies.hpp); other roles share rate_
    strategy::OverruledExit overruled{};
  };
  strategy::RateLimiter& rate_of(std::uint32_t role) { return roles_[role].rate ? *roles_[role].rate : rate_; }

  void take(const AnchorBar& bar);
  void remember(const AnchorBar& bar);
  void check_exits_late(const strategy::RoleProgram& rules, std::int64_t close);
  void judge_moment();
  void judge_rules();
  bool has_bars_for(const strategy::RoleProgram& rules) const;
  std::optional<int> holding_of(const strategy::RoleProgram& rules);  // nothing: a rule is not known
  // How many whole moments begin with these bars, as strategy::Columns takes them; and judging them.
  std::size_t whole_moments(std::span<const AnchorBar> bars) const;
  void judge_together(std::span<const AnchorBar> bars);
  // Of the columns those from `from` on; they closed then.
  void judge_together(std::span<const strategy::RoleColumns> roles, std::size_t from, std::span<const std::int64_t> closed_at);

  // Another direction than the last, and the rule that wishes for it.
  struct Wish {
    int direction;
    std::string_view rule;
    const strategy::Routine* reason;  // null: one of the exits
  };
  std::optional<Wish> wish_of(const strategy::RoleProgram& rules, int holding) const;
  // `column`: where the moment stands in the columns; nothing: memory is at it.
  using Place = std::optional<std::size_t>;
  void say(const strategy::RoleProgram& rules, const Wish& wish, Place column = std::nullopt);
  strategy::Evaluated evaluate(const strategy::Routine& routine, Place column);
  bool permits_entry(std::uint32_t role, bool has_valid_stop);  // counts the reason if it does not
  // The next intent, with everything but its evidence and the numbers of an entry. It is not counted in said_ yet.
  StrategyIntent& begin_intent(std::uint32_t role, int direction, std::string_view rule);
  void put_exits_first();

  // exits.cpp
  void carry_positions(const strategy::Program& next, const std::vector<Role>& roles, Time after);
  void judge_with_positions();
  void judge_with_position(const strategy::RoleProgram& rules);
  void decide(const strategy::RoleProgram& rules, std::optional<int> holding, Place column);
  std::optional<strategy::ExitLevels> exit_levels(const strategy::RoleProgram& rules, Place column);
  bool positions_are_current() const;
  std::size_t next_decision(std::uint32_t role, const std::int64_t* closes, std::size_t from, std::size_t moments);
  void watch_exit(const strategy::RoleProgram& rules, int holding, std::int64_t at);
  void watch_exits(std::uint32_t role, std::span<const std::int64_t> closed_at, std::size_t from, std::size_t until);
  void warn(strategy::Warning warning);

  // missing_bars.cpp
  bool bridges_missing_bars(const strategy::RoleProgram& rules);
  int without_blind_entries(const strategy::RoleProgram& rules, int holding) const;

  // actions.cpp
  std::int64_t due_after(const strategy::CorporateAction& action) const;
  std::int64_t last_step() const;
  void seek_actions();
  void apply_actions(std::int64_t closed_at);

  // program_signals.cpp
  void take_signals();
  void take_signals(const strategy::EvaluatedStep& step);
  void compare_with_record(std::uint32_t role, std::int64_t at, const strategy::ProgramSignal* signal);
  void say(const strategy::ProgramSignal& signal);
  void throw_if_failed() const;

  void forget_words();       // before bars are taken
  void drop_spare_words();   // after: intents() are those that were said
  void begin_damping();
  bool moment_is_full() const { return present_ == roles_.size(); }
  std::optional<std::uint32_t> role_for(const std::string& name, ProductId product) const;  // see continued_role()
  std::string mark() const;

  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit);

  SignalSourceId name_;
  std::string run_id_;
  std::uint64_t version_ = 0;
  strategy::ProgramPtr program_;
  std::optional<strategy::Memory> memory_;
  std::optional<strategy::Columns> columns_;  // from the first foresee() on, where they suit the program
  std::vector<std::size_t> next_decisions_;   // by role, in the columns
  std::vector<Role> roles_;
  std::vector<StrategyBinding> bindings_;
  strategy::RateLimiter rate_;
  bool running_ = true;
  bool explains_ = true;
  std::int64_t moment_ = INT64_MIN;
  std::int64_t quiet_until_ = INT64_MIN;  // moments up to here are judged without a word
  std::uint32_t present_ = 0;             // the number of roles with a bar of the moment; 0: it was judged
  std::vector<strategy::Position> positions_;  // one per role, if the program tracks them
  std::vector<strategy::CorporateAction> actions_;  // by time
  std::size_t next_action_ = 0;
  std::int64_t next_action_due_ = INT64_MAX;  // a bar that closes later comes after an action that is not applied yet
  strategy::EvaluatorFactory evaluators_;
  std::optional<strategy::ProgramRun> run_;
  bool batches_ = false;                      // time steps are collected for the program, instead of evaluated one by one
  std::int64_t recorded_until_ = INT64_MIN;   // the time step of the newest intent of the journal
  std::int64_t complete_until_ = INT64_MIN;   // see expect_positions(); not part of a checkpoint
  bool has_other_bars_ = false;               // not part of a checkpoint either
  std::int64_t diverged_at_ = INT64_MIN;
  Counts counts_;
  std::vector<strategy::Warning> warnings_;
  std::optional<strategy::LateExit> late_exit_;  // until it has warned
  bool watches_exits_ = false;                   // for an overruled one, until that has been reported
  std::shared_ptr<const strategy::AdviceBook> advice_;
  strategy::IndicatorSource indicator_source_;
  std::optional<strategy::Damping> damping_;  // from the first version with a damper on
  std::vector<StrategyIntent> intents_;
  std::size_t said_ = 0;                  // of the intents; what stands behind them is memory for the next ones
};

}  // namespace tally
