// Converts journal entries into the rows of the SQLite history index. An intent is the trade that one subscription requests, a
// fact is a corporate action or non-trade payment, and a drift is a reconciliation break.
#include "node/views/history/row_writer.hpp"

#include <set>
#include <utility>

#include "market/lots/ledger_changes.hpp"
#include "messages/stored.hpp"
#include "messages/stored_codec.hpp"
#include "node/account/fact_history.hpp"
#include "node/views/history/tables.hpp"
#include "persistence/wire.hpp"
#include "actors/rules/given_back.hpp"

namespace tally {
namespace {

std::optional<FillKind> fill_kind_of(ChangeCause cause) {
  switch (cause) {
    case ChangeCause::fill:
      return FillKind::market;
    case ChangeCause::cross:
      return FillKind::internal;
    case ChangeCause::correction:
      return FillKind::correction;
    case ChangeCause::drift:
      return FillKind::drift;
    case ChangeCause::cash_drift:
    case ChangeCause::position_fact:
    case ChangeCause::cash_fact:
    case ChangeCause::transfer:
      break;
  }
  return std::nullopt;
}

class HistoryRowWriter {
 public:
  explicit HistoryRowWriter(IndexDatabase& database) : database_(database) {}

  void write(const Entry& entry) {
    entry_ = &entry;
    rows_ = 0;
    history_tables::add_entry(database_, entry);
    for (event_ = 0; event_ < entry.events.size(); ++event_) {
      subscription_rows_ = 0;
      visit_message(*this, entry.events[event_].body);
      add_ledger_rows(entry.events[event_].body);
      add_event(entry.events[event_]);
    }
    write_orders();
    for (const Event& event : entry.events)
      add_other_changes(event);  // last, so that the cursors of other lists keep their values
    for (const auto& [position, signal] : changed_signals_) revise(position, signal);
    changed_signals_.clear();
  }

  // A subscription name belongs to the first investor who used it. Another investor's attempt to use it is denied.
  void operator()(const SubscriptionUpdated& updated) {
    database_.execute("INSERT OR IGNORE INTO owners VALUES (?, ?, ?)", updated.subscription.text(), updated.investor.text(),
                      updated.source.text());
  }

  void operator()(const SignalReceived& signal) {
    SignalRow row{entry_->offset,         entry_->at,  signal.source,
                  signal.product,         signal.key,  signal.direction,
                  signal.stop_loss_ratio, signal.mark, static_cast<std::uint32_t>(signal.subscriptions.size())};
    row.outcome = signal_result(row);
    const RowPosition position = add(row, {.source = row.source.text(), .product = row.product.text(), .name = row.key.text()});
    signals_[{row.key, row.product, row.source}] = {position, row};
  }

  void operator()(const IntentCreated& intent) {
    const IntentRow row = intent_row(*entry_, intent);
    const std::string number = std::to_string(row.intent.number);
    intents_[row.intent] = {
        add(row, {row.investor.text(), row.subscription.text(), row.source.text(), row.product.text(), number}), row};
    change_signal(row, [](SignalRow& signal) {
      ++signal.intents;
      ++signal.open_intents;
      signal.rule = {};  // a later intent retries the quantity that was not traded
    });
  }

  void operator()(const IntentReleased& released) {
    change_intent(released.intent, [&](IntentRow& row) { add_released(row, released); });
  }

  void operator()(const FillSplit&) {}  // allocating a fill does not change the order's row

  void operator()(const CashAttributed& cash) { add_booking_rows(cash); }
  void operator()(const PositionsConverted& converted) { add_booking_rows(converted); }
  void operator()(const PositionsSettled& settled) { add_booking_rows(settled); }

  void operator()(const InvestorLedgerUpdated& moved) {
    if (moved.reverses) return add_payment(moved.investor, PaymentKind::reversal, {}, moved.amount);
    const PaymentKind outflow = moved.reason == LedgerReason::deposit ? PaymentKind::reversal : PaymentKind::withdrawal;
    add_payment(moved.investor, moved.amount < Money{} ? outflow : PaymentKind::deposit, {}, moved.amount);
  }
  void operator()(const CapitalAllotted& allotted) {
    add_payment(allotted.investor, PaymentKind::allocation, allotted.subscription, -allotted.amount);
  }
  void operator()(const CapitalReleased& released) {
    add_payment(released.investor, PaymentKind::release, released.subscription, released.amount);
  }

  void operator()(const AlertTriggered& alert) {
    add(AlertRow{entry_->offset, event_, alert.at, alert.rule, alert.severity, alert.subject, alert.text},
        {.name = alert.rule.text()});
  }

  template <class M>
  void operator()([[maybe_unused]] const M& message) {
    if constexpr (requires { requires std::same_as<decltype(message.order), ClientOrderId>; })
      if (!entry_->is_input()) orders_.insert(message.order);
  }

 private:
  template <class Row>
  struct PositionedRow {
    RowPosition position;  // offset 0: there is no such row
    Row row;
  };
  struct Owner {
    InvestorId investor;
    SignalSourceId source;
  };

  template <class Row>
  void revise(RowPosition position, const Row& row) {
    history_tables::add_revision(database_, position, entry_->offset, wire::text_of(store_state(row)));
  }

  template <class Row>
  RowPosition add(const Row& row, const history_tables::Keys& keys) {
    const RowPosition position{entry_->offset, rows_++};
    history_tables::add_keys(database_, Row::list, position, keys);
    revise(position, row);
    return position;
  }

  template <class Row>
  PositionedRow<Row> newest(HistoryQuery query) {
    query.upto = entry_->offset;
    query.limit = 1;
    const auto found = history_tables::select(database_, Row::list, query);
    if (found.empty()) return {};
    return {found.front().position, read_state<Row>(wire::bytes_of(found.front().body))};
  }

  Owner owner_of(SubscriptionId subscription) {
    if (const auto known = owners_.find(subscription); known != owners_.end()) return known->second;
    SqlStatement owner = database_.query("SELECT investor, source FROM owners WHERE subscription = ?", subscription.text());
    if (!owner.next_row()) return {};
    return owners_[subscription] = {InvestorId(owner.bytes(0)), SignalSourceId(owner.bytes(1))};
  }

  template <class Change>
  void change_signal(const IntentRow& intent, Change change) {
    if (intent.signal.text().empty()) return;
    const auto [signal, is_uncached] = signals_.try_emplace({intent.signal, intent.product, intent.source});
    if (is_uncached)
      signal->second = newest<SignalRow>({.source = std::string(intent.source.text()),
                                          .product = std::string(intent.product.text()),
                                          .name = std::string(intent.signal.text())});
    if (signal->second.position.offset == 0) return;
    change(signal->second.row);
    signal->second.row.outcome = signal_result(signal->second.row);
    changed_signals_[signal->second.position] = signal->second.row;
  }

  template <class Change>
  void change_intent(const IntentId& id, Change change) {
    const auto [intent, is_uncached] = intents_.try_emplace(id);
    if (is_uncached)
      intent->second =
          newest<IntentRow>({.subscription = std::string(id.subscription.text()), .name = std::to_string(id.number)});
    if (intent->second.position.offset == 0) return;
    IntentRow& row = intent->second.row;
    const bool was_open = row.state == IntentState::working;
    change(row);
    revise(intent->second.position, row);
    change_signal(row, [&](SignalRow& signal) {
      if (was_open && row.state != IntentState::working && signal.open_intents > 0) --signal.open_intents;
      signal.has_fills = signal.has_fills || row.filled != Quantity{};
      if (row.released != Quantity{} && row.rule != given_back::kept_as_fee) signal.rule = row.rule;
    });
  }

  // An event has a row for each subscription, and each row needs its own number.
  std::uint32_t next_subscription_row_number() { return event_ * 100'000 + subscription_rows_++; }

  FillRow new_fill(SubscriptionId subscription, ProductId product, FillKind kind) {
    const Owner owner = owner_of(subscription);
    return {entry_->offset,
            next_subscription_row_number(),
            entry_->at,
            subscription,
            owner.investor,
            owner.source,
            product,
            kind,
            {},
            {},
            {},
            {},
            {}};
  }

  void add_fill(const FillRow& fill) {
    const std::string intent = fill.intent ? std::to_string(fill.intent->number) : "";
    add(fill, {fill.investor.text(), fill.subscription.text(), fill.source.text(), fill.product.text(), intent});
  }

  // A price correction is booked as two offsetting trades, which are merged into one row.
  void add_ledger_rows(const Message& event) {
    std::optional<FillRow> pending_fill;
    for_each_ledger_change(event, [&](const LedgerChange& change) {
      const std::optional<FillKind> kind = fill_kind_of(change.cause);
      if (!kind) return;
      const bool is_first = !pending_fill;
      if (is_first) {
        pending_fill = new_fill(change.subscription, change.product, *kind);
        pending_fill->price = change.price;
        pending_fill->currency = change.currency;
        pending_fill->moved = change.is_move;
        if (change.intent) pending_fill->intent = *change.intent;
      }
      pending_fill->quantity += change.quantity;
      pending_fill->fee += change.fee;
      pending_fill->cash += change.cash - change.residual;
      if (change.reprices && is_first) return;
      add_fill(*pending_fill);
      pending_fill.reset();
      if (change.intent && kind != FillKind::correction)
        change_intent(*change.intent, [&](IntentRow& row) { add_filled(row, change.quantity); });
    });
  }

  // Adds the ledger changes that an investor's timeline does not already show as a fill or as an event of the Investor entity.
  void add_other_changes(const Event& event) {
    for_each_ledger_change(event.body, [&](const LedgerChange& change) {
      const bool is_transfer = change.cause == ChangeCause::transfer;
      if (fill_kind_of(change.cause) || (is_transfer && event.stream.kind == EntityKind::investor)) return;
      if (change.quantity == Quantity{} && change.cash == Money{} && change.unpaid == Money{}) return;
      const InvestorId investor = change.investor.empty() ? owner_of(change.subscription).investor : change.investor;
      std::string kind(shape::enumerator_name(change.kind));
      if (is_transfer) kind = "transfer";
      if (change.cause == ChangeCause::cash_drift) kind = "cash_drift";
      add(LedgerChangeRow{entry_->offset, entry_->at, investor, change.subscription, std::move(kind), change.product,
                          std::string(change.currency), change.quantity, change.cash, change.unpaid},
          {.investor = investor.text()});
    });
  }

  // Daily accruals are left out, because they move no cash and would outnumber everything else.
  template <class Ledger>
  void add_booking_rows(const Ledger& event) {
    FactShares shares;
    shares.take(entry_->events[event_].body);
    const std::string fact = std::to_string(event.fact);
    for (const FactShare& share : shares.rows()) {
      const Money cash = share.amount - share.unpaid;
      const bool is_due = event.fact != 0 && share.unpaid != Money{};
      if (cash == Money{} && !is_due && share.position_change == Quantity{} && share.delivered == Quantity{}) continue;
      add(BookingRow{entry_->offset, next_subscription_row_number(), event.at, event.fact, event.kind, event.product,
                     event.currency, share.investor, share.subscription, share.position, share.position_change, share.delivered,
                     share.receiver, cash, share.unpaid, share.tax},
          {share.investor.text(), share.subscription.text(), {}, event.product.text(), fact});
    }
  }

  void add_payment(InvestorId investor, PaymentKind kind, SubscriptionId subscription, Money amount) {
    if (amount == Money{}) return;
    add(PaymentRow{entry_->offset, event_, entry_->at, investor, kind, subscription, amount},
        {investor.text(), subscription.text(), {}, {}, subscription.empty() ? PaymentRow::external : ""});
  }

  void add_event(const Event& event) {
    if (event.stream.kind != EntityKind::investor && event.stream.kind != EntityKind::subscription) return;
    const InvestorId investor = event.stream.kind == EntityKind::investor ? InvestorId(event.stream.key)
                                                                          : owner_of(SubscriptionId(event.stream.key)).investor;
    Entry single_event_entry;
    single_event_entry.events.push_back(event);
    Bytes stored;
    store_entry(single_event_entry, stored);
    const std::string entity = text_of(event.stream);
    add(IndexedEvent{entry_->offset, event_, entry_->at, event.stream, std::string(wire::text_of(stored))},
        {.investor = investor.text(), .name = entity});
  }

  // Loads the stored rows of the orders that this entry mentions into an OrderFold, which computes their new state.
  void write_orders() {
    if (orders_.empty()) return;
    OrderFold fold;
    for (const ClientOrderId& id : std::exchange(orders_, {})) {
      const auto [position, order] = newest<IndexedOrder>({.name = std::string(id.text())});
      if (position.offset != 0) fold.know({{static_cast<std::uint64_t>(position.key()), 0, order.view, order.paid}});
    }
    fold.fold(*entry_);
    for (const OrderFold::Known& order : fold.known(entry_->offset - 1)) {
      const IndexedOrder row{order.view, order.paid};
      if (order.view.offset == entry_->offset)
        add(row, {.product = row.view.batch.product.text(), .name = row.view.order.text()});
      else
        revise(RowPosition::of_key(static_cast<std::int64_t>(order.number)), row);
    }
  }

  IndexDatabase& database_;
  const Entry* entry_ = nullptr;
  std::uint32_t event_ = 0;              // index of the current event in the entry
  std::uint32_t rows_ = 0;               // rows added for the current entry
  std::uint32_t subscription_rows_ = 0;  // per-subscription rows added for the current event
  std::set<ClientOrderId> orders_;
  std::map<RowPosition, SignalRow> changed_signals_;
  // Copies of stored rows, for the length of one transaction.
  std::map<SubscriptionId, Owner> owners_;
  std::map<IntentId, PositionedRow<IntentRow>> intents_;
  std::map<std::tuple<IdempotencyKey, ProductId, SignalSourceId>, PositionedRow<SignalRow>> signals_;
};

}  // namespace

void write_history_rows(IndexDatabase& database, std::span<const EntryPtr> entries) {
  HistoryRowWriter writer(database);
  for (const EntryPtr& entry : entries) writer.write(*entry);
}

}  // namespace tally
