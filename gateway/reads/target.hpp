// One read that was asked for: which, of which account, as of when, by whom. The same for a request and for a stream.
#pragma once

#include <memory>

#include "gateway/mirror/mirrors.hpp"
#include "gateway/reads/read.hpp"

namespace tally {

struct Target {
  const Read* read = nullptr;
  Symbol account;
  AsOf moment;
  Named named;
  Principal who;

  // Equal texts, equal answers: whoever sees all sees the same.
  std::string text() const;
};

// `path` as in "/v1/accounts/demo/orders?open=true". Throws NotFound (no such path, or none for this role) and BadRequest.
Target target_of(std::string_view path, std::string_view query, const Principal& who, const Mirrors& mirrors);

struct QueryResult {
  Rows rows;
  Offset offset = 0;
  Time at;
};
// Reads it. Throws Failure.
QueryResult read_now(const Target& target, Mirrors& mirrors);

// "a%20b" as "a b"; throws BadRequest on what is no such text.
std::string unescaped(std::string_view text);

}  // namespace tally
