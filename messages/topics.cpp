#include "messages/topics.hpp"

#include <algorithm>
#include <map>
#include <stdexcept>

#include "messages/catalog.hpp"

namespace tally {
namespace {

constexpr std::size_t patterns_max = 8;
constexpr std::size_t pattern_length_max = 64;
constexpr std::string_view opaque_topic = "system.opaque";
constexpr std::size_t opaque_alternative = 0;

// The indicators are defined in a higher layer (strategy/indicators/kinds.cpp). A test keeps this list equal to theirs.
constexpr std::string_view topics_of_indicators[] = {
    "indicator.adx.v1", "indicator.atr.v1", "indicator.bb.v1", "indicator.cci.v1", "indicator.donchian.v1",
    "indicator.ema.v1", "indicator.highest.v1", "indicator.lowest.v1", "indicator.macd.v1", "indicator.mfi.v1",
    "indicator.minus_di.v1", "indicator.obv.v1", "indicator.plus_di.v1", "indicator.roc.v1", "indicator.rsi.v1",
    "indicator.sma.v1", "indicator.stddev.v1", "indicator.stoch.v1", "indicator.supertrend.v1", "indicator.trange.v1",
    "indicator.vwap.v1", "indicator.willr.v1", "indicator.wma.v1", "indicator.zscore.v1",
};

std::vector<TopicRow> all_topics() {
  std::map<std::string_view, std::vector<std::string_view>> messages{{opaque_topic, {"Opaque"}}};
  for (const CatalogRow& row : catalog()) messages[row.about.topic].push_back(row.name);
  for (const std::string_view topic : topics_of_indicators) messages[topic].emplace_back("IndicatorUpdated");
  std::vector<TopicRow> rows;
  for (auto& [topic, names] : messages) rows.push_back({topic, std::move(names)});
  return rows;
}

}  // namespace

std::span<const TopicRow> topics() {
  static const std::vector<TopicRow> rows = all_topics();
  return rows;
}

std::span<const std::string_view> indicator_topics() { return topics_of_indicators; }

std::string_view topic_of(const Message& message) { return row_of(message).about.topic; }

// The last star that was met may stand for one character more, again and again: no recursion, no blow-up.
bool topic_matches(std::string_view pattern, std::string_view topic) {
  std::string spelled;
  if (pattern.ends_with(".>")) pattern = spelled = std::string(pattern.substr(0, pattern.size() - 1)) + '*';
  std::size_t at = 0;
  std::size_t star = std::string_view::npos;
  std::size_t after = 0;
  for (std::size_t i = 0; i < topic.size();) {
    if (at < pattern.size() && pattern[at] == '*') {
      star = at++;
      after = i;
    } else if (at < pattern.size() && pattern[at] == topic[i]) {
      ++at;
      ++i;
    } else if (star != std::string_view::npos) {
      at = star + 1;
      i = ++after;
    } else {
      return false;
    }
  }
  while (at < pattern.size() && pattern[at] == '*') ++at;
  return at == pattern.size();
}

TopicFilter::TopicFilter(std::vector<std::string> patterns) : takes_(std::variant_size_v<AnyMessage>) {
  if (patterns.empty()) throw std::invalid_argument("specify a topic, or a pattern such as 'order.*'");
  if (patterns.size() > patterns_max)
    throw std::invalid_argument("at most " + std::to_string(patterns_max) + " topic patterns are allowed");
  std::sort(patterns.begin(), patterns.end());
  patterns.erase(std::unique(patterns.begin(), patterns.end()), patterns.end());
  for (const std::string& pattern : patterns) {
    const bool any =
        pattern.size() <= pattern_length_max &&
        std::any_of(topics().begin(), topics().end(), [&](const TopicRow& row) { return topic_matches(pattern, row.topic); });
    if (!any)
      throw std::invalid_argument("unknown topic '" + pattern.substr(0, pattern_length_max) +
                                  "'. Run `tally topic list` to see all topics");
    text_ += (text_.empty() ? "" : ",") + pattern;
    takes_[opaque_alternative] = takes_[opaque_alternative] || topic_matches(pattern, opaque_topic);
    for (const CatalogRow& row : catalog())
      takes_[row.alternative] = takes_[row.alternative] || topic_matches(pattern, row.about.topic);
  }
  patterns_ = std::move(patterns);
}

bool TopicFilter::takes_topic(std::string_view topic) const {
  return std::ranges::any_of(patterns_, [&](const std::string& pattern) { return topic_matches(pattern, topic); });
}

bool TopicFilter::takes(const Message& message) const { return takes_[message.index()]; }

TopicFilter topic_filter_of(std::string_view text) {
  std::vector<std::string> patterns;
  while (!text.empty()) {
    const std::string_view pattern = text.substr(0, text.find(','));
    text.remove_prefix(std::min(text.size(), pattern.size() + 1));
    if (!pattern.empty()) patterns.emplace_back(pattern);
  }
  return TopicFilter(std::move(patterns));
}

}  // namespace tally
