// The exceptions for failed requests to a node. Callers distinguish them by type, and what() is the message for the user.
//
// Between processes, the type is sent as a number beside the text (see failure_json).
#pragma once

#include <boost/json/object.hpp>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace tally {

struct Outcome;

struct Failure : std::runtime_error {  // the base class, also used for general errors
  using std::runtime_error::runtime_error;
};
struct BadRequest : Failure {  // the request is malformed or unsupported
  using Failure::Failure;
};
struct Denied : Failure {  // the request is well-formed, but violates a rule
  using Failure::Failure;
};
struct Refused : Failure {  // refused on arrival: nothing was recorded
  using Failure::Failure;
  Refused(const std::string& why, std::string refusal_code) : Failure(why), code(std::move(refusal_code)) {}

  std::string code;  // as Outcome::code
};
struct TryAgain : Refused {  // a temporary refusal
  using Refused::Refused;
};
struct NotFound : Failure {
  using Failure::Failure;
};
struct Damaged : Failure {  // stored data is corrupt
  using Failure::Failure;
};
struct Unreachable : Failure {  // the other process does not respond, or the connection was lost
  using Failure::Failure;
};
struct OutcomeUnknown : Failure {  // the request may have succeeded; a retry with its idempotency key is safe
  explicit OutcomeUnknown(const std::string& why) : Failure("UNKNOWN: " + why) {}
};

// Whether a refusal with this code (Outcome::code) is final, so that retrying the same input is pointless.
bool is_permanent_refusal(std::string_view code);

// The JSON key of a refusal's code between processes.
inline constexpr std::string_view refusal_code_key = "refusal_code";

// Throws OutcomeUnknown, TryAgain or Refused unless the account has confirmed that it recorded the input.
void throw_if_not_recorded(const Outcome& outcome);

// Serializes an error as {"error": "...", "code": 4, "kind": "again", "ok": false}. An exception that is neither a Failure nor a
// journal error counts as a BadRequest.
boost::json::object failure_json(const std::exception& error);
// Throws the failure that the response describes, unless it has "ok": true.
void throw_if_failed(const boost::json::object& response);

}  // namespace tally
