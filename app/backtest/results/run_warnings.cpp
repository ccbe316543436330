#include "app/backtest/results/run_warnings.hpp"

#include <algorithm>
#include <set>

#include "actors/investor/groups.hpp"
#include "app/noun_count.hpp"
#include "files/time_text.hpp"
#include "market/instrument_resolver/contract_rule.hpp"
#include "strategy/engine/contract_role.hpp"

namespace tally::backtest {
namespace {

constexpr std::int64_t far_wick_parts = 5;  // a wick is far if it is longer than a fifth of the price

bool contract_has_ended(const Config& config, ProductId contract, Time at) {
  for (const StrategyChoice& choice : config.strategies)
    for (const ContractRoleChoice& role : choice.contracts)
      if (strategy::is_contract_of(role.binding.underlying, contract)) return role.rule->ends(contract.text(), at);
  return false;
}

}  // namespace

std::optional<std::string> wick_warning(const VenueFactReported& liquidation, const BarObserved& bar) {
  const bool was_long = liquidation.quantity < Quantity{};
  const Price body = was_long ? std::min(bar.open, bar.close) : std::max(bar.open, bar.close);
  const Price extreme = was_long ? bar.low : bar.high;
  const bool in_wick = was_long ? liquidation.price < body : liquidation.price > body;
  if (!in_wick || abs(extreme - body).units() <= abs(body).units() / far_wick_parts) return std::nullopt;
  return "The liquidation was caused by the " + std::string(was_long ? "low" : "high") + " of " + extreme.text() + " in the " +
         std::string(bar.product.text()) + " bar of " + iso_time(bar.opened_at) + ", which opened at " + bar.open.text() +
         " and closed at " + bar.close.text() + ". If that price is an error, correct it in the data. Otherwise lower " +
         "riskFraction or leverageMax, or set 'liquidation: none'." +
         (was_long ? " Even at leverageMax 1, fees and a gap at the entry can make a long position borrow." : "");
}

std::optional<std::string> stale_settlement_warning(const PositionsSettled& settled, const BarObserved& bar) {
  constexpr std::int64_t long_weekend_ns = 4 * ns_per_day;
  const bool held = std::ranges::any_of(settled.rows, [](const SettledRow& row) { return row.quantity != Quantity{}; });
  if (!held || settled.kind != FactKind::expiry || settled.price != bar.close ||
      settled.effective_at - bar.closed_at <= long_weekend_ns)
    return std::nullopt;
  return "The position in " + std::string(settled.product.text()) + " could not be closed, because its bars end at " +
         iso_time(bar.closed_at) + ". It was settled at expiry at that last price of " + bar.close.text() +
         ". Add the missing bars, or roll earlier.";
}

std::vector<std::string> stranded_contract_warnings(const Config& config, const Recorder& record, const Recorder::BarOf& last_bar,
                                                    Time end) {
  std::vector<std::string> warnings;
  if (config.contracts.empty()) return warnings;
  std::set<std::string> held;
  for (const OpenLot& lot : record.open_lots()) held.insert(lot.key.symbol);
  for (const std::string& name : held) {
    const ProductId contract(name);
    const BarObserved* bar = last_bar(contract);
    if (!bar || bar->closed_at >= end) continue;
    const auto failed = [&](const Roll& roll) { return roll.from == contract && !roll.left_at; };
    if (std::ranges::none_of(record.rolls().all(), failed) && !contract_has_ended(config, contract, end)) continue;
    warnings.push_back("The position in " + name + " could not be closed, because its bars end at " + iso_time(bar->closed_at) +
                       ". It stays valued at " + bar->close.text() +
                       ", so the later results are wrong. Add the missing bars, or roll earlier.");
  }
  return warnings;
}

std::vector<std::string> stranded_member_warnings(const Config& config, const Recorder& record, const Recorder::BarOf& last_bar,
                                                  Time end) {
  std::vector<std::string> warnings;
  if (config.groups.empty() && config.plans.empty()) return warnings;
  std::set<ProductId> held;
  for (const OpenLot& lot : record.open_lots()) held.emplace(lot.key.symbol);
  for (const ProductId product : held) {
    const BarObserved* bar = last_bar(product);
    const auto lists = [&](const AddGroup& group) { return std::ranges::count(group.products, product) != 0; };
    if (!bar || end - bar->closed_at <= closed_market_wait_ns ||
        (config.plans.empty() && std::ranges::none_of(config.groups, lists)))
      continue;
    warnings.push_back("The position in " + std::string(product.text()) + " cannot be closed, because its bars end at " +
                       iso_time(bar->closed_at) +
                       (config.plans.empty()
                            ? ". It keeps its slot and"
                            : ". Later payments and rebalances wait for it, so end the run there with --until. It") +
                       " stays valued at " + bar->close.text() +
                       ". Add the missing bars, or pass its merger, cash offer or delisting with --facts.");
  }
  return warnings;
}

std::vector<std::string> signal_file_warnings(const Config& config, Time began, Time end) {
  std::vector<std::string> warnings;
  for (const SignalFileSource& source : config.signal_files)
    warnings.push_back("The signals in " + std::filesystem::path(source.file).filename().string() +
                       " were not checked for look-ahead bias. Each must depend only on data from before its time.");
  const auto is_outside = [&](const ScheduledSignal& signal) { return signal.at <= began || signal.at > end; };
  if (const auto outside = static_cast<std::uint64_t>(std::ranges::count_if(config.signals, is_outside)); outside > 0)
    warnings.push_back("Ignored " + noun_count(outside, "signal") + " from before the first bar or after the last.");
  return warnings;
}

}  // namespace tally::backtest
