// Fetches each product's newest price for read-only views. It queries the running node, or else reads the venue's recorded bars
// (the tape).
#include "node/views/present_prices.hpp"

#include <boost/json.hpp>

#include "messages/json.hpp"
#include "node/config/profile.hpp"
#include "node/core/shard_names.hpp"
#include "node/venue/journal_bar_tape.hpp"
#include "node/venue/remote_bar_tape.hpp"
#include "node/views/archived_bars.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr Offset price_lookback_entries = 65'536;
constexpr Offset price_chunk_entries = 256;

// Returns nullopt if no node responds, or if the node is too old to support the request.
std::optional<std::vector<MarkCaptured>> prices_of_node(const OpenedJournal& opened, const Where& where) {
  if (!opened.running) return std::nullopt;
  try {
    auto client = ControlClient::connect(data_directory(where).socket(), RemoteBarTape::answer_seconds);
    if (!client) return std::nullopt;
    client->about(std::string(opened.account.text()));
    return prices_in(client->ask({{"op", "prices"}, {"refresh", true}}));
  } catch (const std::runtime_error&) {  // for example, the cluster has no leader
    return std::nullopt;
  }
}

}  // namespace

std::vector<MarkCaptured> last_prices(BarTape& tape, std::set<ProductId> products) {
  std::map<ProductId, MarkCaptured> marks;
  const Offset end = tape.end().value_or(0);
  const Offset oldest = end > price_lookback_entries ? end - price_lookback_entries : 0;
  for (Offset to = end; to > oldest && !products.empty();) {
    const Offset from = to > price_chunk_entries ? to - price_chunk_entries + 1 : 1;
    std::map<ProductId, MarkCaptured> found;  // the newest marks in this chunk
    for (Offset at = from; at <= to;) {
      const BarTape::Piece read = tape.read(at);
      for (const EntryPtr& entry : read.entries)
        for (const Event& event : entry->events)
          if (const auto* bar = get_if<BarObserved>(&event.body);
              bar && entry->offset <= to && products.contains(bar->product) &&
              (!found.contains(bar->product) || found.at(bar->product).at <= bar->closed_at))
            found[bar->product] = {bar->product, bar->close, "venue:bar-close", bar->closed_at, {}};
      if (read.through < at) break;
      at = read.through + 1;
    }
    for (auto& [product, mark] : found) {
      products.erase(product);
      marks.emplace(product, std::move(mark));
    }
    to = from - 1;
  }
  std::vector<MarkCaptured> all;
  for (auto& [product, mark] : marks) all.push_back(std::move(mark));
  return all;
}

std::vector<MarkCaptured> present_prices(const OpenedJournal& opened, const Where& where, const std::set<ProductId>& products) {
  if (products.empty()) return {};
  if (auto node_prices = prices_of_node(opened, where)) {
    std::erase_if(*node_prices, [&](const MarkCaptured& mark) { return !products.contains(mark.product); });
    return std::move(*node_prices);
  }
  if (const auto archive = open_bar_archive(where, opened.account)) return last_prices(*archive, products);
  if (!opened.venue.empty()) {
    JournalBarTape tape(opened.journal, opened.venue);
    return last_prices(tape, products);
  }
  try {
    const Profile profile = read_profile(profile_file(where.profile, data_directory(where).path, where.account));
    if (profile.venue_reach.address.empty()) return {};
    RemoteBarTape tape(profile.venue_reach.address, venue_shard_of(profile.venue.venue));
    tape.ask_end();
    return last_prices(tape, products);
  } catch (const std::runtime_error&) {  // without a profile or a reachable venue, the journal's prices are used
    return {};
  }
}

json::object prices_json(const std::vector<MarkCaptured>& marks) {
  json::array all;
  for (const MarkCaptured& mark : marks) all.push_back(to_json(Message(mark)));
  return {{"prices", std::move(all)}};
}

std::vector<MarkCaptured> prices_in(const json::object& response) {
  std::vector<MarkCaptured> marks;
  for (const json::value& value : response.at("prices").as_array()) {
    const Message message = message_from_json(value);
    if (const auto* mark = get_if<MarkCaptured>(&message)) marks.push_back(*mark);
  }
  return marks;
}

}  // namespace tally
