// Filters and pages the audit log of logins and user changes, newest first.
#include "app/gateway/users/audit_log.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>

#include "files/time_text.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

using OrderedUserRecords = std::vector<const UserRecord*>;

std::optional<Time> audit_time(const std::string& text, const std::string& name) {
  if (text.empty()) return std::nullopt;
  try {
    return time_of_iso(text);
  } catch (const std::exception& error) {
    throw BadRequest("'" + name + "' must be a time such as 2026-03-01T00:00:00Z: " + error.what());
  }
}

std::optional<AuditEvent> audit_event(const std::string& text) {
  if (text.empty()) return std::nullopt;
  if (AuditEvent event{}; boost::describe::enum_from_string(text.c_str(), event) && event != AuditEvent::session_used)
    return event;
  std::string names;
  boost::mp11::mp_for_each<boost::describe::describe_enumerators<AuditEvent>>([&](auto enumerator) {
    if (enumerator.value != AuditEvent::session_used) names.append(names.empty() ? "" : ", ").append(enumerator.name);
  });
  throw BadRequest("'event' must be one of " + names);
}

// A cursor is "CLOCK.ID", so it is valid on every node.
OrderedUserRecords::const_iterator audit_position(const OrderedUserRecords& records, const std::string& cursor) {
  if (cursor.empty()) return records.end();
  std::int64_t clock = 0;
  const char* const end = cursor.data() + cursor.size();
  const auto [dot, error] = std::from_chars(cursor.data(), end, clock);
  if (error != std::errc() || dot == end || *dot != '.')
    throw BadRequest("'cursor' is invalid. Pass the value of 'next' from the previous page of this list");
  const std::string id(dot + 1, end);
  return std::ranges::partition_point(
      records, [&](const UserRecord* record) { return std::tie(record->clock, record->id) < std::tie(clock, id); });
}

}  // namespace

AuditPage audit_page(const UserDirectory& users, const AuditQuery& query) {
  const auto from = audit_time(query.from, "from"), to = audit_time(query.to, "to");
  const auto event = audit_event(query.event);
  AuditPage page;
  for (auto position = audit_position(users.ordered(), query.cursor); position != users.ordered().begin();) {
    const UserRecord& record = **--position;
    if (record.event == AuditEvent::session_used || (event && record.event != *event)) continue;
    if (!query.user.empty() && record.user != query.user && record.by != query.user) continue;
    if ((from && record.at < *from) || (to && record.at >= *to)) continue;
    if (std::ssize(page.rows) >= query.limit) {
      if (!page.rows.empty()) page.next = page.rows.back().cursor;
      break;
    }
    page.rows.push_back({record.id, record.at, record.event, record.user, record.by, record.address, record.node, record.text,
                         users.applied(record), std::to_string(record.clock).append(".").append(record.id)});
  }
  return page;
}

}  // namespace tally
