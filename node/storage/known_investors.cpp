#include "node/storage/known_investors.hpp"

#include <algorithm>
#include <cctype>

#include "messages/nearest_name.hpp"

namespace tally {

bool is_name_in_series(std::string_view name) {
  return name.find_first_of("0123456789") != std::string_view::npos || (name.size() > 2 && name.rfind('-') == name.size() - 2);
}

bool is_typo_of(std::string_view written, std::string_view name) {
  const std::size_t distance = letters_between(written, name), longer = std::max(written.size(), name.size());
  if (distance == 0) return true;  // only the case differs
  const auto digits = [](std::string_view text) {
    std::string kept(text);
    std::erase_if(kept, [](unsigned char c) { return std::isdigit(c) == 0; });
    return kept;
  };
  if (digits(written) != digits(name)) return false;  // names such as client1 and client2 are not typos
  if (is_name_in_series(written) && is_name_in_series(name) && written.back() != name.back()) return false;
  if (distance == 2) return longer >= 9 || std::ranges::is_permutation(written, name);
  return distance == 1 && longer >= (written.size() == name.size() ? 5 : 4);
}

std::string similar_investor(std::string_view written, const std::set<InvestorId>& investors) {
  std::vector<std::string_view> names;
  for (const InvestorId known : investors)
    if (is_typo_of(written, known.text())) names.push_back(known.text());
  return nearest_name(written, names);
}

void note_investors(std::set<InvestorId>& investors, const Message& event) {
  const auto note = [&](InvestorId investor) {
    if (investors.size() < known_investors_max) investors.insert(investor);
  };
  if (const auto* paid = get_if<InvestorLedgerUpdated>(&event)) note(paid->investor);
  if (const auto* set = get_if<FeeTermsSet>(&event))
    for (const FeeTerms& terms : set->terms) note(terms.recipient);
}

}  // namespace tally
