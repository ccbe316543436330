#include "messages/message.hpp"

#include <memory>

#include "messages/assert.hpp"

namespace tally {
namespace {

// The index of a std::variant, which libstdc++ keeps in a private base class.
template <class... Ms>
auto& stored_index(std::variant<Ms...>& variant) {
  return ((std::__detail::__variant::_Variant_base<Ms...>&)variant)._M_index;
}

// Replaces an empty Opaque, as emplace<M>() would. That function walks through a nested union for each earlier alternative, which
// takes minutes to compile for all of them, and is slow in an unoptimized build. If M's constructor throws, no value remains.
template <class M, class... Arguments>
void replace_empty(AnyMessage& empty, Arguments&&... arguments) {
  auto& index = stored_index(empty);
  using Index = std::remove_reference_t<decltype(index)>;
  void* storage = std::get_if<alternative_of<Opaque>>(&empty);
  TALLY_ASSERT(storage == &empty);  // also for Message::address()
  std::destroy_at(static_cast<Opaque*>(storage));
  index = static_cast<Index>(std::variant_npos);
  ::new (storage) M(std::forward<Arguments>(arguments)...);
  index = static_cast<Index>(alternative_of<M>);
}

template <class M>
[[gnu::flatten]] void move_into(AnyMessage& empty, void* body) {
  replace_empty<M>(empty, std::move(*static_cast<M*>(body)));
}

template <class M>
void copy_into(AnyMessage& empty, const void* body) {
  replace_empty<M>(empty, *static_cast<const M*>(body));
}

template <class>
struct Constructors;
template <class... Ms>
struct Constructors<std::variant<Ms...>> {
  static constexpr std::array move{move_into<Ms>...};
  static constexpr std::array copy{copy_into<Ms>...};
  static constexpr std::array reset{&replace_empty<Ms>...};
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

void* Message::reset(std::size_t alternative) {
  const auto construct = Constructors<AnyMessage>::reset.at(alternative);
  emplace<alternative_of<Opaque>>();
  construct(*this);
  return static_cast<AnyMessage*>(this);
}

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
