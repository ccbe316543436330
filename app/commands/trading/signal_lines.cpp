// Sends trading signals that are given as command-line options or as JSON lines. A signal with an unreadable stop ratio is still
// sent, because it may be an exit.
#include "app/commands/trading/signal_lines.hpp"

#include <poll.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <charconv>
#include <csignal>
#include <ext/stdio_filebuf.h>
#include <fstream>
#include <iostream>
#include <set>

#include "app/commands/reconnecting_access.hpp"
#include "app/commands/submit.hpp"
#include "messages/json.hpp"
#include "node/client/unreadable_ratio.hpp"

namespace tally {
namespace {

namespace json = boost::json;

Direction direction_of(const std::string& text) {
  if (text == "long" || text == "1") return {1};
  if (text == "flat" || text == "0") return {0};
  if (text == "short" || text == "-1") return {-1};
  throw CommandFailed(exit_usage, "'" + text + "' is not a valid direction. Use long, flat or short (or 1, 0, -1).");
}

// Converts a JSON value to text without exponent notation: 0.02, not 2E-2.
std::string plain_text(const json::value& value) {
  if (value.is_string()) return std::string(value.get_string());
  if (!value.is_double()) return json::serialize(value);
  char text[400];
  const auto end = std::to_chars(text, text + sizeof text, value.get_double(), std::chars_format::fixed).ptr;
  return {text, end};
}

// `checked` holds the sources that have passed the check for a typo, which may replay the journal.
json::object submit_signal_line(NodeAccess& node, const std::string& producer, const SendSignal& signal,
                                std::set<SignalSourceId>& checked) {
  constexpr std::size_t checked_max = 1'024;
  const auto [answer, repeated] = submit_once(node, signal, producer);
  require_booked(answer, signal);
  if (!checked.contains(signal.source)) refuse_mistyped_source(node, signal, answer);
  if (checked.size() < checked_max) checked.insert(signal.source);
  json::array intents, orders;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      if (const auto* intent = get_if<IntentCreated>(&event.body)) intents.emplace_back(text_of(intent->intent));
      if (const auto* order = get_if<OrderCommanded>(&event.body)) orders.emplace_back(order->order.text());
    }
  const std::vector<std::string> remarks = remarks_on(answer);
  return {{"offset", answer.cascade.front()->offset},
          {"repeated", repeated},
          {"intents", std::move(intents)},
          {"orders", std::move(orders)},
          {"remarks", json::array(remarks.begin(), remarks.end())}};
}

// Whether input is available without blocking.
bool has_more(std::istream& in, bool is_stdin) {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  return in.rdbuf()->in_avail() != 0 || !is_stdin || ::poll(&input, 1, 0) != 0;
}

struct ParsedSignal {
  SendSignal signal;
  std::string ratio_error;
};

// Throws CommandFailed (usage) if anything but the stop ratio is unreadable.
ParsedSignal parse_signal_options(const SignalOptions& options) {
  SendSignal signal;
  signal.key = key_or_fresh(options.key);
  signal.source = parsed<SignalSourceId>(options.source, "--source");
  signal.product = parsed<ProductId>(options.product, "--product");
  signal.direction = direction_of(options.direction);
  try {
    signal.stop_loss_ratio = parsed_if<Ratio>(options.stop, "--stop");
  } catch (const CommandFailed& error) {
    signal.stop_loss_ratio = unreadable_stop_ratio;
    return {signal, error.what()};
  }
  return {signal, ""};
}

ParsedSignal parse_signal_line(const std::string& line, const std::string& source) {
  const json::value value = parse_signal_text(line);
  if (!value.is_object()) throw BadRequest("a signal must be a JSON object with the fields product_id and direction");
  SignalOptions options;
  options.source = source;
  for (const auto& field : value.get_object()) {
    const std::string_view name = field.key();
    std::string* const target = name == "product_id" || name == "product"     ? &options.product
                                : name == "direction"                         ? &options.direction
                                : name == "stop_loss_ratio" || name == "stop" ? &options.stop
                                : name == "source"                            ? &options.source
                                : name == "key"                               ? &options.key
                                                                              : nullptr;
    if (!target)
      throw BadRequest("'" + std::string(name) +
                       "' is not a signal field. The fields are product_id, direction, stop_loss_ratio, source and key.");
    if (field.value().is_null()) continue;
    *target = plain_text(field.value());
    if (target == &options.stop && target->empty()) *target = "empty";
    if (target->empty()) throw BadRequest(std::string(name) + " must not be empty");
  }
  for (const auto& [what, text] :
       {std::pair{"product_id", &options.product}, {"direction", &options.direction}, {"source", &options.source}})
    if (text->empty()) throw BadRequest(std::string(what) + " is missing");
  return parse_signal_options(options);
}

}  // namespace

void send_one_signal(const CommandLine& line, const SignalOptions& options) {
  const ParsedSignal input = parse_signal_options(options);
  if (input.ratio_error.empty()) return submit_and_print(line, input.signal);
  send_despite_ratio_error(input.ratio_error, [&] { submit_and_print(line, *open_account(line.where), input.signal); });
}

void send_signal_lines(const CommandLine& line, const std::string& file, const std::string& source) {
  const bool is_stdin = file.empty() || file == "-";
  std::ifstream opened;
  if (!is_stdin) opened.open(file);
  if (!is_stdin && !opened) throw CommandFailed(exit_usage, "cannot read " + file + ". Check the path and its permissions.");
  __gnu_cxx::stdio_filebuf<char> buffer(STDIN_FILENO, std::ios::in);  // unlike std::cin, it reports how much is buffered
  std::istream lines(&buffer);
  std::istream& in = is_stdin ? lines : opened;
  std::signal(SIGPIPE, SIG_IGN);  // keep sending signals even if the reader of the responses exits
  ReconnectingAccess node(line.where);
  std::set<SignalSourceId> checked;
  ExitCode code = exit_done;
  std::size_t number = 0, refused = 0;
  for (std::string text;;) {
    if (!has_more(in, is_stdin)) node.let_go();
    if (!std::getline(in, text)) break;
    if (++number == 1 && text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);  // a byte order mark
    if (text.find_first_not_of(" \t\r") == std::string::npos) continue;
    json::object response{{"line", number}, {"ok", true}};
    try {
      const ParsedSignal input = parse_signal_line(text, source);
      response["key"] = input.signal.key.text();
      const json::object answer = send_despite_ratio_error(input.ratio_error, [&] {
        return node.ask([&](NodeAccess& account) { return submit_signal_line(account, line.producer(), input.signal, checked); });
      });
      for (const auto& field : answer) response[field.key()] = field.value();
    } catch (const Unreachable& unreachable) {  // the node is down, so later lines cannot be sent either
      throw CommandFailed(exit_code_of(unreachable), std::string(unreachable.what()) + ". Line " + std::to_string(number) +
                                                         " and all later lines were not sent.");
    } catch (const std::exception& error) {
      const ExitCode line_code = dynamic_cast<const JsonError*>(&error) ? exit_usage : exit_code_of(error);
      code = refused++ == 0 || code == line_code ? line_code : exit_failed;
      response["ok"] = false;
      response["code"] = static_cast<int>(line_code);
      response["error"] = error.what();
    }
    const std::string answer = json::serialize(response);
    if (!(std::cout << answer << std::endl))  // flush, because the sender may wait for each response
      std::cerr << answer << '\n';
  }
  if (in.bad())
    throw CommandFailed(exit_failed, (is_stdin ? "standard input" : file) + " cannot be read after line " +
                                         std::to_string(number) + ". Later lines were not sent.");
  if (refused > 0)
    throw CommandFailed(code, std::to_string(refused) + " of " + std::to_string(number) +
                                  " lines failed. See the error field in their responses.");
}

}  // namespace tally
