// An account's shard and the shard of its simulated venue on one thread: what one's effect gate releases is the other's next
// input, in the order in which it was released. What the live host does with a journal on disk between the two happens here
// at once: an entry is committed when it is appended.
//
// While everything goes its usual way and nobody keeps the entries, straight code takes the inputs in the entities' place
// (fast_path/account.hpp). Whatever else comes, or asks for an entity, first lets the entities take what came meanwhile.
//
// Laws
//  - No input is taken before everything that the one before led to, in both shards, has been taken.
//  - Which way an input went changes no state, no entry and no figure.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "actors/host/backtest/active_products.hpp"
#include "actors/host/backtest/same_close_guard.hpp"
#include "actors/host/backtest/solvency.hpp"
#include "actors/host/backtest/fast_path/fast_path.hpp"
#include "actors/host/deterministic/deterministic_host.hpp"
#include "actors/simulated_exchange/state.hpp"

namespace tally::backtest {

class AccountPair {
 public:
  // Writes the prices that an input needs beside it.
  using Capture = std::function<void(const Message& input, std::vector<Message>& captured)>;
  // Hears every entry. The entry is reused after the call returns.
  using Sink = std::function<void(Symbol shard, const Entry& entry)>;
  // The product's newest bar; null before the first.
  using LastBar = std::function<const BarObserved*(ProductId)>;
  // The newest rate of the product's currency; none if that is the account's, or has no rate yet.
  using RateOf = std::function<std::optional<ExchangeRate>(ProductId)>;

  struct Hooks {
    Capture capture;
    Sink sink;
    LastBar last_bar;
    std::string price_source = "bars";   // what a mark names
    std::optional<Ratio> liquidation{};  // the share of its positions' worth that equity must keep; none: nothing is liquidated
    std::function<void(Time)> liquidated{};  // it has been, and all that it led to is done
    fast_path::FastPath::OnFill fill{};            // of the usual way, in place of entries; empty: entities take everything
    const NewestBars* newest = nullptr;
    fast_path::Keeper keeper{};               // where entries are kept, and may be kept as rows; else both are empty
    // The same as `capture`, at the prices of these bars.
    std::function<void(std::span<const BarObserved>, const Message& input, std::vector<Message>& captured)> recall{};
    std::vector<ProductId> products{};       // with bars, in the order of their series
    RateOf rate_of{};                        // may be empty
  };

  AccountPair(Symbol account, Symbol venue, Hooks hooks);
  AccountPair(const AccountPair&) = delete;

  // Call it before the first input. The fast path records every price, so it is not used while idle products are skipped.
  void skip_idle_products(bool skips) { active_ = skips ? std::optional(ActiveProducts()) : std::nullopt; }
  ActiveProducts* active_products() { return active_ ? &*active_ : nullptr; }  // null: none is skipped
  bool is_idle(ProductId product) const { return active_ && !active_->contains(product); }
  // Call it before the first input.
  void replace_risk_watch(DeterministicHost::Watch watch) { account_.replace_watches(EntityKind::risk_authority, std::move(watch)); }

  // One input of the account and everything it leads to.
  void submit(Message message, Time now, const char* producer);
  // The same for marks that accompany no command.
  void submit_prices(std::vector<Message> marks, Time now);
  // The same of the signal that follows from a strategy's word.
  void hear(const StrategyIntent& intent, std::size_t series);
  // The venue's settings and products.
  void configure_venue(Message message, Time now);
  // A bar, for the venue to trade in.
  void show(const BarObserved& bar);
  void show(const BarObserved& bar, std::size_t series);
  // The opening of a bar (time_step.hpp). Prices are to be held from then until its close.
  bool wants_opening();
  // The same for entries that wait for the opening price. retry_at_open() is called once all bars are open.
  bool has_entries_for_open() const { return !holds_prices_ && !awaiting_open_.empty(); }
  bool has_entries_for_open(ProductId product) const { return awaiting_open_.contains(product); }
  void retry_at_open(ProductId product, Time now);
  bool fills_at_open(ProductId product) const;
  void open(const BarObserved& bar, const BarQuoted* quotes, Time now);
  // What was said in the real market of a product that trades in a recorded book.
  void show(Message said, Time now);

  // Until see(), no entity is notified of the newest closes. The fills within a bar come before its close.
  void hold_prices() {
    holds_prices_ = true;
    open_products_.clear();
  }
  // Every product has a price that is newer than its last close, so the timers of this instant need no closes added.
  void trust_captured_prices(Time now) { trusted_at_ = now; }
  // New prices, all of one moment: whoever waits for them is told. Others need not be shown: the last bars are asked for.
  void see(std::span<const BarObserved* const> bars, Time now);
  // Who waits for prices: entities of the account, and its provider.
  bool awaits_prices();
  PriceWatches::Quiet quiet(std::size_t series);
  PriceWatches::Quiet solvent(std::size_t series);  // a bar that stays within these prices causes no liquidation
  std::uint64_t quiet_changes();   // another number where quiet() or solvent() may answer otherwise

  // What can no longer be paid for is closed by the venue, at the last closes.
  void call_in(Time now);
  // The same on the way through the highs and lows of the bars that close at `now`.
  void call_in_within_bars(Time now);
  // Whether orders fill at a bar's close, so that the positions from before them are exposed to the whole bar.
  bool fills_at_next_close() const { return exchange_->settings && exchange_->settings->fills == FillModel::next_close; }

  // Whether the venue has an order that a bar could fill: of any product, of this one.
  bool needs_bars() const;
  bool needs_bars(ProductId product) const;
  bool needs_bars(std::size_t series) const;

  // The next deadline of the account, or of an order that is under way to a recorded book, and taking it at its own time.
  // The timeout of an entry order waits until the order has met the bar in which the timeout falls. It is then taken at `now`.
  std::optional<Deadline> next_deadline() const;
  Time next_deadline_at() const;  // the largest time if there is none
  bool has_deadline_by(Time time) const { return next_deadline_at() <= time; }
  void take_next_deadline(Time now);
  void take(const Deadline& deadline) { take(deadline, deadline.at); }
  void take(const Deadline& deadline, Time now);
  // Takes the leading daily bars for which the fast path has nothing to do, and returns their number (fast_path/account.hpp).
  std::size_t pass_quiet_days(std::span<const BarObserved> bars, Time before) {
    return way_ && !holds_prices_ && awaiting_open_.empty() ? way_->pass_quiet_days(bars, before) : 0;
  }

  // Between two inputs: where its entities stand, and going on from where those of another pair stood (DeterministicHost::know).
  struct Known {
    HostState account, venue;
  };
  Known known() { return {account().known(), venue().known()}; }
  void know(const Known& state) {
    account().know(state.account);
    venue().know(state.venue);
  }

  // As of now.
  DeterministicHost& account() { return by_entities(), account_; }
  DeterministicHost& venue() { return by_entities(), venue_; }
  // What went the usual way since this was asked last, and no entry said.
  fast_path::SkippedCounts untold();
  std::uint64_t went_straight() const { return went_straight_ + (way_ ? way_->inputs() : 0); }  // inputs so far
  // Every entity; of its state nothing is promised.
  template <class Visit>
  void for_each_entity(Visit visit) {
    for (DeterministicHost* host : {&account_, &venue_}) host->for_each_cell(visit);
  }

 private:
  struct Hop {
    bool to_venue;
    Message message;
  };

  struct Opening {
    BarObserved bar;
    std::optional<BarQuoted> quotes;
  };

  void open_at_venue(const Opening& opening, Time now);
  void open_if_skipped(ProductId product, Time now);
  void to_account(std::span<Message> messages, Time now, const char* producer);
  void tell_reached(Time now);
  MarkCaptured mark_of(const BarObserved& bar) const;
  void appended(bool by_venue, const Entry& entry);
  void deliver(Time now);
  void to_venue(Message message, Time now);
  void show_last_bar(ProductId product);
  void bar_to_venue(const BarObserved& bar, const BarQuoted* quotes);
  const BarQuoted* quotes_of(const BarObserved& bar) const;
  const Deadline* first_deadline() const;
  bool waits_for_open(const Deadline& deadline) const;
  bool waits_for_bar(const Deadline& deadline) const;
  void liquidate(Time at, Time now);

  bool take_deadline_in_fast_path(Time now);
  void try_straight();
  void by_entities();
  void by_entities(Time now);
  void redo(const fast_path::FastPath& way, const fast_path::BufferedInput& taken, std::size_t& found, std::size_t& quoted);
  std::optional<MarkCaptured> newest_mark(ProductId product) const;

  Symbol account_name_, venue_name_;
  Hooks hooks_;
  DeterministicHost account_, venue_;
  std::vector<Hop> hops_;      // of the cascade under way
  std::size_t hops_taken_ = 0;
  std::vector<Message> input_;
  std::vector<MarkCaptured> marks_;  // reused by see()
  std::optional<Solvency> solvency_;
  std::optional<ActiveProducts> active_;
  std::vector<Opening> skipped_openings_;  // of idle products, until their bars close
  std::set<ProductId> awaiting_open_;
  std::vector<ProductId> open_products_;  // whose bars have opened and not closed
  const SimulatedExchangeState* exchange_ = nullptr;

  std::unique_ptr<fast_path::FastPath> way_;             // while it is gone
  bool recalls_ = false;                           // entities take what came meanwhile: it was said already
  fast_path::SkippedCounts untold_;
  std::uint64_t went_straight_ = 0;
  std::uint64_t ways_ = 0;
  std::uint32_t patience_ = 1, wait_ = 0;          // signals until it is tried again
  bool holds_prices_ = false;
  std::optional<Time> trusted_at_;
  SameCloseGuard same_close_;
};

BOOST_DESCRIBE_STRUCT(AccountPair::Known, (), (account, venue))

}  // namespace tally::backtest
