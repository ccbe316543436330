#include "app/gateway/mirror/display_names.hpp"

namespace tally {

DisplayNames display_names(const TreasuryState& treasury, const AccountBooks& books) {
  DisplayNames names;
  const auto own_name = [&](InvestorId investor) {
    const auto history = books.names.find(investor);
    const bool is_named = history != books.names.end() && !history->second.empty() && !history->second.rbegin()->second.empty();
    return is_named ? history->second.rbegin()->second : std::string(investor.text());
  };
  std::map<std::string, int> name_uses;
  for (const InvestorAccount& account : treasury.accounts) ++name_uses[own_name(account.investor)];
  for (const auto& [investor, history] : books.names) {
    const std::string id(investor.text()), name = own_name(investor);
    if (name != id) names.investors[id] = {name_uses[name] > 1 ? std::string(name).append(" (" + id + ')') : name, investor};
  }

  std::map<std::tuple<InvestorIndex, ProductId, SignalSourceId>, int> uses;  // with an empty source: of all sources
  for (const SubscriptionBook& book : treasury.subscriptions)
    for (const SignalSourceId source : {SignalSourceId(), book.source})
      uses[{book.investor, book.product, source}] += book.is_retired ? 0 : 1;
  for (const SubscriptionBook& book : treasury.subscriptions) {
    const InvestorId owner = treasury.accounts[book.investor].investor;
    const auto named = names.investors.find(owner.text());
    std::string title(named == names.investors.end() ? owner.text() : named->second.text);
    title.append("'s ").append(book.product.text());
    const std::string_view source = book.source == holding_source() ? "held" : book.source.text();
    if (uses[{book.investor, book.product, {}}] > 1)
      title.append(" (").append(uses[{book.investor, book.product, book.source}] > 1 ? book.subscription.text() : source) += ')';
    names.subscriptions[std::string(book.subscription.text())] = {std::move(title), owner};
  }
  return names;
}

}  // namespace tally
