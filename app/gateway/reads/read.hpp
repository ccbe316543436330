// The table of the API's read endpoints for an account. Each read has a path, the roles that may see it, and a function that
// builds its rows from an account mirror (the console's copy of the account's state). HTTP requests and WebSocket subscriptions
// ("watches") use the same table.
#pragma once

#include <boost/json/value.hpp>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "app/gateway/mirror/account_mirror.hpp"
#include "app/gateway/users/principal.hpp"
#include "app/gateway/wire/api_json.hpp"
#include "app/gateway/wire/api_type.hpp"
#include "node/core/failure.hpp"
#include "node/storage/remote_journal.hpp"

namespace tally {

class Charts;
struct NodeHealth;

constexpr std::size_t page_rows_default = 200, page_rows_max = 1'000;

// The path and query parameters of a request, by name.
class RequestParameters {
 public:
  void set(const std::string& name, std::string value) { values_[name] = std::move(value); }
  const std::string& text(const std::string& name) const;  // empty if the parameter is absent
  bool flag(const std::string& name) const;                // "true" or "false"; throws BadRequest
  std::uint64_t number(const std::string& name, std::uint64_t fallback, std::uint64_t maximum) const;  // throws BadRequest
  // Returns a string, not a Symbol: interning unknown names from requests would grow memory without bound.
  std::optional<std::string> given(const std::string& name) const;
  const std::map<std::string, std::string>& all() const { return values_; }

 private:
  std::map<std::string, std::string> values_;
};

// The inputs of a read. The references are valid only during the call.
struct QueryContext {
  AccountMirror& account;     // as of the requested time
  const RemoteJournal& node;  // for data that the mirror does not hold
  const Principal& who;
  const RequestParameters& parameters;
  bool now = true;     // false for a historical query
  std::string next{};  // set by a read that pages itself: the cursor of the next page, if there is one
  Charts* charts = nullptr;
  const NodeHealth* health = nullptr;  // null while the node is unreachable
  std::function<void()> release{};     // if set, unlocks the mirror; afterwards the read must not use its state
  bool may_wait = true;                // false on the thread that serves all streams

  // The investor to filter by: the caller if they are an investor, otherwise the `investor` parameter. Throws NotFound if an
  // investor names another investor, so that the response does not reveal who exists.
  std::optional<std::string> investor() const;
  std::optional<std::string> source() const;  // the same rule for signal providers
  // Like source(), but an investor may name only a source that one of their subscriptions follows.
  std::optional<std::string> followed_source() const;
  bool sees_all() const { return rights_of(who.role).sees == Reach::all; }
  std::size_t limit() const { return parameters.number("limit", page_rows_default, page_rows_max); }  // for Read::paged only
};

struct KeyedRow {
  std::string key;  // empty if the read returns a single row
  boost::json::value row;
};
using Rows = std::vector<KeyedRow>;
template <class Row>
using Keyed = std::vector<std::pair<std::string, Row>>;  // rows before serialization

struct Parameter {
  std::string name;
  std::string what;  // the description for OpenAPI
};

// The roles that may use a read in addition to operators and auditors, who see everything.
enum class Visibility : std::uint8_t {
  operators_and_auditors = 0,
  by_investors = 1,
  by_providers = 2,
  by_investors_and_providers = 3
};

struct Read {
  std::string path;  // relative to an account: "investors/{investor}/statement"
  std::string what;  // summary for OpenAPI and the reference
  Visibility visibility = Visibility::operators_and_auditors;
  bool list = true;  // false: a single row
  api::TypePtr row;
  std::vector<Parameter> parameters{};
  std::function<Rows(QueryContext&)> rows;
  bool by_prices = false;         // also changes with prices, not only with journal entries
  bool has_no_history = false;    // comes from the running node and has no history
  int pause_ms = 60;              // minimum interval between refreshes of a watch
  bool pages_itself = false;      // applies `limit` and `cursor`; other lists return all rows, and paging.hpp selects the page
  std::size_t default_limit = 0;  // the page size of a list that does not page itself. 0 means all rows.
  bool polled = false;            // its data may lag behind the mirror, so a watch refreshes it even if nothing has changed

  // Builder methods, which set the options above.
  Read paged() && {
    pages_itself = true;
    return std::move(*this);
  }
  Read with_default_limit() && {
    default_limit = page_rows_default;
    return std::move(*this);
  }
  Read refreshed_every(int milliseconds) && {
    pause_ms = milliseconds;
    return std::move(*this);
  }
  Read polled_every(int milliseconds) && {
    polled = true;
    return std::move(*this).refreshed_every(milliseconds);
  }
  Read with_prices() && {
    by_prices = true;
    return std::move(*this);
  }
  Read without_history() && {
    has_no_history = true;
    return std::move(*this);
  }
};

bool may_read(const Read& read, Role role);

const std::vector<Read>& reads();

// The sections of the table.
std::vector<Read> money_reads();
std::vector<Read> trade_reads();
std::vector<Read> actor_reads();
std::vector<Read> account_reads();
std::vector<Read> journal_reads();
std::vector<Read> strategy_reads();
std::vector<Read> accounting_reads();
std::vector<Read> chart_reads();
std::vector<Read> tree_reads();
std::vector<Read> history_reads();
std::vector<Read> actor_history_reads();
std::vector<Read> performance_reads();
std::vector<Read> round_trip_reads();

// Builds a Read from a function that returns typed (key, row) pairs.
template <class Row>
Read read_of(std::string path, std::string what, Visibility visibility, bool list, std::function<Keyed<Row>(QueryContext&)> rows,
             std::vector<Parameter> parameters = {}) {
  return {std::move(path),
          std::move(what),
          visibility,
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
