// The history of `tally demo --year`: the commands of its manager and its signal provider, by date.
#pragma once

#include <map>
#include <variant>

#include "app/job/script.hpp"

namespace tally::job {

struct CloseMonth {
  std::string period;
};

struct YearCue {
  std::string note;  // printed with --verbose
  std::variant<Message, SendPayouts, CloseMonth> act;
};

// A cue needs a current price, so one that falls on a weekend or a Monday waits for that Monday's close.
using YearScript = std::multimap<Time, YearCue>;
YearScript year_script();

}  // namespace tally::job
