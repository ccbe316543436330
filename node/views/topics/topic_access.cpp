#include "node/views/topics/topic_access.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "node/core/account_choice.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/failure.hpp"
#include "node/account/access/node_access.hpp"
#include "node/core/shard_names.hpp"
#include "node/views/topics/topic_files.hpp"
#include "node/views/topics/topic_operations.hpp"

namespace tally {
namespace {

namespace json = boost::json;

class RunningTopics final : public TopicAccess {
 public:
  RunningTopics(OpenedJournal opened, DataDirectory data, std::optional<std::string> account)
      : TopicAccess(std::move(account)), opened_(std::move(opened)), data_(std::move(data)) {}

  bool running() const override { return true; }
  const Journal& journal() const override { return *opened_.journal; }
  // Asked anew each time: the node has few connections for commands, and a follower stays for long.
  json::object ask(const json::object& request) override {
    auto control = ControlClient::connect(data_.socket());
    if (!control) throw Unreachable("lost the connection to the node. Check that tallyd is running, then try again");
    return control->ask(request);
  }

  void begin(const std::string& topics, const std::vector<TopicPlace>& places, bool until_end) override {
    opened_.journal.reset();
    auto socket = LineSocket::connect(topics_socket(data_));
    if (!socket)
      throw Failure("the node running on " + data_.path.string() + " does not serve topics. Run this command against tallyd");
    stream_ = std::move(*socket);
    json::array rows;
    for (const TopicPlace& place : places)
      rows.push_back(json::object{{"shard", place.shard.text()}, {"offset", place.offset}, {"mark", place.mark}});
    stream_.write_line(json::serialize(json::object{{"topics", topics}, {"places", std::move(rows)}, {"until_end", until_end}}));
  }

  std::optional<std::string> next() override {
    auto line = stream_.read_line(LineSocket::line_max);
    if (line && line->starts_with("{\"error\":")) throw_if_failed(json::parse(*line).as_object());
    return line;
  }

  void acknowledge(const std::string& name, Symbol shard, std::uint64_t epoch, Offset offset) override {
    try {
      stream_.write_line(json::serialize(
          json::object{{"ack", json::object{{"name", name}, {"shard", shard.text()}, {"epoch", epoch}, {"offset", offset}}}}));
    } catch (const SocketError&) {   // the node went away: next() says so
    }
  }

 private:
  OpenedJournal opened_;
  DataDirectory data_;
  LineSocket stream_;
};

// The journal is held while this lives, so nobody else writes the cursors.
class RestingTopics final : public TopicAccess {
 public:
  RestingTopics(OpenedJournal opened, const DataDirectory& data, const Where& where)
      : TopicAccess(where.account), opened_(std::move(opened)), cursors_(cursors_file(data)) {
    try {
      settings_ = topic_settings(read_profile(profile_file(where.profile, data.path, where.account)));
    } catch (const ProfileError&) {   // it names no indicators, then
    }
    add_topic_operations(operations_, *opened_.journal, cursors_);
  }

  bool running() const override { return false; }
  const Journal& journal() const override { return *opened_.journal; }
  json::object ask(const json::object& request) override {
    return operations_.find(std::string_view(request.at("op").as_string()))->second(request);
  }

  void begin(const std::string& topics, const std::vector<TopicPlace>& places, bool until_end) override {
    stream_ = std::make_unique<TopicStream>(topic_filter_of(topics), places, until_end, settings_,
                                            TopicStream::Clock::now());
  }

  std::optional<std::string> next() override {
    const auto now = TopicStream::Clock::now();
    while (stream_->waiting().empty()) {
      if (stream_->over(now)) return std::nullopt;
      stream_->fill(*opened_.journal, now);
    }
    const std::string line(stream_->waiting().substr(0, stream_->waiting().find('\n')));
    stream_->took(line.size() + 1, now);
    return line;
  }

  void acknowledge(const std::string& name, Symbol shard, std::uint64_t epoch, Offset offset) override {
    ask({{"op", "topic_ack"}, {"name", name}, {"shard", shard.text()}, {"epoch", epoch}, {"offset", offset}});
  }

 private:
  OpenedJournal opened_;
  CursorKeeper cursors_;
  ControlServer::Operations operations_;
  TopicStreamSettings settings_;
  std::unique_ptr<TopicStream> stream_;
};

}  // namespace

std::vector<Symbol> TopicAccess::logs() const {
  std::vector<Symbol> logs{chosen_account(accounts_in(journal()), account_)};
  for (const Symbol shard : journal().shards())
    if (is_venue_shard(shard) || is_system_log(shard)) logs.push_back(shard);
  return logs;
}

TopicStreamSettings topic_settings(const Profile& profile) {
  TopicStreamSettings settings;
  settings.indicators = profile.indicators;
  return settings;
}

std::unique_ptr<TopicAccess> open_topics(const Where& where) {
  OpenedJournal opened = open_whole_journal(where);
  const DataDirectory data = data_directory(where);
  if (!opened.running) return std::make_unique<RestingTopics>(std::move(opened), data, where);
  return std::make_unique<RunningTopics>(std::move(opened), data, where.account);
}

}  // namespace tally
