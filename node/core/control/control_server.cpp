#include "node/core/control/control_server.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <boost/json.hpp>

#include "actors/host/live/build_version.hpp"
#include "messages/json_text.hpp"
#include "node/core/control/socket_peer.hpp"
#include "node/core/failure.hpp"
#include "node/core/health.hpp"
#include "node/core/release_check.hpp"

namespace tally {
namespace {

namespace json = boost::json;

std::string failure_line(const std::exception& error) { return json::serialize(failure_json(error)); }

// The node reports a mismatch too, because a console of an earlier release may not check for one.
json::object health_for_console(json::object response, const std::string& console_release) {
  if (console_release == build_version) return response;
  NodeHealth health = health_in(response);
  report_version_mismatch(health, "This console", console_release, build_version);
  return health_json(health);
}

LineServer::Options control_options(int idle_seconds) {
  LineServer::Options options;
  options.connections_max = ControlServer::connections_max;
  options.idle_seconds = idle_seconds;
  options.refusal = [](int fd) {
    return is_trusted_unix_peer(fd) ? std::string()
                         : failure_line(Failure("this node is run by another user. Run the command as that user"));
  };
  options.full = failure_line(TryAgain("BUSY: too many concurrent connections. Try again"));
  return options;
}

}  // namespace

ControlServer::ControlServer(const std::filesystem::path& socket, Operations operations)
    : ControlServer(socket, std::move(operations), idle_seconds) {}

ControlServer::ControlServer(const std::filesystem::path& socket, Operations operations, int idle_timeout_seconds)
    : path_(socket),
      operations_(std::move(operations)),
      server_(LineSocket::listen(socket), control_options(idle_timeout_seconds),
              [this](LineSocket& connection) { serve(connection); }) {}

// Nobody finds it from here on; the server's own end follows.
ControlServer::~ControlServer() { ::unlink(path_.c_str()); }

void ControlServer::serve(LineSocket& socket) const {
  try {
    while (const auto line = socket.read_line(request_max)) socket.write_line(answer(*line));
    // A request may arrive just as the idle timeout ends. From here on the client's write fails, which tells it to reconnect. A
    // request that it has already written is still served.
    ::shutdown(socket.fd(), SHUT_RD);
    while (const auto line = socket.read_line(request_max)) socket.write_line(answer(*line));
  } catch (const SocketError& error) {
    socket.write_line(failure_line(error));
  }
}

std::string ControlServer::answer(const std::string& line) const {
  try {
    const json::value request = parse_json_text(line);
    const auto operation = operations_.find(std::string_view(request.at("op").as_string()));
    if (operation == operations_.end()) return failure_line(BadRequest("unknown op"));
    json::object answered = operation->second(request.as_object());
    if (operation->first == "ping") answered[release_key] = build_version;
    if (operation->first == "health" && request.as_object().contains("console"))
      answered = health_for_console(std::move(answered), release_in(request.as_object()));
    answered["ok"] = true;
    return json::serialize(answered);
  } catch (const std::exception& error) {
    return failure_line(error);
  }
}

}  // namespace tally
