// A minimal example that uses only the calendar library. It computes the length of the day on which daylight saving time starts
// in Oslo.
#include <iostream>

#include "market/calendar/zone.hpp"

int main() {
  constexpr std::int64_t ns_per_hour = 3'600'000'000'000;
  constexpr std::int64_t noon = 1'711'882'800'000'000'000;  // on 31 March 2024
  const tally::Zone oslo("Europe/Oslo");
  const std::int64_t hours = (oslo.day_end(noon) - oslo.day_start(noon)) / ns_per_hour;
  std::cout << "31 March 2024 has " << hours << " hours in Oslo\n";
  return hours == 23 ? 0 : 1;
}
