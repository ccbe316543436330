// The endpoint of the audit log.
#include "app/gateway/api/action.hpp"
#include "app/gateway/users/audit_log.hpp"

namespace tally {
namespace {

HttpAnswer list_audit_events(RequestContext& context) {
  const RequestParameters& given = context.named;
  const auto limit = static_cast<int>(given.number("limit", page_rows_default, page_rows_max));
  const AuditQuery query{given.text("user"), given.text("event"),  given.text("from"),
                         given.text("to"),   given.text("cursor"), limit};
  return json_response(audit_page(*context.users.directory(), query));
}

}  // namespace

std::vector<Action> audit_actions() {
  const std::vector<Parameter> filters{{"user", "Return only events that concern this user, or that this user caused"},
                                       {"event", "Return only this kind of event, such as login or token_revoked"},
                                       {"from", "Return only events at or after this ISO 8601 time"},
                                       {"to", "Return only events before this ISO 8601 time"}};
  return {{"GET", "/v1/audit", "List logins and changes to users on all nodes, newest first", Access::operators_and_auditors,
           nullptr, api::type_of<AuditPage>(), list_audit_events, filters, true}};
}

}  // namespace tally
