// A summary of an account's denials by rule, and of its trading halts. fold() adds one journal entry to it.
#include "node/account/denials.hpp"

#include <algorithm>
#include <array>

#include "actors/subscription/rules.hpp"
#include "files/time_text.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// The reasons for which a netting book does not send an order, because the venue would reject it (docs/reference/orders.md).
constexpr std::array<Code, 5> unsent_order_codes{Code::NOT_TRADING, Code::LOT_NOT_OF_VENUE, Code::QUANTITY_BELOW_MINIMUM,
                                                 Code::NOTIONAL_BELOW_MINIMUM, Code::ORDER_DENIED};

bool is_pre_order_denial(RuleId rule) {
  return rules::leaves_unsized(rule) || std::ranges::any_of(unsent_order_codes, [&](Code code) { return rule == code; });
}

}  // namespace

void Denials::fold(const Entry& entry) {
  for (const Event& event : entry.events) {
    if (const auto* denied = get_if<RiskRejected>(&event.body))
      count(denied->rule, denied->reason, entry.at);
    else if (const auto* command = get_if<CommandDenied>(&event.body))
      count(command->rule, command->reason, entry.at);
    else if (const auto* released = get_if<IntentReleased>(&event.body)) {
      if (is_pre_order_denial(released->rule)) count(released->rule, released->reason, entry.at);
    } else if (const auto* halted = get_if<TradingHalted>(&event.body)) {
      // Temporary halts can be numerous, so a tenth of the capacity is reserved for indefinite ones.
      if (stops_.size() < (halted->until ? stops_max * 9 / 10 : stops_max))
        stops_.push_back({entry.at, halted->rule, halted->reason, halted->by, halted->scope, halted->until});
    } else if (const auto* rearmed = get_if<TradingRearmed>(&event.body)) {
      for (TradingStop& stop : stops_)
        if (!stop.until && stop.scope == rearmed->scope) stop.until = entry.at;
    }
  }
}

void Denials::count(RuleId rule, const std::string& reason, Time at) {
  DenialsOfRule& row = rules_[rule];
  if (row.count++ == 0) row.rule = rule, row.first = at;
  row.last = at;
  row.reason = reason;
}

std::vector<DenialsOfRule> Denials::by_rule() const {
  std::vector<DenialsOfRule> rows;
  for (const auto& [rule, row] : rules_) rows.push_back(row);
  std::stable_sort(rows.begin(), rows.end(), [](const auto& a, const auto& b) {
    return a.count != b.count ? a.count > b.count : a.rule.text() < b.rule.text();
  });
  return rows;
}

std::string text_of(const DenialsOfRule& denied) {
  return std::string(denied.rule.text()) + ": " + denied.reason +
         (denied.count > 1 ? " (" + std::to_string(denied.count) + " times)" : "");
}

std::string text_of(const TradingStop& stop) {
  return iso_time(stop.at) + ' ' + std::string(stop.rule.text()) + ": " + stop.reason +
         (stop.by.empty() ? "" : " (" + std::string(stop.by.text()) + ")") +
         (stop.until ? ", until " + iso_time(*stop.until) : "");
}

}  // namespace tally
