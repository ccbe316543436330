// Functions on the wire format of FIX messages. C++14, like the rest of the QuickFIX wrapper.
#pragma once

#include <string>

#include "venues/fix/engine/fix_session.hpp"

namespace tally {

// Parses a message, skipping anything that is not "tag=value".
FixMessage read_fix_text(const std::string& text);

// Masks the Password (554), keeping the message's length and updating its checksum.
std::string without_password(std::string text);

}  // namespace tally
