// Parses FIX ExecutionReports (8) and TradeCaptureReports (AE) into FixReport, and converts that to the account's messages.
#include "venues/fix/fix_report.hpp"

#include <algorithm>
#include <cstdlib>

#include "messages/foreign_trade.hpp"
#include "venues/fix/fix_values.hpp"

namespace tally {
namespace {

char fix_char_field(const FixMessage& message, int tag) {
  const std::string* value = message.find(tag);
  return value && !value->empty() ? value->front() : '?';
}

template <class D>
std::optional<D> optional_fix_decimal(const FixMessage& message, int tag) {
  const std::string* value = message.find(tag);
  if (!value || value->empty()) return std::nullopt;
  return read_fix_decimal<D>(*value);
}

Time time_of(const FixMessage& message) {
  const std::string* at = message.find(60);
  return read_fix_time(at && !at->empty() ? *at : message.text(52));
}

// Prefixes the date if the broker's ExecIDs restart daily, to keep them unique.
std::string execution_of(const std::string& id, Time at, const FixSettings& settings) {
  if (id.empty() || !settings.daily_execution_ids) return id;
  return fix_time(at).substr(0, 8) + ":" + id;
}

Money fraction_of(Money amount, Price fraction) {  // rounds toward zero, at 1e-18
  const Int128 one = Price::whole(1).units();
  return Money::from_units(amount.units() / one * fraction.units() + amount.units() % one * fraction.units() / one);
}

Price price_from_wide_units(Int128 units) {
  if (units < INT64_MIN || units > INT64_MAX) decimal_text::overflow("a price");
  return Price::from_units(static_cast<std::int64_t>(units));
}

Money amount_of(const FixFeeTerm& term, const FixReport& fill, Multiplier multiplier) {
  if (term.basis == FixFeeTerm::Basis::absolute) return term.value;
  const Price rate = price_from_wide_units(term.value.units() / Quantity::whole(1).units());
  if (term.basis == FixFeeTerm::Basis::per_unit) return notional(rate, fill.last_quantity);
  return fraction_of(abs(notional(fill.last_price, fill.last_quantity, multiplier)), rate);
}

// CommType and MiscFeeBasis use the same codes for per-unit and percentage fees.
FixFeeTerm::Basis fee_basis_of(const std::string& code) {
  if (code == "1") return FixFeeTerm::Basis::per_unit;
  return code == "2" ? FixFeeTerm::Basis::fraction : FixFeeTerm::Basis::absolute;
}

std::vector<FixFeeTerm> fee_terms_of(const FixMessage& message, const FixSettings& settings) {
  std::vector<FixFeeTerm> terms;
  for (const FixField& field : message.fields) {
    if (field.tag == 137) terms.push_back({{}, field.value.empty() ? Money{} : read_fix_decimal<Money>(field.value), {}});
    if (field.tag == 138 && !terms.empty()) terms.back().currency = field.value;
    if (field.tag == 891 && !terms.empty()) terms.back().basis = fee_basis_of(field.value);
  }
  const std::string type = message.text(13);
  const bool waived = type == "4" || type == "5";
  if (const auto commission = optional_fix_decimal<Money>(message, 12); commission && !waived)
    terms.insert(terms.begin(), {fee_basis_of(type), *commission, message.text(479)});
  for (FixFeeTerm& term : terms)
    if (term.currency == settings.currency) term.currency.clear();
  return terms;
}

// Brokers send averages with all the digits of a double.
std::optional<Price> average_price_of(const FixMessage& message) {
  constexpr std::size_t decimals = 9;
  const std::string text = message.text(6);
  if (text.empty()) return std::nullopt;
  const std::size_t point = text.find('.');
  return read_fix_decimal<Price>(point == std::string::npos ? text : text.substr(0, point + 1 + decimals));
}

void read_trade(const FixMessage& message, const FixSettings& settings, FixReport& report) {
  report.last_quantity = optional_fix_decimal<Quantity>(message, 32).value_or(Quantity{});
  report.last_price = optional_fix_decimal<Price>(message, 31).value_or(Price{});
  report.fee_terms = fee_terms_of(message, settings);
  compute_fees(report, 1);
}

// Some brokers report a fill only by the order's totals, and some give it no ExecID.
void read_fill_totals(const FixMessage& message, FixReport& report) {
  if (report.execution.empty()) {
    const std::string& order = report.venue_order.empty() ? report.id : report.venue_order;
    if (!report.cumulative || order.empty()) throw NameError("the fill has neither ExecID (17) nor CumQty (14)");
    report.execution = order + ":" + report.cumulative->text();
  }
  const bool has_quantity = report.last_quantity != Quantity{};
  if (has_quantity && report.last_price != Price{}) return;
  report.average_price = average_price_of(message);
  if (has_quantity && !message.text(31).empty() && report.average_price.value_or(Price{}) == Price{}) return;  // a price of zero
  if (!report.cumulative || !report.average_price)
    throw NameError("the fill has neither LastQty (32) with LastPx (31), nor CumQty (14) with AvgPx (6)");
  report.needs_totals = true;
}

}  // namespace

FixReport read_fix_report(const FixMessage& message, const FixSettings& settings) {
  FixReport report;
  report.type = fix_char_field(message, 150);
  report.status = fix_char_field(message, 39);
  report.id = message.text(11);
  report.original = message.text(41);
  report.venue_order = message.text(37);
  report.at = time_of(message);
  report.execution = execution_of(message.text(17), report.at, settings);
  report.reference = message.text(19);
  report.symbol = message.text(55);
  report.text = message.text(58);
  report.reason = std::atoi(message.text(103).c_str());
  if (report.text.empty() && report.type == '8') report.text = "broker reason code " + message.text(103);
  report.side = fix_char_field(message, 54) == '1' || fix_char_field(message, 54) == '3' ? Side::buy : Side::sell;
  report.cumulative = optional_fix_decimal<Quantity>(message, 14);
  report.leaves = optional_fix_decimal<Quantity>(message, 151);
  report.request = message.text(584);
  if (const std::string* total = message.find(911)) report.total = std::atoi(total->c_str());
  report.last = message.text(912) == "Y";
  if (report.trade() || report.type == 'G' || report.type == 'H') read_trade(message, settings, report);
  if (report.trade() && message.type == "8") read_fill_totals(message, report);
  return report;
}

std::vector<FixReport> read_captured_trade(const FixMessage& message, const FixSettings& settings) {
  FixMessage common{"AE", {}};
  std::vector<FixMessage> sides;
  for (const FixField& field : message.fields) {
    if (field.tag == 54) sides.push_back(common);
    if (field.tag != 552) (sides.empty() ? common : sides.back()).fields.push_back(field);
  }
  std::vector<FixReport> reports;
  for (const FixMessage& side : sides) {
    reports.push_back(read_fix_report(side, settings));
    FixReport& report = reports.back();
    report.type = side.text(487) == "1" ? 'H' : 'F';  // TradeReportTransType 1 means that the trade was cancelled
    if (report.type == 'H') report.reference = side.text(17);
    read_trade(side, settings, report);
  }
  return reports;
}

void compute_fees(FixReport& report, Multiplier multiplier) {
  report.fees.clear();
  for (const FixFeeTerm& term : report.fee_terms) {
    const Money amount = amount_of(term, report, multiplier);
    if (amount == Money{}) continue;
    const auto same = std::ranges::find(report.fees, term.currency, &FixFee::currency);
    if (same == report.fees.end())
      report.fees.push_back({term.currency, amount});
    else
      same->amount += amount;
  }
}

bool derive_fill(FixReport& report, const std::vector<ExecutionReported>& earlier) {
  Quantity quantity = *report.cumulative;
  Money cost = notional(*report.average_price, quantity);
  for (const ExecutionReported& fill : earlier) {
    quantity -= fill.last_quantity;
    cost -= notional(fill.last_price, fill.last_quantity);
  }
  if (quantity <= Quantity{}) return false;
  report.last_quantity = quantity;
  report.last_price = price_from_wide_units(cost.units() / quantity.units());
  // The rounding of a large order's average can outweigh a tiny last fill.
  if (report.last_price <= Price{} && *report.average_price > Price{}) report.last_price = *report.average_price;
  return true;
}

ExecutionReported to_execution_report(const FixReport& report, ExecutionType type, const DeskOrder& order) {
  ExecutionReported converted;
  converted.order = order.command.order;
  converted.venue_order = report.venue_order.empty() ? order.venue_order : fix_id<VenueOrderId>(report.venue_order);
  converted.execution = fix_id<ExecutionId>(report.execution);
  converted.type = type;
  converted.product = order.command.batch.product;
  converted.side = order.command.side;
  converted.cumulative_quantity = report.cumulative.value_or(Quantity{});
  converted.leaves_quantity = report.leaves.value_or(Quantity{});
  converted.text = report.text;
  converted.at = report.at;
  converted.account = order.command.account;
  return converted;
}

std::vector<Message> to_fill_messages(const FixReport& report, const DeskOrder& order) {
  ExecutionReported trade = to_execution_report(report, ExecutionType::trade, order);
  trade.last_quantity = report.last_quantity;
  trade.last_price = report.last_price;
  std::vector<FixFee> foreign;
  for (const FixFee& fee : report.fees) {
    if (fee.currency.empty())
      trade.fee += fee.amount;
    else
      foreign.push_back(fee);
  }
  std::vector<Message> converted;
  if (foreign.empty())
    converted.emplace_back(trade);
  else
    converted.emplace_back(TradeReported{trade.execution, trade, {}, foreign.front().currency, foreign.front().amount});
  for (std::size_t i = 1; i < foreign.size(); ++i)  // TradeReported holds only one foreign-currency fee
    converted.emplace_back(VenueFactReported{fix_id<ExecutionId>(report.execution + ":" + foreign[i].currency),
                                             trade.account,
                                             {},
                                             {},
                                             {},
                                             -foreign[i].amount,
                                             foreign[i].currency,
                                             "fee",
                                             trade.at});
  return converted;
}

// Converts a fill of an order that this node did not place. If `busted`, the result reverses the fill.
VenueFactReported to_external_fill(const FixReport& report, const ProductId& product, const AccountId& account, bool busted) {
  VenueFactReported fact;
  fact.execution = fix_id<ExecutionId>(report.execution);
  fact.account = account;
  fact.product = product;
  fact.quantity = (report.side == Side::buy) != busted ? report.last_quantity : -report.last_quantity;
  fact.price = report.last_price;
  for (const FixFee& fee : report.fees)
    if (fee.currency.empty()) fact.amount += busted ? fee.amount : -fee.amount;
  fact.cause = cause_with_order(foreign_fill_cause, report.venue_order) + (busted ? ", busted" : "");
  fact.at = report.at;
  return fact;
}

}  // namespace tally
