// The switch from the entities to the fast path, and back.
#include <stdexcept>

#include "actors/host/backtest/account_pair.hpp"
#include "actors/host/backtest/fast_path/coverage.hpp"
#include "actors/host/backtest/fast_path/reading.hpp"
#include "strategy/engine/intent.hpp"

namespace tally::backtest {
namespace {

constexpr std::size_t worth_it = 64;  // inputs: who goes back earlier tries again later
constexpr std::uint32_t patience_max = 1 << 12;

}  // namespace

void AccountPair::hear(const StrategyIntent& intent, std::size_t series) {
  const Time now = intent.anchor_closed_at;
  if (!way_ && hooks_.fill && !active_ && now > Time{}) try_straight();  // its times are positive
  if (way_ && series < hooks_.products.size() && fast_path::covers(intent) && way_->signal(series, intent)) {
    if (!way_->tell(now, false, series)) by_entities(now);
    return;
  }
  submit(strategy::signal_of(intent), now, "strategy");
}

// It costs little, and nothing is gained where it ends soon.
void AccountPair::try_straight() {
  if (wait_ > 0) return void(--wait_);
  if (auto account = fast_path::read(account_, venue_, hooks_.products, hooks_.liquidation)) {
    ++ways_;
    way_ = std::make_unique<fast_path::FastPath>(std::move(*account), hooks_.fill, *hooks_.newest, hooks_.price_source);
    if (hooks_.keeper.row) way_->write(account_, venue_, hooks_.keeper);
  } else {
    wait_ = patience_;
    patience_ = std::min(2 * patience_, patience_max);
  }
}

fast_path::SkippedCounts AccountPair::untold() {
  if (way_) untold_ += std::exchange(way_->untold(), {});
  return std::exchange(untold_, {});
}

// What it came to is what the entities make of the same inputs, or nothing of it is to be trusted.
void AccountPair::by_entities() {
  if (!way_) return;
  const std::unique_ptr<const fast_path::FastPath> gone = std::move(way_);
  const fast_path::FastPath& way = *gone;
  ++ways_;
  untold_ += way.untold();
  went_straight_ += way.inputs();
  recalls_ = true;
  std::size_t found = 0, quoted = 0;
  for (fast_path::BufferedInput taken : way.taken())
    for (; taken.days > 0; --taken.days, taken.now = taken.now + ns_per_day) redo(way, taken, found, quoted);
  recalls_ = false;
  if (!way.account().waits_for_bars()) {
    const auto now = fast_path::read(account_, venue_, hooks_.products, hooks_.liquidation);
    if (!now || !now->same_as(way.account()))
      throw std::logic_error(
          "the backtest's fast path and the full engine gave different results. This is a bug in Tallystick. Please report it, "
          "and use --no-fast-path meanwhile");
  }
  if (!holds_prices_) account_.watches_were_asked();  // the fast path has not checked closes that are still held back
  patience_ = way.inputs() < worth_it ? std::min(2 * patience_, patience_max) : 1;
  wait_ = patience_;
}

void AccountPair::by_entities(Time now) {
  if (!way_) return;
  by_entities();
  tell_reached(now);
  deliver(now);
}

void AccountPair::redo(const fast_path::FastPath& way, const fast_path::BufferedInput& taken, std::size_t& found,
                       std::size_t& quoted) {
  using What = fast_path::BufferedInput::What;
  const auto take = [&](std::span<const BarObserved> bars, Message input, const char* producer) {
    input_.clear();
    hooks_.recall(bars, input, input_);
    input_.push_back(std::move(input));
    account_.submit(std::span(input_), taken.now, producer);
  };
  const auto reached = [&](EntityKind kind, Symbol key) {
    input_.emplace_back(PriceReached{{kind, key}, taken.bar.product, taken.bar.close, hooks_.price_source, taken.bar.closed_at});
  };
  switch (taken.what) {
    case What::signal:
      take({&taken.bar, 1}, strategy::signal_of(way.word_of(taken)), "strategy");
      break;
    case What::bar:
      bar_to_venue(taken.bar, taken.quoted ? &way.quotes()[quoted++] : nullptr);
      break;
    case What::deadline: {
      std::vector<BarObserved> bars;
      for (const ProductId product : hooks_.products) {
        const auto [price, at] = way.found()[found++];
        bars.push_back({product, price, price, price, price, {}, at, at});
      }
      const Deadline deadline = way.deadline_of(taken.is_day, taken.now);
      take(bars, DeadlineReached{deadline.target, deadline.name, deadline.at}, "timer");
      break;
    }
    case What::prices:
      input_.clear();
      if (!taken.known) input_.emplace_back(mark_of(taken.bar));
      if (taken.whom.crossed != fast_path::Reached::nobody)
        reached(EntityKind::subscription, way.account().places()[taken.place].subscription.symbol());
      if (taken.whom.peak) reached(EntityKind::risk_authority, account_name_);
      account_.submit(std::span(input_), taken.now, "prices");
      break;
  }
  deliver(taken.now);
}

std::optional<MarkCaptured> AccountPair::newest_mark(ProductId product) const {
  const BarObserved* bar = hooks_.last_bar(product);
  if (!bar) return std::nullopt;
  return mark_of(*bar);
}

}  // namespace tally::backtest
