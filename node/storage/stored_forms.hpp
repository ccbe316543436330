// Serialization of types that occur only in caches. Include this header before storing or reading a state that contains them.
#pragma once

#include <bit>
#include <unordered_map>

#include "messages/stored.hpp"
#include "messages/stored_codec.hpp"
#include "persistence/wire.hpp"

namespace tally {

template <>
struct StoredForm<double> {
  static void store(double value, StoreWriter& out) { stored::store(std::bit_cast<std::uint64_t>(value), out); }
  static void read(StoreReader& in, double& value) { value = std::bit_cast<double>(stored::read_new<std::uint64_t>(in)); }
};

template <class Key, class Value>
struct StoredForm<std::unordered_map<Key, Value>> {
  using Rows = std::vector<std::pair<Key, Value>>;

  static void store(const std::unordered_map<Key, Value>& map, StoreWriter& out) {
    stored::store(Rows(map.begin(), map.end()), out);
  }
  static void read(StoreReader& in, std::unordered_map<Key, Value>& map) {
    const auto rows = stored::read_new<Rows>(in);
    map = {rows.begin(), rows.end()};
  }
};

// A message is wrapped in a journal entry, because that format records its type and version.
template <>
struct StoredForm<Message> {
  static void store(const Message& message, StoreWriter& out) {
    Entry entry;
    entry.offset = entry.correlation = 1;
    entry.events.push_back({EntityRef{}, 0, message});
    std::vector<std::byte> bytes;
    store_entry(entry, bytes);
    stored::store_text(wire::text_of(bytes), out);
  }
  static void read(StoreReader& in, Message& message) {
    message = read_entry(wire::bytes_of(stored::read_new<std::string>(in))).events.at(0).body;
  }
};

}  // namespace tally
