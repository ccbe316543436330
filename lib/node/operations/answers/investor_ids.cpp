#include "node/operations/answers/investor_ids.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include "actors/rules/keys/key_fingerprints.hpp"
#include "actors/treasury/display_text.hpp"
#include "actors/treasury/state.hpp"
#include "node/views/statements/period_ledger.hpp"

namespace tally {
namespace {

// Maps the names in an imported table to investor ids. It rejects two spellings of one name, which would divide one person's
// money between two investors.
class InvestorNameResolver {
 public:
  explicit InvestorNameResolver(const AccountBooks& books) {
    for (const auto& [investor, names] : books.names)
      if (!names.empty()) ids_by_name_.emplace(normalized_person_name(names.rbegin()->second), investor);
  }

  InvestorId operator()(const std::string& name) {
    if (const auto known = spellings_.find(name); known != spellings_.end()) return known->second.id;
    Spelling added{id_of(name)};
    std::istringstream words(normalized_person_name(name));
    for (std::string word; std::getline(words, word, '-');) added.words.insert(word);
    const auto abbreviates = [](const Spelling& a, const Spelling& b) {
      return a.words.size() == 1 && b.words.contains(*a.words.begin());
    };
    for (const auto& [text, other] : spellings_) {
      if (other.id.text() == text && added.id.text() == name) continue;  // both are ids, which the treasury checks
      if (other.words == added.words || abbreviates(other, added) || abbreviates(added, other))
        throw NameError(std::string("the investor name '")
                            .append(name)
                            .append("' looks like '")
                            .append(text)
                            .append("'. Use one spelling, or distinct names for two investors"));
    }
    return spellings_.emplace(name, added).first->second.id;
  }

 private:
  struct Spelling {
    InvestorId id;
    std::set<std::string> words{};
  };

  InvestorId id_of(const std::string& name) const try { return InvestorId(name); } catch (const NameError&) {
    const std::string words = normalized_person_name(name);
    if (words.empty() || !is_display_text(name, display_name_bytes_max))
      throw NameError(display_text_rule("the investor name", display_name_bytes_max) + ", and with a letter or digit");
    if (ids_by_name_.count(words) > 1) throw NameError("several investors are named '" + name + "'. Use the id instead");
    return ids_by_name_.contains(words) ? ids_by_name_.find(words)->second : InvestorId(derived_investor_id(name));
  }

  std::multimap<std::string, InvestorId> ids_by_name_;
  std::map<std::string, Spelling> spellings_;
};

}  // namespace

std::string normalized_person_name(std::string_view name) {
  constexpr unsigned first_accented = 0xC0, first_combining = 0x300, last_combining = 0x36F;
  constexpr std::string_view base_letters =  // of U+00C0 to U+017F
      "aaaaaaaceeeeiiiidnooooo-ouuuuytsaaaaaaaceeeeiiiidnooooo-ouuuuytyaaaaaaccccccccddddeeeeeeeeeegggg"
      "gggghhhhiiiiiiiiiiiijjkkkllllllllllnnnnnnnnnoooooooorrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzzs";
  std::string words;
  for (std::size_t at = 0; at < name.size(); ++at) {
    auto letter = static_cast<unsigned char>(name[at]);
    if ((letter & 0xE0U) == 0xC0 && at + 1 < name.size()) {
      const unsigned code = (letter & 0x1FU) << 6U | (static_cast<unsigned char>(name[at + 1]) & 0x3FU);
      if (code >= first_combining && code <= last_combining) {
        ++at;
        continue;
      }
      if (code < first_accented + base_letters.size()) {
        letter = code < first_accented ? ' ' : base_letters[code - first_accented];
        ++at;
      }
    } else if (name.substr(at).starts_with("\xE2\x80")) {  // typographic spaces, dashes and apostrophes
      letter = ' ';
      at += 2;
    }
    if (letter >= 0x80 || std::isalnum(letter) != 0)
      words += static_cast<char>(std::tolower(letter));
    else if (!words.empty() && words.back() != '-')
      words += '-';
  }
  if (words.ends_with('-')) words.pop_back();
  return words;
}

std::string derived_investor_id(const std::string& name) {
  constexpr std::size_t length_max = 32;  // subscription names add a product
  std::string words = normalized_person_name(name);
  const std::size_t usable = std::min(words.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-"), length_max);
  if (usable >= words.size()) return words;
  return normalized_person_name((usable == 0 ? "investor" : words.substr(0, usable)) + ' ' +
                                std::to_string(fingerprint_of(words) % 1'000'000));
}

OpeningAccount opening_account_of(const AccountBooks& books) {
  return {account_zone(books), books.account.currency, books.products, InvestorNameResolver(books)};
}

std::optional<InvestorId> conflicting_investor(const TreasuryState& treasury, const AccountBooks& books, InvestorId id,
                                               const std::string& name) {
  const std::string new_id = normalized_person_name(id.text()), new_name = normalized_person_name(name);
  for (const InvestorAccount& account : treasury.accounts)
    if (normalized_person_name(account.investor.text()) == new_id) return account.investor;
  if (name.empty()) return std::nullopt;
  for (const auto& [investor, names] : books.names)
    if (!names.empty() && normalized_person_name(names.rbegin()->second) == new_name) return investor;
  for (const auto& [scope, terms] : treasury.fees.terms)
    if (terms.recipient == id) return id;
  return std::nullopt;
}

}  // namespace tally
