// How a command reads topics: from the node that runs on the data directory, or, where none runs, from the disk.
#pragma once

#include <boost/json/object.hpp>
#include <memory>
#include <optional>

#include "node/views/topics/topic_stream.hpp"
#include "node/config/profile.hpp"
#include "node/core/where.hpp"

namespace tally {

class TopicAccess {
 public:
  explicit TopicAccess(std::optional<std::string> account) : account_(std::move(account)) {}
  virtual ~TopicAccess() = default;

  virtual bool running() const = 0;                      // a node answers
  virtual const Journal& journal() const = 0;            // as of when it was opened; not after begin()
  // The logs that are read where none is named: the account's, its venue's, and what the cluster says of itself; as far as they
  // are here. Throws Failure where no account is meant, or none of that name.
  std::vector<Symbol> logs() const;
  // As topic_operations.hpp. Throws Failure.
  virtual boost::json::object ask(const boost::json::object& request) = 0;

  // Then lines come, as in topic_stream.hpp.
  virtual void begin(const std::string& topics, const std::vector<TopicPlace>& places, bool until_end) = 0;
  // nullopt: the node went away, or there is no more. Throws Failure with the node's words.
  virtual std::optional<std::string> next() = 0;
  // Returns at once, and may be lost: then what follows is read again.
  virtual void acknowledge(const std::string& name, Symbol shard, std::uint64_t epoch, Offset offset) = 0;

 private:
  const std::optional<std::string> account_;   // as named by whoever asks
};

// What a profile says of topics.
TopicStreamSettings topic_settings(const Profile& profile);

// Throws Failure where there is no journal.
std::unique_ptr<TopicAccess> open_topics(const Where& where);

}  // namespace tally
