// The notifier: it follows an account's alerts from a process of its own, and delivers each at least once to every destination.
//
// One thread reads from the node. Each destination and the dead man's switch have a worker, so one that hangs delays no other.
#pragma once

#include <functional>

#include "app/notify/settings.hpp"
#include "node/core/where.hpp"

namespace tally {

// Runs until `stop` returns true, and waits for a node that is down. `from` is where a new destination starts. Throws Failure if
// the request itself is invalid.
void run_notifier(const Where& where, const NotifySettings& settings, const std::string& from, const std::function<bool()>& stop);

}  // namespace tally
