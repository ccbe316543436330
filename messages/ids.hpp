// The identities of the domain. Names of configured things are Ids (interned); identities made without end are
// Tokens (short inline text) or numbers under a name.
#pragma once

#include <array>
#include <boost/describe.hpp>
#include <cstdint>
#include <cstring>
#include <string>

#include "messages/symbol.hpp"

namespace tally {

using AccountId = Id<struct AccountTag>;
using InvestorId = Id<struct InvestorTag>;
using SubscriptionId = Id<struct SubscriptionTag>;
using GroupId = Id<struct GroupTag>;  // subscriptions that share one pool of capital
using PlanId = Id<struct PlanTag>;
using ProductId = Id<struct ProductTag>;
using SignalSourceId = Id<struct SignalSourceTag>;  // a strategy or an outside provider of signals
using OperatorId = Id<struct OperatorTag>;
using VenueId = Id<struct VenueTag>;
using RuleId = Id<struct RuleTag>;  // why something was denied or alerted, e.g. POSITION_LIMIT_EXCEEDED

// Text of up to `Capacity` printable ASCII characters, held inline. Throws NameError on anything else.
//
// What follows a text is zero, and none of its characters is: words of eight compare as the texts do.
template <class Tag, std::size_t Capacity>
class Token {
 public:
  static constexpr std::size_t length_max = Capacity;

  constexpr Token() = default;
  explicit Token(std::string_view text) {
    if (text.size() > Capacity) refuse_long();
    std::memcpy(bytes_.data(), text.data(), text.size());
    std::uint64_t strange = 0;
    std::size_t at = 0;
    for (; at + 8 <= text.size(); at += 8) strange |= strange_characters(word(at));
    if (at < text.size()) strange |= strange_characters(word(at)) & ((std::uint64_t{1} << 8 * (text.size() - at)) - 1);
    if (strange != 0) refuse_strange();
    bytes_[Capacity] = static_cast<char>(text.size());
  }
  // The same of a text at the front of sizeof(Token) readable bytes: always as many steps.
  static Token at_front(std::string_view text) {
    if (text.size() > Capacity) refuse_long();
    Token token;
    std::uint64_t strange = 0;
    for (std::size_t at = 0; at + 8 <= Capacity + 1; at += 8) {
      std::uint64_t eight, kept;
      std::memcpy(&eight, text.data() + at, sizeof eight);
      std::memcpy(&kept, kept_then_not.data() + Capacity + 1 - text.size() + at, sizeof kept);
      eight &= kept;
      strange |= strange_characters(eight) & kept;
      std::memcpy(token.bytes_.data() + at, &eight, sizeof eight);
    }
    if (strange != 0) refuse_strange();
    token.bytes_[Capacity] = static_cast<char>(text.size());
    return token;
  }

  std::string_view text() const { return {bytes_.data(), static_cast<std::uint8_t>(bytes_[Capacity])}; }
  constexpr bool empty() const { return bytes_[Capacity] == 0; }

  friend bool operator==(const Token& a, const Token& b) { return std::memcmp(a.bytes_.data(), b.bytes_.data(), Capacity) == 0; }
  friend std::strong_ordering operator<=>(const Token& a, const Token& b) {
#pragma GCC unroll 8
    for (std::size_t at = 0; at + 8 <= Capacity + 1; at += 8)
      if (const std::uint64_t left = a.word(at), right = b.word(at); left != right)
        return __builtin_bswap64(left) <=> __builtin_bswap64(right);
    return std::strong_ordering::equal;
  }

 private:
  static_assert(Capacity % 8 == 0 || Capacity % 8 == 7);

  [[noreturn, gnu::cold, gnu::noinline]] static void refuse_long() {
    throw NameError("the id is longer than " + std::to_string(Capacity) + " characters");
  }
  [[noreturn, gnu::cold, gnu::noinline]] static void refuse_strange() {
    throw NameError("the id contains a space or a character that is not printable ASCII");
  }
  // A mask for a text of any length: its characters are kept where one reads from `Capacity + 1 - length` on.
  static constexpr std::array<unsigned char, 2 * (Capacity + 1)> kept_then_not = [] {
    std::array<unsigned char, 2 * (Capacity + 1)> mask{};
    for (std::size_t at = 0; at <= Capacity; ++at) mask[at] = 0xFF;
    return mask;
  }();
  std::uint64_t word(std::size_t at) const {
    std::uint64_t eight;
    std::memcpy(&eight, bytes_.data() + at, sizeof eight);
    return eight;
  }
  // The high bit of each character that is none of '!' to '~'.
  static constexpr std::uint64_t strange_characters(std::uint64_t eight) {
    constexpr std::uint64_t each = 0x0101'0101'0101'0101;
    const std::uint64_t low = eight & 0x7F * each;
    return (eight | (low + each) | ~(low + 0x5F * each)) & 0x80 * each;
  }

  std::array<char, Capacity + 1> bytes_{};  // the last one is the length
};

using IdempotencyKey = Token<struct IdempotencyTag, 55>;   // the sender's own key of a command
using ClientOrderId = Token<struct ClientOrderTag, 31>;    // ours
using VenueOrderId = Token<struct VenueOrderTag, 39>;      // theirs
using ExecutionId = Token<struct ExecutionTag, 39>;        // the venue's id of one fill; FIX tag 17

// The n-th intent of a subscription; text "sub-7#12".
struct IntentId {
  SubscriptionId subscription;
  std::uint64_t number = 0;
  auto operator<=>(const IntentId&) const = default;
};
BOOST_DESCRIBE_STRUCT(IntentId, (), (subscription, number))

// What a netting batch is for. A withdrawal's reduction is never shared (design section 4), so it counts apart.
// A `stop` batch holds the owners of one protective stop order (messages/stops.hpp).
// A `move` passes lots between two subscriptions of one investor (messages/lot_moves.hpp).
enum class BatchKind : std::uint8_t { shared, withdrawal, stop, move };
BOOST_DESCRIBE_ENUM(BatchKind, shared, withdrawal, stop, move)

// The n-th batch of its kind on a product; text "BTC-USD#12", "BTC-USD#w3", "BTC-USD#s5" or "BTC-USD#m7".
struct BatchId {
  ProductId product;
  BatchKind kind = BatchKind::shared;
  std::uint64_t number = 0;
  auto operator<=>(const BatchId&) const = default;
};
BOOST_DESCRIBE_STRUCT(BatchId, (), (product, kind, number))

std::string text_of(const IntentId& intent);
std::string text_of(const BatchId& batch);
// Read what text_of wrote, and nothing else. Throw NameError.
IntentId intent_of(std::string_view text);
BatchId batch_of(std::string_view text);

// Nanoseconds UTC since 1970, as given by the time authority.
struct Time {
  std::int64_t ns = 0;
  auto operator<=>(const Time&) const = default;
  friend constexpr Time operator+(Time t, std::int64_t ns) { return {t.ns + ns}; }
  friend constexpr std::int64_t operator-(Time a, Time b) { return a.ns - b.ns; }
};
constexpr std::int64_t ns_per_ms = 1'000'000;
constexpr std::int64_t ns_per_s = 1'000'000'000;
constexpr std::int64_t ns_per_day = 86'400 * ns_per_s;

// Position in a shard's journal; the first entry is 1.
using Offset = std::uint64_t;

}  // namespace tally
