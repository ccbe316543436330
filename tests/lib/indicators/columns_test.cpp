// Tests that indicators give bit-identical results for columnar batches and for single bars.
#include <cmath>

#include "strategy/indicators/spec.hpp"
#include "strategy/engine/mean.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/indicators/random_bars.hpp"
#include "tests/lib/indicators/short_specs.hpp"

using namespace tally::indicators;

namespace {

// Bars as one vector for each field.
struct BarFieldVectors {
  std::vector<double> open, high, low, close, volume;

  explicit BarFieldVectors(std::span<const Bar> bars) {
    for (const Bar& bar : bars) {
      open.push_back(bar.open);
      high.push_back(bar.high);
      low.push_back(bar.low);
      close.push_back(bar.close);
      volume.push_back(bar.volume);
    }
  }
  BarColumns columns() const { return {open.data(), high.data(), low.data(), close.data(), volume.data()}; }
};

std::string bytes_of(const Indicator& indicator) {
  StateWriter state;
  indicator.write_state(state);
  return state.take();
}

// Compares two fresh indicators. With `one_series`, all columns except the closes may be absent.
void compare(Indicator& by_bar, Indicator& by_column, const std::vector<Bar>& bars, bool one_series) {
  const BarFieldVectors field_vectors(bars);
  BarColumns all = field_vectors.columns();
  if (one_series) all.open = all.high = all.low = all.volume = nullptr;
  for (std::size_t from = 0; from < bars.size();) {
    const auto count = *rc::gen::inRange<std::size_t>(1, bars.size() - from + 1);
    std::array<std::vector<double>, Indicator::values_max> columns;
    Indicator::Outputs out;
    for (std::size_t c = 0; c < columns.size(); ++c) {
      columns[c].assign(count + 1, -7);  // the last element is a sentinel for overruns
      out[c] = columns[c].data();
    }
    by_column.update(all.from(from), count, out);
    for (std::size_t i = 0; i < count; ++i) {
      by_bar.update(bars[from + i]);
      const std::span<const double> expected = by_bar.values();
      RC_ASSERT(!expected.empty() || std::isnan(columns[0][i]));
      for (std::size_t c = 0; c < expected.size(); ++c)
        RC_ASSERT(same(expected.subspan(c, 1), std::span(columns[c]).subspan(i, 1)));
    }
    RC_ASSERT(columns[0][count] == -7);
    RC_ASSERT(same(by_bar.values(), by_column.values()));
    RC_ASSERT(bytes_of(by_bar) == bytes_of(by_column));
    from += count;
  }
}

}  // namespace

TEST_CASE("Columnar batches of any size give the same bits as single bars") {
  CHECK(rc::check("by column as by bar", [] {
    const std::vector<Bar> bars = random_bars(80);
    for (const char* text : short_specs) {
      const Spec spec = Spec::parse(text);
      const auto by_bar = spec.make(), by_column = spec.make();
      compare(*by_bar, *by_column, bars, false);
    }
  }));
}

TEST_CASE("The exact mean over columns is the same for prices of every size, and below zero") {
  CHECK(rc::check("exact mean by column", [] {
    std::vector<Bar> bars = random_bars(400);
    const double size = *rc::gen::element(0.0001, 1.0, 1e4, 3e7);  // at 3e7, a sum of 100 prices overflows 64 bits
    const bool turns = *rc::gen::arbitrary<bool>();
    for (Bar& bar : bars) bar.close = (bar.close - (turns ? 100 : 0)) * size;
    const auto period = *rc::gen::element<std::size_t>(1, 2, 7, 30, 255, 256, 300);
    tally::strategy::ExactMean by_bar(period), by_column(period);
    compare(by_bar, by_column, bars, true);
  }));
}

TEST_CASE("An unused output column is skipped") {
  const Spec spec = Spec::parse("bb(4,2)");
  const auto by_bar = spec.make(), by_column = spec.make();
  std::vector<Bar> bars;
  for (int i = 0; i < 9; ++i) bars.push_back({1, 3, 1, 2.0 + i % 3, 1});
  const BarFieldVectors field_vectors(bars);
  std::vector<double> middle(bars.size());
  by_column->update(field_vectors.columns(), bars.size(), {nullptr, middle.data(), nullptr});
  for (const Bar& bar : bars) by_bar->update(bar);
  CHECK(middle.back() == by_bar->values()[1]);
  CHECK(std::isnan(middle[2]));
}
