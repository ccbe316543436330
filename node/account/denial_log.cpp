// Logs the denials in each journal entry, with a rate limit per rule.
#include "node/account/denial_log.hpp"

#include <spdlog/spdlog.h>

#include "node/account/denials.hpp"

namespace tally {
namespace {

bool may_deny(const Event& event) {
  return std::holds_alternative<RiskRejected>(event.body) || std::holds_alternative<CommandDenied>(event.body) ||
         std::holds_alternative<IntentReleased>(event.body);
}

}  // namespace

void DenialLog::take(const Entry& entry, Clock::time_point now) {
  if (std::none_of(entry.events.begin(), entry.events.end(), may_deny)) return;
  Denials denials;
  denials.fold(entry);
  for (const DenialsOfRule& denied : denials.by_rule()) {
    const auto [logged, first] = last_logged_.try_emplace(denied.rule);
    if (!first && now - logged->second.at < between_lines) {
      logged->second.suppressed += denied.count;
      continue;
    }
    const std::string suppressed_note =
        logged->second.suppressed == 1  ? " (1 earlier denial was not logged)"
        : logged->second.suppressed > 1 ? " (" + std::to_string(logged->second.suppressed) + " earlier denials were not logged)"
                                        : "";
    spdlog::info("denied in journal entry {}: {}{}", entry.offset, text_of(denied), suppressed_note);
    logged->second = {now, 0};
  }
}

}  // namespace tally
