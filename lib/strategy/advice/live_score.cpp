#include "strategy/advice/live_score.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace tally::advice {
namespace {

// What an answer loses of which a share was said to be yes: where it is, and where it is not. Of a certainty that was wrong it
// would be without end.
struct Losses {
  double yes, no;

  static Losses of(Ratio said) {
    const double share = std::clamp(static_cast<double>(said.units()) / 1e9, 0.005, 0.995);
    return {-std::log(share), -std::log(1 - share)};
  }
};

// Confidences are hundredths, and all that count are asked for at every bar.
const Losses& losses_of_hundredth(Ratio said) {
  constexpr std::int64_t hundredth = 10'000'000;
  static const auto all = [] {
    std::array<Losses, 101> losses;
    for (std::size_t k = 0; k < losses.size(); ++k)
      losses[k] = Losses::of(Ratio::from_units(static_cast<std::int64_t>(k) * hundredth));
    return losses;
  }();
  return all[static_cast<std::size_t>(std::clamp<std::int64_t>(said.units() / hundredth, 0, 100))];
}

}  // namespace

void LiveScore::take(std::int64_t closed_at, const indicators::Bar& bar, std::optional<Ratio> said) {
  now_.clear();
  watch_.take(closed_at, bar, now_);
  if (asks_ && !now_.empty()) {
    asked_.yes = now_.front().yes;
    if (legacy_ || !now_.front().unchanged) answers_.push_back(asked_);
    if (answers_.size() > answers_max) answers_.pop_front();
    asks_ = false;
  }
  if (asks_ || !said) return;
  asked_.said = *said;
  asks_ = watch_.ask();
}

double LiveScore::loss_of(std::optional<Ratio> instead) const {
  const Losses same = Losses::of(instead.value_or(Ratio{}));
  double sum = 0;
  for (const Answered& answer : answers_) {
    const Losses& losses = instead ? same : losses_of_hundredth(answer.said);
    sum += answer.yes ? losses.yes : losses.no;
  }
  return answers_.empty() ? 0 : sum / static_cast<double>(answers_.size());
}

bool LiveScore::worse_than_base_rate() const {
  if (answers_.size() < answers_max) return false;
  const double mean_excess = loss() - loss_of_base_rate();
  if (legacy_ || mean_excess <= 0) return mean_excess > 0;
  const Losses base = Losses::of(base_rate_);
  double squares = 0;
  for (const Answered& answer : answers_) {
    const Losses& own = losses_of_hundredth(answer.said);
    const double deviation = (answer.yes ? own.yes - base.yes : own.no - base.no) - mean_excess;
    squares += deviation * deviation;
  }
  const auto count = static_cast<double>(answers_.size());
  return mean_excess > standard_errors_max * std::sqrt(squares / (count - 1) / count);
}

std::vector<Reliability> LiveScore::reliability() const {
  std::vector<Reliability> tenths(10);
  for (const Answered& answer : answers_) {
    const auto tenth = static_cast<std::size_t>(std::clamp<std::int64_t>(answer.said.units() / 100'000'000, 0, 9));
    ++tenths[tenth].rows;
    tenths[tenth].said += answer.said;
    if (answer.yes) tenths[tenth].came += Ratio::whole(1);
  }
  for (Reliability& tenth : tenths) {
    if (tenth.rows == 0) continue;
    const auto rows = static_cast<std::int64_t>(tenth.rows);
    tenth.said = Ratio::from_units(tenth.said.units() / rows);
    tenth.came = Ratio::from_units(tenth.came.units() / rows);
  }
  return tenths;
}

}  // namespace tally::advice
