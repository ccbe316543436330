#include "node/views/orders.hpp"

#include <map>

#include "actors/broker_session/rules.hpp"
#include "node/storage/cached_rows.hpp"

namespace tally {

namespace {

using KnownOrder = OrderFold::Known;

constexpr std::size_t kept_rows_in_piece = 1'024;

void close(OrderView& order, const char* status, std::string reason) {
  order.leaves = {};
  order.status = status;
  if (!reason.empty() || order.batch.kind != BatchKind::stop) order.reason = std::move(reason);
}

std::vector<OrderView> views_of(const OrderFold& fold) {
  std::vector<OrderView> all;
  fold.for_each([&](const OrderView& order) { all.push_back(order); });
  return all;
}

void show_average(OrderView& order, Money paid) {
  order.average_price.reset();
  if (order.cumulative > Quantity{})
    order.average_price = Price::from_units(static_cast<std::int64_t>(paid.units() / order.cumulative.units()));
}

}  // namespace

class OrderFold::Taking {
 public:
  Taking(OrderFold& fold, Offset offset) : fold_(fold), offset_(offset) {}

  void operator()(const OrderCommanded& command) {
    fold_.numbers_[command.order] = fold_.next_;
    Known& known = fold_.orders_[fold_.next_];
    known.number = fold_.next_++;
    known.changed = offset_;
    OrderView& order = known.view;
    order.order = command.order;
    order.batch = command.batch;
    order.side = command.side;
    order.type = command.type;
    order.quantity = command.quantity;
    order.leaves = command.quantity;
    order.status = "commanded";
    if (command.batch.kind == BatchKind::stop) order.reason = "protective stop at " + command.stop.text();
    order.commanded_at = command.commanded_at;
    order.offset = offset_;
    fold_.forget();
  }
  void operator()(const OrderSubmitted& submitted) {
    if (Known* known = find(submitted.order); known && known->view.status == "commanded") known->view.status = "submitted";
  }
  void operator()(const OrderAccepted& accepted) {
    Known* known = find(accepted.order);
    if (!known) return;
    known->view.venue_order = accepted.venue_order;
    if (accepted.batch.kind == BatchKind::stop && known->view.status == "unknown") known->view.reason = "protective stop";
    if (known->view.cumulative == Quantity{} && is_open(known->view)) known->view.status = "accepted";
  }
  void operator()(const OrderFilled& fill) {
    Known* known = find(fill.order);
    if (!known) return;
    OrderView& order = known->view;
    known->paid += notional(fill.last_price, fill.last_quantity);
    order.cumulative = fill.cumulative_quantity;
    if (fill.batch.kind == BatchKind::stop) order.quantity = fill.cumulative_quantity + fill.leaves_quantity;  // after a split
    order.fees += fill.fee;
    const bool whole = fill.leaves_quantity == Quantity{};
    if (whole || is_open(order)) {  // one that is told late leaves an ended order as it ended
      order.leaves = fill.leaves_quantity;
      order.status = whole ? "filled" : "partially_filled";
    }
    show_average(order, known->paid);
  }
  // It stays as it ended: what is busted is not ordered again.
  void operator()(const FillCorrected& corrected) {
    Known* known = find(corrected.order);
    if (!known) return;
    OrderView& order = known->view;
    const Quantity quantity = abs(corrected.quantity);
    known->paid += (corrected.price ? notional(*corrected.price, quantity) : Money{}) - notional(corrected.was, quantity);
    order.cumulative += corrected.change_of(quantity);
    order.fees += corrected.fee;
    order.reason = (corrected.price ? "corrected: " : "busted: ") + corrected.reason;
    show_average(order, known->paid);
  }
  void operator()(const OrderRejected& rejected) {
    if (Known* known = find(rejected.order))
      close(known->view, rejected_by_venue(rejected) ? "rejected" : "denied",
            std::string(rejected.rule.text()) + ": " + rejected.reason);
  }
  void operator()(const OrderCanceled& canceled) {
    if (Known* known = find(canceled.order))
      close(known->view, canceled.expired ? "expired" : "canceled", canceled.reason);
  }
  void operator()(const OrderChangeCommanded& change) {
    if (Known* known = find(change.order)) known->view.type = change.type;
  }
  void operator()(const OrderInDoubt& doubt) {
    Known* known = find(doubt.order);
    if (!known) return;
    known->view.status = "unknown";
    known->view.reason = doubt.reason;
  }
  template <class M>
  void operator()(const M&) {}

 private:
  Known* find(const ClientOrderId& order) {
    Known* const known = fold_.find(order);
    if (known) known->changed = offset_;
    return known;
  }

  OrderFold& fold_;
  const Offset offset_;
};

void OrderFold::fold(const Entry& entry) {
  for (const Event& event : entry.events) visit_message(Taking(*this, entry.offset), event.body);
}

OrderFold::Known* OrderFold::find(const ClientOrderId& order) {
  const auto number = numbers_.find(order);
  return number == numbers_.end() ? nullptr : &orders_.at(number->second);
}

void OrderFold::forget() {
  for (auto it = orders_.begin(); orders_.size() > keep_ && it != orders_.end();) {
    if (is_open(it->second.view)) {
      ++it;
      continue;
    }
    numbers_.erase(it->second.view.order);
    it = orders_.erase(it);
  }
}

std::vector<OrderFold::Known> OrderFold::known(Offset after) const {
  std::vector<Known> found;
  for (const auto& [number, known] : orders_)
    if (known.changed > after) found.push_back(known);
  return found;
}

void OrderFold::know(std::vector<Known> orders) {
  for (Known& known : orders) {
    const std::uint64_t number = known.number;
    numbers_[known.view.order] = number;
    orders_.insert_or_assign(number, std::move(known));
    next_ = std::max(next_, number + 1);
  }
}

bool rejected_by_venue(const OrderRejected& rejected) { return rejected.rule == broker_session::rule::venue_rejected; }

std::vector<OrderView> orders(const Journal& journal, Symbol account) {
  OrderFold fold;
  for_each_entry(journal, account, 1, journal.committed(account), [&](const Entry& entry) { fold.fold(entry); });
  return views_of(fold);
}

// An order is kept as it was at each end of the rows since which it changed: the last one counts.
std::vector<OrderView> orders(const Journal& journal, Symbol account, const std::filesystem::path& directory) {
  using Rows = std::vector<KnownOrder>;
  std::string what = "orders/2/";
  kept_fold::add_layout<Rows>(what);
  CachedRows kept(directory, account, what);
  OrderFold fold;
  Offset before = 0;
  std::size_t read = 0;
  if (const auto end = kept.end(journal)) try {
      const bool whole = kept.read([&](std::span<const std::byte> piece) {
        Rows rows = read_state<Rows>(piece);
        read += rows.size();
        fold.know(std::move(rows));
      });
      if (whole) before = end->offset;
    } catch (const StoredError&) {  // another program's, which looked like ours
    }
  if (before == 0) fold = OrderFold();
  const Offset last = journal.committed(account);
  for_each_entry(journal, account, before + 1, last, [&](const Entry& entry) { fold.fold(entry); });
  std::vector<OrderView> all = views_of(fold);
  if (last - before < kept_fold::worth_keeping) return all;
  const bool behind = before > 0 && read <= 2 * all.size();
  if (!(behind ? kept.begin_append() : kept.begin_replace())) return all;
  Rows piece;
  const auto add = [&] {
    if (!piece.empty()) kept.add(store_state(piece));
    piece.clear();
  };
  for (KnownOrder& order : fold.known(behind ? before : 0)) {
    piece.push_back(std::move(order));
    if (piece.size() == kept_rows_in_piece) add();
  }
  add();
  kept.finish(journal, {last, {}});
  return all;
}

std::vector<OrderView> open_orders(const Journal& journal, Symbol account) {
  OrderFold fold(0);  // a closed order never reopens, and only a small state can be cached by a running node
  fold_on<std::vector<KnownOrder>>(
      journal, account, "orders/3", [&](std::vector<KnownOrder> kept) { fold.know(std::move(kept)); },
      [&](const Entry& entry) { fold.fold(entry); }, [&] { return fold.known(); });
  std::vector<OrderView> open;
  fold.for_each([&](const OrderView& order) {
    if (is_open(order)) open.push_back(order);
  });
  return open;
}

}  // namespace tally
