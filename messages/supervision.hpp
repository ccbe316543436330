// Time, starts, failures and restarts as events of the shard.
#pragma once

#include "messages/orders.hpp"

namespace tally {

// The kinds of entity. The number is stored; never reuse one.
enum class EntityKind : std::uint8_t {
  none = 0,  // outside: the inlet itself
  signal = 1,
  investor = 2,
  subscription = 3,
  netting_book = 4,
  risk_authority = 5,
  broker_session = 6,
  reconciliation = 7,
  simulated_exchange = 8,
  strategy = 9,
  treasury = 10,
  transfers = 11,
};
BOOST_DESCRIBE_ENUM(EntityKind, none, signal, investor, subscription, netting_book, risk_authority, broker_session,
                    reconciliation, simulated_exchange, strategy, treasury, transfers)

struct EntityRef {
  EntityKind kind = EntityKind::none;
  Symbol key;
  auto operator<=>(const EntityRef&) const = default;
};
BOOST_DESCRIBE_STRUCT(EntityRef, (), (kind, key))

// "subscription/sub-7"; entity_of reads it and throws NameError on anything else.
std::string text_of(const EntityRef& entity);
EntityRef entity_of(std::string_view text);

// Wakes an entity at a time. Cancelling is ignoring.
struct DeadlineSet {
  static constexpr About about{150, 1, Layer::system, "system.deadline", "target name at"};
  EntityRef target;
  std::string name;      // the entity's own, e.g. "window:12"
  Time at;
};
BOOST_DESCRIBE_STRUCT(DeadlineSet, (), (target, name, at))

struct DeadlineReached {
  static constexpr About about{151, 1, Layer::command, "system.deadline", "target name at"};
  EntityRef target;
  std::string name;
  Time at;               // as set; the entry's time is when it was noticed
};
BOOST_DESCRIBE_STRUCT(DeadlineReached, (), (target, name, at))

// A price has crossed what an entity waits for: it says by its state where it next has something to decide, so nothing is recorded
// while the price moves between.
struct PriceReached {
  static constexpr About about{157, 2, Layer::command, "md.reached", "target product at", 5, Speaker::shard, 6, {{{3, 5}}}};
  EntityRef target;
  ProductId product;
  Price price;
  std::string source;    // as of a mark
  Time at;               // of the price
  std::optional<ExchangeRate> rate{};  // as of a mark
};
BOOST_DESCRIBE_STRUCT(PriceReached, (), (target, product, price, source, at, rate))

// A host began to run the shard, or set its time back. What was in flight before is in doubt; openings are disarmed.
struct ShardStarted {
  static constexpr About about{
      152, 6, Layer::system, "system.shard", "node at", 3, Speaker::shard, 10, {{{1, 3}, {2, 4}, {3, 5}, {8, 6}, {8, 7}}}};
  std::string node;
  std::string build;
  Time at;
  std::uint64_t generation = 0;   // of a log that goes on from a backup, or without its majority; 0: as it was founded
  std::uint16_t rules = 1;        // of the program that started. A host sets it (messages/formats.hpp)
  bool live_clock = false;        // an account that trades in real time; recorded from rules 8 on
  std::int64_t set_back_ns = 0;   // the journal's time was this far ahead of `at`, and continues from `at`
  bool from_copy = false;         // `generation` began with a restore, an import or a forced recovery

  // The new time of a timer or a timestamp. A timer keeps its remaining time, and a timestamp is not left in the future.
  constexpr Time corrected(Time time) const {
    if (set_back_ns == 0 || time == Time{} || time <= at) return time;
    return time - at > set_back_ns ? time + -set_back_ns : at;
  }
};
BOOST_DESCRIBE_STRUCT(ShardStarted, (), (node, build, at, generation, rules, live_clock, set_back_ns, from_copy))

// unchecked: there is nobody to ask. unanswered: nobody responded in time. corrected: the machine's clock is wrong, and not used.
enum class ClockVerdict : std::uint8_t { unchecked, checking, unanswered, confirmed, corrected };
BOOST_DESCRIBE_ENUM(ClockVerdict, unchecked, checking, unanswered, confirmed, corrected)

constexpr bool is_verified(ClockVerdict verdict) { return verdict >= ClockVerdict::confirmed; }

// In rising order of trust. peer_broker: a peer that has its time from a broker.
enum class ClockSource : std::uint8_t { none, peers, peer_broker, broker };
BOOST_DESCRIBE_ENUM(ClockSource, none, peers, peer_broker, broker)

// The check of the leader's clock began or has a new result. After a ShardStarted, the clock counts as unchecked.
struct ClockChecked {
  static constexpr About about{530, 1, Layer::system, "system.shard", "node at", all_fields, Speaker::shard, 8};
  std::string node{};
  ClockVerdict verdict = ClockVerdict::unchecked;
  ClockSource source = ClockSource::none;
  std::int64_t ahead_ms = 0;  // the machine's clock less the time in use
  Time at{};
};
BOOST_DESCRIBE_STRUCT(ClockChecked, (), (node, verdict, source, ahead_ms, at))

// Passes the correction of a ShardStarted on to the netting books.
struct ClockSetBack {
  static constexpr About about{531, 1, Layer::system, "system.shard", "at", all_fields, Speaker::shard, 9};
  Time at{};
  std::int64_t set_back_ns = 0;
  std::vector<ProductId> products{};

  Time corrected(Time time) const { return ShardStarted{{}, {}, at, 0, 1, true, set_back_ns}.corrected(time); }
};
BOOST_DESCRIBE_STRUCT(ClockSetBack, (), (at, set_back_ns, products))

// An entity threw, was rebuilt from the journal and goes on.
struct EntityRestarted {
  static constexpr About about{153, 1, Layer::system, "system.supervision", "entity input attempt"};
  EntityRef entity;
  Offset input = 0;      // the entry it failed on
  std::uint32_t attempt = 0;  // 0: an operator's crash test, after entry `input`
  std::string cause;
  std::uint64_t replayed = 0;     // entries
  std::int64_t duration_us = 0;
};
BOOST_DESCRIBE_STRUCT(EntityRestarted, (), (entity, input, attempt, cause, replayed, duration_us))

// It failed too often on one input and stays stopped; its inputs wait in order.
struct EntityStopped {
  static constexpr About about{154, 1, Layer::system, "system.supervision", "entity input"};
  EntityRef entity;
  Offset input = 0;
  std::uint32_t attempt = 0;
  std::string cause;
  std::vector<Offset> waiting;    // the entries it has not taken, `input` first
};
BOOST_DESCRIBE_STRUCT(EntityStopped, (), (entity, input, attempt, cause, waiting))

// An operator's word: the entity takes what waited. Openings that waited are denied STALE by those who judge them.
struct EntityResumed {
  static constexpr About about{155, 1, Layer::system, "system.supervision", "entity key", all_fields, Speaker::person};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  EntityRef entity;
};
BOOST_DESCRIBE_STRUCT(EntityResumed, (), (key, by, entity))

// The input is set aside: the entity will never see it.
struct InputQuarantined {
  static constexpr About about{156, 1, Layer::system, "system.supervision", "entity input", all_fields, Speaker::person};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  EntityRef entity;
  Offset input = 0;
  std::string cause;
};
BOOST_DESCRIBE_STRUCT(InputQuarantined, (), (entity, input, cause))

}  // namespace tally
