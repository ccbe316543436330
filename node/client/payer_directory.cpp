// Matches a payer to an investor regardless of word order, case, accents and title, or by a remembered answer.
#include "node/client/payer_directory.hpp"

#include <boost/algorithm/string.hpp>

#include "actors/rules/keys/plan_keys.hpp"
#include "actors/treasury/state.hpp"
#include "files/tables/column_names.hpp"
#include "node/client/command_result.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

struct NameWords {
  std::string sorted{};
  std::set<std::string> titles{};  // only those that tell two people apart
};

// A title is kept before a single word, because a surname alone identifies nobody.
NameWords name_words(const std::string& name) {
  std::vector<std::string> words, kept;
  boost::split(words, normalized_person_name(name), boost::is_any_of("-"));
  NameWords result;
  for (std::string& word : words) {
    if (word.size() > 1 && std::ranges::all_of(word, [](char letter) { return (letter & 0x80) != 0; })) word = name_key(word);
    if (is_in_name_list("mr herr herrn", word))
      result.titles.emplace("mr");
    else if (is_in_name_list("mrs ms miss frau mme", word))
      result.titles.emplace("ms");
    else if (!is_in_name_list("mx dr prof sir rev", word))
      kept.push_back(word);
  }
  if (kept.size() < 2) kept = words;
  std::ranges::sort(kept);
  result.sorted = boost::join(kept, " ");
  return result;
}

// Banks write Müller as MULLER or MUELLER, and O'Brien as O BRIEN or OBRIEN.
std::set<std::string> bank_spellings(const std::string& name) {
  using Replacements = std::initializer_list<std::pair<const char*, const char*>>;
  const auto replaced = [](std::string text, Replacements replacements) {
    for (const auto& [from, to] : replacements) boost::replace_all(text, from, to);
    return text;
  };
  const std::string plain = replaced(name, {{"ß", "ss"}, {"æ", "ae"}, {"Æ", "ae"}});
  const Replacements vowels = {{"ä", "ae"}, {"Ä", "ae"}, {"ö", "oe"}, {"Ö", "oe"}, {"ü", "ue"},
                               {"Ü", "ue"}, {"ø", "oe"}, {"Ø", "oe"}, {"å", "aa"}, {"Å", "aa"}};
  std::set<std::string> spellings;
  for (const std::string& spelling : {name, plain, replaced(plain, vowels)})
    spellings.insert({spelling, replaced(spelling, {{"'", ""}, {"’", ""}})});
  return spellings;
}

// Keeps the order and the title, which may be all that distinguishes two payers.
std::string payer_key(const std::string& payer) {
  const std::string key = normalized_person_name(payer);
  return key.empty() ? payer : key;
}

}  // namespace

PayerDirectory::PayerDirectory(const TreasuryState& treasury, const AccountBooks& books) : investors_(treasury, books) {
  for (const InvestorAccount& account : treasury.accounts) {
    const auto joined = books.joined.find(account.investor);
    add_spelling(account.investor, std::string(account.investor.text()), joined == books.joined.end() ? 0 : joined->second);
  }
  for (const auto& [investor, names] : books.names)
    if (!names.empty() && !names.rbegin()->second.empty()) add_spelling(investor, names.rbegin()->second, names.rbegin()->first);
  for (const auto& [entry, assigned] : books.payers) {
    Answered& known = answers_[payer_key(assigned.payer)];
    known.answer = {assigned.payer, assigned.investor.empty() ? std::nullopt : std::optional(assigned.investor)};
    known.entry = entry;
    known.at = assigned.at;
    known.investors.insert(assigned.investor);
    if (assigned.forget) known.answer.reset();
  }
}

void PayerDirectory::add_spelling(InvestorId investor, const std::string& spelling, Offset since) {
  for (const std::string& variant : bank_spellings(spelling))
    if (const NameWords words = name_words(variant); !words.sorted.empty())
      bearers_.emplace(words.sorted, Bearer{investor, spelling, words.titles, since});
}

void PayerDirectory::assume(const PayerAnswer& answer) {
  if (answer.investor && investors_.find(std::string(answer.investor->text())) != answer.investor)
    throw Denied("denied UNKNOWN_INVESTOR: there is no investor '" + std::string(answer.investor->text()) + "'. Check the id");
  Answered& known = answers_[payer_key(answer.payer)];
  known.answer = answer;
  known.entry = std::numeric_limits<Offset>::max();
  known.at = Time{INT64_MAX};
}

std::map<InvestorId, Offset> PayerDirectory::fitting(const std::string& payer) const {
  std::map<InvestorId, Offset> all, exact;
  for (const std::string& variant : bank_spellings(payer)) {
    const NameWords words = name_words(variant);
    for (auto [at, end] = bearers_.equal_range(words.sorted); at != end; ++at) {
      const Bearer& bearer = at->second;
      if (!words.titles.empty() && !bearer.titles.empty() && words.titles != bearer.titles) continue;
      if (bearer.investor.text() == payer) return {{bearer.investor, bearer.since}};
      all.emplace(bearer.investor, bearer.since);
      if (bearer.spelling == payer) exact.emplace(bearer.investor, bearer.since);
    }
  }
  return exact.size() == 1 ? exact : all;
}

PayerMatch PayerDirectory::find(const std::string& payer) const {
  const std::map<InvestorId, Offset> fits = fitting(payer);
  if (has_answer(payer)) {
    const Answered& known = answers_.at(payer_key(payer));
    const InvestorId answer = known.answer.value_or(PayerAnswer{}).investor.value_or(InvestorId{});
    for (const auto& [investor, since] : fits)
      if (since > known.entry && investor != answer)
        return {{}, "'" + payer + "' was assigned before investor " + std::string(investor.text()) + " had that name."};
    return {answer};
  }
  if (fits.size() == 1) return {fits.begin()->first};
  if (fits.empty()) return {{}, "there is no investor '" + payer + "'." + investors_.suggestion(payer)};
  return {{},
          "several investors are named '" + payer + "', such as " + std::string(fits.begin()->first.text()) + " and " +
              std::string(fits.rbegin()->first.text()) + '.'};
}

bool PayerDirectory::has_answer(const std::string& payer) const {
  const auto known = answers_.find(payer_key(payer));
  if (known == answers_.end() || !known->second.answer) return false;
  const std::map<InvestorId, Offset> fits = fitting(payer);  // an answer about the name Ann Lee does not cover the id ann-lee
  return known->second.answer->payer == payer || fits.empty() || fits.begin()->first.text() != payer;
}

Time PayerDirectory::answered_at(const std::string& payer) const {
  const auto known = answers_.find(payer_key(payer));
  return known == answers_.end() ? Time{} : known->second.at;
}

std::set<InvestorId> PayerDirectory::ever_credited(const std::string& payer) const {
  const auto known = answers_.find(payer_key(payer));
  std::set<InvestorId> investors = known == answers_.end() ? std::set<InvestorId>{} : known->second.investors;
  if (const auto fits = fitting(payer); fits.size() == 1) investors.insert(fits.begin()->first);
  return investors;
}

std::vector<PayerAnswer> PayerDirectory::answers() const {
  std::vector<PayerAnswer> all;
  for (const auto& [key, known] : answers_)
    if (known.answer) all.push_back(*known.answer);
  return all;
}

void remember_payers(NodeAccess& node, const std::vector<PayerAnswer>& answers, const IdempotencyKey& key, OperatorId by,
                     const std::string& producer) {
  for (const auto& [payer, investor] : answers) {
    const AssignPayer command{numbered_key("payer-", fingerprint_of(payer + '\n' + std::string(key.text()))), by, payer,
                              investor.value_or(InvestorId{})};
    require_booked(node.submit(command, producer), command);
  }
}

}  // namespace tally
