// Endpoints for opening balances and for closing an investor.
#include "gateway/api/action.hpp"
#include "gateway/api/command_text.hpp"
#include "node/answers/investor_closing.hpp"
#include "node/answers/opening_preview.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds investor_closing_wait{2};  // short, because it occupies a worker

struct OpeningTable {
  boost::json::value rows;  // as in ImportBalances
  std::optional<bool> dry_run;
  std::optional<bool> allow_difference;
};
BOOST_DESCRIBE_STRUCT(OpeningTable, (), (rows, dry_run, allow_difference))

struct InvestorToClose {
  std::string investor;
};
BOOST_DESCRIBE_STRUCT(InvestorToClose, (), (investor))

template <class M>
M lifecycle_command(const RequestContext& context, boost::json::object fields) {
  return std::get<M>(command_in(std::move(fields), context.who.name, context.request.idempotency_key));
}

HttpAnswer opening_balances_response(RequestContext& context) {
  const auto table = parse_body<OpeningTable>(context);
  auto command = lifecycle_command<ImportBalances>(context, {{"message", "ImportBalances"}, {"rows", table.rows}});
  command.allow_difference = table.allow_difference.value_or(false);
  const auto node = access_running_node(context.data, std::string(account_in(context).text()));
  const std::string producer = "console:" + context.who.name;
  OpeningPreview preview = preview_opening(*node, command, producer);
  if (table.dry_run.value_or(false)) return json_response(preview);
  if (!command.allow_difference) require_agreement(preview, "allow_difference");
  book_opening(*node, command, producer, preview);
  return json_response(preview);
}

HttpAnswer investor_closing_response(RequestContext& context) {
  const auto body = parse_body<InvestorToClose>(context);
  const auto command = lifecycle_command<CloseInvestor>(context, {{"message", "CloseInvestor"}, {"investor", body.investor}});
  const auto node = access_running_node(context.data, std::string(account_in(context).text()));
  return json_response(close_investor(*node, command, "console:" + context.who.name, investor_closing_wait));
}

}  // namespace

std::vector<Action> lifecycle_actions() {
  using api::type_of;
  return {
      {"POST", "/v1/accounts/{account}/opening-balances",
       "Compare opening balances with the broker, and book all or none of them", Access::operators, type_of<OpeningTable>(),
       type_of<OpeningPreview>(), opening_balances_response},
      {"POST", "/v1/accounts/{account}/close-investor",
       "Close an investor. Repeat it with the same Idempotency-Key until `closed` is true", Access::operators,
       type_of<InvestorToClose>(), type_of<InvestorClosingResult>(), investor_closing_response},
  };
}

}  // namespace tally
