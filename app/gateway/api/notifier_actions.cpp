// The endpoint that sends a test notification. It uses this node's secrets and the configured destinations, which the API cannot
// change.
#include <boost/json.hpp>

#include "app/gateway/api/action.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/piped_process.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds notifier_test_timeout{60};

struct DestinationTest {
  std::string destination;
  bool delivered = false;
  std::string error;  // without the program's output, which may contain a secret
};
BOOST_DESCRIBE_STRUCT(DestinationTest, (), (destination, delivered, error))

struct NotifierTest {
  std::vector<DestinationTest> rows;
};
BOOST_DESCRIBE_STRUCT(NotifierTest, (), (rows))

HttpAnswer test_notifier(RequestContext& context) {
  const std::string file = profile_in_force(context.data, account_from_path(context)).service.notifier_file;
  if (file.empty())
    throw Denied("this account has no notifier, so its alerts reach nobody. Run `tally notify setup` on the node");
  static std::mutex running;
  const std::unique_lock lock(running, std::try_to_lock);
  if (!lock) throw TryAgain("another test of the notifier is running. Try again in a moment");
  PipedProcess test(
      {(program_directory() / "tally").string(), "notify", "test", "--json", "--supervised", "--config", file, "--data", "."},
      {.directory = context.data.path});
  boost::system::error_code invalid;
  const boost::json::value rows = boost::json::parse(test.finish("", notifier_test_timeout).output, invalid);
  if (!rows.is_array()) throw Failure("the test did not finish. Run `tally notify setup` on the node to see why");
  NotifierTest result;
  for (const boost::json::value& row : rows.get_array())
    result.rows.push_back({std::string(row.at("destination").as_string()), row.at("delivered").as_bool(),
                           std::string(row.at("cause").as_string())});
  return json_response(result);
}

}  // namespace

std::vector<Action> notifier_actions() {
  return {{"POST", "/v1/accounts/{account}/notifier/test", "Send a test notification from this node to every destination",
           Access::operators, nullptr, api::type_of<NotifierTest>(), test_notifier}};
}

}  // namespace tally
