#include "app/commands/user_commands.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "app/commands/password_prompt.hpp"
#include "files/time_text.hpp"
#include "gateway/users/audit_log.hpp"
#include "gateway/users/users.hpp"
#include "gateway/wire/api_json.hpp"
#include "node/access/node_access.hpp"
#include "node/users/user_sync.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct UserOptions {
  std::string name, role, of, what, revoke;
  std::optional<std::filesystem::path> password_file;
  bool no_password = false;
  int days = 90;
  AuditQuery audit;
};

json::object token_json(const Users::Token& token) {
  json::object row{{"id", token.id}, {"what", token.what}, {"role", text_of(token.role)}};
  if (!token.of.empty()) row["of"] = token.of;
  row["made"] = exact_iso_time(token.made);
  row["expires"] = exact_iso_time(token.expires);
  if (!token.parent.empty()) row["parent"] = token.parent;
  return row;
}

json::object person_json(const Users::User& person) {
  json::object row{{"name", person.name}, {"role", text_of(person.role)}};
  if (!person.of.empty()) row["of"] = person.of;
  row["password"] = person.password;
  row["since"] = exact_iso_time(person.since);
  if (person.last_login) row["last_login"] = exact_iso_time(*person.last_login);
  json::array& tokens = row["tokens"].emplace_array();
  for (const Users::Token& token : person.tokens) tokens.push_back(token_json(token));
  return row;
}

void list_people(const CommandLine& line, Users& people) {
  Table table({{"NAME"}, {"ROLE"}, {"PASSWORD"}, {"TOKENS", true}, {"LAST LOGIN"}});
  json::array rows;
  for (const Users::User& person : people.list()) {
    table.row({person.name, text_of(person.role, person.of), person.password ? "yes" : "none",
               std::to_string(person.tokens.size()), person.last_login ? iso_time(*person.last_login) : "never"});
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
    std::cout << "User " << name << " has the role " << role_in_words(person.role, person.of)
              << (person.password ? " and logs in with a password.\n"
                                  : " and needs an API token (see `tally user token --help`).\n");
}

void list_tokens(const CommandLine& line, const Users::User& person) {
  Table table({{"ID"}, {"DESCRIPTION"}, {"ROLE"}, {"EXPIRES"}});
  for (const Users::Token& token : person.tokens)
    table.row({token.id, token.what, text_of(token.role, token.of), iso_date(token.expires)});
  print(line, person_json(person).at("tokens"), table);
}

// The secret is all there is on standard output, so that a script can keep it.
void make_token(const CommandLine& line, Users& people, const UserOptions& asked) {
  Users::TokenRequest wish{asked.what, asked.days, {}, asked.of};
  if (!asked.role.empty()) wish.role = role_of(asked.role);
  const Users::MadeToken made = people.make_token(asked.name, wish, line.by);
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
Option scope_options(Command command, UserOptions& asked, const char* role, const char* of) {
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
    people.add(who.name, *role_of(who.role), who.of, password, cli.by);
    say(cli, people, who.name);
  });
  add.example("tally user add ada --role operator").example("tally user add charts --role provider --of tv-btc --no-password");
  name_option(add, *asked);
  scope_options(add, *asked, "Role of the user", of).required();
  password_option(add, *asked);
  add.add_flag("--no-password", asked->no_password, "Create the user without a password, for programs that use API tokens");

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
                                line, asked, [](const auto& cli, Users& people, const auto& who) {
                                  people.change_role(who.name, *role_of(who.role), who.of, cli.by);
                                  say(cli, people, who.name);
                                });
  role.example("tally user role bob --role auditor");
  name_option(role, *asked);
  scope_options(role, *asked, "New role", of).required();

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
  scope_options(token, *asked, "Restrict an operator's token to this role",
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
