// Parses the filters, time range and paging cursor of an API request for an account's history.
#include "app/gateway/reads/history_query.hpp"

#include "files/time_text.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds index_timeout_of_requests{15'000}, index_timeout_of_streams{300};

std::optional<Time> history_time(const RequestParameters& parameters, const std::string& name) {
  const auto text = parameters.given(name);
  try {
    return text ? std::optional(time_of_iso(*text)) : std::nullopt;
  } catch (const TimeError&) {
    throw BadRequest("the parameter '" + name + "' must be a UTC time such as 2024-01-02T03:04:05Z");
  }
}

}  // namespace

std::vector<Parameter> history_parameters(std::vector<Parameter> filters) {
  filters.push_back({"from", "Only rows at or after this time, such as 2024-01-02T00:00:00Z"});
  filters.push_back({"to", "Only rows before this time"});
  return filters;
}

HistoryRequest::HistoryRequest(QueryContext& query, std::size_t default_limit)
    : context(query),
      account(query.account.account()),
      index(query.account.history()),
      filter{.upto = query.account.offset(),
             .limit = query.parameters.number("limit", default_limit, page_rows_max),
             .investor = query.investor(),
             .subscription = query.parameters.given("subscription"),
             .source = query.source(),
             .product = query.parameters.given("product"),
             .from = history_time(query.parameters, "from"),
             .to = history_time(query.parameters, "to"),
             .cursor = query.parameters.text("cursor"),
             .timeout = query.may_wait ? index_timeout_of_requests : index_timeout_of_streams} {
  if (filter.from && filter.to && *filter.to < *filter.from)
    throw BadRequest("the parameter 'from' is later than 'to'. Swap the two times");
  if (query.release) query.release();
}

EventRange::EventRange(const HistoryRequest& request)
    : entries(
          entries_between(request.context.node, request.account, request.filter.from, request.filter.to, request.filter.upto)) {
  if (request.filter.cursor.empty()) return;
  after = RowPosition::of_cursor(request.filter.cursor);
  const bool entry_is_done = after.offset > 0 && after.row == RowPosition::rows_max - 1;
  entries.last = std::min(entries.last, entry_is_done ? after.offset - 1 : after.offset);
}

}  // namespace tally
