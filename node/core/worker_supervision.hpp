// The view of all workers of this process, for the status, the supervision tree and the heartbeat. Internal.
#pragma once

#include <functional>
#include <optional>

#include "node/core/health.hpp"

namespace tally {

// Returns the workers sorted by account and name. Never waits for a worker.
std::vector<WorkerHealth> worker_statuses();

// Returns WORKER_FAILING or WORKER_SILENT, or nothing if the worker is neither.
std::optional<HealthProblem> problem_of_worker(const WorkerHealth& worker);

void wake_workers(std::string_view name);

// Worker::stop() calls `escalate` if its worker stays silent, and then goes on waiting.
void on_unstoppable_worker(std::function<void(const std::string& name)> escalate);
void escalate_hung_worker(const std::string& name);  // calls `escalate` immediately

}  // namespace tally
