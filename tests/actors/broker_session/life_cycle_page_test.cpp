// docs/reference/order-life-cycle.md is generated from the transition table. Run tools/regenerate to update it.
#include <sstream>

#include "actors/broker_session/order_status.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/generated_page.hpp"

using namespace tally;

namespace {

std::string name_of(auto value) { return boost::describe::enum_to_string(value, "?"); }

void group(std::ostream& page, const char* title, bool (*belongs)(OrderStatus)) {
  page << "- " << title << ":";
  const char* between = " ";
  for (std::size_t s = 0; s < order_status_count; ++s)
    if (const auto status = static_cast<OrderStatus>(s); belongs(status)) {
      page << between << '`' << name_of(status) << '`';
      between = ", ";
    }
  page << "\n";
}

std::string life_cycle_page() {
  std::ostringstream page;
  page << "# Order life cycle\n\n"
          "This page lists the order states and the transitions between them. It is generated from the broker session's\n"
          "transition table, and a test checks that it is current.\n\n"
          "If a report would cause a transition that is not listed, the order does not change. The report is recorded as\n"
          "`ReportMismatched` with the rule code `ILLEGAL_TRANSITION`.\n\n"
          "`commanded` means that the order is in the journal but is not yet known to have been sent. `unknown` means that\n"
          "the broker may or may not have the order. `denied` means refused by our own checks, and `rejected` means refused\n"
          "by the broker or confirmed never to have reached it.\n\n"
          "`previous` is the state that the order returns to when an update completes, or when an update or cancel is refused.\n"
          "While a request is pending, partial fills and acknowledgements update only `previous`.\n\n";
  group(page, "Request pending", is_pending);
  group(page, "Closed", is_closed);
  page << "\n```mermaid\nstateDiagram-v2\n  [*] --> initialized\n";
  for (const OrderTransition& row : life_cycle::table)
    page << "  " << name_of(row.from) << " --> " << (row.to ? name_of(*row.to) : "previous") << " : " << name_of(row.on) << "\n";
  for (std::size_t s = 0; s < order_status_count; ++s)
    if (const auto status = static_cast<OrderStatus>(s); is_closed(status)) page << "  " << name_of(status) << " --> [*]\n";
  page << "```\n";
  return page.str();
}

}  // namespace

TEST_CASE("The page on the order life cycle shows the transition table as it is") {
  check_generated_page("docs/reference/order-life-cycle.md", life_cycle_page());
}
