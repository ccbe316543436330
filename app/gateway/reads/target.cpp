// Resolves the URL of an API read request to a Target (endpoint, account, parameters and as-of time), and executes it.
#include "app/gateway/reads/target.hpp"

#include <algorithm>
#include <boost/url/url.hpp>

#include "app/gateway/reads/account_access.hpp"
#include "app/gateway/reads/paging.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

constexpr std::string_view target_path_prefix = "/v1/accounts/";
constexpr std::size_t parameters_max = 16;

boost::urls::pct_string_view with_valid_escapes(std::string_view text) {
  const auto checked = boost::urls::make_pct_string_view(text);
  if (!checked) throw BadRequest("the URL contains an invalid percent-escape. Write a percent sign as %25");
  return *checked;
}

std::vector<std::string_view> parts_of(std::string_view path) {
  std::vector<std::string_view> parts;
  while (!path.empty()) {
    const std::size_t slash = std::min(path.find('/'), path.size());
    parts.push_back(path.substr(0, slash));
    path.remove_prefix(std::min(slash + 1, path.size()));
  }
  return parts;
}

// Matches path segments against the read's pattern and stores the {placeholders} in `named`. A slash in a name arrives as %2F.
bool matches(const Read& read, const std::vector<std::string_view>& given, RequestParameters& named) {
  const std::vector<std::string_view> pattern = parts_of(read.path);
  if (pattern.size() != given.size()) return false;
  for (std::size_t i = 0; i < pattern.size(); ++i)
    if (!pattern[i].starts_with('{') && pattern[i] != given[i]) return false;
  for (std::size_t i = 0; i < pattern.size(); ++i)
    if (pattern[i].starts_with('{')) named.set(std::string(pattern[i].substr(1, pattern[i].size() - 2)), unescaped(given[i]));
  return true;
}

void apply_query_string(std::string_view query, Target& target) {
  const RequestParameters given = query_parameters(query);
  for (const auto& entry : given.all()) {
    const std::string& name = entry.first;
    const bool is_supported =
        name == "at" || (target.read->list && (name == "limit" || name == "cursor")) ||
        std::ranges::any_of(target.read->parameters, [&](const Parameter& parameter) { return parameter.name == name; });
    if (!is_supported)
      throw BadRequest("unknown query parameter '" + name.substr(0, 48) + "'. See /v1/openapi.json for the parameters");
    if (name == "at")
      target.moment = as_of(entry.second);
    else
      target.parameters.set(name, entry.second);
  }
  if (target.read->has_no_history && !target.moment.now())
    throw BadRequest("this endpoint has no historical data. Remove the parameter 'at'");
}

}  // namespace

std::string unescaped(std::string_view text) {
  boost::urls::encoding_opts options;
  options.space_as_plus = true;
  std::string out = with_valid_escapes(text).decode(options);
  if (as_utf8(out) != out || out.find('\0') != std::string::npos)
    throw BadRequest("the URL is not valid UTF-8 text. Encode names as UTF-8 before you percent-escape them");
  return out;
}

RequestParameters query_parameters(std::string_view query) {
  boost::urls::url url;
  url.set_encoded_query(
      with_valid_escapes(query));  // unlike parse_query(), accepts what clients leave unescaped, such as [ and |
  if (url.encoded_params().size() > parameters_max)
    throw BadRequest("too many query parameters (the maximum is " + std::to_string(parameters_max) + ")");
  RequestParameters parameters;
  for (const auto parameter : url.encoded_params())
    if (!parameter.key.empty() || parameter.has_value) parameters.set(unescaped(parameter.key), unescaped(parameter.value));
  return parameters;
}

std::string Target::text() const {
  std::string text(account.text());
  text += ' ' + read->path;
  for (const auto& [name, value] : parameters.all()) text.append("\n").append(name).append("=").append(value);
  if (moment.offset) text += "\nat " + std::to_string(*moment.offset);
  if (moment.time) text += "\nat " + exact_iso_time(*moment.time);
  if (rights_of(who.role).sees != Reach::all) text += '\n' + std::string(text_of(who.role)) + ' ' + who.of;
  return text;
}

Target target_of(std::string_view path, std::string_view query, const Principal& who, const Mirrors& mirrors) {
  const auto missing = [&] {
    return NotFound("no such endpoint for your role: " + std::string(path.substr(0, 120)) +
                    ". See /v1/openapi.json for the endpoints");
  };
  if (!path.starts_with(target_path_prefix)) throw missing();
  std::vector<std::string_view> parts = parts_of(path.substr(target_path_prefix.size()));
  if (parts.empty()) throw missing();
  Target target;
  target.who = who;
  target.account = accessible_account(mirrors, who, unescaped(parts.front()));
  parts.erase(parts.begin());
  for (const Read& read : reads())
    if (may_read(read, who.role) && matches(read, parts, target.parameters)) {
      target.read = &read;
      apply_query_string(query, target);
      return target;
    }
  throw missing();
}

QueryResult execute_read(const Target& target, Mirrors& mirrors, bool may_wait) {
  const NodeStatus node = mirrors.node().latest();
  return mirrors.with_release(target.account, target.moment, [&](AccountMirror& account, const std::function<void()>& release) {
    QueryContext context{account, mirrors.journal(), target.who, target.parameters, target.moment.now()};
    context.charts = &mirrors.charts();
    context.health = node.reachable ? node.health.get() : nullptr;
    context.release = release;
    context.may_wait = may_wait;
    const Offset offset = account.offset();
    const Time at = account.at();
    const Read& read = *target.read;
    Rows rows = read.rows(context);
    release();
    if (read.list && !read.pages_itself) context.next = trim_to_page(rows, target.parameters, read.default_limit);
    return QueryResult{std::move(rows), offset, at, context.next};
  });
}

}  // namespace tally
