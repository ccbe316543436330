// A strategy as it is being edited in the console. Its roles are placeholders that must be bound to products. Checking a draft
// runs no program, and reads no file outside the account's configuration bundle.
#pragma once

#include "app/gateway/strategies/config_snapshot.hpp"
#include "strategy/engine/compile.hpp"

namespace tally {

struct RoleProducts {
  std::string role{};
  std::vector<std::string> products{};  // with several, the role is copied for each
};
BOOST_DESCRIBE_STRUCT(RoleProducts, (), (role, products))

struct StrategyDraft {
  std::string text{};
  std::optional<std::string> replaces{};            // the running strategy to replace; unset for a new strategy
  std::optional<std::vector<RoleProducts>> bind{};  // an omitted role keeps its products
};
BOOST_DESCRIBE_STRUCT(StrategyDraft, (), (text, replaces, bind))

struct DraftError {
  std::uint32_t line = 1;
  std::uint32_t column = 1;
  std::string message{};
};
BOOST_DESCRIBE_STRUCT(DraftError, (), (line, column, message))

struct DraftCheck {
  std::vector<DraftError> errors{};  // the other members are set only if this is empty
  std::string strategy{};
  std::vector<std::string> roles{};
  std::string timeframe{};
};
BOOST_DESCRIBE_STRUCT(DraftCheck, (), (errors, strategy, roles, timeframe))

struct CompiledDraft : ConfiguredStrategy {
  strategy::ProgramPtr program{};  // before roles are copied for multiple products
};

// Validates the strategy text, without binding roles to products.
DraftCheck check_draft(const ConfigSnapshot& config, const StrategyDraft& draft);
// Validates the text and binds every role to its products. Throws BadRequest with the first error.
CompiledDraft compile_draft(const ConfigSnapshot& config, const StrategyDraft& draft);

std::vector<RoleProducts> role_products(const StrategySetting& setting);

}  // namespace tally
