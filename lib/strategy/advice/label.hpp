// What a model is asked about a bar, and how it turned out.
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

// barrier(60m,1.25): is the price first 1.25 average true ranges above the bar's close, and not below? Where neither is touched
//   within 60 minutes: is it above the close then?
// trade: would the strategy's opening at this bar earn, after costs?
struct Label {
  enum class Kind : std::uint8_t { barrier, trade };
  Kind kind = Kind::barrier;
  std::int64_t horizon_ns = 0;  // of barriers
  double width = 0;             // in ranges

  // Throws std::invalid_argument, with the form that is meant.
  static Label parse(std::string_view text);
  std::string text() const;
  // A confidence in rising: of falling it is 1 less that.
  bool has_sides() const { return kind == Kind::barrier; }
  bool operator==(const Label&) const = default;
};

// "90s", "60m", "36h" or "5d" in nanoseconds, up to 365 days. Throws std::invalid_argument.
std::int64_t horizon_of(std::string_view text);

// One answer, once it is known.
struct Answer {
  std::int64_t asked_at = 0;     // close of the bar that was asked about
  std::int64_t answered_at = 0;  // and of the bar that gave the answer
  bool yes = false;
  bool unchanged = false;  // no single barrier was touched and the price is where it was, so it neither rose nor fell
};

// Answers barriers, live and offline: takes anchor bars one after the other, as Features does. A bar that touches both sides
// answers by its close.
class BarrierWatch {
 public:
  explicit BarrierWatch(const Label& label) : label_(label) {}

  // Appends what this bar answers to `answered`, in order of asking.
  void take(std::int64_t closed_at, const indicators::Bar& bar, std::vector<Answer>& answered);
  // Asks about the last bar taken. False where there is no range yet, or none at all.
  bool ask();

  // For a checkpoint: indicators::StateWriter and StateReader.
  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit) {
    visit(self.range_, self.close_, self.closed_at_);
    std::uint64_t count = self.asked_.size();
    visit(count);
    if constexpr (Visitor::reads) self.asked_.resize(bounded(count));
    for (auto& asked : self.asked_) visit(asked.at, asked.close, asked.above, asked.below);
  }

 private:
  struct Asked {
    std::int64_t at;
    double close, above, below;
  };
  static std::size_t bounded(std::uint64_t count);  // throws indicators::StateError

  Label label_;
  indicators::Atr range_{14};
  double close_ = 0;
  std::int64_t closed_at_ = INT64_MIN;
  std::deque<Asked> asked_;
};

}  // namespace tally::advice
