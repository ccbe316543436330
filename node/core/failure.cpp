// Converts request failures between exceptions and the JSON that is sent between processes.
#include "node/core/failure.hpp"

#include <boost/json.hpp>

#include "actors/host/live/outcome.hpp"
#include "persistence/journal.hpp"

namespace tally {
namespace {

namespace json = boost::json;

// The error numbers sent between processes.
struct FailureNumber {
  enum : int { failed = 1, bad_request, denied, refused, not_found, damaged, unreachable };
};

constexpr std::string_view kind_unknown = "unknown", kind_again = "again";
constexpr std::string_view boundary_code_prefix = "IMPOSSIBLE_";  // shared by all rules in market/boundary/possible.hpp

template <class T>
bool is_a(const std::exception& error) {
  return dynamic_cast<const T*>(&error) != nullptr;
}

int failure_number_of(const std::exception& error) {
  if (is_a<BadRequest>(error)) return FailureNumber::bad_request;
  if (is_a<Denied>(error)) return FailureNumber::denied;
  if (is_a<Refused>(error)) return FailureNumber::refused;
  if (is_a<NotFound>(error)) return FailureNumber::not_found;
  if (is_a<Damaged>(error) || is_a<JournalDamaged>(error)) return FailureNumber::damaged;
  if (is_a<Unreachable>(error)) return FailureNumber::unreachable;
  if (is_a<Failure>(error) || is_a<JournalError>(error)) return FailureNumber::failed;
  return FailureNumber::bad_request;  // other exceptions come from parsing the request
}

std::string without_unknown_prefix(const std::string& error) {  // OutcomeUnknown adds the prefix again
  constexpr std::string_view prefix = "UNKNOWN: ";
  return error.starts_with(prefix) ? error.substr(prefix.size()) : "the command may or may not have been recorded";
}

}  // namespace

bool is_permanent_refusal(std::string_view code) { return code.starts_with(boundary_code_prefix); }

void throw_if_not_recorded(const Outcome& outcome) {
  if (outcome.unknown)
    throw OutcomeUnknown(
        "the account restarted or changed leader before it responded. A command with an idempotency key is safe to retry");
  if (outcome.again) throw TryAgain(outcome.refusal);
  if (!outcome.accepted) throw Refused(outcome.refusal, outcome.code);
}

json::object failure_json(const std::exception& error) {
  const std::string_view kind = is_a<OutcomeUnknown>(error) ? kind_unknown : is_a<TryAgain>(error) ? kind_again : "";
  json::object response{{"error", error.what()}, {"code", failure_number_of(error)}, {"kind", kind}, {"ok", false}};
  if (const auto* refused = dynamic_cast<const Refused*>(&error)) response[refusal_code_key] = refused->code;
  return response;
}

void throw_if_failed(const json::object& response) {
  if (const json::value* ok = response.if_contains("ok"); ok && ok->as_bool()) return;
  const std::string error(response.at("error").as_string());
  const std::string_view kind = response.at("kind").as_string();
  if (kind == kind_unknown) throw OutcomeUnknown(without_unknown_prefix(error));
  if (kind == kind_again) throw TryAgain(error);
  switch (response.at("code").to_number<int>()) {
    case FailureNumber::bad_request:
      throw BadRequest(error);
    case FailureNumber::denied:
      throw Denied(error);
    case FailureNumber::refused:
      throw Refused(error, std::string(response.at(refusal_code_key).as_string()));
    case FailureNumber::not_found:
      throw NotFound(error);
    case FailureNumber::damaged:
      throw Damaged(error);
    case FailureNumber::unreachable:
      throw Unreachable(error);
    default:
      throw Failure(error);
  }
}

}  // namespace tally
