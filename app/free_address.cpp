#include "app/free_address.hpp"

#include <list>
#include <mutex>

#include "node/core/control/port_reservation.hpp"

namespace tally {

std::string free_address() {
  static std::mutex mutex;
  static std::list<PortReservation> until_exit;
  const std::lock_guard lock(mutex);
  return until_exit.emplace_back().address();
}

}  // namespace tally
