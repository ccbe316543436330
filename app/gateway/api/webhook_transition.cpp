#include "app/gateway/api/webhook_transition.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "actors/signal/stop_ratio.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

constexpr char burst_correction_mark = '=';

struct ReceivedTransition : Transition {
  std::optional<Ratio> stop_loss_ratio;
  const SignalRow* row = nullptr;
};

bool is_same_move(const Transition& one, const Transition& other) { return one.from == other.from && one.to == other.to; }

// TradingView's {{time}}, which sorts as text.
bool is_bar_time(std::string_view stem) { return stem.size() == 21 && stem[10] == 'T' && stem.ends_with("Z~"); }

// The newest burst of a source's product.
class AlertBurst {
 public:
  explicit AlertBurst(std::span<const SignalRow> history) {
    for (auto row = history.rbegin(); row != history.rend(); ++row)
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
  bool is_recent(const Transition& alert) const { return last() && std::abs(alert.at_ms - last()->at_ms) <= overtaking_ms_max; }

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
      if (original->has_bad_ratio) *original = alert;
    } else {
      if (!is_recent(alert) || alert.stem != last()->stem) {
        start_ = other_signal_.value_or(position());
        alerts_.clear();
        balance_ = {};
      }
      alerts_.push_back(alert);
      --balance_[index_of(alert.from)];
      ++balance_[index_of(alert.to)];
    }
    other_signal_.reset();
  }

  TransitionSignal signal(const IdempotencyKey& key) const {
    const ReceivedTransition* entry = newest_entry_into(position());
    if (!entry || entry->to.value == 0 || entry->has_bad_ratio) return {key};
    return {key, entry->to, entry->stop_loss_ratio};
  }

 private:
  static std::size_t index_of(Direction direction) { return static_cast<std::size_t>(direction.value + 1); }

  const ReceivedTransition* newest_entry_into(Direction direction) const {
    const auto found = std::ranges::find(alerts_.rbegin(), alerts_.rend(), direction, &Transition::to);
    return found == alerts_.rend() ? nullptr : &*found;
  }

  Direction position() const {
    const auto ends = std::ranges::count_if(balance_, [](int balance) { return balance > 0; });
    if (ends == 1) return {static_cast<std::int8_t>(std::ranges::max_element(balance_) - balance_.begin() - 1)};
    return ends == 0 && newest_entry_into(start_) ? start_ : Direction{};
  }

  std::vector<ReceivedTransition> alerts_;  // without duplicates, in the order of arrival
  std::array<int, 3> balance_{};            // of short, flat and long: how often it was entered, less how often it was left
  Direction start_;
  std::optional<Direction> other_signal_;  // the newest signal, if it was no transition
};

}  // namespace

TransitionSignal signal_of_transition(const WebhookAlert& alert, std::int64_t at_ms, bool is_relayed,
                                      std::span<const SignalRow> history) {
  const IdempotencyKey key = relayed_key_for_alert(alert, at_ms);
  const std::optional<Transition> parsed = transition_in(key);
  TALLY_ASSERT(parsed && parsed->from != parsed->to);
  const ReceivedTransition own{*parsed, parsed->has_bad_ratio ? std::nullopt : alert.stop_loss_ratio};
  AlertBurst burst(history);
  if (const ReceivedTransition* original = burst.original_of(own); original && (!original->has_bad_ratio || own.has_bad_ratio))
    return {.key = original->row->key, .repeats = original->row};

  if (!burst.has_key(key)) {
    bool is_overtaken =
        burst.is_recent(own) && is_bar_time(own.stem) && is_bar_time(burst.last()->stem) && own.stem < burst.last()->stem;
    for (const SignalRow& row : history) {
      const auto earlier = transition_in(row.key);
      if (!earlier || earlier->stem != own.stem || (alert.key.empty() && row.key != key)) continue;
      if (is_same_move(own, *earlier)) return {.key = row.key, .repeats = &row};
      is_overtaken = is_overtaken || std::abs(at_ms - earlier->at_ms) <= overtaking_ms_max;
    }
    if (is_overtaken) deny_as_overtaken();
  }
  if (is_relayed && !history.empty() && !history.front().key.text().starts_with(own.stem))
    deny_if_overtaken(at_ms, history.front());

  burst.add(own);
  TransitionSignal signal = burst.signal(key);
  if (signal.direction.value == 0) signal.stop_loss_ratio = own.stop_loss_ratio;  // a later alert may complete its entry
  return signal;
}

std::optional<TransitionSignal> correction_of_burst(std::span<const SignalRow> history) {
  const AlertBurst burst(history);
  if (history.empty() || !burst.has_key(history.front().key)) return std::nullopt;
  const std::string key = burst.last()->stem + burst_correction_mark + std::to_string(history.front().offset);
  const TransitionSignal signal = burst.signal(IdempotencyKey(key));
  return signal.direction == history.front().direction ? std::nullopt : std::optional(signal);
}

}  // namespace tally
