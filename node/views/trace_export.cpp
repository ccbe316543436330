#include "node/views/trace_export.hpp"

#include <algorithm>
#include <cstdio>
#include <map>

#include "files/html_text.hpp"

namespace tally {
namespace {

namespace json = boost::json;

// The same fixture id for the same name wherever it stands; names of two kinds never share one.
class Aliases {
 public:
  std::string of(const std::string& kind, std::string_view name, int width = 1) {
    const auto [alias, fresh] = aliases_.try_emplace({kind, std::string(name)});
    if (!fresh) return alias->second;
    const std::string number = std::to_string(++counts_[kind]);
    const std::size_t zeros = static_cast<std::size_t>(width) - std::min(static_cast<std::size_t>(width), number.size());
    return alias->second = kind + '-' + std::string(zeros, '0') + number;
  }

 private:
  std::map<std::pair<std::string, std::string>, std::string> aliases_;
  std::map<std::string, std::size_t> counts_;
};

// Of what the intent wanted, in whole per cent: how much that was is nobody's business.
std::string share_of(const IntentTrace& trace, Quantity quantity, bool with_sign) {
  const Int128 whole = abs(trace.wanted).units();
  if (whole == 0) return "some";
  const Int128 scaled = (abs(quantity).units() * 200 + whole) / (2 * whole);  // rounded
  const char* sign = quantity < Quantity{} ? "-" : with_sign && quantity > Quantity{} ? "+" : "";
  return sign + std::to_string(static_cast<std::int64_t>(std::min<Int128>(scaled, 1'000'000))) + " %";
}

// Since the intent's own first record, to one digit: exact gaps between moments find the day in any history of prices.
double seconds_since(const IntentTrace& trace, Time at) {
  std::int64_t ms = (at - trace.stages[0].records.front().at) / ns_per_ms;
  std::int64_t unit = 1;
  while (ms / unit >= 10) unit *= 10;
  return static_cast<double>(ms / unit * unit) / 1000;
}

std::string told(const IntentTrace& trace, const RedactableText& said, Aliases& aliases) {
  std::string text;
  for (const RedactableText::Piece& piece : said.pieces())
    std::visit(
        [&]<class P>(const P& part) {
          if constexpr (std::same_as<P, std::string>)
            text += part;
          else if constexpr (std::same_as<P, RedactableText::Name>)
            text += aliases.of(part.kind, part.text);
          else if constexpr (std::same_as<P, RedactableText::Amount>)
            text += share_of(trace, part.quantity, part.with_sign);
          else
            text += "(not shown)";
        },
        piece);
  return text;
}

json::object anonymous(const IntentTrace& trace, Aliases& aliases) {
  const auto share = [&](Quantity quantity) { return share_of(trace, quantity, true); };
  json::array stages;
  for (const TraceStage& stage : trace.stages) {
    json::array records;
    for (const TraceRecord& record : stage.records)
      records.push_back(json::object{
          {"seconds", seconds_since(trace, record.at)}, {"what", record.what}, {"text", told(trace, record.said, aliases)}});
    stages.push_back(json::object{{"stage", stage.stage}, {"name", stage.name}, {"records", std::move(records)}});
  }
  return {{"intent_id", aliases.of("fixture-intent", text_of(trace.intent), 3)},
          {"subscription", aliases.of("subscription", trace.intent.subscription.text())},
          {"investor", aliases.of("investor", trace.investor.text())},
          {"source", aliases.of("source", trace.source.text())},
          {"product", aliases.of("product", trace.product.text())},
          {"account", aliases.of("account", trace.account.text())},
          {"desired_position", share(trace.desired_position)},
          {"risk_decision", trace.risk_decision},
          {"provider_callback", trace.provider_callback + " / filled " + share(trace.filled)},
          {"confirmed_position", share(trace.confirmed_position)},
          {"reconciliation_diff", share(trace.residual) + " residual against target"},
          {"operator_flag", trace.operator_flag},
          {"stages", std::move(stages)}};
}

std::string cell(const json::object& from, const char* key) {
  return "<td>" + escaped(std::string_view(from.at(key).as_string())) + "</td>";
}

constexpr const char* page_head = R"(<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>Execution trace</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<style>
:root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif; }
body { max-width: 72rem; margin: 2rem auto; padding: 0 1rem; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { text-align: left; padding: .25rem .75rem .25rem 0; border-bottom: 1px solid #8884; vertical-align: top; }
details { margin: .75rem 0; } summary { cursor: pointer; font-weight: 600; }
h3 { margin: .75rem 0 .25rem; font-size: 1rem; }
</style></head><body>
<h1>Execution trace</h1>
<p>Intent, risk decision, order command, broker event, confirmed position and reconciliation are separate records.
Identifiers are placeholders. No real symbol, venue, account, price or amount is shown. Quantities are fractions of the intent's
quantity. Times are seconds since its first record, rounded to one significant digit.</p>
)";

}  // namespace

json::value anonymous_traces(const std::vector<IntentTrace>& traces) {
  Aliases aliases;
  json::array out;
  for (const IntentTrace& trace : traces) out.push_back(anonymous(trace, aliases));
  return out;
}

std::string anonymous_page(const std::vector<IntentTrace>& traces) {
  std::string page = page_head;
  const json::value all = anonymous_traces(traces);
  for (const json::value& value : all.as_array()) {
    const json::object& trace = value.as_object();
    page += "<details><summary>" + escaped(std::string_view(trace.at("intent_id").as_string())) + ": " +
            escaped(std::string_view(trace.at("operator_flag").as_string())) +
            "</summary>\n<table><tr><th>desired position</th>" +
            "<th>risk decision</th><th>broker response</th><th>confirmed position</th><th>reconciliation diff</th></tr>\n<tr>" +
            cell(trace, "desired_position") + cell(trace, "risk_decision") + cell(trace, "provider_callback") +
            cell(trace, "confirmed_position") + cell(trace, "reconciliation_diff") + "</tr></table>\n";
    for (const json::value& stage_value : trace.at("stages").as_array()) {
      const json::object& stage = stage_value.as_object();
      page += "<h3>" + escaped(std::string_view(stage.at("stage").as_string())) + " " +
              escaped(std::string_view(stage.at("name").as_string())) + "</h3>\n<table>\n";
      for (const json::value& record_value : stage.at("records").as_array()) {
        const json::object& record = record_value.as_object();
        char seconds[32];
        std::snprintf(seconds, sizeof seconds, "%.3f", record.at("seconds").to_number<double>());
        page += std::string("<tr><td>") + seconds + "</td>" + cell(record, "what") + cell(record, "text") + "</tr>\n";
      }
      page += "</table>\n";
    }
    page += "</details>\n";
  }
  return page + "</body></html>\n";
}

}  // namespace tally
