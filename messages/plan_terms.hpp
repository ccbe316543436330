// The definition of a plan, and the state of the sources that it follows.
#pragma once

#include "messages/groups.hpp"

namespace tally {

// The built-in source of the parts that simply hold their product. It is always long, and has no stop ratio. If a user's source
// has sent a signal under this name, the name stays theirs in that product.
inline SignalSourceId holding_source() {
  static const SignalSourceId source("tally:hold");
  return source;
}

// One part of a plan. It creates a single subscription or, if `slots` is set, a group that holds up to that many positions.
struct PlanPart {
  static constexpr std::size_t required = 4;  // number of leading fields that JSON requires
  SignalSourceId source;                      // in SetPlan, empty stands for holding_source()
  std::vector<ProductId> products;
  Ratio weight;  // its share of the investor's equity
  SubscriptionTerms terms;
  std::int64_t slots = 0;
  std::optional<EntryTerms> entry{};
  bool auto_convert = false;
  GroupTiming timing{};
  bool same_open = false;
  bool is_held() const { return source.empty() || source == holding_source(); }
  // A held part has no leverage, so it buys its currency unless its JSON has the field.
  void set_defaults(const auto& has_field) { auto_convert = has_field("auto_convert") ? auto_convert : is_held(); }
  bool operator==(const PlanPart&) const = default;
};
BOOST_DESCRIBE_STRUCT(PlanPart, (), (source, products, weight, terms, slots, entry, auto_convert, timing, same_open))

struct InvestmentPlan {
  static constexpr std::size_t required = 2;  // number of leading fields that JSON requires
  PlanId name;
  std::vector<PlanPart> parts;    // their weights add up to at most 1, and the rest stays cash
  bool waits_for_signal = false;  // new money does not join open positions
  bool operator==(const InvestmentPlan&) const = default;
};
BOOST_DESCRIBE_STRUCT(InvestmentPlan, (), (name, parts, waits_for_signal))

// A source's open direction in one product. A flat source has no such record.
struct SourceDirection {
  SignalSourceId source;
  ProductId product;
  Direction direction;
  Ratio stop_ratio_min;  // the range of the stop ratios since it took this direction; 1 for a signal without a ratio
  Ratio stop_ratio_max;
};
BOOST_DESCRIBE_STRUCT(SourceDirection, (), (source, product, direction, stop_ratio_min, stop_ratio_max))

}  // namespace tally
