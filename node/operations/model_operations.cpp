// The control operations that list, deploy, switch and roll back the models that filter an account's signals.
#include "node/operations/model_operations.hpp"

#include <boost/json.hpp>

#include "messages/shape.hpp"
#include "node/account/account_node.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "node/strategies/strategy_runner.hpp"

namespace tally {
namespace {

namespace json = boost::json;

StrategyRunner& advised_strategies(AccountNode& node) {
  if (!node.strategies())
    throw NotFound(
        "the node's profile lists no strategies, so a model has no signals to filter. Add a strategy to the profile first");
  return *node.strategies();
}

json::object models(AccountNode& node) {
  return {{"models", advised_strategies(node).models()}, {"trouble", advised_strategies(node).trouble()}};
}

ModelMode mode_at(const json::object& request) {
  const std::string text = text_at(request, "to");
  if (text == "live") return ModelMode::live;
  if (text == "shadow") return ModelMode::shadow;
  if (text == "off") return ModelMode::off;
  throw BadRequest("'to' must be off, shadow or live");
}

ModelRequest model_request_in(const json::object& request) {
  ModelRequest parsed;
  parsed.model = text_at(request, "model");
  if (parsed.model.empty()) throw BadRequest("the model name must not be empty");
  static_cast<void>(Symbol(parsed.model));  // throws if the name has invalid characters
  parsed.key = IdempotencyKey(text_at(request, "key"));
  parsed.by = OperatorId(text_at(request, "by"));
  if (parsed.by.empty()) throw BadRequest("'by' must name the operator who makes this change");
  if (request.contains("reason")) parsed.reason = text_at(request, "reason");
  if (parsed.reason.size() > 1'000) throw BadRequest("TEXT_TOO_LONG: reason is longer than 1000 bytes");
  return parsed;
}

}  // namespace

void add_model_operations(ControlServer::Operations& operations, AccountNode& node) {
  using Change = StrategyRunner::ModelChange;
  operations["models"] = [&node](const json::object&) { return models(node); };
  operations["model_adopt"] = [&node](const json::object& request) {
    ModelRequest parsed = model_request_in(request);
    parsed.hash = text_at(request, "hash");
    parsed.mode = mode_at(request);
    if (parsed.mode == ModelMode::off)
      throw BadRequest(
          "a model must be deployed in shadow mode (its advice is only recorded) or live mode (its advice filters signals)");
    advised_strategies(node).change_model(Change::adopt, parsed);
    return models(node);
  };
  operations["model_switch"] = [&node](const json::object& request) {
    ModelRequest parsed = model_request_in(request);
    parsed.mode = mode_at(request);
    advised_strategies(node).change_model(Change::switch_over, parsed);
    return models(node);
  };
  operations["model_rollback"] = [&node](const json::object& request) {
    advised_strategies(node).change_model(Change::roll_back, model_request_in(request));
    return models(node);
  };
}

}  // namespace tally
