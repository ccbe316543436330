#include "gateway/people/people_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <system_error>
#include <thread>

#include "messages/hex.hpp"
#include "messages/json_codec.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/open_file.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::int64_t people_format = 1;
constexpr auto lock_timeout = std::chrono::seconds(5);

std::string sum_of_text(const std::string& text) { return to_hex(sha256(std::as_bytes(std::span(text)))); }

std::string book_text(const PeopleBook& book) {
  const std::string text = json::serialize(json_codec::write(book));
  return R"({"format":)" + std::to_string(people_format) + R"(,"sha256":")" + sum_of_text(text) + R"(","book":)" + text + "}\n";
}

// Throws std::exception if the file is invalid.
PeopleBook book_of(const std::string& text) {
  const json::value file = json::parse(text);
  if (const std::int64_t format = file.at("format").to_number<std::int64_t>(); format != people_format)
    throw std::runtime_error("it has format version " + std::to_string(format) + ", but this program supports version " +
                             std::to_string(people_format));
  const json::value& book = file.at("book");
  if (file.at("sha256").as_string() != sum_of_text(json::serialize(book))) throw std::runtime_error("checksum mismatch");
  PeopleBook read;
  json_codec::read(book, JsonPath(), read);
  return read;
}

OpenFile locked(const std::filesystem::path& file) {
  OpenFile lock(file, O_RDWR | O_CREAT, 0600);
  for (const auto until = std::chrono::steady_clock::now() + lock_timeout; !lock.try_lock();) {
    if (std::chrono::steady_clock::now() > until)
      throw TryAgain("cannot update users: another process holds the lock " + file.string() + ". Try again");
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return lock;
}

}  // namespace

const StoredUser* person_in(const PeopleBook& book, std::string_view name) {
  const auto found = std::lower_bound(book.people.begin(), book.people.end(), name,
                                      [](const StoredUser& person, std::string_view wanted) { return person.name < wanted; });
  return found != book.people.end() && found->name == name ? &*found : nullptr;
}

StoredUser* person_in(PeopleBook& book, std::string_view name) {
  return const_cast<StoredUser*>(person_in(std::as_const(book), name));
}

PeopleFile::Stamp PeopleFile::stamp() const {
  struct stat facts {};
  if (::stat(file().c_str(), &facts) == 0) return {facts.st_ino, facts.st_size, facts.st_mtim.tv_sec, facts.st_mtim.tv_nsec};
  if (errno == ENOENT || errno == ENOTDIR) return {};
  throw std::system_error(errno, std::generic_category(), file().string());
}

PeopleFile::Book PeopleFile::now() {
  const std::scoped_lock lock(mutex_);
  if (const Stamp there = stamp(); there != seen_) {
    const std::string text = there == Stamp{} ? "" : read_file(file());
    damage_.clear();
    try {
      book_ = std::make_shared<PeopleBook>(there == Stamp{} ? PeopleBook{} : book_of(text));
    } catch (const std::exception& error) {
      damage_ = file().string() + " is invalid, so all logins are disabled: " + error.what() +
                ". Restore it from a backup, or move it away and add the users again with tally user add";
    }
    seen_ = there;
  }
  if (!damage_.empty()) throw Damaged(damage_);
  return book_;
}

void PeopleFile::change(const std::function<void(PeopleBook&)>& edit) {
  const std::scoped_lock lock(changing_);
  if (!std::filesystem::exists(data_.path)) make_directory(data_);
  const AsOwnerOf owner(data_.path);
  make_private_directory(directory());
  const OpenFile held = locked(directory() / "people.lock");
  PeopleBook book = *now();
  edit(book);
  write_private_file_atomically(file(), book_text(book));
}

}  // namespace tally
