// The models of a simulated venue in a profile's section `venue`, or in a backtest's `models` (docs/reference/simulated-exchange.md lists the
// keys). All of them may be left out.
#pragma once

#include <filesystem>
#include <optional>

#include "files/yaml_section.hpp"
#include "messages/venue.hpp"

namespace tally {

inline constexpr std::size_t halts_max = 1'000;
inline constexpr std::size_t latencies_max = 10'000;
inline constexpr std::int64_t latency_ms_max = 3'600'000;

// None where no key is there. Throws ProfileError.
std::optional<VenueModelsConfigured> read_venue_models(YamlSection& section, VenueId venue);

// Every product that a halt names is one. Throws ProfileError at `key`.
void check_halts(YamlSection& section, std::string_view key, const VenueModelsConfigured& models,
                 const std::vector<ProductDefined>& products);

// Measured latencies, for latency: recorded. A profile travels without other files, so that only a backtest can name one. CSV,
// plain or gzip, with a column latency_us: microseconds, not below zero, exact to the nanosecond, at most an hour, at most
// latencies_max rows. Throws InputError.
std::vector<std::int64_t> read_latencies(const std::filesystem::path& file);

}  // namespace tally
