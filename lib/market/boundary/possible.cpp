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

std::string how_late(Time at, Time machine) {
  const std::int64_t seconds = (at - machine) / ns_per_s;
  const std::string span = seconds >= 172'800 ? std::to_string(seconds / 86'400) + " days"
                           : seconds >= 7'200 ? std::to_string(seconds / 3'600) + " hours"
                                              : std::to_string(seconds / 60) + " minutes";
  return span + " ahead of this machine's clock";
}

// Of a product that is not known here nobody can say which prices it has; a report that names none is of one of ours.
bool trades_at(Price price, ProductId product, const Context& context) {
  if (price > Price{}) return true;
  if (product.empty()) return std::ranges::any_of(context.products, &ProductDefined::negative_prices);
  const ProductDefined* const known = context.find(product);
  return !known || may_trade_at(price, known->negative_prices);
}

std::string no_price(Price price, ProductId product) {
  return (product.empty() ? "the product" : std::string(product.text())) + " cannot trade at " + price.text() +
         ". To allow zero or negative prices, set negativePrices: true in the profile";
}

bool beyond(Quantity quantity) { return quantity > quantity_max || quantity < -quantity_max; }
bool beyond(Money amount) { return amount > amount_max || amount < -amount_max; }

bool beyond(Price price, Quantity quantity, ProductId product, const Context& context) {
  const ProductDefined* const known = context.find(product);
  return beyond_measure([&] { return notional(price, quantity, known ? multiplier_of(*known) : Multiplier(1)); });
}

// Whether what the account holds would be worth too much. At a price not far from the last one it is worth about what it was.
bool held_beyond(Price price, ProductId product, const Context& context) {
  if (!context.held || !context.last || product.empty()) return false;
  const std::optional<Price> last = context.last(product);
  if (last && abs(price).units() / 10 <= abs(*last).units()) return false;
  return beyond(price, context.held(product), product, context);
}

std::string worth_of_held(Price price) {
  return "at a price of " + price.text() + ", the position's market value would exceed the largest supported amount";
}

// What a tick says of a product.
std::optional<Refusal> no_price_of_now(ProductId product, Price price, Time at, const Context& context) {
  const std::string subject(product.text());
  if (is_future(at, context.machine))
    return Refusal{impossible_time, subject, "the price is dated " + how_late(at, context.machine)};
  if (!trades_at(price, product, context)) return Refusal{impossible_price, subject, no_price(price, product)};
  if (held_beyond(price, product, context)) return Refusal{impossible_amount, subject, worth_of_held(price)};
  return std::nullopt;
}

// Why a venue may not send this type of message to this account; empty where it can.
std::string no_word_of_venue(const Message& said, const Context& context) {
  return visit_message(
      [&]<class M>(const M& body) -> std::string {
        if constexpr (!requires { M::about; })
          return "the message is empty or of an unknown type";
        else if constexpr (M::about.speaker != Speaker::venue)
          return "a venue may not send this type of message";
        else if constexpr (std::same_as<M, TradeReported>)
          return no_word_of_venue(Message(body.trade), context);
        else if constexpr (requires { body.account.symbol(); })
          return context.account.empty() || body.account.empty() || body.account == context.account
                     ? std::string()
                     : "the message belongs to account " + std::string(body.account.text());
        else
          return {};
      },
      said);
}

// What a venue's question was answered with: each part by itself.
void judge_state(VenueStateReported& state, const Context& context, Time now, Judged& judged) {
  if (is_future(state.at, context.machine)) state.at = now;
  for (auto* reports : {&state.executions, &state.open_orders})
    std::erase_if(*reports, [&](ExecutionReported& one) {
      Message message = std::move(one);
      Judged its = validate(message, context, now);
      one = std::get<ExecutionReported>(std::move(message));
      std::move(its.refused.begin(), its.refused.end(), std::back_inserter(judged.refused));
      return !its.goes_on;
    });
  for (const VenuePosition& position : state.positions) {
    if (!beyond(position.quantity)) continue;
    judged.refused.push_back(
        {impossible_quantity, std::string(position.product.text()),
         "the position of " + position.quantity.text() + " is out of range, so the venue's report is treated as incomplete"});
    state.complete = false;
  }
}

}  // namespace

const ProductDefined* Context::find(ProductId product) const {
  const auto known = std::ranges::find(products, product, &ProductDefined::product);
  return known == products.end() ? nullptr : &*known;
}

std::optional<Refusal> refusal(const BarObserved& bar, const Context& context) {
  const auto refuse = [&](RuleId rule, std::string reason) {
    return Refusal{rule, std::string(bar.product.text()), std::move(reason)};
  };
  if (is_future(bar.closed_at, context.machine))
    return refuse(impossible_time, "the bar closes " + how_late(bar.closed_at, context.machine));
  if (bar.closed_at <= bar.opened_at) return refuse(impossible_time, "the bar's close time is not after its open time");
  if (!trades_at(bar.low, bar.product, context)) return refuse(impossible_price, no_price(bar.low, bar.product));
  if (bar.high < std::max({bar.open, bar.close, bar.low}))
    return refuse(impossible_bar, "the high " + bar.high.text() + " is not the highest price of the bar");
  if (bar.low > std::min(bar.open, bar.close))
    return refuse(impossible_bar, "the low " + bar.low.text() + " is not the lowest price of the bar");
  if (bar.volume < Quantity{} || beyond(bar.volume))
    return refuse(impossible_quantity, "the volume " + bar.volume.text() + " is negative or too large");
  for (const Price price : {bar.high, bar.low})
    if (held_beyond(price, bar.product, context)) return refuse(impossible_amount, worth_of_held(price));
  return std::nullopt;
}

std::optional<Refusal> refusal(const MarkCaptured& mark, const Context& context) {
  return no_price_of_now(mark.product, mark.price, mark.at, context);
}

// Where it has no two sides nobody trades at its middle.
std::optional<Refusal> refusal(const MidPriceCaptured& top, const Context& context) {
  if (top.state == BookState::two_sided) return no_price_of_now(top.product, top.mid, top.at, context);
  if (!is_future(top.at, context.machine)) return std::nullopt;
  return Refusal{impossible_time, std::string(top.product.text()),
                 "the order book is dated " + how_late(top.at, context.machine)};
}

// Whether the trade is one of an order of ours is for the broker session; its time is judged apart.
std::optional<Refusal> refusal(const ExecutionReported& report, const Context& context) {
  const auto refuse = [&](RuleId rule, std::string reason) {
    const std::string_view id = report.execution.empty() ? report.order.text() : report.execution.text();
    return Refusal{rule, std::string(id), std::move(reason)};
  };
  for (const Quantity quantity : {report.last_quantity, report.cumulative_quantity, report.leaves_quantity})
    if (beyond(quantity)) return refuse(impossible_quantity, "the quantity " + quantity.text() + " is out of range");
  if (report.type != ExecutionType::trade) return std::nullopt;
  if (!trades_at(report.last_price, report.product, context))
    return refuse(impossible_price, no_price(report.last_price, report.product));
  if (report.last_quantity <= Quantity{})
    return refuse(impossible_quantity, "the trade quantity " + report.last_quantity.text() + " is not positive");
  if (beyond(report.fee)) return refuse(impossible_amount, "the fee " + report.fee.text() + " is out of range");
  if (beyond(report.last_price, report.last_quantity, report.product, context))
    return refuse(impossible_amount,
                  "the notional of " + report.last_quantity.text() + " at " + report.last_price.text() + " is out of range");
  if (held_beyond(report.last_price, report.product, context)) return refuse(impossible_amount, worth_of_held(report.last_price));
  return std::nullopt;
}

// A price of zero is none: a transfer has no price.
std::optional<Refusal> refusal(const VenueFactReported& fact, const Context& context) {
  const auto refuse = [&](RuleId rule, std::string reason) {
    return Refusal{rule, std::string(fact.execution.text()), std::move(reason)};
  };
  if (fact.price != Price{} && !trades_at(fact.price, fact.product, context))
    return refuse(impossible_price, no_price(fact.price, fact.product));
  if (beyond(fact.quantity))
    return refuse(impossible_quantity, "the position change " + fact.quantity.text() + " is out of range");
  if (beyond(fact.amount) || beyond(fact.price, fact.quantity, fact.product, context))
    return refuse(impossible_amount, "the notional or the cash amount (" + fact.amount.text() + ") is out of range");
  return std::nullopt;
}

std::optional<Refusal> refusal(const TradeRevisionReported& revision, const Context& context) {
  if (!revision.price || trades_at(*revision.price, {}, context)) return std::nullopt;
  return Refusal{impossible_price, std::string(revision.execution.text()), no_price(*revision.price, {})};
}

std::optional<Refusal> refusal(const InstrumentReported& instrument, const Context&) {
  const bool below = instrument.lot < Quantity{} || instrument.tick < Price{} || instrument.quantity_min < Quantity{} ||
                     instrument.quantity_max < Quantity{} || instrument.notional_min < Money{} ||
                     instrument.notional_max < Money{};
  if (!below) return std::nullopt;
  return Refusal{impossible_quantity, std::string(instrument.product.text()), "a lot size, tick size or order limit is negative"};
}

std::optional<Refusal> refusal(const Message& command, const Context& context) {
  const auto priced = [&](const std::optional<Price>& price, ProductId product) -> std::optional<Refusal> {
    if (!price || trades_at(*price, product, context)) return std::nullopt;
    return Refusal{impossible_price, std::string(product.text()), no_price(*price, product)};
  };
  if (const auto* correction = std::get_if<CorrectFill>(&command)) {
    const FillShares& fill = correction->fill;
    if (auto why = priced(correction->price, fill.batch.product)) return why;
    if (!correction->price || !beyond(*correction->price, fill.quantity, fill.batch.product, context)) return std::nullopt;
    return Refusal{impossible_amount, std::string(correction->execution.text()),
                   "the notional of " + abs(fill.quantity).text() + " at " + correction->price->text() + " is out of range"};
  }
  if (const auto* drift = std::get_if<ResolveDrift>(&command))
    return priced(drift->price, context.drifted && drift->price ? context.drifted(drift->drift) : ProductId{});
  return std::nullopt;
}

namespace {

// What the venue kept is a part of what was traded.
void judge_trade(TradeReported& trade, const auto& take, Judged& judged) {
  take(trade.trade, std::string(trade.trade.execution.text()));
  if (!judged.goes_on || (trade.kept >= Quantity{} && trade.kept <= trade.trade.last_quantity && !beyond(trade.fee_amount)))
    return;
  judged.refused.push_back({impossible_amount, std::string(trade.trade.execution.text()),
                            "a fee of " + (trade.kept == Quantity{} ? trade.fee_amount.text() : trade.kept.text()) +
                                " is out of range for a trade of " + trade.trade.last_quantity.text()});
  judged.goes_on = false;
}

}  // namespace

Judged validate(Message& said, const Context& context, Time now) {
  Judged judged;
  if (std::string why = no_word_of_venue(said, context); !why.empty()) {
    judged.refused.push_back({impossible_report, "venue", std::move(why)});
    judged.goes_on = false;
    return judged;
  }
  const auto take = [&](auto& fact, const std::string& subject) {
    if (auto why = refusal(fact, context)) {
      judged.refused.push_back(*std::move(why));
      judged.goes_on = false;
    } else if (is_future(fact.at, context.machine)) {
      judged.refused.push_back(
          {impossible_time, subject,
           "the report is dated " + how_late(fact.at, context.machine) + ", so the current time is used instead"});
      fact.at = now;
    }
  };
  if (auto* report = std::get_if<ExecutionReported>(&said))
    take(*report, std::string(report->execution.text()));
  else if (auto* fact = std::get_if<VenueFactReported>(&said))
    take(*fact, std::string(fact->execution.text()));
  else if (auto* trade = std::get_if<TradeReported>(&said))
    judge_trade(*trade, take, judged);
  else if (auto* revision = std::get_if<TradeRevisionReported>(&said))
    take(*revision, std::string(revision->execution.text()));
  else if (auto* change = std::get_if<OrderChangeReported>(&said))
    take(*change, std::string(change->order.text()));
  else if (auto* instrument = std::get_if<InstrumentReported>(&said))
    take(*instrument, std::string(instrument->product.text()));
  else if (auto* state = std::get_if<VenueStateReported>(&said))
    judge_state(*state, context, now, judged);
  return judged;
}

}  // namespace tally::boundary
