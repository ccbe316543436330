// Converts transitions into signals. A transition is a webhook alert that names the chart's previous and new position. The alerts
// of one bar arrive in any order and may be repeated, so the final position is found by counting the moves into and out of each
// position. An alert's stem is the prefix of its idempotency key, which the alerts of one bar share.
#include "app/gateway/api/webhook_transition.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <vector>

#include "actors/signal/stop_ratio.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

constexpr char burst_correction_mark = '=';
// Alerts that a chart posts at once arrive within this time, unless one is retried.
constexpr std::int64_t posted_together_ms = 10'000;

// How often a chart made each move between short, flat and long.
class MoveCounts {
 public:
  void add(const Transition& move) { ++counts_[3 * index_of(move.from) + index_of(move.to)]; }

  // The only position that is entered more often than it is left.
  std::optional<Direction> open_end() const { return only_surplus(balance()); }

  // The position after all moves, starting from `start`. Returns nullopt if no ordering of the moves forms such a path.
  std::optional<Direction> end_from(Direction start) const {
    Balance surplus = balance();
    ++surplus[index_of(start)];
    const auto leaving = std::span(counts_).subspan(3 * index_of(start), 3);
    return std::ranges::max(leaving) > 0 && std::ranges::min(surplus) >= 0 ? only_surplus(surplus) : std::nullopt;
  }

  // Whether a path from `start` could end in a position other than `end`, if some of the repeated moves are retries.
  bool may_end_elsewhere(Direction start, Direction end, std::size_t first_move = 0) const {
    if (first_move == counts_.size()) return end_from(start).value_or(end) != end;
    constexpr int retries_max = 3;
    MoveCounts fewer = *this;
    for (int& count = fewer.counts_[first_move];; --count) {
      if (fewer.may_end_elsewhere(start, end, first_move + 1)) return true;
      if (count <= std::max(1, counts_[first_move] - retries_max)) return false;
    }
  }

 private:
  using Balance = std::array<int, 3>;

  static std::size_t index_of(Direction direction) { return static_cast<std::size_t>(direction.value + 1); }

  static std::optional<Direction> only_surplus(const Balance& surplus) {
    if (std::ranges::count_if(surplus, [](int one) { return one > 0; }) != 1) return std::nullopt;
    return Direction{static_cast<std::int8_t>(std::ranges::max_element(surplus) - surplus.begin() - 1)};
  }

  Balance balance() const {
    Balance entered{};
    for (std::size_t move = 0; move < counts_.size(); ++move) {
      entered[move / 3] -= counts_[move];
      entered[move % 3] += counts_[move];
    }
    return entered;
  }

  std::array<int, 9> counts_{};  // a 3 x 3 matrix, indexed by 3 * from + to
};

struct ReceivedTransition : Transition {
  std::optional<Ratio> stop_loss_ratio;
  const SignalRow* row = nullptr;
};

bool is_same_move(const Transition& one, const Transition& other) { return one.from == other.from && one.to == other.to; }

// TradingView's {{time}}, which sorts as text.
bool is_bar_time(std::string_view stem) { return stem.size() == 21 && stem[10] == 'T' && stem.ends_with("Z~"); }

// The newest burst of alerts for one source and product. A burst is the group of alerts that a chart posts for one bar.
class AlertBurst {
 public:
  explicit AlertBurst(const AlertHistory& history) {
    for (const IdempotencyKey& key : std::set(history.duplicates.begin(), history.duplicates.end()))
      if (const auto duplicate = transition_in(key); duplicate && std::ranges::count(history.signals, key, &SignalRow::key) == 0)
        duplicates_.push_back(*duplicate);
    for (auto row = history.signals.rbegin(); row != history.signals.rend(); ++row)
      if (const auto transition = transition_in(row->key))
        add({*transition, row->stop_loss_ratio, &*row});
      else if (!has_key(row->key))
        other_signal_ = row->direction;
  }

  const ReceivedTransition* last() const { return alerts_.empty() ? nullptr : &alerts_.back(); }
  // Whether it is the key of a transition or a correction under the burst's key.
  bool has_key(const IdempotencyKey& key) const {
    if (!last()) return false;
    const auto transition = transition_in(key);
    return transition ? transition->stem == last()->stem : key.text().starts_with(last()->stem + burst_correction_mark);
  }
  // Whether the alert is close enough in time to join the burst. Alerts without a key get a shorter window, because only their
  // arrival time separates two bars.
  bool is_recent(const Transition& alert) const {
    return last() && std::abs(alert.at_ms - last()->at_ms) <= (alert.stem == "hook~" ? posted_together_ms : overtaking_ms_max);
  }

  // The alert of which this one is a duplicate, or null.
  ReceivedTransition* original_of(const Transition& alert) {
    if (!last() || alert.stem != last()->stem) return nullptr;
    const bool follows_itself = is_same_move(alert, *last());
    if (!is_recent(alert)) return follows_itself && other_signal_.value_or(position()) == alert.to ? &alerts_.back() : nullptr;
    const bool continues = !follows_itself && position() == alert.from;
    for (auto earlier = alerts_.rbegin(); earlier != alerts_.rend(); ++earlier)
      if (is_same_move(alert, *earlier) && (!continues || earlier->at_ms == alert.at_ms)) return &*earlier;
    return nullptr;
  }

  void add(const ReceivedTransition& alert) {
    if (ReceivedTransition* original = original_of(alert)) {
      if (original->has_bad_ratio && !alert.has_bad_ratio)
        *original = alert;
      else if (original->at_ms != alert.at_ms)
        duplicates_.push_back(alert);
    } else {
      if (!is_recent(alert) || alert.stem != last()->stem) {
        start_ = other_signal_ || !last() ? other_signal_ : certain_position();
        alerts_.clear();
        moves_ = {};
        is_in_order_ = true;
      }
      is_in_order_ = is_in_order_ && (!last() || last()->to == alert.from);
      alerts_.push_back(alert);
      moves_.add(alert);
    }
    other_signal_.reset();
  }

  TransitionSignal signal(const IdempotencyKey& key) const {
    const ReceivedTransition* entry = newest_entry_into(certain_position());
    if (!entry || entry->to.value == 0 || entry->has_bad_ratio) return {key};
    return {key, entry->to, entry->stop_loss_ratio};
  }

  // Whether the burst's final position is uncertain. For example, an alert may be missing if another arrives long after the rest
  // but does not fit at the end of the sequence.
  bool is_in_doubt() const {
    if (position().value == 0) return false;
    const bool is_straggler = alerts_.size() > 1 && last()->at_ms - alerts_[alerts_.size() - 2].at_ms > posted_together_ms;
    return (is_straggler && last()->to != position()) || received_moves().may_end_elsewhere(start(), position());
  }

 private:
  const ReceivedTransition* newest_entry_into(Direction direction) const {
    const auto found = std::ranges::find(alerts_.rbegin(), alerts_.rend(), direction, &Transition::to);
    return found == alerts_.rend() ? nullptr : &*found;
  }

  Direction start() const { return start_.value_or(alerts_.front().from); }

  // The burst's final position, ignoring duplicates. If the moves form no path from the start, an alert is missing, and only
  // their order of arrival can determine the position.
  Direction position() const {
    const Direction before = start_.value_or(Direction{});
    if (const auto end = moves_.end_from(before)) return *end;
    return is_in_order_ || !start_ ? moves_.open_end().value_or(Direction{}) : Direction{};
  }

  MoveCounts received_moves() const {
    MoveCounts moves = moves_;
    for (const Transition& duplicate : duplicates_)
      if (duplicate.stem == last()->stem && duplicate.at_ms >= alerts_.front().at_ms &&
          (duplicate.at_ms <= last()->at_ms || is_recent(duplicate)) &&
          std::ranges::any_of(alerts_, [&](const Transition& alert) { return is_same_move(alert, duplicate); }))
        moves.add(duplicate);
    return moves;
  }

  Direction certain_position() const {
    const Direction likely = position();
    return received_moves().end_from(start()).value_or(likely) == likely ? likely : Direction{};
  }

  std::vector<ReceivedTransition> alerts_;  // without duplicates, in the order of arrival
  MoveCounts moves_;                        // the moves in alerts_
  bool is_in_order_ = true;                 // each alert starts at the position in which the previous one ended
  std::vector<Transition> duplicates_;      // from this burst and earlier ones
  std::optional<Direction> start_;          // unknown before the source's first signal
  std::optional<Direction> other_signal_;   // the direction of the newest signal, if that was not a transition
};

}  // namespace

TransitionSignal signal_of_transition(const WebhookAlert& alert, std::int64_t at_ms, bool is_relayed,
                                      const AlertHistory& history) {
  const IdempotencyKey key = relayed_key_for_alert(alert, at_ms);
  const std::optional<Transition> parsed = transition_in(key);
  TALLY_ASSERT(parsed && parsed->from != parsed->to);
  const ReceivedTransition incoming{*parsed, parsed->has_bad_ratio ? std::nullopt : alert.stop_loss_ratio};
  if (const auto retried = std::ranges::find(history.signals, key, &SignalRow::key); retried != history.signals.end())
    return {.key = key, .repeats = &*retried};
  AlertBurst burst(history);
  if (const ReceivedTransition* original = burst.original_of(incoming);
      original && (!original->has_bad_ratio || incoming.has_bad_ratio))
    return {.key = original->row->key, .repeats = original->row};

  if (!burst.has_key(key)) {
    bool is_overtaken = burst.is_recent(incoming) && is_bar_time(incoming.stem) && is_bar_time(burst.last()->stem) &&
                        incoming.stem < burst.last()->stem;
    for (const SignalRow& row : history.signals) {
      const auto earlier = transition_in(row.key);
      if (!earlier || earlier->stem != incoming.stem || alert.key.empty()) continue;
      if (is_same_move(incoming, *earlier)) return {.key = row.key, .repeats = &row};
      is_overtaken = is_overtaken || std::abs(at_ms - earlier->at_ms) <= overtaking_ms_max;
    }
    if (is_overtaken) deny_as_overtaken();
  }
  if (is_relayed && !history.signals.empty() && !history.signals.front().key.text().starts_with(incoming.stem))
    deny_if_overtaken(at_ms, history.signals.front());

  burst.add(incoming);
  TransitionSignal signal = burst.signal(key);
  if (signal.direction.value == 0) signal.stop_loss_ratio = incoming.stop_loss_ratio;  // a later alert may complete its entry
  return signal;
}

std::optional<TransitionSignal> correction_of_burst(const AlertHistory& history) {
  const AlertBurst burst(history);
  if (history.signals.empty() || !burst.has_key(history.signals.front().key)) return std::nullopt;
  const std::string key = burst.last()->stem + burst_correction_mark + std::to_string(history.signals.front().offset);
  const TransitionSignal signal = burst.signal(IdempotencyKey(key));
  return signal.direction == history.signals.front().direction ? std::nullopt : std::optional(signal);
}

bool is_burst_in_doubt(const AlertHistory& history) {
  const AlertBurst burst(history);
  return !history.signals.empty() && burst.has_key(history.signals.front().key) && burst.is_in_doubt();
}

}  // namespace tally
