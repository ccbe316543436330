// A vendor's symbol as a product name: "^GSPC" is GSPC, "EURUSD=X" is EURUSD-X, and "BRK B" is BRK-B.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace tally {

// Other invalid characters are kept, so that ProductId reports them.
inline std::string product_name_of(std::string_view symbol) {
  std::string name;
  bool separated = false;
  for (const char letter : symbol) {
    const bool separates = std::string_view("^=$!&+,() ").find(letter) != std::string_view::npos;
    if (!separates && separated && !name.empty()) name += '-';
    if (!separates) name += letter;
    separated = separates;
  }
  return name.empty() ? std::string(symbol) : name;
}

// Splits [PRODUCT=]FILE, where both parts may contain an equals sign. The product is empty if there is none.
inline std::pair<std::string, std::string> split_product_and_file(const std::string& argument) {
  std::error_code unreadable;
  const std::size_t first = argument.find('=');
  if (first == std::string::npos || std::filesystem::exists(argument, unreadable)) return {"", argument};
  std::size_t equals = first;
  while (equals != std::string::npos && !std::filesystem::exists(argument.substr(equals + 1), unreadable))
    equals = argument.find('=', equals + 1);
  if (equals == std::string::npos) equals = first;
  return {product_name_of(argument.substr(0, equals)), argument.substr(equals + 1)};
}

}  // namespace tally
