// A NodeAccess implementation that lets commands run against an AccountStory, the tests' scripted in-process account.
#pragma once

#include "node/account/access/node_access.hpp"
#include "tests/node/account_story.hpp"

namespace tally {

class StoryNodeAccess final : public NodeAccess {
 public:
  explicit StoryNodeAccess(AccountStory& story) : story_(story) {}

  Symbol account() const override { return story_.account(); }
  Symbol venue() const override { return story_.venue(); }
  CommandAnswer submit(const Message& message, const std::string&) override {
    const Outcome outcome = story_.say(message);
    return {outcome.cascade, outcome.waits, outcome.notes};
  }
  std::vector<TreeRow> tree(Symbol) override { return {}; }
  void fail(const EntityRef& entity, std::uint32_t times, const std::string& cause) override {
    story_.node().node().inject_fault(account(), entity, times, cause);
  }
  std::shared_ptr<const Journal> journal() override { return {std::shared_ptr<void>(), &story_.journal()}; }

 private:
  AccountStory& story_;
};

}  // namespace tally
