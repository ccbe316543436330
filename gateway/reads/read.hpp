// What can be read of an account: each a path, who may, and a function that makes its rows of a mirror. A request reads them
// once, a stream watches them; both go by this table.
#pragma once

#include <boost/json/value.hpp>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "gateway/mirror/account_mirror.hpp"
#include "gateway/people/principal.hpp"
#include "gateway/wire/api_json.hpp"
#include "gateway/wire/api_type.hpp"
#include "node/core/failure.hpp"
#include "node/storage/remote_journal.hpp"

namespace tally {

// What the path and the query named, by the names of the route.
class Named {
 public:
  void set(const std::string& name, std::string value) { values_[name] = std::move(value); }
  const std::string& text(const std::string& name) const;  // empty where it was not named
  bool flag(const std::string& name) const;                // "true" or "false"; throws BadRequest
  std::uint64_t number(const std::string& name, std::uint64_t otherwise, std::uint64_t most) const;  // throws BadRequest
  // Names stay text: one that nobody has must not be interned for ever.
  std::optional<std::string> given(const std::string& name) const;
  const std::map<std::string, std::string>& all() const { return values_; }

 private:
  std::map<std::string, std::string> values_;
};

struct QueryContext {
  AccountMirror& account;     // as of the moment that was asked for
  const RemoteJournal& node;  // for what only the journal or a running node can tell
  const Principal& who;
  const Named& named;
  bool now = true;  // not a past moment

  // Whose rows are wanted: an investor's own alone, whatever was named; else those of the one that was. Throws NotFound where an
  // investor names another: to them there is none.
  std::optional<std::string> investor() const;
  std::optional<std::string> source() const;  // a provider's own, likewise
  bool sees_all() const { return rights_of(who.role).sees == Reach::all; }
  std::size_t limit() const { return named.number("limit", 200, 1'000); }
};

struct KeyedRow {
  std::string key;  // empty where the route has one row
  boost::json::value row;
};
using Rows = std::vector<KeyedRow>;
template <class Row>
using Keyed = std::vector<std::pair<std::string, Row>>;  // before it is JSON

struct Parameter {
  std::string name;
  std::string what;
};

// Beside operators and auditors, who see everything.
enum class Visibility : std::uint8_t { by_nobody_else = 0, by_investors = 1, by_providers = 2, by_both = 3 };

struct Read {
  std::string path;  // below an account: "investors/{investor}/statement"
  std::string what;  // for a person
  Visibility seen = Visibility::by_nobody_else;
  bool list = true;  // else one row
  api::TypePtr row;
  std::vector<Parameter> parameters{};
  std::function<Rows(QueryContext&)> rows;
  bool by_prices = false;  // changes with prices, too, not with entries alone
  bool now_only = false;   // a running node tells it: there is no past of it
  int pause_ms = 60;       // between two looks for whoever watches it

  Read each(int milliseconds) && {
    pause_ms = milliseconds;
    return std::move(*this);
  }
  Read with_prices() && {
    by_prices = true;
    return std::move(*this);
  }
  Read of_now() && {
    now_only = true;
    return std::move(*this);
  }
};

bool may_read(const Read& read, Role role);

const std::vector<Read>& reads();

// Parts of the table.
std::vector<Read> money_reads();
std::vector<Read> trade_reads();
std::vector<Read> actor_reads();
std::vector<Read> account_reads();
std::vector<Read> journal_reads();
std::vector<Read> strategy_reads();

// A read of one type of row: the function gives pairs of key and row.
template <class Row>
Read read_of(std::string path, std::string what, Visibility seen, bool list, std::function<Keyed<Row>(QueryContext&)> rows,
             std::vector<Parameter> parameters = {}) {
  return {std::move(path),
          std::move(what),
          seen,
          list,
          api::type_of<Row>(),
          std::move(parameters),
          [rows = std::move(rows)](QueryContext& query) {
            Rows out;
            for (auto& [key, row] : rows(query)) out.push_back({key, api::json_of(row)});
            return out;
          }};
}

}  // namespace tally
