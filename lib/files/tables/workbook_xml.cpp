// Finds the start and end tags of an element in a workbook's XML, and passes the text between them to pugixml.
#include "files/tables/workbook_xml.hpp"

#include <string>

namespace tally {

std::string_view take_xml_element(std::string_view& xml, std::string_view name) {
  for (std::size_t start = xml.find('<'); start != std::string_view::npos; start = xml.find('<', start + 1)) {
    const std::string_view tag = xml.substr(start + 1, xml.find_first_of(" \t\r\n/><", start + 1) - start - 1);
    if (local_xml_name(tag) != name) continue;
    std::size_t end = xml.find_first_of("\"'>", start);
    while (end != std::string_view::npos && xml[end] != '>') {  // a value may contain '>'
      end = xml.find(xml[end], end + 1);
      if (end != std::string_view::npos) end = xml.find_first_of("\"'>", end + 1);
    }
    if (end != std::string_view::npos && xml[end - 1] != '/') end = xml.find('>', xml.find("</" + std::string(tag) + '>', end));
    if (end == std::string_view::npos) throw WorkbookDamage("the element " + std::string(name) + " has no end");
    const std::string_view element = xml.substr(start, end + 1 - start);
    xml.remove_prefix(end + 1);
    return element;
  }
  return {};
}

void for_each_xml_element(std::string_view xml, std::string_view name, const std::function<void(pugi::xml_node)>& visit) {
  constexpr std::size_t element_bytes_max = std::size_t{1} << 20;
  pugi::xml_document document;
  for (std::string_view element = take_xml_element(xml, name); !element.empty(); element = take_xml_element(xml, name)) {
    if (element.size() > element_bytes_max) throw WorkbookDamage("the element " + std::string(name) + " is larger than 1 MiB");
    const auto parsed = document.load_buffer(element.data(), element.size(), pugi::parse_default | pugi::parse_ws_pcdata_single,
                                             pugi::encoding_utf8);
    if (!parsed) throw WorkbookDamage(parsed.description());
    visit(document.first_child());
  }
}

}  // namespace tally
