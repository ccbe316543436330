// The elements of a workbook's XML parts. Each is parsed on its own, because the tree of a whole sheet would take many times the
// memory of its text. Namespace prefixes are ignored.
#pragma once

#include <functional>
#include <pugixml.hpp>
#include <stdexcept>
#include <string_view>

namespace tally {

struct WorkbookDamage : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline std::string_view local_xml_name(std::string_view name) { return name.substr(name.find(':') + 1); }

// Removes the first element with this name, and all text before it, from `xml`. Returns the element with its tags, or an empty
// view if there is none. Throws WorkbookDamage.
std::string_view take_xml_element(std::string_view& xml, std::string_view name);

// Throws WorkbookDamage.
void for_each_xml_element(std::string_view xml, std::string_view name, const std::function<void(pugi::xml_node)>& visit);

}  // namespace tally
