// The simulated exchange as a broker adapter, for paper trading. The desk is the core of the broker process. Its say() records
// reports for the account, and its show() records bars.
#include "node/broker/simulated_broker.hpp"

#include "actors/simulated_exchange/simulated_exchange.hpp"
#include "market/bars/timeframe.hpp"
#include "messages/formats.hpp"
#include "messages/order_obstacle.hpp"
#include "node/broker/synthetic_prices.hpp"

namespace tally {
namespace {

Time start_of_period(Time at, std::int64_t length_ns) { return {at.ns - at.ns % length_ns}; }

}  // namespace

SimulatedBroker::SimulatedBroker(const Profile& profile)
    : products_(profile.products), interval_(profile.service.synthetic_bars) {
  state_.rules = newest_rules;
  for (const Message& setting : venue_configuration(profile))
    visit_one_of(inputs<VenueConfigured, VenueModelsConfigured, ProductDefined>{}, setting,
                 [this](const auto& body) { SimulatedExchange::evolve(state_, body); });
}

void SimulatedBroker::start(BrokerDesk& desk) {
  desk_ = &desk;
  match(desk.newest_bars());
  desk.connected(true, "simulated exchange");
  if (interval_.empty()) return;
  for (const BarObserved& bar : desk.newest_bars()) last_published_ = std::max(last_published_, bar.closed_at);
  ticker_.start({.name = "synthetic-bars", .step = [this] { generate(); }, .consequence = "no prices arrive", .critical = true});
}

template <class Input>
std::vector<Message> SimulatedBroker::execute(const Input& input) {
  std::vector<Event> decided;
  std::uint64_t sequence = 0;
  Out<SimulatedExchange::Events> out({}, sequence, decided);
  SimulatedExchange::evolve(state_, input);
  SimulatedExchange::decide(state_, input, Moment{desk_->now(), {}}, out);
  std::vector<Message> reports;
  for (Event& event : decided) {
    if (const auto* report = get_if<ExecutionReported>(&event.body)) SimulatedExchange::evolve(state_, *report);
    reports.push_back(std::move(event.body));
  }
  return reports;
}

void SimulatedBroker::match(std::span<const BarObserved> bars) {
  const std::lock_guard lock(mutex_);
  for (const BarObserved& bar : bars) desk_->say(execute(bar));
}

std::string SimulatedBroker::preview(const OrderCommanded& order) const {
  return (order.side == Side::buy ? "buy " : "sell ") + order.quantity.text() + ' ' + std::string(order.batch.product.text());
}

std::optional<std::string> SimulatedBroker::place(const OrderCommanded& order) {
  const std::lock_guard lock(mutex_);
  if (phase_ == Phase::empty)
    return order_obstacle::text(order_obstacle::broker_unavailable, "the simulated broker has not received the positions yet");
  desk_->say(execute(order));
  return std::nullopt;
}

void SimulatedBroker::cancel(const OrderCancelCommanded& cancel, const DeskOrder&) {
  const std::lock_guard lock(mutex_);
  desk_->say(execute(cancel));
}

void SimulatedBroker::change(const OrderChangeCommanded& change, const DeskOrder&) {
  const std::lock_guard lock(mutex_);
  desk_->say(execute(change));
}

// Responds to a reconciliation request with a snapshot of the state.
void SimulatedBroker::ask(const VenueStateRequested& request) {
  const std::lock_guard lock(mutex_);
  if (phase_ == Phase::restored) {  // the restored positions already include the splits and settlements so far
    for (const VenuePosition& total : request.adjustments) state_.adjustments[{request.account, total.product}] = total.quantity;
    phase_ = Phase::reconciled;
  }
  std::vector<Message> reports = execute(request);
  auto& state = std::get<VenueStateReported>(reports.at(0));
  state.complete = phase_ == Phase::reconciled;
  state.executions = desk_->executions(request.executions_from);
  desk_->say(std::move(reports));
}

void SimulatedBroker::restore(const JournalExtracted& extract) {
  const std::lock_guard lock(mutex_);
  if (phase_ == Phase::empty) {
    if (!extract.positions) return;
    state_.positions.clear();
    for (const VenuePosition& position : *extract.positions)
      state_.positions[{extract.account, position.product}] = position.quantity;
    for (const ExtractedOrder& order : extract.orders) {  // add recorded fills that the account has yet to book
      const auto recorded = desk_->find(std::string(order.order.text()));
      if (!recorded || order.closed) continue;
      Quantity unbooked = recorded->filled;
      for (const ExtractedFill& fill : order.fills) unbooked -= fill.quantity;
      state_.positions[{extract.account, order.batch.product}] += order.side == Side::buy ? unbooked : -unbooked;
    }
    phase_ = Phase::restored;
  }
  for (const ExtractedOrder& order : extract.orders)
    if (!order.closed && !state_.orders.contains(order.order))
      if (const auto recorded = desk_->find(std::string(order.order.text())); recorded && !recorded->closed) reopen(*recorded);
}

// The earlier fills determine the next execution id, and count towards the order's minimum commission.
void SimulatedBroker::reopen(const DeskOrder& order) {
  SimulatedExchange::evolve(state_, order.command);
  VenueOrder& open = state_.orders.at(order.command.order);
  open.filled = order.filled;
  for (const ExecutionReported& fill : desk_->executions({}))
    if (fill.order == order.command.order) open.trades.push_back({0, fill.last_quantity, fill.last_price, fill.fee, {}, fill.at});
  desk_->say(execute(order.command));
}

std::vector<BarObserved> SimulatedBroker::synthetic_step(Time opened_at, std::int64_t length_ns) const {
  std::vector<BarObserved> step;
  for (const ProductDefined& product : products_) step.push_back(synthetic_bar(product, opened_at, length_ns));
  return step;
}

// Orders are matched every second, however long the account's bars are.
void SimulatedBroker::generate() {
  const Time second = start_of_period(desk_->now(), ns_per_s);
  if (const Time previous = std::exchange(matched_, second); previous != second) {
    match(synthetic_step(second + -ns_per_s, ns_per_s));
    if (previous == Time{} || second - last_published_ >= bars::bar_length_of(interval_))
      last_published_ = publish_bars_after(last_published_);
  }
  ticker_.wake_after(std::chrono::nanoseconds(std::clamp(second + ns_per_s - desk_->now(), ns_per_ms, ns_per_s)));
}

// Returns the close of the newest bar.
Time SimulatedBroker::publish_bars_after(Time last_close) {
  const std::int64_t length = bars::bar_length_of(interval_);
  const Time end = start_of_period(desk_->now(), length);
  const std::int64_t steps = last_close == Time{} ? 1 : std::min((end - last_close) / length, missed_steps_max);
  const auto count = static_cast<std::uint32_t>(products_.size());
  if (steps > 1) desk_->report_bars({BarPhase::fetching, interval_, count, 0, last_close});
  for (std::int64_t remaining = steps; remaining > 0; --remaining) {
    desk_->show(synthetic_step(end + -remaining * length, length));
    ticker_.beat();
  }
  desk_->report_bars({BarPhase::live, interval_, count, count, std::max(last_close, end)});
  return std::max(last_close, end);
}

HistoryReply SimulatedBroker::history(const BarQuery& query) {
  constexpr std::size_t page_bars = 1'000;
  const auto product = std::ranges::find(products_, query.product, &ProductDefined::product);
  if (interval_.empty() || product == products_.end()) return {};
  const std::int64_t length = bars::bar_length_of(query.interval.empty() ? interval_ : query.interval);
  if (length < ns_per_s || ns_per_day % length != 0) return {QueryStatus::unsupported, "synthetic bars must divide a day"};
  HistoryReply page{.status = QueryStatus::ok, .error = "", .adjusted = query.adjusted};
  const Time end = std::min(query.to, start_of_period(desk_->now(), length));
  Time open = start_of_period(std::max(std::min(query.from, end), Time{}) + (length - 1), length);
  for (; open < end && page.bars.size() < page_bars; open = open + length)
    page.bars.push_back(synthetic_bar(*product, open, length));
  if (open < end) page.next = open;
  return page;
}

QuoteReply SimulatedBroker::quote(ProductId product) {
  const auto defined = std::ranges::find(products_, product, &ProductDefined::product);
  if (interval_.empty() || defined == products_.end()) return {};
  const Time now = desk_->now();
  return {QueryStatus::ok, "", 0, synthetic_price(*defined, now), now};
}

}  // namespace tally
