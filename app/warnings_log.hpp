// Logging setup for a program whose results go to standard output. Only warnings and errors are logged, to standard error.
#pragma once

#include <spdlog/sinks/stdout_color_sinks.h>
#include <spdlog/spdlog.h>

#include <string>

namespace tally {

inline void log_warnings_alone(const std::string& program) {
  spdlog::set_default_logger(spdlog::stderr_color_mt(program));
  spdlog::set_level(spdlog::level::warn);
  spdlog::set_pattern(program + ": %v");
}

}  // namespace tally
