#include "gateway/api/new_investor.hpp"

#include <boost/algorithm/string/trim.hpp>
#include <mutex>

#include "actors/investor/first_deposit.hpp"
#include "actors/treasury/display_text.hpp"
#include "actors/treasury/treasury.hpp"
#include "gateway/api/command_response.hpp"
#include "gateway/api/command_text.hpp"
#include "node/answers/account_trial.hpp"

namespace tally {
namespace {

// Lower-case words without accents, joined by hyphens. Other scripts are kept.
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

// "ann-smith". If the name is long or in another script, digits stand for the rest.
std::string derived_investor_id(const std::string& name) {
  constexpr std::size_t length_max = 32;  // subscription names add a product
  std::string words = normalized_person_name(name);
  if (words.empty()) throw BadRequest("$.name: enter a name with at least one letter or digit");
  const std::size_t usable = std::min(words.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-"), length_max);
  if (usable >= words.size()) return words;
  return normalized_person_name((usable == 0 ? "investor" : words.substr(0, usable)) + ' ' +
                                std::to_string(fingerprint_of(words) % 1'000'000));
}

// The investor whom the request could be mistaken for. An explicit id allows a namesake, or a fee recipient's first deposit.
std::optional<InvestorId> conflicting_investor(AccountMirror& mirror, const NewInvestor& request, InvestorId id) {
  const TreasuryState& treasury = mirror.states().state<Treasury>(mirror.account());
  const std::string new_id = normalized_person_name(id.text()), new_name = normalized_person_name(request.name);
  for (const InvestorAccount& account : treasury.accounts)
    if (normalized_person_name(account.investor.text()) == new_id) return account.investor;
  if (request.investor) return std::nullopt;
  for (const auto& [investor, names] : mirror.books().names)
    if (!names.empty() && normalized_person_name(names.rbegin()->second) == new_name) return investor;
  for (const auto& [scope, terms] : treasury.fees.terms)
    if (terms.recipient == id) return id;
  return std::nullopt;
}

struct FirstDeposit {
  DepositFunds command;
  std::string name;
};

FirstDeposit checked_first_deposit(const RequestContext& context) {
  auto request = parse_body<NewInvestor>(context);
  boost::trim(request.name);
  if (!is_display_text(request.name, display_name_bytes_max))
    throw BadRequest("$.name: " + display_text_rule("the name", display_name_bytes_max));
  if (request.investor == "") throw BadRequest("$.investor: the id is empty. Omit it to derive it from the name");
  const boost::json::object fields{{"message", "DepositFunds"},
                                   {"investor", request.investor.value_or(derived_investor_id(request.name))},
                                   {"amount", request.amount}};
  auto deposit = std::get<DepositFunds>(command_in(fields, context.who.name, context.request.idempotency_key));
  deposit.key = first_deposit_key(deposit.key);
  const Symbol account = account_in(context);
  if (context.mirrors.require_loaded(account) != Freshness::current)
    throw TryAgain("the account's leader is unreachable, so the name cannot be checked. Try again in a moment");
  const auto existing = context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
    const auto conflict = conflicting_investor(mirror, request, deposit.investor);
    const bool is_retry =
        conflict &&
        mirror.states().state<Investor>(deposit.investor.symbol()).answered.look({{}, deposit.key}, {}) != KeyMatch::no;
    return is_retry ? std::nullopt : conflict;
  });
  if (existing) throw Denied("denied INVESTOR_EXISTS: " + investor_exists_text(*existing));
  return {deposit, request.name};
}

}  // namespace

HttpAnswer preview_new_investor(RequestContext& context) {
  const auto [deposit, name] = checked_first_deposit(context);
  return json_response(BookingPreview{{name + " gets the id " + std::string(deposit.investor.text())}});
}

HttpAnswer add_new_investor(RequestContext& context) {
  static std::mutex adding;  // the investor entity guards its own id, but cannot see a similar id or name
  const std::scoped_lock turn(adding);
  const auto [deposit, name] = checked_first_deposit(context);
  const Symbol account = account_in(context);
  const CommandTold response = submit_command(context, account, deposit);
  if (name == deposit.investor.text()) return json_response(response);
  // A deposit's key counts within its investor, but this one within the account.
  const IdempotencyKey key("name-" + std::to_string(fingerprint_of(std::string(deposit.investor.text()) + ' ' + response.key)));
  try {
    submit_command(context, account, NameInvestor{key, OperatorId(context.who.name), deposit.investor, name});
  } catch (const Failure& error) {
    throw OutcomeUnknown("the deposit is booked, but the name may be missing: " + std::string(error.what()) +
                         ". Retry with the same key: " + response.key);
  }
  return json_response(response);
}

}  // namespace tally
