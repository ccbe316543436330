#include "messages/ids.hpp"

#include <algorithm>
#include <charconv>

namespace tally {
namespace {

[[noreturn]] void refuse(std::string_view text, const char* what) {
  throw NameError("'" + std::string(text.substr(0, 80)) + "' is not a valid " + what);
}

// Digits only, without leading zeros, so that one id has one text.
std::uint64_t number_of(std::string_view digits, std::string_view text, const char* what) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  const bool whole = error == std::errc{} && end == digits.data() + digits.size();
  if (!whole || (digits.size() > 1 && digits.front() == '0')) refuse(text, what);
  return number;
}

}  // namespace

std::string text_of(const IntentId& intent) {
  return std::string(intent.subscription.text()) + "#" + std::to_string(intent.number);
}

std::string text_of(const BatchId& batch) {
  std::array<char, Symbol::length_max + 22> text;
  char* end = std::ranges::copy(batch.product.text(), text.data()).out;
  *end++ = '#';
  if (batch.kind == BatchKind::withdrawal) *end++ = 'w';
  if (batch.kind == BatchKind::stop) *end++ = 's';
  if (batch.kind == BatchKind::move) *end++ = 'm';
  return {text.data(), std::to_chars(end, text.end(), batch.number).ptr};
}

IntentId intent_of(std::string_view text) {
  constexpr auto what = "intent id, such as \"sub-7#12\"";
  const auto hash = text.find('#');
  if (hash == std::string_view::npos) refuse(text, what);
  return {SubscriptionId(text.substr(0, hash)), number_of(text.substr(hash + 1), text, what)};
}

BatchId batch_of(std::string_view text) {
  constexpr auto what = "batch id, such as \"BTC-USD#12\" or \"BTC-USD#w3\"";
  const auto hash = text.find('#');
  if (hash == std::string_view::npos) refuse(text, what);
  std::string_view rest = text.substr(hash + 1);
  const BatchKind kind = rest.starts_with('w') ? BatchKind::withdrawal
                         : rest.starts_with('s') ? BatchKind::stop
                         : rest.starts_with('m') ? BatchKind::move
                                                 : BatchKind::shared;
  if (kind != BatchKind::shared) rest.remove_prefix(1);
  return {ProductId(text.substr(0, hash)), kind, number_of(rest, text, what)};
}

}  // namespace tally
