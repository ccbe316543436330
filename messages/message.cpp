#include "messages/message.hpp"

#include "messages/assert.hpp"

namespace tally {
namespace {

// The constructors start with an empty Opaque and replace it, because emplace() compiles far faster than variant's constructor.
constexpr std::size_t opaque_index = alternative_of<Opaque>;  // g++ 14 rejects this expression inside move_into()

template <class M>
[[gnu::flatten]] void move_into(AnyMessage& empty, void* body) {
  if (empty.index() != opaque_index) __builtin_unreachable();  // saves the dispatch to a destructor
  const void* held = &empty.emplace<alternative_of<M>>(std::move(*static_cast<M*>(body)));
  TALLY_ASSERT(held == &empty);  // for Message::address(); the optimizer proves it
}

template <class M>
void copy_into(AnyMessage& empty, const void* body) {
  empty.emplace<alternative_of<M>>(*static_cast<const M*>(body));
}

template <class M>
void* reset_to(AnyMessage& message) {
  return &message.emplace<alternative_of<M>>();
}

template <class>
struct Constructors;
template <class... Ms>
struct Constructors<std::variant<Ms...>> {
  static constexpr std::array move{move_into<Ms>...};
  static constexpr std::array copy{copy_into<Ms>...};
  static constexpr std::array reset{reset_to<Ms>...};
};

}  // namespace

Message::Message() noexcept = default;

// A source that an exception has left without a value gives the empty Opaque, which no journal accepts.
Message::Message(std::size_t alternative, void* moved) noexcept {
  if (alternative != std::variant_npos) Constructors<AnyMessage>::move[alternative](*this, moved);
}
Message::Message(std::size_t alternative, const void* copied) {
  if (alternative != std::variant_npos) Constructors<AnyMessage>::copy[alternative](*this, copied);
}

Message::Message(const Message& other) : Message(other.index(), other.address()) {}
Message::Message(Message&& other) noexcept : Message(other.index(), const_cast<void*>(other.address())) {}
Message::~Message() = default;

void* Message::reset(std::size_t alternative) { return Constructors<AnyMessage>::reset.at(alternative)(*this); }

Message& Message::operator=(Message&& other) noexcept {
  if (this == &other) return *this;
  emplace<alternative_of<Opaque>>();
  if (!other.valueless_by_exception()) Constructors<AnyMessage>::move[other.index()](*this, const_cast<void*>(other.address()));
  return *this;
}

Message& Message::operator=(const Message& other) {
  if (index() != other.index() || valueless_by_exception()) return *this = Message(other);
  visit_message([&]<class M>(M& body) { body = *static_cast<const M*>(other.address()); }, *this);  // reuses the memory of `body`
  return *this;
}

}  // namespace tally
