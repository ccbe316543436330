#include "venues/fix/engine/fix_text.hpp"

#include <cstdio>
#include <cstdlib>

namespace tally {
namespace {

const char end_of_field = '\x01';

std::string checksum_of(const std::string& text, std::size_t end) {
  unsigned sum = 0;
  for (std::size_t i = 0; i < end; ++i) sum += static_cast<unsigned char>(text[i]);
  char digits[4];
  std::snprintf(digits, sizeof digits, "%03u", sum % 256u);
  return digits;
}

}  // namespace

FixMessage read_fix_text(const std::string& text) {
  FixMessage message;
  std::size_t begin = 0;
  while (begin < text.size()) {
    std::size_t end = text.find(end_of_field, begin);
    if (end == std::string::npos) end = text.size();
    const std::size_t equals = text.find('=', begin);
    if (equals != std::string::npos && equals < end) {
      const int tag = std::atoi(text.c_str() + begin);
      const std::string value = text.substr(equals + 1, end - equals - 1);
      if (tag == 35) message.type = value;
      if ((tag == 43 || tag == 97) && value == "Y") message.repeated = true;
      if (tag > 0) message.fields.push_back({tag, value});
    }
    begin = end + 1;
  }
  return message;
}

std::string without_password(std::string text) {
  const std::string key = std::string(1, end_of_field) + "554=";
  const std::size_t found = text.find(key);
  if (found == std::string::npos) return text;
  for (std::size_t i = found + key.size(); i < text.size() && text[i] != end_of_field; ++i) text[i] = '*';
  const std::size_t trailer = text.rfind(std::string(1, end_of_field) + "10=");
  if (trailer != std::string::npos && trailer + 7 <= text.size()) text.replace(trailer + 4, 3, checksum_of(text, trailer + 1));
  return text;
}

}  // namespace tally
