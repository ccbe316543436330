#include "node/paper/paper_account.hpp"

#include <algorithm>

#include "messages/formats.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/shard_names.hpp"

namespace tally {
namespace {

constexpr const char* paper_producer = "paper";

// A limit that is not set denies; these bind nothing.
RiskLimits no_cap() {
  RiskLimits limits;
  limits.position_max = limits.order_quantity_max = Quantity::whole(1'000'000'000);
  limits.order_notional_max = limits.gross_notional_max = limits.daily_loss_max = Money::whole(1'000'000'000'000'000);
  limits.leverage_max = Ratio::whole(1'000'000'000);
  limits.drawdown_max = Ratio::whole(1);   // there is no more to lose
  limits.open_positions_max = 1'000'000'000;
  limits.mark_age_ms_max = 3'650ll * 86'400'000;
  return limits;
}

}  // namespace

PaperAccount::PaperAccount(SignalSourceId strategy, const PaperSettings& settings, VenueId venue)
    : account_("paper:" + std::string(strategy.text())), strategy_(strategy), settings_(settings), venue_(venue),
      pair_(account_.symbol(), venue_shard_of(venue),
            {[this](const Message& input, std::vector<Message>& captured) { capture(input, captured); },
             [this](Symbol shard, const Entry& entry) {
               if (shard == account_.symbol()) hear(entry);
             },
             [this](ProductId product) {
               const auto it = state_.bars.find(product);
               return it == state_.bars.end() ? nullptr : &it->second;
             }}) {}

PaperAccount::PaperAccount(SignalSourceId strategy, const PaperSettings& settings, const Market& market, Time now)
    : PaperAccount(strategy, settings, market.venue.venue) {
  state_.minimum_unit = market.account.minimum_unit;
  const ShardStarted started{paper_producer, paper_producer, now, 0, newest_rules};
  define(market.venue_started.value_or(started), now);
  define(market.venue, now);
  if (market.venue_models) define(*market.venue_models, now);
  AccountConfigured account = market.account;
  account.account = account_;
  account.venue = market.venue.venue;
  account.reconcile_every_ms = 0;
  pair_.submit(account, now, paper_producer);
  for (const auto& [id, product] : market.products) define(product, now);
  pair_.submit(started, now, paper_producer);  // sets the rules, and compares with the venue, which arms openings
  pair_.submit(ChangeLimits{next_key(), OperatorId(paper_producer), no_cap()}, now, paper_producer);
}

PaperAccount::PaperAccount(SignalSourceId strategy, const PaperSettings& settings, Known known)
    : PaperAccount(strategy, settings, known.venue) {
  for (const MarkCaptured& mark : known.marks) view_.set(mark);
  for (const MidPriceCaptured& top : known.tops) view_.set(top);
  state_ = std::move(known.state);
  pair_.know(known.pair);
}

PaperAccount::Known PaperAccount::known() {
  std::vector<MidPriceCaptured> tops;
  for (const auto& [product, bar] : state_.bars)
    if (auto top = view_.top(product)) tops.push_back(std::move(*top));
  return {venue_, view_.marks(), std::move(tops), state_, pair_.known()};
}

void PaperAccount::define(const VenueConfigured& venue, Time now) {
  state_.half_spread_ticks = venue.half_spread_ticks;
  pair_.configure_venue(venue, now);
}

void PaperAccount::define(const ProductDefined& product, Time now) {
  ProductDefined one = product;
  one.netting_window_ms = 0;   // there is nobody to net with
  state_.products[one.product] = one;
  pair_.configure_venue(one, now);
  pair_.submit(one, now, paper_producer);
}

void PaperAccount::take_deadlines(Time before) {
  for (auto deadline = pair_.next_deadline(); deadline && deadline->at < before; deadline = pair_.next_deadline())
    pair_.take(*deadline);
}

void PaperAccount::show(const BarObserved& bar) {
  const auto product = state_.products.find(bar.product);
  if (product == state_.products.end()) return;
  const auto last = state_.bars.find(bar.product);
  if (last != state_.bars.end() && last->second.closed_at >= bar.closed_at) return;
  take_deadlines(bar.closed_at);
  state_.bars[bar.product] = bar;
  view_.show(bar, Price::from_units(product->second.tick.units() * state_.half_spread_ticks), "paper:bar-close");
  take_deadlines(bar.closed_at + 1);
  if (pair_.needs_bars(bar.product)) pair_.show(bar);
}

void PaperAccount::signal(const SignalReceived& signal, Time now) {
  if (!state_.products.contains(signal.product)) return;
  take_deadlines(now + 1);
  if (!state_.opened.contains(signal.product)) open(signal.product, now);
  SendSignal same;
  same.key = signal.key;
  same.source = signal.source;
  same.product = signal.product;
  same.direction = signal.direction;
  same.stop_loss_ratio = signal.stop_loss_ratio;
  pair_.submit(same, now, paper_producer);
}

void PaperAccount::open(ProductId product, Time now) {
  state_.opened.insert(product);
  const InvestorId investor(paper_producer);
  Message deposit = DepositFunds{next_key(), investor, settings_.capital};
  write_minimum_unit(deposit, state_.minimum_unit);
  pair_.submit(std::move(deposit), now, paper_producer);
  AddSubscription add;
  add.key = next_key();
  add.subscription = SubscriptionId(std::string(product.text()));
  add.investor = investor;
  add.source = strategy_;
  add.product = product;
  add.capital = settings_.capital;
  add.terms.risk_fraction = settings_.risk_fraction;
  add.terms.leverage_max = settings_.leverage_max;
  add.terms.stop_required = false;
  Message subscription = std::move(add);
  write_minimum_unit(subscription, state_.minimum_unit);
  pair_.submit(std::move(subscription), now, paper_producer);
}

void PaperAccount::hear(const Entry& entry) {
  for (const Event& event : entry.events) {
    if (const auto* paid = std::get_if<InvestorLedgerUpdated>(&event.body)) {
      state_.cash += paid->amount;
      if (paid->reason == LedgerReason::deposit) state_.paid_in += paid->amount;
    }
    if (const auto* fill = std::get_if<FillSplit>(&event.body)) {
      state_.cash -= notional(fill->price, fill->quantity, fill->multiplier) + fill->fee;
      state_.positions[fill->batch.product] += fill->quantity;
      match(*fill);
      state_.fees += fill->fee;
      ++state_.fills;
    }
  }
}

void PaperAccount::match(const FillSplit& fill) {
  const LotFill whole{fill.quantity, fill.price, fill.multiplier, fill.execution, fill.at};
  Lots& lots = state_.lots[fill.batch.product];   // one subscription a product: its lots are the strategy's
  const std::vector<TradeMatch> matches = matches_of(lots, whole);
  take(lots, whole);
  const auto is_open = [&](const ExecutionId& lot) { return std::ranges::find(lots, lot, &Lot::execution) != lots.end(); };
  for (const TradeMatch& closed : matches) {
    closed_.push_back({++state_.closings, fill.batch.product, closed, state_.orders[closed.opening], fill.order});
    if (!is_open(closed.opening)) state_.orders.erase(closed.opening);
  }
  if (is_open(fill.execution)) state_.orders[fill.execution] = fill.order;
}

Money PaperAccount::equity() const {
  Money equity = state_.cash;
  for (const auto& [product, quantity] : state_.positions)
    if (const auto bar = state_.bars.find(product); bar != state_.bars.end())
      equity += notional(bar->second.close, quantity, state_.products.at(product).multiplier);
  return equity;
}

IdempotencyKey PaperAccount::next_key() { return IdempotencyKey("paper-" + std::to_string(++state_.keys)); }

}  // namespace tally
