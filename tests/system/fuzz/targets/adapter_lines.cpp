// Fuzz target for the JSON lines that a broker adapter writes to standard output. The fuzzer has no requests to match responses
// with, so it uses a response's id as the name of the method.
#include <boost/json/parse.hpp>

#include "node/broker/external/report_translation.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"

namespace tally::fuzz {
namespace {

using adapter_wire::WireObject;

SymbolTable sample_symbols() {
  std::vector<BrokerProduct> products;
  for (const char* symbol : {"BTC", "BNB", "SPY"}) {
    products.emplace_back().symbol = symbol;
    products.back().defined.product = ProductId(symbol);
  }
  return {products, "USD"};
}

void expect_deliverable(const Message& report) {
  expect(check_json_text(boost::json::serialize(to_json(report))), "the account can read a report of its broker process");
}

class AdapterTranscript {
 public:
  void check_line(WireObject line) {
    if (line.has("event")) return check_payload(line.text("event"), line.object("data"));
    if (!line.has("error")) return check_payload(line.text("id"), line.object("result"));
    const AdapterError error = adapter_wire::read_error(line.object("error"));
    expect(error.retry_after.count() >= 0 && error.retry_after <= std::chrono::hours(1), "a pause lasts at most an hour");
  }

 private:
  void check_payload(const std::string& subject, WireObject data) {
    if (subject == "initialize") {
      cash_rounding_ = adapter_wire::read_capabilities(data).cash_rounding;
    } else if (subject == "instrument") {
      if (const auto report = symbols_.update(adapter_wire::read_instrument(data))) expect_deliverable(*report);
    } else if (subject == "order") {
      expect(!venue_order_id(adapter_wire::read_order(data).order_id).empty(), "an order has an id");
    } else if (subject == "fill") {
      check_fill(adapter_wire::read_fill(data));
    } else if (subject == "fact") {
      if (const auto report = fact_report(adapter_wire::read_fact(data), {}, symbols_)) expect_deliverable(*report);
    } else if (subject == "account") {
      check_account(adapter_wire::read_account(data));
    } else if (subject == "bar") {
      const BarObserved bar = adapter_wire::read_bar(data, ns_per_day);
      expect(bar.closed_at - bar.opened_at == ns_per_day, "a bar has the requested length");
    } else {
      throw AdapterError(AdapterError::Code::unsupported, subject);
    }
  }

  void check_fill(const adapter_wire::WireFill& fill) {
    expect(fill.quantity > Quantity{} && !execution_id(fill).empty(), "a fill has a quantity and an id");
    if (!symbols_.find(fill.symbol)) return;
    for (const ClientOrderId& order : {ClientOrderId("ours"), ClientOrderId()})
      for (const Message& report : fill_reports(with_cash_rounding(fill, cash_rounding_, symbols_), order, symbols_))
        expect_deliverable(report);
  }

  void check_account(const adapter_wire::WireAccount& account) {
    VenueStateReported state;
    add_account(state, account, symbols_);
    expect_deliverable(state);
    margin_shortfall(account);
  }

  SymbolTable symbols_ = sample_symbols();
  Money cash_rounding_{};
};

}  // namespace

bool check_adapter_lines(std::string_view input) {
  AdapterTranscript transcript;
  bool all_accepted = true;
  for (const std::string& line : input_parts(input, "\n")) {
    if (line.empty()) continue;
    boost::json::error_code invalid;
    const boost::json::value parsed = boost::json::parse(line, invalid);
    try {
      all_accepted &=
          parsed.is_object() && accepts<AdapterError>([&] { transcript.check_line(WireObject(parsed.get_object())); });
    } catch (const DecimalError&) {  // valid fields whose product is out of range; AdapterLink logs that as a violation too
      all_accepted = false;
    }
  }
  return all_accepted;
}

}  // namespace tally::fuzz
