// The corporate actions of an Interactive Brokers statement. Each becomes an ImportedAction or a trade, which changes the lots,
// and usually an AccountFact for the account to book. The terms are only in the description, and each position that changes has a
// row (a leg):
//
//   ACME(US0000000001) Split 1 for 5 (ACME.OLD, ACME INC, US0000000001)   -100
//   ACME(US0000000001) Split 1 for 5 (ACME, ACME INC, US0000000002)         20
#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "files/statements/ibkr.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/number_text.hpp"

namespace tally {
namespace {

struct ActionLeg {
  const ExportRow* row = nullptr;
  std::string symbol;
  bool is_old_shares = false;  // the row used the broker's temporary symbol for the old shares
  Quantity quantity;
  Money proceeds;
  Money value{};
  std::optional<Money> realized{};
};

struct ActionLegs {
  std::string subject;  // the symbol at the start of the description
  std::string terms;    // in upper case: "SPLIT 1 FOR 5"
  std::vector<ActionLeg> legs;

  bool mentions(std::string_view word) const { return terms.find(word) != std::string::npos; }
  // The holder chose to take part, so the product stays listed.
  bool is_voluntary() const {
    return std::ranges::any_of(std::array{"TENDER", "VOLUNTARY", "BUYBACK", "BUY BACK", "REPURCHASE", "PARTIAL", "SUBSCRIBE"},
                               [&](const char* word) { return mentions(word); });
  }
};

// Returns the offset of the trailing "(SYMBOL, NAME, ISIN)", or the length of the description if it is absent.
std::size_t leg_details_at(const std::string& description) {
  int depth = 0;
  for (std::size_t i = description.size(); i-- > 0;) {
    depth += description[i] == ')' ? 1 : description[i] == '(' ? -1 : 0;
    if (depth == 0) return description[i] == '(' && description.find(',', i) != std::string::npos ? i : description.size();
  }
  return description.size();
}

std::vector<ActionLegs> grouped_legs(const std::vector<ExportRow>& rows) {
  const bool only_summaries = std::ranges::all_of(rows, is_ibkr_summary);
  std::map<std::tuple<Time, std::string, std::string, std::string>, ActionLegs> groups;
  for (const ExportRow& row : rows) {
    if ((is_ibkr_summary(row) && !only_summaries) || name_key(row.text("assetcategory")).starts_with("closedlot")) continue;
    const std::string description = row.required("actiondescription description");
    const std::size_t details = leg_details_at(description);
    const std::string subject = described_symbol(description);
    const std::size_t start = subject.empty() ? 0 : std::min(description.find(')') + 1, details);
    const std::string terms = upper_case_text(description.substr(start, details - start));
    std::string symbol = row.text("symbol");
    if (symbol.empty() && details < description.size())
      symbol = description.substr(details + 1, description.find(',', details) - details - 1);
    if (symbol.empty()) symbol = subject;
    ActionLegs& group = groups[{ibkr_time(row), ibkr_account(row), current_ibkr_symbol(subject), terms}];
    group.subject = current_ibkr_symbol(subject.empty() ? symbol : subject);
    group.terms = terms;
    const ActionLeg leg{&row,
                        current_ibkr_symbol(symbol),
                        current_ibkr_symbol(symbol) != symbol,
                        nearest_written_quantity(row.amount("quantity")).value,
                        row.amount_or_zero("proceeds"),
                        row.amount_or_zero("value"),
                        row.money_if("realizedpl fifopnlrealized")};
    const auto cancelled = std::ranges::find_if(group.legs, [&](const ActionLeg& other) {
      return other.row->text("actiondescription description") == description && other.quantity == -leg.quantity &&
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

// Reduces a share ratio to lowest terms. The account accepts numbers of up to nine digits, so a larger ratio is approximated by
// the last convergent of its continued fraction that fits.
std::optional<ShareRatio> lowest_terms(Quantity received, Quantity surrendered) {
  constexpr Int128 term_max = 500'000'000;  // a stock dividend adds the two terms
  ShareRatio ratio{1, 0}, previous{0, 1};
  for (Int128 numerator = abs(received).units(), denominator = abs(surrendered).units(); denominator != 0;
       numerator = std::exchange(denominator, numerator % denominator)) {
    const Int128 whole = std::min(numerator / denominator, term_max + 1);
    const Int128 new_shares = whole * ratio.new_shares + previous.new_shares,
                 old_shares = whole * ratio.old_shares + previous.old_shares;
    if (std::max(new_shares, old_shares) > term_max) break;
    previous = std::exchange(ratio, {static_cast<std::int64_t>(new_shares), static_cast<std::int64_t>(old_shares)});
  }
  return ratio.new_shares == 0 || ratio.old_shares == 0 ? std::nullopt : std::optional(ratio);
}

// Parses a ratio such as "10 FOR 1" from the terms.
std::optional<ShareRatio> described_ratio(const ActionLegs& action) {
  const std::string& terms = action.terms;
  const ExportRow& row = *action.legs.front().row;
  constexpr std::string_view word = " FOR ";
  for (std::size_t at = terms.find(word); at != std::string::npos && at > 0; at = terms.find(word, at + 1)) {
    const std::size_t first = terms.rfind(' ', at - 1) + 1, second = at + word.size();
    const std::string received = terms.substr(first, at - first);
    const std::string surrendered = terms.substr(second, terms.find_first_of(" ,", second) - second);
    const auto is_number = [](const std::string& text) {
      return text.find_first_not_of("0123456789.") == std::string::npos && number_text(text, '.');
    };
    if (is_number(received) && is_number(surrendered))
      return lowest_terms(nearest_written_quantity(row.parse_amount(received, '.')).value,
                          nearest_written_quantity(row.parse_amount(surrendered, '.')).value);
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

// Whether the account still holds or trades the leg's symbol after the action. Trades on the day of the action do not count,
// because the action may be dated without a time.
bool is_held_after(const BrokerStatement& statement, const ActionLeg& leg) {
  const BookKey key{ibkr_account(*leg.row), {}, leg.symbol};
  const ExportSource& source = leg.row->source();
  const Time next_day = source.start_of_day(source.day_of_time(ibkr_time(*leg.row)) + 1);
  const auto traded = [&](const ImportedTrade& one) { return one.trade.at >= next_day && one.trade.key == key; };
  const auto held = [&](const ImportedPosition& one) { return one.account == key.account && one.symbol == key.symbol; };
  return std::ranges::any_of(statement.trades, traded) ||
         (statement.positions && std::ranges::any_of(*statement.positions, held));
}

// Dates the removal of shares after their last trade of that day.
Time removal_time(const BrokerStatement& statement, const ActionLeg& leg) {
  const BookKey key{ibkr_account(*leg.row), {}, leg.symbol};
  Time at = ibkr_time(*leg.row);
  const Time next_day = leg.row->source().start_of_day(leg.row->source().day_of_time(at) + 1);
  for (const ImportedTrade& one : statement.trades)
    if (one.trade.at >= at && one.trade.at < next_day && one.trade.key == key) at = one.trade.at + 1;
  return at;
}

ImportedAction imported_action(FactKind kind, const std::string& symbol, const ActionLeg& received, ShareRatio ratio) {
  const ExportRow& row = *received.row;
  ImportedAction action{kind, ibkr_time(row),    row.line(),       ibkr_account(row), symbol, received.symbol, ibkr_currency(row),
                        {},   received.quantity, ratio.new_shares, ratio.old_shares};
  action.value = abs(received.value);
  return action;
}

AccountFact& add_conversion(const ImportedAction& action, const ExportRow& row, BrokerStatement& statement) {
  statement.actions.push_back(action);
  ImportedFact& added = add_action_fact(action.kind, row, action.symbol, statement);
  if (action.kind != FactKind::split) added.into = action.into;
  AccountFact& fact = added.fact;
  fact.effective_at = std::max(fact.effective_at, action.at == ibkr_time(row) ? Time{} : action.at);
  fact.new_shares = action.new_shares;
  fact.old_shares = action.old_shares;
  fact.broker_position = action.after;
  if (action.cash != Money{}) fact.broker_amount = action.cash;
  if (action.kind == FactKind::spin_off && action.value != Money{}) fact.price = price_per_unit(action.value, abs(action.after));
  return fact;
}

Quantity scaled_by_share_ratio(Quantity quantity, ShareRatio ratio) {
  return Quantity::from_units(prorated_units(quantity.units(), ratio.new_shares, ratio.old_shares));
}

// Cash is paid either for each old share, or in lieu of a fraction.
void set_share_exchange_terms(const ActionLegs& legs, const ImportedAction& action, AccountFact& fact) {
  const Quantity exact = scaled_by_share_ratio(action.before, {action.new_shares, action.old_shares});
  if (action.partial) fact.quantity = action.before;
  if (action.cash != Money{} && (action.partial || legs.mentions(" AND ") || exact == action.after)) {
    fact.per_unit = prorated(action.cash, Quantity::whole(1), action.before);
    fact.broker_amount.reset();
  }
  if (action.value == Money{}) return;
  const Money offered = prorated(action.value, exact, abs(action.after)) + (fact.per_unit ? action.cash : Money{});
  if (const Price price = price_per_unit(offered, action.before); price > Price{}) fact.price = price;
}

// Books an action with several legs. One leg is the surrendered position. The most valuable other leg replaces it, and the rest
// are booked like spin-offs. Returns false if the legs do not fit this pattern.
bool add_multi_leg_action(ActionLegs action, BrokerStatement& statement) {
  std::vector<ActionLeg>& legs = action.legs;
  const bool subscribes = action.mentions("SUBSCRIBE");
  std::iter_swap(legs.begin(), std::ranges::max_element(legs, {}, [&](const ActionLeg& leg) {
                   return std::tuple(leg.is_old_shares && (legs.size() == 2 || leg.quantity < Quantity{}),
                                     leg.symbol == action.subject && !subscribes, leg.quantity < Quantity{});
                 }));
  std::stable_sort(legs.begin() + 1, legs.end(),
                   [](const ActionLeg& a, const ActionLeg& b) { return abs(a.value) > abs(b.value); });
  const ActionLeg &surrendered = legs[0], &received = legs[1];
  for (std::size_t i = 1; i < legs.size(); ++i)
    if (sign(surrendered.quantity) * sign(legs[i].quantity) >= 0 || !lowest_terms(legs[i].quantity, surrendered.quantity))
      return false;
  const bool same_symbol = surrendered.symbol == received.symbol;
  const bool partial =
      !same_symbol && surrendered.quantity < Quantity{} && (action.is_voluntary() || is_held_after(statement, surrendered));
  const auto described = legs.size() == 2 && !subscribes ? described_ratio(action) : std::nullopt;
  ImportedAction exchange =
      imported_action(same_symbol ? FactKind::split : FactKind::share_exchange, surrendered.symbol, received,
                      described ? *described : *lowest_terms(received.quantity, surrendered.quantity));
  exchange.before = -surrendered.quantity;
  exchange.partial = partial;
  if (!same_symbol) exchange.at = removal_time(statement, surrendered);
  for (const ActionLeg& leg : legs) {
    exchange.cash += leg.proceeds;
    if (leg.realized) exchange.realized = exchange.realized.value_or(Money{}) + *leg.realized;
  }
  if (described)
    statement.check(exchange.line, "the delivered quantity of " + received.symbol, exchange.after,
                    scaled_by_share_ratio(exchange.before, *described), below_one_share);
  for (std::size_t i = 2; i < legs.size(); ++i) {
    ImportedAction extra =
        imported_action(FactKind::spin_off, surrendered.symbol, legs[i], *lowest_terms(legs[i].quantity, surrendered.quantity));
    extra.at = exchange.at;
    add_conversion(extra, *legs[i].row, statement);
  }
  const bool unchanged = exchange.before == exchange.after && exchange.cash == Money{};
  if (unchanged && same_symbol) return true;  // only the ISIN changed
  if (unchanged && action.mentions("CHANGE") && !action.mentions("EXCHANGE")) {
    statement.actions.push_back(exchange);
    add_action_fact(FactKind::ticker_change, *received.row, surrendered.symbol, statement).fact.symbol = received.symbol;
    return true;
  }
  AccountFact& fact = add_conversion(exchange, *received.row, statement);
  if (!same_symbol) set_share_exchange_terms(action, exchange, fact);
  return true;
}

// Adds a trade for shares that are cashed out, written off, or bought in an offering.
void add_action_trade(const ActionLegs& action, const ActionLeg& leg, BrokerStatement& statement) {
  const ExportRow& row = *leg.row;
  const BookKey key{ibkr_account(row), {}, leg.symbol};
  const auto traded = std::ranges::find_if(statement.trades, [&](const ImportedTrade& one) { return one.trade.key == key; });
  const Multiplier multiplier =
      traded == statement.trades.end() ? declared_ibkr_multiplier(row, row.amount_if("multiplier")) : traded->trade.multiplier;
  const Price price = price_per_unit(-leg.proceeds, underlying_quantity(leg.quantity, multiplier));
  const bool partial = action.is_voluntary() || is_held_after(statement, leg);
  const bool buys = leg.quantity > Quantity{} && (action.mentions("SUBSCRI") || action.mentions("RIGHTS"));
  const Time at = partial ? ibkr_time(row) : removal_time(statement, leg);
  ImportedTrade added =
      imported_trade({key, ibkr_currency(row), at, {leg.quantity}, {price}, leg.proceeds, {}, multiplier}, row.line());
  added.effect = buys ? TradeEffect::opens : TradeEffect::closes;
  if (leg.realized != Money{} || leg.proceeds == Money{}) added.realized = leg.realized;
  if (abs(leg.quantity) >= Quantity::whole(1) && !buys && (!partial || leg.quantity < Quantity{})) {
    added.origin = TradeOrigin::fact;
    ImportedFact& offer = add_action_fact(leg.proceeds == Money{} && !partial ? FactKind::delisting : FactKind::cash_offer, row,
                                          leg.symbol, statement);
    offer.fact.price = price;
    offer.removed = -leg.quantity;
    if (partial) offer.fact.quantity = offer.removed;
  }
  statement.trades.push_back(std::move(added));
}

bool add_single_leg_action(const ActionLegs& action, BrokerStatement& statement) {
  const ActionLeg& leg = action.legs.front();
  auto ratio = described_ratio(action);
  if (leg.quantity == Quantity{}) return leg.proceeds == Money{};
  const bool removes_position = action.mentions("DELIST") || action.mentions("WORTHLESS") || action.mentions("EXPIRE");
  const bool splits = ratio && action.mentions("SPLIT") && abs(leg.quantity) >= Quantity::whole(1);
  if (removes_position || (sign(leg.proceeds) == -sign(leg.quantity) && !splits)) {
    add_action_trade(action, leg, statement);
    return true;
  }
  if (!ratio) return false;
  if (leg.symbol != action.subject) {
    if (action.mentions("MERGE") || action.mentions("SPLIT") || action.is_voluntary()) return false;  // the other leg is missing
    ImportedAction spin_off = imported_action(FactKind::spin_off, action.subject, leg, *ratio);
    spin_off.cash = leg.proceeds;
    AccountFact& fact = add_conversion(spin_off, *leg.row, statement);
    if (!fact.price && action.mentions("RIGHT")) fact.price = Price{};
    return true;
  }
  const bool stock_dividend = action.mentions("STOCK DIVIDEND");
  if (stock_dividend) ratio->new_shares += ratio->old_shares;
  if ((!action.mentions("SPLIT") && !stock_dividend) || ratio->new_shares == ratio->old_shares) return false;
  ImportedAction split = imported_action(FactKind::split, leg.symbol, leg, *ratio);
  split.before = scaled_by_share_ratio(leg.quantity, {ratio->old_shares, ratio->new_shares - ratio->old_shares});
  split.after += split.before;
  split.cash = leg.proceeds;
  split.derived = true;
  AccountFact& fact = add_conversion(split, *leg.row, statement);
  const bool may_be_rounded = ratio->old_shares > 1 && leg.quantity.units() % Quantity::whole(1).units() == 0;
  if (may_be_rounded) fact.broker_position.reset();
  return true;
}

// Tendered and subscribed shares are held under a temporary symbol, such as ACME.TEN or ACME.EX. Returns a map from temporary to
// real symbols.
std::map<std::string, std::string> temporary_symbols(const std::vector<ActionLegs>& actions) {
  std::map<std::string, std::string> names;
  for (const ActionLegs& action : actions) {
    const auto [surrendered, received] = std::ranges::minmax(action.legs, {}, &ActionLeg::quantity);
    if (action.legs.size() != 2 || surrendered.quantity != -received.quantity ||
        surrendered.proceeds + received.proceeds != Money{})
      continue;
    if (surrendered.symbol.starts_with(received.symbol + ".EX"))
      names[surrendered.symbol] = received.symbol;
    else if (action.mentions("TENDERED TO") && !names.contains(surrendered.symbol))
      names[received.symbol] = surrendered.symbol;
  }
  return names;
}

// Replaces temporary symbols. An offer may return some of the tendered shares, so its legs in the same symbol are netted.
void use_real_symbols(const std::map<std::string, std::string>& names, ActionLegs& action) {
  if (names.contains(action.subject)) {
    action.subject = names.at(action.subject);
    action.terms += " TENDER";
  }
  std::vector<ActionLeg> netted;
  for (ActionLeg leg : action.legs) {
    if (names.contains(leg.symbol)) leg.symbol = names.at(leg.symbol);
    const auto same = std::ranges::find(netted, leg.symbol, &ActionLeg::symbol);
    if (same == netted.end() || (!action.is_voluntary() && sign(same->quantity) != sign(leg.quantity))) {
      netted.push_back(std::move(leg));
      continue;
    }
    same->quantity += leg.quantity;
    same->proceeds += leg.proceeds;
    same->value += leg.value;
    if (leg.realized) same->realized = same->realized.value_or(Money{}) + *leg.realized;
  }
  action.legs = std::move(netted);
}

}  // namespace

void read_ibkr_actions(const IbkrSections& sections, BrokerStatement& statement) {
  std::vector<ActionLegs> actions = grouped_legs(sections.actions);
  const std::map<std::string, std::string> names = temporary_symbols(actions);
  rename_symbols(names, statement);
  for (ActionLegs& action : actions) {
    use_real_symbols(names, action);
    if (action.legs.size() == 1 ? add_single_leg_action(action, statement) : add_multi_leg_action(action, statement)) continue;
    for (const ActionLeg& leg : action.legs)
      statement.unread.push_back({leg.row->line(), "corporate action '" + leg.row->text("actiondescription description") + "'"});
  }
}

}  // namespace tally
