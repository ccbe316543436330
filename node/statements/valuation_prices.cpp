#include "node/statements/valuation_prices.hpp"

#include "market/boundary/possible.hpp"
#include "node/core/market_view.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/storage/closing_marks.hpp"

namespace tally {
namespace {

const PositionsConverted* split_in(const Message& event) {
  const auto* converted = std::get_if<PositionsConverted>(&event);
  return converted && converted->kind == FactKind::split && converted->new_shares != converted->old_shares ? converted : nullptr;
}

}  // namespace

ValuationPrices::ValuationPrices(const AccountBooks& books, std::vector<ValuationPrice> recorded, BarTape* tape)
    : books_(books), recorded_(std::move(recorded)) {
  read_from(tape);
}

void ValuationPrices::read_from(BarTape* tape) {
  if (tape && last_read_ && !still_holds(*tape, last_read_)) {  // the venue has a new journal
    last_read_.reset();
    tape_next_ = 1;
  }
  tape_ = tape;
  tape_end_ = tape ? tape->end().value_or(0) : 0;
}

void ValuationPrices::replay(Time now) {
  for (; replayed_ < recorded_.size() && recorded_[replayed_].used_at <= now; ++replayed_) apply(recorded_[replayed_]);
}

void ValuationPrices::apply(const ValuationPrice& price) {
  DatedPrice& known = applied_[price.product];
  if (known.at < price.at) known = {price.price, price.at};
}

void ValuationPrices::read_closing_marks(const Journal& journal, Symbol account) {
  closes_read_ = for_each_closing(journal, account, closes_read_, [this](const ClosingMarksRecorded& close) {
    for (const ClosingMark& mark : close.marks) closes_ahead_[{mark.at, mark.product}] = mark.price;
  });
}

void ValuationPrices::take_bar(ProductId product, const DatedPrice& bar) {
  if (DatedPrice& last = last_bars_[product]; last.at <= bar.at) last = bar;
  last_bar_at_ = std::max(last_bar_at_, bar.at);
}

void ValuationPrices::read_bars(Time until) {
  for (auto close = closes_ahead_.begin(); close != closes_ahead_.end() && close->first.first <= until;
       close = closes_ahead_.erase(close))
    take_bar(close->first.second, {close->second, close->first.first});
  while (true) {
    for (; !ahead_.empty(); ahead_.pop_front()) {
      const auto& [product, bar] = ahead_.front();
      if (bar.at > until) return;
      take_bar(product, bar);
    }
    if (tape_next_ > tape_end_) return;
    const BarTape::Piece piece = tape_->read(tape_next_);
    tape_next_ = piece.through < tape_next_ ? tape_end_ + 1 : piece.through + 1;
    if (!piece.entries.empty()) {
      last_read_ = piece.entries.back();
      piece_start_ = {piece.entries.front()->offset, piece.entries.front()->recorded_at};
    }
    for (const EntryPtr& entry : piece.entries)
      for (const Event& event : entry->events)
        if (const auto* bar = std::get_if<BarObserved>(&event.body);
            bar && !boundary::is_future(bar->closed_at, entry->recorded_at))
          ahead_.emplace_back(bar->product, DatedPrice{bar->close, bar->closed_at});
  }
}

ValuationPrices::TapePosition ValuationPrices::tape_position(Time at) {
  read_bars(at);
  return piece_start_;
}

bool ValuationPrices::skip_to(const TapePosition& position) {
  if (tape_end_ == 0) return true;
  if (position.first == 0 || position.first > tape_end_) return false;
  const BarTape::Piece piece = tape_->read(position.first);
  if (piece.entries.empty() || TapePosition(piece.entries.front()->offset, piece.entries.front()->recorded_at) != position)
    return false;
  tape_next_ = position.first;
  return true;
}

Time ValuationPrices::bars_end(Time limit) {
  read_bars(limit);
  return ahead_.empty() && closes_ahead_.empty() ? last_bar_at_ : limit;
}

std::vector<ValuationPrice> ValuationPrices::newer_bars(Time now, const std::vector<ProductId>& products) {
  read_bars(now);
  std::vector<ValuationPrice> newer;
  const auto add = [&](ProductId product) {
    const auto bar = last_bars_.find(product);
    if (bar != last_bars_.end() && bar->second.at > price(product).at)
      newer.push_back({now, bar->second.at, bar->second.price, product});
  };
  for (const ProductId product : products) add(product);
  for (const auto& [product, quote] : books_.rate_quotes) add(product);
  return newer;
}

void ValuationPrices::expect_splits(const Journal& journal, Symbol account, Offset from) {
  splits_ = folded<SplitBookings>(journal, account, "split-bookings/1", [](SplitBookings& all, const Entry& entry) {
    for (const Event& event : entry.events)
      if (const PositionsConverted* split = split_in(event.body))
        all[split->product].emplace_back(BookedSplit{split->effective_at, split->new_shares, split->old_shares}, entry.offset);
  });
  for (auto& [product, bookings] : splits_)
    std::erase_if(bookings, [from](const auto& booking) { return booking.second < from; });
}

void ValuationPrices::pass_split(const Message& event) {
  if (const PositionsConverted* split = split_in(event))
    if (auto& bookings = splits_[split->product]; !bookings.empty()) bookings.erase(bookings.begin());
}

DatedPrice ValuationPrices::price(ProductId product) const {
  DatedPrice newest = newest_price(product);
  const auto all = splits_.find(product);
  if (all == splits_.end()) return newest;
  for (const auto& [split, entry] : all->second)
    if (entry <= horizon_ && newest.at > split.effective_at)
      newest.price = price_after_split(newest.price, split.old_shares, split.new_shares);
  return newest;
}

DatedPrice ValuationPrices::newest_price(ProductId product) const {
  const auto mark = books_.marks.find(product);
  const DatedPrice own = mark == books_.marks.end() ? DatedPrice{} : DatedPrice{mark->second.price, mark->second.at};
  const auto bar = applied_.find(product);
  if (bar == applied_.end() || bar->second.at <= own.at) return own;
  return {split_adjusted(books_.splits, product, bar->second.price, bar->second.at), bar->second.at};
}

DatedPrice ValuationPrices::dated_rate(const std::string& currency) const {
  const auto own = books_.rates.find(currency);
  DatedPrice newest = own == books_.rates.end() ? DatedPrice{} : DatedPrice{own->second.price, own->second.at};
  for (const auto& [product, quote] : books_.rate_quotes) {
    const auto bar = applied_.find(product);
    if (quote.currency == currency && bar != applied_.end() && bar->second.at > newest.at && bar->second.price > Price{})
      newest = {exchange_rate_of(bar->second.price, quote.inverted), bar->second.at};
  }
  return newest;
}

}  // namespace tally
