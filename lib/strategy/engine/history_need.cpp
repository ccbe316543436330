// Calculates how many warm-up bars a strategy needs for each product and timeframe. The minimum (`needed`) gives every rule a
// value. The recommended number (`wanted`) also lets recursive indicators, such as an EMA, converge.
#include "strategy/engine/history_need.hpp"

#include <algorithm>
#include <map>

namespace tally::strategy {
namespace {

// After this many periods, the first bar has a weight of 2e-9 in Wilder's smoothing and of 4e-18 in an EMA.
constexpr std::uint64_t periods_to_converge = 20;
constexpr std::uint64_t bars_for_unbounded_memory = 1'000;  // on-balance volume, and a program's own state

HistoryNeed need_of_indicator(const indicators::Spec& spec) {
  constexpr std::uint64_t bars_max = 1'000'000;
  constexpr std::array<std::string_view, 8> recursive{"adx", "atr", "ema", "macd", "minus_di", "plus_di", "rsi", "supertrend"};
  std::uint64_t bars = 0;
  for (const auto indicator = spec.make(); indicator->values().empty() && bars < bars_max; ++bars) {
    const auto price = static_cast<double>(10 + bars % 3);
    indicator->update(indicators::Bar{price, price + 1, price - 1, price, 1});
  }
  if (spec.kind().name == "obv") return {0, bars, bars_for_unbounded_memory};
  return {0, bars, std::ranges::count(recursive, spec.kind().name) > 0 ? periods_to_converge * bars : bars};
}

class NeedCollector {
 public:
  explicit NeedCollector(const Program& program) : program_(program) {
    for (std::uint32_t stream = 0; stream < program.streams.size(); ++stream) needs_.push_back({stream, 0, 0});
  }

  void add_rules(const RoleProgram& rules) {
    for (const Routine* rule : {&rules.long_when, &rules.short_when, &rules.exit_when, &rules.flat_when, &rules.stop_loss_ratio})
      add_rule(*rule, rules.role);
    for (const Routine& exit : rules.exits) add_rule(exit, rules.role);
    add_rule(rules.size_hint, rules.role);
    add_rule(rules.confidence, rules.role);
  }

  // Passes a derived series' need on to its inputs. Call it after everything that reads the series has been added.
  void add_inputs(const Derived& derived) {
    for (std::uint32_t i = 0; i < derived.inputs.size(); ++i) {
      const HistoryNeed output_need = needs_[derived.stream + i];
      add(derived.inputs[i],
          {output_need.stream, std::max<std::uint64_t>(output_need.needed, 1), std::max<std::uint64_t>(output_need.wanted, 1)});
    }
    if (!derived.inputs.empty()) return;
    // Session sums and conditions such as first_of_month depend on the last day.
    const HistoryNeed output_need = needs_[derived.stream];
    const auto day = static_cast<std::uint64_t>(ns_per_day / program_.anchor_ns);
    require_at_least({program_.streams[derived.stream].role, output_need.needed, output_need.wanted + day + 1});
  }

  void require_at_least(const HistoryNeed& to) {
    HistoryNeed& need = needs_[to.stream];
    need = {to.stream, std::max(need.needed, to.needed), std::max(need.wanted, to.wanted)};
  }

  std::vector<HistoryNeed> finish() {
    std::erase_if(needs_, [&](const HistoryNeed& need) { return need.wanted == 0 || program_.streams[need.stream].derived; });
    return std::move(needs_);
  }

 private:
  void add_rule(const Routine& rule, std::uint32_t role) {
    const std::uint64_t values = rule.crossings.empty() ? 1 : 2;
    add(rule, {role, values, values});
  }

  // `reader` specifies how many values the routine must produce, in the timeframe of `reader.stream`.
  void add(const Routine& routine, const HistoryNeed& reader) {
    for (const Instruction& from : routine.code) {
      if (from.code != Code::slot) continue;
      const Slot& slot = program_.slots[from.index];
      const HistoryNeed first_value_need = slot.computed ? need_of(program_.computed[*slot.computed].spec) : HistoryNeed{0, 1, 1};
      const bool same_timeframe = program_.streams[slot.stream].timeframe == program_.streams[reader.stream].timeframe;
      require_at_least({slot.stream, first_value_need.needed + from.back + (same_timeframe ? reader.needed - 1 : 0),
                        first_value_need.wanted + from.back + reader.wanted - 1});
    }
  }

  HistoryNeed need_of(const indicators::Spec& spec) {
    const auto [cached, is_new] = indicators_.try_emplace(spec.text());
    if (is_new) cached->second = need_of_indicator(spec);
    return cached->second;
  }

  const Program& program_;
  std::vector<HistoryNeed> needs_;  // by stream
  std::map<std::string, HistoryNeed> indicators_;
};

}  // namespace

std::vector<HistoryNeed> history_needs(const Program& program) {
  NeedCollector collector(program);
  if (const auto& external = program.extensions.program)
    for (std::uint32_t role = 0; role < program.roles.size(); ++role)
      collector.require_at_least({role, external->lookback, external->lookback + bars_for_unbounded_memory});
  for (const RoleProgram& rules : program.roles) collector.add_rules(rules);
  for (std::size_t i = program.derived.size(); i-- > 0;) collector.add_inputs(program.derived[i]);
  return collector.finish();
}

}  // namespace tally::strategy
