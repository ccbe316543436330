// tally replay: a recorded shard decided again, compared, and looked at on the way.
#include "app/commands/journal/replay_command.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>
#include <chrono>
#include <iostream>

#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "app/noun_count.hpp"
#include "node/core/account_choice.hpp"
#include "app/commands/journal/entry_out.hpp"
#include "app/commands/journal/journal_commands.hpp"
#include "app/commands/parser/parsed.hpp"
#include "node/account/access/node_access.hpp"
#include "app/replay/replay_player.hpp"
#include "node/core/shard_names.hpp"
#include "app/stop_signal.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct ReplayAsked {
  bool verify = true;
  Offset upto = 0;
  bool play = false, paused = false;
  std::string shard, from;
  std::int64_t speed = 0;
};

const Program& program_of(Symbol shard) { return is_venue_shard(shard) ? venue_program() : account_program(); }

std::string difference_text(Symbol shard, const ReplayDifference& first) {
  return std::string(shard.text()) + " differs at offset " + std::to_string(first.offset) + ", " + first.what + ": recorded [" +
         first.recorded + "], replayed [" + first.decided + "]";
}

std::string finding_text(Symbol shard, const ReplayFinding& finding) {
  return "in " + std::string(shard.text()) + ", " + text_of(finding.entity) + " breaks an invariant after offset " +
         std::to_string(finding.offset) + ": " + finding.invariant + ". See docs/operations.md#an-invariant-is-broken.";
}

std::string verdict_of(const ReplayReport& report) {
  if (!report.equal()) return "DIFFERS at " + std::to_string(report.first->offset);
  if (!report.broken.empty()) return "INVARIANT BROKEN at " + std::to_string(report.broken.front().offset);
  if (report.folded == 0) return "equal";
  const std::string folded =
      noun_count(report.folded, "input") + " recorded under older rules " + (report.folded == 1 ? "was" : "were") +
      " applied without being replayed";
  return report.inputs == 0 ? folded : "equal; " + folded;
}

void verify_all(const CommandLine& line, Offset upto) {
  const OpenedJournal opened = open_whole_journal(line.where);
  if (line.where.account) chosen_account(accounts_in(*opened.journal), line.where.account);
  Table table({{"SHARD"}, {"CHECKED", true}, {"INPUTS", true}, {"DECISIONS", true}, {"RESULT"}});
  json::array out;
  std::string difference;
  bool has_older_inputs = false;
  for (const Symbol shard : opened.journal->shards()) {
    if (!is_decided_shard(shard)) continue;  // strategies speak over bars: a restart reads those again
    if (line.where.account && shard.text() != *line.where.account) continue;
    const Offset end = opened.journal->committed(shard);
    const ReplayReport report = verify_replay(program_of(shard), *opened.journal, shard, upto == 0 ? end : std::min(upto, end));
    json::object row{{"shard", shard.text()},
                     {"checked", report.checked},
                     {"inputs", report.inputs},
                     {"decisions", report.decisions},
                     {"folded", report.folded},
                     {"equal", report.equal()}};
    if (report.first) {
      row["offset"] = report.first->offset;
      row["what"] = report.first->what;
      row["recorded"] = report.first->recorded;
      row["decided"] = report.first->decided;
      if (difference.empty()) difference = difference_text(shard, *report.first);
    }
    if (!report.broken.empty()) {
      const std::string broken = finding_text(shard, report.broken.front());
      row["broken"] = broken;
      if (difference.empty()) difference = broken;
    }
    has_older_inputs |= report.folded > 0;
    table.row({std::string(shard.text()), std::to_string(report.checked), std::to_string(report.inputs),
               std::to_string(report.decisions),
               verdict_of(report)});
    out.push_back(std::move(row));
  }
  if (has_older_inputs) require_sound(verify(data_directory(line.where).journal()));  // nothing else shows that they are unchanged
  print(line, out, table);
  if (!difference.empty()) throw CommandFailed(exit_differs, difference);
}

// Lines of standard input, waited for no longer than is said.
class OrderLines {
 public:
  std::optional<std::string> next(std::optional<std::int64_t> wait_ns) {
    if (auto line = take()) return line;
    constexpr std::int64_t look_up_ms = 200;   // for Ctrl-C
    const std::int64_t ms = wait_ns ? std::min((*wait_ns + ns_per_ms - 1) / ns_per_ms, look_up_ms) : look_up_ms;
    pollfd input{ended_ ? -1 : STDIN_FILENO, POLLIN, 0};
    if (::poll(&input, 1, static_cast<int>(ms)) <= 0 || input.revents == 0) return std::nullopt;
    char bytes[4'096];
    const ssize_t count = ::read(STDIN_FILENO, bytes, sizeof bytes);
    if (count > 0) text_.append(bytes, static_cast<std::size_t>(count));
    else ended_ = true;
    if (text_.size() > line_max && text_.find('\n') == std::string::npos)
      throw CommandFailed(exit_usage, "a playback command on standard input is longer than 4096 bytes. Send one command per "
                          "line");
    return take();
  }
  bool ended() const { return ended_ && text_.empty(); }

 private:
  static constexpr std::size_t line_max = 4'096;

  std::optional<std::string> take() {
    const std::size_t end = text_.find('\n');
    if (end == std::string::npos && !(ended_ && !text_.empty())) return std::nullopt;
    std::string line = text_.substr(0, end);
    text_.erase(0, end == std::string::npos ? end : end + 1);
    return line;
  }

  std::string text_;
  bool ended_ = false;
};

Offset first_offset(const ReplayAsked& asked, const Journal& journal, Symbol shard, Offset end) {
  if (asked.from.empty()) return 1;
  Offset offset = 0;
  const auto [last, error] = std::from_chars(asked.from.data(), asked.from.data() + asked.from.size(), offset);
  if (error == std::errc() && last == asked.from.data() + asked.from.size()) return offset;
  try {
    return offset_of_moment(journal, shard, end, time_of_iso(asked.from));
  } catch (const TimeError& wrong) {
    throw CommandFailed(exit_usage, "--from: '" + asked.from + "' is neither an offset nor a valid time: " + wrong.what());
  }
}

void play_record(const CommandLine& line, const ReplayAsked& asked) {
  const OpenedJournal opened = asked.shard.empty() ? open_journal(line.where) : open_whole_journal(line.where);
  const Symbol shard = asked.shard.empty() ? opened.account : parsed<Symbol>(asked.shard, "--shard");
  const auto shards = opened.journal->shards();
  if (std::find(shards.begin(), shards.end(), shard) == shards.end() || !is_decided_shard(shard))
    throw CommandFailed(exit_not_found,
                        "there is no replayable shard '" + std::string(shard.text()) + "'. `tally replay` lists the shards.");
  const Offset committed = opened.journal->committed(shard);
  const Offset end = asked.upto == 0 ? committed : std::min(asked.upto, committed);
  const Offset first = first_offset(asked, *opened.journal, shard, end);
  if (first > end + 1) throw CommandFailed(exit_not_found,
                                           "--from is past the end of the journal. The last offset is " + std::to_string(end));

  const StopSignal stop;
  OrderLines orders;
  ReplaySession session(program_of(shard), *opened.journal, shard, end,
                        [&](const Entry& entry) { print_entry(line, entry, shard); });
  session.seek(first);
  ReplayPlayer::Surroundings around;
  around.now = [] {
    return std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::steady_clock::now().time_since_epoch()).count();
  };
  around.order = [&](std::optional<std::int64_t> wait) -> std::optional<std::string> {
    if (!wait || *wait > 0) std::cout.flush();
    if (stop.asked() || !std::cout) return "quit";
    return orders.next(wait);
  };
  around.over = [&] { return orders.ended(); };
  around.answer = [](const std::string& text) {
    std::cout.flush();
    std::cerr << "tally: " << text << '\n';
  };
  ReplayPlayer(session, *opened.journal, shard, end, ReplayPace(asked.speed, asked.paused), around).play();
  std::cout.flush();
  if (session.difference()) throw CommandFailed(exit_differs, difference_text(shard, *session.difference()));
}

}  // namespace

void add_replay_command(Command app, CommandLine& line) {
  Command command = add_account_command(
      app, "replay",
      "Replay the journal and verify that every decision is reproduced exactly. If a decision differs, the command prints the "
      "first difference and exits with code 6. Inputs from older rules are applied as recorded, and checked by their hashes and "
      "invariants.", line);
  command.example("tally replay --verify")
      .example("tally replay --play --speed 60 --from 2024-01-02T00:00:00Z");
  const auto asked = std::make_shared<ReplayAsked>();
  command.add_flag("--verify", asked->verify, "Compare the replayed events with the recorded ones (the default)");
  command.add_option("--upto", asked->upto, "Stop after the journal entry at this offset (default: the end of the journal)");
  command.add_flag(
      "--play", asked->play,
      "Print journal entries as they are replayed. Control the playback on standard input with: pause, resume, step N, seek "
      "OFFSET or TIME, speed N, state ENTITY, where, quit");
  command.add_option("--shard", asked->shard, "With --play, the journal to replay, by the name of its account or venue "
      "(default: the account's journal)");
  command.add_option("--from", asked->from, "With --play, the journal offset or time to start from");
  command.add_option("--speed", asked->speed,
                     "With --play, the speed as a multiple of real time (default: 0, as fast as possible)")
      .not_negative();
  command.add_flag("--paused", asked->paused, "With --play, start paused");
  command.callback([asked, &line] {
    const bool playing = !asked->shard.empty() || !asked->from.empty() || asked->speed > 0 || asked->paused;
    if (playing && !asked->play) throw CommandFailed(exit_usage, "--shard, --from, --speed and --paused require --play");
    if (asked->play) play_record(line, *asked);
    else verify_all(line, asked->upto);
  });
}

}  // namespace tally
