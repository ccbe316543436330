// Copies an existing account's setup into a backtest configuration: its profile, risk limits, broker terms, investors and fees.
#include "app/backtest/config/account_copy.hpp"

#include "actors/broker_session/broker_session.hpp"
#include "actors/investor/portfolio.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/protection/instructions.hpp"
#include "actors/treasury/plans/held_currencies.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "app/backtest/config/config_limits.hpp"
#include "app/backtest/inputs/inputs.hpp"
#include "node/account/access/node_access.hpp"
#include "node/broker/broker_config.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/failure.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/subscription_copies.hpp"
#include "persistence/atomic_file.hpp"

namespace tally::backtest {
namespace {

bool is_later_edit(const std::filesystem::path& local, const std::filesystem::path& in_force) {
  return std::filesystem::exists(local) && std::filesystem::last_write_time(local) > std::filesystem::last_write_time(in_force) &&
         read_file(local) != read_file(in_force);
}

// A stopped account applies edits to its files at the next start, so the copy includes those edits too.
void copy_profile(const DataDirectory& data, const OpenedJournal& opened, Config& config) {
  const std::filesystem::path current = ConfigDirectory(data, opened.account).current();
  const std::filesystem::path local = profile_file({}, data.path, std::string(opened.account.text()));
  config.profile_file = std::filesystem::exists(current) ? unpacked_file(current, bundled_profile) : local;
  if (is_later_edit(local, config.profile_file)) {
    if (opened.running)
      config.notes.push_back(local.string() + " has edits that are not in force. To test them, run `tally config apply` first.");
    else
      config.profile_file = local;
  }
  config.profile = read_profile(config.profile_file);
  if (!config.profile.incomplete_products.empty())
    throw ProfileError("a new product has no lot or tick yet. Run `tally config apply`, which requests them from the broker");
  for_each_named_file(config.profile, [&](std::string& path, BundleFileKind) {
    const std::filesystem::path editable = local_file(data, path), in_force = unpacked_file(current, path);
    const bool uses_editable =
        !std::filesystem::exists(in_force) ||
        (!opened.running && (is_later_edit(editable, in_force) || read_if_there(editable) == read_file(in_force)));
    path = (uses_editable ? editable : in_force).string();
  });
}

// Uses the limits in the journal, which include changes by `tally risk set`. Only a profile edit that is not yet applied
// overrides them.
template <class Limits>
void apply_recorded_limits(const Limits& recorded, const Limits& applied, Limits& limits) {
  shape::for_each_member<Limits>([&](auto member) {
    if (limits.*member.pointer == applied.*member.pointer) limits.*member.pointer = recorded.*member.pointer;
  });
}

void copy_limits(const RiskState& risk, const Profile& applied, Profile& profile) {
  apply_recorded_limits(risk.limits, applied.limits, profile.limits);
  apply_recorded_limits(risk.equity_limits, applied.equity_limits, profile.equity_limits);
  if (profile.picker_key == applied.picker_key) profile.picker_key = risk.picker_key;
  // Lift the limit on the age of marks. A live account gets fresh prices between bars, but a backtest does not.
  if (profile.clock == ClockChoice::live) profile.limits.mark_age_ms_max = nonbinding_limits().mark_age_ms_max;
  if (!risk.budgets_on && !applied.budgets) return;
  profile.budgets = {risk.budgets_on, {}};
  for (const auto& [provider, weight] : risk.budgets) profile.budgets->sources.push_back({provider, weight});
}

// Recovers the broker's fee rates and quote support from the quotes that subscriptions recorded at entry. The newest quote wins.
void apply_recorded_quotes(ShardReading& reading, BrokerSection& broker) {
  std::multimap<Time, std::pair<ProductId, BrokerQuote>> quotes;
  reading.for_each<Subscription>([&](Symbol, const Subscription::State& state) {
    if (state.quote) quotes.emplace(state.quoted_at, std::pair{state.product, *state.quote});
  });
  for (const auto& recorded : quotes) {
    const auto& [product, quote] = recorded.second;
    ProductAtBroker& terms = broker.of(product);
    if (quote.fee_rate) terms.fee_rate = quote.fee_rate;
    if (quote.status == QuoteStatus::none_with_gaps) terms.sessions = true;
    if (quote.status == QuoteStatus::none || quote.status == QuoteStatus::none_with_gaps) broker.quotes = false;
    if (quote.status == QuoteStatus::current) broker.quotes = true;
  }
}

void copy_broker_terms(const DataDirectory& data, ShardReading& reading, Config& config) {
  Profile& profile = config.profile;
  if (!profile.service.runs_broker() && reading.state<BrokerSession>(profile.account.account.symbol()).sender.empty()) return;
  BrokerSection& broker = config.broker_terms.emplace(saved_broker_terms(data.path).value_or(BrokerSection{}));
  const VenueTraits configured =
      profile.service.broker_file.empty() ? VenueTraits{} : read_broker_config(profile.service.broker_file, profile).traits;
  const Treasury::State& treasury = reading.state<Treasury>(profile.account.account.symbol());
  apply_recorded_quotes(reading, broker);
  std::erase_if(broker.products, [&](const ProductAtBroker& terms) { return !config.product(terms.product); });
  for (const ProductDefined& product : profile.products) {
    const auto& bounds = reading.state<NettingBook>(product.product.symbol()).bounds;
    if (!bounds) continue;
    broker.of(product.product).set_order_size_limits(*bounds);
    // The account has connected to the broker, so the journal's flags supersede those in the saved file.
    broker.allow_short = broker.allow_credit = true;
  }
  broker.allow_short = broker.allow_short && configured.allows_short && treasury.allows_short;
  broker.allow_credit = broker.allow_credit && configured.allows_credit && treasury.allows_credit;
  std::optional<Ratio> fee;
  for (const ProductAtBroker& terms : broker.products) fee = std::max(fee, terms.fee_rate);
  if (fee) profile.venue.taker_fee = profile.venue.maker_fee = *fee;
  for (const auto& [product, market] : treasury.markets)
    if (const auto minimum = market.orders.commission.minimum; minimum && market.terms.currency.empty())
      profile.venue.per_order_min = std::max(profile.venue.per_order_min, *minimum);
  if (broker.products.empty() && !profile.service.simulated_broker)
    config.notes.emplace_back("The broker's order sizes are unknown, because the account has not connected to it yet.");
}

// Returns the starting capital of a copied subscription or group, which is its net deposits. If those are not positive, its
// current equity is used. If its equity is below one unit, the result is zero.
Money copied_capital(const Investor::State& investor,
                     const std::function<bool(SubscriptionId, const Investor::Holding&)>& is_included, Money pool, Money unit) {
  Money net_deposits = pool, current_equity = pool;
  for (const auto& [name, held] : investor.holdings) {
    if (!is_included(name, held)) continue;
    const auto mark = investor.marks.find(held.product);
    net_deposits += held.allotted;
    current_equity += equity(held.stake, mark == investor.marks.end() ? Price{} : mark->second);
  }
  return current_equity < unit ? Money{} : whole_units(net_deposits > Money{} ? net_deposits : current_equity, unit).whole;
}

void copy_investors(ShardReading& reading, Config& config) {
  const Money unit = config.profile.account.minimum_unit;
  SubscriptionCopies copies;
  std::map<InvestorId, Money> deposits;
  reading.for_each<Investor>([&](Symbol name, const Investor::State& state) {
    copies.add(InvestorId(name), state);
    Money free_cash = state.unallotted;
    for (const auto& group : state.groups) free_cash -= group.second.pool;
    deposits[InvestorId(name)] = whole_units(std::max(free_cash, Money{}), unit).whole;
  });
  for (AddSubscription& add : copies.subscriptions) {
    const Investor::State& state = reading.state<Investor>(add.investor.symbol());
    add.capital = copied_capital(
        state, [&](SubscriptionId name, const auto&) { return name == add.subscription; }, {}, unit);
    add.minimum_unit = unit;
    if (const auto& limit = state.holdings.at(add.subscription).loss_limit; limit && limit->level < add.capital)
      add.loss_limit = limit->level;
    deposits[add.investor] += add.capital;
    if (add.capital > Money{}) config.subscriptions.push_back(add);
  }
  for (AddGroup& add : copies.groups) {
    const Investor::State& state = reading.state<Investor>(add.investor.symbol());
    const auto is_member = [&](SubscriptionId, const Investor::Holding& held) { return held.group == add.group; };
    add.capital = copied_capital(state, is_member, state.groups.at(add.group).pool, unit);
    add.minimum_unit = unit;
    add.same_open = add.same_open || config.profile.clock == ClockChoice::live;
    deposits[add.investor] += add.capital;
    if (add.capital > Money{}) config.groups.push_back(add);
  }
  config.member_changes = std::move(copies.member_changes);
  for (const auto& [investor, deposit] : deposits)
    if (deposit > Money{}) config.investors.push_back({investor, deposit});
}

// The plan as it applies to one investor: within their ceilings, and without the parts that are inactive for them.
InvestmentPlan personal_plan(const Investor::State& investor, const PlanPortfolio& portfolio, InvestmentPlan plan) {
  plan.parts.clear();
  for (const PlanPortfolio::Part& part : portfolio.parts)
    if (part.is_active)
      plan.parts.emplace_back(*part.planned).terms =
          planned_terms(investor, *part.planned, part.group ? nullptr : part.members.front().holding);
  return plan;
}

// The followers keep their copied subscriptions, and the run's first rebalance gives those the plan's weights.
void copy_plans(ShardReading& reading, const PlanRegister& recorded, Config& config) {
  for (const InvestorChoice& choice : config.investors) {
    const auto follower = recorded.followers.find(choice.investor);
    if (follower == recorded.followers.end()) continue;
    const Investor::State& investor = reading.state<Investor>(choice.investor.symbol());
    const InvestmentPlan& offered = recorded.offered.at(follower->second.plan);
    const PlanPortfolio portfolio = portfolio_of(investor, offered);
    for (const PlanPortfolio::Member& other : portfolio.others)
      if (other.is_dropped())
        std::erase_if(config.subscriptions, [&](const auto& add) { return add.subscription == other.subscription; });
    std::erase_if(config.groups, [&](const AddGroup& add) {
      return add.investor == choice.investor && std::ranges::count(portfolio.dropped_groups, add.group) > 0;
    });

    InvestmentPlan plan = personal_plan(investor, portfolio, offered);
    if (plan != offered) plan.name = PlanId("variant:" + std::to_string(config.plans.size() + 1));
    const bool reinvests = reinvestment_of(recorded, offered.name).value_or(false);
    auto same = std::ranges::find_if(config.plans, [&](const FollowedPlan& known) {
      return known.plan.parts == plan.parts && known.plan.waits_for_signal == plan.waits_for_signal &&
             known.reinvest == reinvests;
    });
    if (same == config.plans.end()) same = config.plans.insert(same, FollowedPlan{plan, {}, reinvests});
    same->investors.push_back(choice.investor);
  }
}

void copy_fees(const FeeRegister& recorded, Config& config) {
  if (!recorded.terms.empty()) config.profile.fees.clear();
  for (const auto& [scope, terms] : recorded.terms)
    if (terms.investor.empty() || std::ranges::count(config.investors, terms.investor, &InvestorChoice::investor) != 0)
      config.profile.fees.push_back(terms);
}

void copy_protection(StandingInstructions recorded, const Profile& applied, Profile& profile) {
  if (const auto edit = protection_command(profile, {}, applied.protection)) recorded = with_change(recorded, *edit);
  profile.protection = instruction_change({}, recorded).value_or(SetInstructions{});
  profile.protection.by = OperatorId("backtest");
}

// Hashes the copied settings. The profile and the strategies are left out, because their files are hashed separately.
std::string hash_of_copy(const Config& config, const PlanRegister& plans) {
  HashOfMessages hash;
  hash.add(limits_command(config.profile, {}, {}));
  if (const auto budgets = budgets_command(config.profile, {}, {})) hash.add(*budgets);
  if (const auto protection = protection_command(config.profile, {})) hash.add(*protection);
  hash.add(SetFeeTerms{{}, {}, config.profile.fees});
  for (const InvestorChoice& choice : config.investors) hash.add(DepositFunds{{}, choice.investor, choice.deposit});
  for (const AddSubscription& add : config.subscriptions) hash.add(add);
  for (const AddGroup& add : config.groups) hash.add(add);
  for (const ChangeSubscription& change : config.member_changes) hash.add(change);
  for (const auto& [name, plan] : plans.offered) hash.add(SetPlan{{}, {}, plan});
  for (const auto& [name, reinvests] : plans.reinvests)
    if (reinvests) hash.add(ReinvestIncome{{}, {}, name, Reinvestment::always});
  for (const auto& [plan, investors, reinvests] : config.plans) {
    hash.add(SetPlan{{}, {}, plan});
    for (const InvestorId investor : investors) hash.add(FollowPlan{{}, {}, investor, plan.name});
  }
  return hash.finish();
}

}  // namespace

void copy_account(const Where& where, Config& config) {
  const DataDirectory data = data_directory(where);
  if (!data.has_journal())
    throw NotFound("no account found in " + data.path.string() + ". Check --data, or create an account with `tally init`");
  const OpenedJournal opened = open_journal(where);
  ShardReading reading(*opened.journal, opened.account);
  copy_profile(data, opened, config);
  config.profile.account.reconcile_every_ms = 0;  // as in cfg/backtests/account.yaml
  const Profile applied = profile_in_force(data, opened.account);
  copy_limits(reading.state<RiskAuthority>(opened.account), applied, config.profile);
  copy_protection(reading.state<Treasury>(opened.account).instructions.in_force, applied, config.profile);
  copy_broker_terms(data, reading, config);
  copy_investors(reading, config);
  copy_fees(reading.state<Treasury>(opened.account).fees, config);
  PlanRegister plans = reading.state<Treasury>(opened.account).plans;
  for (auto& [name, plan] : plans.offered) plan = plan_as_written(reading.state<Treasury>(opened.account), plan);
  copy_plans(reading, plans, config);
  config.account = {data.path, hash_of_copy(config, plans), plans.offered};
  for (const auto& [name, reinvests] : plans.reinvests)
    if (reinvests) config.account->reinvesting_plans.insert(name);
}

Config without_account_terms(Config config) {
  Profile& profile = config.profile;
  profile.limits = nonbinding_limits();
  profile.equity_limits = {};
  profile.budgets.reset();
  profile.protection = {};
  profile.venue_reach.allow_short = profile.venue_reach.allow_credit = true;
  config.broker_terms.reset();
  config.broker.reset();
  config.resume_after_ns.reset();
  config.account.reset();
  return config;
}

}  // namespace tally::backtest
