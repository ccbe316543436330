// Parses a command from an HTTP request body. `by` is the authenticated user, and `key` is the Idempotency-Key header.
#include "app/gateway/api/command_text.hpp"

#include <boost/json.hpp>

#include "messages/json.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"

namespace tally {

Message parse_api_command(const boost::json::value& body, const std::string& by, const std::string& key) {
  if (!body.is_object()) throw BadRequest("$: expected a JSON object as the request body");
  boost::json::object command = body.get_object();
  const boost::json::value* name = command.if_contains("message");
  if (!name || !name->is_string()) throw BadRequest("$.message: expected a command name. Run tally schema to list the commands");
  const boost::json::value schema = json_schema(std::string_view(name->get_string()));
  const boost::json::object& fields = schema.at("properties").as_object();
  if (fields.contains("by")) command["by"] = by;
  if (fields.contains("key")) {
    boost::json::value& body_key = command["key"];
    if (!key.empty()) {
      if (body_key.is_string() && body_key.get_string() != key)
        throw BadRequest("$.key: does not match the Idempotency-Key header. Send the key in only one of the two places");
      body_key = key;
    } else if (body_key.is_null()) {
      body_key = fresh_key().text();
    }
  }
  return message_from_json(command);
}

}  // namespace tally
