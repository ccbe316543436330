// Account simulation checks that every view of the account agrees with the oracle, an independent ledger. The views are the
// statement, the reporting tables, the published topics, the ledger export and the API. AccountMirror is the read model that is
// built from the journal.
#include "tests/system/account_simulation/view_checks.hpp"

#include <algorithm>
#include <sstream>

#include "app/gateway/reads/read.hpp"
#include "node/views/topics/position_rows.hpp"
#include "node/views/ledger_export.hpp"

namespace tally::account_simulation {
namespace {

Money moved_gain_of(const SubscriptionStatement& line) {
  const auto found = std::ranges::find(line.income, "moved_gains", &KindAmount::key);
  return found == line.income.end() ? Money{} : found->amount;
}

const TopicFilter& pnl_topic() {
  static const TopicFilter filter({"pnl.update"});
  return filter;
}

Rows api_rows(AccountMirror& mirror, std::string_view path, const Principal& principal) {
  static const RemoteJournal unconnected("", 0);
  RequestParameters parameters;
  parameters.set("limit", "1000");
  QueryContext query{mirror, unconnected, principal, parameters};
  const auto read = std::ranges::find(reads(), path, &Read::path);
  if (read == reads().end()) violate("the API agrees with the oracle", "there is no read", path);
  return read->rows(query);
}

std::string_view api_field(const KeyedRow& row, std::string_view name) { return row.row.at(name).as_string(); }

}  // namespace

std::map<std::pair<std::string, std::string>, Money> ledger_balances(const std::string& text, std::string_view invariant) {
  std::map<std::pair<std::string, std::string>, Money> balances;
  Money unbalanced;
  std::istringstream lines(text + "\n");
  for (std::string line; std::getline(lines, line);) {
    if (line.empty() && unbalanced != Money{}) violate(invariant, "a transaction is off by", unbalanced);
    if (!line.starts_with("    ")) continue;
    std::vector<std::string> words;
    for (std::size_t from = line.find_first_not_of(' '); from != std::string::npos;) {
      const std::size_t to = line.find(' ', from);
      words.push_back(line.substr(from, to - from));
      from = line.find_first_not_of(' ', to);
    }
    // ACCOUNT AMOUNT COMMODITY, optionally followed by "@@ COST CURRENCY" or "= BALANCE COMMODITY"
    const Money amount = Money::parse(words.at(1));
    const Money balance = balances[{words.at(0), words.at(2)}] += amount;
    const std::string_view suffix = words.size() > 3 ? std::string_view(words[3]) : std::string_view();
    if (suffix == "=" && Money::parse(words.at(4)) != balance) violate(invariant, "the postings add up to", balance, "in:", line);
    unbalanced += suffix == "@@" ? fraction_of(Money::parse(words.at(4)), sign(amount), 1) : amount;
  }
  return balances;
}

ViewChecks::ViewChecks(const Journal& journal, AccountMirror& mirror, const Oracle& oracle)
    : journal_(journal), oracle_(oracle), mirror_(mirror), computed_(pnl_topic(), {}) {}

bool ViewChecks::apply_entry(const Entry& entry) {
  for (const Event& event : entry.events)
    if (const auto* moved = get_if<LotsMoved>(&event.body)) receivers_.insert(moved->move->to);
  bool changed = false;
  for (const tables::Change& change : tables_.fold(entry)) {
    if (const auto* row = std::get_if<tables::OpenPositionsRollup>(&change.row))
      table_positions_[{row->strategyId, row->symbol}] = change.what == tables::Change::What::removed ? Quantity{} : row->netQty;
    if (const auto* row = std::get_if<tables::RealizedPnlLatest>(&change.row))
      table_realized_[{row->strategyId, row->symbol}] = row->realizedPnl;
    changed = changed || !(std::holds_alternative<tables::RiskAlertsHistory>(change.row) ||
                           std::holds_alternative<tables::UnrealizedPnlLatest>(change.row));
  }
  for (const Event& event : entry.events) {
    for (const PositionUpdated& row : positions_in(event.body)) topic_positions_[{row.subscription, row.product}] += row.quantity;
    for (const Message& row : computed_.take(event.body))
      if (const auto* pnl = get_if<PnlUpdated>(&row)) topic_pnl_[pnl->subscription] = *pnl;
  }
  return changed;
}

const AccountStatement& ViewChecks::statement(const std::vector<MarkCaptured>& marks) {
  mirror_.follow(journal_.end(mirror_.account()));
  mirror_.see(marks);
  return mirror_.statement();
}

void ViewChecks::check_statement(const AccountStatement& statement) const {
  constexpr std::string_view invariant = "each investor's equity equals the oracle's";
  std::size_t subscriptions = 0;
  Money deposits;
  for (const InvestorStatement& investor : statement.investors) {
    const auto book = oracle_.investors().find(investor.investor);
    if (book == oracle_.investors().end()) violate(invariant, investor.investor, "is no investor");
    if (investor.virtual_capital != oracle_.equity(investor.investor))
      violate(invariant, investor.investor, "has", investor.virtual_capital, "instead of", oracle_.equity(investor.investor));
    if (investor.deposits != book->second.deposits || investor.withdrawals != book->second.withdrawals)
      violate(invariant, investor.investor, "shows other deposits or withdrawals");
    deposits += investor.deposits;

    for (const SubscriptionStatement& line : investor.subscriptions) {
      if (!oracle_.owns(investor.investor, line.subscription))
        violate(invariant, investor.investor, "does not own", line.subscription);
      const Oracle::SubscriptionBook& own = oracle_.subscriptions().at(line.subscription);
      if (line.product != own.product || line.position != own.balances.position(own.product))
        violate(invariant, line.subscription, "holds", line.position, line.product, "instead of",
                own.balances.position(own.product), own.product);
      if (line.cash + line.buffer != own.balances.cash || line.fees != own.fees)
        violate(invariant, line.subscription, "has cash", line.cash + line.buffer, "and fees", line.fees, "instead of",
                own.balances.cash, "and", own.fees);
      if (const Money profit = line.realized + line.unrealized - line.fees + moved_gain_of(line);
          profit != oracle_.equity(own) - own.capital)
        violate(invariant, line.subscription, "has a P&L of", profit, "instead of", oracle_.equity(own) - own.capital);
      ++subscriptions;
    }
  }
  for (const auto& [investor, book] : oracle_.investors()) deposits -= book.deposits;
  if (subscriptions != oracle_.subscriptions().size() || deposits != Money{})
    violate(invariant, "the statement lacks an investor or a subscription");
  if (!statement.conservation.holds) violate(invariant, "the statement reports that conservation does not hold");
}

void ViewChecks::check_positions(std::string_view invariant, Positions positions) const {
  for (const auto& [subscription, book] : oracle_.subscriptions())
    for (const auto& [product, quantity] : book.balances.positions) positions[{subscription, product}] -= quantity;
  for (const auto& [key, error] : positions)
    if (error != Quantity{}) violate(invariant, "the position of", key.first, "in", key.second, "is off by", error);
}

void ViewChecks::check_tables_and_topics(const AccountStatement& statement) const {
  constexpr std::string_view tables = "the tables agree with the oracle";
  constexpr std::string_view topics = "the topics agree with the oracle";
  std::map<SourceAndProduct, Quantity> position_errors = table_positions_;
  std::map<SignalSourceId, Money> realized_errors;
  std::set<SignalSourceId> with_moved_lots;
  for (const auto& [key, realized] : table_realized_) realized_errors[key.first] += realized;

  for (const InvestorStatement& investor : statement.investors)
    for (const SubscriptionStatement& line : investor.subscriptions) {
      position_errors[{line.source, line.product}] -= line.position;
      realized_errors[line.source] -= line.realized + moved_gain_of(line);
      // The tables date and price moved lots at the move, so the two agree again when the position is closed.
      if (line.position != Quantity{} && receivers_.contains(line.subscription)) with_moved_lots.insert(line.source);
      const auto found = topic_pnl_.find(line.subscription);
      const PnlUpdated pnl = found == topic_pnl_.end() ? PnlUpdated{} : found->second;
      if (pnl.position != line.position || pnl.realized != line.realized || pnl.fees != line.fees)
        violate(topics, "pnl.update of", line.subscription, "has position, realized P&L and fees of", pnl.position, pnl.realized,
                pnl.fees, "instead of", line.position, line.realized, line.fees);
      if (line.position != Quantity{} && (pnl.product != line.product || pnl.investor != investor.investor))
        violate(topics, "pnl.update of", line.subscription, "names", pnl.product, "and", pnl.investor);
    }
  for (const auto& [key, error] : position_errors)
    if (error != Quantity{}) violate(tables, "the position of", key.first, "in", key.second, "is off by", error);
  for (const auto& [source, error] : realized_errors)
    if (error != Money{} && !with_moved_lots.contains(source)) violate(tables, "the realized P&L of", source, "is off by", error);
  check_positions(topics, topic_positions_);
}

void ViewChecks::check_ledger_export() const {
  constexpr std::string_view invariant = "the ledger export agrees with the oracle";
  Positions positions;
  std::map<InvestorId, Money> cash_errors;
  for (const auto& [key, balance] : ledger_balances(ledger_export(journal_, mirror_.account(), std::nullopt), invariant)) {
    const auto& [account, commodity] = key;
    std::vector<std::string> levels;  // Assets:INVESTOR:PLACE or Assets:INVESTOR:SUBSCRIPTION:PLACE
    std::istringstream parts(account);
    for (std::string level; std::getline(parts, level, ':');) levels.push_back(level);
    const InvestorId investor(levels.at(1));
    if (levels.size() == 4 && !oracle_.owns(investor, SubscriptionId(levels[2])))
      violate(invariant, "it has the account", account);
    if (levels[0] != "Assets") continue;
    if (levels.back() == "Position")
      positions[{SubscriptionId(levels.at(2)), ProductId(commodity.substr(1, commodity.size() - 2))}] =
          Quantity::parse(balance.text());
    else
      cash_errors[investor] += balance;
  }
  for (const auto& [investor, book] : oracle_.investors()) cash_errors[investor] -= book.cash;
  for (const auto& [subscription, book] : oracle_.subscriptions()) cash_errors[book.investor] -= book.balances.cash;
  for (const auto& [investor, error] : cash_errors)
    if (error != Money{}) violate(invariant, "the cash of", investor, "is off by", error);
  check_positions(invariant, positions);
}

void ViewChecks::check_api() {
  constexpr std::string_view invariant = "the API agrees with the oracle";
  Positions held;
  Positions filled;
  for (const auto& [investor, book] : oracle_.investors()) {
    const Principal principal{word(investor), Role::investor, word(investor), {}, {}};
    for (const KeyedRow& row : api_rows(mirror_, "investors", principal))
      if (row.key != principal.of || Money::parse(api_field(row, "virtual_capital")) != oracle_.equity(investor))
        violate(invariant, investor, "sees an equity of", api_field(row, "virtual_capital"), "for", row.key);

    const auto add_rows = [&, &owner = investor](std::string_view path, std::string_view field, Positions& positions) {
      for (const KeyedRow& row : api_rows(mirror_, path, principal)) {
        const SubscriptionId subscription(api_field(row, "subscription"));
        if (!oracle_.owns(owner, subscription)) violate(invariant, owner, "sees", subscription, "in", path);
        positions[{subscription, ProductId(api_field(row, "product"))}] += Quantity::parse(api_field(row, field));
      }
    };
    add_rows("subscriptions", "position", held);
    add_rows("fills", "quantity", filled);
    add_rows("bookings", "position_change", filled);
  }
  check_positions(invariant, held);
  check_positions(invariant, filled);

  for (const KeyedRow& row : api_rows(mirror_, "positions", {"operator", Role::operator_, {}, {}, {}}))
    if (Quantity::parse(api_field(row, "account")) != oracle_.total().position(ProductId(row.key)))
      violate(invariant, "the account holds", api_field(row, "account"), row.key);
}

}  // namespace tally::account_simulation
