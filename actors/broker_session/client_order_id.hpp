// The id under which a net order leaves: a pure function of whose it is, which batch it executes and which attempt it
// is, so that a command that is repeated after a crash names the same order. Never of time or term. A log that goes on from a
// backup numbers its batches as the lost part did, whose orders the venue may know: its generation makes others of them.
// An account whose venue is another process always has a generation, because that venue may know an earlier account of its name.
//
// 'T' and 24 characters of A-Z 2-7: the first 120 bits of XXH3-128 over "account\nbatch\nattempt", and "\ngeneration" where
// that is not 0, most significant first. Letters and digits only, because venues differ in what else they accept.
// A protective stop's id starts with "T9" and four characters of a hash of the account's name instead.
#pragma once

#include "messages/ids.hpp"

namespace tally {

ClientOrderId client_order_id(Symbol account, const BatchId& batch, std::uint32_t attempt, std::uint64_t generation = 0);

// Whether the id is that of a protective stop of this account, in any generation.
bool is_stop_of(Symbol account, const ClientOrderId& id);

}  // namespace tally
