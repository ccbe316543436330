#include "node/views/ledger_export.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/investor/investor.hpp"
#include "market/lots/ledger_changes.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/rules/tables/income_lines.hpp"
#include "files/time_text.hpp"
#include "messages/shape.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/account_books.hpp"

namespace tally {
namespace {

struct Line {
  std::string account;
  std::string amount;
};

// Commodities as ledger and hledger read them: quoted, where they may be more than letters.
std::string commodity_of(std::string_view name) { return '"' + std::string(name) + '"'; }
std::string currency_of(std::string_view name) {
  const auto is_letter = [](char c) { return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z'); };
  return std::all_of(name.begin(), name.end(), is_letter) ? std::string(name) : commodity_of(name);
}

class LedgerFile {
 public:
  LedgerFile(std::string_view currency, std::optional<InvestorId> only) : currency_(currency_of(currency)), only_(only) {}

  bool wants(InvestorId investor) const { return !only_ || *only_ == investor; }
  std::string& text() { return text_; }

  // An empty currency is the account's.
  std::string money(Money amount, std::string_view currency = {}) const {
    return amount.text() + ' ' + (currency.empty() ? currency_ : currency_of(currency));
  }
  void add(std::vector<Line>& lines, const std::string& account, Money amount, std::string_view currency) const {
    if (amount != Money{}) lines.push_back({account, money(amount, currency)});
  }

  void transaction(Time at, const std::string& what, const std::vector<Line>& lines) {
    text_ += iso_date(at) + " * " + what + '\n';
    for (const Line& line : lines) text_ += "    " + line.account + "  " + line.amount + '\n';
    text_ += '\n';
  }

 private:
  std::string currency_;
  std::optional<InvestorId> only_;
  std::string text_;
};

// ':' separates levels of an account, so that one inside a name is written otherwise.
std::string part(std::string_view name) {
  std::string text;
  for (const char c : name) text += c == ':' ? "%3A" : std::string(1, c);
  return text;
}
std::string cash_of(InvestorId investor) { return "Assets:" + part(investor.text()) + ":Cash"; }
std::string buffer_of(InvestorId investor) { return "Assets:" + part(investor.text()) + ":Buffer"; }
// An empty subscription is the investor's own level.
std::string account_of(const char* top, InvestorId investor, SubscriptionId subscription, std::string_view last) {
  const std::string middle = subscription.empty() ? "" : part(subscription.text()) + ':';
  return top + (':' + part(investor.text())) + ':' + middle + std::string(last);
}
std::string place_of(InvestorId investor, SubscriptionId subscription, const char* place) {
  return account_of("Assets", investor, subscription, place);
}
std::string fees_of(InvestorId investor, SubscriptionId subscription) {
  return account_of("Expenses", investor, subscription, "Fees");
}

// A residual goes to the buffer only from a subscription, and only in the account's currency.
void add_cash_lines(const LedgerFile& file, std::vector<Line>& lines, InvestorId investor, SubscriptionId subscription,
                    Money cash, Money residual, std::string_view currency) {
  if (!currency.empty() || subscription.empty()) cash += std::exchange(residual, {});
  file.add(lines, place_of(investor, subscription, "Cash"), cash, currency);
  file.add(lines, buffer_of(investor), residual, {});
}

std::string fact_title(const LedgerChange& change) {
  return std::string(shape::enumerator_name(change.kind)) +
         (change.product.empty() ? "" : ' ' + std::string(change.product.text())) +
         (change.fact == 0 ? "" : " fact " + std::to_string(change.fact));
}

void write_trade(LedgerFile& file, Time at, const std::string& what, const LedgerChange& trade) {
  const Money cost = notional(trade.price, abs(trade.quantity), trade.multiplier);
  std::vector<Line> lines;
  const bool pair = !trade.base_currency.empty();
  if (trade.quantity != Quantity{})
    lines.push_back({place_of(trade.investor, trade.subscription, pair ? "Cash" : "Position"),
                     trade.quantity.text() + ' ' + (pair ? currency_of(trade.base_currency) : commodity_of(trade.product.text())) +
                         " @@ " + file.money(cost, trade.currency)});
  file.add(lines, fees_of(trade.investor, trade.subscription), trade.fee, trade.currency);
  add_cash_lines(file, lines, trade.investor, trade.subscription, trade.cash - trade.residual, trade.residual, trade.currency);
  if (!lines.empty())
    file.transaction(at, what + ' ' + text_of(trade.intent ? *trade.intent : IntentId{trade.subscription, 0}), lines);
}

void write_cash_fact(LedgerFile& file, Time at, const LedgerChange& change) {
  const CashRow& row = *change.row;
  std::vector<Line> lines;
  add_cash_lines(file, lines, row.investor, row.subscription, row.cash, row.residual, change.currency);
  file.add(lines, place_of(row.investor, row.subscription, "Receivable"), row.receivable, change.currency);
  file.add(lines, place_of(row.investor, row.subscription, "Payable"), -row.payable, change.currency);
  for_each_line(change.kind, row, [&](LineKind line, Money amount) {
    const LineTitle& title = title_of(line);
    const bool cost = title.section == LineSection::costs || title.section == LineSection::fees;
    const char* top = title.section == LineSection::income ? "Income" : cost ? "Expenses" : "Equity";
    file.add(lines, account_of(top, row.investor, row.subscription, title.ledger_account), -amount, change.currency);
  });
  if (!lines.empty()) file.transaction(at, fact_title(change), lines);
}

// One transaction holds both a conversion and its delivery of `into`.
void write_conversion(LedgerFile& file, Time at, const LedgerChange& change, ProductId into) {
  if (change.delivery) return;
  const ConvertedRow& row = *change.converted;
  const std::string other_side = account_of("Equity", row.investor, {}, "CorporateActions");
  std::vector<Line> lines;
  const auto add_shares = [&](SubscriptionId subscription, ProductId product, Quantity quantity) {
    if (quantity == Quantity{}) return;
    lines.push_back({place_of(row.investor, subscription, "Position"), quantity.text() + ' ' + commodity_of(product.text())});
    lines.push_back({other_side, (-quantity).text() + ' ' + commodity_of(product.text())});
  };
  add_shares(change.subscription, change.product, change.quantity);
  add_shares(row.receiver, into, row.delivered);
  const SubscriptionId paid = row.receiver.empty() ? row.subscription : row.receiver;
  add_cash_lines(file, lines, row.investor, paid, row.cash, row.residual, change.currency);
  file.add(lines, fees_of(row.investor, paid), row.fee, change.currency);
  file.add(lines, other_side, -(row.cash + row.residual + row.fee), change.currency);
  if (!lines.empty()) file.transaction(at, fact_title(change), lines);
}

void write_transfer(LedgerFile& file, Time at, const std::string& what, const std::string& from, const std::string& to,
                    Money amount, std::string_view currency = {}) {
  if (amount != Money{}) file.transaction(at, what, {{to, file.money(amount, currency)}, {from, file.money(-amount, currency)}});
}

// The investor of each subscription: the first to add its name. An attempt by another investor is denied.
using Owners = std::map<SubscriptionId, InvestorId>;

// The event supplies only names. An assigned cash drift counts as a cost of trading.
void write_change(LedgerFile& file, Time at, const Message& event, const LedgerChange& change) {
  const auto drift_title = [&] { return "drift " + std::to_string(std::get<DriftResolved>(event).drift); };
  switch (change.cause) {
    case ChangeCause::fill:
      return write_trade(file, at, "fill " + std::string(change.execution.text()), change);
    case ChangeCause::cross:
      return write_trade(file, at, (change.is_move ? "move " : "cross ") + text_of(std::get<InternalNettingSettled>(event).batch),
                         change);
    case ChangeCause::correction:
      return write_trade(file, at, std::string(change.execution.text()), change);
    case ChangeCause::drift:
      return write_trade(file, at, drift_title(), change);
    case ChangeCause::cash_drift:
      return write_transfer(file, at, drift_title(), fees_of(change.investor, change.subscription),
                            place_of(change.investor, change.subscription, "Cash"), change.cash, change.currency);
    case ChangeCause::position_fact:
      return change.converted ? write_conversion(file, at, change, std::get<PositionsConverted>(event).into)
                              : write_trade(file, at, fact_title(change), change);
    case ChangeCause::cash_fact:
      return write_cash_fact(file, at, change);
    case ChangeCause::transfer: {
      const auto& moved = std::get<InvestorLedgerUpdated>(event);
      const char* other = moved.reason == LedgerReason::withdrawal ? ":Withdrawals" : ":Deposits";
      return write_transfer(file, at, std::string(shape::enumerator_name(moved.reason)) + ' ' + std::string(moved.key.text()),
                            "Equity:" + part(change.investor.text()) + other, cash_of(change.investor), change.cash);
    }
  }
}

// The stream of ledger changes leaves out moves within one investor's books, which the export shows too.
void write_event(LedgerFile& file, Owners& owners, Time at, const Message& body) {
  for_each_ledger_change(body, [&](LedgerChange change) {
    if (change.investor.empty() && !change.subscription.empty()) change.investor = owners[change.subscription];
    if (file.wants(change.investor)) write_change(file, at, body, change);
  });
  visit_message(
      [&]<class M>(const M& fact) {
        if constexpr (std::same_as<M, SubscriptionUpdated>) {
          owners.try_emplace(fact.subscription, fact.investor);
        } else if constexpr (std::same_as<M, BufferAdjusted>) {
          if (!file.wants(fact.investor)) return;
          Money sum;
          for (const BufferShare& share : fact.shares) sum += share.amount;
          write_transfer(file, at, "buffer " + std::string(fact.key.text()), cash_of(fact.investor),
                         buffer_of(fact.investor), sum);
        } else if constexpr (std::same_as<M, CapitalAllotted> || std::same_as<M, CapitalReleased>) {
          if (!file.wants(fact.investor) || owners[fact.subscription] != fact.investor) return;
          const Money amount = std::same_as<M, CapitalAllotted> ? fact.amount : -fact.amount;
          write_transfer(file, at,
                         (std::same_as<M, CapitalAllotted> ? "allotted " : "released ") + std::string(fact.key.text()),
                         cash_of(fact.investor), place_of(fact.investor, fact.subscription, "Cash"), amount);
        }
      },
      body);
}

// An investor entity also exists for a name that only denied commands have used. It is not in `known`, and holds nothing.
void write_assertions(LedgerFile& file, ShardReading& reading, const std::set<InvestorId>& known, Time at) {
  std::vector<Line> lines;
  const auto assert_money = [&](const std::string& account, Money amount, std::string_view currency = {}) {
    lines.push_back({account, file.money(Money{}, currency) + " = " + file.money(amount, currency)});
  };
  const auto assert_accruals = [&](InvestorId investor, SubscriptionId subscription, const auto& balances,
                                   std::string_view currency) {
    if (balances.receivable != Money{})
      assert_money(place_of(investor, subscription, "Receivable"), balances.receivable, currency);
    if (balances.payable != Money{}) assert_money(place_of(investor, subscription, "Payable"), -balances.payable, currency);
  };
  reading.for_each<Investor>([&](Symbol key, const Investor::State& state) {
    if (!file.wants(InvestorId(key)) || !known.contains(InvestorId(key))) return;
    assert_money(cash_of(InvestorId(key)), state.unallotted);
    assert_money(buffer_of(InvestorId(key)), state.buffer);
    assert_accruals(InvestorId(key), {}, state, {});
  });
  reading.for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (state.investor.empty() || !file.wants(state.investor)) return;
    assert_money(place_of(state.investor, SubscriptionId(key), "Cash"), state.cash);
    assert_accruals(state.investor, SubscriptionId(key), state, {});
    if (state.foreign) {
      assert_money(place_of(state.investor, SubscriptionId(key), "Cash"), state.foreign->cash, state.currency);
      assert_accruals(state.investor, SubscriptionId(key), *state.foreign, state.currency);
    }
    const std::string commodity = commodity_of(state.product.text());
    lines.push_back({place_of(state.investor, SubscriptionId(key), "Position"),
                     "0 " + commodity + " = " + state.position.text() + ' ' + commodity});
  });
  if (!lines.empty()) file.transaction(at, "closing balance assertions", lines);
}

// An account knows no time before its first price, and an auditor no 1970.
Time first_time(const Journal& journal, Symbol account) {
  const Offset end = journal.committed(account);
  for (Offset next = 1; next <= end;) {
    const auto entries = journal.read(account, next, 256);
    if (entries.empty()) break;
    for (const EntryPtr& entry : entries)
      if (entry->at != Time{}) return entry->at;
    next = entries.back()->offset + 1;
  }
  return end == 0 ? Time{} : journal.read(account, 1, 1).at(0)->recorded_at;
}

}  // namespace

std::string ledger_export(const Journal& journal, Symbol account, const std::optional<InvestorId>& only) {
  std::string currency = "USD";
  Owners owners;
  const AccountBooks books = account_books(journal, account, {});
  Time at = books.clock.corrections.empty() ? first_time(journal, account) : books.started_at;
  std::optional<LedgerFile> file;
  std::set<InvestorId> investors;
  for_each_entry(journal, account, 1, journal.committed(account), [&](const Entry& entry) {
    at = std::max(at, corrected_time(books.clock.corrections, entry));
    for (const Event& event : entry.events) {
      if (const auto* configured = get_if<AccountConfigured>(&event.body); configured && !file)
        currency = configured->currency;
      if (const auto* paid = get_if<InvestorLedgerUpdated>(&event.body)) {
        investors.insert(paid->investor);
        if (!file) file.emplace(currency, only);
      }
      if (const auto* cash = get_if<CashAttributed>(&event.body))
        for (const CashRow& row : cash->rows) investors.insert(row.investor);
      if (file) write_event(*file, owners, at, event.body);
      else if (const auto* added = get_if<SubscriptionUpdated>(&event.body))
        owners.try_emplace(added->subscription, added->investor);
    }
  });
  if (!file) file.emplace(currency, only);
  ShardReading reading(journal, account);
  for (const auto& [subscription, investor] : owners) investors.insert(investor);
  write_assertions(*file, reading, investors, at);
  return "; account " + std::string(account.text()) + ", entries 1 to " + std::to_string(journal.committed(account)) +
         "\n\n" + file->text();
}

}  // namespace tally
