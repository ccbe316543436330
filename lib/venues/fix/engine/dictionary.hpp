// What the library wants to know of FIX 4.4: the messages that are used, and the groups that stand in them. All fields are text:
// whoever reads a value judges it, and no fill is refused for the form of another field.
#pragma once

#include <string>

namespace tally {

std::string fix_data_dictionary();  // XML

}  // namespace tally
