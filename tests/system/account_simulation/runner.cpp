// Runs the account simulation over a range of seeds. A failing scenario is shrunk by removing steps, and then printed.
#include "tests/system/account_simulation/runner.hpp"

#include <ostream>

#include "tests/system/account_simulation/accounting_world.hpp"
#include "tests/system/account_simulation/payment_world.hpp"
#include "tests/system/account_simulation/world.hpp"
#include "tests/support/seed_rotation.hpp"

namespace tally::account_simulation {
namespace {

void print_failure(std::uint64_t seed, const std::string& invariant, const SeedRange& range, const std::string& program,
                   std::ostream& out) {
  const Scenario shortest = shrink(range.scenario(seed), [&](const Scenario& candidate) {
    if (!range.shrinks) return false;
    HistoryLog silent(LogDetail::none);
    const std::optional<Violation> violation = run_scenario(candidate, silent);
    return violation && violation->invariant == invariant;
  });
  HistoryLog log(range.detail);
  const std::optional<Violation> violation = run_scenario(shortest, log);
  out << "Seed " << seed << ", shrunk to " << shortest.steps.size() << " steps, at a " << (shortest.spot ? "spot" : "margin")
      << " venue" << (shortest.reports_cash ? "" : " that reports no balance")
      << (shortest.has_guarantor ? ", with ann as guarantor" : "") << ":\n"
      << log.text << "Violation: " << invariant << ": " << (violation ? violation->detail : "it did not repeat") << '\n'
      << "Repeat with: TALLY_SEED=" << seed << ' ' << program << '\n'
      << std::flush;
}

}  // namespace

std::optional<Violation> run_scenario(const Scenario& scenario, HistoryLog& log) {
  try {
    if (scenario.accounting)
      AccountingWorld(scenario, log).run();
    else if (scenario.payments)
      PaymentWorld(scenario, log).run();
    else
      World(scenario, log).run();
    return std::nullopt;
  } catch (const Violation& violation) {
    return violation;
  } catch (const std::exception& failure) {
    return Violation{"nothing throws", failure.what()};
  }
}

Scenario shrink(Scenario scenario, const std::function<bool(const Scenario&)>& fails) {
  for (std::size_t size = std::max<std::size_t>(scenario.steps.size() / 2, 1);;) {
    const std::size_t before = scenario.steps.size();
    for (std::size_t end = before; end > 0; end -= std::min(end, size)) {
      Scenario candidate = scenario;
      const auto last = candidate.steps.begin() + static_cast<std::ptrdiff_t>(end);
      candidate.steps.erase(last - static_cast<std::ptrdiff_t>(std::min(end, size)), last);
      if (fails(candidate)) scenario = std::move(candidate);
    }
    if (size == 1 && scenario.steps.size() == before) return scenario;
    size = std::max<std::size_t>(size / 2, 1);
  }
}

RunSummary run_seeds(const SeedRange& range, const std::string& program, std::ostream& out) {
  constexpr std::size_t seeds_listed_max = 20;
  RunSummary summary;
  const auto run = [&](std::uint64_t seed) {
    HistoryLog log(LogDetail::none);
    if (const std::optional<Violation> violation = run_scenario(range.scenario(seed), log)) {
      summary.failures[violation->invariant].push_back(seed);
      if (!range.shrinks) print_failure(seed, violation->invariant, range, program, out);
    }
    summary.coverage.add(log.coverage);
  };
  seed_rotation::run_until(range.first, range.count, run, [&] { return range.covered && range.covered(summary.coverage); });
  for (const auto& [invariant, seeds] : summary.failures) {
    out << "\nINVARIANT VIOLATED: " << invariant << "\nIn " << seeds.size() << " of " << range.count << " seeds:";
    for (std::size_t i = 0; i < std::min(seeds.size(), seeds_listed_max); ++i) out << ' ' << seeds[i];
    out << (seeds.size() > seeds_listed_max ? " ...\n" : "\n");
    if (range.shrinks) print_failure(seeds.front(), invariant, range, program, out);
  }
  return summary;
}

}  // namespace tally::account_simulation
