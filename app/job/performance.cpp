#include "app/job/performance.hpp"

#include <algorithm>
#include <stdexcept>

#include "actors/transfers/transfers.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/account_books.hpp"

namespace tally::job {
namespace {

constexpr const char* feed = "job:bars";

std::size_t shortest(const std::vector<Series>& series) {
  std::size_t bars = series.front().bars.size();
  for (const Series& one : series) bars = std::min(bars, one.bars.size());
  return bars;
}

// Sources read 5-minute bars, which keeps turnover moderate. A short run uses shorter bars, so that it still gets past
// warm-up and trades enough to show rejections and partial fills.
std::size_t minutes_per_source_bar(std::size_t minutes) { return std::clamp<std::size_t>(minutes / 480, 1, 5); }

IdempotencyKey signal_key(std::size_t bar) { return IdempotencyKey("bar-" + std::to_string(bar)); }
IdempotencyKey act_key(const char* what, std::size_t bar) {
  return IdempotencyKey(std::string(what) + "-" + std::to_string(bar));
}

}  // namespace

std::vector<Message> payout_commands(const AccountNode& node) {
  ShardReading reading(node.journal(), node.account());
  std::vector<Message> commands;
  for (const auto& [number, transfer] : reading.state<Transfers>(node.account()).open) {
    if (transfer.status != TransferStatus::collected) continue;
    commands.emplace_back(AdvanceTransfer{act_key("sent", number), OperatorId(demo_operator), number, TransferAction::send});
    commands.emplace_back(AdvanceTransfer{act_key("seen", number), OperatorId(demo_operator), number, TransferAction::confirm});
  }
  return commands;
}

Performance::Performance(AccountNode& node, const std::vector<Series>& series, Script script, Note note)
    : node_(node), series_(series), script_(std::move(script)), note_(std::move(note)), resumed_at_(node.time().now()),
      bars_(shortest(series)) {
  for (const std::string_view name : source_names)
    for (const Series& one : series_) watches_.push_back({make_source(name), SignalSourceId(name), &one});
  node_.node().settle();  // the reconciliation at the start
}

bool Performance::step() {
  if (bar_ == bars_) return false;
  const std::vector<Message> signals = listen();  // also while passing over: sources remember
  std::vector<Bar> now;
  for (const Series& one : series_) now.push_back(one.bars[bar_]);
  if (now.front().closed_at >= resumed_at_) {
    node_.show(now, feed);
    node_.node().settle();
    const auto [first, last] = script_.equal_range(bar_);
    for (auto cue = first; cue != last; ++cue) act(cue->second);
    for (const Message& signal : signals) send(signal);
  }
  return ++bar_ < bars_;
}

std::vector<Message> Performance::listen() {
  std::vector<Message> signals;
  const std::size_t minutes = minutes_per_source_bar(bars_);
  for (Watch& watch : watches_) {
    const Bar& minute = watch.series->bars[bar_];
    if (bar_ % minutes == 0) watch.forming = minute;
    watch.forming.high = std::max(watch.forming.high, minute.high);
    watch.forming.low = std::min(watch.forming.low, minute.low);
    watch.forming.close = minute.close;
    if ((bar_ + 1) % minutes != 0) continue;
    if (const auto opinion = watch.source->after(watch.forming))
      signals.push_back(
          SendSignal{signal_key(bar_), watch.name, watch.series->product.product, opinion->direction, opinion->stop_loss_ratio});
  }
  return signals;
}

void Performance::act(const Cue& cue) {
  if (!cue.note.empty()) note_(cue.note);
  if (const auto* message = std::get_if<Message>(&cue.act)) return send(*message);
  if (const auto* fail = std::get_if<FailEntity>(&cue.act))
    return node_.node().inject_fault(node_.account(), fail->entity, 1, "drill: fault injected by the demo");
  if (std::holds_alternative<TradeByTelephone>(cue.act)) trade_by_telephone();
  if (std::holds_alternative<ResolveDrifts>(cue.act)) resolve_drifts();
  if (std::holds_alternative<Rearm>(cue.act)) rearm();
  if (std::holds_alternative<SendPayouts>(cue.act))
    for (const Message& command : payout_commands(node_)) send(command);
}

void Performance::send(Message message) {
  const Outcome outcome = node_.command(std::move(message), "job");
  if (!outcome.accepted) throw std::runtime_error("a demo command was refused: " + outcome.refusal);
  node_.node().settle();  // otherwise the next command would race with the venue's response
}

// An order in our account that did not come from us.
void Performance::trade_by_telephone() {
  OrderCommanded order;
  order.order = ClientOrderId(telephone_order);
  order.batch = {ProductId("SPY"), BatchKind::shared, 1};
  order.quantity = Quantity::whole(5);
  order.commanded_at = node_.time().now();
  order.account = AccountId(node_.account());
  node_.node().submit(node_.venue(), {order}, "venue:telephone");
  node_.node().settle();
}

// First the trade, then its fee and the difference between its price and the mark.
void Performance::resolve_drifts() {
  for (const DriftKind kind : {DriftKind::position, DriftKind::cash}) {
    const AccountBooks books = account_books(node_.journal(), node_.account(), node_.venue());
    for (const auto& [number, drift] : books.drifts) {
      if (drift.resolution || drift.kind != kind) continue;
      ResolveDrift resolve{act_key("drift", number), OperatorId(demo_operator), number, "bought by telephone", {}, {}};
      resolve.subscription = SubscriptionId(drift_taker);
      if (kind == DriftKind::position) resolve.price = node_.market().mark(drift.product)->price;
      send(resolve);
    }
  }
}

void Performance::rearm() {
  const Outcome asked = node_.command(RequestRearm{act_key("rearm", bar_), OperatorId(demo_operator), "drill over"}, "job");
  for (const EntryPtr& entry : asked.cascade)
    for (const Event& event : entry->events)
      if (const auto* request = get_if<RearmRequested>(&event.body))
        send(ConfirmRearm{act_key("confirm", bar_), OperatorId(demo_operator), request->request});
}

}  // namespace tally::job
