// The bars that a venue recorded, in its order, with a cursor: what strategies, tables and paper accounts read, wherever the
// venue is.
// Two sources: the venue's shard in this node's journal (journal_bar_tape.hpp), and a venue process that is asked for it
// (remote_bar_tape.hpp).
//
// Laws
//  - Read from `from` to the end, piece by piece, the entries are the same whoever reads and however often: those of the venue's
//    journal that hold bars or say what the venue is like, with their offsets, moments and producers.
//  - A piece is bounded; what is read was durable at the venue.
//  - Offsets are valid within one generation(). Bars are in time order, except for those that arrived after their time step.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <stdexcept>

#include "persistence/journal.hpp"
#include "venues/market_queries.hpp"

namespace tally {

// The source cannot be read now; why, in one line. To be tried again.
struct TapeUnavailable : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class BarTape {
 public:
  struct Piece {
    std::vector<EntryPtr> entries;
    Offset through = 0;    // everything up to here was looked at; from - 1 only where there is nothing more
  };

  virtual ~BarTape() = default;

  virtual Symbol shard() const = 0;                  // of the venue; intents name the tape by it
  // What may be read by now; nothing: not known yet. Never waits.
  virtual std::optional<Offset> end() = 0;
  virtual Piece read(Offset from) = 0;               // throws TapeUnavailable; never beyond end()
  virtual void stop() {}                             // ends a read that waits; from any thread

  // Rises when the venue's journal turns out to be another one, for example in a new directory. A reader then discards the piece
  // that it has just read, starts again at offset 1, and skips the bars that it knows by their time.
  virtual std::uint64_t generation() const { return 0; }
  // Unless the phase is `live`, more missed bars or their splits are still to come.
  virtual BarProgress progress() const { return {}; }
  // Whether a reader that has taken everything up to `read` has the whole backlog.
  bool is_caught_up(Offset read);
  // One page, which may take as long as the broker's timeout. See history_download.hpp.
  virtual HistoryReply history(const BarQuery&) { return {}; }

  // A reader that has taken everything up to `read` need not wait for a bar of the product that closes at or before this time.
  Time closed_through(ProductId product, Offset read) const;
  // Declares that the tape now has all bars of these products up to `time`.
  void close_step(std::span<const ProductId> products, Time time);
  // Between these two calls a feed appends missed bars, and no reader is caught up.
  void begin_backlog() { ++backlogs_; }
  void end_backlog() {
    --backlogs_;
    more();
  }

  // Called where end() may have risen, by one listener at most; from any thread, briefly.
  void listen(std::function<void()> call) {
    std::lock_guard lock(listener_mutex_);
    listener_ = std::move(call);
  }
  void more() {
    std::lock_guard lock(listener_mutex_);
    if (listener_) listener_();
  }

 private:
  struct ClosedStep {
    Time time{};
    Offset offset = 0;
  };

  std::atomic<int> backlogs_{0};
  mutable std::mutex closed_mutex_;
  std::map<ProductId, ClosedStep> closed_;
  std::mutex listener_mutex_;
  std::function<void()> listener_;
};

// Takes everything from `from` up to the end as it was at the call. Returns where to go on; throws TapeUnavailable.
template <class Visit>
Offset read_tape(BarTape& tape, Offset from, Visit visit) {
  const auto end = tape.end();
  if (!end) throw TapeUnavailable("the venue has not yet reported the end of its journal");
  while (from <= *end) {
    const BarTape::Piece piece = tape.read(from);
    for (const EntryPtr& entry : piece.entries) visit(*entry);
    if (piece.through < from) break;
    from = piece.through + 1;
  }
  return from;
}

// Whether the tape has this entry, which was read over another connection. False for null. Throws TapeUnavailable.
bool still_holds(BarTape& tape, const EntryPtr& entry);

// What a tape has of `entry`: its bars and the venue's settings; nothing where there are none.
EntryPtr taped_part_of(const EntryPtr& entry);

// The next piece of the venue's journal, up to `end`.
BarTape::Piece taped_piece(const Journal& journal, Symbol venue, Offset from, Offset end);

}  // namespace tally
