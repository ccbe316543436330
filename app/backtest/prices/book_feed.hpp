// What the real market said of the products that trade in a recorded book: messages of all of them in order of time.
//
// A depth recording goes through the venue's own rules of sequence (docs/reference/market-data.md): until the first snapshot, and after a
// gap until the next, the book is not known, which an empty snapshot says. Time is the venue's own, where a message has it, and
// never goes back within a recording: what is earlier than the message before it was said then, too. Memory is that of the
// books and of the generated bars, and does not grow with a recording.
#pragma once

#include <functional>
#include <memory>

#include "market/market_data/depth_feed.hpp"
#include "app/backtest/config/config.hpp"
#include "messages/message.hpp"

namespace tally::backtest {

class BookFeed {
 public:
  // All of `config.books`, from their beginnings. Throws TextFileError where a file cannot be read.
  explicit BookFeed(const Config& config);
  ~BookFeed();
  BookFeed(BookFeed&&) noexcept;

  // When the next message was said; none after the last.
  std::optional<Time> next() const;
  // That message. Throws TextFileError with file and line where what follows it cannot be read.
  Message take();

 private:
  struct Source;
  void advance(Source& source);
  std::vector<Source> sources_;
};

// The messages of a source without a file, one by one.
std::function<std::optional<Message>()> generated_messages(const Config& config, const BookSource& book);

// One depth recording's messages as a book may take them: snapshots that hold, updates that follow, trades; book tickers are
// left out, because the book says the same.
class SequencedBook {
 public:
  explicit SequencedBook(std::function<std::optional<Message>()> recording, bool negative_prices = false);
  std::optional<Message> next();

 private:
  DepthSnapshot whole_book(const DepthSnapshot& told) const;

  std::function<std::optional<Message>()> recording_;
  std::unique_ptr<market::DepthFeed> feed_;
};

}  // namespace tally::backtest
