// Parsing of an ExecutionReport (8) or TradeCaptureReport (AE), and its conversion to our messages. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "venues/broker.hpp"
#include "venues/fix/engine/fix_session.hpp"
#include "venues/fix/fix_settings.hpp"

namespace tally {

struct FixFee {
  std::string currency;  // empty for the account currency
  Money amount;
};

// A commission (12, 13, 479) or another fee (137, 138, 891), as the broker states it.
struct FixFeeTerm {
  enum class Basis : std::uint8_t { absolute, per_unit, fraction };  // FIX writes 5 % as 0.05
  Basis basis = Basis::absolute;
  Money value;
  std::string currency;  // empty for the account currency
};

struct FixReport {
  char type = '?';                     // ExecType (150)
  char status = '?';                   // OrdStatus (39)
  std::string id;                      // ClOrdID (11)
  std::string original;                // OrigClOrdID (41)
  std::string venue_order;             // OrderID (37)
  std::string execution;               // ExecID (17)
  std::string reference;               // ExecRefID (19)
  std::string symbol;                  // Symbol (55)
  std::string text;                    // Text (58), or the reason code of a rejection without text
  int reason = 0;                      // OrdRejReason (103)
  Side side = Side::buy;               // Side (54)
  Quantity last_quantity;              // LastQty (32)
  Price last_price;                    // LastPx (31)
  std::optional<Quantity> cumulative;  // CumQty (14)
  std::optional<Quantity> leaves;      // LeavesQty (151)
  std::vector<FixFee> fees;
  Time at;                             // TransactTime (60), or else SendingTime (52)
  std::string request;                 // MassStatusReqID (584)
  int total = -1;                      // TotNumReports (911)
  bool last = false;                   // LastRptRequested (912)
  std::optional<Price> average_price;  // AvgPx (6)
  bool needs_totals = false;           // a fill without LastQty or LastPx: see derive_fill
  std::vector<FixFeeTerm> fee_terms;

  bool trade() const { return type == 'F' || type == '1' || type == '2'; }
  bool ended() const { return status == '2' || status == '4' || status == '8' || status == 'C' || status == '3'; }
};

// Both parsers throw DecimalError or NameError if a required value is invalid.
FixReport read_fix_report(const FixMessage& message, const FixSettings& settings);
// Returns one report for each side of the trade.
std::vector<FixReport> read_captured_trade(const FixMessage& message, const FixSettings& settings);

// Computes `fees` for the fill's quantity and price. read_fix_report does so for a multiplier of 1.
void compute_fees(FixReport& report, Multiplier multiplier);
// Sets the fill's quantity and price to the difference between CumQty at AvgPx and the order's `earlier` fills. Returns false if
// those already cover it.
bool derive_fill(FixReport& report, const std::vector<ExecutionReported>& earlier);

ExecutionReported to_execution_report(const FixReport& report, ExecutionType type, const DeskOrder& order);
// Converts a fill. Fees in foreign currencies are reported apart from the fee in the account currency.
std::vector<Message> to_fill_messages(const FixReport& report, const DeskOrder& order);
// Converts a fill of an external order on this account. If `busted`, the result reverses the fill.
VenueFactReported to_external_fill(const FixReport& report, const ProductId& product, const AccountId& account, bool busted);

}  // namespace tally
