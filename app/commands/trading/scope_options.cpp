// The options that limit a command to one strategy, signal source, investor or subscription.
#include "app/commands/trading/scope_options.hpp"

#include <vector>

#include "app/commands/parser/parsed.hpp"

namespace tally {

std::shared_ptr<ScopeOptions> add_scope(Command command) {
  auto options = std::make_shared<ScopeOptions>();
  command.add_option("--strategy", options->strategy, "Apply only to this strategy");
  command.add_option("--source", options->source, "Apply only to this signal source");
  command.add_option("--investor", options->investor, "Apply only to this investor");
  command.add_option("--subscription", options->subscription,
                     "Apply only to this subscription (one investor following one signal source on one product)");
  return options;
}

TradingScope scope_of(const ScopeOptions& options) {
  std::vector<TradingScope> named;
  if (!options.strategy.empty())
    named.push_back({ScopeKind::source, parsed<SignalSourceId>(options.strategy, "--strategy").symbol()});
  if (!options.source.empty()) named.push_back({ScopeKind::source, parsed<SignalSourceId>(options.source, "--source").symbol()});
  if (!options.investor.empty())
    named.push_back({ScopeKind::investor, parsed<InvestorId>(options.investor, "--investor").symbol()});
  if (!options.subscription.empty())
    named.push_back({ScopeKind::subscription, parsed<SubscriptionId>(options.subscription, "--subscription").symbol()});
  if (named.size() > 1)
    throw CommandFailed(exit_usage, "specify only one of --strategy, --source, --investor and --subscription");
  return named.empty() ? TradingScope{} : named.front();
}

}  // namespace tally
