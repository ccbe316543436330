// Which accounts a cluster has, and in which format their logs are written: a replicated log of its own (the shard "accounts").
// One entry an account, with its profile and with the words that its log is founded with; one for each format that its
// leaders have used.
//
// Two nodes that add the same account at once, a retry, a leader that falls in between: one entry of a name is committed, every
// node reads the same one, and founds the same log by it. No node's disk is needed in particular. Format:
// docs/internals/formats/account-directory.md.
#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "persistence/consensus/types.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {

struct DirectoryRow {
  Symbol account;
  consensus::Generation generation = 0;
  std::vector<consensus::Member> members;   // who founds; none where the log was there before the row
  std::string profile;                      // the YAML text
};

std::string row_text(const DirectoryRow& row);
DirectoryRow row_of(const std::string& text);   // throws JournalError

// The profile with which an account was added, and when; empty if this node has no such row.
std::pair<std::string, Time> founding_profile(const Journal& journal, Symbol account);

class AccountDirectory {
 public:
  static constexpr std::size_t accounts_max = 64;
  static constexpr std::size_t profile_bytes_max = std::size_t{256} << 10;

  // `journal` outlives it.
  explicit AccountDirectory(RocksDbJournal& journal) : journal_(journal) {}

  static Symbol shard();

  // Visits what was committed since the last call, in order; a row whose visit throws is visited again by the next. One thread's.
  // Throws JournalError where a row cannot be read.
  void follow(const std::function<void(const DirectoryRow&)>& visit);

  // The newest format (messages/formats.hpp) that the cluster's logs may contain, as far as this node has followed. It is 0
  // before the first entry.
  std::uint16_t format() const { return format_; }
  // At the node that leads the directory. From then on, a program of an earlier format refuses the data. Throws as add does.
  void raise(std::uint16_t format);
  void refuse_newer_format() const;  // throws Refused if this program is too old for the cluster's data

  // At the node that leads the directory: returns when the account is in it; false where it was, with the same profile. Throws
  // Failure: another profile of that name, too many, or UNKNOWN where leadership was lost meanwhile.
  bool add(Symbol account, const std::string& profile);

  // For the thread that calls follow(): the newest member list that it has passed since the last call, or an empty text.
  std::string take_member_list() { return std::exchange(member_list_, {}); }
  // At the node that leads the directory. `change` receives the newest list, and returns its successor or nothing. Returns the
  // list that is then committed. Throws Failure.
  std::string change_member_list(const std::function<std::optional<std::string>(const std::string& newest)>& change);

 private:
  void write(std::uint16_t row_number, const std::string& text, std::uint64_t term);

  RocksDbJournal& journal_;
  Offset followed_ = 0;
  std::string member_list_;
  std::atomic<std::uint16_t> format_{0};
  std::mutex adding_;
};

}  // namespace tally
