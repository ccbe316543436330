#include "app/commands/user_commands.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "app/commands/password_prompt.hpp"
#include "files/time_text.hpp"
#include "gateway/users/audit_log.hpp"
#include "gateway/users/user_rules.hpp"
#include "gateway/users/users.hpp"
#include "node/config/profile.hpp"
#include "node/core/account_choice.hpp"
#include "gateway/wire/api_json.hpp"
#include "node/access/node_access.hpp"
#include "node/users/user_sync.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct UserOptions {
  std::string name, role, of, what, revoke, token;
  std::string url = "http://127.0.0.1:9480";
  std::optional<std::filesystem::path> password_file;
  bool no_password = false, second_factor = false, require = false, optional = false;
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

json::object person_json(const Users::User& person) {
  json::object row{{"name", person.name}, {"role", text_of(person.role)}};
  if (!person.of.empty()) row["of"] = person.of;
  row["password"] = person.password;
  row["second_factor"] = person.second_factor;
  if (!person.account.empty()) row["account"] = person.account;
  if (person.link_expires) row["link_expires"] = exact_iso_time(*person.link_expires);
  row["since"] = exact_iso_time(person.since);
  if (person.last_login) row["last_login"] = exact_iso_time(*person.last_login);
  json::array& tokens = row["tokens"].emplace_array();
  for (const Users::Token& token : person.tokens) tokens.push_back(token_json(token));
  return row;
}

std::string login_account_text(Role role, const std::string& account) {
  if (!is_account_bound(role)) return "all";
  return account.empty() ? "not assigned" : account;
}

// Read from the files, because the node may be stopped. Empty before its first start.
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

// If it is empty for an investor or provider, the console looks for the account in which the name exists.
std::string account_for_role(const CommandLine& line, const UserOptions& asked) {
  if (line.where.account) return chosen_login_account(line);
  if (asked.role.empty() || !is_account_bound(tally::role_named(asked.role))) return {};
  const std::vector<Symbol> accounts = accounts_for_logins(line);
  if (accounts.size() > 1)
    std::cerr << "tally: without --account, this login works only if '" << asked.of
              << "' exists in exactly one account. Otherwise, choose the account with `tally user assign`.\n";
  return accounts.size() == 1 ? std::string(accounts.front().text()) : "";
}

void list_people(const CommandLine& line, Users& people) {
  Table table({{"NAME"}, {"ROLE"}, {"PASSWORD"}, {"TOKENS", true}, {"LAST LOGIN"}, {"ACCOUNT"}, {"SECOND FACTOR"}});
  json::array rows;
  for (const Users::User& person : people.list()) {
    table.row({person.name, text_of(person.role, person.of), person.password ? "yes" : "none",
               std::to_string(person.tokens.size()), person.last_login ? iso_time(*person.last_login) : "never",
               login_account_text(person.role, person.account), person.second_factor ? "yes" : "none"});
    rows.push_back(person_json(person));
  }
  if (rows.empty() && !line.json)
    std::cout << "There are no users yet. Add one with: tally user add NAME --role operator\n";
  else
    print(line, json::object{{"people", std::move(rows)}}, table);
}

Users::User person_called(Users& people, const std::string& name) {
  for (Users::User& person : people.list())
    if (person.name == name) return std::move(person);
  throw CommandFailed(exit_not_found, "there is no user '" + name + "'. `tally user list` lists all users.");
}

// Replicates a change before the command ends.
void replicate_user_change(const CommandLine& line) {
  std::string nodes;
  for (const std::string& node : sync_user_log(data_directory(line.where))) nodes.append(nodes.empty() ? "" : ", ").append(node);
  if (!nodes.empty())
    std::cerr << "tally: the change is saved on this node, but has not reached these nodes yet: " << nodes
              << ". They get it when they are connected to a node that has it (see `tally cluster status`).\n";
}

void print_audit_log(const CommandLine& line, Users& people, const UserOptions& asked) {
  const AuditPage page = audit_page(*people.directory(), asked.audit);
  Table table({{"TIME"}, {"NODE"}, {"EVENT"}, {"DETAILS"}});
  for (const AuditRow& row : page.rows)
    table.row({iso_time(row.at), row.node.empty() ? "-" : row.node, std::string(shape::enumerator_name(row.event)),
               row.applied ? row.text : row.text + " Not applied: it conflicts with a change on another node."});
  print(line, api::json_of(page), table);
  if (page.next && !line.json) std::cerr << "tally: to see older events, add --cursor " << *page.next << '\n';
}

// Prints the user after a change.
void say(const CommandLine& line, Users& people, const std::string& name) {
  replicate_user_change(line);
  const Users::User person = person_called(people, name);
  if (line.json)
    print_json(person_json(person));
  else
    std::cout << "User " << name << " has the role " << scope_in_words(person.role, person.of, person.account)
              << (person.password ? " and logs in with a password.\n"
                                  : " and needs an API token (see `tally user token --help`).\n");
}

void list_tokens(const CommandLine& line, const Users::User& person) {
  Table table({{"ID"}, {"DESCRIPTION"}, {"ROLE"}, {"EXPIRES"}, {"ACCOUNT"}});
  for (const Users::Token& token : person.tokens)
    table.row({token.id, token.what, text_of(token.role, token.of), iso_date(token.expires),
               login_account_text(token.role, token.account)});
  print(line, person_json(person).at("tokens"), table);
}

// The secret is all there is on standard output, so that a script can keep it.
void make_token(const CommandLine& line, Users& people, const UserOptions& asked) {
  Users::TokenRequest token_request{asked.what, asked.days, {}, asked.of};
  if (!asked.role.empty()) token_request.role = role_of(asked.role);
  const bool follows_user = is_account_bound(person_called(people, asked.name).role);
  token_request.account = follows_user ? line.where.account.value_or("") : account_for_role(line, asked);
  const Users::MadeToken made = people.make_token(asked.name, token_request, line.by);
  replicate_user_change(line);
  if (line.json) {
    json::object row = token_json(made.token);
    row["token"] = made.secret;
    return print_json(row);
  }
  std::cout << made.secret << '\n' << std::flush;
  std::cerr << "tally: store this token now, because it is not shown again. It grants the role "
            << role_in_words(made.token.role, made.token.of) << " until " << iso_date(made.token.expires)
            << ". To revoke it, run: tally user token " << asked.name << " --revoke " << made.token.id << '\n';
}

void user_token(const CommandLine& line, Users& people, const UserOptions& asked) {
  if (!asked.what.empty()) return make_token(line, people, asked);
  if (!asked.revoke.empty()) {
    people.revoke_token(asked.name, asked.revoke, line.by);
    replicate_user_change(line);
  }
  list_tokens(line, person_called(people, asked.name));
}

void print_password_link(const CommandLine& line, const UserOptions& asked, const Users::ChangeResult& result) {
  replicate_user_change(line);
  const std::string url = asked.url + (asked.url.ends_with('/') ? "#link=" : "/#link=") + result.link;
  if (line.json)
    return print_json(
        json::object{{"name", asked.name}, {"link", result.link}, {"url", url}, {"expires", exact_iso_time(*result.expires)}});
  std::cout << url << '\n' << std::flush;
  std::cerr << "tally: send this link to " << asked.name << " over a private channel. It works once, until "
            << iso_time(*result.expires) << ".\n";
}

void invite_user(const CommandLine& line, Users& people, const UserOptions& asked) {
  const AccessChange change{AccessChangeKind::invite, asked.name, asked.role, asked.of, account_for_role(line, asked)};
  print_password_link(line, asked, people.submit(change, line.by));
}

void reset_user(const CommandLine& line, Users& people, const UserOptions& asked) {
  const auto kind = asked.second_factor ? AccessChangeKind::reset_password_and_second_factor : AccessChangeKind::reset_password;
  print_password_link(line, asked, people.submit({kind, asked.name}, line.by));
}

void change_user_role(const CommandLine& line, Users& people, const UserOptions& asked) {
  people.submit({AccessChangeKind::change_role, asked.name, asked.role, asked.of, account_for_role(line, asked)}, line.by);
  say(line, people, asked.name);
}

void assign_user_account(const CommandLine& line, Users& people, const UserOptions& asked) {
  people.submit({AccessChangeKind::assign_account, asked.name, {}, {}, chosen_login_account(line), asked.token}, line.by);
  if (asked.token.empty()) return say(line, people, asked.name);
  replicate_user_change(line);
  list_tokens(line, person_called(people, asked.name));
}

void second_factor_policy(const CommandLine& line, Users& people, const UserOptions& asked) {
  if (asked.require && asked.optional) throw BadRequest("--require and --optional contradict each other. Pass only one");
  const auto is_required = [&](const std::string& name) { return people.directory()->second_factor_accounts().contains(name); };
  const std::string named = line.where.account.value_or("");
  const std::string account = is_required(named) ? named : chosen_login_account(line);  // the account may no longer exist
  if (asked.require || asked.optional) {
    const auto kind = asked.require ? AccessChangeKind::require_second_factor : AccessChangeKind::waive_second_factor;
    people.submit({.kind = kind, .account = account}, line.by);
    replicate_user_change(line);
  }
  if (line.json) return print_json(json::object{{"account", account}, {"second_factor_required", is_required(account)}});
  std::cout << "A second factor is " << (is_required(account) ? "required" : "optional") << " for account " << account << ".\n";
}

using Does = void (*)(const CommandLine&, Users&, const UserOptions&);

// A command about the people of a data directory, whether or not a console runs there.
Command people_command(Command group, const char* name, const char* what, CommandLine& line,
                       const std::shared_ptr<UserOptions>& asked, Does does) {
  Command command = add_command(group, name, what, line);
  command.callback([asked, does, &line] {
    Users people(data_directory(line.where));
    does(line, people, *asked);
  });
  return command;
}

void name_option(Command command, UserOptions& asked) { command.add_option("NAME", asked.name, "User name").required(); }

// The first of them, since some commands need it.
Option scope_options(Command command, CommandLine& line, UserOptions& asked, const char* role, const char* of) {
  command.add_option("--account", line.where.account, "Account of that investor or signal source, if the node hosts several");
  command.add_option("--of", asked.of, of);
  return command.add_option("--role", asked.role, role).one_of({"operator", "auditor", "investor", "provider"});
}

void password_option(Command command, UserOptions& asked) {
  command.add_option("--password-file", asked.password_file,
                     "Read the password from the first line of this file (default: prompt for it)");
}

}  // namespace

void add_user_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "user", "Manage the users, roles and API tokens of the console");
  group.example("tally user add ada --role operator").example("tally user list");
  const auto asked = std::make_shared<UserOptions>();
  constexpr const char* of =
      "Investor (for the role investor) or signal source (for the role provider) whose data the user may access";

  Command add = people_command(group, "add", "Add a user", line, asked, [](const auto& cli, Users& people, const auto& who) {
    std::optional<std::string> password;
    if (!who.no_password) password = prompt_for_password(who.name, who.password_file);
    people.add(who.name, *role_of(who.role), who.of, password, cli.by, account_for_role(cli, who));
    say(cli, people, who.name);
  });
  add.example("tally user add ada --role operator").example("tally user add charts --role provider --of tv-btc --no-password");
  name_option(add, *asked);
  scope_options(add, line, *asked, "Role of the user", of).required();
  password_option(add, *asked);
  add.add_flag("--no-password", asked->no_password, "Create the user without a password, for programs that use API tokens");

  Command invite = people_command(group, "invite", "Add a user, and print a single-use link with which they choose a password",
                                  line, asked, invite_user);
  invite.example("tally user invite ann --role investor --of ann --url https://fund.example.com");
  scope_options(invite, line, *asked, "Role of the user", of).required();

  Command reset =
      people_command(group, "reset", "Print a single-use link with which a user chooses a new password", line, asked, reset_user);
  reset.example("tally user reset ann").example("tally user reset ann --second-factor");
  reset.add_flag("--second-factor", asked->second_factor, "Also remove the user's second factor when the link is used");
  for (Command command : {invite, reset}) {
    name_option(command, *asked);
    command.add_option("--url", asked->url, "Address at which the user reaches the console").shows_default();
  }

  Command assign = people_command(group, "assign", "Choose the account of an investor's or provider's login that has none", line,
                                  asked, assign_user_account);
  assign.example("tally user assign ann --account main");
  name_option(assign, *asked);
  assign.add_option("--account", line.where.account, "Account to which the login belongs");
  assign.add_option("--token", asked->token, "Assign the operator's restricted token with this id");

  Command policy =
      people_command(group, "second-factor", "Show or set whether an account's users must log in with a second factor", line,
                     asked, second_factor_policy);
  policy.example("tally user second-factor --require");
  policy.add_option("--account", line.where.account, "Account to use, if the node hosts several");
  policy.add_flag("--require", asked->require, "Require it. API tokens keep working.");
  policy.add_flag("--optional", asked->optional, "Let each user choose");

  people_command(group, "list", "List users and their roles", line, asked, [](const auto& cli, Users& people, const auto&) {
    list_people(cli, people);
  }).example("tally user list");

  Command remove =
      people_command(group, "remove", "Remove a user. The user is logged out everywhere, and the user's API tokens are revoked.",
                     line, asked, [](const auto& cli, Users& people, const auto& who) {
                       people.remove(who.name, cli.by);
                       replicate_user_change(cli);
                       list_people(cli, people);
                     });
  remove.example("tally user remove bob");
  name_option(remove, *asked);

  Command role = people_command(group, "role",
                                "Change a user's role. The user is logged out everywhere, and the user's API tokens are revoked.",
                                line, asked, change_user_role);
  role.example("tally user role bob --role auditor");
  name_option(role, *asked);
  scope_options(role, line, *asked, "New role", of).required();

  Command password = people_command(group, "password", "Change a user's password. The user is logged out everywhere.", line,
                                    asked, [](const auto& cli, Users& people, const auto& who) {
                                      person_called(people, who.name);
                                      people.set_password(who.name, prompt_for_password(who.name, who.password_file), cli.by);
                                      say(cli, people, who.name);
                                    });
  password.example("tally user password ada");
  name_option(password, *asked);
  password_option(password, *asked);

  Command token = people_command(
      group, "token",
      "Create, revoke or list a user's API tokens. Without --description or --revoke, the command lists the tokens.", line, asked,
      user_token);
  token.example("tally user token charts --description 'charting site alerts' --expires 90")
      .example("tally user token charts --revoke a9ad086b4a67");
  name_option(token, *asked);
  token.add_option("--description,--what", asked->what, "Create a token with this description. The token is printed only once.");
  token.add_option("--expires", asked->days, "Lifetime of the new token in days").within(1, Users::days_max).shows_default();
  scope_options(token, line, *asked, "Restrict an operator's token to this role",
                "With --role, the investor or signal source whose data the token may access");
  token.add_option("--revoke", asked->revoke, "Revoke the token with this id, and all tokens that were created with it");

  Command audit =
      people_command(group, "audit", "Show logins and changes to users on all nodes, newest first", line, asked, print_audit_log);
  audit.example("tally user audit").example("tally user audit --user bob --event login --from 2026-03-01T00:00:00Z");
  audit.add_option("--user", asked->audit.user, "Show only events that concern this user, or that this user caused");
  audit.add_option("--event", asked->audit.event, "Show only this kind of event, such as login or token_revoked");
  audit.add_option("--from", asked->audit.from, "Show only events at or after this time (ISO 8601)");
  audit.add_option("--to", asked->audit.to, "Show only events before this time (ISO 8601)");
  audit.add_option("--limit", asked->audit.limit, "Maximum number of events").within(1, 100'000).shows_default();
  audit.add_option("--cursor", asked->audit.cursor, "Continue after the previous page, which prints this value");
}

}  // namespace tally
