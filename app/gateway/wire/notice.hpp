// A result, a refusal or a task as a person reads it: with names, and without commands, flags, paths, codes or subscription ids.
#pragma once

#include <memory>
#include <optional>

#include "app/gateway/mirror/display_names.hpp"
#include "app/gateway/users/principal.hpp"
#include "node/core/phrase.hpp"

namespace tally {

// Investors and providers get only `summary` and `warnings`.
struct Notice {
  std::string summary{};  // one or two sentences; empty if a result has nothing to report
  std::vector<std::string> warnings{};
  std::vector<std::string> details{};
  std::vector<SuggestedAction> actions{};
  std::optional<std::string> terminal{};  // the terminal's text, if the console cannot apply its remedy
};
BOOST_DESCRIBE_STRUCT(Notice, (), (summary, warnings, details, actions, terminal))

// Writes notices for one reader. An investor gets no other investor's name.
class NoticeWriter {
 public:
  // Without `names`, it uses the ids.
  NoticeWriter(std::shared_ptr<const DisplayNames> names, Principal reader);

  Notice result(std::span<const Phrase> lines) const;
  Notice task(std::string_view code, const Phrase& text, const Phrase& remedy) const;
  Notice refusal(const std::string& reason) const;

  // All plain sentences of a text, for a row of a list.
  std::string text(const Phrase& words) const;
  // Only puts in the names, for a title.
  std::string named(std::string_view words) const;

 private:
  const DisplayName* find(char mark, std::string_view id) const;
  std::string unmarked_word(std::string_view word) const;
  std::string joined(std::span<const std::string> sentences) const;
  Notice for_reader(Notice notice) const;

  std::shared_ptr<const DisplayNames> names_;
  Principal reader_;
};

}  // namespace tally
