// Reconciles a broker's statement (`theirs`) with an account's books (`ours`): trades, positions, cash and "facts", which are
// corporate actions and payments that are not trades. It only reports the differences, and books nothing.
#include "files/statements/comparison.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include "files/statements/row_matching.hpp"
#include "files/statements/row_owners.hpp"
#include "files/tables/column_names.hpp"

namespace tally {
namespace {

constexpr std::int64_t funding_times_apart_max = ns_per_day / 48;
constexpr std::int64_t dividend_payment_delay_max = 60 * ns_per_day;
constexpr std::int64_t fraction_sale_delay_max = 14 * ns_per_day;

class SymbolProducts {
 public:
  SymbolProducts(const BrokerStatement& statement, const ComparedBooks& books, const std::map<std::string, ProductId>& symbols)
      : symbol_overrides_(symbols), isins_(statement.isins), currency_(books.currency) {
    for (const auto& [id, product] : books.products) {
      by_key_.emplace(name_key(id.text()), id);
      if (!product.isin.empty()) by_key_.emplace(name_key(product.isin), id);
    }
    for (const RegisteredFact& recorded : books.facts)
      if (recorded.fact.kind == FactKind::ticker_change && !recorded.reversed)
        by_key_.emplace(name_key(recorded.fact.symbol), recorded.fact.product);
    for (const ImportedFact& one : statement.facts) {
      if (one.fact.kind != FactKind::ticker_change) continue;
      if (const auto product = find(one.symbol)) by_key_.emplace(name_key(one.fact.symbol), *product);
      if (const auto product = find(one.fact.symbol)) by_key_.emplace(name_key(one.symbol), *product);
    }
  }

  std::optional<ProductId> find(const std::string& symbol) const {
    if (const auto found = symbol_overrides_.find(symbol); found != symbol_overrides_.end()) return found->second;
    const auto isin = isins_.find(symbol);
    for (const std::string& name : {isin == isins_.end() ? symbol : isin->second, symbol, symbol + currency_})
      if (const auto found = by_key_.find(name_key(name)); found != by_key_.end()) return found->second;
    return std::nullopt;
  }

  std::string name_of(const std::string& symbol) const {
    const auto product = find(symbol);
    return product ? std::string(product->text()) : symbol;
  }

 private:
  const std::map<std::string, ProductId>& symbol_overrides_;
  const std::map<std::string, std::string>& isins_;
  std::string currency_;
  std::map<std::string, ProductId> by_key_;
};

bool ends_contract(FactKind kind) {
  return kind == FactKind::expiry || kind == FactKind::exercise || kind == FactKind::assignment;
}

bool is_distribution(FactKind kind) { return kind == FactKind::dividend || kind == FactKind::return_of_capital; }

template <class T>
bool both_set_and_different(const std::optional<T>& a, const std::optional<T>& b) {
  return a && b && *a != *b;
}

bool terms_differ(const AccountFact& ours, const AccountFact& theirs) {
  if (ends_contract(ours.kind) && (ours.kind == FactKind::expiry) != (theirs.kind == FactKind::expiry)) return true;
  return Int128{ours.new_shares} * theirs.old_shares != Int128{theirs.new_shares} * ours.old_shares ||
         both_set_and_different(ours.broker_amount, theirs.broker_amount) ||
         both_set_and_different(ours.broker_tax, theirs.broker_tax) || both_set_and_different(ours.per_unit, theirs.per_unit) ||
         (!ends_contract(ours.kind) && both_set_and_different(ours.quantity, theirs.quantity)) ||
         (ours.kind == FactKind::cash_offer && both_set_and_different(ours.price, theirs.price));
}

class StatementComparer {
 public:
  StatementComparer(const BrokerStatement& statement, const ComparedBooks& books, const std::map<std::string, ProductId>& symbols)
      : statement_(statement), books_(books), products_(statement, books, symbols), matched_(books.facts.size()) {}

  StatementComparison compare() {
    for (const ImportedFact& imported : statement_.facts) result_.facts.push_back(with_products_resolved(imported));
    std::vector<ComparedFact> superseded;
    for (const ImportedReversal& reversal : statement_.reversals) match_reversal(reversal, superseded);
    for (const bool same_day : {true, false})
      for (std::size_t i = 0; i < statement_.facts.size(); ++i)
        match(result_.facts[i], statement_.facts[i].ex_date_unknown, same_day);
    match_single_rows(statement_, books_, result_.facts, matched_);
    for (std::size_t i = 0; i < statement_.facts.size(); ++i) prepare_for_booking(statement_.facts[i], result_.facts[i]);
    result_.facts.insert(result_.facts.begin(), superseded.begin(), superseded.end());
    if (statement_.has_cash_facts) list_facts_not_in_statement();
    if (statement_.has_trades) compare_trades();
    if (statement_.positions) compare_positions();
    if (!statement_.positions) list_transfers();
    compare_cash();
    return std::move(result_);
  }

 private:
  // Returns the account's perpetual contract, if it has exactly one. Binance's transaction history does not name the contract of
  // a funding payment.
  std::optional<ProductId> only_perpetual() const {
    std::vector<ProductId> found;
    for (const auto& [id, product] : books_.products)
      if (product.margin && !product.contract) found.push_back(id);
    return found.size() == 1 ? std::optional(found.front()) : std::nullopt;
  }

  ComparedFact with_products_resolved(const ImportedFact& imported) {
    ComparedFact row{FactComparison::missing, imported.fact, imported.line, imported.symbol};
    AccountFact& fact = row.fact;
    if (imported.ex_date_unknown) row.note = "the statement has no ex-date, so the holders on the pay date receive it";
    if (imported.symbol.empty() && fact.kind != FactKind::funding) return row;
    const auto product = imported.symbol.empty() ? only_perpetual() : products_.find(imported.symbol);
    const bool delivers = !imported.into.empty() && !ends_contract(fact.kind);
    const auto into = products_.find(imported.into);
    if (!product || (delivers && !into)) {
      const std::string& unknown = product ? imported.into : imported.symbol;
      row.status = FactComparison::unknown_product;
      row.note = unknown.empty() ? "the statement does not name the product. Book it with `tally fact`"
                                 : "add the product to the profile, or pass --map '" + unknown + "=PRODUCT'";
      return row;
    }
    fact.product = *product;
    if (delivers) fact.into = *into;
    const ProductDefined& defined = books_.products.at(*product);
    if (ends_contract(fact.kind) && fact.quantity && defined.contract &&
        fact.effective_at.ns + ns_per_day > defined.contract->expires_at.ns) {
      fact.kind = FactKind::exercise;
      fact.quantity.reset();
    }
    if (fact.broker_position) add_cash_in_lieu(imported, books_.products.at(delivers ? *into : *product).lot, fact);
    return row;
  }

  // The broker keeps a fraction of a share for some days and then sells it. That sale is the cash in lieu.
  void add_cash_in_lieu(const ImportedFact& imported, Quantity lot, AccountFact& fact) {
    const Quantity fraction = Quantity::from_units(lot > Quantity{} ? fact.broker_position->units() % lot.units() : 0);
    if (fraction == Quantity{}) return;
    fact.broker_position.reset();
    for (const ImportedTrade& one : statement_.trades) {
      const Trade& trade = one.trade;
      const bool closes =
          trade.key.symbol == (imported.into.empty() ? imported.symbol : imported.into) && one.change() == -fraction;
      if (!closes || std::abs(trade.at.ns - fact.effective_at.ns) > fraction_sale_delay_max) continue;
      fact.broker_amount = fact.broker_amount.value_or(Money{}) - one.paid() - trade.fee.value;
      fraction_sales_.insert(&one);
      return;
    }
  }

  // Returns the time between our record and the broker's, or nullopt if they cannot describe the same event.
  std::optional<std::int64_t> time_apart(const AccountFact& ours, const AccountFact& theirs, bool ex_date_unknown) const {
    const bool same_kind = ours.kind == theirs.kind || (ends_contract(ours.kind) && ends_contract(theirs.kind));
    if (!same_kind || ours.product != theirs.product) return std::nullopt;
    const bool same_currency = books_.currency_of(ours) == books_.currency_of(theirs);
    if (!same_currency && !is_distribution(ours.kind)) return std::nullopt;
    if (ours.kind == FactKind::spin_off && ours.into != theirs.into) return std::nullopt;
    const std::int64_t apart = fact_dates_apart(ours, theirs);
    if (ours.kind == FactKind::funding) return apart <= funding_times_apart_max ? std::optional(apart) : std::nullopt;
    if (apart < fact_dates_apart_max) return apart;
    const bool paid_later = ex_date_unknown && !ours.pay_at && !ours.broker_amount && ours.effective_at < theirs.effective_at &&
                            apart <= dividend_payment_delay_max &&
                            (!same_currency || !both_set_and_different(ours.per_unit, theirs.per_unit));
    return paid_later ? std::optional(apart) : std::nullopt;
  }

  // Handles a payment that the broker reversed. Our record is reversed only if the statement identifies it and contains its
  // complete replacement. Otherwise the user decides.
  void match_reversal(const ImportedReversal& reversal, std::vector<ComparedFact>& rows) {
    ComparedFact row = with_products_resolved(reversal.payment);
    const AccountFact payment = row.fact;
    std::optional<std::size_t> best;
    std::tuple<bool, bool, Time> best_rank;
    for (std::size_t i = 0; i < books_.facts.size(); ++i) {
      const AccountFact& ours = books_.facts[i].fact;
      if (matched_[i] || ours.product != payment.product || ours.kind != payment.kind || terms_differ(ours, payment)) continue;
      const bool same_date = time_apart(ours, payment, reversal.payment.ex_date_unknown).has_value();
      if (!same_date && (reversal.payment_listed || ours.effective_at > payment.effective_at)) continue;
      const std::tuple rank(same_date, same_date != books_.facts[i].reversed, ours.effective_at);
      if (!best || rank > best_rank) std::tie(best, best_rank) = std::pair(i, rank);
    }
    if (!best) return;
    const RegisteredFact& recorded = books_.facts[*best];
    const auto replaces_it = [&](const RegisteredFact& other) {
      return !other.reversed && is_distribution(other.fact.kind) && other.fact.product == payment.product &&
             other.fact.effective_at == recorded.fact.effective_at;
    };
    // The correction was already booked at the original date, from a statement with a longer period.
    if (recorded.reversed && !std::get<0>(best_rank) && std::ranges::any_of(books_.facts, replaces_it))
      unresolved_reversals_.push_back(payment);
    if (recorded.reversed) return;
    const auto is_paid_again = [&](const ComparedFact& other) {
      return time_apart(payment, other.fact, false) && !terms_differ(recorded.fact, other.fact);
    };
    if (std::ranges::any_of(result_.facts, is_paid_again)) return;
    matched_[*best] = true;
    row.status = FactComparison::superseded;
    row.number = recorded.number;
    row.note = "the broker reversed fact " + std::to_string(recorded.number);
    if (!reversal.payment_listed && (!std::get<0>(best_rank) || recorded.fact.broker_tax || recorded.fact.rate)) {
      row.status = FactComparison::differs;
      row.note = "the broker reversed an earlier payment, probably fact " + std::to_string(recorded.number) +
                 ". Use a statement that includes it, or reverse it with `tally undo`";
      unresolved_reversals_.push_back(payment);
    }
    rows.push_back(std::move(row));
  }

  // True if the account still has the payment that `fact` corrects, or booked a dividend as a return of capital or vice versa.
  bool would_pay_twice(AccountFact fact, bool ex_date_unknown) const {
    const FactKind kind = fact.kind;
    for (const AccountFact& payment : unresolved_reversals_) {
      fact.kind = payment.kind;
      if (time_apart(payment, fact, false)) return true;
    }
    fact.kind = kind == FactKind::dividend ? FactKind::return_of_capital : FactKind::dividend;
    for (std::size_t i = 0; i < books_.facts.size(); ++i)
      if (!matched_[i] && !books_.facts[i].reversed && time_apart(books_.facts[i].fact, fact, ex_date_unknown)) return true;
    return false;
  }

  // A depositary fee is charged to the holders who received the dividend, so it gets the dividend's effective date.
  void copy_dividend_dates(AccountFact& fee) const {
    const Time paid_at = paid_time_of(fee);
    for (std::size_t i = 0; i < statement_.facts.size(); ++i) {
      const AccountFact& dividend = result_.facts[i].fact;
      if (!is_distribution(dividend.kind) || dividend.product != fee.product || paid_time_of(statement_.facts[i].fact) != paid_at)
        continue;
      fee.pay_at = paid_at;
      fee.effective_at = dividend.effective_at;
    }
  }

  void prepare_for_booking(const ImportedFact& imported, ComparedFact& row) const {
    AccountFact& fact = row.fact;
    if (row.is_bookable()) find_row_owners(imported, statement_, books_, row);
    if (row.status != FactComparison::missing) return;
    if (fact.kind == FactKind::broker_fee && !imported.trade) copy_dividend_dates(fact);
    if (is_distribution(fact.kind) && would_pay_twice(fact, imported.ex_date_unknown)) {
      row.status = FactComparison::differs;
      row.note =
          "the account has this payment with other terms or another date. If that fact is wrong, reverse it with `tally undo`";
    }
    // A statement without positions does not show whether a cash offer was partial, so our own position decides.
    const auto held = books_.positions.find(fact.product);
    if (imported.removed > Quantity{} && fact.kind == FactKind::cash_offer && !statement_.positions &&
        held != books_.positions.end() && held->second > imported.removed)
      fact.quantity = imported.removed;
    // With this amount set, the account refuses to book the cash offer if its own position implies a different amount.
    if (imported.removed != Quantity{} && fact.kind == FactKind::cash_offer)
      fact.broker_amount = notional(*fact.price, imported.removed, multiplier_of(books_.products.at(fact.product)));
  }

  // Reports transferred positions, which would go unnoticed in a statement without closing positions.
  void list_transfers() {
    std::map<std::string, Quantity> moved;
    for (const ImportedTrade& one : statement_.trades)
      if (one.origin == TradeOrigin::transfer) moved[products_.name_of(one.trade.key.symbol)] += one.change();
    for (const auto& [name, quantity] : moved) add_amount("transferred", name, Quantity{}, quantity);
  }

  void match(ComparedFact& row, bool ex_date_unknown, bool same_day) {
    if (row.status != FactComparison::missing || is_standalone_cash_kind(row.fact.kind)) return;
    std::optional<std::size_t> best;
    std::pair<bool, std::int64_t> best_rank;
    for (std::size_t i = 0; i < books_.facts.size(); ++i) {
      const RegisteredFact& recorded = books_.facts[i];
      const auto apart = matched_[i] ? std::nullopt : time_apart(recorded.fact, row.fact, ex_date_unknown);
      if (!apart || (same_day && *apart >= ns_per_day / 2) || (recorded.reversed && differs(recorded.fact, row.fact))) continue;
      if (best && std::pair(recorded.reversed, *apart) >= best_rank) continue;
      best = i;
      best_rank = {recorded.reversed, *apart};
    }
    if (!best) return;
    matched_[*best] = true;
    compare_with(books_.facts[*best], row);
  }

  bool differs(const AccountFact& ours, const AccountFact& theirs) const {
    return terms_differ(ours, theirs) || books_.currency_of(ours) != books_.currency_of(theirs);
  }

  void compare_with(const RegisteredFact& recorded, ComparedFact& row) const {
    const AccountFact& ours = recorded.fact;
    row.note.clear();
    if (recorded.reversed) {
      row.status = FactComparison::reversed;
    } else if (differs(ours, row.fact)) {
      row.status = FactComparison::differs;
      row.note = "the account has other terms or amounts. See `tally fact list`";
    } else if (row.fact.broker_amount && !ours.broker_amount) {
      AccountFact confirmed = ours;
      confirmed.broker_amount = row.fact.broker_amount;
      confirmed.broker_tax = row.fact.broker_tax;
      confirmed.broker_fee = row.fact.broker_fee;
      row.fact = std::move(confirmed);
      row.status = FactComparison::unconfirmed;
    } else {
      row.status = FactComparison::booked;
    }
  }

  // Lists our corporate actions and payments that the statement lacks. Commissions and events that moved no cash at the broker
  // are skipped, because they have no row of their own.
  void list_facts_not_in_statement() {
    const ComparedPeriod period = compared_period(statement_);
    for (std::size_t i = 0; i < books_.facts.size(); ++i) {
      const auto& [fact, reversed, broker_cash, number, from_broker] = books_.facts[i];
      const bool expects_statement_row =
          (fact.kind < FactKind::broker_fee || is_holding_income(fact.kind)) && broker_cash != Money{};
      if (!matched_[i] && !reversed && expects_statement_row && period.contains(paid_time_of(fact)))
        result_.facts.push_back({FactComparison::not_in_statement, fact, 0, std::string(fact.product.text())});
    }
  }

  template <class D>
  void add_amount(const char* item, const std::string& name, D ours, D theirs, D tolerance = {}) {
    result_.amounts.push_back({item, name, ours.text(), theirs.text(), (theirs - ours).text(), abs(theirs - ours) <= tolerance});
  }

  // A statement aggregates the fills of an order, and may date them in another time zone, so totals are compared.
  void compare_trades() {
    std::map<std::string, std::pair<TradeTotals, TradeTotals>> totals;
    for (const auto& [product, ours] : books_.trades) totals[std::string(product.text())].first = ours;
    for (const ImportedTrade& one : statement_.trades)
      if (one.origin == TradeOrigin::execution && !fraction_sales_.contains(&one))
        totals[products_.name_of(one.trade.key.symbol)].second.add(one.change(), one.paid(), one.trade.fee.value);
    for (const auto& [name, both] : totals) {
      const auto& [ours, theirs] = both;
      const Money rounding = Money::from_units(books_.minimum_unit.units() * std::max(ours.count, theirs.count) / 2);
      add_amount("bought", name, ours.bought, theirs.bought);
      add_amount("sold", name, ours.sold, theirs.sold);
      add_amount("proceeds", name, ours.amount, theirs.amount, rounding);
      add_amount("fees", name, ours.fees, theirs.fees, rounding);
    }
  }

  void compare_positions() {
    std::map<std::string, std::pair<Quantity, Quantity>> positions;
    for (const auto& [product, quantity] : books_.positions)
      if (quantity != Quantity{} && books_.products.at(product).base_currency.empty())
        positions[std::string(product.text())].first = quantity;
    for (const ImportedPosition& position : *statement_.positions)
      positions[products_.name_of(position.symbol)].second += position.quantity;
    for (const auto& [name, both] : positions) add_amount("position", name, both.first, both.second);
  }

  // The books debit the notional of a future. The broker instead pays its P&L daily, up to the statement's closing price.
  std::map<std::string, Money> expected_broker_cash() const {
    std::map<std::string, Money> cash = books_.cash;
    if (!statement_.positions) return cash;
    for (const ImportedPosition& position : *statement_.positions) {
      const auto id = products_.find(position.symbol);
      if (!id || !position.mark || !books_.positions.contains(*id)) continue;
      const ProductDefined& product = books_.products.at(*id);
      if (product.margin && (!product.contract || product.contract->kind == ContractKind::future))
        cash[product.currency.empty() ? books_.currency : product.currency] +=
            notional(*position.mark, books_.positions.at(*id), multiplier_of(product));
    }
    return cash;
  }

  Money cash_to_book(const std::string& currency) const {
    Money sum;
    for (const ComparedFact& row : result_.facts) {
      const AccountFact& fact = row.fact;
      if (books_.currency_of(fact) != currency) continue;
      if (row.status == FactComparison::superseded)
        sum -= std::ranges::find(books_.facts, row.number, &RegisteredFact::number)->broker_cash;
      if (row.status == FactComparison::missing || row.status == FactComparison::unknown_owner)
        sum += fact.broker_amount.value_or(Money{}) - fact.broker_tax.value_or(Money{}) - fact.broker_fee.value_or(Money{});
    }
    return sum;
  }

  // An export may omit rows that the account has, such as trades or deposits. Its ending cash is then verified against our books
  // instead of its rows.
  void compare_cash() {
    if (statement_.cash.empty()) return;
    std::map<std::string, std::pair<Money, Money>> balances;
    for (const auto& [currency, amount] : expected_broker_cash()) balances[currency].first = amount;
    for (const ImportedCash& cash : statement_.cash)
      balances[cash.currency.empty() ? books_.currency : cash.currency].second += cash.amount;
    const Money rounding = Money::from_units(books_.minimum_unit.units() / 2);
    for (const auto& [currency, both] : balances) add_amount("cash", currency, both.first, both.second, rounding);
    if (!statement_.has_trades && !books_.trades.empty()) return;  // without the trades, the rows cannot add up
    for (const ImportedCash& cash : statement_.cash) {
      const std::string& currency = cash.currency.empty() ? books_.currency : cash.currency;
      const auto& [ours, theirs] = balances[currency];
      if (cash.unexplained != Money{} && abs(ours + cash_to_book(currency) - theirs) >= std::max(rounding, Money::whole(1)))
        result_.unexplained_cash_balances.push_back(cash_mismatch(cash));
    }
  }

  const BrokerStatement& statement_;
  const ComparedBooks& books_;
  SymbolProducts products_;
  std::vector<bool> matched_;  // parallel to books_.facts
  std::set<const ImportedTrade*> fraction_sales_;
  std::vector<AccountFact> unresolved_reversals_;  // reversed payments that the user must resolve
  StatementComparison result_;
};

}  // namespace

void TradeTotals::add(Quantity change, Money cost, Money fee) {
  (change > Quantity{} ? bought : sold) += abs(change);
  amount -= cost;
  fees += fee;
  ++count;
}

std::int64_t fact_dates_apart(const AccountFact& a, const AccountFact& b) {
  return std::min(std::abs(a.effective_at - b.effective_at), std::abs(paid_time_of(a) - paid_time_of(b)));
}

std::string ComparedBooks::currency_of(const AccountFact& fact) const {
  if (!fact.currency.empty()) return fact.currency;
  const auto product = products.find(fact.product);
  return product == products.end() || product->second.currency.empty() ? currency : product->second.currency;
}

ComparedPeriod compared_period(const BrokerStatement& statement) {
  if (statement.from && statement.to) return {*statement.from, *statement.to};
  std::vector<Time> times;
  for (const ImportedTrade& one : statement.trades) times.push_back(one.trade.at);
  for (const ImportedFact& one : statement.facts) times.push_back(one.fact.pay_at.value_or(one.fact.effective_at));
  if (times.empty()) return {Time{INT64_MAX}, Time{INT64_MAX}};
  const auto [first, last] = std::ranges::minmax(times);
  const Time from{first.ns / ns_per_day * ns_per_day};
  // Balances without a date are treated as current.
  if (statement.positions || !statement.cash.empty()) return {from, Time{INT64_MAX}};
  return {from, Time{(last.ns / ns_per_day + 1) * ns_per_day}};
}

std::size_t StatementComparison::differences() const {
  const auto is_difference = [](const ComparedFact& row) {
    return row.status != FactComparison::booked && row.status != FactComparison::reversed;
  };
  return static_cast<std::size_t>(std::ranges::count_if(facts, is_difference) +
                                  std::ranges::count(amounts, false, &ComparedAmount::agrees));
}

StatementComparison compare_statement(const BrokerStatement& statement, const ComparedBooks& books,
                                      const std::map<std::string, ProductId>& symbols) {
  return StatementComparer(statement, books, symbols).compare();
}

}  // namespace tally
