// Detects inputs that come from the venue (broker), which are exempt from backpressure. A message type's `about.speaker` names
// its sender.
#include "messages/never_refused.hpp"

namespace tally {

bool from_venue(const Message& input) {
  return visit_message(
      []<class M>(const M&) {
        if constexpr (requires { M::about; })
          return M::about.speaker == Speaker::venue;
        else
          return false;
      },
      input);
}

}  // namespace tally
