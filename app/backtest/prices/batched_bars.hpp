// A wrapper that reads a bar source in batches. If hundreds of sources were read one bar at a time, none would stay in the CPU
// cache.
//
// A batch ends at a note (a message for the user) or an error, which is held back until its bar is consumed. Batching therefore
// does not change the order of notes and errors across sources.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "messages/market.hpp"

namespace tally::backtest {

class BatchedBars {
 public:
  using Read = std::function<bool(BarObserved&, std::optional<BarQuoted>&)>;
  using NoteCallback = std::function<void(const std::string&)>;

  // `open` creates the source, which passes its notes to the given function.
  BatchedBars(NoteCallback on_note, const std::function<Read(const NoteCallback&)>& open)
      : on_note_(std::move(on_note)),
        read_(open(on_note_ ? [notes = notes_](const std::string& note) { notes->push_back(note); } : NoteCallback())) {}

  // Reads the next bar, or returns false at the end. As with any source, `bar` must hold the previous bar on entry.
  bool operator()(BarObserved& bar, std::optional<BarQuoted>& quotes) {
    if (next_ == size_) read_batch(bar);
    bar = bars_[next_];
    if (next_ < quotes_.size())
      quotes = quotes_[next_];
    else
      quotes.reset();
    if (++next_ == size_) return end_batch();
    __builtin_prefetch(&bars_[next_]);
    __builtin_prefetch(&bars_[next_].closed_at);
    return true;
  }

 private:
  static constexpr std::size_t batch_bars = 32;

  void read_batch(BarObserved bar) try {
    next_ = size_ = 0;
    quotes_.clear();
    for (std::optional<BarQuoted> quotes; size_ < batch_bars && has_bar_ && notes_->empty(); ++size_) {
      has_bar_ = read_(bar, quotes);
      bars_[size_] = bar;
      if (!quotes) continue;
      quotes_.resize(size_);
      quotes_.push_back(quotes);
    }
  } catch (const std::exception&) {
    error_ = std::current_exception();
    ++size_;
  }

  bool end_batch() {
    for (const std::string& note : std::exchange(*notes_, {})) on_note_(note);
    if (error_) std::rethrow_exception(error_);
    return has_bar_;
  }

  std::size_t next_ = 0, size_ = 0;
  std::vector<std::optional<BarQuoted>> quotes_;  // up to the last quoted bar
  std::vector<BarObserved> bars_ = std::vector<BarObserved>(batch_bars);
  // The outcome of the batch's last read.
  bool has_bar_ = true;
  std::shared_ptr<std::vector<std::string>> notes_ = std::make_shared<std::vector<std::string>>();
  std::exception_ptr error_;
  NoteCallback on_note_;
  Read read_;
};

}  // namespace tally::backtest
