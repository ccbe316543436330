// Generates a minimal FIX 4.4 data dictionary (XML), which QuickFIX needs to parse repeating groups. All numbers are FIX tags.
#include "venues/fix/engine/dictionary.hpp"

#include <set>
#include <vector>

namespace tally {
namespace {

// A repeating group: its NumInGroup tag, the tags of one entry, and its nested groups. The first tag delimits the entries.
struct Group {
  int count;
  std::vector<int> fields;
  std::vector<Group> groups;
};

// A message: its MsgType (35), its plain tags and its repeating groups.
struct Layout {
  const char* type;
  std::vector<int> fields;
  std::vector<Group> groups;
};

const std::vector<int> header = {8, 9, 35, 49, 56, 115, 128, 34, 50, 142, 57, 143, 116, 144, 129, 145, 43, 97, 52, 122, 369};
const std::vector<int> trailer = {93, 89, 10};

const std::vector<Layout>& layouts() {
  static const Group parties{453, {448, 447, 452}, {{802, {523, 803}, {}}}};
  static const std::vector<Group> report_groups = {parties,
                                                   {382, {375, 337, 437, 438, 655}, {}},  // contra brokers
                                                   {454, {455, 456}, {}},                 // alternative security IDs
                                                   {864, {865, 866, 867, 868}, {}},       // instrument events
                                                   {232, {233, 234}, {}},                 // stipulations
                                                   {518, {519, 520, 521}, {}},            // contract amounts
                                                   {136, {137, 138, 139, 891}, {}},       // fees
                                                   {768, {769, 770, 771}, {}}};           // regulatory timestamps
  static const Group sides{552,
                           {54,  37,  198, 11,  526, 66,  1,   660, 581, 81,  578, 579, 821, 15,  376, 377, 528, 529,
                            582, 40,  18,  483, 336, 625, 943, 12,  13,  479, 497, 381, 157, 230, 158, 159, 738, 920,
                            921, 922, 238, 237, 118, 119, 155, 156, 77,  58,  354, 355, 752, 825, 826, 591, 70},
                           {parties, {136, {137, 138, 139, 891}, {}}, {518, {519, 520, 521}, {}}, {232, {233, 234}, {}}}};
  static const std::vector<int> price_fields = {15,  270, 271, 272, 273, 274, 275, 336, 625,  276, 277, 282,
                                                283, 284, 286, 59,  432, 126, 110, 18,  287,  37,  299, 288,
                                                289, 346, 290, 546, 811, 58,  354, 355, 1023, 1020};
  static const auto market_data_group = [](std::vector<int> first) {
    first.insert(first.end(), price_fields.begin(), price_fields.end());
    return Group{268, std::move(first), {}};
  };
  static const std::vector<Layout> all = {
      {"0", {112}, {}},
      {"1", {112}, {}},
      {"2", {7, 16}, {}},
      {"3", {45, 371, 372, 373, 58}, {}},
      {"4", {123, 36}, {}},
      {"5", {58}, {}},
      {"A", {98, 108, 141, 553, 554}, {{384, {372, 385}, {}}}},
      {"8", {37, 11, 17, 150, 39}, report_groups},
      {"9", {37, 11, 41, 39, 434, 102, 58}, {}},
      {"D", {11, 55, 54, 60, 38, 40}, {parties}},
      {"F", {41, 11, 55, 54, 60, 38}, {parties}},
      {"G", {41, 11, 55, 54, 60, 38, 40}, {parties}},
      {"H", {11, 55, 54, 790}, {parties}},
      {"AF", {584, 585}, {parties}},
      {"j", {45, 372, 379, 380, 58}, {}},
      {"AD", {568, 569}, {parties}},
      {"V", {262, 263, 264, 265}, {{267, {269}, {}}, {146, {55, 48, 22, 207}, {}}}},
      {"W", {262, 55}, {market_data_group({269})}},
      {"X", {262}, {market_data_group({279, 285, 269, 278, 280, 55, 48, 22, 207, 291, 292})}},
      {"Y", {262, 281, 58}, {}},
      {"AN", {710, 724, 1, 581, 715, 60}, {parties}},
      {"AO", {721, 710, 727, 728, 729}, {parties, {454, {455, 456}, {}}}},
      {"AP",
       {721, 710, 727, 728, 55},
       {parties, {454, {455, 456}, {}}, {702, {703, 704, 705, 706}, {{539, {524, 525, 538}, {}}}}, {753, {707, 708}, {}}}},
      {"AQ", {568, 749, 750}, {}},
      {"AE", {571, 17, 55, 32, 31, 60}, {sides, {454, {455, 456}, {}}, {768, {769, 770, 771}, {}}}}};
  return all;
}

std::string name_of(int field) { return "F" + std::to_string(field); }

void add_fields(const std::vector<int>& fields, std::set<int>& used_tags, std::string& xml) {
  for (const int field : fields) {
    used_tags.insert(field);
    xml += "<field name='" + name_of(field) + "' required='N'/>";
  }
}

void add_groups(const std::vector<Group>& groups, std::set<int>& used_tags, std::string& xml) {
  for (const Group& group : groups) {
    used_tags.insert(group.count);
    xml += "<group name='" + name_of(group.count) + "' required='N'>";
    add_fields(group.fields, used_tags, xml);
    add_groups(group.groups, used_tags, xml);
    xml += "</group>";
  }
}

}  // namespace

std::string fix_data_dictionary() {
  std::set<int> used_tags;
  std::string xml = "<fix major='4' minor='4' type='FIX'>\n<header>";
  add_fields(header, used_tags, xml);
  xml += "</header>\n<messages>\n";
  for (const Layout& message : layouts()) {
    xml += std::string("<message name='M") + message.type + "' msgtype='" + message.type + "' msgcat='app'>";
    add_fields(message.fields, used_tags, xml);
    add_groups(message.groups, used_tags, xml);
    xml += "</message>\n";
  }
  xml += "</messages>\n<trailer>";
  add_fields(trailer, used_tags, xml);
  xml += "</trailer>\n<components/>\n<fields>\n";
  for (const int field : used_tags)
    xml += "<field number='" + std::to_string(field) + "' name='" + name_of(field) + "' type='STRING'/>\n";
  return xml + "</fields>\n</fix>\n";
}

}  // namespace tally
