// Message has its own constructors and its own visit. They must agree with the std::variant that it still is.
#include "messages/message.hpp"

#include "tests/support/catch.hpp"
#include "tests/messages/random_message.hpp"

using namespace tally;

TEST_CASE("Every message survives copying, moving and assignment, also over another type") {
  Message previous;
  for (const CatalogRow& row : catalog()) {
    INFO(row.name);
    const Message original = test::random_message(row, 1, true);
    Message copy = original;
    CHECK(test::same(copy, original));
    const Message moved = std::move(copy);
    CHECK(test::same(moved, original));
    Message same_type = test::random_message(row, 2, true);
    same_type = original;
    CHECK(test::same(same_type, original));
    previous = original;
    CHECK(test::same(previous, original));
  }
}

TEST_CASE("A message is copied from an lvalue and moved from an rvalue") {
  Opaque body{7, 1, std::vector<std::byte>(40)};
  const std::byte* bytes = body.bytes.data();
  const Message copied = body;
  CHECK(body.bytes.data() == bytes);
  CHECK(std::get<Opaque>(copied).bytes == body.bytes);
  const Message moved = std::move(body);
  CHECK(std::get<Opaque>(moved).bytes.data() == bytes);
}

TEST_CASE("visit_message reaches the same object as std::visit") {
  const auto identify = []<class M>(M& body) { return std::pair<std::size_t, const void*>(alternative_of<M>, &body); };
  for (const CatalogRow& row : catalog()) {
    Message message = test::random_message(row, 1);
    CHECK(visit_message(identify, message) == std::visit(identify, message));
    CHECK(visit_message([]<class M>(M&) { return std::is_const_v<M>; }, std::as_const(message)));
  }
}

TEST_CASE("get_if finds the held message, and no other type") {
  for (const CatalogRow& row : catalog()) {
    INFO(row.name);
    Message message = test::random_message(row, 1);
    CHECK(visit_message([&]<class M>(M& body) { return get_if<M>(&message) == &body; }, message));
    CHECK(get_if<DepositFunds>(&std::as_const(message)) == std::get_if<DepositFunds>(&message));
  }
  CHECK(get_if<DepositFunds>(static_cast<const Message*>(nullptr)) == nullptr);
}
