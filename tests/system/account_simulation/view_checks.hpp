// Account simulation checks that the statement, the reporting tables, the published topics, the ledger export and the API's read
// models all agree with the oracle, an independent ledger.
#pragma once

#include "actors/rules/tables/account_tables.hpp"
#include "app/gateway/mirror/account_mirror.hpp"
#include "node/views/topics/computed_rows.hpp"
#include "tests/system/account_simulation/oracle.hpp"

namespace tally::account_simulation {

// The sums of a ledger file's postings, by account and commodity. Also checks that the file balances and that its assertions
// hold.
std::map<std::pair<std::string, std::string>, Money> ledger_balances(const std::string& text, std::string_view invariant);

class ViewChecks {
 public:
  ViewChecks(const Journal& journal, AccountMirror& mirror, const Oracle& oracle);

  // Applies the next journal entry to the tables and topics. Returns whether a table changed, other than by an alert or a price.
  bool apply_entry(const Entry& entry);
  // Returns the account statement as of the journal's end, valued at these prices.
  const AccountStatement& statement(const std::vector<MarkCaptured>& marks);

  // Call the checks between inputs, while no entity is stopped. The first two are cheap enough for every input.
  void check_statement(const AccountStatement& statement) const;
  void check_tables_and_topics(const AccountStatement& statement) const;
  void check_ledger_export() const;
  void check_api();

 private:
  using SourceAndProduct = std::pair<SignalSourceId, ProductId>;
  using Positions = std::map<std::pair<SubscriptionId, ProductId>, Quantity>;

  void check_positions(std::string_view invariant, Positions positions) const;

  const Journal& journal_;
  const Oracle& oracle_;
  AccountMirror& mirror_;
  tables::AccountTables tables_;
  std::map<SourceAndProduct, Quantity> table_positions_;
  std::map<SourceAndProduct, Money> table_realized_;
  std::set<SubscriptionId> receivers_;  // of moved lots
  ComputedRows computed_;
  Positions topic_positions_;
  std::map<SubscriptionId, PnlUpdated> topic_pnl_;
};

}  // namespace tally::account_simulation
