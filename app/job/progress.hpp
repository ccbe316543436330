// How far something is, for a person: a bar with rate and time left on a terminal, a plain line now and then elsewhere:
// " 40 %  400 of 1000 bars".
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <string>

namespace tally::job {

class Progress {
 public:
  // `lines`: how many plain ones, at most, from the beginning to the end.
  Progress(std::FILE* out, bool terminal, std::size_t of, const char* unit, std::size_t lines = 10)
      : out_(out), terminal_(terminal), of_(of), unit_(unit), lines_(lines) {}

  void measure_from(std::chrono::steady_clock::time_point began) { began_ = began; }  // if the work began earlier
  void reached(std::size_t done);
  void note(const std::string& text);   // a line above the bar
  void finish();
  void erase();                         // instead of finish(): removes the bar from the terminal

 private:
  using Clock = std::chrono::steady_clock;

  void draw();

  std::FILE* out_;
  bool terminal_;
  std::size_t of_;
  const char* unit_;
  std::size_t done_ = 0;
  std::size_t lines_, told_ = 0;
  Clock::time_point began_ = Clock::now();
  Clock::time_point drawn_{};
};

// "=====>    " of `width` characters.
std::string bar_text(std::size_t done, std::size_t of, std::size_t width);

}  // namespace tally::job
