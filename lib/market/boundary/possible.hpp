// Validation of external input before any entity sees it: bars, ticks, venue reports, files, and manually entered fills and
// prices.
//
// An input is refused, with a reason, if no market could have produced it. Examples are a non-positive price in a product that
// does not allow one, a trade of zero quantity, a high below the close, a timestamp in the future, and a number out of range.
//
// A plausible input that matches no record is accepted, and booked as drift (a reconciliation break). Examples are an odd lot, an
// overfill, an unknown order or product, and a fee in another currency.
//
// The functions are pure: the caller passes the machine's clock. The first failure is reported, in this order: time, price,
// shape, size.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/message.hpp"

namespace tally::boundary {

// The tolerated clock skew. A time further ahead of the machine's clock is in the future.
// If the machine's clock is unknown (ns 0), times are not checked.
inline constexpr std::int64_t skew_ns = 300 * ns_per_s;
constexpr bool is_future(Time at, Time machine) { return machine != Time{} && at > machine + skew_ns; }

// The replacement time for deadlines that stem from a future timestamp in the journal. At the next start, the shard's clock is
// reset to a plausible time and those deadlines move here. The host and the entities both derive it from ShardStarted, so they
// agree.
constexpr Time woken_instead(Time started) { return started + skew_ns; }

// Upper bounds far above any real quantity or amount. Their sums and products fit in 128 bits.
inline constexpr Quantity quantity_max = Quantity::whole(1'000'000'000'000'000'000);
inline constexpr Money amount_max = Money::whole(1'000'000'000'000'000);

// Whether an amount exceeds amount_max or overflows.
template <class Sum>
bool beyond_measure(const Sum& sum) {
  try {
    return abs(sum()) > amount_max;
  } catch (const DecimalError&) {
    return true;
  }
}

// The data that validation uses. The callbacks are called only if the price alone is inconclusive. A check is skipped if its
// callback is empty.
struct Context {
  std::span<const ProductDefined> products;               // for other products, only the shape is checked
  Time machine;                                           // the machine's own clock
  AccountId account{};                                    // the expected account; empty: any
  std::function<std::optional<Price>(ProductId)> last{};  // the newest price of a product
  std::function<Quantity(ProductId)> held{};              // the account's position in a product
  std::function<ProductId(std::uint64_t)> drifted{};      // the product of a drift; empty: unknown

  const ProductDefined* find(ProductId product) const;
};

struct Refusal {
  RuleId rule;          // IMPOSSIBLE_TIME, _PRICE, _BAR, _QUANTITY, _AMOUNT, _REPORT
  std::string subject;  // what was refused, e.g. a product or an execution
  std::string reason;   // a human-readable explanation
  std::string text() const { return std::string(rule.text()) + ": " + reason; }
};

// Whether a product may trade at a price: above zero, or any price if it allows negative prices.
constexpr bool may_trade_at(Price price, bool negative_prices) { return negative_prices || price > Price{}; }

// Whether a refusal text comes from this validation. If so, a retry would be refused again.
inline bool stays_refused(std::string_view refusal) { return refusal.find("IMPOSSIBLE_") != std::string_view::npos; }

std::optional<Refusal> refusal(const BarObserved& bar, const Context& context);
std::optional<Refusal> refusal(const MarkCaptured& mark, const Context& context);
std::optional<Refusal> refusal(const MidPriceCaptured& top, const Context& context);
std::optional<Refusal> refusal(const ExecutionReported& report, const Context& context);
std::optional<Refusal> refusal(const VenueFactReported& fact, const Context& context);
std::optional<Refusal> refusal(const TradeRevisionReported& revision, const Context& context);
std::optional<Refusal> refusal(const InstrumentReported& instrument, const Context& context);

// Validates the price in a user's command.
std::optional<Refusal> refusal(const Message& command, const Context& context);

// Validates a venue's message for an account whose time is `now`. Invalid parts are removed and listed in `refused`. The rest is
// delivered unless `goes_on` is false, as for a type that a venue may not send (such as a deposit) or another account's message.
// If only its timestamp is invalid, a trade is accepted with `now` as its time.
struct ValidationResult {
  bool goes_on = true;
  std::vector<Refusal> refused;
};
ValidationResult validate(Message& input, const Context& context, Time now);

}  // namespace tally::boundary
