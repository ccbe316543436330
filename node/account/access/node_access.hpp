// How a command reaches an account: through the node that runs it, or, where none runs, by opening its data directory, being
// the node for a moment, and closing when everything is durable and settled.
#pragma once

#include <memory>

#include "actors/host/live/outcome.hpp"
#include "actors/host/live/tree_row.hpp"
#include "node/core/control/control_client.hpp"
#include "node/config/data_directory.hpp"
#include "node/core/where.hpp"
#include "persistence/journal.hpp"

namespace tally {

class AccountNode;

DataDirectory data_directory(const Where& where);   // --data, else the profile's

// What came of a command that was recorded.
struct CommandAnswer {
  std::vector<EntryPtr> cascade;   // durable; the command's own entry first
  std::vector<Waiting> waits;      // stopped entities that have still to decide on an entry of it
  std::vector<std::string> notes;  // what whoever asked may have overlooked
};

class NodeAccess {
 public:
  virtual ~NodeAccess() = default;

  virtual Symbol account() const = 0;
  virtual Symbol venue() const = 0;   // empty where the venue is a process of its own

  // Throws Refused where nothing was recorded, OutcomeUnknown where nobody knows.
  virtual CommandAnswer submit(const Message& message, const std::string& producer) = 0;
  virtual std::vector<TreeRow> tree(Symbol shard) = 0;
  // A drill: the entity throws `times` times at its next inputs. Throws Failure where no node runs.
  virtual void fail(const EntityRef& entity, std::uint32_t times, const std::string& cause) = 0;
  // Committed entries as of now, with those that were answered.
  virtual std::shared_ptr<const Journal> journal() = 0;
};

// Throws Failure: busy (held by a process that does not answer), or what the profile or the journal says.
std::unique_ptr<NodeAccess> open_node(const Where& where);

// The same for what makes no sense without an account, as a stop: it founds none. Throws NotFound where there is none.
std::unique_ptr<NodeAccess> open_account(const Where& where);

// The same where the directory must never be opened by whoever asks. Throws Unreachable where no node runs.
std::unique_ptr<NodeAccess> access_running_node(const DataDirectory& data, const std::string& account);

// The node that runs on a data directory, for what only a running one can do; waits for one that is starting. `why_needed` ends
// the sentence that it throws otherwise (Failure, not found).
ControlClient running_node(const DataDirectory& data, const std::string& why_needed);

// Returns once no node runs there: one that is stopping is waited for. Throws Failure (busy) where it goes on.
void await_end_of_node(const DataDirectory& data);

// For commands that only read: nothing is recorded. Throws Failure where there is no journal yet.
struct OpenedJournal {
  std::shared_ptr<const Journal> journal;
  Symbol account;
  Symbol venue;
  bool running = false;    // a node answered
};
OpenedJournal open_journal(const Where& where);
// The same where it is about all shards: no account is chosen.
OpenedJournal open_whole_journal(const Where& where);
std::vector<Symbol> accounts_in(const Journal& journal);
// Throws NotFound if a cluster node has received no committed entry of the account yet.
void require_committed_entries(const Journal& journal, Symbol account);

// A node of this process on a data directory; throws as open_node does.
std::unique_ptr<AccountNode> start_node(const Where& where, const std::string& name);
// The same for whoever has the turn (directory_lock.hpp): a command that opened the directory right before is waited for.
std::unique_ptr<AccountNode> start_node_in_turn(const Where& where, const std::string& name);

}  // namespace tally
