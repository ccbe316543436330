// The orders, fills and positions of a broker process, rebuilt by applying the messages of its journal. `Known` is an order with
// its reports. A fact is a corporate action or a payment that is not a trade. `kept` is a fee paid in the traded asset, and
// `whole` is the full report of a fill with a fee in kind or in a third asset.
#include "node/broker/broker_record.hpp"

#include <algorithm>

#include "actors/broker_session/order.hpp"
#include "actors/host/shard/inlet.hpp"
#include "actors/reconciliation/fact.hpp"
#include "market/boundary/possible.hpp"

namespace tally {
namespace {

bool has_same_trading_rules(const InstrumentReported& a, const InstrumentReported& b) {
  return a.lot == b.lot && a.tick == b.tick && a.quantity_min == b.quantity_min && a.quantity_max == b.quantity_max &&
         a.notional_min == b.notional_min && a.notional_max == b.notional_max && a.trades == b.trades && a.status == b.status &&
         a.stop_lot == b.stop_lot && a.stop_blocks_opposite == b.stop_blocks_opposite;
}

bool same_trade(const ExecutionReported& a, const ExecutionReported& b) {
  return a.side == b.side && a.last_quantity == b.last_quantity && a.last_price == b.last_price;
}

bool is_terminal_execution_type(ExecutionType type) {
  return type == ExecutionType::rejected || type == ExecutionType::canceled || type == ExecutionType::expired;
}

}  // namespace

// ---- reading ----
ClientOrderId BrokerRecord::id_of(const std::string& name) const {
  const bool may_be_id =
      name.size() <= ClientOrderId::length_max && std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~'; });
  if (may_be_id && orders_.contains(ClientOrderId(name))) return ClientOrderId(name);
  const auto other = names_.find(name);
  return other == names_.end() ? ClientOrderId() : other->second;
}

const DeskOrder* BrokerRecord::find(const std::string& name) const {
  const auto match = orders_.find(id_of(name));
  return match == orders_.end() ? nullptr : &match->second.order;
}

const DeskOrder* BrokerRecord::find(ProductId product, const VenueOrderId& venue_order) const {
  const auto found = venue_orders_.find({product, venue_order});
  return found == venue_orders_.end() ? nullptr : find(std::string(found->second.text()));
}

std::vector<DeskOrder> BrokerRecord::open_orders() const {
  std::vector<DeskOrder> open;
  open.reserve(open_.size());
  for (const ClientOrderId& id : open_) open.push_back(orders_.at(id).order);
  return open;
}

std::vector<VenuePosition> BrokerRecord::positions() const {
  std::vector<VenuePosition> positions;
  for (const auto& [product, quantity] : positions_)
    if (quantity != Quantity{}) positions.push_back({product, quantity});
  return positions;
}

std::vector<ExecutionReported> BrokerRecord::executions(Time from) const {
  std::vector<ExecutionReported> found;
  for (const auto& [at, key] : traded_)
    if (const auto trade = trades_.find(key); trade != trades_.end() && !trade->second.busted && trade->second.report.at >= from)
      found.push_back(trade->second.report);
  return found;
}

// Returns the reports of an order's acceptance, fills and end.
std::vector<Message> BrokerRecord::report_history_of(const ClientOrderId& order) const {
  std::vector<Message> order_reports;
  const auto it = orders_.find(order);
  if (it == orders_.end()) return order_reports;
  if (it->second.acceptance) order_reports.emplace_back(*it->second.acceptance);
  for (const TradeKey& key : it->second.trades) {
    const auto trade = trades_.find(key);
    if (trade == trades_.end() || trade->second.restored) continue;  // pruned, or already booked by the account
    if (trade->second.whole)
      order_reports.emplace_back(*trade->second.whole);
    else
      order_reports.emplace_back(trade->second.report);
  }
  if (it->second.end) order_reports.emplace_back(*it->second.end);
  return order_reports;
}

std::optional<OrderChangeReported> BrokerRecord::response_to(const OrderChangeCommanded& change) const {
  const auto it = orders_.find(change.order);
  if (it == orders_.end() || !it->second.changed || it->second.changed->number < change.number) return std::nullopt;
  return it->second.changed;
}

// Returns the recent reports that a list of executions cannot express, such as revisions and facts. `beside_` holds them.
std::vector<Message> BrokerRecord::supplementary_reports(Time recorded_from, Time now) const {
  std::vector<Message> reports;
  for (const auto& [at, message] : beside_)
    if (at >= std::max(recorded_from, now + -teller_repeats_ns)) reports.push_back(message);
  return reports;
}

Quantity BrokerRecord::expected_position(ProductId product) const {
  const auto held = held_.find(product);
  return held == held_.end() ? Quantity{} : held->second;
}

OrderFlags BrokerRecord::flags(const OrderCommanded& order) const {
  const ProductId product = order.batch.product;
  Quantity closable = order.side == Side::sell ? expected_position(product) : -expected_position(product);
  Quantity unfilled = order.quantity;
  if (const auto own = orders_.find(order.order); own != orders_.end()) unfilled -= own->second.order.filled;
  for (const ClientOrderId& id : open_) {
    const DeskOrder& other = orders_.at(id).order;
    if (id != order.order && other.command.batch.product == product && other.command.side == order.side)
      closable -= other.leaves();
  }
  // Exchanges cut a balance to eight decimals, so after fees in the coin they show a little less than can be sold.
  if (closable > Quantity{} && unfilled - closable < Quantity::from_units(10)) closable = unfilled;
  const Quantity exit_quantity = std::max(std::min(closable, unfilled), Quantity{});
  return {exit_quantity >= unfilled, order.side == Side::sell && exit_quantity < unfilled, exit_quantity};
}

std::vector<StuckProduct> BrokerRecord::stuck_products() const {
  std::vector<StuckProduct> stuck;
  for (const ClientOrderId& id : open_)
    if (const Known& tracked = orders_.at(id); !tracked.alert.empty())
      stuck.push_back({tracked.order.command.batch.product, "order " + std::string(id.text()) + ": " + tracked.alert});
  return stuck;
}

bool BrokerRecord::was_refused(const ClientOrderId& order) const {
  return std::ranges::find(refused_, order.text()) != refused_.end();
}

// ---- completing and deduplicating reports ----
void BrokerRecord::fill_in(ExecutionReported& report) const {
  const DeskOrder* match = find(std::string(report.order.text()));
  if (!match) return;
  const DeskOrder& order = *match;
  report.order = order.command.order;
  if (const auto booked = trades_.find({report.order, report.execution}); booked != trades_.end() && booked->second.restored)
    report.fee = booked->second.report.fee;  // it may have been booked before the broker declared its rounding
  if (report.venue_order.empty()) report.venue_order = order.venue_order;
  if (report.product.empty()) report.product = order.command.batch.product;
  if (report.type != ExecutionType::trade) report.side = order.command.side;
  if (report.cumulative_quantity == Quantity{})
    report.cumulative_quantity = order.filled + (report.type == ExecutionType::trade ? report.last_quantity : Quantity{});
  if (report.leaves_quantity == Quantity{} && !is_terminal_execution_type(report.type))
    report.leaves_quantity = std::max(order.command.quantity - report.cumulative_quantity, Quantity{});
}

void BrokerRecord::complete(Message& report, Time now) const {
  const auto set_defaults = [&]<class M>(M& body) {
    if constexpr (requires { M::about; })
      if constexpr (M::about.speaker == Speaker::venue) {
        if constexpr (requires { body.account.symbol(); })
          if (body.account.empty()) body.account = account_;
        if constexpr (requires { body.at.ns; })
          if (body.at == Time{}) body.at = now;
      }
  };
  visit_message(set_defaults, report);
  if (auto* execution = get_if<ExecutionReported>(&report)) fill_in(*execution);
  if (auto* trade = get_if<TradeReported>(&report)) {
    set_defaults(trade->trade);
    trade->trade.type = ExecutionType::trade;
    if (trade->trade.execution.empty()) trade->trade.execution = trade->execution;
    trade->execution = trade->trade.execution;
    fill_in(trade->trade);
  }
  const auto resolve_order_id = [&](ClientOrderId& order) {
    if (const ClientOrderId own_id = id_of(std::string(order.text())); !own_id.empty()) order = own_id;
  };
  if (auto* revision = get_if<TradeRevisionReported>(&report)) resolve_order_id(revision->order);
  if (auto* change = get_if<OrderChangeReported>(&report)) resolve_order_id(change->order);
}

// Returns false for a duplicate. A fill that is repeated with other values counts as new once, and sets `told_otherwise`.
bool BrokerRecord::is_new_report(const Message& report) const {
  const auto is_new_trade = [&](const ExecutionReported& trade) {
    if (trade.type != ExecutionType::trade) return true;
    // Earlier releases recorded no id for an unknown leg.
    if (is_leg_id(trade.order.text()) && trades_.contains({ClientOrderId(), known_by(trade)})) return false;
    const auto tracked = trades_.find({trade.order, known_by(trade)});
    if (tracked != trades_.end() && tracked->second.restored && open_.contains(trade.order)) return true;
    if (tracked != trades_.end()) return !tracked->second.told_otherwise && !same_trade(tracked->second.report, trade);
    const bool is_unreconciled = coverage_.reconciled == Time{} ? trade.at < coverage_.began : trade.at > coverage_.reconciled;
    return orders_.contains(trade.order) || trade.at >= newest_ + -kept_ns || is_unreconciled;
  };
  if (const auto* execution = get_if<ExecutionReported>(&report)) return is_new_trade(*execution);
  if (const auto* trade = get_if<TradeReported>(&report)) return is_new_trade(trade->trade);
  if (const auto* revision = get_if<TradeRevisionReported>(&report)) return !revisions_.contains(revision->revision);
  if (const auto* fact = get_if<VenueFactReported>(&report)) return !facts_.contains(fact_key(*fact));
  if (const auto* fact = get_if<FactReported>(&report)) return !facts_.contains(IdempotencyKey(fact->id.text()));
  if (const auto* instrument = get_if<InstrumentReported>(&report)) {
    const auto before = instruments_.find(instrument->product);
    return before == instruments_.end() || !has_same_trading_rules(before->second, *instrument);
  }
  return true;
}

// ---- applying journal entries ----
void BrokerRecord::apply(const Entry& entry) {
  for (const Event& event : entry.events) apply(event.body, entry.recorded_at);
}

void BrokerRecord::apply(const Message& message, Time at) {
  if (boundary::is_future(newest_, at)) {  // the clock was set back
    if (coverage_.reconciled > at) coverage_.reconciled = coverage_.reconciled + (at - newest_);
    coverage_.began = std::min(coverage_.began, at);
    newest_ = at;
    const auto clamp_times = [at](auto& dated) {
      for (auto& one : dated) one.first = std::min(one.first, at);
    };
    clamp_times(closed_);
    clamp_times(traded_);
    clamp_times(beside_);
  }
  newest_ = std::max(newest_, at);
  if (coverage_.began == Time{}) coverage_.began = at;
  prune(newest_);
  if (from_venue(message)) last_report_ = at;
  if (std::holds_alternative<OrderCommanded>(message)) last_order_ = at;
  if (const auto* order = get_if<OrderCommanded>(&message))
    apply(*order);
  else if (const auto* change = get_if<OrderChangeCommanded>(&message))
    apply(*change);
  else if (const auto* changed = get_if<OrderChangeReported>(&message))
    apply(*changed);
  else if (const auto* report = get_if<ExecutionReported>(&message))
    apply(*report, at);
  else if (const auto* trade = get_if<TradeReported>(&message))
    apply_trade({trade->trade, *trade, trade->kept}, at);
  else if (const auto* revision = get_if<TradeRevisionReported>(&message))
    apply(*revision, at);
  else if (const auto* fact = get_if<VenueFactReported>(&message))
    apply(*fact, at);
  else if (const auto* reported = get_if<FactReported>(&message))
    apply(*reported, at);
  else if (const auto* state = get_if<VenueStateReported>(&message))
    apply(*state, at);
  else if (const auto* note = get_if<AlertTriggered>(&message))
    apply(*note);
  else if (const auto* decided = get_if<PlacementDecided>(&message))
    apply(*decided);
  else if (const auto* extract = get_if<JournalExtracted>(&message))
    apply(*extract, at);
  else if (const auto* request = get_if<VenueStateRequested>(&message))
    last_request_ = request->request;
  else if (const auto* instrument = get_if<InstrumentReported>(&message))
    instruments_[instrument->product] = *instrument;
  else if (const auto* configured = get_if<AccountConfigured>(&message))
    account_ = configured->account;
  else if (const auto* bar = get_if<BarObserved>(&message)) {
    const auto [place, added] = bars_.try_emplace(bar->product, *bar);
    if (!added && place->second.closed_at < bar->closed_at) place->second = *bar;
  }
}

void BrokerRecord::apply(const OrderCommanded& command) {
  const auto [place, added] = orders_.try_emplace(command.order);
  if (!added) return;
  place->second.order.command = command;
  open_.insert(command.order);
}

void BrokerRecord::apply(const OrderChangeCommanded& change) {
  const auto match = orders_.find(change.order);
  if (match == orders_.end()) return;
  match->second.order.changes = std::max(match->second.order.changes, change.number);
  match->second.changes[change.number] = change;
}

void BrokerRecord::apply(const OrderChangeReported& report) {
  const auto match = orders_.find(report.order);
  if (match == orders_.end()) return;
  Known& tracked = match->second;
  if (const auto requested = tracked.changes.find(report.number); requested != tracked.changes.end() && report.changed) {
    tracked.order.command.type = requested->second.type;
    tracked.order.command.limit = requested->second.limit;
  }
  tracked.changes.erase(tracked.changes.begin(), tracked.changes.upper_bound(report.number));
  if (!tracked.changed || tracked.changed->number <= report.number) tracked.changed = report;
}

void BrokerRecord::apply(const ExecutionReported& report, Time at) {
  if (report.type == ExecutionType::trade) return apply_trade({report, {}, {}}, at);
  const auto match = orders_.find(report.order);
  if (match == orders_.end()) return;
  Known& tracked = match->second;
  note_venue_order(tracked, report.venue_order);
  if (report.type != ExecutionType::cancel_rejected) tracked.alert.clear();
  if (report.type == ExecutionType::accepted && !tracked.acceptance) tracked.acceptance = report;
  if (!is_terminal_execution_type(report.type)) return;
  if (!tracked.end) tracked.end = report;
  close(tracked, at);
}

void BrokerRecord::apply_trade(const Trade& trade, Time at) {
  const TradeKey key{trade.report.order, known_by(trade.report)};
  const auto [place, added] = trades_.try_emplace(key, trade);
  if (!added) {
    if (!same_trade(place->second.report, trade.report)) place->second.told_otherwise = true;
    if (!std::exchange(place->second.restored, false)) return;
    place->second.report.venue_order = trade.report.venue_order;
    place->second.report.at = trade.report.at;
    return;
  }
  const ExecutionReported& report = place->second.report;
  traded_.emplace_back(at, key);
  if (place->second.whole) add_supplementary_report(at, *place->second.whole);
  add_to_position(report, place->second.kept, 1);
  const auto match = orders_.find(report.order);
  if (match == orders_.end()) return;
  Known& tracked = match->second;
  note_venue_order(tracked, report.venue_order);
  tracked.trades.push_back(key);
  tracked.alert.clear();
  tracked.order.filled += report.last_quantity;
  if (tracked.order.leaves() <= Quantity{}) close(tracked, at);
}

void BrokerRecord::add_to_position(const ExecutionReported& trade, Quantity kept, int sign) {
  const Quantity change = (trade.side == Side::buy ? trade.last_quantity : -trade.last_quantity) - kept;
  change_position(trade.product, sign > 0 ? change : -change);
}

void BrokerRecord::change_position(ProductId product, Quantity change) {
  positions_[product] += change;
  held_[product] += change;
}

void BrokerRecord::apply(const TradeRevisionReported& revision, Time at) {
  if (!revisions_.insert(revision.revision).second) return;
  add_supplementary_report(at, revision);
  const auto trade = trades_.find({revision.order, revision.execution});
  if (trade == trades_.end()) return;
  ExecutionReported& report = trade->second.report;
  trade->second.told_otherwise = true;
  if (revision.price) {
    report.last_price = *revision.price;
    if (trade->second.whole) trade->second.whole->trade.last_price = *revision.price;
    return;
  }
  add_to_position(report, trade->second.kept, -1);
  if (const auto match = orders_.find(report.order); match != orders_.end()) {
    match->second.order.filled -= report.last_quantity;
    std::erase(match->second.trades, trade->first);
  }
  trade->second.busted = true;  // keep the id, so that a repeat of the busted trade is ignored
}

void BrokerRecord::apply(const VenueFactReported& fact, Time at) {
  if (!facts_.insert(fact_key(fact)).second) return;
  add_supplementary_report(at, fact);
  if (!fact.product.empty()) change_position(fact.product, fact.quantity);
}

void BrokerRecord::apply(const FactReported& reported, Time at) {
  if (!facts_.emplace(reported.id.text()).second) return;
  add_supplementary_report(at, reported);
  // The next state corrects this estimate. Until then, an exit in new shares must not look like a reversal.
  if (const AccountFact& split = *reported.fact; split.kind == FactKind::split && split.new_shares > 0 && split.old_shares > 0 &&
                                                 coverage_.reconciled != Time{} && instruments_.contains(split.product) &&
                                                 !repeats_split(reported)) {
    const Int128 lot = std::max<Int128>(instruments_.at(split.product).lot.units(), 1);
    Quantity& held = held_[split.product];
    held = split.broker_position.value_or(Quantity::from_units(held.units() * split.new_shares / split.old_shares / lot * lot));
  }
  for (const ClientOrderId& id : open_) convert_stop(orders_.at(id).order, reported);
  booked_facts_.emplace_back(at, reported);
  if (booked_facts_.size() > facts_kept_max) booked_facts_.pop_front();
}

// A broker may report a split again under another id, to add its rounding.
bool BrokerRecord::repeats_split(const FactReported& reported) const {
  const auto first = std::ranges::find_if(booked_facts_, [&](const auto& booked) {
    const AccountFact& fact = *booked.second.fact;
    return fact.kind == FactKind::split && fact.product == reported.fact->product &&
           fact.effective_at == reported.fact->effective_at;
  });
  return first != booked_facts_.end() && first->second.id != reported.id;
}

void BrokerRecord::convert_stop(DeskOrder& order, const FactReported& split) const {
  OrderCommanded& stop = order.command;
  if (stop.batch.kind == BatchKind::stop && stop.batch.product == split.fact->product && !repeats_split(split))
    stop.quantity = stop_quantity_after(*split.fact, stop.commanded_at, stop.quantity, order.filled);
}

void BrokerRecord::add_supplementary_report(Time at, Message message) { beside_.emplace_back(at, std::move(message)); }

void BrokerRecord::apply(const VenueStateReported& state, Time at) {
  if (!state.complete) return;
  coverage_.reconciled = at;
  held_.clear();
  for (const VenuePosition& position : state.positions) held_[position.product] += position.quantity;
  std::set<ClientOrderId> open_at_broker;
  for (const ExecutionReported& open : state.open_orders) open_at_broker.insert(id_of(std::string(open.order.text())));
  for (const DeskOrder& open : open_orders()) {
    Known& tracked = orders_.at(open.command.order);
    const bool covered = state.since <= open.command.commanded_at && (!open.restored || tracked.restored_after < state.request);
    const bool in_flight = state.at <= std::max(open.command.commanded_at + order_in_flight_ns, open.deadline());
    if (covered && !in_flight && !open_at_broker.contains(open.command.order)) close(tracked, at);
  }
}

void BrokerRecord::apply(const AlertTriggered& note) {
  notes_.push_back(note);
  if (notes_.size() > notes_max) notes_.pop_front();
  if (note.rule == desk_note::go_live) go_live_ = note;
  if (note.rule == desk_note::account_bound) owner_created_ = note.subject;
  const bool refused = note.rule == desk_note::order_refused || note.rule == desk_note::dry_run;
  if (refused) refused_.push_back(note.subject);
  if (refused_.size() > refusals_max) refused_.pop_front();
  const auto match = orders_.find(id_of(note.subject));
  if (note.rule == desk_note::order_resolved && match != orders_.end() && match->second.end)
    add_supplementary_report(newest_, *match->second.end);
  if (match == orders_.end()) return;
  if (note.severity == Severity::critical) match->second.alert = note.text;
  if (note.rule == desk_note::order_named) add_name(match->second, note.text);
}

void BrokerRecord::add_name(Known& tracked, const std::string& name) {
  if (names_.emplace(name, tracked.order.command.order).second) tracked.order.names.push_back(name);
}

void BrokerRecord::note_venue_order(Known& tracked, const VenueOrderId& venue_order) {
  if (venue_order.empty()) return;
  tracked.order.venue_order = venue_order;
  const OrderCommanded& command = tracked.order.command;
  if (venue_orders_.try_emplace({command.batch.product, venue_order}, command.order).second)
    tracked.venue_orders.push_back(venue_order);
}

void BrokerRecord::close(Known& tracked, Time at) {
  open_.erase(tracked.order.command.order);
  if (!std::exchange(tracked.order.closed, true)) closed_.emplace_back(at, tracked.order.command.order);
}

// Fills that no reconciliation has covered stay, because a repeat counts as a duplicate and only this record then lists them.
void BrokerRecord::prune(Time now) {
  const Time until = std::min(now + -kept_ns, coverage_.reconciled == Time{} ? now : coverage_.reconciled);
  for (; !closed_.empty() && closed_.front().first < until; closed_.pop_front()) {
    const auto match = orders_.find(closed_.front().second);
    if (match == orders_.end() || !match->second.order.closed) continue;
    for (const std::string& name : match->second.order.names) names_.erase(name);
    for (const TradeKey& trade : match->second.old_trades) trades_.erase(trade);
    for (const VenueOrderId& id : match->second.venue_orders)
      venue_orders_.erase({match->second.order.command.batch.product, id});
    orders_.erase(match);
  }
  for (; !traded_.empty() && traded_.front().first < until; traded_.pop_front()) {
    const TradeKey& trade = traded_.front().second;
    if (const auto match = orders_.find(trade.first); match != orders_.end())
      match->second.old_trades.push_back(trade);
    else
      trades_.erase(trade);
  }
  while (!beside_.empty() && beside_.front().first + kept_ns < now) beside_.pop_front();
}

}  // namespace tally
