#include "node/client/investor_ids.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include "actors/rules/keys/key_fingerprints.hpp"
#include "actors/treasury/display_text.hpp"
#include "actors/treasury/state.hpp"
#include "messages/nearest_name.hpp"
#include "node/storage/known_investors.hpp"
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

std::vector<std::string> doubts_about_new_investor(const TreasuryState& treasury, InvestorId id) {
  std::set<InvestorId> investors;
  for (const InvestorAccount& account : treasury.accounts) investors.insert(account.investor);
  const std::string similar = investors.contains(id) ? "" : similar_investor(id.text(), investors);
  if (similar.empty()) return {};
  return {"the new investor '" + std::string(id.text()) + "' resembles the existing '" + similar + '\''};
}

InvestorDirectory::InvestorDirectory(const TreasuryState& treasury, const AccountBooks& books) {
  for (const InvestorAccount& account : treasury.accounts) names_[account.investor];
  for (const auto& [investor, names] : books.names)
    if (!names.empty()) names_[investor] = names.rbegin()->second;
}

std::optional<InvestorId> InvestorDirectory::find(const std::string& text) const {
  const std::string wanted = normalized_person_name(text);
  std::vector<InvestorId> named;
  for (const auto& [investor, name] : names_) {
    if (investor.text() == text) return investor;
    // Ids differ by case, so only a text that is no id can be a spelling of one.
    const bool spells_id = name.empty() && text.find(' ') != std::string::npos && investor.text() == wanted;
    if (spells_id || (!wanted.empty() && normalized_person_name(name) == wanted)) named.push_back(investor);
  }
  if (named.size() > 1)
    throw NameError("several investors are named '" + text + "'. Use an id, such as " + std::string(named[0].text()) + " or " +
                    std::string(named[1].text()));
  return named.empty() ? std::nullopt : std::optional(named.front());
}

std::string InvestorDirectory::suggestion(const std::string& text) const {
  constexpr std::size_t listed_max = 3;
  const std::string wanted = normalized_person_name(text);
  const auto resembles = [&](std::string_view known) {
    const std::string words = normalized_person_name(known);
    const auto has_words = [](const std::string& whole, const std::string& part) {
      return ('-' + whole + '-').find('-' + part + '-') != std::string::npos;
    };
    const bool is_typo = is_typo_of(wanted, words) ||
                         (!is_name_in_series(wanted) &&
                          (letters_between(words, wanted) <= words.size() / 4 || std::ranges::is_permutation(words, wanted)));
    return !words.empty() && (has_words(words, wanted) || has_words(wanted, words) || is_typo);
  };
  std::string similar;
  std::size_t count = 0;
  for (const auto& [investor, name] : names_)
    if ((resembles(investor.text()) || resembles(name)) && ++count <= listed_max)
      similar.append(similar.empty() ? "" : " or ").append(investor.text()).append(name.empty() ? "" : " (" + name + ')');
  return similar.empty() ? "" : " Did you mean " + similar + '?';
}

}  // namespace tally
