// Endpoints for returns, period statements, their proofs, the yearly export, and closing a period.
//
// Each reads the account's journal in this process, so it takes no time from the node's trading.
#include <algorithm>
#include <atomic>
#include <boost/json.hpp>

#include "app/gateway/api/action.hpp"
#include "app/gateway/reads/target.hpp"
#include "node/client/command_result.hpp"
#include "node/client/reconciliation_result.hpp"
#include "node/core/fresh_key.hpp"
#include "node/views/statements/closing.hpp"

namespace tally {
namespace {

struct PeriodToClose {
  std::string period;
  std::optional<std::string> note;
  std::optional<bool> allow_stale;
  std::optional<std::string> reason;  // required to close the period despite an open reconciliation break
};
BOOST_DESCRIBE_STRUCT(PeriodToClose, (), (period, note, allow_stale, reason))

struct ClosedSeal {
  PeriodSeal seal;
  bool repeated = false;  // the period was already closed
  std::string warning{};
};
BOOST_DESCRIBE_STRUCT(ClosedSeal, (), (seal, repeated, warning))

struct ClosingPreview {
  std::vector<std::string> lines;  // `lines` and `questions` are as in BookingPreview
  std::vector<std::string> questions{};
};
BOOST_DESCRIBE_STRUCT(ClosingPreview, (), (lines, questions))

// Locates the account's journal, and throws TryAgain unless it is current. A report values the journal's positions at the venue's
// prices, and without a leader the positions could be older than the prices.
Where current_journal_of(const RequestContext& context) {
  if (query_parameters(context.request.query).given("at"))
    throw BadRequest("a report has no parameter 'at'. Request a period that ends at that time");
  const Symbol account = account_from_path(context);
  if (context.mirrors.require_loaded(account) != Freshness::current)
    throw TryAgain("this node cannot confirm that its journal is current, so it prepares no report. Use another node's console");
  return {context.data.path, {}, std::string(account.text())};
}

// The open journal of one report. Reports may use only some of the router's workers, so that a halt always finds a free one.
class RunningReport {
 public:
  explicit RunningReport(const RequestContext& context)
      : where_(current_journal_of(context)), opened_(open_journal(where_)), source_(report_source(opened_, where_)) {}
  const ReportSource& source() const { return source_; }

 private:
  struct WorkerSlot {
    static constexpr int running_max = 2;
    static inline std::atomic<int> running{0};

    WorkerSlot() {
      if (++running <= running_max) return;
      --running;
      throw TryAgain("other reports are being prepared. Try again in a moment");
    }
    ~WorkerSlot() { --running; }
    WorkerSlot(const WorkerSlot&) = delete;
    WorkerSlot& operator=(const WorkerSlot&) = delete;
  };

  WorkerSlot slot_;
  Where where_;
  OpenedJournal opened_;
  ReportSource source_;
};

// The investor named in the URL path, if any. A name that the caller may not see gets the same response as an unknown one.
std::optional<InvestorId> reported_investor(const RequestContext& context) {
  const auto name = context.named.given("investor");
  if (!name) return std::nullopt;
  const Symbol account = account_from_path(context);
  std::optional<InvestorId> found;
  if (may_see(context.who, {Role::investor, *name})) {
    context.mirrors.require_loaded(account);
    context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
      for (const InvestorStatement& one : mirror.statement().investors)
        if (one.investor.text() == *name) found = one.investor;
    });
  }
  if (!found) throw NotFound("investor '" + *name + "' not found");
  return found;
}

// A statement contains text that users typed, so it is served in a sandbox without scripts.
HttpAnswer download_of(const char* type, std::string body, std::string name) {
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '.' && c != '-'; }, '_');
  return {
      200,
      std::string(type) + "; charset=utf-8",
      std::move(body),
      {{"Content-Disposition", (name.ends_with(".html") ? "inline; filename=\"" : "attachment; filename=\"") + name + '"'},
       {"Content-Security-Policy", "sandbox allow-modals; default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'"},
       {"Referrer-Policy", "no-referrer"},
       {"Cache-Control", "no-store"}}};
}

std::string download_name(const RequestContext& context) {
  const std::string& investor = context.named.text("investor");
  return (investor.empty() ? context.named.text("account") : investor) + '-' + context.named.text("period") + '-' +
         context.named.text("file");
}

HttpAnswer returns_response(RequestContext& context) {
  const auto investor = reported_investor(context);
  return json_response(returns_report(RunningReport(context).source(), investor, context.named.text("period")));
}

HttpAnswer statement_response(RequestContext& context) {
  struct Form {
    std::string_view file;
    StatementFormat format;
    const char* type;
  };
  static constexpr Form forms[] = {{"statement.html", StatementFormat::html, "text/html"},
                                   {"statement.csv", StatementFormat::csv, "text/csv"},
                                   {"statement.txt", StatementFormat::text, "text/plain"}};
  const InvestorId investor = *reported_investor(context);
  const std::string &file = context.named.text("file"), &period = context.named.text("period");
  if (file == "proof.json")
    return download_of("application/json",
                       boost::json::serialize(state_json(statement_proof(RunningReport(context).source(), investor, period))),
                       download_name(context));
  const Form* const form = std::ranges::find(forms, file, &Form::file);
  if (form == std::end(forms)) throw NotFound("no such file. Request statement.html, statement.csv, statement.txt or proof.json");
  return download_of(form->type,
                     statement_file(period_statement(RunningReport(context).source(), investor, period), form->format),
                     download_name(context));
}

HttpAnswer gains_response(RequestContext& context) {
  const auto investor = reported_investor(context);
  const std::string& file = context.named.text("file");
  const auto csv = file == "gains.csv"       ? gains_csv
                   : file == "income.csv"    ? income_csv
                   : file == "dividends.csv" ? dividends_csv
                                             : nullptr;
  if (!csv && file != "export.json") throw NotFound("no such file. Request gains.csv, income.csv, dividends.csv or export.json");
  const YearlyExport year = yearly_export(RunningReport(context).source(), investor, context.named.text("period"));
  if (!csv) return json_response(year);
  return download_of("text/csv", csv(year), download_name(context));
}

HttpAnswer verifier_response(RequestContext& /*context*/) {
  return download_of("text/x-python", std::string(statement_verifier()), "verify_statement.py");
}

HttpAnswer preview_closing_response(RequestContext& context) {
  ClosingPreview preview{{"If the period has ended, its statements are sealed, and you get their root hash."}};
  const std::string warning = closing_warning(RunningReport(context).source(), parse_body<PeriodToClose>(context).period);
  if (!warning.empty()) preview.questions.push_back("Warning: " + warning + '.');
  return json_response(preview);
}

// Closes an accounting period. Only its seal (the public root hash of the statements) is returned, because the command also
// contains the secret from which the statements' salts are derived.
HttpAnswer close_period_response(RequestContext& context) {
  const auto input = parse_body<PeriodToClose>(context);
  const RunningReport report(context);
  ReportSource source = report.source();
  for (const PeriodClosed& closed : closed_periods(*source.journal, source.account))
    if (closed.seal.period == input.period) return json_response(ClosedSeal{closed.seal, true});
  const auto node = access_running_node(context.data, std::string(source.account.text()));
  const SealCheck check = reconcile_for_seal(*node, input.reason.value_or(""), "console:" + context.who.name);
  const auto journal = node->journal();
  if (check != SealCheck{}) source.journal = journal.get();
  ClosePeriod command = prepare_close(source, input.period, {input.note.value_or(""), input.allow_stale.value_or(false), check});
  const std::string warning = closing_warning(source, input.period);
  command.key = fresh_key();  // a period closes once, which makes a retry safe
  command.by = OperatorId(context.who.name);
  require_booked(submit_once(*node, command, "console:" + context.who.name).answer, command);
  return json_response(ClosedSeal{command.seal, false, warning});
}

}  // namespace

std::vector<Action> report_actions() {
  using api::type_of;
  const std::string account = "/v1/accounts/{account}", investor = account + "/investors/{investor}";
  const api::TypePtr file = type_of<boost::json::value>();
  return {
      {"GET", account + "/returns/{period}",
       "Time-weighted and money-weighted returns. The period is 2026-03, 2026-Q1, 2026, FIRST..LAST or all",
       Access::operators_and_auditors, nullptr, type_of<ReturnsReport>(), returns_response},
      {"GET", investor + "/returns/{period}", "One investor's returns (investors: their own)", Access::any_user, nullptr,
       type_of<ReturnsReport>(), returns_response},
      {"GET", investor + "/statements/{period}/{file}",
       "Download statement.html, statement.csv, statement.txt, or a closed period's proof.json (investors: their own)",
       Access::any_user, nullptr, file, statement_response},
      {"GET", account + "/gains/{period}/{file}",
       "Download gains.csv, income.csv, dividends.csv or export.json for all investors", Access::operators_and_auditors, nullptr,
       file, gains_response},
      {"GET", investor + "/gains/{period}/{file}",
       "Download one investor's gains.csv, income.csv, dividends.csv or export.json (investors: their own)", Access::any_user,
       nullptr, file, gains_response},
      {"GET", "/v1/verify_statement.py", "Download the script that checks a statement against its proof", Access::any_user,
       nullptr, file, verifier_response},
      {"POST", account + "/periods", "Close a period and publish the root hash of its statements", Access::operators,
       type_of<PeriodToClose>(), type_of<ClosedSeal>(), close_period_response},
      {"POST", account + "/periods/preview", "Show the warnings about closing a period, and record nothing", Access::operators,
       type_of<PeriodToClose>(), type_of<ClosingPreview>(), preview_closing_response},
  };
}

}  // namespace tally
