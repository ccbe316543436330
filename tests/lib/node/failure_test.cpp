// What a node's refusals are to whoever asked, over the wire and from programs of before.
#include "node/core/failure.hpp"

#include <boost/json.hpp>

#include "actors/host/live/outcome.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
namespace json = boost::json;

namespace {

template <class Type>
void travels(const Type& failure, int code) {
  const json::object said = failure_json(failure);
  CAPTURE(json::serialize(said));
  CHECK(said.at("code").as_int64() == code);
  try {
    throw_if_failed(said);
    FAIL("nothing was thrown");
  } catch (const Failure& heard) {
    CHECK(typeid(heard) == typeid(Type));
    CHECK(std::string(heard.what()) == failure.what());
  }
}

}  // namespace

TEST_CASE("A refusal is of the same type and words at the other end, and its number is the one that it always had") {
  travels(Failure("it cannot be done"), 1);
  travels(OutcomeUnknown("the node went away"), 1);
  travels(BadRequest("what?"), 2);
  travels(Denied("denied NO: because"), 3);
  travels(Refused("BUSY is only a word here"), 4);
  travels(TryAgain("BUSY: later"), 4);
  travels(NotFound("no such thing"), 5);
  travels(Damaged("it is damaged"), 6);
  travels(Unreachable("nobody answers"), 7);
}

TEST_CASE("Nodes of before said in the first word what is now said by type") {
  const auto said = [](int code, const char* error) { return json::object{{"ok", false}, {"code", code}, {"error", error}}; };
  CHECK_THROWS_AS(throw_if_failed(said(1, "UNKNOWN: the node went away")), OutcomeUnknown);
  CHECK_THROWS_AS(throw_if_failed(said(4, "UNKNOWN")), OutcomeUnknown);  // which is no refusal
  CHECK_THROWS_AS(throw_if_failed(said(4, "NO_LEADER: nobody leads")), TryAgain);
  CHECK_THROWS_AS(throw_if_failed(said(4, "INLET_FULL")), Refused);
  CHECK_NOTHROW(throw_if_failed({{"ok", true}, {"error", "a word"}}));
}

TEST_CASE("An input of which nobody knows whether it was recorded is not called refused") {
  CHECK_NOTHROW(throw_if_not_recorded({true, "", 7, {}}));
  CHECK_THROWS_AS(throw_if_not_recorded({false, "INLET_FULL", 0, {}}), Refused);
  CHECK_THROWS_AS(throw_if_not_recorded(not_now("STOPPING")), TryAgain);
  CHECK_THROWS_AS(throw_if_not_recorded(nobody_knows("UNKNOWN")), OutcomeUnknown);
}
