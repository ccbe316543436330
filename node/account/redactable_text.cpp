#include "node/account/redactable_text.hpp"

namespace tally {

std::string text_of(const RedactableText::Amount& amount) {
  return (amount.with_sign && amount.quantity > Quantity{} ? "+" : "") + amount.quantity.text();
}

std::string RedactableText::text() const {
  std::string text;
  for (const Piece& piece : pieces_)
    std::visit(
        [&]<class P>(const P& part) {
          if constexpr (std::same_as<P, std::string>)
            text += part;
          else if constexpr (std::same_as<P, Amount>)
            text += text_of(part);
          else
            text += part.text;
        },
        piece);
  return text;
}

}  // namespace tally
