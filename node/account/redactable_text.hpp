// Text of a trace record, stored as typed pieces so that names, quantities and prices can be redacted on export.
#pragma once

#include <concepts>
#include <string>
#include <variant>
#include <vector>

#include "messages/decimal.hpp"
#include "messages/ids.hpp"

namespace tally {

class RedactableText {
 public:
  struct Name {
    const char* kind;  // "product"
    std::string text;
  };
  struct Amount {  // a quantity of a product
    Quantity quantity;
    bool with_sign = false;
  };
  struct Figure {  // a price, money or a ratio
    std::string text;
  };
  using Piece = std::variant<std::string, Name, Amount, Figure>;

  RedactableText() = default;
  RedactableText(const char* literal) : pieces_{std::string(literal)} {}

  RedactableText& operator<<(const Piece& piece) {
    pieces_.push_back(piece);
    return *this;
  }
  RedactableText& operator<<(const char* literal) { return *this << Piece(std::string(literal)); }
  RedactableText& operator<<(Quantity quantity) { return *this << Piece(Amount{quantity}); }
  template <class Decimal>
  requires std::same_as<Decimal, Price> || std::same_as<Decimal, Money> || std::same_as<Decimal, Ratio> RedactableText&
  operator<<(Decimal figure) {
    return *this << Piece(Figure{figure.text()});
  }
  RedactableText& operator<<(ProductId product) { return *this << Piece(Name{"product", std::string(product.text())}); }
  RedactableText& operator<<(const BatchId& batch) { return *this << Piece(Name{"batch", text_of(batch)}); }
  RedactableText& operator<<(const ClientOrderId& order) { return *this << Piece(Name{"order", std::string(order.text())}); }
  RedactableText& operator<<(const VenueOrderId& order) { return *this << Piece(Name{"venue-order", std::string(order.text())}); }

  const std::vector<Piece>& pieces() const { return pieces_; }
  std::string text() const;

 private:
  std::vector<Piece> pieces_;
};

inline RedactableText::Piece with_sign(Quantity quantity) { return RedactableText::Amount{quantity, true}; }
std::string text_of(const RedactableText::Amount& amount);

}  // namespace tally
