#include "app/console_process.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <system_error>
#include <utility>

#include "node/core/child_process.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds pause_min{1}, pause_max{60};
constexpr std::chrono::milliseconds console_poll_interval{50};

// Runs the console until it ends, and returns how it ended. Sends it SIGTERM when a stop is requested.
std::string run_console_once(const std::vector<std::string>& command, const std::stop_token& stop) {
  ChildProcess child(command, ChildOptions{.death_signal = SIGTERM});
  for (bool signalled = false; child.running(); std::this_thread::sleep_for(console_poll_interval))
    if (stop.stop_requested() && !std::exchange(signalled, true)) child.signal(SIGTERM);
  return child.ended();
}

}  // namespace

ConsoleProcess::ConsoleProcess(std::vector<std::string> arguments)
    : arguments_([&] {
        std::vector<std::string> all{(program_directory() / "tally").string(), "console"};
        all.insert(all.end(), arguments.begin(), arguments.end());
        return all;
      }()),
      keeper_([this](const std::stop_token& stop) { keep(stop); }) {}

void ConsoleProcess::keep(const std::stop_token& stop) const {
  for (auto pause = pause_min; !stop.stop_requested(); pause = std::min(pause * 2, pause_max)) {
    const auto began = std::chrono::steady_clock::now();
    std::string ended;
    try {
      ended = run_console_once(arguments_, stop);
    } catch (const std::system_error& error) {
      return spdlog::error("cannot start the console: {}. Start it with `tally console`.", error.what());
    }
    if (stop.stop_requested()) return;
    if (std::chrono::steady_clock::now() - began > pause_max) pause = pause_min;
    spdlog::warn("the console ended ({}); restarting it in {} s", ended, pause.count());
    for (auto left = std::chrono::milliseconds(pause); left.count() > 0 && !stop.stop_requested(); left -= console_poll_interval)
      std::this_thread::sleep_for(console_poll_interval);
  }
}

}  // namespace tally
