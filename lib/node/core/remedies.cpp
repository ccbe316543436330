#include "node/core/remedies.hpp"

#include <algorithm>
#include <cctype>

namespace tally {
namespace {

struct ProblemRemedy {
  std::string_view code;
  std::string_view text;  // {} stands for the subject
};

constexpr std::string_view exit_by_hand =
    "See `tally order list`. The node keeps retrying, also after a cancel. Exit at the broker only while it refuses the node's "
    "orders or tallyd is stopped, and never while an order is open or in doubt. The status then shows how to assign that trade.";

constexpr ProblemRemedy problem_remedies[] = {
    {"NODE_LOST", "Start tallyd there. If the machine is gone, run `tally cluster remove {}` and invite another one."},
    {"NO_LEADER", "Start the missing nodes. If a majority is gone for good, see `tally cluster recover --help`."},
    {"STATUS_UNKNOWN", "Read log/node.log in the leader's data directory."},
    {"BROKER_DISCONNECTED", "The node keeps retrying. Check the network and the keys with `tally broker check`."},
    {"ACCOUNT_CATCHING_UP", "Wait. If there is no progress, run `tally broker check`."},
    {"DRY_RUN",
     "To trade, run `tally broker approve --by NAME --reason 'dry run reviewed'`, or start a separate broker process with "
     "--live."},
    {"PRICES_STALE", "Run `tally broker check`, or `tally feed status` if the prices come from a feed."},
    {"NOT_RECONCILED", "Run `tally reconcile`, and resolve the breaks in `tally drift list`."},
    {"LIMIT_MISSING", "Add them to the profile, and run `tally config apply`."},
    {"ENTRIES_DENIED", "See `tally risk show`. To change a limit or a budget, see `tally risk --help`."},
    {"RATE_MISSING", "Make sure that your broker, feed or price files supply that product."},
    {"RATE_STALE", "Restore that product's prices, or raise `rateAgeMsMax` in the profile."},
    {"MARGIN_LOW", "Entries resume when the broker reports enough margin."},
    {"DRIFT_OPEN", "`tally drift list` shows how to assign the difference."},
    {"TRADING_HALTED",
     "When the cause is gone, run `tally risk resume --yes --reason 'cause resolved'`. `tally risk show` lists the halts."},
    {"ACTOR_STOPPED", "Find them with `tally tree`, and run `tally entity resume ENTITY`."},
    {"ORDER_IN_DOUBT",
     "If this lasts, make sure at the broker that it cannot fill, and run `tally broker resolve {} --by NAME --reason 'not open "
     "at the broker'`. If you run a separate broker process, stop it first, and pass its --config and --data."},
    {"PRODUCT_STUCK", exit_by_hand},
    {"EXIT_OVERDUE", exit_by_hand},
    {"ENTRY_DELAYED", "The node keeps trying. `tally order list` shows the broker's response."},
    {"KEY_EXPIRING", "Create a new key at the broker, put it in the key file on every node, and restart tallyd."},
    {"PRICE_UNCONFIRMED",
     "If it was a stock split, book it: see `tally fact --help`. Otherwise resolve any reconciliation break in the product, and "
     "wait for the next quote or bar. Stops that the node watches do not trigger until then."},
    {"STRATEGY_WARMING_UP", "Wait, or give the strategy a price file with `history` in the profile."},
    {"STRATEGY_PAUSED", "Fix the cause, or close its positions with `tally flatten --source {}`."},
    {"STRATEGY_STALLED", "Restore its prices, or close its positions with `tally flatten --source {}`."},
    {"STRATEGY_MISSING", "Restore it under that name, or run `tally flatten --source {}`."},
    {"POSITION_UNPROTECTED", "To close it, run `tally flatten --subscription {}`."},
};

constexpr std::string_view quoted_command_start = "`tally ";
constexpr std::string_view decisive_commands[] = {
    "tally alert ack",           "tally drift resolve",     "tally entity resume", "tally flatten --subscription",
    "tally period close",        "tally reconcile",         "tally risk resume",   "tally strategy switch",
    "tally subscription accept", "tally subscription enter"};

std::string remedy_shell_word(const std::string& word) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) || std::string_view("._:/@-").find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (std::ranges::all_of(word, is_plain)) return word;
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + '\'';
}

std::string completed_command(std::string command, const RemedyOptions& options) {
  if (command.ends_with("--help") || command.starts_with("tally broker install")) return command;
  constexpr std::string_view anonymous = "--by NAME";
  if (const std::size_t at = command.find(anonymous); at != std::string::npos && !options.by.empty())
    command.replace(at, anonymous.size(), "--by " + remedy_shell_word(options.by));
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty() && command.find(option) == std::string::npos) command.append(option).append(remedy_shell_word(value));
  };
  if (!options.can_confirm && (command.starts_with("tally flatten") || command.starts_with("tally config apply")))
    command += " --yes";
  add(" --data ", options.data);
  if (!command.starts_with("tally cluster") && !command.starts_with("tally user")) add(" --account ", options.account);
  return command;
}

// The start and the length of each command, without its backticks. The last one comes first, so each can be replaced.
std::vector<std::pair<std::size_t, std::size_t>> quoted_commands(std::string_view text) {
  std::vector<std::pair<std::size_t, std::size_t>> found;
  for (std::size_t at = text.find(quoted_command_start); at != std::string_view::npos;) {
    const std::size_t end = text.find('`', at + 1);
    if (end == std::string_view::npos) break;
    found.emplace_back(at + 1, end - at - 1);
    at = text.find(quoted_command_start, end + 1);
  }
  std::ranges::reverse(found);
  return found;
}

// `rest` follows the command.
bool runs_at_subject(std::string_view rest) { return rest.starts_with("` on that ") || rest.starts_with("` there"); }

}  // namespace

std::string with_options(std::string text, const RemedyOptions& options) {
  RemedyOptions elsewhere = options;
  elsewhere.data.clear();
  for (const auto& [at, length] : quoted_commands(text)) {
    const std::string_view rest = std::string_view(text).substr(at + length);
    const bool is_remote = runs_at_subject(rest) || rest.starts_with("` on the leader") || rest.starts_with("` on node ");
    text.replace(at, length, completed_command(text.substr(at, length), is_remote ? elsewhere : options));
  }
  return text;
}

std::string with_own_directory(std::string text, const std::string& data) {
  for (const auto& [at, length] : quoted_commands(text))
    if (runs_at_subject(std::string_view(text).substr(at + length)))
      text.replace(at, length, completed_command(text.substr(at, length), {data}));
  return text;
}

std::vector<std::string> remedy_commands(std::string_view remedy) {
  std::vector<std::string> commands;
  for (const auto& [at, length] : quoted_commands(remedy)) {
    const std::string_view command = remedy.substr(at, length);
    const auto has = [&](std::string_view word) { return command.find(word) != std::string_view::npos; };
    if (command.ends_with("--help") || has(" INVESTOR ") || has(" SUBSCRIPTION ") || has(" PRICE ")) continue;
    if (std::ranges::any_of(decisive_commands, [&](std::string_view start) { return command.starts_with(start); }))
      commands.emplace(commands.begin(), command);
  }
  return commands;
}

std::string remedy_for(std::string_view code, std::string_view subject) {
  const auto found = std::ranges::find(problem_remedies, code, &ProblemRemedy::code);
  if (found == std::end(problem_remedies)) return {};
  std::string text(found->text);
  if (const std::size_t at = text.find("{}"); at != std::string::npos) text.replace(at, 2, subject);
  return text;
}

}  // namespace tally
