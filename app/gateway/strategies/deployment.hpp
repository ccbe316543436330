// The edits of the configuration that deploy, roll back and remove one strategy. They leave every other setting as it is.
#pragma once

#include "app/gateway/strategies/strategy_draft.hpp"

namespace tally {

// `warm_up` specifies whether the strategy uses the products' price files as its `history`. If unset, that setting is kept.
ConfigEdit deployment_edit(const ConfigSnapshot& config, const CompiledDraft& draft, std::optional<bool> warm_up);
ConfigEdit strategy_rollback_edit(const ConfigSnapshot& config, const ConfigSnapshot& earlier, const std::string& name);
ConfigEdit strategy_removal_edit(const ConfigSnapshot& config, const std::string& name);

bool warms_up_on_price_files(const Profile& profile, const StrategySetting& setting);

}  // namespace tally
