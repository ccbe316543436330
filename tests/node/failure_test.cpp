// Tests of how a node's errors are serialized for clients.
#include "node/core/failure.hpp"

#include <boost/json.hpp>

#include "actors/host/live/outcome.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
namespace json = boost::json;

namespace {

template <class Type>
void check_failure_round_trip(const Type& failure, int code) {
  const json::object error_response = failure_json(failure);
  CAPTURE(json::serialize(error_response));
  CHECK(error_response.at("code").as_int64() == code);
  try {
    throw_if_failed(error_response);
    FAIL("nothing was thrown");
  } catch (const Failure& caught) {
    CHECK(typeid(caught) == typeid(Type));
    CHECK(std::string(caught.what()) == failure.what());
  }
}

}  // namespace

TEST_CASE("An error keeps its type, message and stable numeric code over the wire") {
  check_failure_round_trip(Failure("it cannot be done"), 1);
  check_failure_round_trip(OutcomeUnknown("the node went away"), 1);
  check_failure_round_trip(BadRequest("what?"), 2);
  check_failure_round_trip(Denied("denied NO: because"), 3);
  check_failure_round_trip(Refused("BUSY is only a word here"), 4);
  check_failure_round_trip(TryAgain("BUSY: later"), 4);
  check_failure_round_trip(NotFound("no such thing"), 5);
  check_failure_round_trip(Damaged("it is damaged"), 6);
  check_failure_round_trip(Unreachable("nobody answers"), 7);
}

TEST_CASE("An input with an unknown outcome is not reported as refused") {
  CHECK_NOTHROW(throw_if_not_recorded({true, "", 7, {}}));
  CHECK_THROWS_AS(throw_if_not_recorded({false, "INLET_FULL", 0, {}}), Refused);
  CHECK_THROWS_AS(throw_if_not_recorded(not_now("STOPPING")), TryAgain);
  CHECK_THROWS_AS(throw_if_not_recorded(nobody_knows("UNKNOWN")), OutcomeUnknown);
}
