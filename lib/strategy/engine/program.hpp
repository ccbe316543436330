// A strategy compiled: streams of bars, what is computed of each, where values are kept, and the rules as flat stack code over
// those. Nothing in it changes after compile(); the state beside it is in memory.hpp.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "market/bars/timeframe.hpp"
#include "strategy/indicators/spec.hpp"
#include "strategy/engine/vocabulary.hpp"
#include "messages/strategies.hpp"

namespace tally::strategy {

enum class Code : std::uint8_t {
  constant,       // pushes `value`
  slot,           // pushes the value of slot `index`, `back` bars of its stream ago
  advice,         // pushes advice `index`
  add, subtract, multiply, divide, negate, absolute, smaller, greater_of,
  less, less_or_equal, greater, greater_or_equal, equal, unequal,
  and_, or_, not_,
  crosses_above, crosses_below,  // with crossing `index`
  logarithm, square_root,
  choose,             // if(condition, a, b)
  divide_in_branch,   // of `choose`: a division by zero matters only if its branch is chosen
  position,           // pushes position variable `index`, which is role * position_names.size() + variable
};

struct Instruction {
  Code code = Code::constant;
  std::uint32_t back = 0;
  std::uint32_t index = 0;
  double value = 0;
};

// What an expression reads, in the words it was written with: the evidence of an intent.
struct Read {
  std::string name;
  Instruction from;
};
// Both sides of a crossing.
struct CrossingRead {
  std::string above, below;  // as written
  std::uint32_t index = 0;
};

struct Routine {
  std::vector<Instruction> code;   // empty: there is no such rule
  std::vector<Read> reads;
  std::vector<CrossingRead> crossings;
  explicit operator bool() const { return !code.empty(); }
};

// A role's bars of one timeframe.
struct Stream {
  std::uint32_t role = 0;
  std::optional<bars::Timeframe> coarser;  // none: the anchor's own bars
  std::string timeframe;
  bool derived = false;  // it takes the values of a Derived as its closes, instead of bars
};

// One indicator over a stream. A mean of closes is exact: see mean.hpp.
struct Computed {
  std::uint32_t stream = 0;
  indicators::Spec spec;
  Field input = Field::close;  // for those of one series
  bool of_derived = false;     // its stream is derived
};

// A ring of the last values of one series or output. Its cells begin at `base`; there are mask + 1, a power of two.
struct Slot {
  std::uint32_t stream = 0;
  std::uint32_t base = 0;
  std::uint32_t mask = 0;
  std::optional<std::uint32_t> computed;  // of this indicator, its output; else of the bar, its field
  std::uint32_t output = 0;
  Field field = Field::close;
};

// A series that is computed at the end of a time step. It reads only bars and the series before it in Program::derived.
struct Derived {
  enum class Kind : std::uint8_t { expression, rank, clock, session_vwap };

  Kind kind = Kind::expression;
  std::uint32_t stream = 0;               // a rank has one stream per role, starting here
  std::vector<Routine> inputs{};          // one for an expression, one per role for a rank
  std::vector<std::uint32_t> triggers{};  // it gets a value if each of these streams got one in this step
  std::vector<std::uint32_t> roles{};     // whose bars an expression reads
  ClockField clock = ClockField::minute_of_day;
  std::uint32_t history = 0;              // values of an expression that are recomputed after a split
  bool reads_rank = false;                // then it gets a value in every step, like the rank
};

struct Advice {
  std::string name;
  double standard = 0;
};

// Which rules of a role hold, as a sum.
enum Holding : int { long_holds = 1, short_holds = 2, exit_holds = 4, flat_holds = 8 };

struct RoleProgram {
  bool judged = false;          // has rules
  std::uint32_t role = 0;
  std::vector<std::uint32_t> others_read;  // roles whose bars its rules need in a time step, besides its own
  Routine long_when, short_when, exit_when, flat_when, stop_loss_ratio, size_hint, confidence;
  std::array<Routine, exit_names.size()> exits;  // indexed by Exit
  // These make its rules apply in time steps with missing bars (missing_bars.cpp).
  bool reads_rank = false;
  std::vector<ClockField> schedule{};  // the conditions such as first_of_month that it reads
  std::optional<std::uint32_t> guard{};  // the slot of one of these, without which no rule holds (guard.hpp)
};

struct Program {
  StrategyDefinition definition;   // parameters bound
  ParamsHash params_hash;
  std::string definition_hash;
  std::int64_t anchor_ns = 0;
  std::vector<Stream> streams;     // of each role its anchor first, roles in order
  std::vector<Computed> computed;
  std::vector<Slot> slots;
  std::uint32_t cells = 0;
  std::vector<Advice> advices;
  std::uint32_t crossings = 0;
  std::vector<RoleProgram> roles;  // one a role, in the order of the definition
  std::optional<StrategyDamper> damper;  // beside the rules, see damping.hpp
  StrategyExtensions extensions;
  std::string directory;           // of its file, if it was loaded from one; it is not part of a version
  std::vector<Derived> derived;
  bool tracks_positions = false;   // it has exits or position variables, or it is a strategy program
  bool reads_positions = false;
  bool stepwise = false;           // it cannot be evaluated in columns
  bool exits_first = false;        // within a time step; otherwise intents are in the order of the roles
};
using ProgramPtr = std::shared_ptr<const Program>;

inline constexpr std::size_t roles_max = 2'000;
inline constexpr std::string_view every_role = "*";
inline constexpr std::size_t stack_max = 96;
inline constexpr std::uint32_t bars_back_max = 10'000;

}  // namespace tally::strategy
