// The topics that events are published under, derived from every message's About: no type is without one. They lie in namespaces
// ("order.fill" in "order"); how they are read stands in docs/reference/api-clients.md.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace tally {

struct Message;

struct TopicRow {
  std::string_view topic;
  std::vector<std::string_view> messages;  // the types that are published there, ascending by number
};

// Every topic once, ascending. What this build has no type for is in "system.opaque".
std::span<const TopicRow> topics();
std::string_view topic_of(const Message& message);

// One topic per kind of indicator and version of its formula, such as "indicator.rsi.v1". An IndicatorUpdated is published there
// as well as under its own topic.
std::span<const std::string_view> indicator_topics();

// `pattern` is a topic, or holds `*` for any run of characters, dots included: "order.*", "*". "order.>" is "order.*".
bool topic_matches(std::string_view pattern, std::string_view topic);

// Which events are asked for: those whose topic one of the patterns matches.
class TopicFilter {
 public:
  // Throws std::invalid_argument, for a person: no pattern, more than 8, or one that matches no topic there is.
  explicit TopicFilter(std::vector<std::string> patterns);

  bool takes(const Message& message) const;
  bool takes_topic(std::string_view topic) const;
  // The patterns, ascending, each once, joined by commas: equal texts, equal filters.
  const std::string& text() const { return text_; }

 private:
  std::string text_;
  std::vector<bool> takes_;   // by alternative of Message
  std::vector<std::string> patterns_;
};

// What TopicFilter::text() wrote, or a person: patterns with commas between them.
TopicFilter topic_filter_of(std::string_view text);

}  // namespace tally
