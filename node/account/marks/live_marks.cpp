// Decides which quotes and closing prices (marks) a live account fetches for each input and committed event. To capture data is
// to journal it with the input. A slot is one of the limited positions that a subscription group may hold.
#include "node/account/marks/live_marks.hpp"

#include <algorithm>

#include "actors/broker_session/broker_session.hpp"
#include "actors/rules/entry_obstacles.hpp"
#include "actors/investor/investor.hpp"
#include "actors/reconciliation/requests.hpp"
#include "actors/risk_authority/price_jumps.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/payouts/fractions.hpp"
#include "actors/treasury/valuation.hpp"
#include "actors/rules/venue_operator.hpp"
#include "messages/codes.hpp"
#include "messages/never_refused.hpp"
#include "node/core/fresh_key.hpp"
#include "node/account/marks/fact_prices.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

// Larger resizes are not prefetched. Most members of a large group will not trade, and those that do request their own quotes.
constexpr std::size_t resize_quotes_max = 20;

constexpr std::chrono::milliseconds entry_price_timeout{2'000}, valuation_price_timeout{3'000};
constexpr std::int64_t valuation_poll_ns = 30 * ns_per_s;

bool is_price_related_denial(const RuleId& rule) {
  return rule.text().starts_with("MARK_") || rule == Code::RATE_MISSING || rule == Code::RATE_STALE;
}

std::set<ProductId> marked_products(const TreasuryState& treasury) {
  const std::vector<ProductId> products = products_to_mark(treasury);
  return {products.begin(), products.end()};
}

ProductId product_traded_in(const Message& event) {
  if (const auto* fill = get_if<FillSplit>(&event)) return fill->batch.product;
  if (const auto* cross = get_if<InternalNettingSettled>(&event)) return cross->batch.product;
  if (const auto* corrected = get_if<FillCorrected>(&event)) return corrected->product;
  if (const auto* resolved = get_if<DriftResolved>(&event)) return resolved->product;
  if (const auto* settled = get_if<PositionsSettled>(&event)) return settled->product;
  const auto* converted = get_if<PositionsConverted>(&event);
  if (converted && converted->reversal) return converted->product;
  return converted ? converted->into : ProductId{};
}

// Whether an operator has changed the cash that the broker should have. A new payout has not been sent yet, so it does not count.
bool is_manual_booking(const Event& event) {
  if (const auto* fact = get_if<FactRecorded>(&event.body)) return !fact->by.empty() && fact->by != venue_as_operator;
  if (const auto* moved = get_if<InvestorLedgerUpdated>(&event.body))
    return moved->reason == LedgerReason::deposit || moved->reverses || moved->value_at;
  const auto* step = get_if<TransferUpdated>(&event.body);
  return step && !step->by.empty() &&
         (step->transfer.status == TransferStatus::confirmed ||
          (step->transfer.kind == TransferKind::deposit && step->transfer.status == TransferStatus::cancelled));
}

// Adds the products of each subscription group whose pending entries are waiting for an exit from `exited`.
void add_products_awaiting_exit(const Investor::State& investor, ProductId exited, std::set<ProductId>& products) {
  for (const auto& [name, leaving] : investor.holdings) {
    if (leaving.product != exited || leaving.slot != SlotStatus::exiting || !leaving.group) continue;
    if (investor.groups.at(*leaving.group).requests.empty()) continue;
    for (const auto& [other, member] : investor.holdings)
      if (member.group == leaving.group && (member.slot == SlotStatus::held || member.slot == SlotStatus::requested))
        products.insert(member.product);
  }
}

// Whether the input depends on the prices of the shard's price watches, which a quote for a valuation does not reach.
bool needs_watched_prices(const Message& input, ShardReading& reading, const TreasuryState& treasury) {
  const auto is_exposed = [](const Subscription::State& state) { return state.position != Quantity{} || state.foreign; };
  if (const auto* release = get_if<ReleaseCapital>(&input)) {
    const auto& state = reading.state<Subscription>(release->subscription.symbol());
    return is_exposed(state) && state.loss_limit;
  }
  if (const auto* change = get_if<ChangeSubscription>(&input)) {
    const auto& state = reading.state<Subscription>(change->subscription.symbol());
    // Lowering a limit must not trigger the old one.
    return is_exposed(state) && change->loss_limit && (!state.loss_limit || *change->loss_limit > state.loss_limit->level);
  }
  // The assignment of a drift, or its approval, may open a position and clear a waiting payout in one step.
  return !treasury.payouts.empty() &&
         std::ranges::any_of(treasury.drifts, [](const auto& drift) { return drift.second.kind == DriftKind::position; });
}

}  // namespace

LiveMarks::LiveMarks(MarkPorts ports) : ports_(std::move(ports)), quotes_(ports_), closing_recorder_(ports_) {}

// Journal entries committed during the start can only add to held_ and awaiting_slot_, so the initial state is merged into them.
std::shared_ptr<void> LiveMarks::start() {
  ShardReading reading(ports_.journal, ports_.account());
  const RiskState& risk = reading.state<RiskAuthority>(ports_.account());
  const TreasuryState& treasury = reading.state<Treasury>(ports_.account());
  if (ports_.venue_is_remote() && !reading.state<BrokerSession>(ports_.account()).sender.empty()) trades_at_broker_ = true;
  if (treasury.balance_reported) balance_reported_ = true;
  quotes_.set_mark_age_max(risk.limits.mark_age_ms_max);
  for (const auto& [product, state] : risk.products)
    if (state.closure != MarketClosure{}) ports_.market.set(MarketHoursReported{product, state.closure, {}});
  {
    const std::lock_guard lock(mutex_);
    held_.merge(marked_products(treasury));
    reading.for_each<Investor>([this](Symbol, const Investor::State& investor) {
      for (const auto& [name, group] : investor.groups)
        for (const Investor::SlotRequest& request : group.requests) awaiting_slot_.insert(request.subscription);
    });
  }
  std::map<ProductId, Commission> commissions;
  for (const auto& [product, market] : treasury.markets) commissions[product] = market.orders.commission;
  quotes_.start(std::move(commissions));
  closing_recorder_.start(treasury.periods.closed_until, treasury.waiting.ends);
  return {this, [](LiveMarks* marks) {
            marks->quotes_.stop();
            marks->closing_recorder_.stop();
          }};
}

void LiveMarks::capture_quotes(const Message& input, std::vector<Message>& captured) const {
  const auto capture_quote = [&](ProductId product) {
    if (trades_at_broker_) captured.emplace_back(quotes_.entry_quote(product));
  };
  if (const auto product = product_to_quote(input)) capture_quote(*product);
  if (std::holds_alternative<EnterLate>(input))
    for (const ProductDefined& product : ports_.profile.products) capture_quote(product.product);
}

// At the end of a day, makes the treasury wait for closing marks. It need not wait without a venue process or a feed, because no
// late bar can arrive then.
void LiveMarks::capture(const Message& input, std::vector<Message>& captured) {
  capture_quotes(input, captured);
  const auto* deadline = get_if<DeadlineReached>(&input);
  if (!deadline || deadline->target.kind != EntityKind::treasury || deadline->name != treasury_deadline::day_end) return;
  const bool receives_bars = ports_.venue_is_remote() || !ports_.profile.feeds.empty();
  if (!receives_bars) return;
  captured.emplace_back(ClosingMarksAwaited{deadline->at});
  closing_recorder_.add_pending_day(deadline->at);
}

void LiveMarks::on_committed(const Entry& entry) {
  if (balance_reported_ && std::ranges::any_of(entry.events, is_manual_booking) && !cash_check_queued_.exchange(true))
    ports_.record(RequestReconciliation{fresh_key(), reconciling::booking_cause}, nullptr);
  std::set<ProductId> denied, resized;
  for (const Event& event : entry.events) {
    on_event(event.body);
    if (const auto* deferred = get_if<EntryDeferred>(&event.body); deferred && is_price_related_denial(deferred->obstacle))
      denied.insert(deferred->product);
    if (const auto* request = get_if<ResizeRequested>(&event.body))
      for (const ResizeRow& row : request->rows) resized.insert(row.product);
  }
  if (!resized.empty() && resized.size() <= resize_quotes_max)
    for (const PriceNeed need : {PriceNeed::entry, PriceNeed::entry_size_cap})
      quotes_.refresh({resized.begin(), resized.end()}, need);
  if (denied.empty()) return;
  std::unique_lock lock(mutex_);
  std::vector<ProductId> products(held_.begin(), held_.end());
  lock.unlock();
  std::erase_if(products, [&](ProductId product) { return denied.contains(product); });
  products.insert(products.end(), denied.begin(), denied.end());  // last, because their quotes trigger the retry
  quotes_.refresh(products, PriceNeed::entry);
}

void LiveMarks::on_event(const Message& event) {
  if (std::holds_alternative<BrokerTermsReported>(event)) trades_at_broker_ = true;
  if (std::holds_alternative<RequestReconciliation>(event) || std::holds_alternative<ReconciliationCompleted>(event))
    cash_check_queued_ = false;
  if (const auto* deferred = get_if<EntryDeferred>(&event); deferred && needs_new_quote(*deferred))
    return quotes_.refresh({deferred->product}, PriceNeed::entry_size_cap);
  if (const auto* limits = get_if<LimitsChanged>(&event)) return quotes_.set_mark_age_max(limits->limits.mark_age_ms_max);
  if (std::holds_alternative<InstrumentReported>(event)) return quotes_.expire_hours();
  if (const auto* completed = get_if<ReconciliationCompleted>(&event)) {
    if (completed->cash) balance_reported_ = true;
    quotes_.on_reconciled();
    return closing_recorder_.set_reconciling(false);
  }
  if (const auto* converted = get_if<PositionsConverted>(&event)) quotes_.on_corporate_action(*converted);
  if (const auto* request = get_if<RequestReconciliation>(&event); request && request->cause == "reconnect") {
    closing_recorder_.set_reconciling(true);
    return quotes_.expire_hours();
  }
  if (const auto* set = get_if<DeadlineSet>(&event)) {
    if (set->target.kind == EntityKind::netting_book && set->name.starts_with("mid:"))
      quotes_.refresh({ProductId(set->target.key)}, PriceNeed::cross);
    if (set->target.kind == EntityKind::treasury && set->name.starts_with(fraction_deadline_prefix))
      quotes_.refresh({ProductId(set->name.substr(fraction_deadline_prefix.size()))}, PriceNeed::cross);
    if (set->target.kind != EntityKind::risk_authority) return;
    if (const ProductId jumped = product_of_price_check(set->name); !jumped.empty())
      quotes_.refresh({jumped}, PriceNeed::immediate);
    return;
  }
  if (const auto* alert = get_if<AlertTriggered>(&event);
      alert && (alert->rule == Code::PRICE_UNCONFIRMED || alert->rule == Code::CLOSE_OUT_WAITING ||
                (alert->rule == Code::EQUITY_LOW && alert->severity != Severity::info)))
    return ports_.record(RequestReconciliation{fresh_key(), price_jump_cause}, nullptr);
  const ProductId traded = product_traded_in(event);
  const auto* slot = get_if<SlotUpdated>(&event);
  const auto* assigned = get_if<SlotAssigned>(&event);
  if (traded.empty() && !slot && !assigned) return;
  const std::lock_guard lock(mutex_);
  if (!traded.empty()) {
    held_.insert(traded);
    ++position_changes_;
  } else if (slot && slot->status == SlotStatus::requested) {
    awaiting_slot_.insert(slot->subscription);
  } else {
    awaiting_slot_.erase(slot ? slot->subscription : assigned->subscription);
  }
}

// Rereads the positions from the account's state only if that may avoid a quote request.
std::vector<ProductId> LiveMarks::held_products(ProductId first) {
  std::unique_lock lock(mutex_);
  const auto is_stale = [this](ProductId product) { return quotes_.is_stale(product, PriceNeed::valuation); };
  if (const std::uint64_t changes = position_changes_;
      changes > 0 && quotes_.is_supported() && std::ranges::any_of(held_, is_stale)) {
    lock.unlock();
    std::set<ProductId> held = marked_products(ShardReading(ports_.journal, ports_.account()).state<Treasury>(ports_.account()));
    lock.lock();
    if (position_changes_ == changes) {
      held_ = std::move(held);
      position_changes_ = 0;
    }
  }
  std::vector<ProductId> products(held_.begin(), held_.end());
  if (!first.empty()) products.insert(products.begin(), first);
  return products;
}

void LiveMarks::prepare(const Message& input) {
  if (const auto* signal = get_if<SendSignal>(&input); signal && signal->direction.value == 0) return;
  if (holds_one_of<ReleaseCapital, ChangeSubscription, ResolveDrift, AdvanceTransfer>(input)) update_watches(input);
  if (const auto* late = get_if<EnterLate>(&input)) {
    ShardReading reading(ports_.journal, ports_.account());
    const auto& subscribers = reading.state<RiskAuthority>(ports_.account()).subscribers;
    if (const auto found = subscribers.find(late->subscription); found != subscribers.end()) prepare_entry(found->second.product);
  } else if (const auto* opening = get_if<ImportBalances>(&input)) {
    std::set<ProductId> products;
    for (const OpeningRow& row : opening->rows)
      if (ports_.market.mark(row.product)) products.insert(row.product);
    quotes_.refresh({products.begin(), products.end()}, PriceNeed::valuation, valuation_price_timeout);
  } else if (const auto* trade = get_if<TradeReported>(&input)) {
    prepare_fill(trade->trade.product);
  } else if (const auto* report = get_if<ExecutionReported>(&input); report && report->last_quantity != Quantity{}) {
    prepare_fill(report->product);
  } else if (holds_one_of<FactReported, DeadlineReached>(input)) {
    fetch_fact_prices(ports_, input);
  } else if (const NeededPrices needed = needed_prices(input); needed.needs.quotes == QuoteAge::fresh) {
    if (!needed.product.empty()) return prepare_entry(needed.product);
    prepare_valuation(true);
  }
}

// All held products are updated together, because one leg of a hedge alone could breach a limit of the account.
void LiveMarks::update_watches(const Message& input) {
  if (!quotes_.is_supported()) return;
  ShardReading reading(ports_.journal, ports_.account());
  const TreasuryState& treasury = reading.state<Treasury>(ports_.account());
  if (!needs_watched_prices(input, reading, treasury)) return;
  const std::vector<ProductId> products = products_to_mark(treasury);
  quotes_.refresh(products, PriceNeed::valuation, valuation_price_timeout);
  std::vector<MarkCaptured> marks;
  for (const ProductId product : products) {
    if (!quotes_.has_current_price(product)) continue;
    if (const auto mark = ports_.market.mark(product)) marks.push_back(*mark);
  }
  ports_.notify_watchers(std::move(marks));
}

void LiveMarks::prepare_entry(ProductId product) {
  if (quotes_.is_supported()) quotes_.refresh(held_products(product), PriceNeed::entry, entry_price_timeout);
  quotes_.refresh({product}, PriceNeed::entry_size_cap, entry_price_timeout);
  closing_recorder_.flush(entry_price_timeout);
}

// A subscription group reinvests the proceeds of a sale as soon as the fill is booked. Fresh quotes are fetched first, because
// the last close may be far from the price that the group will pay.
void LiveMarks::prepare_fill(ProductId product) {
  {
    const std::lock_guard lock(mutex_);
    if (awaiting_slot_.empty() || !quotes_.is_supported()) return;
  }
  std::set<ProductId> products;
  ShardReading(ports_.journal, ports_.account()).for_each<Investor>([&](Symbol, const Investor::State& investor) {
    add_products_awaiting_exit(investor, product, products);
  });
  if (!products.empty()) quotes_.refresh({products.begin(), products.end()}, PriceNeed::immediate, entry_price_timeout);
}

void LiveMarks::prepare_valuation(bool wait) {
  if (wait) {
    quotes_.refresh(held_products(), PriceNeed::valuation, valuation_price_timeout);
    return closing_recorder_.flush(entry_price_timeout / 4);
  }
  {
    const std::lock_guard lock(mutex_);
    if (std::abs(ports_.now() - polled_at_) < valuation_poll_ns) return;
    polled_at_ = ports_.now();
  }
  quotes_.refresh(held_products(), PriceNeed::display);
}

std::set<ProductId> LiveMarks::unpriced() {
  std::set<ProductId> products;
  for (const ProductId product : held_products())
    if (quotes_.is_unpriced(product)) products.insert(product);
  return products;
}

std::vector<MarketClosure> LiveMarks::closures(ProductId product) {
  quotes_.refresh({}, PriceNeed::entry, entry_price_timeout);
  return ports_.market.closures(product);
}

}  // namespace tally
