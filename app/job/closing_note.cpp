#include "app/job/closing_note.hpp"

#include <boost/json.hpp>
#include <cerrno>
#include <set>

#include "actors/programs.hpp"
#include "files/table.hpp"
#include "files/time_text.hpp"
#include "messages/json_codec.hpp"
#include "messages/money_text.hpp"
#include "node/account/access/node_access.hpp"
#include "node/core/child_process.hpp"
#include "node/core/shard_names.hpp"
#include "node/views/statement_text.hpp"

namespace tally::job {
namespace {

class Counting {
 public:
  explicit Counting(ClosingNote& note) : note_(note) {}

  void read(const Entry& entry) {
    for (const Event& event : entry.events) visit_message([this](const auto& body) { count(body); }, event.body);
    note_.denials.fold(entry);
  }
  void finish() {
    for (const BatchId& batch : crossed_) note_.happened.complete_crosses += !ordered_.contains(batch);
  }

 private:
  Happenings& happened() { return note_.happened; }

  template <class M>
  void count(const M& body) {
    if constexpr (std::same_as<M, SignalReceived>) ++happened().signals;
    else if constexpr (std::same_as<M, IntentCreated>) {
      ++happened().intents;
      happened().reductions_for_withdrawals += body.reason == IntentReason::withdrawal;
    } else if constexpr (std::same_as<M, IntentReleased>) ++happened().released;
    else if constexpr (std::same_as<M, OrderCommanded>) ++happened().orders;
    else if constexpr (std::same_as<M, OrderFilled>) {
      ++happened().fills;
      happened().partial_fills += body.leaves_quantity > Quantity{};
    } else if constexpr (std::same_as<M, RiskRejected>) ++happened().risk_rejections;
    else if constexpr (std::same_as<M, OrderRejected>) ++happened().provider_rejections;
    else if constexpr (std::same_as<M, InternalNettingSettled>) {
      ++happened().crosses;
      crossed_.insert(body.batch);
    } else if constexpr (std::same_as<M, NetOrderRequested>) ordered_.insert(body.batch);
    else if constexpr (std::same_as<M, SignalForcedFlatHandled>) happened().flats_without_position += body.position == Quantity{};
    else if constexpr (std::same_as<M, WithdrawalSettled>) ++happened().withdrawals;
    else if constexpr (std::same_as<M, CommandDenied>) ++happened().commands_denied;
    else if constexpr (std::same_as<M, AlertTriggered>) ++happened().alerts;
    else if constexpr (std::same_as<M, ReconciliationCompleted>) ++happened().reconciliations;
    else if constexpr (std::same_as<M, DriftDetected>) happened().drifts += body.kind == DriftKind::position;
    else if constexpr (std::same_as<M, DriftResolved>) happened().drifts_resolved += body.kind == DriftKind::position;
    else if constexpr (std::same_as<M, OrderInDoubt>) ++happened().orders_in_doubt;
    else if constexpr (std::same_as<M, ShardStarted>) note_.starts.push_back(body);
    else if constexpr (std::same_as<M, EntityRestarted>) note_.restarts.push_back(body);
  }

  ClosingNote& note_;
  std::set<BatchId> crossed_;
  std::set<BatchId> ordered_;
};

void print_happenings(std::ostream& out, const Happenings& happened, bool bold) {
  Table table({{"EVENT"}, {"COUNT", true}, {"EVENT"}, {"COUNT", true}});
  std::vector<std::pair<std::string, std::uint64_t>> lines;
  boost::mp11::mp_for_each<boost::describe::describe_members<Happenings, boost::describe::mod_public>>([&](auto member) {
    std::string name = member.name;
    std::replace(name.begin(), name.end(), '_', ' ');
    if (name == "risk rejections") name = "risk denials";
    if (name == "provider rejections") name = "broker rejections";
    lines.emplace_back(std::move(name), happened.*member.pointer);
  });
  const std::size_t rows = (lines.size() + 1) / 2;
  for (std::size_t i = 0; i < rows; ++i) {
    std::vector<std::string> cells{lines[i].first, std::to_string(lines[i].second), "", ""};
    if (rows + i < lines.size()) cells[2] = lines[rows + i].first, cells[3] = std::to_string(lines[rows + i].second);
    table.row(std::move(cells));
  }
  table.print(out, bold);
}

void print_denials(std::ostream& out, const Denials& denials, bool bold) {
  Table table({{"DENIED BY RULE"}, {"COUNT", true}, {"LAST REASON"}});
  for (const DenialsOfRule& denied : denials.by_rule())
    table.row({std::string(denied.rule.text()), std::to_string(denied.count), denied.reason});
  table.print(out, bold);
  for (const TradingStop& stop : denials.stops()) out << "trading halted " << text_of(stop) << '\n';
}

void print_supervision(std::ostream& out, const ClosingNote& note, bool bold) {
  Table table(
      {{"START OR RESTART"}, {"AT OR AFTER ENTRY", true}, {"ATTEMPT", true}, {"REPLAYED", true}, {"TOOK us", true}, {"CAUSE"}});
  for (std::size_t i = 0; i < note.starts.size(); ++i)
    table.row({"process " + note.starts[i].node, "", std::to_string(i + 1), "", "", i == 0 ? "started" : "restarted"});
  for (const EntityRestarted& restart : note.restarts)
    table.row({text_of(restart.entity), std::to_string(restart.input), std::to_string(restart.attempt),
               std::to_string(restart.replayed), std::to_string(restart.duration_us), restart.cause});
  table.print(out, bold);
}

std::string demo_count_text(std::uint64_t count) { return with_thousands_separators(std::to_string(count)); }

void print_investors(std::ostream& out, const AccountStatement& statement, Money unit, bool bold) {
  Table table({{"INVESTOR"}, {"DEPOSITED", true}, {"WITHDRAWN", true}, {"P&L", true}, {"FEES", true}, {"EQUITY", true}});
  const auto row = [&](std::string name, const InvestorStatement& of) {
    table.row({std::move(name), money_text(of.deposits, unit), money_text(of.withdrawals, unit),
               money_text(of.result + of.fees, unit), money_text(of.fees, unit), money_text(of.virtual_capital, unit)});
  };
  InvestorStatement total;
  for (const InvestorStatement& investor : statement.investors) {
    row(std::string(investor.investor.text()), investor);
    total.deposits += investor.deposits;
    total.withdrawals += investor.withdrawals;
    total.result += investor.result;
    total.fees += investor.fees;
    total.virtual_capital += investor.virtual_capital;
  }
  row("total", total);
  table.print(out, bold);
  out << "Amounts are in " << statement.currency
      << ". P&L is before fees. The example strategies are not meant to be profitable.\n";
}

}  // namespace

void print_checks(std::ostream& out, const ClosingNote& note, bool bold) {
  Table table({{"CHECK"}, {"RESULT"}, {"DETAIL"}});
  const auto row = [&](std::string check, bool passed, std::string detail) {
    table.row({std::move(check), passed ? "ok" : "FAILED", std::move(detail)});
  };
  const Conservation& conservation = note.statement.conservation;
  row("ledger", conservation.holds,
      conservation.holds ? "investors' cash and positions add up to the account's exactly"
                         : "investors do not add up to the account; cash differs by " + conservation.difference.text());
  const std::size_t breaks = note.statement.drifts.size();
  table.row({"reconciliation", breaks == 0 ? "ok" : "open",
             breaks == 0 ? "no open breaks" : "open breaks: " + demo_count_text(breaks) + " (see `tally drift list`)"});
  for (const ShardReport& shard : note.stored.shards)
    row("journal " + std::string(shard.name.text()), !shard.first_bad,
        shard.first_bad ? "damaged at offset " + std::to_string(*shard.first_bad) + ": " + shard.why
                        : demo_count_text(shard.end) + " entries, hash chain intact");
  if (!note.stored.trouble.empty()) row("journal files", false, note.stored.trouble);
  for (const auto& [shard, replay] : note.replays)
    row("replay " + std::string(shard.text()), replay.equal(),
        replay.equal() ? demo_count_text(replay.inputs) + " inputs replayed with identical results"
                       : "differs at offset " + std::to_string(replay.first->offset) + ": " + replay.first->what);
  table.print(out, bold);
}

// The commands name the programs as the user called them, so that they can be pasted.
void print_next_steps(std::ostream& out, const DataDirectory& data, const char* node_purpose, std::vector<NextStep> steps) {
  const std::string program = program_invocation_name, where = " --data " + data.path.string();
  const std::string daemon = program.ends_with("tally") ? program + 'd' : (program_directory() / "tallyd").string();
  for (NextStep& step : steps) step.command.insert(0, program + ' ').append(where);
  steps.insert(steps.begin(), {daemon + where + " &", node_purpose});
  std::size_t width = 0;
  for (const NextStep& step : steps) width = std::max(width, width_of(step.command));
  out << "Try next (or run the demo with --verbose for details):\n";
  for (const auto& [command, purpose] : steps)
    out << "  " << command << std::string(width - width_of(command), ' ') << "  # " << purpose << '\n';
}

bool ClosingNote::sound() const {
  if (!statement.conservation.holds || !stored.sound()) return false;
  for (const auto& [shard, replay] : replays)
    if (!replay.equal()) return false;
  return true;
}

ClosingNote closing_note(const DataDirectory& data) {
  ClosingNote note;
  note.stored = verify(data.journal());
  const OpenedJournal opened = open_journal({data.path, {}});
  note.statement = account_statement(*opened.journal, opened.account, opened.venue);
  Counting counting(note);
  for_each_entry(*opened.journal, opened.account, 1, opened.journal->committed(opened.account),
                 [&](const Entry& entry) { counting.read(entry); });
  counting.finish();
  for (const Symbol shard : {opened.account, opened.venue})
    note.replays[shard] = verify_replay(is_venue_shard(shard) ? venue_program() : account_program(), *opened.journal, shard,
                                        opened.journal->committed(shard));
  return note;
}

void print_details(std::ostream& out, const ClosingNote& note, bool bold) {
  print_statement(out, note.statement, {}, bold);
  out << '\n';
  print_happenings(out, note.happened, bold);
  out << '\n';
  print_denials(out, note.denials, bold);
  out << '\n';
  print_supervision(out, note, bold);
  out << '\n';
}

void print_summary(std::ostream& out, const ClosingNote& note, const DataDirectory& data, Money unit, bool bold) {
  out << "Demo finished: " << note.statement.investors.size() << " investors in one simulated account, "
      << demo_count_text(note.happened.signals) << " signals, " << demo_count_text(note.happened.orders) << " orders, "
      << demo_count_text(note.happened.fills) << " fills.\n";
  if (note.starts.size() > 1) out << "The node was killed halfway on purpose and recovered from its journal.\n";
  out << '\n';
  print_investors(out, note.statement, unit, bold);
  out << '\n';
  print_checks(out, note, bold);
  out << '\n';
  print_next_steps(out, data, "start the node",
                   {{"console", "then open the console in a browser"},
                    {"statement ann", "show one investor's statement"},
                    {"trace 'ann-btc#2'", "follow one signal to its fills"}});
  for (const char* command : {"demo --year --data year", "backtest --bars BTC-USD=generate --strategy crossing"})
    out << "  " << program_invocation_name << ' ' << command << '\n';
}

boost::json::value to_json(const ClosingNote& note) {
  boost::json::object replays;
  for (const auto& [shard, replay] : note.replays)
    replays[shard.text()] =
        boost::json::object{{"checked", replay.checked}, {"inputs", replay.inputs}, {"equal", replay.equal()}};
  return boost::json::object{{"sound", note.sound()},
                             {"statement", state_json(note.statement)},
                             {"happened", state_json(note.happened)},
                             {"denials", state_json(note.denials.by_rule())},
                             {"trading_stopped", state_json(note.denials.stops())},
                             {"starts", state_json(note.starts)},
                             {"restarts", state_json(note.restarts)},
                             {"journal_sound", note.stored.sound()},
                             {"replays", std::move(replays)}};
}

}  // namespace tally::job
