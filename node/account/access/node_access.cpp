#include "node/account/access/node_access.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <chrono>
#include <thread>

#include "actors/host/live/shifted_clock.hpp"
#include "messages/json.hpp"
#include "node/account/access/stale_reads.hpp"
#include "node/account/access/standalone_ports.hpp"
#include "node/config/rehearsal_guard.hpp"
#include "node/core/account_choice.hpp"
#include "node/account/account_node.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/failure.hpp"
#include "node/storage/directory_lock.hpp"
#include "node/storage/lock_wait.hpp"
#include "node/storage/own_journal.hpp"
#include "node/storage/remote_journal.hpp"

namespace tally {
namespace {

namespace json = boost::json;

class RunningNode final : public NodeAccess {
 public:
  RunningNode(ControlClient client, std::filesystem::path socket, const std::optional<std::string>& named)
      : client_(std::move(client)), socket_(std::move(socket)) {
    std::vector<Symbol> accounts;
    const json::object first = client_.ask({{"op", "ping"}});
    for (const json::value& account : first.at("accounts").as_array())
      accounts.emplace_back(std::string_view(account.as_string()));
    account_ = chosen_account(accounts, named);
    client_.about(std::string(account_.text()));
    const json::object answer = client_.ask({{"op", "ping"}});
    if (const std::string_view venue = answer.at("venue").as_string(); !venue.empty()) venue_ = Symbol(venue);
  }

  Symbol account() const override { return account_; }
  Symbol venue() const override { return venue_; }

  CommandAnswer submit(const Message& message, const std::string& producer) override {
    const json::object said = client_.ask({{"op", "submit"}, {"message", to_json(message)}, {"producer", producer}});
    CommandAnswer answer;
    for (const json::value& entry : said.at("cascade").as_array())
      answer.cascade.push_back(std::make_shared<const Entry>(entry_from_json(entry)));
    try {
      if (const json::value* through = said.if_contains("through")) read_rest(answer.cascade, through->to_number<Offset>());
    } catch (const Unreachable& gone) {
      throw OutcomeUnknown("the command was recorded, but its result could not be read (" + std::string(gone.what()) +
                           "). Retry with the same key: " + std::string(key_of(message).text()));
    }
    for (const json::value& row : said.at("waits").as_array())
      answer.waits.push_back({entity_of(std::string_view(row.at("entity").as_string())), row.at("entry").to_number<Offset>()});
    for (const json::value& note : said.at("notes").as_array()) answer.notes.emplace_back(note.as_string());
    if (!answer.cascade.empty()) heard_ = std::max(heard_, answer.cascade.back()->offset);
    return answer;
  }

  std::vector<TreeRow> tree(Symbol shard) override {
    std::vector<TreeRow> rows;
    const json::object answer = client_.ask({{"op", "tree"}, {"shard", shard.text()}});
    for (const json::value& row : answer.at("rows").as_array())
      rows.push_back({std::string(row.at("path").as_string()), std::string(row.at("state").as_string()),
                      row.at("restarts").to_number<std::uint64_t>(), row.at("stream_version").to_number<std::uint64_t>(),
                      row.at("mailbox").to_number<std::uint64_t>(), row.at("last_input").to_number<Offset>()});
    return rows;
  }

  void fail(const EntityRef& entity, std::uint32_t times, const std::string& cause) override {
    client_.ask({{"op", "fail"}, {"entity", text_of(entity)}, {"times", times}, {"cause", cause}});
  }

  std::shared_ptr<const Journal> journal() override { return journal_up_to(heard_); }

 private:
  // The node's log, which may be a moment behind the leader's: it is waited for, but not for ever.
  std::shared_ptr<const Journal> journal_up_to(Offset offset) const {
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(10);
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(20))) {
      auto client = ControlClient::connect(socket_);
      if (!client) throw Unreachable("lost the connection to the node. Check that tallyd is running, then try again");
      auto log = std::make_shared<RemoteJournal>(socket_, std::move(*client));
      if (log->end(account_) >= offset || std::chrono::steady_clock::now() > until) return log;
    }
  }

  // Of a long cascade the answer has the beginning.
  void read_rest(std::vector<EntryPtr>& cascade, Offset through) {
    const auto log = journal_up_to(through);
    if (log->end(account_) < through) throw Unreachable("this node has not yet received the whole result from the leader. Try "
        "again in a moment");
    const Offset first = cascade.front()->offset;
    for (Offset next = cascade.back()->offset + 1; next <= through;) {
      const auto entries = log->read(account_, next, 256);
      if (entries.empty()) return;
      for (const EntryPtr& entry : entries)
        if (entry->correlation == first && entry->offset <= through) cascade.push_back(entry);
      next = entries.back()->offset + 1;
    }
  }

  ControlClient client_;
  std::filesystem::path socket_;
  Symbol account_;
  Symbol venue_;
  Offset heard_ = 0;  // of the account: the newest entry in an answer
};

class EmbeddedNode final : public NodeAccess {
 public:
  explicit EmbeddedNode(std::unique_ptr<AccountNode> node) : node_(std::move(node)) {}
  ~EmbeddedNode() override {
    node_->node().settle();
    node_->await_lots();
  }

  Symbol account() const override { return node_->account(); }
  Symbol venue() const override { return node_->venue_is_remote() ? Symbol() : node_->venue(); }

  CommandAnswer submit(const Message& message, const std::string& producer) override {
    const Outcome outcome = node_->command(message, producer);
    throw_if_not_recorded(outcome);
    node_->node().settle();
    return {outcome.cascade, outcome.waits, outcome.notes};
  }

  std::vector<TreeRow> tree(Symbol shard) override { return node_->node().tree(shard); }

  void fail(const EntityRef&, std::uint32_t, const std::string&) override {
    throw Failure("no node is running on this data directory. A drill needs tallyd or tally demo");
  }

  std::shared_ptr<const Journal> journal() override {
    node_->node().settle();
    return {std::shared_ptr<void>(), &node_->journal()};
  }

 private:
  std::unique_ptr<AccountNode> node_;
};

// Before a command opens the directory itself.
void let_nodes_go_first(const DataDirectory& data) {
  if (DirectoryLock::is_taken(data))
    throw Unreachable("a node is starting on " + data.path.string() + ", or `tally broker selftest` is running");
}

void refuse_cluster_directory(const DataDirectory& data) {
  if (std::filesystem::exists(cluster_file(data)))
    throw NotFound(data.path.string() + " belongs to a cluster node that is not running. Start it with tallyd --data " +
                   data.path.string());
}

}  // namespace

DataDirectory data_directory(const Where& where) {
  if (where.data) return {*where.data};
  try {
    DataDirectory data{read_profile(profile_file(where.profile, std::nullopt)).storage.data_directory};
    // Another user's account in the working directory is closed to the service's user.
    std::error_code closed;
    if (where.profile || std::filesystem::exists(data.journal(), closed)) return data;
    return service_data_directory().value_or(data);
  } catch (const ProfileError& error) {
    throw BadRequest(error.what());
  }
}

namespace {

template <class Start>
auto with_start_failures(Start start) {
  try {
    return start();
  } catch (const ProfileError& error) {
    throw BadRequest(error.what());
  } catch (const std::filesystem::filesystem_error& error) {
    throw Failure(error.what());
  }
}

// An account with a `service` section must come back after a reboot, even if its copy of the profile has an invalid edit.
Profile starting_profile(const DataDirectory& data, const std::filesystem::path& file) {
  try {
    return read_profile(file);
  } catch (const ProfileError&) {
    std::error_code missing;
    for (const auto& account : std::filesystem::directory_iterator(data.path / "config", missing)) {
      if (file != data.profile() || !std::filesystem::exists(account.path() / "current")) continue;
      if (Profile in_force = unpacked_profile(account.path() / "current"); in_force.service != ServiceSettings{}) return in_force;
    }
    throw;
  }
}

// A command alone gives an account no bundle, unless the account was set up for tallyd's child processes. It cannot validate
// their files, so it leaves their edits, and a notifier's file that may hold a secret, to tallyd.
AccountConfiguration::Ports open_standalone(const Where& where) {
  // The directory is chosen first, so that its copy of the profile takes precedence over the default even without --data.
  const DataDirectory data = data_directory(where);
  const std::filesystem::path file = profile_file(where.profile, data.path, where.account);
  const Profile profile = starting_profile(data, file);
  refuse_cluster_directory(data);
  const auto service = where.data || where.profile ? std::nullopt : service_data_directory();
  if (service && service->path == data.path && !data.has_journal())  // a demo account there would block both remedies
    throw NotFound(data.path.string() + " holds no account. Run `tally init` or `tally restore`, or specify --data");
  if (!data.has_journal())  // a name mistyped begins a second account as easily as a first one
    spdlog::warn("{} holds no account yet. Creating account '{}' from profile {}", data.path.string(),
                 profile.account.account.text(), file.string());
  make_directory(data);
  AccountConfiguration::Ports ports{data, profile.account.account.symbol(),
                                    open_own_journal(data, profile.storage.disk_reserve_mb << 20)};
  const auto accounts = accounts_in(*ports.journal);
  const bool lost_its_copy = !where.profile && !std::filesystem::exists(data.profile()) && accounts.size() == 1;
  if (lost_its_copy) ports.account = accounts.front();
  else spdlog::info("using the limits, products and venue in {}", file.string());   // the kept one, where none was named
  chosen_account({ports.account}, where.account);
  ports.named_profile = where.profile;
  const bool has_service = profile.service != ServiceSettings{};
  ports.may_record = has_service && profile.service.notifier_file.empty();
  ports.starts_with_edits = !has_service;
  return ports;
}

}  // namespace

AccountConfiguration::Ports standalone_ports(const Where& where) {
  auto ports = with_start_failures([&] { return patiently([&] { return open_standalone(where); }); });
  ports.may_record = true;
  ports.starts_with_edits = true;
  return ports;
}

void start_standalone(AccountConfiguration& configuration) {
  with_start_failures([&] { configuration.start(); });
}

std::unique_ptr<AccountNode> start_node(const Where& where, const std::string& name) {
  auto ports = with_start_failures([&] { return open_standalone(where); });
  std::unique_ptr<AccountNode> node;
  ports.build = [&, journal = ports.journal](Profile profile) -> AccountNode& {
    return *(node = std::make_unique<AccountNode>(std::move(profile), journal, name));
  };
  ports.tear_down = [&] { node.reset(); };
  AccountConfiguration configuration(std::move(ports));
  start_standalone(configuration);
  return node;
}

std::unique_ptr<AccountNode> start_node_in_turn(const Where& where, const std::string& name) {
  return patiently([&] { return start_node(where, name); });
}

namespace {

std::unique_ptr<NodeAccess> open(const Where& where, bool may_found) {
  const DataDirectory data = data_directory(where);
  if (clock_is_shifted()) bind_to_clock(data);  // a command may carry this process's time to a running node
  return patiently([&]() -> std::unique_ptr<NodeAccess> {
    if (auto client = ControlClient::connect(data.socket()))
      return std::make_unique<RunningNode>(std::move(*client), data.socket(), where.account);
    let_nodes_go_first(data);
    if (!may_found && !data.has_journal())
      throw NotFound("no account found in " + data.path.string() + ", so nothing was done. "
                     "Specify the account's directory with --data");
    return std::make_unique<EmbeddedNode>(start_node(where, "cli"));
  });
}

}  // namespace

std::unique_ptr<NodeAccess> open_node(const Where& where) { return open(where, true); }
std::unique_ptr<NodeAccess> open_account(const Where& where) { return open(where, false); }

std::unique_ptr<NodeAccess> access_running_node(const DataDirectory& data, const std::string& account) {
  if (auto client = ControlClient::connect(data.socket()))
    return std::make_unique<RunningNode>(std::move(*client), data.socket(), account);
  throw Unreachable("no node is running on " + data.path.string());
}

ControlClient running_node(const DataDirectory& data, const std::string& why_needed) {
  const auto given_up = std::chrono::steady_clock::now() + std::chrono::seconds(1);   // on one that was started just now
  return patiently([&] {
    if (auto client = ControlClient::connect(data.socket())) return std::move(*client);
    if (is_journal_held(data.journal()) || std::chrono::steady_clock::now() < given_up)
      throw Unreachable(data.path.string() + " is locked by a process that does not respond on its control socket. Wait for that "
                        "process to finish, or stop it");
    throw NotFound("no node is running on " + data.path.string() + ": " + why_needed);
  });
}

void await_end_of_node(const DataDirectory& data) {
  patiently([&] {
    if (ControlClient::connect(data.socket()) || is_journal_held(data.journal()))
      throw Unreachable("a node is already running on " + data.path.string() + ". Stop it first");
  });
}

namespace {

OpenedJournal open_for_reading(const DataDirectory& data) {
  return patiently([&] {
    if (auto client = ControlClient::connect(data.socket()))
      return OpenedJournal{std::make_shared<RemoteJournal>(data.socket(), std::move(*client)), {}, {}, true};
    let_nodes_go_first(data);
    if (!data.has_journal())
      throw NotFound("no journal found in " + data.path.string() + ". Specify a data directory with --data, or create one with "
                     "tally demo");
    return OpenedJournal{open_resting_journal(data), {}, {}, false};
  });
}

}  // namespace

OpenedJournal open_journal(const Where& where) {
  const DataDirectory data = data_directory(where);
  OpenedJournal opened = open_for_reading(data);
  const auto accounts = accounts_in(*opened.journal);
  if (accounts.empty()) throw NotFound("the journal is empty: nothing has been recorded yet. Start tallyd or run `tally demo` "
      "first");
  opened.account = chosen_account(accounts, where.account);
  require_committed_entries(*opened.journal, opened.account);
  if (where.on_stale) where.on_stale(stale_reads(data, opened, {opened.account}));
  for (const Symbol shard : opened.journal->shards())
    if (is_venue_shard(shard)) opened.venue = shard;
  return opened;
}

std::vector<Symbol> accounts_in(const Journal& journal) {
  std::vector<Symbol> accounts;
  for (const Symbol shard : journal.shards())
    if (is_account_shard(shard)) accounts.push_back(shard);
  return accounts;
}

void require_committed_entries(const Journal& journal, Symbol account) {
  if (journal.committed(account) > 0) return;
  throw NotFound("this node has no committed entries of account '" + std::string(account.text()) +
                 "' yet. Let it connect to the cluster, or use another node");
}

OpenedJournal open_whole_journal(const Where& where) {
  const DataDirectory data = data_directory(where);
  OpenedJournal opened = open_for_reading(data);
  if (where.on_stale) where.on_stale(stale_reads(data, opened, accounts_in(*opened.journal)));
  return opened;
}

}  // namespace tally
