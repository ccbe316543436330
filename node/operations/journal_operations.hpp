// What a node answers from its journal alone, whether it hosts the shards or only has them:
//
//   shards                                 name and committed end of each
//   entries  shard, from, count            committed entries, stored bytes in hex
//   history  shard, entity, count          offsets of the newest entries that concern an entity
//   checkpoint                             the log as it is now, beside it, for a backup; how far each shard was committed
#pragma once

#include "node/core/control/control_server.hpp"
#include "persistence/journal.hpp"

namespace tally {

// `journal` must outlive every copy of `operations`, even an unused one, because they own a worker that reads it.
void add_journal_operations(ControlServer::Operations& operations, const Journal& journal);

}  // namespace tally
