// What a program remembers of the bars it has taken: indicators, the rings of its slots, the bars of coarser timeframes that are
// still open, both sides of every crossing. All memory is taken at construction; taking a bar and evaluating take none.
//
// Laws: what a rule reads is computed of bars that are over. A coarser bar enters its rings when it is final: at the anchor bar
// that closes with or after its bucket, never before.
#pragma once

#include <functional>
#include <memory>

#include "market/bars/resampler.hpp"
#include "strategy/engine/evaluate.hpp"
#include "strategy/engine/step_clock.hpp"

namespace tally::strategy {

class ExactMean;
struct Position;

// Supplies an indicator with the same values as the computed one, such as a cached one. It returns null if it has none.
using IndicatorSource = std::function<std::unique_ptr<indicators::Indicator>(const Program&, const Computed&)>;

class Memory {
 public:
  explicit Memory(ProgramPtr program, const IndicatorSource& source = {});

  // An anchor bar of `role`, which closed at closed_at.
  void take(std::uint32_t role, std::int64_t closed_at, const indicators::Bar& bar);

  // Computes the derived series of the time step whose bars were taken last. The next evaluate() or later bar does so too.
  void end_step();

  // The slot without which no rule of any role holds, if only these rules read ranks, and only the newest ones.
  std::optional<std::uint32_t> common_guard() const;
  // Ends the time step, and returns whether that slot is zero. The ranks are then not computed, so evaluate nothing in this step.
  bool skips_step(std::uint32_t guard);

  // Converts everything that depends on the role's earlier bars. Call it between two time steps.
  void split(std::uint32_t role, indicators::Scale prices);

  // These need a rank or a clock value in the program, except end_prices() (missing_bars.cpp).
  bool has_ended(std::uint32_t role) const;  // its last bar is older than a holiday lasts
  void end_prices(std::uint32_t role);       // it has ended, until its next bar
  bool is_true(ClockField condition);

  // Sets the role's position variables for the next evaluations. They are not part of the state.
  void show_position(std::uint32_t role, const Position& position);

  // Evaluates in full, without short cuts, so that each crossing sees each anchor bar.
  Evaluated evaluate(const Routine& routine);
  bool is_zero(std::uint32_t slot_index) {
    if (step_is_open_) end_step();
    return slot({Code::slot, 0, slot_index}) == 0;
  }

  // What the next evaluations read as that advice; nothing: its default.
  void advise(std::string_view name, std::optional<double> value);

  std::uint64_t bars_in(std::uint32_t stream) const { return positions_[stream]; }

  // Makes `readings` what `routine` read in its last evaluation, in words.
  void read_into(std::vector<StrategyReading>& readings, const Routine& routine) const;

  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit) {
    for (auto& position : self.positions_) visit(position);
    for (auto& cell : self.cells_) visit(cell);
    for (auto& crossing : self.crossings_) visit(crossing.a, crossing.b, crossing.a_before, crossing.b_before);
    for (auto& advice : self.advices_) visit(advice);
    for (auto& stream : self.streams_)
      if (stream.coarsener) visit(*stream.coarsener);
    for (auto& indicator : self.indicators_) {
      if constexpr (Visitor::reads) indicator->read_state(visit);
      else indicator->write_state(visit);
    }
    if (self.clock_) visit(*self.clock_);
    if (self.pushed_at_.empty()) return;
    visit(self.step_, self.step_is_open_);
    for (auto& at : self.pushed_at_) visit(at);
    for (auto& sums : self.sessions_) visit(sums.session, sums.money, sums.volume, sums.price, sums.last_volume);
  }

 private:
  friend class Columns;  // the same over many moments

  using Coarsener = bars::Resampler<double, double>;

  struct Crossing {
    double a, b, a_before, b_before;
  };
  struct FieldCells {
    std::uint32_t base, mask, slot;
    Field field;
  };
  struct OutputCells {
    std::uint32_t base, mask, slot, output;
  };
  struct IndicatorWork {
    indicators::Indicator* indicator;
    ExactMean* mean;  // the same; null: it is something else
    Field input;
    std::vector<OutputCells> outputs;
    std::uint32_t computed;  // its index in the program
  };
  struct SessionSums {
    std::int64_t session = INT64_MIN;
    double money = 0, volume = 0;
    double price = 0, last_volume = 0;  // of the last bar, which end_step() adds
  };
  struct StreamWork {
    std::optional<Coarsener> coarsener;
    std::vector<FieldCells> fields;
    std::vector<IndicatorWork> indicators;
  };

  // Of a slot, what reading it takes.
  struct Ring {
    std::uint32_t stream, base, mask;
  };

  // What the indicator says once it has seen the bar; nothing before its first value.
  static std::span<const double> updated(const IndicatorWork& work, const indicators::Bar& bar);
  void push(std::size_t stream, const indicators::Bar& bar);
  double slot(const Instruction& from) const {
    const Ring& ring = rings_[from.index];
    return cells_[ring.base + ((positions_[ring.stream] - from.back) & ring.mask)];
  }
  double read(const Instruction& from) const {
    return from.code == Code::slot ? slot(from) : from.code == Code::advice ? advices_[from.index] : position_values_[from.index];
  }
  void take_coarser(std::uint32_t stream, std::int64_t closed_at, const indicators::Bar& bar);
  bool cross(const Instruction& at, double a, double b, bool& known);

  // derived.cpp
  double input_of(const Routine& routine, std::uint32_t stream, std::uint32_t back) const;
  void end_step(bool with_ranks);
  void push_value(std::uint32_t stream, double value);
  void push_ranks(const Derived& rank);
  double session_vwap(std::uint32_t role);
  void rescale(std::uint32_t stream, indicators::Scale prices);
  void recompute(const Derived& derived);

  ProgramPtr program_;
  std::vector<std::unique_ptr<indicators::Indicator>> indicators_;
  std::vector<StreamWork> streams_;
  std::vector<std::vector<std::uint32_t>> streams_of_role_;
  std::vector<Ring> rings_;                // one a slot
  std::vector<std::uint64_t> positions_;   // bars a stream has had
  std::vector<double> cells_;
  std::vector<Crossing> crossings_;
  std::vector<double> advices_;
  std::vector<double> position_values_;
  std::optional<StepClock> clock_;  // if something depends on the date or the time
  // These are used only if the program has derived series.
  std::int64_t step_ = INT64_MIN;
  bool step_is_open_ = false;
  std::vector<std::int64_t> pushed_at_;  // by stream: the time step of its last bar
  std::vector<SessionSums> sessions_;    // by role
  std::vector<std::pair<double, std::uint32_t>> ranking_;
};

}  // namespace tally::strategy
