// The roles of users, and how much each one may see and change.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace tally {

enum class Role : std::uint8_t { operator_, auditor, investor, provider };

enum class Reach : std::uint8_t {
  nothing,
  own,  // the user's investor or signal source
  all
};

struct Rights {
  std::string_view role;  // the role's name
  Reach sees = Reach::nothing;
  Reach changes = Reach::nothing;
};

constexpr std::array<Rights, 4> rights_by_role = {{
    {"operator", Reach::all, Reach::all},
    {"auditor", Reach::all, Reach::nothing},
    {"investor", Reach::own, Reach::own},
    {"provider", Reach::own, Reach::own},
}};

constexpr const Rights& rights_of(Role role) { return rights_by_role[static_cast<std::size_t>(role)]; }
constexpr bool is_account_bound(Role role) { return rights_of(role).sees == Reach::own; }
constexpr std::string_view text_of(Role role) { return rights_of(role).role; }

constexpr std::optional<Role> role_of(std::string_view text) {
  for (std::size_t i = 0; i < rights_by_role.size(); ++i)
    if (rights_by_role[i].role == text) return static_cast<Role>(i);
  return std::nullopt;
}

}  // namespace tally
