// Counts the training attempts on the same price series, for the multiple-testing correction. A series is identified by the hash
// of its first 1,000 bars. Repeating an identical attempt does not increase the count.
#include "app/training/attempts.hpp"

#include <fcntl.h>

#include <bit>
#include <fstream>

#include "messages/hex.hpp"
#include "persistence/open_file.hpp"
#include "persistence/sha256.hpp"

namespace tally::training {

std::string bars_hash_of(std::span<const AnchorBar> bars) {
  Sha256 hash;
  for (const AnchorBar& bar : bars) {
    const std::array<std::uint64_t, 6> numbers = {
        static_cast<std::uint64_t>(bar.closed_at),   std::bit_cast<std::uint64_t>(bar.bar.open),
        std::bit_cast<std::uint64_t>(bar.bar.high),  std::bit_cast<std::uint64_t>(bar.bar.low),
        std::bit_cast<std::uint64_t>(bar.bar.close), std::bit_cast<std::uint64_t>(bar.bar.volume)};
    hash.update(std::as_bytes(std::span(numbers)));
  }
  return to_hex(hash.finish());
}

std::string series_of(std::span<const AnchorBar> bars) {
  return bars_hash_of(bars.first(std::min<std::size_t>(bars.size(), 1'000)));
}

std::uint64_t count_attempt(const std::filesystem::path& directory, const std::string& series, const std::string& settings) {
  std::filesystem::create_directories(directory);
  const std::filesystem::path file = directory / "attempts";
  const std::string attempt_line = series + ' ' + settings;
  std::uint64_t earlier_attempts = 0;
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);) {
    if (line == attempt_line) return earlier_attempts + 1;
    earlier_attempts += line.starts_with(series + ' ') ? 1 : 0;
  }
  const OpenFile out(file, O_WRONLY | O_CREAT | O_APPEND, 0666);
  out.write(attempt_line + '\n');
  out.sync();
  return earlier_attempts + 1;
}

}  // namespace tally::training
