#include "node/core/market_view.hpp"

#include "market/market_data/book_hash.hpp"

namespace tally {
namespace {

// A price of midnight is the last one of the day that ends.
std::int64_t day_of(Time at) { return (at.ns - 1) / ns_per_day; }

}  // namespace

void MarketView::set(const MarkCaptured& mark) {
  std::lock_guard lock(mutex_);
  Seen& seen = seen_[mark.product];
  if (seen.mark && mark.at < seen.mark->at) return;
  if (seen.mark && day_of(seen.mark->at) < day_of(mark.at)) seen.of_day_before = seen.mark;
  seen.mark = mark;
  seen.mark->asked_by.reset();
}

void MarketView::set(const MidPriceCaptured& top) {
  std::lock_guard lock(mutex_);
  auto& known = seen_[top.product].top;
  if (!known || known->at <= top.at) known = top;
}

void MarketView::show(const BarObserved& bar, Price half_spread, const std::string& source) {
  set(MarkCaptured{bar.product, bar.close, source, bar.closed_at, {}});
  MidPriceCaptured top;
  top.product = bar.product;
  top.state = half_spread == Price{} ? BookState::locked : BookState::two_sided;
  top.bid = bar.close - half_spread;
  top.ask = bar.close + half_spread;
  top.mid = bar.close;
  top.source = source;
  top.book_hash = book_hash_of(top.bid, top.ask);
  top.at = bar.closed_at;
  set(top);
}

std::optional<MarkCaptured> MarketView::mark(ProductId product) const {
  std::lock_guard lock(mutex_);
  const auto it = seen_.find(product);
  return it == seen_.end() ? std::nullopt : it->second.mark;
}

std::vector<MarkCaptured> MarketView::marks() const {
  std::lock_guard lock(mutex_);
  std::vector<MarkCaptured> all;
  for (const auto& [product, seen] : seen_)
    if (seen.mark) all.push_back(*seen.mark);
  return all;
}

std::optional<MidPriceCaptured> MarketView::top(ProductId product) const {
  std::lock_guard lock(mutex_);
  const auto it = seen_.find(product);
  return it == seen_.end() ? std::nullopt : it->second.top;
}

void MarketView::capture(const Message& input, std::vector<Message>& captured) const {
  std::lock_guard lock(mutex_);
  if (const auto* signal = std::get_if<SendSignal>(&input)) return capture_one(signal->product, captured);
  if (const auto* withdrawal = std::get_if<WithdrawFunds>(&input)) return capture_marks(withdrawal->investor, captured);
  if (const auto* change = std::get_if<ChangeSubscription>(&input); change && change->loss_limit)
    return capture_marks(change->investor, captured);
  if (std::holds_alternative<RequestReconciliation>(input) || std::holds_alternative<ConfirmRearm>(input) ||
      std::holds_alternative<ConfirmPrice>(input))
    return capture_marks({}, captured);
  const auto* deadline = std::get_if<DeadlineReached>(&input);
  if (!deadline) return;
  if (deadline->target.kind == EntityKind::netting_book) capture_one(ProductId(deadline->target.key), captured);
  if (deadline->target.kind == EntityKind::risk_authority) capture_marks_of_day(deadline->at, captured);
  if (deadline->target.kind == EntityKind::subscription)
    for (const auto& [product, seen] : seen_) capture_one(product, captured);
}

void MarketView::capture_one(ProductId product, std::vector<Message>& captured) const {
  const auto it = seen_.find(product);
  if (it == seen_.end()) return;
  if (it->second.mark) captured.emplace_back(*it->second.mark);
  if (it->second.top) captured.emplace_back(*it->second.top);
}

void MarketView::capture_marks(const std::optional<InvestorId>& asked_by, std::vector<Message>& captured) const {
  for (const auto& [product, seen] : seen_) {
    if (!seen.mark) continue;
    MarkCaptured mark = *seen.mark;
    mark.asked_by = asked_by;
    captured.emplace_back(std::move(mark));
  }
}

// On a clock of bars a deadline is heard of with the first bar after it: where a market was closed, with one of the next day.
void MarketView::capture_marks_of_day(Time at, std::vector<Message>& captured) const {
  for (const auto& [product, seen] : seen_) {
    const bool over = seen.mark && day_of(at) < day_of(seen.mark->at);
    if (const auto& mark = over ? seen.of_day_before : seen.mark) captured.emplace_back(*mark);
  }
}

}  // namespace tally
