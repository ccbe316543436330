#include "actors/drift_facts.hpp"

#include <algorithm>
#include <cctype>

namespace tally {

// The first match counts: a tax on a dividend is a tax, and a funding fee is funding.
std::optional<ProRataBasis> basis_named_by(std::string_view text) {
  using enum ProRataBasis;
  static constexpr std::pair<std::string_view, ProRataBasis> words[] = {
      {"tax", net_side},        {"withh", net_side},    {"dividend", all_holders}, {"funding", all_holders},
      {"coupon", all_holders},  {"split", all_holders}, {"liquidat", net_side},    {"fee", net_side},
      {"commission", net_side}, {"interest", net_side}};
  std::string lower(text);
  std::ranges::transform(lower, lower.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  for (const auto& [word, basis] : words)
    if (lower.find(word) != std::string::npos) return basis;
  return std::nullopt;
}

}  // namespace tally
