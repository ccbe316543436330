// What a node's control socket answers about the cursors of topics; the same where no node runs.
//
//   topic_open     name, shard, topics, offset   a cursor to go on by; made where there is none, else it must be of the same
//   topics topic_cursors                                all, and how far behind each is by this node's journal topic_move name,
//   shard, offset           as if all up to there had been read topic_drop     name, shard topic_ack      name, shard, epoch,
//   offset    on disk when it is answered
#pragma once

#include "node/core/control/control_server.hpp"
#include "node/views/topics/cursor_keeper.hpp"
#include "persistence/journal.hpp"

namespace tally {

// `journal` and `cursors` outlive the operations.
void add_topic_operations(ControlServer::Operations& operations, const Journal& journal, CursorKeeper& cursors);

}  // namespace tally
