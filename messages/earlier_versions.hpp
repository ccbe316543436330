// The fields that earlier versions of a message had. A message is written in the oldest version that can express it, so an entry
// keeps its stored bytes when an export or a replica encodes it again.
#pragma once

#include "messages/message.hpp"
#include "messages/shape.hpp"

namespace tally {

// How many leading fields say all of `message`: those behind them have their defaults.
template <class M>
std::size_t fields_said(const M& message) {
  [[maybe_unused]] static const M untouched{};
  std::size_t at = 0;
  std::size_t said = 0;
  shape::for_each_member<M>([&](auto member) {
    const auto& value = message.*(member.pointer);
    const auto& initial = untouched.*(member.pointer);
    ++at;
    if constexpr (requires { value.begin(); }) {
      if (!value.empty() || !initial.empty()) said = at;   // what is appended and holds several begins with none
    } else if constexpr (requires { value->begin(); }) {
      if (value || initial) said = at;   // an optional list, whose elements need not be comparable
    } else if constexpr (requires { { value == initial } -> std::same_as<bool>; }) {
      if (!(value == initial)) said = at;
    } else {
      said = at;
    }
  });
  return said;
}

// The oldest version that can say `message`, and how many fields it has.
struct OldestVersion {
  std::uint16_t version;
  std::size_t fields;
};
template <class M>
OldestVersion oldest_version(const M& message) {
  constexpr About about = M::about;
  constexpr std::size_t before = about.version - 1;
  if constexpr (before > 0) {
    static_assert(before <= about.earlier.size() && about.earlier[before - 1].fields > 0 &&
                      about.earlier[before - 1].fields < shape::member_count<M>,
                  "this message has grown: say in its About how many fields its last version had");
    const std::size_t said = fields_said(message);
    for (std::size_t at = 0; at < before; ++at)
      if (said <= about.earlier[at].fields) return {static_cast<std::uint16_t>(at + 1), about.earlier[at].fields};
  }
  return {about.version, shape::member_count<M>};
}

}  // namespace tally
