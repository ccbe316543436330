// Benchmark of reading a table of bars. The baseline is a bare loop over the same bytes that only finds lines, commas and digits.
//
// usage: bench_tables --benchmark_counters_tabular=true
#include <benchmark/benchmark.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <unistd.h>

#include "files/bar_rows.hpp"
#include "files/time_text.hpp"

using namespace tally;

namespace {

constexpr int rows = 400'000;

enum class Form { documented, epoch, semicolons };

// A temporary file with about 25 MB of minute bars.
class BarsOnDisk {
 public:
  explicit BarsOnDisk(Form form)
      : path_(std::filesystem::temp_directory_path() / ("tally-bench-tables-" + std::to_string(::getpid()))) {
    std::ofstream out(path_);
    const bool is_native_format = form == Form::documented;
    const char separator = form == Form::semicolons ? ';' : ',';
    if (form != Form::epoch)
      out << (is_native_format ? "ts_utc,open,high,low,close,volume\n" : "Zeit;Open;High;Low;Close;Volumen\n");
    for (int i = 0; i < rows; ++i) {
      const Time at{(1'600'000'000 + std::int64_t{60} * i) * ns_per_s};
      out << (form == Form::epoch ? std::to_string(at.ns / ns_per_ms)
              : is_native_format  ? iso_time(at)
                                  : iso_time(at).substr(0, 16));
      for (const int cents : {0, 31, -17, 12}) {
        char price[32];
        std::snprintf(price, sizeof price, "%d%c%02d", 43'210 + i % 500 + (cents < 0 ? -1 : 0),
                      is_native_format || form == Form::epoch ? '.' : ',', (cents + 100) % 100);
        out << separator << price;
      }
      out << separator << i % 977 << '\n';
    }
  }
  ~BarsOnDisk() { std::filesystem::remove(path_); }
  BarsOnDisk(const BarsOnDisk&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

void report_throughput(benchmark::State& state, const BarsOnDisk& file) {
  state.SetItemsProcessed(static_cast<std::int64_t>(state.iterations()) * rows);
  state.SetBytesProcessed(static_cast<std::int64_t>(state.iterations() * std::filesystem::file_size(file.path())));
}

void bare_loop(benchmark::State& state) {
  const BarsOnDisk file(Form::documented);
  while (state.KeepRunning()) {
    std::ifstream in(file.path(), std::ios::binary);
    std::string piece(std::size_t{1} << 16, '\0');
    std::uint64_t lines = 0, cells = 0, digits = 0;
    while (in.read(piece.data(), static_cast<std::streamsize>(piece.size())), in.gcount() > 0)
      for (std::streamsize i = 0; i < in.gcount(); ++i) {
        const char c = piece[static_cast<std::size_t>(i)];
        if (c == '\n')
          ++lines;
        else if (c == ',')
          ++cells;
        else if (c >= '0' && c <= '9')
          digits = digits * 10 + static_cast<std::uint64_t>(c - '0');
      }
    benchmark::DoNotOptimize(lines + cells + digits);
  }
  report_throughput(state, file);
}
BENCHMARK(bare_loop)->Unit(benchmark::kMillisecond);

void bar_rows(benchmark::State& state, Form form) {
  const BarsOnDisk file(form);
  while (state.KeepRunning()) {
    BarRows bars(file.path(), std::nullopt);
    int read = 0;
    for (BarRow row; bars.next(row);) read += row.priced;
    if (read != rows) state.SkipWithError("not every row was read");
  }
  report_throughput(state, file);
}
BENCHMARK_CAPTURE(bar_rows, documented, Form::documented)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(bar_rows, epochs_without_header, Form::epoch)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(bar_rows, semicolons_and_decimal_commas, Form::semicolons)->Unit(benchmark::kMillisecond);

}  // namespace

BENCHMARK_MAIN();
