// The treasury's commands for investment plans (model portfolios): set a plan, follow one, keep a deposit in cash, rebalance,
// reinvest income and collect fees. Each part of a plan gives a weight to one signal source. A part with slots is a group, whose
// products share one pool of capital.
#include "actors/treasury/plans/plans.hpp"

#include <algorithm>

#include "actors/rules/keys/first_deposit_key.hpp"
#include "actors/rules/payments/recent_deposits.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/rules/term_checks.hpp"
#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/fees/delayed_fees.hpp"
#include "actors/treasury/display_text.hpp"
#include "actors/treasury/payouts/fractions.hpp"
#include "actors/treasury/plans/held_currencies.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "actors/rules/wording.hpp"
#include "messages/stored.hpp"

namespace tally {
namespace {

constexpr std::size_t member_product_length_max = Symbol::length_max - 12;  // leaves room for the group's name
constexpr std::size_t title_products_max = 20;                              // products listed in a group's title

FactRefusal invalid_plan(std::string reason) { return {Code::PLAN_INVALID, std::move(reason)}; }

// Empty if a part without a source is valid. A user's own source may have the name of the built-in one.
std::string held_part_error(const TreasuryState& state, const PlanPart& part) {
  if (part.slots != 0 || part.products.size() > 1) return "a part without a source holds one product. Write a part for each";
  if (part.terms.risk_fraction != Ratio::whole(1) || part.terms.leverage_max != Ratio::whole(1) || part.terms.stop_required)
    return "a part without a source is held at its full weight. Remove its risk, leverage and required stop, or name a source";
  if (state.plans.sources.contains({holding_source(), part.products.front()}))
    return "one of your sources has the name of the built-in one in this product. Name a source, and send it a long signal";
  return "";
}

InvestmentPlan with_holding_source(InvestmentPlan plan) {
  for (PlanPart& part : plan.parts)
    if (part.source.empty()) part.source = holding_source();
  return plan;
}

// Empty if the part is valid.
std::string part_error(const TreasuryState& state, const PlanPart& part) {
  if (part.source == delivery_source() || part.products.empty()) return "specify a signal source and at least one product";
  const bool is_users = !part.source.empty() && state.plans.sources.contains({part.source, part.products.front()});
  if (std::string error = part.is_held() && holds_products(state.rules) && !is_users ? held_part_error(state, part) : "";
      !error.empty())
    return error;
  if (part.weight <= Ratio{} || part.weight > Ratio::whole(1))
    return "the weight must be above 0 and at most 1. Write 60 % as 0.6";
  if (part.slots == 0 && part.products.size() > 1) return "several products form a group, so specify its number of slots";
  if (part.slots < 0 || std::max(static_cast<std::size_t>(part.slots), part.products.size()) > group_products_max)
    return "a group has from 1 to " + std::to_string(group_products_max) + " slots and products";
  if (!part.terms.active) return "a part cannot be inactive. Remove it instead";
  for (const auto& denial : {investor_checks::judge_terms(part.terms), investor_checks::judge_entry(part.entry),
                             investor_checks::judge_timing(part.timing)})
    if (denial) return denial.reason;
  for (const ProductId product : part.products) {
    const std::string name(product.text());
    const auto market = state.markets.find(product);
    if (market == state.markets.end() || market->second.terms.product.empty())
      return "the account has no product '" + name + "'. Check the name, or add it to the profile";
    if (!market->second.terms.base_currency.empty()) return name + " only converts cash, and takes no signals";
    if (part.slots > 0 && name.size() > member_product_length_max) return "the name " + name + " is too long for a group";
    if (!part.is_held() || !part.auto_convert || !completes_plan_trades(state.rules)) continue;
    if (std::string obstacle = conversion_obstacle(state, market->second.terms); !obstacle.empty())
      return obstacle.insert(0, name + " is held in a foreign currency, but ")
          .append(state.allows_credit ? ". To borrow the currency instead, write `autoConvert: false` in a plan file" : "");
  }
  return "";
}

// Excludes the operator, because a retry may come from another operator.
template <class Command>
std::uint32_t content_digest(Command command) {
  command.by = {};
  std::vector<std::byte> bytes;
  store_message(std::move(command), bytes);
  return static_cast<std::uint32_t>(fingerprint_of({reinterpret_cast<const char*>(bytes.data()), bytes.size()}));
}

// Returns false if the command is a retry or was denied.
template <class Command>
bool admit_plan_command(TreasuryCommand kind, const Command& command, TreasuryDraft& draft) {
  const IdempotencyStatus key_status = standing_in(draft.base().bookings.keys, command.key, content_digest(command));
  return passes_command_checks(kind, key_status, command.key, command.by, draft);
}

FactRefusal unknown_plan_investor(InvestorId investor) {
  return {Code::UNKNOWN_INVESTOR,
          "there is no investor '" + std::string(investor.text()) + "'. Check the name, or use `tally investor add`"};
}

bool is_being_closed(const TreasuryState& state, InvestorId investor) {
  const auto leaver = state.leavers.find(investor);
  return leaver != state.leavers.end() && !leaver->second;
}

std::vector<InvestorId> followers_of(const PlanRegister& plans, PlanId plan) {
  std::vector<InvestorId> investors;
  for (const auto& [investor, follower] : plans.followers)
    if (follower.plan == plan) investors.push_back(investor);
  return investors;
}

std::optional<FactRefusal> check_plan_command(const TreasuryState& state, const SetPlan& command, Time) {
  const PlanId name = command.plan.name;
  const bool exists = state.plans.offered.contains(name);
  if (command.action != PlanAction::create && !exists) return unknown_plan(state, name);
  if (command.action == PlanAction::create && exists)
    return FactRefusal{Code::PLAN_EXISTS,
                       "the plan " + std::string(name.text()) + " already exists. Edit it with `tally plan change`"};
  if (!exists && state.plans.offered.size() >= plans_max)
    return invalid_plan("an account has at most 100 plans. Remove one first");
  if (command.action != PlanAction::remove) return check_plan(state, command.plan);
  const std::vector<InvestorId> investors = followers_of(state.plans, name);
  if (investors.empty()) return std::nullopt;
  return FactRefusal{Code::PLAN_IN_USE, std::string(investors.front().text()) +
                                            " still follows the plan. Change that with `tally investor plan` first"};
}

// The command's first deposit, if it was declared with a value date.
std::optional<AmendBooks> dated_first_deposit(const TreasuryState& state, const FollowPlan& command) {
  const auto declared = state.plans.first_deposits.find({command.investor, command.key});
  if (!command.deposit || declared == state.plans.first_deposits.end()) return std::nullopt;
  return AmendBooks{command.key, command.by, BookingKind::deposit, command.investor, *command.deposit, declared->second};
}

std::optional<FactRefusal> check_plan_command(const TreasuryState& state, const FollowPlan& command, Time now) {
  if (command.investor.empty()) return FactRefusal{Code::NAME_MISSING, "the command names no investor"};
  if (!command.plan.empty() && !state.plans.offered.contains(command.plan)) return unknown_plan(state, command.plan);
  if (!is_display_text(command.name, display_name_bytes_max))
    return FactRefusal{Code::TEXT_INVALID, display_text_rule("a display name", display_name_bytes_max)};
  if (is_being_closed(state, command.investor))
    return FactRefusal{Code::WITHDRAWAL_IN_PROGRESS, "the investor is being closed. Retry when the payout is booked"};
  for (const auto& [number, rebalance] : state.plans.rebalances)
    if (std::ranges::binary_search(rebalance.investors, command.investor))
      return FactRefusal{
          Code::PLAN_IN_USE,
          rebalance.restores()        ? "the sales after the investor's withdrawal are under way. Retry when they are filled"
          : rebalance.collects_fees() ? "the sales for the investor's fees are under way. Retry when they are filled"
                                      : "a rebalance of the investor is under way. Retry when its sales are filled"};
  const auto index = state.account_index.find(command.investor);
  const InvestorAccount* account = index == state.account_index.end() ? nullptr : &state.accounts[index->second];
  if (!command.deposit) return account ? std::nullopt : std::optional(unknown_plan_investor(command.investor));
  if (account && (account->cash != Money{} || account->unpaid != Money{} || !account->subscriptions.empty()))
    return FactRefusal{Code::INVESTOR_EXISTS, investor_exists_text(command.investor)};
  if (const auto dated = dated_first_deposit(state, command)) {
    AmendmentPlan unused;
    return plan_amendment(state, *dated, now, unused);
  }
  const auto denial = investor_checks::judge_amount(*command.deposit, state.minimum_unit);
  return denial ? std::optional(FactRefusal{*denial.rule, denial.reason}) : std::nullopt;
}

// Rebalancing a plan skips the investors who have an open payout.
std::optional<FactRefusal> select_investors_to_rebalance(const TreasuryState& state, const RebalanceInvestors& command, Time now,
                                                         std::vector<InvestorId>& investors) {
  if (command.investor.empty() == command.plan.empty())
    return FactRefusal{Code::NAME_MISSING, "specify either an investor or a plan"};
  if (command.plan.empty() && !state.account_index.contains(command.investor)) return unknown_plan_investor(command.investor);
  if (command.investor.empty() && !state.plans.offered.contains(command.plan)) return unknown_plan(state, command.plan);
  investors = command.plan.empty() ? std::vector{command.investor} : followers_of(state.plans, command.plan);
  if (investors.empty())
    return FactRefusal{Code::UNKNOWN_INVESTOR, "no investor follows this plan. See `tally investor plan --help`"};
  std::erase_if(investors,
                [&](InvestorId investor) { return state.payouts.contains(investor) || is_being_closed(state, investor); });
  if (investors.empty()) return FactRefusal{Code::WITHDRAWAL_IN_PROGRESS, "a withdrawal is under way. Retry when it is booked"};
  for (const InvestorId investor : investors)
    if (auto doubt = check_valuation(state, state.account_index.at(investor), now)) return doubt;
  return std::nullopt;
}

// Groups the investors who owe fees by their plan. Another sale of theirs is left alone, because it may pay those fees.
std::optional<FactRefusal> select_fee_payers(const TreasuryState& state, const CollectFees& command, Time now,
                                             std::map<PlanId, std::vector<InvestorId>>& payers) {
  if (!command.investor.empty() && !command.plan.empty())
    return FactRefusal{Code::NAME_MISSING, "specify either an investor or a plan, or neither for everybody"};
  if (!command.investor.empty() && !state.account_index.contains(command.investor))
    return unknown_plan_investor(command.investor);
  if (!command.plan.empty() && !state.plans.offered.contains(command.plan)) return unknown_plan(state, command.plan);
  if (state.proof.awaits_review)
    return FactRefusal{Code::INVARIANT_BROKEN,
                       "an internal check of the books has failed. Review them first (see `tally status`)"};
  for (const auto& [investor, index] : state.account_index) {
    const InvestmentPlan* plan = plan_of(state, investor);
    const PlanId name = plan ? plan->name : PlanId{};
    const bool is_chosen = command.investor.empty() ? command.plan.empty() || command.plan == name : command.investor == investor;
    if (!is_chosen || unpaid_fees(state, investor) <= Money{}) continue;
    if (state.payouts.contains(investor) || is_being_closed(state, investor) || has_open_rebalance(state, investor)) {
      if (command.investor.empty()) continue;
      return FactRefusal{Code::WITHDRAWAL_IN_PROGRESS, "a withdrawal or another sale is under way. Retry when it has ended"};
    }
    if (auto doubt = check_valuation(state, index, now)) return doubt;
    payers[name].push_back(investor);
  }
  return std::nullopt;
}

void apply_plan_command(const SetPlan& command, TreasuryDraft& draft) {
  draft(PlanSet{command.key, command.by, with_holding_source(command.plan), command.action, plan_digest(command), draft.now()});
}

void apply_plan_command(const FollowPlan& command, TreasuryDraft& draft) {
  InvestmentPlan plan = command.plan.empty() ? InvestmentPlan{} : draft.base().plans.offered.at(command.plan);
  const std::optional<AmendBooks> dated = dated_first_deposit(draft.base(), command);
  draft(PlanFollowed{command.key, command.by, command.investor, std::move(plan),
                     dated ? Money{} : command.deposit.value_or(Money{}), plan_digest(command), draft.now()});
  if (dated) amend_books(*dated, draft);  // check_plan_command() has accepted it
  if (!command.name.empty()) draft(InvestorNamed{command.key, command.by, command.investor, command.name, draft.now()});
}

std::string part_title(const PlanPart& part) {
  std::string text = std::string(part.source.text()) + " in ";
  const std::size_t shown = std::min(part.products.size(), title_products_max);
  for (std::size_t i = 0; i < shown; ++i) text.append(i == 0 ? "" : ", ").append(part.products[i].text());
  if (shown < part.products.size()) text += " and " + std::to_string(part.products.size() - shown) + " more";
  const SubscriptionTerms& terms = part.terms;
  text += " with weight " + part.weight.text();
  if (part.slots > 0) text += ", slots " + std::to_string(part.slots);
  text += ", risk " + terms.risk_fraction.text() + ", leverage " + terms.leverage_max.text();
  text += terms.loss_max ? ", risk cap " + terms.loss_max->text() : ", no risk cap";
  text += terms.notional_max ? ", notional cap " + terms.notional_max->text() : ", no notional cap";
  return text + (terms.stop_required ? " and a required stop" : " and no required stop");
}

// The description shown to the operator who must approve the plan.
std::string plan_title(const InvestmentPlan& plan) {
  std::string text = "the plan " + std::string(plan.name.text()) + " (";
  for (const PlanPart& part : plan.parts) text += part_title(part) + "; ";
  return text + (plan.waits_for_signal ? "new money waits for the next signal)" : "new money joins open positions)");
}

}  // namespace

bool is_leveraged(const InvestmentPlan& plan) {
  return std::ranges::any_of(plan.parts, [](const PlanPart& part) { return part.terms.leverage_max > Ratio::whole(1); });
}

std::optional<FactRefusal> check_plan(const TreasuryState& state, const InvestmentPlan& plan) {
  if (plan.name.empty()) return invalid_plan("a plan requires a name");
  if (plan.parts.empty() || plan.parts.size() > plan_parts_max) return invalid_plan("a plan has from 1 to 200 parts");
  Ratio total;
  std::set<std::pair<SignalSourceId, ProductId>> followed;  // an empty product marks the source's group
  for (std::size_t i = 0; i < plan.parts.size(); ++i) {
    const PlanPart& part = plan.parts[i];
    const SignalSourceId source = part.is_held() ? holding_source() : part.source;
    const std::string error_prefix = "part " + std::to_string(i + 1) + " (" + std::string(source.text()) + "): ";
    if (const std::string error = part_error(state, part); !error.empty()) return invalid_plan(error_prefix + error);
    if (part.slots > 0 && !followed.emplace(part.source, ProductId{}).second)
      return invalid_plan(error_prefix + "the plan has a group of this source already. Merge the two");
    for (const ProductId product : part.products)
      if (!followed.emplace(source, product).second)
        return invalid_plan(error_prefix + "the plan follows this source in " + std::string(product.text()) +
                            " twice. Remove one");
    total += part.weight;
  }
  if (total <= Ratio::whole(1)) return std::nullopt;
  return invalid_plan("the weights add up to " + total.text() + ", but must add up to at most 1. The rest stays cash");
}

FactRefusal unknown_plan(const TreasuryState& state, PlanId plan) {
  std::string plan_names;
  for (const auto& [name, offered] : state.plans.offered) plan_names.append(plan_names.empty() ? "" : ", ").append(name.text());
  return {Code::UNKNOWN_PLAN, "there is no plan '" + std::string(plan.text()) + "'. " +
                                  (plan_names.empty() ? "Create it with `tally plan create`" : "The account has: " + plan_names)};
}

const InvestmentPlan* plan_of(const TreasuryState& state, InvestorId investor) {
  const auto follower = state.plans.followers.find(investor);
  return follower == state.plans.followers.end() ? nullptr : &state.plans.offered.at(follower->second.plan);
}

bool is_kept_deposit(const PlanRegister& plans, InvestorId investor, const IdempotencyKey& deposit) {
  const auto kept = plans.kept.find(investor);
  return kept != plans.kept.end() && std::ranges::any_of(kept->second.keys, [&](const IdempotencyKey& key) {
           return key == deposit || another_payment_key(key) == deposit || first_deposit_key(key) == deposit ||
                  key == rebooking_key(deposit);
         });
}

std::uint32_t plan_digest(const SetPlan& command) { return content_digest(command); }
std::uint32_t plan_digest(const FollowPlan& command) { return content_digest(command); }

std::optional<FactRefusal> apply_approved_plan(const BookingHeld& held, TreasuryDraft& draft) {
  const auto apply = [&](const auto& command) {
    auto refused = check_plan_command(draft.base(), command, draft.now());
    if (!refused) apply_plan_command(command, draft);
    return refused;
  };
  return held.plan ? apply(*held.plan) : apply(*held.following);
}

void Treasury::decide(const State& state, const SetPlan& written, const Moment& moment, Out<Events>& out) {
  SetPlan command = written;
  command.plan = without_needless_conversions(state, written.plan);
  TreasuryDraft draft(state, moment, out);
  if (!admit_plan_command(TreasuryCommand::setting, command, draft)) return;
  if (const auto refused = check_plan_command(state, command, moment.now))
    return out(CommandDenied{command.key, refused->rule, refused->reason});
  const bool is_sensitive =
      command.action == PlanAction::change || (command.action == PlanAction::create && is_leveraged(command.plan));
  if (!state.second_approval || !is_sensitive) return apply_plan_command(command, draft);
  BookingHeld held{command.key, command.by, plan_title(with_holding_source(command.plan)), {}, moment.now};
  held.plan = command;
  hold_booking(state, std::move(held), draft);
}

void Treasury::decide(const State& state, const FollowPlan& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (!admit_plan_command(TreasuryCommand::other, command, draft)) return;
  if (const auto refused = check_plan_command(state, command, moment.now))
    return out(CommandDenied{command.key, refused->rule, refused->reason});
  const std::optional<AmendBooks> dated = dated_first_deposit(state, command);
  const InvestmentPlan* plan = command.plan.empty() ? nullptr : &state.plans.offered.at(command.plan);
  const bool is_sensitive = dated || (plan && (!command.deposit || is_leveraged(*plan)));
  if (!state.second_approval || !is_sensitive) return apply_plan_command(command, draft);
  const std::string title = (plan ? plan_title(*plan) : "an account") + " for " + std::string(command.investor.text()) +
                            (command.deposit ? ", with a deposit of " + recorded_money_text(*command.deposit) : "") +
                            (dated ? " dated " + dated->date : "");
  BookingHeld held{command.key, command.by, title, {}, moment.now};
  held.following = command;
  hold_booking(state, std::move(held), draft);
}

void Treasury::decide(const State& state, const KeepCash& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (!admit_plan_command(TreasuryCommand::setting, command, draft)) return;
  if (command.deposit.empty() && !state.account_index.contains(command.investor)) {
    const FactRefusal refused = unknown_plan_investor(command.investor);
    return out(CommandDenied{command.key, refused.rule, refused.reason});
  }
  out(CashKept{command.key, command.by, command.investor, command.deposit, content_digest(command), moment.now});
}

void Treasury::decide(const State& state, const RebalanceInvestors& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (!admit_plan_command(TreasuryCommand::other, command, draft)) return;
  std::vector<InvestorId> investors;
  if (const auto refused = select_investors_to_rebalance(state, command, moment.now, investors))
    return out(CommandDenied{command.key, refused->rule, refused->reason});

  InvestmentDue first = first_rebalance_step(state, investors, moment.now);
  first.key = command.key;
  first.by = command.by;
  first.digest = content_digest(command);
  draft(std::move(first));
  await_market_for_moves(draft);
  await_open_for_rebalances(draft);
}

// A plan that waits for its approval can have the setting already.
void Treasury::decide(const State& state, const ReinvestIncome& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (!admit_plan_command(TreasuryCommand::setting, command, draft)) return;
  const auto proposes_plan = [&](const BookingHeld& held) { return held.plan && held.plan->plan.name == command.plan; };
  if (!state.plans.offered.contains(command.plan) && std::ranges::none_of(state.bookings.held, proposes_plan)) {
    const FactRefusal refused = unknown_plan(state, command.plan);
    return out(CommandDenied{command.key, refused.rule, refused.reason});
  }
  out(ReinvestmentChosen{command.key, command.by, command.plan, command.when, content_digest(command), moment.now});
}

void Treasury::decide(const State& state, const CollectFees& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (!admit_plan_command(TreasuryCommand::other, command, draft)) return;
  std::map<PlanId, std::vector<InvestorId>> payers;
  if (const auto refused = select_fee_payers(state, command, moment.now, payers))
    return out(CommandDenied{command.key, refused->rule, refused->reason});
  if (payers.empty()) payers[PlanId{}];  // an empty step records the key
  for (const auto& [plan, investors] : payers) {
    const OpenRebalance collection{command.key, command.by, plan.empty() ? InvestmentPlan{} : state.plans.offered.at(plan),
                                   {},          0,          moment.now};
    collect_fees_and_sell(collection, investors, content_digest(command), draft);
  }
}

}  // namespace tally
