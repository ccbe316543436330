#include "node/views/account_books.hpp"

#include "node/storage/cached_fold.hpp"

namespace tally {

BOOST_DESCRIBE_STRUCT(AccountBooks, (), (offset, at, account, cash, positions, products, marks, flows, drifts))

namespace {

void fold(AccountBooks& books, const InvestorLedgerUpdated& moved) {
  InvestorFlows& flows = books.flows[moved.investor];
  if (moved.amount < Money{}) flows.withdrawals -= moved.amount;
  else flows.deposits += moved.amount;
  books.cash += moved.amount;
}

// Bought quantity costs, sold quantity pays; a fee always costs.
void trade(AccountBooks& books, ProductId product, Quantity quantity, Price price, Money fee, std::int64_t multiplier) {
  books.cash -= notional(price, quantity, multiplier) + fee;
  books.positions[product] += quantity;
}

void fold(AccountBooks& books, const OrderFilled& fill) {
  const ProductId product = fill.batch.product;
  const auto defined = books.products.find(product);
  trade(books, product, fill.change(), fill.last_price, fill.fee,
        defined == books.products.end() ? 1 : defined->second.multiplier);
}

void fold(AccountBooks& books, const DriftDetected& seen) {
  books.drifts[seen.drift] = {
      seen.drift, seen.kind, seen.product, seen.expected, seen.reported, seen.difference, seen.at, seen.playbook,
      {},         {},        {},           seen.amount,   seen.currency, seen.cause,      {}};
}

void fold(AccountBooks& books, const DriftResolved& resolved) {
  DriftView& drift = books.drifts[resolved.drift];
  drift.resolution = resolved.resolution;
  drift.assigned_to = resolved.subscription;
  drift.given_to = resolved.investor;
  drift.reason = resolved.reason;
  if (resolved.resolution != DriftResolution::assigned) return;
  if (resolved.kind == DriftKind::cash)
    books.cash += resolved.amount;
  else
    trade(books, resolved.product, resolved.quantity, resolved.price, Money{}, resolved.multiplier);
}

void fold(AccountBooks& books, const FillCorrected& corrected) {
  trade(books, corrected.product, -corrected.quantity, corrected.was, corrected.fee, corrected.multiplier);
  if (corrected.price) trade(books, corrected.product, corrected.quantity, *corrected.price, Money{}, corrected.multiplier);
}

void see(std::map<ProductId, MarkCaptured>& marks, const MarkCaptured& mark) {
  MarkCaptured& known = marks[mark.product];
  if (known.product.empty() || known.at <= mark.at) known = mark;
}

void fold(AccountBooks& books, const MarkCaptured& mark) { see(books.marks, mark); }

template <class M>
void fold(AccountBooks& books, const M& body) {
  if constexpr (std::same_as<M, AccountConfigured>) books.account = body;
  else if constexpr (std::same_as<M, ProductDefined>) books.products[body.product] = body;
}

}  // namespace

std::string size_of(const DriftView& drift, const std::string& currency) {
  if (drift.kind != DriftKind::cash) return drift.difference.text();
  return drift.amount.text() + ' ' + (drift.currency.empty() ? currency : drift.currency);
}

void AccountBooks::fold(const Entry& entry) {
  offset = entry.offset;
  at = entry.at;
  for (const Event& event : entry.events) std::visit([&](const auto& body) { tally::fold(*this, body); }, event.body);
}

void AccountBooks::see(const MarkCaptured& mark) { tally::fold(*this, mark); }

AccountBooks account_books(const Journal& journal, Symbol account, Symbol venue) {
  auto books = folded<AccountBooks>(journal, account, "books/1", [](AccountBooks& known, const Entry& entry) { known.fold(entry); });
  if (venue.empty()) return books;
  using Marks = std::map<ProductId, MarkCaptured>;
  const auto marks = folded<Marks>(journal, venue, "marks/1", [](Marks& known, const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* bar = std::get_if<BarObserved>(&event.body))
        see(known, MarkCaptured{bar->product, bar->close, "venue:bar-close", bar->closed_at, {}});
  });
  for (const auto& [product, mark] : marks) books.see(mark);
  return books;
}

}  // namespace tally
