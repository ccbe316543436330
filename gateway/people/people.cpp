#include "gateway/people/people.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "files/time_text.hpp"
#include "files/wall_time.hpp"
#include "gateway/people/peer_address.hpp"
#include "gateway/people/secret.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

constexpr std::string_view token_prefix = "tally_";
constexpr std::size_t untold_max = 200;

PeopleSettings with_clock(PeopleSettings settings) {
  if (!settings.now) settings.now = wall_time;
  return settings;
}

Role role_in(const std::string& text) {
  if (const auto role = role_of(text)) return *role;
  throw Damaged("the user file contains the unknown role '" + text + "'. Restore console/people.json from a copy");
}

void refuse_unless_name(std::string_view name, const std::string& what) {
  if (name.empty()) throw BadRequest(what + " must not be empty");
  try {
    const Symbol judged(name);
  } catch (const NameError& error) {
    throw BadRequest(what + ": " + error.what());
  }
}

void refuse_unless_password(std::string_view password) {
  if (password.size() < People::password_min) throw BadRequest("the password must have at least 8 characters");
  if (password.size() > People::password_max) throw BadRequest("the password must not exceed 1,024 bytes");
}

// Investors and providers stand for somebody, the others for nobody.
void refuse_unless_scope(Role role, const std::string& of) {
  const std::string text(text_of(role));
  const bool own = rights_of(role).sees == Reach::own;
  if (own && of.empty())
    throw BadRequest("role " + text + " requires the name of the " + (role == Role::investor ? "investor" : "signal source") +
                     " that the user represents. Give the name with --of, or in the API field 'of'");
  if (own) return refuse_unless_name(of, role == Role::investor ? "the investor's name" : "the signal source's name");
  if (!of.empty())
    throw BadRequest("role " + text + " cannot be limited to one investor or signal source. Omit --of, or the API field 'of'");
}

void refuse_unless_what(std::string_view what) {
  const bool printable = std::none_of(what.begin(), what.end(), [](char c) { return static_cast<unsigned char>(c) < ' '; });
  if (what.empty() || what.size() > People::what_max || !printable || as_utf8(what) != what)
    throw BadRequest("the token description must be a single line of 1 to 100 bytes");
}

StoredUser& known(PeopleBook& book, std::string_view name) {
  if (StoredUser* person = person_in(book, name)) return *person;
  throw NotFound("user '" + std::string(name) + "' not found. Run `tally user list` to see all users");
}

std::ptrdiff_t operators_in(const PeopleBook& book) {
  return std::count_if(book.people.begin(), book.people.end(),
                       [](const StoredUser& person) { return person.role == text_of(Role::operator_); });
}

void refuse_last_operator(const PeopleBook& book, const StoredUser& person) {
  if (person.role == text_of(Role::operator_) && operators_in(book) == 1)
    throw Denied("'" + person.name + "' is the last operator, and someone must keep full access. Add another operator first");
}

void insert_person(PeopleBook& book, StoredUser person) {
  if (person_in(book, person.name)) throw Denied("user '" + person.name + "' already exists. Choose another username");
  if (book.people.size() >= People::people_max) throw Denied("the limit of 1,000 users is reached. Remove a user first");
  const auto at =
      std::find_if(book.people.begin(), book.people.end(), [&](const StoredUser& other) { return other.name > person.name; });
  book.people.insert(at, std::move(person));
}

Principal principal_of(const StoredUser& person, const StoredToken& token) {
  return {person.name,
          role_in(token.role),
          token.of,
          token.expires,
          id_of_secret(token.hash),
          true,
          token.role != person.role || token.of != person.of};
}

People::Token shown(const StoredToken& token) {
  return {id_of_secret(token.hash), token.what, role_in(token.role), token.of, token.made, token.expires};
}

}  // namespace

// One password is looked at at a time, and few wait: more would only wear the machine down.
class People::Turn {
 public:
  explicit Turn(People& people) : waiting_(people.waiting_) {
    if (++waiting_ > waiting_max) {
      --waiting_;
      throw TooManyLogins("too many logins are in progress. Try again in a moment", 2);
    }
    turn_ = std::unique_lock(people.turn_);
  }
  ~Turn() { --waiting_; }
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;

 private:
  std::atomic<int>& waiting_;
  std::unique_lock<std::mutex> turn_;
};

People::People(const DataDirectory& data, PeopleSettings settings)
    : settings_(with_clock(std::move(settings))),
      nobody_(unknown_password(settings_.cost)),
      file_(data),
      recorder_(settings_.record) {}

People::~People() {
  const std::deque<AlertTriggered> untold = recorder_.stop();
  try {
    const PeopleFile::Book now = file_.now();
    const bool told = !now->untold.empty() && now->untold_first < delivered_;
    if (now->people.empty() || (used_.empty() && untold.empty() && !told)) return;
    file_.change([&](PeopleBook& book) {
      keep_use(book);
      book.untold.insert(book.untold.end(), untold.begin(), untold.end());
      drop_told(book);
    });
  } catch (const std::exception& error) {
    // Sessions count as used when they were last written: some end earlier.
    spdlog::warn("console: cannot save user sessions at shutdown: {}", error.what());
  }
}

// ---- What is told

AlertTriggered People::told(const char* rule, std::string_view subject, std::string text) const {
  return {RuleId(rule), Severity::info, std::string(subject), std::move(text), now()};
}

void People::tell_failures() {
  std::optional<AlertTriggered> due;
  {
    const std::scoped_lock lock(mutex_);
    due = failures_.due(now());
  }
  if (due && settings_.record) recorder_.tell(std::move(*due));
}

// What is there now; what others did while nobody could record it is told on the way.
PeopleFile::Book People::read() {
  tell_failures();
  PeopleFile::Book book = file_.now();
  if (!settings_.record || book->untold.empty()) return book;
  const std::scoped_lock lock(mutex_);
  for (std::size_t i = 0; i < book->untold.size(); ++i)
    if (book->untold_first + i >= delivered_) recorder_.tell(book->untold[i]);
  delivered_ = std::max(delivered_, book->untold_first + book->untold.size());
  return book;
}

void People::change(const Edit& edit, const std::optional<AlertTriggered>& what) {
  read();
  file_.change([&](PeopleBook& book) {
    edit(book);
    keep_use(book);
    if (what && !settings_.record) book.untold.push_back(*what);
    drop_told(book);
  });
  if (what && settings_.record) recorder_.tell(*what);
}

void People::drop_told(PeopleBook& book) {
  const std::scoped_lock lock(mutex_);
  while (!book.untold.empty() && (book.untold_first < delivered_ || book.untold.size() > untold_max)) {
    book.untold.erase(book.untold.begin());
    ++book.untold_first;
  }
}

// ---- Sessions

Time People::end_of(const StoredSession& session) {
  const std::scoped_lock lock(mutex_);
  const auto used = used_.find(session.hash);
  const Time last = used == used_.end() ? session.used : std::max(session.used, used->second);
  return std::min(session.made + settings_.session_ns, last + settings_.idle_ns);
}

// Writes down when each was last used, and leaves out those that are over.
void People::keep_use(PeopleBook& book) {
  std::map<std::string, Time, std::less<>> there;
  for (StoredUser& person : book.people) {
    std::erase_if(person.sessions, [&](const StoredSession& session) { return end_of(session) <= now(); });
    const std::scoped_lock lock(mutex_);
    for (StoredSession& session : person.sessions)
      if (const auto used = used_.find(session.hash); used != used_.end()) {
        session.used = std::max(session.used, used->second);
        there.insert(*used);
      }
  }
  const std::scoped_lock lock(mutex_);
  used_ = std::move(there);
}

People::LetIn People::begin_session(const std::string& name, const PasswordHash& proven, const std::string& address) {
  const std::string cookie = fresh_secret(), hash = hash_of_secret(cookie);
  const Time began = now();
  LetIn in{{name, {}, {}, began + settings_.session_ns, id_of_secret(hash)}, cookie};
  change(
      [&](PeopleBook& book) {
        StoredUser* person = person_in(book, name);
        if (!person || person->password != proven) throw NotLetIn("the password was changed during login. Log in again");
        if (person->sessions.size() >= sessions_max) person->sessions.erase(person->sessions.begin());
        person->sessions.push_back({hash, began, began});
        person->last_login = began;
        in.who.role = role_in(person->role);
        in.who.of = person->of;
      },
      told("LOGIN", name, "User " + name + " logged in from " + address + "."));
  return in;
}

std::optional<Principal> People::by_session(std::string_view cookie) {
  const PeopleFile::Book book = read();
  const std::string hash = hash_of_secret(cookie);
  for (const StoredUser& person : book->people)
    for (const StoredSession& session : person.sessions) {
      if (session.hash != hash) continue;
      if (end_of(session) <= now()) return std::nullopt;
      const std::scoped_lock lock(mutex_);
      used_[hash] = now();
      return Principal{person.name, role_in(person.role), person.of, session.made + settings_.session_ns, id_of_secret(hash)};
    }
  return std::nullopt;
}

std::optional<Principal> People::by_token(std::string_view token) {
  const PeopleFile::Book book = read();
  if (!token.starts_with(token_prefix)) return std::nullopt;
  const std::string hash = hash_of_secret(token);
  for (const StoredUser& person : book->people)
    for (const StoredToken& kept : person.tokens)
      if (kept.hash == hash) return kept.expires > now() ? std::optional(principal_of(person, kept)) : std::nullopt;
  return std::nullopt;
}

bool People::still_in(const Principal& who) {
  const PeopleFile::Book book = read();
  const StoredUser* person = person_in(*book, who.name);
  if (!person) return false;
  for (const StoredSession& session : person->sessions)
    if (id_of_secret(session.hash) == who.session) return end_of(session) > now();  // another role would have ended it
  return std::any_of(person->tokens.begin(), person->tokens.end(),
                     [&](const StoredToken& token) { return id_of_secret(token.hash) == who.session && token.expires > now(); });
}

void People::log_out(const Principal& who) {
  change(
      [&](PeopleBook& book) {
        if (StoredUser* person = person_in(book, who.name))
          std::erase_if(person->sessions, [&](const StoredSession& one) { return id_of_secret(one.hash) == who.session; });
      },
      std::nullopt);
}

// ---- Passwords

void People::refuse_in_pause(const std::string& name, const std::string& address) {
  const std::scoped_lock lock(mutex_);
  const std::int64_t pause_s = pauses_.pause_s(name, address, now());
  if (pause_s > 0)
    throw TooManyLogins(
        "too many failed logins. Try again in " + std::to_string(pause_s) + (pause_s == 1 ? " second" : " seconds"), pause_s);
}

PasswordHash People::hashed(std::string_view password) {
  refuse_unless_password(password);
  const Turn turn(*this);
  return hash_password(password, settings_.cost);
}

// What the password was compared with. An unknown name is looked at as long as a known one.
PasswordHash People::prove(const std::string& name, std::string_view password, const std::string& address) {
  refuse_in_pause(name, address);  // before it takes a place among those who wait
  const PeopleFile::Book book = read();
  const StoredUser* person = person_in(*book, name);
  const PasswordHash& kept = person && person->password ? *person->password : nobody_;
  {
    const Turn turn(*this);
    refuse_in_pause(name, address);  // those who came together do not share one try
    const bool right = is_password(password, kept);
    const std::scoped_lock lock(mutex_);
    if (right) {
      pauses_.succeeded(name, address);
      return kept;
    }
    pauses_.failed(name, address, now());
    failures_.add(person ? std::optional(name) : std::nullopt, address, now());
  }
  tell_failures();
  throw NotLetIn("incorrect username or password. If you forgot the password, ask an operator to reset it");
}

People::LetIn People::log_in(const std::string& name, std::string_view password, const std::string& address) {
  const std::string bounded = name.substr(0, Symbol::length_max + 1);  // nobody's, where it was longer
  return begin_session(bounded, prove(bounded, password, address), address);
}

void People::change_password(const Principal& who, std::string_view old, std::string_view fresh, const std::string& address) {
  refuse_unless_password(fresh);
  const PasswordHash proven = prove(who.name, old, address), next = hashed(fresh);
  change(
      [&](PeopleBook& book) {
        StoredUser& person = known(book, who.name);
        if (person.password != proven) throw NotLetIn("the password was changed by another request. Log in again");
        person.password = next;
        std::erase_if(person.sessions, [&](const StoredSession& one) { return id_of_secret(one.hash) != who.session; });
      },
      told("PASSWORD_CHANGED", who.name, "User " + who.name + " changed their password."));
}

// ---- The first start

std::string People::first_token() {
  if (operators_in(*read()) > 0) return {};
  std::string secret = fresh_secret();
  const std::scoped_lock lock(mutex_);
  first_ = hash_of_secret(secret);
  return secret;
}

People::LetIn People::first(std::string_view token, const std::string& name, std::string_view password,
                            const std::string& address) {
  if (!is_this_machine(address))
    throw Denied("the first operator cannot be created remotely. Open the setup link on the machine that runs the console");
  {
    const std::scoped_lock lock(mutex_);
    if (first_.empty() || first_ != hash_of_secret(token))
      throw NotLetIn("this setup link was already used or is out of date. Restart the console to get a new link");
  }
  refuse_unless_name(name, "the username");
  const PasswordHash kept = hashed(password);
  change(
      [&](PeopleBook& book) {
        if (operators_in(book) > 0) throw Denied("an operator already exists. Ask them to add you as a user");
        insert_person(book, {name, std::string(text_of(Role::operator_)), {}, now(), {}, kept, {}, {}});
      },
      told("PERSON_ADDED", name, "User " + name + " was added as the first operator."));
  {
    const std::scoped_lock lock(mutex_);
    first_.clear();
  }
  return begin_session(name, kept, address);
}

// ---- Who gets in

std::vector<People::Person> People::list() {
  const PeopleFile::Book book = read();
  std::vector<Person> people;
  for (const StoredUser& kept : book->people) {
    Person person{kept.name, role_in(kept.role), kept.of, kept.password.has_value(), kept.since, kept.last_login, {}};
    std::transform(kept.tokens.begin(), kept.tokens.end(), std::back_inserter(person.tokens), shown);
    people.push_back(std::move(person));
  }
  return people;
}

void People::add(const std::string& name, Role role, const std::string& of, std::optional<std::string_view> password,
                 std::string_view by) {
  refuse_unless_name(name, "the username");
  refuse_unless_scope(role, of);
  if (!password && role == Role::operator_)
    throw BadRequest("an operator must have a password. Enter a password of at least 8 characters, and omit --no-password");
  StoredUser person{name, std::string(text_of(role)), of, now(), {}, {}, {}, {}};
  if (password) person.password = hashed(*password);
  change([&](PeopleBook& book) { insert_person(book, person); },
         told("PERSON_ADDED", name,
              "User " + name + " was added by " + std::string(by) + " with the role " + role_in_words(role, of) + "."));
}

void People::remove(const std::string& name, std::string_view by) {
  change(
      [&](PeopleBook& book) {
        const StoredUser& person = known(book, name);
        refuse_last_operator(book, person);
        book.people.erase(book.people.begin() + (&person - book.people.data()));
      },
      told("PERSON_REMOVED", name, "User " + name + " was removed by " + std::string(by) + "."));
}

void People::change_role(const std::string& name, Role role, const std::string& of, std::string_view by) {
  refuse_unless_scope(role, of);
  const std::string text(text_of(role));
  change(
      [&](PeopleBook& book) {
        StoredUser& person = known(book, name);
        if (role == Role::operator_ && !person.password)
          throw Denied("an operator must have a password. First run `tally user password " + name + "`");
        if (role != Role::operator_) refuse_last_operator(book, person);
        person.role = text;
        person.of = of;
        person.sessions.clear();
        person.tokens.clear();
      },
      told("ROLE_CHANGED", name,
           "The role of user " + name + " was changed by " + std::string(by) + " to " + role_in_words(role, of) + "."));
}

void People::set_password(const std::string& name, std::string_view password, std::string_view by) {
  const PasswordHash kept = hashed(password);
  change(
      [&](PeopleBook& book) {
        StoredUser& person = known(book, name);
        person.password = kept;
        person.sessions.clear();
      },
      told("PASSWORD_CHANGED", name, "The password of user " + name + " was changed by " + std::string(by) + "."));
}

People::MadeToken People::make_token(const std::string& name, const TokenWish& wish, std::string_view by) {
  refuse_unless_what(wish.what);
  if (wish.days < 1 || wish.days > days_max) throw BadRequest("the token lifetime must be 1 to 3,650 days");
  if (wish.role) refuse_unless_scope(*wish.role, wish.of);
  if (!wish.role && !wish.of.empty())
    throw BadRequest(
        "a token that is limited to one investor or signal source also needs a role. Specify the role investor or provider");
  std::string secret = std::string(token_prefix) + fresh_secret();
  const Time made = now(), requested = made + wish.days * ns_per_day;
  const Time expires = std::min(requested, wish.expires_by.value_or(requested));
  StoredToken token{hash_of_secret(secret), wish.what, {}, {}, made, expires};
  change(
      [&](PeopleBook& book) {
        StoredUser& person = known(book, name);
        token.role = wish.role ? std::string(text_of(*wish.role)) : person.role;
        token.of = wish.role ? wish.of : person.of;
        if (person.role != text_of(Role::operator_) && (token.role != person.role || token.of != person.of))
          throw Denied("a token cannot have a different role than user '" + name + "', who has the role " +
                       role_in_words(role_in(person.role), person.of) + ". Omit the role");
        std::erase_if(person.tokens, [&](const StoredToken& one) { return one.expires <= made; });
        if (person.tokens.size() >= tokens_max)
          throw Denied("user '" + name + "' has reached the limit of 32 tokens. Revoke an unused token first");
        person.tokens.push_back(token);
      },
      told("TOKEN_MADE", name,
           "API token " + id_of_secret(token.hash) + " (" + wish.what + ") was created by " + std::string(by) + " for user " +
               name + ", and expires on " + iso_date(expires) + "."));
  return {secret, shown(token)};
}

void People::revoke_token(const std::string& name, const std::string& id, std::string_view by) {
  change(
      [&](PeopleBook& book) {
        const auto is_it = [&](const StoredToken& token) { return id_of_secret(token.hash) == id; };
        if (std::erase_if(known(book, name).tokens, is_it) == 0)
          throw NotFound("user '" + name + "' has no token '" + id + "'. Run `tally user token " + name + "` to list the tokens");
      },
      told("TOKEN_REVOKED", name, "API token " + id + " of user " + name + " was revoked by " + std::string(by) + "."));
}

}  // namespace tally
