#include "actors/rules/drift_facts.hpp"

#include <algorithm>
#include <cctype>

namespace tally {

// Infers from the description of a reconciliation break which holders share it. The first matching keyword counts, so a tax on a
// dividend is a tax, and a funding fee is funding.
std::optional<ProRataBasis> infer_pro_rata_basis(std::string_view text) {
  using enum ProRataBasis;
  static constexpr std::pair<std::string_view, ProRataBasis> keywords[] = {
      {"tax", net_side},        {"withh", net_side},    {"dividend", all_holders}, {"funding", all_holders},
      {"coupon", all_holders},  {"split", all_holders}, {"liquidat", net_side},    {"fee", net_side},
      {"commission", net_side}, {"interest", net_side}};
  std::string lower(text);
  std::ranges::transform(lower, lower.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  for (const auto& [word, basis] : keywords)
    if (lower.find(word) != std::string::npos) return basis;
  return std::nullopt;
}

}  // namespace tally
