#include "app/gateway/api/request_doubts.hpp"

#include <boost/json.hpp>

#include "actors/treasury/treasury.hpp"
#include "node/account/admission/command_parties.hpp"
#include "node/client/investor_ids.hpp"

namespace tally {
namespace {

Doubts doubts_about_investors(Mirrors& mirrors, Symbol account, std::span<const InvestorId> named) {
  mirrors.require_loaded(account);
  return mirrors.with(account, {}, [&](AccountMirror& mirror) {
    const TreasuryState& treasury = mirror.states().state<Treasury>(account);
    Doubts doubts;
    for (const InvestorId investor : named) {
      if (std::ranges::contains(treasury.accounts, investor, &InvestorAccount::investor)) continue;
      const std::string id(investor.text()), suggestion = InvestorDirectory(treasury, mirror.books()).suggestion(id);
      if (!suggestion.empty()) doubts.push_back(std::string("there is no investor '").append(id).append("'.").append(suggestion));
    }
    return doubts;
  });
}

}  // namespace

void refuse_doubtful_request(const RequestContext& context, Doubts doubts) {
  if (context.named.flag("as_typed")) return;
  for (const char* field : {"/amount", "/capital", "/deposit", "/fact/broker_amount"}) {
    std::error_code absent;
    const boost::json::value* amount = context.body.find_pointer(field, absent);
    // A program may well compute 1.234, but it writes 1.500 as 1.5.
    if (amount && amount->is_string() && amount->get_string().ends_with('0'))
      std::ranges::move(doubts_about_amount(std::string(amount->get_string())), std::back_inserter(doubts));
  }
  refuse_doubts(doubts);
}

void refuse_doubtful_command(const RequestContext& context, Symbol account, const Message& command) {
  if (context.named.flag("as_typed") || std::holds_alternative<SendSignal>(command)) return;
  const std::string name(account.text());
  Doubts doubts = doubts_about_command(*access_running_node(context.data, name), {context.data.path, {}, name}, command);
  // An investor must not learn the names of others.
  const auto named = sees_everything(context.who) ? command_parties(command).named_investors : std::vector<InvestorId>();
  if (!named.empty() && !doubts_about_investors(context.mirrors, account, named).empty()) {
    context.mirrors.synchronize(account);  // the investor may have been added a moment ago
    std::ranges::move(doubts_about_investors(context.mirrors, account, named), std::back_inserter(doubts));
  }
  refuse_doubtful_request(context, std::move(doubts));
}

}  // namespace tally
