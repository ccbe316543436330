#include <boost/json.hpp>

#include "app/commands/listing.hpp"
#include "app/commands/trading/signal_lines.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "node/views/signal_history.hpp"

namespace tally {
namespace {

namespace json = boost::json;

void list_signals(const CommandLine& line, std::size_t last) {
  const OpenedJournal opened = open_journal(line.where);
  Listing listing(line, {{"OFFSET", true},
                         {"TIME"},
                         {"SOURCE"},
                         {"PRODUCT"},
                         {"DIRECTION", true},
                         {"STOP RATIO", true},
                         {"MARK", true},
                         {"SUBSCRIPTIONS", true},
                         {"KEY"}});
  for (const RecordedSignal& recorded :
       signal_history(*opened.journal, data_directory(line.where).journal(), opened.account, last)) {
    const SignalReceived& signal = recorded.signal;
    const auto as_json = [&] {
      json::value row = state_json(signal);
      row.as_object()["offset"] = recorded.offset;
      return row;
    };
    listing.row(as_json, [&]() -> std::vector<std::string> {
      return {std::to_string(recorded.offset), iso_time(signal.received_at), std::string(signal.source.text()),
              std::string(signal.product.text()), std::to_string(signal.direction.value),
              signal.stop_loss_ratio ? signal.stop_loss_ratio->text() : "-", signal.mark.text(),
              std::to_string(signal.subscriptions.size()), std::string(signal.key.text())};
    });
  }
  listing.end();
}

}  // namespace

void add_signal_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "signal", "Send trading signals and list received signals");
  group.example("tally signal send --source crossing --product BTC-USD --direction long --stop 0.02")
      .example("tally signal list");
  Command send_command = add_account_command(group, "send",
                                             "Send one signal. A signal gives a direction for a product. The signal has no "
                                                 "quantity: each investor who follows the source gets a position sized from "
                                                 "their own capital.", line);
  send_command.example("tally signal send --source crossing --product BTC-USD --direction long --stop 0.02")
      .example("tally signal send --source crossing --product BTC-USD --direction flat");
  const auto asked = std::make_shared<SignalOptions>();
  send_command.add_option("--source", asked->source, "Signal source: the name of a strategy or a signal provider").required();
  send_command.add_option("--product,--symbol", asked->product, "Product (instrument symbol), e.g. BTC-USD").required();
  send_command.add_option("--direction", asked->direction, "Target direction: long, flat or short (or 1, 0, -1)")
      .required()
      .one_of({"long", "flat", "short"}, {"1", "0", "-1"});
  send_command.add_option("--stop", asked->stop,
                          "Stop distance as a fraction of the price, e.g. 0.02. It sizes the position. A stop order is "
                          "placed only after `tally protection stop`.");
  add_key(send_command, line, asked->key);
  send_command.callback([asked, &line] { send_one_signal(line, *asked); });

  Command queue =
      add_account_command(group, "queue",
                          "Send a stream of signals, one JSON object per line. The command prints one line of JSON in response "
                              "to each signal.", line);
  queue.example("tally signal queue --source desk < signals.jsonl");
  const auto file = std::make_shared<std::string>();
  const auto source = std::make_shared<std::string>();
  queue.add_option("FILE", *file, "File to read (default: standard input, until it is closed)");
  queue.add_option("--source", *source, "Signal source for lines that have no source field");
  queue.add_option("--by", line.by, "Name to record as the sender of the signals (default: $USER)");
  queue.callback([file, source, &line] { send_signal_lines(line, *file, *source); });

  Command list = add_account_command(group, "list", "List received signals, oldest first", line);
  list.example("tally signal list").example("tally signal list --last 20");
  const auto last = std::make_shared<std::size_t>(0);
  add_last(list, *last, "List only the newest N signals");
  list.callback([last, &line] { list_signals(line, *last); });
}

}  // namespace tally
