// The notifier's connection to a running node. It reads an account's alerts from the journal, and stores its progress in named
// cursors on the node. The first cursor stays before the oldest open critical alert, and each destination has one of its own.
#include "app/notify/alert_reader.hpp"

#include <boost/json.hpp>

#include "actors/subscription/subscription.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "messages/codes.hpp"
#include "messages/json.hpp"
#include "node/account/access/node_access.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/failure.hpp"
#include "node/views/topics/cursor_table.hpp"
#include "node/views/topics/topic_files.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

constexpr const char* notifier_topics = "system.acknowledgement,system.alert,system.subscription";  // sorted, as it is stored

// Without this check, the notifier would open the data directory itself, and delay a node that is starting.
std::unique_ptr<TopicAccess> running_topics(const Where& where) {
  const DataDirectory data = data_directory(where);
  auto access = ControlClient::connect(data.socket()) ? open_topics(where) : nullptr;
  if (!access || !access->running()) throw Unreachable("no node is running on " + data.path.string());
  return access;
}

// A node sets a damaged file aside, so that must not fail a restore.
std::vector<TopicCursor> readable_cursors(const DataDirectory& data) try {
  return cursors_of(read_file(cursors_file(data)));
} catch (const std::exception&) {
  return {};
}

}  // namespace

void skip_restored_alerts(const DataDirectory& restored, Symbol account, Offset end) {
  const std::vector<TopicCursor> before = readable_cursors(restored);
  const auto is_of_notifier = [&](const TopicCursor& row) {
    return !row.gone && row.shard == account.text() && row.topics == notifier_topics;
  };
  std::vector<TopicCursor> rows = before;
  for (TopicCursor& row : rows) {
    const auto is_its_first_cursor = [&](const TopicCursor& first) {
      return is_of_notifier(first) && row.name.starts_with(first.name + '.');
    };
    if (!is_of_notifier(row) || std::ranges::none_of(before, is_its_first_cursor)) continue;
    row.offset = end;
    row.mark = 0;
  }
  if (rows != before) write_file_atomically(cursors_file(restored), cursors_text(rows));
}

AlertReader::AlertReader(const Where& where, const NotifySettings& settings, const std::string& from)
    : access_(running_topics(where)),
      account_(access_->logs().at(0)),
      initial_offset_(offset_before(access_->journal(), account_, from, 1)),
      cursors_{{settings.cursor}},
      is_standalone_(!std::filesystem::exists(cluster_file(data_directory(where)))) {
  bool has_investors = false;
  for (const NotifyDestination& destination : settings.destinations) {
    cursors_.push_back({settings.cursor + '.' + destination.name});
    has_investors |= !destination.investor.empty();
  }
  if (!has_investors) return;
  ShardReading(access_->journal(), account_).for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    owners_.emplace(name.text(), state.investor);
  });
}

// Returns an empty object if the node refuses the request.
boost::json::object AlertReader::try_request(const boost::json::object& request) {
  try {
    return access_->ask(request);
  } catch (const Unreachable&) {
    throw;
  } catch (const OutcomeUnknown&) {
    throw;
  } catch (const Failure&) {
    return {};
  }
}

NodeHealth AlertReader::health() {
  const boost::json::object response = try_request({{"op", "health"}});
  return response.empty() ? NodeHealth{} : health_in(response);
}

boost::json::object AlertReader::report(boost::json::object request) {
  request["op"] = "notifier_report";
  request["account"] = account_.text();
  return try_request(request);
}

NodeLeadership AlertReader::leadership() {
  const boost::json::object status = is_standalone_ ? boost::json::object{} : try_request({{"op", "cluster_status"}});
  if (status.empty()) return NodeLeadership::leader;
  for (const boost::json::value& group : status.at("groups").as_array()) {
    if (group.at("shard").as_string() != account_.text()) continue;
    if (group.at("role").as_string() == "leader") return NodeLeadership::leader;
    if (!group.at("leader").as_string().empty()) return NodeLeadership::follower;
  }
  return NodeLeadership::no_leader;
}

void AlertReader::open(SavedCursor& cursor, Offset first) {
  const boost::json::object row = access_->ask(
      {{"op", "topic_open"}, {"name", cursor.name}, {"shard", account_.text()}, {"topics", notifier_topics}, {"offset", first}});
  cursor.epoch = row.at("epoch").to_number<std::uint64_t>();
  cursor.offset = row.at("offset").to_number<Offset>();
  cursor.mark = row.at("mark").to_number<std::uint64_t>();
}

std::vector<Offset> AlertReader::rewind() {
  open(cursors_.front(), 0);
  std::vector<Offset> positions;
  for (SavedCursor& cursor : std::span(cursors_).subspan(1)) {
    open(cursor, initial_offset_);
    positions.push_back(cursor.offset);
  }
  const SavedCursor& oldest = *std::ranges::min_element(cursors_, {}, &SavedCursor::offset);
  read_position_ = {account_, oldest.offset, oldest.mark};
  return positions;
}

Offset AlertReader::read(const std::function<void(const Message&, Offset)>& on_message) {
  TopicSink sink;
  sink.flush = [] { return true; };
  sink.show = [&](const std::string&, const boost::json::object& row) {
    if (row.contains("gap")) return true;
    const Message message = message_from_json(row.at("body"));
    if (const auto* updated = get_if<SubscriptionUpdated>(&message))
      owners_.emplace(updated->subscription.text(), updated->investor);
    on_message(message, row.at("offset").to_number<Offset>());
    return true;
  };
  std::map<Symbol, Offset> done;
  const TopicEnd end = read_topics(*access_, {}, {notifier_topics, {read_position_}, {}}, sink, done);
  if (end == TopicEnd::other_history) {  // after a forced recovery, repeating alerts is better than missing one
    for (const SavedCursor& cursor : cursors_)
      access_->ask({{"op", "topic_move"}, {"name", cursor.name}, {"shard", account_.text()}, {"offset", 0}});
    throw Unreachable("the journal was replaced by a recovery, so its alerts are read again");
  }
  if (end != TopicEnd::all) throw Unreachable("the connection to the node was lost");
  read_position_ = {account_, done.at(account_), 0};
  return read_position_.offset;
}

void AlertReader::save(Offset before_open, const std::vector<Offset>& delivered) {
  for (std::size_t at = 0; at < cursors_.size(); ++at) {
    SavedCursor& cursor = cursors_[at];
    const Offset offset = std::min(at == 0 ? before_open : delivered.at(at - 1), read_position_.offset);
    if (offset <= cursor.offset) continue;
    // With a full disk the node refuses, but keeps the cursor in memory.
    try_request(
        {{"op", "topic_ack"}, {"name", cursor.name}, {"shard", account_.text()}, {"epoch", cursor.epoch}, {"offset", offset}});
    cursor.offset = offset;
  }
}

std::optional<AlertTriggered> AlertReader::for_investor(InvestorId investor, AlertTriggered alert) const {
  if (alert.rule == Code::PERIOD_CLOSED) return alert;  // every investor needs the published hash
  const auto owner = owners_.find(alert.subject);
  if (owner != owners_.end() ? owner->second != investor : alert.subject != investor.text()) return std::nullopt;
  Principal reader;
  reader.role = Role::investor;
  alert.text = redacted_reason(reader, alert.rule, alert.text);
  return alert;
}

}  // namespace tally
