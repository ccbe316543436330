// Endpoints for investment plans (model portfolios): creating one from an investor's subscriptions, reading a table of weights,
// and previewing its trades on a copy of the account.
#include "app/gateway/api/plan_actions.hpp"

#include "app/gateway/api/command_response.hpp"
#include "app/gateway/api/command_text.hpp"
#include "app/gateway/api/uploaded_table.hpp"
#include "app/gateway/reads/notice_writers.hpp"
#include "files/plans/plan_table.hpp"
#include "node/client/copied_plan.hpp"
#include "node/client/plan_sources.hpp"

namespace tally {
namespace {

struct PlanLike {
  std::string name{};
  std::string like{};  // the investor whose subscriptions are copied
  std::optional<bool> waits_for_signal{};
  std::optional<bool> change{};  // replaces an existing plan
};
BOOST_DESCRIBE_STRUCT(PlanLike, (), (name, like, waits_for_signal, change))

struct PlanTable {
  std::optional<std::string> csv{};
  std::optional<std::string> base64{};  // instead of `csv`: any file, such as a workbook
  std::optional<std::vector<TableAnswer>> answers{};
};
BOOST_DESCRIBE_STRUCT(PlanTable, (), (csv, base64, answers))

struct RebalanceScope {
  std::optional<std::string> investor{};
  std::optional<std::string> plan{};
};
BOOST_DESCRIBE_STRUCT(RebalanceScope, (), (investor, plan))

Where requested_account(const RequestContext& context) {
  return {context.data.path, {}, std::string(account_from_path(context).text())};
}

HttpAnswer set_plan_like(RequestContext& context) {
  const auto request = parse_body<PlanLike>(context);
  const boost::json::object fields{{"message", "SetPlan"}, {"plan", {{"name", request.name}, {"parts", boost::json::array()}}}};
  auto command = std::get<SetPlan>(parse_api_command(fields, context.who.name, context.request.idempotency_key));
  command.action = request.change.value_or(false) ? PlanAction::change : PlanAction::create;
  try {
    const auto preview_lock = acquire_preview_lock();
    AccountDryRun trial(requested_account(context));
    command.plan = copied_plan(trial, command, InvestorId(request.like), request.waits_for_signal);
  } catch (const NameError& error) {
    throw BadRequest(std::string("$.like: ") + error.what());
  }
  return json_response(submit_command(context, account_from_path(context), command));
}

HttpAnswer plan_table_response(RequestContext& context) {
  const auto is_source = signal_source_test(requested_account(context));
  return read_uploaded_table(parse_body<PlanTable>(context), [&](const std::filesystem::path& file, const TableOptions& options) {
    return json_response(read_plan_table(file, {options, is_source}));
  });
}

HttpAnswer preview_in_scope(RequestContext& context, const char* command) {
  const auto scope = parse_body<RebalanceScope>(context);
  boost::json::object fields{{"message", command}};
  if (scope.investor) fields["investor"] = *scope.investor;
  if (scope.plan) fields["plan"] = *scope.plan;
  return json_response(requested_plan_preview(context, parse_api_command(fields, context.who.name, "")));
}

HttpAnswer preview_rebalance(RequestContext& context) { return preview_in_scope(context, "RebalanceInvestors"); }
HttpAnswer preview_fee_collection(RequestContext& context) { return preview_in_scope(context, "CollectFees"); }
HttpAnswer preview_reinvestment(RequestContext& context) { return preview_in_scope(context, "ReinvestIncome"); }
HttpAnswer preview_approval(RequestContext& context) { return json_response(requested_plan_preview(context, LiveModeSet{})); }

}  // namespace

PlanPreview requested_plan_preview(const RequestContext& context, const Message& command) {
  const auto preview_lock = acquire_preview_lock();
  const Where where = requested_account(context);
  AccountDryRun trial(where);
  PlanPreview preview = preview_plan_command(trial, where, command);
  const NoticeWriter writer = notice_writer(context.mirrors, trial.account(), context.who);
  for (std::string& note : preview.notes) note = writer.text(note);
  return preview;
}

std::vector<Action> plan_actions() {
  using api::type_of;
  return {
      {"POST", "/v1/accounts/{account}/plans", "Create or replace a plan with an investor's present subscriptions and weights",
       Access::operators, type_of<PlanLike>(), type_of<CommandTold>(), set_plan_like},
      {"POST", "/v1/accounts/{account}/plans/table", "Read a table of product and weight as a plan's parts, and record nothing",
       Access::operators, type_of<PlanTable>(), type_of<PlanTableParts>(), plan_table_response},
      {"POST", "/v1/accounts/{account}/rebalances/preview",
       "Show the trades and the cost of RebalanceInvestors, and record nothing", Access::operators, type_of<RebalanceScope>(),
       type_of<PlanPreview>(), preview_rebalance},
      {"POST", "/v1/accounts/{account}/fee-collections/preview", "Show the sales and the cost of CollectFees, and record nothing",
       Access::operators, type_of<RebalanceScope>(), type_of<PlanPreview>(), preview_fee_collection},
      {"POST", "/v1/accounts/{account}/reinvestments/preview",
       "Show the purchases and the cost of ReinvestIncome for a plan, and record nothing", Access::operators,
       type_of<RebalanceScope>(), type_of<PlanPreview>(), preview_reinvestment},
      {"POST", "/v1/accounts/{account}/broker/preview",
       "Show the trades that wait for the end of the dry run, and record nothing", Access::operators, nullptr,
       type_of<PlanPreview>(), preview_approval},
  };
}

}  // namespace tally
