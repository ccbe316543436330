// Invariants of the Raft core. They are asserted in every build, before each output, so a corrupt state is never written or sent.
#include "messages/assert.hpp"
#include "persistence/consensus/core.hpp"

namespace tally::consensus {

void Core::assert_invariants() {
  if (role_ == Role::stopped) return;  // it has discarded its pending writes and messages
  TALLY_ASSERT(log_.base().index <= applied_ && applied_ <= commit_);
  TALLY_ASSERT(known_commit() <= log_.last());
  TALLY_ASSERT(durable_ <= log_.last());
  TALLY_ASSERT(membership_.newest_index() <= log_.last());
  TALLY_ASSERT(log_.last_term() <= hard_.term);

  TALLY_ASSERT(known_commit() >= asserted_commit_);
  TALLY_ASSERT(hard_.term >= asserted_hard_.term);
  TALLY_ASSERT(asserted_hard_.generation == 0 || hard_.generation == asserted_hard_.generation);
  // A vote never changes within a term, except on a `suspect` node, which may have lost writes. That node gives its vote to the
  // leader that clears the flag.
  const bool has_voted = hard_.term == asserted_hard_.term && asserted_hard_.vote != nobody && !asserted_hard_.suspect;
  TALLY_ASSERT(!has_voted || hard_.vote == asserted_hard_.vote);

  assert_role_invariants();
  assert_output_invariants();
  asserted_hard_ = hard_;
  asserted_commit_ = known_commit();
}

void Core::assert_role_invariants() const {
  TALLY_ASSERT(leads() == (leader_ != nobody && leader_ == settings_.self));
  if (!leads()) return TALLY_ASSERT(followers_.empty() && reads_.empty());
  TALLY_ASSERT(hard_.vote == settings_.self && !hard_.suspect);
  TALLY_ASSERT(log_.last_term() == hard_.term);
  for (const auto& [id, follower] : followers_) TALLY_ASSERT(follower.match <= log_.last());
}

void Core::assert_output_invariants() const {
  for (const Outgoing& outgoing : out_.messages) TALLY_ASSERT(outgoing.after <= issued_);
  const bool saves_hard_state = out_.persist && out_.persist->hard_state;
  TALLY_ASSERT(saves_hard_state ? *out_.persist->hard_state == hard_ : hard_ == asserted_hard_);
  if (!out_.persist) return;
  const Persist& persist = *out_.persist;
  TALLY_ASSERT(!persist.truncate_from || *persist.truncate_from > asserted_commit_);
  TALLY_ASSERT(persist.append.empty() || persist.append.back().index == log_.last());
}

}  // namespace tally::consensus
