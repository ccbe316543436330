// Produces the paper trading tables, which simulate each strategy on the venue's recorded bars (the tape) and the account's
// signals. The two streams are merged by time, and only complete days are processed. The first call resumes from a cache.
#include "node/views/account_books.hpp"
#include "node/views/paper_source.hpp"

#include <algorithm>

namespace tally {
namespace {

constexpr std::int64_t settled_after_ns = 10 * ns_per_s;

struct CachedPaperState {
  BarsPlace bars;
  Offset next_of_account = 1;
  PaperBook::Known book;
  std::vector<tables::StrategyPerfLatest> results;
  std::vector<tables::StrategyWeightsLatest> weights;
};
BOOST_DESCRIBE_STRUCT(CachedPaperState, (), (bars, next_of_account, book, results, weights))

// Iterates over entries from a given offset. `read` returns the next chunk and the last offset that it covers.
class EntryCursor {
 public:
  using Read = std::function<BarTape::Piece(Offset from)>;
  EntryCursor(Read read, Offset next, Offset end) : read_(std::move(read)), next_(next), through_(next - 1), end_(end) {}

  const Entry* peek() {
    while (index_ == chunk_.size()) {
      if (through_ >= end_) return nullptr;
      BarTape::Piece piece = read_(through_ + 1);
      if (piece.through <= through_) return nullptr;
      chunk_ = std::move(piece.entries);
      through_ = piece.through;
      index_ = 0;
    }
    return chunk_[index_]->offset <= end_ ? chunk_[index_].get() : nullptr;
  }
  void advance() { next_ = chunk_[index_++]->offset + 1; }
  Offset next() const { return next_; }

 private:
  const Read read_;
  Offset next_, through_, end_;
  std::vector<EntryPtr> chunk_;
  std::size_t index_ = 0;
};

BarTape::Piece read_corrected_chunk(const Journal& journal, Symbol shard, Offset from, std::optional<ClockHistory>& clock) {
  BarTape::Piece piece{journal.read(shard, from, 256), from - 1};
  if (!clock) clock = account_books(journal, shard, {}).clock;
  for (EntryPtr& entry : piece.entries)  // a wrongly dated entry would block all later ones in the merge
    if (const Time at = corrected_time(clock->corrections, *entry); at != entry->at) {
      Entry corrected = *entry;
      corrected.at = at;
      entry = std::make_shared<const Entry>(std::move(corrected));
    }
  if (!piece.entries.empty()) piece.through = piece.entries.back()->offset;
  return piece;
}

// The time of the tape's last entry.
Time last_tape_entry_time(BarTape& tape) {
  constexpr Offset piece = 256;
  for (Offset to = tape.end().value_or(0); to > 0;) {
    const Offset from = to > piece ? to - piece + 1 : 1;
    EntryPtr last;
    for (Offset at = from; at <= to;) {
      const BarTape::Piece read = tape.read(at);
      if (!read.entries.empty()) last = read.entries.back();
      if (read.through < at) break;
      at = read.through + 1;
    }
    if (last) return last->at;
    to = from - 1;
  }
  return {};
}

}  // namespace

void PaperSource::catch_up(const OpenedJournal& opened, const Visit& visit) {
  BarTape& tape = bars_.upto_now(opened);
  if (bars_.was_replaced()) next_venue_offset_ = 1;
  const Journal& journal = *opened.journal;
  const Offset end = journal.committed(opened.account);
  Time newest = last_tape_entry_time(tape);
  if (newest.ns <= settled_after_ns) return;
  newest.ns -= settled_after_ns;
  if (bars_.elsewhere()) newest = std::min(newest, end > 0 ? journal.read(opened.account, end, 1).at(0)->at : Time{});
  const Time cutoff{book_.zone().day_start(newest.ns)};
  if (next_venue_offset_ > 1 || next_account_offset_ > 1)
    advance(opened, tape, cutoff, visit);
  else if (latest_only_)
    start_from_cache<NoHistory>(opened, tape, cutoff, "paper/7", {}, visit);
  else
    start_from_cache(opened, tape, cutoff, "paper_trade_match_history/3", newest_rows<tables::PaperTradeMatchHistory>(), visit);
}

Offset PaperSource::advance(const OpenedJournal& opened, BarTape& tape, Time cutoff, const Visit& visit) {
  const Journal& journal = *opened.journal;
  const Offset end = journal.committed(opened.account);
  const Offset before = next_venue_offset_ + next_account_offset_;
  EntryCursor venue([&](Offset from) { return tape.read(from); }, next_venue_offset_, tape.end().value_or(0));
  std::optional<ClockHistory> clock;
  EntryCursor account([&](Offset from) { return read_corrected_chunk(journal, opened.account, from, clock); },
                      next_account_offset_, end);
  std::vector<tables::Change> changes;
  const auto emit = [&] {
    for (const tables::Change& change : changes) {
      remember_latest_row(change);
      visit(change);
    }
    changes.clear();
  };
  const auto if_before_cutoff = [&](const Entry* entry) { return entry && entry->at < cutoff ? entry : nullptr; };
  for (;;) {
    const Entry* const bar = if_before_cutoff(venue.peek());
    const Entry* const account_entry = if_before_cutoff(account.peek());
    if (!bar && !account_entry) break;
    if (bar && (!account_entry || bar->at <= account_entry->at)) {
      book_.take_venue(*bar, changes);
      last_venue_offset_ = bar->offset;
      venue.advance();
    } else {
      book_.take_account(*account_entry, changes);
      account.advance();
    }
    emit();
  }
  book_.pass(cutoff, changes);
  emit();
  next_venue_offset_ = venue.next();
  next_account_offset_ = account.next();
  return next_venue_offset_ + next_account_offset_ - before;
}

void PaperSource::remember_latest_row(const tables::Change& change) {
  if (const auto* result = std::get_if<tables::StrategyPerfLatest>(&change.row)) results_[result->strategyId] = *result;
  if (const auto* weight = std::get_if<tables::StrategyWeightsLatest>(&change.row)) weights_[weight->strategyId] = *weight;
}

template <class R>
void PaperSource::start_from_cache(const OpenedJournal& opened, BarTape& tape, Time cutoff, const char* name,
                                   const NewestRows<R>& newest, const Visit& visit) {
  const auto resume = [&](CachedPaperState cached) {
    if (cached.next_of_account > opened.journal->committed(opened.account) + 1)
      throw StoredError("the cache is ahead of the journal");
    PaperBook book(settings_);
    book.know(std::move(cached.book));
    book_ = std::move(book);
    next_venue_offset_ = cached.bars.next;
    last_venue_offset_ = cached.bars.last;
    next_account_offset_ = cached.next_of_account;
    const auto emit = [&](const auto& row) {
      const tables::Change change{tables::Change::What::upserted, row};
      remember_latest_row(change);
      visit(change);
    };
    for (const auto& row : cached.results) emit(row);
    for (const auto& row : cached.weights) emit(row);
  };
  const auto state = [&] {
    CachedPaperState cached{place_in(tape, next_venue_offset_, last_venue_offset_), next_account_offset_, book_.known(), {}, {}};
    for (const auto& [strategy, row] : results_) cached.results.push_back(row);
    for (const auto& [strategy, row] : weights_) cached.weights.push_back(row);
    return cached;
  };
  read_bar_table<CachedPaperState>(
      opened, bars_, tape, name, settings_, newest, visit, resume,
      [&](const Visit& on_change) { return advance(opened, tape, cutoff, on_change); }, state);
}

}  // namespace tally
