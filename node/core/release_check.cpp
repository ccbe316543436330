// Compares the releases of a node and its processes.
#include "node/core/release_check.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <boost/json.hpp>

#include "messages/codes.hpp"
#include "node/core/health.hpp"

namespace tally {
namespace {

std::string both_releases_text(std::string_view process, std::string_view release, std::string_view node_release) {
  return fmt::format("{} runs Tallystick {}, but the node runs {}", process, release, node_release);
}

}  // namespace

std::string release_in(const boost::json::object& line) {
  constexpr std::size_t release_bytes_max = 32;
  const boost::json::value* stated = line.if_contains(release_key);
  return std::string(stated && stated->is_string() ? std::string_view(stated->get_string()).substr(0, release_bytes_max)
                                                   : unstated_release);
}

std::string release_mismatch(std::string_view process, std::string_view release, std::string_view node_release) {
  if (release == node_release) return "";
  return both_releases_text(process, release, node_release) +
         ". Install the same version for both, and restart the one that you replaced";
}

void report_version_mismatch(NodeHealth& health, std::string_view process, std::string_view release,
                             std::string_view node_release) {
  if (release == node_release || std::ranges::contains(health.problems, text_of(Code::VERSION_MISMATCH), &HealthProblem::code))
    return;
  health.problems.push_back(
      problem_of(Code::VERSION_MISMATCH, both_releases_text(process, release, node_release) + ". Its figures may be wrong."));
}

}  // namespace tally
