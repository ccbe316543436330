// The vocabulary of types and statuses. Words are in the form of name_key(), which drops accented letters.
#include "files/tables/row_labels.hpp"

#include <algorithm>
#include <boost/algorithm/string.hpp>

#include "files/tables/column_names.hpp"

namespace tally {
namespace {

struct LabelWords {
  RowLabel label;
  std::string_view words;
  std::string_view only_alone{};  // these mean something else within a phrase
};

constexpr LabelWords label_words[] = {
    {RowLabel::ended, "sold closed inactive former exited excluded removed delisted verkauft ausgetreten", "left"},
    {RowLabel::cancelled,
     "fail* cancel* declined denied rejected revers* revert* returned refunded bounced void* chargeback disputed expired storn* "
     "fehlgeschlagen abgelehnt rcklastschrift ruecklastschrift rckbuchung rueckbuchung retoure"},
    {RowLabel::unsettled,
     "pending unpaid overdue outstanding scheduled planned pledge* promised expected awaiting processing uncleared not nicht "
     "vorgemerkt ausstehend unbezahlt geplant",
     "no n false 0 nein open offen due owed onhold inprogress"},
    {RowLabel::short_sale, "leerverkauf", "short shortsale sellshort shortposition"},
    {RowLabel::outgoing,
     "withdraw* debit outgoing outflow payout* redemption redeem* refund distribution expense* disbursement ausgang "
     "zahlungsausgang ausgabe auszahlung belastung entnahme abhebung rckzahlung rueckzahlung erstattung",
     "out dr dbit soll af moneyout paidout cashout transferout paymentout"},
    {RowLabel::income, "interest dividend* zins* habenzins*"},
    {RowLabel::incoming,
     "deposit* credit incoming inflow contribution* dues subscription receipt eingang zahlungseingang einnahme einzahlung "
     "einlage gutschrift* gutschr beitrag mitgliedsbeitrag sparrate",
     "in topup cr crdt haben bij moneyin paidin cashin transferin paymentin"},
    {RowLabel::settled,
     "paid complete* cleared settled received booked posted confirmed success* succeeded processed reconciled done ok active "
     "gebucht bezahlt erhalten eingegangen abgeschlossen erledigt aktiv",
     "yes y x true 1 ja ✓ ✔"},
    {RowLabel::method,
     "payment transfer bank cash cheque check card wire ach sepa bacs faster standing order online instant paypal zelle venmo "
     "monthly quarterly annual yearly regular initial extra additional member membership full junior senior umsatz berweisung "
     "ueberweisung echtzeitberweisung dauerauftrag lastschrift bar",
     "oneoff onetime lumpsum"},
};

RowLabel label_of_word(const std::string& word) {
  for (const LabelWords& known : label_words)
    if (is_in_name_list(known.words, word)) return known.label;
  return RowLabel::unknown;
}

// Stands for the cell in --columns.
std::string label_setting(std::string_view heading, std::string_view cell) {
  return boost::erase_all_copy(cell.empty() ? "(empty " + std::string(heading) + ')' : std::string(cell), "=");
}

}  // namespace

RowLabel label_of(std::string_view cell) {
  if (cell.empty()) return RowLabel::blank;
  if (cell == "+") return RowLabel::incoming;
  const std::string key = name_key(cell);
  for (const LabelWords& known : label_words)
    if (is_in_name_list(known.only_alone, key)) return known.label;
  std::string text = boost::to_lower_copy(std::string(cell));
  for (const char* const method : {"direct debit", "debit card", "credit card"}) boost::replace_all(text, method, "card");
  std::vector<std::string> words;
  boost::split(words, text, boost::is_any_of(" -_/.,:;()"));
  RowLabel label = RowLabel::blank;
  for (const std::string& word : words)
    if (!word.empty()) label = std::max(label, label_of_word(name_key(word)));
  return label == RowLabel::blank ? RowLabel::unknown : label;
}

LabelRole label_role(std::string_view heading, const ColumnMapping& mapping) {
  const std::string key = name_key(heading);
  const auto has_role = [&](const char* name, bool by_heading) {
    const std::string* const mapped = mapping.of(name);
    return mapped ? name_key(*mapped) == key : by_heading;
  };
  constexpr std::string_view directions =
      "direction side inout inorout debitcredit* creditdebit* drcr* crdr* dc cd dw sh sollhaben* afbij richtung longshort "
      "depositwithdrawal einausgang";
  constexpr std::string_view types = "kind art umsatzart buchungsart zahlungsart transaktionsart vorgang movement";
  const bool is_direction = is_in_name_list(directions, key);
  const bool is_type = key.ends_with("type") || key.ends_with("typ") || is_in_name_list(types, key);
  const bool is_about_payer = is_in_name_list("member* investor* mitglied* accounttype", key);
  if (has_role("type", is_direction || (is_type && !is_about_payer)))
    return is_direction ? LabelRole::direction : LabelRole::type;
  constexpr std::string_view statuses =
      "paid received cleared confirmed settled bezahlt erhalten eingegangen datepaid paidon paiddate datereceived";
  if (has_role("status", (key.ends_with("status") && !is_about_payer) || is_in_name_list(statuses, key)))
    return LabelRole::status;
  constexpr std::string_view exclusions = "refunded cancelled canceled failed void reversed returned bounced pending storniert";
  return !mapping.of("status") && is_in_name_list(exclusions, key) ? LabelRole::exclusion : LabelRole::none;
}

std::optional<bool> chosen_reading(std::string_view heading, std::string_view cell, const ColumnMapping& mapping) {
  for (const auto& [name, value] : mapping.by_name)
    if ((value == "read" || value == "skip") && boost::iequals(name, label_setting(heading, cell))) return value == "read";
  return std::nullopt;
}

std::string label_text(std::string_view heading, std::string_view cell) {
  return std::string(heading) + (cell.empty() ? " is empty" : " is '" + std::string(cell) + "'");
}

TableQuestion label_question(std::string_view heading, std::string_view cell) {
  return {"Read or skip the rows in which " + label_text(heading, cell) + '?', label_setting(heading, cell), {"read", "skip"}};
}

std::string label_remedy(const TableQuestion& question) {
  return "Pass --columns '" + csv_cell(question.name + "=read") + "' or --columns '" + csv_cell(question.name + "=skip") + "'";
}

std::string reason_to_skip_row(std::span<const std::string> headings, std::span<const std::string> cells, bool is_negative,
                               const ColumnMapping& mapping, const std::string& file, std::size_t line) {
  for (std::size_t i = 0; i < std::min(headings.size(), cells.size()); ++i) {
    const LabelRole role = label_role(headings[i], mapping);
    if (role == LabelRole::none || cells[i].empty()) continue;
    const std::string text = label_text(headings[i], cells[i]), key = name_key(cells[i]);
    const std::optional<bool> chosen = chosen_reading(headings[i], cells[i], mapping);
    if (chosen == false) return label_text(headings[i], cells[i]);
    if (chosen) continue;
    const RowLabel label = label_of(cells[i]);
    const bool is_about_product = role == LabelRole::type && !is_in_name_list("type position* trade*", name_key(headings[i]));
    if (is_about_product && label == RowLabel::short_sale) continue;  // such as a bond's maturity
    const bool is_short = label == RowLabel::short_sale || (role == LabelRole::direction && is_in_name_list("s sell", key));
    if (is_short && !is_negative)
      throw InputError(InputProblem::contradiction, file, line,
                       text + ", but the number is positive. Give a short position a minus sign, or remove the row");
    const bool is_doubtful = role == LabelRole::exclusion
                                 ? label != RowLabel::unsettled
                                 : label >= RowLabel::outgoing && !is_short && !is_in_name_list("open offen distribution", key);
    const bool is_description = role == LabelRole::type && cells[i].find_first_of(" -") != std::string::npos;  // Closed-end fund
    if (!is_doubtful || is_description || is_negative) continue;
    const TableQuestion question = label_question(headings[i], cells[i]);
    throw UnclearTable(file, line, text + ", so the row may not apply. " + label_remedy(question), {question});
  }
  return {};
}

}  // namespace tally
