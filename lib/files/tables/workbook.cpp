// Chooses a sheet of an .xlsx workbook, and writes its cells as CSV.
#include "files/tables/workbook.hpp"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/algorithm/string/replace.hpp>
#include <charconv>
#include <map>

#include "files/tables/table_reading.hpp"
#include "files/tables/workbook_numbers.hpp"
#include "files/tables/workbook_xml.hpp"

namespace tally {
namespace {

constexpr std::size_t sheets_max = 1'000, sheet_rows_max = 1'048'576, sheet_columns_max = 16'384;

// An error quotes this text only if the cell is needed.
constexpr std::string_view uncalculated_formula = "formula without a result: recalculate and save";

struct WorkbookSheet {
  std::string name, part;
  bool visible = true;
};

// The filled columns of a sheet.
struct SheetExtent {
  std::size_t first = sheet_columns_max, end = 0;
  bool has_table = false;  // some row has two cells, unlike a sheet of notes
};

pugi::xml_node xml_child(pugi::xml_node node, std::string_view name) {
  return node.find_child([&](pugi::xml_node child) { return local_xml_name(child.name()) == name; });
}

// A string is one text, or several runs with their own fonts.
std::string workbook_string(pugi::xml_node string) {
  std::string text = xml_child(string, "t").text().get();
  for (const pugi::xml_node run : string.children())
    if (local_xml_name(run.name()) == "r") text += xml_child(run, "t").text().get();
  boost::replace_all(text, "_x000D_", "");
  return text;
}

std::size_t column_of_reference(std::string_view reference) {
  std::size_t number = 0;
  for (const char letter : reference.substr(0, 4)) {
    if (letter < 'A' || letter > 'Z') break;
    number = number * 26 + static_cast<std::size_t>(letter - 'A' + 1);
  }
  return number - 1;
}

// Quotes every separator that the table reader may try, and keeps the row on one line.
void append_sheet_cell(std::string& csv, std::string_view cell) {
  const bool quoted = cell.find_first_of(",;|\"[{") != std::string_view::npos;
  if (quoted) csv += '"';
  for (const char letter : cell) csv.append(letter == '"' ? 2 : 1, static_cast<unsigned char>(letter) < ' ' ? ' ' : letter);
  if (quoted) csv += '"';
}

class WorkbookReader {
 public:
  WorkbookReader(const std::filesystem::path& file, const WorkbookParts& part) : file_(file), part_(part) {
    const std::string workbook = part(workbook_part);
    const auto has_flag = [&](std::string_view element, const char* name) {
      bool is_set = false;
      for_each_xml_element(workbook, element, [&](pugi::xml_node node) { is_set = node.attribute(name).as_bool(); });
      return is_set;
    };
    awaits_calculation_ = has_flag("calcPr", "fullCalcOnLoad");
    numbers_ = WorkbookNumbers(part("xl/styles.xml"), has_flag("workbookPr", "date1904"));
    list_sheets(workbook);
    for_each_xml_element(part("xl/sharedStrings.xml"), "si", [&](pugi::xml_node string) {
      strings_ += workbook_string(string);
      string_starts_.push_back(static_cast<std::uint32_t>(strings_.size()));
    });
  }

  std::string csv(const std::vector<std::string>& wanted, const std::string& product) const {
    std::map<std::string, const WorkbookSheet*> found;
    for (const std::string& name : wanted)
      for (const WorkbookSheet& sheet : sheets_)
        if (boost::iequals(sheet.name, name)) found[sheet.name] = &sheet;
    for (const WorkbookSheet& sheet : sheets_) {
      if (!boost::iequals(sheet.name, product)) continue;
      if (!found.empty() && !found.contains(sheet.name))
        throw InputError(InputProblem::contradiction, file_.string(), 0,
                         "--sheet names '" + found.begin()->first + "', but " + product + " has its own sheet. Omit --sheet");
      found = {{sheet.name, &sheet}};
    }
    if (found.size() > 1)
      throw InputError(InputProblem::contradiction, file_.string(), 0,
                       "--sheet names both '" + found.begin()->first + "' and '" + found.rbegin()->first +
                           "' of this workbook. Name each sheet of prices like its product, or save one as a file of its own");
    if (!found.empty()) {
      const std::string xml = part_(found.begin()->second->part);
      return csv_of(xml, extent_of(xml));
    }
    std::vector<std::string> tables;
    std::string chosen;
    SheetExtent chosen_extent;
    for (const WorkbookSheet& sheet : sheets_) {
      std::string xml = sheet.visible ? part_(sheet.part) : "";
      const SheetExtent extent = extent_of(xml);
      if (extent.has_table) tables.push_back(sheet.name);
      if (!extent.has_table && chosen_extent.end > 0) continue;
      chosen = std::move(xml);
      chosen_extent = extent;
    }
    if (wanted.empty() && tables.size() <= 1) return csv_of(chosen, chosen_extent);
    const std::string doubt = wanted.empty() ? "the workbook has several sheets with data: " + quoted_names(tables)
                                             : "the workbook has no sheet '" + wanted.front() + "'. " +
                                                   (tables.empty() ? "It has no data" : "It has " + quoted_names(tables));
    if (!wanted.empty()) throw InputError(InputProblem::no_value, file_.string(), 0, doubt + ". Correct --sheet");
    throw UnclearTable(file_.string(), 0, doubt + ". Choose one with --sheet", {{"Which sheet has the table?", "sheet", tables}});
  }

 private:
  using Cells = std::map<std::size_t, std::string>;  // the filled ones, by column

  void list_sheets(const std::string& workbook) {
    std::map<std::string, std::string> targets;
    for_each_xml_element(part_("xl/_rels/workbook.xml.rels"), "Relationship", [&](pugi::xml_node link) {
      if (targets.size() == 2 * sheets_max) throw WorkbookDamage("too many parts");
      const std::string target = link.attribute("Target").value();
      targets[link.attribute("Id").value()] = target.starts_with('/') ? target.substr(1) : "xl/" + target;
    });
    for_each_xml_element(workbook, "sheet", [&](pugi::xml_node sheet) {
      const auto id = sheet.find_attribute([](pugi::xml_attribute one) { return local_xml_name(one.name()) == "id"; });
      const auto target = targets.extract(id.value());
      if (!target) throw WorkbookDamage("a sheet is missing");
      const std::string_view state = sheet.attribute("state").as_string("visible");
      sheets_.push_back({sheet.attribute("name").value(), target.mapped(), state == "visible"});
    });
  }

  std::string_view shared_string(std::string_view stored) const {
    std::size_t index = SIZE_MAX;
    std::from_chars(stored.begin(), stored.end(), index);
    if (index >= string_starts_.size() - 1) throw WorkbookDamage("a cell refers to a text that is missing");
    return std::string_view(strings_).substr(string_starts_[index], string_starts_[index + 1] - string_starts_[index]);
  }

  std::string text_of_cell(pugi::xml_node cell) const {
    const std::string_view type = cell.attribute("t").as_string("n"), stored = xml_child(cell, "v").text().get();
    if (type == "inlineStr") return workbook_string(xml_child(cell, "is"));
    // A program that cannot calculate stores nothing or zero, and asks the spreadsheet to calculate the workbook.
    if (xml_child(cell, "f") && ((stored.empty() && type != "str") || (stored == "0" && awaits_calculation_)))
      return std::string(uncalculated_formula);
    if (stored.empty()) return {};
    if (type == "s") return std::string(shared_string(stored));
    if (type == "b") return stored == "0" ? "FALSE" : "TRUE";
    return type == "n" ? numbers_.text(stored, cell.attribute("s").as_uint()) : std::string(stored);
  }

  void check_size(std::size_t bytes) const {
    if (bytes > workbook_bytes_max) throw TextFileError(file_.filename().string() + ' ' + workbook_too_large_text());
  }

  // A row or a cell without a position follows the previous one.
  void for_each_row(std::string_view xml, const std::function<void(std::size_t, const Cells&)>& visit) const {
    std::size_t number = 0, text_bytes = 0;
    for_each_xml_element(take_xml_element(xml, "sheetData"), "row", [&](pugi::xml_node row) {
      const std::size_t previous = std::exchange(number, row.attribute("r").as_ullong(number + 1));
      if (number <= previous || number > sheet_rows_max) throw WorkbookDamage("a row has an invalid number");
      Cells cells;
      std::size_t next = 0;
      for (const pugi::xml_node cell : row.children()) {
        if (local_xml_name(cell.name()) != "c") continue;
        const std::size_t column = cell.attribute("r") ? column_of_reference(cell.attribute("r").value()) : next;
        if (column < next || column >= sheet_columns_max) throw WorkbookDamage("a cell has an invalid position");
        next = column + 1;
        std::string text = text_of_cell(cell);
        check_size(text_bytes += text.size());  // many cells can share one long string
        if (!text.empty()) cells.emplace(column, std::move(text));
      }
      if (!cells.empty()) visit(number, cells);
    });
  }

  SheetExtent extent_of(std::string_view xml) const {
    SheetExtent extent;
    for_each_row(xml, [&](std::size_t, const Cells& cells) {
      extent = {std::min(extent.first, cells.begin()->first), std::max(extent.end, cells.rbegin()->first + 1),
                extent.has_table || cells.size() > 1};
    });
    return extent;
  }

  std::string csv_of(std::string_view xml, const SheetExtent& extent) const {
    std::string csv = "\xEF\xBB\xBF";  // marks it as UTF-8
    std::size_t line = 1;
    for_each_row(xml, [&](std::size_t number, const Cells& cells) {
      csv.append(number - std::exchange(line, number), '\n');
      std::size_t column = extent.first;
      for (const auto& [at, text] : cells) {
        csv.append(at - std::exchange(column, at), ',');
        check_size(csv.size() + text.size());
        append_sheet_cell(csv, text);
      }
      csv.append(extent.end - 1 - column, ',');
    });
    csv += '\n';
    return csv;
  }

  const std::filesystem::path& file_;
  const WorkbookParts& part_;
  std::vector<WorkbookSheet> sheets_;
  WorkbookNumbers numbers_{"", false};
  std::string strings_;  // all shared strings, joined
  std::vector<std::uint32_t> string_starts_{0};
  bool awaits_calculation_ = false;
};

}  // namespace

std::string sheet_as_csv(const std::filesystem::path& file, const std::vector<std::string>& wanted, const WorkbookParts& part,
                         const std::string& product) try {
  return WorkbookReader(file, part).csv(wanted, product);
} catch (const WorkbookDamage& damage) {
  throw TextFileError(file.filename().string() + " is a damaged workbook (" + damage.what() +
                      "). Save it again, or export the sheet as CSV");
}

}  // namespace tally
