// Random accounts in random markets, run in three ways: by the entities alone, on the fast path, and on the fast path with a
// journal.
#pragma once

#include <random>

#include "actors/host/backtest/fast_path/mutations.hpp"
#include <boost/json.hpp>

#include "messages/json.hpp"
#include "messages/stored_codec.hpp"
#include "tests/app/backtest/stage.hpp"

namespace tally::backtest {

enum class RunMode { entities, fast_path, fast_path_with_journal };

// The output of a run, in a form that can be compared.
struct RunOutput {
  std::vector<std::string> lines;                        // trades, segments, samples and figures, in the order of events
  std::map<std::string, std::vector<std::byte>> states;  // serialized state of every entity and both shards
  std::map<std::string, std::vector<std::vector<std::byte>>> journal;  // entries by shard, if a journal is kept
  std::uint64_t fills = 0;
  std::uint64_t fast_inputs = 0;  // inputs that the fast path handled
  std::uint64_t steps = 0;        // engine steps
};

class World {
 public:
  explicit World(const Place& place, std::uint64_t seed)
      : random_(seed), config_(place.config(seed % 2 ? "cfg/flat.yaml" : "cfg/turn.yaml")) {
    VenueConfigured& venue = config_.profile.venue;
    venue.taker_fee = pick({Ratio{}, Ratio::parse("0.0002"), Ratio::parse("0.00137"), Ratio::parse("-0.0001")});
    venue.half_spread_ticks = pick({0, 1, 3});
    venue.slippage_ticks = pick({0, 0, 2});
    venue.slippage = pick({Ratio{}, Ratio::parse("0.0003")});
    venue.latency_ms = pick({0, 0, 0, 250, 20'000, 90'000});
    venue.participation = rarely(Ratio::parse("0.01"), Ratio{});
    venue.fills = rarely(FillModel::same_close, pick({FillModel::next_open, FillModel::next_close, FillModel::high_low_path}));
    RiskLimits& limits = config_.profile.limits;
    limits.drawdown_max = rarely(Ratio::parse("0.02"), Ratio::parse("0.9"));
    limits.daily_loss_max = rarely(Money::whole(900), Money::whole(1'000'000));
    limits.leverage_max = rarely(Ratio::parse("0.8"), Ratio::whole(5));
    limits.gross_notional_max = rarely(Money::whole(90'000), Money::whole(50'000'000));
    limits.position_max = rarely(Quantity::whole(200), Quantity::whole(1'000'000));
    limits.open_positions_max = rarely(1, 3);
    limits.allow_short = !rarely(true, false);
    limits.reservation_ttl_ms = pick({300'000, 30'000, 7'200'000});
    for (AddSubscription& add : config_.subscriptions) {
      add.terms.risk_fraction = pick({Ratio::parse("0.002"), Ratio::parse("0.01"), Ratio::whole(1)});
      add.terms.loss_max = pick({std::optional<Money>(), std::optional(Money::whole(150))});
    }
    if (!rarely(true, false)) config_.subscriptions.pop_back();  // otherwise two subscriptions share a product
    if (pick({true, false})) config_.subscriptions.pop_back();   // only one product trades
    for (ProductDefined& product : config_.profile.products) product.multiplier = pick({1, 1, 1, 10});
    config_.liquidation = pick({std::optional<Ratio>(Ratio{}), std::optional<Ratio>(), std::optional(Ratio::parse("0.05"))});
    make_bars();
    if (seed % 5 == 0) add_quotes();
    if (seed % 7 == 0) add_spikes();
    if (seed % 3 == 0) {
      config_.profile.equity_limits = {rarely(Ratio::parse("0.3"), Ratio::whole(10)),
                                       rarely(Ratio::parse("0.5"), Ratio::whole(5)),
                                       rarely(Ratio::parse("0.004"), Ratio::parse("0.5")), pick({true, false})};
      if (pick({true, false})) limits.order_notional_max = limits.gross_notional_max = limits.daily_loss_max = std::nullopt;
    }
  }

  Config& config() { return config_; }

  // Keeps the first bars of the first product, and moves them to five days of each week.
  void make_daily() {
    const ProductId product = config_.bars.front().product;
    config_.bars.resize(1);
    config_.equity_every_ns = ns_per_day;
    std::erase_if(config_.strategies, [&](const StrategyChoice& choice) { return choice.bind.front().product != product; });
    std::erase_if(config_.subscriptions, [&](const AddSubscription& add) { return add.product != product; });
    chunks_.resize(2);
    std::int64_t day = 15'000;
    for (MarketChunk& chunk : chunks_) {
      MarketChunk daily;
      for (std::size_t i = 0; i < chunk.bars.size() / 2; ++i) {
        if (chunk.series[i] != 0) continue;
        daily.append(chunk, i);
        day += day % 7 == 0 ? 3 : 1;
        daily.bars.back().opened_at = {day * ns_per_day};
        daily.bars.back().closed_at = {(day + 1) * ns_per_day};
        if (chunk.quotes_of(i)) daily.quotes.back().closed_at = daily.bars.back().closed_at;
      }
      chunk = std::move(daily);
    }
  }

  // With `step_by_step`, bars are fed one time step at a time, so the engine cannot read ahead.
  RunOutput run(RunMode mode, bool step_by_step = false) const {
    RunOutput output;
    const auto add_line = [&output](const auto&... parts) {
      std::string line;
      ((line += parts, line += ' '), ...);
      output.lines.push_back(std::move(line));
    };
    Run::Listeners listeners;
    listeners.stop = [&output] {
      ++output.steps;
      return false;
    };
    listeners.record.trade = [&](const Trade& it) {
      add_line("trade", std::to_string(it.at.ns), it.id.text(), it.order, it.key.strategy, it.key.symbol,
               it.side == Side::buy ? "buy" : "sell", it.quantity.text(), it.price.text(), it.fee.text());
    };
    listeners.record.segment = [&](const Trade&, const Segment& it) {
      add_line("closed", it.quantity.text(), it.realized.text());
    };
    listeners.record.equity = [&](Time at, Money equity, Money cash, auto) {
      add_line("equity", std::to_string(at.ns), equity.text(), cash.text());
    };
    if (mode != RunMode::fast_path)
      listeners.journal = [&](Symbol shard, const Entry& entry) {
        store_entry(entry, output.journal[std::string(shard.text())].emplace_back());
      };
    if (mode == RunMode::fast_path_with_journal)
      listeners.rows = [&](Symbol shard, fast_path::Form& form, const fast_path::Row& row) {
        const auto filled = form.fill(row);
        std::size_t begin = 0;
        for (const std::uint32_t end : form.ends()) {
          output.journal[std::string(shard.text())].emplace_back(filled.begin() + static_cast<std::ptrdiff_t>(begin),
                                                                 filled.begin() + end);
          begin = end;
        }
      };
    Run run(config_, programs_of(config_), "test", std::move(listeners));
    for (const MarketChunk& chunk : chunks_)
      if (step_by_step)
        feed_time_steps(run, chunk);
      else
        run.take(chunk);
    run.finish();
    output.fills = run.record().happened().fills;
    output.fast_inputs = run.engine().pair().went_straight();
    add_line("happened", text_of(run.record().happened()));
    add_line("cash", run.record().cash().text(), run.record().fees().text());
    for (const TradingStop& stop : run.record().stops())
      add_line("stopped", std::to_string(stop.at.ns), stop.rule.text(), stop.reason);
    for (DeterministicHost* host : {&run.engine().pair().account(), &run.engine().pair().venue()}) {
      output.states["shard " + std::string(host->core().shard().text())] = store_state(host->core().state());
      host->for_each_cell([&](AnyCell& cell) {
        std::vector<std::byte>& bytes = output.states[tally::text_of(cell.ref())];
        bytes = cell.state_bytes();
        bytes.push_back(static_cast<std::byte>(cell.sequence()));
      });
    }
    return output;
  }

 private:
  static void feed_time_steps(Run& run, const MarketChunk& chunk) {
    MarketChunk time_step;
    for (std::size_t i = 0; i < chunk.bars.size(); ++i) {
      time_step.append(chunk, i);
      if (i + 1 < chunk.bars.size() && chunk.bars[i + 1].closed_at == chunk.bars[i].closed_at) continue;
      run.take(time_step);
      time_step.clear();
    }
  }

  static std::string text_of(const Happened& happened) {
    std::string text;
    shape::for_each_member<Happened>(
        [&](auto member) { text += std::string(member.name) + '=' + std::to_string(happened.*(member.pointer)) + ' '; });
    return text;
  }

  template <class T>
  T pick(std::initializer_list<T> choices) {
    return choices.begin()[random_() % choices.size()];
  }

  // Returns `unusual` with a probability of 10 %.
  template <class T>
  T rarely(T unusual, T usual) {
    return random_() % 10 == 0 ? unusual : usual;
  }

  // Generates one-minute bars of a random walk, with gaps.
  void make_bars() {
    const Time begin{1'704'153'600 * ns_per_s};
    const std::int64_t step_ticks_max = pick({2, 10, 60});
    const std::uint64_t gap_one_in = pick({0, 0, 40});
    std::vector<std::int64_t> closes;
    for (const BarSource& bars : config_.bars) closes.push_back(config_.product(bars.product)->tick.units() * 5'000);
    for (std::size_t minute = 0; minute < 2'000; ++minute) {
      if (minute % 512 == 0) chunks_.emplace_back();
      for (std::size_t i = 0; i < closes.size(); ++i) {
        const std::int64_t tick = config_.product(config_.bars[i].product)->tick.units();
        const auto step = [&] {
          return tick *
                 (static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(2 * step_ticks_max + 1)) - step_ticks_max);
        };
        const std::int64_t open = std::max(closes[i] + (random_() % 4 == 0 ? step() : 0), 50 * tick);
        closes[i] = std::max(open + step(), 50 * tick);
        const Time opened = begin + static_cast<std::int64_t>(minute) * 60 * ns_per_s;
        if (gap_one_in != 0 && random_() % gap_one_in == 0) continue;
        const auto [low, high] = std::minmax(open, closes[i]);
        chunks_.back().bars.push_back({config_.bars[i].product, Price::from_units(open), Price::from_units(high + tick),
                                       Price::from_units(low - tick), Price::from_units(closes[i]),
                                       Quantity::whole(static_cast<std::int64_t>(random_() % 5'000)), opened,
                                       opened + 60 * ns_per_s});
        chunks_.back().series.push_back(static_cast<std::uint32_t>(i));
      }
    }
  }

  // Bids and asks for most bars.
  void add_quotes() {
    for (MarketChunk& chunk : chunks_) {
      MarketChunk quoted;
      for (std::size_t i = 0; i < chunk.bars.size(); ++i) {
        const BarObserved& bar = chunk.bars[i];
        const Price half = Price::from_units(config_.product(bar.product)->tick.units() * pick({1, 2, 7}));
        const auto side = [&](Price offset) {
          return QuoteBar{bar.open + offset, bar.high + offset, bar.low + offset, bar.close + offset};
        };
        const BarQuoted quotes{bar.product, side(-half), side(half), bar.closed_at};
        quoted.append(bar, chunk.series[i], rarely(false, true) ? &quotes : nullptr);
      }
      chunk = std::move(quoted);
    }
  }

  // A few highs far above the close, of which some liquidate a short position.
  void add_spikes() {
    for (MarketChunk& chunk : chunks_)
      for (BarObserved& bar : chunk.bars)
        if (random_() % 500 == 0) bar.high = Price::from_units(bar.high.units() * pick({2, 4, 12}));
  }

  std::mt19937_64 random_;
  Config config_;
  std::vector<MarketChunk> chunks_;
};

// Writes two backtest configurations. In turn.yaml the strategy reverses from long to short, and in flat.yaml it only exits.
inline void write_worlds(const Place& place) {
  std::string text = place.text("cfg/backtests/crossing.yaml");
  text = replaced(text, "../strategies/crossing.yaml\n    name", "strategies/turn.yaml\n    name");
  text = replaced(text, "../strategies/crossing.yaml", "strategies/turn.yaml");
  text = replaced(text, "profile: account.yaml", "profile: backtests/account.yaml");
  text = replaced(text, "{fast: 45, slow: 240, stop: 0.02}", "{fast: 3, slow: 11, stop: 0.02}");
  text = replaced(text, "{fast: 60, slow: 300, stop: 0.01}", "{fast: 4, slow: 17, stop: 0.005}");
  place.write("cfg/turn.yaml", text);
  const std::string strategy = replaced(place.text("cfg/strategies/crossing.yaml"), "rate_limit: {openings: 6, per: 1h}", "");
  place.write("cfg/strategies/turn.yaml", strategy);
  place.write("cfg/strategies/flat.yaml", replaced(strategy, "    short:", "    flat:"));
  place.write("cfg/flat.yaml", replaced(replaced(text, "turn.yaml\n    name", "flat.yaml\n    name"), "turn.yaml", "flat.yaml"));
}

inline std::string text_of(const std::vector<std::byte>& stored) {
  const Entry entry = read_entry(stored);
  std::string text = std::to_string(entry.offset) + " of " + std::to_string(entry.causation) + ", " +
                     std::to_string(entry.correlation) + ' ' + entry.producer;
  for (const Event& event : entry.events)
    text += "\n    " + tally::text_of(event.stream) + ' ' + std::to_string(event.stream_sequence) + ' ' +
            boost::json::serialize(to_json(event.body));
  return text;
}

inline std::string difference(const std::vector<std::vector<std::byte>>& one, const std::vector<std::vector<std::byte>>& other) {
  for (std::size_t i = 0; i < std::min(one.size(), other.size()); ++i)
    if (one[i] != other[i]) return text_of(one[i]) + "\n  or " + text_of(other[i]);
  return one.size() == other.size() ? "" : "one has more entries";
}

// Describes the first difference between two runs. Returns an empty string if they are equal.
inline std::string difference(const RunOutput& one, const RunOutput& other) {
  for (std::size_t i = 0; i < std::min(one.lines.size(), other.lines.size()); ++i)
    if (one.lines[i] != other.lines[i]) return one.lines[i] + "\n  or " + other.lines[i];
  if (one.lines.size() != other.lines.size()) return "one has more lines";
  if (!one.journal.empty() && !other.journal.empty())
    for (const auto& [shard, entries] : one.journal)
      if (std::string differs = difference(entries, other.journal.at(shard)); !differs.empty())
        return differs.insert(0, shard + ", ");
  for (const auto& [name, state] : one.states)
    if (!other.states.contains(name) || other.states.at(name) != state) return "the state of " + name;
  return one.states.size() == other.states.size() ? "" : "one has more entities";
}

}  // namespace tally::backtest
