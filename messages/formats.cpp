#include "messages/formats.hpp"

#include <limits>

#include "messages/catalog.hpp"
#include "messages/earlier_versions.hpp"

namespace tally {
namespace {

std::uint16_t format_of(const About& about, std::uint16_t version) {
  return version < about.version ? about.earlier[version - 1].format : about.since;
}

// A hurdle extends nested structs, so the message's version does not show it.
template <class M>
bool has_hurdle(const M& body) {
  const auto is_set = [](const auto& row) { return row.hurdle.has_value(); };
  if constexpr (requires { body.terms.front().hurdle; }) return std::ranges::any_of(body.terms, is_set);
  else if constexpr (requires { body.rows.front().hurdle; }) return std::ranges::any_of(body.rows, is_set);
  else if constexpr (requires { body.command.fees; }) return body.command.fees && has_hurdle(*body.command.fees);
  else if constexpr (std::same_as<M, BookingHeld>) return body.amendment && has_hurdle(*body.amendment);
  else if constexpr (std::same_as<M, TransferUpdated>) return has_hurdle<Transfer>(body.transfer);
  else return false;
}

}  // namespace

std::uint16_t format_of(std::uint16_t number, std::uint16_t version) {
  const CatalogRow* row = find_type(number);
  return row && version >= 1 && version <= row->about.version ? format_of(row->about, version)
                                                              : std::numeric_limits<std::uint16_t>::max();
}

std::uint16_t format_of(const Message& message) {
  // An older program cannot read a newer enumerator.
  if (const auto* booked = get_if<BookFact>(&message); booked && is_holding_income(booked->fact->kind))
    return std::max<std::uint16_t>(8, format_of(BookFact::about, oldest_version(*booked).version));
  if (const auto* due = get_if<InvestmentDue>(&message); due && due->step >= InvestmentStep::income) return 11;
  if (const auto* request = get_if<ResizeRequested>(&message); request && request->step >= InvestmentStep::income) return 11;
  if (const auto* ended = get_if<ResizeEnded>(&message); ended && ended->kind == ResizeKind::raise) return 11;
  return visit_message(
      []<class M>(const M& body) -> std::uint16_t {
        if constexpr (std::same_as<M, Opaque>) return std::numeric_limits<std::uint16_t>::max();
        else return std::max<std::uint16_t>(has_hurdle(body) ? 9 : 0, format_of(M::about, oldest_version(body).version));
      },
      message);
}

}  // namespace tally
