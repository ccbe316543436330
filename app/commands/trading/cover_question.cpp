#include "app/commands/trading/cover_question.hpp"

#include <iostream>

#include "actors/treasury/plans/plans.hpp"
#include "app/commands/operations/config_commands.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/trading/protection_commands.hpp"
#include "app/setup/prompt.hpp"
#include "node/account/bundle/bundle_checks.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/core/fresh_key.hpp"
#include "node/operations/cover_task.hpp"
#include "node/views/protection.hpp"

namespace tally {
namespace {

void set_account_key(const CommandLine& line, const std::string& key, const std::optional<std::string>& value) {
  std::uint64_t version = 0;
  const std::string profile = config_file_text(line.where, bundled_profile, version);
  apply_config_files(line, {{bundled_profile, with_yaml_value(profile, {"account", key}, value)}}, version,
                     "choose who covers a shortfall");
}

// Only a held part, or a strategy whose rules have no short entry, is known to stay long.
bool may_sell_short(const Where& where, Symbol account, std::vector<SignalSourceId> sources) {
  std::erase_if(sources, [](SignalSourceId source) { return source.empty() || source == holding_source(); });
  if (sources.empty()) return false;
  for (const strategy::ProgramPtr& program : load_strategies(profile_in_force(data_directory(where), account))) {
    const std::vector<StrategyRules>& rules = program->definition.rules;
    if (!rules.empty() && std::ranges::all_of(rules, [](const StrategyRules& rule) { return rule.short_when.empty(); }))
      std::erase(sources, program->definition.strategy);
  }
  return !sources.empty();
}

void choose_cover(const CommandLine& line, const std::string& answer) {
  if (answer == "close-out") return set_close_out(line, {fresh_key(), parsed<OperatorId>(line.by, "--by"), {}, true});
  if (answer == "share") return set_shared_shortfall(line, true);
  if (answer == "guarantor")
    return answer_question({"", "Guarantor, usually the manager"}, "", true,
                           [&](const std::string& name) { set_guarantor(line, name); });
  if (answer == "long-only") {
    ChangeLimits change{fresh_key(), parsed<OperatorId>(line.by, "--by"), {}, {}, {"allow_short"}};
    change.limits.allow_short = false;
    return submit_and_print(line, change);
  }
  if (answer != "later") throw BadRequest("choose one of the listed answers");
}

}  // namespace

void set_guarantor(const CommandLine& line, const std::optional<std::string>& investor) {
  if (investor) {
    const OpenedJournal opened = open_journal(line.where);
    ShardReading reading(*opened.journal, opened.account);
    if (!reading.state<Treasury>(opened.account).account_index.contains(parsed<InvestorId>(*investor, "INVESTOR")))
      throw CommandFailed(exit_not_found,
                          "there is no investor '" + *investor + "'. Check the name, or book their deposit first.");
  }
  set_account_key(line, "guarantor", investor);
}

void set_shared_shortfall(const CommandLine& line, bool is_shared) {
  set_account_key(line, "sharedShortfall", is_shared ? "true" : "false");
}

void ask_who_covers(const CommandLine& line, const std::vector<SignalSourceId>& sources) {
  if (line.json || !is_person_typing()) return;
  bool denies_shorts = false;
  {
    const OpenedJournal opened = open_journal(line.where);
    ShardReading reading(*opened.journal, opened.account);
    denies_shorts = loans_awaiting_cover(reading, opened.account).shorts;
    if (!cover_task(reading, opened.account) && !(denies_shorts && may_sell_short(line.where, opened.account, sources))) return;
  }
  std::cerr << "With a short position or leverage, one investor can lose more than they have. Who covers that shortfall?\n"
               "  close-out  Such positions are closed before the investor's equity is gone (recommended)\n"
               "  guarantor  One investor bears it first\n"
               "  share      All investors share it, even those who hold only cash\n"
            << (denies_shorts ? "  long-only  Nobody, because the account never sells short\n" : "")
            << "  later      Such entries stay denied\n";
  answer_question({"", "Your choice", "later"}, "", true, [&](const std::string& answer) { choose_cover(line, answer); });
}

}  // namespace tally
