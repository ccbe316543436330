// Converts position transitions, such as "flat to long", from a chart's webhook alerts into signals. The alerts of one bar share
// a key prefix, arrive in any order and may be repeated. The final position is therefore found by counting the moves into and out
// of each position.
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
constexpr std::int64_t burst_arrival_window_ms = 10'000;

// How often a chart made each move between short, flat and long.
class MoveCounts {
 public:
  void add(const Transition& move) { ++counts_[3 * index_of(move.from) + index_of(move.to)]; }

  // The only position that is entered more often than it is left.
  std::optional<Direction> net_destination() const { return sole_position_with_surplus(net_entries()); }

  // The position after all moves, starting from `start`. Returns nullopt if no ordering of the moves forms such a path.
  std::optional<Direction> end_from(Direction start) const {
    NetEntries surplus = net_entries();
    ++surplus[index_of(start)];
    const auto leaving = std::span(counts_).subspan(3 * index_of(start), 3);
    return std::ranges::max(leaving) > 0 && std::ranges::min(surplus) >= 0 ? sole_position_with_surplus(surplus) : std::nullopt;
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
  using NetEntries = std::array<int, 3>;

  static std::size_t index_of(Direction direction) { return static_cast<std::size_t>(direction.value + 1); }

  static std::optional<Direction> sole_position_with_surplus(const NetEntries& surplus) {
    if (std::ranges::count_if(surplus, [](int one) { return one > 0; }) != 1) return std::nullopt;
    return Direction{static_cast<std::int8_t>(std::ranges::max_element(surplus) - surplus.begin() - 1)};
  }

  NetEntries net_entries() const {
    NetEntries entered{};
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

// Whether the key prefix is a timestamp from TradingView's {{time}}. Such prefixes sort chronologically.
bool is_bar_time(std::string_view key_prefix) {
  return key_prefix.size() == 21 && key_prefix[10] == 'T' && key_prefix.ends_with("Z~");
}

// The newest burst of alerts for one source and product. A burst is the group of alerts that a chart posts for one bar.
class AlertBurst {
 public:
  explicit AlertBurst(const AlertHistory& history) {
    for (const IdempotencyKey& key : std::set(history.duplicates.begin(), history.duplicates.end()))
      if (const auto duplicate = decode_transition_key(key);
          duplicate && std::ranges::count(history.signals, key, &SignalRow::key) == 0)
        duplicates_.push_back(*duplicate);
    for (auto row = history.signals.rbegin(); row != history.signals.rend(); ++row)
      if (const auto transition = decode_transition_key(row->key))
        add({*transition, row->stop_loss_ratio, &*row});
      else if (!owns_key(row->key))
        plain_signal_direction_ = row->direction;
  }

  const ReceivedTransition* last_alert() const { return alerts_.empty() ? nullptr : &alerts_.back(); }
  // Whether `key` has this burst's prefix, and identifies a transition or a correcting signal.
  bool owns_key(const IdempotencyKey& key) const {
    if (!last_alert()) return false;
    const auto transition = decode_transition_key(key);
    return transition ? transition->key_prefix == last_alert()->key_prefix
                      : key.text().starts_with(last_alert()->key_prefix + burst_correction_mark);
  }
  // Whether the alert is close enough in time to join the burst. Alerts without a key get a shorter window, because only their
  // arrival time separates two bars.
  bool is_within_window(const Transition& alert) const {
    return last_alert() && std::abs(alert.at_ms - last_alert()->at_ms) <=
                               (alert.key_prefix == "hook~" ? burst_arrival_window_ms : reordering_window_ms);
  }

  // Returns the earlier alert that `alert` duplicates, or null.
  ReceivedTransition* find_original(const Transition& alert) {
    if (!last_alert() || alert.key_prefix != last_alert()->key_prefix) return nullptr;
    const bool repeats_last_move = is_same_move(alert, *last_alert());
    if (!is_within_window(alert))
      return repeats_last_move && plain_signal_direction_.value_or(position()) == alert.to ? &alerts_.back() : nullptr;
    const bool starts_at_position = !repeats_last_move && position() == alert.from;
    for (auto earlier = alerts_.rbegin(); earlier != alerts_.rend(); ++earlier)
      if (is_same_move(alert, *earlier) && (!starts_at_position || earlier->at_ms == alert.at_ms)) return &*earlier;
    return nullptr;
  }

  void add(const ReceivedTransition& alert) {
    if (ReceivedTransition* original = find_original(alert)) {
      if (original->has_bad_ratio && !alert.has_bad_ratio)
        *original = alert;
      else if (original->at_ms != alert.at_ms)
        duplicates_.push_back(alert);
    } else {
      if (!is_within_window(alert) || alert.key_prefix != last_alert()->key_prefix) {
        start_ = plain_signal_direction_ || !last_alert() ? plain_signal_direction_ : position_or_flat_if_ambiguous();
        alerts_.clear();
        moves_ = {};
        is_in_order_ = true;
      }
      is_in_order_ = is_in_order_ && (!last_alert() || last_alert()->to == alert.from);
      alerts_.push_back(alert);
      moves_.add(alert);
    }
    plain_signal_direction_.reset();
  }

  TransitionSignal signal(const IdempotencyKey& key) const {
    const ReceivedTransition* entry = newest_entry_into(position_or_flat_if_ambiguous());
    if (!entry || entry->to.value == 0 || entry->has_bad_ratio) return {key};
    return {key, entry->to, entry->stop_loss_ratio};
  }

  // Whether the burst's final position is uncertain. For example, an alert may be missing if another arrives long after the rest
  // but does not fit at the end of the sequence.
  bool is_ambiguous() const {
    if (position().value == 0) return false;
    const bool is_straggler =
        alerts_.size() > 1 && last_alert()->at_ms - alerts_[alerts_.size() - 2].at_ms > burst_arrival_window_ms;
    return (is_straggler && last_alert()->to != position()) || moves_with_duplicates().may_end_elsewhere(start(), position());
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
    return is_in_order_ || !start_ ? moves_.net_destination().value_or(Direction{}) : Direction{};
  }

  MoveCounts moves_with_duplicates() const {
    MoveCounts moves = moves_;
    for (const Transition& duplicate : duplicates_)
      if (duplicate.key_prefix == last_alert()->key_prefix && duplicate.at_ms >= alerts_.front().at_ms &&
          (duplicate.at_ms <= last_alert()->at_ms || is_within_window(duplicate)) &&
          std::ranges::any_of(alerts_, [&](const Transition& alert) { return is_same_move(alert, duplicate); }))
        moves.add(duplicate);
    return moves;
  }

  // Returns the final position, or flat if counting the duplicates as real moves would give a different one.
  Direction position_or_flat_if_ambiguous() const {
    const Direction likely = position();
    return moves_with_duplicates().end_from(start()).value_or(likely) == likely ? likely : Direction{};
  }

  std::vector<ReceivedTransition> alerts_;           // without duplicates, in the order of arrival
  MoveCounts moves_;                                 // the moves in alerts_
  bool is_in_order_ = true;                          // each alert starts at the position in which the previous one ended
  std::vector<Transition> duplicates_;               // from this burst and earlier ones
  std::optional<Direction> start_;                   // unknown before the source's first signal
  std::optional<Direction> plain_signal_direction_;  // the direction of the newest signal, if that was not a transition
};

}  // namespace

TransitionSignal signal_of_transition(const WebhookAlert& alert, std::int64_t at_ms, bool is_relayed,
                                      const AlertHistory& history) {
  const IdempotencyKey key = relayed_key_for_alert(alert, at_ms);
  const std::optional<Transition> parsed = decode_transition_key(key);
  TALLY_ASSERT(parsed && parsed->from != parsed->to);
  const ReceivedTransition incoming{*parsed, parsed->has_bad_ratio ? std::nullopt : alert.stop_loss_ratio};
  if (const auto retried = std::ranges::find(history.signals, key, &SignalRow::key); retried != history.signals.end())
    return {.key = key, .repeats = &*retried};
  AlertBurst burst(history);
  if (const ReceivedTransition* original = burst.find_original(incoming);
      original && (!original->has_bad_ratio || incoming.has_bad_ratio))
    return {.key = original->row->key, .repeats = original->row};

  if (!burst.owns_key(key)) {
    bool is_superseded = burst.is_within_window(incoming) && is_bar_time(incoming.key_prefix) &&
                         is_bar_time(burst.last_alert()->key_prefix) && incoming.key_prefix < burst.last_alert()->key_prefix;
    for (const SignalRow& row : history.signals) {
      const auto earlier = decode_transition_key(row.key);
      if (!earlier || earlier->key_prefix != incoming.key_prefix || alert.key.empty()) continue;
      if (is_same_move(incoming, *earlier)) return {.key = row.key, .repeats = &row};
      is_superseded = is_superseded || std::abs(at_ms - earlier->at_ms) <= reordering_window_ms;
    }
    if (is_superseded) deny_as_superseded();
  }
  if (is_relayed && !history.signals.empty() && !history.signals.front().key.text().starts_with(incoming.key_prefix))
    deny_if_superseded(at_ms, history.signals.front());

  burst.add(incoming);
  TransitionSignal signal = burst.signal(key);
  if (signal.direction.value == 0) signal.stop_loss_ratio = incoming.stop_loss_ratio;  // a later alert may complete its entry
  return signal;
}

std::optional<TransitionSignal> correcting_signal_for_burst(const AlertHistory& history) {
  const AlertBurst burst(history);
  if (history.signals.empty() || !burst.owns_key(history.signals.front().key)) return std::nullopt;
  const std::string key = burst.last_alert()->key_prefix + burst_correction_mark + std::to_string(history.signals.front().offset);
  const TransitionSignal signal = burst.signal(IdempotencyKey(key));
  return signal.direction == history.signals.front().direction ? std::nullopt : std::optional(signal);
}

bool is_burst_ambiguous(const AlertHistory& history) {
  const AlertBurst burst(history);
  return !history.signals.empty() && burst.owns_key(history.signals.front().key) && burst.is_ambiguous();
}

}  // namespace tally
