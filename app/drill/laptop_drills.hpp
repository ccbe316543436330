// The drills that simulate the loss of a whole machine. python/tallystick/drills implements them against a mock broker.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace tally::drill {

struct LaptopDrill {
  std::string_view name;
  std::string_view description;
};
inline constexpr LaptopDrill laptop_drills[] = {
    {"laptop-lost", "Each machine in turn is lost with an order in flight, and replaced. Then a clock, link or disk fails"},
    {"laptop-frozen", "The leader's machine freezes just before it sends an order, and wakes after the failover"}};

struct LaptopDrillOptions {
  std::string broker = "deadline";
  int seeds = 1;
  int jobs = 1;
  int exit_within_s = 10;
  std::string inject = "all";  // validated in Python

  bool operator==(const LaptopDrillOptions&) const = default;
};

// Replaces this process. Each run gets a new folder in `directory`, or else in the temporary directory.
[[noreturn]] void run_laptop_drill(const std::string& name, std::uint64_t seed, const LaptopDrillOptions& options,
                                   const std::optional<std::filesystem::path>& directory, bool json);

}  // namespace tally::drill
