// A FIX message as it stands on the wire, and its fields. C++14, as the engine.
#pragma once

#include <string>

#include "venues/fix/engine/fix_session.hpp"

namespace tally {

// What is no "tag=value" is left out.
FixMessage read_fix_text(const std::string& text);

// The same with the password (554) blanked, of the same length and with the right checksum.
std::string without_password(std::string text);

}  // namespace tally
