// The bars of a file of closes in a plan's backtest. Each runs from one close to the next, so the first row is only the start,
// and a plan that acts at an open trades at the previous close.
//
// A product that signals trade keeps each close as its own open, so that no signal is filled at the close that caused it.
#pragma once

#include <deque>
#include <functional>

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

class CloseToCloseBars {
 public:
  using Read = std::function<bool(BarObserved&, std::optional<BarQuoted>&)>;
  using NoteCallback = std::function<void(const std::string&)>;

  // `closes` gives bars whose four prices are equal. `config` must outlive this object.
  CloseToCloseBars(const Config& config, ProductId product, Read closes);

  // Reads the next bar, or returns false at the end. As with any source, `bar` must hold the previous bar on entry.
  bool operator()(BarObserved& bar, std::optional<BarQuoted>& quotes);

  // Wraps the callback for a file's notes, so that one note describes these bars for all files.
  static NoteCallback with_own_note(const NoteCallback& on_note);

 private:
  Price open_of(const BarObserved& bar, Price previous_close, Time previous_at);

  Read closes_;
  std::deque<const AccountFact*> actions_;  // of the product, from the last bar's open on
  bool opens_at_previous_close_;
  bool started_ = false;
};

}  // namespace tally::backtest
