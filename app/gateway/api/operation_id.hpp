// The operationId of an endpoint in OpenAPI. Generated clients name their functions after it, so it is a contract.
#pragma once

#include <string>
#include <string_view>

namespace tally {

// GET /v1/accounts/{account}/investors/{investor}/statement is getInvestorStatement. A list starts with "list".
std::string operation_id(const std::string& verb, std::string_view path, bool list);

}  // namespace tally
