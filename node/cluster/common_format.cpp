// Negotiates the newest journal format that every node supports, for rolling upgrades. The account directory records the result.
#include "node/cluster/common_format.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>

#include "actors/broker_session/broker_session.hpp"
#include "node/cluster/address_book.hpp"
#include "node/cluster/leaderships.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;

constexpr auto format_query_interval = 1s;

}  // namespace

std::uint16_t format_for_start(const Journal& journal, Symbol account, std::uint16_t common) {
  if (common >= newest_format) return common;
  const std::uint16_t rules = ShardReading(journal, account).state<BrokerSession>(account).rules;
  while (common < newest_format && rules_of_format(common) < rules) ++common;
  return common;
}

std::uint16_t CommonFormat::newest_supported_by(consensus::NodeId node) {
  try {
    return static_cast<std::uint16_t>(number_at(calls_.ask(node, {{"op", "format"}}), "knows"));
  } catch (const BadRequest&) {
    return AccountDirectory::format_unsaid;  // the node's release predates this request
  }
}

// Every current member must respond, because a node that is down may come back with an old release.
void CommonFormat::raise() {
  const auto now = std::chrono::steady_clock::now();
  const std::uint16_t written = directory_.format();
  if (written == 0 || written >= newest_supported_ || leaderships_.term(AccountDirectory::shard()) == 0 || now < not_before_)
    return;
  not_before_ = now + format_query_interval;
  std::uint16_t common = newest_supported_;
  for (const ClusterMember& member : book_.members())
    if (!member.gone && member.id != book_.self()) common = std::min(common, newest_supported_by(member.id));
  if (common <= written) return;
  directory_.raise(common);
  spdlog::info("all nodes support format {}, which is now enabled", common);
}

void CommonFormat::refuse_newer() const {
  if (directory_.format() > newest_supported_)
    throw Refused("this cluster writes format " + std::to_string(directory_.format()) +
                  ", but this program supports only formats up to " + std::to_string(newest_supported_) +
                  ". Install the version that the other nodes run");
}

}  // namespace tally
