// Writers of notices that know the names of an account.
#pragma once

#include "app/gateway/mirror/mirrors.hpp"
#include "app/gateway/reads/read.hpp"
#include "app/gateway/wire/notice.hpp"

namespace tally {

// It never waits for the account's mirror, and may therefore lack the newest names.
inline NoticeWriter notice_writer(const Mirrors& mirrors, Symbol account, const Principal& who) {
  const auto trading = mirrors.status(account).trading;
  return {trading ? trading->names : nullptr, who};
}

inline NoticeWriter notice_writer(const QueryContext& query) { return {query.account.names(), query.who}; }

}  // namespace tally
