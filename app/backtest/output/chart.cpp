#include "app/backtest/output/chart.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdio>

#include "actors/rules/epoch.hpp"
#include "files/html_text.hpp"
#include "files/time_text.hpp"
#include "market/calendar/civil_day.hpp"
#include "market/calendar/zone.hpp"

namespace tally::backtest {
namespace {

constexpr double side = 1000;         // of the drawing, in its own units
constexpr int readout_columns = 100;  // the style sheet flips the readout at half of them
constexpr std::int64_t time_steps_max = 8;

struct Scale {
  double low = 0, high = 1;
  bool logarithmic = false;
  std::int64_t from = 0, until = 1;

  double x(std::int64_t at) const { return side * static_cast<double>(at - from) / static_cast<double>(until - from); }
  double y(double value) const {
    return side * (logarithmic ? std::log(high / value) / std::log(high / low) : (high - value) / (high - low));
  }
};

std::string coordinate(double value, int decimals) {
  char text[48];
  // Integers print much faster. Only a value near a tie needs the exact rounding below.
  if (const double scaled = (decimals == 1 ? value * 10 : value) + 0.5; decimals <= 1 && value > 0 && value <= side) {
    const int steps = static_cast<int>(scaled);
    if (std::abs(scaled - steps - 0.5) < 0.499)
      return decimals == 0 ? std::to_string(steps) : std::to_string(steps / 10) + '.' + static_cast<char>('0' + steps % 10);
  }
  const auto printed = std::to_chars(text, text + sizeof text - 1, value, std::chars_format::fixed, decimals);  // printf is slow
  if (printed.ec == std::errc{}) *printed.ptr = '\0';
  else std::snprintf(text, sizeof text, "%.*f", decimals, value);
  return text;
}
std::string point_text(double x, double y) { return coordinate(x, 1) + ',' + coordinate(y, 0) + ' '; }

Scale scale_of(const Chart& chart) {
  const ThinPoint& first = chart.lines.front().points.front();
  Scale scale{first.last, first.last, false, first.at, first.at + 1};
  const auto include = [&](std::int64_t at, double low, double high) {
    scale = {std::min(scale.low, low), std::max(scale.high, high), false, std::min(scale.from, at), std::max(scale.until, at)};
  };
  for (const ChartLine& line : chart.lines)
    for (const ThinPoint& point : line.points) include(point.at, point.low, point.high);
  for (const ChartMarker& marker : chart.markers) include(marker.at, marker.value, marker.value);
  if (chart.fill == Chart::Fill::to_zero) {
    scale.high = 0;
    scale.low = std::min(scale.low * 1.05, -1e-4);
  } else if (!chart.linear && scale.low > 0 && scale.high > 20 * scale.low) {
    scale = {scale.low / 1.1, scale.high * 1.1, true, scale.from, scale.until};
  } else {
    const double margin = scale.high > scale.low ? (scale.high - scale.low) * 0.05 : std::max(1e-9, std::abs(scale.high) * 0.01);
    scale.low -= margin;
    scale.high += margin;
  }
  return scale;
}

std::vector<double> value_ticks_of(const Scale& scale, std::size_t most) {
  if (!scale.logarithmic) return ticks_of(scale.low, scale.high, most);
  const bool wide = scale.high > 500 * scale.low;
  std::vector<double> ticks;
  for (auto exponent = static_cast<int>(std::floor(std::log10(scale.low))); std::pow(10, exponent) < scale.high; ++exponent)
    for (const double factor : {1.0, 2.0, 5.0})
      if (const double tick = factor * std::pow(10, exponent); tick >= scale.low && tick <= scale.high && (!wide || factor == 1))
        ticks.push_back(tick);
  return ticks;
}

// With as many decimals as neighbouring ticks need to differ.
std::string tick_text(const Chart& chart, const std::vector<double>& ticks, double tick) {
  const double step = ticks.size() < 2 ? std::abs(tick) / 100 : ticks[1] - ticks[0];
  const auto in_units = [&](double unit) {
    return grouped(tick / unit, step > 0 ? std::clamp(static_cast<int>(std::ceil(-std::log10(step / unit) - 1e-9)), 0, 9) : 0);
  };
  if (chart.percent) return in_units(0.01) + " %";
  return std::abs(tick) >= 1e6 && step >= 1e3 ? in_units(1e6) + 'M' : in_units(1);
}

std::string points_of(const ChartLine& line, const Scale& scale, double ThinPoint::*value) {
  std::string points;
  for (const ThinPoint& point : line.points) points += point_text(scale.x(point.at), scale.y(point.*value));
  return points;
}

std::string fill_of(const Chart& chart, const Scale& scale) {
  const ChartLine& line = chart.lines.front();
  std::string points;
  if (chart.fill == Chart::Fill::low_to_high) {
    if (std::ranges::all_of(line.points, [](const ThinPoint& point) { return point.low == point.high; })) return {};
    points = points_of(line, scale, &ThinPoint::high);
    for (auto point = line.points.rbegin(); point != line.points.rend(); ++point)
      points += point_text(scale.x(point->at), scale.y(point->low));
  } else {
    const double base = chart.fill == Chart::Fill::to_zero ? 0 : side;
    points = point_text(scale.x(line.points.front().at), base) + points_of(line, scale, &ThinPoint::last) +
             point_text(scale.x(line.points.back().at), base);
  }
  return "<polygon class=\"" + line.style + "\" points=\"" + points + "\"/>";
}

std::string drawing(const Chart& chart, const Scale& scale, const std::vector<double>& ticks,
                    const std::vector<TimeTick>& times) {
  std::string svg = R"(<svg viewBox="0 0 1000 1000" preserveAspectRatio="none" role="img" aria-label=")" + escaped(chart.title) +
                    R"("><path class="grid" d=")";
  for (const double tick : ticks) svg += "M0," + coordinate(scale.y(tick), 1) + "h1000";
  for (const TimeTick& time : times) svg += 'M' + coordinate(scale.x(time.at), 1) + ",0v1000";
  svg += "\"/>" + fill_of(chart, scale);
  for (auto line = chart.lines.rbegin(); line != chart.lines.rend(); ++line)
    svg += "<polyline class=\"" + line->style + "\" points=\"" + points_of(*line, scale, &ThinPoint::last) + "\"/>";
  return svg + "</svg>";
}

// A second SVG without a viewBox, so that the markers are not stretched.
std::string markers_of(const Chart& chart, const Scale& scale) {
  if (chart.markers.empty()) return {};
  std::string svg = "<svg class=\"markers\">";
  for (const ChartMarker& marker : chart.markers)
    svg += "<use href=\"#" + marker.shape + "\" x=\"" + coordinate(scale.x(marker.at) / 10, 2) + "%\" y=\"" +
           coordinate(scale.y(marker.value) / 10, 1) + "%\"><title>" + escaped(marker.tooltip) + "</title></use>";
  return svg + "</svg>";
}

// Invisible columns. The style sheet shows the values at a column's right edge while the pointer is over it.
std::string readout_of(const Chart& chart, const Scale& scale) {
  if (!chart.time_text) return {};
  std::string html = "<div class=\"readout\">";
  for (int column = 1; column <= readout_columns; ++column) {
    const std::int64_t at = scale.until - (scale.until - scale.from) / readout_columns * (readout_columns - column);
    std::string text;
    for (const ChartLine& line : chart.lines) {
      const auto after = std::ranges::upper_bound(line.points, at, {}, &ThinPoint::at);
      if (after == line.points.begin()) continue;
      const ThinPoint& point = *std::prev(after);
      if (text.empty()) text = chart.time_text(point.at);
      text += '\n' + line.name + ": " + (chart.percent ? grouped(point.last * 100, 2) + " %" : rounded_price(point.last));
    }
    html += text.empty() ? "<i></i>" : "<i data-t=\"" + escaped(text) + "\"></i>";
  }
  return html + "</div>";
}

std::string axis_label(const char* style, const char* edge, double position, const std::string& text) {
  return std::string("<span class=\"") + style + "\" style=\"" + edge + ':' + coordinate(position / 10, 2) + "%\">" + text +
         "</span>";
}

std::vector<TimeTick> month_ticks(std::int64_t from, std::int64_t until) {
  const Zone utc("UTC");
  const std::int64_t first_day = utc.day_number(from), last_day = utc.day_number(until);
  int step = 1'200;  // months
  for (const int months : {600, 240, 120, 60, 24, 12, 6, 3, 2, 1})
    if ((last_day - first_day) / 30 / months <= time_steps_max) step = months;
  std::vector<TimeTick> ticks;
  for (std::int64_t day = first_day; day <= last_day; ++day) {
    const CivilDay date = civil_day(day);
    if (date.day != 1 || (date.year * 12 + static_cast<int>(date.month) - 1) % step != 0 || day * ns_per_day < from) continue;
    const std::string year = std::to_string(date.year);
    ticks.push_back({day * ns_per_day, step >= 12 ? year : month_names[date.month - 1] + (' ' + year)});
  }
  return ticks;
}

}  // namespace

std::vector<TimeTick> time_ticks_of(std::int64_t from, std::int64_t until) {
  for (const std::int64_t minutes : {1, 5, 15, 30, 60, 180, 360, 720, 1'440, 2'880, 5'760, 10'080, 20'160}) {
    const std::int64_t step = minutes * 60 * ns_per_s;
    if ((until - from) / step > time_steps_max) continue;
    std::vector<TimeTick> ticks;
    for (std::int64_t at = from + (step - from % step) % step; at <= until; at += step) {
      const CivilDay date = civil_day(utc_day_number({at}));
      const bool midnight = at % ns_per_day == 0;
      ticks.push_back(
          {at, midnight ? std::to_string(date.day) + ' ' + month_names[date.month - 1] : iso_time({at}).substr(11, 5)});
    }
    return ticks;
  }
  return month_ticks(from, until);
}

std::vector<double> ticks_of(double low, double high, std::size_t most) {
  std::vector<double> ticks;
  if (!(high > low) || most == 0) return ticks;
  const double rough = (high - low) / static_cast<double>(most);
  const double power = std::pow(10, std::floor(std::log10(rough)));
  double step = 10 * power;
  for (const double factor : {1.0, 2.0, 5.0})
    if (factor * power >= rough) {
      step = factor * power;
      break;
    }
  for (double tick = std::ceil(low / step); tick * step <= high && ticks.size() < most + 1; ++tick)
    ticks.push_back(tick * step);
  return ticks;
}

std::string grouped(double value, int decimals) {
  char text[64];
  std::snprintf(text, sizeof text, "%.*f", decimals, value);
  std::string number = text;
  if (number.starts_with('-') && number.find_first_not_of("-0.") == std::string::npos) number.erase(0, 1);  // no "-0.0"
  std::size_t end = number.find('.');
  if (end == std::string::npos) end = number.size();
  const std::size_t begin = number.front() == '-' ? 1 : 0;
  for (std::size_t at = end; at > begin + 3;) number.insert(at -= 3, ",");
  return number;
}

std::string rounded_price(double price) {
  const int digits = price == 0 ? 1 : static_cast<int>(std::floor(std::log10(std::abs(price)))) + 1;
  const int decimals = std::clamp(6 - digits, 2, 9);
  std::string text = grouped(price, decimals);
  for (int kept = decimals; kept > 2 && text.back() == '0'; --kept) text.pop_back();
  return text;
}

std::string html_of(const Chart& chart) {
  if (chart.lines.empty() || chart.lines.front().points.size() < 2) return {};
  const Scale scale = scale_of(chart);
  const std::vector<double> ticks = value_ticks_of(scale, chart.height_px < 200 ? 4 : 7);
  const std::vector<TimeTick> times = time_ticks_of(scale.from, scale.until);
  std::string html = "<figure><figcaption><b>" + escaped(chart.title) + "</b>" + chart.legend +
                     (scale.logarithmic ? "<span>logarithmic scale</span>" : "") +
                     R"(</figcaption><div class="plot" style="height:)" + std::to_string(chart.height_px) + "px\">" +
                     drawing(chart, scale, ticks, times) + readout_of(chart, scale) + markers_of(chart, scale);
  for (const double tick : ticks) html += axis_label("y", "top", scale.y(tick), tick_text(chart, ticks, tick));
  html += "</div><div class=\"xs\">";
  for (std::size_t i = 0; i < times.size(); ++i)
    if (const double x = scale.x(times[i].at); x >= 20)  // a phone hides the minor labels
      html += axis_label(times.size() > 4 && i % 2 == 0 ? "x minor" : "x", "left", x, times[i].label);
  return html + "</div></figure>";
}

}  // namespace tally::backtest
