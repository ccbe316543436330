// Validation of external input. Bars, prices, venue reports and commands are refused if no market could have produced them.
// Timestamps are compared with the machine's wall clock.
#include "market/boundary/possible.hpp"

#include <algorithm>

#include "messages/codes.hpp"

namespace tally::boundary {
namespace {

const RuleId impossible_time{Code::IMPOSSIBLE_TIME};
const RuleId impossible_price{Code::IMPOSSIBLE_PRICE};
const RuleId impossible_bar{Code::IMPOSSIBLE_BAR};
const RuleId impossible_quantity{Code::IMPOSSIBLE_QUANTITY};
const RuleId impossible_amount{Code::IMPOSSIBLE_AMOUNT};
const RuleId impossible_report{Code::IMPOSSIBLE_REPORT};

std::string clock_lead_text(Time at, Time machine) {
  const std::int64_t seconds = (at - machine) / ns_per_s;
  const std::string span = seconds >= 172'800 ? std::to_string(seconds / 86'400) + " days"
                           : seconds >= 7'200 ? std::to_string(seconds / 3'600) + " hours"
                                              : std::to_string(seconds / 60) + " minutes";
  return span + " ahead of this machine's clock";
}

// Any price is accepted for an unknown product. A report without a product may refer to any of the account's products.
bool is_allowed_trade_price(Price price, ProductId product, const Context& context) {
  if (price > Price{}) return true;
  if (product.empty()) return std::ranges::any_of(context.products, &ProductDefined::negative_prices);
  const ProductDefined* const definition = context.find(product);
  return !definition || may_trade_at(price, definition->negative_prices);
}

std::string invalid_price_error(Price price, ProductId product) {
  return (product.empty() ? "the product" : std::string(product.text())) + " cannot trade at " + price.text() +
         ". To allow zero or negative prices, set negativePrices: true in the profile";
}

bool exceeds_supported_range(Quantity quantity) { return quantity > quantity_max || quantity < -quantity_max; }
bool exceeds_supported_range(Money amount) { return amount > amount_max || amount < -amount_max; }

bool exceeds_supported_range(Price price, Quantity quantity, ProductId product, const Context& context) {
  const ProductDefined* const definition = context.find(product);
  return beyond_measure([&] { return notional(price, quantity, definition ? multiplier_of(*definition) : Multiplier(1)); });
}

// Whether the position's market value at `price` would be out of range. The check is skipped if the price is at most ten times
// the last one, because the value is then of the same order as before.
bool exceeds_position_value_max(Price price, ProductId product, const Context& context) {
  if (!context.held || !context.last || product.empty()) return false;
  const std::optional<Price> last = context.last(product);
  if (last && abs(price).units() / 10 <= abs(*last).units()) return false;
  return exceeds_supported_range(price, context.held(product), product, context);
}

std::string position_value_error(Price price) {
  return "at a price of " + price.text() + ", the position's market value would exceed the largest supported amount";
}

std::optional<Refusal> validate_tick_price(ProductId product, Price price, Time at, const Context& context) {
  const std::string subject(product.text());
  if (is_future(at, context.machine))
    return Refusal{impossible_time, subject, "the price is dated " + clock_lead_text(at, context.machine)};
  if (!is_allowed_trade_price(price, product, context))
    return Refusal{impossible_price, subject, invalid_price_error(price, product)};
  if (exceeds_position_value_max(price, product, context))
    return Refusal{impossible_amount, subject, position_value_error(price)};
  return std::nullopt;
}

// Returns why a venue may not send this message to this account, or an empty string if it may.
std::string venue_message_error(const Message& input, const Context& context) {
  return visit_message(
      [&]<class M>(const M& body) -> std::string {
        if constexpr (!requires { M::about; })
          return "the message is empty or of an unknown type";
        else if constexpr (M::about.speaker != Speaker::venue)
          return "a venue may not send this type of message";
        else if constexpr (std::same_as<M, TradeReported>)
          return venue_message_error(Message(body.trade), context);
        else if constexpr (requires { body.account.symbol(); })
          return context.account.empty() || body.account.empty() || body.account == context.account
                     ? std::string()
                     : "the message belongs to account " + std::string(body.account.text());
        else
          return {};
      },
      input);
}

// Validates each part of a venue's state report separately.
void validate_venue_state(VenueStateReported& state, const Context& context, Time now, ValidationResult& result) {
  if (is_future(state.at, context.machine)) state.at = now;
  for (auto* reports : {&state.executions, &state.open_orders})
    std::erase_if(*reports, [&](ExecutionReported& one) {
      Message message = std::move(one);
      ValidationResult part_result = validate(message, context, now);
      one = std::get<ExecutionReported>(std::move(message));
      std::move(part_result.refused.begin(), part_result.refused.end(), std::back_inserter(result.refused));
      return !part_result.goes_on;
    });
  for (const VenuePosition& position : state.positions) {
    if (!exceeds_supported_range(position.quantity)) continue;
    result.refused.push_back(
        {impossible_quantity, std::string(position.product.text()),
         "the position of " + position.quantity.text() + " is out of range, so the venue's report is treated as incomplete"});
    state.complete = false;
  }
}

}  // namespace

const ProductDefined* Context::find(ProductId product) const {
  const auto definition = std::ranges::find(products, product, &ProductDefined::product);
  return definition == products.end() ? nullptr : &*definition;
}

std::optional<Refusal> refusal(const BarObserved& bar, const Context& context) {
  const auto refuse = [&](RuleId rule, std::string reason) {
    return Refusal{rule, std::string(bar.product.text()), std::move(reason)};
  };
  if (is_future(bar.closed_at, context.machine))
    return refuse(impossible_time, "the bar closes " + clock_lead_text(bar.closed_at, context.machine));
  if (bar.closed_at <= bar.opened_at) return refuse(impossible_time, "the bar's close time is not after its open time");
  if (!is_allowed_trade_price(bar.low, bar.product, context))
    return refuse(impossible_price, invalid_price_error(bar.low, bar.product));
  if (bar.high < std::max({bar.open, bar.close, bar.low}))
    return refuse(impossible_bar, "the high " + bar.high.text() + " is not the highest price of the bar");
  if (bar.low > std::min(bar.open, bar.close))
    return refuse(impossible_bar, "the low " + bar.low.text() + " is not the lowest price of the bar");
  if (bar.volume < Quantity{} || exceeds_supported_range(bar.volume))
    return refuse(impossible_quantity, "the volume " + bar.volume.text() + " is negative or too large");
  for (const Price price : {bar.high, bar.low})
    if (exceeds_position_value_max(price, bar.product, context)) return refuse(impossible_amount, position_value_error(price));
  return std::nullopt;
}

std::optional<Refusal> refusal(const MarkCaptured& mark, const Context& context) {
  return validate_tick_price(mark.product, mark.price, mark.at, context);
}

// The mid price is validated only for a two-sided book, because it is not traded on otherwise.
std::optional<Refusal> refusal(const MidPriceCaptured& top, const Context& context) {
  if (top.state == BookState::two_sided) return validate_tick_price(top.product, top.mid, top.at, context);
  if (!is_future(top.at, context.machine)) return std::nullopt;
  return Refusal{impossible_time, std::string(top.product.text()),
                 "the order book is dated " + clock_lead_text(top.at, context.machine)};
}

// The broker session checks whether the report matches one of our orders. validate() checks the timestamp.
std::optional<Refusal> refusal(const ExecutionReported& report, const Context& context) {
  const auto refuse = [&](RuleId rule, std::string reason) {
    const std::string_view id = report.execution.empty() ? report.order.text() : report.execution.text();
    return Refusal{rule, std::string(id), std::move(reason)};
  };
  for (const Quantity quantity : {report.last_quantity, report.cumulative_quantity, report.leaves_quantity})
    if (exceeds_supported_range(quantity))
      return refuse(impossible_quantity, "the quantity " + quantity.text() + " is out of range");
  if (report.type != ExecutionType::trade) return std::nullopt;
  if (!is_allowed_trade_price(report.last_price, report.product, context))
    return refuse(impossible_price, invalid_price_error(report.last_price, report.product));
  if (report.last_quantity <= Quantity{})
    return refuse(impossible_quantity, "the trade quantity " + report.last_quantity.text() + " is not positive");
  if (exceeds_supported_range(report.fee)) return refuse(impossible_amount, "the fee " + report.fee.text() + " is out of range");
  if (exceeds_supported_range(report.last_price, report.last_quantity, report.product, context))
    return refuse(impossible_amount,
                  "the notional of " + report.last_quantity.text() + " at " + report.last_price.text() + " is out of range");
  if (exceeds_position_value_max(report.last_price, report.product, context))
    return refuse(impossible_amount, position_value_error(report.last_price));
  return std::nullopt;
}

// A zero price means that there is no price, as for a transfer.
std::optional<Refusal> refusal(const VenueFactReported& fact, const Context& context) {
  const auto refuse = [&](RuleId rule, std::string reason) {
    return Refusal{rule, std::string(fact.execution.text()), std::move(reason)};
  };
  if (fact.price != Price{} && !is_allowed_trade_price(fact.price, fact.product, context))
    return refuse(impossible_price, invalid_price_error(fact.price, fact.product));
  if (exceeds_supported_range(fact.quantity))
    return refuse(impossible_quantity, "the position change " + fact.quantity.text() + " is out of range");
  if (exceeds_supported_range(fact.amount) || exceeds_supported_range(fact.price, fact.quantity, fact.product, context))
    return refuse(impossible_amount, "the notional or the cash amount (" + fact.amount.text() + ") is out of range");
  return std::nullopt;
}

std::optional<Refusal> refusal(const TradeRevisionReported& revision, const Context& context) {
  if (!revision.price || is_allowed_trade_price(*revision.price, {}, context)) return std::nullopt;
  return Refusal{impossible_price, std::string(revision.execution.text()), invalid_price_error(*revision.price, {})};
}

std::optional<Refusal> refusal(const InstrumentReported& instrument, const Context&) {
  const bool any_negative = instrument.lot < Quantity{} || instrument.tick < Price{} || instrument.quantity_min < Quantity{} ||
                            instrument.quantity_max < Quantity{} || instrument.notional_min < Money{} ||
                            instrument.notional_max < Money{};
  if (!any_negative) return std::nullopt;
  return Refusal{impossible_quantity, std::string(instrument.product.text()), "a lot size, tick size or order limit is negative"};
}

std::optional<Refusal> refusal(const Message& command, const Context& context) {
  const auto check_price = [&](const std::optional<Price>& price, ProductId product) -> std::optional<Refusal> {
    if (!price || is_allowed_trade_price(*price, product, context)) return std::nullopt;
    return Refusal{impossible_price, std::string(product.text()), invalid_price_error(*price, product)};
  };
  if (const auto* correction = get_if<CorrectFill>(&command)) {
    const FillShares& fill = correction->fill;
    if (auto why = check_price(correction->price, fill.batch.product)) return why;
    if (!correction->price || !exceeds_supported_range(*correction->price, fill.quantity, fill.batch.product, context))
      return std::nullopt;
    return Refusal{impossible_amount, std::string(correction->execution.text()),
                   "the notional of " + abs(fill.quantity).text() + " at " + correction->price->text() + " is out of range"};
  }
  if (const auto* drift = get_if<ResolveDrift>(&command))
    return check_price(drift->price, context.drifted && drift->price ? context.drifted(drift->drift) : ProductId{});
  return std::nullopt;
}

namespace {

// A fee that the venue withheld in the traded asset (`kept`) cannot exceed the traded quantity.
void validate_reported_trade(TradeReported& trade, const auto& check_report, ValidationResult& result) {
  check_report(trade.trade, std::string(trade.trade.execution.text()));
  if (!result.goes_on ||
      (trade.kept >= Quantity{} && trade.kept <= trade.trade.last_quantity && !exceeds_supported_range(trade.fee_amount)))
    return;
  result.refused.push_back({impossible_amount, std::string(trade.trade.execution.text()),
                            "a fee of " + (trade.kept == Quantity{} ? trade.fee_amount.text() : trade.kept.text()) +
                                " is out of range for a trade of " + trade.trade.last_quantity.text()});
  result.goes_on = false;
}

}  // namespace

ValidationResult validate(Message& input, const Context& context, Time now) {
  ValidationResult result;
  if (std::string why = venue_message_error(input, context); !why.empty()) {
    result.refused.push_back({impossible_report, "venue", std::move(why)});
    result.goes_on = false;
    return result;
  }
  const auto check_report = [&](auto& body, const std::string& subject) {
    if (auto why = refusal(body, context)) {
      result.refused.push_back(*std::move(why));
      result.goes_on = false;
    } else if (is_future(body.at, context.machine)) {
      result.refused.push_back(
          {impossible_time, subject,
           "the report is dated " + clock_lead_text(body.at, context.machine) + ", so the current time is used instead"});
      body.at = now;
    }
  };
  if (auto* report = get_if<ExecutionReported>(&input))
    check_report(*report, std::string(report->execution.text()));
  else if (auto* fact = get_if<VenueFactReported>(&input))
    check_report(*fact, std::string(fact->execution.text()));
  else if (auto* trade = get_if<TradeReported>(&input))
    validate_reported_trade(*trade, check_report, result);
  else if (auto* revision = get_if<TradeRevisionReported>(&input))
    check_report(*revision, std::string(revision->execution.text()));
  else if (auto* change = get_if<OrderChangeReported>(&input))
    check_report(*change, std::string(change->order.text()));
  else if (auto* instrument = get_if<InstrumentReported>(&input))
    check_report(*instrument, std::string(instrument->product.text()));
  else if (auto* state = get_if<VenueStateReported>(&input))
    validate_venue_state(*state, context, now, result);
  return result;
}

}  // namespace tally::boundary
