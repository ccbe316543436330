// Detects options and futures in a table of fills whose symbol column has only the underlying. A contract's terms (expiry,
// strike, and call or put right) come from columns or from the description. Each contract gets its own position if its terms are
// unambiguous. Word lists are space-separated, and * matches any suffix.
#include "files/lots/row_contracts.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "files/lots/statement.hpp"
#include "files/tables/column_mapping.hpp"

namespace tally {
namespace {

using TermWords = std::vector<std::string>;

bool is_term_among(std::string_view word, std::string_view names) {
  return index_in_name_list(names, word) != std::string_view::npos;
}

void append_term(std::string& text, const std::string& term) { text += text.empty() || term.empty() ? term : ' ' + term; }

// The pattern of digits and letters in a text. For example, "15MAR24" gives "99AAA99".
std::string character_pattern(std::string_view text) {
  std::string shape;
  for (const char c : text) shape += c >= '0' && c <= '9' ? '9' : c >= 'A' && c <= 'Z' ? 'A' : c;
  return shape;
}

// Splits a text into upper-case words. A strike with a call or put suffix, such as "470C", becomes two words.
TermWords term_words(std::string_view text) {
  TermWords pieces(1), words;
  for (const char c : text) {
    if (c == '@') pieces.emplace_back("AT");
    if (std::string_view(" \t\n()'@").find(c) != std::string_view::npos)
      pieces.emplace_back();
    else
      pieces.back() += static_cast<char>(c >= 'a' && c <= 'z' ? c - 32 : c);
  }
  for (std::string& word : pieces) {
    if (word.ends_with(',') || word.ends_with('.')) word.pop_back();
    if (word.empty()) continue;
    const std::size_t last = word.size() - 1;
    if (last > 0 && word.find_first_not_of("$.0123456789") == last && is_term_among(word.substr(last), "C P"))
      words.insert(words.end(), {word.substr(0, last), word.substr(last)});
    else
      words.push_back(word);
  }
  return words;
}

// Normalizes a number by removing its sign and trailing zeros. Returns an empty string for zero or for non-numeric text.
std::string term_number(std::string_view text, char decimal) {
  const auto number = number_text(text, decimal);
  if (!number || !number->unit.empty() || number->text.find_first_of("123456789") == std::string::npos) return {};
  std::string digits = number->text.substr(number->text.starts_with('-') ? 1 : 0);
  if (digits.find('.') != std::string::npos) digits.resize(digits.find_last_not_of('0') + 1);
  if (digits.ends_with('.')) digits.pop_back();
  return digits;
}

bool is_month_term(std::string_view word) {
  return is_term_among(word,
                       "JAN FEB MAR APR MAY JUN JUL AUG SEP SEPT OCT NOV DEC JANUARY FEBRUARY MARCH APRIL JUNE JULY AUGUST "
                       "SEPTEMBER OCTOBER NOVEMBER DECEMBER");
}

// Normalizes an expiry to two digits for days and months, and three letters for a month's name.
std::string expiry_term(const std::string& word) {
  if (is_month_term(word)) return word.substr(0, 3);
  const std::string shape = ' ' + character_pattern(word) + ' ';
  std::string padded;
  for (std::size_t i = 0; i < word.size(); ++i) {
    if (shape[i] != '9' && shape[i + 1] == '9' && shape[i + 2] != '9') padded += '0';
    padded += word[i];
  }
  return padded;
}

bool is_date_term(const std::string& word) {
  const std::string shape = character_pattern(expiry_term(word));
  if (is_term_among(shape, "99/99* 99-99* 9999-99* 9999/99* 99.99.99*")) return true;
  if (is_term_among(shape, "999999 99999999")) return word.starts_with("20") && !word.ends_with("00");
  return is_term_among(shape, "AAA99* AAA-99* 99AAA* 99-AAA*") && is_month_term(expiry_term(word).substr(shape.find('A'), 3));
}

bool is_contract_month(std::string_view expiry) {
  std::string shape = character_pattern(expiry);
  std::erase(shape, ' ');
  return (shape == "999999" && expiry.starts_with("20")) || is_term_among(shape, "9999-99 99/9999 A99 AAA99 AAA-99 AAA9999");
}

// The length of the root in a code such as "ESH4" or "ESH24", or zero.
std::size_t futures_root_length(std::string_view word) {
  const std::size_t month = word.find_last_not_of("0123456789");
  if (month == std::string_view::npos || word.size() - month < 2 || word.size() - month > 3) return 0;
  return std::string_view("FGHJKMNQUVXZ").find(word[month]) == std::string_view::npos ? 0 : month;
}

bool is_symbol_of_one_contract(std::string_view symbol) {
  const std::string shape = character_pattern(symbol);
  return !shape.starts_with('9') && std::ranges::count(shape, '9') >= 6;
}

std::string call_or_put_term(std::string_view word, bool is_abbreviated) {
  if (is_term_among(word, "CALL CALLS") || (is_abbreviated && is_term_among(word, "C CE"))) return "Call";
  return is_term_among(word, "PUT PUTS") || (is_abbreviated && is_term_among(word, "P PE")) ? "Put" : "";
}

// Removes the dates from the words, and returns those that may be an expiry.
TermWords extract_expiry_terms(TermWords& words) {
  const auto is_day_or_year = [&](std::size_t i) {
    const std::string shape = i < words.size() ? character_pattern(words[i]) : "";
    return shape == "9" || shape == "99" || (shape == "9999" && words[i].starts_with("20"));
  };
  TermWords dates;
  for (std::size_t i = 0; i < words.size(); ++i) {
    std::size_t first = i, end = i + 1;
    if (is_month_term(words[i])) {
      if (i > 0 && is_day_or_year(i - 1)) --first;
      while (end - first < 3 && is_day_or_year(end)) ++end;
    } else if (!is_date_term(words[i])) {
      continue;
    }
    std::string date;
    for (std::size_t part = first; part < end; ++part) append_term(date, expiry_term(std::exchange(words[part], "")));
    const bool is_trade_date =
        first > 0 && is_term_among(words[first - 1], "ON OF") && (first < 2 || !words[first - 2].starts_with("EXP"));
    if (!is_trade_date) dates.push_back(date);
  }
  return dates;
}

// The cells of a row that its description may repeat, and that must not be mistaken for contract terms.
struct DescribedRow {
  std::string symbol, quantity, price;
  char decimal = '.';
};

// Parses a futures code such as "ESH4", or an OCC option symbol such as "SPY240315C00470000".
std::optional<RowContracts::Terms> terms_from_contract_code(const std::string& word, const std::string& symbol) {
  if (const std::size_t root = futures_root_length(word); root > 0 && name_key(word.substr(0, root)) == name_key(symbol))
    return RowContracts::Terms{word.substr(root), "", "", true};
  const std::size_t at = character_pattern(word).find("999999A9");
  if (at == std::string::npos || !is_term_among(word.substr(at + 6, 1), "C P")) return std::nullopt;
  std::string strike = word.substr(at + 7);
  if (character_pattern(strike) == "99999999") strike = std::to_string(std::stoi(strike.substr(0, 5))) + '.' + strike.substr(5);
  if (at > 0 && !name_key(word).starts_with(name_key(symbol))) return std::nullopt;
  return RowContracts::Terms{word.substr(at, 6), term_number(strike, '.'), call_or_put_term(word.substr(at + 6, 1), true), true};
}

// The numbers that may be the strike.
TermWords strike_terms(const TermWords& words, const DescribedRow& row) {
  TermWords numbers, amounts;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string number = term_number(words[i], row.decimal);
    if (number.empty() || (i > 0 && words[i - 1] == "AT" && number == row.price)) continue;
    numbers.push_back(number);
    if (words[i].starts_with('$') && number != row.price) amounts.push_back(number);
  }
  for (const std::string& repeated : {row.quantity, row.price})
    if (const auto found = std::ranges::find(numbers, repeated); numbers.size() > 1 && found != numbers.end())
      numbers.erase(found);
  return amounts.size() == 1 ? amounts : numbers;
}

RowContracts::Terms terms_from_description(std::string_view description, const DescribedRow& row) {
  TermWords words = term_words(description);
  for (const std::string& word : words)
    if (const auto terms = terms_from_contract_code(word, row.symbol)) return *terms;
  const auto mentions = [&](std::string_view names) {
    return std::ranges::any_of(words, [&](const std::string& word) { return is_term_among(word, names); });
  };
  const bool is_symbol_and_month = words.size() > 1 && words.size() <= 3 && words[0] == row.symbol &&
                                   (is_month_term(words[1].substr(0, 3)) || character_pattern(words[1]) == "99-99");
  if (const auto own = std::ranges::find(words, row.symbol); own != words.end()) own->clear();
  const auto first = std::ranges::find_if(words, [](const std::string& word) { return word != "YOU" && !side_named(word); });
  if (first != words.end() && term_number(*first, row.decimal) == row.quantity) first->clear();
  const TermWords dates = extract_expiry_terms(words), strikes = strike_terms(words, row);
  RowContracts::Terms terms;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool follows_number = i > 0 && !term_number(words[i - 1], row.decimal).empty();
    if (const std::string right = call_or_put_term(words[i], follows_number); !right.empty()) terms.right = right;
  }
  for (const std::string& date : dates) append_term(terms.expiry, date);
  const bool may_be_shares = mentions("ETF FUND COVERED MARGIN EARNINGS REINVEST* DIVIDEND*");
  if (terms.right.empty()) {
    terms.needs_multiplier =
        may_be_shares || !(is_symbol_and_month || row.symbol.starts_with('/') || mentions("FUT FUTURE FUTURES E-MINI EMINI"));
    return terms;
  }
  // An assignment delivers shares at the strike.
  const auto is_price = [&](const std::string& word) { return term_number(word, row.decimal) == row.price; };
  if (mentions("ASSIGN* EXERCIS*") && !row.price.empty() && std::ranges::any_of(words, is_price)) return {};
  for (const std::string& strike : strikes) append_term(terms.strike, strike);
  terms.is_complete = dates.size() == 1 && strikes.size() == 1 && !mentions("COVERED MARGIN EARNINGS REINVEST*");
  terms.needs_multiplier = !terms.is_complete && (may_be_shares || strikes.empty());
  // At a price near the strike, these may be shares whose description mentions an option.
  const double price = std::strtod(row.price.c_str(), nullptr);
  terms.is_complete &= 3 * std::abs(price - std::strtod(terms.strike.c_str(), nullptr)) > price;
  return terms;
}

// Whether the terms certainly differ. Expiries count only if they have the same format, because they could otherwise be the same
// day.
bool are_distinct_contracts(const RowContracts::Terms& a, const RowContracts::Terms& b) {
  return a.strike != b.strike || a.right != b.right ||
         (a.expiry != b.expiry && character_pattern(a.expiry) == character_pattern(b.expiry));
}

// The contracts under one symbol, added in order of time.
struct SymbolContracts {
  std::set<std::string> names;
  std::map<bool, std::string> expiry_shapes;  // the expiry format: key true for futures, false for options
  double last_strike = 0;
  bool has_futures = false, has_shares = false, is_unambiguous = true;

  void add(const RowContracts::Terms& terms, const std::string& price) {
    if (terms.needs_multiplier || terms.text().empty()) {
      names.emplace();
      has_shares = true;
      // Far below the strike, this is more likely an option whose terms were omitted.
      is_unambiguous &= 3 * std::strtod(price.c_str(), nullptr) >= last_strike;
      return;
    }
    names.insert(terms.text());
    has_futures |= terms.right.empty();
    last_strike = std::strtod(terms.strike.c_str(), nullptr);
    const std::string shape = character_pattern(terms.expiry);
    is_unambiguous &= terms.is_complete && expiry_shapes.try_emplace(terms.right.empty(), shape).first->second == shape;
  }

  bool is_separable() const { return names.size() > 1 && is_unambiguous && !(has_futures && has_shares); }
};

}  // namespace

std::string RowContracts::Terms::text() const {
  std::string all = expiry;
  append_term(all, strike);
  append_term(all, right);
  return all;
}

RowContracts::RowContracts(TableFile& rows)
    : rows_(rows),
      symbol_(rows.required_column("symbol")),
      quantity_(rows.required_column("qty")),
      price_(rows.required_column("price")) {
  const ColumnMapping mapping(rows.options().columns);
  if (const std::string* const mapped = mapping.of("contract")) {
    if (name_key(*mapped) == "none") return;
    rows.fail(InputProblem::no_value, "--columns contract accepts only none. To name the contracts, pass --columns symbol=NAME");
  }
  for (std::size_t i = 0; i < rows.written().size(); ++i) {
    if (i == symbol_ || i == quantity_ || i == rows.time_column()) continue;
    const std::string key = name_key(rows.written()[i]);
    const bool is_month = is_term_among(key, "contractmonth contractyear contractexp* deliverymonth maturity* lasttradingday*");
    if (is_month || is_term_among(key, "exp expdate expmonth expiry* expiration* optionexp*")) expiries_.push_back(i);
    if (is_term_among(key, "strike* optionstrike* exerciseprice")) strikes_.push_back(i);
    if (is_term_among(key,
                      "putcall callput putorcall callorput pc cp right optionright optiontype opttype type instrumenttype "
                      "securitytype sectype assettype assetclass assetcategory"))
      kinds_.push_back(i);
    if (key.ends_with("description") ||
        is_term_among(key,
                      "desc details name security securityname instrument instrumentname product productname contract "
                      "contractname contractsymbol localsymbol option optionsymbol"))
      descriptions_.push_back(i);
    contracts_expire_ |= is_month;
    lists_orders_ |= is_term_among(key, "status order* limit* timeinforce tif duration validity");
  }
  contracts_expire_ |= !strikes_.empty();
}

template <class Cell>
RowContracts::Terms RowContracts::column_terms(const Cell& cell) const {
  Terms terms;
  if (is_symbol_of_one_contract(cell(symbol_))) return terms;
  const char decimal = rows_.decimal();
  for (const std::size_t column : expiries_)
    for (const std::string& word : term_words(cell(column)))
      if (is_month_term(word) || word.find_first_of("123456789") != std::string::npos)
        append_term(terms.expiry, expiry_term(word));
  for (const std::size_t column : strikes_) append_term(terms.strike, term_number(cell(column), decimal));
  const auto multiplier = rows_.column("multiplier");
  const std::string factor = multiplier ? term_number(cell(*multiplier), decimal) : "";
  bool is_option = false, is_future = !factor.empty() && factor != "1";
  for (const std::size_t column : kinds_)
    for (const std::string& word : term_words(cell(column))) {
      if (terms.right.empty()) terms.right = call_or_put_term(word, !terms.strike.empty());
      is_future |= is_term_among(word, "FUT FUTURE FUTURES");
      is_option |= is_term_among(word, "OPT OPTION OPTIONS") && column != rows_.column("side");
    }
  if (!terms.strike.empty() && !terms.right.empty() && !terms.expiry.empty()) {
    terms.is_complete = true;
    return terms;
  }
  if (is_option && terms.right.empty()) terms.right = "option";
  // A date without other contract terms may be the order's expiry rather than the contract's.
  terms.is_complete = !terms.expiry.empty() && terms.text() == terms.expiry &&
                      (contracts_expire_ || is_contract_month(terms.expiry) || (is_future && !lists_orders_));
  return terms;
}

template <class Cell>
RowContracts::Terms RowContracts::terms_of(const Cell& cell) const {
  Terms terms = column_terms(cell);
  if (is_symbol_of_one_contract(cell(symbol_)) || (terms.is_complete && !terms.right.empty())) return terms;
  const char decimal = rows_.decimal();
  for (const std::size_t column : descriptions_) {
    Terms described = terms_from_description(cell(column), {std::string(cell(symbol_)), term_number(cell(quantity_), decimal),
                                                            term_number(cell(price_), decimal), decimal});
    if (described.is_complete && (!described.right.empty() || terms.strike.empty())) return described;
    if (terms.text().empty())
      terms = described;
    else if (!described.right.empty())
      terms = {terms.expiry.empty() ? described.expiry : terms.expiry, terms.strike.empty() ? described.strike : terms.strike,
               described.right, false, terms.needs_multiplier && described.needs_multiplier};
  }
  return terms;
}

RowContracts::Terms RowContracts::current_terms() const {
  return terms_of([&](std::size_t column) { return rows_.cell(column); });
}

void RowContracts::separate() {
  if (expiries_.empty() && descriptions_.empty()) return;
  const auto side = rows_.column("side");
  std::map<std::string, SymbolContracts> symbols;
  rows_.look_ahead([&](const RowCells& cells) {
    if (is_missing_value(cells[quantity_]) || (side ? !side_named(cells[*side]) : is_missing_value(cells[price_]))) return;
    symbols[std::string(cells[symbol_])].add(terms_of([&](std::size_t column) { return cells[column]; }),
                                             term_number(cells[price_], rows_.decimal()));
  });
  for (const auto& [symbol, contracts] : symbols)
    if (!symbol.empty() && contracts.is_separable()) separated_.insert(symbol);
  if (!separated_.empty()) rows_.add_note("contracts that share a symbol booked separately");
}

std::string RowContracts::symbol() const {
  std::string name(rows_.cell(symbol_));
  if (!separated_.contains(name)) return name;
  if (const Terms terms = current_terms(); terms.is_complete) append_term(name, terms.text());
  return name;
}

// Tracks the current row's trade. Fails if the open position of its symbol is clearly in another contract.
void RowContracts::take(const Trade& trade) {
  if (expiries_.empty() && strikes_.empty() && kinds_.empty() && descriptions_.empty()) return;
  Holding& held = holdings_[trade.key];
  const Quantity quantity = trade.side == Side::buy ? trade.quantity.value : -trade.quantity.value;
  if (held.seen.see(trade.order, trade.fill, {quantity, trade.price.value, trade.fee.value, trade.at}) != FillMemory::Seen::first)
    return;
  Terms terms = current_terms();
  if (terms.needs_multiplier && trade.multiplier == Multiplier(1)) terms = {};
  const Terms stated = column_terms([&](std::size_t column) { return rows_.cell(column); });
  const std::string option = stated.text() == stated.expiry ? "" : stated.text();
  if (held.position == Quantity{}) {
    held.terms = terms;
    held.option = option;
    held.line = rows_.line();
  }
  if (terms.text() != held.terms.text()) {
    const auto named = [&](const std::string& text) { return '\'' + trade.key.symbol + (text.empty() ? "" : " ") + text + '\''; };
    const std::string difference =
        " trades " + named(terms.text()) + ", but line " + std::to_string(held.line) + " opened " + named(held.terms.text());
    if (terms.is_complete && held.terms.is_complete ? are_distinct_contracts(terms, held.terms) : option != held.option)
      rows_.fail(InputProblem::doubt, "this row" + difference +
                                          ". Give each contract its own symbol, or pass --columns symbol=NAME. If they are the "
                                          "same product, pass --columns contract=none");
    if (first_doubt_.empty()) first_doubt_ = "line " + std::to_string(rows_.line()) + difference;
    rows_.count_row("booked by symbol, although the contract may differ (" + first_doubt_ + ')');
  }
  held.position += quantity;
}

bool RowContracts::reads_column(std::size_t column) const {
  const auto has = [&](const std::vector<std::size_t>& columns) { return std::ranges::count(columns, column) > 0; };
  return !separated_.empty() && (has(expiries_) || has(strikes_) || has(kinds_) || has(descriptions_));
}

}  // namespace tally
