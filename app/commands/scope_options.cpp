#include "app/commands/scope_options.hpp"

#include <vector>

#include "app/commands/parsed.hpp"

namespace tally {

std::shared_ptr<ScopeOptions> add_scope(Command command) {
  auto asked = std::make_shared<ScopeOptions>();
  command.add_option("--strategy", asked->strategy, "Apply only to this strategy");
  command.add_option("--source", asked->source, "Apply only to this signal source");
  command.add_option("--investor", asked->investor, "Apply only to this investor");
  command.add_option("--subscription", asked->subscription,
                     "Apply only to this subscription (one investor following one signal source on one product)");
  return asked;
}

TradingScope scope_of(const ScopeOptions& asked) {
  std::vector<TradingScope> named;
  if (!asked.strategy.empty())
    named.push_back({ScopeKind::source, parsed<SignalSourceId>(asked.strategy, "--strategy").symbol()});
  if (!asked.source.empty()) named.push_back({ScopeKind::source, parsed<SignalSourceId>(asked.source, "--source").symbol()});
  if (!asked.investor.empty()) named.push_back({ScopeKind::investor, parsed<InvestorId>(asked.investor, "--investor").symbol()});
  if (!asked.subscription.empty())
    named.push_back({ScopeKind::subscription, parsed<SubscriptionId>(asked.subscription, "--subscription").symbol()});
  if (named.size() > 1)
    throw CommandFailed(exit_usage, "specify only one of --strategy, --source, --investor and --subscription");
  return named.empty() ? TradingScope{} : named.front();
}

}  // namespace tally
