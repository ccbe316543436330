#include "app/backtest/results/record.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"
#include "actors/host/backtest/engine.hpp"
#include "actors/simulated_exchange/open_bar.hpp"
#include "app/backtest/prices/bar_prefetch.hpp"
#include "app/backtest/results/price_costs.hpp"

namespace tally::backtest {

Recorder::Recorder(const Config& config, Listeners listeners, BarOf bar_of, QuotesOf quotes_of, RateOf rate_of)
    : config_(config), listeners_(std::move(listeners)), bar_of_(std::move(bar_of)), quotes_of_(std::move(quotes_of)),
      rate_of_(std::move(rate_of)), account_(config.profile.account.account.symbol()), trips_(config.bars.size()),
      first_(config.bars.size()), gaps_(config.bars.size(), bars::SessionGaps(config.timeframe_ns)), benchmark_(config),
      prices_(config.bars.size()), markers_(config.bars.size()) {
  for (const AddSubscription& add : config.subscriptions) source_of_[add.subscription] = add.source;
  for (const AddGroup& group : config.groups)
    for (const ProductId member : group.products) source_of_[member_of_group(group.group, member)] = group.source;
  for (std::size_t i = 0; i < config.bars.size(); ++i) series_of_[config.bars[i].product] = i;
  for (const InvestorChoice& choice : config.investors) {
    initial_ += choice.deposit;
    investors_[choice.investor].deposit = choice.deposit;
  }
}

void Recorder::entry(Symbol shard, const Entry& entry) {
  happened_.events += entry.events.size();
  if (shard != account_) {
    if (shard == strategies_shard())
      for (const Event& event : entry.events) take_word(event.body);
    else
      note_opening(entry);
    return;
  }
  if (plan_)
    for (const Event& event : entry.events) plan_->take(event.body, entry.at);
  bool denies = false;
  for (const Event& event : entry.events)
    visit_message(
        [&]<class M>(const M& body) {
          denies |= Denials::concerns<M>;
          constexpr bool is_fact =
              std::same_as<M, CashAttributed> || std::same_as<M, PositionsConverted> || std::same_as<M, PositionsSettled>;
          if (is_fact && !liquidations_.empty()) return;  // the account's books still have the liquidated positions
          if constexpr (requires { requires M::about.layer == Layer::ledger; }) post_changes(event.body);
          if constexpr (is_fact || std::same_as<M, FillSplit> || std::same_as<M, VenueFactReported>)
            take(body);
          else if constexpr (std::same_as<M, InternalNettingSettled>)
            take(body, entry.at);
          else if constexpr (std::same_as<M, SubscriptionUpdated>)
            take(body);
          else if constexpr (std::same_as<M, SignalReceived>)
            ++happened_.signals;
          else if constexpr (std::same_as<M, IntentCreated>)
            exit_reasons_.take(body);
          else if constexpr (std::same_as<M, StopOrderPlanned>)
            stop_levels_[pair_of(body.source, body.batch.product)] = body.level;
          else if constexpr (std::same_as<M, OrderCommanded>)
            ++happened_.orders;
          else if constexpr (std::same_as<M, RiskRejected>)
            ++happened_.risk_rejections;
          else if constexpr (std::same_as<M, OrderRejected>)
            ++happened_.venue_rejections;
          else if constexpr (std::same_as<M, IntentReleased>)
            ++happened_.releases;
          else if constexpr (std::same_as<M, AlertTriggered>)
            ++happened_.alerts;
        },
        event.body);
  if (denies) denials_.fold(entry);
}

// Of a strategy, or of a role that trades contracts.
void Recorder::take_word(const Message& word) {
  if (const auto* rejected = get_if<InstrumentRejected>(&word)) rolls_.take(*rejected);
  const auto* intent = get_if<StrategyIntent>(&word);
  if (!intent) return;
  if (intent->direction.value != 0)
    stop_ratios_[pair_of(intent->strategy, intent->product)] =
        static_cast<double>(intent->stop_loss_ratio.value_or(Ratio{}).units()) / 1e9;
  const auto is_its = [&](const ProductDefined& contract) { return contract.product == intent->product; };
  if (std::ranges::any_of(config_.contracts, is_its)) rolls_.take(*intent);
  else ++happened_.intents;
}

void Recorder::expect_signal(const SendSignal& signal) {
  ++happened_.intents;
  if (signal.direction.value != 0)
    stop_ratios_[pair_of(signal.source, signal.product)] =
        static_cast<double>(signal.stop_loss_ratio.value_or(Ratio{}).units()) / 1e9;
}

void Recorder::take(const FillSplit& split) {
  ++happened_.fills;
  const ProductId product = split.batch.product;
  const Money paid = notional(split.price, split.quantity, multiplier_of(split));
  post_to_account({.product = product, .currency = split.currency, .quantity = split.quantity, .cash = -paid - split.fee,
                   .fee = split.fee, .base_currency = split.base_currency});
  last_fill_ = split.at;
  add_costs(split);
  if (!split.base_currency.empty()) return;
  turnover_ += in_account(abs(paid), split.currency);
  if (plan_) plan_->add_trade(in_account(paid, split.currency));
  for (const SourceQuantity& part : split.sources) {
    Money fee;
    for (const SplitRow& row : split.rows)
      if (source_of(row.intent.subscription) == part.source) fee += row.fee;
    if (!rolls_.all().empty()) rolls_.take(part.source, product, split.at, part.quantity, fee, costs_of(split, part.quantity));
    if (part.quantity == Quantity{}) continue;
    Book& its = traded(part.source, product, {part.quantity, split.price, multiplier_of(split), split.execution, split.at},
exit_reason_in(split.batch, split.rows, part.source), split.order.text());
    its.trade.fee.value = fee;
    book(its);
  }
}

// A plan creates its subscriptions during the run.
void Recorder::take(const SubscriptionUpdated& updated) {
  if (plan_) source_of_.emplace(updated.subscription, updated.source);
}

SignalSourceId Recorder::source_of(SubscriptionId subscription) const {
  const auto found = source_of_.find(subscription);
  return found == source_of_.end() ? SignalSourceId() : found->second;
}

// An opening is an entry of its own, in which the bar's quotes come first.
void Recorder::note_opening(const Entry& of_venue) {
  const auto* opened = of_venue.events.empty() ? nullptr : get_if<BarOpened>(&of_venue.events.back().body);
  if (!opened || config_.profile.venue.fills == FillModel::same_close) return;
  const auto* quotes = get_if<BarQuoted>(&of_venue.events.front().body);
  openings_[opened->product] = {matching::bar_opened_by(*opened), quotes ? std::optional(*quotes) : std::nullopt};
}

// Of a recorded book nobody knows where the market would have stood.
std::optional<PriceCosts> Recorder::costs_of(const FillSplit& split, Quantity quantity) const {
  const ProductId id = split.batch.product;
  const Held& held = held_.at(id);
  const BarObserved* bar = bar_of_ && !held.in_book ? bar_of_(id) : nullptr;
  const auto found = openings_.find(id);
  if (!bar && (held.in_book || found == openings_.end())) return std::nullopt;
  if (bar && split.batch.kind == BatchKind::stop) {
    if (found != openings_.end() && bar->closed_at < found->second.bar.closed_at) bar = &found->second.bar;
    const Price level = stop_levels_.at(pair_of(split.sources.front().source, id));
    const Price market = quantity > Quantity{} ? std::max(level, bar->open) : std::min(level, bar->open);
    VenueConfigured at_once = config_.profile.venue;
    at_once.fills = FillModel::next_open;
    const BarObserved still{id, market, market, market, market, bar->volume, bar->opened_at, bar->closed_at};
    return price_costs_of(at_once, *held.product, still, split.price, quantity, bar->opened_at, nullptr);
  }
  if (found != openings_.end()) {
    const auto& [opened, quotes] = found->second;
    if (!bar || (bar->closed_at < opened.closed_at && opened.opened_at <= split.at))
      return price_costs_of(config_.profile.venue, *held.product, matching::with_open_held(opened, split.at), split.price,
                            quantity, split.at, quotes ? &*quotes : nullptr);
  }
  return price_costs_of(config_.profile.venue, *held.product, *bar, split.price, quantity, split.at,
                        quotes_of_ ? quotes_of_(id) : nullptr);
}

void Recorder::add_costs(const FillSplit& split) {
  const std::string& currency = held(split.batch.product).product->currency;
  const auto costs = costs_of(split, split.quantity);
  costs_known_ = costs_known_ && costs;
  if (!costs) return;
  spread_ += in_account(costs->spread, currency);
  slippage_ += in_account(costs->slippage, currency);
}

void Recorder::take(const InternalNettingSettled& cross, Time at) {
  if (cross.batch.kind != BatchKind::move) ++happened_.crosses;
  const ProductId product = cross.batch.product;
  if (!cross.base_currency.empty()) return;
  for (const SourceQuantity& part : cross.sources)
    if (part.quantity != Quantity{})  // a strategy whose subscriptions crossed each other alone has traded nothing
      book(traded(part.source, product, {part.quantity, cross.mid, multiplier_of(cross), cross.execution, at}, exit_reason_in(cross.batch, cross.rows, part.source)));
}

Recorder::Held& Recorder::held(ProductId id) {
  Held& held = held_[id];
  if (!held.product) {
    held.product = &product(id);
    held.in_book = std::ranges::any_of(config_.books, [&](const BookSource& book) { return book.product == id; });
  }
  return held;
}

[[gnu::flatten]] void Recorder::look_for_gaps(const MarketChunk& chunk, const strategy::Closes& closes, Time until) {
  if (const strategy::Closes::Series* const only = closes.of(0); gaps_.size() == 1 && only && only->seamless) {
    const auto count = static_cast<std::size_t>(std::ranges::upper_bound(only->closed_at, until.ns) - only->closed_at.begin());
    if (count > 0) gaps_.front().see(chunk.bars.front().opened_at.ns, only->closed_at[count - 1], count);
    return;
  }
  for (std::size_t i = 0; i < chunk.bars.size() && chunk.bars[i].closed_at.ns <= until.ns; ++i) {
    prefetch_after(&chunk.bars[i]);
    gaps_[chunk.series[i]].see(chunk.bars[i].opened_at.ns, chunk.bars[i].closed_at.ns);
  }
}

const ProductDefined& Recorder::product(ProductId id) const {
  if (const ProductDefined* known = config_.product(id)) return *known;
  throw std::logic_error("the backtest received a fill for an undefined product. This is a bug. Please report it.");
}

}  // namespace tally::backtest
