// Maps exceptions to HTTP error responses in the Problem Details format (RFC 9457).
#include "app/gateway/wire/problem.hpp"

#include <boost/json.hpp>

#include "app/gateway/reads/reader_text.hpp"
#include "app/gateway/users/users.hpp"
#include "app/gateway/wire/api_json.hpp"
#include "app/gateway/wire/recorded_text.hpp"
#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "messages/json.hpp"
#include "messages/utf8.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

template <class... Types>
bool is_error_of_type(const std::exception& error) {
  return (... || dynamic_cast<const Types*>(&error));
}

// Extracts the rule code from a denial. For example, "denied LEVERAGE: 6 is more than 5" gives "LEVERAGE".
std::string rule_in(const std::string& detail) {
  constexpr std::string_view denied = "denied ";
  if (!detail.starts_with(denied)) return {};
  const std::size_t colon = detail.find(':');
  return colon == std::string::npos ? std::string() : detail.substr(denied.size(), colon - denied.size());
}

}  // namespace

Problem problem_of(const std::exception& error) {
  const std::string why = error.what();
  if (const auto* pause = dynamic_cast<const TooManyLogins*>(&error))
    return {429, "Too many login attempts", why, {}, "again", static_cast<int>(pause->pause_s)};
  if (is_error_of_type<CodeRequired>(error)) return {401, "Code required", why, std::string(text_of(Code::CODE_REQUIRED))};
  if (is_error_of_type<AuthenticationFailed>(error)) return {401, "Unauthorized", why};
  if (is_error_of_type<BadRequest, JsonError, NameError, TimeError>(error)) return {400, "Bad request", why};
  if (is_error_of_type<NotFound>(error)) return {404, "Not found", why};
  if (is_error_of_type<Denied>(error)) return {422, "Denied", why, rule_in(why)};
  if (is_error_of_type<OutcomeUnknown>(error)) return {504, "Outcome unknown", why, {}, "unknown"};
  if (is_error_of_type<TryAgain>(error)) return {503, "Temporarily unavailable", why, {}, "again", 1};
  if (is_error_of_type<Refused>(error)) return {503, "Request refused and not recorded", why};
  if (is_error_of_type<Unreachable>(error)) return {503, "Node is unreachable", why, {}, "again", 1};
  return {500, "Internal server error", why};
}

void word_for_reader(Problem& problem, const std::exception& error, const NoticeWriter& writer, const Principal& who) {
  problem.notice = writer.refusal(problem.detail);
  if (const auto* question = dynamic_cast<const OpenQuestion*>(&error)) {
    problem.notice->actions = question->answers;
    problem.questions = question->questions;
    problem.notice->terminal.reset();
  }
  if (!sees_everything(who)) problem.detail = without_command_advice(problem.detail);
}

boost::json::object Problem::json() const {
  boost::json::object out{{"type", "about:blank"}, {"title", title}, {"status", status}, {"detail", as_utf8(detail)}};
  if (!rule.empty()) out["rule"] = rule;
  if (!kind.empty()) out["kind"] = kind;
  if (!questions.empty()) out["questions"] = api::json_of(questions);
  out["notice"] = api::json_of(notice.value_or(NoticeWriter(nullptr, {}).refusal(detail)));
  if (const std::uint32_t line = line_in_error(detail); line != 0) out["line"] = line;
  return out;
}

HttpAnswer Problem::answer() const {
  HttpAnswer answer{status, "application/problem+json", boost::json::serialize(json())};
  if (retry_after_s > 0) answer.headers.emplace_back("Retry-After", std::to_string(retry_after_s));
  return answer;
}

}  // namespace tally
