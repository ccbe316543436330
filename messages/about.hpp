// What every message says about itself, beside its one Boost.Describe line. Everything else (JSON, stored bytes,
// JSON Schema, the reference page, the topic table) is derived from these two.
#pragma once

#include <array>
#include <boost/describe.hpp>
#include <cstdint>
#include <string_view>

namespace tally {

// command: asks; an input from outside. intent / execution / ledger: the layers of the signal trader's audit log.
// risk, market and system stand beside them.
enum class Layer : std::uint8_t { command, intent, risk, execution, ledger, market, system };
BOOST_DESCRIBE_ENUM(Layer, command, intent, risk, execution, ledger, market, system)

// Who may say it to an account.
//   shard   nobody from outside: its entities, its feeds, its clock
//   person  a person or program, by a command
//   venue   the venue, through its port
enum class Speaker : std::uint8_t { shard, person, venue };

// A version before today's: the format that it came with (messages/formats.hpp), and how many fields it had.
struct EarlierVersion {
  std::uint16_t format = 1;
  std::size_t fields = 0;
};

inline constexpr std::size_t all_fields = ~0u;

struct About {
  std::uint16_t number;          // of the type, in stored bytes; never reused
  std::uint16_t version;         // of the schema; raised when a field is added
  Layer layer;
  std::string_view topic;        // where it is published, e.g. "order.fill"
  std::string_view key;          // the described fields that identify the fact, separated by spaces
  std::size_t required = all_fields;  // this many leading fields have no default; what comes after may be absent
  Speaker speaker = Speaker::shard;
  std::uint16_t since = 1;       // the format that today's version came with
  std::array<EarlierVersion, 5> earlier{};  // version 1 first; whoever raises `version` adds the one before
};

// The prices that are recorded with a command, for the entities that decide it.
enum class PriceScope : std::uint8_t {
  none,
  product,   // mark and top of its `product`
  investor,  // all marks, addressed to its `investor`, and the tops of the currency pairs
  all        // all marks
};
// With `fresh`, a live account first requests quotes for stale prices, and the command waits a few seconds at most.
enum class QuoteAge : std::uint8_t { known, fresh };

// Each message of Speaker::person declares this as `needs`. Otherwise needed_prices() does not compile.
struct CommandNeeds {
  constexpr CommandNeeds(PriceScope scope, QuoteAge age) : prices(scope), quotes(age) {}
  PriceScope prices;
  QuoteAge quotes;
};

}  // namespace tally
