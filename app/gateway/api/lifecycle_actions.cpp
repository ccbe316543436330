// Endpoints for new investors, opening balances, tables of deposits and of lost fills, and closing an investor.
#include "files/lots/opening_file.hpp"
#include "app/gateway/api/action.hpp"
#include "app/gateway/api/command_response.hpp"
#include "app/gateway/api/command_text.hpp"
#include "app/gateway/api/new_investor.hpp"
#include "app/gateway/api/request_doubts.hpp"
#include "app/gateway/api/uploaded_table.hpp"
#include "app/gateway/reads/notice_writers.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "node/client/account_trial.hpp"
#include "node/client/deposit_table.hpp"
#include "node/client/investor_closing.hpp"
#include "node/client/lost_fill_table.hpp"
#include "node/client/opening_preview.hpp"
#include "node/client/investor_ids.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds investor_closing_wait{2};  // short, because it occupies a worker

struct OpeningTable {
  std::optional<boost::json::value> rows;  // as in ImportBalances
  std::optional<std::string> csv;          // instead of `rows`: the text of a file for `tally investor import`
  std::optional<bool> dry_run;
  std::optional<bool> allow_difference;
  std::optional<std::string> base64;  // instead of `csv`: any file, such as a workbook
  std::optional<std::vector<TableAnswer>> answers;
  std::optional<bool> day_first;
};
BOOST_DESCRIBE_STRUCT(OpeningTable, (), (rows, csv, dry_run, allow_difference, base64, answers, day_first))

struct DepositsToBook {
  std::optional<std::string> csv;  // the text of a file for `tally investor deposit --file`
  std::optional<bool> dry_run;
  std::optional<bool> another;
  std::optional<bool> keep_cash;
  std::optional<bool> day_first;  // for dates such as 02/03/2026
  std::optional<std::string> base64;
  std::optional<std::vector<TableAnswer>> answers;
  std::optional<std::vector<PayerAnswer>> payers;  // remembered unless it is a dry run
};
BOOST_DESCRIBE_STRUCT(DepositsToBook, (), (csv, dry_run, another, keep_cash, day_first, base64, answers, payers))

struct OwnerChoices {
  std::optional<std::vector<OwnerChoice>> choices;
};
BOOST_DESCRIBE_STRUCT(OwnerChoices, (), (choices))

struct ConfirmedOwners {
  std::vector<FillOwners> fills;
};
BOOST_DESCRIBE_STRUCT(ConfirmedOwners, (), (fills))

struct InvestorToClose {
  std::string investor;
};
BOOST_DESCRIBE_STRUCT(InvestorToClose, (), (investor))

template <class M>
M lifecycle_command(const RequestContext& context, boost::json::object fields) {
  return std::get<M>(parse_api_command(std::move(fields), context.who.name, context.request.idempotency_key));
}

HttpAnswer deposit_table_response(RequestContext& context) {
  const auto body = parse_body<DepositsToBook>(context);
  const std::string account(account_from_path(context).text());
  auto command = lifecycle_command<RecordDeposits>(context, {{"message", "RecordDeposits"}, {"rows", boost::json::array()}});
  const auto payers = body.payers.value_or(std::vector<PayerAnswer>{});
  DepositTable table = read_uploaded_table(body, [&](const std::filesystem::path& file, const TableOptions& options) {
    const auto preview_lock = acquire_preview_lock();
    AccountDryRun trial({context.data.path, {}, account});
    return preview_deposit_table(trial, file, options, payers,
                                 {PaymentOrigin::person, body.another == true, body.keep_cash == true}, command);
  });
  if (body.dry_run != true)
    book_deposit_table(*access_running_node(context.data, account), command, payers, "console:" + context.who.name, table);
  return json_response(table);
}

HttpAnswer lost_fills_preview(RequestContext& context) {
  const auto body = parse_body<OwnerChoices>(context);
  const auto preview_lock = acquire_preview_lock();
  AccountDryRun trial({context.data.path, {}, std::string(account_from_path(context).text())});
  return json_response(propose_lost_fills(trial, body.choices.value_or(std::vector<OwnerChoice>{})));
}

HttpAnswer lost_fills_response(RequestContext& context) {
  const auto body = parse_body<ConfirmedOwners>(context);
  const auto node = access_running_node(context.data, std::string(account_from_path(context).text()));
  return json_response(assign_lost_fills(*node, body.fills, OperatorId(context.who.name), "console:" + context.who.name));
}

OpeningFile uploaded_opening_file(const RequestContext& context, const OpeningTable& table) {
  const Symbol account = account_from_path(context);
  context.mirrors.require_loaded(account);
  const OpeningAccount terms =
      context.mirrors.with(account, {}, [](AccountMirror& mirror) { return opening_account_of(mirror.books()); });
  return read_uploaded_table(table, [&](const std::filesystem::path& file, const TableOptions& options) {
    return read_opening_file(file, options, terms);
  });
}

HttpAnswer opening_balances_response(RequestContext& context) {
  const auto table = parse_body<OpeningTable>(context);
  if (table.rows.has_value() == (table.csv || table.base64)) throw BadRequest("$: specify either rows or csv");
  auto command = lifecycle_command<ImportBalances>(
      context, {{"message", "ImportBalances"}, {"rows", table.rows.value_or(boost::json::array())}});
  const OpeningFile file = table.rows ? OpeningFile{command.rows} : uploaded_opening_file(context, table);
  command.rows = file.rows;
  command.allow_difference = table.allow_difference.value_or(false);
  const auto node = access_running_node(context.data, std::string(account_from_path(context).text()));
  const std::string producer = "console:" + context.who.name;
  OpeningPreview preview = preview_opening(*node, context.data, command, producer);
  std::ranges::copy(file.questions, std::back_inserter(preview.questions));
  const Doubts doubts = preview.questions;
  std::ranges::copy(file.notes, std::back_inserter(preview.questions));
  preview.reading = file.reading;
  const NoticeWriter writer = notice_writer(context.mirrors, node->account(), context.who);
  for (std::string& question : preview.questions) question = writer.text(question);
  if (table.dry_run.value_or(false)) return json_response(preview);
  if (!command.allow_difference) require_agreement(preview, "allow_difference");
  if (!preview.repeated) refuse_doubtful_request(context, doubts);
  book_opening(*node, command, producer, preview);
  if (preview.booked) name_imported_investors(*node, command, file, producer);
  return json_response(preview);
}

HttpAnswer investor_closing_response(RequestContext& context) {
  const auto body = parse_body<InvestorToClose>(context);
  const auto command = lifecycle_command<CloseInvestor>(context, {{"message", "CloseInvestor"}, {"investor", body.investor}});
  const auto node = access_running_node(context.data, std::string(account_from_path(context).text()));
  InvestorClosingResult result = close_investor(*node, command, "console:" + context.who.name, investor_closing_wait);
  result.pending = notice_writer(context.mirrors, node->account(), context.who).named(without_command_advice(result.pending));
  return json_response(result);
}

}  // namespace

std::vector<Action> lifecycle_actions() {
  using api::type_of;
  return {
      {"POST",
       "/v1/accounts/{account}/investors",
       "Add an investor with a first deposit and a plan. An existing name is refused",
       Access::operators,
       type_of<NewInvestor>(),
       type_of<CommandTold>(),
       add_new_investor,
       {as_typed_parameter()}},
      {"POST", "/v1/accounts/{account}/investors/preview", "Show a new investor's id and expected trades", Access::operators,
       type_of<NewInvestor>(), type_of<InvestorPreview>(), preview_new_investor},
      {"POST",
       "/v1/accounts/{account}/opening-balances",
       "Compare opening balances with the broker, and book all or none of them",
       Access::operators,
       type_of<OpeningTable>(),
       type_of<OpeningPreview>(),
       opening_balances_response,
       {as_typed_parameter()}},
      {"POST", "/v1/accounts/{account}/deposit-tables", "Preview a table of deposits, or book all its new rows or none",
       Access::operators, type_of<DepositsToBook>(), type_of<DepositTable>(), deposit_table_response},
      {"POST", "/v1/accounts/{account}/lost-fills/preview", "Propose the owners of the fills that a restored backup lacks",
       Access::operators, type_of<OwnerChoices>(), type_of<LostFillTable>(), lost_fills_preview},
      {"POST", "/v1/accounts/{account}/lost-fills", "Assign lost fills, oldest first. Those that have owners are skipped",
       Access::operators, type_of<ConfirmedOwners>(), type_of<LostFillsAssigned>(), lost_fills_response},
      {"POST", "/v1/accounts/{account}/close-investor",
       "Close an investor. Repeat it with the same Idempotency-Key until `closed` is true", Access::operators,
       type_of<InvestorToClose>(), type_of<InvestorClosingResult>(), investor_closing_response},
  };
}

}  // namespace tally
