#include "node/storage/starting_point.hpp"

#include <boost/json.hpp>

#include "actors/treasury/protection/instructions.hpp"
#include "market/boundary/possible.hpp"
#include "actors/host/live/process_clock.hpp"
#include "actors/host/live/time_authority.hpp"
#include "messages/json.hpp"
#include "messages/json_codec.hpp"
#include "messages/stored.hpp"
#include "node/storage/heard_sources.hpp"
#include "node/storage/known_investors.hpp"
#include "node/storage/operator_overrides.hpp"
#include "persistence/checked_row.hpp"
#include "persistence/entry_mark.hpp"

namespace tally {
namespace {

namespace json = boost::json;

std::string row_key(Symbol shard) { return "app/starting_point/" + std::string(shard.text()); }

template <class Map>
void add_values(json::array& out, const Map& map) {
  for (const auto& [key, value] : map) out.push_back(to_json(Message(value)));
}

std::string mark_of(const Journal& journal, Symbol shard, Offset offset) {
  const auto entries = journal.read(shard, offset, 1);
  return entries.empty() ? "" : std::to_string(place_mark(*entries.front()));
}

// `mark`: of the last entry that is in it.
std::string to_row(const StartingPoint& point, const std::string& mark) {
  json::array messages;
  if (point.account) messages.push_back(to_json(Message(*point.account)));
  if (point.venue) messages.push_back(to_json(Message(*point.venue)));
  if (point.venue_models) messages.push_back(to_json(Message(*point.venue_models)));
  if (point.limits) messages.push_back(to_json(Message(*point.limits)));
  if (point.budgets) messages.push_back(to_json(Message(*point.budgets)));
  if (point.fees) messages.push_back(to_json(Message(*point.fees)));
  if (point.transfers) messages.push_back(to_json(Message(*point.transfers)));
  if (!point.protection.by.empty()) messages.push_back(to_json(Message(point.protection)));
  for (const Message& event : point.outlook.events()) messages.push_back(to_json(event));
  add_values(messages, point.products);
  add_values(messages, point.marks);
  add_values(messages, point.tops);
  add_values(messages, point.bars);
  add_values(messages, point.splits);  // after the prices, which are restored already
  const auto names = [](const auto& all) {
    json::array texts;
    for (const auto one : all) texts.emplace_back(one.text());
    return texts;
  };
  return json::serialize(json::object{
      {"unadjusted", true}, {"folded", point.folded}, {"mark", mark}, {"at", point.at.ns}, {"sources", names(point.sources)}, {"strategies", names(point.strategies)},
      {"investors", names(point.investors)}, {"trades", json_codec::write(point.trades)}, {"messages", std::move(messages)}});
}

StartingPoint from_row(const json::value& value) {
  Entry entry;
  entry.producer = profile_producer;
  entry.offset = value.at("folded").to_number<Offset>();
  entry.at.ns = value.at("at").to_number<std::int64_t>();
  for (const json::value& message : value.at("messages").as_array()) entry.events.push_back({{}, 0, message_from_json(message)});
  StartingPoint point;
  point.fold(entry);
  const auto take_names = [&](const char* field, auto& all) {
    for (const json::value& name : value.at(field).as_array()) all.emplace(std::string_view(name.as_string()));
  };
  take_names("sources", point.sources);
  take_names("strategies", point.strategies);
  take_names("investors", point.investors);
  json_codec::read(value.at("trades"), JsonPath(), point.trades);
  return point;
}

// A row that is not what was written, cannot be read, or is of another log than this one, is as good as none.
StartingPoint kept(const Journal& journal, Symbol shard) {
  const std::string key = row_key(shard);
  try {
    if (const auto row = journal.cache().read(key))
      if (const auto checked = checked_body(key, *row)) {
        const json::value value = json::parse(*checked);
        StartingPoint point = from_row(value);
        if (value.as_object().contains("unadjusted") && point.folded > 0 && value.at("mark").as_string() == mark_of(journal, shard, point.folded) &&
            !boundary::is_future(point.at, wall_clock()))
          return point;
      }
  } catch (const std::exception&) {
  }
  return {};
}

// The host converts each price from before a split as it records it. After a restart it would convert that price a second time.
Price unadjusted(const StartingPoint& point, ProductId product, Price price, Time at) {
  const auto found = point.splits.find(product);
  if (found == point.splits.end()) return price;
  const PositionsConverted& split = found->second;
  return split.reversal || at > split.effective_at ? price : price_after_split(price, split.old_shares, split.new_shares);
}

}  // namespace

void StartingPoint::fold(const Entry& entry, Time machine) {
  const auto comes_later = [machine](Time time) { return boundary::is_future(time, machine); };
  const auto is_profiles = [&](OperatorId by) { return entry.producer == profile_producer && by.text() != set_by_hand; };
  folded = entry.offset;
  if (!comes_later(entry.at)) at = entry.at;
  for (const Event& event : entry.events) {
    trades.fold(event.body);
    outlook.take(event.body);
    note_investors(investors, event.body);
    if (const auto* split = get_if<PositionsConverted>(&event.body);
        split && split->kind == FactKind::split && split->new_shares != split->old_shares)
      (splits[split->product] = *split).rows.clear();
    if (event.stream.kind != EntityKind::none) continue;
    if (const auto source = source_in(event.body)) sources.insert(*source);
    visit_message(
        [&]<class M>(const M& body) {
          if constexpr (std::same_as<M, AccountConfigured>) account = body;
          else if constexpr (std::same_as<M, VenueConfigured>) venue = body;
          else if constexpr (std::same_as<M, VenueModelsConfigured>) venue_models = body;
          else if constexpr (std::same_as<M, StrategyVersionAdopted>) strategies.insert(body.strategy);
          else if constexpr (std::same_as<M, ProductDefined>) products[body.product] = body;
          else if constexpr (std::same_as<M, MidPriceCaptured>) {
            if (comes_later(body.at)) return;
            MidPriceCaptured& top = tops[body.product] = body;
            for (Price* price : {&top.bid, &top.ask, &top.mid}) *price = unadjusted(*this, body.product, *price, body.at);
          } else if constexpr (std::same_as<M, BarObserved>) {
            if (!comes_later(body.closed_at)) bars[body.product] = body;
          } else if constexpr (std::same_as<M, MarkCaptured>) {
            if (comes_later(body.at)) return;
            marks[body.product] = body;
            marks[body.product].asked_by.reset();
            marks[body.product].price = unadjusted(*this, body.product, body.price, body.at);
          } else if constexpr (std::same_as<M, ChangeLimits>) {
            if (is_profiles(body.by)) limits = body;
          } else if constexpr (std::same_as<M, ChangeBudgets>) {
            if (is_profiles(body.by)) budgets = body;
          } else if constexpr (std::same_as<M, SetFeeTerms>) {
            if (is_profiles(body.by)) fees = with_earlier_terms(body, fees);
          } else if constexpr (std::same_as<M, SetInstructions>) {
            if (!is_profiles(body.by)) return;
            protection = instruction_change({}, with_change(with_change({}, protection), body)).value_or(SetInstructions{});
            std::tie(protection.key, protection.by) = std::tie(body.key, body.by);
          } else if constexpr (std::same_as<M, SetTransferPolicy>) {
            if (is_profiles(body.by)) transfers = body;
          }
        },
        event.body);
  }
}

StartingPoint starting_point(const Journal& journal, Symbol shard) {
  StartingPoint point = kept(journal, shard);
  const Offset before = point.folded;
  for_each_entry(journal, shard, point.folded + 1, journal.committed(shard),
                 [&, machine = wall_clock()](const Entry& entry) { point.fold(entry, machine); });
  // A clock that is behind makes valid prices look like future ones.
  if (point.folded != before && clock_status().verdict != ClockVerdict::checking) {
    const std::string key = row_key(shard);
    const CacheRow row{key, checked_value(key, to_row(point, mark_of(journal, shard, point.folded)))};
    journal.cache().write({&row, 1}, {});
  }
  return point;
}

bool same_content(const Message& a, const Message& b) {
  std::vector<std::byte> left;
  std::vector<std::byte> right;
  store_message(a, left);
  store_message(b, right);
  return a.index() == b.index() && left == right;
}

}  // namespace tally
