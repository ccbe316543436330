// Checks that the statements, tables, published topics and ledger export of a simulated account agree with the oracle (the
// simulation's independent ledger).
#pragma once

#include "actors/rules/tables/account_tables.hpp"
#include "app/gateway/mirror/account_mirror.hpp"
#include "tests/system/account_simulation/accounting_oracle.hpp"

namespace tally::account_simulation {

inline constexpr Money conversion_tolerance = Money::from_units(1'000);  // each subscription rounds its own conversion

class AccountingViews {
 public:
  AccountingViews(const Journal& journal, AccountMirror& mirror, const AccountingOracle& oracle)
      : journal_(journal), oracle_(oracle), mirror_(mirror) {}

  // Applies one journal entry to the positions that the tables and topics show.
  void apply_entry(const Entry& entry);
  const AccountStatement& statement() { return mirror_.statement(); }  // as of the last check

  // Cheap enough for every input. Without `with_equity`, only positions and conservation are checked.
  void check_statement(const std::vector<MarkCaptured>& marks, bool with_equity);
  void check_ledger_export() const;
  // Call after all prices were recorded.
  void check_period_statements() const;

 private:
  void check_positions() const;

  const Journal& journal_;
  const AccountingOracle& oracle_;
  AccountMirror& mirror_;
  tables::AccountTables tables_;
  std::map<std::pair<SignalSourceId, ProductId>, Quantity> table_positions_;
  std::map<SubscriptionId, Quantity> topic_positions_;
};

}  // namespace tally::account_simulation
