// Runs a user's shell command that computes a model feature. The command reads bars as CSV, and prints each value with the time
// at which it became known.
#include "app/training/column_program.hpp"

#include <unistd.h>

#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <limits>

#include "files/shortest_text.hpp"
#include "files/time_text.hpp"

namespace tally::training {
namespace {

// A temporary CSV file of bars, which the destructor deletes.
class TemporaryBarCsv {
 public:
  explicit TemporaryBarCsv(std::span<const AnchorBar> bars)
      : name_((std::filesystem::temp_directory_path() / "tally-bars-XXXXXX").string()) {
    const int file = ::mkstemp(name_.data());
    if (file < 0) throw ColumnError("cannot create a temporary file in " + std::filesystem::temp_directory_path().string());
    ::close(file);
    std::ofstream out(name_);
    out << "closed_at,open,high,low,close,volume\n";
    for (const AnchorBar& bar : bars) {
      out << exact_iso_time(Time{bar.closed_at});
      for (const double value : {bar.bar.open, bar.bar.high, bar.bar.low, bar.bar.close, bar.bar.volume})
        out << ',' << shortest_text(value);
      out << '\n';
    }
    if (!out.flush()) throw ColumnError(name_ + " cannot be written");
  }
  ~TemporaryBarCsv() { std::remove(name_.c_str()); }
  TemporaryBarCsv(const TemporaryBarCsv&) = delete;
  TemporaryBarCsv& operator=(const TemporaryBarCsv&) = delete;
  const std::string& name() const { return name_; }

 private:
  std::string name_;
};

std::string output_of(const std::string& command, const std::string& input) {
  FILE* const pipe = ::popen(("{ " + command + "\n} < '" + input + "'").c_str(), "re");
  if (!pipe) throw ColumnError("'" + command + "' could not be started");
  std::string text;
  char piece[65'536];
  for (std::size_t read = 0; (read = std::fread(piece, 1, sizeof piece, pipe)) > 0;) text.append(piece, read);
  if (const int status = ::pclose(pipe); status != 0)
    throw ColumnError("'" + command + "' failed. Run the command on its own to see why");
  return text;
}

double value_of(std::string_view text, const std::string& where) {
  if (text.empty() || text == "nan" || text == "NaN") return std::numeric_limits<double>::quiet_NaN();
  double value = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (code != std::errc() || end != text.data() + text.size())
    throw ColumnError(where + "'" + std::string(text) + "' is not a number");
  return value;
}

}  // namespace

std::vector<TimedValue> run_column_program(const std::string& command, std::span<const AnchorBar> bars) {
  const TemporaryBarCsv input_file(bars);
  const std::string text = output_of(command, input_file.name());
  std::vector<TimedValue> values;
  std::size_t number = 0;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    std::string_view line(text.data() + begin, end - begin);
    begin = end + 1;
    if (line.ends_with('\r')) line.remove_suffix(1);
    const std::string where = "'" + command + "', line " + std::to_string(++number) + ": ";
    if (number == 1) {
      if (line != "known_at,value")
        throw ColumnError(where + "the header must be known_at,value (the time at which the value became known, and the value)");
      continue;
    }
    const std::size_t comma = line.find(',');
    if (comma == std::string_view::npos) throw ColumnError(where + "expected a time and a value, separated by a comma");
    try {
      values.push_back({time_of_iso(line.substr(0, comma)).ns, value_of(line.substr(comma + 1), where)});
    } catch (const TimeError& error) {
      throw ColumnError(where + error.what());
    }
    if (values.size() > 1 && values[values.size() - 2].known_at > values.back().known_at)
      throw ColumnError(where + "known_at is earlier than on the previous line. Sort the output by time");
  }
  return values;
}

}  // namespace tally::training
