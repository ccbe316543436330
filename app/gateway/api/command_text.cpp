#include "app/gateway/api/command_text.hpp"

#include <boost/json.hpp>

#include "messages/json.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"

namespace tally {

Message command_in(const boost::json::value& body, const std::string& by, const std::string& key) {
  if (!body.is_object()) throw BadRequest("$: expected a JSON object as the request body");
  boost::json::object command = body.get_object();
  const boost::json::value* name = command.if_contains("message");
  if (!name || !name->is_string()) throw BadRequest("$.message: expected a command name. Run tally schema to list the commands");
  const boost::json::value schema = json_schema(std::string_view(name->get_string()));
  const boost::json::object& fields = schema.at("properties").as_object();
  if (fields.contains("by")) command["by"] = by;
  if (fields.contains("key")) {
    boost::json::value& own = command["key"];
    if (!key.empty()) {
      if (own.is_string() && own.get_string() != key)
        throw BadRequest("$.key: does not match the Idempotency-Key header. Send the key in only one of the two places");
      own = key;
    } else if (own.is_null()) {
      own = fresh_key().text();
    }
  }
  return message_from_json(command);
}

}  // namespace tally
