// Tolerates a signal whose stop-loss ratio cannot be parsed, so that its exit still executes. The sender gets the parse error.
#include "node/client/unreadable_ratio.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cctype>

#include "actors/signal/stop_ratio.hpp"
#include "messages/json.hpp"
#include "messages/json_text.hpp"

namespace tally {
namespace {

constexpr std::string_view signal_text_blanks = " \t\r\n";

// The position after the colon of the ratio's field, or npos.
std::size_t ratio_value_start(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  for (const std::string_view name : {"stop_loss_ratio\"", "stoplossratio\"", "\"stop\""})
    if (const std::size_t at = text.find(name); at != std::string::npos)
      if (const std::size_t colon = text.find_first_not_of(signal_text_blanks, at + name.size());
          colon != std::string::npos && text[colon] == ':')
        return colon + 1;
  return std::string::npos;
}

// The value ends with its object, or before the next field. It may contain a placeholder or a decimal comma.
std::size_t ratio_value_end(std::string_view text, std::size_t at) {
  for (; at < text.size() && text[at] != '}'; ++at) {
    if (text.substr(at).starts_with("{{")) at = std::min(text.find("}}", at), text.size() - 2) + 1;
    if (text[at] != ',') continue;
    at = std::min(text.find_first_not_of(signal_text_blanks, at + 1), text.size()) - 1;
    if (text.substr(at + 1).starts_with('"')) return text.rfind(',', at);
  }
  return at;
}

}  // namespace

boost::json::value parse_signal_text(std::string_view text) try { return parse_json_text(text); } catch (const JsonError& error) {
  std::string repaired(text);
  const std::size_t start = ratio_value_start(repaired);
  if (start == std::string::npos) throw;
  repaired.replace(start, ratio_value_end(text, start) - start, "\"not JSON\"");
  try {
    return parse_json_text(repaired);
  } catch (const JsonError&) {
    throw JsonError(error.what());
  }
}

void rethrow_with_ratio_error(const Failure& failure, const std::string& ratio_error) {
  const bool may_succeed_later = dynamic_cast<const TryAgain*>(&failure) || dynamic_cast<const Unreachable*>(&failure) ||
                                 dynamic_cast<const OutcomeUnknown*>(&failure);
  if (ratio_error.empty() || may_succeed_later) throw;
  const std::string_view reason = failure.what();
  if (reports_reversal_exit(reason)) throw BadRequest(ratio_error + reversal_still_exits);
  if (reason.find(stop_ratio_range) != std::string_view::npos) throw BadRequest(ratio_error);
  throw BadRequest(ratio_error + ". The signal also failed: " + failure.what());
}

}  // namespace tally
