#include "app/commands/journal/topic_commands.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <iostream>
#include <thread>

#include "app/commands/current_reads.hpp"
#include "files/time_text.hpp"
#include "messages/topics.hpp"
#include "node/views/topics/topic_reader.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr auto before_the_next_try = std::chrono::milliseconds(500);

struct TopicAsked {
  std::vector<std::string> patterns;
  TopicWanted wanted;
  std::uint64_t count = 0;   // 0: all
  bool reconnect = false;
  std::string name;
  std::string to;
};

std::string text_in(const json::object& row, const char* key) { return std::string(row.at(key).as_string()); }

// shard  offset  time  topic  who decided it  what
void print_row(const json::object& row) {
  const json::value* stream = row.if_contains("stream");
  const std::string from =
      stream && stream->is_string() && !stream->as_string().empty() && !stream->as_string().starts_with("none")
          ? std::string(stream->as_string())
          : "<- " + text_in(row, "producer");
  std::cout << text_in(row, "shard") << "  " << row.at("offset").to_number<Offset>() << "  "
            << iso_time(Time{row.at("at").to_number<std::int64_t>()}) << "  " << text_in(row, "topic") << "  " << from << "  "
            << text_in(row, "idempotency_key") << '\n';
}

void print_gap(const json::object& gap) {
  std::cout << text_in(gap, "shard") << "  " << gap.at("from").to_number<Offset>() << ".." << gap.at("to").to_number<Offset>()
            << "  GAP  " << text_in(gap, "why") << '\n';
}

TopicSink sink_of(const CommandLine& line, std::uint64_t count, std::uint64_t& shown) {
  TopicSink sink;
  sink.show = [&line, count, &shown](const std::string& text, const json::object& row) {
    const json::value* gap = row.if_contains("gap");
    if (line.json) std::cout << text << '\n';
    else if (gap) print_gap(gap->as_object());
    else print_row(row);
    shown += gap ? 0 : 1;
    return count == 0 || shown < count;
  };
  sink.flush = [] { return static_cast<bool>(std::cout.flush()); };
  return sink;
}

std::string joined(const std::vector<std::string>& patterns) {
  std::string text;
  for (const std::string& pattern : patterns) text += (text.empty() ? "" : ",") + pattern;
  return text;
}

std::string go_on_hint(const TopicWanted& wanted, const std::map<Symbol, Offset>& done) {
  if (!wanted.cursor.empty()) return "Continue with --cursor " + wanted.cursor + " on this or another node.";
  std::string text;
  for (const auto& [shard, offset] : done)
    text += (text.empty() ? "Continue with " : " and ") + ("--shard " + std::string(shard.text())) + " --from " +
            std::to_string(offset + 1);
  return text + " on this or another node.";
}

void end_with(TopicEnd end, const TopicWanted& wanted, const std::map<Symbol, Offset>& done) {
  if (end == TopicEnd::cut_off)
    throw CommandFailed(exit_failed,
                        "the node disconnected this reader because it was too slow. No events were lost. " +
                        go_on_hint(wanted, done));
  if (end == TopicEnd::other_history)
    throw CommandFailed(
        exit_differs,
        "events that you already read were discarded by a forced recovery. Rebuild any data derived from them, then " +
            std::string(wanted.cursor.empty() ? "read from the start." : "reset the cursor with `tally topic seek`."));
  if (end == TopicEnd::went_away)
    throw CommandFailed(exit_busy, "the connection to the node was lost. " + go_on_hint(wanted, done));
}

void read(const CommandLine& line, TopicAsked& asked) {
  asked.wanted.topics = joined(asked.patterns);
  std::uint64_t shown = 0;
  std::map<Symbol, Offset> done;
  const auto access = open_topics(line.where);
  const TopicStart start = topic_start(*access, asked.wanted, "start");
  end_with(read_topics(*access, asked.wanted, start, sink_of(line, asked.count, shown), done), asked.wanted, done);
}

// From where it was read up to, where there is no cursor that knows it.
TopicStart go_on(TopicStart start, const std::map<Symbol, Offset>& done) {
  for (TopicPlace& place : start.places)
    if (const auto found = done.find(place.shard); found != done.end()) place.offset = found->second, place.mark = 0;
  return start;
}

std::unique_ptr<TopicAccess> running(const CommandLine& line) {
  auto access = open_topics(line.where);
  if (!access->running())
    throw CommandFailed(exit_not_found,
                        "cannot follow topics: no node is running on this data directory. Start tallyd, or use `tally topic "
                        "read`.");
  return access;
}

void follow(const CommandLine& line, TopicAsked& asked) {
  asked.wanted.topics = joined(asked.patterns);
  asked.wanted.until_end = false;
  std::uint64_t shown = 0;
  std::map<Symbol, Offset> done;
  auto access = running(line);
  TopicStart start = topic_start(*access, asked.wanted, "end");
  for (;;) {
    const TopicEnd end = read_topics(*access, asked.wanted, start, sink_of(line, asked.count, shown), done);
    if (end == TopicEnd::enough) return;
    if (end != TopicEnd::went_away || !asked.reconnect) return end_with(end, asked.wanted, done);
    std::cerr << "tally: the connection to the node was lost. Waiting to reconnect.\n";
    for (access = nullptr; !access;) {
      std::this_thread::sleep_for(before_the_next_try);
      try {
        access = running(line);
        if (!asked.wanted.cursor.empty()) asked.wanted.from.clear(), start = topic_start(*access, asked.wanted, "end");
        start = go_on(std::move(start), done);
      } catch (const Failure&) {
        access = nullptr;
      }
    }
  }
}

void list_topics(const CommandLine& line) {
  json::array out;
  Table table({{"TOPIC"}, {"MESSAGES"}});
  for (const TopicRow& row : topics()) {
    json::array messages(row.messages.begin(), row.messages.end());
    std::string names;
    for (const std::string_view name : row.messages) names += (names.empty() ? "" : ", ") + std::string(name);
    table.row({std::string(row.topic), names});
    out.push_back(json::object{{"topic", row.topic}, {"messages", std::move(messages)}});
  }
  print(line, out, table);
}

json::array cursor_rows(TopicAccess& access) { return access.ask({{"op", "topic_cursors"}}).at("cursors").as_array(); }

void cursors(const CommandLine& line) {
  const json::array rows = cursor_rows(*open_topics(line.where));
  Table table({{"CURSOR"}, {"SHARD"}, {"TOPICS"}, {"OFFSET", true}, {"LAG", true}, {"UPDATED"}});
  for (const json::value& value : rows) {
    const json::object& row = value.as_object();
    table.row({text_in(row, "name"), text_in(row, "shard"), text_in(row, "topics"),
               std::to_string(row.at("offset").to_number<Offset>()), std::to_string(row.at("behind").to_number<Offset>()),
               iso_time(Time{row.at("at").to_number<std::int64_t>()})});
  }
  print(line, rows, table);
}

// Those of the name that are meant: all, or the one of --shard.
std::vector<Symbol> shards_of_cursor(TopicAccess& access, const TopicAsked& asked) {
  std::vector<Symbol> shards;
  for (const json::value& value : cursor_rows(access)) {
    const json::object& row = value.as_object();
    if (text_in(row, "name") == asked.name && (asked.wanted.shard.empty() || text_in(row, "shard") == asked.wanted.shard))
      shards.emplace_back(text_in(row, "shard"));
  }
  if (shards.empty())
    throw CommandFailed(exit_not_found, "there is no cursor '" + asked.name + "'. `tally topic cursors` lists all cursors.");
  return shards;
}

void move(const CommandLine& line, const TopicAsked& asked) {
  const auto access = open_topics(line.where);
  const std::vector<Symbol> shards = shards_of_cursor(*access, asked);
  std::vector<Offset> offsets;
  for (const Symbol shard : shards) offsets.push_back(offset_before(access->journal(), shard, asked.to, shards.size()));
  for (std::size_t at = 0; at < shards.size(); ++at)
    access->ask({{"op", "topic_move"}, {"name", asked.name}, {"shard", shards[at].text()}, {"offset", offsets[at]}});
  cursors(line);
}

void drop(const CommandLine& line, const TopicAsked& asked) {
  const auto access = open_topics(line.where);
  for (const Symbol shard : shards_of_cursor(*access, asked))
    access->ask({{"op", "topic_drop"}, {"name", asked.name}, {"shard", shard.text()}});
  if (line.json) print_json(json::object{{"done", "cursor " + asked.name + " was deleted"}});
  else std::cout << "cursor " << asked.name << " was deleted\n";
}

void add_reading(Command& command, TopicAsked& asked, const char* from) {
  command.add_option("TOPIC", asked.patterns, "Topic names or wildcard patterns such as 'order.*'").required();
  command.add_option("--from", asked.wanted.from, from);
  command.add_option("--cursor", asked.wanted.cursor,
                     "Name of a saved read position (cursor) to resume from and advance. The cursor is created if it does not "
                         "exist, and it works on any node.");
  command.add_option("--shard", asked.wanted.shard,
                     "Read only the journal of this account or venue (default: the journals of the account, its venue and the "
                         "cluster)");
  command.add_option("--count", asked.count, "Stop after this many events, at the end of a journal entry (default: no limit)");
}

}  // namespace

void add_topic_commands(Command app, CommandLine& line) {
  Command group =
      add_group(app, "topic",
                "Read or stream events by topic (a named stream, such as order.fill). A cursor is a saved read position that lets a consumer resume after a restart, "
                "on any node.");
  group.example("tally topic list")
      .example("tally topic follow 'order.*' --json");
  const auto asked = std::make_shared<TopicAsked>();
  add_command(group, "list", "List the topics and the message types published on each", line)
      .example("tally topic list")
      .callback([&line] { list_topics(line); });

  Command read_command = add_account_command(group, "read", "Print the committed events of topics, oldest first", line);
  read_command.example("tally topic read 'order.*' 'risk.*'");
  add_reading(read_command, *asked,
              "Starting point: start, end, an offset or a time (default: the cursor's position, or else start)");
  read_command.callback([&line, asked, current = add_current(read_command)] {
    await_current(*current, line.where);
    read(line, *asked);
  });

  Command follow_command =
      add_account_command(group, "follow",
                          "Stream events as they are committed. A consumer that stops reading for 10 s is disconnected.", line);
  follow_command.example("tally topic follow 'order.*' --cursor books --json");
  add_reading(follow_command, *asked,
              "Starting point: start, end, an offset or a time (default: the cursor's position, or else end)");
  follow_command.add_flag("--reconnect", asked->reconnect, "If the connection is lost, wait for the node and continue");
  follow_command.callback([&line, asked] { follow(line, *asked); });

  add_account_command(group, "cursors", "List the cursors (saved read positions) and how far each is behind", line)
      .example("tally topic cursors")
      .callback([&line] { cursors(line); });
  Command move_command = add_account_command(group, "seek", "Move a cursor (a saved read position) forward or back. The "
                                             "consumer continues from the new position.", line);
  move_command.example("tally topic seek books --to start");
  move_command.add_option("NAME", asked->name, "Cursor name").required();
  move_command.add_option("--to", asked->to, "New position: start, end, the next offset to read, or a time").required();
  move_command.add_option("--shard", asked->wanted.shard, "Move the cursor only in the journal of this account or venue");
  move_command.callback([&line, asked] { move(line, *asked); });
  Command drop_command = add_account_command(group, "delete", "Delete a cursor", line);
  drop_command.example("tally topic delete books");
  drop_command.add_option("NAME", asked->name, "Cursor name").required();
  drop_command.add_option("--shard", asked->wanted.shard, "Delete the cursor only in the journal of this account or venue");
  drop_command.callback([&line, asked] { drop(line, *asked); });
}

}  // namespace tally
