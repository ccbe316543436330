// A period statement as one HTML page without scripts or links. Closing a period records a hash over these bytes, so any change
// of the output needs a new format version (see statement_layout).
#include <algorithm>
#include <map>

#include "files/html_text.hpp"
#include "market/lots/lots.hpp"
#include "messages/money_text.hpp"
#include "node/views/statements/statement_tables.hpp"

namespace tally {
namespace {

constexpr std::string_view statement_page_head = R"(<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<style>
@page{margin:14mm}
*{box-sizing:border-box}
body{margin:0;background:#eef1f5;color:#1b2430;font:13px/1.45 system-ui,"Segoe UI",Helvetica,Arial,sans-serif}
main{max-width:960px;margin:24px auto;padding:40px 44px;background:#fff;border-top:6px solid #17365d}
header{display:flex;flex-wrap:wrap;justify-content:space-between;gap:8px 24px;padding-bottom:18px}
header div{flex:1 1 50%;min-width:0;overflow-wrap:anywhere}
header p{margin:0;color:#566273;text-transform:uppercase;letter-spacing:.12em;font-size:.85em}
h1{margin:2px 0 0;font-size:2em;line-height:1.2;font-weight:600;color:#17365d}
h2{margin:22px 0 4px;font-size:1.1em;color:#17365d;break-after:avoid}
dl{display:grid;grid-template-columns:auto auto;gap:0 16px;margin:0;align-content:start}
dt{color:#566273}dd{margin:0;text-align:right;overflow-wrap:anywhere}
.figures{display:grid;grid-template-columns:repeat(4,1fr);border:solid #c9d1dc;border-width:1px 0;background:#f6f8fb}
.figures div{padding:10px 14px;color:#566273}
.figures b{display:block;font-size:1.45em;font-weight:600;color:#1b2430;white-space:nowrap}
.note{margin:16px 0 0;padding:6px 12px;border-left:3px solid #17365d;overflow-wrap:anywhere}
.columns{display:grid;grid-template-columns:1fr 1fr;gap:0 36px}
table{width:100%;border-collapse:collapse;font-variant-numeric:tabular-nums}
tr{break-inside:avoid}
th,td{padding:3px 6px;text-align:left;border-bottom:1px solid #e4e8ee}
th{font-size:.88em;font-weight:600;color:#566273;border-bottom:1.5px solid #17365d;vertical-align:bottom}
.n{text-align:right}td.n{white-space:nowrap}
.heading td{padding-top:8px;border:0;font-size:.8em;color:#566273;text-transform:uppercase;letter-spacing:.08em}
.total td{font-weight:600;background:#f6f8fb;border-bottom-color:#c9d1dc}
.detail{overflow-x:auto}.detail table{font-size:.9em}.detail td:first-child{white-space:nowrap}
.none{margin:0;color:#566273}
svg{display:block;width:100%;height:auto;break-inside:avoid}
svg text{font-size:11px;fill:#566273}
footer{margin-top:26px;padding-top:8px;border-top:1px solid #c9d1dc;color:#566273;font-size:.85em;break-inside:avoid}
footer p{margin:2px 0;overflow-wrap:anywhere}
@media screen and (max-width:700px){main{margin:0;padding:16px}.columns{display:block}.figures{grid-template-columns:1fr 1fr}}
@media print{body{background:none;font-size:8.5pt}main{max-width:none;margin:0;padding:14px 0 0}.detail{overflow:visible}}
</style>
)";

// Since layout 6, a phone shows each row of a wide table as a block, with the heading beside each cell.
constexpr std::size_t narrow_columns_max = 3;
constexpr std::string_view phone_style = R"(<style>
@media screen and (max-width:700px){
dl{flex:1 1 100%}.figures div{padding:8px 10px}.figures b{font-size:1.25em;white-space:normal;overflow-wrap:anywhere}
svg text{font-size:20px}svg{overflow:visible}
.wide thead{display:none}.wide,.wide tbody{display:block}
.wide tr{display:grid;grid-template-columns:1fr 1fr;gap:0 12px;padding:5px 0;border-bottom:1px solid #e4e8ee}
.wide td{display:flex;justify-content:space-between;gap:8px;padding:0;border:0;text-align:right;overflow-wrap:anywhere}
.wide td:first-child{grid-column:1/-1;font-weight:600;white-space:normal;text-align:left}.wide td:empty{display:none}
.wide td+td::before{content:attr(data-head);color:#566273;text-align:left;white-space:normal;overflow-wrap:normal}
.wide .total,.wide .total td{background:none}
}
</style>
)";

std::string html_element(std::string_view tag, std::string_view text, std::string_view attributes = {}) {
  std::string html = "<";
  return html.append(tag).append(attributes).append(">").append(escaped(text)).append("</").append(tag).append(">");
}

void add_html_table(std::string& page, const StatementTable& table, std::uint16_t layout) {
  page += html_element("h2", table.title);
  if (table.rows.empty()) return void(page += "<p class=\"none\">None</p>\n");
  const auto alignment = [&](std::size_t column) { return table.columns[column].right ? " class=\"n\"" : ""; };
  const bool is_wide = layout >= 6 && table.columns.size() > narrow_columns_max;
  const auto heading = [&](std::size_t column) {
    return is_wide ? " data-head=\"" + escaped(table.columns[column].head) + '"' : "";
  };
  page += is_wide ? "<table class=\"wide\"><thead><tr>" : "<table><thead><tr>";
  for (std::size_t i = 0; i < table.columns.size(); ++i) page += html_element("th", table.columns[i].head, alignment(i));
  page += "</tr></thead><tbody>\n";
  constexpr std::string_view row_tags[] = {"<tr>", "<tr class=\"heading\">", "<tr class=\"total\">"};
  for (const StatementRow& row : table.rows) {
    page += row_tags[static_cast<std::size_t>(row.style)];
    for (std::size_t i = 0; i < row.cells.size(); ++i) page += html_element("td", row.cells[i], alignment(i) + heading(i));
    page += "</tr>\n";
  }
  page += "</tbody></table>\n";
}

void add_html_header(std::string& page, const PeriodStatement& statement, const StatementTables& tables) {
  const std::string_view name = statement.name.empty() ? statement.investor.text() : statement.name;
  page += "<header><div><p>Account statement</p><h1>" + html_element("bdi", name) + "</h1></div><dl>";
  const auto add_term = [&](std::string_view term, std::string_view text) {
    page += html_element("dt", term) + html_element("dd", text);
  };
  add_term("Period", tables.dates);
  add_term("Investor", statement.investor.text());
  add_term("Account", statement.account.text());
  if (!statement.manager.empty()) add_term("Manager", statement.manager);
  const std::string status = statement_status(statement);
  add_term("Status", status == "closed" ? "Closed" : status == "final" ? "Final" : "Provisional");
  page += "</dl></header>\n<div class=\"figures\">";
  const auto add_figure = [&](const std::string& label, const std::string& text) {
    page += "<div>" + escaped(label) + html_element("b", text) + "</div>";
  };
  Money flows;
  for (const StatementLine& line : statement.lines)
    if (line.section == LineSection::flows) flows += line.amount;
  add_figure("Closing equity, " + statement.currency, money_text(statement.closing, statement.minimum_unit));
  add_figure("Net deposits", money_text(flows, statement.minimum_unit));
  add_figure("Net P&L", money_text(statement.closing - statement.opening - flows, statement.minimum_unit));
  add_figure("Time-weighted return", time_weighted_text(statement.period_return));
  page += "</div>\n";
  if (statement.paper) page += R"(<p class="note">)" + html_element("b", paper_statement_notice) + "</p>\n";
  if (!statement.note.empty()) page += html_element("p", statement.note, R"( class="note" dir="auto")") + '\n';
}

// A value axis with round steps of 1, 2 or 5 times a power of ten.
struct EquityAxis {
  Money low;
  Money high;
  Money step;
};

EquityAxis equity_axis(const std::vector<DayEquity>& curve, Money unit) {
  const auto [least, most] = std::ranges::minmax(curve, {}, &DayEquity::equity);
  const Int128 range = std::max((most.equity - least.equity).units(), abs(most.equity).units() / 1000);
  Int128 step = unit.units();
  for (int i = 0; step < range / 5; ++i) step = i % 3 == 1 ? step * 5 / 2 : step * 2;
  const Money size = Money::from_units(step);
  return {whole_units(least.equity, size).whole, whole_units(most.equity, size).whole + size, size};
}

std::string svg_label(int x, int y, std::string_view anchor, std::string_view text) {
  return html_element(
      "text", text,
      " x=\"" + std::to_string(x) + "\" y=\"" + std::to_string(y) + "\" text-anchor=\"" + std::string(anchor) + '"');
}

struct FlowMarker {
  const char *name, *title, *present_colour, *earlier_colour, *outline, *symbol;

  const char* colour(std::uint16_t layout) const { return layout >= 4 ? present_colour : earlier_colour; }
};
constexpr FlowMarker flow_markers[] = {
    {"Withdrawal", ": withdrawal of ", "#b04a00", "#b4451f", "m0 7l7-12h-14z", "&#9660;"},
    {"Deposit", ": deposit of ", "#1c5fc4", "#1a7f4b", "m0-7l7 12h-14z", "&#9650;"},
    {"Correction", ": correction of ", "#566273", "#566273", "m0-7l7 7l-7 7l-7-7z", "&#9670;"}};
constexpr std::size_t withdrawal_marker = 0, deposit_marker = 1, correction_marker = 2;

std::string flow_marker(int x, int y, const FlowMarker& marker, std::uint16_t layout, const std::string& title) {
  return std::string(R"(<path stroke="#fff" fill=")") + marker.colour(layout) + R"(" d="M)" + std::to_string(x) + ' ' +
         std::to_string(y) + marker.outline + "\">" + html_element("title", title) + "</path>\n";
}

// Cash flow totals, keyed by the index of the first curve point that includes them and by marker type.
using DailyFlows = std::map<std::pair<std::size_t, std::size_t>, Money>;

DailyFlows flows_by_day(const PeriodStatement& statement) {
  DailyFlows sums;
  if (statement.layout == 1) return sums;
  for (const StatementPosting& one : statement.postings) {
    const bool is_deposit = one.key == key_of(LineKind::deposits), inflow = one.amount > Money{};
    if (!is_deposit && one.key != key_of(LineKind::withdrawals)) continue;
    const std::size_t marker = statement.layout >= 3 && is_deposit != inflow ? correction_marker
                               : inflow                                      ? deposit_marker
                                                                             : withdrawal_marker;
    const auto day = std::ranges::upper_bound(statement.curve, one.at, {}, &DayEquity::at) - statement.curve.begin();
    sums[{std::min(static_cast<std::size_t>(day), statement.curve.size() - 1), marker}] += one.amount;
  }
  return sums;
}

std::string flow_legend(const DailyFlows& flows, std::uint16_t layout) {
  std::string legend;
  for (const std::size_t index : {deposit_marker, withdrawal_marker, correction_marker}) {
    const FlowMarker& marker = flow_markers[index];
    const bool drawn = std::ranges::any_of(flows, [&](const auto& flow) { return flow.first.second == index; });
    if (drawn || (layout < 3 && index != correction_marker))
      legend += std::string(legend.empty() ? "" : " ") + R"(<span style="color:)" + marker.colour(layout) + "\">" +
                marker.symbol + "</span> " + marker.name;
  }
  return R"(<p class="none n">)" + legend + "</p>";
}

// Coordinates are integers, so every machine draws the same bytes.
void add_equity_chart(std::string& page, const PeriodStatement& statement) {
  const std::vector<DayEquity>& curve = statement.curve;
  if (curve.size() < 2 || curve.back().at == curve.front().at) return;
  constexpr int left = 84, width = 780, bottom = 158, height = 148, dates = 5;
  const EquityAxis axis = equity_axis(curve, statement.minimum_unit);
  const auto x_of = [&](Time at) {
    return left + static_cast<int>(prorated_units(width, at - curve.front().at, curve.back().at - curve.front().at));
  };
  const auto y_of = [&](Money equity) {
    return bottom - static_cast<int>(prorated_units(height, (equity - axis.low).units(), (axis.high - axis.low).units()));
  };
  page += R"(<h2>Equity</h2><svg viewBox="0 0 872 180" role="img" aria-label="Equity at the end of each day">)";
  std::string points;
  for (const DayEquity& day : curve) points += std::to_string(x_of(day.at)) + ',' + std::to_string(y_of(day.equity)) + ' ';
  page += R"(<polygon fill="#e9eff7" points=")" + points + std::to_string(left + width) + ',' + std::to_string(bottom) + ' ' +
          std::to_string(left) + ',' + std::to_string(bottom) + "\"/>\n";
  const Money label_unit = axis.step >= Money::whole(1) ? Money::whole(1) : statement.minimum_unit;
  for (Money level = axis.low; level <= axis.high; level += axis.step)
    page += R"(<path stroke="#d5dbe4" d="M)" + std::to_string(left) + ' ' + std::to_string(y_of(level)) + 'h' +
            std::to_string(width) + "\"/>" + svg_label(left - 8, y_of(level) + 4, "end", money_text(level, label_unit)) + '\n';
  const Zone zone(statement.time_zone);
  const std::size_t last = curve.size() - 1, stride = (last + dates - 1) / dates;
  for (std::size_t from_end = 0; from_end < last; from_end += stride) {
    const Time at = curve[last - from_end].at;
    page += svg_label(x_of(at), bottom + 17, from_end == 0 ? "end" : "middle", zone.date(at.ns - 1));
  }
  page += R"(<polyline fill="none" stroke="#17365d" stroke-width="2" stroke-linejoin="round" points=")" + points + "\"/>";
  const auto flows = flows_by_day(statement);
  for (const auto& [key, amount] : flows) {
    const DayEquity& day = curve[key.first];
    page += flow_marker(x_of(day.at), y_of(day.equity), flow_markers[key.second], statement.layout,
                        zone.date(day.at.ns - 1) + flow_markers[key.second].title +
                            money_text(key.second == correction_marker ? amount : abs(amount), statement.minimum_unit));
  }
  page += "</svg>\n";
  if (!flows.empty()) page += flow_legend(flows, statement.layout);
}

}  // namespace

std::string statement_html(const PeriodStatement& statement) {
  const StatementTables tables = statement_tables(statement);
  std::string page(statement_page_head);
  if (statement.layout >= 6) page += phone_style;
  page += html_element("title", "Statement " + statement.period + ", " + std::string(statement.investor.text()));
  page += "</head><body><main>\n";
  add_html_header(page, statement, tables);
  add_equity_chart(page, statement);
  page += "<div class=\"columns\"><div>";
  add_html_table(page, tables.summary, statement.layout);
  page += "</div><div>";
  add_html_table(page, tables.holdings, statement.layout);
  add_html_table(page, tables.returns, statement.layout);
  page += "</div></div>\n<div class=\"detail\">";
  for (const StatementTable& table : tables.details) add_html_table(page, table, statement.layout);
  page += "</div><footer>\n";
  for (const std::string& note : tables.footnotes) page += html_element("p", note) + '\n';
  return page += "</footer></main></body></html>\n";
}

}  // namespace tally
