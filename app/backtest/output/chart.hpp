// Time series charts as HTML without script. The SVG stretches to the available width, while strokes, markers and labels keep
// their size, so a chart stays readable on a phone. Colours come from the page's style sheet (report_style.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "app/backtest/output/thinned.hpp"

namespace tally::backtest {

struct ChartLine {
  std::string name;
  std::string style;              // CSS class
  std::vector<ThinPoint> points;  // in time order
};

struct ChartMarker {
  std::int64_t at = 0;
  double value = 0;
  std::string shape;  // id of a symbol in marker_symbols
  std::string tooltip;
};

struct Chart {
  enum class Fill : std::uint8_t { below, to_zero, low_to_high };

  std::string title;
  std::string legend;  // HTML
  int height_px = 300;
  std::vector<ChartLine> lines;  // the first is the main one: it is filled and drawn on top
  Fill fill = Fill::below;
  bool percent = false;  // values are fractions
  bool linear = false;   // never a logarithmic axis
  std::vector<ChartMarker> markers;
  std::function<std::string(std::int64_t)> time_text;  // for the readout under the pointer; none if empty
};

// Include once in a page that has markers.
inline constexpr const char* marker_symbols =
    R"(<svg class="symbols" aria-hidden="true"><defs><path id="long" class="long" d="M0,0l5,9h-10z"/>)"
    R"(<path id="short" class="short" d="M0,0l5,-9h-10z"/><circle id="exit" class="exit" r="2.8"/></defs></svg>)";

// Empty if the main line has fewer than two points. Values that span more than a factor of 20 get a logarithmic axis.
std::string html_of(const Chart& chart);

// Round values for an axis from low to high, in steps of 1, 2 or 5 times a power of ten. There are at most `most` steps.
std::vector<double> ticks_of(double low, double high, std::size_t most);

struct TimeTick {
  std::int64_t at = 0;
  std::string label;
};
// At most nine ticks, on the first instants of UTC years, months, days, hours or minutes.
std::vector<TimeTick> time_ticks_of(std::int64_t from, std::int64_t until);

// With thousands separators: "1,234,567.5".
std::string grouped(double value, int decimals);

// Six significant digits, or two decimals if that is more.
std::string rounded_price(double price);

inline constexpr const char* month_names[] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};

}  // namespace tally::backtest
