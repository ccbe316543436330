// Which user of this machine is at the other end of an accepted connection. A trusted peer is this process's user, or root.
#pragma once

namespace tally {

bool is_trusted_unix_peer(int fd);
// For TCP over IPv4 loopback. Trusts every peer if the kernel does not report the owners of sockets, so that trading goes on.
bool is_trusted_loopback_peer(int fd);

}  // namespace tally
