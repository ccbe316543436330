// The descriptions of command denials and alerts, and the reference page of all rules.
#include <array>

#include "actors/risk_authority/rules.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr auto command_denials = std::to_array<NamedRule>({
    {text_of(Code::OPERATOR_MISSING), "The command does not specify an operator."},
    {text_of(Code::LIMIT_INVALID), "A limit is negative, or a duration or count is out of range. The reason names the limit."},
    {text_of(Code::BUDGET_INVALID),
     "A budget is negative, a source is missing or listed twice, or there would be more than 1,000 budgets."},
    {text_of(Code::ALREADY_HALTED), "An operator has already halted this scope. Open entry orders are still cancelled."},
    {text_of(Code::SCOPE_UNKNOWN), "No subscription matches the source, investor or subscription to halt."},
    {text_of(Code::NOT_HALTED), "The scope to resume is not halted."},
    {text_of(Code::REARM_NOT_REQUESTED), "No resume request is pending, or a later halt cancelled it."},
    {text_of(Code::REARM_REQUEST_DIFFERS), "The confirmed number is not that of the pending resume request."},
    {text_of(Code::LOSS_STILL_EXCEEDED),
     "The drawdown or daily loss still exceeds its limit. Reset the peak, raise the limit or wait."},
    {text_of(Code::PEAK_RESET_INVALID), "A reset of the peak gives no reason, names a scope, or finds no drawdown halt."},
});

constexpr auto scoped_halts = std::to_array<NamedRule>({
    {text_of(Code::SOURCE_HALTED), "An operator halted entries for the signal source."},
    {text_of(Code::INVESTOR_HALTED), "An operator halted entries for the investor."},
    {text_of(Code::SUBSCRIPTION_HALTED), "An operator halted entries for the subscription."},
    {text_of(Code::STRATEGY_OFF), "The strategy is switched off."},
});

constexpr auto risk_alerts = std::to_array<NamedRule>({
    {text_of(Code::DRAWDOWN_EXCEEDED), "The drawdown limit was breached. Entries are halted. Raised once per breach."},
    {text_of(Code::DAILY_LOSS_EXCEEDED), "The daily loss limit was breached. Entries are halted. Raised once per breach."},
    {text_of(Code::DAILY_LOSS_PAUSE),
     "The daily loss limit was breached, and entries wait until the UTC day ends. It needs no operator."},
    {text_of(Code::CLOCK_SET_BACK),
     "The account's time was ahead, and was set back. The day's loss still counts. It needs no operator."},
    {text_of(Code::PRICE_UNCONFIRMED),
     "On the live clock, the price of a held product jumped. It does not count for the peak equity yet."},
    {text_of(Code::GROSS_NOTIONAL_EXCEEDED),
     "Price moves took gross exposure above its limit. Raised once per UTC day. Nothing is halted or closed."},
    {text_of(Code::LEVERAGE_EXCEEDED),
     "Price moves took leverage above its limit. Raised once per UTC day. Nothing is halted or closed."},
    {text_of(Code::INPUT_QUARANTINED), "An operator quarantined an input. Entries are halted."},
    {text_of(Code::INVARIANT_BROKEN), "An entity's state breaks an invariant. Entries are halted, and payouts are held."},
    {text_of(Code::ENTITY_STOPPED),
     "An entity failed repeatedly on one input. Its inputs are queued until an operator resumes it."},
    {text_of(Code::LIMITS_NOT_SPLIT),
     "A product split. `position_max` and `order_quantity_max` are in shares and are not converted."},
    {text_of(Code::REJECT_RATE),
     "There were `reject_alert_count` denials or broker rejections within `reject_alert_window_ms`. Raised once per window."},
});

}  // namespace

std::span<const NamedRule> command_rules() { return command_denials; }
std::span<const NamedRule> alert_rules() { return risk_alerts; }

std::string rules_page() {
  const std::span<const OpeningRule> table = opening_rules();
  std::string page =
      "# Risk rules\n\n"
      "This page lists every denial and alert of an account's risk authority. It is generated from the tables in\n"
      "`actors/risk_authority/`, and a test checks that it is current.\n\n"
      "## Entry denials\n\n"
      "Each batch is checked against these rules in order. The first rule that fails denies all entries in the offending\n"
      "direction and emits `RiskRejected` with the rule, a reason and the intents. The rest of the batch is checked again.\n\n"
      "For size limits, the offending direction is that of the net order. For rules 22 and 23 (the trade picker), it is the\n"
      "direction of each entry. All other rules deny both directions. A per-source rule denies only that source's entries,\n"
      "and the event names the source.\n\n"
      "Exits pass every rule. Open orders of approved batches count toward every exposure of the account and of a source.\n"
      "Amounts are converted to the account's currency. A written put counts by its strike, and a written call by its strike\n"
      "plus its premium. A currency conversion adds no exposure, and passes like an exit.\n\n"
      "`order_notional_max`, `gross_notional_max` and `daily_loss_max` stand for the amounts in force, which may be\n"
      "[fractions of equity](../configuration.md#limits-that-follow-the-equity).\n\n"
      "| # | rule | an entry is denied if |\n|---|---|---|\n";
  for (std::size_t i = 0; i < table.size(); ++i)
    page += "| " + std::to_string(i + 1) + " | `" + std::string(table[i].id) + "` | " + std::string(table[i].meaning) + " |\n";
  const auto list = [&](const char* title, const char* column, const auto& rules) {
    page += std::string("\n## ") + title + "\n\n| rule | " + column + " |\n|---|---|\n";
    for (const NamedRule& rule : rules) page += "| `" + std::string(rule.id) + "` | " + std::string(rule.meaning) + " |\n";
  };
  list("Scoped halts (checked first, for each intent)", "an entry is denied if", scoped_halts);
  list("Command denials", "the command is denied if", command_denials);
  list("Alerts", "when", risk_alerts);
  return page;
}

}  // namespace tally
