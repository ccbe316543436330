// Endpoints to edit, backtest, deploy and roll back an account's strategies, and to backtest its plans.
#include "actors/treasury/treasury.hpp"
#include "app/gateway/api/config_actions.hpp"
#include "app/gateway/api/refusal_audit.hpp"
#include "app/gateway/strategies/common_start.hpp"
#include "app/gateway/strategies/deployment.hpp"
#include "app/gateway/strategies/live_comparison.hpp"
#include "app/gateway/strategies/strategy_backtest.hpp"
#include "persistence/atomic_file.hpp"
#include "strategy/engine/default_sizing.hpp"

namespace tally {
namespace {

struct DeployedStrategy {
  std::string strategy{};
  std::string file{};
  std::string text{};
  std::vector<RoleProducts> bind{};
  std::map<std::string, ParameterValue> parameters{};  // set in the profile. They override the file's defaults.
  bool warm_up = false;                                // whether it warms up on the products' price files
};
BOOST_DESCRIBE_STRUCT(DeployedStrategy, (), (strategy, file, text, bind, parameters, warm_up))

struct Deployments {
  std::uint64_t version = 0;  // the configuration version
  std::vector<DeployedStrategy> strategies{};
  std::map<std::string, std::string> examples{};  // texts, by name
};
BOOST_DESCRIBE_STRUCT(Deployments, (), (version, strategies, examples))

struct StrategyRollback {
  std::string strategy{};
  std::string version{};  // the configuration version to restore it from
};
BOOST_DESCRIBE_STRUCT(StrategyRollback, (), (strategy, version))

struct DeploymentRequest {
  std::string base{};  // the version of the configuration that is in force
  std::optional<StrategyDraft> draft{};
  std::optional<StrategyRollback> rollback{};
  std::optional<std::string> remove{};
  std::optional<bool> warm_up{};
  std::optional<std::string> reason{};
  std::optional<bool> dry_run{};
};
BOOST_DESCRIBE_STRUCT(DeploymentRequest, (), (base, draft, rollback, remove, warm_up, reason, dry_run))

struct DraftBacktestRequest {
  StrategyDraft draft{};
  std::optional<bool> recorded{};  // the account's own bars instead of the price files
  std::optional<std::string> from{}, until{};
  std::optional<std::string> capital{}, risk_fraction{}, leverage_max{};
  std::optional<std::int32_t> slots{};
};
BOOST_DESCRIBE_STRUCT(DraftBacktestRequest, (), (draft, recorded, from, until, capital, risk_fraction, leverage_max, slots))

struct PlanBacktestRequest {
  std::string plan{};
  std::optional<bool> recorded{};  // by default, only if a price file is missing
  std::optional<std::string> from{}, until{}, capital{};
  std::optional<std::string> deposit{}, withdraw{};  // such as 500/month
  std::optional<std::string> rebalance{};            // month, quarter or year
  std::optional<std::string> management_fee{};
};
BOOST_DESCRIBE_STRUCT(PlanBacktestRequest, (),
                      (plan, recorded, from, until, capital, deposit, withdraw, rebalance, management_fee))

struct DraftBacktests {
  std::string draft{};                   // the run id of the draft's backtest
  std::optional<std::string> running{};  // the run id for the deployed version, if it differs from the draft
  std::string problem{};                 // why the running version cannot be tested on these prices
};
BOOST_DESCRIBE_STRUCT(DraftBacktests, (), (draft, running, problem))

std::map<std::string, std::string> example_strategies(const std::filesystem::path& examples) {
  std::map<std::string, std::string> texts;
  if (examples.empty()) return texts;
  std::error_code none;
  for (const auto& entry : std::filesystem::directory_iterator(examples / "strategies", none)) {
    const auto text = entry.path().extension() == ".yaml" ? read_if_there(entry.path()) : std::nullopt;
    if (text && text->find("\nprogram:") == std::string::npos) texts[entry.path().stem().string()] = *text;
  }
  return texts;
}

HttpAnswer list_deployments(RequestContext& context) {
  const ConfigSnapshot config(context, context.named.text("version"));
  Deployments all{config.version(), {}, example_strategies(context.runs.places().examples)};
  for (const auto& [name, setting, text] : config.strategies())
    all.strategies.push_back({name, bundle_name(setting.file), text, role_products(setting), setting.parameters,
                              warms_up_on_price_files(config.profile(), setting)});
  return json_response(all);
}

HttpAnswer change_deployment(RequestContext& context) {
  const auto body = parse_body<DeploymentRequest>(context);
  if (body.draft.has_value() + body.rollback.has_value() + body.remove.has_value() != 1)
    throw BadRequest("specify exactly one of `draft`, `rollback` and `remove`");
  const ConfigSnapshot config(context, body.base);
  ConfigEdit edit;
  if (body.draft) edit = deployment_edit(config, compile_draft(config, *body.draft), body.warm_up);
  if (body.rollback)
    edit = strategy_rollback_edit(config, ConfigSnapshot(context, body.rollback->version), body.rollback->strategy);
  if (body.remove) edit = strategy_removal_edit(config, *body.remove);
  if (body.reason && !body.reason->empty()) edit.reason += ": " + *body.reason;
  edit.dry_run = body.dry_run.value_or(false);
  return json_response(config.apply(edit));
}

template <class Number>
Number positive_draft_number(const std::string& field, const std::string& text) {
  try {
    if (const Number number = Number::parse(text); number > Number{}) return number;
  } catch (const DecimalError& error) {
    throw BadRequest("$." + field + ": " + error.what());
  }
  throw BadRequest("$." + field + ": must be greater than zero");
}

BacktestAllocation requested_allocation(const DraftBacktestRequest& body, const StrategyDefinition& definition) {
  BacktestAllocation allocation{{}, positive_draft_number<Money>("capital", body.capital.value_or("100000"))};
  allocation.slots = body.slots.value_or(0);
  allocation.terms = strategy::default_sizing(strategy::rules_have_stops(definition).value_or(false), allocation.slots > 0);
  if (body.risk_fraction) allocation.terms.risk_fraction = positive_draft_number<Ratio>("risk_fraction", *body.risk_fraction);
  if (body.leverage_max) allocation.terms.leverage_max = positive_draft_number<Ratio>("leverage_max", *body.leverage_max);
  return allocation;
}

BacktestScope requested_scope(const RequestContext& context, const auto& body) {
  BacktestScope scope;
  if (body.from) scope.from = time_of_iso(*body.from);
  if (body.until) scope.until = time_of_iso(*body.until);
  if (scope.from && scope.until && *scope.from >= *scope.until) throw BadRequest("the period must end after it begins");
  context.mirrors.require_loaded(account_from_path(context));
  context.mirrors.with(account_from_path(context), {}, [&](AccountMirror& mirror) {
    scope.allows_short = account_allows_short(mirror);
    scope.stops = account_stops(mirror);
    if (body.recorded.value_or(false)) scope.recorded = recorded_market(mirror.books());
  });
  return scope;
}

HttpAnswer backtest_draft(RequestContext& context) {
  const auto body = parse_body<DraftBacktestRequest>(context);
  const ConfigSnapshot config(context);
  const CompiledDraft draft = compile_draft(config, body.draft);
  BacktestScope scope = requested_scope(context, body);
  const auto start = [&](const CompiledDraft& version, const std::string& label) {
    scope.title = version.name + ", " + label;
    scope.allocations = allocations_for_draft(version, requested_allocation(body, version.program->definition));
    return context.runs
        .start_prepared(prepare_backtest(config, version, scope), context.who.name, prepared_run_key(context, label))
        .id;
  };
  if (!body.draft.replaces) return json_response(DraftBacktests{start(draft, "draft")});
  const CompiledDraft running = compile_draft(config, {config.strategy(draft.name).text, draft.name});
  const bool differs = running.text != draft.text || running.setting.bind != draft.setting.bind;
  if (differs) scope.from = common_start(config, context.data, scope, {&draft, &running});
  DraftBacktests runs{start(draft, differs ? "draft" : "running version")};
  try {
    if (differs) runs.running = start(running, "running version");
  } catch (const BadRequest& error) {
    runs.problem = error.what();
  }
  return json_response(runs);
}

// Adds the signals of the plan's providers, and the recorded bars if they are needed.
void add_recorded_inputs(const RequestContext& context, const ConfigSnapshot& config, bool needs_bars, BacktestScope& scope) {
  constexpr std::size_t signals_max = 100'000;
  HistoryQuery query{.limit = signals_max};
  const auto history = context.mirrors.with(account_from_path(context), {}, [&](AccountMirror& mirror) {
    if (needs_bars) scope.recorded = recorded_market(mirror.books());
    query.upto = mirror.offset();
    return mirror.history();
  });
  const std::vector<ConfiguredStrategy> strategies = config.strategies();
  for (const PlanPart& part : scope.plan->plan.parts) {
    if (part.is_held() || std::ranges::count(strategies, part.source.text(), &ConfiguredStrategy::name) > 0) continue;
    query.source = part.source.text();
    const std::vector<SignalRow> newest_first = history->page<SignalRow>(query).rows;
    scope.plan->signals[part.source].assign(newest_first.rbegin(), newest_first.rend());
  }
}

HttpAnswer backtest_plan(RequestContext& context) {
  const auto body = parse_body<PlanBacktestRequest>(context);
  BacktestScope scope = requested_scope(context, body);
  scope.title = "Plan " + body.plan;
  TestedPlan& tested = scope.plan.emplace();
  context.mirrors.with(account_from_path(context), {}, [&](AccountMirror& mirror) {
    const PlanRegister& plans = mirror.states().state<Treasury>(mirror.account()).plans;
    for (const auto& [name, plan] : plans.offered)
      if (name.text() == body.plan) tested.plan = plan;
    const auto setting = plans.reinvests.find(tested.plan.name);
    tested.reinvest = setting != plans.reinvests.end() && setting->second;
  });
  if (tested.plan.name.empty()) throw NotFound("$.plan: the account has no such plan. Check its name");
  const ConfigSnapshot config(context);
  add_recorded_inputs(context, config, !body.recorded && !has_price_files(config, tested.plan), scope);
  tested.capital = body.capital == "0" && body.deposit
                       ? positive_draft_number<Money>("deposit", body.deposit->substr(0, body.deposit->find('/')))
                       : positive_draft_number<Money>("capital", body.capital.value_or("100000"));
  if (body.management_fee.value_or("0") != "0")
    tested.management_fee = positive_draft_number<Ratio>("management_fee", *body.management_fee);
  for (const auto& [key, value] :
       {std::pair{"deposit", body.deposit}, {"withdraw", body.withdraw}, {"rebalance", body.rebalance}})
    if (value) tested.calendar[key] = *value;
  return json_response(
      context.runs.start_prepared(prepare_plan_backtest(config, scope), context.who.name, prepared_run_key(context, "plan")));
}

HttpAnswer draft_errors(RequestContext& context) {
  const DraftCheck check = check_draft(ConfigSnapshot(context), parse_body<StrategyDraft>(context));
  if (!check.errors.empty())  // the editor repeats this request while the user types
    audit_refusal(context.users, {context.who, context.request.peer}, "POST " + context.request.path,
                  check.errors.front().message, Users::Repeats::omit);
  return json_response(check);
}

HttpAnswer strategy_comparison(RequestContext& context) {
  return json_response(live_comparison(context, context.named.text("strategy")));
}

}  // namespace

std::vector<Action> strategy_actions() {
  using api::type_of;
  const std::string account = "/v1/accounts/{account}";
  const Parameter version{"version", "Number of the configuration's version (default: the one in force)"};
  return {
      {"GET", account + "/deployments", "Get each strategy's text and products, and the example strategies",
       Access::operators_and_auditors, nullptr, type_of<Deployments>(), list_deployments, std::vector{version}},
      {"POST", account + "/deployments", "Deploy, roll back or remove one strategy. Programs cannot change", Access::operators,
       type_of<DeploymentRequest>(), type_of<ConfigResult>(), change_deployment},
      {"POST", account + "/drafts/check", "List the errors of a strategy's text, with their lines", Access::operators,
       type_of<StrategyDraft>(), type_of<DraftCheck>(), draft_errors},
      {"POST", account + "/drafts/backtest", "Queue backtests of a draft and of the version that it would replace",
       Access::operators, type_of<DraftBacktestRequest>(), type_of<DraftBacktests>(), backtest_draft},
      {"POST", account + "/plans/backtest", "Queue a backtest of a plan, with recurring payments and rebalances",
       Access::operators, type_of<PlanBacktestRequest>(), type_of<Run>(), backtest_plan},
      {"GET", account + "/strategies/{strategy}/comparison", "Get a strategy's live result and a backtest of the same period",
       Access::operators_and_auditors, nullptr, type_of<LiveComparison>(), strategy_comparison},
  };
}

}  // namespace tally
