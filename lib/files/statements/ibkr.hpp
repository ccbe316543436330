// The sections of an Interactive Brokers statement. Activity statements, Flex CSV and Flex XML differ in syntax and in some
// column names, so all three are first read into these lists (ibkr_sections.cpp) and then interpreted by the same functions.
#pragma once

#include "files/statements/export_rows.hpp"

namespace tally {

struct IbkrCashRow {
  std::string type;  // the activity statement section or Flex cash transaction type, normalized by name_key()
  ExportRow row;

  std::string_view amount_columns() const { return type == "salestax" ? "salestax amount" : "amount"; }
};

struct IbkrSections {
  std::vector<ExportRow> trades, transfers, actions, accruals, positions, balances, instruments, opening, performance;
  std::vector<IbkrCashRow> cash;
  std::string base_currency;
};

std::string ibkr_account(const ExportRow& row);
std::string ibkr_currency(const ExportRow& row);
std::string ibkr_symbol(const ExportRow& row);  // the ISIN, if the export has no symbols
Time ibkr_time(const ExportRow& row);
std::string ibkr_codes(const ExportRow& row);  // such as ";C;Ep;"
bool has_ibkr_code(const ExportRow& row, std::string_view code);

bool is_ibkr_summary(const ExportRow& row);  // a summary row duplicates the section's detail rows, if there are any
bool is_ibkr_forex(const ExportRow& row);
Multiplier declared_ibkr_multiplier(const ExportRow& row, std::optional<Written<Money>> number);

// The old shares of a corporate action are named ACME.OLD or 20230315202500ACME. Returns ACME.
std::string current_ibkr_symbol(std::string symbol);
// Replaces symbols in the trades and positions.
void rename_symbols(const std::map<std::string, std::string>& names, BrokerStatement& statement);

// Returns the symbol at the start of a description such as "ACME(US0000000001) Cash Dividend", or an empty string.
std::string described_symbol(std::string_view description);
std::string upper_case_text(std::string text);

void read_ibkr_trades(const IbkrSections& sections, BrokerStatement& statement);
void read_ibkr_cash(const IbkrSections& sections, BrokerStatement& statement);
// Call after read_ibkr_trades().
void read_ibkr_balances(const IbkrSections& sections, BrokerStatement& statement);
// Call after read_ibkr_balances() and before read_ibkr_actions(), which adds further trades.
void verify_ibkr_ending_cash(const IbkrSections& sections, BrokerStatement& statement);
// Call after read_ibkr_trades() and read_ibkr_balances().
void read_ibkr_actions(const IbkrSections& sections, BrokerStatement& statement);

}  // namespace tally
