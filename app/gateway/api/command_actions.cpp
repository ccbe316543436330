// Endpoints that submit commands to an account. They use the same commands, idempotency keys, responses and denials as the CLI.
#include <boost/json.hpp>

#include "actors/rules/payments/paper_funding.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/rules/wording.hpp"
#include "files/facts/fact_file.hpp"
#include "files/time_text.hpp"
#include "app/gateway/api/command_response.hpp"
#include "app/gateway/api/command_text.hpp"
#include "app/gateway/api/request_doubts.hpp"
#include "app/gateway/api/signal_deliveries.hpp"
#include "app/gateway/api/user_policy.hpp"
#include "app/gateway/reads/notice_writers.hpp"
#include "messages/json.hpp"
#include "node/account/admission/command_parties.hpp"
#include "node/client/account_trial.hpp"
#include "node/client/reconciliation_result.hpp"
#include "node/client/unreadable_ratio.hpp"
#include "node/core/fresh_key.hpp"
#include "node/views/idle_cash.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct DepositAnnounced {
  std::string amount;
  std::optional<std::string> reference;  // identifies the payment on the broker's statement
};
BOOST_DESCRIBE_STRUCT(DepositAnnounced, (), (amount, reference))

// Each date may also be a UTC time. A date is the start of that day, or its end for an expiry or an exercise.
struct FactToBook {
  json::value fact;  // the fields of AccountFact, without its three times
  std::string date;
  std::optional<std::string> pay_date;
  std::optional<std::string> from_date;
  std::optional<std::string> zone;  // default: the account's
};
BOOST_DESCRIBE_STRUCT(FactToBook, (), (fact, date, pay_date, from_date, zone))

struct BookingToReverse {
  static constexpr std::size_t required = 3;
  std::string kind;  // a BookingKind
  std::uint32_t number = 0;
  std::string reason;
  std::optional<std::string> to{};  // `to` and `date` rebook a deposit or a withdrawal to another investor or value date
  std::optional<std::string> date{};
};
BOOST_DESCRIBE_STRUCT(BookingToReverse, (), (kind, number, reason, to, date))

struct ReconciliationReport {
  bool clean = false;
  bool verified = false;  // the broker reported its positions
  std::vector<std::string> lines{};
  Notice notice{};
};
BOOST_DESCRIBE_STRUCT(ReconciliationReport, (), (clean, verified, lines, notice))

// OpenAPI has published the preview under this name.
namespace published {
struct BookingPreview : tally::BookingPreview {
  Notice notice{};
};
BOOST_DESCRIBE_STRUCT(BookingPreview, (tally::BookingPreview), (notice))
}  // namespace published

bool is_subscription_of_investor(Mirrors& mirrors, Symbol account, SubscriptionId subscription, std::string_view investor) {
  mirrors.require_loaded(account);
  return mirrors.with(account, {}, [&](AccountMirror& mirror) {
    return mirror.states().state<Subscription>(subscription.symbol()).investor.text() == investor;
  });
}

// Investors may announce, withdraw and convert their own money, and change their own terms. Providers may send signals for their
// own source. Operators may do anything.
void refuse_unless_allowed(const RequestContext& context, Symbol account, const Message& command) {
  const Principal& caller = context.who;
  if (rights_of(caller.role).changes == Reach::all) return;
  const CommandParties parties = command_parties(command);
  const bool is_permitted =
      may_change(caller, {Role::provider, parties.provider.text()}) ||
      (may_change(caller, {Role::investor, parties.investor.text()}) &&
       (!parties.subscription || is_subscription_of_investor(context.mirrors, account, *parties.subscription, caller.of)));
  if (!is_permitted && caller.role == Role::provider && !parties.provider.empty())
    throw Forbidden("you can send signals only for the source '" + caller.of + "'. Correct the field 'source'");
  if (!is_permitted) throw Forbidden("your role does not permit this command. Ask an operator to send the command for you");
}

bool tracks_transfers(Mirrors& mirrors, Symbol account) {
  mirrors.require_loaded(account);
  return mirrors.with(account, {},
                      [&](AccountMirror& mirror) { return mirror.states().state<Transfers>(account).policy.enabled; });
}

// Whether to record a withdrawal under the investor's name. With a transfer policy, an operator's restricted token records the
// operator's name instead. Otherwise that operator could approve their own request.
bool withdraws_as_investor(const RequestContext& context, Symbol account) {
  return context.who.role == Role::investor && !(context.who.restricted && tracks_transfers(context.mirrors, account));
}

CommandTold release_and_withdraw(const RequestContext& context, Symbol account, const WithdrawFunds& withdrawal) {
  std::vector<Message> releases;
  // The most that can be withdrawn without sales, if the request exceeds it. The denial itself reports only the free cash.
  std::string maximum;
  if (!withdrawal.immediate && context.mirrors.require_loaded(account) == Freshness::current)
    context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
      releases = releases_for_withdrawal(mirror.states(), mirror.statement(), withdrawal);
      for (const InvestorStatement& one : mirror.statement().investors) {
        if (one.investor != withdrawal.investor) continue;
        const Money withdrawable_max = one.withdrawable_without_sales;
        if (one.withdrawable < withdrawable_max && withdrawable_max < withdrawal.amount)
          maximum = recorded_money_text(withdrawable_max);
      }
    });
  for (const Message& release : releases) submit_command(context, account, release);
  try {
    return submit_command(context, account, withdrawal);
  } catch (const Denied& denial) {
    if (maximum.empty() || !std::string_view(denial.what()).starts_with("denied INSUFFICIENT_CASH")) throw;
    throw Denied("denied INSUFFICIENT_CASH: only " + maximum +
                 " can be withdrawn without reducing positions. Request less, or consent to the sales");
  }
}

// Authorizes and submits a command. Investors cannot release capital from their subscriptions, so their withdrawals always draw
// on the subscriptions' idle cash as well.
HttpAnswer submit(const RequestContext& context, Symbol account, Message command, bool takes_idle_cash = false) {
  if (auto* cancel = get_if<CancelTransfer>(&command); cancel && cancel->investor.empty() && context.who.role == Role::investor)
    cancel->investor = InvestorId(context.who.of);
  refuse_unless_allowed(context, account, command);
  // Tokens cannot approve, because the requesting operator may have created the approver's token and kept a copy.
  if (const auto* step = get_if<AdvanceTransfer>(&command);
      step && step->action == TransferAction::approve && context.who.by_token)
    throw Forbidden("an API token cannot approve a request. Log in with your password, in the console or with POST /v1/login");
  if (const auto* change = get_if<SetTransferPolicy>(&command)) refuse_lockout(context, change->policy);
  if (std::holds_alternative<ClosePeriod>(command))
    throw BadRequest("the server computes this command. Close a period with POST /v1/accounts/{account}/periods");
  refuse_doubtful_command(context, account, command);
  // Mark the change as an investor's, whatever the request claims, so that the operator's limits on its terms apply.
  if (rights_of(context.who.role).changes != Reach::all) {
    if (auto* change = get_if<ChangeSubscription>(&command)) change->by_investor = true;
    if (auto* change = get_if<ChangeGroup>(&command)) change->by_investor = true;
  }
  if (auto* withdrawal = get_if<WithdrawFunds>(&command)) {
    if (context.who.role == Role::investor && withdrawal->payee.starts_with(paper_payee_prefix))
      throw BadRequest("$.payee: only an operator can fund another investor's deposit. Name a bank account");
    if (withdraws_as_investor(context, account)) withdrawal->by = OperatorId(context.who.of);
    if (takes_idle_cash || context.who.role == Role::investor)
      return json_response(release_and_withdraw(context, account, *withdrawal));
  }
  const CommandTold response = submit_command(context, account, command);
  if (const auto* sent = get_if<SendSignal>(&command); sent && response.repeated) record_duplicate(context, account, *sent);
  return json_response(response);
}

// A signal is submitted even if its stop ratio is unreadable, because it may be an exit.
HttpAnswer submit_body(const RequestContext& context, json::value body) {
  const Symbol account = account_from_path(context);
  const auto read = [&] { return parse_api_command(body, context.who.name, context.request.idempotency_key); };
  std::string ratio_error;
  Message command;
  try {
    command = read();
  } catch (const JsonError& error) {
    ratio_error = error.what();
    if (!ratio_error.starts_with("$.stop_loss_ratio:") || body.at("message") != "SendSignal") throw;
    body.as_object()["stop_loss_ratio"] = unreadable_stop_ratio.text();
    command = read();
  }
  return send_despite_ratio_error(ratio_error, [&] { return submit(context, account, command); });
}

HttpAnswer command(RequestContext& context) { return submit_body(context, context.body); }

HttpAnswer submit_with_account_in_body(RequestContext& context) {
  if (!context.body.is_object() || !context.body.get_object().contains("account"))
    throw BadRequest("$.account: required field is missing. GET /v1/accounts lists the accounts");
  json::object body = context.body.get_object();
  RequestParameters named = context.named;
  named.set("account", std::string(body.at("account").is_string() ? std::string_view(body.at("account").get_string()) : ""));
  body.erase("account");
  const json::value command_body(std::move(body));
  RequestContext inner{context.request, command_body,  named,        context.who,
                       context.mirrors, context.users, context.data, context.runs};
  return command(inner);
}

HttpAnswer submit_signal_request(RequestContext& context) {
  json::object body = context.body.is_object() ? context.body.get_object() : json::object();
  body["message"] = "SendSignal";
  if (context.who.role == Role::provider && !body.contains("source")) body["source"] = context.who.of;
  return submit_body(context, std::move(body));
}

HttpAnswer withdraw_with_idle_cash(RequestContext& context) {
  json::object body = context.body.is_object() ? context.body.get_object() : json::object();
  body["message"] = "WithdrawFunds";
  const Symbol account = account_from_path(context);
  return submit(context, account, parse_api_command(std::move(body), context.who.name, context.request.idempotency_key), true);
}

Time time_of_fact_date(const std::string& text, const char* field, FactKind kind, const std::string& zone) {
  try {
    return text.size() == 10 ? fact_time_on(day_of(text), kind, Zone(zone.empty() ? "UTC" : zone)) : time_of_iso(text);
  } catch (const std::exception& error) {
    throw BadRequest(std::string("$.") + field + ": " + error.what());
  }
}

Message parse_fact_request(const RequestContext& context, const std::string& key) {
  auto input = parse_body<FactToBook>(context);
  if (!input.fact.is_object()) throw BadRequest("$.fact: expected a JSON object");
  const Symbol account = account_from_path(context);
  context.mirrors.require_loaded(account);
  const std::string zone = input.zone.value_or(context.mirrors.with(
      account, {}, [&](AccountMirror& mirror) { return mirror.states().state<Treasury>(account).time_zone; }));
  input.fact.get_object()["effective_at"] = 0;
  Message booking = parse_api_command(json::object{{"message", "BookFact"}, {"fact", input.fact}}, context.who.name, key);
  AccountFact& fact = *std::get<BookFact>(booking).fact;
  fact.effective_at = time_of_fact_date(input.date, "date", fact.kind, zone);
  if (input.pay_date) fact.pay_at = time_of_fact_date(*input.pay_date, "pay_date", FactKind::dividend, zone);
  if (input.from_date) fact.period_from = time_of_fact_date(*input.from_date, "from_date", FactKind::dividend, zone);
  return booking;
}

Message parse_reversal_request(const RequestContext& context, const std::string& key) {
  const auto input = parse_body<BookingToReverse>(context);
  json::object body{{"message", "ReverseBooking"}, {"kind", input.kind}, {"number", input.number}, {"reason", input.reason}};
  if (input.to || input.date) body["message"] = "AmendBooks";
  if (input.to) body["investor"] = *input.to;
  if (input.date) body["date"] = *input.date;
  return parse_api_command(std::move(body), context.who.name, key);
}

Message parse_drift_assignment(const RequestContext& context, const std::string& key) {
  json::object body = context.body.is_object() ? context.body.get_object() : json::object();
  body["message"] = "ResolveDrift";
  return parse_api_command(body, context.who.name, key);
}

template <auto Read>
HttpAnswer submit_booking(RequestContext& context) {
  const Message booking = Read(context, context.request.idempotency_key);
  return submit(context, account_from_path(context), booking);
}

HttpAnswer preview_answer(const RequestContext& context, const Message& booking) {
  const auto preview_lock = acquire_preview_lock();
  const Symbol account = account_from_path(context);
  published::BookingPreview preview{preview_booking({context.data.path, {}, std::string(account.text())}, booking)};
  std::erase_if(preview.phrases, [](const Phrase& line) { return !line.actions.empty(); });  // nothing can follow a preview
  preview.lines = terminal_lines(preview.phrases);
  for (const std::string& question : preview.questions) preview.phrases.push_back(as_warning(question));
  preview.notice = notice_writer(context.mirrors, account, context.who).result(preview.phrases);
  return json_response(preview);
}

template <auto Read>
HttpAnswer preview_booking_request(RequestContext& context) {
  return preview_answer(context, Read(context, std::string(fresh_key().text())));
}

// Ignores the idempotency key, because a retry must run a new reconciliation.
HttpAnswer reconciliation_response(RequestContext& context) {
  const Symbol account = account_from_path(context);
  context.mirrors.require_loaded(account);
  const auto node = access_running_node(context.data, std::string(account.text()));
  const auto completed = reconcile_and_wait(*node, {fresh_key(), "operator"}, "console:" + context.who.name);
  if (!completed)
    throw TryAgain("the broker did not respond within 15 s. The request is still pending. Check the broker's connection");
  const std::vector<Phrase> lines = reconciliation_lines(*completed, *node);
  return json_response(ReconciliationReport{completed->clean, !completed->unverified, terminal_lines(lines),
                                            notice_writer(context.mirrors, account, context.who).result(lines)});
}

// The funds are credited when an operator confirms the deposit.
HttpAnswer announce_deposit(RequestContext& context) {
  if (context.who.role != Role::investor)
    throw Forbidden(
        "only an investor can announce a deposit. As an operator, record it with `tally investor deposit` or the DepositFunds "
        "command");
  const auto announced = parse_body<DepositAnnounced>(context);
  const Symbol account = account_from_path(context);
  try {
    if (Money::parse(announced.amount) <= Money{}) throw BadRequest("$.amount: the deposit must be greater than 0");
  } catch (const DecimalError& error) {
    throw BadRequest(std::string("$.amount: ") + error.what());
  }
  const json::object body{{"message", "AnnounceDeposit"},
                          {"investor", context.who.of},
                          {"amount", announced.amount},
                          {"reference", announced.reference.value_or("")}};
  const std::string& by = tracks_transfers(context.mirrors, account) ? context.who.name : context.who.of;
  return submit(context, account, parse_api_command(body, by, context.request.idempotency_key));
}

}  // namespace

std::vector<Action> command_actions() {
  using api::type_of;
  const api::TypePtr any = type_of<json::value>();
  return {
      {"POST",
       "/v1/accounts/{account}/commands",
       "Submit a command (see `tally schema NAME` for its fields)",
       Access::operators_and_owners,
       any,
       type_of<CommandTold>(),
       command,
       {{"another", "true: the payment is a separate one, although it resembles a booked one"},
        {"keep_cash", "true: no plan invests the deposit"},
        as_typed_parameter()}},
      {"POST",
       "/v1/commands",
       "Submit a command, with the account named in the body",
       Access::operators_and_owners,
       any,
       type_of<CommandTold>(),
       submit_with_account_in_body,
       {as_typed_parameter()}},
      {"POST", "/v1/accounts/{account}/signals", "Send a signal (the body has the fields of SendSignal)",
       Access::operators_and_owners, any, type_of<CommandTold>(), submit_signal_request},
      {"POST",
       "/v1/accounts/{account}/deposits",
       "Announce a deposit to the operators (investors only)",
       Access::operators_and_owners,
       type_of<DepositAnnounced>(),
       nullptr,
       announce_deposit,
       {as_typed_parameter()}},
      {"POST",
       "/v1/accounts/{account}/withdrawals",
       "Withdraw free cash, and then the idle cash of subscriptions (the body has the fields of WithdrawFunds)",
       Access::operators_and_owners,
       any,
       type_of<CommandTold>(),
       withdraw_with_idle_cash,
       {as_typed_parameter()}},
      {"POST",
       "/v1/accounts/{account}/facts",
       "Book a dividend, split, charge or other fact by its dates",
       Access::operators,
       type_of<FactToBook>(),
       type_of<CommandTold>(),
       submit_booking<parse_fact_request>,
       {as_typed_parameter()}},
      {"POST", "/v1/accounts/{account}/facts/preview", "Show a fact's result and signs of a typing error, and record nothing",
       Access::operators, type_of<FactToBook>(), type_of<published::BookingPreview>(),
       preview_booking_request<parse_fact_request>},
      {"POST",
       "/v1/accounts/{account}/reversals",
       "Reverse a booking of any kind",
       Access::operators,
       type_of<BookingToReverse>(),
       type_of<CommandTold>(),
       submit_booking<parse_reversal_request>,
       {as_typed_parameter()}},
      {"POST", "/v1/accounts/{account}/reversals/preview", "Show a reversal's result, and record nothing", Access::operators,
       type_of<BookingToReverse>(), type_of<published::BookingPreview>(), preview_booking_request<parse_reversal_request>},
      {"POST", "/v1/accounts/{account}/drifts/preview", "Show who would bear a drift (the body has the fields of ResolveDrift)",
       Access::operators, any, type_of<published::BookingPreview>(), preview_booking_request<parse_drift_assignment>},
      {"POST", "/v1/accounts/{account}/reconciliations", "Reconcile with the broker, and wait for the result", Access::operators,
       nullptr, type_of<ReconciliationReport>(), reconciliation_response},
  };
}

}  // namespace tally
