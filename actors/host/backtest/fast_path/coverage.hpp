// The fields and risk rules that the fast path covers. It is a second implementation of the account's decisions, so it fails
// closed: a field that is not listed must have its default value, and a rule that is not listed turns the fast path off.
#pragma once

#include <algorithm>
#include <span>
#include <string_view>

#include "actors/risk_authority/rules.hpp"
#include "messages/codes.hpp"
#include "messages/shape.hpp"

namespace tally::backtest::fast_path {

// The rules version (messages/formats.hpp) whose decisions the fast path reproduces.
inline constexpr std::uint16_t covered_rules_version = 12;

// Field names separated by single spaces, usable as a template argument.
template <std::size_t Size>
struct FieldNames {
  constexpr FieldNames(const char (&names)[Size]) { std::copy_n(names, Size, text); }

  // Plain loops: under UBSan, g++ cannot evaluate string_view::find on a template argument at compile time.
  constexpr bool contains(std::string_view name) const {
    for (std::size_t begin = 0, end = 0; end < Size; ++end) {
      if (text[end] != ' ' && text[end] != '\0') continue;
      bool same = end - begin == name.size();
      for (std::size_t i = 0; same && i < name.size(); ++i) same = text[begin + i] == name[i];
      if (same) return true;
      begin = end + 1;
    }
    return false;
  }
  constexpr std::size_t size() const {
    std::size_t count = 1;
    for (std::size_t i = 0; i < Size; ++i) count += text[i] == ' ';
    return count;
  }

  char text[Size]{};
};

template <class T>
bool has_default_value(const T& value, const T& initial) {
  if constexpr (shape::is_optional<T>) {
    return value.has_value() == initial.has_value() && (!value || has_default_value(*value, *initial));
  } else if constexpr (requires { value.begin(), value.empty(); } && !std::same_as<T, std::string>) {
    return value.empty() && initial.empty();
  } else if constexpr (requires { value.size(); } && !std::equality_comparable<T>) {
    return value.size() == 0 && initial.size() == 0;
  } else if constexpr (boost::describe::has_describe_members<T>::value && std::is_aggregate_v<T>) {
    bool same = true;
    shape::for_each_member<T>(
        [&](auto member) { same = same && has_default_value(value.*member.pointer, initial.*member.pointer); });
    return same;
  } else {
    return value == initial;
  }
}

// Whether every field of `value` outside `Handled` has its default value. A name that is not a field of T fails to compile.
template <FieldNames Handled, class T>
bool sets_only(const T& value) {
  constexpr std::size_t found = []<class... Members>(boost::mp11::mp_list<Members...>) {
    return (std::size_t{Handled.contains(Members::name)} + ...);
  }(boost::mp11::mp_rename<shape::members<T>, boost::mp11::mp_list>{});
  static_assert(found == Handled.size(), "a handled name is not a field of this type");

  bool neutral = true;
  shape::for_each_member<T>([&]<class Member>(Member) {
    if constexpr (!Handled.contains(Member::name)) {
      static const T initial{};
      neutral = neutral && has_default_value(value.*Member::pointer, initial.*Member::pointer);
    }
  });
  return neutral;
}

// The messages that the fast path takes. Every other input goes to the entities.
inline bool covers(const StrategyIntent& intent) {
  return sets_only<
      "strategy version params_hash role product anchor_closed_at direction rule evidence stop_loss_ratio size_hint confidence "
      "run_id tape">(intent);
}
inline bool covers(const BarObserved& bar) { return sets_only<"product open high low close volume opened_at closed_at">(bar); }
inline bool covers(const BarQuoted& quotes) { return sets_only<"product bid ask closed_at">(quotes); }

// The ids of the risk authority's entry rules and alerts that the fast path either checks or rules out by a precondition.
std::span<const Code> covered_rules();

// The first of these rules that the fast path does not cover; empty if it covers all.
std::string_view first_uncovered(std::span<const OpeningRule> entry_rules, std::span<const NamedRule> alerts);

}  // namespace tally::backtest::fast_path
