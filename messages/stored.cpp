#include "messages/stored.hpp"

#include <array>

#include "messages/earlier_versions.hpp"
#include "messages/stored_codec.hpp"

namespace tally {
namespace {

using Read = void (*)(std::uint16_t version, std::span<const std::byte> payload, Message& message);

struct Reader {
  Read read = nullptr;
  std::uint16_t version = 0;
};

// Where `message` is an M already, its memory serves again.
template <class M>
void read_as(std::uint16_t version, std::span<const std::byte> payload, Message& message) {
  void* body = message.index() == alternative_of<M> ? const_cast<void*>(message.address()) : message.reset(alternative_of<M>);
  stored::read_payload(version, payload, *static_cast<M*>(body));
}

// By number; a hole reads as unknown.
constexpr auto readers = []<class... M>(boost::mp11::mp_list<M...>) {
  std::array<Reader, std::max({M::about.number...}) + 1> table{};
  ((table[M::about.number] = {read_as<M>, M::about.version}), ...);
  return table;
}(shape::Types{});

template <class M>
[[gnu::noinline]] void store_whole(const M& body, StoreWriter& out) {  // one copy for messages and for events
  stored::store(body, out);
}

void store_body(const Message& message, StoreWriter& out) {
  visit_message(
      [&]<class M>(const M& body) {
        if constexpr (std::same_as<M, Opaque>) {
          if (body.number == 0 || body.version == 0) throw StoredError("type number and version must be at least 1");
          out.reserve(body.bytes.size());
          out.put_bytes(body.bytes.data(), body.bytes.size());
        } else {
          store_whole(body, out);
        }
      },
      message);
}

// Which parts of the envelope are said by the first byte alone.
enum EntryShape : std::uint8_t { is_input = 1, begins_cascade = 2, has_producer = 4 };
constexpr std::uint8_t entry_shapes = is_input | begins_cascade | has_producer;

void store_envelope(const Entry& entry, StoreWriter& out) {
  const int shape = (entry.causation == 0 ? is_input : 0) | (entry.correlation == entry.offset ? begins_cascade : 0) |
                    (entry.producer.empty() ? 0 : has_producer);
  out.reserve(1 + 6 * varint_size_max);
  out.put_byte(static_cast<std::uint8_t>(shape));
  out.put_varint(entry.offset);
  out.put_varint(entry.term);
  // Differences modulo 2^64: every pair of numbers has one, and near ones are short.
  if (!(shape & is_input)) out.put_varint(entry.offset - entry.causation);
  if (!(shape & begins_cascade)) out.put_varint(entry.offset - entry.correlation);
  out.put_varint(zigzag(entry.at.ns));
  out.put_varint(zigzag(
      static_cast<std::int64_t>(static_cast<std::uint64_t>(entry.recorded_at.ns) - static_cast<std::uint64_t>(entry.at.ns))));
  if (shape & has_producer) stored::store_text(entry.producer, out);
}

// The body in the oldest version that can say it.
template <class M>
void store_fields(const M& body, OldestVersion oldest, StoreWriter& out) {
  const std::size_t count = oldest.fields;
  if (count == shape::member_count<M>) return store_whole(body, out);
  if constexpr (HasStoredForm<M>)
    if (oldest.version >= StoredForm<M>::since_version) return StoredForm<M>::store(body, out, count);
  std::size_t at = 0;
  shape::for_each_member<M>([&](auto member) {
    if (at++ < count) stored::store(body.*(member.pointer), out);
  });
}

[[gnu::noinline]] auto open_body(std::uint16_t number, std::uint16_t version, StoreWriter& out) {
  out.put_varint(number);
  out.put_varint(version);
  return out.open_payload();
}

void store_event(const Event& event, StoreWriter& out) {
  stored::store(event.stream, out);
  out.reserve(3 * varint_size_max);
  out.put_varint(event.stream_sequence);
  out.close_payload(visit_message(
      [&]<class M>(const M& body) {
        if constexpr (std::same_as<M, Opaque>) {
          const auto payload = open_body(body.number, body.version, out);
          store_body(event.body, out);
          return payload;
        } else {
          const OldestVersion said = oldest_version(body);
          const auto payload = open_body(M::about.number, said.version, out);
          if constexpr (M::about.version == 1) store_whole(body, out);
          else store_fields(body, said, out);
          return payload;
        }
      },
      event.body));
}

// A wide entry does not fit the cache. Most messages fill only the front of an Event, and the gaps defeat the processor's own
// prefetching.
[[gnu::always_inline]] inline void prefetch_ahead(const std::vector<Event>& events, const Event& current) {
  constexpr std::ptrdiff_t events_ahead = 4;
  constexpr std::size_t line_bytes = 64, front_bytes = 6 * line_bytes;
  if (&events.back() - &current < events_ahead) return;
  const auto* ahead = reinterpret_cast<const char*>(&current + events_ahead);
  for (std::size_t at = 0; at < front_bytes; at += line_bytes) __builtin_prefetch(ahead + at);
  __builtin_prefetch(ahead + sizeof(Event) - 1);  // the variant's index
}

void read_envelope(StoreReader& in, Entry& entry) {
  const std::uint8_t shape = in.take_byte();
  if (shape & ~entry_shapes) in.refuse("unknown entry flags");
  entry.offset = in.take_varint();
  entry.term = in.take_varint();
  entry.causation = shape & is_input ? 0 : entry.offset - in.take_varint();
  entry.correlation = shape & begins_cascade ? entry.offset : entry.offset - in.take_varint();
  entry.at.ns = unzigzag(in.take_varint());
  entry.recorded_at.ns =
      static_cast<std::int64_t>(static_cast<std::uint64_t>(entry.at.ns) + static_cast<std::uint64_t>(unzigzag(in.take_varint())));
  entry.producer.clear();
  if (shape & has_producer) stored::read(in, entry.producer);
  const bool canonical = (entry.causation == 0) == bool(shape & is_input) &&
                         entry.producer.empty() != bool(shape & has_producer) &&
                         (entry.correlation == entry.offset) == bool(shape & begins_cascade);
  if (!canonical) in.refuse("non-canonical envelope encoding");
}

void read_body(std::uint16_t number, std::uint16_t version, std::span<const std::byte> payload, Message& message) {
  if (payload.size() > payload_size_max) throw StoredError("payload larger than 16 MiB");
  if (number == 0 || version == 0) throw StoredError("type number and version must be at least 1");
  if (number < readers.size() && readers[number].read && version <= readers[number].version)
    readers[number].read(version, payload, message);
  else message = Opaque{number, version, std::vector(payload.begin(), payload.end())};
}

void read_event(StoreReader& in, Event& event) {
  stored::read(in, event.stream);
  event.stream_sequence = in.take_varint();
  const auto number = stored::read_number<std::uint16_t>(in);
  const auto version = stored::read_number<std::uint16_t>(in);
  read_body(number, version, in.take_bytes(in.take_varint()), event.body);
}

constexpr std::size_t event_size_min = 6;

}  // namespace

void store_message(const Message& message, std::vector<std::byte>& out) {
  StoreWriter writer;
  store_body(message, writer);
  if (writer.size() > payload_size_max) throw StoredError("payload larger than 16 MiB");
  writer.append_to(out);
}

Message read_message(std::uint16_t number, std::uint16_t version, std::span<const std::byte> payload) {
  Message message;
  read_body(number, version, payload, message);
  return message;
}

void store_entry(const Entry& entry, std::vector<std::byte>& out) {
  StoreWriter writer;
  store_envelope(entry, writer);
  writer.reserve(varint_size_max);
  writer.put_varint(entry.events.size());
  for (const Event& event : entry.events) {
    prefetch_ahead(entry.events, event);
    store_event(event, writer);
  }
  if (writer.size() > entry_size_max) throw StoredError("entry larger than 64 MiB");
  writer.append_to(out);
}

Entry read_entry(std::span<const std::byte> bytes) {
  Entry entry;
  read_entry(bytes, entry);
  return entry;
}

void read_entry(std::span<const std::byte> bytes, Entry& entry) {
  if (bytes.size() > entry_size_max) throw StoredError("entry larger than 64 MiB");
  StoreReader in(bytes);
  read_envelope(in, entry);
  const std::size_t count = in.take_count(event_size_min);
  entry.events.reserve(count);
  while (entry.events.size() < count) entry.events.emplace_back(EntityRef{}, 0);  // resize() would clear each whole event
  entry.events.resize(count);
  for (Event& event : entry.events) {
    prefetch_ahead(entry.events, event);
    read_event(in, event);
  }
  in.finish();
}

}  // namespace tally
