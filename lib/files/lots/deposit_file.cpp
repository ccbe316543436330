// Reads the rows of a table of deposits. Each row is credited, or listed as skipped, or stops the table.
#include "files/lots/deposit_file.hpp"

#include <boost/algorithm/string.hpp>
#include <ranges>

#include "files/lots/deposit_columns.hpp"
#include "files/lots/investor_table.hpp"
#include "files/lots/row_problems.hpp"
#include "files/tables/total_label.hpp"

namespace tally {
namespace {

constexpr const char* outgoing_payment = "an outgoing payment";

// A bank's text may have several lines, and be longer than the account stores.
std::string single_line_text(std::string text, std::size_t bytes_max) {
  std::ranges::replace_if(
      text, [](unsigned char letter) { return letter < ' '; }, ' ');
  if (text.size() <= bytes_max) return text;
  while (bytes_max > 0 && (text[bytes_max] & 0xC0) == 0x80) --bytes_max;
  return text.substr(0, bytes_max);
}

// Some banks have only a description, such as "Zelle payment from ANN LEE 20417733".
std::string payer_in_description(std::string text) {
  for (const char* const rest : {"\t", " for \"", " Conf#", " Buchungstext:"})
    text = boost::trim_copy(text.substr(0, text.find(rest)));
  if (constexpr std::string_view label = "Auftraggeber: "; text.starts_with(label)) return text.substr(label.size());
  const std::size_t from = boost::to_lower_copy(text).find(" from ");
  if (from == std::string::npos || label_of(text.substr(0, from)) > RowLabel::incoming) return text;
  std::string payer = boost::trim_copy(text.substr(from + 6));
  const std::size_t last = payer.rfind(' ');
  if (last == std::string::npos || payer.size() - last <= 6) return payer;
  const bool ends_with_id = boost::icontains(text.substr(0, from), "zelle")
                                ? payer.find_first_of("0123456789", last) != std::string::npos
                                : payer.find_first_not_of("0123456789", last + 1) == std::string::npos;
  return ends_with_id ? payer.substr(0, last) : payer;
}

RowLabel label_in_column(const LabelColumn& column, std::string_view cell) {
  if (column.role == LabelRole::direction && is_in_name_list("c h", name_key(cell))) return RowLabel::incoming;
  if (column.role == LabelRole::status && written_time(cell, DateOrder::day_first).value_or(WrittenTime{}).day)
    return RowLabel::settled;
  return label_of(cell);
}

class DepositReader : InvestorTable {
 public:
  DepositReader(const std::filesystem::path& file, const TableOptions& options, const OpeningAccount& account,
                const PayerLookup& find_payer)
      : InvestorTable(file, deposit_table, options, account),
        mapping_(options.columns),
        find_payer_(find_payer),
        columns_(find_deposit_columns(table_, account.currency)) {}

  DepositFile read() && {
    table_.allow_short_rows(0);
    result_.reading.columns = columns_.used;
    RowProblems problems;
    problems.read_rows([this] { return read_next_row(); });
    std::string doubts;
    for (const auto& [line, doubt] : doubts_) doubts += RowProblems::line_text(line, doubt);
    problems.throw_if_any(doubts);
    if (rows_read_ > deposit_file_rows_max || result_.rows.size() > deposit_rows_max)
      table_.fail(InputProblem::out_of_range, "the table has more than " + std::to_string(deposit_rows_max) + " deposits or " +
                                                  std::to_string(deposit_file_rows_max) + " rows. Divide it");
    if (negative_deposit_line_ != 0 && !columns_.is_statement)
      throw InputError(InputProblem::no_value, table_.file_name(), negative_deposit_line_, not_above_zero);
    if (!doubts_.empty())
      throw UnclearTable(table_.file_name(), doubts_.front().first, doubts.substr(doubts.find(": ") + 2), std::move(open_));
    if (!has_incoming_row_) fail_without_deposit();
    return std::move(result_);
  }

 private:
  static constexpr const char* not_above_zero =
      "a deposit needs an amount above zero. Record a withdrawal by itself, and remove this row";

  [[noreturn]] void fail_without_deposit() const {
    std::string cause = "the table has no deposit. Add one row for each";
    for (const SkippedRow& row : result_.reading.skipped | std::views::take(RowProblems::listed_max))
      cause += RowProblems::line_text(row.line, "skipped: " + row.reason);
    throw InputError(InputProblem::no_value, table_.file_name(), 0, cause);
  }

  bool read_next_row() try {
    if (!table_.next()) return false;
    if (std::ranges::all_of(table_.cells(), &std::string::empty)) return true;
    if (const std::string reason = read_row(); !reason.empty()) result_.reading.skip(table_.line(), row_summary(), reason);
    return ++rows_read_ <= deposit_file_rows_max;
  } catch (const DecimalError& error) {
    table_.fail(InputProblem::no_number, error.what());
  }

  std::string row_summary() const {
    std::vector<std::string> cells{text("date"), text("investor"), text("amount")};
    if (columns_.money_out && cells.back().empty()) cells.back() = table_.cell(*columns_.money_out);
    if (cells[1].empty() && cells[2].empty()) cells = table_.cells();
    std::erase(cells, "");
    return single_line_text(boost::join(cells, ", "), 120);
  }

  void ask(TableQuestion question, const std::string& error) {
    if (open_.size() == RowProblems::listed_max || std::ranges::count(open_, question.name, &TableQuestion::name) > 0) return;
    doubts_.emplace_back(table_.line(), error);
    open_.push_back(std::move(question));
  }

  // Some banks write the sign after the number, as in "12.00 DR" or "12,00 S".
  Money signed_amount(std::size_t column) const {
    if (table_.blank(column)) return {};
    const NumberText written = table_.amount(column);
    const Money amount = Written<Money>::parse(written.text).value;
    if (has_dash_for_cents(column)) return -amount;
    return is_in_name_list("dr s", name_key(written.unit)) ? -abs(amount) : amount;
  }

  // As in "50,-", where the dash is no minus sign.
  bool has_dash_for_cents(std::size_t column) const {
    const std::string_view cell = table_.cell(column);
    return cell.ends_with(",-") || cell.ends_with(".-");
  }

  // Returns why the row is skipped, or an empty string.
  std::string read_row() {
    const bool has_date = text("date").find_first_of("0123456789") != std::string::npos;
    const std::size_t amount_column = table_.required_column("amount");
    const auto is_summary = [](const std::string& cell) {
      return is_total_label(cell) || is_in_name_list(
                                         "balance* openingbalance* closingbalance* beginningbalance* endingbalance* kontostand* "
                                         "alterkontostand neuerkontostand saldo* endsaldo",
                                         name_key(cell));
    };
    if ((!has_date || table_.blank(amount_column)) && std::ranges::any_of(table_.cells(), is_summary) &&
        !find_payer_(text("investor")).investor)
      return "a total or a balance";
    const Money amount = signed_amount(amount_column),
                paid_out = columns_.money_out ? signed_amount(*columns_.money_out) : Money{};
    if (amount > Money{} && paid_out != Money{})
      table_.fail(InputProblem::contradiction, "the row has money in and money out. Give each a row of its own");
    if (amount < Money{} || paid_out != Money{}) return skip_outgoing_row();
    if (amount == Money{} && (!has_date || pays_nothing(amount_column))) return "no amount was paid";
    if (const auto reason = reason_in_labels()) return *reason;
    if (amount == Money{}) table_.fail(InputProblem::no_value, not_above_zero);
    has_incoming_row_ = true;

    const std::string payer = payer_text();
    const PayerMatch match = find_payer_(payer);
    if (match.investor == InvestorId{}) return "the payer is not a member";
    if (!match.investor)
      ask({match.doubt + " Whose payment is it (" + row_summary() + ")?", payer, {}, true},
          match.doubt +
              " Correct the name, or add the investor first. To remember a bank's name for a payer, run `tally investor payer`");
    const NumberText written = table_.amount(amount_column);
    check_thousands("amount", written.text, true);
    check_currency("amount", is_in_name_list("cr h", name_key(written.unit)) || written.unit == "--" ? "" : written.unit,
                   account_.currency);
    if (const std::string currency = text("currency"); !currency.empty()) check_currency("amount", currency, account_.currency);
    if (text("date").empty()) table_.fail(InputProblem::no_time, "a deposit needs the date of its arrival, such as 2026-03-01");
    const std::string date = date_text(table_.day_of(table_.required_column("date")));
    result_.rows.push_back(
        {payer, {{}, match.investor.value_or(InvestorId{}), amount, date, single_line_text(text("reference"), 200)}});
    return {};
  }

  // A placeholder such as N/A may stand for an unknown amount.
  bool pays_nothing(std::size_t amount_column) const {
    if (!table_.blank(amount_column)) return columns_.may_be_unpaid || columns_.is_statement;
    const bool is_empty = table_.cell(amount_column).find_first_not_of('-') == std::string_view::npos;
    return is_empty && (columns_.may_be_unpaid || text("investor").empty());
  }

  // In a plain list of members' deposits, a minus sign is more likely a mistake or a correction.
  std::string skip_outgoing_row() {
    if (find_payer_(text("investor")).investor.value_or(InvestorId{}).empty()) {
      columns_.is_statement = true;
      return outgoing_payment;
    }
    if (negative_deposit_line_ == 0) negative_deposit_line_ = table_.line();
    return std::string(outgoing_payment) + " to an investor, which must be recorded by itself";
  }

  // A bank names no payer for its own bookings, such as interest.
  std::string payer_text() const {
    std::string payer = text("investor");
    if (payer.empty() && !columns_.lists_members && (columns_.is_statement || columns_.is_signed)) payer = text("reference");
    if (payer.empty()) table_.fail(InputProblem::no_value, "the investor is missing. Name one in every row");
    return single_line_text(columns_.lists_members ? payer : payer_in_description(payer), 200);
  }

  // Nullopt if the row's types and statuses allow a deposit. The reason is empty if a question is open.
  std::optional<std::string> reason_in_labels() {
    // On a bank's statement the sign shows the direction, and the types are the bank's own codes.
    const auto says_incoming = [&](const LabelColumn& column) {
      return column.role == LabelRole::direction && label_in_column(column, table_.cell(column.index)) == RowLabel::incoming;
    };
    const bool is_incoming = columns_.has_bank_codes || std::ranges::any_of(columns_.labels, says_incoming);
    const LabelColumn* unclear = nullptr;
    for (const LabelColumn& column : columns_.labels) {
      const std::string_view cell = table_.cell(column.index);
      const auto chosen = chosen_reading(table_.written()[column.index], cell, mapping_);
      const std::optional<bool> reads = chosen ? chosen : allows_deposit(column, is_incoming);
      if (reads == false) return label_text(table_.written()[column.index], cell);
      if (!reads && !unclear) unclear = &column;
    }
    if (!unclear) return std::nullopt;
    const std::string_view heading = table_.written()[unclear->index], cell = table_.cell(unclear->index);
    const TableQuestion question = label_question(heading, cell);
    ask(question, label_text(heading, cell) + ", which does not show whether a deposit has arrived. " + label_remedy(question));
    return "";
  }

  // Nullopt if the cell does not tell.
  std::optional<bool> allows_deposit(const LabelColumn& column, bool is_incoming) const {
    const std::string_view cell = table_.cell(column.index);
    const RowLabel label = label_in_column(column, cell);
    if (column.role == LabelRole::exclusion) return is_missing_value(cell) || label == RowLabel::unsettled;  // such as No
    if (column.role == LabelRole::none) return note_allows_deposit(column, label, is_incoming);
    if (column.role == LabelRole::direction && is_debit_letter(column, cell)) return false;
    if (label == RowLabel::ended || label == RowLabel::short_sale) return std::nullopt;
    if (label >= RowLabel::income) return false;
    if (label == RowLabel::incoming) return true;
    if (column.role == LabelRole::status) return label == RowLabel::settled ? std::optional(true) : std::nullopt;
    if (!columns_.has_bank_codes && is_in_name_list("standingorder dauerauftrag monthly regular initial extra", name_key(cell)))
      return true;
    return is_incoming || (label != RowLabel::unknown && !column.has_directions) ? std::optional(true) : std::nullopt;
  }

  // A note can be about anything, so only a cell of one word skips the row.
  std::optional<bool> note_allows_deposit(const LabelColumn& column, RowLabel label, bool is_incoming) const {
    const std::string_view cell = table_.cell(column.index);
    const std::string key = name_key(cell);
    const bool is_one_word = cell.find(' ') == std::string_view::npos;
    if (is_in_name_list("pending unpaid umsatzvorgemerkt vorgemerkt", key)) return false;
    if (label == RowLabel::cancelled) return is_one_word ? std::optional(false) : std::nullopt;
    if (is_incoming) return true;
    if (is_in_name_list("withdraw* payout* redemption* refund* auszahlung* entnahme*", key))
      return is_one_word && column.index != table_.column("reference") ? std::optional(false) : std::nullopt;
    const bool is_method = name_key(table_.written()[column.index]).ends_with("method");
    return is_one_word && !is_method && (label == RowLabel::outgoing || key == "sell") ? std::nullopt : std::optional(true);
  }

  // D may also stand for a deposit.
  bool is_debit_letter(const LabelColumn& column, std::string_view cell) const {
    const std::string heading = name_key(table_.written()[column.index]), key = name_key(cell);
    return key == "s" || (key == "d" && is_in_name_list("debit* credit* drcr* crdr* dc cd", heading));
  }

  ColumnMapping mapping_;
  const PayerLookup& find_payer_;
  DepositColumns columns_;
  DepositFile result_;
  std::vector<TableQuestion> open_;
  std::vector<std::pair<std::size_t, std::string>> doubts_;  // the line and the error of each open question
  std::size_t rows_read_ = 0, negative_deposit_line_ = 0;
  bool has_incoming_row_ = false;
};

}  // namespace

DepositFile read_deposit_file(const std::filesystem::path& file, const TableOptions& options, const OpeningAccount& account,
                              const PayerLookup& find_payer) {
  return DepositReader(file, options, account, find_payer).read();
}

}  // namespace tally
