// Assembles a broker process from its adapter, its journal (the record) and its server, and queries its status ("standing").
#include "node/broker/broker_process.hpp"

#include <unistd.h>

#include <array>
#include <boost/json.hpp>
#include <fstream>
#include <thread>

#include "actors/host/live/shifted_clock.hpp"
#include "actors/rules/keys/key_fingerprints.hpp"
#include "messages/json_codec.hpp"
#include "node/broker/arrived_orders.hpp"
#include "node/broker/broker_clock.hpp"
#include "node/broker/broker_node.hpp"
#include "node/config/rehearsal_guard.hpp"
#include "node/core/failure.hpp"
#include "node/operations/cache_keeper.hpp"
#include "node/storage/lock_wait.hpp"
#include "node/storage/own_journal.hpp"
#include "node/core/shard_names.hpp"
#include "node/venue/venue_audit.hpp"
#include "node/venue/venue_process.hpp"
#include "node/venue/venue_server.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/disk_reserve.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
namespace protocol = venue_protocol;

LineSocket listen_here(const std::string& address) {
  try {
    if (!is_loopback(address))
      throw BadRequest(address +
                       " is not a loopback address. The connection carries orders and is not encrypted, so listen on 127.0.0.1");
    return LineSocket::listen_tcp(address);
  } catch (const SocketError& error) {
    throw Failure(error.what());
  }
}

// `tally broker status` opens the record of a stopped process for a moment, which must not make a start fail.
std::shared_ptr<RocksDbJournal> open_record_when_free(const DataDirectory& data) {
  RocksDbOptions options;
  options.disk_reserve_bytes = 0;
  options.write_buffer_bytes = std::size_t{8} << 20;  // a broker records little, so a node's buffers would take days to fill
  return patiently([&] { return open_own_journal(data, options); }, std::chrono::seconds(5));
}

// Builds the status of a stopped process from its journal.
BrokerStatus status_of_stopped_broker(const Journal& journal, Symbol shard) {
  const BrokerRecord record = read_broker_record(journal, shard, "");
  BrokerStatus status;
  status.venue = shard.text().substr(venue_prefix.size());
  status.account = record.account();
  status.why = "the broker process is not running";
  status.last_report = record.last_report();
  status.orders = standing_orders(record.open_orders());
  status.positions = record.positions();
  status.notes.assign(record.notes().begin(), record.notes().end());
  return status;
}

}  // namespace

// Only one process can listen on an address of a machine, so an earlier sender of this name has ended. Two machines may share a
// host name. The machine id tells them apart, and is confidential, so only its fingerprint is used.
std::string broker_sender_at(const std::string& address) {
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  std::string machine;
  std::ifstream("/etc/machine-id") >> machine;
  return std::string(host.data()) + "/" + std::to_string(fingerprint_of(machine) % 1'000'000'000) + "/" + address;
}

std::optional<BrokerStatus> standing_of_running(const DataDirectory& data) {
  const auto address = read_if_there(venue_address_file(data));
  if (!address) return std::nullopt;
  try {
    auto socket = LineSocket::connect_tcp(*address, protocol::connect_seconds);
    if (!socket) return std::nullopt;
    socket->give_up_after(protocol::silence_seconds);
    socket->write_line(protocol::text_of(protocol::ToVenue(protocol::AskStanding{})));
    const auto line = socket->read_line(LineSocket::line_max);
    if (!line) throw Unreachable("lost the connection to the broker process. Check that it is running, then try again");
    const protocol::FromVenue response = protocol::read_from_venue(*line);
    const auto* answer = std::get_if<protocol::Audited>(&response);
    if (!answer || answer->json == "{}")
      throw NotFound("the process running in " + data.path.string() +
                     " is not a broker. Specify the broker's directory with --data");
    BrokerStatus status;
    json_codec::read(boost::json::parse(answer->json), JsonPath(), status);
    return status;
  } catch (const SocketError& error) {
    throw Unreachable(error.what());
  } catch (const protocol::BadLine& error) {
    throw Failure(std::string("invalid response from the broker process: ") + error.what());
  }
}

struct BrokerProcess::Parts {
  Parts(const DataDirectory& data, const BrokerConfig& config, std::unique_ptr<BrokerAdapter> owned_adapter,
        const Options& options)
      : listener(listen_here(options.listen.empty() ? config.listen : options.listen)),
        address_file(venue_address_file(data)),
        reserve(data.path, config.disk_reserve_mb << 20),
        adapter(std::move(owned_adapter)),
        clock(poll_broker_clock(config)),
        journal(open_record_when_free(data)),  // no disk reserve: reports are recorded even on a nearly full disk
        node({config.venue, config.account, products_of(config),
              arrived_orders(read_recent_venue_history(venue_history_file(data))), [this] { return !reserve.reached(); },
              options.would_send, traits_of(config, adapter->traits()), broker_sender_at(listener.local_address()),
              options.bars_shown, options.other_history},
             journal, *adapter),
        history(venue_history_file(data)),
        caches(journal, [sender = broker_sender_at(listener.local_address())](const Journal& record, Symbol shard) {
          read_broker_record(record, shard, sender);
        }) {
    if (options.live) node.go_live(options.by, options.reason);
    adapter->start(node);  // before the server starts, because a client may query the adapter at once
    server = std::make_unique<VenueServer>(
        node, history, std::move(listener),
        [this, file = venue_history_file(data)] {
          return to_json_text(audit_venue(*journal, node.shard(), read_venue_history(file)));
        },
        VenueServer::Limits{.own_user_only = options.own_user_only});
    write_file_atomically(address_file, server->address());
  }
  ~Parts() {
    std::error_code ignored;
    fs::remove(address_file, ignored);
    server.reset();
    adapter->stop();
  }

  LineSocket listener;
  fs::path address_file;
  DiskReserve reserve;
  std::unique_ptr<BrokerAdapter> adapter;
  std::unique_ptr<ClockPoller> clock;
  std::shared_ptr<RocksDbJournal> journal;
  BrokerNode node;
  VenueHistory history;
  CacheKeeper caches;
  std::unique_ptr<VenueServer> server;  // last: its threads use all the others
};

BrokerProcess::BrokerProcess(const DataDirectory& data, const BrokerConfig& config, std::unique_ptr<BrokerAdapter> adapter,
                             const Options& options) {
  try {
    // `simulated: true` in the configuration is not enough, because nothing verifies it at a FIX broker.
    if (clock_is_shifted() && !adapter->traits().simulated)
      throw Denied(shifted_clock_refusal("the adapter does not report a simulated account"));
    make_directory(data);
    parts_ = std::make_unique<Parts>(data, config, std::move(adapter), options);
  } catch (const ProfileError& error) {
    throw BadRequest(error.what());
  } catch (const std::system_error& error) {
    throw Failure(error.what());
  }
}

BrokerProcess::~BrokerProcess() = default;

std::string BrokerProcess::address() const { return parts_->server->address(); }
BrokerStatus BrokerProcess::standing() const { return parts_->node.standing_now(); }

// Calls `act` with the record opened offline, without a server or a broker connection.
void at_desk(const DataDirectory& data, const BrokerConfig& config, BrokerAdapter& adapter,
             const std::function<void(BrokerDesk&)>& act) {
  make_directory(data);
  try {
    BrokerNode desk({config.venue, config.account, products_of(config), {}, {}, {}}, open_own_journal(data, 0), adapter);
    act(desk);
    desk.settle();
  } catch (const ProfileError& error) {
    throw BadRequest(error.what());
  }
}

BrokerStatus standing_of(const DataDirectory& data) {
  if (auto status = standing_of_running(data)) return *std::move(status);
  if (!data.has_journal())
    throw NotFound("no broker journal found in " + data.path.string() + ". Specify the broker's directory with --data");
  const auto journal = open_own_journal(data, 0);
  for (const Symbol shard : journal->shards())
    if (is_venue_shard(shard)) return status_of_stopped_broker(*journal, shard);
  throw NotFound("the journal in " + data.path.string() +
                 " does not belong to a broker. Specify the broker's directory with --data");
}

}  // namespace tally
