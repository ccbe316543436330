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

ModelRequest wish_of(const json::object& request) {
  ModelRequest wish;
  wish.model = text_at(request, "model");
  if (wish.model.empty()) throw BadRequest("the model name must not be empty");
  static_cast<void>(Symbol(wish.model));  // of the characters that names have
  wish.key = IdempotencyKey(text_at(request, "key"));
  wish.by = OperatorId(text_at(request, "by"));
  if (wish.by.empty()) throw BadRequest("'by' must name the operator who makes this change");
  if (request.contains("reason")) wish.reason = text_at(request, "reason");
  if (wish.reason.size() > 1'000) throw BadRequest("TEXT_TOO_LONG: reason is longer than 1000 bytes");
  return wish;
}

}  // namespace

void add_model_operations(ControlServer::Operations& operations, AccountNode& node) {
  using Change = StrategyRunner::ModelChange;
  operations["models"] = [&node](const json::object&) { return models(node); };
  operations["model_adopt"] = [&node](const json::object& request) {
    ModelRequest wish = wish_of(request);
    wish.hash = text_at(request, "hash");
    wish.mode = mode_at(request);
    if (wish.mode == ModelMode::off)
      throw BadRequest(
          "a model must be deployed in shadow mode (its advice is only recorded) or live mode (its advice filters signals)");
    advised_strategies(node).change_model(Change::adopt, wish);
    return models(node);
  };
  operations["model_switch"] = [&node](const json::object& request) {
    ModelRequest wish = wish_of(request);
    wish.mode = mode_at(request);
    advised_strategies(node).change_model(Change::switch_over, wish);
    return models(node);
  };
  operations["model_rollback"] = [&node](const json::object& request) {
    advised_strategies(node).change_model(Change::roll_back, wish_of(request));
    return models(node);
  };
}

}  // namespace tally
