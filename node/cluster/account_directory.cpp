#include "node/cluster/account_directory.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "actors/host/live/time_authority.hpp"
#include "messages/formats.hpp"
#include "messages/json_text.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/failure.hpp"
#include "node/core/shard_names.hpp"
#include "persistence/leadership_lost.hpp"
#include "persistence/replication/identity.hpp"

namespace tally {
namespace {

namespace json = boost::json;

// Rows are no messages of an account: no entity hears them. A number that no message has keeps them apart, byte for byte.
constexpr std::uint16_t account_number = 60'001;
constexpr std::uint16_t format_number = 60'002;
constexpr std::uint16_t member_list_number = 60'003;
constexpr std::uint16_t row_version = 1;
constexpr std::uint16_t format_unsaid = 2;  // of a directory that has no format row

consensus::Duty duty_of(std::string_view text) {
  if (text == "voter") return consensus::Duty::voter;
  if (text == "witness") return consensus::Duty::witness;
  if (text == "learner") return consensus::Duty::learner;
  throw JournalError("the cluster's account list contains an unknown node duty: '" + std::string(text) + "'");
}

// The text of an entry's only row, if it is of that kind.
std::optional<std::string_view> text_in(const Entry& entry, std::uint16_t number) {
  const auto* body = entry.events.size() == 1 ? get_if<Opaque>(&entry.events.front().body) : nullptr;
  if (!body || body->version != row_version || body->number < account_number || body->number > member_list_number)
    throw JournalError("entry " + std::to_string(entry.offset) +
                       " of the cluster's account list was written by another version of Tallystick. Install that version");
  if (body->number != number) return std::nullopt;
  return std::string_view(reinterpret_cast<const char*>(body->bytes.data()), body->bytes.size());
}

}  // namespace

std::string row_text(const DirectoryRow& row) {
  json::array members;
  for (const consensus::Member& member : row.members)
    members.push_back(json::object{{"id", id_text(member.id)}, {"duty", text_of(member.duty)}});
  return json::serialize(json::object{{"account", row.account.text()},
                                      {"generation", id_text(row.generation)},
                                      {"members", std::move(members)},
                                      {"profile", row.profile}});
}

DirectoryRow row_of(const std::string& text) {
  try {
    const json::value parsed = parse_json_text(text);
    const json::object& object = parsed.as_object();
    DirectoryRow row;
    row.account = Symbol(std::string_view(object.at("account").as_string()));
    row.profile = std::string(object.at("profile").as_string());
    const auto number = [](const json::value& value) {
      const auto id = id_of(std::string(value.as_string()));
      if (!id) throw JournalError("expected 16 hexadecimal digits");
      return *id;
    };
    row.generation = number(object.at("generation"));
    for (const json::value& value : object.at("members").as_array())
      row.members.push_back(
          {number(value.as_object().at("id")), duty_of(std::string_view(value.as_object().at("duty").as_string()))});
    return row;
  } catch (const JournalError&) {
    throw;
  } catch (const std::exception& error) {
    throw JournalError(std::string("cannot read an entry of the cluster's account list: ") + error.what());
  }
}

std::pair<std::string, Time> founding_profile(const Journal& journal, Symbol account) {
  std::pair<std::string, Time> found;
  const Symbol shard = AccountDirectory::shard();
  for_each_entry(journal, shard, 1, journal.committed(shard), [&](const Entry& entry) {
    const auto* body = entry.events.empty() ? nullptr : get_if<Opaque>(&entry.events.front().body);
    if (!found.first.empty() || !body || body->number != account_number) return;
    if (const DirectoryRow row = row_of(std::string(*text_in(entry, account_number))); row.account == account)
      found = {row.profile, entry.recorded_at};
  });
  return found;
}

Symbol AccountDirectory::shard() { return Symbol(accounts_name); }

void AccountDirectory::follow(const std::function<void(const DirectoryRow&)>& visit) {
  for_each_entry(journal_, shard(), followed_ + 1, journal_.committed(shard()), [&](const Entry& entry) {
    if (const auto account = text_in(entry, account_number)) visit(row_of(std::string(*account)));
    if (const auto list = text_in(entry, member_list_number)) member_list_ = *list;
    if (const auto format = text_in(entry, format_number))
      format_ = std::max(format_.load(), parse_json_text(*format).at("format").to_number<std::uint16_t>());
    else if (format_ == 0) format_ = format_unsaid;
    followed_ = entry.offset;
  });
}

void AccountDirectory::write(std::uint16_t row_number, const std::string& text, std::uint64_t term) {
  const auto* bytes = reinterpret_cast<const std::byte*>(text.data());
  Entry entry;
  entry.offset = entry.correlation = journal_.end(shard()) + 1;
  entry.term = term;
  entry.at = entry.recorded_at = wall_clock();
  entry.producer = "node:" + id_text(journal_.self());
  entry.events.push_back({{}, 0, Opaque{row_number, row_version, {bytes, bytes + text.size()}}});
  journal_.append(shard(), entry);
  journal_.wait_committed(shard(), entry.offset);
}

void AccountDirectory::raise(std::uint16_t format) {
  std::lock_guard lock(adding_);
  write(format_number, json::serialize(json::object{{"format", format}}), journal_.take_over(shard()));
}

void AccountDirectory::refuse_newer_format() const {
  if (format() > newest_format)
    throw Refused("this cluster writes format " + std::to_string(format()) + ", but this program supports only formats up to " +
                  std::to_string(newest_format) + ". Install the version that the other nodes run");
}

std::string AccountDirectory::change_member_list(const std::function<std::optional<std::string>(const std::string&)>& change) {
  std::lock_guard lock(adding_);
  try {
    const std::uint64_t term = journal_.take_over(shard());
    std::string newest;
    for (Offset offset = journal_.end(shard()); offset > 0 && newest.empty(); --offset)
      newest = text_in(*journal_.read(shard(), offset, 1).at(0), member_list_number).value_or("");
    const std::optional<std::string> next = change(newest);
    if (next) write(member_list_number, *next, term);
    return next.value_or(newest);
  } catch (const LeadershipLost& lost) {
    throw OutcomeUnknown(lost.what());
  } catch (const DiskReserveReached& full) {
    throw Refused(full.what());
  }
}

bool AccountDirectory::add(Symbol account, const std::string& profile) {
  const std::string name(account.text());
  if (profile.size() > profile_bytes_max)
    throw Refused("the profile of '" + name + "' is larger than " + std::to_string(profile_bytes_max >> 10) + " KiB");
  std::lock_guard lock(adding_);
  try {
    const std::uint64_t term =
        journal_.take_over(shard());  // from here on all that is sequenced is committed, and ours to continue
    std::size_t accounts = 0;
    std::optional<bool> same;
    for_each_entry(journal_, shard(), 1, journal_.end(shard()), [&](const Entry& entry) {
      const auto text = text_in(entry, account_number);
      if (!text) return;
      ++accounts;
      if (const DirectoryRow row = row_of(std::string(*text)); row.account == account) same = row.profile == profile;
    });
    if (same && !*same)
      throw Refused("account '" + name + "' already exists in this cluster with a different profile. Choose another account "
                    "name");
    if (same) return false;
    if (accounts >= accounts_max) throw Refused("a cluster can have at most " + std::to_string(accounts_max) + " accounts");
    DirectoryRow row{account, replication::fresh_generation(), {}, profile};
    // A log that is here was founded before there was a directory; nobody founds it again.
    const auto own = journal_.replica(shard());
    if (!journal_.replica(account))
      for (const replication::MemberStatus& member : own->members) row.members.push_back({member.id, member.duty});
    write(account_number, row_text(row), term);
    return true;
  } catch (const LeadershipLost& lost) {
    throw OutcomeUnknown(lost.what());
  } catch (const DiskReserveReached& full) {
    throw Refused(full.what());
  }
}

}  // namespace tally
