// Decides from the headings and the cells which column has the money that arrived. Headings are in the form of name_key().
#include "files/lots/deposit_columns.hpp"

#include <algorithm>
#include <array>

#include "files/lots/investor_table.hpp"

namespace tally {
namespace {

// A row's key depends on its date and reference. New aliases must come last, so that a table that was booked keeps its keys.
constexpr KnownColumn deposit_columns[] = {
    {"investor",
     "investorid investorname name fullname member client customer payer sender owner membername mitglied anleger payername "
     "sendername paidby from einzahler zahler absender zahlungspflichtige* auftraggeber auftraggeberempf* auftraggeberbeg* "
     "beguenstigter* begnstigter* empfngerzahlungspflichtiger empfngerauftraggeber namezahlungsbeteiligter counterparty "
     "counterpartyname partnername payee description transactiondescription narrative memo buchungstext"},
    {"amount",
     "amount* deposit depositamount credit payment paid sum value betrag* umsatz umsatzin* transactionamount paymentamount "
     "paidamount "
     "creditamount* credits creditusd creditgbp crediteur deposits contribution moneyin* paidin* inflow in haben* eingang "
     "eingnge eingange* eingangu* "
     "einnahme* einzahlung gutschrift beitrag gezahlt bezahlt ist gross net netamount brutto netto received",
     true},
    {"date",
     "valuedate bookingdate paymentdate depositdate transactiondate received day datepaid paidon paiddate datereceived "
     "completeddate postingdate posteddate postdate valutadatum wertstellung* buchungstag buchungsdatum buchung zahlungsdatum "
     "datum paid eingangam"},
    {"reference",
     "ref paymentreference bankreference transactionid note notes memo description comment purpose verwendungszweck referenz "
     "notiz bemerkung"},
    {"currency", "ccy curr whrung waehrung currencycode paymentcurrency transactioncurrency"},
};
constexpr std::string_view deposit_required_columns[] = {"investor amount date"};

constexpr std::string_view member_headings = "investor* member* client customer mitglied anleger";
constexpr std::string_view balance_headings = "balance balanceusd balanceeur balancegbp runningbal* saldo* kontostand*";
constexpr std::string_view statement_headings =
    "counterparty* partnername payee balance* runningbal* saldo* kontostand* postingdate buchungstag buchungstext "
    "beguenstigter* begnstigter* auftraggeber* zahlungspflichtige*";
constexpr std::string_view paid_headings =
    "paid paidusd paideur paidgbp paidamount amountpaid* received amountreceived* gezahlt bezahlt betragbezahlt betraggezahlt "
    "ist";
constexpr std::string_view money_in_headings =
    "deposit deposits depositamount credit* amountin amountcredit* moneyin* paidin* inflow in haben* eingang eingnge eingange* "
    "eingangu* einnahme* "
    "einzahlung gutschrift";
constexpr std::string_view money_out_headings =
    "withdrawal withdrawals withdrawalamount withdrawn debit debits debitamount* debitusd debitgbp debiteur amountout "
    "amountdebit* amountwithdrawn moneyout* paidout* outflow out soll solleur ausgang* ausgabe* auszahlung belastung";
constexpr std::string_view owed_headings =
    "amountdue* amountow* amountoutstanding amountexpected amountpledged amountrequested amountinvoiced amountbilled "
    "amountremaining amountunpaid amounttopay betragoffen betragfllig betragsoll";

using ColumnCells = std::vector<std::string>;

class DepositSurvey {
 public:
  explicit DepositSurvey(TableFile& table)
      : table_(table), mapping_(table.options().columns), cells_(table.cells_by_column(std::size_t{8} << 20)) {
    for (const std::string& heading : table.written()) keys_.push_back(name_key(heading));
  }

  DepositColumns columns(const std::string& currency) {
    DepositColumns found;
    found.lists_members = is_headed(table_.required_column("investor"), member_headings);
    table_.required_column("amount");
    table_.required_column("date");
    require_plain_payer();
    for (std::size_t i = 0; i < keys_.size(); ++i) {
      if (is_headed(i, money_out_headings) && !has_words(i) && table_.header()[i] != "amount") found.money_out = i;
      found.is_statement = found.is_statement || is_headed(i, statement_headings);
    }
    const std::size_t amount = mapping_.of("amount") ? table_.required_column("amount") : amount_column(found, currency);
    if (amount != table_.column("amount")) table_.assign_column_name(amount, "amount");
    if (keys_[amount] == "ist") found.money_out.reset();  // beside it, Soll is the amount that is due
    found.may_be_unpaid = found.money_out || is_headed(amount, paid_headings);
    found.is_signed =
        found.money_out || std::ranges::any_of(cells_[amount], [&](const std::string& cell) { return number(cell) < Money{}; });
    found.has_bank_codes = found.is_signed && (found.is_statement || found.money_out) && !found.lists_members;
    for (const KnownColumn& known : deposit_columns)
      if (const auto at = table_.column(known.name)) found.used.push_back({std::string(known.name), table_.written()[*at]});
    if (found.money_out) found.used.push_back({"money out", table_.written()[*found.money_out]});
    add_label_columns(found);
    if (!found.is_signed && !found.lists_members && std::ranges::none_of(found.labels, &LabelColumn::has_directions))
      require_incoming_rows(amount);
    found.is_statement = found.is_statement || found.money_out || std::ranges::any_of(found.labels, &LabelColumn::has_directions);
    return found;
  }

 private:
  bool is_headed(std::size_t column, std::string_view headings) const { return is_in_name_list(headings, keys_[column]); }
  bool is_used(std::size_t column) const {
    return std::ranges::count(deposit_columns, table_.header()[column], &KnownColumn::name) > 0;
  }

  // Zero unless the cell is a number.
  Money number(const std::string& cell) const try {
    const auto written = number_text(cell, table_.decimal());
    return written ? Written<Money>::parse(written->text).value : Money{};
  } catch (const DecimalError&) {
    return {};
  }
  bool has_amounts(std::size_t column) const {
    return std::ranges::any_of(cells_[column], [&](const std::string& cell) { return number(cell) != Money{}; });
  }
  // Such as yes and no, or dates, under the heading Paid.
  bool has_words(std::size_t column) const {
    const auto is_number = [&](const std::string& cell) {
      const auto written = number_text(cell, table_.decimal());
      return written && written->unit.find_first_of("0123456789") == std::string_view::npos;
    };
    return std::ranges::none_of(cells_[column], is_number) && !std::ranges::all_of(cells_[column], is_missing_value);
  }
  bool has_only_flags(std::size_t column) const {
    return has_amounts(column) && std::ranges::all_of(cells_[column], [](const std::string& cell) {
             return cell.empty() || cell == "0" || cell == "1";
           });
  }
  // Some banks give this column no heading.
  bool has_only_direction_letters(std::size_t column) const {
    return std::ranges::any_of(std::array{"s h", "c d", "d w", "cr dr"}, [&](const char* pair) {
      return std::ranges::all_of(cells_[column],
                                 [&](const std::string& cell) { return cell.empty() || is_in_name_list(pair, name_key(cell)); });
    });
  }
  bool credit_the_same(std::size_t a, std::size_t b) const {
    const auto credit = [&](const std::string& cell) { return std::max(number(cell), Money{}); };
    return std::ranges::equal(cells_[a], cells_[b], {}, credit, credit);
  }

  std::size_t amount_column(const DepositColumns& found, const std::string& currency) const {
    std::vector<std::size_t> columns;
    for (std::size_t i = 0; i < keys_.size(); ++i)
      if (table_.header()[i] == "amount" || (!is_used(i) && is_headed(i, deposit_columns[1].also))) columns.push_back(i);
    const auto keep_if_any = [&](const auto& fits) {
      if (std::ranges::any_of(columns, fits)) std::erase_if(columns, [&](std::size_t i) { return !fits(i); });
    };
    keep_if_any([&](std::size_t i) { return !has_words(i) && !has_only_flags(i) && i != found.money_out; });
    keep_if_any([&](std::size_t i) { return !is_headed(i, owed_headings); });
    keep_if_any([&](std::size_t i) {
      const std::string stated = currency_in_heading(table_.written()[i]);
      return (stated.empty() || currency.starts_with(stated)) && keys_[i].find("foreign") == std::string::npos;
    });
    keep_if_any([&](std::size_t i) { return is_headed(i, paid_headings); });
    keep_if_any([&](std::size_t i) { return has_amounts(i); });
    const auto is_vague = [&](std::size_t i) { return is_headed(i, "sum value") || is_headed(i, money_in_headings); };
    if (found.money_out || std::ranges::all_of(columns, is_vague))
      keep_if_any([&](std::size_t i) { return is_headed(i, money_in_headings); });

    const std::size_t first = columns.front();
    bool is_owed = is_headed(first, owed_headings);
    const auto is_membership = [](const std::string& cell) { return is_in_name_list("active aktiv", name_key(cell)); };
    for (std::size_t i = 0; i < keys_.size(); ++i)
      if (label_role(table_.written()[i], mapping_) == LabelRole::status && std::ranges::none_of(cells_[i], is_membership))
        is_owed = false;
    if (!is_owed && !is_headed(first, money_out_headings) &&
        std::ranges::all_of(columns, [&](std::size_t i) { return credit_the_same(first, i); }))
      return first;
    std::vector<std::string> headings;
    headings.reserve(columns.size());
    for (const std::size_t i : columns) headings.push_back(table_.written()[i]);
    ask_for_column(table_.file_name(), table_.line(), "amount", headings);
  }

  // A memo names the payer only if no unknown column of words does.
  void require_plain_payer() const {
    const std::size_t payer = table_.required_column("investor");
    if (!is_headed(payer, "memo buchungstext") || mapping_.of("investor")) return;
    std::vector<std::string> headings{table_.written()[payer]};
    for (std::size_t i = 0; i < keys_.size(); ++i)
      if (!is_used(i) && !is_headed(i, "account subcategory wertstellung* valuta*") && has_words(i) &&
          label_role(table_.written()[i], mapping_) == LabelRole::none)
        headings.push_back(table_.written()[i]);
    if (headings.size() > 1) ask_for_column(table_.file_name(), table_.line(), "investor", headings);
  }

  // Nothing in a row shows its direction. A balance can, whether the oldest or the newest row comes first.
  void require_incoming_rows(std::size_t amount) const {
    const std::size_t payer = table_.required_column("investor");
    if (keys_[payer] == "payee" && !mapping_.of("investor"))
      ask_for_column(table_.file_name(), table_.line(), "investor", {table_.written()[payer]});
    if (mapping_.of("amount")) return;
    for (std::size_t column = 0; column < keys_.size(); ++column)
      for (std::size_t row = 1; is_headed(column, balance_headings) && row < cells_[column].size(); ++row) {
        const Money change = number(cells_[column][row]) - number(cells_[column][row - 1]);
        const Money own = number(cells_[amount][row]), above = number(cells_[amount][row - 1]);
        const bool has_direction = std::ranges::any_of(std::array{row - 1, row}, [&](std::size_t at) {
          return is_in_name_list("dr s", name_key(number_text(cells_[amount][at], table_.decimal()).value_or(NumberText{}).unit));
        });
        if (own != above && own > Money{} && above > Money{} && (change == -own || change == above) && !has_direction)
          table_.fail(InputProblem::contradiction, "the balance falls by " + (change == -own ? own : above).text() +
                                                       ", but that amount has no minus sign. Give outgoing rows one. If all rows "
                                                       "are deposits, pass --columns amount=HEADING");
      }
  }

  void add_label_columns(DepositColumns& found) const {
    for (std::size_t i = 0; i < keys_.size(); ++i) {
      if ((is_used(i) && table_.header()[i] != "reference") || std::ranges::all_of(cells_[i], &std::string::empty)) continue;
      LabelColumn column{i, label_role(table_.written()[i], mapping_)};
      if (column.role == LabelRole::none && label_role(table_.written()[i], ColumnMapping("")) != LabelRole::none) continue;
      if (keys_[i].empty() && has_only_direction_letters(i) && !mapping_.of("type")) column.role = LabelRole::direction;
      if (column.role != LabelRole::type && has_amounts(i) && !has_words(i) && !has_only_flags(i)) continue;
      const auto has = [&](RowLabel label) { return std::ranges::count(cells_[i], label, label_of) > 0; };
      column.has_directions = column.role == LabelRole::direction || has(RowLabel::incoming) || has(RowLabel::outgoing);
      if (column.role == LabelRole::none) {  // these headings may be about something else, so the cells decide
        const bool has_statuses = has(RowLabel::settled) || has(RowLabel::unsettled) || has(RowLabel::cancelled);
        if (is_headed(i, "state result outcome") && has_statuses && !mapping_.of("status")) column.role = LabelRole::status;
        const bool has_only_types = has(RowLabel::outgoing) && !has(RowLabel::unknown) && !keys_[i].ends_with("method");
        const bool may_be_type = is_headed(i, "action activity transaction category") || (has_only_types && !is_used(i));
        if (may_be_type && column.has_directions && !mapping_.of("type")) column.role = LabelRole::type;
      }
      column.has_directions = column.has_directions && column.role != LabelRole::none;
      found.labels.push_back(column);
      const bool is_type = column.role == LabelRole::type || column.role == LabelRole::direction;
      if (column.role != LabelRole::none) found.used.push_back({is_type ? "type" : "status", table_.written()[i]});
    }
  }

  TableFile& table_;
  ColumnMapping mapping_;
  std::vector<ColumnCells> cells_;
  std::vector<std::string> keys_;
};

}  // namespace

const TableKind deposit_table{"deposits", deposit_columns, deposit_required_columns, false, "date", true};

DepositColumns find_deposit_columns(TableFile& table, const std::string& currency) {
  const ColumnMapping mapping(table.options().columns);
  for (const auto& [name, heading] : mapping.by_name)
    if (is_in_name_list("investor amount date type status", name) && name_key(heading) != "none" &&
        std::ranges::count(table.written(), name_key(heading), name_key) == 0)
      table.required_column(heading);  // throws
  return DepositSurvey(table).columns(currency);
}

}  // namespace tally
