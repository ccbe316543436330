#include "venues/fix/fix_report.hpp"

#include <algorithm>
#include <cstdlib>

#include "venues/fix/fix_values.hpp"

namespace tally {
namespace {

char letter(const FixMessage& message, int tag) {
  const std::string* value = message.find(tag);
  return value && !value->empty() ? value->front() : '?';
}

template <class D>
std::optional<D> read_if(const FixMessage& message, int tag) {
  const std::string* value = message.find(tag);
  if (!value || value->empty()) return std::nullopt;
  return read_fix_decimal<D>(*value);
}

Time time_of(const FixMessage& message) {
  const std::string* at = message.find(60);
  return read_fix_time(at && !at->empty() ? *at : message.text(52));
}

// A broker whose ids begin anew each day says the same one again tomorrow, of another trade.
std::string execution_of(const std::string& id, Time at, const FixSettings& settings) {
  if (id.empty() || !settings.daily_execution_ids) return id;
  return fix_time(at).substr(0, 8) + ":" + id;
}

void add_fee(const std::string& currency, Money amount, const FixSettings& settings, std::vector<FixFee>& fees) {
  if (amount == Money{}) return;
  const std::string known = currency == settings.currency ? "" : currency;
  const auto same = std::ranges::find(fees, known, &FixFee::currency);
  if (same == fees.end())
    fees.push_back({known, amount});
  else
    same->amount += amount;
}

Money percent_of(Money amount, Price percent) {  // towards zero, at 1e-18
  const Int128 whole = Price::whole(100).units();
  return Money::from_units(amount.units() / whole * percent.units() + amount.units() % whole * percent.units() / whole);
}

// 12 with 13: by unit, of a hundred, or absolute. 136 to 139: other fees.
std::vector<FixFee> fees_of(const FixMessage& message, Quantity quantity, Price price, const FixSettings& settings) {
  std::vector<FixFee> fees;
  if (const auto commission = read_if<Price>(message, 12)) {
    Money amount = notional(*commission, Quantity::whole(1));
    if (message.text(13) == "1") amount = notional(*commission, quantity);
    if (message.text(13) == "2") amount = percent_of(notional(price, quantity), *commission);
    add_fee(message.text(479), amount, settings, fees);
  }
  std::optional<Money> other;
  std::string currency;
  const auto finish = [&] {
    if (other) add_fee(currency, *other, settings, fees);
    other.reset();
    currency.clear();
  };
  for (const FixField& field : message.fields) {
    if (field.tag == 137) {
      finish();
      other = read_fix_decimal<Money>(field.value);
    }
    if (field.tag == 138) currency = field.value;
  }
  finish();
  return fees;
}

void read_trade(const FixMessage& message, const FixSettings& settings, FixReport& report) {
  report.last_quantity = read_if<Quantity>(message, 32).value_or(Quantity{});
  report.last_price = read_if<Price>(message, 31).value_or(Price{});
  report.fees = fees_of(message, report.last_quantity, report.last_price, settings);
}

}  // namespace

FixReport read_fix_report(const FixMessage& message, const FixSettings& settings) {
  FixReport report;
  report.type = letter(message, 150);
  report.status = letter(message, 39);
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
  report.side = letter(message, 54) == '1' || letter(message, 54) == '3' ? Side::buy : Side::sell;
  report.cumulative = read_if<Quantity>(message, 14);
  report.leaves = read_if<Quantity>(message, 151);
  report.request = message.text(584);
  if (const std::string* total = message.find(911)) report.total = std::atoi(total->c_str());
  report.last = message.text(912) == "Y";
  if (report.trade() || report.type == 'G' || report.type == 'H') read_trade(message, settings, report);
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
    report.type = side.text(487) == "1" ? 'H' : 'F';  // cancelled since
    if (report.type == 'H') report.reference = side.text(17);
    read_trade(side, settings, report);
  }
  return reports;
}

ExecutionReported say_report(const FixReport& report, ExecutionType type, const DeskOrder& order) {
  ExecutionReported said;
  said.order = order.command.order;
  said.venue_order = report.venue_order.empty() ? order.venue_order : fix_id<VenueOrderId>(report.venue_order);
  said.execution = fix_id<ExecutionId>(report.execution);
  said.type = type;
  said.product = order.command.batch.product;
  said.side = order.command.side;
  said.cumulative_quantity = report.cumulative.value_or(Quantity{});
  said.leaves_quantity = report.leaves.value_or(Quantity{});
  said.text = report.text;
  said.at = report.at;
  said.account = order.command.account;
  return said;
}

std::vector<Message> say_trade(const FixReport& report, const DeskOrder& order) {
  ExecutionReported trade = say_report(report, ExecutionType::trade, order);
  trade.last_quantity = report.last_quantity;
  trade.last_price = report.last_price;
  std::vector<FixFee> foreign;
  for (const FixFee& fee : report.fees) {
    if (fee.currency.empty())
      trade.fee += fee.amount;
    else
      foreign.push_back(fee);
  }
  std::vector<Message> said;
  if (foreign.empty())
    said.emplace_back(trade);
  else
    said.emplace_back(TradeReported{trade.execution, trade, {}, foreign.front().currency, foreign.front().amount});
  for (std::size_t i = 1; i < foreign.size(); ++i)  // a trade has room for one
    said.emplace_back(VenueFactReported{fix_id<ExecutionId>(report.execution + ":" + foreign[i].currency),
                                        trade.account,
                                        {},
                                        {},
                                        {},
                                        -foreign[i].amount,
                                        foreign[i].currency,
                                        "fee",
                                        trade.at});
  return said;
}

VenueFactReported say_stranger(const FixReport& report, const ProductId& product, const AccountId& account, bool taken_back) {
  VenueFactReported fact;
  fact.execution = fix_id<ExecutionId>(report.execution);
  fact.account = account;
  fact.product = product;
  fact.quantity = (report.side == Side::buy) != taken_back ? report.last_quantity : -report.last_quantity;
  fact.price = report.last_price;
  for (const FixFee& fee : report.fees)
    if (fee.currency.empty()) fact.amount += taken_back ? fee.amount : -fee.amount;
  fact.cause = "order " + report.venue_order + " placed outside this node" + (taken_back ? ", busted" : "");
  fact.at = report.at;
  return fact;
}

}  // namespace tally
