// DATA/console/people.json: who gets in, for its owner's eyes only. Several processes read and change it; each change is made
// under the lock of people.lock beside it, on what is there by then, and replaces the file as a whole.
//
//   {"format": 1, "sha256": "...", "book": {...}}      the sum is of the book's text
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

// Of a token and a session only the secret's hash is kept. Roles are texts, as people write them.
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
  Time used;  // when it was last written down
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
  std::vector<StoredUser> people;  // by name
  // What nobody could put on record yet, since no console was running; the first has this number.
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

  // As it is now; empty where there is no file. Costs one look at the directory where nothing has changed. Throws Damaged.
  Book now();

  // Durable when it returns; where `edit` throws nothing is changed. Throws Damaged, and TryAgain where another process holds the
  // lock for seconds.
  void change(const std::function<void(PeopleBook&)>& edit);

 private:
  struct Stamp {  // differs where the file was replaced
    std::uint64_t inode = 0;
    std::int64_t size = 0, s = 0, ns = 0;
    bool operator==(const Stamp&) const = default;
  };

  std::filesystem::path directory() const { return data_.path / "console"; }
  std::filesystem::path file() const { return directory() / "people.json"; }
  Stamp stamp() const;

  const DataDirectory data_;
  std::mutex changing_;  // taken before the next
  std::mutex mutex_;
  Stamp seen_;
  Book book_ = std::make_shared<PeopleBook>();
  std::string damage_;  // what is wrong with the file that was seen
};

}  // namespace tally
