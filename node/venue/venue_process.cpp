#include "node/venue/venue_process.hpp"

#include <algorithm>

#include "node/core/failure.hpp"
#include "node/storage/lock_wait.hpp"
#include "node/storage/own_journal.hpp"
#include "node/config/profile.hpp"
#include "node/core/shard_names.hpp"
#include "node/venue/venue_server.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
namespace protocol = venue_protocol;

LineSocket listen_as_told(const std::string& address, bool unencrypted) {
  try {
    if (!is_loopback(address) && !unencrypted)
      throw BadRequest(address +
                       " is not a loopback address, and the simulated venue has no encryption or authentication. "
                       "To allow this, pass --unencrypted-simulated");
    return LineSocket::listen_tcp(address);
  } catch (const SocketError& error) {
    throw Failure(error.what());
  }
}

std::optional<VenueAudit> audit_of_running(const DataDirectory& data) {
  if (!fs::exists(venue_address_file(data))) return std::nullopt;
  try {
    auto socket = LineSocket::connect_tcp(read_file(venue_address_file(data)), protocol::connect_seconds);
    if (!socket) return std::nullopt;
    socket->give_up_after(60);
    socket->write_line(protocol::text_of(protocol::ToVenue(protocol::AskAudit{})));
    const auto line = socket->read_line(LineSocket::line_max);
    if (!line) throw Unreachable("lost the connection to the venue. Check that `tally venue run` is running, then try again");
    const protocol::FromVenue said = protocol::read_from_venue(*line);
    const auto* audited = std::get_if<protocol::Audited>(&said);
    if (!audited)
      throw Failure("the venue did not return the audit that was requested. Check that it runs the same version of Tallystick");
    return venue_audit_of(audited->json);
  } catch (const SocketError& error) {
    throw Unreachable(error.what());
  } catch (const protocol::BadLine& error) {
    throw Failure(std::string("invalid response from the venue: ") + error.what());
  }
}

}  // namespace

struct VenueProcess::Parts {
  Parts(const DataDirectory& data, const Profile& profile, LineSocket listener)
      : address_file(venue_address_file(data)),
        journal(patiently([&] { return open_own_journal(data, profile.storage.disk_reserve_mb << 20); },
                          std::chrono::seconds(5))),
        node(profile, journal),
        history(venue_history_file(data)),
        server(node, history, std::move(listener),
               [this, file = venue_history_file(data)] {
                 return to_json_text(audit_venue(*journal, node.shard(), read_venue_history(file)));
               },
               {}) {
    write_file_atomically(address_file, server.address());
  }
  ~Parts() {
    std::error_code gone;
    fs::remove(address_file, gone);
  }

  fs::path address_file;
  std::shared_ptr<RocksDbJournal> journal;
  VenueNode node;
  VenueHistory history;
  VenueServer server;
};

VenueProcess::VenueProcess(const DataDirectory& data, const Profile& profile, const std::string& listen, bool unencrypted) {
  LineSocket listener = listen_as_told(listen, unencrypted);
  try {
    make_directory(data);
    parts_ = std::make_unique<Parts>(data, profile, std::move(listener));
  } catch (const ProfileError& error) {
    throw BadRequest(error.what());
  } catch (const std::system_error& error) {
    throw Failure(error.what());
  }
}

VenueProcess::~VenueProcess() = default;

std::string VenueProcess::address() const { return parts_->server.address(); }
Symbol VenueProcess::shard() const { return parts_->node.shard(); }

fs::path venue_history_file(const DataDirectory& data) { return data.path / "history.jsonl"; }
fs::path venue_address_file(const DataDirectory& data) { return data.path / "address"; }

VenueAudit audit_of(const DataDirectory& data) {
  if (auto audit = audit_of_running(data)) return *std::move(audit);
  if (!data.has_journal()) throw NotFound("no venue found in " + data.path.string() + ". Start one with tally venue run");
  const auto journal = open_own_journal(data, 0);
  for (const Symbol shard : journal->shards())
    if (is_venue_shard(shard)) return audit_venue(*journal, shard, read_venue_history(venue_history_file(data)));
  throw NotFound("the journal in " + data.path.string() + " does not belong to a venue. Specify the venue's directory with "
                 "--data");
}

}  // namespace tally
