// The audit log: the user log as the API and the command line show it, without hashes.
#pragma once

#include "node/storage/users/user_directory.hpp"

namespace tally {

struct AuditRow {
  std::string id;
  Time at;
  AuditEvent event = AuditEvent::login;
  std::string user;
  std::string by;
  std::string address;
  std::string node;
  std::string text;
  bool applied = true;  // false if it lost against a concurrent change on another node
  std::string cursor;   // the pagination cursor for the rows after this one
};
BOOST_DESCRIBE_STRUCT(AuditRow, (), (id, at, event, user, by, address, node, text, applied, cursor))

struct AuditPage {
  std::vector<AuditRow> rows;  // newest first
  std::optional<std::string> next;
};
BOOST_DESCRIBE_STRUCT(AuditPage, (), (rows, next))

struct AuditQuery {  // an empty filter matches everything
  std::string user;  // the user concerned, or the requester
  std::string event;
  std::string from, to;  // ISO 8601; from <= at < to
  std::string cursor;
  int limit = 200;
};

// Throws BadRequest.
AuditPage audit_page(const UserDirectory& users, const AuditQuery& query);

}  // namespace tally
