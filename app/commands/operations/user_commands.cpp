// `tally user`: manages the console's users, roles and API tokens.
#include "app/commands/operations/user_commands.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "app/commands/investors/investor_names.hpp"
#include "app/commands/operations/password_prompt.hpp"
#include "files/time_text.hpp"
#include "app/gateway/console/console.hpp"
#include "app/gateway/proxy/proxy_settings.hpp"
#include "app/gateway/users/audit_log.hpp"
#include "app/gateway/users/user_rules.hpp"
#include "app/gateway/users/users.hpp"
#include "node/config/profile_in_force.hpp"
#include "persistence/atomic_file.hpp"
#include "node/core/account_choice.hpp"
#include "app/gateway/wire/api_json.hpp"
#include "node/account/access/node_access.hpp"
#include "node/storage/known_investors.hpp"
#include "node/storage/starting_point.hpp"
#include "node/storage/users/user_sync.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct UserOptions {
  std::string name, role, token, url;
  std::string of;      // the investor or signal source that the user represents
  std::string what;    // the description of a new token
  std::string revoke;  // the id of the token to revoke
  std::optional<std::filesystem::path> password_file;
  bool no_password = false, second_factor = false, require = false, optional = false, revoke_tokens = false;
  int days = 90;
  AuditQuery audit;
};

json::object token_json(const Users::Token& token) {
  json::object row{{"id", token.id}, {"what", token.what}, {"role", text_of(token.role)}};
  if (!token.of.empty()) row["of"] = token.of;
  if (!token.account.empty()) row["account"] = token.account;
  row["made"] = exact_iso_time(token.made);
  row["expires"] = exact_iso_time(token.expires);
  if (!token.parent.empty()) row["parent"] = token.parent;
  return row;
}

json::object user_json(const Users::User& user) {
  json::object row{{"name", user.name}, {"role", text_of(user.role)}};
  if (!user.of.empty()) row["of"] = user.of;
  row["password"] = user.password;
  row["second_factor"] = user.second_factor;
  if (!user.account.empty()) row["account"] = user.account;
  if (user.link_expires) row["link_expires"] = exact_iso_time(*user.link_expires);
  row["since"] = exact_iso_time(user.since);
  if (user.last_login) row["last_login"] = exact_iso_time(*user.last_login);
  json::array& tokens = row["tokens"].emplace_array();
  for (const Users::Token& token : user.tokens) tokens.push_back(token_json(token));
  return row;
}

std::string login_account_text(Role role, const std::string& account) {
  if (!is_account_bound(role)) return "all";
  return account.empty() ? "not assigned" : account;
}

// Returns the node's accounts. They are read from disk, because the node may be stopped. Empty before the node's first start.
std::vector<Symbol> accounts_for_logins(const CommandLine& line) {
  const DataDirectory data = data_directory(line.where);
  std::vector<Symbol> accounts = accounts_kept(data);
  if (accounts.empty() && std::filesystem::exists(data.profile()))
    accounts.push_back(read_profile(data.profile()).account.account.symbol());
  return accounts;
}

std::string chosen_login_account(const CommandLine& line) {
  const std::vector<Symbol> accounts = accounts_for_logins(line);
  if (accounts.empty() && line.where.account) return *line.where.account;
  return std::string(chosen_account(accounts, line.where.account).text());
}

// Returns the account to which the login is bound. If the result is empty for an investor or a provider, the console looks for
// the account in which that name exists.
std::string account_for_role(const CommandLine& line, const UserOptions& options) {
  if (line.where.account) return chosen_login_account(line);
  if (options.role.empty() || !is_account_bound(tally::role_named(options.role))) return {};
  const std::vector<Symbol> accounts = accounts_for_logins(line);
  if (accounts.size() > 1)
    std::cerr << "tally: without --account, this login works only if '" << options.of
              << "' exists in exactly one account. Otherwise, choose the account with `tally user assign`.\n";
  return accounts.size() == 1 ? std::string(accounts.front().text()) : "";
}

// This is only a warning, because a login may be created before the investor's first deposit.
void warn_of_unknown_investor(const CommandLine& line, const UserOptions& options) try {
  if (options.role != "investor" || line.json || !data_directory(line.where).has_journal()) return;
  const OpenedJournal opened = open_journal(line.where);
  const std::set<InvestorId> investors = starting_point(*opened.journal, opened.account).investors;
  if (investors.size() >= known_investors_max || investors.contains(InvestorId(options.of))) return;
  const std::string nearest = similar_investor(options.of, investors);
  std::cerr << "tally: warning: the account has no deposit from an investor '" << options.of << "'. "
            << (nearest.empty() ? "" : "Did you mean '" + nearest + "'? ")
            << "If the name is wrong, correct it with `tally user role`.\n";
} catch (const std::exception& error) {
  std::cerr << "tally: warning: cannot check the investor's name: " << error.what() << '\n';
}

void list_users(const CommandLine& line, Users& users) {
  Table table({{"NAME"}, {"ROLE"}, {"PASSWORD"}, {"TOKENS", true}, {"LAST LOGIN"}, {"ACCOUNT"}, {"SECOND FACTOR"}});
  json::array rows;
  for (const Users::User& user : users.list()) {
    table.row({user.name, text_of(user.role, user.of), user.password ? "yes" : "none", std::to_string(user.tokens.size()),
               user.last_login ? iso_time(*user.last_login) : "never", login_account_text(user.role, user.account),
               user.second_factor ? "yes" : "none"});
    rows.push_back(user_json(user));
  }
  if (rows.empty() && !line.json)
    std::cout << "There are no users yet. Add one with: tally user add NAME --role operator\n";
  else
    print(line, json::object{{"people", std::move(rows)}}, table);
}

Users::User user_named(Users& users, const std::string& name) {
  for (Users::User& user : users.list())
    if (user.name == name) return std::move(user);
  throw CommandFailed(exit_not_found, "there is no user '" + name + "'. `tally user list` lists all users.");
}

void print_audit_log(const CommandLine& line, Users& users, const UserOptions& options) {
  const AuditPage page = audit_page(*users.directory(), options.audit);
  Table table({{"TIME"}, {"NODE"}, {"EVENT"}, {"DETAILS"}});
  for (const AuditRow& row : page.rows)
    table.row({iso_time(row.at), row.node.empty() ? "-" : row.node, std::string(shape::enumerator_name(row.event)),
               row.applied ? row.text : row.text + " Not applied: it conflicts with a change on another node."});
  print(line, api::json_of(page), table);
  if (page.next && !line.json) std::cerr << "tally: to see older events, add --cursor " << *page.next << '\n';
}

// Prints the user after a change.
void print_user(const CommandLine& line, Users& users, const std::string& name) {
  replicate_user_change(line);
  const Users::User user = user_named(users, name);
  if (line.json)
    print_json(user_json(user));
  else
    std::cout << "User " << name << " has the role " << describe_user_scope(user.role, user.of, user.account)
              << (user.password ? " and logs in with a password.\n"
                                : " and needs an API token (see `tally user token --help`).\n");
}

void list_tokens(const CommandLine& line, const Users::User& user) {
  Table table({{"ID"}, {"DESCRIPTION"}, {"ROLE"}, {"EXPIRES"}, {"ACCOUNT"}});
  for (const Users::Token& token : user.tokens)
    table.row({token.id, token.what, text_of(token.role, token.of), iso_date(token.expires),
               login_account_text(token.role, token.account)});
  print(line, user_json(user).at("tokens"), table);
}

// Prints only the secret to standard output, so that a script can capture it.
void make_token(const CommandLine& line, Users& users, const UserOptions& options) {
  Users::TokenRequest token_request{options.what, options.days, {}, options.of};
  if (!options.role.empty()) token_request.role = role_of(options.role);
  const bool follows_user = is_account_bound(user_named(users, options.name).role);
  token_request.account = follows_user ? line.where.account.value_or("") : account_for_role(line, options);
  const Users::CreatedToken made = users.make_token(options.name, token_request, line.by);
  replicate_user_change(line);
  if (line.json) {
    json::object row = token_json(made.token);
    row["token"] = made.secret;
    return print_json(row);
  }
  std::cout << made.secret << '\n' << std::flush;
  std::cerr << "tally: store this token now, because it is not shown again. It grants the role "
            << describe_user_role(made.token.role, made.token.of) << " until " << iso_date(made.token.expires)
            << ". To revoke it, run: tally user token " << options.name << " --revoke " << made.token.id << '\n';
}

void user_token(const CommandLine& line, Users& users, const UserOptions& options) {
  if (!options.what.empty()) return make_token(line, users, options);
  if (!options.revoke.empty()) {
    users.revoke_token(options.name, options.revoke, line.by);
    replicate_user_change(line);
  }
  list_tokens(line, user_named(users, options.name));
}

// The public address if there is one, and otherwise that of this node's console.
std::string console_url_for_links(const CommandLine& line, Users& users) {
  if (std::string origin = proxy_settings(*users.directory()).origin; !origin.empty()) return origin;
  const DataDirectory data = data_directory(line.where);
  std::string url = "http://" + ConsoleSettings{}.listen;
  try {
    for (const Symbol account : accounts_for_logins(line))
      if (std::string origin = profile_in_force(data, account).console.public_origin; !origin.empty()) return origin;
    url = read_if_there(console_url_file(data)).value_or(url);
  } catch (const std::runtime_error& error) {
    std::cerr << "tally: warning: the console's address is unknown (" << error.what() << "). Check it in the link.\n";
  }
  return url;
}

void print_password_link(const CommandLine& line, Users& users, const UserOptions& options, const Users::ChangeResult& result) {
  replicate_user_change(line);
  const std::string base = options.url.empty() ? console_url_for_links(line, users) : options.url;
  const std::string url = base + (base.ends_with('/') ? "#link=" : "/#link=") + result.link;
  if (line.json)
    return print_json(
        json::object{{"name", options.name}, {"link", result.link}, {"url", url}, {"expires", exact_iso_time(*result.expires)}});
  std::cout << url << '\n' << std::flush;
  std::cerr << "tally: send this link to " << options.name << " over a private channel. It works once, until "
            << iso_time(*result.expires) << ".\n";
  if (is_loopback_host(host_part(base.substr(std::min(base.find("//") + 2, base.size())))))
    std::cerr << "tally: the link works only on this machine. For other devices, set a public address with `tally proxy NAME`.\n";
}

void mention_remaining_tokens(const CommandLine& line, Users& users, const std::string& name) {
  if (!line.json && !user_named(users, name).tokens.empty())
    std::cerr << "tally: the API tokens of " << name
              << " stay valid. If an intruder knew the password, repeat this with --revoke-tokens.\n";
}

void invite_user(const CommandLine& line, Users& users, const UserOptions& options) {
  const AccessChange change{AccessChangeKind::invite, options.name, options.role, options.of, account_for_role(line, options)};
  print_password_link(line, users, options, users.submit(change, line.by));
  warn_of_unknown_investor(line, options);
}

void reset_user(const CommandLine& line, Users& users, const UserOptions& options) {
  const auto kind = options.second_factor ? AccessChangeKind::reset_password_and_second_factor : AccessChangeKind::reset_password;
  print_password_link(
      line, users, options,
      users.submit({.kind = kind, .user = options.name, .token = options.revoke_tokens ? all_tokens : ""}, line.by));
  mention_remaining_tokens(line, users, options.name);
}

void change_user_role(const CommandLine& line, Users& users, const UserOptions& options) {
  users.submit({AccessChangeKind::change_role, options.name, options.role, options.of, account_for_role(line, options)}, line.by);
  print_user(line, users, options.name);
  warn_of_unknown_investor(line, options);
}

void assign_user_account(const CommandLine& line, Users& users, const UserOptions& options) {
  users.submit({AccessChangeKind::assign_account, options.name, {}, {}, chosen_login_account(line), options.token}, line.by);
  if (options.token.empty()) return print_user(line, users, options.name);
  replicate_user_change(line);
  list_tokens(line, user_named(users, options.name));
}

void second_factor_policy(const CommandLine& line, Users& users, const UserOptions& options) {
  if (options.require && options.optional) throw BadRequest("--require and --optional contradict each other. Pass only one");
  const auto is_required = [&](const std::string& name) { return users.directory()->second_factor_accounts().contains(name); };
  const std::string named = line.where.account.value_or("");
  const std::string account = is_required(named) ? named : chosen_login_account(line);  // the account may no longer exist
  if (options.require || options.optional) {
    const auto kind = options.require ? AccessChangeKind::require_second_factor : AccessChangeKind::waive_second_factor;
    users.submit({.kind = kind, .account = account}, line.by);
    replicate_user_change(line);
  }
  if (line.json) return print_json(json::object{{"account", account}, {"second_factor_required", is_required(account)}});
  std::cout << "A second factor is " << (is_required(account) ? "required" : "optional") << " for account " << account << ".\n";
}

using UserSubcommandAction = void (*)(const CommandLine&, Users&, const UserOptions&);

// Adds a subcommand that works on the data directory's users, whether or not a console is running.
Command add_user_subcommand(Command group, const char* name, const char* description, CommandLine& line,
                            const std::shared_ptr<UserOptions>& options, UserSubcommandAction action) {
  Command command = add_command(group, name, description, line);
  command.callback([options, action, &line] {
    if (options->role == "investor") resolve_investor_names({"tally user", {}, {{"--of", &options->of}}}, line);
    Users users(data_directory(line.where));
    action(line, users, *options);
  });
  return command;
}

void name_option(Command command, UserOptions& options) { command.add_option("NAME", options.name, "User name").required(); }

// Adds --account, --of and --role. Returns --role, so that the caller can make it required.
Option scope_options(Command command, CommandLine& line, UserOptions& options, const char* role, const char* of) {
  command.add_option("--account", line.where.account, "Account of that investor or signal source, if the node hosts several");
  command.add_option("--of", options.of, of);
  return command.add_option("--role", options.role, role).one_of({"operator", "auditor", "investor", "provider"});
}

void password_option(Command command, UserOptions& options) {
  command.add_option("--password-file", options.password_file,
                     "Read the password from the first line of this file (default: prompt for it)");
}

}  // namespace

void replicate_user_change(const CommandLine& line) {
  std::string nodes;
  for (const std::string& node : sync_user_log(data_directory(line.where))) nodes.append(nodes.empty() ? "" : ", ").append(node);
  if (!nodes.empty())
    std::cerr << "tally: the change is saved on this node, but has not reached these nodes yet: " << nodes
              << ". They get it when they are connected to a node that has it (see `tally cluster status`).\n";
}

void add_user_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "user", "Manage the users, roles and API tokens of the console");
  group.example("tally user add ada --role operator").example("tally user list");
  const auto options = std::make_shared<UserOptions>();
  constexpr const char* of =
      "Investor (for the role investor) or signal source (for the role provider) whose data the user may access";

  Command add =
      add_user_subcommand(group, "add", "Add a user", line, options, [](const auto& cli, Users& users, const auto& given) {
        std::optional<std::string> password;
        if (!given.no_password) password = prompt_for_password(given.name, given.password_file);
        users.add(given.name, *role_of(given.role), given.of, password, cli.by, account_for_role(cli, given));
        print_user(cli, users, given.name);
        warn_of_unknown_investor(cli, given);
      });
  add.example("tally user add ada --role operator").example("tally user add charts --role provider --of tv-btc --no-password");
  name_option(add, *options);
  scope_options(add, line, *options, "Role of the user", of).required();
  password_option(add, *options);
  add.add_flag("--no-password", options->no_password, "Create the user without a password, for programs that use API tokens");

  Command invite = add_user_subcommand(
      group, "invite", "Add a user, and print a single-use link with which they choose a password", line, options, invite_user);
  invite.example("tally user invite ann --role investor --of ann --url https://fund.example.com");
  scope_options(invite, line, *options, "Role of the user", of).required();

  Command reset = add_user_subcommand(group, "reset", "Print a single-use link with which a user chooses a new password", line,
                                      options, reset_user);
  reset.example("tally user reset ann").example("tally user reset ann --second-factor");
  reset.add_flag("--second-factor", options->second_factor, "Also remove the user's second factor when the link is used");
  for (Command command : {invite, reset}) {
    name_option(command, *options);
    command.add_option("--url", options->url,
                       "Address at which the user reaches the console (default: the public address, or else the local one)");
  }

  Command assign = add_user_subcommand(group, "assign", "Choose the account of an investor's or provider's login that has none",
                                       line, options, assign_user_account);
  assign.example("tally user assign ann --account main");
  name_option(assign, *options);
  assign.add_option("--account", line.where.account, "Account to which the login belongs");
  assign.add_option("--token", options->token, "Assign the operator's restricted token with this id");

  Command policy =
      add_user_subcommand(group, "second-factor", "Show or set whether an account's users must log in with a second factor", line,
                          options, second_factor_policy);
  policy.example("tally user second-factor --require");
  policy.add_option("--account", line.where.account, "Account to use, if the node hosts several");
  policy.add_flag("--require", options->require, "Require it. API tokens keep working.");
  policy.add_flag("--optional", options->optional, "Let each user choose");

  add_user_subcommand(group, "list", "List users and their roles", line, options, [](const auto& cli, Users& users, const auto&) {
    list_users(cli, users);
  }).example("tally user list");

  Command remove = add_user_subcommand(group, "remove",
                                       "Remove a user. The user is logged out everywhere, and the user's API tokens are revoked.",
                                       line, options, [](const auto& cli, Users& users, const auto& given) {
                                         users.remove(given.name, cli.by);
                                         replicate_user_change(cli);
                                         list_users(cli, users);
                                       });
  remove.example("tally user remove bob");
  name_option(remove, *options);

  Command role = add_user_subcommand(
      group, "role", "Change a user's role. The user is logged out everywhere, and the user's API tokens are revoked.", line,
      options, change_user_role);
  role.example("tally user role bob --role auditor");
  name_option(role, *options);
  scope_options(role, line, *options, "New role", of).required();

  Command password =
      add_user_subcommand(group, "password", "Change a user's password. The user is logged out everywhere.", line, options,
                          [](const auto& cli, Users& users, const auto& given) {
                            user_named(users, given.name);
                            users.set_password(given.name, prompt_for_password(given.name, given.password_file), cli.by);
                            if (given.revoke_tokens) users.revoke_all_tokens(given.name, cli.by);
                            mention_remaining_tokens(cli, users, given.name);
                            print_user(cli, users, given.name);
                          });
  password.example("tally user password ada");
  name_option(password, *options);
  password_option(password, *options);
  for (Command command : {reset, password})
    command.add_flag("--revoke-tokens", options->revoke_tokens,
                     "Also revoke the user's API tokens, as you should after an intrusion");

  Command token = add_user_subcommand(
      group, "token",
      "Create, revoke or list a user's API tokens. Without --description or --revoke, the command lists the tokens.", line,
      options, user_token);
  token.example("tally user token charts --description 'charting site alerts' --expires 90")
      .example("tally user token charts --revoke a9ad086b4a67");
  name_option(token, *options);
  token.add_option("--description", options->what, "Create a token with this description. The token is printed only once.");
  token.add_option("--expires", options->days, "Lifetime of the new token in days").within(1, Users::days_max).shows_default();
  scope_options(token, line, *options, "Restrict an operator's token to this role",
                "With --role, the investor or signal source whose data the token may access");
  token.add_option("--revoke", options->revoke, "Revoke the token with this id, and all tokens that were created with it");

  Command audit = add_user_subcommand(group, "audit", "Show logins and changes to users on all nodes, newest first", line,
                                      options, print_audit_log);
  audit.example("tally user audit").example("tally user audit --user bob --event login --from 2026-03-01T00:00:00Z");
  audit.add_option("--user", options->audit.user, "Show only events that concern this user, or that this user caused");
  audit.add_option("--event", options->audit.event, "Show only this kind of event, such as login or token_revoked");
  audit.add_option("--from", options->audit.from, "Show only events at or after this time (ISO 8601)");
  audit.add_option("--to", options->audit.to, "Show only events before this time (ISO 8601)");
  audit.add_option("--limit", options->audit.limit, "Maximum number of events").within(1, 100'000).shows_default();
  audit.add_option("--cursor", options->audit.cursor, "Continue after the previous page, which prints this value");
}

}  // namespace tally
