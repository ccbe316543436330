// Corporate actions. Their terms are only in the description, and each position that changes has a row (a leg):
//
//   ACME(US0000000001) Split 1 for 5 (ACME.OLD, ACME INC, US0000000001)   -100
//   ACME(US0000000001) Split 1 for 5 (ACME, ACME INC, US0000000002)         20
#include <algorithm>
#include <numeric>
#include <tuple>

#include "files/statements/ibkr.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/number_text.hpp"

namespace tally {
namespace {

struct ActionLeg {
  const ExportRow* row = nullptr;
  std::string symbol;
  bool retired = false;  // the broker's temporary name for the old shares
  Quantity quantity;
  Money proceeds;
};

struct ActionLegs {
  std::string subject;  // the symbol at the start of the description
  std::string terms;    // in upper case: "SPLIT 1 FOR 5"
  std::vector<ActionLeg> legs;

  bool mentions(std::string_view word) const { return terms.find(word) != std::string::npos; }
};

// The old shares are named ACME.OLD or 20230315202500ACME.
std::string current_symbol(std::string symbol) {
  constexpr std::size_t stamp_digits = 14;
  if (symbol.ends_with(".OLD")) symbol.resize(symbol.size() - std::string_view(".OLD").size());
  if (symbol.size() > stamp_digits && symbol.find_first_not_of("0123456789") >= stamp_digits) symbol.erase(0, stamp_digits);
  return symbol;
}

// The start of the final "(SYMBOL, NAME, ISIN)".
std::size_t leg_details_at(const std::string& description) {
  int depth = 0;
  for (std::size_t i = description.size(); i-- > 0;) {
    depth += description[i] == ')' ? 1 : description[i] == '(' ? -1 : 0;
    if (depth == 0) return description[i] == '(' && description.find(',', i) != std::string::npos ? i : description.size();
  }
  return description.size();
}

std::vector<ActionLegs> grouped_legs(const std::vector<ExportRow>& rows) {
  const auto is_summary = [](const ExportRow& row) { return name_key(row.text("levelofdetail")) == "summary"; };
  const bool only_summaries = std::ranges::all_of(rows, is_summary);
  std::map<std::tuple<Time, std::string, std::string, std::string>, ActionLegs> groups;
  for (const ExportRow& row : rows) {
    if ((is_summary(row) && !only_summaries) || name_key(row.text("assetcategory")).starts_with("closedlot")) continue;
    const std::string description = row.required("description actiondescription");
    const std::size_t details = leg_details_at(description);
    const std::string subject = described_symbol(description);
    const std::size_t start = subject.empty() ? 0 : std::min(description.find(')') + 1, details);
    const std::string terms = upper_case_text(description.substr(start, details - start));
    std::string symbol = row.text("symbol");
    if (symbol.empty() && details < description.size())
      symbol = description.substr(details + 1, description.find(',', details) - details - 1);
    if (symbol.empty()) symbol = subject;
    ActionLegs& group = groups[{ibkr_time(row), ibkr_account(row), current_symbol(subject), terms}];
    group.subject = current_symbol(subject.empty() ? symbol : subject);
    group.terms = terms;
    const ActionLeg leg{&row, current_symbol(symbol), current_symbol(symbol) != symbol,
                        nearest_written_quantity(row.amount("quantity")).value, row.amount_or_zero("proceeds")};
    const auto cancelled = std::ranges::find_if(group.legs, [&](const ActionLeg& other) {
      return other.row->text("description actiondescription") == description && other.quantity == -leg.quantity &&
             other.row->text("symbol") == row.text("symbol");
    });
    if (cancelled == group.legs.end())
      group.legs.push_back(leg);
    else
      group.legs.erase(cancelled);
  }
  std::vector<ActionLegs> all;
  for (auto& [key, group] : groups)
    if (!group.legs.empty()) all.push_back(std::move(group));
  return all;
}

struct ShareRatio {
  std::int64_t new_shares = 0, old_shares = 0;
};

std::optional<ShareRatio> lowest_terms(Quantity received, Quantity given) {
  const Int128 new_units = abs(received).units(), old_units = abs(given).units();
  if (new_units == 0 || old_units == 0 || std::max(new_units, old_units) > INT64_MAX / 2) return std::nullopt;
  const std::int64_t common = std::gcd(static_cast<std::int64_t>(new_units), static_cast<std::int64_t>(old_units));
  return ShareRatio{static_cast<std::int64_t>(new_units) / common, static_cast<std::int64_t>(old_units) / common};
}

// "10 FOR 1"
std::optional<ShareRatio> described_ratio(const ActionLegs& action) {
  const std::string& terms = action.terms;
  const ExportRow& row = *action.legs.front().row;
  constexpr std::string_view word = " FOR ";
  for (std::size_t at = terms.find(word); at != std::string::npos && at > 0; at = terms.find(word, at + 1)) {
    const std::size_t first = terms.rfind(' ', at - 1) + 1, second = at + word.size();
    const std::string received = terms.substr(first, at - first);
    const std::string given = terms.substr(second, terms.find_first_of(" ,", second) - second);
    const auto is_number = [](const std::string& text) {
      return text.find_first_not_of("0123456789.") == std::string::npos && number_text(text, '.');
    };
    if (is_number(received) && is_number(given))
      return lowest_terms(nearest_written_quantity(row.parse_amount(received)).value,
                          nearest_written_quantity(row.parse_amount(given)).value);
  }
  return std::nullopt;
}

// The broker processes an action in the evening before its ex-date.
Time action_effective_at(const ExportRow& row) {
  constexpr std::int64_t evening_ns = ns_per_day / 24 * 16;
  const Time at = ibkr_time(row);
  const std::int64_t day = row.source().day_of_time(at);
  return row.source().start_of_day(at.ns - row.source().start_of_day(day).ns >= evening_ns ? day + 1 : day);
}

ImportedFact& add_action_fact(FactKind kind, const ExportRow& row, const std::string& symbol, BrokerStatement& statement) {
  ImportedFact& added = statement.facts.emplace_back(ImportedFact{{}, row.line(), ibkr_account(row), symbol});
  added.fact.kind = kind;
  added.fact.effective_at = action_effective_at(row);
  added.fact.reference = row.text("actionid transactionid");
  return added;
}

void add_conversion(FactKind kind, const ActionLegs& action, const ActionLeg& received, ShareRatio ratio, Quantity before,
                    Quantity after, BrokerStatement& statement) {
  const ExportRow& row = *received.row;
  Money cash;
  for (const ActionLeg& leg : action.legs) cash += leg.proceeds;
  statement.actions.push_back({kind, ibkr_time(row), row.line(), ibkr_account(row), action.subject, received.symbol,
                               ibkr_currency(row), before, after, ratio.new_shares, ratio.old_shares, cash});
  const bool renamed =
      kind == FactKind::share_exchange && action.mentions("CHANGE") && !action.mentions("EXCHANGE") && before == after;
  ImportedFact& added = add_action_fact(renamed ? FactKind::ticker_change : kind, row, action.subject, statement);
  if (renamed) {
    added.fact.symbol = received.symbol;
    return;
  }
  added.fact.new_shares = ratio.new_shares;
  added.fact.old_shares = ratio.old_shares;
  added.fact.broker_position = after;
  if (cash != Money{}) added.fact.broker_amount = cash;
  if (kind != FactKind::split) added.into = received.symbol;
}

bool add_two_legs(ActionLegs action, BrokerStatement& statement) {
  const auto is_given = [&](const ActionLeg& leg) {
    return std::tuple(leg.retired, leg.symbol == action.subject, leg.quantity < Quantity{});
  };
  if (is_given(action.legs[0]) < is_given(action.legs[1])) std::swap(action.legs[0], action.legs[1]);
  const ActionLeg &given = action.legs[0], &received = action.legs[1];
  if (sign(given.quantity) * sign(received.quantity) >= 0) return false;
  action.subject = given.symbol;
  const bool same = given.symbol == received.symbol;
  if (same && given.quantity == -received.quantity && given.proceeds + received.proceeds == Money{}) return true;  // a new ISIN
  auto ratio = described_ratio(action);
  if (!ratio) ratio = lowest_terms(received.quantity, given.quantity);
  if (!ratio) return false;
  add_conversion(same ? FactKind::split : FactKind::share_exchange, action, received, *ratio, -given.quantity, received.quantity,
                 statement);
  return true;
}

bool is_held_after(const BrokerStatement& statement, const BookKey& key, Time at) {
  const auto traded = [&](const ImportedTrade& one) { return one.trade.key == key && one.trade.at > at; };
  const auto held = [&](const ImportedPosition& one) { return one.account == key.account && one.symbol == key.symbol; };
  return std::ranges::any_of(statement.trades, traded) ||
         (statement.positions && std::ranges::any_of(*statement.positions, held));
}

// Shares that leave for cash or for nothing. A fact settles every holder, so it is added only if no position remains.
void add_removal(const ActionLeg& leg, BrokerStatement& statement) {
  const ExportRow& row = *leg.row;
  const BookKey key{ibkr_account(row), {}, leg.symbol};
  const auto traded = std::ranges::find(statement.trades, key, [](const ImportedTrade& one) { return one.trade.key; });
  const Multiplier multiplier = traded == statement.trades.end() ? Multiplier(1) : traded->trade.multiplier;
  const Price price = price_per_unit(-leg.proceeds, underlying_quantity(leg.quantity, multiplier));
  const bool whole = abs(leg.quantity) >= Quantity::whole(1) && !is_held_after(statement, key, ibkr_time(row));
  ImportedTrade closing = imported_trade(
      {key, ibkr_currency(row), ibkr_time(row), {leg.quantity}, {price}, leg.proceeds, {}, multiplier}, row.line());
  if (const auto realized = row.amount_if("realizedpl fifopnlrealized"))
    closing.closed_basis = abs(leg.proceeds - realized->value);
  if (whole) {
    closing.origin = TradeOrigin::fact;
    add_action_fact(leg.proceeds == Money{} ? FactKind::delisting : FactKind::cash_offer, row, leg.symbol, statement).fact.price =
        price;
  }
  statement.trades.push_back(std::move(closing));
}

bool add_one_leg(const ActionLegs& action, BrokerStatement& statement) {
  const ActionLeg& leg = action.legs.front();
  auto ratio = described_ratio(action);
  if (leg.quantity == Quantity{}) return leg.proceeds == Money{};
  if (leg.symbol != action.subject) {
    if (ratio) add_conversion(FactKind::spin_off, action, leg, *ratio, {}, leg.quantity, statement);
    return ratio.has_value();
  }
  const bool stock_dividend = action.mentions("STOCK DIVIDEND");
  if ((action.mentions("SPLIT") || stock_dividend) && leg.proceeds == Money{}) {
    if (ratio && stock_dividend) ratio->new_shares += ratio->old_shares;
    if (!ratio || ratio->new_shares == ratio->old_shares) return false;
    const Quantity before =
        Quantity::from_units(prorated_units(leg.quantity.units(), ratio->old_shares, ratio->new_shares - ratio->old_shares));
    add_conversion(FactKind::split, action, leg, *ratio, before, before + leg.quantity, statement);
    return true;
  }
  const bool ends = action.mentions("DELIST") || action.mentions("WORTHLESS") || action.mentions("EXPIRE");
  if (leg.proceeds == Money{} && !ends) return false;
  add_removal(leg, statement);
  return true;
}

}  // namespace

void read_ibkr_actions(const IbkrSections& sections, BrokerStatement& statement) {
  for (const ActionLegs& action : grouped_legs(sections.actions)) {
    if (action.legs.size() == 1 ? add_one_leg(action, statement) : action.legs.size() == 2 && add_two_legs(action, statement))
      continue;
    for (const ActionLeg& leg : action.legs)
      statement.unread.push_back({leg.row->line(), "corporate action '" + leg.row->text("description actiondescription") + "'"});
  }
}

}  // namespace tally
