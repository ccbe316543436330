// The user database, DATA/console/people.json, readable only by its owner. Several processes may use it. Each change locks
// people.lock, re-reads the file and replaces it atomically.
//
//   {"format": 1, "sha256": "...", "book": {...}}      sha256 is the checksum of the serialized book
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "gateway/people/password.hpp"
#include "messages/configuration.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

// Only the hash of a token or session secret is stored. Roles are stored by name. Member names are keys in the file.
struct StoredToken {
  std::string hash;
  std::string what;
  std::string role;
  std::string of;
  Time made;
  Time expires;
};
BOOST_DESCRIBE_STRUCT(StoredToken, (), (hash, what, role, of, made, expires))

struct StoredSession {
  std::string hash;
  Time made;
  Time used;  // last use that was saved to the file
};
BOOST_DESCRIBE_STRUCT(StoredSession, (), (hash, made, used))

struct StoredUser {
  std::string name;
  std::string role;
  std::string of;
  Time since;
  std::optional<Time> last_login;
  std::optional<PasswordHash> password;
  std::vector<StoredToken> tokens;
  std::vector<StoredSession> sessions;
};
BOOST_DESCRIBE_STRUCT(StoredUser, (), (name, role, of, since, last_login, password, tokens, sessions))

struct PeopleBook {
  std::vector<StoredUser> people;  // sorted by name
  // Audit events not yet recorded in a journal because no console was running. untold_first is the number of the first one.
  std::uint64_t untold_first = 0;
  std::vector<AlertTriggered> untold;
};
BOOST_DESCRIBE_STRUCT(PeopleBook, (), (people, untold_first, untold))

const StoredUser* person_in(const PeopleBook& book, std::string_view name);
StoredUser* person_in(PeopleBook& book, std::string_view name);

class PeopleFile {
 public:
  using Book = std::shared_ptr<const PeopleBook>;

  explicit PeopleFile(DataDirectory data) : data_(std::move(data)) {}

  // The current contents, or an empty book if there is no file. Costs one stat() if the file is unchanged. Throws Damaged.
  Book now();

  // Applies `edit` and saves the result durably. If `edit` throws, nothing changes. Throws Damaged, or TryAgain if another
  // process holds the lock for 5 seconds.
  void change(const std::function<void(PeopleBook&)>& edit);

 private:
  struct Stamp {  // changes when the file is replaced
    std::uint64_t inode = 0;
    std::int64_t size = 0, s = 0, ns = 0;
    bool operator==(const Stamp&) const = default;
  };

  std::filesystem::path directory() const { return data_.path / "console"; }
  std::filesystem::path file() const { return directory() / "people.json"; }
  Stamp stamp() const;

  const DataDirectory data_;
  std::mutex changing_;  // locked before mutex_
  std::mutex mutex_;
  Stamp seen_;
  Book book_ = std::make_shared<PeopleBook>();
  std::string damage_;  // why the last file read is invalid; empty if it is valid
};

}  // namespace tally
