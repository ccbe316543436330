// The verdict on a journal's checksums and hash chain, shared by `journal verify` and `replay --verify`.
#pragma once

#include "persistence/verify.hpp"

namespace tally {

// Throws CommandFailed with the first damage.
void require_sound(const VerifyReport& report);

}  // namespace tally
