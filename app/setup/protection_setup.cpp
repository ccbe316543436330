// The questions of `tally init` on protective stops and on who covers a shortfall. The answers are added to the YAML profile.
#include "app/setup/protection_setup.hpp"

#include <iostream>

#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/protection/instructions.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/setup/ibkr_setup.hpp"
#include "app/setup/prompt.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

std::string protective_stops_yaml(const AccountPlan& plan, const std::string& multiple) {
  if (multiple == "none" || multiple == "no") return "";
  const Ratio ratio = Ratio::parse(multiple);
  if (ratio <= Ratio{}) throw BadRequest("the multiple must be above 0, or none");
  if (plan.strategies.empty()) throw BadRequest("held parts have no stop ratio to multiply. Omit this option");
  std::string stops;
  for (const ChosenStrategy& strategy : plan.strategies) {
    if (const std::string error = instruction_error({{{SignalSourceId(strategy.name), ratio, {}}}}); !error.empty())
      throw BadRequest(error);
    stops.append(stops.empty() ? "" : ", ").append(yaml_scalar(strategy.name)).append(": ").append(ratio.text());
  }
  return "  stops: {" + stops + "}  # multiples of each entry signal's stop ratio\n";
}

bool is_yes_answer(const std::string& text) {
  if (text != "yes" && text != "no") throw BadRequest("choose yes or no");
  return text == "yes";
}

bool uses_loans(const AccountPlan& plan) {
  const bool shorts = std::ranges::any_of(plan.strategies, [](const ChosenStrategy& one) { return one.stops.goes_short; });
  return (shorts && plan.survey.terms.allow_short) ||
         (plan.offered && is_leveraged(*plan.offered) && plan.survey.terms.allow_credit);
}

}  // namespace

std::string with_protection(std::string profile, const AccountPlan& plan, const ProtectionAnswers& answers, const std::string& by,
                            bool interactive) {
  const bool has_ratios = std::ranges::any_of(
      plan.strategies, [](const ChosenStrategy& one) { return one.stops.always.value_or(true) || one.stops.example; });
  const bool offers_stops = interactive && has_ratios && !is_at_ibkr(plan);
  std::string section;
  answer_question(
      {"--stop-multiple", "Protective stop orders (a multiple of the strategy's stop distance, or none. 2 is recommended)",
       offers_stops ? "2" : "none"},
      answers.stop_multiple, offers_stops, [&](const std::string& text) { section = protective_stops_yaml(plan, text); });

  const bool asks = interactive && (plan.survey.terms.allow_short || plan.survey.terms.allow_credit);
  if (asks && answers.close_out.empty())
    std::cerr << "With a short position or leverage, one investor can lose more than they have. An account with several "
                 "investors denies such entries until you have chosen who covers that shortfall.\n";
  bool is_covered = false;
  answer_question({"--close-out", "Close-out of such positions at half their margin requirement (yes or no)", "no"},
                  answers.close_out, asks, [&](const std::string& text) {
                    is_covered = is_yes_answer(text);
                    if (is_covered) section += "  closeOut: true\n";
                  });
  answer_question({"--guarantor", "Guarantor, the investor who bears any shortfall first (a name, or none)", "none"},
                  answers.guarantor, asks, [&](const std::string& name) {
                    if (name == "none") return;
                    profile = with_yaml_value(profile, {"account", "guarantor"}, std::string(InvestorId(name).text()));
                    is_covered = true;
                  });
  answer_question({"--share-shortfall", "Let all investors share a shortfall instead (yes or no)", "no"}, answers.share_shortfall,
                  asks && !is_covered, [&](const std::string& text) {
                    if (!is_yes_answer(text)) return;
                    profile = with_yaml_value(profile, {"account", "sharedShortfall"}, "true");
                    is_covered = true;
                  });
  if (!asks && !is_covered && uses_loans(plan))
    std::cerr << "Once a second investor joins, short and leveraged entries need a choice of who covers a shortfall. Pass "
                 "--close-out, --guarantor or --share-shortfall, or use `tally protection` later.\n";
  if (section.empty()) return profile;
  const std::string name = yaml_scalar(parsed<OperatorId>(by, "--by").text());
  std::cerr << "The standing instructions are recorded in the name of " << by << ". See `tally protection show`.\n";
  return profile + "\nprotection:  # standing instructions\n  by: " + name + '\n' + section;
}

}  // namespace tally
