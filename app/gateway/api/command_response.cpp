// Submits a command for an API user, and removes from the response whatever the user's role may not see.
#include "app/gateway/api/command_response.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "app/gateway/reads/notice_writers.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "messages/codes.hpp"
#include "messages/json.hpp"
#include "messages/money_text.hpp"
#include "node/client/command_result.hpp"
#include "node/client/payment_declaration.hpp"
#include "node/client/plan_answers.hpp"
#include "node/client/state_after.hpp"
#include "node/client/unreadable_ratio.hpp"
#include "node/core/command_intake.hpp"

namespace tally {
namespace {

constexpr std::size_t response_events_max = 1'000;

// Denials that a signal provider may learn of. They concern the signal or its source, and reveal nothing about a subscriber.
constexpr auto denials_visible_to_providers = std::to_array<Code>(
    {Code::MARK_MISSING, Code::MARK_STALE, Code::SOURCE_HALTED, Code::STOP_REQUIRED, Code::STRATEGY_OFF, Code::TRADING_HALTED});

// Like require_booked, but rewrites the reason so that it reveals only what this user may see.
void require_booked_for(const Principal& caller, const CommandAnswer& answer, const Message& command) {
  if (const auto denied = denial_in(answer.cascade, key_of(command)))
    throw Denied("denied " + std::string(denied->rule.text()) + ": " + redacted_reason(caller, denied->rule, denied->reason));
  try {
    require_booked(answer, command);
  } catch (const Failure&) {
    if (sees_everything(caller)) throw;
    throw Failure("WAITS: the request is recorded, but a component of the server has stopped. Ask an operator to resume it");
  }
}

// Keeps the command's own journal entry. From the entries that it caused, keeps only the events that the investor may see.
CommandAnswer filter_for_investor(const Principal& caller, ShardReading& states, const CommandAnswer& answer) {
  CommandAnswer visible{{answer.cascade.front()}, {}, {}};
  for (std::size_t i = 1; i < answer.cascade.size(); ++i) {
    const auto entry = std::make_shared<Entry>(*answer.cascade[i]);
    std::erase_if(entry->events, [&](const Event& event) {
      return !may_see_event(caller, states, event) || std::holds_alternative<EntityStopped>(event.body);
    });
    for (Event& event : entry->events) event.body = redacted_for(caller, std::move(event.body));
    visible.cascade.push_back(entry);
  }
  return visible;
}

std::vector<std::string> remarks_for_provider(const CommandAnswer& answer) {
  std::set<std::string> remarks;
  if (ignored_stop_ratio(answer)) remarks.insert(stop_ratio_ignored);
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* released = get_if<IntentReleased>(&event.body))
        if (std::ranges::any_of(denials_visible_to_providers, [&](Code code) { return released->rule == code; }))
          remarks.insert("denied " + std::string(released->rule.text()) + ": " + cause_of_rule(released->rule));
  return {remarks.begin(), remarks.end()};
}

// The balance of the investor whose money the command moved.
std::vector<Phrase> balance_lines(AccountMirror& mirror, const Message& command) {
  const auto investor = whose_money(command);
  if (!investor) return {};
  const AccountStatement& all = mirror.statement();
  const auto one = std::ranges::find(all.investors, *investor, &InvestorStatement::investor);
  if (one == all.investors.end()) return {};
  const std::string equity = money_text(one->virtual_capital, all.minimum_unit) + ' ' + all.currency;
  return {either(money_sentence(*one, all.currency, all.minimum_unit), phrase("{} has {}", *investor, equity))};
}

void append_lines(std::vector<Phrase>& lines, const std::vector<Phrase>& more) {
  lines.insert(lines.end(), more.begin(), more.end());
}

}  // namespace

CommandTold submit_command(const RequestContext& context, Symbol account, Message command) {
  const Principal& caller = context.who;
  const auto node = access_running_node(context.data, std::string(account.text()));
  const bool has_own_key =
      !context.request.idempotency_key.empty() || (context.body.is_object() && context.body.get_object().contains("key"));
  const PaymentFlags flags{caller.by_token && has_own_key ? PaymentOrigin::script : PaymentOrigin::person,
                           context.named.flag("another"), context.named.flag("keep_cash")};
  const CommandResult result = submit_payment(*node, command, flags, "console:" + caller.name);
  const CommandAnswer& answer = result.answer;
  require_booked_for(caller, answer, command);

  CommandTold response{std::string(key_of(command).text()), answer.cascade.front()->offset, result.repeated, {}, {}, {}};
  std::vector<Phrase> outcome, remarks, afterwards;
  if (sees_everything(caller)) {
    outcome = outcome_phrases(command, answer);
    remarks = remark_phrases(answer);
    std::size_t events = 0;
    for (const EntryPtr& entry : answer.cascade) {
      events += entry->events.size();
      if (events <= response_events_max) response.entries.push_back(to_json(*entry, account));
    }
  } else if (caller.role == Role::investor) {
    const CommandAnswer visible = context.mirrors.with(
        account, {}, [&](AccountMirror& mirror) { return filter_for_investor(caller, mirror.states(), answer); });
    outcome = outcome_phrases(command, visible);
    std::erase_if(outcome, [](const Phrase& line) { return !line.actions.empty(); });  // the next steps are an operator's
    remarks = remark_phrases(visible);
    for (auto* lines : {&outcome, &remarks})
      for (Phrase& line : *lines) line.terminal = without_command_advice(std::move(line.terminal));
    if (!waits_in(answer).empty())
      remarks.push_back(as_warning("part of the request is queued until an operator resumes a stopped component of the server"));
  } else {
    for (const std::string& remark : remarks_for_provider(answer)) remarks.push_back(as_warning(remark));
  }

  // These lines are omitted if the mirror (the console's copy of the account) cannot catch up in time.
  NoticeWriter writer = notice_writer(context.mirrors, account, caller);
  const bool describes_plans = sees_everything(caller) && !result.repeated && may_concern_plans(command);
  if ((describes_plans || whose_money(command)) && context.mirrors.synchronize(account) == Freshness::current)
    context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
      if (describes_plans) afterwards = plan_sentences(mirror.states(), account, command, answer);
      append_lines(afterwards, balance_lines(mirror, command));
      writer = {mirror.names(), caller};
    });
  response.said = terminal_lines(outcome);
  std::ranges::move(terminal_lines(afterwards), std::back_inserter(response.said));
  response.remarks = terminal_lines(remarks);
  append_lines(outcome, remarks);
  append_lines(outcome, afterwards);
  response.notice = writer.result(outcome);
  return response;
}

std::unique_lock<std::mutex> acquire_preview_lock() {
  static std::mutex running;
  std::unique_lock lock(running, std::try_to_lock);
  if (!lock) throw TryAgain("another preview is being prepared. Try again in a moment");
  return lock;
}

}  // namespace tally
