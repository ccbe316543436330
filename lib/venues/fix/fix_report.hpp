// An execution report (8) or a captured trade (AE) as far as it is understood, and what is said of it to the desk. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "venues/broker.hpp"
#include "venues/fix/engine/fix_session.hpp"
#include "venues/fix/fix_settings.hpp"

namespace tally {

struct FixFee {
  std::string currency;  // empty: the account's
  Money amount;
};

// A commission (12, 13, 479) or another fee (137, 138, 891), as the broker states it.
struct FixFeeTerm {
  enum class Basis : std::uint8_t { absolute, per_unit, fraction };  // FIX writes 5 % as 0.05
  Basis basis = Basis::absolute;
  Money value;
  std::string currency;  // empty: the account's
};

struct FixReport {
  char type = '?';                     // 150
  char status = '?';                   // 39
  std::string id;                      // 11
  std::string original;                // 41
  std::string venue_order;             // 37
  std::string execution;               // 17
  std::string reference;               // 19
  std::string symbol;                  // 55
  std::string text;                    // 58, or the reason's number where there is none
  int reason = 0;                      // 103, of a rejection
  Side side = Side::buy;               // 54
  Quantity last_quantity;              // 32
  Price last_price;                    // 31
  std::optional<Quantity> cumulative;  // 14
  std::optional<Quantity> leaves;      // 151
  std::vector<FixFee> fees;
  Time at;                             // 60, else when it was sent
  std::string request;                 // 584: of the mass status request that it answers
  int total = -1;                      // 911: how many answer it
  bool last = false;                   // 912
  std::optional<Price> average_price;  // 6
  bool needs_totals = false;           // a fill without LastQty or LastPx: see derive_fill
  std::vector<FixFeeTerm> fee_terms;

  bool trade() const { return type == 'F' || type == '1' || type == '2'; }
  bool ended() const { return status == '2' || status == '4' || status == '8' || status == 'C' || status == '3'; }
};

// Throw DecimalError and NameError where a value that is needed cannot be read.
FixReport read_fix_report(const FixMessage& message, const FixSettings& settings);
// One for each side that a captured trade has.
std::vector<FixReport> read_captured_trade(const FixMessage& message, const FixSettings& settings);

// Computes `fees` for the fill's quantity and price. read_fix_report does so for a multiplier of 1.
void compute_fees(FixReport& report, Multiplier multiplier);
// Sets the fill's quantity and price to the difference between CumQty at AvgPx and the order's `earlier` fills. Returns false if
// those already cover it.
bool derive_fill(FixReport& report, const std::vector<ExecutionReported>& earlier);

ExecutionReported say_report(const FixReport& report, ExecutionType type, const DeskOrder& order);
// A trade, with the fee where it belongs.
std::vector<Message> say_trade(const FixReport& report, const DeskOrder& order);
// A trade of somebody else's order on this account. `taken_back` where it never was.
VenueFactReported say_stranger(const FixReport& report, const ProductId& product, const AccountId& account, bool taken_back);

}  // namespace tally
