// An indicator behind one virtual call a bar: made of a Spec (spec.hpp), fed bar by bar, its columns read when there are any.
//
// Laws: what it gives depends on the bars alone, in their order, and not on whether they came one by one or as columns; update takes
// no memory; a state that was read back gives bit for bit what the indicator would have given that wrote it. Code that knows its
// indicator uses the classes themselves (Sma, ExactSma, Rsi ...), without any virtual call.
#pragma once

#include <array>
#include <limits>
#include <span>

#include "strategy/indicators/bar.hpp"
#include "strategy/indicators/scale.hpp"
#include "strategy/indicators/state.hpp"

namespace tally::indicators {

class Indicator {
 public:
  virtual ~Indicator() = default;

  virtual void update(const Bar& bar) = 0;
  // One a column, in the order of Spec::columns(); empty before the first value.
  std::span<const double> values() const { return {values_.data(), count_}; }

  // As update() of each of `count` bars. What values() would say after each goes into the columns of `out`, not a number before the
  // first value; of several values those whose column is null are left out. An indicator of one series reads the closes alone.
  static constexpr std::size_t values_max = 3;
  using Outputs = std::array<double*, values_max>;
  virtual void update(const BarColumns& bars, std::size_t count, const Outputs& out) = 0;

  // Converts the state at a split, as if all earlier bars had been adjusted for it.
  virtual void rescale(Scale /*prices*/) {}

  // See Spec::checkpoint and Spec::resumed, which say whose state it is.
  virtual void write_state(StateWriter& out) const = 0;
  virtual void read_state(StateReader& in) = 0;  // throws StateError, and is then of no more use

 protected:
  static constexpr double none = std::numeric_limits<double>::quiet_NaN();

  std::array<double, values_max> values_{};
  std::size_t count_ = 0;
};

// A class of this folder as an Indicator: those of one series get the close, those of bars the bar.
template <class Core>
class Held final : public Indicator {
 public:
  template <class... Arguments>
  explicit Held(Arguments... arguments) : core_(arguments...) {}

  void update(const Bar& bar) override {
    if constexpr (takes_bars) core_.update(bar);
    else core_.update(bar.close);
    take_values();
  }
  void update(const BarColumns& bars, std::size_t count, const Outputs& out) override {
    Core core = std::move(core_);  // nobody else sees it, so that its numbers may stay in registers
    for (std::size_t i = 0; i < count; ++i) {
      if constexpr (takes_bars) core.update(bars[i]);
      else core.update(bars.close[i]);
      if constexpr (gives_several) {
        const auto values = core.ready() ? core.values() : decltype(core.values()){};
        for (std::size_t c = 0; c < values.size(); ++c)
          if (out[c]) out[c][i] = core.ready() ? values[c] : none;
      } else {
        out[0][i] = core.ready() ? core.value() : none;
      }
    }
    core_ = std::move(core);
    take_values();
  }
  void rescale(Scale prices) override {
    if constexpr (requires { core_.rescale(prices); }) core_.rescale(prices);
    take_values();
  }
  void write_state(StateWriter& out) const override { out(core_); }
  void read_state(StateReader& in) override {
    in(core_);
    take_values();
  }

 private:
  static constexpr bool takes_bars = requires(Core& core, const Bar& bar) { core.update(bar); };
  static constexpr bool gives_several = requires(const Core& core) { core.values(); };

  void take_values() {
    if (!core_.ready()) return;
    if constexpr (gives_several) {
      const auto values = core_.values();
      static_assert(values.size() <= values_max);
      for (std::size_t i = 0; i < values.size(); ++i) values_[i] = values[i];
      count_ = values.size();
    } else {
      values_[0] = core_.value();
      count_ = 1;
    }
  }

  Core core_;
};

}  // namespace tally::indicators
