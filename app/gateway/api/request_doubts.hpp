// The refusal of an API request that looks mistyped, unless it has as_typed=true.
#pragma once

#include "app/gateway/api/action.hpp"
#include "node/client/doubts.hpp"

namespace tally {

inline Parameter as_typed_parameter() { return {"as_typed", "true: accept a value that looks like a typing error"}; }

// Throws Denied for these doubts, and for an ambiguous amount in the request's body.
void refuse_doubtful_request(const RequestContext& context, Doubts doubts);

// The same for the doubts about a command.
void refuse_doubtful_command(const RequestContext& context, Symbol account, const Message& command);

}  // namespace tally
