// A resolved read request: the read, the account, the as-of time, the parameters and the caller. HTTP requests and WebSocket
// watches share it.
#pragma once

#include <memory>

#include "app/gateway/mirror/mirrors.hpp"
#include "app/gateway/reads/read.hpp"

namespace tally {

struct Target {
  const Read* read = nullptr;
  Symbol account;
  AsOf moment;
  RequestParameters parameters;
  Principal who;

  // Cache key. Targets with equal keys have equal results, so all operators and auditors share one key.
  std::string text() const;
};

// Resolves a path such as "/v1/accounts/demo/orders" and a query such as "open=true". Throws NotFound if the path does not
// exist or is hidden from the caller's role, and BadRequest if a parameter is invalid.
Target target_of(std::string_view path, std::string_view query, const Principal& who, const Mirrors& mirrors);

struct QueryResult {
  Rows rows;
  Offset offset = 0;
  Time at;
  std::string next{};  // the cursor of the next page; empty after the last
};
// Executes the read. Throws Failure. Without `may_wait`, it throws TryAgain instead of waiting for a history index.
QueryResult execute_read(const Target& target, Mirrors& mirrors, bool may_wait = true);

// Decodes a query string such as "open=true&limit=5". Throws BadRequest.
RequestParameters query_parameters(std::string_view query);

// Decodes percent-encoding: "a%20b" becomes "a b". Throws BadRequest on an invalid escape or invalid UTF-8.
std::string unescaped(std::string_view text);

}  // namespace tally
