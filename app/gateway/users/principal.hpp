// The authenticated caller of a request, and the authorization checks for its role. All routes and views use rights_of, may_see
// and may_change, so each role's permissions are defined in one place.
#pragma once

#include <string>
#include <string_view>

#include "messages/ids.hpp"
#include "node/storage/users/role.hpp"

namespace tally {

struct Principal {
  std::string name;
  Role role = Role::investor;
  std::string of;       // the investor or signal source that the user represents; empty for other roles
  Time expires;         // when the session or token expires
  std::string session;  // the id of the session or token; not a secret
  bool by_token = false;
  bool restricted = false;           // a token with fewer rights than the user who owns it
  std::string account{};             // the only account of an investor or provider; empty until one is assigned
  bool needs_second_factor = false;  // the session may only be used to set up a second factor
};

constexpr bool sees_everything(const Principal& who) { return rights_of(who.role).sees == Reach::all; }
constexpr bool may_access(const Principal& who, std::string_view account) {
  return sees_everything(who) || who.account == account;
}

// "operator", "investor bea", "provider tv-btc".
inline std::string text_of(Role role, std::string_view of) {
  std::string text(text_of(role));
  if (!of.empty()) text.append(" ").append(of);
  return text;
}

// "operator", "investor (for investor bea)", "provider (for signal source tv-btc)".
inline std::string describe_user_role(Role role, std::string_view of) {
  std::string text(text_of(role));
  if (!of.empty()) text.append(role == Role::investor ? " (for investor " : " (for signal source ").append(of).append(")");
  return text;
}

// The owner of a resource. A resource without an owner, such as the account's orders, requires Reach::all.
struct Owner {
  Role role = Role::operator_;  // investor or provider; any other role means no owner
  std::string_view name;        // the name of the investor or signal source
};

constexpr bool reaches(Reach reach, const Principal& who, const Owner& owner) {
  if (reach != Reach::own) return reach == Reach::all;
  return !owner.name.empty() && owner.role == who.role && owner.name == who.of;
}

constexpr bool may_see(const Principal& who, const Owner& owner) { return reaches(rights_of(who.role).sees, who, owner); }
constexpr bool may_change(const Principal& who, const Owner& owner) { return reaches(rights_of(who.role).changes, who, owner); }

}  // namespace tally
