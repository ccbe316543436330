// Why something that was asked of a node did not happen. Whoever asked tells the types apart; what() is for people.
//
// Between processes a type travels as a number beside the text (see failure_json): older and newer programs know the same ones.
#pragma once

#include <boost/json/object.hpp>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace tally {

struct Outcome;

struct Failure : std::runtime_error {  // it could not be done
  using std::runtime_error::runtime_error;
};
struct BadRequest : Failure {  // malformed, or nothing that this node knows
  using Failure::Failure;
};
struct Denied : Failure {  // understood, and against a rule
  using Failure::Failure;
};
struct Refused : Failure {  // refused on arrival: nothing was recorded
  using Failure::Failure;
  Refused(const std::string& why, std::string refusal_code) : Failure(why), code(std::move(refusal_code)) {}

  std::string code;  // as Outcome::code
};
struct TryAgain : Refused {  // refused for the moment only
  using Refused::Refused;
};
struct NotFound : Failure {
  using Failure::Failure;
};
struct Damaged : Failure {  // what is stored is not what was written
  using Failure::Failure;
};
struct Unreachable : Failure {  // whoever holds it does not answer, or went away before it did
  using Failure::Failure;
};
struct OutcomeUnknown : Failure {  // it may have been done or not; what has a key can be asked again
  explicit OutcomeUnknown(const std::string& why) : Failure("UNKNOWN: " + why) {}
};

// Whether a refusal with this code (Outcome::code) is final, so that retrying the same input is pointless.
bool is_permanent_refusal(std::string_view code);

// The JSON key of a refusal's code between processes. It is sent even if the code is empty, so only older peers omit it.
inline constexpr std::string_view refusal_code_key = "refusal_code";
// The code of a peer's refusal. If the peer sent none, it is recovered from `text`, the refusal's sentence.
std::string refusal_code_in(const boost::json::object& response, std::string_view text);

// What an account said of an input that it has not recorded, or may not have.
void throw_if_not_recorded(const Outcome& outcome);

// {"error": "...", "code": 4, "kind": "again", "ok": false}; what is no Failure and no error of the journal is a bad request's.
boost::json::object failure_json(const std::exception& error);
// Throws what `answer` says, unless it says "ok": true.
void throw_if_failed(const boost::json::object& answer);

}  // namespace tally
