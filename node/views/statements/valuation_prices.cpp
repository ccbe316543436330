// Historical prices and exchange rates for statements. Each is the newest of the account's own mark, its closing mark and the
// last bar on the tape, which is the venue's journal of bars.
#include "node/views/statements/valuation_prices.hpp"

#include "market/boundary/possible.hpp"
#include "node/core/market_view.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/storage/closing_marks.hpp"

namespace tally {
namespace {

const PositionsConverted* split_in(const Message& event) {
  const auto* converted = get_if<PositionsConverted>(&event);
  return converted && converted->kind == FactKind::split && converted->new_shares != converted->old_shares ? converted : nullptr;
}

}  // namespace

ValuationPrices::ValuationPrices(const AccountBooks& books, std::vector<ValuationPrice> recorded, BarTape* tape)
    : books_(books), recorded_(std::move(recorded)) {
  read_from(tape);
}

void ValuationPrices::read_from(BarTape* tape) {
  tape_ = tape;
  tape_end_ = tape ? tape->end().value_or(0) : 0;
  if (tape && progress_.last_read.first != 0 && !has_entry(progress_.last_read)) {  // the venue has a new journal
    progress_.last_read = {};
    progress_.tape_next = 1;
  }
}

bool ValuationPrices::has_entry(const TapePosition& position) const {
  if (position.first == 0 || position.first > tape_end_) return false;
  const BarTape::Piece piece = tape_->read(position.first);
  return !piece.entries.empty() && TapePosition(piece.entries.front()->offset, piece.entries.front()->recorded_at) == position;
}

bool ValuationPrices::resume(PriceProgress cached, const Journal& journal, Symbol account) {
  if (cached.last_read.first == 0) cached.tape_next = 1;
  if (cached.last_read.first != 0 && !has_entry(cached.last_read)) return false;
  if (cached.awaits_bars()) {
    while (cached.ahead.empty() && read_chunk(cached)) continue;
    if (!cached.ahead.empty() && cached.ahead.front().second.at <= cached.valued_at) return false;
  }
  bool missed = false;
  for_each_closing_marks(journal, account, cached.closes_read, [&](const ClosingMarksRecorded& close) {
    for (const ClosingMark& mark : close.marks) {
      const auto bar = cached.last_bars.find(mark.product);
      const bool is_known = bar != cached.last_bars.end() && bar->second.at == mark.at && bar->second.price == mark.price;
      missed = missed || (mark.at <= cached.valued_at && !is_known);
    }
  });
  if (!missed) progress_ = std::move(cached);
  return !missed;
}

void ValuationPrices::replay(Time now) {
  for (; replayed_ < recorded_.size() && recorded_[replayed_].used_at <= now; ++replayed_) apply(recorded_[replayed_]);
}

void ValuationPrices::apply(const ValuationPrice& price) {
  DatedPrice& applied_price = progress_.applied[price.product];
  if (applied_price.at < price.at) applied_price = {price.price, price.at};
}

void ValuationPrices::read_closing_marks(const Journal& journal, Symbol account) {
  progress_.closes_read =
      for_each_closing_marks(journal, account, progress_.closes_read, [this](const ClosingMarksRecorded& close) {
        for (const ClosingMark& mark : close.marks) progress_.closes_ahead[{mark.at, mark.product}] = mark.price;
      });
}

void ValuationPrices::record_bar(ProductId product, const DatedPrice& bar) {
  if (DatedPrice& last = progress_.last_bars[product]; last.at <= bar.at) last = bar;
  progress_.last_bar_at = std::max(progress_.last_bar_at, bar.at);
}

void ValuationPrices::read_bars(Time until) {
  for (auto close = progress_.closes_ahead.begin(); close != progress_.closes_ahead.end() && close->first.first <= until;
       close = progress_.closes_ahead.erase(close))
    record_bar(close->first.second, {close->second, close->first.first});
  while (true) {
    for (; !progress_.ahead.empty(); progress_.ahead.pop_front()) {
      const auto& [product, bar] = progress_.ahead.front();
      if (bar.at > until) return;
      record_bar(product, bar);
    }
    if (!read_chunk(progress_)) return;
  }
}

// Reads the next chunk of bars, and returns false at the end. A MarkCaptured stands in for a bar that the archive has pruned.
bool ValuationPrices::read_chunk(PriceProgress& progress) {
  if (progress.tape_next > tape_end_) return false;
  const BarTape::Piece piece = tape_->read(progress.tape_next);
  progress.tape_next = piece.through < progress.tape_next ? tape_end_ + 1 : piece.through + 1;
  if (!piece.entries.empty()) {
    progress.last_read = {piece.entries.back()->offset, piece.entries.back()->recorded_at};
    chunk_start_ = {piece.entries.front()->offset, piece.entries.front()->recorded_at};
  }
  for (const EntryPtr& entry : piece.entries) {
    const auto add = [&](ProductId product, const DatedPrice& close) {
      if (boundary::is_future(close.at, entry->recorded_at)) return;
      progress.ahead.emplace_back(product, close);
      progress.tape_bar_at = std::max(progress.tape_bar_at, close.at);
    };
    for (const Event& event : entry->events) {
      if (const auto* bar = get_if<BarObserved>(&event.body)) add(bar->product, {bar->close, bar->closed_at});
      if (const auto* mark = get_if<MarkCaptured>(&event.body)) add(mark->product, {mark->price, mark->at});
    }
  }
  return true;
}

ValuationPrices::TapePosition ValuationPrices::tape_position(Time at) {
  read_bars(at);
  return chunk_start_;
}

bool ValuationPrices::skip_to(const TapePosition& position) {
  if (tape_end_ == 0) return true;
  if (!has_entry(position)) return false;
  progress_.tape_next = position.first;
  return true;
}

Time ValuationPrices::bars_end(Time limit) {
  read_bars(limit);
  return progress_.ahead.empty() && progress_.closes_ahead.empty() ? progress_.last_bar_at : limit;
}

std::vector<ValuationPrice> ValuationPrices::newer_bars(Time now, const std::vector<ProductId>& products) {
  read_bars(now);
  progress_.valued_at = now;
  std::vector<ValuationPrice> newer;
  const auto add = [&](ProductId product) {
    const auto bar = progress_.last_bars.find(product);
    if (bar != progress_.last_bars.end() && bar->second.at > price(product).at)
      newer.push_back({now, bar->second.at, bar->second.price, product});
  };
  for (const ProductId product : products) add(product);
  for (const auto& [product, quote] : books_.rate_quotes) add(product);
  return newer;
}

SplitBookings split_bookings(const Journal& journal, Symbol account) {
  return folded<SplitBookings>(journal, account, "split-bookings/1", [](SplitBookings& all, const Entry& entry) {
    for (const Event& event : entry.events)
      if (const PositionsConverted* split = split_in(event.body))
        all[split->product].emplace_back(BookedSplit{split->effective_at, split->new_shares, split->old_shares}, entry.offset);
  });
}

void ValuationPrices::expect_splits(const Journal& journal, Symbol account, Offset from) {
  pending_splits_ = split_bookings(journal, account);
  for (auto& [product, bookings] : pending_splits_)
    std::erase_if(bookings, [from](const auto& booking) { return booking.second < from; });
}

void ValuationPrices::note_booked_split(const Message& event) {
  if (const PositionsConverted* split = split_in(event))
    if (auto& bookings = pending_splits_[split->product]; !bookings.empty()) bookings.erase(bookings.begin());
}

DatedPrice ValuationPrices::price(ProductId product) const {
  DatedPrice newest = newest_price(product);
  const auto all = pending_splits_.find(product);
  if (all == pending_splits_.end()) return newest;
  for (const auto& [split, entry] : all->second)
    if (entry <= horizon_ && newest.at > split.effective_at)
      newest.price = price_after_split(newest.price, split.old_shares, split.new_shares);
  return newest;
}

DatedPrice ValuationPrices::newest_price(ProductId product) const {
  const auto mark = books_.marks.find(product);
  const DatedPrice account_mark = mark == books_.marks.end() ? DatedPrice{} : DatedPrice{mark->second.price, mark->second.at};
  const auto bar = progress_.applied.find(product);
  if (bar == progress_.applied.end() || bar->second.at <= account_mark.at) return account_mark;
  return {split_adjusted(books_.splits, product, bar->second.price, bar->second.at), bar->second.at};
}

DatedPrice ValuationPrices::dated_rate(const std::string& currency) const {
  const auto account_mark = books_.rates.find(currency);
  DatedPrice newest =
      account_mark == books_.rates.end() ? DatedPrice{} : DatedPrice{account_mark->second.price, account_mark->second.at};
  for (const auto& [product, quote] : books_.rate_quotes) {
    const auto bar = progress_.applied.find(product);
    if (quote.currency == currency && bar != progress_.applied.end() && bar->second.at > newest.at && bar->second.price > Price{})
      newest = {exchange_rate_of(bar->second.price, quote.inverted), bar->second.at};
  }
  return newest;
}

}  // namespace tally
