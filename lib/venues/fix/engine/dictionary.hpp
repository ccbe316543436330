// A minimal FIX 4.4 data dictionary for QuickFIX, with only the messages that we use and their repeating groups. Every field is a
// string and is validated where it is read, so a fill is never rejected because an unrelated field is malformed.
#pragma once

#include <string>

namespace tally {

std::string fix_data_dictionary();  // XML

}  // namespace tally
