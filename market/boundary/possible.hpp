// The boundary of an account: whether what comes from outside can be so at all. Everything is judged here before an entity sees
// it: bars and ticks, what a venue reports, fills and prices that people give by hand, files.
//
// Impossible is what no market can have done: a price of zero or below in a product that has none such, a trade of nothing, a
// high that is not the highest, a time that has not come yet, a number beyond all measure. It is refused with its cause.
//
// What is real and fits nothing is possible: half a lot, more than was ordered, an order or a product that nobody here knows, a
// fee in another currency. It goes on, and the entities make it the account's drift.
//
// Pure: the machine's clock comes with the question. The first cause found is named, in this order: time, price, shape, size.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/message.hpp"

namespace tally::boundary {

// A time may lie so much after the machine's own clock: one of the two is a little wrong. What lies further has not come yet.
// Where the machine's clock is not known (ns 0) no time is judged.
inline constexpr std::int64_t skew_ns = 300 * ns_per_s;
constexpr bool is_future(Time at, Time machine) { return machine != Time{} && at > machine + skew_ns; }

// A journal may hold a time that had not come and was believed. At the shard's next start time goes on from what can be, and what
// was to be woken at times of then is woken here instead: the host and whoever set the deadline find the same moment in
// ShardStarted.
constexpr Time woken_instead(Time started) { return started + skew_ns; }

// More than exists of the cheapest coin, and more money than exists; their sums and products stay within 128 bits.
inline constexpr Quantity quantity_max = Quantity::whole(1'000'000'000'000'000'000);
inline constexpr Money amount_max = Money::whole(1'000'000'000'000'000);

// Whether a sum of money is more than exists, or more than can be said at all.
template <class Sum>
bool beyond_measure(const Sum& sum) {
  try {
    return abs(sum()) > amount_max;
  } catch (const DecimalError&) {
    return true;
  }
}

// What the judge goes by. What the account's books say is asked for only where a price alone does not tell; where nobody can say
// it, nothing is judged by it.
struct Context {
  std::span<const ProductDefined> products;               // of the account or venue; of others only the shape is judged
  Time machine;                                           // the machine's own clock
  AccountId account{};                                    // whose venue speaks; empty: anybody's
  std::function<std::optional<Price>(ProductId)> last{};  // the newest price of a product
  std::function<Quantity(ProductId)> held{};              // what the account holds of it
  std::function<ProductId(std::uint64_t)> drifted{};      // of which product a drift is; empty: not known

  const ProductDefined* find(ProductId product) const;
};
using Ground = Context;  // released name

struct Refusal {
  RuleId rule;          // IMPOSSIBLE_TIME, _PRICE, _BAR, _QUANTITY, _AMOUNT, _REPORT
  std::string subject;  // what was refused, e.g. a product or an execution
  std::string reason;   // English, for a person
  std::string text() const { return std::string(rule.text()) + ": " + reason; }
};

// Whether a product may trade at a price: above zero, or anywhere where it allows that.
constexpr bool may_trade_at(Price price, bool negative_prices) { return negative_prices || price > Price{}; }

// Whether a refusal, in words, is one of these: then the same is refused again however often it is offered.
inline bool stays_refused(std::string_view refusal) { return refusal.find("IMPOSSIBLE_") != std::string_view::npos; }

std::optional<Refusal> refusal(const BarObserved& bar, const Context& context);
std::optional<Refusal> refusal(const MarkCaptured& mark, const Context& context);
std::optional<Refusal> refusal(const MidPriceCaptured& top, const Context& context);
std::optional<Refusal> refusal(const ExecutionReported& report, const Context& context);
std::optional<Refusal> refusal(const VenueFactReported& fact, const Context& context);
std::optional<Refusal> refusal(const TradeRevisionReported& revision, const Context& context);
std::optional<Refusal> refusal(const InstrumentReported& instrument, const Context& context);

// A person's command that names a price.
std::optional<Refusal> refusal(const Message& command, const Context& context);

// What a venue says, on its way to an account whose time is `now`. Takes out of it what cannot be so, and says why; what is left
// goes on, unless `goes_on` is false: so it is with what is no word of a venue (a deposit, say), or about another account. Of a
// trade that is possible but for its time the time is not believed: it counts from now.
struct Judged {
  bool goes_on = true;
  std::vector<Refusal> refused;
};
Judged validate(Message& said, const Context& context, Time now);
inline Judged judge(Message& said, const Context& context, Time now) { return validate(said, context, now); }  // released name

}  // namespace tally::boundary
