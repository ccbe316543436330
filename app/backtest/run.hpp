// One run: a configuration, its strategies and a market become an account with a history.
#pragma once

#include <atomic>
#include <memory>
#include <set>

#include "actors/host/backtest/engine.hpp"
#include "actors/host/backtest/fast_path/intent_rows.hpp"
#include "app/backtest/inputs/plan_schedule.hpp"
#include "app/backtest/prices/book_feed.hpp"
#include "app/backtest/inputs/input_checks.hpp"
#include "app/backtest/results/record.hpp"
#include "app/backtest/inputs/warm_up.hpp"
#include "node/core/market_view.hpp"
#include "node/strategies/contract_roller.hpp"
#include "persistence/journal.hpp"

namespace tally::backtest {

class Run {
 public:
  struct Listeners {
    Recorder::Listeners record;
    AccountPair::Sink journal;   // every entry; may be empty
    // Entries that differ in values alone, which `journal` does not hear then. Empty: it hears all.
    std::function<void(Symbol shard, fast_path::Form&, const fast_path::Row&)> rows;
    std::function<bool()> stop;  // may be empty
    bool curves = false;         // keep what a report draws
    bool gaps = true;            // look for bars that are missing
    bool warm_up = false;        // check whether the strategies had enough bars; see warnings()
    std::function<strategy::IndicatorSource(std::size_t)> indicators{};  // by index in config.strategies; may be empty
  };

  // `programs`: of config.strategies, in their order.
  Run(const Config& config, std::vector<strategy::ProgramPtr> programs, std::string run_id, Listeners listeners);

  // Adds bars to warm up on. Call it before take(), in time order. Only bars that close by the run's first open are used, and
  // `before` must live until then.
  void warm_up(const std::vector<MarketChunk>& before);
  // False where it was stopped.
  bool take(const MarketChunk& chunk);
  void finish();
  void count_left_out(std::uint64_t rows) { record_.happened().rows_without_price = rows; }

  std::vector<std::string> warnings() const;  // sentences for the summary

  const Recorder& record() const { return record_; }
  Engine& engine() { return engine_; }
  const Engine& engine() const { return engine_; }
  std::optional<Time> began() const { return began_; }  // the first bar's opening
  Price mark(ProductId product) const;                  // the last close, in today's shares
  const BarObserved* last_bar(ProductId product) const;  // null before the first
  std::vector<Figure> figures(const std::optional<EquityReport>& equity) const;  // which is record().equity_report()

 private:
  void begin(const MarketChunk& first);
  void set_up_account();
  void report_costs();
  void report_order_sizes(const BrokerSection& broker);
  void submit(Message message, const std::string& what);
  std::optional<CommandDenied> try_submit(Message message, Time now, const std::string& denied);
  void submit_or_throw(Message message, Time now, const std::string& denied);
  void show(const BarObserved& bar);
  std::optional<ExchangeRate> rate_of(const std::string& currency) const;
  void add_strategy(std::size_t index);
  void halt(Time now);
  void note(const Event& event);
  EngineHooks hooks();
  void open_desk(EngineHooks& hooks);
  void record_step(SignalSourceId strategy, std::vector<Message> messages, Time now);
  std::vector<strategy::Subscriber> subscribers(SignalSourceId strategy);
  std::vector<ProductId> products() const;

  // run_inputs.cpp
  std::optional<Time> next_input() const;
  void take_inputs(Time now);
  SignalSenders senders_due_by(Time time) const;
  void take_signals(Time now);
  void renew_mark(ProductId product, Time now);
  void send(const ScheduledSignal& scheduled, Time now);
  void book(const ScheduledFact& scheduled, Time now);
  bool can_be_held(ProductId product) const;

  // run_operator.cpp
  void plan_visit(Time after);
  void visit(Time now);
  void resume(Time now);
  void set_up_plans();
  void take_plan_command(Time now);
  Price current_price(ProductId product) const;

  const Config& config_;
  std::vector<strategy::ProgramPtr> programs_;
  std::string run_id_;
  Listeners listeners_;
  Recorder record_;
  MarketView market_;
  std::vector<std::span<const MarketChunk>> before_;
  std::vector<WarmUpCheck> warm_up_checks_;
  std::vector<std::string> price_warnings_;
  InputChecks input_checks_{config_};
  bool checks_denials_ = false;
  std::optional<CommandDenied> denial_;
  std::size_t next_fact_ = 0, next_signal_ = 0, next_command_ = 0, resume_keys_ = 0;
  std::optional<Time> next_visit_, halted_since_;
  const MarketChunk* chunk_ = nullptr;  // the one that is being taken
  PlanSchedule plan_schedule_{config_};
  std::vector<RebalanceInvestors> postponed_;  // until the open withdrawals are paid
  bool is_spent_ = false;                      // the money has run out, which ends the run
  Time signals_wait_until_{INT64_MIN};
  std::map<ProductId, std::pair<Time, Price>> restated_;  // a price that a fact set, until the product's next bar
  std::set<ProductId> defined_contracts_;
  std::vector<Price> half_spreads_;
  std::optional<Time> began_;
  fast_path::IntentRows speech_;
  std::optional<BookFeed> books_;
  std::optional<ContractRoller> desk_;   // where a role trades contracts
  std::unique_ptr<Journal> history_;     // of the account, only if several investors share an amount for a period
  Engine engine_;
};

// The venue's shard of that profile.
Symbol venue_shard(const Profile& profile);

}  // namespace tally::backtest
