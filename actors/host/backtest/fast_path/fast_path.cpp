// The backtest fast path. It handles common inputs without the full engine, and buffers them so that the engine can replay them
// when it takes over. A function returns false if it cannot handle its input. A "place" is a traded product or its index.
#include "actors/host/backtest/fast_path/fast_path.hpp"

#include <algorithm>
#include <ranges>

#include "actors/host/backtest/fast_path/coverage.hpp"
#include "actors/risk_authority/deadlines.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/subscription/rules.hpp"

namespace tally::backtest::fast_path {
namespace {

// The number of events that the full engine would record for each kind of input, without the strategies' own events.
constexpr std::uint64_t events_of_signal = 15, events_of_forced_flat = 1, events_of_trade = 4;  // plus the emitted fill
constexpr std::uint64_t events_of_prices = 1, events_of_alert = 1;                              // plus the price, if it is new
constexpr std::uint64_t events_without_order = 6;                                               // plus the emitted release
constexpr std::uint64_t events_without_intent = 4, events_of_quiet_day = 3;
constexpr int deliveries_max = 4;  // consecutive deliveries of the same prices

}  // namespace

FastPath::FastPath(Account account, OnFill on_fill, const NewestBars& newest, std::string price_source)
    : account_(std::move(account)),
      on_fill_(std::move(on_fill)),
      newest_(newest),
      price_source_(std::move(price_source)),
      first_intents_(account_.places().size()) {
  for (const TradedProduct& place : account_.places()) {
    indexes_by_product_id_.push_back(order_ids_.size());
    order_ids_.emplace_back(account_.rules().account, place.product.product);
  }
  std::ranges::sort(indexes_by_product_id_, {}, [this](std::size_t place) { return account_.places()[place].product.product; });
  FillSplit split;
  split.sources.resize(1);
  split.rows.resize(1);
  fill_.events.push_back({{}, 0, std::move(split)});
  read_newest_bars();
  account_.renew_quiet();  // the account may already have positions
}

void FastPath::write(DeterministicHost& account, DeterministicHost& venue, const Keeper& keeper) {
  writer_.emplace(account_, account, venue, keeper, price_source_);
}

[[gnu::always_inline]] inline void FastPath::read_newest_bars() {
  if (std::exchange(bars_version_, newest_.changes) == newest_.changes) return;
  for (std::size_t i = 0; i < order_ids_.size(); ++i)
    if (const BarObserved* bar = newest_.of(i)) account_.see(i, *bar);
}

// Appends an input to the replay buffer.
BufferedInput& FastPath::buffer_input(BufferedInput::What what, std::size_t place, Time now) {
  BufferedInput& buffered = buffered_.emplace_back();
  buffered.what = what;
  buffered.place = static_cast<std::uint32_t>(place);
  buffered.now = now;
  ++inputs_;
  return buffered;
}

[[gnu::always_inline]] inline void FastPath::buffer_deadline(bool is_day, Time at) {
  BufferedInput* last = buffered_.empty() ? nullptr : &buffered_.back();
  if (is_day && last && last->is_day && last->now + last->days * ns_per_day == at) {
    ++last->days;
    ++inputs_;
  } else {
    buffer_input(BufferedInput::What::deadline, 0, at).is_day = is_day;
  }
}

bool FastPath::signal(std::size_t product_index, const StrategyIntent& intent) {
  const TradedProduct& place = account_.places()[product_index];
  std::optional<StrategyIntent>& first_intent = first_intents_[product_index];
  if (place.source != intent.strategy) return false;
  const std::size_t kept_bytes =
      inputs_ * sizeof(BufferedInput) + deadline_prices_.size() * sizeof(PriceAtDeadline) + quotes_.size() * sizeof(BarQuoted);
  if (kept_bytes >= kept_bytes_max) return false;
  if (first_intent && (first_intent->version != intent.version || first_intent->params_hash != intent.params_hash)) return false;
  read_newest_bars();
  const auto sized = account_.signal(product_index, intent.direction, intent.stop_loss_ratio, intent.anchor_closed_at);
  if (!sized) return false;
  if (!first_intent) {
    first_intent = intent;
    first_intent->evidence.clear();
  }
  BufferedInput& buffered = buffer_input(BufferedInput::What::signal, product_index, intent.anchor_closed_at);
  buffered.direction = intent.direction;
  buffered.stop = intent.stop_loss_ratio;
  buffered.bar = *newest_.of(product_index);
  if (writer_) writer_->signal(product_index, *sized, intent, place.position);
  ++skipped_.signals;
  skipped_.orders += sized->trades();
  skipped_.events += (sized->trades()   ? events_of_signal
                      : sized->exists() ? events_without_order
                                        : events_without_intent) +
                     (intent.direction.value == 0 ? events_of_forced_flat : 0) + sized->sets_sweep + sized->sets_day;
  if (sized->below_lot) {
    Entry refusal;
    refusal.at = intent.anchor_closed_at;
    refusal.events.push_back({{}, 0, released_below_lot(place, place.intents)});
    on_fill_(refusal);
  }
  return true;
}

bool FastPath::trade(std::size_t product_index, const BarObserved& bar) {
  read_newest_bars();
  const BarQuoted* quotes = newest_.quotes_of(product_index);
  if (quotes && !covers(*quotes)) return false;
  const auto traded = account_.trade(product_index, bar, quotes);
  if (!traded) return false;
  BufferedInput& buffered = buffer_input(BufferedInput::What::bar, product_index, bar.closed_at);
  buffered.bar = bar;
  buffered.quoted = quotes != nullptr;
  if (quotes) quotes_.push_back(*quotes);
  if (writer_) writer_->trade(product_index, *traded, bar, quotes);
  skipped_.events += events_of_trade + buffered.quoted;

  const TradedProduct& place = account_.places()[product_index];
  auto& split = std::get<FillSplit>(fill_.events.front().body);
  split.batch = {place.product.product, BatchKind::shared, place.batches};
  split.order = writer_ ? writer_->order(product_index) : order_ids_[product_index].of(place.batches);
  split.execution = execution_of(split.order, '1');
  split.price = traded->price;
  split.quantity = traded->quantity;
  split.fee = traded->fee;
  split.multiplier = place.product.multiplier;
  split.sources.front() = {place.source, traded->quantity};
  split.rows.front() = {
      {place.subscription, place.intents}, place.investor, traded->quantity, traded->cash, traded->fee, traded->residual};
  split.at = traded->at;
  fill_.at = bar.closed_at;
  on_fill_(fill_);
  return true;
}

Deadline FastPath::deadline_of(bool is_day, Time at) const {
  return {at, {EntityKind::risk_authority, account_.rules().account.symbol()}, is_day ? deadlines::day_begin : deadlines::sweep};
}

bool FastPath::stays_solvent(Time now) const try {
  const auto is_within_bounds = [this](std::size_t i) {
    return account_.solvent(i).holds(newest_.bars[i].low) && account_.solvent(i).holds(newest_.bars[i].high);
  };
  if (account_.has_quiet() && std::ranges::all_of(std::views::iota(std::size_t{0}, order_ids_.size()), is_within_bounds))
    return true;
  const Ratio margin = account_.rules().liquidation.value_or(Ratio{});
  Money equity = account_.risk().cash, gross;
  for (std::size_t i = 0; i < order_ids_.size(); ++i) {
    const TradedProduct& place = account_.places()[i];
    if (!place.holds()) continue;
    const BarObserved& bar = newest_.bars[i];
    const bool closes_now = bar.closed_at == now;
    const Money at_low = place.market_value(closes_now ? bar.low : bar.close),
                at_high = place.market_value(closes_now ? bar.high : bar.close);
    equity += std::min(at_low, at_high);
    if (margin != Ratio{}) gross += std::max(abs(at_low), abs(at_high));
  }
  return equity > (margin == Ratio{} ? Money{} : share_of(gross, margin));
} catch (const DecimalError&) {  // the market value overflows
  return false;
}

bool FastPath::deadline(bool defer_price_check) {
  read_newest_bars();
  const Time at = account_.next_deadline();
  const bool is_day = account_.next_is_day();
  const auto sets_next_day = account_.deadline(defer_price_check);
  if (!sets_next_day) return false;
  buffer_deadline(is_day, at);
  if (writer_) write_deadline(is_day, at, *sets_next_day);
  for (std::size_t i = 0; i < order_ids_.size(); ++i) {
    const BarObserved* bar = newest_.of(i);
    PriceAtDeadline& latest = deadline_prices_.emplace_back();
    if (!bar) continue;
    latest.price = bar->close;
    latest.at = bar->closed_at;
    ++skipped_.events;
  }
  skipped_.events += 1 + *sets_next_day;
  return true;
}

[[gnu::flatten]] std::size_t FastPath::pass_quiet_days(std::span<const BarObserved> bars, Time before) {
  if (writer_) return 0;
  read_newest_bars();
  const Time first_day = account_.next_deadline();
  const std::size_t count = account_.pass_quiet_days(bars, before);
  if (count == 0) return 0;
  const auto days = static_cast<std::uint32_t>((account_.next_deadline() - first_day) / ns_per_day);
  buffer_input(BufferedInput::What::deadline, 0, first_day).is_day = true;
  buffered_.back().days = days;
  inputs_ += days - 1;
  skipped_.events += events_of_quiet_day * days;
  const BarObserved *newest = newest_.of(0), *next = bars.data();
  for (Time day = first_day, end = account_.next_deadline(); day < end; day = day + ns_per_day) {
    if (next->closed_at == day) newest = next++;
    PriceAtDeadline& latest = deadline_prices_.emplace_back();
    latest.price = newest->close;
    latest.at = newest->closed_at;
  }
  return count;
}

// Delivers the latest prices to the subscriptions whose stop distance is crossed, and to the risk authority at a new equity peak.
bool FastPath::tell(Time now, bool all, std::size_t product_index) try {
  read_newest_bars();
  for (int deliveries = 0;; ++deliveries) {
    const auto recipients = all || deliveries > 0 ? account_.reached(all, product_index) : account_.reached_by_input();
    if (!recipients) return false;
    if (!recipients->any()) return true;
    const std::size_t place = account_.place_of(*recipients);
    const bool already_delivered = account_.knows_price(*recipients);
    if (deliveries == deliveries_max || !account_.tell(*recipients)) return false;
    BufferedInput& buffered = buffer_input(BufferedInput::What::prices, place, now);
    buffered.whom = *recipients;
    buffered.known = already_delivered;
    buffered.bar = *newest_.of(place);
    if (writer_) write_prices(buffered);
    const bool crossed = recipients->crossed != Reached::nobody;
    skipped_.alerts += crossed;
    skipped_.events += events_of_prices + !already_delivered + (crossed ? events_of_alert : 0);
  }
} catch (const DecimalError&) {  // the market value overflows
  return false;
}

MarkCaptured FastPath::mark_of(std::size_t place) const {
  const BarObserved& bar = *newest_.of(place);
  return {bar.product, bar.close, price_source_, bar.closed_at, {}};
}

void FastPath::write_deadline(bool is_day, Time at, bool sets_next_day) {
  deadline_values_.at = at;
  deadline_values_.next_day = account_.risk().day_at;
  deadline_values_.marks.clear();
  deadline_values_.marked_at.clear();
  marked_products_.clear();
  for (const std::size_t place : indexes_by_product_id_) {
    const BarObserved* bar = newest_.of(place);
    if (!bar) continue;
    marked_products_.push_back(bar->product);
    deadline_values_.marks.push_back(bar->close);
    deadline_values_.marked_at.push_back(bar->closed_at);
  }
  writer_->deadline(is_day, sets_next_day, marked_products_, deadline_values_);
}

void FastPath::write_prices(const BufferedInput& buffered) {
  const MarkCaptured mark = mark_of(buffered.place);
  std::vector<Message> input;
  if (!buffered.known) input.emplace_back(mark);
  const auto reached = [&](EntityKind kind, Symbol key) {
    input.emplace_back(PriceReached{{kind, key}, mark.product, mark.price, mark.source, mark.at});
  };
  const SubscriptionId subscription = account_.places()[buffered.place].subscription;
  const bool crossed = buffered.whom.crossed != Reached::nobody;
  if (crossed) reached(EntityKind::subscription, subscription.symbol());
  if (buffered.whom.peak) reached(EntityKind::risk_authority, account_.rules().account.symbol());
  writer_->input(buffered.now, "prices", std::move(input));
  if (!crossed) return;
  writer_->follow(EntityKind::subscription, buffered.place,
                  AlertTriggered{rules::stop_loss_crossed, Severity::info, std::string(subscription.text()),
                                 rules::stop_loss_crossed_text(mark.price), buffered.now});
}

// Rebuilds the strategy intent of a buffered signal, without its evidence.
StrategyIntent FastPath::word_of(const BufferedInput& signal) const {
  StrategyIntent intent = *first_intents_[signal.place];
  intent.anchor_closed_at = signal.now;
  intent.direction = signal.direction;
  intent.stop_loss_ratio = signal.stop;
  return intent;
}

}  // namespace tally::backtest::fast_path
