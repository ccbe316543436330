// The meaning of the idempotency keys under which the account books money by itself, and of those that older clients send.
//
// A user's key has no meaning. If it looks like one of the account's own, opaque_key() escapes it before it is recorded.
#pragma once

#include <array>
#include <charconv>
#include <string>

#include "actors/rules/keys/key_fingerprints.hpp"
#include "messages/instructions.hpp"

namespace tally {

inline constexpr std::string_view another_payment_key_prefix = "tally:another:";
inline constexpr std::string_view first_deposit_key_prefix = "tally:new-investor:";
inline constexpr std::string_view deposit_key_prefix = "transfer:";
inline constexpr std::string_view loss_limit_key_prefix = "loss-limit-";
inline constexpr std::string_view supplement_key_prefix = "tally:supplement:";
inline constexpr std::string_view rebooking_key_prefix = "tally:rebooked:";
inline constexpr std::string_view plan_step_key_prefix = "tally:plan:";
inline constexpr std::string_view escaped_key_prefix = "user:";

// A client may send the first three.
enum class KeyRole : std::uint8_t {
  user,
  another_payment,
  first_deposit,
  transfer,
  loss_limit,
  close_out,
  supplement,
  rebooking,
  plan_step
};

struct DecodedKey {
  KeyRole role = KeyRole::user;
  std::uint64_t transfer = 0;
};

inline DecodedKey decode_key(const IdempotencyKey& key) {
  constexpr auto prefixes = std::to_array<std::pair<std::string_view, KeyRole>>({
      {plan_step_key_prefix, KeyRole::plan_step},
      {another_payment_key_prefix, KeyRole::another_payment},
      {first_deposit_key_prefix, KeyRole::first_deposit},
      {deposit_key_prefix, KeyRole::transfer},
      {loss_limit_key_prefix, KeyRole::loss_limit},
      {close_out_key_prefix, KeyRole::close_out},
      {supplement_key_prefix, KeyRole::supplement},
      {rebooking_key_prefix, KeyRole::rebooking},
  });
  const std::string_view text = key.text();
  for (const auto& [prefix, role] : prefixes) {
    if (!text.starts_with(prefix)) continue;
    DecodedKey decoded{role};
    if (role == KeyRole::transfer) std::from_chars(text.data() + prefix.size(), text.data() + text.size(), decoded.transfer);
    return decoded;
  }
  return {};
}

// A client may retry with its own key, or with the result.
inline IdempotencyKey opaque_key(const IdempotencyKey& key) {
  constexpr std::size_t kept_length_max = 50;
  if (decode_key(key).role <= KeyRole::first_deposit) return key;
  const std::string text(key.text());
  return IdempotencyKey(std::string(escaped_key_prefix) +
                        (text.size() <= kept_length_max ? text : std::to_string(fingerprint_of(text))));
}

// The key as an older release recorded it.
inline IdempotencyKey unescaped_key(const IdempotencyKey& key) {
  if (!key.text().starts_with(escaped_key_prefix) || key.text() == escaped_key_prefix) return key;
  const IdempotencyKey typed(key.text().substr(escaped_key_prefix.size()));
  return opaque_key(typed) == key ? typed : key;
}

}  // namespace tally
