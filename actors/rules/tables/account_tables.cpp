#include "actors/rules/tables/account_tables.hpp"

#include <algorithm>
#include <utility>

#include "market/boundary/possible.hpp"
#include "market/lots/correction.hpp"

namespace tally::tables {
namespace {

Action action_of(Quantity signed_quantity) { return signed_quantity < Quantity{} ? Action::SELL : Action::BUY; }
Action action_of(Direction direction) {
  return direction.value == 0 ? Action::FLAT : direction.value > 0 ? Action::BUY : Action::SELL;
}
Time traded_at(const InternalNettingSettled& cross) { return cross.mid_at; }
template <class Trade>
Time traded_at(const Trade& trade) {
  return trade.at;
}

PositionSide side_of(Quantity quantity) { return quantity < Quantity{} ? PositionSide::SHORT : PositionSide::LONG; }

}  // namespace

Price AccountTables::average_of(const Book& book) {
  if (book.net == Quantity{}) return {};
  const Int128 volume = underlying_quantity(book.net, book.multiplier).units();
  return volume == 0 ? Price{} : Price::from_units(static_cast<std::int64_t>(book.cost.units() / volume));
}

const std::vector<Change>& AccountTables::fold(const Entry& entry) {
  changes_.clear();
  at_ = entry.at;
  recorded_at_ = entry.recorded_at;
  for (const Event& event : entry.events) {
    std::optional<Time> traded;
    const auto note_trade = [&traded]<class M>(const M& body) {
      if constexpr (requires { LateTrade(std::in_place_type<M>, body); }) traded = traded_at(body);
    };
    if (lateness_ > 0) visit_message(note_trade, event.body);
    if (traded) waiting_.emplace(*traded, event.body);
    else take_event(event.body);
  }
  take_waiting(at_ + -lateness_);
  return changes_;
}

const std::vector<Change>& AccountTables::pass(Time now) {
  changes_.clear();
  take_waiting(now + -lateness_);
  return changes_;
}

void AccountTables::take_event(const Message& event) {
  visit_message([this](const auto& body) { take(body); }, event);
  take_ledger_changes(event);
}

void AccountTables::take_waiting(Time upto) {
  while (!waiting_.empty() && waiting_.begin()->first <= upto) {
    const auto first = waiting_.extract(waiting_.begin());
    take_event(first.mapped());
  }
}

const std::vector<Change>& AccountTables::value(const MarkCaptured& price) {
  changes_.clear();
  recorded_at_ = {};
  const auto seen = prices_.find(price.product);
  const Price current = split_adjusted(splits_, price.product, price.price, price.at);
  if (seen == prices_.end() || seen->second.price != current) see(price.product, current, price.at);
  return changes_;
}

std::set<ProductId> AccountTables::held() const {
  std::set<ProductId> products;
  for (const auto& [key, book] : books_)
    if (book.net != Quantity{}) products.insert(key.second);
  return products;
}

// ---- to go on from ----

AccountTables::Known AccountTables::known() const {
  Known known{account_, venue_, {followers_.begin(), followers_.end()}, books_, anchors_, wishes_, batches_, prices_, matches_, {}};
  LotLedger::State lots = ledger_.state();
  known.multipliers = std::move(lots.multipliers);
  known.positions = std::move(lots.positions);
  known.splits = splits_;
  for (const auto& [at, trade] : waiting_) {
    Known::Late late{at, {}, {}, {}, {}};
    if (const auto* split = get_if<FillSplit>(&trade)) late.split = *split;
    if (const auto* cross = get_if<InternalNettingSettled>(&trade)) late.cross = *cross;
    if (const auto* corrected = get_if<FillCorrected>(&trade)) late.corrected = *corrected;
    if (const auto* drift = get_if<DriftResolved>(&trade)) late.drift = *drift;
    known.waiting.push_back(std::move(late));
  }
  return known;
}

void AccountTables::know(Known known) {
  account_ = known.account;
  venue_ = known.venue;
  followers_ = {known.followers.begin(), known.followers.end()};
  books_ = std::move(known.books);
  anchors_ = std::move(known.anchors);
  wishes_ = std::move(known.wishes);
  batches_ = std::move(known.batches);
  prices_ = std::move(known.prices);
  matches_ = known.matches;
  ledger_.restore({{}, std::move(known.multipliers), std::move(known.positions)});
  splits_ = std::move(known.splits);
  waiting_.clear();
  const auto wait = [this](Time at, auto& trade) {
    if (trade) waiting_.emplace(at, *std::move(trade));
  };
  for (Known::Late& late : known.waiting) {
    wait(late.at, late.split);
    wait(late.at, late.cross);
    wait(late.at, late.corrected);
    wait(late.at, late.drift);
  }
}

// ---- who there is ----

void AccountTables::take(const AccountConfigured& configured) {
  account_ = configured.account;
  venue_ = configured.venue;
}

// A subscription's source never changes. Another source under the same name is another investor's attempt, which is denied.
void AccountTables::take(const SubscriptionUpdated& updated) {
  followers_.try_emplace(updated.subscription, Follower{updated.source});
}

// ---- wishes ----

void AccountTables::take(const StrategyVersionAdopted& version) {
  anchors_[version.strategy] = {version.version, version.definition.anchor};
}

void AccountTables::take(const SendSignal& signal) {
  StrategySignalHistory& wish = wishes_[{signal.source, signal.product}];
  wish = {};
  wish.reason = signal.key.text();
}

// It stands in one entry with its signal, behind it.
void AccountTables::take(const StrategyIntent& intent) {
  StrategySignalHistory& wish = wishes_[{intent.strategy, intent.product}];
  const auto anchor = anchors_.find(intent.strategy);
  if (anchor != anchors_.end() && anchor->second.first == intent.version) wish.timeframe = anchor->second.second;
  wish.sizeHint = intent.size_hint;
  wish.confidence = intent.confidence;
  wish.strategyVersion = intent.version;
  wish.paramsHash = intent.params_hash;
  if (!intent.run_id.empty()) wish.runId = intent.run_id;
}

void AccountTables::take(const SignalReceived& signal) {
  StrategySignalHistory row;
  const auto wish = wishes_.find({signal.source, signal.product});
  if (wish != wishes_.end() && wish->second.reason == signal.key.text()) row = wish->second;
  row.strategyId = signal.source;
  row.symbol = signal.product;
  row.signalTs = signal.received_at;
  row.action = action_of(signal.direction);
  row.stopLossRatio = signal.stop_loss_ratio;
  row.reason = signal.key.text();
  upserted(StrategySignalLatest{row.strategyId, row.symbol, row.action, row.signalTs, row.timeframe, row.sizeHint,
                                row.confidence});
  appended(std::move(row));
  if (signal.mark != Price{}) see(signal.product, signal.mark, signal.mark_at);
}

void AccountTables::take(const NettingBatchFormed& batch) { batches_[batch.batch] = batch; }

// A batch is judged as a whole or in two parts; what was rejected of it is known before.
void AccountTables::take(const RiskRejected& rejected) {
  appended(RiskAlertsHistory{account_, rejected.rule, rejected.reason, at_});
  const auto it = batches_.find(rejected.batch);
  if (it == batches_.end()) return;
  for (BatchRow& row : it->second.rows)
    if (std::binary_search(rejected.intents.begin(), rejected.intents.end(), row.intent)) row.open = {};
}

void AccountTables::take(const RiskApproved& approved) {
  const auto it = batches_.find(approved.batch);
  if (it == batches_.end()) return;
  std::map<SignalSourceId, Quantity> wanted;
  for (const BatchRow& row : it->second.rows)
    wanted[row.source] += row.close + (approved.scope == ApprovalScope::whole ? row.open : Quantity{});
  for (const auto& [source, quantity] : wanted)
    if (quantity != Quantity{})
      appended(
          AcceptedTradeSignalHistory{account_, source, approved.batch.product, action_of(quantity), abs(quantity), at_, "OK"});
  batches_.erase(it);
}

// ---- trades ----

void AccountTables::take(const OrderFilled& fill) {
  appended(ExecReportHistory{account_, fill.order, fill.execution, fill.batch.product,
                             fill.side == Side::buy ? Action::BUY : Action::SELL, fill.last_quantity, fill.last_price, fill.at,
                             fill.fee, venue_});
}

void AccountTables::take(const FillCorrected& corrected) {
  Money fee = corrected.fee;   // once, though a corrected price is two rows
  for (const LotFill& fill : trades_of(corrected, corrected.quantity))
    appended(ExecReportHistory{account_, corrected.order, fill.execution, corrected.product, action_of(fill.quantity),
                               abs(fill.quantity), fill.price, fill.at, std::exchange(fee, {}), venue_});
}

// Adds one subscription's part of a trade to the sums of its strategy.
void AccountTables::trade(const BookKey& key, const LedgerChange& fill, Segments& segments) {
  if (fill.quantity == Quantity{}) return;
  Book& book = books_[key];
  book.multiplier = fill.multiplier;
  book.at = fill.at;
  std::set<ExecutionId>& touched = touched_[key];

  Quantity opened = fill.quantity;
  for (const TradeMatch& match : fill.matches) {
    // Parts of one execution may cancel each other: then there is no lot until one of them closes, and the other is left.
    OpenPositionsLots other{account_, key.first, key.second, match.opening, {}, {}, {}, match.opened, match.opened_at, fill.at};
    OpenPositionsLots& lot = book.lots.try_emplace(match.opening, std::move(other)).first->second;
    lot.qtyRem -= match.quantity;
    if (lot.qtyOpen == Quantity{}) lot.qtyOpen = lot.qtyRem;
    lot.tsUpdated = fill.at;
    touched.insert(match.opening);
    book.cost -= match.cost;
    book.realized += match.realized;
    opened += match.quantity;
    const auto [segment, first] = segments.try_emplace({key, match.opening}, match);
    if (first) continue;
    segment->second.quantity += match.quantity;
    segment->second.realized += match.realized;
  }
  if (opened != Quantity{}) {
    OpenPositionsLots fresh{account_, key.first, key.second, fill.execution, {}, {}, {}, fill.price, fill.at, fill.at};
    OpenPositionsLots& lot = book.lots.try_emplace(fill.execution, std::move(fresh)).first->second;
    lot.qtyOpen += opened;
    lot.qtyRem += opened;
    touched.insert(fill.execution);
    book.cost += notional(fill.price, opened, fill.multiplier);
  }
  book.net += fill.quantity;
}

void AccountTables::finish(const LotFill& fill, const ClientOrderId& order, const Segments& segments) {
  for (const auto& [key, lots] : touched_)
    if (!order.empty() && lots.contains(fill.execution)) books_.at(key).orders[fill.execution] = order;
  for (const auto& [place, match] : segments) {
    if (match.quantity == Quantity{}) continue;
    const bool of_long = match.quantity > Quantity{};
    const auto& orders = books_.at(place.first).orders;
    const auto opened_by = orders.find(match.opening);
    const ExecutionId entry = opened_by == orders.end() ? match.opening : ExecutionId(opened_by->second.text());
    const ExecutionId exit = order.empty() ? match.closing : ExecutionId(order.text());
    appended(TradeMatchHistory{++matches_, account_, place.first.first, place.first.second,
                               of_long ? entry : exit, of_long ? exit : entry,
                               abs(match.quantity), of_long ? match.opened : match.closed, of_long ? match.closed : match.opened,
                               match.realized, fill.at, of_long ? match.opening : match.closing,
                               of_long ? match.closing : match.opening});
  }
  for (const auto& [key, lots] : touched_) show_position(key, books_.at(key), lots);
  touched_.clear();
}

void AccountTables::show_position(const BookKey& key, Book& book, const std::set<ExecutionId>& lots) {
  for (const ExecutionId& id : lots) {
    const auto lot = book.lots.find(id);
    OpenPositionsLots shown = lot->second;
    const bool open = shown.qtyRem != Quantity{};
    shown.side = side_of(open ? shown.qtyRem : shown.qtyOpen);
    shown.qtyOpen = abs(shown.qtyOpen);
    shown.qtyRem = abs(shown.qtyRem);
    if (open) {
      upserted(std::move(shown));
    } else {
      removed(std::move(shown));
      book.lots.erase(lot);
      book.orders.erase(id);
    }
  }
  const OpenPositionsRollup rollup{account_, key.first, key.second, side_of(book.net), book.net, average_of(book), book.at};
  if (book.net == Quantity{}) removed(rollup);
  else upserted(rollup);
  upserted(RealizedPnlLatest{account_, key.first, key.second, book.realized, book.at});
  show_unrealized(key, book);
}

// ---- prices ----

void AccountTables::take(const MarkCaptured& mark) { see(mark.product, mark.price, mark.at); }
void AccountTables::take(const PriceReached& reached) { see(reached.product, reached.price, reached.at); }

void AccountTables::take(const BarObserved& bar) {
  appended(Price1mHistory{bar.product, bar.closed_at, bar.open, bar.high, bar.low, bar.close, bar.volume});
  see(bar.product, split_adjusted(splits_, bar.product, bar.close, bar.closed_at), bar.closed_at);
}

void AccountTables::see(ProductId product, Price price, Time at) {
  Seen& seen = prices_[product];
  if (at < seen.at || boundary::is_future(at, recorded_at_)) return;
  seen = {price, at};
  for (const auto& [key, book] : books_)
    if (key.second == product && book.net != Quantity{}) show_unrealized(key, book);
}

// What somebody paid, or was given something at, says what it cost and not what it is worth: it stands until a price is known.
void AccountTables::see_first(ProductId product, Price price, Time at) {
  if (!prices_.contains(product)) see(product, price, at);
}

void AccountTables::show_unrealized(const BookKey& key, const Book& book) {
  const auto seen = prices_.find(key.second);
  if (seen == prices_.end()) return;
  const Money worth = notional(seen->second.price, book.net, book.multiplier);
  const UnrealizedPnlLatest row{account_,         key.first,  key.second, worth - book.cost, seen->second.price,
                                average_of(book), book.net, seen->second.at};
  if (book.net == Quantity{}) removed(row);
  else upserted(row);
}

// ---- what went wrong ----

void AccountTables::take(const AlertTriggered& alert) { appended(RiskAlertsHistory{account_, alert.rule, alert.text, alert.at}); }
void AccountTables::take(const CommandDenied& denied) { appended(RiskAlertsHistory{account_, denied.rule, denied.reason, at_}); }

}  // namespace tally::tables
