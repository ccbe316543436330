// The part of AccountPair (a backtest's account and its simulated venue) that switches between the full engine (the "entities")
// and the fast path. `way_` is the running fast path, or null.
#include <stdexcept>

#include "actors/host/backtest/account_pair.hpp"
#include "actors/host/backtest/fast_path/coverage.hpp"
#include "actors/host/backtest/fast_path/reading.hpp"
#include "strategy/engine/intent.hpp"

namespace tally::backtest {
namespace {

constexpr std::size_t worthwhile_inputs_min = 64;         // if the fast path ends after fewer inputs, the back-off doubles
constexpr std::uint32_t fast_path_backoff_max = 1 << 12;  // in signals

}  // namespace

// Handles a strategy's intent, on the fast path if possible.
void AccountPair::hear(const StrategyIntent& intent, std::size_t series) {
  const Time now = intent.anchor_closed_at;
  if (!way_ && hooks_.fill && !active_ && now > Time{}) try_straight();  // the fast path needs times after 1970
  if (way_ && series < hooks_.products.size() && fast_path::covers(intent) && way_->signal(series, intent)) {
    if (!way_->tell(now, false, series)) by_entities(now);
    return;
  }
  submit(strategy::signal_of(intent), now, "strategy");
}

// Tries to start the fast path. Attempts back off exponentially, because a fast path that ends soon saves nothing. `patience_` is
// the current back-off and `wait_` its remainder, both in signals.
void AccountPair::try_straight() {
  if (wait_ > 0) return void(--wait_);
  if (auto account = fast_path::read(account_, venue_, hooks_.products, hooks_.liquidation)) {
    ++ways_;
    way_ = std::make_unique<fast_path::FastPath>(std::move(*account), hooks_.fill, *hooks_.newest, hooks_.price_source);
    if (hooks_.keeper.row) way_->write(account_, venue_, hooks_.keeper);
  } else {
    wait_ = patience_;
    patience_ = std::min(2 * patience_, fast_path_backoff_max);
  }
}

// Returns and resets the counts of the events that the fast path did not emit.
fast_path::SkippedCounts AccountPair::untold() {
  if (way_) untold_ += std::exchange(way_->untold(), {});
  return std::exchange(untold_, {});
}

// Leaves the fast path by replaying its buffered inputs through the entities. Throws if they reach a different state, because
// none of the fast path's results can then be trusted.
void AccountPair::by_entities() {
  if (!way_) return;
  const std::unique_ptr<const fast_path::FastPath> finished = std::move(way_);
  const fast_path::FastPath& path = *finished;
  ++ways_;
  untold_ += path.untold();
  went_straight_ += path.inputs();
  recalls_ = true;
  std::size_t price_index = 0, quote_index = 0;
  for (fast_path::BufferedInput buffered : path.taken())
    for (; buffered.days > 0; --buffered.days, buffered.now = buffered.now + ns_per_day)
      redo(path, buffered, price_index, quote_index);
  recalls_ = false;
  if (!path.account().waits_for_bars()) {
    const auto replayed = fast_path::read(account_, venue_, hooks_.products, hooks_.liquidation);
    if (!replayed || !replayed->same_as(path.account()))
      throw std::logic_error(
          "the backtest's fast path and the full engine gave different results. This is a bug in Tallystick. Please report it, "
          "and use --no-fast-path meanwhile");
  }
  if (!holds_prices_) account_.watches_were_asked();  // the fast path has not checked closes that are still held back
  patience_ = path.inputs() < worthwhile_inputs_min ? std::min(2 * patience_, fast_path_backoff_max) : 1;
  wait_ = patience_;
}

void AccountPair::by_entities(Time now) {
  if (!way_) return;
  by_entities();
  tell_reached(now);
  deliver(now);
}

// Replays one buffered input. The two indexes are the read positions in the buffers of deadline prices and of quotes.
void AccountPair::redo(const fast_path::FastPath& path, const fast_path::BufferedInput& buffered, std::size_t& price_index,
                       std::size_t& quote_index) {
  using What = fast_path::BufferedInput::What;
  const auto submit_with_prices = [&](std::span<const BarObserved> bars, Message input, const char* producer) {
    input_.clear();
    hooks_.recall(bars, input, input_);
    input_.push_back(std::move(input));
    account_.submit(std::span(input_), buffered.now, producer);
  };
  const auto reached = [&](EntityKind kind, Symbol key) {
    input_.emplace_back(
        PriceReached{{kind, key}, buffered.bar.product, buffered.bar.close, hooks_.price_source, buffered.bar.closed_at});
  };
  switch (buffered.what) {
    case What::signal:
      submit_with_prices({&buffered.bar, 1}, strategy::signal_of(path.word_of(buffered)), "strategy");
      break;
    case What::bar:
      bar_to_venue(buffered.bar, buffered.quoted ? &path.quotes()[quote_index++] : nullptr);
      break;
    case What::deadline: {
      std::vector<BarObserved> bars;
      for (const ProductId product : hooks_.products) {
        const auto [price, at] = path.found()[price_index++];
        bars.push_back({product, price, price, price, price, {}, at, at});
      }
      const Deadline deadline = path.deadline_of(buffered.is_day, buffered.now);
      submit_with_prices(bars, DeadlineReached{deadline.target, deadline.name, deadline.at}, "timer");
      break;
    }
    case What::prices:
      input_.clear();
      if (!buffered.known) input_.emplace_back(mark_of(buffered.bar));
      if (buffered.whom.crossed != fast_path::Reached::nobody)
        reached(EntityKind::subscription, path.account().places()[buffered.place].subscription.symbol());
      if (buffered.whom.peak) reached(EntityKind::risk_authority, account_name_);
      account_.submit(std::span(input_), buffered.now, "prices");
      break;
  }
  deliver(buffered.now);
}

std::optional<MarkCaptured> AccountPair::newest_mark(ProductId product) const {
  const BarObserved* bar = hooks_.last_bar(product);
  if (!bar) return std::nullopt;
  return mark_of(*bar);
}

}  // namespace tally::backtest
