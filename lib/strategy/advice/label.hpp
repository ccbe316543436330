// Training labels: the outcome that a model predicts for a bar, and how that outcome is determined.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "strategy/indicators/true_range.hpp"
#include "messages/advice.hpp"

namespace tally::advice {

// There are two kinds:
// - barrier(60m,1.25) is positive if the price rises 1.25 average true ranges (ATR) above the bar's close before it falls as far
//   below. If neither barrier is touched within 60 minutes, it is positive if the price is then above the close.
// - trade is positive if the strategy's entry at this bar would be profitable after costs.
struct Label {
  enum class Kind : std::uint8_t { barrier, trade };
  Kind kind = Kind::barrier;
  std::int64_t horizon_ns = 0;  // barrier labels only
  double width = 0;             // distance of each barrier, in ATRs

  // Throws std::invalid_argument with a message that shows the expected syntax.
  static Label parse(std::string_view text);
  std::string text() const;
  // Whether the label is directional. If so, a confidence p refers to a rise, and 1 - p to a fall.
  bool has_sides() const { return kind == Kind::barrier; }
  bool operator==(const Label&) const = default;
};

// "90s", "60m", "36h" or "5d" in nanoseconds, up to 365 days. Throws std::invalid_argument.
std::int64_t horizon_of(std::string_view text);

// The outcome of one labelled bar.
struct LabelOutcome {
  std::int64_t asked_at = 0;     // close time of the labelled bar
  std::int64_t answered_at = 0;  // close time of the bar that decided the outcome
  bool yes = false;              // the label is positive
  bool unchanged = false;        // no single barrier was touched and the price is where it was, so it neither rose nor fell
};

// Computes barrier labels, live and offline. Like Features, it consumes anchor (base timeframe) bars in order. If a bar touches
// both barriers, its close decides the outcome.
class BarrierWatch {
 public:
  explicit BarrierWatch(const Label& label) : label_(label) {}

  // Appends the outcomes that this bar decides to `outcomes`, oldest sample first.
  void take(std::int64_t closed_at, const indicators::Bar& bar, std::vector<LabelOutcome>& outcomes);
  // Starts a sample at the last bar. Returns false if the ATR is still warming up or is zero.
  bool start_sample();

  // Visits the checkpoint state with indicators::StateWriter or StateReader.
  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit) {
    visit(self.atr_, self.close_, self.closed_at_);
    std::uint64_t count = self.pending_.size();
    visit(count);
    if constexpr (Visitor::reads) self.pending_.resize(checked_sample_count(count));
    for (auto& sample : self.pending_) visit(sample.at, sample.close, sample.above, sample.below);
  }

 private:
  struct PendingSample {
    std::int64_t at;
    double close, above, below;
  };
  static std::size_t checked_sample_count(std::uint64_t count);  // throws indicators::StateError

  Label label_;
  indicators::Atr atr_{14};
  double close_ = 0;
  std::int64_t closed_at_ = INT64_MIN;
  std::deque<PendingSample> pending_;
};

}  // namespace tally::advice
