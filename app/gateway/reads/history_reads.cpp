// API reads (GET endpoints) that list an account's payments, bookings and alerts. A booking is an investor's share of a dividend
// or a charge, or a payment of a fee.
#include "app/gateway/reads/alert_summary.hpp"
#include "app/gateway/reads/history_query.hpp"
#include "app/gateway/reads/notice_writers.hpp"

namespace tally {
namespace {

template <class Row>
Keyed<Row> keyed_by_event(std::vector<Row> page) {
  Keyed<Row> rows;
  for (Row& row : page) rows.emplace_back(event_key(row.offset, row.number), std::move(row));
  return rows;
}

Keyed<PaymentRow> listed_payments(QueryContext& query) {
  HistoryRequest request(query);
  if (query.parameters.flag("external")) request.filter.name = PaymentRow::external;
  return keyed_by_event(request.rows<PaymentRow>());
}

// Hides the serial numbers of dividends and charges (`fact`) from investors, because gaps would reveal how many concerned other
// investors.
Keyed<BookingRow> listed_bookings(QueryContext& query) {
  HistoryRequest request(query);
  const std::uint64_t fact = query.parameters.number("fact", 0, UINT64_MAX);
  if (fact != 0 && !query.sees_all()) throw BadRequest("only operators and auditors can filter by 'fact'. Remove that parameter");
  if (fact != 0) request.filter.name = std::to_string(fact);
  Keyed<BookingRow> rows = keyed_by_event(request.rows<BookingRow>());
  if (!query.sees_all())
    for (auto& [key, row] : rows) row.fact = row.number = 0;
  return rows;
}

Keyed<summarized::AlertRow> listed_alerts(QueryContext& query) {
  const NoticeWriter writer = notice_writer(query);
  HistoryRequest request(query);
  request.filter.name = query.parameters.given("rule");
  std::vector<summarized::AlertRow> rows;
  for (const AlertRow& row : request.rows<AlertRow>()) rows.push_back(summarized_alert(writer, row));
  return keyed_by_event(std::move(rows));
}

}  // namespace

std::vector<Read> history_reads() {
  const Parameter investor{"investor", "Filter by investor"};
  return {
      read_of<PaymentRow>("payments", "Deposits, withdrawals and moves of capital to and from subscriptions, newest first",
                          Visibility::by_investors, true, listed_payments,
                          history_parameters({investor, {"external", "If true, return only deposits and withdrawals"}}))
          .paged(),
      read_of<BookingRow>("bookings", "Allocations of facts and payments of fees, newest first", Visibility::by_investors, true,
                          listed_bookings, history_parameters({investor, {"fact", "Filter by the number of a fact"}}))
          .paged(),
      read_of<summarized::AlertRow>("alerts", "Alerts, newest first", Visibility::operators_and_auditors, true, listed_alerts,
                                    history_parameters({{"rule", "Filter by rule code"}}))
          .paged(),
  };
}

}  // namespace tally
