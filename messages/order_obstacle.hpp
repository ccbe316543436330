// Text encoding of "obstacles": temporary causes that end an order unfilled, with the certainty that the remainder cannot fill.
//
// ExecutionReported is nested in stored messages and cannot gain a field. The broker process therefore prefixes the report's text
// with the obstacle's code, as in "RATE_LIMITED: too many requests". The broker session decodes that once, and later events carry
// an OrderCause.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "messages/codes.hpp"
#include "messages/ids.hpp"
#include "messages/order_cause.hpp"

namespace tally::order_obstacle {

inline constexpr std::string_view broker_unavailable = text_of(Code::BROKER_UNAVAILABLE);
inline constexpr std::string_view rate_limited = text_of(Code::RATE_LIMITED);
inline constexpr std::string_view market_closed = text_of(Code::MARKET_CLOSED);
inline constexpr std::string_view not_at_venue = text_of(Code::NOT_AT_VENUE);
inline constexpr std::string_view insufficient_funds = text_of(Code::INSUFFICIENT_FUNDS);
inline constexpr std::string_view order_too_large = text_of(Code::ORDER_TOO_LARGE);
inline constexpr std::string_view stops_unsupported = text_of(Code::STOPS_UNSUPPORTED);

// If a cause has several codes, the first is used for encoding.
inline constexpr auto codes = std::to_array<std::pair<OrderCause, std::string_view>>({
    {OrderCause::broker_unavailable, broker_unavailable},
    {OrderCause::broker_unavailable, text_of(Code::NOT_CONNECTED)},
    {OrderCause::rate_limited, rate_limited},
    {OrderCause::market_closed, market_closed},
    {OrderCause::market_closed, text_of(Code::NOT_TRADING)},
    {OrderCause::not_at_venue, not_at_venue},
    {OrderCause::insufficient_funds, insufficient_funds},
    {OrderCause::order_too_large, order_too_large},
    {OrderCause::stops_unsupported, stops_unsupported},
});

// Returns an empty string if the cause has no obstacle code.
constexpr std::string_view code_of(OrderCause cause) {
  for (const auto& [listed, code] : codes)
    if (listed == cause) return code;
  return {};
}

// Decodes the text of a broker process's report.
constexpr OrderCause cause_in(std::string_view report) {
  for (const auto& [cause, code] : codes)
    if (report.substr(0, report.find(": ")) == code) return cause;
  return OrderCause::other;
}

// Decodes the text of an OrderSendReported. A refusal is permanent only in a dry run, or if the venue lacks protective stops.
constexpr OrderCause cause_of_unsent(std::string_view report) {
  if (report.find(stops_unsupported) != std::string_view::npos) return OrderCause::stops_unsupported;
  return report.find(text_of(Code::DRY_RUN)) == std::string_view::npos ? OrderCause::broker_unavailable : OrderCause::other;
}

inline constexpr const char* accepted_order_missing = "the broker accepted the order but no longer lists it";

// Starts the rejection of a protective stop whose level is outside the broker's price band. Its cause is OrderCause::other.
inline constexpr std::string_view stop_too_far = "the level is too far from the price";
constexpr bool is_stop_too_far(std::string_view reason) { return reason.starts_with(stop_too_far); }

inline std::string text(std::string_view code, std::string_view detail) { return std::string(code).append(": ").append(detail); }

// Encodes a cause. Broker text that happens to start with a code gets the prefix REJECTED, so that it is not decoded as one.
inline std::string text(OrderCause cause, std::string_view detail_text) {
  if (!code_of(cause).empty()) return text(code_of(cause), detail_text);
  return cause_in(detail_text) == OrderCause::other ? std::string(detail_text) : text("REJECTED", detail_text);
}

// Derives the obstacle for an event without an OrderCause, as written before rules version 8. Empty if the refusal is permanent.
inline RuleId of(const RuleId& rule, std::string_view reason) {
  std::string_view code = rule.text();
  while (code == Code::ORDER_REJECTED || code == Code::ORDER_DENIED || code == Code::ORDER_CANCELED ||
         code == Code::VENUE_REJECTED) {
    const std::size_t end = reason.find(": ");
    code = reason.substr(0, end);
    reason = end == std::string_view::npos ? std::string_view() : reason.substr(end + 2);
  }
  if (code == Code::SEND_REFUSED) return cause_of_unsent(reason) == OrderCause::other ? RuleId() : RuleId(broker_unavailable);
  if (code == Code::NOT_CONNECTED) return RuleId(broker_unavailable);
  if (code == Code::NOT_TRADING) return RuleId(market_closed);
  if (code == not_at_venue) return reason == accepted_order_missing ? RuleId() : RuleId(code);
  return code == broker_unavailable || code == rate_limited || code == market_closed ? RuleId(code) : RuleId();
}

inline RuleId of(const RuleId& rule, std::string_view reason, OrderCause cause) {
  if (cause == OrderCause::unstated) return of(rule, reason);
  return code_of(cause).empty() ? RuleId() : RuleId(code_of(cause));
}

}  // namespace tally::order_obstacle
