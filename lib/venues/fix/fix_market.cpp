// Builds bars from FIX market data snapshots (W) and incremental refreshes (X). An Entry is one MDEntry. Its type is '0' (bid),
// '1' (offer) or '2' (trade), and its action is '0' (new), '1' (change) or '2' (delete).
#include "venues/fix/fix_market.hpp"

#include <algorithm>

#include "venues/fix/fix_values.hpp"

namespace tally {

std::vector<FixMessage> FixMarket::subscribe(std::uint64_t logon) {
  books_.clear();
  requests_.clear();
  std::vector<FixMessage> messages;
  for (const FixSymbol& one : symbols_) {
    const std::string request = "M" + std::to_string(logon) + "N" + std::to_string(messages.size() + 1);
    requests_[request] = one.symbol;
    FixMessage message{"V", {{262, request}, {263, "1"}, {264, "1"}, {265, "1"}}};  // subscribe, top of book, incremental
    FixGroup types{267, {{{269, "2"}}}};
    if (bar_source_ == FixBarsFrom::quotes) types.entries = {{{269, "0"}}, {{269, "1"}}};
    message.groups = {types, {146, {{{55, one.symbol}}}}};
    messages.push_back(std::move(message));
  }
  return messages;
}

std::vector<FixMarket::Entry> FixMarket::entries_of(const FixMessage& message) const {
  const int delimiter_tag = message.type == "X" ? 279 : 269;
  Entry common;
  common.symbol = message.text(55);
  if (const auto subscription = requests_.find(message.text(262)); subscription != requests_.end())
    common.symbol = subscription->second;
  common.at = read_fix_time(message.text(52));
  std::vector<Entry> entries;
  std::string day;
  for (const FixField& field : message.fields) {
    if (field.tag == delimiter_tag) {
      entries.push_back(common);
      day = message.text(52).substr(0, 8);
    }
    if (entries.empty() || field.value.empty()) continue;
    Entry& entry = entries.back();
    if (field.tag == 279) entry.action = field.value.front();
    if (field.tag == 269) entry.type = field.value.front();
    if (field.tag == 55) entry.symbol = field.value;
    if (field.tag == 270) entry.price = read_fix_decimal<Price>(field.value);
    if (field.tag == 271) entry.size = read_fix_decimal<Quantity>(field.value);
    if (field.tag == 272) day = field.value;
    if (field.tag == 273) entry.at = read_fix_time(day + "-" + field.value);
  }
  return entries;
}

void FixMarket::take(const FixMessage& message, Time now) {
  for (const Entry& entry : entries_of(message)) {
    const auto listing = std::ranges::find(symbols_, entry.symbol, &FixSymbol::symbol);
    if (listing == symbols_.end()) continue;
    Book& book = books_[listing->product];
    if (entry.type == '0' || entry.type == '1') apply_quote(listing->product, entry, now);
    if (entry.type != '2' || bar_source_ != FixBarsFrom::trades || entry.action != '0' || !entry.price) continue;
    // Each snapshot repeats the latest trade, and the first snapshot's trade predates the subscription.
    const bool is_new_trade = message.type == "X" || (book.newest_trade && entry.at > *book.newest_trade);
    book.newest_trade = std::max(book.newest_trade.value_or(entry.at), entry.at);
    if (is_new_trade) add_to_bar(listing->product, *entry.price, entry.size, entry.at, now);
  }
}

void FixMarket::apply_quote(const ProductId& product, const Entry& entry, Time now) {
  Book& book = books_[product];
  (entry.type == '0' ? book.bid : book.offer) = entry.action == '2' ? std::nullopt : entry.price;
  if (bar_source_ != FixBarsFrom::quotes || !book.bid || !book.offer || *book.bid > *book.offer) return;
  const std::int64_t bid = book.bid->units();
  add_to_bar(product, Price::from_units(bid + (book.offer->units() - bid) / 2), {}, entry.at, now);
}

void FixMarket::add_to_bar(const ProductId& product, Price price, Quantity size, Time at, Time now) {
  const std::int64_t begin = at.ns - at.ns % bar_ns_;
  // The bar is already closed, or the timestamp is in the future.
  if (begin + bar_ns_ + lateness_ns <= now.ns || begin > now.ns + bar_ns_) return;
  const BarObserved new_bar{product, price, price, price, price, {}, {begin}, {begin + bar_ns_}};
  BarObserved& bar = books_[product].bars.try_emplace(begin, new_bar).first->second;
  bar.high = std::max(bar.high, price);
  bar.low = std::min(bar.low, price);
  bar.close = price;
  bar.volume += size;
}

std::vector<BarObserved> FixMarket::closed(Time now) {
  std::vector<BarObserved> done;
  for (auto& [product, book] : books_)
    while (!book.bars.empty() && book.bars.begin()->second.closed_at + lateness_ns <= now) {
      done.push_back(book.bars.begin()->second);
      book.bars.erase(book.bars.begin());
    }
  std::ranges::stable_sort(done, {}, &BarObserved::closed_at);
  return done;
}

}  // namespace tally
