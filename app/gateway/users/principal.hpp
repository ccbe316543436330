// Who asks, and how far the role reaches. Every route and view goes by rights_of and may_see, may_change; nothing else knows what
// an auditor is.
#pragma once

#include <string>
#include <string_view>

#include "messages/ids.hpp"
#include "node/storage/users/role.hpp"

namespace tally {

struct Principal {
  std::string name;
  Role role = Role::investor;
  std::string of;       // the investor whom an investor stands for, the signal source that a provider sends for; else empty
  Time expires;         // of the session or token
  std::string session;  // which session or token of theirs it is; no secret
  bool by_token = false;
  bool restricted = false;           // a token with fewer rights than the user who owns it
  std::string account{};             // the only account of an investor or provider; empty until one is assigned
  bool needs_second_factor = false;  // the session may do nothing but set one up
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
inline std::string role_in_words(Role role, std::string_view of) {
  std::string text(text_of(role));
  if (!of.empty()) text.append(role == Role::investor ? " (for investor " : " (for signal source ").append(of).append(")");
  return text;
}

// Whose something is. What belongs to nobody, such as the account's orders, is for those who reach all.
struct Owner {
  Role role = Role::operator_;  // investor or provider; any other: nobody's
  std::string_view name;        // the investor's or the signal source's
};

constexpr bool reaches(Reach reach, const Principal& who, const Owner& owner) {
  if (reach != Reach::own) return reach == Reach::all;
  return !owner.name.empty() && owner.role == who.role && owner.name == who.of;
}

constexpr bool may_see(const Principal& who, const Owner& owner) { return reaches(rights_of(who.role).sees, who, owner); }
constexpr bool may_change(const Principal& who, const Owner& owner) { return reaches(rights_of(who.role).changes, who, owner); }

}  // namespace tally
