// A straight account at work in a run: takes inputs in place of the entities, keeps them until the entities take over, and tells
// the run what followed.
#pragma once

#include <boost/container/deque.hpp>
#include <functional>

#include "actors/host/backtest/newest_bars.hpp"
#include "actors/host/backtest/fast_path/account.hpp"
#include "actors/host/backtest/fast_path/entry_writer.hpp"
#include "actors/host/shard/shard_core.hpp"

namespace tally::backtest::fast_path {

// An input as it was taken, so that the entities can take it after all.
struct BufferedInput {
  enum class What : std::uint8_t { signal, bar, deadline, prices };
  What what = What::signal;
  bool is_day = false;  // of a deadline
  bool known = false;   // of prices: who is told knew them already
  Direction direction;
  std::uint32_t place = 0;
  Time now;
  std::optional<Ratio> stop;
  Reached whom;     // of prices
  BarObserved bar;  // the place's newest, or the one to trade in
};

// The newest price of a place when a deadline came.
struct PriceAtDeadline {
  Price price;
  Time at;  // ns 0: it had none
};

// Grows by large steps, and moves nothing.
template <class T>
using Kept = boost::container::deque<T, void, boost::container::deque_options_t<boost::container::block_bytes<1 << 16>>>;

// How often what happened that nobody was told of.
struct SkippedCounts {
  std::uint64_t events = 0, signals = 0, orders = 0, alerts = 0;

  SkippedCounts& operator+=(const SkippedCounts& more) {
    events += more.events;
    signals += more.signals;
    orders += more.orders;
    alerts += more.alerts;
    return *this;
  }
};

class FastPath {
 public:
  // Hears of each fill: an entry with its FillSplit alone, which is reused after the call returns.
  using OnFill = std::function<void(const Entry&)>;

  static constexpr std::size_t kept_bytes_max = 150'000'000;  // then the entities catch up

  FastPath(Account account, OnFill on_fill, const NewestBars& newest, std::string price_source);
  FastPath(const FastPath&) = delete;

  // From here on entries are kept, too.
  void write(DeterministicHost& account, DeterministicHost& venue, const Keeper& keeper);

  const Account& account() const { return account_; }

  Deadline deadline_of(bool is_day, Time at) const;

  // False: not the usual way. Nothing was taken then.
  bool signal(std::size_t place, const StrategyIntent& intent);
  bool trade(std::size_t place, const BarObserved& bar);
  bool deadline();
  // Tells who waits for the newest prices: all, or right after an input of this place those whom it concerns.
  bool tell(Time now, bool all, std::size_t place = Reached::nobody);

  // In order. The prices that a deadline found stand one after another, those of each deadline as many as there are places.
  const Kept<BufferedInput>& taken() const { return taken_; }
  const Kept<PriceAtDeadline>& found() const { return found_; }
  // The strategy's word that was taken, without what it had read.
  StrategyIntent word_of(const BufferedInput& signal) const;

  SkippedCounts& untold() { return untold_; }
  const SkippedCounts& untold() const { return untold_; }

 private:
  void look();
  void write_deadline(bool is_day, Time at, bool next);
  void write_prices(const BufferedInput& taken);
  MarkCaptured mark_of(std::size_t place) const;
  BufferedInput& note(BufferedInput::What what, std::size_t place, Time now);

  Account account_;
  OnFill on_fill_;
  const NewestBars& newest_;                 // by place
  std::uint64_t looked_ = ~std::uint64_t{};  // at which of them
  std::string price_source_;
  std::optional<EntryWriter> pen_;
  std::vector<OrderNames> names_;                        // by place
  std::vector<std::size_t> by_name_;                     // places, ascending by product
  std::vector<std::optional<StrategyIntent>> speakers_;  // by place: what all words of one version share
  Kept<BufferedInput> taken_;
  Kept<PriceAtDeadline> found_;
  std::vector<ProductId> marked_;  // by the deadline under way
  DeadlineValues said_;
  SkippedCounts untold_;
  Entry fill_;
};

}  // namespace tally::backtest::straight
