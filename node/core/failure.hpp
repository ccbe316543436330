// Why something that was asked of a node did not happen. Whoever asked tells the types apart; what() is for people.
//
// Between processes a type travels as a number beside the text (see failure_json): older and newer programs know the same ones.
#pragma once

#include <boost/json/object.hpp>
#include <stdexcept>
#include <string>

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
struct Refused : Failure {  // at the door: nothing was recorded
  using Failure::Failure;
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

// What an account said of an input that it has not recorded, or may not have.
void throw_if_not_recorded(const Outcome& outcome);

// {"error": "...", "code": 4, "kind": "again", "ok": false}; what is no Failure and no error of the journal is a bad request's.
boost::json::object failure_json(const std::exception& error);
// Throws what `answer` says, unless it says "ok": true.
void throw_if_failed(const boost::json::object& answer);

}  // namespace tally
